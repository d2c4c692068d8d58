//! Other verifiers as engines for instances. They decide safety properties, one instance at a time.

use paramcheck_dispatch::Finding;
use paramcheck_dispatch::concrete::{relevant_scope, to_result};
use paramcheck_dispatch::verifiers::Verifier;
use paramcheck_interface::{Bug, CheckResult, Checker, Decided, Failure, Options, PropertyId};
use paramcheck_text::limits::Budget;

use super::model::RewritingModel;
use super::properties::Goal;
use super::search::{Wanted, search_limits};
use super::vacuity::Vacuity;
use crate::verdict::Status;

/// An engine for programs, applied to a model.
pub(super) struct Engine<'a> {
    pub(super) model: &'a RewritingModel,
    pub(super) options: Options<'a>,
    pub(super) verifier: Verifier<'a>,
}

impl Checker for Engine<'_> {
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        properties.iter().map(|&id| self.run_verifier(id, budget)).collect()
    }
}

impl Engine<'_> {
    /// Runs the verifier on each instance that has an initial state, and stops at the first one without a proof.
    fn run_verifier(&self, id: PropertyId, budget: &Budget) -> Result<Decided, Failure> {
        let model = self.model;
        let selected = self.model.selection(budget)?;
        let (property, goal) = model.get(id)?;
        let conclude = |finding| {
            let scope = relevant_scope(model.scope(), property);
            Ok(to_result(finding, property, scope, budget, |_| {
                Err(Bug::new("a counterexample has no instance"))
            }))
        };
        let Goal::Safety(violation) = goal else {
            return conclude(Finding::unsupported(
                "only the engine `explicit` can check this kind of property",
            ));
        };
        let mut instances = selected.all(&model.core.system, model.signature([goal]));
        let mut proof = None;
        let mut vacuity = Vacuity::default();
        while let Some(next) = instances.next(budget).transpose() {
            let unfolded = match next {
                Ok(unfolded) => unfolded,
                Err(limit) => return conclude(Finding::unknown(limit)),
            };
            let encoded = match model.encode(&unfolded, &search_limits(&self.options, &unfolded, budget))? {
                Ok(encoded) => encoded,
                Err(limit) => return conclude(Finding::unknown(limit)),
            };
            vacuity.record(model, &encoded);
            if !encoded.has_initial_state() {
                continue;
            }
            let finding = encoded.run_verifier(&self.verifier, Wanted { property, violation }, budget);
            if let Ok(Status::Violated(mut result)) = finding.status {
                model.announce_violation(property, budget);
                result.remarks.extend(finding.remarks);
                result.details.extend(finding.details);
                return Ok(Ok(CheckResult { transcript: finding.transcript, ..result }));
            } else if !finding.is_proved() {
                return conclude(finding);
            }
            proof = Some(finding);
        }
        let proof = proof.ok_or_else(|| model.no_initial_state(&selected.components(&model.core.system)))?;
        conclude(Finding { warning: vacuity.warning(model), ..proof })
    }
}
