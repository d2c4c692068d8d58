//! Sequential emulation: triple structures, and the programs generated from them for external verifiers.

mod agents;
mod program;
pub(crate) mod rcheck;
mod recorded;
