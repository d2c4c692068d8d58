//! The state spaces of instances, searched by the crate `explicit`.
//!
//! [`petri`] turns a net into a transition system, with its reductions: `redundant` transitions and
//! [`symmetry`]. [`goal`] turns error conditions into goals. [`search`] puts these together for one instance.
//!
//! [`trace`] replays firing sequences by the reference semantics. Exploration alone proves nothing about all sizes.

mod distance;
pub mod goal;
#[cfg(test)]
mod layout_tests;
pub mod petri;
mod quantified;
mod redundant;
pub mod search;
pub mod symmetry;
pub mod trace;

/// Whether an error is reached. The value for several instances is the maximum.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reach {
    /// No reachable marking satisfies the condition.
    Unreached,
    /// Unknown: a limit ended the exploration, or the error could not be decided in some marking.
    Undecided,
    /// Some reachable marking satisfies the condition.
    Reached,
}
