//! Runs the direct engine on a liveness property of a system without variables, and checks its proofs.
//!
//! For a case of `local_deadlock`, a brief attempt with all steps comes first, and then one that drops transitions. The marking
//! of each recurrent set that it cannot refute becomes a further sample for the choice of those transitions. If that attempt
//! outlasts a turn, a thorough one with all steps goes first, with limited work, until it has failed once.

use paramcheck_base::limits::{Budget, Phase};
use paramcheck_interface::Bug;
use paramcheck_rewriting_automata::direct::live::{self as engine, LivenessOutcome, RecurrentSet};
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_automata::tuning::fairness_levels::MAX_EFFORT_BELOW;
use paramcheck_rewriting_certificate::check::live::{LivenessClaim, check_claim};
use paramcheck_rewriting_successors::nets::system::search::reachable;

use crate::verdict::accepted;

/// The way in which the engine tries a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Approach {
    /// With limited effort, since another attempt follows.
    Brief,
    /// With limited effort, and without some transitions. The claim must be about `possible`.
    Dropping,
    /// With any effort.
    Thorough,
}

/// Tries to prove `claim`. The checker has accepted the proof.
/// The search ends early at a recurrent set of fair runs that `is_real`.
///
/// # Errors
/// The certificate fails its recheck.
pub fn prove_claim(
    claim: &LivenessClaim<'_>,
    approach: Approach,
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
        effort: if approach == Approach::Thorough { u64::MAX } else { MAX_EFFORT_BELOW },
        budget,
    };
    let decide = if approach == Approach::Dropping { engine::decide_dropping } else { engine::decide };
    let outcome = decide(&problem, is_real);

    let LivenessOutcome::Proved(certificate) = &outcome else { return Ok(outcome) };
    budget.progress.enter(Phase::Certifying);
    Ok(match accepted(name, check_claim(claim, certificate, &budget.with_work(u64::MAX)))? {
        Ok(()) => outcome,
        Err(stop) => LivenessOutcome::Open { recurrent_set: None, stopped: Some(stop) },
    })
}
