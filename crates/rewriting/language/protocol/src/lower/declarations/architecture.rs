//! Relates the syntax tree of a protocol to its architecture.

use itertools::Itertools;
use paramcheck_rewriting_rules::rule::{RuleId, VariableId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_syntax::ast::{Atom, Component, ComponentItem, Model};
use paramcheck_text::reading::Ident;

use crate::lower::items;

/// Returns the atoms of all rules.
pub(crate) fn atoms(model: &Model) -> impl Iterator<Item = &Atom> {
    items!(model, Rule).flat_map(|rule| &rule.bodies).flat_map(|body| &body.atoms)
}

/// An atom of the text, or a part of a shape.
pub(crate) struct LocatedAtom<'a> {
    pub(crate) written: &'a Atom,
    /// Its rules in the architecture, each with the variable whose component it creates.
    pub(crate) creations: Vec<(RuleId, VariableId)>,
}

/// Locates the atoms of all rules in `system`, the architecture of `model`. A part of a shape is listed only once.
pub(crate) fn located_atoms<'a>(model: &'a Model, system: &System) -> Vec<LocatedAtom<'a>> {
    let bodies = items!(model, Rule).flat_map(|rule| &rule.bodies);
    let mut located: Vec<LocatedAtom<'_>> = Vec::new();
    for (body, (id, rule)) in bodies.zip_eq(system.rules.enumerate()) {
        for (written, atom) in body.atoms.iter().zip_eq(&rule.atoms) {
            let creations = atom.variables().iter().map(|variable| (id, *variable));
            if written.part.is_some()
                && let Some(first) = located.iter_mut().find(|other| other.written.part == written.part)
            {
                first.creations.extend(creations);
            } else {
                located.push(LocatedAtom { written, creations: creations.collect() });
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
