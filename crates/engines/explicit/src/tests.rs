//! Tests of the searches on systems without a language. `random` compares them with the textbook checker.

mod counter;
mod explicit;
#[path = "../../../core/temporal/tests/support/random.rs"]
pub(crate) mod formulas;
mod nusmv;
#[allow(dead_code, reason = "shared with the integration tests")]
#[path = "../../../../tests/suite/support/process.rs"]
mod process;
mod random;
pub(crate) mod tiny;
