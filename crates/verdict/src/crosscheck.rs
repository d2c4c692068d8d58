//! Differential checking of the engines for all sizes against the exhaustive exploration of small instances.
//!
//! [`sweep`] explores, and [`compare`] checks one verdict against the result; [`live`] does both for a liveness
//! property. Agreement proves nothing, but a contradiction is a bug. Exploration is not trusted either: a trace that
//! would convict an engine is replayed first.

mod compare;
pub mod live;
mod sweep;

#[cfg(test)]
mod tests;

pub use compare::{Agreement, Contradiction, compare};
pub use sweep::{Observation, Plan, sweep};
