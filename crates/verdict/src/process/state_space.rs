//! The states of triples: as a labelled transition system, or searched by the explicit-state engine.

use std::hash::{Hash, Hasher};
use std::ops::ControlFlow;

use paramcheck_emulation::Structure;
use paramcheck_emulation::evolution::{self, Evolution};
use paramcheck_emulation::packed::{Interpreted, Packed, PackedSystem, Packing, Violation};
use paramcheck_emulation::question::Condition;
use paramcheck_emulation::states::{self, breadth_first};
use paramcheck_emulation::triple::TripleId;
use paramcheck_explore::breadth_first::{End, SearchOptions, explore_on};
use paramcheck_explore::cluster::Job;
use paramcheck_explore::legacy::TransitionSystem;
use paramcheck_explore::system::{Goal, State};
use paramcheck_explore::with_width;
use paramcheck_process::semantics::check::RunStep;
use paramcheck_process::semantics::lts::Lts;
use paramcheck_process::semantics::network::Incomplete;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Phase, Stop};

use super::Explored;
use super::inductive::{self, Fault};
use super::offered::Unseen;

/// The states of a structure as a labelled transition system, with what each state is.
pub struct StateSpace<'a> {
    /// The labelled transition system, with the structure's labels and agents; incomplete where a limit was
    /// reached.
    pub lts: Lts,
    state_at: Box<dyn Fn(u32) -> Option<evolution::State> + 'a>,
}

impl<'a> StateSpace<'a> {
    /// Explores the states of a structure with one initial state: all, or `max_states` of them where there
    /// are more.
    pub fn new(structure: &'a Structure, max_states: usize, budget: &Budget) -> StateSpace<'a> {
        match Packed::new(structure, budget) {
            Ok(Some(packed)) => {
                with_width!(packed.words(), S => of_packed::<S>(structure, packed, max_states, budget))
            }
            Ok(None) => {
                let evolution = Evolution::new(structure);
                let Some(initial) = evolution.initial().pop() else {
                    return StateSpace::empty(structure, None);
                };
                let space = states::explore(&evolution, initial, max_states, budget);
                let states = space.states;
                StateSpace {
                    lts: space.lts,
                    state_at: Box::new(move |state| states.get(state as usize).cloned()),
                }
            }
            Err(stop) => StateSpace::empty(structure, Some(stop.into())),
        }
    }

    /// No states: there are none, or they are unknown for the reason `incomplete`.
    pub(super) fn empty(structure: &Structure, incomplete: Option<Incomplete>) -> StateSpace<'a> {
        let mut lts = Lts::new(structure.labels.clone(), Vec::new());
        lts.incomplete = incomplete;
        StateSpace { lts, state_at: Box::new(|_| None) }
    }

    /// What a state is.
    pub(crate) fn state(&self, state: u32) -> Option<evolution::State> {
        (self.state_at)(state)
    }
}

/// A state by its content; hashed by the engine's hash.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Key<S: State>(pub(super) S);

impl<S: State> Hash for Key<S> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(self.0.hash());
    }
}

fn of_packed<'a, S: State + 'a>(
    structure: &'a Structure,
    packed: Packed<'a>,
    max_states: usize,
    budget: &Budget,
) -> StateSpace<'a> {
    let system = PackedSystem::<S>::new(&packed);
    let Some(initial) = system.initial().into_iter().next() else {
        return StateSpace::empty(structure, None);
    };
    let is_terminated = |state: &Key<S>| packed.is_terminated(&state.0);
    let space = breadth_first(structure, Key(initial), is_terminated, max_states, budget, |state, each| {
        let mut flow = ControlFlow::Continue(());
        system.successors(&state.0, None, &mut Vec::new(), &mut |action, after| {
            if let (ControlFlow::Continue(()), Some(id)) = (flow, packed.triple(action)) {
                flow = each(id, Key(after));
            }
        });
        flow
    });
    let states = space.states;
    let state_at = move |state: u32| states.get(state as usize).map(|Key(state)| packed.unpack(state));
    StateSpace { lts: space.lts, state_at: Box::new(state_at) }
}

/// What the engine found about conditions that must never hold.
pub(super) struct Search {
    /// The size of the state space that was found.
    pub(crate) explored: Explored,
    /// Per condition a shortest run to where it holds, if one was found.
    pub(crate) runs: Vec<Option<Vec<RunStep>>>,
    /// Whether the states found are an inductive invariant in which the conditions without a run never hold;
    /// looked at where all states were found.
    pub(crate) recheck: Result<(), Fault>,
    /// The labels of which the checks speak and that no state offers; `None` where that is not known.
    pub(crate) unseen: Option<Unseen>,
}

/// A search for conditions that must never hold. No transitions are kept.
#[derive(Clone, Copy)]
pub(super) struct Work<'a> {
    /// All its processes get the same result.
    pub(super) job: Option<Job<'a>>,
    pub(super) structure: &'a Structure,
    pub(super) conditions: &'a [Condition],
    /// Round-robin, or any order. (Fairness excludes no beginning of a run, so the answer under it is the same.)
    pub(super) takes_turns: bool,
    /// Where all states are found, what they offer is struck out of these.
    pub(super) unseen: &'a Unseen,
    pub(super) options: SearchOptions,
    pub(super) budget: &'a Budget,
}

impl Work<'_> {
    /// Searches by tables where these can be made. Else the processes of a job interpret the triples, and one
    /// machine gets `None`: it has the labelled transition system for that.
    ///
    /// # Errors
    /// The budget ended before there was anything to search. The other processes have been told.
    pub(super) fn search(self) -> Result<Option<Search>, Stop> {
        let Work { structure, conditions, takes_turns, budget, .. } = self;
        let job = self.job.map(|job| job.part((format!("{structure:?} {conditions:?}"), takes_turns)));
        let work = Work { job, ..self };
        match (work.by_tables(), job) {
            (Ok(None), Some(_)) => Ok(work.interpreted()),
            (Err(stop), Some(job)) => {
                job.withdraw(stop, budget);
                Err(stop)
            }
            (found, _) => found,
        }
    }

    fn by_tables(&self) -> Result<Option<Search>, Stop> {
        if self.takes_turns {
            return Ok(None);
        }
        let Some(packed) = Packed::new(self.structure, self.budget)? else { return Ok(None) };
        let mut violations = Vec::new();
        for condition in self.conditions {
            let Some(violation) = Violation::new(&packed, condition, self.budget)? else { return Ok(None) };
            violations.push(violation);
        }
        Ok(Some(with_width!(packed.words(), S => self.explore(
            &PackedSystem::<S>::new(&packed),
            packed.packing(),
            &violations.iter().map(Violation::goal).collect::<Vec<_>>(),
            |action| packed.triple(action),
            |goal, state, is_initial| violations[goal].last_action(state, is_initial),
        ))))
    }

    fn interpreted(&self) -> Option<Search> {
        let triples = Interpreted::new(self.structure, self.takes_turns)?;
        Some(with_width!(triples.packing().words(), S => self.explore(
            &triples.system::<S>(),
            triples.packing(),
            &self.conditions.iter().map(|never| triples.goal(never, self.budget)).collect::<Vec<_>>(),
            |action| Some(TripleId::new(action as usize)),
            |goal, state, is_initial| triples.last_action(&self.conditions[goal], state, is_initial),
        )))
    }

    /// `triple` is that of an action. The run to a goal leads to the state that it was found in, and on by its
    /// `last_action` where the condition is about a step.
    fn explore<S: State>(
        &self,
        system: &impl TransitionSystem<State = S, Scratch: Send>,
        packing: &Packing,
        goals: &[Goal<'_, S>],
        triple: impl Fn(u32) -> Option<TripleId>,
        last_action: impl Fn(usize, &S, bool) -> Option<u32>,
    ) -> Search {
        self.budget.progress.enter(Phase::Exploring);
        let found = explore_on(self.job, system, goals, &self.options, self.budget);
        let triple = |action| self.structure.triples.get(triple(action)?);
        let label = |action| triple(action)?.label();
        let step = |action| Some(RunStep { label: label(action)?, agents: triple(action)?.agents.clone() });
        let run = |goal| {
            let trace = found.trace_to_goal(system, goal, self.options.threads)?;
            let last = last_action(goal, &trace.last()?.1, trace.len() == 1);
            trace.iter().filter_map(|(action, _)| *action).chain(last).map(step).collect()
        };
        let runs: Vec<Option<Vec<RunStep>>> = (0..goals.len()).map(run).collect();
        let incomplete = match found.end {
            End::Exhausted => None,
            End::Stopped(stop) => Some(Incomplete::Stopped(stop)),
            // Every goal is decided in every state, until the budget ends.
            End::StateLimit | End::TooLarge | End::Reached | End::Undecided => {
                Some(Incomplete::States(self.options.max_states))
            }
        };
        let mut recheck = Ok(());
        if incomplete.is_none() && runs.iter().any(Option::is_none) {
            let never = self.conditions.iter().zip(&runs).filter(|(_, run)| run.is_none());
            let never: Vec<&Condition> = never.map(|(condition, _)| condition).collect();
            let states: Vec<&S> = found.own_states().collect();
            self.budget.progress.enter(Phase::Certifying);
            recheck = inductive::check_set(
                self.job,
                self.structure,
                packing,
                &states,
                &never,
                self.options.threads,
                self.budget,
            );
        }
        let mut unseen = self.unseen.clone();
        let is_looked_through = incomplete.is_none() && {
            let looked = unseen.look_at(system, found.own_states(), label, self.budget);
            self.job.map_or(looked, |job| unseen.share(job, looked, self.budget)).is_ok()
        };
        let transitions = usize::try_from(found.transitions).unwrap_or(usize::MAX);
        let explored = Explored { states: found.states(), transitions, deadlocks: None, incomplete };
        Search { explored, runs, recheck, unseen: is_looked_through.then_some(unseen) }
    }
}
