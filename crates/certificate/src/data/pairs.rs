//! The lemmas of a certificate. Each is an exclusive view: a combination of states that a few components are
//! never in at the same time.
//!
//! This module defines only the format. `docs/internals/certificates.md` lists the checked conditions.

use serde::{Deserialize, Serialize};

/// Views that no reachable marking has. They are proved together, by induction on steps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Pairs {
    /// Whether the induction uses the fact that every other component is also in some state. This flag claims
    /// nothing, but makes the check slower.
    pub bystanders: bool,
    /// The views.
    pub exclusive: Vec<View>,
}

/// One to three different components, each in a state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct View {
    /// The relation between the components.
    pub relation: Relation,
    /// The components and their states.
    pub places: Vec<ViewPlace>,
    /// Whether the proof of the error excludes the markings that contain the view. Otherwise the view only
    /// supports the induction.
    pub used: bool,
}

/// The relation between the components of a view.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Relation {
    /// Each is created by the instance atom of its variable, and is left of the next in document order.
    Ordered,
    /// Like `Ordered`, for two or three components that share their nearest node with a rule of this
    /// predicate.
    Within(String),
    /// The components are bound to two variables of one node, wherever they are created.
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

/// Consecutive places of a used view that is not `bound`. A subtree *contains* the piece if it creates
/// components that are in these places, in this order. For `within`, only components with no node of that
/// predicate above them in the subtree count.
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
