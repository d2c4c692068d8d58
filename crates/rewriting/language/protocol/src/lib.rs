//! Protocols: rewriting systems whose components have variables, and whose steps have guards and assignments.
//!
//! The crate `syntax` parses the text. [`lower`] checks names and types, and builds a [`model::Protocol`].
//! An [`instance::Instance`] lays out the variables and relations of one rewriting tree, and [`semantics`]
//! interprets its steps. That interpreter is the definition of the language: it replays every counterexample, and
//! shares no code with the crate `successors`, which searches.
//!
//! The language is described in `docs/reference/variables.md`.

pub mod clocks;
pub mod codes;
pub mod condition;
pub mod goal;
pub mod instance;
mod lint;
pub mod local_deadlock;
pub mod lower;
pub mod model;
pub mod numbers;
pub mod print;
pub mod property;
pub mod semantics;
pub mod temporal;
