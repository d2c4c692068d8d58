//! Tests of the searches on systems without a language. `random` compares them with the textbook checker.

mod counter;
mod explicit;
#[path = "../../../core/temporal/tests/support/random.rs"]
pub(crate) mod formulas;
mod nusmv;
mod random;
pub(crate) mod tiny;
