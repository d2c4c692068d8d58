//! Lets an installed Z3 prove the safety properties by induction: first as they are written, and then with inferred lemmas.
//!
//! Its proofs have no certificate, so it is a last resort. Only arithmetic that the other provers lack, such as the
//! place invariants of a net, is worth an earlier turn. For a liveness property, it proves the invariants that a ranking may
//! then assume.

mod program;
mod worker;

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_rewriting_clauses::Outcome;
use paramcheck_rewriting_clauses::induction::Diagnosis;
use paramcheck_rewriting_lemmas::inference::Inference;
use paramcheck_rewriting_protocol::property::{Goal, Temporal};

use self::worker::{Class, Worker};
use super::{JointMethod, Turn};
use crate::task::{Attempt, Ending, Obstacle, SmtGap, Task, require};
use crate::tuning::rounds::SMT_ROUND;
use crate::views::Problem;
use crate::views::arithmetic::computes;
use crate::views::solved::Request;

/// Checks the properties as they are written, given the place invariants. It runs again only if a further invariant has been
/// proved or refuted.
pub(super) fn as_written<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    Box::new(move |tasks, due, turn| {
        take_turn(problem, tasks, due, turn, |worker, class| {
            let request = worker.request(class);
            if request.wanted.is_empty() || problem.solved.borrow().checked.contains(&request) {
                return Ok(());
            }

            worker.prove_place_invariants()?;
            worker.check(&request)?;
            let repetition = worker.request(class);
            problem.solved.borrow_mut().checked.insert(repetition);
            Ok(())
        })
    })
}

/// Infers lemmas for the properties that are not inductive, and proves them together. It can pause after each lemma.
pub(super) fn inferring<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let mut paused: Option<Search<'s>> = None;
    let mut finished = BTreeSet::new();

    Box::new(move |tasks, due, turn| {
        require(problem.arithmetic().is_numeric)?;

        // Before that, the other provers may still prove an invariant that computes nothing.
        let serves_all = due.iter().any(|position| tasks[*position].is_last_resort_due(turn.round));
        take_turn(problem, tasks, due, turn, |worker, class| {
            let purpose_of = |worker: &Worker<'_, 's>| {
                let request = worker.request(class);
                let mut served = worker.stated(&request);
                served.retain(|property| request.wants(property) && (serves_all || computes(property.goal)));
                Purpose { served: served.iter().map(|property| property.name.to_owned()).collect(), request }
            };
            let purpose = purpose_of(worker);
            if purpose.served.is_empty() || finished.contains(&purpose) {
                return Ok(());
            }

            let search = paused.get_or_insert_with(|| Search::new(problem, purpose.clone()));
            if search.purpose != purpose {
                search.inference.restart();
                search.purpose = purpose;
            }
            worker.infer(&mut search.inference, &search.purpose.request, &search.purpose.served)?;

            paused = None;
            finished.insert(purpose_of(worker));
            Ok(())
        })
    })
}

/// The task of one search for lemmas.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Purpose {
    request: Request,
    /// The names of the wanted properties for which lemmas are inferred.
    served: Vec<String>,
}

/// A search for lemmas that has not ended.
struct Search<'s> {
    purpose: Purpose,
    inference: Inference<'s>,
}

impl<'s> Search<'s> {
    fn new(problem: &Problem<'s>, purpose: Purpose) -> Self {
        let subject = problem.subject;
        let signature = subject.signature(subject.goals);
        let lemmas = problem.solved.borrow().lemmas.clone();
        Search {
            purpose,
            inference: Inference::new(subject.protocol, signature, &subject.smt_properties(), lemmas),
        }
    }
}

/// Lets `work` run on the invariants, and then on the deadlocks, which need them. Returns the results of the `due` tasks.
fn take_turn<'s>(
    problem: &Problem<'s>,
    tasks: &mut [Task<'s>],
    due: &[usize],
    turn: &Turn<'_>,
    mut work: impl FnMut(&mut Worker<'_, 's>, Class) -> Result<(), Ending>,
) -> Result<Vec<Attempt>, Ending> {
    require(problem.tuning.is_unrestricted() && !problem.subject.protocol.numbers.are_approximated())?;
    let ready =
        due.iter().copied().filter(|position| is_ready(problem, &tasks[*position], turn)).collect_vec();

    let mut worker = Worker::new(problem, tasks, &ready, turn.budget);
    let mut ended = problem.solved.borrow().failure.clone().map_or(Ok(()), Err);
    for class in [Class::Invariants, Class::Deadlocks] {
        if ended.is_ok() && worker.has_open_task() {
            ended = work(&mut worker, class);
        }
    }
    drop(worker);

    if let Err(Ending::Declined(Some(Obstacle::Smt(SmtGap::NotInstalled | SmtGap::Failed(_))))) = ended {
        problem.solved.borrow_mut().failure = ended.clone().err();

        // The proof of any other property may need the invariants that Z3 would have proved.
        for task in tasks.iter_mut() {
            task.lacks_solver = !matches!(task.goal, Goal::Temporal(Temporal::Ltl(_)));
        }
    }

    let mut attempts = Vec::new();
    for position in due {
        attempts.push(match ready.contains(position) {
            true => conclude(problem, &mut tasks[*position], &ended),
            false => Err(Ending::Postponed),
        });
    }
    Ok(attempts)
}

/// Whether Z3 should work on a task in this turn.
fn is_ready(problem: &Problem<'_>, task: &Task<'_>, turn: &Turn<'_>) -> bool {
    let arithmetic = problem.arithmetic();
    let is_last_resort = task.is_last_resort_due(turn.round);
    let Goal::Safety(violation) = task.goal else {
        return is_last_resort && arithmetic.is_numeric && !problem.subject.invariants().is_empty();
    };

    let is_deadlock = violation.condition().is_some_and(|error| error.reads_guards());
    let needs_solver =
        arithmetic.is_net || !is_deadlock && (arithmetic.steps_compute || computes(violation.goal()));
    let may_succeed = arithmetic.is_numeric || !task.obstacles.iter().any(is_beyond_induction);
    needs_solver && turn.round >= SMT_ROUND || is_last_resort && may_succeed
}

/// Whether another prover has failed in a way that suggests that the property is not inductive.
fn is_beyond_induction(obstacle: &Obstacle) -> bool {
    match obstacle {
        Obstacle::Clauses(found, position) => {
            !matches!(found.outcomes[*position], Outcome::Unknown(_, Some(Diagnosis::GaveUp(_))))
        }
        Obstacle::Sets(_, expansion) => expansion.is_none(),
        _ => false,
    }
}

/// Returns the result for a task of a turn that has `ended` in this way.
fn conclude(problem: &Problem<'_>, task: &mut Task<'_>, ended: &Result<(), Ending>) -> Attempt {
    match problem.solved.borrow().results.get(&task.property.name) {
        Some(Ok(proof)) => return Ok(proof.clone().into()),
        Some(Err(gap)) => {
            if let SmtGap::Open(_, open) = gap {
                task.suspects.extend(open.counterexample.iter().map(|found| found.tree.clone()));
            }
            task.note(Obstacle::Smt(gap.clone()));
        }
        None => {}
    }

    let is_diagnosed = matches!(task.smt_gap(), Some(SmtGap::Open(_, gap)) if gap.counterexample.is_some());
    match ended {
        Ok(()) => Err(Ending::Waiting),
        Err(Ending::Declined(_)) if matches!(task.goal, Goal::Temporal(_)) => Err(Ending::Declined(None)),
        // A later failure, as near a time limit, must not replace the counterexample to induction.
        Err(Ending::Declined(_)) if is_diagnosed => Err(Ending::Declined(None)),
        Err(ending) => Err(ending.clone()),
    }
}
