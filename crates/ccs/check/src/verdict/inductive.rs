//! The recheck that a set of states is an inductive invariant of the triples.
//!
//! The set must contain the initial states and be closed under the steps that [`Evolution`] defines. It then
//! contains all reachable states, however it was found. The recheck uses none of the search's packed steps,
//! state tables or goals, and it evaluates conditions by their definition. States are stored packed, but
//! packing is not trusted: a state is in the set only if the stored value represents exactly that state
//! (`Packing::stands_for`). Under round-robin, the turn is part of the state, and the acting agent is
//! computed again here.
//!
//! For a temporal property, the steps of the packed system are also compared with the definition, one by one.
//!
//! On a cluster, each process checks the steps from its own states. It sends each successor that it lacks to
//! another process, which must have it. The partition of the states is therefore not trusted either.

use std::cell::OnceCell;
use std::collections::VecDeque;
use std::convert::Infallible;
use std::hash::{Hash, Hasher};
use std::ops::ControlFlow;

use paramcheck_backends::packed::PackedTriples;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Phase, Stop};
use paramcheck_ccs_model::model::LabelId;
use paramcheck_explicit::cluster::Job;
use paramcheck_explicit::system::{
    Packed, TransitionSystem, {self},
};
use paramcheck_explicit::with_width;
use paramcheck_program::Structure;
use paramcheck_program::evolution::{Evolution, Scratch, State};
use paramcheck_program::query::{Condition, Moment};
use paramcheck_program::triple::TripleId;
use rustc_hash::FxHashSet;

/// The reason why a set of states is not a proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, thiserror::Error)]
pub(super) enum Fault {
    /// An initial state is missing.
    #[error("the explored states lack an initial state")]
    Initial,
    /// A step leaves the set.
    #[error("a step leads out of the explored states")]
    Open,
    /// A step or state of the packed system differs from the definition.
    #[error("the steps of an explored state differ from the reference semantics")]
    Steps,
    /// A state in the set violates the property.
    #[error("an explored state violates the property")]
    Bad,
    /// The budget is exhausted.
    #[error("{0}")]
    Stopped(Stop),
}

/// The number of states that a thread takes at a time.
const CHUNK: usize = 1 << 10;
/// The number of steps from one state between two budget checks.
const STEPS_PER_CHECK: usize = 1 << 6;

/// The treatment of the steps that the search saw.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Steps {
    /// They do not matter: an invariant holds in every closed set of states that satisfy it.
    Ignored,
    /// They must be exactly those of the definition, because a temporal property depends on them.
    Compared,
}

/// The check that a set of states is an inductive invariant in which no condition of `never` holds.
#[derive(Clone, Copy)]
pub(super) struct Recheck<'a> {
    /// The cluster job, if any. Its processes check the union of their states, and all get the same result.
    pub job: Option<Job<'a>>,
    pub system: &'a PackedTriples<'a>,
    pub never: &'a [&'a Condition],
    pub steps: Steps,
    pub threads: usize,
    pub budget: &'a Budget,
}

impl Recheck<'_> {
    /// Checks the set of these packed states.
    pub(super) fn of<'s>(self, states: impl Iterator<Item = &'s [u64]>) -> Result<(), Fault> {
        self.budget.progress.enter(Phase::Certifying);
        with_width!(self.system.packing.words(), S => check_set(self, &states.map(system::State::from_words).collect::<Vec<S>>()))
    }
}

/// A packed state as a key of a hash table.
#[derive(Clone, PartialEq, Eq)]
struct Key<S>(S);

impl<S: system::State> Hash for Key<S> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(self.0.hash());
    }
}

fn check_set<S: system::State>(recheck: Recheck<'_>, states: &[S]) -> Result<(), Fault> {
    let Recheck { job, system, never, threads, budget, .. } = recheck;
    let structure = system.structure;
    let packing = &system.packing;
    let set: FxHashSet<Key<S>> = states.iter().cloned().map(Key).collect();
    // Returns false if the state cannot be packed.
    let look_up = |state: &State, turn, missing: &mut Vec<S>| {
        let stored = Key(packing.pack::<S>(state, turn));
        let is_stored = packing.stands_for(&stored.0, state, turn);
        if !set.contains(&stored) {
            missing.push(stored.0);
        }
        is_stored
    };
    let evolution = Evolution::new(structure);
    // Conditions on the previous step are evaluated after every step; the others once per state.
    let (of_steps, of_states): (Vec<_>, Vec<_>) =
        never.iter().copied().partition(|condition| condition.concerns_last_step());
    let judge = |never| Judge { structure, evolution: &evolution, never };
    let steps = judge(&of_steps);
    let all = judge(&of_states);
    let initial = evolution.initial().into_iter().map(|initial| {
        let mut missing = Vec::new();
        if !look_up(&initial, packing.first_turn(), &mut missing) {
            return Err(Fault::Initial);
        }
        steps.check(&initial, packing.first_turn(), None).map(|()| missing)
    });
    find_elsewhere(job, &set, initial, Fault::Initial, budget)?;
    let check = |stored: &S, memory: &mut Memory, missing: &mut Vec<S>| {
        let Memory { state, scratch, enabled, given, successors } = memory;
        let actor = packing.unpack_into(stored, state).and_then(|turn| all.actor(state, turn));
        let turn = actor.map(|actor| (actor + 1) % structure.agents.len() as u32);
        enabled.clear();
        let is_compared = recheck.steps == Steps::Compared;
        if is_compared {
            let packed: Packed = system::State::from_words(&stored.words()[..packing.words()]);
            let _ = system.successors(&packed, None, successors, &mut |action, next| {
                given.push_back((TripleId::new(action as usize), next));
                ControlFlow::Continue(())
            });
            if system.is_terminated(&packed) != structure.is_terminated(state) {
                return Err(Fault::Steps);
            }
        }
        let end = evolution.visit_successors(state, scratch, |id, next| {
            if !all.is_of(actor, id) {
                return ControlFlow::Continue(());
            }
            let is_this =
                |(step, target): (TripleId, Packed)| step == id && packing.stands_for(&target, next, turn);
            if is_compared && !given.pop_front().is_some_and(is_this) {
                return ControlFlow::Break(Fault::Steps);
            }
            enabled.push(id);
            if enabled.len().is_multiple_of(STEPS_PER_CHECK)
                && let Err(stop) = budget.check()
            {
                return ControlFlow::Break(Fault::Stopped(stop));
            }
            let found = if look_up(next, turn, missing) {
                steps.check(next, turn, label(structure, id))
            } else {
                Err(Fault::Open)
            };
            found.map_or_else(ControlFlow::Break, ControlFlow::Continue)
        });
        match end {
            ControlFlow::Break(fault) => Err(fault),
            ControlFlow::Continue(()) if !given.is_empty() => Err(Fault::Steps),
            ControlFlow::Continue(()) => all.check_with(state, None, &|| enabled),
        }
    };
    let work = |chunk: &[S]| {
        budget.check().map_err(Fault::Stopped)?;
        let mut memory = Memory::default();
        let mut missing = Vec::new();
        chunk.iter().try_for_each(|state| check(state, &mut memory, &mut missing))?;
        Ok(missing)
    };
    // Process one chunk per thread at a time.
    let missing = states.chunks(CHUNK.saturating_mul(threads.max(1))).flat_map(|now| match now.len() {
        ..=CHUNK => vec![work(now)],
        _ => std::thread::scope(|scope| {
            let handles: Vec<_> = now.chunks(CHUNK).map(|chunk| scope.spawn(|| work(chunk))).collect();
            handles.into_iter().map(|handle| handle.join().unwrap_or(Err(Fault::Steps))).collect()
        }),
    });
    find_elsewhere(job, &set, missing, Fault::Open, budget)
}

/// Checks that other processes have the states that are `missing` in `set`; `absent` is the fault if not.
fn find_elsewhere<S: system::State>(
    job: Option<Job<'_>>,
    set: &FxHashSet<Key<S>>,
    mut missing: impl Iterator<Item = Result<Vec<S>, Fault>>,
    absent: Fault,
    budget: &Budget,
) -> Result<(), Fault> {
    let Some(job) = job.map(|job| job.part(absent)) else {
        return missing.try_for_each(|states| if states?.is_empty() { Ok(()) } else { Err(absent) });
    };
    // A process that has found a fault stops sending, but still takes part in the remaining rounds.
    let mut own = None;
    let mut is_absent = false;
    let sent = missing.map_while(|states| states.map_err(|fault| own = Some(fault)).ok()).fuse().flatten();
    job.deal(sent, |state| is_absent |= !set.contains(&Key(state)), budget).map_err(Fault::Stopped)?;
    let own = match own.or(is_absent.then_some(absent)) {
        None => Ok(Vec::new()),
        Some(Fault::Stopped(stop)) => Err(stop),
        Some(Fault::Initial | Fault::Open) => Ok(vec![0]),
        Some(Fault::Bad) => Ok(vec![1]),
        Some(Fault::Steps) => Ok(vec![2]),
    };
    match job.gather(own, budget).map_err(Fault::Stopped)?.concat().first() {
        None => Ok(()),
        Some(0) => Err(absent),
        Some(1) => Err(Fault::Bad),
        Some(_) => Err(Fault::Steps),
    }
}

fn label(structure: &Structure, id: TripleId) -> Option<LabelId> {
    structure.triples.get(id)?.label()
}

/// Evaluates the error conditions by their definition.
struct Judge<'a> {
    structure: &'a Structure,
    evolution: &'a Evolution<'a>,
    never: &'a [&'a Condition],
}

/// Buffers that are reused from state to state.
#[derive(Default)]
struct Memory {
    state: State,
    scratch: Scratch,
    enabled: Vec<TripleId>,
    /// The steps of the packed system that have not been matched with the definition yet.
    given: VecDeque<(TripleId, Packed)>,
    successors: Vec<(LabelId, Packed)>,
}

impl Judge<'_> {
    /// The enabled steps, regardless of the turn.
    fn enabled(&self, state: &State) -> Vec<TripleId> {
        let mut steps = Vec::new();
        let ControlFlow::Continue(()) =
            self.evolution.visit_successors::<Infallible>(state, &mut Scratch::default(), |id, _| {
                steps.push(id);
                ControlFlow::Continue(())
            });
        steps
    }

    /// The first agent from `turn` on that can act.
    fn actor(&self, state: &State, turn: u32) -> Option<u32> {
        let steps = self.enabled(state);
        let mut in_order = (turn..self.structure.agents.len() as u32).chain(0..turn);
        in_order.find(|agent| steps.iter().any(|id| self.is_of(Some(*agent), *id)))
    }

    /// Whether `actor` takes part in a step. Always true if there is no `actor`.
    fn is_of(&self, actor: Option<u32>, id: TripleId) -> bool {
        actor.is_none_or(|actor| self.structure.triples[id].agents.contains(&actor))
    }

    /// Checks that no error condition holds in a state reached by the step `last`.
    fn check(&self, state: &State, turn: Option<u32>, last: Option<LabelId>) -> Result<(), Fault> {
        let enabled = OnceCell::new();
        let find = || {
            let actor = turn.and_then(|turn| self.actor(state, turn));
            self.enabled(state).into_iter().filter(|id| self.is_of(actor, *id)).collect()
        };
        self.check_with(state, last, &|| enabled.get_or_init(find))
    }

    /// Like `check`, but `enabled` supplies the steps that are enabled in the state.
    fn check_with<'s>(
        &self,
        state: &State,
        last: Option<LabelId>,
        enabled: &dyn Fn() -> &'s Vec<TripleId>,
    ) -> Result<(), Fault> {
        let can = |labels: &[LabelId]| {
            let is_one = |id| label(self.structure, id).is_some_and(|label| labels.contains(&label));
            enabled().iter().any(|id| is_one(*id))
        };
        let is_stuck = || enabled().is_empty();
        let moment = Moment { state, last, can: &can, is_stuck: &is_stuck };
        let is_bad = self.never.iter().any(|condition| condition.holds(self.structure, &moment));
        if is_bad { Err(Fault::Bad) } else { Ok(()) }
    }
}
