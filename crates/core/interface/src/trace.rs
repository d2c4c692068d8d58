//! Traces: recorded runs of a model, in one format for all languages.
//!
//! A trace file stores what replay needs, with each [`Value`] as a Boolean, an integer or a text. The fields that serde skips,
//! and the structure of the values, come from the semantics: a trace has them once it is recorded or replayed.

mod stored;

use std::fmt;
use std::sync::Arc;

use paramcheck_text::source::Span;
use paramcheck_text::value::{Field, Value, Witness};
use serde::{Deserialize, Serialize};

use crate::{Property, Settings};

/// A recorded run: a sequence of events, each with its changes to named variables. A trace contains
/// everything that is needed to replay it on the model.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Trace {
    /// The model's language.
    pub language: String,
    /// The settings under which the trace is a run of the model.
    pub settings: Settings,
    /// The instance of a parameterized model, as accepted by `--tree`.
    pub instance: Option<String>,
    /// The property that the run violates, if it is a counterexample.
    pub property: Option<Property>,
    /// The step bound under which the trace is a counterexample, if any.
    #[serde(default)]
    pub max_steps: Option<usize>,
    /// The variables of a state.
    pub variables: Vec<Variable>,
    /// The initial value of each variable.
    #[serde(with = "stored::list")]
    #[cfg_attr(feature = "schema", schemars(with = "Vec<stored::Stored>"))]
    pub initial: Vec<Value>,
    /// The steps.
    pub steps: Vec<Step>,
    /// The behavior of the run after its last step.
    pub end: End,
    /// The agents that witness the violation: those that satisfy the error condition, or those that starve.
    #[serde(default, with = "stored::witnesses")]
    #[cfg_attr(feature = "schema", schemars(with = "Vec<String>"))]
    pub witnesses: Vec<Witness>,
    /// The part of the violated invariant that is false for the witnesses. Replay ignores it, and computes it again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub false_conjunct: Option<FalseConjunct>,
    /// The explanation of a deadlock in the last state. Replay ignores it, and computes it again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stuck: Option<Stuck>,
}

impl Trace {
    /// Creates a trace without an instance, initial values or steps; see
    /// [`Semantics::header`](crate::Semantics::header).
    pub fn new(language: &str, settings: Settings, variables: Vec<Variable>) -> Self {
        Trace {
            language: language.to_owned(),
            settings,
            max_steps: None,
            instance: None,
            property: None,
            variables,
            initial: Vec::new(),
            steps: Vec::new(),
            end: End::Open,
            witnesses: Vec::new(),
            false_conjunct: None,
            stuck: None,
        }
    }

    /// Lists the agents that the witnesses name, also in the fields of a record. Other scalars are listed too.
    pub fn witness_agents(&self) -> Vec<String> {
        let scalars = self.witnesses.iter().flat_map(|witness| witness.value.scalars());
        scalars.map(|scalar| scalar.to_string()).collect()
    }

    /// Returns the value of each variable after the first `steps` steps.
    pub fn values_after(&self, steps: usize) -> Vec<Value> {
        let mut values = self.initial.clone();
        self.steps.iter().take(steps).for_each(|step| step.apply(&mut values));
        values
    }
}

/// A conjunct of an invariant that is false in the last state of a trace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct FalseConjunct {
    /// The conjunct as it is written, on one line.
    pub condition: String,
    /// The name of the definition or of the other property in which it is written, if any.
    pub definition: Option<String>,
}

/// The agents that can never move again, and what they wait for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Stuck {
    /// The agents that are stuck.
    pub agents: Vec<String>,
    /// The agents that can still move.
    pub moving: Vec<String>,
    /// Both lists, as a short phrase.
    pub text: String,
    /// The waits. Those with the same step and the same needs are adjacent.
    pub waits: Vec<Wait>,
}

/// A disabled step that some stuck agents wait for, or the lack of any.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Wait {
    /// The agents that wait. There are none if the step assigns only global variables.
    pub agents: Vec<String>,
    /// The other agents that keep the step disabled.
    pub awaited: Vec<String>,
    /// Whether a global variable keeps the step disabled.
    pub awaits_shared: bool,
    /// The action, the transition or the port; absent if no step was found that would change the agents.
    pub step: Option<String>,
    /// The false condition, or the ports that the awaited agents do not offer.
    pub needs: Vec<String>,
    /// The wait, as a short phrase.
    pub text: String,
}

/// A named part of a state.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Variable {
    /// The agent or component that owns the variable, such as `Phil#1`; empty for a global variable.
    pub agent: String,
    /// The name; absent for the agent's control state.
    pub name: Option<String>,
    /// Whether the variable holds internal data, such as a pending message. Internal variables are replayed,
    /// but printed only with `--full`.
    #[serde(default)]
    pub internal: bool,
    /// The key of the agent's box in the model's pictures.
    #[serde(skip)]
    pub key: Option<String>,
    /// The control states that pictures distinguish by color, in the order of the palette.
    #[serde(skip)]
    pub colors: Arc<[String]>,
    /// The role of the value in a sequence chart.
    #[serde(skip)]
    pub contents: Contents,
    /// The place of the variable in a state that is nested as in the model, such as `Node`, `Node#1`, `log`, `2` and `term`.
    /// If it is empty, the agent and the name are the place.
    #[serde(skip)]
    pub path: Vec<Selector>,
}

/// One level of a [path](Variable::path).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Selector {
    /// A variable, a field, or a type of agents.
    Name(String),
    /// An index of an array, or one of the agents of a type.
    Index(Value),
}

impl fmt::Display for Selector {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Selector::Name(name) => name.fmt(formatter),
            Selector::Index(index) => index.fmt(formatter),
        }
    }
}

impl Variable {
    /// The name of a control state in a [path](Variable::path).
    pub const STATE: &str = "state";

    /// Returns the part of the [path](Variable::path) below the agent. A control state has none.
    pub fn place(&self) -> &[Selector] {
        // The path of an agent's variable begins with the type and the agent.
        let owner_length = if self.agent.is_empty() { 0 } else { 2 };
        self.name.as_ref().and(self.path.get(owner_length..)).unwrap_or_default()
    }
}

/// The kinds of values that a sequence chart distinguishes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Contents {
    /// A set or a queue. The chart follows its elements from step to step.
    Messages,
    /// A sequence from which no step takes the first element.
    Log,
    /// A value that is no collection.
    #[default]
    Other,
}

/// Compares only the fields that a trace file stores.
impl PartialEq for Variable {
    fn eq(&self, other: &Self) -> bool {
        (&self.agent, &self.name, self.internal) == (&other.agent, &other.name, other.internal)
    }
}

impl fmt::Display for Variable {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.name {
            Some(name) if self.agent.is_empty() => formatter.write_str(name),
            Some(name) => write!(formatter, "{}.{name}", self.agent),
            None => formatter.write_str(&self.agent),
        }
    }
}

/// A step of a trace.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Step {
    /// The action and its participants.
    #[serde(flatten)]
    pub event: Event,
    /// The new values of the variables that change, in ascending order of index.
    pub changes: Vec<Change>,
    /// The action and its arguments, as data.
    #[serde(skip)]
    pub call: Call,
    /// The parts of the state that the step uses.
    #[serde(skip)]
    pub usage: Usage,
}

/// Compares only the fields that a trace file stores.
impl PartialEq for Step {
    fn eq(&self, other: &Self) -> bool {
        self.event == other.event && self.changes == other.changes
    }
}

/// An action with its arguments. Tests are driven by calls, and logs consist of them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Call {
    /// The name of the action.
    pub action: String,
    /// The arguments, by the names of the parameters.
    pub arguments: Vec<Field>,
}

impl fmt::Display for Call {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let arguments: Vec<_> = self.arguments.iter().map(Field::to_string).collect();
        write!(formatter, "{}({})", self.action, arguments.join(", "))
    }
}

/// The parts of the state that a step uses. Only a language with sets or queues reports them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Usage {
    /// The indices of the variables that the step reads or assigns, in ascending order.
    pub variables: Vec<usize>,
    /// The members of sets and the elements of queues that it reads, removes and adds.
    pub transfers: Vec<Transfer>,
}

/// An access of a step to one member of a set, or one element of a queue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transfer {
    /// The index of the set or the queue among the trace's variables.
    pub variable: usize,
    /// The kind of access.
    pub access: Access,
    /// The member.
    pub member: Value,
}

/// The kind of a [`Transfer`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// The step relies on the presence of the member, and leaves it in the set.
    Read,
    /// It removes the member, or the first element of a queue.
    Removed,
    /// It adds a member that was absent, or appends an element.
    Added,
}

/// A part of a [`Change`] as a reader sees it: `= 3`, `+= ack` or `-= {1, 2}`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Update {
    /// `=`, `+=` or `-=`.
    pub operator: &'static str,
    /// The new value, or the members that a set gains or loses.
    pub value: Value,
}

impl Step {
    /// Lists the scalars among the arguments.
    pub fn argument_scalars(&self) -> Vec<Value> {
        if self.call.action.is_empty() {
            return stored::words_of_label(&self.event.label);
        }
        self.call.arguments.iter().flat_map(|argument| argument.value.scalars()).collect()
    }

    /// Describes one of the changes. A set shows only the members that it loses and gains.
    pub fn updates(&self, change: &Change) -> Vec<Update> {
        let mut updates = Vec::new();
        if let Value::Set(_) = change.value {
            for (operator, access) in [("-=", Access::Removed), ("+=", Access::Added)] {
                let members: Vec<_> = self.members(change.variable, access).cloned().collect();
                match &members[..] {
                    [] => {}
                    [member] => updates.push(Update { operator, value: member.clone() }),
                    _ => updates.push(Update { operator, value: Value::Set(members.into()) }),
                }
            }
        }
        if updates.is_empty() {
            updates.push(Update { operator: "=", value: change.value.clone() });
        }
        updates
    }

    /// Lists the members of a variable to which the step has this kind of access.
    pub fn members(&self, variable: usize, access: Access) -> impl Iterator<Item = &Value> {
        let transfers = self.usage.transfers.iter();
        transfers.filter(move |it| it.variable == variable && it.access == access).map(|it| &it.member)
    }

    /// Applies the changes to the values of all variables. Changes to variables that do not exist are skipped;
    /// replay rejects such a trace.
    pub fn apply(&self, values: &mut [Value]) {
        for change in &self.changes {
            if let Some(value) = values.get_mut(change.variable) {
                value.clone_from(&change.value);
            }
        }
    }
}

/// The new value of a variable.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Change {
    /// The index into the trace's variables.
    pub variable: usize,
    /// The value after the step.
    #[serde(with = "stored")]
    #[cfg_attr(feature = "schema", schemars(with = "stored::Stored"))]
    pub value: Value,
}

/// The observable part of a step.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Event {
    /// A one-line description of the step and its participants, such as `out(Node#1) in(Node#2)` or
    /// `sensor: warn *() -> ann`.
    pub label: String,
    /// The agents that take part, the initiator first.
    pub participants: Vec<Participant>,
    /// The kind of communication.
    #[serde(skip)]
    pub form: Form,
    /// The position of the action in the model's source.
    #[serde(skip)]
    pub span: Option<Span>,
    /// The picture keys of the elements that the step highlights.
    #[serde(skip)]
    pub keys: Vec<String>,
    /// The picture keys of the elements that select this step when clicked.
    #[serde(skip)]
    pub handles: Vec<String>,
}

/// Compares only the fields that a trace file stores.
impl PartialEq for Event {
    fn eq(&self, other: &Self) -> bool {
        self.label == other.label && self.participants == other.participants
    }
}

/// An agent that takes part in a step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Participant {
    /// The agent, as in [`Variable::agent`].
    pub agent: String,
    /// The agent's port or action; may be empty.
    pub action: String,
}

/// The kind of communication in a step, which determines how a sequence chart draws it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Form {
    /// All participants synchronize.
    #[default]
    Rendezvous,
    /// A named action, with any number of participants. The chart shows its label.
    Action,
    /// The first participant acts on its own.
    Local,
    /// The first participant sends a message to the others.
    Message,
    /// The first participant broadcasts, and the others receive.
    Broadcast,
}

/// The behavior of a run after its last step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum End {
    /// The trace is a finite prefix, and the rest of the run is unspecified.
    Open,
    /// No step is enabled, and the system has not terminated.
    Deadlock,
    /// No step is enabled, and the system has terminated.
    Terminated,
    /// The run is a lasso: the last step returns to an earlier state.
    Loop {
        /// The length of the prefix, in steps.
        from: usize,
    },
    /// A runtime error occurs in the last state, or in a step that is enabled in it.
    Fault {
        /// The description of the error.
        message: String,
    },
}
