//! References to components in LTL properties.
//!
//! A component is identified by its type and its number within that type. Whether it exists is checked when the
//! instance is known.

use paramcheck_text::source::Span;

use crate::component::TypeId;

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
