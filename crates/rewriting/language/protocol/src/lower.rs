//! Lowers a syntax tree to a [`Protocol`]: resolves names, checks types and expands definitions.
//!
//! 1. The crate `rules` lowers the rules to the architecture.
//! 2. `declarations` builds the symbol tables, the types and the variables, and analyzes the parameters.
//! 3. [`steps`] lowers initial values, actions, transitions, properties and fairness. `values` lowers their expressions.
//! 4. The module `lint` of this crate adds warnings.
//! 5. `encoding` expresses natural numbers by the components that `declarations` has added to the architecture.
//!
//! Lowering translates each construct by its definition. But `encoding` omits some redundant tests, which would hinder
//! the provers, and [`slice`](mod@slice) derives a model without the data that no step depends on.
//!
//! Names and types are checked even after an error. The later passes need a valid model.

pub(crate) mod declarations;
mod encoding;
pub mod slice;
pub mod steps;
mod termination;
mod type_lemmas;
pub(crate) mod values;

use std::collections::BTreeMap;

use paramcheck_rewriting_rules::lower::{Constants, expand_shape};
use paramcheck_rewriting_syntax::{ast, parse};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::source::Span;
pub use steps::temporal::{lower_ltl, lower_response};
pub use values::counts::compare_count;
use values::expression::Scope;
pub use values::functions::Function;

use self::declarations::{assumptions, value_sorts};
use self::steps::{each, hints, history, temporal};
use crate::lint;
use crate::local_deadlock::LOCAL_DEADLOCK;
use crate::model::{Protocol, Response, Safety};

/// The name of the built-in property that no step has a runtime error.
pub const FAULT: &str = "fault";

/// The built-in names. A model cannot declare them, except for `none` and `fault` as a value or a state.
const BUILT_IN: [&str; 9] =
    ["any", "bool", "deadlock", "false", FAULT, LOCAL_DEADLOCK, "none", "self", "true"];

/// The result of [`lower`].
#[derive(Clone, Debug)]
pub struct Lowered {
    /// The protocol. It is present if and only if no diagnostic is an error.
    pub protocol: Option<Protocol>,
    /// The errors and warnings, sorted by span.
    pub diagnostics: Vec<Diagnostic>,
}

/// Lowers a syntax tree, with these values for its constants. This function is total.
pub fn lower(model: &ast::Model, constants: &Constants) -> Lowered {
    let mut diagnostics = Vec::new();
    let mut protocol = passes(model, constants, &[], &mut diagnostics).ok();

    // All history variables have been checked, but instances need only those that a property reads.
    if let Some(unread) = protocol.as_ref().map(history::unread).filter(|unread| !unread.is_empty()) {
        diagnostics.clear();
        protocol = passes(model, constants, &unread, &mut diagnostics).ok();
    }

    assert!(protocol.is_none() || require_valid(&diagnostics).is_ok(), "a protocol has no errors");

    diagnostics.sort_by_key(Diagnostic::span);
    // A definition repeats its diagnostics at each use.
    diagnostics.dedup();
    Lowered { protocol, diagnostics }
}

/// Parses and lowers a text, with the constants that it declares.
pub fn load(text: &str) -> Lowered {
    let parsed = parse(text);
    if parsed.diagnostics.iter().any(Diagnostic::is_error) {
        return Lowered { protocol: None, diagnostics: parsed.diagnostics };
    }
    match Constants::of(&parsed.model, &BTreeMap::new()) {
        Ok(constants) => lower(&parsed.model, &constants),
        Err(diagnostics) => Lowered { protocol: None, diagnostics },
    }
}

/// Lowers a property that is given separately from the model. Returns it with its warnings.
///
/// # Errors
/// The condition is invalid. The spans refer to the text of `safety`.
pub fn lower_safety(
    protocol: &Protocol,
    safety: &ast::data::Safety,
) -> Result<(Safety, Vec<Diagnostic>), Diagnostic> {
    hints::check_absent(&safety.hints)?;
    let mut scope = Scope::new(protocol);
    let mut lowered = steps::safety(&mut scope, safety)?;
    encoding::safety(protocol, &mut lowered).map_err(|error| relocated(error, safety.body.span))?;
    Ok((Safety { span: None, ..lowered }, scope.warnings))
}

/// Moves a diagnostic to the property at `span`, because it may point into a definition in another text.
fn relocated(error: Diagnostic, span: Span) -> Diagnostic {
    Diagnostic { help: error.help, ..Diagnostic::new(error.code, error.message, span, "") }
}

/// The failure of a pass, whose errors are in the report.
struct Reported;

/// Fails if an earlier pass has reported an error.
fn require_valid(report: &[Diagnostic]) -> Result<(), Reported> {
    if report.iter().any(Diagnostic::is_error) { Err(Reported) } else { Ok(()) }
}

/// Moves the error of a pass to the report.
fn or_report<T>(result: Result<T, Diagnostic>, report: &mut Vec<Diagnostic>) -> Result<T, Reported> {
    result.map_err(|error| {
        report.push(error);
        Reported
    })
}

/// Runs all passes. The definitions that are `unread` get no history variable.
fn passes(
    model: &ast::Model,
    constants: &Constants,
    unread: &[String],
    report: &mut Vec<Diagnostic>,
) -> Result<Protocol, Reported> {
    // The architecture, with the components that represent numbers.
    let shape = items!(model, Shape).next().cloned();
    let mut written = or_report(expand_shape(model), report)?;
    written.resolve_bare_conditions();
    let extension = or_report(value_sorts::Extension::new(&written), report)?;
    let model = extension.model();
    let architecture = extension.architecture(&model);
    let about_rules = architecture.diagnostics;
    let Some(system) = architecture.system else {
        report.extend(about_rules);
        return Err(Reported);
    };

    // The declarations.
    let mut protocol = declarations::declare(&model, system, &extension, constants, report);
    protocol.names.shape = shape;
    protocol.names.conditions = written.condition_names();
    if !declarations::are_usable(&protocol, report) {
        return Err(Reported);
    }
    steps::check_definitions(&model, &mut protocol, report);

    // The steps. History variables are declared before them, and their updates are added afterwards.
    let mut histories = Vec::new();
    for definition in items!(model, Definition).filter(|definition| !unread.contains(&definition.name.text)) {
        histories.extend(or_report(history::declare(&mut protocol, definition), report)?);
    }
    steps::lower(&model, &mut protocol, report);
    if let Err(error) = require_valid(report) {
        check_responses(&model, &protocol, report);
        return Err(error);
    }
    for history in histories {
        or_report(history.record(&mut protocol), report)?;
    }

    // The constraints on instances.
    or_report(extension.admit_initial_values(&mut protocol), report)?;
    or_report(assumptions::lower(&model, &mut protocol), report)?;
    or_report(assumptions::check_counters(&protocol), report)?;

    // Fairness, liveness properties and hints, whose errors are reported together.
    protocol.fairness = temporal::fairness(&model, &protocol, report);
    for written in items!(model, Response) {
        match temporal::ideal_response(&protocol, written) {
            Ok((response, warnings)) => {
                protocol.responses.push(Response { span: Some(written.span), ..response });
                report.extend(warnings);
            }
            Err(error) => report.push(error),
        }
    }
    protocol.hints = hints::lower(&model, &protocol, report);
    require_valid(report)?;

    // Warnings are about the model as written, so they are computed before actions are divided and numbers are encoded.
    let warnings = lint::declarations(&model, &protocol);
    each::divide(&mut protocol);
    or_report(encoding::protocol(&mut protocol), report)?;
    protocol.type_lemmas = type_lemmas::all(&protocol);
    report.extend(about_rules);
    report.extend(warnings);
    Ok(protocol)
}

/// Adds the errors in the liveness properties of an invalid model, except those that they inherit from other properties.
fn check_responses(model: &ast::Model, protocol: &Protocol, report: &mut Vec<Diagnostic>) {
    for written in items!(model, Response) {
        if let Err(error) = temporal::ideal_response(protocol, written)
            && report.iter().all(|known| known.message != error.message)
        {
            report.push(error);
        }
    }
}

/// Returns the hint `did you mean …?` if one of `names` resembles `name`.
fn did_you_mean<'a>(name: &str, names: impl IntoIterator<Item = &'a str>) -> Option<String> {
    /// The maximum number of names to compare, which keeps the time linear if there are many errors.
    const MAX_COMPARED: usize = 2_000;
    let names: Vec<_> = names.into_iter().take(MAX_COMPARED + 1).collect();
    if names.len() > MAX_COMPARED || name.len() >= 100 {
        return None;
    }

    let near = nearest(name, names)?;
    Some(suggestion(near))
}

/// Returns the `Item`s of one variant.
macro_rules! items {
    ($model:expr, $variant:ident) => {
        $model.items.iter().filter_map(|item| match item {
            paramcheck_rewriting_syntax::ast::Item::$variant(inner) => Some(inner),
            _ => None,
        })
    };
}
pub(crate) use items;
