//! Prints fairness assumptions in the syntax of the language.

use itertools::Itertools;

use super::fairness::{Declared, Grouping, Subject};
use super::{Fairness, Strength};
use crate::component::{TransitionId, TypeId};
use crate::system::System;
pub use paramcheck_rewriting_syntax::ast::live::declaration;

/// Prints the declarations on one line, strongest first, such as `fair strong take; fair weak *;`. The result
/// is empty if only progress is assumed. For assumptions that came from a source text, parsing the result
/// gives the same assumptions.
pub fn fairness(system: &System, fairness: &Fairness) -> String {
    let all_items = items(system, fairness);
    let line = |strength: Strength| {
        let items = all_items.iter().zip(fairness.strengths()).filter(|(_, other)| *other == strength);
        let text = items.map(|(item, _)| item).unique().join(", ");
        let is_default = strength == Strength::Progress && fairness.otherwise.strength == strength;
        (!text.is_empty() && !is_default).then(|| format!("{} {text};", declaration(strength)))
    };
    [Strength::Strong, Strength::Weak, Strength::Progress, Strength::Unfair]
        .into_iter()
        .filter_map(line)
        .join(" ")
}

/// Returns a name for a transition that no other one has, such as `Node.idle -take-> busy`.
pub fn transition(system: &System, (component, id): (TypeId, TransitionId)) -> String {
    let ty = &system.types[component];
    let transition = &system.types[component].transitions[id];
    let port = transition.port.map(|port| format!("-{}", system.ports[port])).unwrap_or_default();
    format!("{} {port}-> {}", system.state_name(component, transition.from), ty.states[transition.to].name)
}

/// Returns an item of a declaration for each of the [strengths](Fairness::strengths).
pub fn items(system: &System, fairness: &Fairness) -> Vec<String> {
    let groupings = fairness.named.values().map(|declared| declared.grouping).collect_vec();
    let names = fairness
        .named
        .iter()
        .map(|(subject, declared)| name(system, fairness, *subject, *declared))
        .collect_vec();
    let item = |(name, grouping): (&str, Grouping)| match grouping {
        Grouping::Unchanged => name.to_owned(),
        Grouping::Each => format!("each {name}"),
        Grouping::Union(_) => {
            groupings.iter().positions(|other| *other == grouping).map(|at| &names[at]).unique().join(" | ")
        }
    };
    let named = names.iter().map(String::as_str).zip(groupings.iter().copied());
    named.chain([("*", fairness.otherwise.grouping)]).map(item).collect()
}

/// Returns the most general name that covers `subject`, and only subjects with the same declaration.
fn name(system: &System, fairness: &Fairness, subject: Subject, declared: Declared) -> String {
    let is_alike = |other| fairness.named.get(&other) == Some(&declared);
    match subject {
        Subject::Port(component, port) => {
            let mut owners =
                system.types.enumerate().filter(|(_, ty)| ty.transitions_on(port).next().is_some());
            match owners.all(|(other, _)| is_alike(Subject::Port(other, port))) {
                true => system.ports[port].clone(),
                false => format!("{}.{}", system.types[component].name, system.ports[port]),
            }
        }
        Subject::Internal(component, id) => {
            let ty = &system.types[component];
            let mut statements =
                ty.internal_transitions().map(|(other, _)| fairness.written(component, other));
            if !matches!(declared.grouping, Grouping::Union(_))
                && statements.all(|other| is_alike(Subject::Internal(component, other)))
            {
                return format!("{} ->", ty.name);
            }
            format!(
                "{} -> {}",
                system.state_name(component, ty.transitions[id].from),
                ty.states[ty.transitions[id].to].name
            )
        }
        Subject::Action(position) => format!("action {}", position + 1),
    }
}
