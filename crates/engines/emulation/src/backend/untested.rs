//! Back ends for CBMC, CPAchecker and 2LS. No package of these C verifiers was available for testing, so the
//! code follows their documentation only, and listings label them *untested*.
//!
//! They all check the programs of [`writers::c`](crate::writers::c), with "eventually" reduced to the
//! reachability of a lasso. CBMC uses k-induction over bounded programs, like ESBMC. CPAchecker and 2LS apply
//! their own techniques to the unbounded program. Counterexamples are parsed for CBMC only.

use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use super::dialogue::{About, Backend, CheckResult, Command, Job, Next, Output, Tool, Unknown};
use super::induction::{self, text};
use crate::program::Program;
use crate::replay::Counterexample;
use crate::triple::TripleId;
use crate::writers::c::{CHOICE, Shape, Verifier};

const FILE: &str = "program.c";

/// CBMC.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Cbmc;

/// CPAchecker.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CpaChecker;

/// 2LS.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TwoLs;

/// Returns a job that runs the tool on [`FILE`].
fn job(options: &str) -> Job {
    Job::new(Command::Tool(0), &format!("{options} {FILE}"))
}

/// Whether CBMC or one of its relatives reports that no error is reached; `None` if it reports no verdict.
fn verdict(output: &Output) -> Option<bool> {
    induction::verdict(output.whole_lines(), output.code, 10)
}

impl Backend for Cbmc {
    fn about(&self) -> About {
        About {
            name: "cbmc",
            title: "CBMC",
            technique: "induction over the number of steps, by SAT solving",
            tools: &[Tool { names: &["cbmc"], package: "diffblue.github.io/cbmc" }],
            is_tested: false,
        }
    }

    fn next(&self, program: &Program<'_>, done: &[Output], budget: &Budget) -> Next {
        induction::next("CBMC", done, verdict, trace, |shape, _| {
            job("--trace --unwinding-assertions")
                .with_program(FILE, text(program, Verifier::Cbmc, shape, budget))
        })
    }
}

/// Parses the steps of a CBMC trace, from lines such as `choice=3u (00000000 …)`.
fn trace(output: &Output) -> Option<Counterexample> {
    let mut run = Counterexample::default();
    for line in output.stdout.lines().map(str::trim) {
        let Some((name, value)) = line.split_once('=') else { continue };
        let digits: String = value.chars().take_while(char::is_ascii_digit).collect();
        if name == CHOICE {
            run.steps.push(TripleId::new(digits.parse::<u32>().ok()? as usize));
        } else if name == "is_saved" && digits == "1" && run.loop_start.is_none() {
            run.loop_start = Some(run.steps.len());
        }
    }
    (!run.steps.is_empty()).then(|| run.without_empty_loop())
}

impl Backend for CpaChecker {
    fn about(&self) -> About {
        About {
            name: "cpachecker",
            title: "CPAchecker",
            technique: "abstraction, k-induction and others in a portfolio",
            tools: &[Tool { names: &["cpachecker", "cpa.sh"], package: "cpachecker.sosy-lab.org" }],
            is_tested: false,
        }
    }

    fn next(&self, program: &Program<'_>, done: &[Output], budget: &Budget) -> Next {
        let Some(last) = done.last() else {
            let property = "CHECK( init(main()), LTL(G ! call(reach_error())) )\n";
            let files = vec![("unreach-call.prp".to_owned(), property.to_owned())];
            let job = Job { files, ..job("--svcomp26 --spec unreach-call.prp") };
            return job.with_program(FILE, text(program, Verifier::CpaChecker, Shape::Loop, budget));
        };
        let result = last.whole_lines().find_map(|line| line.trim().strip_prefix("Verification result: "));
        let word = result.and_then(|result| result.split([' ', '.']).next());
        Next::CheckResult(match (word, last.code) {
            (Some("TRUE"), Some(0)) => CheckResult::Proved,
            (Some("FALSE"), Some(0)) => CheckResult::Violated(None),
            (Some("UNKNOWN"), _) => CheckResult::Unknown(Unknown::Inconclusive(last.last_lines())),
            _ => last.failure("CPAchecker gives no verdict"),
        })
    }
}

impl Backend for TwoLs {
    fn about(&self) -> About {
        About {
            name: "2ls",
            title: "2LS",
            technique: "k-induction with invariants by templates",
            tools: &[Tool { names: &["2ls"], package: "github.com/diffblue/2ls" }],
            is_tested: false,
        }
    }

    fn next(&self, program: &Program<'_>, done: &[Output], budget: &Budget) -> Next {
        let Some(last) = done.last() else {
            return job("--k-induction")
                .with_program(FILE, text(program, Verifier::Cbmc, Shape::Loop, budget));
        };
        Next::CheckResult(match verdict(last) {
            Some(true) => CheckResult::Proved,
            Some(false) => CheckResult::Violated(None),
            None if last.whole_lines().any(|line| line.trim() == "VERIFICATION INCONCLUSIVE") => {
                CheckResult::Unknown(Unknown::Inconclusive(last.last_lines()))
            }
            None => last.failure("2LS gives no verdict"),
        })
    }
}
