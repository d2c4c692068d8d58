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

use self::worker::{Class, Request, Worker};
use super::{JointMethod, Turn};
use crate::task::{Attempt, Ending, Obstacle, SmtGap, Task, require};
use crate::tuning::rounds::SMT_ROUND;
use crate::views::Problem;
use crate::views::arithmetic::computes;
use crate::views::smt_properties;

/// Starts the method. Its first turn of a round checks the properties as they are written, and its second infers lemmas.
pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let mut solver = Solver {
        problem,
        has_tried_places: false,
        checked: BTreeSet::new(),
        paused: None,
        finished: BTreeSet::new(),
        failure: None,
    };
    Box::new(move |tasks, due, turn| solver.take_turn(tasks, due, turn))
}

/// The state of the method between its turns.
struct Solver<'p, 's> {
    problem: &'p Problem<'s>,
    /// Whether Z3 has been asked to prove the place invariants.
    has_tried_places: bool,
    /// The requests that a check as written would only repeat.
    checked: BTreeSet<Request>,
    paused: Option<Search<'s>>,
    /// The searches for lemmas that have ended.
    finished: BTreeSet<Purpose>,
    /// The end of the turn in which the program was missing or has failed. It is not started again.
    failure: Option<Ending>,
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
            inference: Inference::new(subject.protocol, signature, &smt_properties(subject), lemmas),
        }
    }
}

impl<'s> Solver<'_, 's> {
    /// Works on the invariants, and then on the deadlocks, which need them. Returns the results of the `due` tasks.
    fn take_turn(
        &mut self,
        tasks: &mut [Task<'s>],
        due: &[usize],
        turn: &Turn<'_>,
    ) -> Result<Vec<Attempt>, Ending> {
        let problem = self.problem;
        require(!turn.is_continued || problem.arithmetic().is_numeric)?;
        require(problem.tuning.is_unrestricted() && !problem.subject.protocol.numbers.are_approximated())?;
        let ready =
            due.iter().copied().filter(|position| is_ready(problem, &tasks[*position], turn)).collect_vec();

        // Before that, the other provers may still prove an invariant that computes nothing.
        let serves_all = due.iter().any(|position| tasks[*position].is_last_resort_due(turn.round));

        let mut worker = Worker::new(problem, tasks, &ready, turn.budget);
        let mut ended = self.failure.clone().map_or(Ok(()), Err);
        for class in [Class::Invariants, Class::Deadlocks] {
            if ended.is_err() || !worker.has_open_task() {
                break;
            }
            ended = if turn.is_continued {
                self.infer(&mut worker, class, serves_all)
            } else {
                self.check_as_written(&mut worker, class)
            };
        }
        drop(worker);

        if let Err(Ending::Declined(Some(Obstacle::Smt(SmtGap::NotInstalled | SmtGap::Failed(_))))) = ended {
            self.failure = ended.clone().err();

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

    /// Checks the properties as they are written, given the place invariants. It does so again only if a further invariant has
    /// been proved or refuted.
    fn check_as_written(&mut self, worker: &mut Worker<'_, 's>, class: Class) -> Result<(), Ending> {
        let request = worker.request(class);
        if request.wanted.is_empty() || self.checked.contains(&request) {
            return Ok(());
        }

        if !self.has_tried_places {
            worker.prove_place_invariants()?;
            self.has_tried_places = true;
        }
        worker.check(&request)?;
        self.checked.insert(worker.request(class));
        Ok(())
    }

    /// Infers lemmas for the properties that are not inductive, and proves them together. It can pause after each lemma. Unless
    /// it `serves_all`, it serves only the properties that compute.
    fn infer(&mut self, worker: &mut Worker<'_, 's>, class: Class, serves_all: bool) -> Result<(), Ending> {
        let purpose_of = |worker: &Worker<'_, 's>| {
            let request = worker.request(class);
            let mut served = worker.stated(&request);
            served.retain(|property| request.wants(property) && (serves_all || computes(property.goal)));
            Purpose { served: served.iter().map(|property| property.name.to_owned()).collect(), request }
        };
        let purpose = purpose_of(worker);
        if purpose.served.is_empty() || self.finished.contains(&purpose) {
            return Ok(());
        }

        let search = self.paused.get_or_insert_with(|| Search::new(self.problem, purpose.clone()));
        if search.purpose != purpose {
            search.inference.restart();
            search.purpose = purpose;
        }
        worker.infer(
            &mut search.inference,
            &search.purpose.request,
            &search.purpose.served,
            &self.checked,
        )?;

        self.paused = None;
        self.finished.insert(purpose_of(worker));
        Ok(())
    }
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
    match problem.solved.borrow().results.get(&task.id) {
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
