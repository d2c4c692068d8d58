//! Runs the direct engine on a liveness property of a system without variables, and checks its proofs.

use paramcheck_base::limits::{Budget, Phase};
use paramcheck_interface::Bug;
use paramcheck_rewriting_automata::direct::live::{self as engine, LivenessOutcome, RecurrentSet};
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_automata::tuning::fairness_levels::MAX_EFFORT_BELOW;
use paramcheck_rewriting_certificate::check::live::{LivenessClaim, check_claim};
use paramcheck_rewriting_successors::nets::system::search::reachable;

use crate::recheck::accepted;

/// Tries to prove `claim`, with less effort unless its fairness level `is_last`. The checker has accepted the proof.
/// The search ends early at a recurrent set of fair runs that `is_real`.
///
/// # Errors
/// The certificate fails its recheck.
pub fn prove_claim(
    claim: &LivenessClaim<'_>,
    is_last: bool,
    invariants: &InvariantChoice,
    is_real: &mut dyn FnMut(&RecurrentSet) -> bool,
    budget: &Budget,
) -> Result<LivenessOutcome, Bug> {
    let LivenessClaim { system, name, text, violation, granted: fairness } = *claim;
    let problem = engine::Problem {
        system,
        name,
        text,
        violation,
        fairness,
        invariants,
        reachable: |net, max_states, budget, each| reachable(net, max_states, budget, each),
        effort: if is_last { u64::MAX } else { MAX_EFFORT_BELOW },
        budget,
    };
    let outcome = engine::decide(&problem, is_real);

    let LivenessOutcome::Proved(certificate) = &outcome else { return Ok(outcome) };
    budget.progress.enter(Phase::Certifying);
    Ok(match accepted(name, check_claim(claim, certificate, &budget.with_work(u64::MAX)))? {
        Ok(()) => outcome,
        Err(stop) => LivenessOutcome::Open { recurrent_set: None, stopped: Some(stop) },
    })
}
