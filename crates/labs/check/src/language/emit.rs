//! The output formats of LAbS.

use paramcheck_base::limits::Budget;
use paramcheck_checker::export::{
    format, {self},
};
use paramcheck_interface::{About, Failure, Output};
use paramcheck_labs_engine::program::{Goal, cadp};
use paramcheck_labs_engine::triples::{MAX_TRIPLES, dot, encode, table};
use paramcheck_labs_engine::{Unsupported, states};
use paramcheck_reference::Incomplete;
use paramcheck_text::diagnostic::codes::calls::TOO_LARGE;

use super::{INFO, LabsModel, Meaning};
use crate::verdict::NoStart;
use crate::verdict::verifiers::UNTESTED_ASSUMPTION;

/// The default state limit for an exported transition system, which is built with the slow reference
/// semantics.
const MAX_LTS_STATES: usize = 1_000_000;

pub(super) const FORMATS: &[Output] = &[
    export::AIGER,
    export::C,
    export::C_LASSO,
    export::C_STANDALONE,
    export::CHC,
    export::PROMELA,
    export::SMV,
    format("lnt", &["lnt"], "An LNT module for CADP (untested)"),
    format("mcl", &["mcl"], "One property in MCL, for CADP (untested)"),
    export::TRIPLES,
    export::LTS,
];

pub(super) fn emit(
    model: &LabsModel,
    format: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<Vec<u8>, Failure> {
    let LabsModel { source, system, rules, .. } = model;
    export::reject_fairness(format, &model.settings)?;
    if format != "mcl" {
        export::reject_properties(format, about)?;
    }
    // The triples are those of the agent types, without initial values.
    if format != export::TRIPLES.name {
        check_start(model, budget)?;
    }

    if export::is_program(format) {
        return program(model, format, about, budget);
    }
    if about.options.max_steps.is_some() {
        return Err(export::ignored_option(format, "--max-steps"));
    }
    let text = match format {
        "triples" if !about.as_dot => {
            Ok(table(model.texts(), &encode(system, budget).map_err(not_encoded)?, budget)?)
        }
        "triples" => {
            Ok(dot(model.texts(), &encode(system, budget).map_err(not_encoded)?, &source.name, budget)?)
        }
        "lnt" => cadp::lnt(system, &source.text, &source.name, *rules, budget).map_err(not_written),
        "mcl" => match meaning(model, format, about)? {
            Some(Meaning::Written(property)) => {
                cadp::mcl(system, &source.name, property, *rules).map_err(not_written)
            }
            _ => Err(export::not_writable("built-in properties have no formula in MCL")),
        },
        "lts" => {
            let limit = about.options.max_states.unwrap_or(MAX_LTS_STATES);
            let lts = states::states(system, *rules, limit, budget).map_err(|reason| match reason {
                Unsupported::Assumption(fault) => model.no_start(NoStart::Assumption(fault)).into(),
                Unsupported::NoInitialState => model.no_start(NoStart::NoInitialState).into(),
                Unsupported::Stopped(stop) => stop.into(),
                _ => export::incomplete(Incomplete::States(limit)),
            })?;
            export::lts(&lts, about, budget)
        }
        _ => Err(INFO.no_such_output(format)),
    };
    text.map(Vec::from)
}

/// Rejects a model that a check rejects for its initial states. Another tool would prove anything about it.
fn check_start(model: &LabsModel, budget: &Budget) -> Result<(), Failure> {
    let translation = model.translation(None);
    let no_start = |reason| model.no_start(reason);
    translation.find_start(budget).map_err(no_start)??;
    if !translation.has_safe_assumptions(budget).map_err(no_start)? {
        budget.check()?;
        return Err(export::not_writable(UNTESTED_ASSUMPTION));
    }
    Ok(())
}

/// The meaning of the property to export, or `None` if the format needs no property.
fn meaning<'a>(
    model: &'a LabsModel,
    format: &str,
    about: &About<'_>,
) -> Result<Option<&'a Meaning>, Failure> {
    let id = export::property(format, about, &model.properties)?;
    Ok(id.map(|id| model.get(id)).transpose()?.map(|(_, meaning)| meaning))
}

fn program(model: &LabsModel, format: &str, about: &About<'_>, budget: &Budget) -> Result<Vec<u8>, Failure> {
    let meaning = meaning(model, format, about)?;
    let goal = match meaning {
        Some(Meaning::Written(property)) => Goal::Property(property),
        Some(Meaning::Fault) | None => Goal::Fault,
        Some(Meaning::Deadlock) => Goal::Deadlock,
    };
    let translation = model.translation(about.options.max_steps);
    let mut program = translation.program(goal, budget).map_err(|unknown| {
        unknown.reason.stop().map_or_else(|| export::not_writable(&unknown.text), Failure::from)
    })?;
    if meaning.is_none() {
        program.query = export::no_query();
    }
    export::program(format, &translation.sequential(&program), about.engine, budget)
}

fn not_encoded(reason: Unsupported) -> Failure {
    match reason {
        Unsupported::Stopped(stop) => stop.into(),
        _ => {
            let message = format!("the model has more than {MAX_TRIPLES} triples");
            Failure::input(&TOO_LARGE, message, "compose fewer processes in parallel")
        }
    }
}

fn not_written(reason: Unsupported) -> Failure {
    match reason {
        Unsupported::Stopped(stop) => stop.into(),
        reason => export::not_writable(reason),
    }
}
