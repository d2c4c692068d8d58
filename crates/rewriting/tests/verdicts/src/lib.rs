//! Decides error conditions of a trivial expansion, for tests that need the evidence in terms of nets.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::{Bug, Inclusion, Kind, Property, PropertyId, Reason, Unknown};
use paramcheck_rewriting_protocol::model::build::condition;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind};
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_rules::error::{ErrorFormula, NamedError};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_search::encoded::{Finder, Run, Violated};
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_strategy::schedule::solve;
use paramcheck_rewriting_strategy::task::{Decision, Task};
use paramcheck_rewriting_strategy::views::{Problem, Storage};
use paramcheck_rewriting_strategy::{
    InvariantChoice, ReachedError, Status, Trace, Tuning, Unresolved, Vacuous,
};
use paramcheck_rewriting_test_support::{NetModel, small_budget};
use paramcheck_rewriting_translation::expansion::Expansion;
use paramcheck_rewriting_unfolding::unfold::unfold;

/// The result for one error condition.
#[derive(Clone, Debug)]
pub struct Verdict {
    /// The error condition.
    pub error: NamedError,
    /// The verdict with its evidence.
    pub status: Status,
    /// The reason why the proof is vacuous, if it is.
    pub vacuous: Option<Vacuous>,
    /// The size up to which no instance has a counterexample.
    pub explored_size: usize,
    /// Whether the system was translated for the clause engine.
    pub has_tried_clauses: bool,
    /// Whether MONA got a query.
    pub has_run_mona: bool,
}

/// Decides whether any instance of `system` reaches `error`, within the budget of `tuning`.
///
/// # Errors
/// The evidence for a verdict fails its recheck.
pub fn decide(system: &NetModel, error: &NamedError, tuning: &Tuning) -> Result<Verdict, Bug> {
    Ok(decide_all(system, std::slice::from_ref(error), tuning)?.remove(0))
}

/// Like [`decide`], for several error conditions at once. The system's own serve as lemmas.
///
/// # Errors
/// See [`decide`].
pub fn decide_all(system: &NetModel, errors: &[NamedError], tuning: &Tuning) -> Result<Vec<Verdict>, Bug> {
    let mut properties = Vec::new();
    let mut goals = Vec::new();
    for error in errors.iter().chain(system.errors.iter().filter(|error| !errors.contains(error))) {
        properties.push(Property::new(&error.name, Kind::Error, "", Inclusion::Default));
        goals.push(Goal::Safety(Violation::Condition(expression(&error.formula))));
    }
    let subject = Subject {
        ideal_errors: &Default::default(),
        protocol: &system.protocol,
        trivial: Some(&system.expansion),
        properties: &properties,
        goals: &goals,
        fairness: None,
    };

    // The result of an exhaustive search is not an invariant.
    let mut tuning = tuning.clone();
    tuning.skipped.push("search/exhaustive".to_owned());

    let storage = Storage::default();
    let problem = Problem::new(subject, &tuning, &storage);
    let ids = (0..errors.len()).map(PropertyId::new).collect_vec();
    let solved = solve(&problem, &ids, None, &tuning.budget, &mut |_, _| {});
    let known = solved.map_err(|_| Bug::new("a system without variables has a fault"))?;

    let mut verdicts = Vec::new();
    for task in ids.iter().map(|id| known.task(*id)) {
        verdicts.push(Verdict {
            error: errors[task.id.index()].clone(),
            status: status(&problem, system, task)?,
            vacuous: problem.vacuity(task, &tuning.budget),
            explored_size: task.explored.up_to_size,
            has_tried_clauses: problem.translated().is_some(),
            has_run_mona: !task.queries.is_empty(),
        });
    }
    Ok(verdicts)
}

/// Returns the state of a task in terms of `system`.
fn status(problem: &Problem<'_>, system: &System, task: &Task<'_>) -> Result<Status, Bug> {
    match &task.decision {
        Some(Err(bug)) => Err(bug.clone()),
        Some(Ok(Decision::Proved(_))) => {
            let proved = task.invariant().ok_or_else(|| Bug::new("the proof is not an invariant"))?;
            Ok(Status::Proved(proved.clone()))
        }
        Some(Ok(Decision::Violated(violated))) => {
            let reached = firings(problem.subject, system, violated);
            Ok(Status::Violated(reached.ok_or_else(|| Bug::new("the net lacks a run"))?))
        }
        None => {
            let not_proved = || Unresolved::because(Unknown::new(Reason::Inconclusive, "not proved"));
            let mut unresolved = task.unresolved().cloned().unwrap_or_else(not_proved);
            if let Err(stop) = problem.tuning.budget.check() {
                unresolved.why = stop.into();
            }
            Ok(Status::Unknown(unresolved))
        }
    }
}

/// Returns the condition of the protocol for an error condition of its trivial expansion.
fn expression(formula: &ErrorFormula) -> Expr {
    condition(match formula {
        ErrorFormula::Deadlock => ExprKind::Deadlock,
        ErrorFormula::Not(inner) => ExprKind::Not(expression(inner).into()),
        ErrorFormula::And(parts) => ExprKind::And(parts.iter().map(expression).collect()),
        ErrorFormula::Or(parts) => ExprKind::Or(parts.iter().map(expression).collect()),
        atom => ExprKind::Formula(atom.clone()),
    })
}

/// Returns a firing sequence of `system` through the states of a counterexample.
fn firings(subject: Subject<'_>, system: &System, violated: &Violated) -> Option<ReachedError> {
    let Run::Steps(run) = &violated.run else { return None };
    let instance = subject.instance(&violated.net, &Budget::unlimited()).ok()?;
    let markings = run.states().map(|state| instance.marking(state)).collect_vec();

    let mut tree = Expansion::lift(system, violated.net.tree());
    for (component, state) in violated.net.components().iter().zip(&markings[0]) {
        tree.nodes[component.node].initial[component.atom] = *state;
    }
    let net = unfold(system, &tree);

    let mut steps = Vec::new();
    for (from, to) in markings.iter().tuple_windows() {
        steps.push(net.steps(from).find(|step| step.after(from) == *to)?.into_owned());
    }
    let is_shortest = violated.finder == Finder::BreadthFirst;
    Some(ReachedError { tree, net, trace: Trace { steps, markings }, is_shortest })
}

/// The verdict on a property of a random system, or `None` if [`small_budget`] does not suffice.
///
/// `decide` rechecks certificates and replays traces. If that fails, this panics with `context`.
pub fn decide_briefly(
    system: &NetModel,
    error: &NamedError,
    invariants: &InvariantChoice,
    context: &str,
) -> Option<Status> {
    Some(brief_verdict(system, error, invariants, context)?.status)
}

/// Like [`decide_briefly`], but returns the whole verdict.
pub fn brief_verdict(
    system: &NetModel,
    error: &NamedError,
    invariants: &InvariantChoice,
    context: &str,
) -> Option<Verdict> {
    let invariants = invariants.clone();
    let tuning = Tuning { invariants, max_states: 2_000, budget: small_budget(), ..Tuning::default() };
    let verdict = decide(system, error, &tuning).unwrap_or_else(|bug| panic!("{bug:?}: {context}"));
    match &verdict.status {
        Status::Unknown(unknown) if unknown.why == Stop::Work.into() => None,
        _ => Some(verdict),
    }
}
