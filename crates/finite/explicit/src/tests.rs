//! Tests of the searches on systems without a language. `random` compares them with the textbook checker.

mod counter;
mod explicit;
mod nusmv;
mod random;
pub(crate) mod tiny;
