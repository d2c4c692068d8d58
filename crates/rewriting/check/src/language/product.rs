//! Proofs for all sizes on the product of a protocol. Its states appear only in certificates and exports.

use std::ops::RangeInclusive;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_driver::text::plural;
use paramcheck_interface::{Bug, CheckResult, Detail, Property, Reason};
use paramcheck_rewriting_certificate::data::document::AnyProof;
use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_rewriting_protocol::model::{Arrow, Domain, ExprKind, Variable};
use paramcheck_rewriting_translation::product::{NoProduct, Product, Variables};
use paramcheck_text::limits::{Budget, Phase};

use super::certificate::Evidence;
use super::instance::{Instance, Selected};
use super::model::RewritingModel;
use super::properties::Goal;
use super::prover::Prover;
use super::sweep::{Attempt, SWEEP_STATES, Sweep, Task};
use super::{safety, words};
use paramcheck_rewriting_strategy::protocol::Violation;
use paramcheck_rewriting_strategy::{Decider, InvariantChoice, Proved, Status, Tuning, proof_by_counting};

/// The work limit of the direct engine for one property, in budget checks.
const MAX_WORK: u64 = 30_000;

/// The numbers of values of a shared integer for which a linear invariant is tried first.
const COUNTER: RangeInclusive<u8> = 6..=InvariantKind::MAX_BOUND;

/// The maximum number of joins for that attempt.
const MAX_COUNTING: u64 = 2_000_000;

/// The invariants of [`Prover::prove_linear`], and its work limit.
const SMALL_LINEAR: InvariantKind = InvariantKind::Linear(3);
const MAX_LINEAR_WORK: u64 = 60_000;

impl Prover<'_> {
    /// Tries to prove a safety property by a sum over a counter, if the model has one that is too large for clauses.
    pub(super) fn count(&self, sweep: &Sweep<'_>, task: &mut Task<'_>, budget: &Budget) -> Result<(), Bug> {
        let values = |variable: &Variable| match variable.ty.domain {
            Domain::Range { low, high } if variable.owner.is_none() => {
                u8::try_from(high.checked_sub(low)?).ok()?.checked_add(1)
            }
            _ => None,
        };
        let bound = sweep
            .model
            .protocol
            .variables
            .iter()
            .filter_map(values)
            .filter(|own| COUNTER.contains(own))
            .max();
        let (Goal::Safety(violation), Some(bound), true) = (task.goal, bound, self.is_bounded) else {
            return Ok(());
        };
        let bounded = budget.with_work(MAX_WORK);
        let Ok(Product { system, .. }) = product_for(sweep.model, task.property, violation, &bounded) else {
            return Ok(());
        };
        if let Some(proved) =
            proof_by_counting(&system, &system.errors.as_slice()[0], bound, MAX_COUNTING, budget)?
        {
            task.attempt = Some(Attempt::Proved(Box::new(proof(sweep, task, &system, proved))));
        }
        Ok(())
    }

    /// Like [`Prover::prove`], but only for a safety property whose product is the model without its variables. Sets of
    /// states are then much faster than clauses.
    pub(super) fn prove_by_control(
        &self,
        sweep: &Sweep<'_>,
        task: &mut Task<'_>,
        budget: &Budget,
    ) -> Result<(), Bug> {
        let protocol = &sweep.model.protocol;
        let is_plain = |arrow: &Arrow| arrow.guard.is_none() && arrow.block.is_none();
        if let Goal::Safety(violation @ Violation::Condition(error)) = task.goal
            && !error.contains(&|part| matches!(part.kind, ExprKind::Read(_) | ExprKind::Quantified(..)))
            && protocol.initial.is_empty()
            && protocol.actions.iter().all(|action| action.arrow.as_ref().is_some_and(is_plain))
            && protocol.port_transitions.iter().all(|transition| is_plain(&transition.arrow))
            && let Ok(Product { system, .. }) = product_for(sweep.model, task.property, violation, budget)
            && let Status::Proved(proved) =
                self.decide(&system, self.tuning.invariants.clone(), MAX_WORK, budget)?
        {
            task.attempt = Some(Attempt::Proved(Box::new(proof(sweep, task, &system, proved))));
        }
        Ok(())
    }

    /// Tries to prove a safety property by linear invariants alone. [`Prover::prove`] tries them last, so its work may
    /// run out before.
    pub(super) fn prove_linear(
        &self,
        sweep: &Sweep<'_>,
        task: &mut Task<'_>,
        budget: &Budget,
    ) -> Result<(), Bug> {
        if self.is_bounded
            && task.may_be_linear
            && let Goal::Safety(violation) = task.goal
            && let Ok(Product { system, .. }) = product_for(sweep.model, task.property, violation, budget)
            && let Status::Proved(proved) =
                self.decide(&system, InvariantChoice::only([SMALL_LINEAR]), MAX_LINEAR_WORK, budget)?
        {
            task.attempt = Some(Attempt::Proved(Box::new(proof(sweep, task, &system, proved))));
        }
        Ok(())
    }

    /// Decides the only error condition of a product. `work` is the default limit.
    fn decide(
        &self,
        product: &System,
        invariants: InvariantChoice,
        work: u64,
        budget: &Budget,
    ) -> Result<Status, Bug> {
        budget.bounded(if self.is_bounded { work } else { u64::MAX }, |budget| {
            let tuning = Tuning { invariants, budget: budget.clone(), ..self.tuning.clone() };
            Ok(Decider::new(product).decide_derived(&product.errors.as_slice()[0], &tuning)?.status)
        })
    }

    /// Tries to decide a property, and records the outcome in `task`.
    pub(super) fn prove(&self, sweep: &Sweep<'_>, task: &mut Task<'_>, budget: &Budget) -> Result<(), Bug> {
        budget.progress.enter(Phase::Proving);
        let violation = match task.goal {
            Goal::Safety(violation) => violation,
            Goal::Marking(_) => unreachable!("a marking belongs to one instance"),
            Goal::Temporal(temporal) => {
                let invariants =
                    InvariantChoice { clauses: self.uses_clauses, ..self.tuning.invariants.clone() };
                return super::liveness::prove(
                    sweep,
                    task,
                    temporal,
                    &Tuning { invariants, ..self.tuning.clone() },
                    budget,
                );
            }
        };
        // After the clause engine, its reason is the one that helps.
        let detail: fn(_, String) -> _ = if self.is_bounded { Detail::verbose } else { Detail::new };
        let product = match product_for(sweep.model, task.property, violation, budget) {
            Ok(product) => product,
            Err(NoProduct::Stopped(_)) => return Ok(()),
            Err(reason) => {
                task.fail(detail("product", format!("not tried, because {reason}")));
                return Ok(());
            }
        };
        let status = self.decide(&product.system, self.tuning.invariants.clone(), MAX_WORK, budget)?;
        let remark = match status {
            Status::Proved(proved) => {
                task.attempt = Some(Attempt::Proved(Box::new(proof(sweep, task, &product.system, proved))));
                return Ok(());
            }
            Status::Violated(reached) => {
                let tree = Product::project(&sweep.model.protocol, &reached.tree);
                match search(sweep, task, tree, budget) {
                    Some(Task { result: result @ Some(_), .. }) => {
                        task.result = result;
                        return Ok(());
                    }
                    Some(Task { limit: None, .. }) if product.is_exact => {
                        let name = &task.property.name;
                        return Err(Bug::new(format!(
                            "the product violates `{name}`, but its instance does not"
                        )));
                    }
                    _ => format!(
                        "the property may be violated with {}",
                        plural(reached.tree.size() - 1, "component")
                    ),
                }
            }
            Status::Unknown(unresolved) if unresolved.is_beyond_invariants() => {
                "no trap or mutex over the values of the variables implies the property".to_owned()
            }
            Status::Unknown(unresolved) if unresolved.why.reason == Reason::WorkLimit => {
                task.may_be_linear = true;
                "the search for traps and mutexes reached its work limit; `--invariants trap,mutex` lifts it"
                    .to_owned()
            }
            Status::Unknown(unresolved) => format!("the search for a proof stopped: {}", unresolved.why.text),
        };
        task.fail(detail("product", remark));
        task.fail(size(&product.system));
        Ok(())
    }
}

/// Returns the product on which a property is proved.
pub(super) fn product_for(
    model: &RewritingModel,
    property: &Property,
    violation: &Violation,
    budget: &Budget,
) -> Result<Product, NoProduct> {
    Product::new(&model.protocol, &[(&property.name, violation.goal())], Variables::Cone, budget)
}

/// Searches the instance of `tree` for a counterexample. Returns `None` if the instance cannot be built.
pub(super) fn search<'a>(
    sweep: &Sweep<'_>,
    task: &Task<'a>,
    tree: RewritingTree,
    budget: &Budget,
) -> Option<Task<'a>> {
    let selected = Selected::One(Box::new(Instance::unfold(&sweep.model.core.system, tree, budget).ok()?));
    let mut tasks = [Task::new(task.property, task.goal)];
    let allowance = sweep.options.max_states.unwrap_or(SWEEP_STATES);
    sweep.pass(&selected, Some(allowance), &mut tasks, budget).ok()?;
    tasks.into_iter().next()
}

/// Returns the numbers of local states of a product.
pub(super) fn size(system: &System) -> Detail {
    let sizes = system.types.iter().map(|ty| format!("{} of {}", plural(ty.states.len(), "state"), ty.name));
    Detail::verbose("product-size", words::listed(&sizes.collect_vec()))
}

/// Returns the result for a proof on the product `system`.
fn proof(sweep: &Sweep<'_>, task: &Task<'_>, system: &System, proved: Proved) -> CheckResult {
    let proof = safety::proof(&proved);
    let size = size(system);
    let mut explanation = vec![format!(
        "the variables that can affect the property were multiplied out, which gives {}",
        size.text
    )];
    explanation.push(match safety::invariants_phrase(&proof.invariants) {
        Some(invariants) => format!(
            "the proof uses {invariants} over these states, which cannot be shown in terms of variables"
        ),
        None => "no combination of these states violates the property".to_owned(),
    });
    let details = safety::proof_details(&proved).into_iter().chain([size]).collect();
    let evidence = Arc::new(Evidence {
        certificate: proved.certificate.map(Box::new).map(AnyProof::Sets),
        explanation,
        ..Evidence::default()
    });
    CheckResult { details, evidence: Some(evidence), ..sweep.result(task, proof.into()) }
}
