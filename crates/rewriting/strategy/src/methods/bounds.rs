//! Searches the smallest instances with bounds far above those that the search in order of size reaches.
//!
//! The bounds start at twice the constants of the model. They double while they hide a step, until an instance has too many
//! states. A few random runs come first, since they need no more work for a long timeout than its length.
//!
//! A higher bound also admits higher values of a parameter, and with them higher initial values. So the last search has
//! only the least values.

use std::collections::VecDeque;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::Reason;
use paramcheck_rewriting_protocol::model::{Pinned, Protocol};
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_rules::bounds::Population;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;

use crate::Status;
use crate::instances::encoded::{Finder, Violated};
use crate::instances::sizes::{least_instance, telling_instances};
use crate::instances::sweep::Query;
use crate::methods::{Method, Turn};
use crate::subject::Subject;
use crate::task::{Attempt, Ending, Task, require};
use crate::tuning::bounds::{LARGE_CONSTANT, RAISED_PARTS, RANDOM_STATES, VALUES_PER_UNIT};
use crate::tuning::probes::FIRST_ROUND;
use crate::views::{Probe, Problem, Storage, USUAL_COUNT};

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    let mut jobs = None;
    Box::new(move |task, turn| {
        let system = problem.subject.architecture();
        require(
            system.bounded.iter().any(|bounded| bounded.is_numeric()) && !problem.tuning.has_conjectures,
        )?;
        if !is_due(system, task, turn) {
            return Err(Ending::Postponed);
        }
        resume(problem, task, jobs.get_or_insert_with(|| first_jobs(problem, task)), turn.budget)
    })
}

/// The search of one instance by one engine.
struct Job {
    tree: RewritingTree,
    probe: Probe,
    /// The number of states with half these bounds.
    earlier_states: Option<usize>,
}

/// Whether the searches are worth delaying the provers.
fn is_due(system: &System, task: &Task<'_>, turn: &Turn<'_>) -> bool {
    let constants = system.bounded.iter().map(|bounded| bounded.scale.max(bounded.reach));
    let starts = system.start_bounds(Population::Size(USUAL_COUNT));
    let has_large_constant = constants.chain(starts).any(|constant| constant >= LARGE_CONSTANT);
    match task.goal {
        Goal::Safety(_) => has_large_constant || turn.is_last(),
        Goal::Temporal(_) => has_large_constant && turn.round >= FIRST_ROUND,
    }
}

fn first_jobs(problem: &Problem<'_>, task: &Task<'_>) -> VecDeque<Job> {
    let system = problem.subject.architecture();
    let bounds = doubled(system, system.beyond_constants(system.bounds_from(USUAL_COUNT)));
    let small = telling_instances(problem.subject.protocol, USUAL_COUNT);
    let far =
        bounds.iter().zip_eq(&system.bounded).map(|(bound, bounded)| bounded.reach.max(*bound)).collect_vec();
    let pairs = small.iter().cartesian_product([&bounds, &far]);
    let trees = pairs
        .map(|(tree, bounds)| system.with_initial_values(&system.rebounded(tree, bounds)))
        .unique()
        .collect_vec();

    let random = matches!(task.goal, Goal::Safety(_)).then_some(Probe::RandomRuns);
    let mut jobs = VecDeque::new();
    for probe in random.into_iter().chain([Probe::Exhaustive]) {
        jobs.extend(trees.iter().map(|tree| Job { tree: tree.clone(), probe, earlier_states: None }));
    }
    jobs
}

/// Doubles the bounds of the types of numbers, as far as their limits allow. A bound that is already beyond the large
/// constants is squared instead, because its numbers are not components.
fn doubled(system: &System, mut bounds: Vec<usize>) -> Vec<usize> {
    for (bound, bounded) in bounds.iter_mut().zip_eq(&system.bounded) {
        *bound = if bounded.reach > 0 && *bound >= bounded.reach {
            bound.saturating_mul(*bound).min(bounded.max_bound)
        } else {
            bounded.max_searched.clamp(*bound, 2 * *bound)
        };
    }
    bounds
}

fn resume(problem: &Problem<'_>, task: &mut Task<'_>, jobs: &mut VecDeque<Job>, budget: &Budget) -> Attempt {
    // A job that runs out of work stays, and starts again in the next turn.
    while let Some(job) = jobs.front() {
        budget.spend((job.tree.size() / VALUES_PER_UNIT) as u64)?;
        match run(problem, task, job, budget)? {
            Outcome::Violated(found) => return Ok(problem.shortened(task, *found, budget)?.into()),
            Outcome::Raised(next) => jobs.push_back(next),
            Outcome::Finished => budget.check()?,
        }
        jobs.pop_front();
    }
    search_least_parameters(problem, task, budget)
}

/// Searches the least instance with the least values of the parameters, if some initial value depends on them.
fn search_least_parameters(problem: &Problem<'_>, task: &Task<'_>, budget: &Budget) -> Attempt {
    let protocol = problem.subject.protocol;
    if !protocol.value_sorts.computed_starts.values().any(|value| protocol.reads_free_parameter(value)) {
        return Err(Ending::Exhausted);
    }
    let tree = with_room_for_sum(protocol, &least_instance(protocol).ok_or(Ending::Exhausted)?);

    let pinned = protocol.with_pinned(Pinned::All);
    let storage = Storage::default();
    let least = Problem::new(Subject { protocol: &pinned, ..problem.subject }, problem.tuning, &storage);
    let states = problem.tuning.sweep_states();
    let searched = least.search_instance(&tree, least.query(task), states, Probe::Exhaustive, budget)?;
    let Status::Violated(found) = searched else {
        budget.check()?;
        return Err(Ending::Exhausted);
    };

    // Other values of the parameters may have a shorter counterexample.
    Ok(Violated { finder: Finder::Heuristic, ..found }.into())
}

/// Raises the bounds of `tree`, which include its initial values, so that one variable can collect all computed ones.
fn with_room_for_sum(protocol: &Protocol, tree: &RewritingTree) -> RewritingTree {
    let system = &protocol.architecture;
    let mut bounds = system.bounds(tree);
    for (bound, bounded) in bounds.iter_mut().zip_eq(&system.bounded) {
        let values = protocol.value_sorts.computed_starts.values();
        let count = values.filter(|value| value.ty.component() == Some(bounded.ty)).count();
        *bound = bound.saturating_mul(count).min(bounded.max_searched).max(*bound);
    }
    system.rebounded(tree, &bounds)
}

/// The result of a [`Job`].
enum Outcome {
    Violated(Box<Violated>),
    /// The same components are worth a search with larger bounds.
    Raised(Job),
    /// Larger bounds would not help, or the work has run out.
    Finished,
}

fn run(problem: &Problem<'_>, task: &mut Task<'_>, job: &Job, budget: &Budget) -> Result<Outcome, Ending> {
    let mut query = problem.query(task);
    if job.probe == Probe::RandomRuns {
        return Ok(match problem.search_instance(&job.tree, query, RANDOM_STATES, job.probe, budget)? {
            Status::Violated(found) => Outcome::Violated(found.into()),
            Status::Proved(()) | Status::Unknown(()) => Outcome::Finished,
        });
    }

    let parts = if job.earlier_states.is_some() { RAISED_PARTS } else { 1 };
    problem.search_tree(&job.tree, &mut query, problem.tuning.sweep_states() / parts, budget)?;
    match (query.result, query.gap) {
        (Some(found), _) => return Ok(Outcome::Violated(found?.into())),
        (None, None) => task.cleared.push(job.tree.clone()),
        (None, Some(gap)) if gap.why.reason == Reason::Inconclusive => {}
        (None, Some(_)) => return Ok(Outcome::Finished),
    }

    // As long as each doubling adds states, a search for a hidden step would be wasted.
    let system = problem.subject.architecture();
    let tree = system.rebounded(&job.tree, &doubled(system, system.bounds(&job.tree)));
    let states = Some(query.tally.states);
    let is_stable = states == job.earlier_states && query.tally.states > 0;
    if tree == job.tree || is_stable && !may_hide_step(problem, task, &job.tree, budget)? {
        return Ok(Outcome::Finished);
    }
    Ok(Outcome::Raised(Job { tree, probe: Probe::Exhaustive, earlier_states: states }))
}

/// Whether the bounds of `tree` may hide a step in a reachable state.
fn may_hide_step(
    problem: &Problem<'_>,
    task: &Task<'_>,
    tree: &RewritingTree,
    budget: &Budget,
) -> Result<bool, Ending> {
    let Some(open) = problem.subject.protocol.value_sorts.open.clone() else { return Ok(false) };
    let goal = Goal::Safety(Violation::Condition(open));
    let mut query = Query::new(task.property, &goal);
    problem.search_tree(tree, &mut query, usize::MAX, budget)?;
    Ok(!query.is_open())
}
