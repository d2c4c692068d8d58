//! Model checking of LAbS.
//!
//! `language` implements the traits of `paramcheck-interface`, and gives the system to `paramcheck-checker`.

mod language;

pub use language::{Labs, LabsModel};
