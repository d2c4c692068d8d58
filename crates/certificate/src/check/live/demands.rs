//! The demands on one component, and the ways in which it can satisfy them.
//!
//! The states that a component visits infinitely often are strongly connected by the transitions that it takes
//! infinitely often. So they lie in one strongly connected component of what its demands leave of its type.

use std::collections::BTreeSet;
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_model::component::TypeId;
use paramcheck_text::graph::components;
use rustc_hash::FxHashMap;

use super::query::{Feature, Query, Set, Test, hold};
use crate::check::base::Interner;
use crate::check::rejection::Rejection;

/// For each slot of an outline, a number for its type and the transitions that it takes.
pub(super) type Kin = smallvec::SmallVec<[u32; 4]>;

/// The demands on one component; see [`Slot`](crate::data::live::Slot).
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Slot {
    pub(super) component: TypeId,
    pub(super) within: Set,
    pub(super) witness: Set,
    pub(super) meets: BTreeSet<Set>,
    pub(super) allowed: Set,
    pub(super) takes: BTreeSet<Set>,
    pub(super) ahead: Set,
}

impl Slot {
    /// Returns the slot of a type without demands.
    pub(super) fn free(query: &Query<'_>, component: TypeId) -> Slot {
        let (within, ahead) = (query.places_of(component), query.places([]));
        let (meets, takes) = Default::default();
        Slot { component, witness: within.clone(), within, meets, allowed: query.moves([]), takes, ahead }
    }

    /// Returns the slot of a type whose only demand is `test`.
    pub(super) fn testing(query: &Query<'_>, component: TypeId, test: &Test) -> Slot {
        let free = Slot::free(query, component);
        match test {
            Test::Meets(places) => Slot { meets: [places.clone()].into(), ..free },
            Test::Within(places) => Slot { within: &free.within & places, ..free },
            Test::Witness(places) => Slot { witness: places.clone(), ..free },
        }
    }

    fn and(&self, other: &Slot) -> Slot {
        Slot {
            component: self.component,
            within: &self.within & &other.within,
            witness: &self.witness & &other.witness,
            meets: &self.meets | &other.meets,
            allowed: &self.allowed | &other.allowed,
            takes: &self.takes | &other.takes,
            ahead: &self.ahead | &other.ahead,
        }
    }

    /// Whether a component of the same type that satisfies these demands satisfies `weaker`.
    fn implies(&self, weaker: &Slot) -> bool {
        self.within.is_subset(&weaker.within)
            && self.witness.is_subset(&weaker.witness)
            && self.allowed.is_subset(&weaker.allowed)
            && weaker.ahead.is_subset(&self.ahead)
            && weaker
                .meets
                .iter()
                .all(|set| self.witness.is_subset(set) || self.meets.iter().any(|own| own.is_subset(set)))
            && weaker.takes.iter().all(|set| self.takes.iter().any(|own| own.is_subset(set)))
    }

    /// Returns the strongly connected components that satisfy the demands, each with the transitions inside it.
    fn cycles(&self, query: &Query<'_>) -> Result<Vec<(Set, Set)>, Rejection> {
        let (first, count) =
            (query.first_place[self.component], query.system.types[self.component].states.len());
        query.spend(8 * (count + self.allowed.count_ones(..)) * (1 + self.meets.len() + self.takes.len()))?;
        let mut successors = vec![Vec::new(); count];
        let edges = self
            .allowed
            .ones()
            .filter(|own| query.ends[*own].iter().all(|end| self.within.contains(*end)))
            .collect_vec();
        edges.iter().for_each(|own| {
            successors[query.ends[*own][0] - first].push((query.ends[*own][1] - first) as u32)
        });
        let numbers = components(count, |state| &successors[state]);
        let number = |place: usize| numbers[place - first];
        let inner = edges.into_iter().filter(|own| query.ends[*own].map(number).iter().all_equal());
        let mut inner = inner.into_group_map_by(|own| number(query.ends[*own][0]));
        let all =
            self.within.ones().into_group_map_by(|place| number(*place)).into_iter().sorted().filter_map(
                |(number, places)| {
                    let moves = inner.remove(&number).unwrap_or_default();
                    let is_good = self
                        .meets
                        .iter()
                        .chain([&self.witness])
                        .all(|set| places.iter().any(|own| set.contains(*own)))
                        && self.takes.iter().all(|set| moves.iter().any(|own| set.contains(*own)));
                    is_good.then(|| (query.places(places), query.moves(moves)))
                },
            );
        Ok(all.collect())
    }
}

/// Interned slots, with their memoized operations.
#[derive(Default)]
pub(super) struct Slots {
    all: Interner<Slot>,
    /// For each slot, the number of its type and its `takes`.
    kin_of: Vec<u32>,
    kins: Interner<(TypeId, BTreeSet<Set>)>,
    sums: FxHashMap<[u32; 2], u32>,
    implied: FxHashMap<[u32; 2], bool>,
    feasible: FxHashMap<u32, bool>,
    profiles: FxHashMap<u32, Rc<[u128]>>,
}

impl Slots {
    pub(super) fn get(&self, number: u32) -> &Slot {
        self.all.get(number)
    }

    /// Interns a slot, restricted to its own type and without redundant states and sets.
    pub(super) fn intern(&mut self, query: &Query<'_>, mut slot: Slot) -> u32 {
        let moves = query.moves_of(slot.component);
        slot.within.intersect_with(&query.places_of(slot.component));
        slot.witness.intersect_with(&slot.within);
        slot.allowed.intersect_with(&moves);
        slot.meets = slot
            .meets
            .iter()
            .map(|set| set & &slot.within)
            .filter(|set| !slot.witness.is_subset(set))
            .collect();
        slot.takes = slot.takes.iter().map(|set| set & &moves).collect();
        let all = slot.takes.clone();
        slot.takes.retain(|set| !all.iter().any(|other| other != set && other.is_subset(set)));
        let (kin, number) = (self.kins.intern((slot.component, slot.takes.clone())), self.all.intern(slot));
        self.kin_of.extend((number as usize == self.kin_of.len()).then_some(kin));
        number
    }

    pub(super) fn kin(&self, slots: &[u32]) -> Kin {
        slots.iter().map(|own| self.kin_of[*own as usize]).collect()
    }

    /// Returns the demands of two slots of one type together.
    pub(super) fn and(&mut self, query: &Query<'_>, left: u32, right: u32) -> u32 {
        self.sums.get(&[left, right]).copied().unwrap_or_else(|| {
            let sum = self.intern(query, self.get(left).and(self.get(right)));
            *self.sums.entry([left, right]).or_insert(sum)
        })
    }

    pub(super) fn implies(&mut self, own: u32, weaker: u32) -> bool {
        own == weaker
            || *self
                .implied
                .entry([own, weaker])
                .or_insert_with(|| self.all.get(own).implies(self.all.get(weaker)))
    }

    /// Whether a component can satisfy its demands if it is also allowed the transitions of `more`.
    pub(super) fn is_feasible(
        &mut self,
        query: &Query<'_>,
        number: u32,
        more: u32,
    ) -> Result<bool, Rejection> {
        let sum = self.and(query, number, more);
        hold(self.sums.len(), self.get(sum).allowed.len() / 512)?;
        if !self.feasible.contains_key(&sum) {
            self.feasible.insert(sum, !self.get(sum).cycles(query)?.is_empty());
        }
        Ok(self.feasible[&sum])
    }

    /// Returns sets of features such that one of them is as good as those of any component with these demands, if no
    /// further step names it.
    pub(super) fn profiles(&mut self, query: &Query<'_>, number: u32) -> Result<Rc<[u128]>, Rejection> {
        if let Some(known) = self.profiles.get(&number) {
            return Ok(Rc::clone(known));
        }
        let (mut found, slot) = (Vec::<u128>::new(), self.get(number));
        let own = query.moves_of(slot.component);
        // A self-loop matters only to an atom that tests for it.
        let needs = query.features.iter().enumerate().filter_map(|(position, feature)| {
            let Feature::Need(moves) = feature else { return None };
            let is_tested = |it| {
                query
                    .features
                    .iter()
                    .any(|other| matches!(other, Feature::Atom { takes, .. } if takes.contains(it)))
            };
            let matters = (moves & &own)
                .difference(&slot.allowed)
                .any(|it| query.ends[it][0] != query.ends[it][1] || is_tested(it));
            matters.then(|| (position, moves & &own))
        });
        let (needs, mut open) = (needs.collect_vec(), vec![(slot.clone(), 0, 0)]);
        // Each entry has decided the needs, and then the atoms, before its position.
        while let Some((slot, position, needed)) = open.pop() {
            let allowed =
                needs.iter().skip(position).fold(slot.allowed.clone(), |all, (_, more)| &all | more);
            let cycles = Slot { allowed, ..slot.clone() }.cycles(query)?;
            if let Some((bit, moves)) = needs.get(position) {
                let taking = slot.and(&Slot {
                    allowed: moves.clone(),
                    takes: [moves.clone()].into(),
                    ..Slot::free(query, slot.component)
                });
                open.extend(
                    [(taking, position + 1, needed | 1 << bit), (slot, position + 1, needed)]
                        .into_iter()
                        .filter(|_| !cycles.is_empty()),
                );
                continue;
            }
            for (at, feature) in query.features.iter().enumerate().skip(position - needs.len()) {
                if let Feature::Atom { test: Test::Within(places), .. } = feature
                    && cycles
                        .iter()
                        .any(|(visited, _)| !visited.is_subset(places) && !visited.is_disjoint(places))
                {
                    open.push((
                        Slot { within: &slot.within & places, ..slot.clone() },
                        needs.len() + at + 1,
                        needed,
                    ));
                }
            }
            for (visited, taken) in &cycles {
                for witness in
                    visited.intersection(&slot.witness).take(if query.has_witness { usize::MAX } else { 1 })
                {
                    query.spend(query.features.len() + found.len())?;
                    let bits = needed | query.features_of(visited, taken, witness);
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
