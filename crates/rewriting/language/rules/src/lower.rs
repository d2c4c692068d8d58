//! Lowers the rules of a syntax tree to an *architecture*: a [`System`] without behavior. It resolves names to ids,
//! expands abbreviations, and checks all the invariants of the model's types. The crate `protocol` lowers the rest.
//!
//! First, `constants` evaluates the constants, and `shape` expands a shape into rules. Then each pass has its own
//! submodule:
//!
//! 1. `component` lowers component types, and `link` expands links.
//! 2. `rule` turns rules into *drafts*, which may still be invalid, and `root` finds the root predicate.
//! 3. `productive` finds the predicates that derive finite trees and those that are reachable.
//! 4. `ownership` infers which atom creates the component of each variable, and `types` infers its possible
//!    types.
//! 5. `quantified_interaction` checks the regions of `all` and `some`.
//! 6. `error` lowers `critical` and the groups of patterns, and `live` the liveness properties over states.
//! 7. `finish` builds the system, provided that no error was reported, and [`lint`] adds warnings.
//!
//! An invalid construct is reported once and then marked, so that later passes do not report follow-up
//! errors.
//!
//! Except for the final warnings, all passes take near-linear time in the size of the text and the result. No
//! pass recurses over user input, except over error formulas, whose depth is bounded.

use paramcheck_text::diagnostic::Diagnostic;

use crate::lint;
use crate::rule::Link;
use crate::system::System;
use paramcheck_rewriting_syntax::ast;

pub(crate) mod component;
mod constants;
pub(crate) mod draft;
pub(crate) mod error;
pub mod fairness;
pub(crate) mod finish;
pub(crate) mod link;
pub(crate) mod live;
mod names;
mod ownership;
pub(crate) mod productive;
mod quantified_interaction;
mod resolve;
mod root;
mod rule;
mod shape;
pub(crate) mod types;
mod wsks;

pub use constants::Constants;
pub use error::{counted_states, lower_formula};
pub use link::used_first;
pub use live::lower_live;
pub use shape::expand_shape;

/// The result of lowering a syntax tree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lowered {
    /// The system. It is present if and only if no diagnostic is an error.
    pub system: Option<System>,
    /// The errors and warnings, sorted by span.
    pub diagnostics: Vec<Diagnostic>,
}

/// Lowers the architecture of a model, whose shape must have been expanded by [`expand_shape`]. This function is total:
/// every tree yields either a system or at least one error.
pub fn lower_architecture(model: &ast::Model) -> Lowered {
    let has_shape = model.items.iter().any(|item| matches!(item, ast::Item::Shape(_)));
    let mut report = names::Report::default();
    let mut budget = link::Budget::new();

    // Resolve the names in the rules.
    let mut components = component::lower_components(model, &mut report);
    let groups = draft::Groups::collect(model);
    let links = link::expand_links(model, &components, &groups, &mut budget, &mut report);
    for link in &links.declarations {
        components.links.push(Link { name: link.name.text.clone(), arity: link.parameters.len() });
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
    let findings = finish::Findings { draft: &draft, derivable, owners, types, conditions };
    let system = finish::finish(&findings, errors, lives, &mut report);
    let system = system.filter(|system| root::check_smallest_size(&draft, system, &mut report));

    let mut diagnostics = report.into_diagnostics();
    if let Some(system) = &system {
        diagnostics.extend(lint::system(model, system, &findings, &links));
    }
    diagnostics.sort_by_key(Diagnostic::span);
    // The rules of a shape share their spans, so they can repeat a diagnostic.
    diagnostics.dedup();
    Lowered { system, diagnostics }
}
