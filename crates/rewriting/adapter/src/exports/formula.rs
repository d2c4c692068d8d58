//! The verification condition for all sizes, as a WSkS formula or as proof obligations.

use paramcheck_interface::{About, Failure, Needs, Output, Property};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_strategy::parse_invariants;
use paramcheck_rewriting_wsks::emit;
use paramcheck_rewriting_wsks::encoding::EncodeError;
use paramcheck_rewriting_wsks::query::query;
use paramcheck_text::diagnostic::codes::input::NO_FORMULA;

use crate::commands::certificate::error_text;
use crate::model::Core;

const MONA: Output = Output {
    name: "mona",
    help: "The verification condition for all sizes, as input for MONA",
    extensions: &["mona"],
    needs: Needs::Nothing,
};

pub(crate) const FORMATS: [Output; 2] =
    [MONA, Output::new("formula", Needs::Nothing, "The same WSkS formula, in mathematical notation")];

/// Prints the formula for `error`, the error condition of `property`.
pub(crate) fn emit(
    core: &Core,
    system: &System,
    property: &Property,
    error: &NamedError,
    format: &str,
    about: &About<'_>,
) -> Result<String, Failure> {
    let kinds = match about.options.invariants.map(parse_invariants).transpose()? {
        // By default, use the invariants of Bozga and Iosif.
        None => vec![InvariantKind::TRAP, InvariantKind::MUTEX],
        Some(choice) if choice.clauses => {
            return Err(Failure::invalid("`clauses` has no formula", "remove it from --invariants"));
        }
        Some(choice) => choice.kinds(),
    };
    let no_formula = |reason: String, help| {
        Failure::input(&NO_FORMULA, format!("`{}` has no formula: {reason}", error.name), help)
    };
    let check_help = "`paramcheck check` also decides properties that have no formula";
    let query = query(system, &error.formula, &kinds).map_err(|reason| {
        let help = match reason {
            EncodeError::Weights(_) => "remove `linear` and `modulo`; only the direct engine supports them",
            EncodeError::Bound(_) => "use smaller bounds in the error condition, or other --invariants",
            _ => check_help,
        };
        no_formula(reason.to_string(), help)
    })?;
    let definition = if property.formula == property.name {
        String::new()
    } else {
        format!(" = {}", error_text(property))
    };
    let heading = format!(
        "model:       {}, system {}\n\
         error:       {}{definition}\n\
         invariants:  {}\n\
         logic:       {}\n\
         Satisfiable if an instance of some size has a state that satisfies the error condition and every\n\
         invariant of these kinds.\n",
        core.source.name,
        system.name(),
        error.name,
        itertools::join(&kinds, ", "),
        if query.kappa == 1 { "WS1S (words)" } else { "WS2S (binary trees)" },
    );
    if format != MONA.name {
        return Ok(emit::formula(&query, &heading));
    }
    emit::mona(&query.simplified(), &heading).map_err(|reason| no_formula(reason.to_string(), check_help))
}
