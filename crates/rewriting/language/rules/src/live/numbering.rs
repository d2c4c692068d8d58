//! Numbers the states and the transitions of all component types, so that sets of them are bit sets.

use std::ops::Range;

use fixedbitset::FixedBitSet;
use paramcheck_base::index::{Idx, IndexVec};

use super::Places;
use crate::component::{StateId, TransitionId, TypeId};
use crate::system::System;

/// A set of places, or of transitions, by their numbers. Its capacity is the number of all of them.
pub type Set = FixedBitSet;

/// The position of the source in [`Numbering::ends`].
pub const SOURCE: usize = 0;
/// The position of the target in [`Numbering::ends`].
pub const TARGET: usize = 1;

/// The numbers of the places (a type with one of its states) and of the transitions, type by type.
pub struct Numbering {
    /// The places of each type.
    pub places_by_type: IndexVec<TypeId, Range<usize>>,
    moves_by_type: IndexVec<TypeId, Range<usize>>,
    /// The type and the state of each place.
    pub states: Places,
    /// The source and the target of each transition.
    pub ends: Vec<[usize; 2]>,
}

/// Returns the set with these members, all of which are below `capacity`.
pub fn set_of(capacity: usize, members: impl IntoIterator<Item = usize>) -> Set {
    let mut set = Set::with_capacity(capacity);
    members.into_iter().for_each(|member| set.insert(member));
    set
}

/// Returns the places, or the transitions, that are not in `set`.
pub fn complement(set: &Set) -> Set {
    let mut set = set.clone();
    set.toggle_range(..);
    set
}

impl Numbering {
    /// Numbers the places and the transitions of `system`.
    pub fn new(system: &System) -> Numbering {
        let (places_by_type, moves_by_type, states, ends) = Default::default();
        let mut numbering = Numbering { places_by_type, moves_by_type, states, ends };
        for (id, component) in system.types.enumerate() {
            let first_place = numbering.states.len();
            let first_move = numbering.ends.len();
            numbering.states.extend(component.states.indices().map(|state| (id, state)));
            let ends = component.transitions.iter().map(|transition| [transition.from, transition.to]);
            numbering.ends.extend(ends.map(|both| both.map(|state| first_place + state.index())));
            numbering.places_by_type.push(first_place..numbering.states.len());
            numbering.moves_by_type.push(first_move..numbering.ends.len());
        }
        numbering
    }

    /// Returns the number of a place.
    pub fn place(&self, component: TypeId, state: StateId) -> usize {
        self.places_by_type[component].start + state.index()
    }

    /// Returns the set of the places with these numbers.
    pub fn places(&self, members: impl IntoIterator<Item = usize>) -> Set {
        set_of(self.states.len(), members)
    }

    /// Returns all places of a type.
    pub fn places_of(&self, component: TypeId) -> Set {
        self.places(self.places_by_type[component].clone())
    }

    /// Converts a list of places to a set.
    pub fn set(&self, places: &[(TypeId, StateId)]) -> Set {
        self.places(places.iter().map(|&(component, state)| self.place(component, state)))
    }

    /// Converts a set of places to a list.
    pub fn list(&self, places: &Set) -> Places {
        places.ones().map(|place| self.states[place]).collect()
    }

    /// Returns the number of a transition.
    pub fn number(&self, component: TypeId, transition: TransitionId) -> usize {
        self.moves_by_type[component].start + transition.index()
    }

    /// Returns the transition with this number, and its type.
    pub fn transition(&self, number: usize) -> (TypeId, TransitionId) {
        let (component, _) = self.states[self.ends[number][SOURCE]];
        (component, TransitionId::new(number - self.moves_by_type[component].start))
    }

    /// Returns the set of the transitions with these numbers.
    pub fn moves(&self, members: impl IntoIterator<Item = usize>) -> Set {
        set_of(self.ends.len(), members)
    }

    /// Returns all transitions of a type.
    pub fn moves_of(&self, component: TypeId) -> Set {
        self.moves(self.moves_by_type[component].clone())
    }

    /// Returns the places at one `end` of some transitions.
    pub fn at(&self, moves: &Set, end: usize) -> Set {
        self.places(moves.ones().map(|transition| self.ends[transition][end]))
    }

    /// Whether a transition leads back to its source.
    pub fn is_loop(&self, transition: usize) -> bool {
        self.ends[transition][SOURCE] == self.ends[transition][TARGET]
    }

    /// Whether both ends of a transition are among `places`.
    pub fn is_inside(&self, transition: usize, places: &Set) -> bool {
        self.ends[transition].iter().all(|end| places.contains(*end))
    }
}
