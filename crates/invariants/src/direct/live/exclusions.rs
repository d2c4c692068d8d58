//! Conjectures exclusions: safety lemmas that contradict a limit.
//!
//! They are the only way to refute a limit such as "this philosopher eats forever, and the fork is free infinitely
//! often". A conjecture starts as the states of a few components of the limit, and grows as far as no reachable
//! marking of a small instance is in it.

use std::rc::Rc;

use itertools::Itertools;
use paramcheck_model::error::structure::Relation;
use paramcheck_model::live::violation::{Exclusion, bare, places};
use paramcheck_model::quantified_interaction::Region;
use paramcheck_model::rule::{Pattern, RuleId, VariableId};
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::enumerate::{smallest_size, trees_within};
use paramcheck_nets::instance::net::{ComponentId, Net};
use paramcheck_nets::instance::structure::{Relations, Signature};
use paramcheck_nets::system::search::reachable;
use paramcheck_text::index::{Idx, IndexVec};
use rustc_hash::{FxHashMap, FxHashSet};
use smallvec::SmallVec;

use super::limit::Placing;
use super::local::{Set, both, complement};
use super::query::Query;
use crate::outcome::Halt;

/// The position of a scope, with its components at one node.
type Occurrence = (usize, Vec<ComponentId>);

/// The number of sizes, of trees per size, and of markings per tree that are sampled at first.
const SIZES: usize = 3;
const TREES: usize = 4;
const MARKINGS: usize = 1_500;

/// The size of the largest instance that is sampled.
const MAX_SIZE: usize = 40;

/// The components that a conjecture is about.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Scope {
    Local(RuleId, Vec<VariableId>),
    Pair { is_ordered: bool },
}

/// The reachable markings of some instances, projected to the scopes.
pub(super) struct Samples<'q> {
    query: &'q Query<'q>,
    /// The system with one pattern for each local scope, which identifies the components bound to its variables.
    probe: System,
    /// The local scopes come first, in the order of their patterns.
    scopes: Vec<(Scope, FxHashSet<SmallVec<[usize; 2]>>)>,
    /// The places that are marked, and those that are marked twice.
    censuses: FxHashSet<[Set; 2]>,
    markings: FxHashMap<RewritingTree, Rc<[Placing]>>,
}

impl<'q> Samples<'q> {
    pub(super) fn new(query: &'q Query<'q>) -> Result<Self, Halt> {
        let (system, mut probe, mut scopes) = (query.system, bare(query.system), Vec::new());
        let local = query.rules().flat_map(|(id, rule)| {
            let parties = rule
                .interactions
                .iter()
                .map(|own| own.participants.iter().map(|it| it.1).sorted().collect_vec());
            let tied = parties.flat_map(|party| {
                party
                    .iter()
                    .copied()
                    .combinations(2)
                    .chain((party.len() > 2).then(|| party.clone()))
                    .collect_vec()
            });
            rule.instance_atoms()
                .map(|atom| vec![atom.variable])
                .chain(tied)
                .unique()
                .map(move |variables| (id, variables))
        });
        for (id, variables) in local.sorted_by_key(|(_, variables)| variables.len()) {
            let all = |variable: VariableId| {
                places(system)
                    .filter(|own| system.rules[id].variables[variable].types.contains(&own.0))
                    .collect()
            };
            let group = probe.pattern_groups.push(format!("scope {}", scopes.len()));
            probe.rules[id]
                .patterns
                .push(Pattern { group, conditions: variables.iter().map(|own| (*own, all(*own))).collect() });
            scopes.push(Scope::Local(id, variables));
        }
        let mut terms =
            system.rules.iter().flat_map(|rule| &rule.interactions).flat_map(|own| &own.quantified);
        let has_order = terms.any(|term| matches!(term.region, Region::Around { side: Some(_), .. }));
        scopes.extend(
            [false].into_iter().chain(has_order.then_some(true)).map(|is_ordered| Scope::Pair { is_ordered }),
        );
        let scopes = scopes.into_iter().map(|scope| (scope, FxHashSet::default())).collect();
        let mut samples =
            Samples { query, probe, scopes, censuses: FxHashSet::default(), markings: FxHashMap::default() };
        let mut sizes = 0;
        for size in usize::try_from(smallest_size(system)).unwrap_or(MAX_SIZE)..MAX_SIZE {
            let trees = trees_within(system, size, query.problem.budget)?.take(TREES).collect_vec();
            trees.iter().try_for_each(|tree| samples.add(tree).map(drop))?;
            sizes += usize::from(!trees.is_empty());
            if sizes == SIZES {
                break;
            }
        }
        Ok(samples)
    }

    /// Returns the position of each scope with the components of each of its occurrences in an instance.
    fn occurrences(&self, tree: &RewritingTree) -> Result<(Net, Vec<Occurrence>), Halt> {
        let net = self.query.unfold(&self.probe, tree)?;
        let local = net
            .patterns()
            .iter()
            .map(|own| (own.group.index(), own.conditions.iter().map(|it| it.0).collect()));
        let mut all: Vec<(usize, Vec<_>)> = local.collect();
        let relations = Relations::new(
            &self.probe,
            &net,
            &Signature { relations: [Relation::Left].into(), ..Signature::default() },
        );
        for (position, (scope, _)) in self.scopes.iter().enumerate() {
            let Scope::Pair { is_ordered } = scope else { continue };
            let pairs = net.components().indices().take(MAX_SIZE).permutations(2);
            all.extend(
                pairs
                    .filter(|pair| !is_ordered || relations.holds(pair[0], Relation::Left, pair[1]))
                    .map(|pair| (position, pair)),
            );
        }
        all.sort_by_key(|(position, _)| *position);
        drop(relations);
        Ok((net, all))
    }

    /// Samples an instance, and returns its markings that are closest to the initial one.
    pub(super) fn add(&mut self, tree: &RewritingTree) -> Result<Rc<[Placing]>, Halt> {
        if let Some(known) = self.markings.get(tree) {
            return Ok(Rc::clone(known));
        }
        let ((net, occurrences), universe, mut markings) =
            (self.occurrences(tree)?, &self.query.universe, Vec::<Placing>::new());
        reachable(&net, MARKINGS, self.query.problem.budget, |marking| {
            markings.push(
                net.components()
                    .iter()
                    .zip(marking)
                    .map(|(own, state)| universe.place(own.component_type, *state))
                    .collect(),
            );
        });
        for marking in &markings {
            self.query.problem.budget.check()?;
            for (position, components) in &occurrences {
                self.scopes[*position].1.insert(components.iter().map(|id| marking[*id]).collect());
            }
            self.censuses.insert([
                universe.places(marking.iter().copied()),
                universe.places(marking.iter().copied().duplicates()),
            ]);
        }
        Ok(Rc::clone(self.markings.entry(tree.clone()).or_insert(markings.into())))
    }

    /// Returns exclusions that no sample contradicts, and that contain a marking that recurs if each component visits
    /// all its `states`. The simplest come first.
    pub(super) fn conjectures(
        &self,
        tree: &RewritingTree,
        states: &IndexVec<ComponentId, Set>,
    ) -> Result<Vec<Exclusion>, Halt> {
        let (universe, mut found) = (&self.query.universe, Vec::new());
        for (position, components) in self.occurrences(tree)?.1 {
            self.query.problem.budget.check()?;
            // One component may choose its state, and the others are always in theirs.
            for free in 0..components.len() {
                let mut sets = components.iter().map(|id| states[*id].clone()).collect_vec();
                let unseen = self.unseen(position, &sets, free);
                sets[free].intersect_with(&unseen);
                found.extend((!sets[free].is_clear()).then(|| self.widened(position, sets, free)));
            }
        }
        let visited = |except| {
            universe.places(
                states.enumerate().filter(|(id, _)| Some(*id) != except).flat_map(|(_, own)| own.ones()),
            )
        };
        found.extend(self.alone(None, visited(None)));
        for (id, own) in states.enumerate() {
            found.extend(own.ones().find_map(|place| self.alone(Some(place), visited(Some(id)))));
        }
        Ok(found.into_iter().unique().collect())
    }

    /// Returns the places that no sample of a scope has at position `free`, if its other components are in their `sets`.
    fn unseen(&self, scope: usize, sets: &[Set], free: usize) -> Set {
        let matches = |tuple: &&SmallVec<[usize; 2]>| {
            tuple.iter().zip(sets).enumerate().all(|(at, (place, set))| at == free || set.contains(*place))
        };
        complement(
            &self.query.universe.places(self.scopes[scope].1.iter().filter(matches).map(|tuple| tuple[free])),
        )
    }

    fn widened(&self, scope: usize, mut sets: Vec<Set>, first: usize) -> Exclusion {
        let universe = &self.query.universe;
        for at in (0..sets.len()).cycle().skip(first).take(sets.len()) {
            // Only states that occur at all are added, so that the lemma claims nothing about the others.
            let seen = universe.places(self.scopes[scope].1.iter().map(|tuple| tuple[at]));
            let types = universe.of_types(sets[at].ones().map(|place| universe.states[place].0));
            let more = both(
                &both(&self.unseen(scope, &sets, at), &types),
                if sets.len() > 1 { &seen } else { &types },
            );
            sets[at].union_with(&more);
        }
        let mut sets = sets.iter().map(|set| universe.listed(set)).collect_vec();
        match &self.scopes[scope].0 {
            Scope::Local(rule, variables) => {
                Exclusion::Local { rule: *rule, conditions: variables.iter().copied().zip(sets).collect() }
            }
            &Scope::Pair { is_ordered } => {
                if !is_ordered {
                    sets.sort();
                }
                Exclusion::Pair { second: sets.swap_remove(1), first: sets.swap_remove(0), is_ordered }
            }
        }
    }

    /// Conjectures that some component is outside `others`, or that another one is if a component is in `own`.
    fn alone(&self, own: Option<usize>, mut others: Set) -> Option<Exclusion> {
        let universe = &self.query.universe;
        let is_seen = |own: Option<usize>, others: &Set| {
            self.censuses.iter().any(|[once, twice]| {
                own.is_none_or(|place| once.contains(place))
                    && once.difference(others).all(|place| Some(place) == own && !twice.contains(place))
            })
        };
        let seen = universe.places(self.censuses.iter().flat_map(|[once, _]| once.ones()));
        if is_seen(own, &others) || own.is_some_and(|place| !seen.contains(place)) {
            return None;
        }
        for place in both(&seen, &complement(&others)).ones() {
            others.insert(place);
            let is_possible = !is_seen(own, &others);
            others.set(place, is_possible);
        }
        let alike = |first: usize| {
            seen.ones()
                .filter(|place| {
                    universe.states[*place].0 == universe.states[first].0 && !is_seen(Some(*place), &others)
                })
                .collect_vec()
        };
        Some(Exclusion::Alone {
            own: own.map(|place| universe.listed(&universe.places(alike(place)))),
            others: universe.listed(&others),
        })
    }
}
