//! Lets every invariant serve every prover, whether or not it is selected, and whichever method has proved it.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_protocol::property::Goal;

use super::JointMethod;
use crate::schedule::Scheduler;
use crate::task::{Ending, Proof, require};
use crate::tuning::rounds::{LEMMAS_LAG, LEMMAS_ROUND};
use crate::views::Problem;

/// Runs the provers of safety as if all invariants were selected. A property that needs none does not wait for that.
pub(super) fn unselected<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let invariants = problem.subject.invariants().into_iter().map(|(id, _)| id).collect_vec();
    let mut scheduler = None;
    Box::new(move |tasks, due, turn| {
        let has_unselected = invariants.iter().any(|id| tasks.iter().all(|task| task.id != *id));
        require(problem.tuning.uses_clauses() && !problem.tuning.has_conjectures && has_unselected)?;

        // A ranking proves the invariants that it needs by itself. But the provers should try them before Z3 does.
        let is_safety = matches!(tasks[due[0]].goal, Goal::Safety(_));
        let is_stuck = match is_safety {
            true => due.iter().all(|position| !tasks[*position].has_paused_prover),
            false => problem.arithmetic().is_numeric && tasks[due[0]].is_last_resort_due(turn.round),
        };
        let lacks_proof =
            |id: &_| tasks.iter().all(|task| task.id != *id) && problem.proved_lemma(*id).is_none();
        let is_awaited =
            invariants.iter().any(|id| lacks_proof(id) && problem.solved.borrow().has_failed_on(*id));
        let round = match turn.round {
            round if is_stuck || is_awaited => round,
            round if is_safety && round >= LEMMAS_ROUND => round - LEMMAS_LAG,
            _ => return Err(Ending::Postponed),
        };

        let scheduler = scheduler.get_or_insert_with(|| Scheduler::new(problem.whole(), &invariants));
        scheduler.mirror(tasks);
        scheduler.advance(&["clauses", "sets"], round, turn.budget)?;
        for task in scheduler.tasks.iter().filter(|task| problem.proved_lemma(task.id).is_none()) {
            problem.establish(task);
        }

        // This is no reason for Z3 to wait, nor for the user to raise a limit.
        let attempts = due.iter().map(|position| match scheduler.transfer("lemmas", &mut tasks[*position]) {
            Ok(proof) => Ok((*proof).into()),
            Err(Ending::Paused) => Err(Ending::Waiting),
            Err(ending) => Err(ending),
        });
        Ok(attempts.collect())
    })
}

/// Runs the provers on a theory that assumes the invariants that Z3 has proved.
pub(super) fn uncertified<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let mut assumed = Vec::new();
    let mut scheduler = None;
    Box::new(move |tasks, due, turn| {
        let mut names = Vec::new();
        let mut errors = Vec::new();
        for (id, error) in problem.subject.invariants() {
            if problem.solved.borrow().has_proved(id) {
                names.push(problem.subject.properties[id.index()].name.clone());
                errors.push(error.clone());
            }
        }
        if names.len() > assumed.len()
            && let Some(restricted) = problem.excluding(errors)
        {
            scheduler = Some(Scheduler::new(restricted, &[]));
            assumed = names;
        }

        let Some(scheduler) = &mut scheduler else { return Err(Ending::Postponed) };
        scheduler.mirror(tasks);
        scheduler.advance(&["clauses", "ranking"], turn.round, turn.budget)?;
        let attempts = due.iter().map(|position| match scheduler.transfer("lemmas", &mut tasks[*position]) {
            Ok(proof) => Ok(Proof::GivenSmt(assumed.clone(), proof).into()),
            Err(Ending::Paused) => Err(Ending::Waiting),
            Err(ending) => Err(ending),
        });
        Ok(attempts.collect())
    })
}
