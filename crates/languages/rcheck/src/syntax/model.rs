//! A resolved R-CHECK system: names are indices, guards are inlined, quantifiers over instances are expanded,
//! and processes are structure automata.
//!
//! Only [`lower`](mod@crate::syntax::lower) creates a [`System`]. The system is well-typed, except that ranges are
//! checked at run time, on assignment. All values are integers:
//!
//! - A Boolean is 0 or 1.
//! - An enum value is its position in the enum.
//! - A channel is 0 for `*`, followed by the declared channels.
//! - A value of type `location` is the index of an instance.

use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::source::Span;

use crate::syntax::vocabulary::Syntax;

define_index! {
    /// An enum.
    pub struct EnumId;
    /// An agent type.
    pub struct AgentId;
    /// An instance of an agent type.
    pub struct InstanceId;
    /// A local variable of an agent.
    pub struct LocalId;
    /// A message variable.
    pub struct MessageId;
    /// A property variable.
    pub struct PropertyId;
}

/// The broadcast channel `*`.
pub(crate) const BROADCAST: i64 = 0;

/// A system of agent instances, with its properties.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct System {
    /// The syntax of the source file.
    pub syntax: Syntax,
    /// Whether the system has the [published engine's semantics](crate::syntax::dialect). A command is then disabled
    /// if it would send or assign a value outside the range of the variable.
    pub as_rcheck: bool,
    /// The enums, excluding `channel`.
    pub enums: IndexVec<EnumId, Enum>,
    /// The names of the channels; the first is `*`.
    pub channels: Vec<String>,
    /// The message variables.
    pub messages: IndexVec<MessageId, Variable>,
    /// The property variables.
    pub properties: IndexVec<PropertyId, Variable>,
    /// The agent types.
    pub agents: IndexVec<AgentId, Agent>,
    /// The instances, in declaration order.
    pub instances: IndexVec<InstanceId, Instance>,
    /// The properties, in source order.
    pub specs: Vec<Spec>,
}

/// An enum.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Enum {
    /// The name.
    pub name: String,
    /// The names of the values.
    pub cases: Vec<String>,
}

/// A variable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Variable {
    /// The name.
    pub name: String,
    /// The type.
    pub ty: Type,
}

/// A type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Type {
    /// A Boolean.
    Bool,
    /// Any 64-bit integer.
    Int,
    /// An integer in a range that includes both bounds.
    Range(i64, i64),
    /// A value of an enum.
    Enum(EnumId),
    /// A channel.
    Channel,
    /// An instance.
    Location,
}

impl Type {
    /// Whether values of the two types can be compared with and assigned to each other, ignoring ranges.
    pub(crate) fn fits(self, other: Type) -> bool {
        self == other || self.is_number() && other.is_number()
    }

    /// Whether the type is `int` or a range.
    pub(crate) fn is_number(self) -> bool {
        matches!(self, Type::Int | Type::Range(..))
    }
}

/// An agent type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Agent {
    /// The name.
    pub name: String,
    /// The local variables.
    pub locals: IndexVec<LocalId, Variable>,
    /// The initial condition.
    pub init: Expr,
    /// The condition under which the agent is connected to a channel other than `*`.
    pub receive_guard: Expr,
    /// The value of each property variable, or `None` if the agent does not relabel it.
    pub relabels: IndexVec<PropertyId, Option<Expr>>,
    /// The number of locations in the structure automaton. Location 0 is initial.
    pub locations: usize,
    /// The edges of the structure automaton, in source order.
    pub commands: Vec<Command>,
}

impl Agent {
    /// Creates an agent without commands.
    pub(crate) fn idle(name: String, locals: IndexVec<LocalId, Variable>) -> Agent {
        Agent {
            name,
            locals,
            init: Term::Constant(1),
            receive_guard: Term::Constant(1),
            relabels: IndexVec::new(),
            locations: 1,
            commands: Vec::new(),
        }
    }

    /// Returns the display name of a command: its label, or else its one-based number, as in `#3`.
    pub(crate) fn command_name(&self, command: usize) -> String {
        self.commands
            .get(command)
            .and_then(|command| command.label.clone())
            .unwrap_or_else(|| format!("#{}", command + 1))
    }
}

/// An edge of a structure automaton.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Command {
    /// The optional label.
    pub label: Option<String>,
    /// The source span.
    pub span: Span,
    /// The source location.
    pub source: usize,
    /// The target location.
    pub target: usize,
    /// The precondition.
    pub guard: Expr,
    /// The communication action.
    pub action: Action,
    /// The data to send, by message variable.
    pub data: Vec<(MessageId, Expr)>,
    /// The assignments, by local variable.
    pub update: Vec<(LocalId, Expr)>,
}

/// The communication action of a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Sends on a channel to the instances that satisfy a send guard.
    Send {
        /// The channel.
        channel: Expr,
        /// The send guard, over the sender's locals, the message data and the receiver's property variables.
        to: Expr,
    },
    /// Receives on a channel.
    Receive {
        /// The channel.
        channel: Expr,
    },
    /// A `GET` from the instance that the expression denotes.
    GetFrom(Expr),
    /// A `GET` from any instance whose property variables satisfy the condition.
    GetBy(Expr),
    /// A `SUPPLY`.
    Supply {
        /// Whether the command serves only getters that name the supplier.
        is_myself: bool,
    },
}

impl Action {
    /// Whether the action is a `GET`.
    pub(crate) fn gets(&self) -> bool {
        matches!(self, Action::GetFrom(_) | Action::GetBy(_))
    }

    /// Whether the action sends or supplies. By default, the label of such a command is true before its step,
    /// and the label of any other command after its step.
    pub(crate) fn produces(&self) -> bool {
        matches!(self, Action::Send { .. } | Action::Supply { .. })
    }
}

/// An instance of an agent type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Instance {
    /// The name.
    pub name: String,
    /// The agent type.
    pub agent: AgentId,
    /// The initial condition of the instance, which applies in addition to that of its type.
    pub init: Expr,
    /// The inclusive bounds on the initial value of each local variable.
    pub bounds: Vec<(i64, i64)>,
}

/// An expression over atoms of type `A`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Term<A> {
    /// A constant.
    Constant(i64),
    /// An atom, whose value depends on the evaluation context.
    Atom(A),
    /// Logical negation.
    Not(Box<Term<A>>),
    /// Arithmetic negation.
    Negative(Box<Term<A>>),
    /// Conjunction.
    All(Vec<Term<A>>),
    /// Disjunction.
    Any(Vec<Term<A>>),
    /// Implication.
    Implies(Box<Term<A>>, Box<Term<A>>),
    /// Equivalence.
    Iff(Box<Term<A>>, Box<Term<A>>),
    /// A comparison.
    Compare(Comparison, Box<Term<A>>, Box<Term<A>>),
    /// An arithmetic operation.
    Compute(Arithmetic, Box<Term<A>>, Box<Term<A>>),
}

/// An expression of the model.
pub type Expr = Term<Atom>;

/// An atom in an expression of the model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Atom {
    /// A local variable of the agent.
    Local(LocalId),
    /// A message variable.
    Message(MessageId),
    /// A property variable of the potential addressee.
    Property(PropertyId),
    /// The channel of the message.
    Channel,
    /// The instance itself.
    Myself,
}

/// A comparison operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs)]
pub enum Comparison {
    Equal,
    NotEqual,
    Less,
    AtMost,
    Greater,
    AtLeast,
}

/// An arithmetic operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs)]
pub enum Arithmetic {
    Add,
    Subtract,
    Multiply,
    /// Integer division, which rounds toward zero.
    Divide,
}

/// A property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Spec {
    /// The one-based position among the properties of the file.
    pub number: usize,
    /// The formula as written, on one line and without comments.
    pub text: String,
    /// The source span.
    pub span: Span,
    /// The formula that every run must satisfy.
    pub formula: Formula,
    /// The observations that the formula refers to.
    pub observations: Vec<Observation>,
}

impl Spec {
    /// Returns the name of the property in results, such as `SPEC 3`.
    pub fn name(&self) -> String {
        format!("SPEC {}", self.number)
    }
}

/// An LTOL formula with quantifiers expanded. It contains no `True`, `False` or `Implies`.
pub type Formula = paramcheck_temporal::formula::Formula<Proposition>;

/// An atom of a formula.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Proposition {
    /// A condition on the state, and on the steps before and after it.
    State(Term<StateAtom>),
    /// The observation in `<<O>>` or `[[O]]`, as an index into the property's observations.
    Observed(usize),
}

/// An atom of a state condition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum StateAtom {
    /// A local variable.
    Local(InstanceId, LocalId),
    /// The current location of an instance's structure automaton.
    Location(InstanceId),
    /// The label of a command, by the command's position in its agent.
    Label(InstanceId, usize, Moment),
    /// `PROGRESS`: some step is enabled.
    Progress,
}

/// The points of a run at which the label of a command is true.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Moment {
    /// The next step executes the command, which sends or supplies.
    Before,
    /// The previous step executed the command.
    After,
    /// The command sends on a channel, and some enabled step executes it.
    Enabled,
}

/// An observation: a condition on a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Observation {
    /// A Boolean constant.
    Truth(bool),
    /// Negation.
    Not(Box<Observation>),
    /// Conjunction.
    All(Vec<Observation>),
    /// Disjunction.
    Any(Vec<Observation>),
    /// Equivalence.
    Iff(Box<Observation>, Box<Observation>),
    /// An atomic condition. It is false if the message lacks any value that it mentions.
    Atom(Term<MessageAtom>),
    /// A quantifier over the property variables of the addressees.
    Addressed {
        /// Whether the body must hold for all values that satisfy the send guard, rather than for some.
        is_universal: bool,
        /// The quantified condition.
        body: Box<Observation>,
    },
}

/// An observable attribute of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum MessageAtom {
    /// The channel.
    Channel,
    /// The sender. A point-to-point message has none.
    Sender,
    /// The supplier of a point-to-point message.
    Supplier,
    /// The getter of a point-to-point message.
    Getter,
    /// The sender or the supplier.
    Producer,
    /// The sender or the getter.
    Initiator,
    /// Whether the message is point-to-point.
    PointToPoint,
    /// A message variable.
    Message(MessageId),
    /// A property variable of the supplier.
    SupplierProperty(PropertyId),
    /// A property variable of the addressees, within [`Observation::Addressed`].
    Property(PropertyId),
}

impl<A> Term<A> {
    /// Returns the direct subterms.
    pub(crate) fn operands_mut(&mut self) -> Vec<&mut Term<A>> {
        match self {
            Term::Constant(_) | Term::Atom(_) => Vec::new(),
            Term::Not(inner) | Term::Negative(inner) => vec![inner],
            Term::All(all) | Term::Any(all) => all.iter_mut().collect(),
            Term::Implies(left, right)
            | Term::Iff(left, right)
            | Term::Compare(_, left, right)
            | Term::Compute(_, left, right) => vec![left, right],
        }
    }
}

impl<A: Copy> Term<A> {
    /// Applies `select` to the atoms from left to right, and collects the values that it returns.
    pub fn select<T>(&self, select: impl Fn(A) -> Option<T>) -> Vec<T> {
        let mut found = Vec::new();
        self.atoms(&mut |atom| found.extend(select(atom)));
        found
    }

    /// Calls `visit` on every atom.
    pub(crate) fn atoms(&self, visit: &mut impl FnMut(A)) {
        match self {
            Term::Constant(_) => {}
            Term::Atom(atom) => visit(*atom),
            Term::Not(inner) | Term::Negative(inner) => inner.atoms(visit),
            Term::All(all) | Term::Any(all) => all.iter().for_each(|operand| operand.atoms(visit)),
            Term::Implies(left, right)
            | Term::Iff(left, right)
            | Term::Compare(_, left, right)
            | Term::Compute(_, left, right) => {
                left.atoms(visit);
                right.atoms(visit);
            }
        }
    }
}

impl Expr {
    /// Returns the property variables that the expression mentions, with repetitions.
    pub fn properties(&self) -> Vec<PropertyId> {
        self.select(|atom| if let Atom::Property(id) = atom { Some(id) } else { None })
    }
}

impl Command {
    /// Returns the expressions that the command sends, followed by those that it assigns.
    pub fn values(&self) -> impl Iterator<Item = &Expr> {
        self.data.iter().map(|(_, value)| value).chain(self.update.iter().map(|(_, value)| value))
    }

    /// Returns the message variables that the precondition and the update read, with repetitions.
    pub fn needs(&self) -> impl Iterator<Item = MessageId> {
        let terms = std::iter::once(&self.guard).chain(self.update.iter().map(|(_, value)| value));
        terms.flat_map(|term| term.select(|atom| if let Atom::Message(id) = atom { Some(id) } else { None }))
    }
}

impl Observation {
    /// Calls `visit` on every atom.
    pub(crate) fn atoms(&self, visit: &mut impl FnMut(MessageAtom)) {
        match self {
            Observation::Truth(_) => {}
            Observation::Not(inner) | Observation::Addressed { body: inner, .. } => inner.atoms(visit),
            Observation::All(all) | Observation::Any(all) => {
                all.iter().for_each(|operand| operand.atoms(visit))
            }
            Observation::Iff(left, right) => {
                left.atoms(visit);
                right.atoms(visit);
            }
            Observation::Atom(term) => term.atoms(visit),
        }
    }

    /// Returns the addressees' property variables that the observation mentions, with repetitions.
    pub fn properties(&self) -> Vec<PropertyId> {
        let mut found = Vec::new();
        self.atoms(&mut |atom| {
            if let MessageAtom::Property(id) = atom {
                found.push(id);
            }
        });
        found
    }
}

impl System {
    /// Formats a value of type `ty` as it is written in source text.
    pub fn show(&self, ty: Type, value: i64) -> String {
        let at = |names: &[String]| usize::try_from(value).ok().and_then(|at| names.get(at)).cloned();
        let named = match ty {
            Type::Bool => Some(if value == 0 { "false" } else { "true" }.to_owned()),
            Type::Int | Type::Range(..) => None,
            Type::Enum(id) => at(&self.enums[id].cases),
            Type::Channel => at(&self.channels),
            Type::Location => {
                let found = self.instances.enumerate().find(|(id, _)| i64::from(id.number()) == value);
                found.map(|(_, instance)| instance.name.clone())
            }
        };
        named.unwrap_or_else(|| value.to_string())
    }

    /// Returns the smallest and the largest value of a type, or `None` for `int`.
    pub(crate) fn bounds(&self, ty: Type) -> Option<(i64, i64)> {
        let below = |count: usize| count as i64 - 1;
        Some(match ty {
            Type::Bool => (0, 1),
            Type::Int => return None,
            Type::Range(low, high) => (low, high),
            Type::Enum(id) => (0, below(self.enums[id].cases.len())),
            Type::Channel => (0, below(self.channels.len())),
            Type::Location => (0, below(self.instances.len())),
        })
    }

    /// Returns the agent type of an instance.
    pub(crate) fn agent_of(&self, instance: InstanceId) -> &Agent {
        &self.agents[self.instances[instance].agent]
    }
}

impl InstanceId {
    /// Returns the instance as a value of type `location`.
    pub(crate) fn number(self) -> u32 {
        self.index() as u32
    }
}
