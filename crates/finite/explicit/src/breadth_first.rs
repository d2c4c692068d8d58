//! The explicit-state engine: breadth-first search over the reachable states of a transition system.
//!
//! The search proceeds by levels (the states at one distance). While it is small, each successor is inserted
//! as soon as it is generated. Later, levels are processed in batches: the successors of a batch are
//! generated and sorted into shards, then each shard inserts its new states. Both phases run in parallel. The
//! batches depend only on state counts, so the counts, the states found within a limit and the traces do not
//! depend on the number of threads.
//!
//! A goal is evaluated once per state, when the state's successors are known. The search reports the greatest
//! goal state (in the order of [`State`](crate::system::State)) of the first level that has one. Its trace
//! always goes through the greatest predecessor, by the lowest-numbered action. This gives a shortest trace
//! that is independent of the order of discovery. (Component states mostly count upward, so choosing the
//! greatest makes the first components move, and in order.)
//!
//! Reaching a limit never yields a verdict: the search returns a distinct [`End`] with the counts so far. The
//! states already found are still evaluated, so that violations among them are not lost. This last pass is
//! brief if the budget is exhausted, and otherwise continues as long as the states have few successors.
//!
//! Rejected alternatives: storing a parent with each state (50% more memory, and traces would depend on a
//! race for the first parent); one table shared by all threads (needs locks or `unsafe`, and every lookup
//! misses the cache).

mod backwards;
mod erased;
mod exploration;
mod levels;
mod partitioned;
mod table;
#[cfg(test)]
mod tests;
mod visited;

pub use erased::{Found, Reached, breadth_first};
pub(crate) use erased::{Source, Store, Traversed, VIOLATION, Worker, search};
pub use exploration::{End, Exploration, GoalFound, Step};
pub(crate) use exploration::{WORK_PER_CHECK, are_reached, is_undecided};
pub use levels::{WORTH_SHARING, explore};
