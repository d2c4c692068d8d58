//! A family of invariants in terms of the model: states of components, by rule and variable.
//!
//! This module converts a family into a [`Pattern`], a top-down tree automaton that uses only names. Each
//! node of a rewriting tree gets a [`Role`]. For each rule, the role determines which states of the node's
//! components are in the set, and the roles of the children. Equivalent shapes of the certificate become one
//! role, and a subtree that contributes no places gets no role.
//!
//! A pattern has exactly the sets of its family. [`Pattern::sets_in`] evaluates it, and a test compares the
//! two.

mod simple;

use std::collections::{BTreeMap, BTreeSet};

use itertools::{Itertools, izip};
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_model::component::TypeId;
use paramcheck_rewriting_model::rule::PredicateId;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::index::Idx;
pub(crate) use simple::rules_of;

use crate::family::{Family, Set};
use crate::fixpoint::reachable;
use crate::grammar::{Grammar, Production, Weights, rule_named};

/// A top-down tree automaton that selects weighted states in a rewriting tree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pattern {
    /// The roles. The root of a tree has the first.
    pub roles: Vec<Role>,
}

/// A state of the automaton, which describes the set in a subtree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Role {
    /// The predicate that the node rewrites.
    pub predicate: String,
    /// The transitions of the automaton. A node whose rule has no variant matches no set, and a node whose
    /// rule has several matches several sets.
    pub variants: Vec<Variant>,
}

/// One choice of places and child roles for a node with a given rule.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Variant {
    /// The rule's label, as in `Chain.2`.
    pub rule: String,
    /// The required initial states, for the components whose initial state is restricted further than in the
    /// model.
    pub starts: Vec<Start>,
    /// The components of the node that have states in the set.
    pub places: Vec<Places>,
    /// For each predicate atom, the role of the child, or `None` if its subtree contributes no places.
    pub below: Vec<Option<usize>>,
}

/// A condition on the initial state of a component that a rule creates.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Start {
    /// The variable of the component.
    pub variable: String,
    /// The allowed initial states.
    pub states: Vec<String>,
}

/// The states in the set of one component that a rule creates.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Places {
    /// The variable of the component.
    pub variable: String,
    /// The component type.
    pub component: String,
    /// The states in the set, in the order of their declaration.
    pub states: Vec<Weighted>,
}

/// A state with its weight.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Weighted {
    /// The state.
    pub state: String,
    /// The weight. It is 1 unless the kind of invariant is weighted.
    pub weight: i64,
}

/// The states of a component type whose weight is not 0.
pub(crate) fn weighted_states(system: &System, component: TypeId, weights: &Weights) -> Vec<Weighted> {
    let states = system.types[component].states.iter().zip(weights).filter(|(_, weight)| **weight != 0);
    states.map(|(state, &weight)| Weighted { state: state.name.clone(), weight }).collect()
}

impl Variant {
    /// Converts a production to names. The role of a shape is its position in `shapes`.
    fn of(system: &System, production: &Production, shapes: &[usize]) -> Variant {
        let rule = &system.rules[production.rule];
        let mut starts = Vec::new();
        let mut places = Vec::new();
        for (atom, initial, weights) in izip!(rule.instance_atoms(), &production.starts, &production.places) {
            let variable = &rule.variables[atom.variable].name;
            let component = &system.types[atom.component];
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
        Variant { rule: rule.label.clone(), starts, places, below: below.collect() }
    }

    /// The roles of the children that have one.
    pub(crate) fn roles(&self) -> impl Iterator<Item = usize> {
        self.below.iter().flatten().copied()
    }

    /// Whether this is a pass-through, which has no places and continues at exactly one child.
    pub(crate) fn is_pass(&self) -> bool {
        self.places.is_empty() && self.roles().count() == 1
    }
}

impl Pattern {
    /// The pattern of `family`.
    pub(crate) fn of(system: &System, grammar: &Grammar, family: &Family) -> Pattern {
        let productions = family.productions.iter().map(|id| &grammar.productions[*id]);
        let children = productions.clone().flat_map(|production| &production.children).copied();
        // Each shape starts as a role of its own.
        let shapes = [family.root].into_iter().chain(children).unique().collect_vec();
        let roles = shapes.iter().map(|&shape| {
            let own = productions.clone().filter(|production| production.shape == shape);
            Role {
                predicate: system.predicates[grammar.shapes[shape].predicate].name.clone(),
                variants: own.map(|production| Variant::of(system, production, &shapes)).collect(),
            }
        });
        simple::minimized(roles.collect()).simplified(system)
    }

    /// Returns the sets of the pattern in an instance, each indexed by component and then by state. The
    /// result includes sets that violate the initial condition of their kind.
    pub fn sets_in(&self, system: &System, tree: &RewritingTree, net: &Net) -> BTreeSet<Vec<Vec<i64>>> {
        let nothing: Set = net.components().iter().map(|component| vec![0; component.state_count]).collect();
        // Each entry has the nodes that remain to be visited, with their roles, and the set so far.
        let mut open: Vec<(Vec<(usize, usize)>, Set)> = vec![(vec![(0, 0)], nothing)];
        let mut sets = BTreeSet::new();
        while let Some((mut nodes, set)) = open.pop() {
            let Some((position, role)) = nodes.pop() else {
                sets.insert(set);
                continue;
            };
            let node = &tree.nodes[position];
            let rule = &system.rules[node.rule];
            for variant in self.roles[role].variants.iter().filter(|variant| variant.rule == rule.label) {
                let starts_so = variant.starts.iter().all(|start| {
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
                    let places = variant.places.iter().find(|places| places.variable == *name);
                    let component = net.component_at(position, atom);
                    if let (Some(places), Some(component)) = (places, component) {
                        for Weighted { state, weight } in &places.states {
                            if let Some(state) = system.types[instance.component].state_named(state) {
                                set[component.index()][state.index()] = *weight;
                            }
                        }
                    }
                }
                let below = node.children.iter().zip(&variant.below);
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
            let of_variant = |variant: &Variant| {
                let below = node.children.iter().zip(&variant.below);
                below.filter_map(|(&child, &role)| Some(counts[child][role?])).fold(1, u64::saturating_mul)
            };
            let of_roles = self.roles.iter().map(|role| {
                let variants =
                    role.variants.iter().filter(|variant| variant.rule == system.rules[node.rule].label);
                variants.map(of_variant).fold(0, u64::saturating_add).max(1)
            });
            counts[position] = of_roles.collect();
        }
        counts[0].first().copied().unwrap_or(0)
    }

    /// The variants of all roles.
    pub(crate) fn variants(&self) -> impl Iterator<Item = &Variant> + Clone {
        self.roles.iter().flat_map(|role| &role.variants)
    }

    /// The numbers of roles and of variants.
    pub(crate) fn size(&self) -> (usize, usize) {
        (self.roles.len(), self.variants().count())
    }

    /// Whether the pattern is deterministic: no role has two variants for the same rule and initial states.
    pub(crate) fn is_single(&self) -> bool {
        self.roles.iter().all(|role| {
            let rules: BTreeSet<_> =
                role.variants.iter().map(|variant| (variant.rule.as_str(), &variant.starts)).collect();
            rules.len() == role.variants.len()
        })
    }

    /// Returns the places of each rule, if the rule contributes the same places wherever it is applied.
    pub(crate) fn uniform(&self, system: &System) -> Option<BTreeMap<&str, &[Places]>> {
        let mut by_rule: BTreeMap<&str, &[Places]> = BTreeMap::new();
        for variant in self.variants() {
            let known = by_rule.entry(&variant.rule).or_insert(&variant.places);
            if *known != variant.places.as_slice() {
                return None;
            }
        }
        // A subtree without a role must not use a rule that contributes places elsewhere.
        let mut left_out = Vec::new();
        for variant in self.variants() {
            let calls =
                system.rules[rule_named(system, &variant.rule)?].predicate_atoms().zip(&variant.below);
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
