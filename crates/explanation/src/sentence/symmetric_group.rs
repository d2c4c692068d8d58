//! A crowd in words: for which components it holds, and its places, a line each.

use paramcheck_model::component::TypeId;
use paramcheck_model::system::System;

use super::places::states_of;
use super::{Scope, Sides, holds};
use crate::ShownSet;
use crate::grammar::{SymmetricGroup, Weights};
use crate::pattern::weighted_states;

/// `set`, said as the crowd that it is.
pub(crate) fn as_symmetric_group(
    system: &System,
    symmetric_group: &SymmetricGroup,
    scope: &Scope,
    set: ShownSet,
) -> ShownSet {
    let sides = Sides::of(&set.pattern);
    let mut places = Vec::new();
    let mut say = |component: TypeId, weights: &Weights, whose: String| {
        let states = weighted_states(system, component, weights);
        if !states.is_empty() {
            let lines = states_of(&states, symmetric_group.kind.is_weighted().then_some(sides));
            places.extend(lines.into_iter().map(|states| format!("{states} of {whose}")));
        }
    };
    let mut chosen: Vec<String> = Vec::new();
    for (at, ((component, weights), letter)) in symmetric_group.chosen.iter().zip('A'..).enumerate() {
        say(*component, weights, letter.to_string());
        let name = &system.types[*component].name;
        chosen.push(if symmetric_group.is_ordered && at > 0 {
            format!("any {name} {letter} to its right")
        } else {
            format!("any {}{name} {letter}", other(&symmetric_group.chosen[..at], *component))
        });
    }
    for (component, weights) in symmetric_group.others.enumerate() {
        say(
            component,
            weights,
            format!("every {}{}", other(&symmetric_group.chosen, component), system.types[component].name),
        );
    }
    let head = if chosen.is_empty() {
        "in every instance".to_owned()
    } else {
        format!("for {}", chosen.join(" and "))
    };
    let says = format!("{head}, {}", holds(symmetric_group.kind, scope, (false, sides), "these places"));
    ShownSet { summary: format!("{says}: {}", places.join("; ")), says, places, nodes: Vec::new(), ..set }
}

fn other(before: &[(TypeId, Weights)], component: TypeId) -> &'static str {
    if before.iter().any(|(known, _)| *known == component) { "other " } else { "" }
}
