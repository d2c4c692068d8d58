//! The operations that go through the product of a protocol: proofs for all sizes, Petri nets and
//! WSkS formulas. The states of the product appear only in certificates and exports.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_driver::text::plural;
use paramcheck_interface::{About, Bug, CheckResult, Detail, Failure, Options, Property, PropertyId, Reason};
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_invariants::kind::InvariantKind;
use paramcheck_rewriting_model::component::{State, Transition};
use paramcheck_rewriting_model::rule::Atom;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_rewriting_variables::model::{Arrow, Domain, ExprKind, Variable};
use paramcheck_rewriting_variables::product::{NoProduct, Product, Variables};
use paramcheck_text::diagnostic::codes::input::NOT_WRITABLE;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Phase};

use super::certificate::{
    Evidence, error_text, {self},
};
use super::check::{Attempt, SWEEP_STATES, Sweep, Task};
use super::{Goal, ProtocolModel};
use crate::language::instance::{
    Instance, Selected, {self},
};
use crate::language::loaded::{
    Core, {self},
};
use crate::language::{checker, formula, safety, words};
use crate::verdict::order::ProtocolMethod;
use crate::verdict::protocol::Violation;
use crate::verdict::{Decider, EngineChoice, InvariantChoice, Proved, Status, Tuning, proof_by_counting};

/// The work limit of the direct engine for one property, in budget checks.
const MAX_WORK: u64 = 30_000;

/// The maximum number of states that an engine visits in one instance of the product.
const MAX_STATES: usize = 10_000;

/// The numbers of values of a shared integer for which a linear invariant is tried first.
const COUNTER: RangeInclusive<u8> = 6..=InvariantKind::MAX_BOUND;

/// The maximum number of joins for that attempt.
const MAX_COUNTING: u64 = 2_000_000;

/// The invariants of [`Prover::prove_linear`], and its work limit.
const SMALL_LINEAR: InvariantKind = InvariantKind::Linear(3);
const MAX_LINEAR_WORK: u64 = 60_000;

/// An engine for all sizes, with its limits.
pub(super) struct Prover {
    tuning: Tuning,
    /// Whether [`MAX_WORK`] applies. It does not if the user has chosen MONA or the kinds of invariants.
    pub(super) is_bounded: bool,
    /// Whether the clause engine may be used.
    pub(super) uses_clauses: bool,
}

impl Prover {
    /// Configures the engine with this name.
    pub(super) fn new(engine: &str, options: &Options<'_>) -> Result<Prover, Failure> {
        let tuning = checker::tuning(engine, options)?;
        Ok(Prover {
            uses_clauses: tuning.engine == EngineChoice::Direct && tuning.invariants.clauses,
            is_bounded: tuning.engine == EngineChoice::Direct && options.invariants.is_none(),
            tuning: Tuning {
                invariants: InvariantChoice { clauses: false, ..tuning.invariants },
                network: false,
                max_states: MAX_STATES,
                threads: 1,
                ..tuning
            },
        })
    }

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
        if let Goal::Safety(Violation::Condition(error)) = task.goal
            && !error.contains(&|part| matches!(part.kind, ExprKind::Read(_) | ExprKind::Quantified(..)))
            && protocol.initial.is_empty()
            && protocol.actions.iter().all(|action| action.arrow.as_ref().is_some_and(is_plain))
            && protocol.port_transitions.iter().all(|transition| is_plain(&transition.arrow))
        {
            self.prove(sweep, task, budget)?;
            task.tried.push(ProtocolMethod::Product);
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
    model: &ProtocolModel,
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
    let certificate = proved.certificate.map(|own| Certificate { formula: error_text(task.property), ..own });
    let evidence = Arc::new(Evidence {
        certificate: certificate.map(certificate::Certificate::Product),
        explanation,
        ..Evidence::default()
    });
    CheckResult { details, evidence: Some(evidence), ..sweep.result(task, proof.into()) }
}

/// Exports the product: as a WSkS formula for all sizes, or as the Petri net of an instance.
pub(super) fn emit(
    model: &ProtocolModel,
    format: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<Vec<u8>, Failure> {
    let failure = |reason| match reason {
        NoProduct::Stopped(stop) => Failure::from(stop),
        _ => {
            let message = format!("the model cannot be written as `{format}`, because {reason}");
            Failure::input(
                &NOT_WRITABLE,
                message,
                "use `--as promela` or `--as smv`, which keep the variables",
            )
        }
    };
    let core = |system| Core { system: Arc::new(system), ..model.core.clone() };
    if model.selected.is_none() && formula::FORMATS.iter().any(|output| output.name == format) {
        let (property, goal) = model.get(about.properties.first().copied().unwrap_or(PropertyId::new(0)))?;
        let (Goal::Safety(violation), 0 | 1) = (goal, about.properties.len()) else {
            return Err(formula::no_error());
        };
        let system = product_for(model, property, violation, budget).map_err(failure)?.system;
        let goals = system.errors.iter().cloned().map(loaded::Goal::Error).collect();
        let properties = vec![Property { formula: error_text(property), ..property.clone() }];
        return formula::emit(
            &Core { properties, goals, ..core(system) },
            format,
            &About { properties: &[], ..*about },
        )
        .map(Vec::from);
    }
    let mut product = Product::new(&model.protocol, &[], Variables::All, budget).map_err(failure)?;
    defer_initial_choices(&mut product.system);
    let tree =
        Product::lift(&product.system, &model.selection(budget)?.one(&model.core.system, budget)?.tree);
    let unfolded = Instance::unfold(&product.system, tree, budget).map_err(instance::not_unfolded)?;
    instance::emit(&core(product.system), &unfolded, format, about, budget)
}

/// Lets each component with several initial states choose one in a first step, since a net has one initial marking.
fn defer_initial_choices(system: &mut System) {
    let mut choices = BTreeMap::new();
    for atom in system.rules.iter_mut().flat_map(|rule| &mut rule.atoms) {
        if let Atom::Instance(atom) = atom
            && atom.initial.len() > 1
        {
            let ty = &mut system.types[atom.component];
            let from = *choices.entry((atom.component, atom.initial.clone())).or_insert_with(|| {
                let from =
                    ty.states.push(State { name: format!("(choice {})", ty.states.len()), is_final: false });
                for &to in &atom.initial {
                    ty.transitions.push(Transition { from, port: None, to });
                }
                from
            });
            atom.initial = vec![from];
        }
    }
}
