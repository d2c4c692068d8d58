//! Removes unbounded types that nothing uses from a model whose steps are only arrows.
//!
//! The values of such a type are components of the architecture. So merely declaring one would change every formula,
//! picture and export, and rule out liveness proofs.

use paramcheck_base::graph::reachable;
use paramcheck_rewriting_syntax::ast::{ComponentItem, Item, Model};
use paramcheck_rewriting_syntax::print::print;
use rustc_hash::{FxHashMap, FxHashSet};

use super::history::LONGER;
use super::passive::variables;
use super::sequences::FUNCTIONS;
use crate::model::names::Global;
use crate::model::{Initial, Protocol};

/// Returns `model` without the declarations that depend on an unbounded type of its `protocol`. Returns `None` if there
/// are none, or if a step or a condition may depend on one.
pub(super) fn without_unbounded(model: &Model, protocol: &Protocol) -> Option<Model> {
    let has_steps = protocol.bodies().next().is_some();
    if !protocol.has_passive_types() || !has_steps || !protocol.has_only_arrows() {
        return None;
    }

    // Even an unused reference excludes the instances without a component to refer to.
    for variable in protocol.variables.iter().filter(|variable| variable.initial == Initial::Any) {
        if variable.ty.component().is_some() && !protocol.is_passive(&variable.ty) {
            return None;
        }
    }

    let unbounded = unbounded_names(model, protocol);
    if unbounded.iter().any(|name| has_other_meaning(protocol, name)) {
        return None;
    }

    let is_unbounded = |item: &Item| declared_names(item).iter().any(|name| unbounded.contains(*name));
    let mut items = model.items.clone();
    items.retain(|item| !is_unbounded(item));

    for item in &mut items {
        match item {
            Item::Component(component) => component.items.retain(|part| match part {
                ComponentItem::Variables(declaration) => !is_unbounded(&Item::Variables(declaration.clone())),
                _ => true,
            }),
            // Their variables are local. If brackets give a value to a removed variable, lowering fails.
            Item::Rule(_) | Item::Link(_) => {}
            _ if words(item).is_disjoint(&unbounded) => {}
            _ => return None,
        }
    }
    Some(Model { items })
}

/// Returns the names of the unbounded types, and of the declarations that mention one, directly or not.
fn unbounded_names(model: &Model, protocol: &Protocol) -> FxHashSet<String> {
    let mut declarations = model.items.clone();
    declarations.retain(|item| matches!(item, Item::Type(_) | Item::Definition(_)));
    declarations.extend(variables(model).into_iter().cloned().map(Item::Variables));

    let mut users: FxHashMap<String, Vec<&str>> = FxHashMap::default();
    for declaration in &declarations {
        for word in words(declaration) {
            users.entry(word).or_default().extend(declared_names(declaration));
        }
    }

    let types = protocol.passive.types.iter().map(|passive| &*protocol.architecture.types[passive.ty].name);
    let names = reachable(types.chain(["seq"]), |name| users.get(name).into_iter().flatten().copied());
    names.into_iter().map(str::to_owned).collect()
}

/// Whether `name` would denote something else without its declaration. Otherwise, any remaining use is an error.
fn has_other_meaning(protocol: &Protocol, name: &str) -> bool {
    let names = &protocol.names;
    FUNCTIONS.contains(&name)
        || name == LONGER
        || names.errors.contains_key(name)
        || names.links.contains_key(name)
        || matches!(names.globals.get(name), Some((Global::Symbol(_) | Global::Constant(_), _)))
}

fn declared_names(item: &Item) -> Vec<&str> {
    match item {
        Item::Type(definition) => vec![&definition.name.text],
        Item::Definition(definition) => vec![&definition.name.text],
        Item::Variables(variables) => {
            variables.declared.iter().map(|declared| &*declared.name.text).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns a superset of the names in `item`.
fn words(item: &Item) -> FxHashSet<String> {
    let text = print(&Model { items: vec![item.clone()] });
    let is_separator = |c: char| c.is_ascii() && !c.is_ascii_alphanumeric() && !matches!(c, '_' | '\'');
    text.split(is_separator).map(str::to_owned).collect()
}
