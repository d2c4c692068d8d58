//! Lowers a syntax tree to a [`System`]: resolves names to ids, expands abbreviations, and checks all the
//! invariants of the model's types.
//!
//! First, `constants` evaluates the constants, `shape` expands a shape into rules, and `plain` reduces invariants
//! and definitions to error conditions. Then each pass has its own submodule:
//!
//! 1. `component` lowers component types, and `link` expands links.
//! 2. `rule` turns rules into *drafts*, which may still be invalid, and `root` finds the root predicate.
//! 3. `productive` finds the predicates that derive finite trees and those that are reachable.
//! 4. `ownership` infers which atom creates the component of each variable, and `types` infers its possible
//!    types.
//! 5. `quantified_interaction` checks the regions of `all` and `some`.
//! 6. `error` lowers error conditions, using `wsks` for formulas over components. `live` and `fairness` need only the
//!    component types.
//! 7. `finish` builds the system, provided that no error was reported.
//! 8. `structure` checks the relations in error conditions against that system, and [`lint`] adds warnings.
//!
//! An invalid construct is reported once and then marked, so that later passes do not report follow-up
//! errors.
//!
//! Except for the final warnings, all passes take near-linear time in the size of the text and the result. No
//! pass recurses over user input, except over error formulas, whose depth is bounded.

use std::collections::BTreeMap;

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::UNSUPPORTED;
use paramcheck_text::source::Span;

use crate::error::NamedError;
use crate::lint;
use crate::rule::Link;
use crate::system::System;
use paramcheck_rewriting_syntax::{ast, parser};

pub(crate) mod component;
mod constants;
pub(crate) mod draft;
mod duplicate;
pub(crate) mod error;
pub mod fairness;
pub(crate) mod finish;
pub(crate) mod link;
pub(crate) mod live;
mod names;
mod ownership;
mod plain;
pub(crate) mod productive;
mod quantified_interaction;
mod resolve;
mod root;
mod rule;
mod shape;
pub(crate) mod structure;
pub(crate) mod types;
mod wsks;

#[cfg(test)]
mod tests;

pub use constants::Constants;
pub use error::{lower_error, lower_formula};
pub use link::used_first;
pub use live::lower_live;
pub use plain::{is_protocol, plain_error};
pub use shape::expand_shape;

/// The result of lowering a syntax tree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lowered {
    /// The system. It is present if and only if no diagnostic is an error.
    pub system: Option<System>,
    /// The errors and warnings, sorted by span.
    pub diagnostics: Vec<Diagnostic>,
}

/// Lowers a syntax tree. This function is total: every tree yields either a system or at least one error.
pub fn lower(model: &ast::Model) -> Lowered {
    match Constants::of(model, &BTreeMap::new()) {
        Ok(constants) => lower_with(model, &constants),
        Err(diagnostics) => Lowered { system: None, diagnostics },
    }
}

/// Like [`lower`], with given values for the model's constants. A protocol ([`is_protocol`]) is rejected.
pub fn lower_with(model: &ast::Model, constants: &Constants) -> Lowered {
    let failed = |error| Lowered { system: None, diagnostics: vec![error] };
    if is_protocol(model, constants) {
        let error = Diagnostic::new(
            &UNSUPPORTED,
            "models with variables are not supported here",
            Span::default(),
            "",
        );
        return failed(error.help("check the model with `paramcheck FILE`"));
    }
    if !plain::has_abbreviations(model) {
        return lower_expanded(model, Purpose::System);
    }
    let invariants = plain::invariants(model);
    let mut model = match expand_shape(model) {
        Ok(model) => model,
        Err(error) => return failed(error),
    };
    let mut definitions = Vec::new();
    for item in &mut model.items {
        if let Some(error) = plain::as_error(item, constants) {
            if matches!(item, ast::Item::Definition(_)) {
                definitions.push(error.name.text.clone());
            }
            *item = ast::Item::Error(error);
        }
        if let ast::Item::Error(error) = item {
            plain::negate_names(&mut error.body, &invariants);
        }
    }
    let mut lowered = lower_expanded(&model, Purpose::System);
    if let Some(system) = &mut lowered.system {
        let (named, errors): (_, Vec<_>) =
            system.errors.iter().cloned().partition(|error| definitions.contains(&error.name));
        system.definitions = named;
        for error in errors.iter().filter(|error| invariants.contains(&error.name)) {
            let formula = error.formula.clone().negated();
            system.definitions.push(NamedError { name: error.name.clone(), formula });
        }
        system.errors = errors.into_iter().collect();
    }
    lowered
}

/// The use of a lowered system.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// It is the whole model. Links are only abbreviations.
    System,
    /// It is the architecture of a protocol, whose conditions can test links and the order of components. The brackets of
    /// atoms are left to the protocol.
    Architecture,
}

/// Lowers the components, links, rules, plain error conditions and liveness properties of a model, and ignores
/// all data. Its shape must have been expanded by [`expand_shape`].
pub fn lower_expanded(model: &ast::Model, purpose: Purpose) -> Lowered {
    let has_shape = model.items.iter().any(|item| matches!(item, ast::Item::Shape(_)));
    let mut report = names::Report::default();
    let mut budget = link::Budget::new();

    // Resolve the names in the rules.
    let mut components = component::lower_components(model, &mut report);
    let groups = draft::Groups::collect(model);
    let links = link::expand_links(model, purpose, &components, &groups, &mut budget, &mut report);
    if purpose == Purpose::Architecture {
        for link in &links.declarations {
            components.links.push(Link { name: link.name.text.clone(), arity: link.parameters.len() });
        }
    }
    let mut draft = rule::draft_rules(model, components, groups, &links, &mut budget, &mut report);
    root::find_root(model, &mut draft, &mut report);

    // Infer what each variable denotes, and check its uses.
    let derivable = &productive::analyze(&draft, &mut report);
    let owners = &ownership::infer(&draft, derivable, &mut report);
    let types = &types::infer(&draft, derivable, owners, &mut report);
    if has_shape {
        types::drop_interactions_without_ports(&mut draft, types);
    }
    let conditions = &types::check(&draft, types, &mut report);
    quantified_interaction::check(&draft, &mut report);

    // Add the properties, and build the system.
    let errors = error::lower_errors(model, &draft, &mut report);
    let lives = live::lower_lives(model, &draft, &mut report);
    let declarations = fairness::lower_fairness(model, &draft.components, &mut report);
    let findings = finish::Findings { draft: &draft, derivable, owners, types, conditions };
    let system = finish::finish(&findings, errors, lives, declarations.fairness.clone(), &mut report);
    let misuses = system.iter().flat_map(|system| declarations.check(system)).collect::<Vec<_>>();
    let system = system.filter(|_| misuses.is_empty());
    misuses.into_iter().for_each(|error| report.add(error));
    let system = system.filter(|system| root::check_smallest_size(&draft, system, &mut report));

    if let Some(system) = &system {
        structure::check(system, &mut report);
    }
    let mut diagnostics = report.into_diagnostics();
    if let Some(system) = &system {
        diagnostics.extend(lint::system(model, system, &findings, &links));
    }
    diagnostics.sort_by_key(Diagnostic::span);
    // The rules of a shape share their spans, so they can repeat a diagnostic.
    diagnostics.dedup();
    Lowered { system, diagnostics }
}

/// Parses and lowers a source text. A text with syntax errors is not lowered, because the items that the
/// parser skipped would cause spurious errors about unknown names.
pub fn load(text: &str) -> Lowered {
    let parsed = parser::parse(text);
    if parsed.diagnostics.iter().any(Diagnostic::is_error) {
        return Lowered { system: None, diagnostics: parsed.diagnostics };
    }
    let mut lowered = lower(&parsed.model);
    lowered.diagnostics.splice(0..0, parsed.diagnostics);
    lowered
}
