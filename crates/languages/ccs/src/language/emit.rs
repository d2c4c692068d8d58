//! The output formats of processes and choreographies.

use paramcheck_base::limits::Budget;
use paramcheck_checker::export;
use paramcheck_interface::{About, Failure, Needs, Output, Schedule};
use paramcheck_text::columns;
use paramcheck_text::diagnostic::codes::calls::TOO_LARGE;

use super::model::ProcessModel;
use crate::program::encode;
use crate::semantics::explore::explore;
use crate::syntax::model::System;
use crate::syntax::{Language, show};

/// The formats of choreographies. CCS supports all except the last.
pub(super) const FORMATS: &[Output] = &[
    export::PROMELA,
    export::SMV,
    export::C,
    export::C_LASSO,
    export::C_STANDALONE,
    export::CHC,
    export::AIGER,
    export::LTS,
    export::TRIPLES,
    Output::new("peers", Needs::Nothing, "The projection of each peer"),
];

/// The maximum total size of the projections in bytes. Constants are unfolded, so projections can be longer
/// than the model.
const MAX_PEERS_BYTES: usize = 1 << 26;

pub(super) fn emit(
    model: &ProcessModel,
    format: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<Vec<u8>, Failure> {
    export::reject_properties(format, about)?;
    export::reject_fairness(format, &model.settings)?;
    if !export::is_program(format) {
        export::reject_bound(format, about)?;
    }
    if model.settings.schedule != Schedule::Any && !export::is_program(format) {
        return Err(export::ignored_option(format, "--schedule"));
    }

    let system = &model.system;
    let text = match format {
        "peers" if system.language == Language::Chor => peers(system, budget),
        "lts" => export::lts(&explore(system, about.options.state_limit(), budget).lts, about, budget),
        _ if format == export::TRIPLES.name || export::is_program(format) => {
            // A system that has too many triples exceeds a limit, whatever the format.
            return export::emit(model, format, about, budget)
                .map_err(|failure| encode(system, budget).err().map_or(failure, export::not_encoded));
        }
        _ => Err(model.info.no_such_output(format)),
    };
    text.map(Vec::from)
}

/// Prints the projections, one definition per peer.
fn peers(system: &System, budget: &Budget) -> Result<String, Failure> {
    let width = columns::width(system.peers.iter().map(|peer| peer.name.as_str()), columns::NAMES);
    let mut text = String::new();
    for peer in &system.peers {
        let left = MAX_PEERS_BYTES.saturating_sub(text.len());
        let projection = show::whole_term(system, peer.projection, left, budget)?.ok_or_else(|| {
            let message = format!("the projections would be longer than {} MiB", MAX_PEERS_BYTES >> 20);
            Failure::input(&TOO_LARGE, message, "`--as triples` does not unfold constants")
        })?;
        text.push_str(&format!("{:<width$} = {projection};\n", peer.name));
    }
    Ok(text)
}
