//! Proofs for all sizes by clause invariants: the results, their explanation, and their proof obligations.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_driver::text::{grouped, plural};
use paramcheck_interface::{Bug, CheckResult, Decided, Detail, Failure, Needs, Output, Property};
use paramcheck_rewriting_clauses::induction::Induction;
use paramcheck_rewriting_clauses::print::Printer;
use paramcheck_rewriting_clauses::{Depth, Obstacle, Outcome, Outcomes, smt};
use paramcheck_rewriting_engine::system::ProtocolSystem;
use paramcheck_rewriting_model::logic::cube::Cube;
use paramcheck_rewriting_model::logic::formula::Formula;
use paramcheck_rewriting_model::logic::theory::StepId;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_rewriting_variables::semantics::Interpreter;
use paramcheck_rewriting_variables::theory::{NoTheory, Translation};
use paramcheck_text::index::Idx;
use paramcheck_text::limits;
use paramcheck_text::limits::{Budget, Phase};

use super::certificate::{Certificate, Evidence, by_clauses, error_text};
use super::emit::formula;
use super::instance::Instance;
use super::model::RewritingModel;
use super::properties::Goal;
use super::semantics::Reference;
use super::sweep::{Attempt, Sweep, Task, Totals};
use super::{induction, words};
use crate::verdict::protocol::clauses::{Claim, Searched, search};
use crate::verdict::protocol::walk::Walk;
use crate::verdict::protocol::{Violation, walk};

pub(super) const SMT: Output = Output {
    name: "smt",
    help: "The proof obligations of a clause invariant, in SMT-LIB",
    extensions: &["smt"],
    needs: Needs::Nothing,
};

/// Translates the safety properties that `select` does not reject. It says whether each is wanted, or only a lemma.
/// Returns the claims, and the wanted properties that have no translation.
fn claims<'a>(
    model: &'a RewritingModel,
    translation: &mut Translation<'_>,
    select: impl Fn(&str) -> Option<bool>,
) -> (Vec<Claim<'a>>, Vec<(&'a str, NoTheory)>) {
    let mut claims = Vec::new();
    let mut failures = Vec::new();
    for (property, goal) in model.properties.iter().zip(&model.goals) {
        let (Goal::Safety(violation), Some(is_wanted)) = (goal, select(&property.name)) else { continue };
        match translation.goal(violation.goal()) {
            Ok(goal) if is_wanted || !goal.is_deadlock && violation.condition().is_some() => {
                let own =
                    paramcheck_rewriting_clauses::Property { source: violation.goal(), goal, is_wanted };
                claims.push(Claim { property: own, name: &property.name, formula: error_text(property) });
            }
            Ok(_) => {}
            Err(reason) => failures.push((property.name.as_str(), reason)),
        }
    }
    (claims, failures)
}

/// Tries to prove the tasks that `is_new`, and records the outcomes in them and in `totals`.
pub(super) fn prove(
    sweep: &Sweep<'_>,
    tasks: &mut [Task<'_>],
    is_new: &dyn Fn(&Task<'_>) -> bool,
    totals: &mut Totals,
    budget: &Budget,
) -> Result<(), Bug> {
    let unsupported = |reason: &NoTheory| {
        let remarks = matches!(reason, NoTheory::Unsupported(_))
            .then(|| format!("clauses were not tried, because {reason}"));
        Some(Attempt::Failed { remarks: remarks.into_iter().collect(), details: Vec::new() })
    };
    budget.progress.enter(Phase::Proving);
    let mut translation = match Translation::new(&sweep.model.protocol, budget) {
        Ok(translation) => translation,
        Err(reason) => {
            tasks.iter_mut().filter(|task| is_new(task)).for_each(|task| task.attempt = unsupported(&reason));
            return Ok(());
        }
    };
    let select = |name: &str| {
        tasks
            .iter()
            .find(|task| task.property.name == name)
            .map_or(Some(false), |task| is_new(task).then_some(true))
    };
    let (claims, failures) = claims(sweep.model, &mut translation, select);
    let Searched { outcomes: Outcomes { theory, outcomes, enabled, size, samples }, certificates } =
        search(&translation, &claims, Depth::Full, budget)?;
    enabled.into_iter().for_each(|action| totals.was_enabled[action] = true);
    totals.has_initial_state |= samples > 0;
    let printer = Printer { translation: &translation, theory: &theory };
    let mut numbers = 1..;
    let preface = sweep
        .model
        .dialect
        .is_imported
        .then_some("// in terms of the model that `paramcheck emit --as rws` writes");
    for task in tasks.iter_mut().filter(|task| is_new(task)) {
        let Some(position) = claims.iter().position(|claim| claim.name == task.property.name) else {
            task.attempt = failures
                .iter()
                .find(|(name, _)| *name == task.property.name)
                .and_then(|(_, reason)| unsupported(reason));
            continue;
        };
        let failed = |remark: String, details| Attempt::Failed { remarks: vec![remark], details };
        task.attempt = Some(match (&outcomes[position], &certificates[position]) {
            (Outcome::Proved(proof), Some(Ok(certificate))) => {
                let size =
                    Detail::verbose("clauses", grouped(proof.clauses.len())).with_value(proof.clauses.len());
                let evidence = Evidence {
                    certificate: Some(Certificate::Clauses(certificate.clone())),
                    explanation: preface
                        .map(str::to_owned)
                        .into_iter()
                        .chain(printer.proof(proof, &mut numbers))
                        .collect(),
                    ..Evidence::default()
                };
                let result = sweep.result(task, by_clauses(proof.clauses.len()).into());
                Attempt::Proved(Box::new(CheckResult {
                    details: vec![size],
                    evidence: Some(Arc::new(evidence)),
                    ..result
                }))
            }
            (Outcome::Proved(_), _) => {
                failed("a clause invariant was found, but a limit stopped its check".to_owned(), Vec::new())
            }
            (Outcome::Violated { tree, run }, _) => {
                budget.progress.record(&task.property.name, limits::Outcome::Violated);
                Attempt::Walk(tree.clone(), run.clone())
            }
            (Outcome::Unknown(obstacle, induction), _) => {
                let sampled =
                    format!("{} with up to {}", plural(samples, "state"), plural(size, "component"));
                if let Some(Induction::Counterexample(counterexample)) = induction {
                    task.induction = Some(induction::picture(printer, counterexample));
                }
                let details = induction.iter().map(|induction| describe(printer, induction, &claims));
                failed(
                    obstacle_text(printer, obstacle, &claims[position].property.goal.condition),
                    details
                        .chain(induction::disabled_steps(printer, obstacle))
                        .chain([Detail::verbose("samples", sampled)])
                        .collect(),
                )
            }
        });
    }
    Ok(())
}

/// Says what has stopped the search for clauses, and what lemma would help.
fn obstacle_text(printer: Printer<'_>, obstacle: &Obstacle, error: &Formula) -> String {
    let is_existential =
        |part: &Formula| matches!(part, Formula::Exists(_, sort, _) if printer.theory.is_component(*sort));
    if error
        .subformulas()
        .any(|part| matches!(part, Formula::Forall(..)) && part.subformulas().any(is_existential))
    {
        return "clauses cannot express a `forall` inside an `exists`; keep that component in a variable, and state \
            the invariant about the variable"
            .to_owned();
    }
    let cube = |cube: &Cube| {
        format!("`{}` for {}", printer.literals(cube, cube.sorts.len()), printer.components(cube))
    };
    let can_be_blocked = |step: &&StepId| {
        printer.theory.steps[**step].guard.subformulas().any(|part| matches!(part, Formula::Forall(..)))
    };
    match obstacle {
        Obstacle::Blocked(steps) if steps.iter().any(|step| can_be_blocked(&step)) => {
            let names = steps
                .iter()
                .filter(can_be_blocked)
                .map(|step| format!("`{}`", printer.theory.steps[*step].name))
                .unique()
                .collect_vec();
            format!(
                "the proof needs to know that some component blocks {}; an invariant with `exists` can say so",
                words::listed(&names)
            )
        }
        Obstacle::Blocked(_) => {
            "the proof needs to know that a certain component exists; an invariant with `exists` can say so"
                .to_owned()
        }
        Obstacle::Width(widest) => {
            format!("the clauses kept growing, up to one that excludes {}", cube(widest))
        }
        Obstacle::Deadlock { .. } => {
            "the proof needs to know that some component can move; an invariant with `exists` can say so"
                .to_owned()
        }
        Obstacle::Start => "a clause could not be proved for the initial states of all instances".to_owned(),
        Obstacle::Effort => "the search for clauses reached its limit".to_owned(),
    }
}

/// Describes why a property is not inductive.
fn describe(printer: Printer<'_>, induction: &Induction, claims: &[Claim<'_>]) -> Detail {
    match induction {
        Induction::Counterexample(counterexample) => induction::detail(printer, counterexample),
        Induction::Relative(others) => {
            let names = others.iter().map(|position| claims[*position].name).collect_vec();
            let quoted = names.iter().map(|name| format!("`{name}`")).collect_vec();
            Detail::new("inductive-given", words::listed(&quoted)).with_value(names)
        }
    }
}

/// Returns the result for a random walk that violates a property, or `None` if a limit prevents its replay.
pub(super) fn violated(
    model: &RewritingModel,
    task: &Task<'_>,
    violation: &Violation,
    tree: RewritingTree,
    run: Walk,
    budget: &Budget,
) -> Option<Decided> {
    let budget = budget.for_evidence();
    let unfolded = Instance::unfold(&model.core.system, tree, &budget).ok()?;
    let instance = model.instance(&unfolded.net, &budget).ok()?;
    let system = ProtocolSystem::without_initial_states(&instance, &budget).ok()?;
    let interpreter = Interpreter::new(&instance, &budget);
    Some(walk::counterexample(&interpreter, &system, run, violation).ok()?.and_then(|run| {
        let mut result = Reference::new(model, interpreter).violated(task.property, violation, run)?;
        result
            .remarks
            .push("a random walk found this counterexample, so there may be a smaller one".to_owned());
        Ok(result)
    }))
}

/// Writes the obligations of the proof of one property.
pub(super) fn emit(model: &RewritingModel, property: &Property, budget: &Budget) -> Result<String, Failure> {
    let failure = |reason: &dyn std::fmt::Display| formula::no_clauses(property, reason, budget);
    let mut translation = Translation::new(&model.protocol, budget).map_err(|reason| failure(&reason))?;
    let (claims, _) = claims(model, &mut translation, |name| Some(name == property.name));
    let Outcomes { theory, outcomes, .. } = search(&translation, &claims, Depth::Full, budget)?.outcomes;
    match claims.iter().zip(&outcomes).find(|(claim, _)| claim.property.is_wanted) {
        Some((claim, Outcome::Proved(proof))) => Ok(smt::obligations(&theory, &claim.property.goal, proof)),
        _ => Err(failure(&"none was found")),
    }
}
