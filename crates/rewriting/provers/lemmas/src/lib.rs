//! Infers lemmas about numbers from the steps, and from the states of random walks in small instances. Other crates prove
//! them, so nothing here is trusted.
//!
//! [`equations`] fits an equation to a counter, so that a count can replace it. [`inference`] finds the lemmas that exclude
//! an SMT solver's counterexamples to induction. Both build their formulas from the reads in `terms`.
//! [`places`] computes place invariants without samples, and [`links`] fits equations to the edges of a link.

pub mod equations;
pub mod inference;
pub mod links;
pub mod places;
mod span;
mod terms;
mod tuning;
