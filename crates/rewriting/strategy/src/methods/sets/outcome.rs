//! Turns the outcome of the direct engine or of MONA into a verdict. A certificate is checked, a potential
//! counterexample is validated, and a trace is replayed.

use paramcheck_base::limits::{Budget, Phase, Stop};
use paramcheck_interface::{Bug, Reason, Unknown};
use paramcheck_rewriting_automata::outcome::{MonaFailure, Outcome, Unfinished};
use paramcheck_rewriting_certificate::check;
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_search::recheck::recheck;

use crate::explorer::Explorer;
use crate::verdict::accepted;
use crate::verdict::not_proved;
use crate::views::system::decider::Decider;
use crate::{Proved, Status, Unresolved};

impl Decider<'_> {
    /// Checks a certificate. The inner error is the limit that stopped the checker, which is never one on work.
    pub(crate) fn certify(
        &self,
        error: &NamedError,
        certificate: Certificate,
        budget: &Budget,
    ) -> Result<Result<Proved, Stop>, Bug> {
        budget.progress.enter(Phase::Certifying);
        let checked = check::check(self.system, error, &certificate, &budget.with_work(u64::MAX));
        Ok(accepted(&error.name, checked)?.map(|()| Proved::by_sets(certificate)))
    }

    /// Returns the verdict that follows from an engine's outcome. MONA's proofs have no `certificate`.
    pub(crate) fn settle<P>(
        &self,
        error: &NamedError,
        outcome: Outcome<P>,
        explorer: Explorer<'_>,
        budget: &Budget,
        certificate: fn(P) -> Option<Certificate>,
    ) -> Result<Status, Bug> {
        if let Some(reached) = explorer.reached {
            recheck(self.system, &reached.net, error, &reached.trace)?;
            return Ok(Status::Violated(*reached));
        }

        let (mut unresolved, unexcluded) = match outcome {
            Outcome::Proved { invariants, evidence } => {
                let Some(certificate) = certificate(evidence) else {
                    return Ok(Status::Proved(Proved { invariants, ..Proved::default() }));
                };
                match self.certify(error, certificate, budget)? {
                    Ok(proved) => return Ok(Status::Proved(proved)),
                    Err(stop) => (Unresolved { tried: invariants, ..Unresolved::because(stop) }, None),
                }
            }
            Outcome::Unsettled => (Unresolved::because(not_proved()), None),
            Outcome::Unsupported(what) => {
                let why = Unknown::new(Reason::Unsupported, format!("not supported: {what}"));
                (Unresolved::because(why), None)
            }
            Outcome::Stopped { reason, potential_counterexample, tried } => {
                (Unresolved { tried, ..unfinished(reason) }, potential_counterexample)
            }
            Outcome::PotentialCounterexample { tree, marking, kinds } => {
                (Unresolved { tried: kinds, ..Unresolved::because(not_proved()) }, Some((tree, marking)))
            }
        };

        // A potential counterexample is dropped if there is no time to validate it.
        if let Some((tree, marking)) = unexcluded
            && let Ok(validated) = explorer.potential_counterexample(tree, &marking)
        {
            let message =
                format!("the engine's potential counterexample to `{}` is not an error state", error.name);
            unresolved.potential_counterexample = Some(validated.ok_or(Bug::new(message))?);
        }
        Ok(Status::Unknown(unresolved))
    }
}

fn unfinished(reason: Unfinished) -> Unresolved {
    let (what, subformula) = match reason {
        Unfinished::Stopped(stop) => return Unresolved::because(stop),
        Unfinished::Mona { what, at } => (what, at),
    };
    let why = match what {
        MonaFailure::Time => Stop::Time.into(),
        MonaFailure::Memory => Stop::Memory.into(),
        MonaFailure::Interrupted => Stop::Interrupted.into(),
        _ => Unknown::new(Reason::EngineFailed, format!("MONA failed: {what}")),
    };
    Unresolved { subformula, ..Unresolved::because(why) }
}
