//! Warnings about models that are valid, but may not mean what their authors intended.
//!
//! A lint takes shared references to the syntax tree or to the results of lowering, and returns warnings. It cannot
//! change a system, so this module is not part of the trusted base.

mod arrows;
pub(crate) mod live;
mod never;
mod regions;
pub mod relations;
mod unused;

use paramcheck_text::diagnostic::Diagnostic;

use crate::codes::warnings;
use crate::live::Strength;
use crate::lower::fairness;
use crate::lower::finish::Findings;
use crate::lower::link::Links;
use crate::lower::live::definitions;
use crate::system::System;
use paramcheck_rewriting_syntax::ast::{Item, Model};

/// Returns the warnings about the declarations of `model`, which has been lowered to `system`.
pub(crate) fn system(model: &Model, system: &System, findings: &Findings, links: &Links) -> Vec<Diagnostic> {
    let Findings { draft, derivable, types, .. } = findings;
    let mut report = Vec::new();
    unused::warn(draft, links, derivable, types, &mut report);
    if !model.items.iter().any(|item| matches!(item, Item::Shape(_))) {
        unused::unused_parameters(draft, derivable, &mut report);
    }
    regions::warn(draft, derivable, &mut report);
    for (definition, property) in definitions(model).zip(&system.lives) {
        report.extend(live::served_at_once(definition, &property.form));
    }

    if let Some(graphs) = arrows::Graphs::new(model, draft, derivable, &mut report) {
        never::warn(draft, &graphs, derivable, types, &mut report);
        for (definition, property) in definitions(model).zip(&system.lives) {
            report.extend(live::never_waits(definition, &property.form, &graphs));
        }
    }
    report
}

/// Returns a warning if a model declares fairness but has no liveness property. `unfair` also affects `local_deadlock`.
pub fn unused_fairness(model: &Model) -> Option<Diagnostic> {
    let first = fairness::declarations(model).find(|declaration| declaration.strength != Strength::Unfair)?;
    let message = "fairness is declared, but the model has no liveness property";
    let warning = Diagnostic::new(
        &warnings::FAIRNESS_UNUSED,
        message,
        first.span,
        "has no effect on safety properties",
    );
    let is_used = model.items.iter().any(|item| matches!(item, Item::Liveness(_) | Item::Response(_)));
    (!is_used).then(|| warning.help("add a liveness property, such as `live served = waits ~> holds;`"))
}
