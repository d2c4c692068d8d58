//! The terms of a pattern's formula, by rule and variable.
//!
//! If every instance has the set, and each rule contributes the same places wherever it is applied, the terms
//! refer only to types and rules. Otherwise they refer to nodes by letters (`nodes`), and the invariant
//! applies wherever a tree has such nodes.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_rewriting_model::system::System;

use super::nodes::{Nodes, which, with_starts};
use super::{Claim, Sides, Term, Words, by_weight, enumeration, side, terms};
use crate::pattern::{Pattern, Places, Variant, Weighted};

/// The label of a rule, and a variable for which the rule creates a component.
type Origin<'a> = (&'a str, &'a str);

/// A component type, and those of its states that belong to an invariant.
type Counted<'a> = (&'a str, &'a [Weighted]);

/// The length of the node definitions of a pattern, in bytes.
pub(crate) fn length(system: &System, pattern: &Pattern) -> usize {
    Nodes::of(system, pattern).lines().iter().map(String::len).sum()
}

/// Describes a pattern. `is_everywhere` is whether every instance has exactly one of its sets.
pub(crate) fn words(system: &System, pattern: &Pattern, claim: Claim, is_everywhere: bool) -> Words {
    if is_everywhere && let Some(by_rule) = pattern.uniform(system) {
        return claim.about(&uniform_groups(system, &by_rule));
    }
    let nodes = Nodes::of(system, pattern);
    let mut terms = Vec::new();
    let mut lines = nodes.lines();
    for &role in &nodes.order {
        if has_alternatives(&nodes, role) {
            let (symbols, definitions) = alternatives(&nodes, role);
            terms.extend(symbols);
            lines.extend(definitions);
        } else {
            terms.extend(terms_at(&nodes, role));
        }
    }
    let scope = match is_everywhere {
        true => "over these nodes of the rewriting tree",
        false => "wherever the rewriting tree has these nodes",
    };
    Words { statement: format!("{}, {scope}", claim.formula(&terms)), terms, nodes: lines }
}

/// The terms for the components of a named node.
fn terms_at(nodes: &Nodes<'_>, role: usize) -> Vec<Term> {
    let mut groups: BTreeMap<Counted<'_>, BTreeSet<BTreeSet<Origin<'_>>>> = BTreeMap::new();
    for variant in nodes.named_variants(role) {
        let mut own: BTreeMap<Counted<'_>, BTreeSet<Origin<'_>>> = BTreeMap::new();
        for Places { variable, component, states } in &variant.places {
            own.entry((component, states)).or_default().insert((&variant.rule, variable));
        }
        for (key, origins) in own {
            groups.entry(key).or_default().insert(origins);
        }
    }
    // Variants for different rules share a term, unless two variants for one rule differ in it.
    let groups = groups.into_iter().flat_map(|(key, origins)| {
        let rules: BTreeSet<&str> = origins.iter().flatten().map(|(rule, _)| *rule).collect();
        let all: BTreeSet<Origin<'_>> = origins.iter().flatten().copied().collect();
        let origins = if rules.len() == origins.len() { vec![all] } else { origins.into_iter().collect() };
        origins.into_iter().map(move |origins| (key, origins))
    });
    // Types with the same states share a term too.
    let mut merged: Vec<((i64, String), Vec<String>)> = Vec::new();
    for ((component, states), origins) in groups {
        let (noun, location) = component_at(nodes, role, component, &origins);
        let condition = condition_on_children(nodes, role, (component, states), &origins);
        for (weight, states) in by_weight(states) {
            let key = (weight, format!("{location} in {states}{condition}"));
            match merged.iter_mut().find(|(known, _)| *known == key) {
                Some((_, nouns)) => nouns.push(noun.clone()),
                None => merged.push((key, vec![noun.clone()])),
            }
        }
    }
    let terms = merged.into_iter().map(|((weight, rest), nouns)| {
        (weight, format!("#({} {rest})", enumeration(nouns.iter().sorted(), "or")))
    });
    terms.collect()
}

/// Whether a role has two variants that differ in their places, but not in their rule or the letters of their
/// children.
fn has_alternatives(nodes: &Nodes<'_>, role: usize) -> bool {
    nodes.named_variants(role).combinations(2).any(|pair| {
        pair[0].rule == pair[1].rule
            && pair[0].places != pair[1].places
            && letters_below(nodes, pair[0]) == letters_below(nodes, pair[1])
    })
}

/// For a role with alternatives, returns a symbol for its share in each side of the formula, and lines that
/// define the symbols case by case.
fn alternatives(nodes: &Nodes<'_>, role: usize) -> (Vec<Term>, Vec<String>) {
    let names = match Sides::of(nodes.pattern) {
        Sides { left: true, right: true } => vec![(1, "left"), (-1, "right")],
        Sides { right, .. } => vec![(if right { -1 } else { 1 }, "count")],
    };
    let symbols: Vec<Term> =
        names.into_iter().map(|(sign, name)| (sign, format!("{name}({})", nodes.letter(role)))).collect();
    let mut by_condition: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for variant in nodes.named_variants(role) {
        let own = variant.places.iter().flat_map(|Places { variable, component, states }| {
            terms(&format!("{component} {variable}"), states)
        });
        let own = own.collect_vec();
        let mut values = symbols.iter().map(|(sign, symbol)| format!("{symbol} = {}", side(&own, *sign, 0)));
        by_condition.entry(condition(nodes, role, variant)).or_default().insert(values.join(" and "));
    }
    let lines = by_condition.into_iter().map(|(condition, choices)| {
        let note = if choices.len() > 1 { " (each choice gives an invariant)" } else { "" };
        format!("if {condition}, then {}{note}", choices.iter().join(", or "))
    });
    (symbols, lines.collect())
}

/// The positions at which a variant continues, each with the letters of the child.
fn letters_below(nodes: &Nodes<'_>, variant: &Variant) -> Vec<(usize, String)> {
    variant.below.iter().enumerate().filter_map(|(at, role)| Some((at, nodes.letters((*role)?)))).collect()
}

/// The condition under which a variant applies, as in `C has rule Chain.1`. It mentions the children if
/// another variant for this rule continues differently.
fn condition(nodes: &Nodes<'_>, role: usize, variant: &Variant) -> String {
    let own = letters_below(nodes, variant);
    let rule = format!("{} has rule {}", nodes.letter(role), with_starts(variant));
    let mut variants = nodes.named_variants(role);
    if variants.all(|other| other.rule != variant.rule || letters_below(nodes, other) == own) {
        return rule;
    }
    format!("{rule} and {}", children(variant.below.len(), &own))
}

/// A condition on the children that selects the variants with these places. It is empty if all variants for
/// their rules have them.
fn condition_on_children(
    nodes: &Nodes<'_>,
    role: usize,
    (component, states): Counted<'_>,
    origins: &BTreeSet<Origin<'_>>,
) -> String {
    let variants =
        nodes.named_variants(role).filter(|variant| origins.iter().any(|(rule, _)| variant.rule == **rule));
    let (with, without): (Vec<&Variant>, Vec<&Variant>) = variants.partition(|variant| {
        let own =
            variant.places.iter().filter(|places| places.component == component && places.states == states);
        let own: BTreeSet<Origin<'_>> =
            own.map(|places| (variant.rule.as_str(), places.variable.as_str())).collect();
        own.is_subset(origins) && !own.is_empty()
    });
    let conditions = with.iter().map(|variant| children(variant.below.len(), &letters_below(nodes, variant)));
    if without.is_empty() { String::new() } else { format!(", if {}", conditions.unique().join(", or ")) }
}

/// Describes the named children of a node with `count` children, as in `the first child is B`.
fn children(count: usize, letters: &[(usize, String)]) -> String {
    if letters.is_empty() {
        return "nothing is counted below it".to_owned();
    }
    letters.iter().map(|(at, letters)| format!("{} is {letters}", which(&[*at], count))).join(" and ")
}

/// A noun for some components of a named node, and their location: `Inner` and `at A`, `Phil q` and `at A`,
/// or `Phil` and `at A created by Chain.1 (q)`.
fn component_at(
    nodes: &Nodes<'_>,
    role: usize,
    component: &str,
    origins: &BTreeSet<Origin<'_>>,
) -> (String, String) {
    let system = nodes.system;
    let location = format!("at {}", nodes.letter(role));
    let count = |label: &str| -> usize {
        let rules = system.rules.iter().filter(|rule| rule.label == label);
        let atoms = rules.flat_map(|rule| rule.instance_atoms());
        atoms.filter(|atom| system.types[atom.component].name == component).count()
    };
    let rules = nodes.named_variants(role).map(|variant| variant.rule.as_str());
    let creators: BTreeSet<&str> = rules.filter(|rule| count(rule) > 0).collect();
    let used: BTreeSet<&str> = origins.iter().map(|(rule, _)| *rule).collect();
    let variables = |rule: &str| -> Vec<&str> {
        origins.iter().filter(|(own, _)| *own == rule).map(|(_, variable)| *variable).collect()
    };
    if creators == used && used.iter().all(|rule| variables(rule).len() == count(rule)) {
        return (component.to_owned(), location);
    }
    match used.iter().map(|rule| variables(rule)).all_equal_value() {
        Ok(variables) if creators == used => (format!("{component} {}", variables.join(" or ")), location),
        _ => {
            let origins = origins.iter().copied().collect_vec();
            (component.to_owned(), format!("{location} {}", created_by(&origins)))
        }
    }
}

/// The nouns and states of a set to which each rule contributes the same places wherever it is applied.
fn uniform_groups(system: &System, by_rule: &BTreeMap<&str, &[Places]>) -> Vec<(String, Vec<Weighted>)> {
    let mut groups: BTreeMap<Counted<'_>, Vec<Origin<'_>>> = BTreeMap::new();
    // List the rules in the order of the model.
    for rule in system.rules.iter() {
        for Places { variable, component, states } in
            by_rule.get(rule.label.as_str()).copied().unwrap_or_default()
        {
            groups.entry((component, states)).or_default().push((&rule.label, variable));
        }
    }
    let groups = groups.into_iter().map(|((component, states), origins)| {
        let rules = system.rules.iter().filter(|rule| system.predicates[rule.head].is_reachable);
        let atoms = rules.flat_map(|rule| rule.instance_atoms());
        let is_all =
            origins.len() == atoms.filter(|atom| system.types[atom.component].name == component).count();
        let noun =
            if is_all { component.to_owned() } else { format!("{component} {}", created_by(&origins)) };
        (noun, states.to_vec())
    });
    groups.collect()
}

/// Lists origins, as in `created by Chain.1 (x, z) or Chain.2 (x)`.
fn created_by(origins: &[Origin<'_>]) -> String {
    let rules = origins
        .chunk_by(|first, second| first.0 == second.0)
        .map(|chunk| format!("{} ({})", chunk[0].0, chunk.iter().map(|(_, variable)| variable).join(", ")));
    format!("created by {}", enumeration(rules, "or"))
}
