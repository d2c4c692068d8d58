//! Lets an installed Z3 prove the safety properties by induction: first as they are written, and then with inferred lemmas.
//!
//! Take `invariant total = sum(a in Account: a.balance) == 100`. No other prover computes sums, so [`as_written`] gets it in
//! its first turn. If it is not inductive, that reports a counterexample to induction, and [`with_inference`] looks for lemmas.
//!
//! These proofs have no certificate, so Z3 is otherwise a last resort. For a liveness property, it proves the invariants that
//! a ranking may then assume.

mod program;
mod share;
mod worker;

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_clauses::Outcome;
use paramcheck_rewriting_clauses::induction::Diagnosis;
use paramcheck_rewriting_lemmas::inference::Inference;
use paramcheck_rewriting_protocol::property::Goal;

use self::worker::{Class, Worker};
use super::{JointMethod, is_last_resort_due};
use crate::facts::{Draft, Fact, Request};
use crate::table::parts::{Z3_LAWS, Z3_PATHS};
use crate::task::{Obstacle, SmtGap, Target, Task};
use crate::turn::{Attempt, Ending, Turn, require};
use crate::views::arithmetic::computes;
use crate::views::{Problem, smt_properties};

/// Checks the properties as they are written, given the place invariants. It does so again only if a further invariant has
/// been proved or refuted.
pub(crate) fn as_written<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let mut has_tried_places = false;
    Box::new(move |due, draft, turn| {
        take_turn(problem, due, draft, turn, |worker, class| {
            let request = worker.request(class);
            if request.wanted.is_empty() || worker.draft.solved().checked.contains_key(&request) {
                return Ok(());
            }

            if !has_tried_places {
                worker.prove_place_invariants()?;
                has_tried_places = true;
            }
            worker.check(&request)?;
            let checked = worker.request(class);
            worker.draft.add(Fact::SmtChecked(checked));
            Ok(())
        })
    })
}

/// Infers lemmas for the properties that are not inductive, and proves them together. It can pause after each lemma.
///
/// It first proves the laws over neighbors. Until Z3 is the last resort for some property, it infers lemmas only for the
/// properties that themselves use arithmetic which the other provers lack.
pub(crate) fn with_inference<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let mut inferrer = Inferrer { problem, has_tried_laws: false, paused: None, finished: BTreeSet::new() };
    Box::new(move |due, draft, turn| {
        require(problem.arithmetic().is_numeric)?;

        // Before that, the other provers may still prove an invariant that computes nothing.
        let serves_all = due.iter().any(|target| is_last_resort_due(draft.task(target.id), turn.round));
        turn.budget.bounded(share::unused(problem, draft, turn.round), |budget| {
            let turn = &Turn { budget, ..*turn };
            take_turn(problem, due, draft, turn, |worker, class| inferrer.infer(worker, class, serves_all))
        })
    })
}

/// Does some `work` on the invariants, and then on the deadlocks, which need them. Returns the results of the `due` properties.
fn take_turn<'s>(
    problem: &Problem<'s>,
    due: &[Target<'s>],
    draft: &mut Draft<'s>,
    turn: &Turn<'_>,
    mut work: impl FnMut(&mut Worker<'_, 's>, Class) -> Result<(), Ending>,
) -> Result<Vec<Attempt>, Ending> {
    require(problem.tuning.is_unrestricted() && !problem.subject.protocol.numbers.are_approximated())?;
    let ready = due.iter().filter(|target| is_ready(problem, draft.task(target.id), turn)).collect_vec();

    let mut ended = match draft.solved().unavailable.clone() {
        Some(gap) => Err(Ending::Declined(Some(Obstacle::Smt(gap)))),
        None => Ok(()),
    };
    let names = ready.iter().map(|target| target.property.name.as_str()).collect();
    let mut worker = Worker::new(problem, names, draft, turn.budget);
    for class in [Class::Invariants, Class::Deadlocks] {
        if ended.is_err() || !worker.has_open_task() {
            break;
        }
        ended = work(&mut worker, class);
    }
    drop(worker);

    if let Err(Ending::Declined(Some(Obstacle::Smt(gap @ (SmtGap::NotInstalled | SmtGap::Failed(_)))))) =
        &ended
    {
        draft.add(Fact::SmtUnavailable(gap.clone()));
    }

    let mut attempts = Vec::new();
    for target in due {
        attempts.push(match ready.iter().any(|other| other.id == target.id) {
            true => conclude(target.id, draft, &ended),
            false => Err(Ending::Postponed),
        });
    }
    Ok(attempts)
}

/// The state of inference between its turns.
struct Inferrer<'p, 's> {
    problem: &'p Problem<'s>,
    /// Whether Z3 has been asked to prove the laws of the neighborhoods.
    has_tried_laws: bool,
    paused: Option<Search<'s>>,
    /// The searches for lemmas that have ended.
    finished: BTreeSet<Purpose>,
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

impl<'s> Inferrer<'_, 's> {
    /// Goes on with the search for one class of properties. Unless it `serves_all`, it serves only those that compute.
    fn infer(&mut self, worker: &mut Worker<'_, 's>, class: Class, serves_all: bool) -> Result<(), Ending> {
        let purpose_of = |worker: &Worker<'_, 's>| {
            let request = worker.request(class);
            let mut served = worker.stated(&request);
            served.retain(|property| request.wants(property) && (serves_all || computes(property.goal)));
            Purpose { served: served.iter().map(|property| property.name.to_owned()).collect(), request }
        };
        let purpose = purpose_of(worker);
        let tries_laws = !self.has_tried_laws && !Z3_LAWS.is_skipped(self.problem.tuning);

        // The laws over neighbors are cheap, and beyond the other provers. So no property waits for them.
        let has_links = !self.problem.subject.protocol.architecture.links.is_empty();
        let needs_laws = tries_laws && has_links && !purpose.request.wanted.is_empty();
        // The laws may have taken the whole last turn, and the proof with them is still to come.
        let is_paused = self.paused.as_ref().is_some_and(|search| search.purpose == purpose);
        if (purpose.served.is_empty() && !needs_laws && !is_paused) || self.finished.contains(&purpose) {
            return Ok(());
        }

        let search = match &mut self.paused {
            Some(search) => search,
            none => {
                let subject = self.problem.subject;
                let signature = subject.signature(subject.goals);
                let lemmas = worker.draft.solved().lemmas.clone();
                let mut inference = Inference::new(
                    subject.protocol,
                    worker.table()?,
                    signature,
                    &smt_properties(subject),
                    lemmas,
                );
                inference.has_paths = !Z3_PATHS.is_skipped(self.problem.tuning);
                none.insert(Search { purpose: purpose.clone(), inference })
            }
        };
        if tries_laws {
            worker.prove_local_laws(&mut search.inference)?;
            self.has_tried_laws = true;
        }
        if search.purpose != purpose {
            search.inference.restart();
            search.purpose = purpose;
        }
        worker.infer(&mut search.inference, &search.purpose.request, &search.purpose.served)?;

        self.paused = None;
        self.finished.insert(purpose_of(worker));
        Ok(())
    }
}

/// Whether Z3 should work on a task in this turn.
///
/// A safety property that needs the solver's arithmetic is ready at once, and any other one as a last resort. In a model without
/// arithmetic, Z3 does not even try if the failure of another prover suggests that a lemma is missing.
fn is_ready(problem: &Problem<'_>, task: &Task<'_>, turn: &Turn<'_>) -> bool {
    let arithmetic = problem.arithmetic();
    let is_last_resort = is_last_resort_due(task, turn.round);
    let Goal::Safety(violation) = task.goal else {
        return is_last_resort && arithmetic.is_numeric && !problem.subject.invariants().is_empty();
    };

    let is_deadlock = violation.condition().is_some_and(|error| error.reads_guards());
    let needs_solver =
        arithmetic.is_net || !is_deadlock && (arithmetic.steps_compute || computes(violation.goal()));
    let may_succeed = arithmetic.is_numeric || !task.obstacles.iter().any(is_beyond_induction);
    needs_solver || is_last_resort && may_succeed
}

/// Whether another prover has failed in a way that suggests that the property is not inductive.
fn is_beyond_induction(obstacle: &Obstacle) -> bool {
    match obstacle {
        Obstacle::Clauses(gap) => !matches!(gap.outcome(), Outcome::Unknown(_, Some(Diagnosis::GaveUp(_)))),
        Obstacle::Sets(_, expansion) => expansion.is_none(),
        _ => false,
    }
}

/// Returns the result for a property of a turn that has `ended` in this way.
fn conclude(id: PropertyId, draft: &mut Draft<'_>, ended: &Result<(), Ending>) -> Attempt {
    match draft.solved().results.get(&id).cloned() {
        Some(Ok(proof)) => return Ok(proof.into()),
        Some(Err(gap)) => {
            if let SmtGap::Open(_, open) = &gap
                && let Some(found) = &open.counterexample
            {
                draft.add(Fact::Suspect(id, found.tree.clone()));
            }
            draft.note(id, Obstacle::Smt(gap));
        }
        None => {}
    }

    let task = draft.task(id);
    let is_diagnosed = matches!(task.smt_gap(), Some(SmtGap::Open(_, gap)) if gap.counterexample.is_some());
    match ended {
        Ok(()) => Err(Ending::Waiting),
        Err(Ending::Declined(_)) if matches!(task.goal, Goal::Temporal(_)) => Err(Ending::Declined(None)),
        // A later failure, as near a time limit, must not replace the counterexample to induction.
        Err(Ending::Declined(_)) if is_diagnosed => Err(Ending::Declined(None)),
        Err(ending) => Err(ending.clone()),
    }
}
