//! Model checking of R-CHECK.
//!
//! `language` implements the traits of `paramcheck-interface`, and gives the translation to guarded commands to the checker.
//! [`runs`] evaluates properties on single runs.

mod language;
pub mod runs;

pub use language::{Rcheck, finite, replayed};
