//! Other verifiers as engines for instances. They decide safety properties, one instance at a time.

use num_bigint::BigUint;
use paramcheck_base::limits::{Budget, Progress};
use paramcheck_checker::concrete::{relevant_scope, to_result};
use paramcheck_checker::verifiers::Verifier;
use paramcheck_checker::{Finding, Proof};
use paramcheck_interface::{Bug, CheckResult, Decided, Failure, Options, PropertyId};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_strategy::Status;
use paramcheck_rewriting_strategy::instances::encoded::{Wanted, search_limits};
use paramcheck_rewriting_strategy::instances::starts::Starts;

use super::conclusion::{Coverage, Early, Engine, Provisional, Purpose, Support};
use super::model::RewritingModel;
use super::{counterexample, warnings};

/// An engine for programs, applied to a model.
pub(super) struct Foreign<'a> {
    pub(super) model: &'a RewritingModel,
    pub(super) options: Options<'a>,
    pub(super) verifier: Verifier<'a>,
}

impl Engine for Foreign<'_> {
    fn decide(
        &self,
        properties: &[PropertyId],
        _: Purpose,
        budget: &Budget,
        report: &mut dyn FnMut(Early),
    ) -> Result<Vec<Result<Provisional, Bug>>, Failure> {
        let mut results = Vec::new();
        for &id in properties {
            let mut starts = Starts::default();
            let decided = self.run_verifier(id, &mut starts, budget)?;
            let result = decided
                .map(|result| Provisional::new(result, Support::new(self.model, &starts, Coverage::All)));
            if let Ok(provisional) = result.clone() {
                report(Early { id, provisional, may_be_shown: false });
            }
            results.push(result);
        }
        Ok(results)
    }
}

impl Foreign<'_> {
    /// Runs the verifier on each instance that has an initial state, and stops at the first one without a proof.
    fn run_verifier(&self, id: PropertyId, starts: &mut Starts, budget: &Budget) -> Result<Decided, Failure> {
        let model = self.model;
        let selected = self.model.selection(budget)?;
        let (property, goal) = model.get(id)?;
        let describe = |finding| {
            let scope = relevant_scope(model.scope(), property);
            // A proof is not a verdict yet, so it must not be recorded.
            let detached = Budget { progress: Progress::default(), ..budget.clone() };
            Ok(to_result(finding, property, scope, &detached, |_| {
                Err(Bug::new("a counterexample has no instance"))
            }))
        };
        let Goal::Safety(violation) = goal else {
            return describe(Finding::unsupported(
                "only the engine `explicit` can check this kind of property",
            ));
        };
        let mut instances = selected.all(&model.core.system, model.subject().signature([goal]));
        let mut proofs = Vec::new();
        while let Some(next) = instances.next(budget).transpose() {
            let unfolded = match next {
                Ok(unfolded) => unfolded,
                Err(limit) => return describe(Finding::unknown(limit)),
            };
            let encoded = match model
                .subject()
                .encode(&unfolded, &[goal], &search_limits(&self.options, &unfolded, budget))
                .map_err(|invalid| model.failure(invalid))?
            {
                Ok(encoded) => encoded,
                Err(limit) => return describe(Finding::unknown(limit)),
            };
            starts.record(&model.protocol, &encoded);
            if !encoded.has_initial_state() {
                continue;
            }
            let finding = encoded.run_verifier(
                &self.verifier,
                &model.core.source.name,
                Wanted { property, violation },
                budget,
            );
            let finding =
                finding.map(|found| Ok(counterexample::result(model, property, goal, found, budget)?.result));
            if let Ok(Status::Violated(mut result)) = finding.status {
                model.subject().announce_violation(property, budget);
                result.remarks.extend(finding.remarks);
                result.details.extend(finding.details);
                return Ok(Ok(CheckResult { transcript: finding.transcript, ..result }));
            } else if !finding.is_proved() {
                return describe(finding);
            }
            proofs.push(finding);
        }

        let proof = proofs.into_iter().reduce(joined);
        let proof = proof.ok_or_else(|| model.no_initial_state(&selected.components(&model.core.system)))?;
        describe(Finding { warning: warnings::vacuous_instance(model, starts), ..proof })
    }
}

/// Combines the proofs for two sets of instances, so that the evidence describes all of them.
fn joined<V>(first: Finding<V>, second: Finding<V>) -> Finding<V> {
    let (Ok(Status::Proved(earlier)), Ok(Status::Proved(later))) = (first.status, second.status) else {
        unreachable!("both findings are proofs")
    };
    let proof = match (earlier, later) {
        (
            Proof::Diagram { states, is_rechecked },
            Proof::Diagram { states: more, is_rechecked: is_later_rechecked },
        ) => {
            let [Ok(states), Ok(more)] = [states, more].map(|digits| digits.parse::<BigUint>()) else {
                unreachable!("states are counted in decimal")
            };
            Proof::Diagram {
                states: (states + more).to_string(),
                is_rechecked: is_rechecked && is_later_rechecked,
            }
        }
        (Proof::Clauses(count), Proof::Clauses(more)) => Proof::Clauses(count + more),
        (proof, Proof::NoFailingStep) | (_, proof) => proof,
    };
    Finding {
        status: Ok(Status::Proved(proof)),
        states: first.states + second.states,
        elapsed: first.elapsed + second.elapsed,
        ..second
    }
}
