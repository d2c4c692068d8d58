//! The explicit-state engine: all reachable states of a transition system, breadth first.
//!
//! A search goes level by level (states at one distance). While it is small, each successor is taken in as it
//! is made. After that a level is taken in batches: first the successors of the batch's states
//! are made and sorted into shards, then each shard takes in what is new; both by as many threads as wanted.
//! How a level is divided depends on numbers of states alone, so results are the same for any number of
//! threads: counts, the states within a limit, and traces.
//!
//! A goal is evaluated once per state, when its successors are known. If it holds at some level, the greatest
//! such state (in the order of [`State`](crate::system::State)) is the one reported; its trace goes through
//! the greatest predecessor each time, by the action with the least number. It is thus a shortest trace that
//! does not depend on the order in which states were found. (The greatest, for states mostly count upwards:
//! so of several components that could have moved the first ones have, and the first of them first.)
//!
//! Limits never make an answer: a search that was ended early has its own [`End`], with the numbers so far.
//! The states found by then are still evaluated, so that no violation already found is lost; when the budget
//! ended, for a moment at most, and else as long as they have few successors.
//!
//! Rejected: parents beside states (half as much memory again, and a race for the first parent decides about
//! traces); one table for all threads (locks or `unsafe`, and each lookup misses the cache).

mod backwards;
mod erased;
mod exploration;
mod levels;
mod parallel;
mod partitioned;
mod table;
#[cfg(test)]
mod tests;
mod visited;

pub use erased::{Found, Reached, breadth_first};
pub(crate) use erased::{Source, VIOLATION, Worker, search};
pub use exploration::{End, Exploration, GoalFound, Step};
pub use levels::{WORTH_SHARING, explore};
