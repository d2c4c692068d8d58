//! Model checking of R-CHECK.
//!
//! [`syntax`] turns a text into a model. [`semantics`] defines its meaning, and [`program`] translates it for the engines.
//! These two share only the model. `language` gives both to the checker, and implements the traits of `paramcheck-interface`.
//!
//! [`replication`] translates any number of agents to a rewriting system, and [`runs`] evaluates properties on single runs.

mod language;
pub mod program;
pub mod replication;
pub mod runs;
pub mod semantics;
pub mod syntax;

pub use language::{Rcheck, finite, replayed};
