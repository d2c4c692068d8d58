//! Lowers a syntax tree to a [`Protocol`]: resolves names, checks types and expands definitions.
//!
//! 1. The crate `rules` lowers the rules to the architecture.
//! 2. `declarations` builds the symbol tables, the `types` and the variables.
//! 3. `steps` lowers initial values, actions, transitions and properties, using `statement` and `expression`.
//!    Records, sets and sequences exist only during this pass; see `value`. `assumptions` then analyzes the parameters, and
//!    `temporal` lowers the fairness declarations. [`history`] adds the variables for `longer`, and [`hints`] resolves `by`.
//! 4. The module `lint` of this crate adds warnings.
//! 5. `encoding` expresses natural numbers by the components that `passive` has added to the architecture.
//!
//! Lowering translates each construct by its definition, and leaves optimization to the engines.
//!
//! Each item reports only its first error. A pass runs only if the earlier ones have reported none.

pub(crate) mod architecture;
mod assumptions;
mod binders;
mod counters;
mod counts;
mod declarations;
mod encoding;
pub(crate) mod expression;
mod faults;
mod filters;
pub mod hints;
pub mod history;
mod numbers;
mod operators;
mod passive;
mod places;
mod sequences;
mod sets;
pub mod slice;
mod statement;
mod steps;
mod temporal;
mod types;
mod updates;
mod value;

use std::collections::BTreeMap;

pub use counts::compare_count;
use expression::Scope;
use paramcheck_rewriting_rules::lower::{Constants, expand_shape};
use paramcheck_rewriting_syntax::{ast, parse};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::nearest::nearest;
use paramcheck_text::source::Span;
pub use sequences::FUNCTIONS;
pub use temporal::{lower_ltl, lower_response};

use crate::lint;
use crate::model::{Protocol, Response, Safety};

/// The name of the built-in property that no step has a runtime error.
pub const FAULT: &str = "fault";

/// The built-in names. A model cannot declare them, except for `none` and `fault` as a value or a state.
const BUILT_IN: [&str; 8] = ["any", "bool", "deadlock", "false", FAULT, "none", "self", "true"];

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
    let mut protocol = passes(model, constants, &[], &mut diagnostics);

    // All history variables have been checked, but instances need only those that a property reads.
    if let Some(unread) = protocol.as_ref().map(history::unread).filter(|unread| !unread.is_empty()) {
        diagnostics.clear();
        protocol = passes(model, constants, &unread, &mut diagnostics);
    }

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

/// Runs all passes. The definitions that are `unread` get no history variable.
fn passes(
    model: &ast::Model,
    constants: &Constants,
    unread: &[String],
    report: &mut Vec<Diagnostic>,
) -> Option<Protocol> {
    let is_valid = |report: &[Diagnostic]| !report.iter().any(Diagnostic::is_error);
    let mut written = expand_shape(model).map_err(|error| report.push(error)).ok()?;
    temporal::resolve_bare_conditions(&mut written);
    let extension = passive::Extension::new(&written).map_err(|error| report.push(error)).ok()?;
    let model = extension.model();
    let architecture = extension.architecture(&model);
    let about_rules = lint::architecture(&model, architecture.diagnostics);
    let Some(system) = architecture.system else {
        report.extend(about_rules);
        return None;
    };

    let mut protocol = declarations::declare(&model, system, &extension, constants, report);
    is_valid(report).then(|| steps::check_definitions(&model, &protocol, report))?;
    let mut histories = Vec::new();
    for definition in items!(model, Definition).filter(|definition| !unread.contains(&definition.name.text)) {
        let declared = is_valid(report).then(|| history::declare(&mut protocol, definition))?;
        histories.extend(declared.map_err(|error| report.push(error)).ok()?);
    }

    is_valid(report).then(|| steps::lower(&model, &mut protocol, report))?;
    for history in histories {
        is_valid(report).then(|| report.extend(history.record(&mut protocol).err()))?;
    }
    is_valid(report).then(|| report.extend(extension.admit_initial_values(&mut protocol).err()))?;
    is_valid(report).then(|| report.extend(assumptions::lower(&model, &mut protocol).err()))?;
    is_valid(report).then(|| report.extend(assumptions::check_counters(&protocol).err()))?;
    protocol.fairness = is_valid(report).then(|| temporal::fairness(&model, &protocol, report))?;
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
    let warnings = is_valid(report).then(|| lint::declarations(&model, &protocol))?;
    encoding::protocol(&mut protocol).map_err(|error| report.push(error)).ok()?;
    report.extend(about_rules);
    report.extend(warnings);
    Some(protocol)
}

/// Returns the hint `did you mean …?` if one of `names` resembles `name`.
fn did_you_mean<'a>(name: &str, names: impl IntoIterator<Item = &'a str>) -> Option<String> {
    /// The maximum number of names to compare, which keeps the time linear if there are many errors.
    const MAX_COMPARED: usize = 2_000;
    let names: Vec<_> = names.into_iter().take(MAX_COMPARED + 1).collect();
    let near = (names.len() <= MAX_COMPARED && name.len() < 100).then(|| nearest(name, names))??;
    Some(format!("did you mean `{near}`?"))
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
