//! The part of a certificate that lists exclusive views: states that a few components are never in at once.
//!
//! Only the document is here; `docs/internals/certificates.md` says what is checked of it.

use serde::{Deserialize, Serialize};

/// Views that no reachable marking has. They are proved together, by induction on steps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Pairs {
    /// Whether the induction needs that every other component is in some state, too. It claims nothing, and
    /// makes the check longer.
    pub bystanders: bool,
    /// The views.
    pub exclusive: Vec<View>,
}

/// One to three different components, each in a state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct View {
    /// How they stand to each other.
    pub relation: Relation,
    /// Who they are, and their states.
    pub places: Vec<ViewPlace>,
    /// Whether the proof of the error leaves out the markings that have it; else it only serves the induction.
    pub used: bool,
}

/// How the components of a view stand to each other.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Relation {
    /// Each is created by the instance atom of its variable, and is left of the next in document order.
    Ordered,
    /// The same, for two or three that have the same nearest node with a rule of this predicate.
    Within(String),
    /// Two variables of one node are bound to them, wherever they are created.
    Bound,
}

/// A component of a view.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ViewPlace {
    /// The rule's label.
    pub rule: String,
    /// A variable of the rule.
    pub variable: String,
    /// The component type.
    pub component: String,
    /// The state.
    pub state: String,
}

/// Consecutive places of a used view that is not `bound`. A subtree *has* them if components created in it are
/// in them, in this order; for `within`, components with no node of that predicate above them in the subtree.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Piece {
    /// A position in [`Pairs::exclusive`].
    pub view: usize,
    /// The position of the first place, from 0.
    pub from: usize,
    /// The position after the last one.
    pub to: usize,
}
