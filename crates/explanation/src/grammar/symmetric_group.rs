//! Sets that do not care where components are: "of any two, these states; of everybody else, those".
//!
//! Where everybody takes part, the tree rarely matters, and a set that is said by rule and node can't be followed.
//! So a set that excludes one marking is generalized to a [`SymmetricGroup`], which is kept if it is an invariant in every
//! instance and for every choice of its components ([`holds`]). It then becomes a family of the grammar.

mod holds;

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_model::component::TypeId;
use paramcheck_model::rule::{Atom, PredicateId, Rule};
use paramcheck_model::system::System;
use paramcheck_nets::instance::net::Marking;
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::Budget;

use super::quantified_interaction::QuantifiedInteractions;
use super::{Content, Dropped, Grammar, Production, Shape, Weights};
use crate::choose::Case;
use crate::family::{Family, Set, refuting, weight};
use crate::{NotExplained, starts};

/// How many components a crowd may single out.
const MAX_CHOSEN: usize = 3;
/// So many markings of one instance may turn out to have no crowd.
const MAX_FAILURES: usize = 6;
/// So many ways to read one set as a crowd are looked at.
const MAX_READINGS: usize = 64;
/// A rule may have so many ways to share the chosen components among its atoms.
const MAX_SHARES: usize = 512;

/// For any different components of the types of `chosen`, a set of places.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SymmetricGroup {
    pub kind: InvariantKind,
    /// What it contains of each of them.
    pub chosen: Vec<Content>,
    /// Whether they must stand in this order, from left to right.
    pub is_ordered: bool,
    /// What it contains of every other component.
    pub others: IndexVec<TypeId, Weights>,
}

impl Grammar {
    /// Adds crowds that exclude error markings of `cases`, if the system has collectives.
    ///
    /// # Errors
    /// The budget ended.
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
        let (kind, initial) = (self.shapes[family.root].kind, case.net.initial());
        family
            .sets(self, &case.tree, &case.net)
            .0
            .into_iter()
            .map(|set| (kind, weight(&set, &initial), set))
            .collect()
    }

    /// The ways to read a set that excludes `marking` as a crowd, the most general first.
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
            case.net.components().iter().map(|one| one.component_type).zip(set).collect();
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

    /// Adds the shapes and productions of `crowd`, if it is an invariant.
    fn add_symmetric_group(
        &mut self,
        system: &System,
        dropped: &[Dropped],
        quantified_interactions: &mut QuantifiedInteractions<'_>,
        symmetric_group: &SymmetricGroup,
        budget: &Budget,
    ) -> Result<Option<Family>, NotExplained> {
        let (root, first) = (self.shapes.len(), self.productions.len());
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
    /// The predicates of its shapes, numbered from `root`, and its productions. A shape says which of the chosen are
    /// below. `None` if a rule has too many atoms.
    fn productions(&self, system: &System, root: usize) -> Option<(Vec<PredicateId>, Vec<Production>)> {
        let mut shapes = vec![(system.root, self.chosen.clone())];
        let mut numbers = BTreeMap::from([(shapes[0].clone(), root)]);
        let mut productions = Vec::new();
        for shape in root.. {
            let Some((predicate, chosen)) = shapes.get(shape - root).cloned() else { break };
            for &id in &system.predicates[predicate].rules {
                let rule = &system.rules[id];
                for shares in self.shares(rule, &chosen)? {
                    let (mut places, mut children) = (Vec::new(), Vec::new());
                    for (atom, share) in rule.atoms.iter().zip(shares) {
                        match atom {
                            Atom::Instance(one) => places.push(
                                share.first().map_or(&self.others[one.component], |own| &own.1).clone(),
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

    /// All ways to give each of `chosen` to an atom of `rule`.
    fn shares(&self, rule: &Rule, chosen: &[Content]) -> Option<BTreeSet<Vec<Vec<Content>>>> {
        rule.atoms.len().checked_pow(chosen.len() as u32).filter(|ways| *ways <= MAX_SHARES)?;
        let ways = chosen.iter().map(|_| 0..rule.atoms.len()).multi_cartesian_product();
        let ways = ways.filter(|atoms| !self.is_ordered || atoms.is_sorted()).map(|atoms| {
            let mut shares = vec![Vec::new(); rule.atoms.len()];
            atoms.into_iter().zip(chosen).for_each(|(atom, content)| shares[atom].push(content.clone()));
            shares
        });
        let fits = |(atom, share): (&Atom, &Vec<Content>)| match atom {
            Atom::Instance(one) => share.len() <= 1 && share.iter().all(|content| content.0 == one.component),
            Atom::Predicate(_) => true,
        };
        Some(ways.filter(|shares| rule.atoms.iter().zip(shares).all(fits)).collect())
    }
}
