//! The demands on one component, and the ways in which it can satisfy them.
//!
//! The states that a component visits infinitely often are strongly connected by the transitions that it takes
//! infinitely often. So they lie in one strongly connected component of what its demands leave of its type.

use std::rc::Rc;

use itertools::Itertools;
use paramcheck_base::graph::components;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::live::numbering::Set;
use rustc_hash::FxHashMap;

use super::query::{LivenessQuery, hold};
use crate::check::base::Interner;
use crate::check::rejection::Rejection;
use crate::data::live::{self as data, Feature, Test};

/// For each slot of an outline, a number for its type and the transitions that it takes.
pub(super) type Kin = smallvec::SmallVec<[u32; 4]>;

/// The demands on one component.
pub(super) type Demands = data::Slot<TypeId, Set>;

/// A strongly connected component of a type.
struct Cycle {
    visited: Set,
    taken: Set,
}

impl Demands {
    /// Returns the slot of a type without demands.
    pub(super) fn free(query: &LivenessQuery<'_>, component: TypeId) -> Demands {
        let places = query.numbering.places_of(component);
        Demands::new(query.numbering, component, places.clone(), places)
    }

    /// Adds the demand that the component passes a test.
    pub(super) fn passing(mut self, test: Test, places: &Set) -> Demands {
        match test {
            Test::Meets => self.meets.push(places.clone()),
            Test::Within => self.within &= places,
            Test::Witness => self.witness &= places,
        }
        self
    }

    /// Allows the component some transitions, and demands that it takes one of them.
    pub(super) fn taking(mut self, moves: &Set) -> Demands {
        self.allowed |= moves;
        self.takes.push(moves.clone());
        self
    }

    fn and(&self, other: &Demands) -> Demands {
        Demands {
            component: self.component,
            within: &self.within & &other.within,
            witness: &self.witness & &other.witness,
            meets: [&self.meets[..], &other.meets].concat(),
            allowed: &self.allowed | &other.allowed,
            takes: [&self.takes[..], &other.takes].concat(),
            ahead: &self.ahead | &other.ahead,
        }
    }

    /// Whether a component that satisfies these demands satisfies `weaker`.
    fn implies(&self, weaker: &Demands) -> bool {
        let has_subset = |sets: &[Set], of: &Set| sets.iter().any(|set| set.is_subset(of));
        self.component == weaker.component
            && self.within.is_subset(&weaker.within)
            && self.witness.is_subset(&weaker.witness)
            && self.allowed.is_subset(&weaker.allowed)
            && weaker.ahead.is_subset(&self.ahead)
            && weaker.meets.iter().all(|set| self.witness.is_subset(set) || has_subset(&self.meets, set))
            && weaker.takes.iter().all(|set| has_subset(&self.takes, set))
    }

    /// Returns the strongly connected components that satisfy the demands.
    fn cycles(&self, query: &LivenessQuery<'_>) -> Result<Vec<Cycle>, Rejection> {
        let numbering = query.numbering;
        let range = &query.numbering.places_by_type[self.component];
        let edges = self.allowed.ones().filter(|edge| numbering.is_inside(*edge, &self.within)).collect_vec();
        query.spend(8 * (range.len() + edges.len()) * (1 + self.meets.len() + self.takes.len()))?;
        let mut successors = vec![Vec::new(); range.len()];
        for [from, to] in edges.iter().map(|edge| numbering.ends[*edge].map(|end| end - range.start)) {
            successors[from].push(to as u32);
        }
        let numbers = components(range.len(), |state| &successors[state]);
        let number = |place: usize| numbers[place - range.start];
        let mut inner = edges.into_iter().into_group_map_by(|edge| numbering.ends[*edge].map(number));
        let mut cycles = Vec::new();
        for (number, places) in
            self.within.ones().into_group_map_by(|place| number(*place)).into_iter().sorted()
        {
            let moves = inner.remove(&[number; 2]).unwrap_or_default();
            if self.meets.iter().chain([&self.witness]).all(|set| places.iter().any(|place| set[*place]))
                && self.takes.iter().all(|set| moves.iter().any(|edge| set[*edge]))
            {
                cycles.push(Cycle { visited: numbering.places(places), taken: numbering.moves(moves) });
            }
        }
        Ok(cycles)
    }

    /// Returns the needs that the component may have, each with its position. A self-loop matters only to an atom that
    /// tests for it.
    fn possible_needs(&self, query: &LivenessQuery<'_>) -> Vec<(usize, Set)> {
        let is_tested = |edge| {
            query.features.iter().any(|feature| matches!(feature, Feature::Atom { takes, .. } if takes[edge]))
        };
        let needs = query.features.iter().enumerate().filter_map(|(position, feature)| {
            let Feature::Need(moves) = feature else { return None };
            Some((position, moves & &query.numbering.moves_of(self.component)))
        });
        let matters = |edge| !self.allowed[edge] && (!query.numbering.is_loop(edge) || is_tested(edge));
        needs.filter(|(_, moves)| moves.ones().any(matters)).collect()
    }
}

/// Returns the atoms for which a component counts, given its place in the witness.
fn atoms_of(query: &LivenessQuery<'_>, Cycle { visited, taken }: &Cycle, witness: usize) -> u128 {
    query.features.iter().rfold(0, |bits, feature| {
        let Feature::Atom { is_negated, takes, test, places } = feature else { return bits << 1 };
        let passes = match test {
            _ if takes.intersection(taken).next().is_some() => true,
            Test::Meets => visited.intersection(places).next().is_some(),
            Test::Within => visited.is_subset(places),
            Test::Witness => places[witness],
        };
        bits << 1 | u128::from(passes != *is_negated)
    })
}

/// Interned slots, with their memoized operations.
#[derive(Default)]
pub(super) struct Slots {
    all: Interner<Demands>,
    /// For each slot, the number of its type and its `takes`.
    kin_of: Vec<u32>,
    kins: Interner<(TypeId, Vec<Set>)>,
    sums: FxHashMap<[u32; 2], u32>,
    implied: FxHashMap<[u32; 2], bool>,
    feasible: FxHashMap<u32, bool>,
    profiles: FxHashMap<u32, Rc<[u128]>>,
}

impl Slots {
    pub(super) fn get(&self, number: u32) -> &Demands {
        self.all.get(number)
    }

    /// Interns a slot, restricted to its own type and without redundant states and sets.
    pub(super) fn intern(&mut self, query: &LivenessQuery<'_>, mut slot: Demands) -> u32 {
        let places = query.numbering.places_of(slot.component);
        let moves = query.numbering.moves_of(slot.component);
        slot.within &= &places;
        slot.ahead &= &places;
        slot.witness &= &slot.within;
        slot.allowed &= &moves;
        let meets = slot.meets.iter().map(|set| set & &slot.within);
        slot.meets = meets.filter(|set| !slot.witness.is_subset(set)).sorted().dedup().collect();
        let takes = slot.takes.iter().map(|set| set & &moves).sorted().dedup().collect_vec();
        let is_minimal = |set: &&Set| takes.iter().all(|other| other == *set || !other.is_subset(set));
        slot.takes = takes.iter().filter(is_minimal).cloned().collect();
        let kin = self.kins.intern((slot.component, slot.takes.clone()));
        let number = self.all.intern(slot);
        self.kin_of.extend((number as usize == self.kin_of.len()).then_some(kin));
        number
    }

    pub(super) fn kin(&self, slots: &[u32]) -> Kin {
        slots.iter().map(|slot| self.kin_of[*slot as usize]).collect()
    }

    /// Returns the demands of two slots of one type together.
    pub(super) fn and(&mut self, query: &LivenessQuery<'_>, left: u32, right: u32) -> u32 {
        self.sums.get(&[left, right]).copied().unwrap_or_else(|| {
            let sum = self.intern(query, self.get(left).and(self.get(right)));
            *self.sums.entry([left, right]).or_insert(sum)
        })
    }

    pub(super) fn implies(&mut self, stronger: u32, weaker: u32) -> bool {
        let compare = || self.all.get(stronger).implies(self.all.get(weaker));
        stronger == weaker || *self.implied.entry([stronger, weaker]).or_insert_with(compare)
    }

    /// Whether each component can satisfy its demands if it is also allowed the transitions of its slot in `more`.
    pub(super) fn are_feasible(
        &mut self,
        query: &LivenessQuery<'_>,
        slots: &[u32],
        more: &[u32],
    ) -> Result<bool, Rejection> {
        for (slot, more) in slots.iter().zip(more) {
            let sum = self.and(query, *slot, *more);
            hold(self.sums.len(), self.get(sum).allowed.len() / 512)?;
            if !self.feasible.contains_key(&sum) {
                self.feasible.insert(sum, !self.get(sum).cycles(query)?.is_empty());
            }
            if !self.feasible[&sum] {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Returns sets of features such that one of them is as good as those of any component with these demands, if no
    /// further step names it.
    pub(super) fn profiles(
        &mut self,
        query: &LivenessQuery<'_>,
        number: u32,
    ) -> Result<Rc<[u128]>, Rejection> {
        if let Some(known) = self.profiles.get(&number) {
            return Ok(Rc::clone(known));
        }

        let mut found = Vec::<u128>::new();
        let needs = self.get(number).possible_needs(query);
        // Each entry has decided the needs, and then the atoms, before its position.
        let mut open = vec![(self.get(number).clone(), 0, 0)];
        while let Some((slot, position, needed)) = open.pop() {
            let allowed =
                needs.iter().skip(position).fold(slot.allowed.clone(), |moves, (_, more)| &moves | more);
            let cycles = Demands { allowed, ..slot.clone() }.cycles(query)?;
            if let Some((bit, moves)) = needs.get(position)
                && !cycles.is_empty()
            {
                open.push((slot.clone().taking(moves), position + 1, needed | 1 << bit));
                open.push((slot, position + 1, needed));
                continue;
            }

            for (at, feature) in (needs.len()..).zip(&query.features).filter(|(at, _)| *at >= position) {
                if let Feature::Atom { test: Test::Within, places, .. } = feature
                    && cycles
                        .iter()
                        .any(|cycle| !cycle.visited.is_subset(places) && !cycle.visited.is_disjoint(places))
                {
                    open.push((slot.clone().passing(Test::Within, places), at + 1, needed));
                }
            }

            let most = if query.witness.is_some() { usize::MAX } else { 1 };
            for cycle in &cycles {
                for witness in cycle.visited.intersection(&slot.witness).take(most) {
                    query.spend(query.features.len() + found.len())?;
                    let bits = needed | atoms_of(query, cycle, witness);
                    if !found.iter().any(|known| query.is_as_good(*known, bits)) {
                        found.retain(|known| !query.is_as_good(bits, *known));
                        found.push(bits);
                    }
                }
            }
        }
        Ok(Rc::clone(self.profiles.entry(number).or_insert(found.into())))
    }
}
