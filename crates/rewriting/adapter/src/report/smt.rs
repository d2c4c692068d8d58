//! Reports the results of the method `z3`.
//!
//! A proof is named "induction, by Z3", and `--why` prints the inferred lemmas. For a failure, the result shows the
//! open obligation, or says how to install Z3.

use std::collections::BTreeSet;

use paramcheck_base::index::Idx;
use paramcheck_interface::{Advice, CheckResult, CheckedBy, Detail, Proof};
use paramcheck_rewriting_clauses::induction::{Diagnosis, Impasse, Moment};
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, VariableId};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_smt::{self as smt, Gap};
use paramcheck_rewriting_strategy::task::SmtGap;
use paramcheck_rewriting_syntax::vocabulary::Rewriting;
use paramcheck_text::reading::excerpt;

use super::induction;
use super::proofs::NO_INVARIANT;
use crate::analysis::obstacles::ExaminedSmt;
use crate::model::{RewritingModel, words};

/// The advice where no program can be started.
const NO_HOST: &str = "a proof may need Z3, which cannot run here; use the command line, with Z3 installed";

/// The advice for a sum with a condition that Z3 has not handled.
const SEPARATE_SUMMANDS: &str =
    "keep the elements that satisfy the condition in a set of their own, and sum over that";

/// The method of a proof by Z3.
pub(crate) fn proof() -> Proof {
    Proof::new("induction, by Z3", CheckedBy::OtherVerifier)
}

/// Returns the method of a proof that assumes these `lemmas`, which Z3 has proved.
pub(crate) fn given(proof: &Proof, lemmas: &[String]) -> Proof {
    let method = match proof.method.as_str() {
        NO_INVARIANT => format!("no further invariant needed; {} by Z3", quoted(lemmas)),
        method => format!("{method}; {} by Z3", quoted(lemmas)),
    };
    Proof { method, checked_by: CheckedBy::OtherVerifier, ..proof.clone() }
}

pub(super) fn quoted(names: &[String]) -> String {
    words::listed(&Vec::from_iter(names.iter().map(|name| format!("`{name}`"))))
}

/// Explains a proof that assumes the `stated` invariants of the model, some `inferred` formulas, and some `facts` about
/// the architecture.
pub(crate) fn explanation(
    model: &RewritingModel,
    stated: &[String],
    inferred: &[String],
    facts: &[String],
) -> Vec<String> {
    let names = (1..).map(|number| format!("lemma{number}")).filter(|name| model.find(name).is_none());
    let mut lines = Vec::from_iter(names.zip(inferred).map(|(name, formula)| lemma(model, &name, formula)));
    let premises = match (stated.is_empty(), inferred.is_empty()) {
        (true, true) => "as it is written".to_owned(),
        (true, false) => "from these lemmas".to_owned(),
        (false, true) => format!("together with {}", quoted(stated)),
        (false, false) => format!("from these lemmas, together with {}", quoted(stated)),
    };
    lines.push(format!("// Z3 has proved the property {premises}; there is no certificate"));
    if !facts.is_empty() {
        lines.push(
            "// It was given these facts about the architecture, which hold in every instance:".to_owned(),
        );
        lines.extend(facts.iter().map(|fact| format!("//   {fact}")));
    }
    lines
}

/// Returns the declaration of an inferred lemma, or a comment if the model would reject it. Z3 knows only one type of
/// numbers, so a lemma may combine types that the language keeps apart.
fn lemma(model: &RewritingModel, name: &str, formula: &str) -> String {
    let declaration = format!("invariant {name} = {formula};");
    match model.definitions().define(&declaration, None) {
        Ok(_) => declaration,
        Err(_) => format!("// the language cannot express this lemma: {formula}"),
    }
}

/// Adds to `result` why Z3 has not proved it, and what the user can do.
pub(crate) fn add_gap(model: &RewritingModel, examined: &ExaminedSmt<'_>, result: &mut CheckResult) {
    match examined.gap {
        SmtGap::NotInstalled => {
            let text = format!("Z3 may prove this: {}", crate::engines::INSTALL_Z3);
            result.advice.push(Advice { text, command: Vec::new() });
        }
        SmtGap::NoHost => result.advice.push(Advice { text: NO_HOST.to_owned(), command: Vec::new() }),
        SmtGap::NoExport(reason) => {
            result.details.push(Detail::new("z3", format!("Z3 was not tried, because {reason}")))
        }
        SmtGap::Failed(problem) => result.remarks.push(format!("Z3 {problem}, so its results were not used")),
        SmtGap::Open(name, gap) if !gap.is_tried => {
            let obligation = match gap.moment {
                smt::Moment::Start => format!("`{name}` holds initially"),
                smt::Moment::State => format!("the invariants exclude `{name}`"),
                smt::Moment::Step(action) => {
                    format!("`{}` preserves `{name}`", model.protocol.actions[action].name)
                }
            };
            let text = format!("the queries exceed the work limit, so it was not tried whether {obligation}");
            result.details.push(Detail::new("z3", text));
        }
        SmtGap::Open(name, gap) => {
            add_obligation(model, name, gap, examined, result);
            if gap.counterexample.is_none() {
                result.advice.extend(examined.outdated_solver.as_deref().map(upgrade));
            }
        }
    }
}

/// Returns the advice to get a current Z3, after the one of this `version` has given up.
fn upgrade(version: &str) -> Advice {
    let text =
        format!("Z3 {version} is old, and a current version may find the proof: `pip install z3-solver`");
    Advice { text, command: Vec::new() }
}

/// Describes an open obligation of the property `name`.
fn add_obligation(
    model: &RewritingModel,
    name: &str,
    gap: &Gap,
    examined: &ExaminedSmt<'_>,
    result: &mut CheckResult,
) {
    if name != result.property.name {
        result.remarks.push(induction::other_open_property(name));
    }

    let diagnosis = match &examined.counterexample {
        Some(found) => {
            result.details.extend(examined.state.as_ref().map(|state| induction::detail(model, name, state)));
            Diagnosis::NotInductive(found.clone())
        }
        None => {
            let moment = match gap.moment {
                smt::Moment::Start => Moment::Start,
                smt::Moment::State => Moment::Error,
                smt::Moment::Step(action) => Moment::Step(model.protocol.actions[action].name.clone()),
            };
            let impasse =
                Impasse { property: gap.property, moment, arguments: Vec::new(), state: Vec::new() };
            result.remarks.push("Z3 has found no proof".to_owned());
            result.details.push(induction::impasse_detail(name, &impasse));

            if let (Moment::Step(_), Some(detail)) = (&impasse.moment, conditional_sums(model, name)) {
                result.details.push(detail);
                result.advice.push(Advice { text: SEPARATE_SUMMANDS.to_owned(), command: Vec::new() });
            }
            Diagnosis::GaveUp(impasse)
        }
    };
    result.advice.push(Advice { text: induction::advice(&diagnosis).to_owned(), command: Vec::new() });
}

/// Lists the sums whose summands have a computed condition, in the invariants that share a variable with the property `name`.
///
/// The sum axiom relates two sums by the summands in which they differ. It does not say which those are, if one step may change
/// the condition of any of them.
fn conditional_sums(model: &RewritingModel, name: &str) -> Option<Detail> {
    let mut lines = Vec::new();
    let subject = model.subject();
    let own = variables_of(&subject.goals[model.find(name)?.index()]);
    for (property, goal) in subject.properties.iter().zip(subject.goals) {
        if variables_of(goal).is_disjoint(&own) {
            continue;
        }

        let mut found = None;
        for condition in goal.conditions() {
            condition.visit(&mut |part| {
                if found.is_none() && is_conditional_sum(part) {
                    found = Some(part.span);
                }
            });
        }
        if let Some(span) = found {
            lines.push(format!(
                "`{}` in `{}`",
                excerpt(Rewriting, &model.core.source.text, span),
                property.name
            ));
        }
    }
    (!lines.is_empty()).then(|| {
        Detail::new(
            "z3",
            format!("Z3 often fails on a sum with a condition, such as {}", words::listed(&lines)),
        )
    })
}

fn variables_of(goal: &Goal) -> BTreeSet<VariableId> {
    let mut variables = BTreeSet::new();
    for condition in goal.conditions() {
        condition.visit(&mut |part| variables.extend(part.kind.variable()));
    }
    variables
}

fn is_conditional_sum(expression: &Expr) -> bool {
    let ExprKind::Sum(_, summand) = &expression.kind else { return false };

    // A sum over a set tests one flag.
    let mut is_conditional = false;
    summand.visit(&mut |part| {
        if let ExprKind::If(parts) = &part.kind {
            is_conditional |= !matches!(parts[0].kind, ExprKind::Read(_) | ExprKind::Member(_));
        }
    });
    is_conditional && !expression.is_count()
}
