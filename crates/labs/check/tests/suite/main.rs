//! The integration tests of this crate, in one program so that they are linked once.

#![allow(clippy::disallowed_methods, clippy::expect_used, clippy::panic, clippy::unwrap_used)]

#[path = "../../../model/tests/support/random.rs"]
mod labs_systems;
#[allow(dead_code, reason = "it is shared with the main suite")]
#[path = "../../../../../tests/suite/support/scale.rs"]
mod scale;

mod random;
