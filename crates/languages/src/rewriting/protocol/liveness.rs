//! Proofs of a protocol's liveness properties for all sizes, which go through its product.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_certificate::check::Rejection;
use paramcheck_certificate::check::live::{Claim, check_claim};
use paramcheck_certificate::data::live::LivenessCertificate;
use paramcheck_interface::{Bug, CheckResult, Detail, Property};
use paramcheck_model::live::Fairness;
use paramcheck_protocol::product::{LiveGoal, LiveProduct, NoProduct};
use paramcheck_text::limits::Budget;
use paramcheck_verdict::InvariantChoice;
use paramcheck_verdict::live::{below, granted, level, prove_claim, strongest};

use super::ProtocolModel;
use super::certificate::{Certificate, Evidence};
use super::check::{Attempt, Sweep, Task};
use super::product::size;
use super::temporal::Temporal;
use crate::rewriting::liveness;

/// The work limit of the proof of one property, in budget checks.
const MAX_WORK: u64 = 30_000;

impl Temporal {
    /// Returns the property as the goal of a product, unless it is an LTL property.
    pub(super) fn goal(&self) -> Option<LiveGoal<'_>> {
        match self {
            Temporal::Liveness(live) => Some(LiveGoal::States(&live.form)),
            Temporal::Response(response) => Some(LiveGoal::Response(response)),
            Temporal::Ltl(_) => None,
        }
    }
}

fn claim<'a>(product: &'a LiveProduct, property: &'a Property, granted: &'a Fairness) -> Claim<'a> {
    Claim {
        system: &product.system,
        name: &property.name,
        text: &property.formula,
        violation: &product.violation,
        granted,
    }
}

/// Tries to prove a liveness property with the least fairness, and records the outcome in `task`.
pub(super) fn prove(
    sweep: &Sweep<'_>,
    task: &mut Task<'_>,
    goal: LiveGoal<'_>,
    invariants: &InvariantChoice,
    budget: &Budget,
) -> Result<(), Bug> {
    let (protocol, choice) = (&sweep.model.protocol, sweep.model.core.settings.fairness);
    let product = match LiveProduct::new(protocol, goal, budget) {
        Ok(product) => product,
        Err(NoProduct::Stopped(_)) => return Ok(()),
        Err(reason) => {
            task.fail(Detail::new("liveness", format!("no proof was attempted, because {reason}")));
            return Ok(());
        }
    };
    let omitted = product.omitted.iter().map(|id| format!("`{}`", protocol.variables[*id].name)).join(", ");
    let omitted = (!omitted.is_empty()).then(|| format!("the values of {omitted} were ignored"));
    let (last, is_fair) = (granted(choice, &protocol.fairness), !product.violation.is_exhaustive);
    for assumed in below(choice, &protocol.fairness).iter().filter(|_| is_fair).chain([&last]) {
        let (fairness, budget) = (product.fairness(protocol, assumed), &budget.with_work(MAX_WORK));
        let claim = claim(&product, task.property, &fairness);
        let Some(certificate) = prove_claim(&claim, *assumed == last, invariants, budget)? else { continue };
        let mut result = sweep.result(task, liveness::proof(&certificate).into());
        result.scope.settings.fairness = is_fair.then(|| level(strongest(assumed)));
        let mut details = vec![liveness::size(&certificate), size(&product.system)];
        let mut explanation = vec![
            format!(
                "the variables that can affect the property were multiplied out, which gives {}",
                details[1].text
            ),
            "in no instance can these states repeat in a fair run that violates the property".to_owned(),
            "no run ends in a violation".to_owned(),
        ];
        explanation.splice(1..1, omitted.clone());
        details.extend(omitted.map(|text| Detail::verbose("projection", text)));
        let evidence =
            Evidence { certificate: Some(Certificate::Liveness(certificate)), explanation, induction: None };
        task.attempt = Some(Attempt::Proved(Box::new(CheckResult {
            details,
            evidence: Some(Arc::new(evidence)),
            ..result
        })));
        return Ok(());
    }
    let reason = match product.is_partial {
        true => {
            "the proof rule can use only part of the right side of `~>`; try a condition on one component"
        }
        false => "no invariant found excludes all runs in which the wait never ends",
    };
    task.fail(Detail::new("liveness", reason));
    omitted.into_iter().for_each(|text| task.fail(Detail::new("projection", text)));
    task.fail(size(&product.system));
    Ok(())
}

/// Checks a certificate against a product that is built from the model.
pub(super) fn certify(
    model: &ProtocolModel,
    (property, goal): (&Property, LiveGoal<'_>),
    certificate: &LivenessCertificate,
    budget: &Budget,
) -> Result<Result<(), Rejection>, NoProduct> {
    let product = LiveProduct::new(&model.protocol, goal, budget)?;
    let fairness =
        product.fairness(&model.protocol, &granted(model.core.settings.fairness, &model.protocol.fairness));
    Ok(check_claim(&claim(&product, property, &fairness), certificate, budget))
}
