//! Conjectures liveness proofs by rankings and helpful actions, from the runs of small instances.
//!
//! A ranking is a list of finite sets that change in only one direction, as in McMillan's relational rankings (*Toward
//! liveness proofs at scale*, CAV 2024). Nothing here is trusted: the crate `certificate` turns an argument into safety
//! properties, which the clause engine must prove. `docs/internals/rankings.md` describes the method.
//!
//! `samples` explores instances, `waits` evaluates sets on their waits, `candidates` proposes sets in the model's
//! language, `search` selects lemmas, and [`explain`] puts them into words.
//! [`invariants`] proposes lemmas for the obligations, and [`orders`] proposes orders from history.
//! `draining` chooses the steps that a proof of `possible` drops.

mod candidates;
mod draining;
pub mod explain;
pub mod invariants;
pub mod orders;
mod samples;
mod search;
pub mod tuning;
mod waits;

pub use candidates::Skipped;
pub use draining::{drains, needless_steps};
pub use samples::{Graph, Samples};
pub use search::{Gap, Hints, conjecture, conjecture_draining, examples};
