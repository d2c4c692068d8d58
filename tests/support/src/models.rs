//! Generated models, which the tests of several crates and the benchmarks share.

pub mod ccs;
pub mod formulas;
pub mod graphs;
pub mod labs;
pub mod rcheck;
pub mod scalable;
