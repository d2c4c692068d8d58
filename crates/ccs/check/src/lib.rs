//! Model checking of CCS and choreographies.
//!
//! `language` implements the traits of `paramcheck-interface`, and gives the triples of a process to the checker.

mod language;

pub use language::{CCS, CHOREOGRAPHY, schedule};
