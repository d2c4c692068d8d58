//! Model checking of LAbS.
//!
//! [`verdict`] runs the engines on a property and checks their evidence. `language` implements the traits of
//! `paramcheck-interface` on top of it, and converts verdicts to results, traces and pictures.

mod language;
pub mod verdict;

pub use language::Labs;
