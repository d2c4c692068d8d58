//! The title of a system: its name, and the component types that occur any number of times.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::rule::{PredicateId, Rule};
use paramcheck_rewriting_rules::system::System;

use super::words;

/// The maximum number of rules for which the title lists the unbounded component types. Finding them takes
/// quadratic time.
const MAX_TITLE_RULES: usize = 200;

/// The name of a system, with the component types that can occur any number of times.
pub(crate) fn title(system: &System) -> String {
    match unbounded_types(&system.without_bounds()).as_slice() {
        [] => system.name().to_owned(),
        types => format!("{}, any number of {}", system.name(), words::listed(types)),
    }
}

/// The names of the component types that can occur any number of times. These are the types that a recursive
/// rule creates, either directly or through a call next to the recursive call.
fn unbounded_types(system: &System) -> Vec<&str> {
    if system.rules.len() > MAX_TITLE_RULES {
        return Vec::new();
    }
    let below = system.predicates.indices().map(|predicate| rules_below(system, predicate)).collect_vec();
    let mut is_unbounded = vec![false; system.types.len()];
    for rule in &below[system.root.index()] {
        let calls = rule.predicate_atoms().map(|call| &below[call.predicate.index()]).collect_vec();
        let is_recursive = |rules: &&Vec<&Rule>| rules.iter().any(|other| other.head == rule.head);
        let recursive = calls.iter().positions(is_recursive).collect_vec();
        if recursive.is_empty() {
            continue;
        }
        let siblings = calls.iter().enumerate().filter(|(position, _)| recursive != [*position]);
        let repeated = siblings.flat_map(|(_, rules)| rules.iter()).chain([rule]);
        for atom in repeated.flat_map(|rule| rule.instance_atoms()) {
            is_unbounded[atom.component.index()] = true;
        }
    }
    let types = system.types.iter().zip(is_unbounded);
    types.filter(|(_, is_unbounded)| *is_unbounded).map(|(definition, _)| definition.name.as_str()).collect()
}

/// The rules that may occur in a tree whose root rewrites `start`.
fn rules_below(system: &System, start: PredicateId) -> Vec<&Rule> {
    let mut is_seen = vec![false; system.predicates.len()];
    let mut rules = Vec::new();
    let mut pending = vec![start];
    while let Some(predicate) = pending.pop() {
        if std::mem::replace(&mut is_seen[predicate.index()], true) {
            continue;
        }
        for rule in system.predicates[predicate].rules.iter().map(|&id| &system.rules[id]) {
            pending.extend(rule.predicate_atoms().map(|call| call.predicate));
            rules.push(rule);
        }
    }
    rules
}
