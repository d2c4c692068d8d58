//! Linear temporal logic (LTL) over states and steps: its syntax and its meaning, for every language.
//!
//! [`formula`] has the tree, the parser and the printer. [`evaluate`] gives the value of a formula on a lasso or a
//! prefix, by the definition, in terms of [`letter`]s. [`system`] has runs and the kinds of fairness.
//!
//! There is no automaton and no search here, because the searches (`explore`) and their rechecks (`reference`) both
//! depend on this crate and must share neither.
//!
//! # Example
//!
//! ```
//! use paramcheck_temporal::evaluate::Word;
//! use paramcheck_temporal::formula::{Atom, Formula};
//!
//! // A light that is red, green, red, green, and so on.
//! let word = Word { letters: vec![vec![0], vec![1]], back: 0, is_step: vec![true; 2] };
//! let green = || Formula::Atom(Atom(0));
//! assert!(word.satisfies(&green().finally().globally()));
//! assert!(!word.satisfies(&green().globally().finally()));
//! ```

pub mod evaluate;
pub mod formula;
pub mod letter;
pub mod system;

#[cfg(test)]
extern crate self as paramcheck_temporal;
#[cfg(test)]
#[allow(dead_code, reason = "it is shared with the tests of `explore`")]
#[path = "../tests/support/random.rs"]
mod random;
