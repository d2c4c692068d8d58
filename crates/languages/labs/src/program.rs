//! LAbS: systems of agents as transition triples, and the engine that explores their packed states.
//!
//! A [`System`](crate::syntax::model::System) becomes [`triples`]. With the [`values`] that [`analysis`] finds for
//! its cells, these become a machine with packed states. The [`engine`] hands that machine to the searches of
//! `paramcheck_explicit`, and [`simulate`] generates random runs. A counterexample consists of steps and stores, so
//! that it can be checked against `crate::semantics`, which shares only the model with this module.

pub mod analysis;
mod atoms;
mod code;
mod compile;
pub mod emulation;
pub mod engine;
mod evidence;
mod initial;
mod machine;
mod monitors;
pub mod reduce;
pub mod simulate;
mod slice;
mod step;
mod successors;
mod tabulate;
#[cfg(test)]
mod tests;
pub mod triples;
mod unsupported;
pub mod values;
mod word;

pub use engine::Engine;
pub use unsupported::Unsupported;
