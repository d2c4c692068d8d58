//! The next-state interface: what a language implements to get breadth-first search.
//!
//! A [`TransitionSystem`] has initial states and a successor function. The meaning of states and actions is the
//! language's. For temporal properties, see [`Labeled`](crate::labeled::Labeled).

use std::ops::ControlFlow;

use paramcheck_base::limits::Stop;

use crate::novelty::Feature;
pub use crate::state::{Packed, State, Wide};

/// The number of an action. The language chooses it; `Action::MAX` is reserved.
pub type Action = u32;

/// The kind of a runtime error of the model. The language chooses the number; `u32::MAX` is reserved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultId(pub u32);

/// The reason why a state has fewer successors than enabled steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Halt {
    /// A runtime error of the model: in the step by this action, or else in the state itself. All other steps that
    /// exist were given. Searches go on, because a violation takes precedence over a fault.
    Fault(Option<Action>, FaultId),
    /// The state has too many steps to list, or they are not known.
    TooManySteps,
    /// A value does not fit into its field.
    NoRoom,
    /// The budget is exhausted.
    Stopped(Stop),
}

/// The summary of a state's steps.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Expanded {
    /// The number of enabled steps, including those that cause a fault or that the sleep-set rule leaves out.
    pub enabled: usize,
    /// The reason why successors are missing, if any are. Any other halt takes precedence over a fault.
    pub halt: Option<Halt>,
    /// The work that this state has taken beyond [`Hints::weight`], in the same unit.
    pub extra_work: usize,
}

impl Expanded {
    /// A state with `enabled` steps, none of which is missing.
    #[inline]
    pub fn complete(enabled: usize) -> Self {
        Expanded { enabled, halt: None, extra_work: 0 }
    }

    /// A state without any steps, because of `halt`.
    pub(crate) fn halted(halt: Halt) -> Self {
        Expanded { enabled: 0, halt: Some(halt), extra_work: 0 }
    }

    /// Whether it is known that no step is enabled.
    #[inline]
    pub fn is_dead(self) -> bool {
        self.enabled == 0 && self.halt.is_none()
    }

    /// Whether steps of the model are missing, so that a search cannot be exhaustive.
    #[inline]
    pub(crate) fn is_cut(self) -> bool {
        !matches!(self.halt, None | Some(Halt::Fault(..)))
    }
}

/// The shape of a system's states, and the cost of expanding one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hints {
    /// The number of words of every state; at least one.
    pub words: usize,
    /// The number of low bits of the last word that are always zero. A product keeps its own fields there.
    pub spare_bits: u32,
    /// The work per state, in units of some dozen instructions. It determines how often limits are checked, and
    /// when threads are started.
    pub weight: usize,
}

/// A transition system with finitely many steps in each state.
///
/// Its functions must depend only on their arguments: searches call them repeatedly, in any order, and on several
/// threads or machines.
pub trait TransitionSystem: Sync {
    /// Its states.
    type State: State;
    /// Buffers that are reused from one state to the next. Each thread has its own.
    type Scratch: Default + Send;

    /// The initial states. Repetitions are allowed.
    fn initial(&self) -> Vec<Self::State>;

    /// Calls `each` with every enabled action of `from`, ascending, and the state that it leads to. An action with
    /// several outcomes comes several times. If `each` breaks, the result is ignored.
    ///
    /// Partial-order reduction, as far as it keeps every state and its distance: `last` may be an action that
    /// leads here from a state that is nearer to the initial ones. If so, an action t may be left out (but
    /// not of the number) if the state it leads to
    ///
    /// - is also reached from a state no further away than this one by an action of a greater number; or
    /// - is no further away than this one.
    ///
    /// The first holds if t < `last` and the two are *independent*: t was enabled there too, and `last` after
    /// t leads where t leads now. Nothing is lost by it: of all actions that lead to a state from the level
    /// before, the one with the greatest number is never left out. Where many components are concurrent, this
    /// leaves one interleaving of many to each state (as sleep sets do in depth-first search).
    fn successors(
        &self,
        from: &Self::State,
        last: Option<Action>,
        scratch: &mut Self::Scratch,
        each: &mut impl FnMut(Action, Self::State) -> ControlFlow<()>,
    ) -> Expanded;

    /// The shape and the cost of its states.
    fn hints(&self) -> Hints;

    /// The result of [`TransitionSystem::successors`], for when the successors themselves are not needed.
    fn count(&self, from: &Self::State, scratch: &mut Self::Scratch) -> Expanded {
        self.successors(from, None, scratch, &mut |_, _| ControlFlow::Continue(()))
    }

    /// Appends the features of the state with these `words`, for a search by [novelty](crate::novelty). They affect only its
    /// order. By default, each byte counts as a slot.
    fn features(&self, words: &[u64], features: &mut Vec<Feature>) {
        let bytes = words.iter().flat_map(|word| word.to_le_bytes());
        features.extend(bytes.enumerate().map(|(slot, value)| Feature::Value { slot, value: value.into() }));
    }

    /// A superset of the predecessors of a state, if that is cheap to compute. It only speeds up traces.
    fn possible_predecessors(&self, _state: &Self::State) -> Option<Vec<Self::State>> {
        None
    }
}

type Predicate<'a, S> = dyn Fn(&S, Expanded) -> Option<bool> + Sync + 'a;

/// The states in which a goal can hold. Most states are neither dead nor halted, which saves evaluations.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Domain {
    All,
    Dead,
    Halted,
}

/// The role of a goal in a search.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    /// The search may end once all such goals are reached.
    Required,
    /// It is counted and gets a trace, but does not keep the search going.
    Traced,
    /// It is only counted.
    Counted,
}

/// A property of single states that is searched for.
pub struct StateGoal<'a, S> {
    holds: Box<Predicate<'a, S>>,
    pub(crate) domain: Domain,
    pub(crate) role: Role,
    /// The work of one evaluation, as in [`Hints::weight`].
    pub weight: usize,
}

impl<'a, S> StateGoal<'a, S> {
    /// The second argument of `holds` is whether the state is dead. It returns `None` if it cannot decide.
    pub fn new(holds: impl Fn(&S, bool) -> Option<bool> + Sync + 'a) -> Self {
        StateGoal::within(Domain::All, move |state, expanded| holds(state, expanded.is_dead()))
    }

    /// A goal that holds only in dead states.
    pub fn of_dead(holds: impl Fn(&S) -> bool + Sync + 'a) -> Self {
        StateGoal::within(Domain::Dead, move |state, _| Some(holds(state)))
    }

    /// A goal that holds in the states with such a halt.
    pub fn of_halt(holds: impl Fn(Halt) -> bool + Sync + 'a) -> Self {
        StateGoal::within(Domain::Halted, move |_, expanded| Some(expanded.halt.is_some_and(&holds)))
    }

    fn within(domain: Domain, holds: impl Fn(&S, Expanded) -> Option<bool> + Sync + 'a) -> Self {
        StateGoal { holds: Box::new(holds), domain, role: Role::Required, weight: 0 }
    }

    /// Sets the work of one evaluation.
    #[must_use]
    pub fn weighing(self, weight: usize) -> Self {
        StateGoal { weight, ..self }
    }

    /// Makes it a goal that gets a trace, but neither ends a search nor keeps it going.
    #[must_use]
    pub fn optional(self) -> Self {
        StateGoal { role: Role::Traced, ..self }
    }

    /// Like [`StateGoal::optional`], but without a trace.
    #[must_use]
    pub fn counted(self) -> Self {
        StateGoal { role: Role::Counted, ..self }
    }

    /// The same goal for another representation of states.
    pub(crate) fn through<'b, R>(&'b self, convert: impl Fn(&R) -> S + Sync + 'b) -> StateGoal<'b, R> {
        let holds = Box::new(move |state: &R, expanded| (self.holds)(&convert(state), expanded));
        StateGoal { holds, domain: self.domain, role: self.role, weight: self.weight }
    }

    /// Whether it holds; `None` if that cannot be decided.
    #[inline]
    pub fn holds(&self, state: &S, expanded: Expanded) -> Option<bool> {
        match self.domain {
            Domain::Dead if !expanded.is_dead() => Some(false),
            Domain::Halted if expanded.halt.is_none() => Some(false),
            _ => (self.holds)(state, expanded),
        }
    }
}
