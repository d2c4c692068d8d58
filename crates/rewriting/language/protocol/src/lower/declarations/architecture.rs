//! Relates the syntax tree of a protocol to its architecture.

use itertools::Itertools;
use paramcheck_rewriting_rules::rule::{RuleId, VariableId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_syntax::ast::{Atom, Component, ComponentItem, Model};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use crate::lower::items;

/// Returns the atoms of all rules.
pub(crate) fn atoms(model: &Model) -> impl Iterator<Item = &Atom> {
    items!(model, Rule).flat_map(|rule| &rule.bodies).flat_map(|body| &body.atoms)
}

/// Locates the atoms with brackets in `system`, the architecture of `model`. Returns their rules and variables by the
/// atom's span, which is the same in all rules that repeat a part of a shape.
pub(crate) fn bracketed_atoms(model: &Model, system: &System) -> FxHashMap<Span, Vec<(RuleId, VariableId)>> {
    let bodies = items!(model, Rule).flat_map(|rule| &rule.bodies);
    let mut located: FxHashMap<_, Vec<_>> = FxHashMap::default();
    for (body, (id, rule)) in bodies.zip_eq(system.rules.enumerate()) {
        for (written, atom) in body.atoms.iter().zip_eq(&rule.atoms) {
            if written.has_brackets() {
                let variables = atom.variables().iter().map(|variable| (id, *variable));
                located.entry(written.span).or_default().extend(variables);
            }
        }
    }
    located
}

/// Returns the declared states of a component type.
pub(crate) fn states(component: &Component) -> impl Iterator<Item = &Ident> {
    component
        .items
        .iter()
        .flat_map(|item| if let ComponentItem::States(names) = item { &names[..] } else { &[] })
}
