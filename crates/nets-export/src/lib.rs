//! Instances of rewriting systems for other tools.
//!
//! [`instance`] encodes a net as transition triples, and [`query`] translates its error conditions. [`emit`] writes
//! an instance as PNML, DOT, Promela or SMV. This is not part of `paramcheck-nets`, so that the proof engine can be
//! compiled without the writers.

pub mod emit;
pub mod instance;
pub mod query;
