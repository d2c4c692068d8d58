//! A well-formed LAbS system: names are resolved, parameters are replaced by their values, and array sizes
//! are known.
//!
//! Only [`lower`](crate::syntax::lower) creates a system. Values are stored in *cells*. The cells of the environment
//! come first, followed by each agent's attributes and its copies of stigmergic variables. Arrays are in
//! row-major order. Processes are trees in a shared arena. A definition of the `system` section is copied for
//! each agent type ([`Kind`]) that calls it, since its variables belong to that type.
//!
//! [`semantics`](crate::semantics) defines the behavior of a system.

mod expressions;
mod temporal;

use std::borrow::Cow;
use std::collections::BTreeSet;

use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::reading::excerpt;
use paramcheck_text::source::Span;
pub(crate) use temporal::BoundCondition;
pub use temporal::Temporal;

use crate::syntax::number::Width;
use crate::syntax::vocabulary::Labs;

define_index! {
    /// An agent type. Types are numbered in alphabetical order.
    pub struct KindId;
    /// An agent. Agents are numbered type by type.
    pub struct AgentId;
    /// The name of an attribute or a stigmergic variable.
    pub struct NameId;
    /// A virtual stigmergy.
    pub struct StigmergyId;
    /// A tuple of stigmergic variables. Tuples are numbered in declaration order.
    pub struct TupleId;
    /// A node of a process tree.
    pub struct ProcessId;
    /// A process definition, specialized to one agent type.
    pub struct DefinitionId;
    /// A guard.
    pub struct GuardId;
    /// An action: the statements that an agent executes in one step.
    pub struct ActionId;
}

/// A system of agents.
#[derive(Clone, Debug, Default)]
pub struct System {
    /// The parameters and their values, in declaration order. Names omit the leading `_`.
    pub parameters: Vec<(String, i64)>,
    /// The environment variables.
    pub environment: Vec<Variable>,
    /// The agent types.
    pub kinds: IndexVec<KindId, Kind>,
    /// The type of each agent.
    pub agents: IndexVec<AgentId, KindId>,
    /// The first cell of each agent.
    pub first_cells: IndexVec<AgentId, usize>,
    /// The names of the agents' variables, with their layout in each agent type.
    pub names: IndexVec<NameId, Name>,
    /// The stigmergies.
    pub stigmergies: IndexVec<StigmergyId, Stigmergy>,
    /// The tuples of all stigmergies.
    pub tuples: IndexVec<TupleId, Tuple>,
    /// The possible initial values of each cell.
    pub initial: Vec<Initial>,
    /// The nodes of all process trees.
    pub processes: IndexVec<ProcessId, Process>,
    /// The process definitions.
    pub definitions: IndexVec<DefinitionId, Definition>,
    /// The guards.
    pub guards: IndexVec<GuardId, Guard>,
    /// The actions.
    pub actions: IndexVec<ActionId, Action>,
    /// The constraints on the initial states.
    pub assumptions: Vec<Assumption>,
    /// The properties to verify.
    pub properties: Vec<Property>,
}

impl System {
    /// Returns the display name of an agent, which consists of its type and ID: `Phil 0`.
    pub(crate) fn agent_name(&self, agent: AgentId) -> String {
        format!("{} {}", self.kinds[self.agents[agent]].name, agent.index())
    }

    /// Returns the agents of a type.
    pub(crate) fn agents_of(&self, kind: KindId) -> impl Iterator<Item = AgentId> + use<> {
        self.kinds[kind].agents.clone().map(AgentId::new)
    }

    /// Returns the tuples that contain the variables `names` of the agent type `kind`.
    pub(crate) fn tuples_of(
        &self,
        kind: KindId,
        names: impl IntoIterator<Item = NameId>,
    ) -> BTreeSet<TupleId> {
        let places = names.into_iter().filter_map(|name| self.names[name].places[kind].as_ref());
        places.filter_map(|place| place.tuple).collect()
    }

    /// Returns the names of a tuple's variables, separated by commas.
    pub(crate) fn tuple_names(&self, tuple: TupleId) -> String {
        itertools::join(self.tuples[tuple].variables.iter().map(|name| &self.names[*name].text), ", ")
    }

    /// Returns the system with its initial values wrapped to `width`. If all values fit, the system is
    /// borrowed unchanged.
    ///
    /// # Errors
    /// The first cell with an initial value that is out of range, and that value, if `width` does not wrap
    /// around.
    pub(crate) fn fitted(&self, width: Width) -> Result<Cow<'_, System>, (usize, i64)> {
        let mut fitted = Cow::Borrowed(self);
        for (cell, initial) in self.initial.iter().enumerate() {
            let outside = initial.ends().into_iter().find(|value| width.bounds_exclude(*value));
            let Some(value) = outside else { continue };
            let wrapped = initial.wrapped(width).ok_or((cell, value))?;
            fitted.to_mut().initial[cell] = wrapped;
        }
        Ok(fitted)
    }

    /// Returns the number of nodes in `expr` after its quantifiers are expanded.
    pub fn size(&self, expr: &Expr) -> u64 {
        let parts = expr.parts().into_iter().map(|part| self.size(part)).fold(0, u64::saturating_add);
        let times = match expr {
            Expr::Quantified { kind, .. } | Expr::Count { kind, .. } => self.kinds[*kind].agents.len() as u64,
            _ => 1,
        };
        parts.saturating_mul(times).saturating_add(1)
    }

    /// Returns the agents that have a copy of `tuple`.
    pub(crate) fn holders(&self, tuple: TupleId) -> impl Iterator<Item = AgentId> + '_ {
        let stigmergy = self.tuples[tuple].stigmergy;
        self.agents
            .indices()
            .filter(move |agent| self.kinds[self.agents[*agent]].stigmergies.contains(&stigmergy))
    }

    /// Returns the cells of an agent's copy of `tuple`. The result is empty if the agent has no copy.
    pub(crate) fn cells_of(&self, tuple: TupleId, agent: AgentId) -> impl Iterator<Item = usize> + '_ {
        let kind = self.agents[agent];
        let places = self.tuples[tuple]
            .variables
            .iter()
            .filter_map(move |name| self.names[*name].places[kind].as_ref());
        let places = places.filter(move |place| place.tuple == Some(tuple));
        places.flat_map(move |place| {
            (0..place.size()).map(move |at| self.first_cells[agent] + place.offset + at)
        })
    }

    /// Whether `element`, such as `x` or `a[1]`, names a stigmergic variable or an element of one.
    pub(crate) fn is_stigmergic(&self, element: &str) -> bool {
        let name = element.split('[').next().unwrap_or_default();
        let mut names = self.tuples.iter().flat_map(|tuple| &tuple.variables);
        names.any(|id| self.names[*id].text == name)
    }

    /// Returns the agent that owns `cell` (`None` for the environment) and the cell's source name, such as
    /// `fork[1]`.
    pub(crate) fn cell_name(&self, cell: usize) -> (Option<AgentId>, String) {
        let Some(Element { owner, variable, position }) = self.element_in(cell) else {
            return (None, String::new());
        };
        (owner, variable.element(position))
    }

    /// Returns the variable or the array element that a cell stores.
    pub(crate) fn element_in(&self, cell: usize) -> Option<Element<'_>> {
        if let Some(variable) = self.environment.iter().find(|variable| variable.has(cell)) {
            return Some(Element { owner: None, variable, position: cell - variable.offset });
        }
        let (agent, first) = self.first_cells.enumerate().rev().find(|(agent, first)| {
            **first <= cell && self.kinds[self.agents[*agent]].cells > cell - **first
        })?;
        let offset = cell - first;
        let variable =
            self.kinds[self.agents[agent]].variables.iter().find(|variable| variable.has(offset))?;
        Some(Element { owner: Some(agent), variable, position: offset - variable.offset })
    }
}

/// The content of a cell.
pub(crate) struct Element<'a> {
    /// The agent; `None` for the environment.
    pub(crate) owner: Option<AgentId>,
    pub(crate) variable: &'a Variable,
    /// The row-major index within an array.
    pub(crate) position: usize,
}

/// A variable and the cells that store it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Variable {
    /// The name.
    pub name: String,
    /// The first cell. It is absolute for an environment variable, and otherwise relative to the agent's
    /// first cell.
    pub offset: usize,
    /// The size of each array dimension. A scalar has no dimensions, and an array has one or two.
    pub extents: Vec<usize>,
}

impl Variable {
    /// Returns the number of cells.
    pub fn size(&self) -> usize {
        self.extents.iter().copied().fold(1, usize::saturating_mul)
    }

    fn has(&self, cell: usize) -> bool {
        (self.offset..self.offset + self.size()).contains(&cell)
    }

    /// Returns the source name of the element at the row-major index `flat`.
    fn element(&self, flat: usize) -> String {
        match self.indices(flat)[..] {
            [] => self.name.clone(),
            [row, column] => format!("{}[{row}, {column}]", self.name),
            _ => format!("{}[{flat}]", self.name),
        }
    }

    /// Splits a row-major index into one for each dimension.
    pub(crate) fn indices(&self, flat: usize) -> Vec<usize> {
        match *self.extents.as_slice() {
            [] => Vec::new(),
            [_, columns] if columns > 0 => vec![flat / columns, flat % columns],
            _ => vec![flat],
        }
    }
}

/// An agent type.
#[derive(Clone, Debug)]
pub struct Kind {
    /// The name.
    pub name: String,
    /// The IDs of the agents of this type.
    pub agents: std::ops::Range<usize>,
    /// The attributes, followed by the stigmergic variables.
    pub variables: Vec<Variable>,
    /// The number of cells per agent.
    pub cells: usize,
    /// The stigmergies that agents of this type take part in.
    pub stigmergies: Vec<StigmergyId>,
    /// The process that agents of this type start with.
    pub behavior: DefinitionId,
}

/// The name of an attribute or a stigmergic variable, which several agent types may share.
#[derive(Clone, Debug)]
pub struct Name {
    /// The name.
    pub text: String,
    /// The layout of the variable in each agent type, or `None` if the type lacks it.
    pub places: IndexVec<KindId, Option<Place>>,
}

/// The layout of a variable within an agent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    /// The first cell, relative to the agent's first cell.
    pub offset: usize,
    /// The size of each array dimension.
    pub extents: Vec<usize>,
    /// The tuple that contains the variable, or `None` for an attribute.
    pub tuple: Option<TupleId>,
}

impl Place {
    /// Returns the number of cells.
    pub fn size(&self) -> usize {
        self.extents.iter().copied().fold(1, usize::saturating_mul)
    }
}

/// A virtual stigmergy.
#[derive(Clone, Debug)]
pub struct Stigmergy {
    /// The name.
    pub name: String,
    /// The link predicate, which holds if the second agent receives the messages of the first.
    pub link: Expr,
}

/// Stigmergic variables that share a timestamp and are sent together.
#[derive(Clone, Debug)]
pub struct Tuple {
    /// The stigmergy that declares the tuple.
    pub stigmergy: StigmergyId,
    /// The variables, in declaration order.
    pub variables: Vec<NameId>,
}

/// The possible initial values of a cell.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Initial {
    /// The cell starts undefined.
    Undefined,
    /// Any value in a nonempty list.
    OneOf(Vec<i64>),
    /// Any value in a nonempty range that excludes its upper bound.
    Range(i64, i64),
}

impl Initial {
    /// Returns some of the values, including the smallest and the largest.
    fn ends(&self) -> Vec<i64> {
        match self {
            Initial::Undefined => Vec::new(),
            Initial::OneOf(values) => values.clone(),
            Initial::Range(low, high) => vec![*low, high.saturating_sub(1)],
        }
    }

    /// Wraps the values to `width`. Returns `None` if one is out of range and `width` does not wrap around.
    fn wrapped(&self, width: Width) -> Option<Initial> {
        let (low, high) = width.bounds();
        if self.count() > high.abs_diff(low) {
            return width.wraps().then(|| Initial::Range(low, high + 1));
        }
        let values = (0..self.count()).map(|number| width.fit(self.value(number)?).ok());
        let mut values = values.collect::<Option<Vec<i64>>>()?;
        values.sort_unstable();
        values.dedup();
        Some(Initial::OneOf(values))
    }

    /// Returns the number of values. Undefined counts as one value.
    pub fn count(&self) -> u64 {
        match self {
            Initial::Undefined => 1,
            Initial::OneOf(values) => values.len() as u64,
            Initial::Range(low, high) => high.abs_diff(*low),
        }
    }

    /// Whether `value` is a possible initial value. `None` means undefined.
    pub fn has(&self, value: Option<i64>) -> bool {
        match (self, value) {
            (Initial::Undefined, None) => true,
            (Initial::OneOf(values), Some(value)) => values.contains(&value),
            (Initial::Range(low, high), Some(value)) => (*low..*high).contains(&value),
            _ => false,
        }
    }

    /// Returns the value with the zero-based index `number`. `None` means undefined.
    pub fn value(&self, number: u64) -> Option<i64> {
        match self {
            Initial::Undefined => None,
            Initial::OneOf(values) => usize::try_from(number).ok().and_then(|at| values.get(at)).copied(),
            Initial::Range(low, _) => low.checked_add_unsigned(number),
        }
    }
}

/// A node of a process tree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Process {
    /// Interleaving. It terminates when all operands have terminated.
    Parallel(Vec<ProcessId>),
    /// A choice, which the first step resolves.
    Choice(Vec<ProcessId>),
    /// Sequential composition.
    Sequence(Vec<ProcessId>),
    /// A process whose first step requires a guard to hold.
    Guarded {
        /// The guard.
        guard: GuardId,
        /// Whether a silent step replaces the body if the guard does not hold.
        is_conditional: bool,
        /// The guarded process.
        body: ProcessId,
    },
    /// A single step.
    Act(ActionId),
    /// The process that has no steps and never terminates.
    Nil,
    /// A call of a definition.
    Call(DefinitionId),
}

/// A named process.
#[derive(Clone, Debug)]
pub struct Definition {
    /// The name.
    pub name: String,
    /// The agent type whose variables the process uses.
    pub kind: KindId,
    /// The process that the name refers to.
    pub body: ProcessId,
}

/// A guard.
#[derive(Clone, Debug)]
pub struct Guard {
    /// The source span.
    pub span: Span,
    /// The condition that must hold.
    pub condition: Expr,
    /// The stigmergic variables of the acting agent's type that the guard mentions, in ascending order.
    pub reads: Vec<NameId>,
}

/// The statements that an agent executes in one atomic step.
#[derive(Clone, Debug)]
pub struct Action {
    /// The source span.
    pub span: Span,
    /// The statements, in order. Each sees the effects of the previous ones. `Skip` has no statements.
    pub statements: Vec<Statement>,
    /// The number of locals.
    pub locals: usize,
    /// The stigmergic variables of the acting agent's type that occur on a right-hand side or in an index, in
    /// ascending order.
    pub reads: Vec<NameId>,
    /// The stigmergic variables that the action assigns, in ascending order.
    pub writes: Vec<NameId>,
}

/// A statement of an action.
#[derive(Clone, Debug)]
pub enum Statement {
    /// A simultaneous assignment: all indices and values are evaluated before any target changes.
    Assign(Vec<(Target, Expr)>),
    /// Picks distinct agents other than the acting one, and stores their IDs in consecutive locals.
    Pick {
        /// The index of the first local.
        local: usize,
        /// The number of agents to pick.
        count: usize,
        /// The agent type to pick from, or `None` for all agents.
        kind: Option<KindId>,
        /// A condition on the acting agent (first) and the candidate (second).
        condition: Option<Expr>,
    },
}

/// The left-hand side of an assignment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    /// An environment variable, by its position, with its array indices.
    Environment(usize, Vec<Expr>),
    /// A variable of the acting agent, with its array indices.
    Own(NameId, Vec<Expr>),
    /// A local, by its index.
    Local(usize),
}

/// An expression. Booleans are integers, and every nonzero value counts as true.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Expr {
    /// An integer constant.
    Number(i64),
    /// The ID of an agent.
    Id(AgentRef),
    /// An environment variable, by its position, with its array indices.
    Environment(usize, Vec<Expr>),
    /// A variable of an agent, with its array indices.
    Of(AgentRef, NameId, Vec<Expr>),
    /// A local, by its index.
    Local(usize),
    /// An element of an array of picked agents: the array's first local, its length, and the index.
    Picked(usize, usize, Box<Expr>),
    /// Arithmetic negation.
    Negative(Box<Expr>),
    /// Logical negation: 1 if the operand is 0, and 0 otherwise.
    Not(Box<Expr>),
    /// A binary operation.
    Binary(crate::syntax::ast::Operator, Box<[Expr; 2]>),
    /// A nondeterministic value from the first operand (inclusive) to the second (exclusive).
    AnyOf(Box<[Expr; 2]>),
    /// The absolute value.
    Absolute(Box<Expr>),
    /// The minimum of two values.
    Least(Box<[Expr; 2]>),
    /// The maximum of two values.
    Greatest(Box<[Expr; 2]>),
    /// A conditional: the condition, the `then` value and the `else` value.
    If(Box<[Expr; 3]>),
    /// A call of an external C function.
    Foreign(String, Vec<Expr>),
    /// A quantifier over the agents of a type.
    Quantified {
        /// Whether the quantifier is `forall`.
        is_universal: bool,
        /// The agent type.
        kind: KindId,
        /// The quantified condition.
        body: Box<Expr>,
    },
    /// The number of agents of a type that satisfy a condition.
    Count {
        /// The agent type.
        kind: KindId,
        /// The condition.
        body: Box<Expr>,
    },
}

impl Expr {
    /// Returns the direct subexpressions.
    pub(crate) fn parts(&self) -> Vec<&Expr> {
        match self {
            Expr::Number(_) | Expr::Local(_) => Vec::new(),
            Expr::Id(agent_ref) => agent_ref.number().into_iter().collect(),
            Expr::Environment(_, parts) | Expr::Foreign(_, parts) => parts.iter().collect(),
            Expr::Of(agent_ref, _, indices) => agent_ref.number().into_iter().chain(indices).collect(),
            Expr::Picked(_, _, inner)
            | Expr::Negative(inner)
            | Expr::Not(inner)
            | Expr::Absolute(inner)
            | Expr::Quantified { body: inner, .. }
            | Expr::Count { body: inner, .. } => vec![inner],
            Expr::Binary(_, pair) | Expr::AnyOf(pair) | Expr::Least(pair) | Expr::Greatest(pair) => {
                pair.iter().collect()
            }
            Expr::If(parts) => parts.iter().collect(),
        }
    }
}

/// A reference to an agent in an expression.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AgentRef {
    /// The acting agent, or the sender in a link predicate.
    First,
    /// The receiver in a link predicate, or the candidate of a `pick`.
    Second,
    /// The agent bound by the quantifier at this depth. The outermost quantifier has depth 0.
    Bound(usize),
    /// The agent with this ID.
    Agent(Box<Expr>),
}

impl AgentRef {
    /// Returns the expression that computes the agent's ID, if there is one.
    fn number(&self) -> Option<&Expr> {
        match self {
            AgentRef::Agent(number) => Some(number),
            AgentRef::First | AgentRef::Second | AgentRef::Bound(_) => None,
        }
    }
}

/// A constraint on the initial states.
#[derive(Clone, Debug)]
pub struct Assumption {
    /// The name.
    pub name: String,
    /// The condition that every initial state satisfies.
    pub formula: Expr,
}

/// A property to verify.
#[derive(Clone, Debug)]
pub struct Property {
    /// The name.
    pub name: String,
    /// The temporal modality.
    pub modality: Modality,
    /// The state formula. It is `true` for an LTL property, whose formula is part of the modality.
    pub formula: Expr,
    /// The span of the name.
    pub span: Span,
    /// The span from the end of the name to the end of the formula.
    pub body_span: Span,
}

impl Property {
    /// Returns the modality and formula as written in `text`, on one line and without comments. An LTL
    /// formula gets parentheses that show how it was parsed.
    pub fn text(&self, text: &str) -> String {
        if let Modality::Ltl(temporal) = &self.modality {
            return format!("ltl {}", temporal.text);
        }
        excerpt(Labs, text, self.body_span).trim_start_matches(['=', ':', ' ']).to_owned()
    }
}

/// The temporal modality of a property, which determines when its formula must hold (see
/// `docs/reference/labs.md`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Modality {
    /// The formula holds in every reachable state.
    Always,
    /// The formula eventually holds on every maximal run.
    Eventually {
        /// Whether the keyword is `finally`, which requires the formula in the last state of a bounded run.
        is_finally: bool,
    },
    /// Until the formula has held, a state that satisfies it remains reachable.
    Fairly,
    /// A state that satisfies the formula is reachable from every reachable state.
    FairlyInfinite,
    /// Every run satisfies this LTL formula.
    Ltl(Temporal),
    /// A pattern holds within every scope: a segment of a run between an opening and a closing condition.
    Scope {
        /// Whether the pattern also applies to scopes that never close.
        is_open: bool,
        /// The condition that opens a scope.
        opens: Expr,
        /// The condition that closes a scope.
        closes: Expr,
        /// The pattern that must hold within a scope.
        within: Within,
    },
}

/// A pattern that must hold within a scope.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Within {
    /// Some state satisfies the formula.
    ThereIs,
    /// Every state satisfies the formula.
    Always,
    /// No state satisfies the formula before the first state that satisfies this condition.
    Precedes(Expr),
}
