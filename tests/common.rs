//! The helpers of the test programs `data` and `suite`, which both run the binary.

#![allow(dead_code, reason = "each program and each tier uses only some")]

pub(crate) mod client;
pub(crate) mod files;
pub(crate) mod program;
pub(crate) mod schema;
