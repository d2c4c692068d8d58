//! The instances of a rewriting system: selecting them, and naming their states and rules.

mod bounds;
mod marking;
pub(crate) mod per_type;
mod rules;
mod select;

pub(crate) use marking::parse_marking;
pub(crate) use rules::WrittenRules;
pub(crate) use select::{Selected, SelectedInstance, not_unfolded, scope, sizes, too_large};
