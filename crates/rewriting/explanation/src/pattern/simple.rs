//! Simplification of a pattern to an equivalent one with fewer roles and variants.
//!
//! The shapes of a certificate distinguish component types. So one position in a tree may have many roles
//! that together accept every subtree and contribute no places. This module merges the alternative roles of a
//! node by a top-down subset construction, merges equivalent roles, and removes roles that accept every tree
//! without contributing places. The test for such roles is exact, because `classes` computes, for every tree,
//! the set of roles that accept it.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_rewriting_model::rule::Rule;
use paramcheck_rewriting_model::system::System;

use super::{Pattern, Role, Start, Variant};
use crate::fixpoint::iterate;
use crate::grammar::rule_named;

/// The maximum number of roles in the subset construction. Beyond it, the pattern stays unchanged.
const MAX_ROLES: usize = 200;
/// The limits on the number of classes of trees, and on their combinations at one rule.
const MAX_CLASSES: usize = 64;
const MAX_TUPLES: usize = 20_000;
/// The maximum number of combinations of initial states at one node.
const MAX_STARTS: usize = 256;
/// The maximum number of rounds. One round of merging may enable another.
const MAX_ROUNDS: usize = 8;

/// The alternative roles of a node.
type Any = BTreeSet<usize>;

/// A variant whose children have sets of alternative roles.
type Wide = (Variant, Vec<Any>);

impl Pattern {
    /// Returns a pattern that describes the same invariants, simplified as far as the limits allow.
    pub(crate) fn simplified(mut self, system: &System) -> Pattern {
        for _ in 0..MAX_ROUNDS {
            let Some(next) = round(system, &self) else { break };
            if next == self {
                break;
            }
            self = next;
        }
        self
    }
}

/// The rules of a predicate.
pub(crate) fn rules_of<'a>(system: &'a System, predicate: &str) -> Vec<&'a Rule> {
    system.rules.iter().filter(|rule| system.predicates[rule.head].name == predicate).collect()
}

/// The combinations of initial states of a rule's components, as pairs of a variable and a state. Returns
/// `None` if there are too many.
fn starts_of<'a>(system: &'a System, rule: &'a Rule) -> Option<Vec<Vec<(&'a str, &'a str)>>> {
    let starts = rule.instance_atoms().map(|atom| {
        let variable = &rule.variables[atom.variable].name;
        let states = &system.types[atom.component].states;
        atom.initial.iter().map(move |state| (variable.as_str(), states[*state].name.as_str()))
    });
    let all = starts.multi_cartesian_product().take(MAX_STARTS + 1).collect_vec();
    (all.len() <= MAX_STARTS).then_some(all)
}

impl Variant {
    fn allows(&self, starts: &[(&str, &str)]) -> bool {
        self.starts.iter().all(|start| {
            let mut own = starts.iter().filter(|(variable, _)| *variable == start.variable);
            own.all(|(_, state)| start.states.iter().any(|known| known == state))
        })
    }
}

/// The roles whose subtrees contribute no places, whichever variants are chosen.
fn without_places(roles: &[Role]) -> Any {
    iterate((0..roles.len()).collect(), |empty| {
        let is_empty = |variant: &Variant| {
            variant.places.is_empty() && variant.roles().all(|role| empty.contains(&role))
        };
        roles.iter().positions(|role| role.variants.iter().all(is_empty)).collect()
    })
}

/// Groups the trees of each predicate by the roles in `among` that accept them, and returns these sets of
/// roles. Returns `None` if there are too many.
fn classes<'a>(system: &'a System, roles: &[Role], among: &Any) -> Option<BTreeMap<&'a str, BTreeSet<Any>>> {
    let mut classes: BTreeMap<&str, BTreeSet<Any>> = BTreeMap::new();
    loop {
        let before: usize = classes.values().map(BTreeSet::len).sum();
        for rule in system.rules.iter().filter(|rule| system.predicates[rule.head].is_reachable) {
            let head = system.predicates[rule.head].name.as_str();
            let known = rule.predicate_atoms().map(|call| {
                classes.get(system.predicates[call.predicate].name.as_str()).into_iter().flatten()
            });
            let below = known.multi_cartesian_product().take(MAX_TUPLES + 1).collect_vec();
            if below.len() > MAX_TUPLES {
                return None;
            }
            let mut new = BTreeSet::new();
            for starts in starts_of(system, rule)? {
                for below in &below {
                    let accepts = |role: &usize| {
                        let variants = &roles[*role].variants;
                        roles[*role].predicate == head
                            && variants.iter().any(|variant| {
                                let mut pairs = variant.below.iter().zip(below);
                                variant.rule == rule.label
                                    && variant.allows(&starts)
                                    && pairs
                                        .all(|(role, class)| role.is_none_or(|role| class.contains(&role)))
                            })
                    };
                    new.insert(among.iter().copied().filter(accepts).collect::<Any>());
                }
            }
            classes.entry(head).or_default().extend(new);
        }
        let after: usize = classes.values().map(BTreeSet::len).sum();
        if after > MAX_CLASSES {
            return None;
        }
        if after == before {
            return Some(classes);
        }
    }
}

/// Drops the variants that accept no finite tree.
fn productive(roles: &[Role]) -> Vec<Role> {
    let leads_to = |variant: &Variant, ends: &Any| variant.roles().all(|role| ends.contains(&role));
    let ends = iterate(Any::new(), |ends| {
        roles.iter().positions(|role| role.variants.iter().any(|variant| leads_to(variant, ends))).collect()
    });
    let mut roles = roles.to_vec();
    for role in &mut roles {
        role.variants.retain(|variant| leads_to(variant, &ends));
    }
    roles
}

fn round(system: &System, pattern: &Pattern) -> Option<Pattern> {
    let mut roles = productive(&pattern.roles);
    // Give omitted subtrees an explicit role, so that it can be merged with others.
    let mut nothing: BTreeMap<&str, usize> = BTreeMap::new();
    let count = roles.len();
    for predicate in system.predicates.iter() {
        nothing.insert(&predicate.name, roles.len());
        roles.push(Role { predicate: predicate.name.clone(), variants: Vec::new() });
    }
    let below = |rule: &Rule| -> Vec<usize> {
        let calls = rule.predicate_atoms();
        let names = calls.map(|call| system.predicates[call.predicate].name.as_str());
        names.filter_map(|name| nothing.get(name).copied()).collect()
    };
    for role in &mut roles[..count] {
        for variant in &mut role.variants {
            let default = below(&system.rules[rule_named(system, &variant.rule)?]);
            for (child, default) in variant.below.iter_mut().zip(default) {
                child.get_or_insert(default);
            }
        }
    }
    for rule in system.rules.iter() {
        let role = *nothing.get(system.predicates[rule.head].name.as_str())?;
        let below = below(rule).into_iter().map(Some).collect();
        let variant = Variant { rule: rule.label.clone(), starts: Vec::new(), places: Vec::new(), below };
        roles[role].variants.push(variant);
    }
    let empty = without_places(&roles);
    let classes = classes(system, &roles, &empty)?;
    let canonical = |any: Any| -> Any {
        let Some(first) = any.first() else { return any };
        let predicate = roles[*first].predicate.as_str();
        let mut trees = classes.get(predicate).into_iter().flatten();
        let is_nothing = any.is_subset(&empty) && trees.all(|class| !class.is_disjoint(&any));
        match nothing.get(predicate) {
            Some(role) if is_nothing => BTreeSet::from([*role]),
            _ => any,
        }
    };
    let mut order = vec![BTreeSet::from([0])];
    let mut variants: Vec<Vec<Wide>> = Vec::new();
    while let Some(any) = order.get(variants.len()) {
        let own = any.iter().flat_map(|role| &roles[*role].variants).map(|variant| {
            let below = variant.below.iter().flatten().map(|role| canonical(BTreeSet::from([*role])));
            (Variant { below: Vec::new(), ..variant.clone() }, below.collect())
        });
        let own = merge_variants(system, own.collect(), &canonical);
        for child in own.iter().flat_map(|(_, below)| below) {
            if !order.contains(child) {
                order.push(child.clone());
            }
        }
        variants.push(own);
        if order.len() > MAX_ROLES {
            return None;
        }
    }
    let is_nothing = |any: &Any| any.len() == 1 && any.iter().all(|role| *role >= count);
    let new = order.iter().zip(variants).map(|(any, variants)| {
        let variants = variants.into_iter().map(|(variant, below)| {
            let number = |any: &Any| {
                if is_nothing(any) { None } else { order.iter().position(|known| known == any) }
            };
            Variant { below: below.iter().map(number).collect(), ..variant }
        });
        let predicate = any.first().map_or_else(String::new, |role| roles[*role].predicate.clone());
        Role { predicate, variants: variants.collect() }
    });
    Some(minimized(new.collect()))
}

/// Merges variants that differ in one child or in one initial condition, until no more can be merged.
fn merge_variants(system: &System, mut variants: Vec<Wide>, canonical: &impl Fn(Any) -> Any) -> Vec<Wide> {
    variants.sort();
    variants.dedup();
    'again: loop {
        for first in 0..variants.len() {
            for other in first + 1..variants.len() {
                if let Some(both) = both(system, &variants[first], &variants[other], canonical) {
                    variants[first] = both;
                    variants.remove(other);
                    continue 'again;
                }
            }
        }
        variants.sort();
        return variants;
    }
}

/// Returns a variant that is exactly the union of `first` and `other`, if such a variant exists.
fn both(system: &System, first: &Wide, other: &Wide, canonical: &impl Fn(Any) -> Any) -> Option<Wide> {
    if (&first.0.rule, &first.0.places) != (&other.0.rule, &other.0.places) {
        return None;
    }
    let differs: Vec<usize> = (0..first.1.len()).filter(|at| first.1[*at] != other.1[*at]).collect();
    if first.0.starts == other.0.starts {
        return match differs[..] {
            [] => Some(first.clone()),
            [at] => {
                let mut both = first.clone();
                both.1[at] = canonical(first.1[at].union(&other.1[at]).copied().collect());
                Some(both)
            }
            _ => None,
        };
    }
    if !differs.is_empty() {
        return None;
    }
    let rule = &system.rules[rule_named(system, &first.0.rule)?];
    let all = |variant: &Variant| -> Vec<Start> {
        let start = |atom: &paramcheck_rewriting_model::rule::InstanceAtom| {
            let variable = rule.variables[atom.variable].name.clone();
            let known = variant.starts.iter().find(|start| start.variable == variable);
            let states = &system.types[atom.component].states;
            let free = || atom.initial.iter().map(|state| states[*state].name.clone()).collect();
            Start { states: known.map_or_else(free, |start| start.states.clone()), variable }
        };
        rule.instance_atoms().map(start).collect()
    };
    let free = all(&Variant { starts: Vec::new(), ..first.0.clone() });
    let mut mine = all(&first.0);
    let theirs = all(&other.0);
    let positions: Vec<usize> = (0..mine.len()).filter(|at| mine[*at] != theirs[*at]).collect();
    let [at] = positions[..] else { return None };
    let is_in = |state: &String| mine[at].states.contains(state) || theirs[at].states.contains(state);
    mine[at].states = free[at].states.iter().filter(|state| is_in(state)).cloned().collect();
    let starts = mine.into_iter().zip(free).filter(|(start, free)| start != free).map(|(start, _)| start);
    Some((Variant { starts: starts.collect(), ..first.0.clone() }, first.1.clone()))
}

/// Merges equivalent roles by partition refinement, and drops unreachable ones.
pub(super) fn minimized(roles: Vec<Role>) -> Pattern {
    let renumbered = |role: &Role, number: &dyn Fn(usize) -> Option<usize>| -> BTreeSet<Variant> {
        let below = |variant: &Variant| variant.below.iter().map(|role| role.and_then(number)).collect();
        role.variants.iter().map(|variant| Variant { below: below(variant), ..variant.clone() }).collect()
    };
    let mut class: Vec<usize> = vec![0; roles.len()];
    let mut count = 1;
    loop {
        let mut numbers: BTreeMap<(&str, BTreeSet<Variant>), usize> = BTreeMap::new();
        let next = roles.iter().map(|role| {
            let number = numbers.len();
            *numbers.entry((&role.predicate, renumbered(role, &|below| Some(class[below])))).or_insert(number)
        });
        class = next.collect();
        if numbers.len() == count {
            break;
        }
        count = numbers.len();
    }
    let member = |number: usize| class.iter().position(|known| *known == number);
    let mut order: Vec<usize> = class.first().copied().into_iter().collect();
    let mut position = 0;
    while let Some(role) = order.get(position).and_then(|number| member(*number)) {
        position += 1;
        for below in roles[role].variants.iter().flat_map(|variant| &variant.below).flatten() {
            if !order.contains(&class[*below]) {
                order.push(class[*below]);
            }
        }
    }
    let number = |role: usize| order.iter().position(|known| *known == class[role]);
    let kept = order.iter().filter_map(|number| member(*number)).map(|role| {
        let variants = renumbered(&roles[role], &number);
        Role { predicate: roles[role].predicate.clone(), variants: variants.into_iter().collect() }
    });
    Pattern { roles: kept.collect() }
}
