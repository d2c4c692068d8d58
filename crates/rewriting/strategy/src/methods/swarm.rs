//! Searches instances that are drawn at random, beyond the reach of the search in order of size.
//!
//! [`runs`] takes random runs, whose sizes follow the constants of the model. They find the bugs that need a full pool or a long
//! wait. [`searches`] explores small instances exhaustively, for lassos.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_rules::bounds::Population;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::random::family::Family;
use paramcheck_rewriting_search::random::swarm::Swarm;

use crate::facts::{Draft, Fact, Facts};
use crate::methods::JointMethod;
use crate::task::Target;
use crate::tuning::swarm::{DRAWS_PER_TYPE, MAX_DRAWS, RUN_PARTS, SEARCH_PARTS, UNLIMITED_TURN};
use crate::turn::{Attempt, Ending, Turn};
use crate::views::Problem;
use crate::work::{SAMPLES, charge, metered};

/// Starts the random runs. Each serves all open properties.
pub(crate) fn runs<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let mut swarm = None;
    Box::new(move |due, draft, turn| {
        let work = allowance(problem, draft, turn)?;
        let swarm = swarm.get_or_insert_with(|| Swarm::new(problem.subject, problem.tuning.seed));
        let swarm = swarm.as_mut().ok_or(Ending::Exhausted)?;

        let mut attempts = vec![Err(ending(problem, turn)); due.len()];
        turn.budget.bounded(work, |budget| {
            while attempts.iter().any(Result::is_err) && budget.with_work(budget.work.left()).check().is_ok()
            {
                if swarm.has_enough_runs() && !problem.tuning.uses_all_time {
                    for attempt in attempts.iter_mut().filter(|attempt| attempt.is_err()) {
                        *attempt = Err(Ending::Exhausted);
                    }
                    break;
                }
                take_run(problem, swarm, due, draft, &mut attempts, work / RUN_PARTS, budget);
            }
        });
        Ok(attempts)
    })
}

/// Takes one run with up to this `work`, and records its results in the `attempts` for the properties that are `due`.
fn take_run(
    problem: &Problem<'_>,
    swarm: &mut Swarm<'_>,
    due: &[Target<'_>],
    draft: &mut Draft<'_>,
    attempts: &mut [Attempt],
    work: u64,
    budget: &Budget,
) {
    let open = attempts.iter().positions(Result::is_err).collect_vec();
    let goals = open.iter().map(|index| due[*index].goal).collect_vec();

    // A run that the end of the turn cut short would be wasted.
    let granted = &budget.meter(work.max(1));
    let trial = metered(granted, SAMPLES, |budget| swarm.run(&goals, None, budget));
    charge(budget, work.max(1) - granted.work.left());
    let Some(trial) = trial else { return };

    if let Some(tree) = trial.faulty {
        draft.observations().faulty.get_or_insert(tree);
    }
    for (index, violated) in open.into_iter().zip_eq(trial.violated) {
        let Target { id, goal, .. } = due[index];
        match violated {
            Some(violated) => attempts[index] = problem.shrunk(id, violated, draft, budget).map(Into::into),
            // Only a run that ends can violate the other properties, so the runs say little about them.
            None if has_bad_prefixes(goal) => draft.add(Fact::RandomRun(id, trial.coverage.clone())),
            None => {}
        }
    }
}

fn has_bad_prefixes(goal: &Goal) -> bool {
    match goal {
        Goal::Safety(_) => true,
        Goal::Temporal(temporal) => temporal.is_possibility(),
    }
}

/// Starts the exhaustive searches. None can be resumed, so each turn draws anew, and gives each instance more work.
pub(crate) fn searches<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let mut family = None;
    Box::new(move |due, draft, turn| {
        let work = allowance(problem, draft, turn)?;
        let family = family.get_or_insert_with(|| Family::new(problem.subject));
        let family = family.as_ref().ok_or(Ending::Exhausted)?;

        // The instances in which a prover could not exclude a violation come first.
        let suspects = due.iter().flat_map(|target| draft.task(target.id).suspects.iter().cloned());
        let suspects = suspects.sorted_by_key(RewritingTree::size).collect_vec();
        let random = &mut Random::new(Random::new(problem.tuning.seed).number() ^ turn.round as u64);
        let drawn = (0..MAX_DRAWS).filter_map(|draw| small_instance(family, draw, random));

        let mut attempts = vec![Err(ending(problem, turn)); due.len()];
        turn.budget.bounded(work, |budget| {
            for tree in suspects.into_iter().chain(drawn).unique() {
                if attempts.iter().all(Result::is_ok) || budget.with_work(budget.work.left()).check().is_err()
                {
                    break;
                }
                budget.bounded(work / SEARCH_PARTS, |budget| {
                    search(problem, &tree, due, draft, &mut attempts, budget)
                })?;
            }
            Ok(attempts)
        })
    })
}

/// Draws the least instance with a few more components. The later the `draw`, the more it has.
fn small_instance(family: &Family<'_>, draw: usize, random: &mut Random) -> Option<RewritingTree> {
    let mut counts = family.least_counts.clone();
    for _ in 0..draw.div_ceil(DRAWS_PER_TYPE * family.growing.len().max(1)) {
        if let Some(&ty) = random.choose(&family.growing) {
            counts[ty] += 1;
        }
    }
    let components = family.components(&counts, random);

    // Every other instance leaves room above the constants that the model stores or adds.
    let system = family.subject.architecture();
    let mut bounds = system.default_bounds(Population::Of(&components));
    if draw % 2 == 1 {
        let factor = 1 << random.below(3);
        for (bound, bounded) in bounds.iter_mut().zip_eq(&system.bounded) {
            let room = ((bounded.scale + 1) * factor).min(bounded.max_searched);
            *bound = room.max(bounded.reach).max(*bound);
        }
    }
    family.with_bounds(components, &bounds)
}

/// Searches the instance of `tree`, and records its results in the `attempts` for the properties that are `due`.
fn search(
    problem: &Problem<'_>,
    tree: &RewritingTree,
    due: &[Target<'_>],
    draft: &mut Draft<'_>,
    attempts: &mut [Attempt],
    budget: &Budget,
) -> Result<(), Ending> {
    let mut open = attempts.iter().positions(Result::is_err).collect_vec();
    open.retain(|index| !draft.task(due[*index].id).is_cleared(tree));
    if open.is_empty() {
        return Ok(());
    }

    let mut queries = open.iter().map(|index| problem.query(draft.task(due[*index].id))).collect_vec();
    problem.search_tree(tree, &mut queries, problem.tuning.sweep_states(), draft, budget)?;

    for (index, query) in open.into_iter().zip_eq(queries) {
        let id = due[index].id;
        if query.is_open() {
            draft.add(Fact::Cleared(id, tree.clone()));
        } else if let Some(found) = query.result {
            attempts[index] = Ok(problem.shrunk(id, found?, draft, budget)?.into());
        }
    }
    Ok(())
}

/// Returns the work of a turn, unless the method has to wait.
pub(super) fn allowance(problem: &Problem<'_>, known: &Facts<'_>, turn: &Turn<'_>) -> Result<u64, Ending> {
    if problem.awaits_search(known, turn.is_unlimited) {
        return Err(Ending::Postponed);
    }
    Ok(if turn.is_unlimited { UNLIMITED_TURN } else { turn.budget.work.left() })
}

/// Returns the end of a turn without a counterexample. There are always further instances to draw.
pub(super) fn ending(problem: &Problem<'_>, turn: &Turn<'_>) -> Ending {
    if turn.is_last() && !problem.tuning.uses_all_time { Ending::Exhausted } else { Ending::Paused }
}
