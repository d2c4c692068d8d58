//! Instances without an initial state. Every property holds in them vacuously, so results must point them out.

use std::collections::BTreeMap;

use paramcheck_driver::text::plural;
use paramcheck_rewriting_variables::codes::VACUOUS_INSTANCE;
use paramcheck_text::diagnostic::Diagnostic;

use super::model::RewritingModel;
use super::search::Encoded;
use super::sizes;

/// A record of which searched instances have an initial state.
#[derive(Default)]
pub(super) struct Vacuity {
    /// For each size, the components of the first instance without an initial state, as in `3 Node`.
    vacuous: BTreeMap<usize, String>,
    /// Whether the assumptions exclude some instance. Such instances deserve no warning.
    has_excluded: bool,
    /// The size of the smallest instance that has an initial state.
    smallest_nonvacuous: Option<usize>,
}

impl Vacuity {
    /// Records an instance. Instances must come in order of size, but may be repeated.
    pub(super) fn record(&mut self, model: &RewritingModel, encoded: &Encoded<'_>) {
        let net = encoded.net;
        let size = net.components().len();
        if encoded.has_initial_state() {
            self.smallest_nonvacuous.get_or_insert(size);
        } else if encoded.is_excluded() {
            self.has_excluded = true;
        } else {
            self.vacuous.entry(size).or_insert_with(|| sizes::of_net(&model.core.system, net));
        }
    }

    /// Whether the record shows that no instance with at most `size` components has an initial state.
    pub(super) fn is_vacuous_up_to(&self, size: usize) -> bool {
        (self.has_excluded || self.vacuous.keys().any(|recorded| *recorded <= size))
            && self.smallest_nonvacuous.is_none_or(|smallest| smallest > size)
    }

    /// Returns the warning about the smallest instance without an initial state, if there is one.
    pub(super) fn warning(&self, model: &RewritingModel) -> Option<Diagnostic> {
        let (_, components) = self.vacuous.first_key_value()?;
        let message = format!("an instance with {components} has no initial state");
        let label = match self.vacuous.len() - 1 {
            0 => String::new(),
            more => format!("the search found such instances of {} too", plural(more, "larger size")),
        };
        let help =
            "every property holds there vacuously; `init` only selects among the declared initial values";
        Some(Diagnostic::new(&VACUOUS_INSTANCE, message, model.initial_span(), label).help(help))
    }
}
