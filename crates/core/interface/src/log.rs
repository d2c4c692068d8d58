//! Logs: what an implementation has recorded of its run. Unlike a trace, a log may omit any argument and any variable.
//!
//! [`Simulator::follow`](crate::Simulator::follow) searches for a run that matches a [`Log`]. For each entry, it asks the
//! semantics for the [`Candidates`] that may be the [`Wanted`] step. Its result is [`Followed`].

use paramcheck_base::limits::Stop;
use paramcheck_text::value::{Field, Value};

use crate::{Call, Change, Trace};

/// A log. Its values have no types yet; see [`Value::denotes`].
#[derive(Clone, Debug, Default)]
pub struct Log {
    /// The given part of the initial state, in the form of [`LogEntry::state`].
    pub initial: Vec<Field>,
    /// One entry for each step.
    pub entries: Vec<LogEntry>,
}

/// The record of one step.
#[derive(Clone, Debug, Default)]
pub struct LogEntry {
    /// The name of the action. Without one, any action matches.
    pub action: Option<String>,
    /// The given arguments.
    pub arguments: Vec<Field>,
    /// The given part of the state after the step, nested by the [paths](crate::Variable::path) of the variables.
    pub state: Vec<Field>,
}

/// An entry whose variables have been looked up.
#[derive(Clone, Copy, Debug)]
pub struct Wanted<'a> {
    /// See [`LogEntry::action`].
    pub action: Option<&'a str>,
    /// The given arguments.
    pub arguments: &'a [Field],
    /// The given values after the step, whether or not it changes them.
    pub values: &'a [Change],
}

impl Wanted<'_> {
    /// Whether a step with this call has the given action and arguments.
    pub fn admits(&self, call: &Call) -> bool {
        let agrees = |given: &Field| {
            Field::find(&call.arguments, &given.name).is_some_and(|it| given.value.denotes(it))
        };
        self.action.is_none_or(|action| action == call.action) && self.arguments.iter().all(agrees)
    }
}

/// The enabled steps that may match an entry.
#[derive(Clone, Debug)]
pub struct Candidates<Step> {
    /// The steps.
    pub steps: Vec<Step>,
    /// The reasons why the model may have further ones.
    pub gaps: Gaps,
}

/// The reasons why a search may have missed a run of the model. With any of them, it cannot reject a log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Gaps {
    /// Whether a given or a computed value exceeds the bounds of the instance. Higher bounds close this gap.
    pub exceeds_bounds: bool,
    /// A choice of which only some values were tried, as a phrase such as ``the initial value of `x` ``.
    pub open_choice: Option<String>,
}

impl Gaps {
    /// Adds the `other` gaps. Of two choices, the first is kept.
    pub fn add(&mut self, other: Gaps) {
        self.exceeds_bounds |= other.exceeds_bounds;
        self.open_choice = self.open_choice.take().or(other.open_choice);
    }
}

/// The result of the search for a run that matches a log.
#[derive(Clone, Debug)]
pub struct Followed {
    /// The greatest number of entries that some run matches.
    pub matched: usize,
    /// The last steps of such a run; absent if no initial state matches.
    pub run: Option<Trace>,
    /// The reason why the search has ended.
    pub ending: LogEnding,
}

/// The reason why the search for a run has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LogEnding {
    /// The run matches all entries.
    Complete,
    /// No run that was found can take the next entry. Unless there are gaps, the model has no such run.
    Stuck {
        /// The reason why the run cannot, as a phrase.
        reason: String,
        /// The reasons why the search may have missed a run.
        gaps: Gaps,
    },
    /// The log gives a value for something that is not a variable.
    NoVariable {
        /// The number of steps after which it gives the value.
        position: usize,
        /// The name, as in `Node[Node#9]`.
        name: String,
        /// The last index in the name, if the array lacks only that.
        index: Option<Value>,
        /// The names or indices that are possible in the place of the last one.
        known: Vec<String>,
    },
    /// A limit was reached.
    Stopped(Stop),
}
