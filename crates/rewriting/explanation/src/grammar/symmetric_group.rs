//! Invariants that ignore the structure of the tree: for example, some states of any two components and some
//! states of all the others.
//!
//! With quantified interactions the tree rarely matters, and a description by rule and node is hard to
//! follow. So an invariant that excludes one marking is generalized to a [`SymmetricGroup`]. If this holds
//! for every instance and every choice of components ([`holds`]), it becomes a family of the grammar.

mod holds;

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_instance::net::Marking;
use paramcheck_rewriting_model::component::TypeId;
use paramcheck_rewriting_model::rule::{Atom, PredicateId, Rule};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::Budget;

use super::quantified_interaction::QuantifiedInteractions;
use super::{Content, Dropped, Grammar, Production, Shape, Weights};
use crate::choose::Case;
use crate::family::{Family, Set, refuting, weight};
use crate::{NotExplained, starts};

/// The maximum number of components that a group singles out.
const MAX_CHOSEN: usize = 3;
/// The maximum number of markings per instance for which the search for a group may fail.
const MAX_FAILURES: usize = 6;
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

impl Grammar {
    /// Adds symmetric groups that exclude error markings of `cases`, if the system has quantified
    /// interactions.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(crate) fn add_symmetric_groups(
        &mut self,
        system: &System,
        dropped: &[Dropped],
        cases: &[Case],
        budget: &Budget,
    ) -> Result<(), NotExplained> {
        let mut quantified_interactions = QuantifiedInteractions::new(system, dropped, budget)?;
        if quantified_interactions.is_empty() {
            return Ok(());
        }
        let mut tried: Vec<SymmetricGroup> = Vec::new();
        for case in cases.iter().sorted_by_key(|case| case.tree.size()) {
            let mut sets: Vec<_> =
                self.symmetric_groups.iter().flat_map(|(_, family)| self.sets_in(family, case)).collect();
            let mut failures = 0;
            for marking in &case.errors {
                if failures == MAX_FAILURES || sets.iter().any(|set| excludes(set, marking)) {
                    continue;
                }
                failures += 1;
                for symmetric_group in self.symmetric_groups_against(system, case, marking) {
                    if tried.contains(&symmetric_group) {
                        continue;
                    }
                    tried.push(symmetric_group.clone());
                    if let Some(family) = self.add_symmetric_group(
                        system,
                        dropped,
                        &mut quantified_interactions,
                        &symmetric_group,
                        budget,
                    )? {
                        sets.extend(self.sets_in(&family, case));
                        self.symmetric_groups.push((symmetric_group, family));
                        failures -= 1;
                        break;
                    }
                }
            }
        }
        Ok(())
    }

    fn sets_in(&self, family: &Family, case: &Case) -> Vec<Started> {
        let kind = self.shapes[family.root].kind;
        let initial = case.net.initial();
        family
            .sets(self, &case.tree, &case.net)
            .0
            .into_iter()
            .map(|set| (kind, weight(&set, &initial), set))
            .collect()
    }

    /// Finds an invariant that excludes `marking`, and returns its generalizations, the most general first.
    fn symmetric_groups_against(
        &self,
        system: &System,
        case: &Case,
        marking: &Marking,
    ) -> Vec<SymmetricGroup> {
        let family = refuting(self, &case.tree, &case.net, marking, |_| true);
        let mut sets = family.iter().flat_map(|family| self.sets_in(family, case));
        let Some((kind, _, set)) = sets.find(|set| excludes(set, marking)) else { return Vec::new() };
        let contents: Vec<Content> =
            case.net.components().iter().map(|component| component.component_type).zip(set).collect();
        let defaults = system.types.enumerate().map(|(id, component)| {
            let own = contents.iter().filter(|content| content.0 == id).map(|content| content.1.clone());
            std::iter::once(vec![0; component.states.len()]).chain(own).unique().collect_vec()
        });
        let mut symmetric_groups = Vec::new();
        for others in defaults.multi_cartesian_product().take(MAX_READINGS) {
            let others: IndexVec<TypeId, Weights> = others.into_iter().collect();
            let chosen =
                contents.iter().filter(|(component, own)| others[*component] != *own).cloned().collect_vec();
            if chosen.len() <= MAX_CHOSEN {
                let orders = chosen
                    .iter()
                    .cloned()
                    .permutations(chosen.len())
                    .filter(|order| !order.iter().all_equal());
                symmetric_groups.extend(orders.map(|chosen| SymmetricGroup {
                    kind,
                    chosen,
                    is_ordered: true,
                    others: others.clone(),
                }));
                symmetric_groups.push(SymmetricGroup {
                    kind,
                    chosen: chosen.into_iter().sorted().collect(),
                    is_ordered: false,
                    others,
                });
            }
        }
        symmetric_groups
            .sort_by_key(|symmetric_group| (symmetric_group.is_ordered, symmetric_group.chosen.len()));
        symmetric_groups
    }

    /// Adds the shapes and productions of `symmetric_group`, and returns its family if it is an invariant.
    fn add_symmetric_group(
        &mut self,
        system: &System,
        dropped: &[Dropped],
        quantified_interactions: &mut QuantifiedInteractions<'_>,
        symmetric_group: &SymmetricGroup,
        budget: &Budget,
    ) -> Result<Option<Family>, NotExplained> {
        let root = self.shapes.len();
        let first = self.productions.len();
        let Some((predicates, productions)) = symmetric_group.productions(system, root) else {
            return Ok(None);
        };
        let Some(needs) = holds::holds(
            system,
            dropped,
            quantified_interactions,
            symmetric_group,
            (root, &productions),
            budget,
        )?
        else {
            return Ok(None);
        };
        self.shapes
            .extend(predicates.into_iter().map(|predicate| Shape::unlisted(symmetric_group.kind, predicate)));
        for production in productions {
            self.of_rule[production.rule].push(self.productions.len());
            self.productions.push(Production { needs: needs.clone(), ..production });
        }
        let mut family = Family { root, productions: (first..self.productions.len()).collect() };
        family.trim(self);
        let starts = starts::starts(self, &family).unwrap_or_default();
        Ok((symmetric_group.kind.is_weighted()
            || !starts.is_empty() && starts.iter().all(|start| symmetric_group.kind.admits_initial(*start)))
        .then_some(family))
    }
}

/// A set of an instance, with its kind and its initial weight.
type Started = (InvariantKind, i64, Set);

fn excludes((kind, start, set): &Started, marking: &Marking) -> bool {
    kind.refutes(*start, weight(set, marking))
}

impl SymmetricGroup {
    /// Returns the predicates of the group's shapes, which are numbered from `root`, and its productions. A
    /// shape records which of the chosen components are in the subtree. Returns `None` if a rule has too many
    /// atoms.
    fn productions(&self, system: &System, root: usize) -> Option<(Vec<PredicateId>, Vec<Production>)> {
        let mut shapes = vec![(system.root, self.chosen.clone())];
        let mut numbers = BTreeMap::from([(shapes[0].clone(), root)]);
        let mut productions = Vec::new();
        for shape in root.. {
            let Some((predicate, chosen)) = shapes.get(shape - root).cloned() else { break };
            for &id in &system.predicates[predicate].rules {
                let rule = &system.rules[id];
                for shares in self.shares(rule, &chosen)? {
                    let mut places = Vec::new();
                    let mut children = Vec::new();
                    for (atom, share) in rule.atoms.iter().zip(shares) {
                        match atom {
                            Atom::Instance(instance) => places.push(
                                share.first().map_or(&self.others[instance.component], |own| &own.1).clone(),
                            ),
                            Atom::Predicate(call) => children.push(
                                *numbers.entry((call.predicate, share)).or_insert_with_key(|new| {
                                    shapes.push(new.clone());
                                    root + shapes.len() - 1
                                }),
                            ),
                        }
                    }
                    let starts = rule.instance_atoms().map(|atom| atom.initial.clone()).collect();
                    productions.push(Production {
                        shape,
                        rule: id,
                        places,
                        starts,
                        children,
                        needs: BTreeSet::new(),
                        is_constant: false,
                    });
                }
            }
        }
        Some((shapes.into_iter().map(|(predicate, _)| predicate).collect(), productions))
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
