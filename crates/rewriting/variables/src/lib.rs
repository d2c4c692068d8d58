//! Protocols: rewriting systems whose components have variables, and whose steps have guards and assignments.
//!
//! The crate `model` parses the text. [`lower`] checks names and types, and builds a [`model::Protocol`].
//! An [`instance::Instance`] lays out the variables and relations of one rewriting tree, and [`semantics`]
//! interprets its steps. That interpreter is the definition of the language: it replays every counterexample, and
//! shares no code with the crate `engine`, which searches.
//!
//! The language is described in `docs/reference/variables.md`.

pub mod codes;
pub mod instance;
mod lint;
pub mod lower;
pub mod model;
pub mod monitor;
pub mod numbers;
pub mod plain;
mod print;
pub mod product;
pub mod property;
pub mod semantics;
pub mod temporal;
pub mod theory;
pub mod validation;
