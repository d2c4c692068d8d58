//! The syntax tree of LTL properties over the global states and transitions of an instance.

use paramcheck_temporal::formula::Formula;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::data::Expression;

/// `NAME = φ`
#[derive(Clone, Debug, PartialEq)]
pub struct PropertyDefinition {
    /// The name of the property.
    pub name: Ident,
    /// The formula that every run must satisfy.
    pub formula: Formula<PropertyAtom>,
    /// The formula on one line, with parentheses that show how it was parsed.
    pub text: String,
}

/// An atomic proposition.
#[derive(Clone, Debug, PartialEq)]
pub enum PropertyAtom {
    /// The current global state satisfies a condition: `#busy >= 2`.
    Condition(Expression),
    /// A component is in the given state: `Node#1.busy`.
    State(Component, Ident),
    /// The last transition moved a component through this port: `did out`.
    Did(Port),
    /// A transition on this port is enabled: `can out`.
    Can(Port),
    /// A transition on this port fires now: `<<out>>`.
    Fires(Port),
    /// Some transition fires now: `<<true>>`.
    FiresAny,
}

/// A component of the instance: `Node#1`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Component {
    /// The type of the component.
    pub component_type: Ident,
    /// The number of the component within its type, starting at 1.
    pub number: u64,
    /// The span of the reference.
    pub span: Span,
}

/// A port of any component (`out`), of one type (`Node.out`), or of one component (`Node#1.out`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Port {
    /// The components whose port is meant.
    pub owner: Owner,
    /// The port.
    pub name: Ident,
}

/// The components that a port reference applies to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Owner {
    /// Any component.
    Any,
    /// Any component of this type.
    Type(Ident),
    /// This component only.
    Component(Component),
}
