//! The fairness that a result states, and the details about it.

use std::collections::BTreeMap;

use paramcheck_interface::{Detail, Fairness as Level};
use paramcheck_rewriting_rules::live::{Strength, print};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::fairness::{granted, level, strongest};
use paramcheck_rewriting_strategy::remarks::MoreFairness;
use paramcheck_rewriting_strategy::task::Task;

use crate::model::{RewritingModel, sizes};

/// A phrase such as `under weak fairness`.
pub(crate) fn under(strength: Strength) -> String {
    match level(strength) {
        Level::None => "without fairness".to_owned(),
        level => format!("under {} fairness", level.name()),
    }
}

/// Lists the fairness levels at which a counterexample was found.
pub(super) fn refuted_levels(system: &System, levels: &BTreeMap<Strength, RewritingTree>) -> Option<Detail> {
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

/// Words whether more fairness would exclude a counterexample. `blames_declaration` tells whether another remark traces
/// that to `unfair`, or to a missing `each`.
pub(crate) fn more_fairness(
    model: &RewritingModel,
    more: &MoreFairness,
    blames_declaration: bool,
) -> Option<String> {
    match more {
        MoreFairness::MayHelp(strength) => Some(format!(
            "stronger fairness may help: the property holds in this instance with `--fairness {}`",
            level(*strength).name()
        )),
        // `--fairness` affects neither `unfair` steps nor `each`, so this remark would then mislead.
        MoreFairness::DoesNotHelp(_) if blames_declaration => None,
        MoreFairness::DoesNotHelp(tree) => Some(format!(
            "fairness does not help: the property fails with {}, even under `--fairness strong`",
            sizes::of_tree(&model.core.system, tree)
        )),
    }
}

/// Returns the details on the fairness of a task that the instance of `tree` violates.
pub(crate) fn violated_levels(model: &RewritingModel, task: &Task<'_>, tree: RewritingTree) -> Vec<Detail> {
    let mut levels = task.refuted_levels.clone();
    levels.insert(strongest(&granted(model.core.settings.fairness, &model.protocol.fairness)), tree);
    let refuted =
        refuted_levels(&model.core.system, &levels).map(|detail| Detail { is_verbose: true, ..detail });
    refuted.into_iter().chain(declared(model)).collect()
}
