//! Conjectures liveness proofs by rankings and helpful actions, from the runs of small instances.
//!
//! Take a node that waits until it has heard from every node. In all sampled steps, the set of pairs `(x, y)` with `x.heard[y]` only
//! grows. That set is finite, so the action `hear` must stop firing. The same holds for the step that ends a wait. But one of the two
//! is enabled in every sampled state in which a node waits. This crate proposes these claims as the argument that every wait ends.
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
