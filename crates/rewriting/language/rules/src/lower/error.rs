//! Lowers the conditions that need only the architecture: `critical`, pattern groups and formulas over components.

use std::collections::BTreeSet;

use paramcheck_rewriting_syntax::ast::{self, ComponentFormula, CountTerm};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::component::Components;
use super::draft::{Draft, FORBIDDEN, forbids};
use super::names::Report;
use super::resolve::find_places;
use super::wsks::{lower_arrangement, lower_wsks};
use crate::codes::errors;
use crate::error::{Comparison, Count, ErrorFormula, NamedError};
use crate::live::Places;
use crate::system::System;

/// The maximum nesting depth of a formula. It bounds the only recursion in lowering.
pub(super) const MAX_FORMULA_DEPTH: usize = 200;

/// The maximum number of subformulas in a formula.
pub(super) const MAX_FORMULA_SIZE: usize = 100_000;

const DEADLOCK: &str = "deadlock";
const CRITICAL: &str = "critical";

/// Lowers a formula over the components of an architecture. Returns it with its warnings.
///
/// # Errors
/// The formula is invalid.
pub fn lower_formula(
    system: &System,
    formula: &ComponentFormula,
) -> Result<(ErrorFormula, Vec<Diagnostic>), Vec<Diagnostic>> {
    let mut report = Report::default();
    let components = Components::of_system(system);
    let formula = match formula {
        ComponentFormula::Wsks(wsks) => lower_wsks(&components, wsks, &mut report),
        ComponentFormula::Arrangement(arrangement) => {
            lower_arrangement(&components, arrangement, &mut report)
        }
    };

    report.extend(crate::lint::relations::empty(system, &report.mentions));
    match formula {
        Some(formula) if !report.has_errors() => Ok((formula, report.into_diagnostics())),
        _ => Err(report.into_diagnostics()),
    }
}

/// Returns the states that `#s` or `#Type.s` counts, in ascending order.
///
/// # Errors
/// The type or the state is unknown.
pub fn counted_states(system: &System, term: &CountTerm) -> Result<Places, Vec<Diagnostic>> {
    let mut places = Places::new();
    for (id, component) in system.types.enumerate() {
        if term.component.as_ref().is_none_or(|name| name.text == component.name) {
            places.extend(component.state_named(&term.state.text).map(|state| (id, state)));
        }
    }
    if !places.is_empty() {
        return Ok(places);
    }

    // The symbol tables copy all types, so they are built only to word the error.
    let mut report = Report::default();
    let found =
        find_places(&Components::of_system(system), term.component.as_ref(), &term.state, &mut report);
    assert!(found.is_none(), "the symbol tables have the same names");
    Err(report.into_diagnostics())
}

/// Lowers the pattern groups of a model, and then `critical`.
pub(super) fn lower_errors(model: &ast::Model, draft: &Draft<'_>, report: &mut Report) -> Vec<NamedError> {
    for name in model.items.iter().flat_map(forbids).filter_map(|forbid| forbid.name.as_ref()) {
        check_name(name, report);
    }

    let mut errors = Vec::new();
    for (group, &(name, _)) in draft.groups.groups.enumerate() {
        errors.push(NamedError { name: name.to_owned(), formula: ErrorFormula::Pattern(group) });
    }
    if let Some(formula) = critical(model, &draft.components, report) {
        errors.push(NamedError { name: CRITICAL.to_owned(), formula });
    }
    errors
}

/// Returns the condition that at least two components are in the states of the `critical` items, if there are any.
fn critical(model: &ast::Model, components: &Components<'_>, report: &mut Report) -> Option<ErrorFormula> {
    let mut places = BTreeSet::new();
    for item in &model.items {
        let ast::Item::Critical(critical) = item else { continue };
        for term in &critical.states {
            places.extend(
                find_places(components, term.component.as_ref(), &term.state, report).unwrap_or_default(),
            );
        }
    }
    if places.is_empty() {
        return None;
    }

    let weights = places.into_iter().map(|(component, state)| (component, state, 1)).collect();
    Some(ErrorFormula::Count(Count { weights, comparison: Comparison::AtLeast, bound: 2 }))
}

/// Whether `name` is the name of a built-in error condition.
pub(super) fn is_reserved(name: &str) -> bool {
    [DEADLOCK, CRITICAL, FORBIDDEN, "true", "false"].contains(&name)
}

/// Reports an error if the name of a separately given property is reserved or already defined in `system`.
pub(super) fn check_external_name(system: &System, name: &Ident, report: &mut Report) {
    check_name(name, report);
    let is_error = system.errors.iter().any(|error| error.name == name.text) && !is_reserved(&name.text);
    if is_error || system.live_named(&name.text).is_some() {
        let what = if is_error { "an error condition" } else { "a liveness property" };
        let message = format!("the model already has {what} named `{}`", name.text);
        report.add(
            Diagnostic::new(&errors::DUPLICATE_DEFINITION, message, name.span, "name already in use")
                .help("to check the existing property, pass only its name; otherwise choose another name"),
        );
    }
}

/// Reports an error if `name` is reserved.
pub(super) fn check_name(name: &Ident, report: &mut Report) {
    if !is_reserved(&name.text) {
        return;
    }
    let help = match name.text.as_str() {
        DEADLOCK => "`deadlock` is built in and needs no definition",
        CRITICAL => "write `critical s, t;`, or choose another name",
        FORBIDDEN => "`forbidden` refers to all unnamed `forbid` patterns; choose another name",
        _ => "choose another name",
    };
    report.add(
        Diagnostic::new(
            &errors::RESERVED_NAME,
            format!("the name `{}` is reserved", name.text),
            name.span,
            "name of a built-in error condition",
        )
        .help(help),
    );
}

/// Reports that a formula is too large, at most once per model.
pub(super) fn too_large(span: Span, report: &mut Report) {
    if report.is_first(&errors::TOO_LARGE, "formula") {
        report.add(
            Diagnostic::new(
                &errors::TOO_LARGE,
                "this formula is too large",
                span,
                format!("more than {MAX_FORMULA_DEPTH} levels or {MAX_FORMULA_SIZE} subformulas"),
            )
            .help("split it into smaller properties and check them separately"),
        );
    }
}
