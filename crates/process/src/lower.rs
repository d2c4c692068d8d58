//! Lowering from a syntax tree to a [`System`]: resolves names to ids and checks that the system is
//! well-formed.
//!
//! `reach` finds the definitions that are reachable from the system. `terms` builds terms in an `arena`, and
//! `recursion` checks the cycles of constants. `projection` computes the peers of a choreography, and
//! `property` resolves the properties. `unused` and `vacuous` produce warnings. All definitions are checked
//! for errors, but only the reachable ones become part of the system.
//!
//! Every pass takes nearly linear time in the size of its input and output. Passes recurse only over the
//! syntax tree, whose depth is bounded by the parser.

use crate::Language;
use crate::ast::Model;
use crate::model::System;
use paramcheck_text::diagnostic::Diagnostic;
use report::Report;

mod arena;
mod projection;
mod property;
mod reach;
mod recursion;
mod report;
mod terms;
mod unused;
mod vacuous;

/// The result of lowering a syntax tree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lowered {
    /// The system, which is present if and only if no diagnostic is an error.
    pub system: Option<System>,
    /// The errors and warnings, in source order.
    pub diagnostics: Vec<Diagnostic>,
}

/// Lowers a syntax tree. Every tree yields either a system or at least one error.
pub(crate) fn lower(model: &Model, language: Language) -> Lowered {
    let mut report = Report::default();
    let system = system(model, language, &mut report);
    let mut diagnostics = report.diagnostics;
    diagnostics.sort_by_key(Diagnostic::span);
    let system = system.filter(|_| !diagnostics.iter().any(Diagnostic::is_error));
    Lowered { system, diagnostics }
}

fn system(model: &Model, language: Language, report: &mut Report) -> Option<System> {
    let scope = reach::Scope::new(model, report);
    let all = terms::lower(&scope, &scope.all_positions(), &[], language, report);
    recursion::check(&all, language, report);
    property::names(model, report);
    let reach = reach::from_system(&scope, report)?;
    if report.has_errors() {
        return None;
    }
    // These definitions were checked above, so this pass discards its diagnostics.
    let used = terms::lower(&scope, &reach.definitions, &reach.peers, language, &mut Report::default());
    let lowered = projection::project(used, &reach, language, report)?;
    let system = property::with_checks(lowered, model, report);
    if !report.has_errors() {
        unused::warn(model, &scope, &reach, &system, report);
        vacuous::warn(model, &system, report);
    }
    Some(system)
}
