//! LTL properties of an instance, over its global states and transitions.
//!
//! An LTL property is checked on a single instance rather than for all sizes, so it is not part of a model.
//! `lower` resolves its names. A component is identified by its type and its number within that type. Whether
//! the component exists is checked later, when the instance is known.

use paramcheck_temporal::formula::Formula;
use paramcheck_text::source::Span;

use crate::component::{PortId, StateId, TypeId};
use crate::error::ErrorFormula;

/// An LTL property that every run of an instance must satisfy.
#[derive(Clone, Debug, PartialEq)]
pub struct Property {
    /// The name of the property.
    pub name: String,
    /// The formula on one line, with parentheses that show how it was parsed.
    pub text: String,
    /// The formula.
    pub formula: Formula<Atom>,
}

/// An atomic proposition.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Atom {
    /// The current global state satisfies an error condition.
    Error(ErrorFormula),
    /// A component is in the given state.
    State(Component, StateId),
    /// The last transition moved a component through this port. This is false initially, and keeps its value
    /// after a run has ended.
    Did(Port),
    /// A transition on this port is enabled.
    Can(Port),
    /// A transition on this port fires now.
    Fires(Port),
    /// Some transition fires now.
    FiresAny,
}

/// A reference to a component of the instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Component {
    /// The type of the component.
    pub component_type: TypeId,
    /// The number of the component within its type, starting at 1.
    pub number: u64,
    /// The span of the reference in the text of the property.
    pub span: Span,
}

/// A port, restricted to a set of components.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Port {
    /// The components whose port is meant.
    pub owner: Owner,
    /// The port.
    pub port: PortId,
}

/// The components that a port reference applies to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Owner {
    /// Any component.
    Any,
    /// Any component of this type.
    Type(TypeId),
    /// This component only.
    Component(Component),
}

impl Property {
    /// Returns the components that the property refers to, in source order.
    pub fn components(&self) -> Vec<Component> {
        let named = |atom: &&Atom| match atom {
            Atom::State(component, _) => Some(*component),
            Atom::Did(port) | Atom::Can(port) | Atom::Fires(port) => match port.owner {
                Owner::Component(component) => Some(component),
                Owner::Any | Owner::Type(_) => None,
            },
            Atom::Error(_) | Atom::FiresAny => None,
        };
        self.formula.atoms().iter().filter_map(named).collect()
    }
}
