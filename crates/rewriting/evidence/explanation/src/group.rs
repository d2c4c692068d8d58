//! Invariants that ignore the structure of the tree: for example, some states of any two components and some
//! states of all the others.
//!
//! With quantified interactions the tree rarely matters, and a description by rule and node is hard to
//! follow. So an invariant that excludes one marking is generalized to a [`SymmetricGroup`]. If this holds
//! for every instance and every choice of components ([`holds`]), it is an invariant.

mod holds;
mod quantified_interaction;

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::direct::refuting_set;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::rule::{Atom, Rule};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::net::{Marking, Net};

use self::quantified_interaction::QuantifiedInteractions;
use crate::NotExplained;
use crate::grammar::Production;
use crate::invariant::{Form, Invariant};
use crate::set::{Content, Set, Weights};

/// The maximum number of components that a group singles out.
const MAX_CHOSEN: usize = 3;
/// The maximum number of sets of a group that are listed in one instance.
const MAX_SETS: usize = 2_000;
/// The maximum number of generalizations of one set that are tried.
const MAX_READINGS: usize = 64;
/// The maximum number of distributions of the chosen components among the atoms of a rule.
const MAX_SHARES: usize = 512;

/// A family with one set of places for each choice of distinct components of the types in `chosen`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SymmetricGroup {
    pub kind: InvariantKind,
    /// The type and weights of each chosen component.
    pub chosen: Vec<Content>,
    /// Whether the chosen components must appear in this order, from left to right.
    pub is_ordered: bool,
    /// The weights of all other components, by type.
    pub others: IndexVec<TypeId, Weights>,
}

/// The search for symmetric groups.
pub(crate) struct GroupSearch<'a> {
    system: &'a System,
    quantified_interactions: QuantifiedInteractions<'a>,
    tried: Vec<SymmetricGroup>,
}

impl<'a> GroupSearch<'a> {
    /// Prepares the search, if the system has quantified interactions.
    pub(crate) fn new(system: &'a System, budget: &Budget) -> Result<Option<Self>, NotExplained> {
        let Some(quantified_interactions) = QuantifiedInteractions::new(system, budget)? else {
            return Ok(None);
        };
        Ok(Some(GroupSearch { system, quantified_interactions, tried: Vec::new() }))
    }

    /// Returns a new invariant that generalizes a set that excludes `marking`.
    pub(crate) fn generalize(
        &mut self,
        kind: InvariantKind,
        net: &Net,
        marking: &Marking,
        budget: &Budget,
    ) -> Result<Option<Invariant>, NotExplained> {
        let system = self.system;
        let Some(set) = refuting_set(net, kind, marking, budget)? else { return Ok(None) };
        for group in generalizations(system, kind, net, set) {
            if self.tried.contains(&group) {
                continue;
            }
            self.tried.push(group.clone());

            if let Some(grammar) = group.productions(system)
                && holds::holds(system, &mut self.quantified_interactions, &group, &grammar, budget)?
                && let Some(invariant) = Invariant::general(system, kind, Form::Group(group), &grammar)
            {
                return Ok(Some(invariant));
            }
        }
        Ok(None)
    }
}

/// Returns the groups that resemble a set of an instance, the most general first.
fn generalizations(system: &System, kind: InvariantKind, net: &Net, set: Set) -> Vec<SymmetricGroup> {
    let contents: Vec<Content> =
        net.components().iter().map(|component| component.component_type).zip(set).collect();
    let defaults = system.types.enumerate().map(|(id, component)| {
        let of_type = contents.iter().filter(|content| content.0 == id).map(|content| content.1.clone());
        std::iter::once(vec![0; component.states.len()]).chain(of_type).unique().collect_vec()
    });

    let mut groups = Vec::new();
    for others in defaults.multi_cartesian_product().take(MAX_READINGS) {
        let others: IndexVec<TypeId, Weights> = others.into_iter().collect();
        let chosen = contents
            .iter()
            .filter(|(component, weights)| others[*component] != *weights)
            .cloned()
            .collect_vec();
        if chosen.len() <= MAX_CHOSEN {
            let orders =
                chosen.iter().cloned().permutations(chosen.len()).filter(|order| !order.iter().all_equal());
            groups.extend(orders.map(|chosen| SymmetricGroup {
                kind,
                chosen,
                is_ordered: true,
                others: others.clone(),
            }));
            groups.push(SymmetricGroup {
                kind,
                chosen: chosen.into_iter().sorted().collect(),
                is_ordered: false,
                others,
            });
        }
    }
    groups.sort_by_key(|group| (group.is_ordered, group.chosen.len()));
    groups
}

/// Returns for each component the positions of the atoms that lead to it. They order the components from left to right.
fn paths(system: &System, net: &Net) -> Vec<Vec<usize>> {
    let nodes = &net.tree().nodes;
    let mut of_nodes = vec![Vec::new(); nodes.len()];
    let mut of_components = Vec::new();
    for (at, node) in nodes.iter().enumerate() {
        let mut children = node.children.iter();
        for (position, atom) in system.rules[node.rule].atoms.iter().enumerate() {
            let path = [&of_nodes[at][..], &[position]].concat();
            if let Atom::Instance(_) = atom {
                of_components.push(path);
            } else if let Some(child) = children.next() {
                of_nodes[*child] = path;
            }
        }
    }
    of_components
}

impl SymmetricGroup {
    /// Returns up to [`MAX_SETS`] of its sets in an instance.
    pub(crate) fn sets(&self, system: &System, net: &Net) -> Vec<Set> {
        let components = net.components();
        let paths = paths(system, net);
        let options = self.chosen.iter().map(|(component, _)| {
            components.indices().filter(|id| components[*id].component_type == *component).collect_vec()
        });
        let choices = options.multi_cartesian_product().filter(|ids| {
            ids.iter().all_unique() && (!self.is_ordered || ids.is_sorted_by_key(|id| &paths[id.index()]))
        });

        let mut sets = Vec::new();
        for ids in choices.take(MAX_SETS) {
            let mut set: Set =
                components.iter().map(|component| self.others[component.component_type].clone()).collect();
            for (id, (_, weights)) in ids.iter().zip(&self.chosen) {
                set[id.index()].clone_from(weights);
            }
            sets.push(set);
        }
        sets
    }

    /// Returns its grammar, or `None` if a rule has too many atoms. A shape records which of the chosen components are in the
    /// subtree.
    fn productions(&self, system: &System) -> Option<Vec<Production>> {
        let mut shapes = vec![(system.root, self.chosen.clone())];
        let mut numbers = BTreeMap::from([(shapes[0].clone(), 0)]);
        let mut productions = Vec::new();
        for shape in 0.. {
            let Some((predicate, chosen)) = shapes.get(shape).cloned() else { break };
            for &id in &system.predicates[predicate].rules {
                let rule = &system.rules[id];
                for shares in self.shares(rule, &chosen)? {
                    let mut places = Vec::new();
                    let mut children = Vec::new();
                    for (atom, share) in rule.atoms.iter().zip(shares) {
                        match atom {
                            Atom::Instance(instance) => places.push(
                                share
                                    .first()
                                    .map_or(&self.others[instance.component], |content| &content.1)
                                    .clone(),
                            ),
                            Atom::Predicate(call) => children.push(
                                *numbers.entry((call.predicate, share)).or_insert_with_key(|new| {
                                    shapes.push(new.clone());
                                    shapes.len() - 1
                                }),
                            ),
                        }
                    }
                    productions.push(Production { shape, rule: id, places, children });
                }
            }
        }
        Some(productions)
    }

    /// All distributions of `chosen` among the atoms of `rule`, or `None` if there are too many.
    fn shares(&self, rule: &Rule, chosen: &[Content]) -> Option<BTreeSet<Vec<Vec<Content>>>> {
        rule.atoms.len().checked_pow(chosen.len() as u32).filter(|assignments| *assignments <= MAX_SHARES)?;
        let assignments = chosen.iter().map(|_| 0..rule.atoms.len()).multi_cartesian_product();
        let assignments = assignments.filter(|atoms| !self.is_ordered || atoms.is_sorted()).map(|atoms| {
            let mut shares = vec![Vec::new(); rule.atoms.len()];
            atoms.into_iter().zip(chosen).for_each(|(atom, content)| shares[atom].push(content.clone()));
            shares
        });
        let fits = |(atom, share): (&Atom, &Vec<Content>)| match atom {
            Atom::Instance(instance) => {
                share.len() <= 1 && share.iter().all(|content| content.0 == instance.component)
            }
            Atom::Predicate(_) => true,
        };
        Some(assignments.filter(|shares| rule.atoms.iter().zip(shares).all(fits)).collect())
    }
}
