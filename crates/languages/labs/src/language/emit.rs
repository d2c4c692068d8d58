//! The output formats of LAbS.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_checker::export::{self, format};
use paramcheck_driver::recheck;
use paramcheck_interface::{About, Failure, Output};
use paramcheck_reference::Incomplete;
use paramcheck_text::diagnostic::codes::calls::TOO_LARGE;

use super::semantics::Reference;
use super::{INFO, LabsModel};
use crate::program::Unsupported;
use crate::program::emulation::cadp;
use crate::program::triples::{MAX_TRIPLES, dot, encode, table};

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
        model.check_start(budget)?;
    }

    if export::is_program(format) {
        return paramcheck_checker::emit(model, format, about, budget);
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
        "mcl" => match export::property(format, about, &model.properties)?.and_then(|id| model.written(id)) {
            Some(property) => cadp::mcl(system, &source.name, property, *rules).map_err(not_written),
            _ => Err(export::not_writable("built-in properties have no formula in MCL")),
        },
        "lts" => {
            let limit = about.options.max_states.unwrap_or(MAX_LTS_STATES);
            let lts =
                recheck::lts(&mut Reference::new(model, budget), limit, budget).map_err(
                    |reason| match reason {
                        // The initial states, or the successors of one state, exceed the limit.
                        Incomplete::Stopped(Stop::Work) => export::incomplete(Incomplete::States(limit)),
                        reason => export::incomplete(reason),
                    },
                )?;
            export::lts(&lts, about, budget)
        }
        _ => Err(INFO.no_such_output(format)),
    };
    text.map(Vec::from)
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
