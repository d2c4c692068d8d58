//! The instances of a rewriting system: selecting them, and naming their states and rules.

mod marking;
mod per_type;
mod rules;
mod select;

pub(super) use marking::Target;
pub(super) use rules::WrittenRules;
pub(super) use select::{Instance, Selected, extent, not_unfolded, sizes, too_large};
