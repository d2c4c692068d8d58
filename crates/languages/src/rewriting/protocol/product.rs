//! The operations that go through the product of a protocol: proofs for all sizes, certificates, Petri nets and
//! WSkS formulas. The states of the product appear only in certificates and exports.

use std::collections::BTreeMap;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_certificate::check::{self, Rejection};
use paramcheck_certificate::data::Certificate;
use paramcheck_driver::text::plural;
use paramcheck_interface::{
    About, Bug, Certified, CheckResult, Detail, Failure, Kind, Model, Options, Property, PropertyId, Reason,
};
use paramcheck_model::component::{State, Transition};
use paramcheck_model::error::print::print_formula;
use paramcheck_model::rule::Atom;
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_protocol::product::{self, NoProduct, Product, Variables};
use paramcheck_text::diagnostic::codes::input::NOT_WRITABLE;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Phase, Stop};
use paramcheck_text::source::SourceFile;
use paramcheck_verdict::protocol::Violation;
use paramcheck_verdict::{EngineChoice, Proved, Status, Tuning, decide};

use super::check::{Attempt, Sweep, Task};
use super::{Goal, ProtocolModel};
use crate::concrete::relevant_scope;
use crate::rewriting::certificate::{self, Document};
use crate::rewriting::instance::{self, Instance, Selected};
use crate::rewriting::loaded::{self, Core};
use crate::rewriting::{checker, formula, safety, words};

/// The work limit of the direct engine for one property, in budget checks.
const MAX_WORK: u64 = 30_000;

/// The maximum number of states that an engine visits in one instance of the product.
const MAX_STATES: usize = 10_000;

/// An engine for all sizes, with its limits.
pub(super) struct Prover {
    tuning: Tuning,
    /// Whether [`MAX_WORK`] applies. It does not if the user has chosen MONA or the kinds of invariants.
    is_bounded: bool,
}

/// The evidence of a proof on the product.
struct Evidence {
    certificate: Option<Certificate>,
    explanation: Vec<String>,
}

impl Prover {
    /// Configures the engine with this name.
    pub(super) fn new(engine: &str, options: &Options<'_>) -> Result<Prover, Failure> {
        let tuning = checker::tuning(engine, options)?;
        Ok(Prover {
            is_bounded: tuning.engine == EngineChoice::Direct && options.invariants.is_none(),
            tuning: Tuning { max_states: MAX_STATES, threads: 1, ..tuning },
        })
    }

    /// Tries to decide a safety property, and records the outcome in `task`.
    pub(super) fn prove(&self, sweep: &Sweep<'_>, task: &mut Task<'_>, budget: &Budget) -> Result<(), Bug> {
        let Goal::Safety(violation) = task.goal else { return Ok(()) };
        budget.progress.enter(Phase::Proving);
        let product = match product_for(sweep.model, task.property, violation, budget) {
            Ok(product) => product,
            Err(NoProduct::Stopped(_)) => return Ok(()),
            Err(reason) => {
                let remarks = vec![format!("no proof was attempted, because {reason}")];
                task.attempt = Some(Attempt::Failed { remarks, details: Vec::new() });
                return Ok(());
            }
        };
        let bounded = if self.is_bounded { budget.with_work(MAX_WORK) } else { budget.clone() };
        let tuning = Tuning { budget: bounded, ..self.tuning.clone() };
        let status = decide(&product.system, &product.system.errors.as_slice()[0], &tuning)?.status;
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
                "no invariants of the product of the variables imply the property".to_owned()
            }
            Status::Unknown(unresolved) if unresolved.why.reason == Reason::WorkLimit => {
                "the search for a proof reached its work limit, which does not apply with `--invariants`"
                    .to_owned()
            }
            Status::Unknown(unresolved) => format!("the search for a proof stopped: {}", unresolved.why.text),
        };
        task.attempt = Some(Attempt::Failed { remarks: vec![remark], details: vec![size(&product.system)] });
        Ok(())
    }
}

/// Returns the product on which a property is proved.
fn product_for(
    model: &ProtocolModel,
    property: &Property,
    violation: &Violation,
    budget: &Budget,
) -> Result<Product, NoProduct> {
    let goal = match violation {
        Violation::Fault => product::Goal::Fault,
        Violation::Condition(error) => product::Goal::Condition(error),
    };
    Product::new(&model.protocol, &[(&property.name, goal)], Variables::Cone, budget)
}

/// Searches the instance of `tree` for a counterexample. Returns `None` if the instance cannot be built.
fn search<'a>(sweep: &Sweep<'_>, task: &Task<'a>, tree: RewritingTree, budget: &Budget) -> Option<Task<'a>> {
    let selected = Selected::One(Box::new(Instance::unfold(&sweep.model.core.system, tree, budget).ok()?));
    let mut tasks = [Task::new(task.property, task.goal)];
    let allowance = sweep.options.max_states.unwrap_or(Tuning::default().max_states);
    sweep.pass(&selected, Some(allowance), &mut tasks, budget).ok()?;
    tasks.into_iter().next()
}

/// Returns the numbers of local states of a product.
fn size(system: &System) -> Detail {
    let sizes = system.types.iter().map(|ty| format!("{} of {}", plural(ty.states.len(), "state"), ty.name));
    Detail::verbose("product", words::listed(&sizes.collect_vec()))
}

/// Returns the result for a proof on the product `system`.
fn proof(sweep: &Sweep<'_>, task: &Task<'_>, system: &System, proved: Proved) -> CheckResult {
    let (proof, size) = (safety::proof(&proved), size(system));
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
    let evidence = Arc::new(Evidence { certificate, explanation });
    CheckResult { details, evidence: Some(evidence), ..sweep.result(task, proof.into()) }
}

/// Returns the error condition of a property, as a certificate states it.
fn error_text(property: &Property) -> String {
    if property.kind == Kind::Invariant {
        format!("!({})", property.formula)
    } else {
        property.formula.clone()
    }
}

fn evidence(result: &CheckResult) -> Option<&Evidence> {
    result.evidence.as_ref()?.downcast_ref()
}

/// Explains `result`, if it is a proof on the product.
pub(super) fn explain(result: &CheckResult) -> Option<Vec<String>> {
    Some(evidence(result)?.explanation.clone())
}

/// Returns the certificate of `result` as JSON, if it has one.
pub(super) fn write_certificate(result: &CheckResult) -> Option<String> {
    Some(serde_json::to_string_pretty(evidence(result)?.certificate.as_ref()?).ok()? + "\n")
}

/// Checks a certificate against a product that is built from the model.
pub(super) fn certify(
    model: &ProtocolModel,
    file: &SourceFile,
    budget: &Budget,
) -> Result<Certified, Failure> {
    let Document::Safety(mut certificate) = certificate::read(file)? else {
        return Ok(Certified::Rejected(
            "liveness certificates do not apply to models with variables".to_owned(),
        ));
    };
    // If the property was defined on the command line, take its definition from the certificate.
    let (mut model, name) = (model.clone(), certificate.error.clone());
    let declared = model.properties.iter().position(|property| property.name == name).map(PropertyId::new);
    let definition = SourceFile::new(&file.name, format!("{name} = {}", certificate.formula));
    let id = declared.or_else(|| model.define(&definition, Some(Kind::Error)).property);
    let (property, Goal::Safety(violation)) = model.get(id.ok_or_else(|| certificate::undefined(&name))?)?
    else {
        return Ok(Certified::Rejected(format!("the model's `{name}` is a different kind of property")));
    };
    let system = match product_for(&model, property, violation, budget) {
        Ok(product) => product.system,
        Err(NoProduct::Stopped(stop)) => return Err(stop.into()),
        Err(reason) => return Ok(Certified::Rejected(reason.to_string())),
    };
    // The certificate states the condition in terms of the model. The claim that is reported never depends on that.
    let error = &system.errors.as_slice()[0];
    certificate.formula = print_formula(&system, &error.formula);
    match check::check(&system, error, &certificate, budget) {
        Ok(()) => {
            let scope = relevant_scope(model.scope(), property);
            let mut result =
                CheckResult::new(property.clone(), scope, certificate::proof(&certificate).into());
            result.remarks.extend(declared.is_none().then(|| certificate::self_defined(property)));
            Ok(Certified::Accepted(Box::new(result)))
        }
        Err(Rejection::Stopped(stop)) if stop != Stop::Work => Err(stop.into()),
        Err(rejection) => Ok(Certified::Rejected(rejection.to_string())),
    }
}

/// Exports the product: as a WSkS formula for all sizes, or as the Petri net of an instance.
pub(super) fn emit(
    model: &ProtocolModel,
    format: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<String, Failure> {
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
        );
    }
    let mut product = Product::new(&model.protocol, &[], Variables::All, budget).map_err(failure)?;
    defer_initial_choices(&mut product.system);
    let tree = product.lift(&model.selection(budget)?.one(&model.core.system, budget)?.tree);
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
