//! Searches single instances beyond the reach of the search in order of size: those with two or three components of
//! each type, the smallest that the assumptions allow, and those in which a prover could not exclude a violation.

use itertools::Itertools;
use paramcheck_rewriting_model::tree::RewritingTree;

use crate::Status;
use crate::instances::encoded::Finder;
use crate::methods::Method;
use crate::problem::Problem;
use crate::task::Ending;

/// The number of instances that share an allowance, at least. Each may need three engines.
const LEAST_SHARES: usize = 3;

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    Box::new(move |task, turn| {
        let mut trees = problem.telling_instances(task);
        trees.extend(task.suspects.iter().filter(|tree| !task.is_cleared(tree)).cloned());
        let trees = trees.into_iter().unique().sorted_by_key(RewritingTree::size).collect_vec();
        if trees.is_empty() || problem.lacks_start() {
            return Err(Ending::Postponed);
        }

        let states = turn.states.min(problem.tuning.sweep_states()) / trees.len().max(LEAST_SHARES);
        for tree in trees {
            match problem.search_instance(&tree, problem.query(task), states, turn.budget)? {
                Status::Violated(found) if found.finder != Finder::BreadthFirst => return Ok(found.into()),
                Status::Violated(found) => return Ok(problem.shortened(task, found, turn.budget)?.into()),
                Status::Proved(()) => task.cleared.push(tree),
                Status::Unknown(()) => {}
            }
        }
        Err(Ending::Paused)
    })
}
