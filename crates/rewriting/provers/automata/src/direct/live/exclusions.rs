//! Conjectures exclusions: safety lemmas that contradict a recurrent set.
//!
//! They are the only way to refute a recurrent set such as "this philosopher eats forever, and the fork is free infinitely
//! often". A conjecture starts as the states of a few components of the recurrent set, and grows as far as no reachable
//! marking of a small instance is in it.

use std::rc::Rc;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_rules::error::structure::Relation;
use paramcheck_rewriting_rules::live::numbering::{Set, complement};
use paramcheck_rewriting_rules::live::violation::{Exclusion, probe};
use paramcheck_rewriting_rules::quantified_interaction::Region;
use paramcheck_rewriting_rules::rule::{RuleId, VariableId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::enumerate::{MAX_SMALL_SIZE, small_instances};
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use paramcheck_rewriting_unfolding::structure::{Relations, Signature};
use rustc_hash::{FxHashMap, FxHashSet};
use smallvec::SmallVec;

use super::query::Query;
use super::recurrent_set::Placing;
use crate::outcome::Halt;
use crate::tuning::exclusions::{MARKINGS, MAX_ORDERS, SIZES, TREES};

/// The components that a conjecture is about.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Scope {
    Local(RuleId, Vec<VariableId>),
    Pair { is_ordered: bool },
}

/// The reachable markings of one instance, and the position of each scope with the components of each occurrence.
pub(super) struct Sample {
    pub(super) markings: Vec<Placing>,
    occurrences: Vec<(usize, Vec<ComponentId>)>,
}

/// The reachable markings of some instances, projected to the scopes.
pub(super) struct Samples<'q> {
    query: &'q Query<'q>,
    /// The system with one pattern for each local scope.
    probe: System,
    /// The local scopes come first, in the order of their patterns.
    scopes: Vec<(Scope, FxHashSet<SmallVec<[usize; 2]>>)>,
    /// The places that are marked, and those that are marked twice.
    censuses: FxHashSet<[Set; 2]>,
    samples: FxHashMap<RewritingTree, Rc<Sample>>,
}

impl<'q> Samples<'q> {
    pub(super) fn new(query: &'q Query<'q>) -> Result<Self, Halt> {
        let system = query.system;
        let mut local = Vec::new();
        let mut has_order = false;
        for (id, rule) in query.rules() {
            local.extend(rule.instance_atoms().map(|atom| (id, vec![atom.variable])));
            for interaction in rule.interactions.iter() {
                let named = interaction.participants.iter().map(|(_, variable)| *variable).sorted();
                local.extend(named.clone().combinations(2).map(|pair| (id, pair)));
                local.extend((named.len() > 2).then(|| (id, named.collect())));
                let mut regions = interaction.quantified.iter().map(|term| &term.region);
                has_order |= regions.any(|region| matches!(region, Region::Around { side: Some(_), .. }));
            }
        }

        let local = local.into_iter().unique().sorted_by_key(|(_, variables)| variables.len()).collect_vec();
        let probe = probe(system, local.iter().map(|(rule, variables)| (*rule, &variables[..])));
        let pairs =
            [false].into_iter().chain(has_order.then_some(true)).map(|is_ordered| Scope::Pair { is_ordered });
        let scopes = local.into_iter().map(|(rule, variables)| Scope::Local(rule, variables)).chain(pairs);
        let scopes = scopes.map(|scope| (scope, FxHashSet::default())).collect();

        let mut all =
            Samples { query, probe, scopes, censuses: Default::default(), samples: Default::default() };
        for of_size in small_instances(system, 0, query.problem.budget).take(SIZES) {
            let (_, trees) = of_size?;
            for tree in trees.take(TREES) {
                all.add(&tree)?;
            }
        }
        Ok(all)
    }

    fn occurrences(&self, net: &Net) -> Vec<(usize, Vec<ComponentId>)> {
        let local = net.patterns().iter().map(|pattern| {
            (pattern.group.index(), pattern.conditions.iter().map(|condition| condition.0).collect())
        });
        let mut all = local.sorted().collect_vec();
        let relations = Relations::new(
            &self.probe,
            net,
            &Signature { relations: [Relation::Left].into(), ..Signature::default() },
        );
        for (position, (scope, _)) in self.scopes.iter().enumerate() {
            let Scope::Pair { is_ordered } = scope else { continue };
            let pairs = net.components().indices().take(MAX_SMALL_SIZE).permutations(2);
            let pairs = pairs.filter(|pair| !is_ordered || relations.holds(pair[0], Relation::Left, pair[1]));
            all.extend(pairs.map(|pair| (position, pair)));
        }
        all
    }

    /// Samples the markings of an instance that are closest to the initial one.
    pub(super) fn add(&mut self, tree: &RewritingTree) -> Result<Rc<Sample>, Halt> {
        if let Some(known) = self.samples.get(tree) {
            return Ok(Rc::clone(known));
        }
        let net = self.query.unfold(&self.probe, tree)?;
        let numbering = &self.query.numbering;
        let occurrences = self.occurrences(&net);
        let mut markings = Vec::<Placing>::new();
        (self.query.problem.reachable)(&net, MARKINGS, self.query.problem.budget, &mut |marking| {
            let states = net.components().iter().zip(marking);
            markings.push(
                states.map(|(component, state)| numbering.place(component.component_type, *state)).collect(),
            );
        });
        for marking in &markings {
            self.query.problem.budget.check()?;
            for (position, components) in &occurrences {
                self.scopes[*position].1.insert(components.iter().map(|id| marking[*id]).collect());
            }
            let places = marking.iter().copied();
            self.censuses.insert([numbering.places(places.clone()), numbering.places(places.duplicates())]);
        }
        Ok(Rc::clone(self.samples.entry(tree.clone()).or_insert(Sample { markings, occurrences }.into())))
    }

    /// Returns exclusions that no sample contradicts, and that contain a marking that recurs if each component of an
    /// instance visits all its `states`. The simplest come first.
    pub(super) fn conjectures(
        &mut self,
        tree: &RewritingTree,
        states: &IndexVec<ComponentId, Set>,
    ) -> Result<Vec<Exclusion>, Halt> {
        let sample = self.add(tree)?;
        let numbering = &self.query.numbering;
        let mut found = Vec::new();
        for (position, components) in &sample.occurrences {
            self.query.problem.budget.check()?;
            // One component may choose its state, and the others are always in theirs.
            for free in 0..components.len() {
                let mut sets = components.iter().map(|id| states[*id].clone()).collect_vec();
                sets[free] = &sets[free] & &self.unseen(*position, &sets, free);
                found.extend((!sets[free].is_clear()).then(|| self.widened(*position, sets, free)));
            }
        }
        let visited = |except| {
            let others = states.enumerate().filter(|(id, _)| Some(*id) != except);
            numbering.places(others.flat_map(|(_, places)| places.ones()))
        };
        found.extend(self.alone(None, visited(None)));
        for (id, places) in states.enumerate() {
            found.extend(places.ones().find_map(|place| self.alone(Some(place), visited(Some(id)))));
        }
        Ok(found.into_iter().unique().collect())
    }

    /// Returns the exclusions that say the same as a local one about other variables, and that no sample contradicts.
    pub(super) fn siblings(&self, exclusion: &Exclusion) -> Vec<Exclusion> {
        let (Exclusion::Local { conditions, .. }, mut found) = (exclusion, Vec::new()) else {
            return Vec::new();
        };
        let sets = conditions.iter().map(|(_, places)| self.query.numbering.set(places));
        for (position, (scope, _)) in self.scopes.iter().enumerate() {
            let Scope::Local(rule, variables) = scope else { continue };
            let types =
                variables.iter().map(|variable| &self.query.system.rules[*rule].variables[*variable].types);
            if variables.len() != conditions.len() {
                continue;
            }
            for sets in sets.clone().permutations(variables.len()).take(MAX_ORDERS) {
                let fits = |(set, types): (&Set, &Vec<_>)| {
                    set.ones().all(|place| types.contains(&self.query.numbering.states[place].0))
                };
                if sets.iter().zip(types.clone()).all(fits)
                    && sets[0].is_subset(&self.unseen(position, &sets, 0))
                {
                    found.push(self.widened(position, sets, 0));
                }
            }
        }
        found
    }

    /// Returns the places that no sample of a scope has at position `free`, if its other components are in their `sets`.
    fn unseen(&self, scope: usize, sets: &[Set], free: usize) -> Set {
        let all = self.scopes[scope].1.iter();
        let matching = all.filter(|tuple| (0..sets.len()).all(|at| at == free || sets[at][tuple[at]]));
        complement(&self.query.numbering.places(matching.map(|tuple| tuple[free])))
    }

    fn widened(&self, scope: usize, mut sets: Vec<Set>, first: usize) -> Exclusion {
        let numbering = &self.query.numbering;
        for at in (0..sets.len()).cycle().skip(first).take(sets.len()) {
            let types = sets[at].ones().map(|place| numbering.states[place].0).dedup();
            let mut more = &self.unseen(scope, &sets, at)
                & &numbering.places(types.flat_map(|ty| numbering.places_by_type[ty].clone()));
            // Only states that occur at all are added, so that the lemma claims nothing about the others.
            if sets.len() > 1 {
                more &= numbering.places(self.scopes[scope].1.iter().map(|tuple| tuple[at]));
            }
            sets[at] |= more;
        }
        let mut sets = sets.iter().map(|set| numbering.list(set)).collect_vec();
        match self.scopes[scope].0.clone() {
            Scope::Local(rule, variables) => {
                Exclusion::Local { rule, conditions: variables.into_iter().zip(sets).collect() }
            }
            Scope::Pair { is_ordered } => {
                if !is_ordered {
                    sets.sort();
                }
                Exclusion::Pair { second: sets.swap_remove(1), first: sets.swap_remove(0), is_ordered }
            }
        }
    }

    /// Conjectures that some component is outside `others`, or that another one is if a component is in `own_place`.
    fn alone(&self, own_place: Option<usize>, mut others: Set) -> Option<Exclusion> {
        let numbering = &self.query.numbering;
        let is_seen = |own_place: Option<usize>, others: &Set| {
            let mut candidates =
                self.censuses.iter().filter(|[once, _]| own_place.is_none_or(|place| once[place]));
            candidates.any(|[once, twice]| {
                once.difference(others).all(|place| Some(place) == own_place && !twice[place])
            })
        };
        let seen = numbering.places(self.censuses.iter().flat_map(|[once, _]| once.ones()));
        if is_seen(own_place, &others) || own_place.is_some_and(|place| !seen[place]) {
            return None;
        }
        for place in (&seen & &complement(&others)).ones() {
            others.insert(place);
            others.set(place, !is_seen(own_place, &others));
        }
        let alike = own_place.map(|first| {
            let same = &seen & &numbering.places_of(numbering.states[first].0);
            same.ones()
                .filter(|place| !is_seen(Some(*place), &others))
                .map(|place| numbering.states[place])
                .collect()
        });
        Some(Exclusion::Alone { own: alike, others: numbering.list(&others) })
    }
}
