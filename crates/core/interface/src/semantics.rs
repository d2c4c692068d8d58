//! The reference semantics of one system. Replay, simulation and traces are implemented once, against these
//! traits.

use std::fmt;
use std::hash::Hash;
use std::ops::Range;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;

use crate::{
    Bound, Call, Candidates, Change, End, Event, Failure, FalseConjunct, Followed, Gaps, Log, Property,
    PropertyId, Step, Stuck, Trace, Usage, Value, Variable, Wanted, Witness,
};

/// The operational semantics of one system, as its language defines it. It never uses an engine's packed
/// states, so replaying a trace on it is an independent check of the engine.
///
/// Methods take `&mut self` so that they can cache results. They return [`Halt`] if the model has a runtime
/// error or a limit is reached.
pub trait Semantics {
    /// A state, including the scheduler's state and any pending messages.
    type State: Clone + Eq + Hash;
    /// A step. Together with its source state, it determines the target state.
    type Step: Clone;

    /// Returns a trace that has only the language, settings, instance and variables filled in.
    fn header(&self) -> Trace;

    /// Returns the bound of each infinite type in this system.
    fn bounds(&self) -> Vec<Bound> {
        Vec::new()
    }

    /// Sets the step bound under which [`Semantics::judge`] evaluates properties. Replay passes
    /// [`Trace::max_steps`]. By default, a bound is rejected.
    fn set_max_steps(&mut self, max_steps: Option<usize>) -> Result<(), Halt> {
        match max_steps {
            Some(_) => Err(Halt::Rejected("this language has no bound on the number of steps".to_owned())),
            None => Ok(()),
        }
    }

    /// Returns the value of each variable of the header.
    fn values(&self, state: &Self::State) -> Vec<Value>;

    /// Returns the new values of the variables that differ between two states, in ascending order of index.
    fn changes(&self, from: &Self::State, to: &Self::State) -> Vec<Change> {
        let pairs = self.values(from).into_iter().zip(self.values(to)).enumerate();
        pairs
            .filter(|(_, (old, new))| old != new)
            .map(|(variable, (_, value))| Change { variable, value })
            .collect()
    }

    /// Returns the observable part of a step.
    fn event(&self, from: &Self::State, step: &Self::Step) -> Event;

    /// Returns the action of a step, with its arguments. By default, the label is the action.
    fn call(&self, from: &Self::State, step: &Self::Step) -> Call {
        Call { action: self.event(from, step).label, arguments: Vec::new() }
    }

    /// Returns the parts of the state that a step uses, given its `changes`. By default, none are reported.
    fn usage(&self, _from: &Self::State, _step: &Self::Step, _changes: &[Change]) -> Usage {
        Usage::default()
    }

    /// Returns the picture keys of the agents' current control locations.
    fn locations(&self, _state: &Self::State) -> Vec<String> {
        Vec::new()
    }

    /// Returns the initial state with the `chosen` values, or the next variable whose value must be chosen.
    /// `chosen` has one entry per variable. An implementation may ignore the entry of a variable that has
    /// only one initial value, because the caller compares the values afterward.
    fn initial(&mut self, chosen: &[Option<Value>]) -> Result<Start<Self::State>, Halt>;

    /// Counts the enabled steps, and returns those whose numbers are in `range`. Steps are numbered from 0,
    /// in a fixed order.
    fn enabled(&mut self, state: &Self::State, range: Range<u64>) -> Result<Enabled<Self::Step>, Halt>;

    /// Returns the target state of an enabled step.
    fn apply(&mut self, state: &Self::State, step: &Self::Step) -> Result<Self::State, Halt>;

    /// Returns the enabled steps that might match a step of a trace; the caller then compares events and
    /// changes. Override this method if there can be too many steps to list.
    fn matching(&mut self, state: &Self::State, _wanted: &Step) -> Result<Vec<Self::Step>, Halt> {
        Ok(self.enabled(state, 0..u64::MAX)?.steps)
    }

    /// Draws an enabled step without listing all of them, if the language can. Its lack shows nothing.
    fn draw(&mut self, _state: &Self::State, _random: &mut Random) -> Result<Option<Self::Step>, Halt> {
        Ok(None)
    }

    /// Prepares the search for a run that matches `log`. Returns the reasons why [`Semantics::initial`] may not offer
    /// every initial state that has the `chosen` values.
    fn begin_log(&mut self, _log: &Log, _chosen: &[Option<Value>]) -> Gaps {
        Gaps::default()
    }

    /// Returns the enabled steps that might match an entry of a log; the caller then compares calls and values. Override
    /// this method if [`Semantics::enabled`] is slow, or may omit steps of the model.
    fn candidates(
        &mut self,
        state: &Self::State,
        _wanted: Wanted<'_>,
    ) -> Result<Candidates<Self::Step>, Halt> {
        Ok(Candidates { steps: self.enabled(state, 0..u64::MAX)?.steps, gaps: Gaps::default() })
    }

    /// Explains in a phrase why no enabled step has the action and the arguments of an entry, if the language can.
    fn obstacle(&mut self, _state: &Self::State, _wanted: Wanted<'_>) -> Result<Option<String>, Halt> {
        Ok(None)
    }

    /// Whether a state without enabled steps is a proper termination rather than a deadlock.
    fn is_terminated(&self, _state: &Self::State) -> bool {
        false
    }

    /// Whether the bounds on infinite types may hide a step from a state, which is then not the end of a run.
    fn may_lack_steps(&self, _state: &Self::State) -> Result<bool, Halt> {
        Ok(false)
    }

    /// Whether the runtime error `message` occurs in a state: while its steps are computed or taken, or while a
    /// property is evaluated in it.
    fn has_fault(&mut self, state: &Self::State, message: &str) -> Result<bool, Halt> {
        let is_expected = |halt: Halt| match halt {
            Halt::Fault(found) => Ok(found == message),
            other => Err(other),
        };
        let steps = match self.enabled(state, 0..u64::MAX) {
            Ok(enabled) => enabled.steps,
            Err(halt) => return is_expected(halt),
        };
        for step in steps {
            if self.apply(state, &step).map_or_else(is_expected, |_| Ok(false))? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether a state violates a safety property on its own. Always `false` for a property of whole runs.
    fn violates(&mut self, property: PropertyId, state: &Self::State) -> Result<bool, Halt>;

    /// Evaluates a property on a run, under the model's fairness assumption. An unfair lasso violates no
    /// property.
    fn judge(
        &mut self,
        property: PropertyId,
        run: &Run<Self::State, Self::Step>,
        budget: &Budget,
    ) -> Result<Truth, Halt>;

    /// Returns what [`Semantics::judge`] left unchecked in the last counterexample, as a phrase for the user.
    fn caveat(&self) -> Option<String> {
        None
    }

    /// Returns a note for the user if [`Semantics::initial`] offers only a selection of the values of this variable.
    fn note_on_choice(&self, _variable: usize) -> Option<String> {
        None
    }

    /// Whether `witnesses`, a nonempty list as in [`Trace::witnesses`], are the witnesses of a counterexample to
    /// `property`. By default, counterexamples have none.
    fn has_witnesses(
        &mut self,
        _property: PropertyId,
        _run: &Run<Self::State, Self::Step>,
        _witnesses: &[Witness],
        _budget: &Budget,
    ) -> Result<bool, Halt> {
        Ok(false)
    }

    /// Returns the conjunct of `property` that is false in the `last` state of a run, if it is an invariant with several.
    /// By default, there is none.
    fn false_conjunct(&self, _last: &Self::State, _property: &Property) -> Option<FalseConjunct> {
        None
    }

    /// Explains the deadlock in the `last` state of a run, if there is one that matters to `property`. By default, a
    /// deadlock has no explanation.
    fn stuck(&self, _last: &Self::State, _end: &End, _property: Option<&Property>) -> Option<Stuck> {
        None
    }

    /// Whether an enabled step, or its target state, satisfies a condition that the user has typed. By
    /// default, the condition is matched as a substring of the step's label.
    fn satisfies(&mut self, condition: &str, from: &Self::State, step: &Self::Step) -> Result<bool, Halt> {
        Ok(self.event(from, step).label.contains(condition))
    }

    /// Explains why the steps that match `pattern` are disabled in a state, as lines of text.
    fn why_disabled(&mut self, _pattern: &str, _state: &Self::State) -> Result<String, Halt> {
        Err(Halt::Rejected("this language cannot explain disabled steps".to_owned()))
    }
}

/// The result of [`Semantics::initial`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Start<State> {
    /// The choices determine this state.
    State(State),
    /// The initial value of a variable must still be chosen.
    Open {
        /// The index of the variable in the header.
        variable: usize,
        /// The possible values. For a very large range, only the first values are listed.
        values: Vec<Value>,
    },
}

/// Some of the steps that are enabled in a state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Enabled<Step> {
    /// The total number of enabled steps, saturating at `u64::MAX`.
    pub count: u64,
    /// The steps in the requested range.
    pub steps: Vec<Step>,
}

impl<Step> Enabled<Step> {
    /// Counts the steps of `all`, and keeps those whose numbers are in `range`.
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

/// The reason why the semantics cannot continue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The model has a runtime error, such as an overflow.
    Fault(String),
    /// The request is invalid, for example because a chosen value is not a possible initial value.
    Rejected(String),
    /// An independent check contradicts the semantics.
    Bug(String),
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
            Halt::Rejected(message) | Halt::Bug(message) => formatter.write_str(message),
            Halt::Stopped(stop) => stop.fmt(formatter),
        }
    }
}

impl From<Halt> for Failure {
    fn from(halt: Halt) -> Self {
        match halt {
            Halt::Stopped(stop) => Failure::Stopped(stop),
            Halt::Bug(message) => crate::Bug::new(message).into(),
            other => {
                Failure::invalid(other.to_string(), "`paramcheck FILE` reports runtime errors with a trace")
            }
        }
    }
}

/// A run, in the state and step types of one [`Semantics`]. [`Semantics::apply`] computes the intermediate
/// states.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run<State, Step> {
    /// The initial state.
    pub initial: State,
    /// The steps.
    pub steps: Vec<Step>,
    /// The behavior of the run after its last step.
    pub end: End,
}

/// The truth value of a property on one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Truth {
    /// The run is a counterexample.
    Violated,
    /// The run is not a counterexample. The reason is a phrase, such as
    /// `the cycle is not weakly fair to Node#2`.
    NotViolated(String),
    /// The property cannot be evaluated with reasonable effort, for the given reason.
    Undecided(String),
}

/// The reason why a trace could not be replayed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mismatch {
    /// The trace is not a run of the model.
    Invalid {
        /// The number of steps that were replayed.
        replayed: usize,
        /// A sentence that describes the first mismatch.
        message: String,
    },
    /// A limit was reached.
    Stopped(Stop),
}

/// A type-erased cursor on a run of a [`Semantics`]. `paramcheck_driver::Walk` is the only implementation.
///
/// Until all initial values are chosen, the enabled steps are the possible values of the next variable.
/// Methods return [`Halt`] if the request is invalid, the model has a runtime error or a limit is reached.
pub trait Simulator {
    /// See [`Semantics::header`].
    fn header(&self) -> Trace;
    /// See [`Semantics::bounds`].
    fn bounds(&self) -> Vec<Bound>;
    /// Returns the variables of a state.
    fn variables(&self) -> &[Variable];
    /// Returns the current values, or `None` until all initial values are chosen.
    fn values(&self) -> Option<Vec<Value>>;
    /// See [`Semantics::locations`].
    fn locations(&self) -> Vec<String>;
    /// Returns the number of choices and steps that lead to the current state.
    fn position(&self) -> usize;
    /// Returns the number of recorded choices and steps, including those after the current position.
    fn length(&self) -> usize;
    /// Returns the number of choices of initial values at the start of the run.
    fn choices(&self) -> usize;
    /// Returns the step or choice that led to the current state.
    fn last(&self) -> Option<Step>;
    /// See [`Semantics::enabled`].
    fn enabled(&mut self, range: Range<u64>) -> Result<Enabled<Event>, Halt>;
    /// Takes the enabled step with this number (starting at 0), and discards the recorded steps after the
    /// current position.
    fn take(&mut self, number: u64) -> Result<(), Halt>;
    /// Moves to a position between 0 and [`Simulator::length`].
    fn go_to(&mut self, position: usize) -> Result<(), Halt>;
    /// Replaces the recorded run by replaying a trace, and moves to its end.
    fn load(&mut self, trace: &Trace, budget: &Budget) -> Result<(), Mismatch>;
    /// Replaces the recorded run by a random one of at most this number of `steps`, and moves to its end.
    fn draw(&mut self, steps: usize, random: &mut Random, budget: &Budget) -> Result<(), Halt>;
    /// Searches for a run that matches a log. The result has at most the last `kept` steps of it.
    fn follow(&mut self, log: &Log, kept: usize, budget: &Budget) -> Result<Followed, Halt>;
    /// Returns the trace up to the current position.
    fn save(&mut self, property: Option<&Property>, budget: &Budget) -> Result<Trace, Halt>;
    /// See [`Semantics::violates`].
    fn violates(&mut self, property: PropertyId) -> Result<bool, Halt>;
    /// Evaluates a property on the run up to the current position.
    fn judge(&mut self, property: PropertyId, budget: &Budget) -> Result<Truth, Halt>;
    /// See [`Semantics::caveat`].
    fn caveat(&self) -> Option<String>;
    /// Applies [`Semantics::note_on_choice`] to the variable whose initial value is chosen next, if there is one.
    fn note_on_choice(&self) -> Option<String>;
    /// Applies [`Semantics::has_witnesses`] to the run up to the current position.
    fn has_witnesses(
        &mut self,
        property: PropertyId,
        witnesses: &[Witness],
        budget: &Budget,
    ) -> Result<bool, Halt>;
    /// Returns how the run ends or continues at the current position.
    fn end(&mut self) -> Result<End, Halt>;
    /// Applies [`Semantics::stuck`] to the current state, without a property.
    fn stuck(&mut self) -> Result<Option<Stuck>, Halt>;
    /// Whether the enabled step with this number satisfies a condition; see [`Semantics::satisfies`].
    fn satisfies(&mut self, condition: &str, number: u64) -> Result<bool, Halt>;
    /// See [`Semantics::why_disabled`].
    fn why_disabled(&mut self, pattern: &str) -> Result<String, Halt>;
}
