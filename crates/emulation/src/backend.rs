//! Other verifiers as back ends: what each needs, what it refuses, and how it is queried.
//!
//! Nothing is run here and no file is touched: a back end is a dialogue. [`Backend::next`] is given a
//! [`Program`](crate::program::Program) and the outputs of the jobs so far, and gives which [`Job`] to run next or what the [`CheckResult`]
//! is; whoever runs the jobs (the binary, or a test that makes up outputs) owns the processes, limits and
//! files. The same outputs give the same next job, so nothing has to be remembered in between.
//!
//! No back end is believed where it can be helped: a [`Counterexample`] counts only after
//! [`replay`](super::replay::replay), a proof is the back end's word and is reported as that.
//!
//! Source: section 3.2 (programs for off-the-shelf verifiers) and section 4.3 (several of them, their
//! verdicts side by side) of the paper.

mod dialogue;
pub mod esbmc;
mod induction;
pub mod nusmv;
pub mod spin;
pub(crate) mod untested;
pub mod z3;

pub use super::replay::Counterexample;
pub use dialogue::{About, Backend, CheckResult, Command, Job, Next, Output, Tool, Unknown};

/// All back ends, in the order in which they are listed.
pub const ALL: &[&dyn Backend] = &[
    &spin::Spin,
    &nusmv::NuSmv,
    &esbmc::Esbmc,
    &z3::Z3,
    &untested::Cbmc,
    &untested::CpaChecker,
    &untested::TwoLs,
];

/// The back end of a name.
pub fn named(name: &str) -> Option<&'static dyn Backend> {
    ALL.iter().copied().find(|backend| backend.about().name == name)
}
