//! Searches the instances in order of size. Each turn resumes at the first size that is not finished.

use std::collections::BTreeMap;

use itertools::Itertools;

use crate::methods::{JointMethod, Method, Turn};
use crate::problem::Problem;
use crate::task::{Attempt, Decision, Ending, Task};

/// Starts one search for all safety properties.
pub(super) fn safety<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    Box::new(move |tasks, due, turn| {
        // A property that holds by the types must not keep the search going after the last counterexample.
        let searched =
            due.iter().copied().filter(|at| !problem.subject.is_typed(tasks[*at].goal)).collect_vec();
        if searched.is_empty() {
            return Err(Ending::Postponed);
        }

        let attempts = resume(problem, tasks, &searched, turn)?;
        let mut attempts: BTreeMap<_, _> = searched.into_iter().zip_eq(attempts).collect();
        Ok(due.iter().map(|position| attempts.remove(position).unwrap_or(Err(Ending::Postponed))).collect())
    })
}

/// Starts the search for a lasso. It also refutes the fairness levels that are too weak.
pub(super) fn liveness<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    Box::new(move |task, turn| resume(problem, std::slice::from_mut(task), &[0], turn)?.remove(0))
}

fn resume(
    problem: &Problem<'_>,
    tasks: &mut [Task<'_>],
    due: &[usize],
    turn: &Turn<'_>,
) -> Result<Vec<Attempt>, Ending> {
    let last = *problem.sizes().end();
    let first =
        due.iter().map(|position| *problem.unexplored(&tasks[*position]).start()).fold(last, usize::min);
    let mut queries = due.iter().map(|position| problem.query(&tasks[*position])).collect_vec();
    problem.search_sizes(first..=last, &mut queries, turn.states, turn.budget)?;
    problem.seek_start(turn.budget);

    let mut attempts = Vec::new();
    for (&position, query) in due.iter().zip_eq(queries) {
        let task = &mut tasks[position];
        task.refuted_levels.extend(query.refuted_levels);
        if let Some(result) = query.result {
            attempts.push(result.map(Decision::from).map_err(Ending::Bug));
            continue;
        }

        let unfinished = query.gap.as_ref().map_or(last + 1, |gap| gap.size);
        if unfinished > first {
            task.explored.up_to_size = task.explored.up_to_size.max(unfinished - 1);
        }
        task.explored.states += query.tally.states;

        let has_more = query.gap.is_some() && turn.states < problem.tuning.sweep_states();
        attempts.push(Err(if has_more { Ending::Paused } else { Ending::Exhausted }));
        task.gap = query.gap;
    }
    Ok(attempts)
}
