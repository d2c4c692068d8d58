//! Shared code of the benchmarks: whole-process runs ([`measure`]), tables of runs ([`cases`]) and growing
//! families of models ([`families`]).

#![allow(
    clippy::expect_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark is a standalone program"
)]

pub mod cases;
pub mod families;
pub mod measure;
