//! The CBMC back end, based on [`induction`].

use paramcheck_base::limits::Budget;
use paramcheck_program::program::Program;

use super::dialogue::{About, Backend, Next, Output, Tool};
use super::induction::{self, Prover};
use crate::writers::c::Verifier;

/// Prints counterexamples, and disables the built-in checks. Every loop is unwound completely.
const SETTINGS: &str = "--trace --no-standard-checks --unwinding-assertions";

/// The back end.
#[derive(Clone, Copy, Debug)]
pub struct Cbmc;

impl Backend for Cbmc {
    fn about(&self) -> About {
        About {
            name: "cbmc",
            title: "CBMC",
            technique: "induction over the number of steps, by SAT solving",
            tools: &[Tool { names: &["cbmc"], package: "Debian 13 package cbmc, or any CBMC 6" }],
        }
    }

    fn next(&self, program: &Program<'_>, done: &[Output], budget: &Budget) -> Next {
        let is_safe = |output: &Output| induction::verdict(output.whole_lines(), output.code, 10);
        Prover { title: "CBMC", verifier: Verifier::Cbmc, settings: SETTINGS, is_safe }
            .next(program, done, budget)
    }
}
