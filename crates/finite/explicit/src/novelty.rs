//! Search by novelty: the states that have a new combination of values are expanded first.
//!
//! A bug of 20 steps may lie beyond millions of interleavings that differ only in how they combine known situations. So a
//! state with a value that no earlier state had comes first, then one with a new pair of values, then one with a new triple,
//! and then all others (Lipovetzky and Geffner, *Best-first width search*, AAAI 2017). No state is discarded, so a search that
//! ends has seen the same states as breadth-first search. Its counterexamples need not be shortest ones.
//!
//! [`Feature`] says what counts as a value, [`Combinations`] remembers what has been seen, and [`NoveltySearch`] is the search.
//! It runs if [`Limits::traversal`](crate::result::Limits::traversal) asks for it.

mod combinations;
mod features;
mod search;

pub use combinations::{Combinations, Novelty};
pub use features::Feature;
pub use search::NoveltySearch;
