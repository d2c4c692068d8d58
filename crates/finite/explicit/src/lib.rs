//! Explicit-state searches, each written once for all languages.
//!
//! The [`interpreter`] of guarded commands implements two traits
//! on packed states ([`pack`]): [`TransitionSystem`](system::TransitionSystem),
//! which gives successors, and [`Labeled`](labeled::Labeled), which adds atoms and units of fairness. Each search
//! takes [`Limits`](result::Limits), and returns counts or a [`SearchResult`](result::SearchResult) with a run.
//!
//! | to find | call |
//! | --- | --- |
//! | state counts, shortest traces; on several threads or a [`cluster`] | [`breadth_first`](breadth_first::breadth_first) |
//! | a deep counterexample among too many states | the same, with a [`Traversal`](result::Traversal) by [`novelty`] |
//! | a path to a distant goal, guided by an estimate | [`best_first`](best_first::best_first) |
//! | a shortest violation of a [`Monitor`](monitor::Monitor), also in bounded runs | [`bad_prefix`](safety::bad_prefix) |
//! | a fair cycle that a monitor accepts | [`fair_cycle`](fair::fair_cycle) |
//! | a state from which a goal is unreachable | [`closed_set`](closed::closed_set) |
//! | a counterexample to an LTL formula | [`ltl`](ltl::ltl), which chooses among the above |
//! | a seeded random run | [`random_run`](random::random_run) |
//! | a concrete run for a run of the quotient under symmetry | [`lift`](lift::lift) |
//!
//! The searches see a language through trait objects, so they are compiled here and not once per language. Their
//! results are not trusted: the crate `adapter` replays runs, and the crate `reference` rechecks proofs.

pub mod automaton;
pub mod best_first;
pub mod breadth_first;
pub mod candidate;
pub mod closed;
pub mod cluster;
mod components;
pub mod distinct;
pub mod fair;
mod graph;
pub mod interpreter;
pub mod labeled;
mod lasso;
pub mod lift;
pub mod ltl;
pub mod monitor;
pub mod novelty;
pub mod pack;
pub mod product;
mod random;
pub mod result;
pub mod safety;
pub mod state;
pub mod stored;
pub mod system;
mod table;
#[cfg(test)]
mod tests;
mod units;
