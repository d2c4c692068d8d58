//! Visits all reachable states of a model that has finitely many instances. Such a proof has no certificate.

use itertools::Itertools;

use crate::instances::enumeration::Enumeration;
use crate::instances::sizes::largest_size;
use crate::methods::{FULL, JointMethod};
use crate::problem::{Problem, checks_for};
use crate::task::{Decision, Ending, Exhaustive, Proof, require};

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    Box::new(move |tasks, due, turn| {
        let subject = problem.subject;
        require(problem.tuning.is_unrestricted())?;
        let largest = largest_size(subject.architecture()).ok_or(Ending::Declined(None))?;
        assert_eq!(largest, *problem.sizes().end(), "the sizes include every instance");

        let mut queries = due.iter().map(|position| problem.query(&tasks[*position])).collect_vec();
        let signature = subject.signature(queries.iter().map(|query| query.goal));
        let instances = Enumeration::new(subject.architecture(), problem.sizes(), signature);

        // With one thread, the work ends at the same point on every machine.
        let sweep = problem.sweep(if turn.is_last { problem.tuning.threads } else { 1 });
        let allowance = (!turn.is_last).then_some(turn.states.min(sweep.options.state_limit()));
        let seen = &mut problem.seen.borrow_mut();
        let totals = turn.budget.bounded(allowance.map_or(FULL, checks_for), |budget| {
            sweep.pass(instances, allowance, &mut queries, seen, budget)
        })?;

        let mut attempts = Vec::new();
        for query in queries {
            attempts.push(match query.result {
                Some(result) => result.map(Decision::from).map_err(Ending::Bug),
                None if query.is_open() => Ok(Proof::Exhaustive(Exhaustive::new(&query, &totals)).into()),
                None => Err(Ending::Paused),
            });
        }
        Ok(attempts)
    })
}
