//! What the benchmarks share: runs of the whole program ([`measure`]), tables of them ([`cases`]), and
//! systems that grow ([`families`]).

#![allow(
    clippy::expect_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark is a standalone program"
)]

pub mod cases;
pub mod families;
pub mod measure;
