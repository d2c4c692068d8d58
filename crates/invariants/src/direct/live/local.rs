//! The demands that a limit puts on one component, and the test whether the component can satisfy them.
//!
//! The states that a component visits infinitely often are strongly connected by the transitions that it takes. So the
//! test is that for the emptiness of a generalized Büchi automaton. Nothing is guessed, and the number of states
//! matters only here.

use std::ops::Range;
use std::rc::Rc;

use fixedbitset::FixedBitSet;
use itertools::Itertools;
use paramcheck_model::component::{StateId, TransitionId, TypeId};
use paramcheck_model::live::Places;
use paramcheck_model::system::System;
use paramcheck_text::define_index;
use paramcheck_text::graph::components;
use paramcheck_text::index::{Idx, IndexVec};
use rustc_hash::FxHashMap;

use crate::intern::Numbered;
use crate::meter::Meter;
use crate::outcome::Halt;

define_index! {
    /// An interned [`Slot`].
    pub(super) struct SlotId;
    /// An interned [`Demand`].
    pub(super) struct DemandId;
}

/// A set of places, or of transitions, of all types.
pub(super) type Set = FixedBitSet;

/// A set of [features](Feature), by their positions.
pub(super) type Bits = u128;

/// The number of states and transitions whose test costs as much as one join.
const EDGES_PER_JOIN: usize = 16;

/// The numbering of the states and the transitions of all types.
pub(super) struct Universe {
    places: IndexVec<TypeId, Range<usize>>,
    moves: IndexVec<TypeId, Range<usize>>,
    /// The type and the state of each place.
    pub(super) states: Places,
    /// The source and the target of each transition.
    pub(super) ends: Vec<[usize; 2]>,
}

/// Returns the members of `left` that are in `right`.
pub(super) fn both(left: &Set, right: &Set) -> Set {
    let mut set = left.clone();
    set.intersect_with(right);
    set
}

pub(super) fn complement(set: &Set) -> Set {
    let mut set = set.clone();
    set.toggle_range(..);
    set
}

fn set_of(capacity: usize, members: impl IntoIterator<Item = usize>) -> Set {
    let mut set = Set::with_capacity(capacity);
    members.into_iter().for_each(|member| set.insert(member));
    set
}

impl Universe {
    pub(super) fn new(system: &System) -> Universe {
        let mut all = Universe {
            places: IndexVec::new(),
            moves: IndexVec::new(),
            states: Vec::new(),
            ends: Vec::new(),
        };
        for (id, own) in system.types.enumerate() {
            let (first, count) = (all.states.len(), all.ends.len());
            all.states.extend(own.states.indices().map(|state| (id, state)));
            all.ends
                .extend(own.transitions.iter().map(|it| [it.from, it.to].map(|state| first + state.index())));
            all.places.push(first..all.states.len());
            all.moves.push(count..all.ends.len());
        }
        all
    }

    pub(super) fn place(&self, component: TypeId, state: StateId) -> usize {
        self.places[component].start + state.index()
    }

    pub(super) fn places(&self, members: impl IntoIterator<Item = usize>) -> Set {
        set_of(self.states.len(), members)
    }

    pub(super) fn of_places(&self, places: &Places) -> Set {
        self.places(places.iter().map(|&(component, state)| self.place(component, state)))
    }

    pub(super) fn listed(&self, places: &Set) -> Places {
        places.ones().map(|place| self.states[place]).collect()
    }

    /// Returns all places of these types.
    pub(super) fn of_types(&self, types: impl IntoIterator<Item = TypeId>) -> Set {
        self.places(types.into_iter().dedup().flat_map(|own| self.places[own].clone()))
    }

    pub(super) fn moves(&self, members: impl IntoIterator<Item = usize>) -> Set {
        set_of(self.ends.len(), members)
    }

    pub(super) fn of_moves(&self, moves: &[(TypeId, TransitionId)]) -> Set {
        self.moves(moves.iter().map(|(component, id)| self.moves[*component].start + id.index()))
    }

    pub(super) fn moves_of(&self, component: TypeId) -> Set {
        self.moves(self.moves[component].clone())
    }

    pub(super) fn owner(&self, transition: usize) -> TypeId {
        self.states[self.ends[transition][0]].0
    }

    pub(super) fn transition(&self, number: usize) -> (TypeId, TransitionId) {
        (self.owner(number), TransitionId::new(number - self.moves[self.owner(number)].start))
    }

    /// Returns the sources (0) or the targets (1) of some transitions.
    pub(super) fn at_end(&self, moves: &Set, end: usize) -> Set {
        self.places(moves.ones().map(|own| self.ends[own][end]))
    }

    pub(super) fn is_loop(&self, transition: usize) -> bool {
        self.ends[transition][0] == self.ends[transition][1]
    }

    fn is_inside(&self, transition: usize, places: &Set) -> bool {
        self.ends[transition].iter().all(|end| places.contains(*end))
    }
}

/// A condition on the states of one component.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Test {
    /// It visits one of these states infinitely often.
    Meets(Set),
    /// It eventually stays within these states.
    Within(Set),
    /// It is in one of these states in the witness.
    Witness(Set),
}

/// An addition to the knowledge about a component.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Demand {
    Test(Test),
    /// It takes one of these transitions infinitely often.
    Takes(Set),
    /// It may take these transitions infinitely often.
    Allows(Set),
    /// It can reach these states from the witness, while the other slots end in their original states.
    Ahead(Set),
}

/// A fact about components that a subtree counts for quantified interactions.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Feature {
    /// The components that take one of `takes` or pass `test`; if `is_universal`, the others.
    Atom { is_universal: bool, takes: Set, test: Test },
    /// The components that take one of these transitions, although no step so far allows that.
    Need(Set),
}

/// The demands on one component.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Slot {
    pub(super) component: TypeId,
    pub(super) within: Set,
    /// A subset of `within`, like each of `meets`.
    pub(super) witness: Set,
    pub(super) meets: Vec<Set>,
    pub(super) allowed: Set,
    pub(super) takes: Vec<Set>,
    pub(super) ahead: Set,
}

/// One way for a component to satisfy all its demands.
#[derive(Clone)]
pub(super) struct Profile {
    /// The features for which it counts.
    pub(super) bits: Bits,
    pub(super) visited: Set,
    pub(super) witness: usize,
}

/// Sorts `sets`, and keeps only the minimal ones.
fn minimize(sets: &mut Vec<Set>) {
    sets.sort_unstable();
    sets.dedup();
    let all = sets.clone();
    sets.retain(|set| !all.iter().any(|other| other != set && other.is_subset(set)));
}

impl Slot {
    fn normalized(mut self) -> Slot {
        self.witness.intersect_with(&self.within);
        self.meets.iter_mut().for_each(|set| set.intersect_with(&self.within));
        self.meets.retain(|set| !self.witness.is_subset(set));
        minimize(&mut self.meets);
        minimize(&mut self.takes);
        self
    }

    /// Whether every component that satisfies `other` satisfies these demands, also after the same additions.
    fn covers(&self, other: &Slot) -> bool {
        other.within.is_subset(&self.within)
            && other.witness.is_subset(&self.witness)
            && other.allowed.is_subset(&self.allowed)
            && self.ahead.is_subset(&other.ahead)
            && self
                .meets
                .iter()
                .all(|set| other.meets.iter().chain([&other.witness]).any(|own| own.is_subset(set)))
            && self.takes.iter().all(|set| other.takes.iter().any(|own| own.is_subset(set)))
    }
}

/// The slots of one attempt, with their memoized operations.
pub(super) struct Slots<'a> {
    pub(super) universe: &'a Universe,
    pub(super) features: Numbered<Feature>,
    slots: Numbered<Slot>,
    demands: Numbered<Demand>,
    /// For each slot, a number for its type and the transitions that it takes. Only equal kins are compared.
    kin_of: IndexVec<SlotId, u32>,
    kins: Numbered<(TypeId, Vec<Set>)>,
    added: FxHashMap<(SlotId, DemandId), SlotId>,
    merged: FxHashMap<(SlotId, SlotId), SlotId>,
    covered: FxHashMap<(SlotId, SlotId), bool>,
    feasible: FxHashMap<(SlotId, DemandId), bool>,
    profiles: FxHashMap<SlotId, Rc<[Profile]>>,
}

impl<'a> Slots<'a> {
    pub(super) fn new(universe: &'a Universe) -> Self {
        let (features, slots, demands, kins) = Default::default();
        let (added, merged, covered, feasible, profiles) = Default::default();
        Slots {
            universe,
            features,
            slots,
            demands,
            kin_of: IndexVec::new(),
            kins,
            added,
            merged,
            covered,
            feasible,
            profiles,
        }
    }

    pub(super) fn get(&self, id: SlotId) -> &Slot {
        self.slots.get(id.index() as u32)
    }

    pub(super) fn kin(&self, id: SlotId) -> u32 {
        self.kin_of[id]
    }

    pub(super) fn demand(&mut self, demand: Demand) -> DemandId {
        DemandId::new(self.demands.number(demand) as usize)
    }

    fn intern(&mut self, slot: Slot) -> SlotId {
        let id = SlotId::new(self.slots.number(slot.normalized()) as usize);
        if id.index() == self.kin_of.len() {
            let Slot { component, takes, .. } = self.get(id);
            let kin = (*component, takes.clone());
            self.kin_of.push(self.kins.number(kin));
        }
        id
    }

    /// Returns the slot of a component that stays `within` some states, and is in one of `witness` in the witness.
    pub(super) fn bare(&mut self, component: TypeId, within: Set, witness: Set) -> SlotId {
        let (allowed, ahead) = (self.universe.moves([]), self.universe.places([]));
        self.intern(Slot { component, within, witness, meets: Vec::new(), allowed, takes: Vec::new(), ahead })
    }

    pub(super) fn add(&mut self, id: SlotId, demand: DemandId) -> SlotId {
        if let Some(&known) = self.added.get(&(id, demand)) {
            return known;
        }
        let mut slot = self.get(id).clone();
        let own = |moves| both(moves, &self.universe.moves_of(slot.component));
        match self.demands.get(demand.index() as u32) {
            Demand::Test(Test::Meets(places)) => slot.meets.push(places.clone()),
            Demand::Test(Test::Within(places)) => slot.within.intersect_with(places),
            Demand::Test(Test::Witness(places)) => slot.witness.intersect_with(places),
            Demand::Takes(moves) => slot.takes.push(own(moves)),
            Demand::Allows(moves) => slot.allowed.union_with(&own(moves)),
            Demand::Ahead(places) => slot.ahead.union_with(places),
        }
        let sum = self.intern(slot);
        self.added.insert((id, demand), sum);
        sum
    }

    /// Returns the demands of two slots of one type together.
    pub(super) fn merge(&mut self, left: SlotId, right: SlotId) -> SlotId {
        if let Some(&known) = self.merged.get(&(left, right)) {
            return known;
        }
        let (mut slot, more) = (self.get(left).clone(), self.get(right));
        slot.within.intersect_with(&more.within);
        slot.witness.intersect_with(&more.witness);
        slot.allowed.union_with(&more.allowed);
        slot.ahead.union_with(&more.ahead);
        slot.meets.extend_from_slice(&more.meets);
        slot.takes.extend_from_slice(&more.takes);
        let sum = self.intern(slot);
        self.merged.insert((left, right), sum);
        sum
    }

    pub(super) fn covers(&mut self, one: SlotId, other: SlotId) -> bool {
        let get = |id: SlotId| self.slots.get(id.index() as u32);
        one == other || *self.covered.entry((one, other)).or_insert_with(|| get(one).covers(get(other)))
    }

    /// Returns the strongly connected components that satisfy the demands of `slot`, given the `allowed` transitions.
    fn cycles(&self, slot: &Slot, allowed: &Set, effort: &mut Meter<'_>) -> Result<Vec<Set>, Halt> {
        let (universe, range) = (self.universe, self.universe.places[slot.component].clone());
        let edges = allowed.ones().filter(|own| universe.is_inside(*own, &slot.within)).collect_vec();
        effort.spend(1 + (range.len() + edges.len()) / EDGES_PER_JOIN)?;
        let mut successors = vec![Vec::new(); range.len()];
        for [from, to] in edges.iter().map(|own| universe.ends[*own]).filter(|[from, to]| from != to) {
            successors[from - range.start].push((to - range.start) as u32);
        }
        let numbers = components(range.len(), |state| &successors[state]);
        let number = |place: usize| numbers[place - range.start] as usize;
        let mut good = set_of(range.len(), slot.witness.ones().map(number));
        slot.meets.iter().for_each(|set| good.intersect_with(&set_of(range.len(), set.ones().map(number))));
        for set in &slot.takes {
            let own =
                edges.iter().filter(|own| set.contains(**own)).map(|own| universe.ends[*own].map(number));
            good.intersect_with(&set_of(
                range.len(),
                own.filter(|[from, to]| from == to).map(|[from, _]| from),
            ));
        }
        let members = slot
            .within
            .ones()
            .filter(|place| good.contains(number(*place)))
            .into_group_map_by(|place| number(*place));
        Ok(members.into_values().sorted().map(|places| universe.places(places)).collect())
    }

    /// Whether a component can satisfy its demands, if it may also take the transitions that `optional` allows.
    pub(super) fn is_feasible(
        &mut self,
        id: SlotId,
        optional: DemandId,
        effort: &mut Meter<'_>,
    ) -> Result<bool, Halt> {
        if let Some(&known) = self.feasible.get(&(id, optional)) {
            return Ok(known);
        }
        let (slot, Demand::Allows(more)) = (self.get(id), self.demands.get(optional.index() as u32)) else {
            unreachable!("the demand allows transitions")
        };
        let is_feasible =
            !slot.witness.is_clear() && !self.cycles(slot, &(&slot.allowed | more), effort)?.is_empty();
        self.feasible.insert((id, optional), is_feasible);
        Ok(is_feasible)
    }

    /// Returns the transitions that components can take through quantifiers.
    pub(super) fn offered(&self) -> Set {
        let needs = self
            .features
            .values()
            .iter()
            .filter_map(|own| if let Feature::Need(moves) = own { Some(moves) } else { None });
        self.universe.moves(needs.flat_map(Set::ones))
    }

    /// Returns the features for which a greater count makes a limit harder to complete.
    pub(super) fn burdens(&self) -> Bits {
        let is_burden = |own: &Feature| !matches!(own, Feature::Atom { is_universal: false, .. });
        self.features.values().iter().positions(is_burden).map(|position| 1 << position).sum()
    }

    /// Returns the best profiles of a component to which no step will add a named participation.
    pub(super) fn profiles(&mut self, id: SlotId, effort: &mut Meter<'_>) -> Result<Rc<[Profile]>, Halt> {
        if let Some(known) = self.profiles.get(&id) {
            return Ok(Rc::clone(known));
        }
        let (slot, features) = (self.get(id), self.features.values());
        let is_tested =
            |own| features.iter().any(|it| matches!(it, Feature::Atom { takes, .. } if takes.contains(own)));
        let needs = features.iter().enumerate().filter_map(|(position, feature)| {
            let Feature::Need(moves) = feature else { return None };
            let own = both(moves, &self.universe.moves_of(slot.component));
            let matters = own.difference(&slot.allowed).any(|it| !self.universe.is_loop(it) || is_tested(it));
            matters.then_some((1 << position, own))
        });
        let mut found = Vec::new();
        self.choose_needs(slot.clone(), &needs.collect_vec(), 0, &mut found, effort)?;
        let found: Rc<[Profile]> = found.into();
        self.profiles.insert(id, Rc::clone(&found));
        Ok(found)
    }

    /// Chooses which of the labels `open` the component takes through quantifiers.
    fn choose_needs(
        &self,
        slot: Slot,
        open: &[(Bits, Set)],
        needs: Bits,
        found: &mut Vec<Profile>,
        effort: &mut Meter<'_>,
    ) -> Result<(), Halt> {
        let Some(((bit, moves), rest)) = open.split_first() else {
            return self.choose_states(&slot, 0, needs, found, effort);
        };
        let optional = open.iter().fold(slot.allowed.clone(), |all, (_, more)| &all | more);
        if self.cycles(&slot, &optional, effort)?.is_empty() {
            return Ok(());
        }
        let taking = Slot {
            allowed: &slot.allowed | moves,
            takes: [&slot.takes[..], std::slice::from_ref(moves)].concat(),
            ..slot.clone()
        };
        self.choose_needs(slot, rest, needs, found, effort)?;
        self.choose_needs(taking, rest, needs | bit, found, effort)
    }

    /// Adds the profiles of `slot`, and those with fewer states that pass further atoms from position `first` on.
    fn choose_states(
        &self,
        slot: &Slot,
        first: usize,
        needs: Bits,
        found: &mut Vec<Profile>,
        effort: &mut Meter<'_>,
    ) -> Result<(), Halt> {
        let (cycles, features, burdens) =
            (self.cycles(slot, &slot.allowed, effort)?, self.features.values(), self.burdens());
        let is_better = |one: Bits, other: Bits| (other ^ burdens) & !(one ^ burdens) == 0;
        let has_witness =
            features.iter().any(|own| matches!(own, Feature::Atom { test: Test::Witness(_), .. }));
        for visited in &cycles {
            let taken =
                self.universe.moves(slot.allowed.ones().filter(|own| self.universe.is_inside(*own, visited)));
            for witness in slot.witness.intersection(visited).take(if has_witness { usize::MAX } else { 1 }) {
                effort.spend(1)?;
                let counts = |feature: &Feature| {
                    let Feature::Atom { is_universal, takes, test } = feature else { return false };
                    let passes = match test {
                        Test::Meets(places) => !places.is_disjoint(visited),
                        Test::Within(places) => visited.is_subset(places),
                        Test::Witness(places) => places.contains(witness),
                    };
                    (passes || !takes.is_disjoint(&taken)) != *is_universal
                };
                let bits =
                    needs | features.iter().positions(counts).map(|position| 1 << position).sum::<Bits>();
                if !found.iter().any(|known| is_better(known.bits, bits)) {
                    found.retain(|known| !is_better(bits, known.bits));
                    found.push(Profile { bits, visited: visited.clone(), witness });
                }
            }
        }
        for (position, feature) in features.iter().enumerate().skip(first) {
            if let Feature::Atom { test: Test::Within(places), .. } = feature
                && cycles.iter().any(|own| !own.is_subset(places) && !own.is_disjoint(places))
            {
                let narrower = Slot { within: both(&slot.within, places), ..slot.clone() }.normalized();
                self.choose_states(&narrower, position + 1, needs, found, effort)?;
            }
        }
        Ok(())
    }
}
