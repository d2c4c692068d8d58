//! Model checking of CCS and choreographies.
//!
//! [`syntax`] turns a text into a model. [`semantics`] defines its meaning, and [`program`] translates it for the engines.
//! These two share only the model. `language` gives both to the checker, and implements the traits of `paramcheck-interface`.

mod language;
pub mod program;
pub mod semantics;
pub mod syntax;

pub use language::{CCS, CHOREOGRAPHY, schedule};
