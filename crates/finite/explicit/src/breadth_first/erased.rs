//! Breadth-first search for any language, compiled once for each width of states.
//!
//! The language is called through a trait object, which costs a few nanoseconds per successor. Only a system whose
//! successors are cheaper than that should instantiate [`explore`] itself.

use std::marker::PhantomData;
use std::ops::ControlFlow;

use paramcheck_base::limits::Stop;

use super::exploration::{End, Exploration};
use super::levels::explore;
use crate::novelty::{Feature, NoveltySearch};
use crate::result::{Fault, Incomplete, Limits, Run, Traversal, run_along};
use crate::system::{
    Action, Expanded, FaultId, Halt, Hints, Packed, Role, State, StateGoal, TransitionSystem,
};

/// The states in which a goal holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    /// Their number, among the states that were evaluated.
    pub count: u64,
    /// The number of states in which the goal could not be decided.
    pub undecided: u64,
    /// A shortest run to one of them, unless the goal is only counted. It is the same for any number of threads.
    pub run: Option<Run>,
}

/// The result of [`breadth_first`].
pub struct Reached {
    /// The reason why the search ended early, unless that was because of its goals.
    pub incomplete: Option<Incomplete>,
    /// The number of states.
    pub states: usize,
    /// The number of enabled steps, over all states that were evaluated.
    pub transitions: u64,
    /// The number of states in which no step is enabled.
    pub dead: u64,
    /// The distance of the last level that was evaluated.
    pub depth: usize,
    /// The goals, in the order of the call.
    pub goals: Vec<Found>,
    /// The number of states that have a fault, or a step with one.
    pub faulty: u64,
    /// A nearest fault, unless the search ended at its goals.
    pub fault: Option<Fault>,
    words: usize,
    store: Box<dyn Store>,
}

impl Reached {
    /// The words of the states that this process keeps: all, unless it is part of a cluster.
    pub fn own_states(&self) -> impl Iterator<Item = &[u64]> {
        self.store.states().map(|state| &state[..self.words])
    }
}

/// The result of a search in any order, before its goals for halts are interpreted.
pub(crate) struct Traversed {
    pub(crate) end: End,
    pub(crate) goals: Vec<Found>,
    /// Whether a limit has prevented the run to a goal that was reached.
    pub(crate) is_trace_lost: bool,
    pub(crate) states: usize,
    pub(crate) transitions: u64,
    pub(crate) dead: u64,
    pub(crate) depth: usize,
    pub(crate) store: Box<dyn Store>,
}

/// The states that a search has found.
pub(crate) trait Store: Send + Sync {
    fn states(&self) -> Box<dyn Iterator<Item = &[u64]> + '_>;
}

impl<S: State> Store for Exploration<S> {
    fn states(&self) -> Box<dyn Iterator<Item = &[u64]> + '_> {
        Box::new(self.own_states().map(State::words))
    }
}

/// Explores `system` breadth first, and evaluates the goals in every state. The search ends after the level in which
/// the last required goal is reached, or cannot be decided. Without such goals it is exhaustive.
///
/// [`Limits::traversal`] can choose another order.
pub fn breadth_first<T: TransitionSystem>(
    system: &T,
    goals: &[StateGoal<'_, T::State>],
    limits: &Limits<'_>,
) -> Reached {
    let goals = goals.iter().map(|goal| goal.through(|state: &Packed| T::State::from_words(state.words())));
    search(&Language(system), goals.collect(), limits)
}

/// A [`TransitionSystem`] as a trait object.
pub(crate) trait Source: Sync {
    fn initial(&self) -> Vec<Packed>;
    fn hints(&self) -> Hints;
    fn worker(&self) -> Box<dyn Worker + Send + '_>;
    fn features(&self, state: &[u64], features: &mut Vec<Feature>);
    fn possible_predecessors(&self, _state: &[u64]) -> Option<Vec<Packed>> {
        None
    }
}

/// The successor function of a [`Source`] for one thread.
pub(crate) trait Worker {
    fn successors(&mut self, from: &[u64], last: Option<Action>, each: &mut Each<'_>) -> Expanded;
    fn count(&mut self, from: &[u64]) -> Expanded {
        self.successors(from, None, &mut |_, _| ControlFlow::Continue(()))
    }
    /// Whether the expansion of a state would end in [`VIOLATION`].
    fn is_violation(&mut self, _state: &[u64]) -> bool {
        false
    }
}

type Each<'a> = dyn FnMut(Action, &[u64]) -> ControlFlow<()> + 'a;

struct Language<'a, T>(&'a T);

fn packed<S: State>(states: Vec<S>) -> Vec<Packed> {
    states.iter().map(|state| Packed::from_words(state.words())).collect()
}

impl<T: TransitionSystem> Source for Language<'_, T> {
    fn initial(&self) -> Vec<Packed> {
        packed(self.0.initial())
    }

    fn hints(&self) -> Hints {
        self.0.hints()
    }

    fn worker(&self) -> Box<dyn Worker + Send + '_> {
        Box::new((self.0, T::Scratch::default()))
    }

    fn features(&self, state: &[u64], features: &mut Vec<Feature>) {
        self.0.features(state, features);
    }

    fn possible_predecessors(&self, state: &[u64]) -> Option<Vec<Packed>> {
        self.0.possible_predecessors(&T::State::from_words(state)).map(packed)
    }
}

impl<T: TransitionSystem> Worker for (&T, T::Scratch) {
    fn successors(&mut self, from: &[u64], last: Option<Action>, each: &mut Each<'_>) -> Expanded {
        self.0.successors(&T::State::from_words(from), last, &mut self.1, &mut |action, next| {
            each(action, next.words())
        })
    }

    fn count(&mut self, from: &[u64]) -> Expanded {
        self.0.count(&T::State::from_words(from), &mut self.1)
    }
}

/// A source whose states are stored as `S`.
struct Narrow<'a, S> {
    source: &'a dyn Source,
    hints: Hints,
    state: PhantomData<fn() -> S>,
}

impl<S: State> Narrow<'_, S> {
    fn words<'s>(&self, state: &'s S) -> &'s [u64] {
        &state.words()[..self.hints.words]
    }

    fn narrowed(&self, states: Vec<Packed>) -> Vec<S> {
        states.iter().map(|state| S::from_words(&state.words()[..self.hints.words])).collect()
    }
}

impl<'a, S: State> TransitionSystem for Narrow<'a, S> {
    type State = S;
    type Scratch = Option<Box<dyn Worker + Send + 'a>>;

    fn initial(&self) -> Vec<S> {
        self.narrowed(self.source.initial())
    }

    fn successors(
        &self,
        from: &S,
        last: Option<Action>,
        worker: &mut Self::Scratch,
        each: &mut impl FnMut(Action, S) -> ControlFlow<()>,
    ) -> Expanded {
        let worker = worker.get_or_insert_with(|| self.source.worker());
        worker.successors(self.words(from), last, &mut |action, next| {
            each(action, S::from_words(&next[..self.hints.words]))
        })
    }

    fn count(&self, from: &S, worker: &mut Self::Scratch) -> Expanded {
        worker.get_or_insert_with(|| self.source.worker()).count(self.words(from))
    }

    fn hints(&self) -> Hints {
        self.hints
    }

    fn possible_predecessors(&self, state: &S) -> Option<Vec<S>> {
        self.source.possible_predecessors(self.words(state)).map(|states| self.narrowed(states))
    }
}

/// The fault by which a product reports that its monitor has accepted.
pub(crate) const VIOLATION: Halt = Halt::Fault(None, FaultId(u32::MAX));

/// The number of goals that [`search`] adds.
const HALT_GOALS: usize = 6;

/// [`breadth_first`] on a trait object.
pub(crate) fn search(
    source: &dyn Source,
    mut goals: Vec<StateGoal<'_, Packed>>,
    limits: &Limits<'_>,
) -> Reached {
    // Halts are goals, so that all processes of a cluster learn of them, and checkpoints keep them.
    goals.extend([
        StateGoal::of_halt(|halt| matches!(halt, Halt::Fault(None, _)) && halt != VIOLATION).optional(),
        StateGoal::of_halt(|halt| matches!(halt, Halt::Fault(Some(_), _))).optional(),
        StateGoal::of_halt(|halt| halt == Halt::TooManySteps).counted(),
        StateGoal::of_halt(|halt| halt == Halt::NoRoom).counted(),
        StateGoal::of_halt(|halt| matches!(halt, Halt::Stopped(_))).counted(),
        // A system may have its own share of the memory, of which the budget knows nothing.
        StateGoal::of_halt(|halt| halt == Halt::Stopped(Stop::Memory)).counted(),
    ]);

    let hints = source.hints();
    let needs_levels = limits.depth.is_some() || limits.job.is_some();
    let traversed = match limits.traversal {
        Traversal::Novelty { seed } if !needs_levels => {
            NoveltySearch::new(seed).resume(source, &goals, limits)
        }
        Traversal::Resumed(search) if !needs_levels => search.resume(source, &goals, limits),
        _ => crate::with_width!(hints.words, S => {
            search_as::<S>(&Narrow { source, hints, state: PhantomData }, &goals, limits)
        }),
    };
    interpreted(source, traversed, limits)
}

fn search_as<S: State + 'static>(
    system: &Narrow<'_, S>,
    goals: &[StateGoal<'_, Packed>],
    limits: &Limits<'_>,
) -> Traversed {
    let threads = limits.threads;
    let widen = |state: &S| Packed::from_words(system.words(state));
    let narrow: Vec<StateGoal<'_, S>> = goals.iter().map(|goal| goal.through(widen)).collect();
    let found = explore(system, &narrow, limits);

    let own_goals = goals.len() - HALT_GOALS;
    let mut is_trace_lost = false;
    let mut results: Vec<Found> = Vec::new();
    for (number, (goal, result)) in goals.iter().zip(&found.goals).enumerate() {
        let is_wanted = result.first.is_some()
            && goal.role != Role::Counted
            && (number < own_goals || found.end != End::Reached);
        let path = is_wanted.then(|| found.trace_to_goal(system, number, threads)).flatten();
        is_trace_lost |= is_wanted && path.is_none();
        let run =
            path.map(|path| run_along(path.iter().map(|(action, state)| (*action, widen(state))).collect()));
        results.push(Found { count: result.count, undecided: result.undecided, run });
    }

    Traversed {
        end: found.end,
        goals: results,
        is_trace_lost,
        states: found.states(),
        transitions: found.transitions,
        dead: found.dead,
        depth: found.depth(),
        store: Box::new(found),
    }
}

/// Turns the goals for halts into the faults of a search, and the reason why it is incomplete.
fn interpreted(source: &dyn Source, found: Traversed, limits: &Limits<'_>) -> Reached {
    let budget = limits.budget;
    let Traversed { end, goals: mut results, mut is_trace_lost, states, transitions, dead, depth, store } =
        found;
    let Ok([in_state, in_step, steps, room, stopped, memory]) =
        <[Found; HALT_GOALS]>::try_from(results.split_off(results.len() - HALT_GOALS))
    else {
        unreachable!("there are six goals for halts")
    };
    let faulty = in_state.count + in_step.count;
    // A step from the last level of a bounded search is not part of any run.
    let step_run = in_step.run.filter(|run| limits.depth.is_none_or(|depth| run.positions.len() <= depth));
    let runs = [
        in_state.run.map(|run| (run.positions.len(), run)),
        step_run.map(|run| (run.positions.len() + 1, run)),
    ];
    let fault = runs.into_iter().flatten().min_by_key(|(length, _)| *length).and_then(|(_, run)| {
        let halt = source.worker().count(run.positions.last()?.0.words()).halt;
        let Some(Halt::Fault(action, id)) = halt else {
            is_trace_lost = true;
            return None;
        };
        Some(Fault { id, action, run })
    });

    let incomplete = match end {
        End::Stopped(stop) => Some(stop.into()),
        _ if is_trace_lost || stopped.count > 0 && end != End::Reached => {
            let own_limit = if memory.count > 0 { Stop::Memory } else { Stop::Work };
            Some(budget.check().err().unwrap_or(own_limit).into())
        }
        End::Reached => None,
        _ if room.count > 0 => Some(Incomplete::NoRoom),
        _ if steps.count > 0 => Some(Incomplete::Steps),
        End::StateLimit | End::TooLarge => Some(Incomplete::States),
        End::Exhausted if results.iter().all(|goal| goal.undecided == 0) => None,
        End::Exhausted | End::Undecided => {
            Some(budget.check().map_or_else(Into::into, |()| Incomplete::Goal))
        }
    };

    let words = source.hints().words;
    Reached { incomplete, states, transitions, dead, depth, goals: results, faulty, fault, words, store }
}
