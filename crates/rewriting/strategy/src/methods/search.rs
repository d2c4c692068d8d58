//! Searches the instances in order of size. Each turn resumes at the first size that is not finished.
//!
//! For a liveness property, it also refutes the fairness levels that are too weak. If no instance is left, the property is
//! proved. Such a proof has no certificate, so it is held back until the provers have had another turn.

use std::ops::RangeInclusive;

use itertools::Itertools;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_certificate::premise::every_instance_starts;
use paramcheck_rewriting_search::enumeration::Enumeration;
use paramcheck_rewriting_search::subject::Invalid;
use paramcheck_rewriting_search::sweep::{Query, Totals};

use crate::Explored;
use crate::facts::{Draft, Fact};
use crate::methods::JointMethod;
use crate::task::{Exhaustive, Proof, Target};
use crate::tuning::search::{GLANCE_WORK, LONG_GLANCE_WORK};
use crate::turn::{Attempt, Ending, Turn, require};
use crate::views::Problem;
use crate::work::{INSTANCES, metered};

pub(crate) fn start<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    Box::new(move |open, draft, turn| resume(problem, open, draft, turn))
}

/// Searches the smallest instances briefly, in its first turn. It has no other.
pub(crate) fn glance<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    Box::new(move |open, draft, turn| {
        require(turn.round == 0)?;
        let mut queries = open.iter().map(|target| problem.query(draft.task(target.id))).collect_vec();

        // A proof says nothing about an instance without an initial state, and it is the search that finds such instances.
        let work =
            if every_instance_starts(problem.subject.protocol) { GLANCE_WORK } else { LONG_GLANCE_WORK };
        turn.budget.bounded(work, |budget| {
            problem.search_sizes(problem.sizes(), &mut queries, usize::MAX, draft, budget)?;
            problem.seek_start(draft, turn.budget);

            let mut attempts = Vec::new();
            for (target, query) in open.iter().zip_eq(queries) {
                attempts.push(record(target.id, query, problem.sizes(), draft, &Turn { budget, ..*turn }));
            }
            Ok(attempts)
        })
    })
}

fn resume(
    problem: &Problem<'_>,
    open: &[Target<'_>],
    draft: &mut Draft<'_>,
    turn: &Turn<'_>,
) -> Result<Vec<Attempt>, Ending> {
    let searched = open.iter().map(|target| draft.task(target.id));
    let searched = searched.filter(|task| task.held_back.is_none()).collect_vec();
    let mut queries = searched.iter().map(|task| problem.query(task)).collect_vec();

    // A proof rests on one pass over all instances.
    let (mut first, last) = problem.sizes().into_inner();
    let mut totals = None;
    if problem.is_exhaustible() {
        totals = Some(search_all(problem, &mut queries, draft, turn)?);
    } else {
        first = searched.iter().map(|task| *problem.unexplored(task).start()).fold(last, usize::min);
        problem.search_sizes(first..=last, &mut queries, usize::MAX, draft, turn.budget)?;
    }
    problem.seek_start(draft, turn.budget);

    let mut queries = queries.into_iter();
    let mut attempts = Vec::new();
    for &Target { id, .. } in open {
        if let Some(proof) = &draft.task(id).held_back {
            attempts.push(Ok(Proof::Exhaustive(proof.clone()).into()));
            continue;
        }

        let Some(query) = queries.next() else { unreachable!("each open task has a query") };
        let proof = if query.is_open() {
            totals.as_ref().map(|totals| Exhaustive::new(&query, totals))
        } else {
            None
        };
        let attempt = record(id, query, first..=last, draft, turn);
        attempts.push(match proof {
            None => attempt,
            Some(proof) if turn.is_last() || draft.lacks_start() => Ok(Proof::Exhaustive(proof).into()),
            Some(proof) => {
                draft.add(Fact::HeldBack(id, proof));
                Err(Ending::Waiting)
            }
        });
    }
    Ok(attempts)
}

/// Searches all instances of a model that has finitely many.
fn search_all(
    problem: &Problem<'_>,
    queries: &mut [Query<'_>],
    draft: &mut Draft<'_>,
    turn: &Turn<'_>,
) -> Result<Totals, Invalid> {
    let Problem { subject, tuning, .. } = problem;
    let signature = subject.signature(queries.iter().map(|query| query.goal));
    let instances = Enumeration::new(subject.architecture(), problem.sizes(), signature);

    // Only with one thread does the work end at the same point on every machine.
    let sweep = problem.sweep(if turn.is_unlimited { tuning.threads } else { 1 });
    metered(turn.budget, INSTANCES, |budget| {
        sweep.pass(instances, None, queries, draft.observations(), budget)
    })
}

/// Records how far the search of these `sizes` has come.
fn record(
    id: PropertyId,
    query: Query<'_>,
    sizes: RangeInclusive<usize>,
    draft: &mut Draft<'_>,
    turn: &Turn<'_>,
) -> Attempt {
    for (strength, tree) in query.refuted_levels {
        draft.add(Fact::RefutedLevel(id, strength, tree));
    }
    if let Some(result) = query.result {
        return Ok(result?.into());
    }

    let unfinished = query.gap.as_ref().map_or(sizes.end() + 1, |gap| gap.size);
    let up_to_size = if unfinished > *sizes.start() { unfinished - 1 } else { 0 };
    let has_lacked_work = query.gap.is_some() && turn.budget.work.left() == 0;
    draft.add(Fact::Explored(id, Explored { up_to_size, states: query.tally.states }, query.gap));
    Err(if has_lacked_work { Ending::Paused } else { Ending::Exhausted })
}
