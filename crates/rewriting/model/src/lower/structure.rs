//! Checks the relations and predicates in error conditions against the finished system.
//!
//! The input is the list of mentions that `wsks` recorded. The output is a warning for each relation that
//! never holds or set that is always empty, and an error if a formula depends on the order of atoms but the
//! system was lowered without regard to that order.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::names::Report;
use crate::codes::{errors, warnings};
use crate::component::PortId;
use crate::error::structure::Relation;
use crate::rule::{Interaction, PredicateId};
use crate::system::System;

/// A structural feature that an error condition uses.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Mention {
    Relation(Relation),
    /// A predicate used as a set of components.
    CreatedBy(PredicateId),
}

/// Checks the mentions recorded in `report`.
pub(super) fn check(system: &System, report: &mut Report) {
    let mut reasons = FxHashMap::default();
    for (mention, span) in std::mem::take(&mut report.mentions) {
        if mention == Mention::Relation(Relation::Left) {
            reject_order(system, span, report);
        }
        if let Some((message, help)) =
            reasons.entry(mention).or_insert_with(|| explain_empty(system, mention))
        {
            let label =
                if matches!(mention, Mention::CreatedBy(_)) { "always empty" } else { "always false" };
            report.add(
                Diagnostic::new(&warnings::EMPTY_RELATION, message.clone(), span, label).help(help.clone()),
            );
        }
    }
}

/// Rejects a formula about order if a reordered duplicate rule was dropped, because the verdict would ignore
/// the trees of that rule.
fn reject_order(system: &System, span: Span, report: &mut Report) {
    if let Some(rule) = &system.reordered_duplicate
        && report.is_first(&errors::ORDER_IGNORED, rule)
    {
        let message = format!(
            "rule `{rule}` was dropped because it differs from another rule only in \
             the order of its atoms"
        );
        let help = "add an error condition that refers to order to the model, so that \
            both rules are kept";
        report.add(
            Diagnostic::new(&errors::ORDER_IGNORED, message, span, "this depends on the order of atoms")
                .help(help),
        );
    }
}

/// Returns a message and a help text if the relation never holds or the set is always empty.
fn explain_empty(system: &System, mention: Mention) -> Option<(String, String)> {
    let mut rules = system.rules.iter().filter(|rule| system.predicates[rule.head].is_reachable);
    match mention {
        Mention::Relation(Relation::Within(id)) | Mention::CreatedBy(id)
            if !system.predicates[id].is_reachable =>
        {
            let message = format!(
                "`{}` does not occur in any instance, so it contains no components",
                system.predicates[id].name
            );
            Some((message, format!("use a predicate that is reachable from `{}`", system.name())))
        }
        Mention::CreatedBy(id) => {
            let name = &system.predicates[id].name;
            let help = format!("to include components created anywhere below it, write `x within {name} x`");
            let creates = rules.any(|rule| rule.head == id && rule.instance_atoms().next().is_some());
            (!creates).then(|| (format!("no rule of `{name}` creates a component directly"), help))
        }
        Mention::Relation(Relation::Meets(p, q)) => {
            let by = match (p, q) {
                (Some(p), Some(q)) => {
                    format!(" through ports `{}` and `{}`", system.ports[p], system.ports[q])
                }
                (Some(port), None) | (None, Some(port)) => {
                    format!(" through port `{}`", system.ports[port])
                }
                (None, None) => String::new(),
            };
            let help = "`x.p meets y.q` needs an interaction with `p(x) q(y)`; `all` and `some` do not count";
            let is_tied =
                rules.flat_map(|rule| &rule.interactions).any(|interaction| ties(interaction, p, q));
            (!is_tied).then(|| (format!("no interaction connects two components{by}"), help.to_owned()))
        }
        Mention::Relation(Relation::Left | Relation::Above | Relation::Within(_)) => None,
    }
}

/// Whether the interaction names one component with `p` and another with `q`.
fn ties(interaction: &Interaction, p: Option<PortId>, q: Option<PortId>) -> bool {
    let named = |wanted: Option<PortId>| {
        interaction.participants.iter().filter(move |part| wanted.is_none_or(|port| port == part.0)).take(2)
    };
    named(p).any(|first| named(q).any(|other| first != other))
}
