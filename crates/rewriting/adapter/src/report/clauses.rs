//! The obstacles to a clause invariant.

use itertools::Itertools;
use paramcheck_interface::{CheckResult, Detail};
use paramcheck_rewriting_clauses::induction::Diagnosis;
use paramcheck_rewriting_clauses::print::Printer;
use paramcheck_rewriting_clauses::{Obstacle, Outcome, Refusal};
use paramcheck_rewriting_logic::cube::Cube;
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::theory::StepId;
use paramcheck_rewriting_strategy::task::ClauseGap;
use paramcheck_rewriting_strategy::views::TheoryView;
use paramcheck_rewriting_strategy::views::theory::Claim;
use paramcheck_rewriting_syntax::vocabulary::Rewriting;
use paramcheck_rewriting_translation::theory::{Approximations, MAX_SYMBOLS, NoTheory};
use paramcheck_text::counts::plural;
use paramcheck_text::reading::excerpt;

use super::induction;
use crate::analysis::induction::ExaminedState;
use crate::model::{RewritingModel, sizes, words};

/// Returns the remark that the clause engine was not tried.
pub(crate) fn no_theory(model: &RewritingModel, reason: &NoTheory) -> String {
    format!("clauses were not tried, because {}", reason_text(model, reason))
}

/// Returns the reason as a clause, which quotes the model if possible.
fn reason_text(model: &RewritingModel, reason: &NoTheory) -> String {
    match reason {
        NoTheory::Count { span: Some(span), problem } => {
            format!("`{}` {problem}", excerpt(Rewriting, &model.core.source.text, *span))
        }
        other => other.to_string(),
    }
}

/// Adds to `result` what has stopped the proof of a claim, and what the user can do. `state` is the
/// counterexample to induction, if it has been examined.
pub(crate) fn add_obstacle(
    model: &RewritingModel,
    theory: &TheoryView<'_>,
    gap: &ClauseGap,
    state: Option<&ExaminedState>,
    result: &mut CheckResult,
) {
    let translation = &theory.translation;
    let claims = &theory.select(&gap.wanted).claims;
    let ClauseGap { outcomes: ref found, position, .. } = *gap;
    let Outcome::Unknown(obstacle, _) = gap.outcome() else { unreachable!("the claim is open") };
    let printer = Printer::new(translation, &found.theory);
    let CheckResult { remarks, details, advice, .. } = result;

    let sampled =
        format!("{} with up to {}", plural(found.samples, "state"), plural(found.size, "component"));
    details.push(Detail::verbose("samples", sampled));
    if let Some(Refusal { tree, reason }) = found.refusals.first() {
        let sizes = sizes::of_tree(&translation.theory.architecture, tree);
        remarks.push(format!("no states were sampled with {sizes} or more, because {reason}"));
    }
    remarks.extend(false_lemmas(claims, &found.outcomes));
    remarks.extend(approximations(model, &translation.approximated));
    remarks.extend(translation.omitted().map(|variable| {
        let variable = words::variable(translation.protocol, variable);
        format!("for all sizes, the prover ignores {variable}, whose type has more than {MAX_SYMBOLS} values")
    }));

    match found.best_diagnosis(position) {
        // The prover may be stuck on a fact as plain as `0 + 0 == 0`, and then no lemma helps.
        Some(Diagnosis::GaveUp(_)) if !translation.approximated.is_empty() => {}
        Some(diagnosis) => {
            let explained = induction::explain(model, translation, claims, position, diagnosis, state);
            remarks.extend(explained.remarks);
            details.extend(explained.details);
            advice.push(explained.advice);
        }
        _ => remarks.push(obstacle_text(printer, obstacle)),
    }
}

/// Returns the remark that names the computations whose results the theory does not know, if there are any.
pub(crate) fn approximations(model: &RewritingModel, found: &Approximations) -> Option<String> {
    /// The maximum number of expressions that are quoted.
    const MAX_QUOTED: usize = 3;

    if found.is_empty() {
        return None;
    }

    // A mere operand is listed where it is converted to an integer. The computation that needs it says more.
    let texts = found.spans.iter().map(|span| excerpt(Rewriting, &model.core.source.text, *span)).unique();
    let is_operand = |text: &String| text.chars().all(|it| it.is_alphanumeric() || "_.".contains(it));
    let (operands, computations): (Vec<_>, Vec<_>) = texts.partition(is_operand);
    let mut quoted = computations.iter().map(|text| format!("`{text}`")).collect_vec();
    if quoted.is_empty() {
        quoted.extend(operands.iter().map(|text| format!("the arithmetic on `{text}`")));
    }

    if quoted.len() > MAX_QUOTED {
        let others = plural(quoted.split_off(MAX_QUOTED).len(), "other expression");
        quoted.push(others);
    }
    if found.has_undeclared {
        quoted.push("the arithmetic of a property that is not in the file".to_owned());
    }

    let mut remark = format!("for all sizes, the built-in provers do not compute {}", words::listed(&quoted));
    if let Some(reason) = &found.count {
        remark += &format!("; {}", reason_text(model, reason));
    }
    Some(remark)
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
