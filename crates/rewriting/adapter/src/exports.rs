//! Export to the formats of other tools. Formulas and Petri nets go through an expansion.

pub(crate) mod expanded;
mod expansion;
pub(crate) mod formula;
pub(crate) mod net;
mod programs;
pub(crate) mod smt;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::export::{self, FAULT_CAVEAT};
use paramcheck_interface::{About, Failure, PropertyId};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_rules::error::NamedError;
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
        Ok(fault_comment(model, format, about) + &verification_condition(model, format, about, budget)?)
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

/// Returns [`FAULT_CAVEAT`] as a comment of a verification condition, or nothing if it does not apply.
fn fault_comment(model: &RewritingModel, format: &str, about: &About<'_>) -> String {
    let is_about_fault = about.properties.iter().any(|id| model.is_fault(&model.properties[id.index()]));
    if is_about_fault || !model.can_fault {
        return String::new();
    }

    let marker = match format {
        "smt" => ";",
        "mona" => "#",
        _ => "//",
    };
    format!("{marker} {FAULT_CAVEAT}")
}

/// Prints the verification condition of the selected safety property, or of `deadlock` if none is selected.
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

    if format == smt::SMT.name {
        return smt::emit(model, id, budget);
    }

    let Goal::Safety(violation) = goal else {
        let message = format!("`{}` is not a safety property, so it has no such formula", property.name);
        return Err(Failure::unsupported(message, "`--certificate` saves the proof of a liveness property"));
    };
    if let Some(error) = model.subject().net_error(property, violation) {
        return formula::emit(&model.core, model.shown_system(), property, &error, format, about);
    }

    let expansion =
        Expansion::new(&model.protocol, &[(&property.name, violation.goal())], Variables::Cone, budget);
    let expansion = expansion.map_err(|reason| no_expansion(format, reason))?;
    formula::emit(
        &model.core,
        &expansion.system,
        property,
        &expansion.system.errors.as_slice()[0],
        format,
        about,
    )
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
