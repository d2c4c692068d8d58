//! All exclusive views of a proof in few sentences.
//!
//! A certificate has a view per rule, variable and order. What holds of two types wherever they are created is said
//! of the types, without order where that does not matter, and with the states that go alike together.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_invariants::pairs::view::{Class, Relation, View};
use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::rule::{Atom, PredicateId, RuleId};
use paramcheck_model::system::System;

use crate::fixpoint::reachable;

type Place = (TypeId, StateId);

/// Whether the first must be left of the second, and their two types.
type Kind = (bool, TypeId, TypeId);

/// Sentences that together say all of `views`.
pub(crate) fn facts(system: &System, views: &[View]) -> Vec<String> {
    if views.is_empty() {
        return Vec::new();
    }
    let ordered: BTreeSet<&[_]> =
        views.iter().filter(|view| view.relation == Relation::Ordered).map(|view| &view.places[..]).collect();
    let classes =
        in_order(system).into_iter().into_group_map_by(|(left, right)| (left.component, right.component));
    let is_never = |left: Place, right: Place| {
        classes.get(&(left.0, right.0)).into_iter().flatten().all(|&(one, other)| {
            let both = [(one, left.1), (other, right.1)];
            [&both[..], &both[..1], &both[1..]].iter().any(|places| ordered.contains(places))
        })
    };
    let mut rows: BTreeMap<(Kind, StateId), BTreeSet<StateId>> = BTreeMap::new();
    let mut others = Vec::new();
    for view in views {
        match view.places.iter().map(|&(class, state)| (class.component, state)).collect_tuple() {
            Some((left, right)) if view.relation == Relation::Ordered && is_never(left, right) => {
                let is_ordered = !is_never(right, left);
                let (one, other) = if is_ordered || left <= right { (left, right) } else { (right, left) };
                rows.entry(((is_ordered, one.0, other.0), one.1)).or_default().insert(other.1);
            }
            _ => others.push(super::view(system, view, views.len()).says),
        }
    }
    let mut alike: BTreeMap<(Kind, BTreeSet<StateId>), BTreeSet<StateId>> = BTreeMap::new();
    for ((kind, state), seconds) in rows {
        alike.entry((kind, seconds)).or_default().insert(state);
    }
    alike
        .iter()
        .map(|((kind, seconds), firsts)| sentence(system, *kind, firsts, seconds))
        .chain(others)
        .collect()
}

fn sentence(
    system: &System,
    (is_ordered, one, other): Kind,
    firsts: &BTreeSet<StateId>,
    seconds: &BTreeSet<StateId>,
) -> String {
    let [first, second] = [(one, firsts), (other, seconds)].map(|(component, states)| {
        states.iter().map(|state| format!("`{}`", system.types[component].states[*state].name)).join(" or ")
    });
    let name = &system.types[other].name;
    let who = match is_ordered {
        true => format!("{name} to its right"),
        false if one == other => format!("other {name}"),
        false => name.clone(),
    };
    format!("while some {} is in {first}, no {who} is in {second}", system.types[one].name)
}

/// The classes of two components of which the first is left of the second, over all instances.
fn in_order(system: &System) -> BTreeSet<(Class, Class)> {
    let rules_of = |predicate: PredicateId| system.predicates[predicate].rules.iter().copied();
    let calls = |id: RuleId| system.rules[id].predicate_atoms().map(|call| call.predicate);
    let created = |id: RuleId| system.rules[id].instance_atoms().map(move |atom| Class::of(id, atom));
    let of_atom = |rule, atom: &Atom| match atom {
        Atom::Instance(instance) => BTreeSet::from([Class::of(rule, instance)]),
        Atom::Predicate(call) => {
            let below = reachable([call.predicate], |predicate| rules_of(predicate).flat_map(calls));
            below.into_iter().flat_map(rules_of).flat_map(created).collect()
        }
    };
    let mut pairs = BTreeSet::new();
    for (id, rule) in system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable) {
        let mut before = BTreeSet::new();
        for own in rule.atoms.iter().map(|atom| of_atom(id, atom)) {
            pairs.extend(before.iter().copied().cartesian_product(own.iter().copied()));
            before.extend(own);
        }
    }
    pairs
}
