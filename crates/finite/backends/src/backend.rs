//! External verifiers as back ends: their requirements, their command lines, and parsers for their output.
//!
//! This module runs no process and touches no file. [`Backend::next`] takes a
//! [`Program`](paramcheck_program::program::Program) and the outputs of the jobs so far, and returns the next [`Job`] or
//! the [`BackendResult`]. The caller (the binary, or a test with canned outputs) manages processes, limits and
//! files. Equal outputs give the same next job, so back ends keep no state.
//!
//! A [`Counterexample`] is accepted only if [`replay`](paramcheck_program::replay::replay) confirms it. A proof cannot be
//! rechecked, and is reported as the back end's claim.
//!
//! Source: Di Stefano et al., Section 3.2 (programs for off-the-shelf verifiers) and Section 4.3 (comparing
//! their verdicts).

pub mod cbmc;
mod dialogue;
pub mod esbmc;
mod induction;
pub mod nusmv;
pub mod spin;
pub mod z3;

pub use dialogue::{About, Backend, BackendResult, Command, Job, Next, Output, Tool, Unknown};
pub use induction::candidate_invariant;

pub use paramcheck_program::replay::Counterexample;

/// All back ends, in display order.
pub const ALL: &[&dyn Backend] = &[&spin::Spin, &nusmv::NuSmv, &esbmc::Esbmc, &z3::Z3, &cbmc::Cbmc];

/// Looks up a back end by name.
pub fn named(name: &str) -> Option<&'static dyn Backend> {
    ALL.iter().copied().find(|backend| backend.about().name == name)
}
