//! Searches single instances beyond the reach of the search in order of size: those with two or three components of
//! each type, the smallest that the assumptions allow, and those in which a prover could not exclude a violation.

use itertools::Itertools;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, try_unfold};

use crate::Status;
use crate::instances::encoded::Finder;
use crate::instances::sweep::Query;
use crate::methods::{Method, Turn};
use crate::problem::{IC3, Problem, RANDOM_RUNS, Searched};
use crate::task::{Attempt, Ending, Task};

/// The number of instances that share an allowance, at least. Each may need several engines.
const LEAST_SHARES: usize = 3;

/// Starts the exhaustive searches, which fall back on random runs.
pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    Box::new(move |task, turn| {
        search_each(problem, task, turn, |tree, query, states| {
            problem.search_instance(tree, query, states, &[RANDOM_RUNS], turn.budget)
        })
    })
}

/// Starts IC3 on the instances that remain. On a true property, it takes as long as a hard proof, so its turns are late.
pub(super) fn ic3<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    Box::new(move |task, turn| {
        search_each(problem, task, turn, |tree, query, states| {
            match try_unfold(problem.subject.architecture(), tree, MAX_TRANSITIONS, turn.budget) {
                Ok(net) => problem.fall_back(&net, &query, states, &[IC3], turn.budget),
                Err(_) => Ok(Status::Unknown(())),
            }
        })
    })
}

/// Calls `search` on each instance, with its share of the states.
fn search_each<'s>(
    problem: &Problem<'s>,
    task: &mut Task<'_>,
    turn: &Turn<'_>,
    search: impl Fn(&RewritingTree, Query<'s>, usize) -> Searched,
) -> Attempt {
    let mut trees = problem.telling_instances(task);
    trees.extend(task.suspects.iter().filter(|tree| !task.is_cleared(tree)).cloned());
    let trees = trees.into_iter().unique().sorted_by_key(RewritingTree::size).collect_vec();
    if trees.is_empty() || problem.lacks_start() {
        return Err(Ending::Postponed);
    }

    let states = turn.states.min(problem.tuning.sweep_states()) / trees.len().max(LEAST_SHARES);
    for tree in trees {
        match search(&tree, problem.query(task), states)? {
            Status::Violated(found) if found.finder != Finder::BreadthFirst => return Ok(found.into()),
            Status::Violated(found) => return Ok(problem.shortened(task, found, turn.budget)?.into()),
            Status::Proved(()) => task.cleared.push(tree),
            Status::Unknown(()) => {}
        }
    }
    Err(Ending::Paused)
}
