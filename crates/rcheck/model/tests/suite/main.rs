//! The integration tests of this crate, in one program so that they are linked once.

#![allow(clippy::disallowed_methods, clippy::expect_used, clippy::panic, clippy::unwrap_used)]

mod bad;
mod codes;
mod docs;
