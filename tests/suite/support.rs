//! The models and generators that these tests share with the tests of each language.

#![allow(dead_code, reason = "the tests of the languages use the rest")]

#[path = "../../crates/rewriting/check/tests/suite/support"]
mod rewriting {
    pub(crate) mod nets;
    pub(crate) mod plain;
    #[cfg(any(feature = "distributed", feature = "thorough"))]
    pub(crate) mod random;
    pub(crate) mod systems;
}
#[cfg(any(feature = "distributed", feature = "thorough"))]
#[path = "../../crates/languages/ccs/tests/suite/processes/random.rs"]
pub(super) mod random_ccs;
#[cfg(any(feature = "distributed", feature = "thorough"))]
#[path = "../../crates/languages/labs/tests/suite/support/random.rs"]
pub(super) mod random_labs;
#[path = "../../crates/languages/rcheck/tests/suite/support/random.rs"]
pub(super) mod random_rcheck;

#[cfg(any(feature = "distributed", feature = "thorough"))]
pub(super) use rewriting::random;
pub(super) use rewriting::systems::*;
pub(super) use rewriting::{nets, plain};
