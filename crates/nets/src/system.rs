//! The state spaces of instances, searched by the crate `explore`.
//!
//! [`petri`] turns a net into a transition system, with its reductions: `redundant` transitions, `stubborn` sets and
//! [`symmetry`]. [`goal`] turns error conditions into goals. [`search`] puts these together for one instance.
//!
//! [`runs`] adds atoms and units of fairness, for LTL properties ([`atoms`]) and liveness properties ([`fair`]).
//! [`trace`] replays firing sequences by the plain semantics. Exploration alone proves nothing about all sizes.

pub mod atoms;
mod distance;
pub mod fair;
pub mod goal;
#[cfg(test)]
mod layout_tests;
pub mod petri;
mod redundant;
pub mod runs;
pub mod search;
mod stubborn;
pub mod symmetry;
pub mod trace;

/// Whether an error is reached. Of several instances it is the greatest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reach {
    /// In no reachable marking.
    Unreached,
    /// Not as far as is known: a limit ended the exploration, or some marking could not be decided.
    Undecided,
    /// In some reachable marking.
    Reached,
}
