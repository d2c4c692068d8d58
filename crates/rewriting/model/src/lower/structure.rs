//! Checks the relations and predicates in error conditions against the finished system.
//!
//! The input is the list of mentions that `wsks` recorded. It is an error if a formula depends on the order of
//! atoms but the system was lowered without regard to that order.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::names::Report;
use crate::codes::errors;
use crate::error::structure::Relation;
use crate::lint;
use crate::rule::PredicateId;
use crate::system::System;

/// A structural feature that an error condition uses.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Mention {
    Relation(Relation),
    /// A predicate used as a set of components.
    CreatedBy(PredicateId),
}

/// Checks the mentions recorded in `report`.
pub(super) fn check(system: &System, report: &mut Report) {
    let mentions = std::mem::take(&mut report.mentions);
    for &(mention, span) in &mentions {
        if mention == Mention::Relation(Relation::Left) {
            reject_order(system, span, report);
        }
    }
    report.extend(lint::relations::empty(system, &mentions));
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
