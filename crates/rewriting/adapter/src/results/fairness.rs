//! The fairness that a result states, and the details about it.

use std::collections::BTreeMap;

use paramcheck_interface::{Detail, Fairness as Level};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_rules::live::{Strength, print};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::fairness::{granted, level, strongest};

use crate::model::{RewritingModel, sizes};

/// Whether `goal` is a liveness property whose verdict depends on the fairness.
pub(crate) fn matters(goal: &Goal) -> bool {
    matches!(goal, Goal::Temporal(temporal) if temporal.goal().is_some_and(|goal| !goal.is_possibility()))
}

/// A phrase such as `under weak fairness`.
pub(crate) fn under(strength: Strength) -> String {
    match level(strength) {
        Level::None => "without fairness".to_owned(),
        level => format!("under {} fairness", level.name()),
    }
}

/// Lists the fairness levels at which a counterexample was found.
pub(crate) fn refuted_levels(system: &System, levels: &BTreeMap<Strength, RewritingTree>) -> Option<Detail> {
    let mut phrases = Vec::new();
    let mut value = serde_json::Map::new();
    for (&strength, tree) in levels {
        phrases.push(format!("{} ({})", under(strength), sizes::of_tree(system, tree)));
        value.insert(level(strength).name().to_owned(), tree.size().into());
    }
    let text = format!("violated {}", phrases.join(" and "));
    (!levels.is_empty()).then(|| Detail::new("needs-fairness", text).with_value(value))
}

/// Lists the fairness of each port, if it differs between them. The scope states only the strongest.
pub(crate) fn declared(model: &RewritingModel) -> Option<Detail> {
    let system = &model.trivial.as_ref().filter(|expansion| !expansion.has_overlap)?.system;
    let granted = granted(model.core.settings.fairness, &system.fairness);
    let is_uniform = granted == granted.throughout(strongest(&granted));
    (!is_uniform).then(|| Detail::new("fairness", print::fairness(system, &granted)))
}
