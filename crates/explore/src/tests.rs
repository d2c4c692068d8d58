//! Tests of the searches on systems without a language. `random` compares them with the textbook checker.

mod counter;
pub(crate) mod formulas;
mod random;
mod tiny;
