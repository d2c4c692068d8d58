//! Export to the formats of other tools. Formulas and Petri nets go through an expansion.

pub(crate) mod expanded;
mod expansion;
pub(crate) mod formula;
pub(crate) mod net;
mod programs;
pub(crate) mod smt;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::export;
use paramcheck_interface::{About, Failure, PropertyId};
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::lower::FAULT;
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_rules::error::{ErrorFormula, NamedError};
use paramcheck_rewriting_translation::expansion::{Expansion, NoExpansion, Variables};
use paramcheck_text::diagnostic::codes::input::NOT_WRITABLE;

use crate::model::{RewritingModel, imported};

/// Implements [`paramcheck_interface::Model::emit`].
pub(crate) fn emit(
    model: &RewritingModel,
    format: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<Vec<u8>, Failure> {
    let settings = &model.core.settings;
    export::reject_fairness(format, settings)?;
    export::reject_bound(format, about)?;

    let text = if is_of_instance(format) {
        return of_instance(model, format, about, budget);
    } else if model.selected.is_some() {
        let message = format!("`--as {format}` does not apply to instances");
        return Err(Failure::unsupported(message, "omit --size and --tree"));
    } else if format != expanded::RWS.name {
        verification_condition(model, format, about, budget)
    } else if settings.fairness.is_some() {
        Err(export::ignored_option(format, "--fairness"))
    } else if let Some((name, value)) = settings.parameters.first_key_value() {
        Err(export::ignored_option(format, &format!("`{name}={value}`")))
    } else if model.dialect.is_imported {
        imported::translation(&model.core.source)
    } else {
        expanded::emit(&model.core, budget)
    };
    text.map(Vec::from)
}

/// Whether a format describes one instance.
pub(crate) fn is_of_instance(format: &str) -> bool {
    net::FORMATS.iter().chain(&net::GRAPHS).any(|output| output.name == format)
}

/// Exports a balanced selected instance.
fn of_instance(
    model: &RewritingModel,
    format: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<Vec<u8>, Failure> {
    let nets = if programs::temporal(model, format, about).is_none() { model.as_nets() } else { None };
    let (Some(core), Some(errors)) = (nets, net_errors(model, format, about)) else {
        return programs::emit(model, format, about, budget);
    };

    let selected = model.selection(budget)?;
    let instance = model.shown_instance(&selected.one(&model.core.system, budget)?.tree, budget)?;
    export::reject_properties(format, about)?;
    net::emit(&core, &instance, &errors, format, about, budget)
}

/// The selected properties, or else the default ones, as error conditions of the trivial expansion. Returns `None` if the
/// format needs one that the expansion cannot express.
fn net_errors(model: &RewritingModel, format: &str, about: &About<'_>) -> Option<Vec<NamedError>> {
    let ids = if about.properties.is_empty() { programs::defaults(model) } else { about.properties.to_vec() };
    let errors = ids.into_iter().map(|id| match model.get(id).ok()? {
        (property, Goal::Safety(violation)) => model.subject().net_error(property, violation),
        (_, Goal::Temporal(_)) => None,
    });
    if export::is_program(format) { errors.collect() } else { Some(errors.flatten().collect()) }
}

/// Prints the verification condition of the selected safety property, or of `deadlock` if none is selected. It
/// also excludes runtime errors, since the property is meaningful only up to the first of them.
fn verification_condition(
    model: &RewritingModel,
    format: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<String, Failure> {
    let id = about.properties.first().copied().unwrap_or(PropertyId::new(0));
    let (property, goal) = model.get(id)?;
    if about.properties.len() > 1 {
        return Err(Failure::unsupported(
            "a formula needs exactly one error condition",
            "select one with `--error`",
        ));
    }

    let fault = model.find(FAULT).filter(|fault| model.can_fault && *fault != id);
    if format == smt::SMT.name {
        let mut script = smt::emit(model, id, budget)?;
        if let Some(fault) = fault {
            script += "\n(reset)\n; The property holds only if there is no runtime error either.\n";
            script += &smt::emit(model, fault, budget)?;
        }
        return Ok(script);
    }

    let Goal::Safety(violation) = goal else {
        let message = format!("`{}` is not a safety property, so it has no such formula", property.name);
        return Err(Failure::unsupported(message, "`--certificate` saves the proof of a liveness property"));
    };
    if fault.is_none()
        && let Some(error) = model.subject().net_error(property, violation)
    {
        return formula::emit(&model.core, model.shown_system(), property, &error, format, about);
    }

    let mut goals = vec![(property.name.as_str(), violation.goal())];
    goals.extend(fault.map(|_| (FAULT, SafetyGoal::Fault)));
    let expansion = Expansion::new(&model.protocol, &goals, Variables::Cone, budget);
    let system = expansion.map_err(|reason| no_expansion(format, reason))?.system;

    let errors = system.errors.as_slice();
    if fault.is_none() {
        return formula::emit(&model.core, &system, property, &errors[0], format, about);
    }
    let either = NamedError {
        name: format!("{FAULT} or {}", property.name),
        formula: ErrorFormula::Or(errors.iter().map(|error| error.formula.clone()).collect()),
    };
    formula::emit(&model.core, &system, property, &either, format, about)
}

fn no_expansion(format: &str, reason: NoExpansion) -> Failure {
    if let NoExpansion::Stopped(stop) = reason {
        return stop.into();
    }
    let message = format!("the model cannot be exported in the format `{format}`, because {reason}");
    let help = "docs/guides/workflow.md says which models have a formula and a net; check the others \
        with the default engine, or write one size with `--as promela`";
    Failure::input(&NOT_WRITABLE, message, help)
}
