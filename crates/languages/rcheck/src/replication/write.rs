//! Prints a translation, with one declaration on each line.

use itertools::Itertools;

use crate::replication::Translation;
use crate::replication::expression::{TRUE, name};
use crate::replication::layout::{Layout, Storage, UnitId};
use crate::replication::monitor::Monitor;
use crate::replication::steps::{Action, Behavior};
use crate::syntax::model::Type;

pub(crate) fn model(layout: &Layout, behavior: &Behavior, monitor: &Monitor) -> Translation {
    let mut lines = Vec::new();
    for declared in
        layout.enums.iter().chain([&layout.channels]).filter(|declared| !declared.values.is_empty())
    {
        lines.push(format!("type {} = {{{}}};", declared.name, declared.values.join(", ")));
    }
    lines.push(format!("type Location = {{{}}};", layout.units.iter().map(|unit| &unit.tag).join(", ")));

    let added = |unit| {
        monitor.variables.iter().filter(move |(owner, _)| *owner == unit).map(|(_, text)| text.clone())
    };
    for (id, unit) in layout.units.enumerate() {
        let storages = std::iter::once(&unit.counter).chain(unit.locals.iter());
        let mut declarations =
            storages.flat_map(|storage| variables(layout, id, storage)).chain(added(Some(id)));
        if unit.is_group {
            lines.push(format!("component {} {{\n{}\n}}", unit.name, declarations.join("\n")));
        } else {
            lines.extend(declarations);
        }
    }
    lines.extend(added(None));

    lines.push(format!(
        "system {};",
        layout.groups().map(|(_, group)| format!("many {}", group.name)).join(", ")
    ));
    lines.extend(
        behavior
            .initial
            .iter()
            .filter(|condition| **condition != TRUE)
            .map(|condition| format!("init {condition};")),
    );

    for (position, action) in behavior.actions.iter().enumerate() {
        let update = monitor.updates.get(position).map_or("", String::as_str);
        lines.push(format!(
            "action {}({}) when {} {{ {update}{}}}",
            action.name,
            parameters(layout, action),
            action.guard,
            action.block
        ));
    }

    lines.extend_from_slice(&monitor.properties);
    let obligations = monitor.safety.iter().chain(&monitor.liveness).cloned().collect();
    Translation { text: lines.join("\n") + "\n", obligations, labels: monitor.labels.clone() }
}

/// Returns the declarations of the variables of `storage`.
fn variables(layout: &Layout, unit: UnitId, storage: &Storage) -> Vec<String> {
    let types = match storage.ty {
        Type::Bool => vec!["bool".to_owned()],
        Type::Range(low, high) => vec![format!("{low}..{high}")],
        Type::Enum(id) => vec![layout.enums[id].name.clone()],
        Type::Channel => vec![layout.channels.name.clone()],
        Type::Location => ["Location".to_owned()]
            .into_iter()
            .chain(layout.groups().map(|(_, group)| format!("{}?", group.name)))
            .collect(),
        Type::Int => unreachable!("every stored number has a range"),
    };
    let values = match layout.initial(&layout.party(unit, "self"), storage) {
        Some(value) => layout.parts(value),
        None => vec![name("any"); types.len()],
    };
    itertools::izip!(&storage.variables, types, values)
        .map(|(name, ty, value)| format!("var {name}: {ty} = {value};"))
        .collect()
}

fn parameters(layout: &Layout, action: &Action) -> String {
    let parties = action.event.actors().map(|actor| &actor.party);
    let members = parties
        .filter_map(|party| Some(format!("{}: {}", party.member.as_ref()?, layout.units[party.unit].name)));
    let choices =
        action.event.choices.values().map(|choice| format!("{}: 0..{}", choice.name, choice.count - 1));
    members.chain(choices).join(", ")
}
