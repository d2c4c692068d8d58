//! Warns about liveness properties that hold regardless of how the system behaves.

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;

use super::arrows::Graphs;
use crate::codes::warnings;
use crate::live::Liveness;
use crate::lower::live::span_of;
use paramcheck_rewriting_syntax::ast::live::LivenessDefinition;

/// Returns a warning if every wait of a property ends as soon as it begins.
pub(crate) fn served_at_once(definition: &LivenessDefinition, live: &Liveness) -> Option<Diagnostic> {
    let (Liveness::Response { from, to } | Liveness::ResponseBySome { from, to }) = live else { return None };
    if from.iter().any(|place| to.binary_search(place).is_err()) {
        return None;
    }

    let name = &definition.name.text;
    let message = format!("`{name}` holds trivially: every waiting state is also a target state");
    let label = "includes every waiting state";
    let warning = Diagnostic::new(&warnings::SERVED_AT_ONCE, message, span_of(&definition.to), label);
    Some(warning.help("the property holds regardless of how the system behaves"))
}

/// Returns a warning if no path of arrows leads to a state in which a wait begins.
pub(super) fn never_waits(
    definition: &LivenessDefinition,
    live: &Liveness,
    graphs: &Graphs,
) -> Option<Diagnostic> {
    let (Liveness::Response { from, .. } | Liveness::ResponseBySome { from, .. }) = live else { return None };
    if definition.from.is_empty() || from.iter().any(|(ty, state)| graphs.entered[*ty].contains(state)) {
        return None;
    }

    let verb = if definition.from.len() == 1 { "is" } else { "are" };
    let states = definition.from.iter().join("`, `");
    let message = format!("`{}` holds vacuously: `{states}` {verb} never entered", definition.name.text);
    let label = "not reachable by any transition that can fire";
    let warning = Diagnostic::new(&warnings::VACUOUS_LEADS_TO, message, span_of(&definition.from), label);
    Some(warning.help("the property holds regardless of how the system behaves"))
}
