//! Structures without data as transition systems for the crate `explicit`.
//!
//! [`PackedTriples`] stores each counter in a bit field; under round-robin, one more field holds the turn. The number
//! of an action is that of its triple. A safety property is a [`goal`](PackedTriples::goal) of breadth-first search.
//! For temporal properties, [`Observed`] adds atoms and fairness.

mod conditions;
mod observed;
mod packing;
mod system;
mod tables;

pub use observed::Observed;
pub use packing::Packing;
pub use paramcheck_program::command::Linked;
pub use system::PackedTriples;
