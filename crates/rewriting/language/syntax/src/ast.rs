//! The syntax tree of rewriting systems. Names are unresolved, and nodes carry their spans.
//!
//! Comparing trees with `==` is rarely useful, because spans change when a text is formatted.

pub use paramcheck_base::comparison::Comparison;
pub(crate) use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

pub mod data;
pub mod live;
pub mod property;
pub mod quantified_interaction;
pub mod structure;
mod wsks;

pub use quantified_interaction::{Quantified, Region};
pub use wsks::{Order, Quantifier, Wsks, WsksAtom, WsksFormula, WsksName, WsksQuantified, WsksRelation};

/// A whole source file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Model {
    /// The items in source order.
    pub items: Vec<Item>,
}

/// A top-level item.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Item {
    /// `component Node { … }`
    Component(Component),
    /// `Chain(x, y) <- … ;`
    Rule(Rule),
    /// `link pass(x, y) = <…> forbid <…>;`
    Link(Link),
    /// `critical s, t;`
    Critical(Critical),
    /// `live NAME = …;`
    Liveness(live::LivenessDefinition),
    /// `live NAME = CONDITION ~> CONDITION;`
    Response(live::ResponseDefinition),
    /// `fair weak p;`, `fair strong p;`, `unfair p;`
    Fairness(live::FairnessDeclaration),
    /// `system P;`
    System(SystemDeclaration),
    /// `system ring Node[busy], many Node by next;`
    Shape(data::Shape),
    /// `const N = 3;`
    Constant(data::Definition),
    /// `def idle(p: Proc) = …;`
    Definition(data::Definition),
    /// `def answer(m: Msg) { … }`
    Procedure(data::Procedure),
    /// `type Data;`
    Type(data::TypeDefinition),
    /// `var owner: Proc? = none;`
    Variables(data::Variables),
    /// `action take(p: Proc) when … { … }`
    Action(data::Action),
    /// `init …;`
    Initial(data::Constraint),
    /// `final when …;`
    Final(data::Constraint),
    /// `param R, W;`
    Parameters(data::ModelParameters),
    /// `assume …;`
    Assumption(data::Constraint),
    /// `invariant NAME = …;` or `error NAME = …;`
    Safety(data::Safety),
}

impl Item {
    /// Returns the names after the `by` of a property.
    pub fn hints(&self) -> &[Ident] {
        match self {
            Item::Liveness(live::LivenessDefinition { hints, .. })
            | Item::Response(live::ResponseDefinition { hints, .. })
            | Item::Safety(data::Safety { hints, .. }) => hints,
            _ => &[],
        }
    }

    /// Returns the span of the item.
    pub fn span(&self) -> Span {
        match self {
            Item::Component(Component { span, .. })
            | Item::Rule(Rule { span, .. })
            | Item::Link(Link { span, .. })
            | Item::Critical(Critical { span, .. })
            | Item::Liveness(live::LivenessDefinition { span, .. })
            | Item::Response(live::ResponseDefinition { span, .. })
            | Item::Fairness(live::FairnessDeclaration { span, .. })
            | Item::System(SystemDeclaration { span, .. })
            | Item::Shape(data::Shape { span, .. })
            | Item::Constant(data::Definition { span, .. })
            | Item::Definition(data::Definition { span, .. })
            | Item::Procedure(data::Procedure { span, .. })
            | Item::Type(data::TypeDefinition { span, .. })
            | Item::Variables(data::Variables { span, .. })
            | Item::Action(data::Action { span, .. })
            | Item::Initial(data::Constraint { span, .. })
            | Item::Final(data::Constraint { span, .. })
            | Item::Parameters(data::ModelParameters { span, .. })
            | Item::Assumption(data::Constraint { span, .. })
            | Item::Safety(data::Safety { span, .. }) => *span,
        }
    }
}

/// `component Node { states …; init …; final …; a -p-> b; }`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Component {
    /// The component type's name.
    pub name: Ident,
    /// The statements between the braces, in source order.
    pub items: Vec<ComponentItem>,
    /// The span from `component` to `}`.
    pub span: Span,
}

/// One statement of a component.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ComponentItem {
    /// `states idle, busy;`
    States(Vec<Ident>),
    /// `init idle;` or `init *;`
    Init(StateSet),
    /// `final done;` or `final *;`
    Final(StateSet),
    /// `final when phase == done;`
    FinalWhen(data::Constraint),
    /// `busy -out-> idle;`, or `a -> b;` without a port.
    Transition(Transition),
    /// `guard free: idle, done;`
    Guard(Guard),
    /// `var locked: bool = false;`
    Variables(data::Variables),
}

/// A set of states: either a list of names, or all states.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StateSet {
    /// `*`
    All(Span),
    /// `a, b`
    Names(Vec<Ident>),
}

impl StateSet {
    /// Whether the set contains `state`, which must be a state of the component type.
    pub fn contains(&self, state: &str) -> bool {
        match self {
            StateSet::All(_) => true,
            StateSet::Names(names) => names.iter().any(|name| name.text == state),
        }
    }
}

/// `guard port: a, b;`: a self-loop on the port in each of the states.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Guard {
    /// The port.
    pub port: Ident,
    /// The states.
    pub states: StateSet,
    /// The condition after `when`.
    pub condition: Option<data::Expression>,
    /// The span of the statement.
    pub span: Span,
}

/// `from -port-> to;`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transition {
    /// The source states. The statement declares one transition from each.
    pub from: StateSet,
    /// The port, or `None` for an internal transition.
    pub port: Option<Ident>,
    /// The target state.
    pub to: Ident,
    /// The parameters after `with`, the guard and the block.
    pub behavior: data::Behavior,
    /// The span of the statement.
    pub span: Span,
}

/// `Head(x, y) <- body | body;`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rule {
    /// The predicate.
    pub head: Ident,
    /// The parameters.
    pub parameters: Vec<Ident>,
    /// The alternatives. There is at least one.
    pub bodies: Vec<Body>,
    /// The span from the head to the end of the last body.
    pub span: Span,
}

/// `new y . <…> forbid <…> (A(x), B(y))`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Body {
    /// The variables bound by `new`.
    pub fresh: Vec<Ident>,
    /// The interactions and link uses.
    pub interactions: Vec<Interaction>,
    /// The local patterns.
    pub forbids: Vec<Forbid>,
    /// The instance atoms and predicate atoms.
    pub atoms: Vec<Atom>,
    /// The span of the body.
    pub span: Span,
}

/// An interaction such as `out(x) in(y)`, a link use (a single atom), or a pattern of states.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Interaction {
    /// The atoms. There is at least one, unless there are quantified participants.
    pub atoms: Vec<PortAtom>,
    /// The `all` and `some` participants. Their position among the atoms is not recorded.
    pub quantified: Vec<Quantified>,
    /// The span of the interaction.
    pub span: Span,
}

impl Interaction {
    /// Returns the only atom, if the interaction contains nothing else. Only such an interaction can be a
    /// link use.
    pub fn single(&self) -> Option<&PortAtom> {
        if self.atoms.len() == 1 && self.quantified.is_empty() { self.atoms.first() } else { None }
    }
}

/// `out(x)`, `pass(x, y)` (a link), `eat(p)` or `Phil.eat(p)` (a state, in patterns only).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PortAtom {
    /// The component type before the dot, which is valid only in patterns.
    pub qualifier: Option<Ident>,
    /// The name of the port, link or state.
    pub name: Ident,
    /// The variables.
    pub arguments: Vec<Ident>,
    /// The span of the atom.
    pub span: Span,
}

/// `forbid <eat(p) eat(q) + …>`, or `forbid name <…>`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Forbid {
    /// The name of the error condition that the patterns belong to. `None` means `forbidden`.
    pub name: Option<Ident>,
    /// The patterns, any of which may match.
    pub patterns: Vec<Interaction>,
    /// The span of the clause.
    pub span: Span,
}

/// `Node(x)`, `Node[busy](x)`, `Node[*](x)` or `Chain(x, y)`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Atom {
    /// The name of the component type or predicate.
    pub name: Ident,
    /// The initial states in brackets, if any.
    pub initial: Option<StateSet>,
    /// The initial values in brackets, as in `Node[root = true](x)`.
    pub values: Vec<data::NamedValue>,
    /// The variables.
    pub arguments: Vec<Ident>,
    /// The number of the part of a shape that the atom is generated from. Several rules can repeat one part.
    pub part: Option<usize>,
    /// The span of the atom.
    pub span: Span,
}

/// `link pass(x, y) = <…> forbid <…>;`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// The link's name.
    pub name: Ident,
    /// The parameters.
    pub parameters: Vec<Ident>,
    /// The interactions that the link expands to.
    pub interactions: Vec<Interaction>,
    /// The patterns that the link expands to.
    pub forbids: Vec<Forbid>,
    /// The span of the item.
    pub span: Span,
}

/// A formula over components, which is an operand of conditions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ComponentFormula {
    /// `wsks { … }`
    Wsks(Wsks),
    /// `some a left of some b`
    Arrangement(structure::Arrangement),
}

/// `#s` or `#Type.s`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CountTerm {
    /// The component type before the dot.
    pub component: Option<Ident>,
    /// The state.
    pub state: Ident,
    /// The span of the term, including its `#`.
    pub span: Span,
}

/// `critical s, Type.t;`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Critical {
    /// The critical states.
    pub states: Vec<CountTerm>,
    /// The span of the item.
    pub span: Span,
}

/// `system P;`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SystemDeclaration {
    /// The root predicate.
    pub predicate: Ident,
    /// The span of the item.
    pub span: Span,
}

impl Atom {
    /// Whether the atom gives initial states or values in brackets.
    pub fn has_brackets(&self) -> bool {
        self.initial.is_some() || !self.values.is_empty()
    }
}
