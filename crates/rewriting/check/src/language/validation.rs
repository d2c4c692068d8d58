//! Runs translation validation for `crosscheck`, and describes its outcome.

use itertools::Itertools;
use paramcheck_driver::text::plural;
use paramcheck_interface::Validation;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_variables::validation::{Coverage, NotValidated, Validator};
use paramcheck_text::limits::Budget;

/// The number of states that are sampled in each instance.
const STATES: usize = 100;

/// Calls `run` with a validator for a model with the rules of `system`. Returns `None` if the budget is exhausted, or
/// there is nothing to validate.
pub(super) fn validate(
    system: &System,
    budget: &Budget,
    run: impl FnOnce(&mut Validator<'_>) -> Result<(), NotValidated>,
) -> Option<Validation> {
    let mut validator = Validator::new(STATES, budget);
    match run(&mut validator) {
        Ok(()) => {}
        Err(NotValidated::Stopped(_)) => return None,
        Err(NotValidated::Mismatch(mismatch)) => {
            return Some(Validation { agrees: false, text: mismatch.to_string() });
        }
    }
    let Coverage { translations, instances, skipped } = validator.coverage;
    if translations.is_empty() && skipped == 0 {
        return None;
    }
    let mut text = format!(
        "{}, compared with the reference semantics in sampled states of {}",
        plural(translations.len(), "translation"),
        plural(instances.len(), "instance")
    );
    if skipped > 0 {
        text += &format!("; skipped as too large: {}", plural(skipped, "comparison"));
    }
    let reachable = system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable);
    let missing = reachable.filter(|(id, _)| !instances.iter().flatten().contains(id)).count();
    if missing > 0 {
        text += &format!("; not covered: {}", plural(missing, "rule"));
    }
    Some(Validation { agrees: true, text })
}
