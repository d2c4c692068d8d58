//! The syntax and semantics of linear temporal logic (LTL) over states and steps, shared by all languages.
//!
//! [`formula`] contains the syntax tree, the parser and the printer. [`evaluate`] computes the value of a
//! formula on a lasso or a finite prefix of [`letter`]s, directly by the definition. [`system`] defines runs
//! and the kinds of fairness.
//!
//! This crate contains no automata or searches. Both the searches (`explore`) and their rechecks
//! (`reference`) depend on it, and they must not share such code.
//!
//! # Example
//!
//! ```
//! use paramcheck_temporal::evaluate::Word;
//! use paramcheck_temporal::formula::{Atom, Formula};
//!
//! // A light that alternates between red and green.
//! let word = Word { letters: vec![vec![0], vec![1]], back: 0, is_step: vec![true; 2] };
//! let green = || Formula::Atom(Atom(0));
//! assert!(word.satisfies(&green().finally().globally()));
//! assert!(!word.satisfies(&green().globally().finally()));
//! ```

pub mod evaluate;
pub mod formula;
pub mod letter;
pub mod system;
