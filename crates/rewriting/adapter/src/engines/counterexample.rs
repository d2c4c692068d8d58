//! The result for a counterexample, whichever engine has found it.
//!
//! For a lasso in which a client starves, the analysis finds out why its cycle is fair, the verdict replays it, and the
//! report words remarks such as `Client#1 starves after step 2`. If the budget is exhausted, only remarks are lost.

use paramcheck_base::limits::Budget;
use paramcheck_interface::{Bug, CheckResult, Property};
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_search::encoded::{Run, Violated};
use paramcheck_rewriting_search::temporal::Refutation;

use crate::analysis::lasso::{self, Ends};
use crate::model::RewritingModel;
use crate::report;
use crate::verdict::violation;

/// The result for a violated property.
pub(crate) struct Refuted {
    pub(crate) result: CheckResult,
    /// Whether a remark traces the counterexample to `unfair`, or to a missing `each`.
    pub(crate) blames_declaration: bool,
}

/// Converts a counterexample that has been rechecked to the result for a property.
pub(crate) fn result(
    model: &RewritingModel,
    property: &Property,
    goal: &Goal,
    Violated { net, representation, run, finder }: Violated,
    budget: &Budget,
) -> Result<Refuted, Bug> {
    // The search has laid out this instance before, and a counterexample must not be lost.
    let instance =
        &model.subject().represented(&net, Some(representation), &Budget::unlimited()).map_err(Bug::new)?;
    let mut refuted = match (run, goal) {
        (Run::Lasso(refutation), Goal::Temporal(temporal)) => {
            of_lasso(model, property, temporal, instance, refutation, budget)?
        }
        (Run::Steps(steps), Goal::Safety(violation)) => {
            let result = violation::of_steps(model, property, violation, instance, steps, budget)?;
            Refuted { result, blames_declaration: false }
        }
        _ => unreachable!("the run fits the kind of the property"),
    };

    if refuted.result.trace().is_some() {
        refuted.result.remarks.extend(report::counterexample::minimality(goal, finder));
    }
    Ok(refuted)
}

fn of_lasso(
    model: &RewritingModel,
    property: &Property,
    temporal: &Temporal,
    instance: &Instance<'_>,
    mut refutation: Refutation,
    budget: &Budget,
) -> Result<Refuted, Bug> {
    let facts = lasso::examine(model, temporal, instance, &mut refutation, budget);
    let remarks = report::counterexample::on_lasso(instance, temporal, &refutation, &facts);
    let blames_declaration = facts.blames_declaration();

    let ends = Ends::of(&refutation);
    let mut result =
        violation::of_lasso(model, property, temporal, instance, refutation, facts.bindings, budget)?;
    result.remarks = remarks;

    let stuck = result.trace().and_then(|trace| trace.stuck.as_ref());
    let outlook = lasso::outlook(temporal, instance, &ends, stuck, budget);
    report::counterexample::add_outlook(instance, &outlook, &mut result);
    Ok(Refuted { result, blames_declaration })
}
