//! The instances of a rewriting system: selecting, listing and growing their trees.

mod grow;
mod list;
mod marking;
mod per_type;
mod rules;
mod select;

pub(super) use grow::grow;
pub(super) use list::list;
pub(super) use marking::Target;
pub(super) use rules::WrittenRules;
pub(super) use select::{Instance, MAX_SIZE, Selected, extent, not_unfolded, sizes, too_large};
