//! Runs translation validation for `crosscheck`, and replays counterexamples on the interpreter of the text.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Detail, Halt, Property, Validation};
use paramcheck_rewriting_interpreter::comparison::{Failure, Lowering, Replay};
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_protocol::semantics::Step;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_search::sweep::Query;
use paramcheck_rewriting_translation::validation::{Coverage, NotValidated, Validator};
use paramcheck_text::counts::plural;

use crate::model::RewritingModel;

/// The number of states that are sampled in each instance.
const STATES: usize = 100;

/// Calls `run` with a validator for a model with the rules of `system`. Returns `None` if the budget is exhausted, or
/// there is nothing to validate.
pub(crate) fn validate(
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
pub(crate) fn validate_lowering(
    model: &RewritingModel,
    queries: &[Query<'_>],
    budget: &Budget,
) -> Option<Validation> {
    let properties = queries.iter().map(|query| (query.property.name.as_str(), query.goal)).collect();
    let coverage = match lowering(model, properties).compare(STATES, budget) {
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

/// Replays a counterexample on the interpreter. Returns a detail for its result if that was not possible to the end.
///
/// # Errors
/// The text does not have this counterexample.
pub(crate) fn confirm(
    model: &RewritingModel,
    property: &Property,
    instance: &Instance<'_>,
    initial: &State,
    steps: &[Step],
) -> Result<Option<Detail>, Halt> {
    let name = property.name.as_str();
    let replay = match model.find(name) {
        _ if model.protocol.numbers.are_approximated() => Replay::Incomplete("imported numbers".to_owned()),
        Some(id) => {
            lowering(model, [(name, &model.goals[id.index()])].into()).replay(instance, initial, steps)
        }
        None => unreachable!("a counterexample is to a property of the model"),
    };

    match replay {
        Replay::Confirmed => Ok(None),
        Replay::Incomplete(part) => {
            let text = format!("only on the lowered model, since the interpreter cannot evaluate {part}");
            Ok(Some(Detail::new("replayed", text)))
        }
        Replay::Mismatch(problem) => {
            Err(Halt::Bug(format!("the interpreter rejects the counterexample to `{name}`: {problem}")))
        }
    }
}

fn lowering<'a>(model: &'a RewritingModel, properties: BTreeMap<&'a str, &'a Goal>) -> Lowering<'a> {
    Lowering {
        syntax: &model.syntax,
        defined: &model.defined,
        fixed: &model.core.settings.parameters,
        protocol: &model.protocol,
        properties,
    }
}
