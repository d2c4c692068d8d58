//! Proofs for all sizes by clause invariants: the results, their explanation, and their proof obligations.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_driver::text::{grouped, plural};
use paramcheck_interface::{Bug, CheckResult, Decided, Detail, Failure, Needs, Output, Property};
use paramcheck_rewriting_certificate::data::document::AnyProof;
use paramcheck_rewriting_clauses::induction::Diagnosis;
use paramcheck_rewriting_clauses::print::{Printer, unused_numbers};
use paramcheck_rewriting_clauses::{Depth, Obstacle, Outcome, Outcomes, smt};
use paramcheck_rewriting_engine::system::ProtocolSystem;
use paramcheck_rewriting_logic::cube::Cube;
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::theory::StepId;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_syntax::vocabulary::Rewriting;
use paramcheck_rewriting_translation::theory::{NoTheory, Translation};
use paramcheck_text::limits::{Budget, Phase};
use paramcheck_text::reading::excerpt;

use super::certificate::{Evidence, by_clauses};
use super::emit::formula;
use super::instance::Instance;
use super::model::RewritingModel;
use super::properties::Goal;
use super::semantics::Reference;
use super::sweep::{Attempt, Sweep, Task, Totals};
use super::{induction, words};
use paramcheck_rewriting_strategy::protocol::clauses::{
    Claim, Searched, StatedLemmas, search, stated_lemmas,
};
use paramcheck_rewriting_strategy::protocol::walk::Walk;
use paramcheck_rewriting_strategy::protocol::{Violation, walk};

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
                let own = paramcheck_rewriting_clauses::Property {
                    source: violation.goal(),
                    goal,
                    is_wanted,
                    is_obligation: false,
                };
                claims.push(Claim { property: own, name: &property.name });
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
        let reason = match reason {
            NoTheory::Stopped(_) => None,
            NoTheory::Count { span: Some(span), problem } => {
                Some(format!("`{}` {problem}", excerpt(Rewriting, &sweep.model.core.source.text, *span)))
            }
            other => Some(other.to_string()),
        };
        let remarks = reason.map(|reason| format!("clauses were not tried, because {reason}"));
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
    let select = |name: &str| match tasks.iter().find(|task| task.property.name == name) {
        Some(task) if task.result.is_some() || matches!(task.attempt, Some(Attempt::Walk(..))) => None,
        task => Some(task.is_some_and(is_new)),
    };
    let (claims, failures) = claims(sweep.model, &mut translation, select);
    let Searched { outcomes: Outcomes { theory, outcomes, enabled, size, samples }, certificates } =
        search(&translation, &claims, Depth::Thorough, budget)?;
    enabled.into_iter().for_each(|action| totals.was_enabled[action] = true);
    let printer = Printer { translation: &translation, theory: &theory };
    let mut numbers = unused_numbers(sweep.model.properties.iter().map(|property| &*property.name));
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
                let count = proof.clauses.len() + proof.lemmas().len();
                let size = Detail::verbose("clauses", grouped(count)).with_value(count);
                let evidence = Evidence {
                    certificate: Some(AnyProof::Clauses(certificate.clone().into())),
                    explanation: preface
                        .map(str::to_owned)
                        .into_iter()
                        .chain(printer.proof(proof, &mut numbers))
                        .chain(stated_lemmas(printer, proof, &claims).as_ref().map(lemma_comment))
                        .collect(),
                    ..Evidence::default()
                };
                let result = sweep.result(task, by_clauses(count).into());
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
                sweep.model.announce_violation(task.property, budget);
                Attempt::Walk(tree.clone(), run.clone())
            }
            (Outcome::Unknown(obstacle, diagnosis), _) => {
                let sampled =
                    format!("{} with up to {}", plural(samples, "state"), plural(size, "component"));
                let mut details = vec![Detail::verbose("samples", sampled)];
                let mut remarks = false_lemmas(&claims, &outcomes);
                match diagnosis {
                    Some(Diagnosis::NotInductive(found)) => {
                        details.extend(induction::detail(
                            sweep.model,
                            &claims[found.property],
                            found,
                            &budget.for_evidence(),
                        ));
                        task.advice = Some(induction::advice(found));
                        if found.property != position {
                            remarks.push(format!(
                                "the proof relies on `{}`, which is not proved",
                                claims[found.property].name
                            ));
                        }
                    }
                    Some(Diagnosis::NoCounterexample(size @ 1..)) => {
                        remarks.push(induction::abstractions(&translation, *size));
                        task.advice = induction::advice_on_counts(&translation);
                    }
                    _ => remarks.push(obstacle_text(printer, obstacle)),
                }
                Attempt::Failed { remarks, details }
            }
        });
    }
    Ok(())
}

/// Names the model's own invariants that a proof uses, as a comment.
pub(super) fn lemma_comment(stated: &StatedLemmas) -> String {
    let listed = words::listed(&stated.names.iter().map(|name| format!("`{name}`")).collect_vec());
    match stated.are_inductive {
        true => format!("// inductive as written: {listed}"),
        false => format!("// together with {listed}"),
    }
}

/// Returns a remark on each violated invariant whose own verdict is not reported.
fn false_lemmas(claims: &[Claim<'_>], outcomes: &[Outcome]) -> Vec<String> {
    let lemmas = claims.iter().zip(outcomes).filter(|(claim, _)| !claim.property.is_wanted);
    let violated = lemmas.filter(|(_, outcome)| matches!(outcome, Outcome::Violated { .. }));
    violated.map(|(claim, _)| format!("`{}` is violated, so it was not assumed", claim.name)).collect()
}

/// Says what has stopped the search for clauses, and what lemma would help.
fn obstacle_text(printer: Printer<'_>, obstacle: &Obstacle) -> String {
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
        Obstacle::Deadlock => {
            "the proof needs to know that some component can move; an invariant with `exists` can say so"
                .to_owned()
        }
        Obstacle::Start => "a clause could not be proved for the initial states of all instances".to_owned(),
        Obstacle::Effort => "the search for clauses reached its limit".to_owned(),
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
        if result.trace().is_some() {
            result
                .remarks
                .push("a random walk found this counterexample, so there may be a smaller one".to_owned());
        }
        Ok(result)
    }))
}

/// Writes the obligations of the proof of one property.
pub(super) fn emit(model: &RewritingModel, property: &Property, budget: &Budget) -> Result<String, Failure> {
    let failure = |reason: &dyn std::fmt::Display| formula::no_clauses(property, reason, budget);
    let mut translation = Translation::new(&model.protocol, budget).map_err(|reason| failure(&reason))?;
    let (claims, _) = claims(model, &mut translation, |name| Some(name == property.name));
    let Outcomes { theory, outcomes, .. } = search(&translation, &claims, Depth::Thorough, budget)?.outcomes;
    match claims.iter().zip(&outcomes).find(|(claim, _)| claim.property.is_wanted) {
        Some((claim, Outcome::Proved(proof))) => Ok(smt::obligations(&theory, &claim.property.goal, proof)),
        _ => Err(failure(&"none was found")),
    }
}
