//! Lowers expressions: resolves their names, checks their types, and reduces them to scalar expressions.
//!
//! Syntax enters at `expression`, whose `Scope` the other modules extend, and leaves as a `value`. Records, `sets`,
//! `sequences`, `variants` and `optional` values exist only here. `cases` lowers a construct once for each variant. `chains` lowers `else if`.
//! `functions` lists the built-in functions, and `recovery` goes on after an error.

pub(crate) mod binders;
pub(crate) mod cases;
mod chains;
pub(crate) mod counts;
pub(crate) mod equality;
pub(crate) mod expression;
pub(crate) mod filters;
pub(crate) mod functions;
pub(crate) mod numbers;
pub(crate) mod operators;
pub(crate) mod optional;
pub(crate) mod places;
pub(crate) mod recovery;
pub(crate) mod sequences;
pub(crate) mod sets;
pub(crate) mod value;
pub(crate) mod variants;
