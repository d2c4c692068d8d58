//! Views with names resolved to ids.

use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::rule::{PredicateId, RuleId, VariableId};

/// The maximum number of components in a view.
pub(super) const MAX_WIDTH: usize = 3;

/// A variable of a rule, and the type of its component.
pub(super) type Class = (RuleId, VariableId, TypeId);

/// See [`crate::data::pairs::Relation`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Relation {
    Ordered,
    Within(PredicateId),
    Bound,
}

/// A view with names resolved to ids.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct View {
    pub(super) relation: Relation,
    pub(super) places: Vec<(Class, StateId)>,
}
