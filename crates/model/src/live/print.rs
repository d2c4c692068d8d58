//! Prints fairness assumptions in the syntax of the language.

use itertools::Itertools;

use super::{Fairness, Strength};
use crate::component::{TransitionId, TypeId};
pub use crate::syntax::ast::live::declaration;
use crate::system::System;

/// Prints the declarations on one line, strongest first, such as `fair strong take; fair weak *;`. The result
/// is empty if only progress is assumed. For assumptions that came from a source text, parsing the result
/// gives the same assumptions.
pub fn fairness(system: &System, fairness: &Fairness) -> String {
    let line = |strength: Strength| {
        let parts = fairness.named.iter().filter(|(_, other)| **other == strength);
        let mut items = parts.map(|(&part, _)| item(system, fairness, part)).unique().collect_vec();
        if fairness.otherwise == strength {
            items.push("*".to_owned());
        }
        let is_default = strength == Strength::Progress && fairness.otherwise == strength;
        (!items.is_empty() && !is_default).then(|| format!("{} {};", declaration(strength), items.join(", ")))
    };
    [Strength::Strong, Strength::Weak, Strength::Progress, Strength::Unfair]
        .into_iter()
        .filter_map(line)
        .join(" ")
}

/// Returns the most general item that covers this transition and covers only transitions of the same
/// strength.
fn item(system: &System, fairness: &Fairness, (component, id): (TypeId, TransitionId)) -> String {
    let own = &system.types[component];
    let transition = &own.transitions[id];
    let is_alike_in = |other: TypeId| {
        let mut same = system.types[other]
            .transitions
            .enumerate()
            .filter(|(_, candidate)| candidate.port == transition.port);
        same.all(|(candidate, _)| {
            fairness.named.get(&(other, candidate)) == fairness.named.get(&(component, id))
        })
    };
    match transition.port {
        Some(port) if system.types.indices().all(is_alike_in) => system.ports[port].clone(),
        Some(port) => format!("{}.{}", own.name, system.ports[port]),
        None if is_alike_in(component) => format!("{} ->", own.name),
        None => {
            format!("{} -> {}", system.state_name(component, transition.from), own.states[transition.to].name)
        }
    }
}
