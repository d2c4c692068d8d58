//! Infers lemmas about numbers from the steps, and from the states of random walks in small instances. Other crates prove
//! them, so nothing here is trusted.
//!
//! Take a readers-writer lock that increments `readers` when a thread starts to read, and decrements it when the thread stops. In every
//! sampled state, that number equals the number of threads in one state. So this crate proposes:
//!
//! ```text
//! readers == count(j in Thread: j.state == reading)
//! ```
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
