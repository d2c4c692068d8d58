//! Runs the other provers on the model without its conditions on instances and initial states, so that a condition that
//! a proof does not need cannot cost that proof.

use std::sync::Arc;

use paramcheck_rewriting_certificate::relaxation::Relaxation;

use super::JointMethod;
use crate::schedule::Scheduler;
use crate::task::{Ending, Proof, require};
use crate::views::{Problem, RelaxedView};

/// The provers that work on the theory, followed by those that work on an expansion.
const METHODS: [&str; 6] = ["clauses", "ranking", "equations", "mona", "sets", "recurrent-sets"];

/// The number of the former.
const ON_THEORY: usize = 3;

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let mut schedulers = Vec::new();
    Box::new(move |tasks, due, turn| {
        require(!problem.tuning.has_conjectures && !problem.relaxations().is_empty())?;

        let mut attempts = vec![Err(Ending::Postponed); due.len()];
        for (number, RelaxedView { relaxation, problem: relaxed }) in problem.relaxations().iter().enumerate()
        {
            // If the model has small instances, its own proof is more likely.
            if *relaxation != Relaxation::LargeNumbers && !turn.is_last()
                || attempts.iter().all(Result::is_ok)
            {
                break;
            }
            if number == schedulers.len() {
                schedulers.push(Scheduler::new(relaxed, &[]));
            }

            // The explanation of a proof about an expansion refers to the model's own rules.
            let has_same_rules =
                Arc::ptr_eq(&relaxed.subject.protocol.architecture, &problem.subject.protocol.architecture);
            let methods = if has_same_rules { &METHODS } else { &METHODS[..ON_THEORY] };
            let scheduler = &mut schedulers[number];
            scheduler.mirror(tasks);
            scheduler.advance(methods, turn.round, turn.budget)?;

            for (attempt, &position) in attempts.iter_mut().zip(due) {
                match scheduler.transfer("relaxed", &mut tasks[position]) {
                    Ok(proof) if attempt.is_err() => *attempt = Ok(Proof::Relaxed(*relaxation, proof).into()),
                    Err(bug @ Ending::Bug(_)) => return Err(bug),
                    Err(Ending::Paused) if attempt.is_err() => *attempt = Err(Ending::Paused),
                    Ok(_) | Err(_) => {}
                }
            }
        }
        Ok(attempts)
    })
}
