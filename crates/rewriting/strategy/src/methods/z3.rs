//! Lets an installed Z3 check that the invariants are inductive, as they are written or with inferred lemmas.
//!
//! Its proofs have no certificate, so it is a last resort. Only arithmetic that the other provers lack is worth an
//! earlier turn.

mod program;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_clauses::Outcome as ClauseOutcome;
use paramcheck_rewriting_clauses::induction::Diagnosis;
use paramcheck_rewriting_lemmas::inference::{Failure, Hopeless, Inference, Lemma};
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::model::value_sorts::BUILT_IN_LEMMA;
use paramcheck_rewriting_protocol::model::{Body, Expr, ExprKind, Protocol, Statement};
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_smt::{Export, NoExport, Outcome, Property, SolverFailure};

use self::program::Z3;
use super::{JointMethod, Turn};
use crate::task::{Attempt, Ending, Obstacle, Proof, SmtGap, Task, require};
use crate::tuning::rounds::SMT_ROUND;
use crate::views::Problem;
use crate::views::solved::{Request, Solved};

/// Checks the invariants and `fault`, if they or the steps compute numbers. It infers lemmas only for the invariants that
/// do so themselves.
pub(super) fn for_arithmetic<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let steps_compute = has_part(problem.subject.protocol, is_computed);
    Box::new(move |tasks, due, turn| {
        if turn.round < SMT_ROUND {
            return Err(Ending::Postponed);
        }
        let applies = |task: &Task<'_>| {
            !is_deadlock(task.violation().goal()) && (steps_compute || computes(task.violation().goal()))
        };
        take_turn(problem, tasks, due, turn, &applies, &|property| computes(property.goal))
    })
}

/// Checks all safety properties, and infers lemmas if the model adds numbers. For a liveness property, it proves the
/// invariants that a ranking may then assume.
pub(super) fn for_all<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let protocol = problem.subject.protocol;
    let invariants = problem.subject.invariants();
    let is_numeric = protocol.actions.indices().any(|id| adds(protocol, protocol.ideal_body(id)))
        || has_part(protocol, is_computed)
        || invariants.iter().any(|(_, error)| error.contains(&is_computed));
    Box::new(move |tasks, due, turn| {
        let applies = |task: &Task<'_>| match task.goal {
            Goal::Safety(_) => {
                is_numeric || problem.tuning.skips("clauses") || task.obstacles.iter().any(may_be_inductive)
            }
            Goal::Temporal(_) => is_numeric && !invariants.is_empty(),
        };
        take_turn(problem, tasks, due, turn, &applies, &|_| is_numeric)
    })
}

/// Whether a step stores the result of a computation, other than the length of a sequence.
fn adds(protocol: &Protocol, body: &Body) -> bool {
    let mut adds = false;
    Statement::visit(&body.block, &mut |statement| {
        if let Statement::Assign { place, value: Some(value) } = statement
            && protocol.cells(place.variable).is_none()
            && protocol.length_of(place.variable).is_none()
        {
            adds |= value.contains(&|part| matches!(part.kind, ExprKind::Arithmetic(..)));
        }
    });
    adds
}

fn has_part(protocol: &Protocol, test: fn(&Expr) -> bool) -> bool {
    let mut has_one = false;
    protocol.visit(&mut |part| has_one |= test(part));
    has_one
}

/// Whether no other prover knows the value of a form.
fn is_computed(part: &Expr) -> bool {
    match &part.kind {
        ExprKind::Value(_) | ExprKind::Numbered(_) => true,
        ExprKind::Sum(local, _) => local.ty.component().is_some() && !part.is_count(),
        _ => false,
    }
}

fn computes(goal: SafetyGoal<'_>) -> bool {
    matches!(goal, SafetyGoal::Condition(error) if error.contains(&is_computed))
}

fn is_deadlock(goal: SafetyGoal<'_>) -> bool {
    matches!(goal, SafetyGoal::Condition(error) if error.reads_guards())
}

/// Whether the clause engine has failed without a counterexample to induction.
fn may_be_inductive(obstacle: &Obstacle) -> bool {
    match obstacle {
        Obstacle::NoTheory(_) => true,
        Obstacle::Clauses(found, position) => {
            matches!(found.outcomes[*position], ClauseOutcome::Unknown(_, Some(Diagnosis::GaveUp(_))))
        }
        _ => false,
    }
}

fn declined(gap: SmtGap) -> Ending {
    Ending::Declined(Some(Obstacle::Smt(gap)))
}

impl From<NoExport> for Ending {
    fn from(reason: NoExport) -> Self {
        match reason {
            NoExport::Stopped(stop) => stop.into(),
            NoExport::Unsupported(_) => declined(SmtGap::NoExport(reason)),
        }
    }
}

impl From<SolverFailure> for Ending {
    fn from(failure: SolverFailure) -> Self {
        match failure {
            SolverFailure::Stopped(stop) => stop.into(),
            SolverFailure::Failed(text) => declined(SmtGap::Failed(text)),
        }
    }
}

impl From<Failure> for Ending {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::NoExport(reason) => reason.into(),
            Failure::Solver(failure) => failure.into(),
        }
    }
}

/// Runs Z3 for the due tasks to which it `applies`, unless nothing has changed since its last run. It `infers` lemmas for
/// some properties.
fn take_turn(
    problem: &Problem<'_>,
    tasks: &mut [Task<'_>],
    due: &[usize],
    turn: &Turn<'_>,
    applies: &dyn Fn(&Task<'_>) -> bool,
    infers: &dyn Fn(&Property<'_>) -> bool,
) -> Result<Vec<Attempt>, Ending> {
    let is_exact = !problem.subject.protocol.numbers.are_approximated();
    require(
        problem.tuning.is_unrestricted()
            && is_exact
            && (problem.subject.trivial.is_none() || problem.tuning.skips("sets")),
    )?;
    let ready = due.iter().copied().filter(|position| applies(&tasks[*position])).collect_vec();

    // Waiting for another process is no work of ours, and must not make our figures depend on a clock.
    let budget = &turn.budget.with_work(u64::MAX);
    let mut run = Run { problem, tasks, solved: &mut problem.solved.borrow_mut(), budget };
    let ended = run.decide(&ready, infers);
    let results = run.solved.results.clone();

    if let Err(Ending::Declined(Some(Obstacle::Smt(SmtGap::NotInstalled | SmtGap::Failed(_))))) = ended {
        // The proof of any other property may need the invariants that Z3 would have proved.
        for task in tasks.iter_mut() {
            task.lacks_solver = !matches!(task.goal, Goal::Temporal(Temporal::Ltl(_)));
        }
    }

    let mut attempts = Vec::new();
    for position in due {
        let task = &mut tasks[*position];
        attempts.push(match (results.get(&task.property.name), &ended) {
            _ if !ready.contains(position) => Err(Ending::Postponed),
            (Some(Ok(proof)), _) => Ok(proof.clone().into()),
            (_, Err(Ending::Declined(_))) if matches!(task.goal, Goal::Temporal(_)) => {
                Err(Ending::Declined(None))
            }
            (_, Err(ending)) => Err(ending.clone()),
            (Some(Err(gap)), _) => {
                if let SmtGap::Open(_, open) = gap {
                    task.suspects.extend(open.counterexample.iter().map(|found| found.tree.clone()));
                }
                task.note(Obstacle::Smt(gap.clone()));
                Err(Ending::Waiting)
            }
            (None, _) => Err(Ending::Waiting),
        });
    }
    Ok(attempts)
}

/// One turn of the method.
struct Run<'r, 's, 't> {
    problem: &'r Problem<'s>,
    tasks: &'r [Task<'t>],
    solved: &'r mut Solved,
    budget: &'r Budget,
}

impl<'s> Run<'_, 's, '_> {
    /// Works on the tasks at the `ready` positions, and on all invariants. The deadlocks come last, since they need those.
    fn decide(&mut self, ready: &[usize], infers: &dyn Fn(&Property<'_>) -> bool) -> Result<(), Ending> {
        let tasks = self.tasks;
        let names = ready.iter().map(|position| tasks[*position].property.name.as_str()).collect_vec();
        for are_deadlocks in [false, true] {
            if names.iter().all(|name| self.solved.has_proved(name)) {
                break;
            }

            let request = |run: &Self| {
                let mut open = run.candidates();
                let proved =
                    open.iter().filter(|property| property.is_proved && property.is_invariant()).count();
                open.retain(|property| {
                    !property.is_proved
                        && property.name != BUILT_IN_LEMMA
                        && is_deadlock(property.goal) == are_deadlocks
                        && (property.is_invariant() || names.contains(&property.name))
                });
                let wanted = open.iter().map(|property| property.name.to_owned()).collect();
                let inferring = open
                    .iter()
                    .filter(|property| infers(property))
                    .map(|property| property.name.to_owned())
                    .collect();
                (Request { wanted, inferring }, proved)
            };
            let next = request(self);
            if !next.0.wanted.is_empty() && !self.solved.requests.contains(&next) {
                self.prove(&next.0)?;
                let repetition = request(self);
                self.solved.requests.insert(repetition);
            }
        }
        Ok(())
    }

    /// Returns the safety properties that are not known to be violated.
    fn candidates(&self) -> Vec<Property<'s>> {
        let subject = self.problem.subject;
        let certified =
            subject.invariants().into_iter().filter(|(id, _)| self.problem.proved_lemma(*id).is_some());
        let certified = certified.map(|(id, _)| subject.properties[id.index()].name.as_str()).collect_vec();

        let mut candidates = Vec::new();
        for property in subject.smt_properties() {
            let decided =
                self.tasks.iter().find(|task| task.property.name == property.name && task.decision.is_some());
            if decided.is_none_or(Task::is_proved) {
                let is_proved = decided.is_some()
                    || certified.contains(&property.name)
                    || self.solved.has_proved(property.name);
                candidates.push(Property { is_proved, ..property });
            }
        }
        candidates
    }

    /// Records a result for each wanted property.
    fn prove(&mut self, request: &Request) -> Result<(), Ending> {
        let subject = self.problem.subject;
        let is_wanted = |property: &Property<'_>| request.wanted.iter().any(|name| name == property.name);
        let mut stated = self.candidates();
        stated.retain(|it| is_wanted(it) || it.is_invariant() && (it.is_proved || it.name == BUILT_IN_LEMMA));

        // An unsupported model is a better reason than a missing program.
        Export::new(subject.protocol, &[], self.budget)?;
        let solver = &Z3::find(self.problem.tuning, self.budget).map_err(declined)?;
        let mut inference = Inference::new(
            subject.protocol,
            subject.signature(subject.goals),
            &subject.smt_properties(),
            self.solved.lemmas.clone(),
            solver,
            self.budget,
        );
        let hopeless = inference.run(&stated, &request.inferring)?;
        stated.retain(|property| !hopeless.contains_key(property.name));
        for (property, Hopeless { name, gap }) in hopeless {
            self.solved.results.insert(property.to_owned(), Err(SmtGap::Open(name, gap.into())));
        }
        if !stated.iter().any(is_wanted) {
            return Ok(());
        }

        let lemmas = inference.lemmas;
        let has_inferred = lemmas.len() > self.solved.lemmas.len();
        let properties = stated.iter().copied().chain(lemmas.iter().map(Lemma::property)).collect_vec();
        let wanted = stated.iter().positions(is_wanted).collect_vec();
        let outcomes = Export::new(subject.protocol, &properties, self.budget)?.prove(&wanted, solver)?;
        for (position, outcome) in wanted.into_iter().zip_eq(outcomes) {
            let result = match outcome {
                Outcome::Proved(premises) => Ok(self.proof(&premises, &stated, &lemmas)),
                Outcome::Declined(reason) => Err(SmtGap::NoExport(reason)),
                Outcome::Open(gap) => Err(SmtGap::Open(properties[gap.property].name.to_owned(), gap.into())),
            };
            self.solved.results.insert(properties[position].name.to_owned(), result);
        }

        // Lemmas that have not helped would hide the counterexamples to the invariants that the model states.
        let open =
            stated.iter().filter(|property| is_wanted(property) && self.solved.has_failed_on(property.name));
        let wanted = open.map(|property| property.name.to_owned()).collect_vec();
        if has_inferred && !wanted.is_empty() {
            return self.prove(&Request { wanted, inferring: Vec::new() });
        }
        Ok(())
    }

    /// Returns the proof with these `premises`, which are positions in `stated` followed by `lemmas`. They all hold.
    fn proof(&mut self, premises: &[usize], stated: &[Property<'_>], lemmas: &[Lemma]) -> Proof {
        let names =
            premises.iter().filter_map(|position| stated.get(*position)).map(|property| property.name);
        let mut inferred = Vec::new();
        for position in premises.iter().filter_map(|position| position.checked_sub(stated.len())) {
            let lemma = &lemmas[position];
            inferred.push(lemma.text.clone());
            if self.solved.lemmas.iter().all(|known| known.text != lemma.text) {
                self.solved.lemmas.push(lemma.proved());
            }
        }
        Proof::Smt {
            stated: names.filter(|name| *name != BUILT_IN_LEMMA).map(str::to_owned).collect(),
            inferred,
        }
    }
}
