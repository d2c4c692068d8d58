//! A family of sets in terms of the model: which states of which components, by rule and variable.
//!
//! A family comes in; a [`Pattern`] goes out, by names alone. It reads a rewriting tree from the root downwards: a
//! node has a [`Role`], and a role says per rule which states of the components that the rule creates are in
//! the set, and which roles the nodes below have. Shapes of the certificate that come to the same are one
//! role, and where nothing below a node is in the set, its role is left out. A pattern has exactly the sets of
//! its family ([`Pattern::sets_in`] evaluates it; a test compares the two).

mod simple;

use std::collections::{BTreeMap, BTreeSet};

use itertools::{Itertools, izip};
use paramcheck_model::component::TypeId;
use paramcheck_model::rule::PredicateId;
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::net::Net;
use paramcheck_text::index::Idx;

use crate::family::{Family, Set};
use crate::fixpoint::reachable;
use crate::grammar::{Grammar, Production, Weights, rule_named};

pub(crate) use simple::rules_of;

/// See the module's text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pattern {
    /// The roles; the root of a tree has the first.
    pub roles: Vec<Role>,
}

/// What a set contains at a node and below it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Role {
    /// The predicate that the node rewrites.
    pub predicate: String,
    /// The ways to go on, by rule. A node whose rule has none is in no set; where one has several, there are
    /// several sets.
    pub ways: Vec<Way>,
}

/// What a set contains at a node with some rule.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Way {
    /// The rule's label, as in `Chain.2`.
    pub rule: String,
    /// Where components created here must start for it; only those of which the model leaves it open.
    pub starts: Vec<Start>,
    /// The components created here of which states are in the set.
    pub places: Vec<Places>,
    /// Per predicate atom the role of the node that rewrites it; `None`: nothing below is in the set.
    pub below: Vec<Option<usize>>,
}

/// Where the component that a rule creates for a variable must start.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Start {
    /// The variable.
    pub variable: String,
    /// In one of these states.
    pub states: Vec<String>,
}

/// States of the component that a rule creates for a variable.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Places {
    /// The variable.
    pub variable: String,
    /// The component type.
    pub component: String,
    /// Its states that are in the set, in the order of the type.
    pub states: Vec<Weighted>,
}

/// A state, and how much it weighs in the sum of a weighted kind; 1 for others.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Weighted {
    /// The state.
    pub state: String,
    /// Its weight.
    pub weight: i64,
}

/// The states of a component type whose weight is not 0.
pub(crate) fn weighted_states(system: &System, component: TypeId, weights: &Weights) -> Vec<Weighted> {
    let states = system.types[component].states.iter().zip(weights).filter(|(_, weight)| **weight != 0);
    states.map(|(state, &weight)| Weighted { state: state.name.clone(), weight }).collect()
}

impl Way {
    /// A production by names. The role of a shape is its position in `shapes`.
    fn of(system: &System, production: &Production, shapes: &[usize]) -> Way {
        let rule = &system.rules[production.rule];
        let (mut starts, mut places) = (Vec::new(), Vec::new());
        for (atom, initial, weights) in izip!(rule.instance_atoms(), &production.starts, &production.places) {
            let (variable, component) = (&rule.variables[atom.variable].name, &system.types[atom.component]);
            if atom.initial != *initial {
                let states = initial.iter().map(|state| component.states[*state].name.clone()).collect();
                starts.push(Start { variable: variable.clone(), states });
            }
            let states = weighted_states(system, atom.component, weights);
            if !states.is_empty() {
                places.push(Places { variable: variable.clone(), component: component.name.clone(), states });
            }
        }
        let below = production.children.iter().map(|child| shapes.iter().position(|shape| shape == child));
        Way { rule: rule.label.clone(), starts, places, below: below.collect() }
    }

    /// The roles of the nodes below that have one.
    pub(crate) fn roles(&self) -> impl Iterator<Item = usize> {
        self.below.iter().flatten().copied()
    }

    /// Whether it only hands on to one node below.
    pub(crate) fn is_pass(&self) -> bool {
        self.places.is_empty() && self.roles().count() == 1
    }
}

impl Pattern {
    /// The pattern of `family`.
    pub(crate) fn of(system: &System, grammar: &Grammar, family: &Family) -> Pattern {
        let productions = family.productions.iter().map(|id| &grammar.productions[*id]);
        let children = productions.clone().flat_map(|one| &one.children).copied();
        // Each shape starts as a role of its own.
        let shapes = [family.root].into_iter().chain(children).unique().collect_vec();
        let roles = shapes.iter().map(|&shape| {
            let own = productions.clone().filter(|one| one.shape == shape);
            Role {
                predicate: system.predicates[grammar.shapes[shape].predicate].name.clone(),
                ways: own.map(|production| Way::of(system, production, &shapes)).collect(),
            }
        });
        simple::without_references(roles.collect()).simplified(system)
    }

    /// The sets of the pattern in an instance: per component the weights of its states. That is, before its
    /// kind is looked at, which may demand something of the start.
    pub fn sets_in(&self, system: &System, tree: &RewritingTree, net: &Net) -> BTreeSet<Vec<Vec<i64>>> {
        let nothing: Set = net.components().iter().map(|one| vec![0; one.state_count]).collect();
        // The nodes that are still to be read with their roles, and the set so far.
        let mut open: Vec<(Vec<(usize, usize)>, Set)> = vec![(vec![(0, 0)], nothing)];
        let mut sets = BTreeSet::new();
        while let Some((mut nodes, set)) = open.pop() {
            let Some((position, role)) = nodes.pop() else {
                sets.insert(set);
                continue;
            };
            let node = &tree.nodes[position];
            let rule = &system.rules[node.rule];
            for way in self.roles[role].ways.iter().filter(|way| way.rule == rule.label) {
                let starts_so = way.starts.iter().all(|start| {
                    let mut atoms = rule.instance_atoms().zip(&node.initial);
                    atoms.any(|(atom, state)| {
                        rule.variables[atom.variable].name == start.variable
                            && start.states.contains(&system.types[atom.component].states[*state].name)
                    })
                });
                if !starts_so {
                    continue;
                }
                let mut set = set.clone();
                for (atom, instance) in rule.instance_atoms().enumerate() {
                    let name = &rule.variables[instance.variable].name;
                    let places = way.places.iter().find(|places| places.variable == *name);
                    let component = net.component_at(position, atom);
                    if let (Some(places), Some(component)) = (places, component) {
                        for Weighted { state, weight } in &places.states {
                            if let Some(state) = system.types[instance.component].state_named(state) {
                                set[component.index()][state.index()] = *weight;
                            }
                        }
                    }
                }
                let below = node.children.iter().zip(&way.below);
                let below = below.filter_map(|(child, role)| Some((*child, (*role)?)));
                open.push((nodes.iter().copied().chain(below).collect(), set));
            }
        }
        sets
    }

    /// An upper bound on the number of ways to match the pattern with a tree, including dead ends.
    pub(crate) fn matches(&self, system: &System, tree: &RewritingTree) -> u64 {
        // The count for each node and role. Children come after their parent.
        let mut counts: Vec<Vec<u64>> = vec![Vec::new(); tree.nodes.len()];
        for (position, node) in tree.nodes.iter().enumerate().rev() {
            let of_way = |way: &Way| {
                let below = node.children.iter().zip(&way.below);
                below.filter_map(|(&child, &role)| Some(counts[child][role?])).fold(1, u64::saturating_mul)
            };
            let of_roles = self.roles.iter().map(|role| {
                let ways = role.ways.iter().filter(|way| way.rule == system.rules[node.rule].label);
                ways.map(of_way).fold(0, u64::saturating_add).max(1)
            });
            counts[position] = of_roles.collect();
        }
        counts[0].first().copied().unwrap_or(0)
    }

    /// The ways of all roles.
    pub(crate) fn ways(&self) -> impl Iterator<Item = &Way> + Clone {
        self.roles.iter().flat_map(|role| &role.ways)
    }

    /// The numbers of roles and of ways.
    pub(crate) fn size(&self) -> (usize, usize) {
        (self.roles.len(), self.ways().count())
    }

    /// Whether no node leaves a choice.
    pub(crate) fn is_single(&self) -> bool {
        self.roles.iter().all(|role| {
            let rules: BTreeSet<_> = role.ways.iter().map(|way| (way.rule.as_str(), &way.starts)).collect();
            rules.len() == role.ways.len()
        })
    }

    /// Per rule what the set contains of its components, if that is the same wherever the rule is applied.
    pub(crate) fn uniform(&self, system: &System) -> Option<BTreeMap<&str, &[Places]>> {
        let mut by_rule: BTreeMap<&str, &[Places]> = BTreeMap::new();
        for way in self.ways() {
            let known = by_rule.entry(&way.rule).or_insert(&way.places);
            if *known != way.places.as_slice() {
                return None;
            }
        }
        // Where nothing below is in the set, no rule used there may have something in it.
        let mut left_out = Vec::new();
        for way in self.ways() {
            let calls = system.rules[rule_named(system, &way.rule)?].predicate_atoms().zip(&way.below);
            left_out.extend(calls.filter(|(_, role)| role.is_none()).map(|(call, _)| call.predicate));
        }
        let rules =
            |predicate: PredicateId| system.predicates[predicate].rules.iter().map(|id| &system.rules[*id]);
        let left_out = reachable(left_out, |predicate| {
            rules(predicate).flat_map(|rule| rule.predicate_atoms()).map(|call| call.predicate)
        });
        let mut places =
            left_out.into_iter().flat_map(rules).filter_map(|rule| by_rule.get(rule.label.as_str()));
        if places.any(|places| !places.is_empty()) {
            return None;
        }
        self.is_single().then_some(by_rule)
    }
}
