//! Builds the architecture of a protocol: a plain system with the same rules and links, and without behavior.

use itertools::Itertools;
use paramcheck_rewriting_model::lower::{Lowered, Purpose, lower_expanded};
use paramcheck_rewriting_model::rule::{RuleId, VariableId};
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_syntax::ast::{Atom, Component, ComponentItem, Guard, Item, Model, StateSet};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::items;

/// Returns the atoms of all rules.
pub(super) fn atoms(model: &Model) -> impl Iterator<Item = &Atom> {
    items!(model, Rule).flat_map(|rule| &rule.bodies).flat_map(|body| &body.atoms)
}

/// Locates the atoms with brackets in `system`, the architecture of `model`. Returns their rules and variables by the
/// atom's span, which is the same in all rules that repeat a part of a shape.
pub(super) fn bracketed_atoms(model: &Model, system: &System) -> FxHashMap<Span, Vec<(RuleId, VariableId)>> {
    let labeled: FxHashMap<&str, RuleId> =
        system.rules.enumerate().map(|(id, rule)| (rule.label.as_str(), id)).collect();
    let mut ordinals: FxHashMap<&str, usize> = FxHashMap::default();
    let mut located: FxHashMap<_, Vec<_>> = FxHashMap::default();
    for rule in items!(model, Rule) {
        let ordinal = ordinals.entry(&rule.head.text).or_default();
        for body in &rule.bodies {
            *ordinal += 1;
            for position in body.atoms.iter().positions(Atom::has_brackets) {
                // A rule with brackets is never dropped as a duplicate.
                let id = labeled[format!("{}.{ordinal}", rule.head.text).as_str()];
                let variables = system.rules[id].atoms[position].variables();
                located
                    .entry(body.atoms[position].span)
                    .or_default()
                    .extend(variables.iter().map(|variable| (id, *variable)));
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

/// Returns the port of each transition of a component type that has one.
fn ports(component: &Component) -> impl Iterator<Item = &Ident> {
    component.items.iter().filter_map(|item| match item {
        ComponentItem::Transition(transition) => transition.port.as_ref(),
        ComponentItem::Guard(guard) => Some(&guard.port),
        _ => None,
    })
}

/// Lowers the architecture of `model`, whose shape has been expanded.
pub(super) fn lower(model: &Model) -> Lowered {
    let items = model.items.iter().filter_map(|item| match item {
        Item::Component(written) => Some(Item::Component(component(written))),
        Item::Link(_)
        | Item::Rule(_)
        | Item::System(_)
        | Item::Shape(_)
        | Item::Critical(_)
        | Item::Liveness(_) => Some(item.clone()),
        _ => None,
    });
    lower_expanded(&Model { items: items.collect() }, Purpose::Architecture)
}

/// Returns a type with the states of `written`, and one self-loop for each of its ports.
fn component(written: &Component) -> Component {
    let Component { name, mut items, span } = written.clone();
    items.retain(|item| matches!(item, ComponentItem::States(_) | ComponentItem::Final(_)));
    let first = states(written).next().cloned().unwrap_or_else(|| {
        // The only state of a type without states has no name, and is not final.
        let state = Ident { text: String::new(), span: name.span };
        items = vec![ComponentItem::States(vec![state.clone()])];
        state
    });

    let first = StateSet::Names(vec![first]);
    for port in ports(written).unique_by(|port| &port.text).cloned() {
        items.push(ComponentItem::Guard(Guard { port, states: first.clone(), condition: None, span }));
    }
    items.push(ComponentItem::Init(first));
    Component { name, items, span }
}
