//! The wording that is specific to imported Cubicle files.

use itertools::Itertools;
use paramcheck_interface::{Bug, CheckResult, Failure, Property, Reason, Unknown};
use paramcheck_rewriting_cubicle::import;
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_search::safety::Counterexample;
use paramcheck_text::source::SourceFile;

use super::RewritingModel;

const APPROXIMATION: &str =
    "// Ordered values over-approximate the numbers, so only proofs of safety carry over.\n\n";

/// Prints a Cubicle file that has been loaded before as a rewriting system.
pub(crate) fn translation(source: &SourceFile) -> Result<String, Failure> {
    let imported =
        import(&source.text).map_err(|_| Bug::new("a Cubicle file was accepted, and then rejected"))?;
    let header = if imported.numbers.are_approximated() { APPROXIMATION } else { "" };
    Ok(header.to_owned() + &imported.print())
}

/// Returns the result for a counterexample with ordered values that could not be replayed with numbers.
pub(crate) fn spurious(
    model: &RewritingModel,
    instance: &Instance<'_>,
    property: &Property,
    run: &Counterexample,
) -> CheckResult {
    let unknown =
        Unknown::new(Reason::Inconclusive, "not proved; a counterexample could not be replayed with numbers");
    let steps = run.states().zip(&run.steps).map(|(state, step)| instance.step_name(state, step)).join(", ");
    let moment = if steps.is_empty() { "initially".to_owned() } else { format!("after {steps}") };
    let remark = format!("if only the order of numbers is known, the property can be violated {moment}");
    CheckResult { remarks: vec![remark], ..CheckResult::new(property.clone(), model.scope(), unknown.into()) }
}

/// Returns remarks on each `invariant` that Cubicle assumes, and that `run` violates.
pub(crate) fn broken_invariants(
    model: &RewritingModel,
    interpreter: &Interpreter<'_>,
    run: &Counterexample,
) -> Vec<String> {
    let mut remarks = Vec::new();
    for assumed in &model.assumed {
        let Some(invariant) = model.protocol.properties.iter().find(|safety| safety.name == assumed.name)
        else {
            unreachable!("every invariant is a property")
        };
        let is_violated = |state| interpreter.holds(&invariant.error, state) == Ok(Ok(true));
        let Some(step) = run.states().position(is_violated) else { continue };
        let culprit = if step == 0 { "the initial state".to_owned() } else { format!("step {step}") };
        remarks.push(format!("{culprit} violates `{}`, which Cubicle assumes without proof", invariant.name));
        remarks.push(match (step, &assumed.restriction) {
            (0, Some(restriction)) => format!("to assume it, add this conjunct to `init`: {restriction}"),
            (0, None) => "to assume it, exclude its states in `init`".to_owned(),
            _ => "to assume it, exclude its states in the guard of that transition".to_owned(),
        });
    }
    remarks
}
