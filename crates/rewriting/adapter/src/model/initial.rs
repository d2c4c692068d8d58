//! The warning about instances without an initial state.

use itertools::Itertools;
use paramcheck_rewriting_protocol::codes::VACUOUS_INSTANCE;
use paramcheck_rewriting_search::starts::Starts;
use paramcheck_text::counts::plural;
use paramcheck_text::diagnostic::Diagnostic;

use super::{RewritingModel, sizes};

/// The maximum number of `init` conditions that a warning points to.
const MAX_CONDITIONS: usize = 8;

/// Returns the warning about the smallest instance without an initial state, if there is one.
pub(crate) fn vacuous_instance(model: &RewritingModel, starts: &Starts) -> Option<Diagnostic> {
    // With `init x > 5`, only the small bounds lack an initial state. The verdict still has its qualification.
    if model.protocol.may_start_beyond_bounds()
        && model.selected.is_none()
        && starts.has_start(&model.protocol)
    {
        return None;
    }
    let (_, tree) = starts.vacuous.first_key_value()?;
    let message =
        format!("an instance with {} has no initial state", sizes::of_tree(&model.core.system, tree));
    let label = match starts.vacuous.len() - 1 {
        0 => String::new(),
        more => format!("the search found such instances of {} too", plural(more, "larger size")),
    };
    let help = "every property holds there vacuously; `init` only selects among the declared initial values";
    let mut warning = Diagnostic::new(&VACUOUS_INSTANCE, message, model.initial_span(), label).help(help);

    let conditions = &model.protocol.initial[model.protocol.parameters.conditions..];
    for span in conditions.iter().map(|condition| condition.span).dedup().take(MAX_CONDITIONS).skip(1) {
        warning = warning.label(span, "this must hold too");
    }
    Some(warning)
}
