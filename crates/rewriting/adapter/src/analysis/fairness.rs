//! Finds out how a liveness proof depends on fairness.
//!
//! A ranking may prove `served` under strong fairness. A brief search then tries weak fairness and none, so that the
//! result can say which of them has a counterexample.

use std::collections::BTreeMap;

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_rules::live::Strength;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_strategy::facts::Facts;
use paramcheck_rewriting_strategy::remarks;
use paramcheck_rewriting_strategy::task::{Proof, RecurrenceProof, Task};
use paramcheck_rewriting_strategy::views::Problem;

/// Whether `goal` is a liveness property whose verdict depends on the fairness.
pub(crate) fn matters(goal: &Goal) -> bool {
    matches!(goal, Goal::Temporal(temporal) if temporal.goal().is_some_and(|goal| !goal.is_possibility()))
}

/// The levels of fairness below that of a proof, each with an instance that violates the property if one was found.
pub(crate) type WeakerLevels = BTreeMap<Strength, Option<RewritingTree>>;

/// Returns the fairness that `proof` assumes, if it is about a `goal` for which that matters.
pub(crate) fn assumed(goal: &Goal, proof: &Proof) -> Option<Strength> {
    match proof {
        Proof::Recurrence(RecurrenceProof { strength, .. }) | Proof::Ranking { strength, .. }
            if matters(goal) =>
        {
            Some(*strength)
        }
        _ => None,
    }
}

/// Searches for counterexamples under less fairness than the `proof` of `task` assumes.
pub(crate) fn weaker_levels(
    problem: &Problem<'_>,
    known: &Facts<'_>,
    task: &Task<'_>,
    proof: &Proof,
    budget: &Budget,
) -> WeakerLevels {
    match assumed(task.goal, proof.innermost()) {
        Some(strength) => remarks::weaker_levels(problem, known, task, strength, budget),
        None => WeakerLevels::new(),
    }
}
