//! Searches the instances in order of size. Each turn resumes at the first size that is not finished.
//!
//! For a liveness property, it also refutes the fairness levels that are too weak. If no instance is left, the property is
//! proved. Such a proof has no certificate, so it is held back until the provers have had another turn.

use std::ops::RangeInclusive;

use itertools::Itertools;
use paramcheck_rewriting_search::enumeration::Enumeration;
use paramcheck_rewriting_search::subject::Invalid;
use paramcheck_rewriting_search::sweep::{Query, Totals};

use crate::methods::{JointMethod, Turn};
use crate::task::{Attempt, Ending, Exhaustive, Proof, Task};
use crate::views::Problem;
use crate::work::{INSTANCES, metered};

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    Box::new(move |tasks, due, turn| resume(problem, tasks, due, turn))
}

fn resume(
    problem: &Problem<'_>,
    tasks: &mut [Task<'_>],
    due: &[usize],
    turn: &Turn<'_>,
) -> Result<Vec<Attempt>, Ending> {
    let open = due.iter().map(|position| &tasks[*position]);
    let open = open.filter(|task| task.held_back.is_none()).collect_vec();
    let mut queries = open.iter().map(|task| problem.query(task)).collect_vec();

    // A proof rests on one pass over all instances.
    let (mut first, last) = problem.sizes().into_inner();
    let mut totals = None;
    if problem.is_exhaustible() {
        totals = Some(search_all(problem, &mut queries, turn)?);
    } else {
        first = open.iter().map(|task| *problem.unexplored(task).start()).fold(last, usize::min);
        problem.search_sizes(first..=last, &mut queries, usize::MAX, turn.budget)?;
    }
    problem.seek_start(turn.budget);

    let mut queries = queries.into_iter();
    let mut attempts = Vec::new();
    for &position in due {
        let task = &mut tasks[position];
        if let Some(proof) = task.held_back.take() {
            attempts.push(Ok(Proof::Exhaustive(proof).into()));
            continue;
        }

        let Some(query) = queries.next() else { unreachable!("each open task has a query") };
        let proof = if query.is_open() {
            totals.as_ref().map(|totals| Exhaustive::new(&query, totals))
        } else {
            None
        };
        let attempt = record(task, query, first..=last, turn);
        attempts.push(match proof {
            None => attempt,
            Some(proof) if turn.is_last() || problem.lacks_start() => Ok(Proof::Exhaustive(proof).into()),
            Some(proof) => {
                task.held_back = Some(proof);
                Err(Ending::Waiting)
            }
        });
    }
    Ok(attempts)
}

/// Searches all instances of a model that has finitely many.
fn search_all(problem: &Problem<'_>, queries: &mut [Query<'_>], turn: &Turn<'_>) -> Result<Totals, Invalid> {
    let Problem { subject, tuning, seen, .. } = problem;
    let signature = subject.signature(queries.iter().map(|query| query.goal));
    let instances = Enumeration::new(subject.architecture(), problem.sizes(), signature);

    // Only with one thread does the work end at the same point on every machine.
    let sweep = problem.sweep(if turn.is_unlimited { tuning.threads } else { 1 });
    metered(turn.budget, INSTANCES, |budget| {
        sweep.pass(instances, None, queries, &mut seen.borrow_mut(), budget)
    })
}

/// Records how far the search of these `sizes` has come.
fn record(task: &mut Task<'_>, query: Query<'_>, sizes: RangeInclusive<usize>, turn: &Turn<'_>) -> Attempt {
    task.refuted_levels.extend(query.refuted_levels);
    if let Some(result) = query.result {
        return Ok(result?.into());
    }

    let unfinished = query.gap.as_ref().map_or(sizes.end() + 1, |gap| gap.size);
    if unfinished > *sizes.start() {
        task.explored.up_to_size = task.explored.up_to_size.max(unfinished - 1);
    }
    task.explored.states += query.tally.states;
    task.gap = query.gap;

    let has_lacked_work = task.gap.is_some() && turn.budget.work.left() == 0;
    Err(if has_lacked_work { Ending::Paused } else { Ending::Exhausted })
}
