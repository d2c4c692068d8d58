//! Other verifiers as engines for instances. They decide one instance at a time.

use num_bigint::BigUint;
use paramcheck_base::limits::Budget;
use paramcheck_checker::concrete::{relevant_scope, to_result};
use paramcheck_checker::verdict::programs::{bounded, run};
use paramcheck_checker::verifiers::Verifier;
use paramcheck_checker::{Declined, Finding, Integers, Proof, Request, commands};
use paramcheck_interface::{Bug, CheckResult, CheckedBy, Decided, Failure, Options, PropertyId};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_search::encoded::{Violated, Wanted, search_limits};
use paramcheck_rewriting_search::ground::Ground;
use paramcheck_rewriting_search::random::shrink::with_fewer_steps;
use paramcheck_rewriting_search::safety::not_built;
use paramcheck_rewriting_search::starts::Starts;
use paramcheck_rewriting_strategy::Status;
use paramcheck_rewriting_unfolding::net::Net;

use super::bounded::tasks;
use super::counterexample;
use crate::further::unrecorded;
use crate::model::RewritingModel;
use crate::model::initial::vacuous_instance;
use crate::verdict::conclusion::{Coverage, Provisional, Support};
use crate::verdict::engine::{Engine, Event, Events, Purpose};

/// An engine for programs, applied to a model.
pub(crate) struct Foreign<'a> {
    pub(crate) model: &'a RewritingModel,
    pub(crate) options: Options<'a>,
    pub(crate) verifier: Verifier<'a>,
}

impl Engine for Foreign<'_> {
    fn decide(
        &self,
        properties: &[PropertyId],
        _: Purpose,
        budget: &Budget,
        send: Events<'_>,
    ) -> Result<(), Failure> {
        for &id in properties {
            let mut starts = Starts::default();
            let result = self.run_verifier(id, &mut starts, budget)?.map(|result| {
                let mut support = Support::new(self.model, &starts, Coverage::All);
                support.has_method_with_by = is_by_verifier(&result);
                Provisional::new(result, support)
            });
            send(Event::Result(id, result));
        }
        Ok(())
    }
}

impl Foreign<'_> {
    /// Runs the verifier on each instance that has an initial state, and stops at the first one without a proof.
    fn run_verifier(&self, id: PropertyId, starts: &mut Starts, budget: &Budget) -> Result<Decided, Failure> {
        let model = self.model;
        let selected = self.model.selection(budget)?;
        let (property, goal) = model.get(id)?;
        let describe = |finding| {
            let mut scope = relevant_scope(model.scope(), property);
            scope.max_steps = self.options.max_steps;
            if let Goal::Temporal(temporal) = goal {
                model.state_fairness(temporal, &mut scope);
            }
            // A proof is not a verdict yet, so it must not be recorded.
            Ok(to_result(finding, property, scope, &unrecorded(budget), |_| {
                Err(Bug::new("a counterexample has no instance"))
            }))
        };
        // The default strategy leaves cycles to explicit search, since a program has to remember a second state.
        if matches!(goal, Goal::Temporal(_)) && self.options.max_work.is_some() {
            return describe(Finding::unsupported(
                "this engine checks temporal properties only if it is selected",
            ));
        }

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
            let finding = match goal {
                Goal::Safety(violation) if self.options.max_steps.is_none() => encoded.run_verifier(
                    &self.verifier,
                    &model.core.source.name,
                    Wanted { property, violation },
                    budget,
                ),
                _ => self.by_commands(&unfolded, &property.name, goal, budget).or_else(Declined::finding)?,
            };
            let finding = finding.map(|found| {
                // The finding has its own remark if a shorter counterexample may exist.
                let shorter = Violated {
                    finder: found.finder,
                    ..with_fewer_steps(model.subject(), goal, found, budget)
                };
                Ok(counterexample::result(model, property, goal, shorter, budget)?.result)
            });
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
        describe(Finding {
            warning: vacuous_instance(model, starts),
            ..bounded(proof, self.options.max_steps)
        })
    }

    /// Decides a property that needs an automaton or a bound, one obligation at a time.
    fn by_commands(
        &self,
        net: &Net,
        name: &str,
        goal: &Goal,
        budget: &Budget,
    ) -> Result<Finding<Violated>, Declined> {
        let model = self.model;
        let instance = &model.subject().instance(net, budget).map_err(not_built)?;
        let ground = &Ground::new(instance, tasks(model, instance, goal)?.into_iter().collect(), budget)
            .map_err(not_built)?;
        let mut proof = self.verifier.proved();
        for id in ground.tasks.indices() {
            let request = Request {
                property: Some(id),
                name,
                integers: Integers::Bounded,
                max_steps: self.options.max_steps,
                faults: paramcheck_checker::Faults::Separate,
            };
            let finding = run(
                &self.verifier,
                &model.core.source.name,
                &commands::program(Box::new(ground), request, budget)?,
                budget,
            );
            if !finding.is_proved() {
                return Ok(finding);
            }
            proof = joined(proof, finding);
        }
        Ok(proof)
    }
}

/// Whether `result` is the proof of an external verifier, whose method is only its name, as in `by Spin`.
fn is_by_verifier(result: &CheckResult) -> bool {
    matches!(&result.status, paramcheck_interface::Status::Proved { proof } if proof.checked_by == CheckedBy::OtherVerifier)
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
