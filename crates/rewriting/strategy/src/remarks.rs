//! Brief searches that show how a liveness verdict depends on fairness. They never change it.

use std::collections::BTreeMap;

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_rules::live::{Fairness, Strength};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::fairness::{granted, strongest};
use paramcheck_rewriting_search::sweep::Query;

use crate::Status;
use crate::facts::{Draft, Facts};
use crate::task::Task;
use crate::views::Problem;

/// The allowance of each search, in states.
const STATES: usize = 10_000;

/// The effect on small instances of strengthening the fairness of every action not declared `unfair`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MoreFairness {
    /// With this strength, the instance satisfies the property, and no other counterexample was found.
    MayHelp(Strength),
    /// This instance violates the property even under strong fairness.
    DoesNotHelp(RewritingTree),
}

/// Returns the fairness levels below `strength`, each with an instance that violates the property if one is found.
pub fn weaker_levels(
    problem: &Problem<'_>,
    known: &Facts<'_>,
    task: &Task<'_>,
    strength: Strength,
    budget: &Budget,
) -> BTreeMap<Strength, Option<RewritingTree>> {
    let mut levels = BTreeMap::new();
    for assumption in Query::with_all_levels(problem.subject, task.id).assumptions {
        let level = strongest(&assumption);
        if level >= strength {
            break;
        }

        // A level without a counterexample has none above it.
        let mut violating = task.refuted_levels.get(&level).cloned();
        if violating.is_none() && levels.values().all(Option::is_some) {
            violating = smallest_violation(problem, known, task, assumption, budget);
        }
        levels.insert(level, violating);
    }
    levels
}

/// Checks whether more fairness would help, given that the instance of `tree` violates the property. Returns `None` if
/// there is no stronger level, or if the search is inconclusive.
pub fn more_fairness(
    problem: &Problem<'_>,
    known: &Facts<'_>,
    task: &Task<'_>,
    tree: &RewritingTree,
    budget: &Budget,
) -> Option<MoreFairness> {
    let granted = granted(problem.subject.fairness, &problem.subject.protocol.fairness);
    let mut violating = None;
    for strength in [Strength::Weak, Strength::Strong] {
        let fairness = granted.throughout(strength);
        if strength < strongest(&granted) || fairness == granted {
            continue;
        }

        let assumption = fairness;
        let mut query = problem.query(task);
        query.assumptions = vec![assumption.clone()];
        violating =
            match problem.search_instance(tree, query, 10 * STATES, &mut Draft::new(known), budget).ok()? {
                Status::Violated(_) => Some(tree.clone()),
                Status::Proved(()) if problem.subject.protocol.has_value_sorts() => return None,
                Status::Proved(()) => smallest_violation(problem, known, task, assumption, budget),
                Status::Unknown(()) => return None,
            };
        if violating.is_none() {
            return Some(MoreFairness::MayHelp(strength));
        }
    }
    violating.map(MoreFairness::DoesNotHelp)
}

fn smallest_violation(
    problem: &Problem<'_>,
    known: &Facts<'_>,
    task: &Task<'_>,
    assumption: Fairness,
    budget: &Budget,
) -> Option<RewritingTree> {
    let mut queries = [problem.query(task)];
    queries[0].assumptions = vec![assumption];
    problem
        .search_sizes(problem.unexplored(task), &mut queries, STATES, &mut Draft::new(known), budget)
        .ok()?;
    Some(queries[0].result.take()?.ok()?.net.tree().clone())
}
