//! What errors say of structure, held against the finished system.
//!
//! In: the relations and predicates that `wsks` has noted. Out: warnings of those that hold of nobody, and an
//! error where order is asked of a system that was read without regard to it.

use rustc_hash::FxHashMap;

use super::names::Report;
use crate::component::PortId;
use crate::error::structure::Relation;
use crate::rule::{Interaction, PredicateId};
use crate::system::System;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::model::{errors, warnings};
use paramcheck_text::source::Span;

/// Something of structure that an error speaks of.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Mention {
    Relation(Relation),
    /// A predicate as a set.
    CreatedBy(PredicateId),
}

/// Judges what has been noted in `report`.
pub(super) fn check(system: &System, report: &mut Report) {
    let mut reasons = FxHashMap::default();
    for (mention, span) in std::mem::take(&mut report.mentions) {
        if mention == Mention::Relation(Relation::Left) {
            reject_order(system, span, report);
        }
        if let Some((message, help)) = reasons.entry(mention).or_insert_with(|| why_empty(system, mention)) {
            let label =
                if matches!(mention, Mention::CreatedBy(_)) { "always empty" } else { "always false" };
            report.add(
                Diagnostic::new(&warnings::HOLDS_OF_NOBODY, message.clone(), span, label).help(help.clone()),
            );
        }
    }
}

/// An answer about order would overlook the trees of a rule that was left out.
fn reject_order(system: &System, span: Span, report: &mut Report) {
    if let Some(rule) = &system.reordered_duplicate
        && report.is_first(&errors::ORDER_IGNORED, rule)
    {
        let message =
            format!("the rule `{rule}` was left out: it differs from another only in the order of atoms");
        let help = "write an error that speaks of order into the model: then both rules are kept";
        report
            .add(Diagnostic::new(&errors::ORDER_IGNORED, message, span, "this asks about order").help(help));
    }
}

/// Why it holds of nobody, and what helps.
fn why_empty(system: &System, mention: Mention) -> Option<(String, String)> {
    let mut rules = system.rules.iter().filter(|rule| system.predicates[rule.head].is_reachable);
    match mention {
        Mention::Relation(Relation::Within(id)) | Mention::CreatedBy(id)
            if !system.predicates[id].is_reachable =>
        {
            let message =
                format!("`{}` occurs in no instance, so nothing is below it", system.predicates[id].name);
            Some((message, format!("name a predicate that `{}` leads to", system.name())))
        }
        Mention::CreatedBy(id) => {
            let name = &system.predicates[id].name;
            let help = format!("that x is created anywhere below it is written `x within {name} x`");
            let creates = rules.any(|rule| rule.head == id && rule.instance_atoms().next().is_some());
            (!creates).then(|| (format!("no rule of `{name}` creates a component itself"), help))
        }
        Mention::Relation(Relation::Meets(p, q)) => {
            let by = match (p, q) {
                (Some(p), Some(q)) => format!(" by `{}` and `{}`", system.ports[p], system.ports[q]),
                (Some(port), None) | (None, Some(port)) => {
                    format!(", one of them by `{}`", system.ports[port])
                }
                (None, None) => String::new(),
            };
            let help = "`x.p meets y.q` needs an interaction with `p(x) q(y)`; `all` and `some` tie nobody";
            let is_tied = rules.flat_map(|rule| &rule.interactions).any(|one| ties(one, p, q));
            (!is_tied).then(|| (format!("no interaction ties two components{by}"), help.to_owned()))
        }
        Mention::Relation(Relation::Left | Relation::Above | Relation::Within(_)) => None,
    }
}

/// Whether it names one by `p` and another by `q`.
fn ties(interaction: &Interaction, p: Option<PortId>, q: Option<PortId>) -> bool {
    let named = |wanted: Option<PortId>| {
        interaction.participants.iter().filter(move |one| wanted.is_none_or(|port| port == one.0)).take(2)
    };
    named(p).any(|one| named(q).any(|other| one != other))
}
