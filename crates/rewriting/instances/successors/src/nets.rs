//! The exploration of the nets that the crate `unfolding` builds.
//!
//! [`system`] turns an instance into a transition system, searches it, and replays traces.
//! Proofs for all sizes are in the crates `automata` and `adapter`.
//!
//! # Example
//!
//! ```
//! use paramcheck_rewriting_rules::error::ErrorFormula;
//! use paramcheck_rewriting_translation::expansion::load;
//! use paramcheck_explicit::{result::Limits, breadth_first::End};
//! use paramcheck_rewriting_successors::nets::system::search::{Reduction, Until, explore_net};
//! use paramcheck_rewriting_unfolding::{enumerate::trees, unfold::unfold};
//! use paramcheck_base::limits::Budget;
//!
//! let text = "component Cell { states off, on; init off; off -set-> on; on -reset-> off; }
//!             Row() <- new x . <set(x) + reset(x)> (Cell(x), Row());
//!             Row() <- new x . <set(x) + reset(x)> (Cell(x));";
//! let system = load(text).system.expect("the model is valid");
//! let tree = trees(&system, 5).next().expect("there are rows of five cells");
//! let net = unfold(&system, &tree);
//!
//! let budget = Budget::unlimited();
//! let errors = [&ErrorFormula::Deadlock];
//! let limits = Limits::new(&budget);
//! let found = explore_net(&system, &net, &errors, Reduction::default(), &limits, Until::Exhausted);
//! assert_eq!((found.end, found.states, found.dead), (End::Exhausted, 32, 0));
//! ```

pub mod system;

#[cfg(test)]
mod tests;
