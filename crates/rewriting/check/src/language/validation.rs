//! Runs translation validation for `crosscheck`, and describes its outcome.

use itertools::Itertools;
use paramcheck_driver::text::plural;
use paramcheck_interface::Validation;
use paramcheck_rewriting_interpreter::comparison::{Failure, Lowering};
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_strategy::instances::sweep::Query;
use paramcheck_rewriting_translation::validation::{Coverage, NotValidated, Validator};
use paramcheck_text::limits::Budget;

use super::model::RewritingModel;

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
            return Some(Validation { agrees: Some(false), text: mismatch.to_string() });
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
    Some(Validation { agrees: (!translations.is_empty()).then_some(true), text })
}

/// Compares the lowered model and the properties of `queries` with the interpreter. Returns `None` if the budget is
/// exhausted.
pub(super) fn validate_lowering(
    model: &RewritingModel,
    queries: &[Query<'_>],
    budget: &Budget,
) -> Option<Validation> {
    let lowering = Lowering {
        syntax: &model.syntax,
        defined: &model.defined,
        fixed: &model.core.settings.parameters,
        protocol: &model.protocol,
        is_plain: model.plain.is_some(),
        properties: queries.iter().map(|query| (query.property.name.as_str(), query.goal)).collect(),
    };
    let coverage = match lowering.compare(STATES, budget) {
        Ok(coverage) => coverage,
        Err(Failure::Stopped(_)) => return None,
        Err(Failure::Mismatch(text)) => return Some(Validation { agrees: Some(false), text }),
    };

    let mut text = format!(
        "lowering, compared with an interpreter of the text in {} of {}",
        plural(coverage.states, "state"),
        plural(coverage.instances, "instance")
    );
    let import = model.dialect.is_imported.then(|| "the import".to_owned());
    let omitted = import.iter().chain(&coverage.omitted).join(", ");
    if !omitted.is_empty() {
        text += &format!("; not compared: {omitted}");
    }
    Some(Validation { agrees: (coverage.states > 0).then_some(true), text })
}
