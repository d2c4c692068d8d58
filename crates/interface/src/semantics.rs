//! The reference semantics of one system, over which replay, simulation and traces are written once.

use std::fmt;
use std::hash::Hash;
use std::ops::Range;

use paramcheck_text::limits::{Budget, Stop};

use crate::{Change, End, Event, Failure, Property, PropertyId, Step, Trace, Value, Variable};

/// The operational semantics of one system, as its language defines it. It never uses an engine's packed states, so
/// replaying a trace on it checks the engine.
///
/// Methods take `&mut self` so that they may cache. They return [`Halt`] if the model has a runtime error or a
/// limit is reached.
pub trait Semantics {
    /// A state, including whose turn it is and pending messages.
    type State: Clone + Eq + Hash;
    /// A step. Together with its source state, it determines the target state.
    type Step: Clone;

    /// A trace without steps and initial values: the language, settings, instance and variables.
    fn header(&self) -> Trace;

    /// Sets the bound under which [`Semantics::judge`] interprets properties. Replay passes [`Trace::max_steps`].
    fn set_max_steps(&mut self, _max_steps: Option<usize>) {}

    /// The value of each of the header's variables.
    fn values(&self, state: &Self::State) -> Vec<Value>;

    /// The variables that differ between two states, in ascending order.
    fn changes(&self, from: &Self::State, to: &Self::State) -> Vec<Change> {
        let pairs = self.values(from).into_iter().zip(self.values(to)).enumerate();
        pairs
            .filter(|(_, (old, new))| old != new)
            .map(|(variable, (_, value))| Change { variable, value })
            .collect()
    }

    /// The observable part of a step.
    fn event(&self, from: &Self::State, step: &Self::Step) -> Event;

    /// The keys of the nodes in the model's pictures at which the agents are.
    fn locations(&self, _state: &Self::State) -> Vec<String> {
        Vec::new()
    }

    /// An initial state, given values for some variables (`chosen` has an entry for each variable). Values of
    /// variables that have only one initial value may be ignored: the caller compares them.
    fn initial(&mut self, chosen: &[Option<Value>]) -> Result<Start<Self::State>, Halt>;

    /// The number of enabled steps, and those whose numbers (from 0, in a fixed order) are in `range`.
    fn enabled(&mut self, state: &Self::State, range: Range<u64>) -> Result<Enabled<Self::Step>, Halt>;

    /// The target of an enabled step.
    fn apply(&mut self, state: &Self::State, step: &Self::Step) -> Result<Self::State, Halt>;

    /// The enabled steps that may be `wanted`; the caller compares events and changes. Override this if there can
    /// be too many steps to list.
    fn matching(&mut self, state: &Self::State, _wanted: &Step) -> Result<Vec<Self::Step>, Halt> {
        Ok(self.enabled(state, 0..u64::MAX)?.steps)
    }

    /// Whether a state without enabled steps is a proper termination rather than a deadlock.
    fn is_terminated(&self, _state: &Self::State) -> bool {
        false
    }

    /// Whether the runtime error `message` occurs in a state: while its steps are computed or taken, or while a
    /// property is evaluated in it.
    fn has_fault(&mut self, state: &Self::State, message: &str) -> Result<bool, Halt> {
        let is_it = |halt: Halt| match halt {
            Halt::Fault(found) => Ok(found == message),
            other => Err(other),
        };
        let steps = match self.enabled(state, 0..u64::MAX) {
            Ok(enabled) => enabled.steps,
            Err(halt) => return is_it(halt),
        };
        for step in steps {
            if self.apply(state, &step).map_or_else(is_it, |_| Ok(false))? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether a state violates a safety property by itself. Properties about whole runs give `false`.
    fn violates(&mut self, property: PropertyId, state: &Self::State) -> Result<bool, Halt>;

    /// The truth of a property on a run, under the model's fairness. A lasso that is unfair violates nothing.
    fn judge(
        &mut self,
        property: PropertyId,
        run: &Run<Self::State, Self::Step>,
        budget: &Budget,
    ) -> Result<Truth, Halt>;

    /// Whether an enabled step, or the state after it, satisfies a condition that the user has typed. By default,
    /// a condition is a part of the step's label.
    fn satisfies(&mut self, condition: &str, from: &Self::State, step: &Self::Step) -> Result<bool, Halt> {
        Ok(self.event(from, step).label.contains(condition))
    }

    /// The reasons why the steps that match `pattern` are disabled in a state, as lines of text.
    fn why_disabled(&mut self, _pattern: &str, _state: &Self::State) -> Result<String, Halt> {
        Err(Halt::Rejected("this language cannot explain disabled steps".to_owned()))
    }
}

/// The result of [`Semantics::initial`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Start<State> {
    /// The choices determine this state.
    State(State),
    /// A variable is still open.
    Open {
        /// Its position in the header's variables.
        variable: usize,
        /// Its possible values; of a huge range, the first ones.
        values: Vec<Value>,
    },
}

/// Some of the steps that are enabled in a state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Enabled<Step> {
    /// The number of all enabled steps, saturating.
    pub count: u64,
    /// The requested ones.
    pub steps: Vec<Step>,
}

impl<Step> Enabled<Step> {
    /// The steps of `all` whose numbers are in `range`.
    pub fn slice(all: impl IntoIterator<Item = Step>, range: Range<u64>) -> Self {
        let mut enabled = Enabled { count: 0, steps: Vec::new() };
        for step in all {
            if range.contains(&enabled.count) {
                enabled.steps.push(step);
            }
            enabled.count += 1;
        }
        enabled
    }
}

/// The reason why the semantics cannot go on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The model has a runtime error, such as an overflow.
    Fault(String),
    /// The request is invalid, for example a value that is not initial.
    Rejected(String),
    /// A limit was reached.
    Stopped(Stop),
}

impl From<Stop> for Halt {
    fn from(stop: Stop) -> Self {
        Halt::Stopped(stop)
    }
}

impl fmt::Display for Halt {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Halt::Fault(message) => write!(formatter, "runtime error: {message}"),
            Halt::Rejected(message) => formatter.write_str(message),
            Halt::Stopped(stop) => stop.fmt(formatter),
        }
    }
}

impl From<Halt> for Failure {
    fn from(halt: Halt) -> Self {
        match halt {
            Halt::Stopped(stop) => Failure::Stopped(stop),
            other => {
                Failure::invalid(other.to_string(), "`paramcheck FILE` reports runtime errors with a trace")
            }
        }
    }
}

/// A run in the types of one [`Semantics`]. The states in between follow from [`Semantics::apply`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run<State, Step> {
    /// The initial state.
    pub initial: State,
    /// The steps.
    pub steps: Vec<Step>,
    /// The continuation after the last step.
    pub end: End,
}

/// The truth of a property on one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Truth {
    /// The run is a counterexample.
    Violated,
    /// The run is no counterexample, for the reason given as a phrase: `the cycle is not weakly fair to Node#2`.
    NotViolated(String),
    /// This cannot be decided with reasonable effort, for the reason given.
    Undecided(String),
}

/// The reason why a trace could not be replayed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mismatch {
    /// It is not a run of the model.
    Invalid {
        /// The number of steps that were replayed.
        replayed: usize,
        /// The first difference, as a sentence.
        message: String,
    },
    /// A limit was reached.
    Stopped(Stop),
}

/// A position on a run of a [`Semantics`], without its types. `paramcheck_driver::Walk` is the only implementation.
///
/// While an initial value is open, the enabled steps are the choices of that value.
pub trait Simulator {
    /// The variables of a state.
    fn variables(&self) -> &[Variable];
    /// The current values; absent while an initial value is open.
    fn values(&self) -> Option<Vec<Value>>;
    /// See [`Semantics::locations`].
    fn locations(&self) -> Vec<String>;
    /// The number of steps and choices that lead to the current state.
    fn position(&self) -> usize;
    /// The number of steps and choices that are known, including those after the current position.
    fn length(&self) -> usize;
    /// The number of choices of initial values at the start of the run.
    fn choices(&self) -> usize;
    /// The step or choice that led to the current state.
    fn last(&self) -> Option<Step>;
    /// See [`Semantics::enabled`].
    fn enabled(&mut self, range: Range<u64>) -> Result<Enabled<Event>, Halt>;
    /// Takes the enabled step with this number, from 0, and forgets the steps that were known after this position.
    fn take(&mut self, number: u64) -> Result<(), Halt>;
    /// Moves to a position up to [`Simulator::length`].
    fn go_to(&mut self, position: usize) -> Result<(), Halt>;
    /// Replays a trace, which replaces the known run, and moves to its end.
    fn load(&mut self, trace: &Trace, budget: &Budget) -> Result<(), Mismatch>;
    /// The trace up to the current position.
    fn save(&mut self, property: Option<&Property>, budget: &Budget) -> Result<Trace, Halt>;
    /// See [`Semantics::violates`].
    fn violates(&mut self, property: PropertyId) -> Result<bool, Halt>;
    /// The truth of a property on the run up to the current position.
    fn judge(&mut self, property: PropertyId, budget: &Budget) -> Result<Truth, Halt>;
    /// The continuation of the run at the current position.
    fn end(&mut self) -> Result<End, Halt>;
    /// Whether the enabled step with this number satisfies a condition; see [`Semantics::satisfies`].
    fn satisfies(&mut self, condition: &str, number: u64) -> Result<bool, Halt>;
    /// See [`Semantics::why_disabled`].
    fn why_disabled(&mut self, pattern: &str) -> Result<String, Halt>;
}
