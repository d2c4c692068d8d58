//! Instances of rewriting systems for other tools.
//!
//! [`instance`] encodes a net as transition triples, and [`query`] translates its error conditions. [`emit`] writes
//! an instance as PNML, DOT, Promela or SMV.

pub mod emit;
pub mod instance;
pub mod query;
