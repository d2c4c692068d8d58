//! The typed model of a protocol, with all names resolved and all definitions expanded.
//!
//! Every value is an `i64`, whose meaning depends on its [`Type`]. The depth and the size of expressions and
//! blocks are bounded by lowering, so clients may recurse over them.

pub mod build;
pub mod counters;
mod expression;
mod faults;
pub mod hints;
mod leaves;
pub mod names;
pub(crate) mod notation;
mod types;
mod updates;
pub mod value_sorts;
pub(crate) mod variants;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

pub use expression::{
    Evaluation, Expr, ExprKind, ExprOrigin, Local, OwnFault, Place, Reads, Relation, Statement, is_same,
};
use itertools::Itertools;
use paramcheck_base::define_index;
use paramcheck_base::index::IndexVec;
use paramcheck_rewriting_rules::component::{PortId, StateId, TypeId};
use paramcheck_rewriting_rules::linear::Inequality;
use paramcheck_rewriting_rules::live::Fairness;
pub use paramcheck_rewriting_rules::rule::LinkId;
use paramcheck_rewriting_rules::rule::{self, RuleId};
use paramcheck_rewriting_rules::system::System;
pub use paramcheck_rewriting_syntax::ast::data::Topology;
pub use paramcheck_rewriting_syntax::ast::data::{Arithmetic, Quantifier, SafetyKind};
use paramcheck_text::source::Span;
pub use types::{Domain, MAX_COUNT, MAX_SUBSET, NONE, Type, UNBOUNDED, subset_members};

define_index! {
    /// A variable, shared or of a component type.
    pub struct VariableId;
    /// An action, or a transition without a port.
    pub struct ActionId;
    /// A transition with a port.
    pub struct PortTransitionId;
    /// A parameter, a quantified name or a name bound by `let`. Ids are unique within one step or condition.
    pub struct LocalId;
    /// The name of an enumeration value or a state. Enumerations that list the same name share its id.
    pub struct SymbolId;
    /// An opaque or ordered type.
    pub struct SortId;
}

/// The name of each parameter that lowering adds to a step, to decide whether an `any` is `none`.
pub const CHOICE: &str = "any";

/// The end of the name of the Boolean variable or parameter that records whether an optional value is present.
pub const FLAG: &str = "?";

/// The runtime error of an optional value that is used while it is absent.
pub(crate) const ABSENT: &str = "the value is none";

/// The name of each of the [lemmas about types](Protocol::type_lemmas). No property can have it.
pub const BUILT_IN_LEMMA: &str = "every value has its declared type";

/// A rewriting system with variables.
#[derive(Clone, Debug)]
pub struct Protocol {
    /// The rules, as a plain system whose instances are those of the protocol. Only its structure has a meaning:
    /// each type has its declared states, and one self-loop for each port. Never check a property on it.
    pub architecture: Arc<System>,
    /// The names of the enumeration values and states.
    pub symbols: IndexVec<SymbolId, String>,
    /// The opaque and ordered types.
    pub sorts: IndexVec<SortId, Sort>,
    /// The variables. A component type's `state` precedes its other variables.
    pub variables: IndexVec<VariableId, Variable>,
    /// For each component type, its states; `None` if it declares none.
    pub states: IndexVec<TypeId, Option<States>>,

    /// The initial values that atoms give in brackets.
    pub overrides: Vec<Override>,
    /// The actions and the transitions without ports, in source order. One that is written once may have several
    /// consecutive [cases](Protocol::cases).
    pub actions: IndexVec<ActionId, Action>,
    /// The transitions with ports, in source order.
    pub port_transitions: IndexVec<PortTransitionId, PortTransition>,
    /// The assumptions, and then the `init` conditions.
    pub initial: Vec<Expr>,
    /// The condition under which a run may end, if the model has any `final when`.
    pub termination: Option<Expr>,
    /// The `final when` conditions inside components. The only name of each is `self`, with the id 0. They are also a
    /// part of `termination`.
    pub finished: Vec<Condition>,
    /// The numbers that ordered types stand for. Only an importer sets them.
    pub numbers: crate::numbers::Numbers,
    /// The unbounded types of numbers, and the opaque types that are indices.
    pub value_sorts: value_sorts::ValueSorts,
    /// The variables of a type `0..#C`.
    pub counters: counters::Counters,
    /// The symbolic parameters and the assumptions.
    pub parameters: Parameters,
    /// The declared safety properties, in source order.
    pub properties: Vec<Safety>,
    /// The error conditions that a reference in a sequence or in a variant is `none`, although its declared type forbids
    /// that. Provers may prove and use them as lemmas.
    pub type_lemmas: Vec<Expr>,
    /// The liveness properties whose sides are conditions. The others are those of the architecture.
    pub responses: Vec<Response>,
    /// The hints, by the name of their property.
    pub hints: BTreeMap<String, hints::Hints>,
    /// The sets that the search for a proof tries first. Only a copy of the protocol for one property has any.
    pub hinted_sets: Vec<hints::HintedSet>,
    /// Error conditions that have been proved unreachable without a certificate. The theory may assume that. Only a copy
    /// of the protocol for a further proof has any, and `certify` never sees one.
    pub excluded: Vec<Expr>,
    /// The history variables. Lowering adds only those that a declared property reads.
    pub histories: Vec<hints::History>,
    /// The fairness declarations.
    pub fairness: Fairness,
    /// The symbol tables, for properties that are defined later.
    pub names: names::Names,
}

/// The symbolic parameters of a protocol. Each is a shared variable that no step assigns, and the assumptions constrain
/// the initial states. So the states of an instance cover all values of the parameters.
#[derive(Clone, Debug, Default)]
pub struct Parameters {
    /// The parameters, in source order.
    pub variables: Vec<VariableId>,
    /// The number of leading entries of [`Protocol::initial`] that are assumptions, or values that the user has fixed.
    pub conditions: usize,
    /// These conditions, and the bounds that hold in every instance. The unknowns are the parameters, and then the size
    /// of each component type. The list is empty if there are too many types.
    pub assumptions: Vec<Inequality>,
    /// The text of each `assume`.
    pub texts: Vec<String>,
    /// The text of each further limit that the bounds of an instance put on a parameter.
    pub limits: Vec<String>,
    /// For each parameter, the consequences of the assumptions that bound it from above by the sizes alone.
    pub(crate) upper_bounds: Vec<Vec<Inequality>>,
    /// The parameters that start with only a few of their values in an instance.
    pub pinned: Pinned,
}

/// A choice of the parameters that start with only a few of their values in an instance. The runs of such an instance
/// are runs of the model, but it lacks others. So it can yield an initial state, a counterexample or samples, but no
/// proof, unless the pinned parameters are unread.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Pinned {
    /// No parameter. An instance with too many values is not built.
    #[default]
    None,
    /// These parameters, which only the assumptions read. An instance with too many values of the others is not built.
    Unread(BTreeSet<VariableId>),
    /// The parameters that have too many values for a search.
    Large,
    /// All parameters, with only their least values. The large ones have these with `Large` too.
    All,
}

/// A type with infinitely many values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sort {
    /// The name of the type.
    pub name: String,
    /// Whether the values are ordered. Otherwise they can only be compared for equality.
    pub is_ordered: bool,
}

/// A variable or an array.
#[derive(Clone, Debug)]
pub struct Variable {
    /// The name.
    pub name: String,
    /// The component type that has the variable; `None` if it is shared.
    pub owner: Option<TypeId>,
    /// The index types, each finite or a component type; empty for a scalar.
    pub indices: Vec<Type>,
    /// The type of the value, or of each element.
    pub ty: Type,
    /// The initial value, unless an [`Override`] applies.
    pub initial: Initial,
    /// The position of the name in the declaration.
    pub span: Span,
}

/// The initial values of a variable, or of each element of an array.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Initial {
    /// Every value of the type.
    Any,
    /// One of these values. Only `state` can have several, or none if every atom overrides it.
    OneOf(Vec<i64>),
    /// The component that has the variable.
    Owner,
    /// This number of an unbounded type. For a [numeral](value_sorts::ValueSorts::numerals) beyond the bound, it is `none`.
    Number(i64),
    /// The natural number at this distance from the one that has the variable, or `none` if the instance lacks it.
    Neighbor(isize),
}

/// The states of a component type.
#[derive(Clone, Debug)]
pub struct States {
    /// The variable `state`.
    pub variable: VariableId,
    /// The value of that variable for each state of the type in the architecture.
    pub values: IndexVec<StateId, i64>,
}

/// The initial values in the brackets of one atom.
#[derive(Clone, Debug)]
pub struct Override {
    /// The atom, as a rule and the variable whose component it creates. A shape repeats an atom in several rules.
    pub atoms: Vec<(RuleId, rule::VariableId)>,
    /// The variables and their initial values.
    pub values: Vec<(VariableId, Initial)>,
    /// The position of the atom.
    pub span: Span,
}

/// An action. A transition `a -> b` without a port is the action whose first parameter is `self`, whose guard
/// begins with a test of `state`, and whose block ends with `state := b`.
#[derive(Clone, Debug)]
pub struct Action {
    /// The name of an action, or the arrow of a transition, as in `idle, done -> busy`.
    pub name: String,
    /// The arrow, if the action is written as a transition.
    pub arrow: Option<Arrow>,
    /// The parameters. Their ids are their positions.
    pub parameters: Vec<Local>,
    /// The guard and the block.
    pub body: Body,
    /// The position of the declaration.
    pub span: Span,
}

/// The arrow of a transition.
#[derive(Clone, Debug)]
pub struct Arrow {
    /// The component type.
    pub owner: TypeId,
    /// The source states, in ascending order.
    pub from: Vec<StateId>,
    /// The target state; `None` for a `guard` statement, which keeps the state.
    pub to: Option<StateId>,
    /// The position of the condition after `when`, if there is one.
    pub guard: Option<Span>,
    /// The position of the block, if there is one.
    pub block: Option<Span>,
}

/// A transition with a port. Its only parameter is `self`, with id 0, and it uses only that component's variables.
#[derive(Clone, Debug)]
pub struct PortTransition {
    /// The port.
    pub port: PortId,
    /// The arrow. The body includes its effect, as for an [`Action`].
    pub arrow: Arrow,
    /// The guard and the block.
    pub body: Body,
    /// The position of the declaration.
    pub span: Span,
}

/// A guard and a block. Every expression in them reads the state before the step.
#[derive(Clone, Debug)]
pub struct Body {
    /// The guard.
    pub guard: Expr,
    /// The statements. Of two assignments to one variable, the later takes effect.
    pub block: Vec<Statement>,
}

impl Body {
    /// Calls `each` on every subexpression of the guard and the statements.
    pub fn visit<'a>(&'a self, each: &mut impl FnMut(&'a Expr)) {
        self.guard.visit(each);
        Statement::visit(&self.block, &mut |statement| {
            statement.expressions().into_iter().for_each(|expression| expression.visit(each));
        });
    }
}

/// A declared safety property.
#[derive(Clone, Debug)]
pub struct Safety {
    /// The name.
    pub name: String,
    /// The keyword of the declaration.
    pub kind: SafetyKind,
    /// The condition as written, on one line.
    pub text: String,
    /// The error condition: for an invariant, its negation. A state in which it has a fault violates the property.
    pub error: Expr,
    /// That condition before its numbers were encoded, if the protocol has value sorts.
    pub ideal: Option<Expr>,
    /// Whether a violation may need a quantified value beyond the bounds, even in a state within them.
    pub has_free_witness: bool,
    /// The position of the declaration, unless the property is a group of `forbid` patterns.
    pub span: Option<Span>,
}

/// A liveness property `forall x in T: from ~> to`, whose sides are conditions.
#[derive(Clone, Debug)]
pub struct Response {
    /// The name.
    pub name: String,
    /// The definition on one line.
    pub text: String,
    /// The quantified names, which both sides may use.
    pub locals: Vec<Local>,
    /// The condition with which a wait begins. A fault counts as true. It is `None` for `eventually`, whose only wait
    /// begins with the run.
    pub from: Option<Expr>,
    /// The condition with which it ends. A fault counts as false.
    pub to: Expr,
    /// Both sides before their numbers were encoded, if the protocol has value sorts.
    pub ideal: Vec<Expr>,
    /// Whether it suffices that some run ends the wait, as for `possible`. Then `from` is true.
    pub is_possibility: bool,
    /// The position in the model, if it is declared there.
    pub span: Option<Span>,
}

/// A condition on a state and on some values. It never has a fault.
#[derive(Clone, Debug)]
pub struct Condition {
    /// The names of the values. Their ids are their positions.
    pub names: Vec<Local>,
    /// The condition.
    pub body: Expr,
}

#[deny(clippy::wildcard_enum_match_arm, clippy::match_wildcard_for_single_variants)]
impl Protocol {
    /// Returns the initial values that atoms give a variable in brackets.
    pub fn overrides_of(&self, variable: VariableId) -> impl Iterator<Item = &Initial> {
        let values = self.overrides.iter().flat_map(|atom| &atom.values);
        values.filter(move |(id, _)| *id == variable).map(|(_, initial)| initial)
    }

    /// Returns the transitions of a component type on a port.
    pub fn transitions_on(
        &self,
        owner: TypeId,
        port: PortId,
    ) -> impl Iterator<Item = (PortTransitionId, &PortTransition)> {
        self.port_transitions
            .enumerate()
            .filter(move |(_, transition)| transition.port == port && transition.arrow.owner == owner)
    }

    /// Returns all actions that are written as the same one as `id`. Lowering makes one *case* for each variant of a parameter,
    /// and with `fair each`, for each value of a finite parameter.
    pub fn cases(&self, id: ActionId) -> impl Iterator<Item = ActionId> {
        self.actions.indices().filter(move |other| self.are_cases_of_one(id, *other))
    }

    /// Whether two actions are [written as the same one](Protocol::cases).
    pub fn are_cases_of_one(&self, left: ActionId, right: ActionId) -> bool {
        let [left, right] = [left, right].map(|id| &self.actions[id]);
        left.span == right.span && left.name == right.name
    }

    /// Whether `name` is a constant, a shared variable, a value or a definition, which no quantifier may hide.
    pub fn declares(&self, name: &str) -> bool {
        self.names.globals.contains_key(name) || self.names.omitted.contains(name)
    }

    /// Returns the topology along whose edges the shape of the model applies a link, if there is one and all components
    /// are inside it.
    pub fn topology_of(&self, link: LinkId) -> Option<Topology> {
        let shape = self.names.shape.as_ref().filter(|shape| shape.outside == 0)?;
        let is_listed = shape.links.iter().any(|name| name.text == self.architecture.links[link].name);

        // The body of another link may apply it to further pairs.
        let has_only_edges = self.architecture.rules.iter().all(|rule| rule.applications(link).all_equal());
        (is_listed && has_only_edges).then_some(shape.topology)
    }

    /// Whether `variable` is the `state` of a component type.
    pub fn is_state(&self, variable: VariableId) -> bool {
        let states = self.variables[variable].owner.and_then(|owner| self.states[owner].as_ref());
        states.is_some_and(|states| states.variable == variable)
    }

    /// Whether every step is a transition that its arrow describes completely.
    pub fn has_only_plain_transitions(&self) -> bool {
        // The block assigns the target. History variables add statements that are not written.
        let is_bare = |arrow: &Arrow, body: &Body| {
            arrow.guard.is_none() && body.block.len() == usize::from(arrow.to.is_some())
        };
        let is_arrow = |action: &Action| {
            action.parameters.len() == 1
                && action.arrow.as_ref().is_some_and(|arrow| is_bare(arrow, &action.body))
        };

        self.actions.iter().all(is_arrow)
            && self.port_transitions.iter().all(|step| is_bare(&step.arrow, &step.body))
    }

    /// Returns the guards and blocks of all actions and transitions.
    pub fn bodies(&self) -> impl Iterator<Item = &Body> {
        let ports = self.port_transitions.iter().map(|transition| &transition.body);
        self.actions.iter().map(|action| &action.body).chain(ports)
    }

    /// Like [`Protocol::bodies`], but before the encoding of numbers. That drops the branches and the tests that the types decide,
    /// so the meaning of a property must not depend on its result.
    pub fn written_bodies(&self) -> Vec<&Body> {
        match &self.value_sorts.ideal {
            Some(ideal) => ideal.iter().collect(),
            None => self.bodies().collect(),
        }
    }

    /// Calls `each` on every subexpression of the steps, and of the `init` and `final when` conditions.
    pub fn visit<'a>(&'a self, each: &mut impl FnMut(&'a Expr)) {
        for body in self.bodies() {
            body.visit(each);
        }
        self.initial.iter().chain(&self.termination).for_each(|condition| condition.visit(each));
    }

    /// Like [`Protocol::visit`], but includes the safety properties and the responses.
    pub(crate) fn visit_with_properties(&self, each: &mut impl FnMut(&Expr)) {
        self.visit(each);
        for property in &self.properties {
            property.error.visit(each);
        }
        for side in self.responses.iter().flat_map(|response| response.from.iter().chain([&response.to])) {
            side.visit(each);
        }
    }

    /// Lists the conditions under which a component of a type has [finished](Protocol::finished).
    pub fn finished_of(&self, ty: TypeId) -> impl Iterator<Item = &Expr> {
        self.finished.iter().filter(move |it| it.names[0].ty.component() == Some(ty)).map(|it| &it.body)
    }

    /// Returns the error condition `deadlock`, which excludes the states that satisfy `final when`, and those in
    /// which a step is [cut](value_sorts::ValueSorts::cut).
    pub fn deadlock(&self) -> Expr {
        let mut conjuncts = vec![Expr::condition(ExprKind::Deadlock, Span::default())];
        conjuncts.extend(self.value_sorts.cut.iter().chain(&self.termination).cloned().map(Expr::negated));
        Expr::all(conjuncts, Span::default())
    }

    /// Whether the types leave room for a fault in some step. If not, the property `fault` holds for all sizes.
    pub fn can_fault(&self) -> bool {
        let mut can_fault = false;
        self.visit(&mut |expression| can_fault |= self.has_own_fault(expression));
        for body in self.bodies() {
            Statement::visit(&body.block, &mut |statement| can_fault |= self.is_unsafe_statement(statement));
        }
        can_fault
    }

    /// Whether the types allow a fault in `expression` even if its operands have none. Its numbers must be encoded.
    #[inline]
    pub fn has_own_fault(&self, expression: &Expr) -> bool {
        match expression.kind.own_fault() {
            OwnFault::Never => false,
            OwnFault::Absent(_) => true,
            OwnFault::Division(_) => true,
            OwnFault::Access(place) => self.is_unsafe(place),
        }
    }

    /// Whether `statement` can have a fault even if its expressions and nested blocks have none.
    pub fn is_unsafe_statement(&self, statement: &Statement) -> bool {
        match statement {
            Statement::Assign { place, value } => {
                let ty = &self.variables[place.variable].ty;
                self.is_unsafe(place) || value.as_ref().is_some_and(|value| !ty.includes(&value.ty))
            }
            Statement::Fail(..) => true,
            Statement::Let(..) | Statement::If(..) | Statement::For(..) => false,
        }
    }

    fn is_unsafe(&self, place: &Place) -> bool {
        let mut indices = self.variables[place.variable].indices.iter().zip(&place.indices);
        place.owner.as_ref().is_some_and(|owner| owner.ty.is_optional)
            || indices.any(|(ty, index)| !ty.includes(&index.ty))
    }
}
