//! The exclusive views of a proof as lemmas, in few sentences.
//!
//! A certificate has one view for each combination of rules, variables, states and order. A lemma is stated
//! for whole component types, and without an order, if the other views prove that too. Lemmas that differ
//! only in the states of one component are merged.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_invariants::pairs::view::{Class, Relation, View};
use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::rule::{Atom, PredicateId, RuleId};
use paramcheck_model::system::System;

use super::{either, exclusion};
use crate::fixpoint::reachable;

/// With more classes than this, lemmas about three components are not generalized to types.
const MAX_CLASSES: usize = 10;

/// The components of one type, or only those of one class.
type Subject = (TypeId, Option<Class>);

/// The claim that distinct components in some relation are never all in the given states.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Lemma {
    relation: Relation,
    /// Whether the components must appear in the order of `parts`.
    is_ordered: bool,
    parts: Vec<(Subject, BTreeSet<StateId>)>,
}

/// Returns sentences that together imply all of `views`, and follow from `proved`, which must include
/// `views`.
pub(crate) fn lemmas(system: &System, views: &BTreeSet<View>, proved: &BTreeSet<View>) -> Vec<String> {
    let rules = system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable);
    let classes = rules.flat_map(|(id, _)| created(system, id)).collect_vec();
    let mut orders = BTreeMap::new();
    let mut lemmas = Vec::new();
    for view in views {
        let order = orders.entry(view.relation).or_insert_with(|| in_order(system, view.relation));
        lemmas.push(generalized(view, proved, &classes, order));
    }
    for at in (0..lemmas.iter().map(|lemma| lemma.parts.len()).max().unwrap_or(0)).rev() {
        let mut merged: BTreeMap<Lemma, BTreeSet<StateId>> = BTreeMap::new();
        for mut lemma in lemmas {
            let states = lemma.parts.get_mut(at).map(|(_, states)| std::mem::take(states));
            merged.entry(lemma).or_default().extend(states.into_iter().flatten());
        }
        let restored = merged.into_iter().map(|(mut lemma, states)| {
            if let Some(part) = lemma.parts.get_mut(at) {
                part.1 = states;
            }
            lemma
        });
        lemmas = restored.collect();
    }
    lemmas.iter().map(|lemma| sentence(system, lemma)).collect()
}

/// Generalizes `view` as far as `proved` allows. `order` is [`in_order`] for its relation.
fn generalized(
    view: &View,
    proved: &BTreeSet<View>,
    classes: &[Class],
    order: &BTreeSet<(Class, Class)>,
) -> Lemma {
    let (relation, count) = (view.relation, view.places.len());
    // Either no instance has these classes in this order, or a view excludes some of the places.
    let is_excluded = |places: Vec<(Class, StateId)>| {
        places.iter().combinations(2).any(|pair| !order.contains(&(pair[0].0, pair[1].0)))
            || places.into_iter().powerset().any(|places| {
                proved.contains(&View { relation, places: places.clone() })
                    || proved.contains(&View { relation: Relation::Ordered, places })
            })
    };
    let is_proved = |parts: Vec<(Subject, StateId)>| {
        let places = parts.into_iter().map(|((component, only), state)| {
            let of_type = classes.iter().copied().filter(|class| class.component == component);
            let fitting = of_type.filter(|class| only.is_none_or(|only| only == *class));
            fitting.map(|class| (class, state)).collect_vec()
        });
        relation != Relation::Bound && places.multi_cartesian_product().all(is_excluded)
    };
    let parts = |subject: fn(Class) -> Option<Class>| {
        view.places.iter().map(|&(class, state)| ((class.component, subject(class)), state)).collect_vec()
    };
    let is_about_types = (count <= 2 || classes.len() <= MAX_CLASSES) && is_proved(parts(|_| None));
    let mut parts = if is_about_types { parts(|_| None) } else { parts(Some) };
    let is_ordered = !parts.iter().copied().permutations(count).all(is_proved);
    if !is_ordered {
        parts.sort();
    }
    let parts = parts.into_iter().map(|(subject, state)| (subject, BTreeSet::from([state])));
    Lemma { relation, is_ordered, parts: parts.collect() }
}

fn sentence(system: &System, lemma: &Lemma) -> String {
    let mut rule = "";
    let parts = lemma.parts.iter().map(|((component, class), states)| {
        let component = &system.types[*component];
        let mut noun = component.name.clone();
        if let Some(class) = class {
            rule = &system.rules[class.rule].label;
            noun += &format!(" `{}`", system.rules[class.rule].variables[class.variable].name);
            if lemma.relation != Relation::Bound {
                noun += &format!(" of rule {rule}");
            }
        }
        (noun, either(states.iter().map(|state| &component.states[*state].name)))
    });
    let parts = parts.collect_vec();
    match lemma.relation {
        Relation::Ordered => exclusion(&parts, lemma.is_ordered),
        Relation::Bound => in_rule(rule, &parts),
        Relation::Within(cluster) => {
            let is_recursive =
                reachable(calls(system, cluster), |head| calls(system, head)).contains(&cluster);
            let nested = if is_recursive { " (excluding nested ones)" } else { "" };
            let name = &system.predicates[cluster].name;
            format!("within one {name}{nested}, {}", exclusion(&parts, lemma.is_ordered))
        }
    }
}

/// States that, wherever `rule` is applied, some of its variables are never in the given states at the same
/// time. Each part has a noun for a variable, and its states.
pub(crate) fn in_rule(rule: &str, parts: &[(String, String)]) -> String {
    let Some(((noun, states), others)) = parts.split_last() else { return String::new() };
    let conditions = others.iter().map(|(noun, states)| format!("{noun} is in {states}")).join(" and ");
    match others {
        [] => format!("in rule {rule}, {noun} is never in {states}"),
        _ => format!("in rule {rule}, while {conditions}, {noun} is not in {states}"),
    }
}

/// The classes of the components that a rule creates.
fn created(system: &System, id: RuleId) -> impl Iterator<Item = Class> {
    system.rules[id].instance_atoms().map(move |atom| Class::of(id, atom))
}

/// The predicates that the rules of `head` call.
fn calls(system: &System, head: PredicateId) -> impl Iterator<Item = PredicateId> {
    let rules = system.predicates[head].rules.iter();
    rules.flat_map(|id| system.rules[*id].predicate_atoms()).map(|call| call.predicate)
}

/// The classes of any two components, the first to the left of the second, over all instances. For
/// [`Relation::Within`], both components must belong to the same cluster.
fn in_order(system: &System, relation: Relation) -> BTreeSet<(Class, Class)> {
    let cluster = if let Relation::Within(cluster) = relation { Some(cluster) } else { None };
    let rules_below = |start: PredicateId| {
        let heads = reachable([start], |head| calls(system, head).filter(|call| Some(*call) != cluster));
        heads.into_iter().flat_map(|head| system.predicates[head].rules.iter().copied()).collect_vec()
    };
    let mut pairs = BTreeSet::new();
    for id in rules_below(cluster.unwrap_or(system.root)) {
        let mut before = BTreeSet::new();
        for atom in &system.rules[id].atoms {
            let own = match atom {
                Atom::Instance(instance) => vec![Class::of(id, instance)],
                Atom::Predicate(call) if Some(call.predicate) == cluster => Vec::new(),
                Atom::Predicate(call) => {
                    rules_below(call.predicate).into_iter().flat_map(|id| created(system, id)).collect()
                }
            };
            pairs.extend(before.iter().copied().cartesian_product(own.iter().copied()));
            before.extend(own);
        }
    }
    pairs
}
