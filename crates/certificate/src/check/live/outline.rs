//! Outlines: the known facts about a limit at some slots, other than invariants and rankings.
//!
//! Types, motions and the activity are exact. All other facts are bounds, so it is always sound to forget
//! one. [`Configuration`](crate::data::live::Configuration) defines the fields.

use std::collections::BTreeSet;

use super::graph::{Edges, States, only};
use paramcheck_model::component::{StateId, TypeId};

/// Whether a component moves.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Motion {
    Stays(StateId),
    Moves(Option<StateId>),
    Closed,
}

/// The facts about one component. The sets are empty unless it moves.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Slot {
    pub(super) component: TypeId,
    pub(super) motion: Motion,
    pub(super) visited: States,
    pub(super) avoided: States,
    pub(super) touched: Edges,
    pub(super) ahead: States,
}

impl Slot {
    pub(super) fn bare(component: TypeId, motion: Motion) -> Slot {
        Slot { component, motion, visited: 0, avoided: 0, touched: 0, ahead: 0 }
    }

    /// The exact facts: type and motion.
    pub(super) fn exact(&self) -> (TypeId, Motion) {
        (self.component, self.motion)
    }

    pub(super) fn is_moving(&self) -> bool {
        matches!(self.motion, Motion::Moves(_))
    }

    /// Its state in the marking of the limit, if that is known.
    pub(super) fn marked(&self) -> Option<StateId> {
        match self.motion {
            Motion::Stays(state) | Motion::Moves(Some(state)) => Some(state),
            Motion::Moves(None) | Motion::Closed => None,
        }
    }
}

/// States of slots that move; ascending.
pub(super) type Tuple = Vec<(usize, StateId)>;

/// The facts about a piece of a limit.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Outline {
    pub(super) slots: Vec<Slot>,
    pub(super) waits: bool,
    pub(super) activity: usize,
    pub(super) seen: BTreeSet<Tuple>,
    pub(super) owed: BTreeSet<Tuple>,
}

impl Outline {
    /// The approximate cost of copying the outline or searching it for a contradiction.
    pub(super) fn size(&self) -> usize {
        self.slots.len() + (self.seen.len() + 1) * (self.owed.len() + 1)
    }

    /// Combines the facts of several parts. Each part comes with the new positions of its slots. The
    /// positions must cover `0..width`, and shared slots must agree on their exact facts.
    pub(super) fn union<'a>(
        width: usize,
        parts: impl Iterator<Item = (&'a Outline, &'a Vec<usize>)>,
    ) -> Outline {
        let (mut all, mut slots) = (Outline::default(), vec![None; width]);
        for (part, positions) in parts {
            for (more, at) in part.slots.iter().zip(positions) {
                let slot: &mut Slot = slots[*at].get_or_insert(*more);
                (slot.visited, slot.avoided) = (slot.visited | more.visited, slot.avoided | more.avoided);
                (slot.touched, slot.ahead) = (slot.touched | more.touched, slot.ahead | more.ahead);
            }
            all.waits |= part.waits;
            all.activity = all.activity.max(part.activity);
            all.seen.extend(part.seen.iter().map(|tuple| renamed(tuple, |slot| Some(positions[slot]))));
            all.owed.extend(part.owed.iter().map(|tuple| renamed(tuple, |slot| Some(positions[slot]))));
        }
        Outline { slots: slots.into_iter().flatten().collect(), ..all }
    }

    /// Records that these states are marked together infinitely often.
    pub(super) fn see(&mut self, tuple: &Tuple, keeps_tuples: bool) {
        for &(slot, state) in tuple {
            self.slots[slot].visited |= only(state);
        }
        if keeps_tuples && tuple.len() >= 2 {
            self.seen.insert(tuple.clone());
        }
    }

    /// Records that, from some point on, these states are never marked together. Returns `false` if the
    /// marking of the limit contains the tuple, as it always does for the empty tuple.
    #[must_use]
    pub(super) fn owe(&mut self, tuple: &Tuple, keeps_tuples: bool) -> bool {
        if let [(slot, state)] = tuple[..] {
            self.slots[slot].avoided |= only(state);
        } else if keeps_tuples {
            self.owed.insert(tuple.clone());
        }
        tuple.iter().any(|&(slot, state)| self.slots[slot].marked() != Some(state))
    }

    /// Whether an owed tuple is contained in a seen tuple, which is a contradiction.
    pub(super) fn has_clash(&self) -> bool {
        self.owed
            .iter()
            .any(|owed| self.seen.iter().any(|seen| owed.iter().all(|place| seen.contains(place))))
    }

    /// Projects the outline to the `kept` slots, each given with whether it is closed.
    pub(super) fn restricted(&self, kept: &[(usize, bool)]) -> Outline {
        let slots = kept.iter().map(|&(at, is_closed)| {
            if is_closed { Slot::bare(self.slots[at].component, Motion::Closed) } else { self.slots[at] }
        });
        let position = |slot| kept.iter().position(|candidate| *candidate == (slot, false));
        // A subtuple of a seen tuple is also seen, but a subtuple of an owed tuple is not owed.
        let seen = self.seen.iter().map(|tuple| renamed(tuple, position)).filter(|rest| rest.len() >= 2);
        let whole = self.owed.iter().filter(|tuple| tuple.iter().all(|place| position(place.0).is_some()));
        let owed = whole.map(|tuple| renamed(tuple, position)).collect();
        Outline {
            slots: slots.collect(),
            waits: self.waits,
            activity: self.activity,
            seen: seen.collect(),
            owed,
        }
    }

    /// The exact facts: types, motions and activity.
    pub(super) fn exact(&self) -> Exact {
        (self.slots.iter().map(Slot::exact).collect(), self.activity)
    }

    /// Whether this outline implies `weaker`. The two must agree on their exact facts.
    pub(super) fn implies(&self, weaker: &Outline) -> bool {
        let follows = |(own, weaker): (&Slot, &Slot)| {
            (weaker.visited & !own.visited) | (weaker.avoided & !own.avoided) | (weaker.ahead & !own.ahead)
                == 0
                && own.touched & !weaker.touched == 0
        };
        self.waits <= weaker.waits
            && self.slots.iter().zip(&weaker.slots).all(follows)
            && weaker.seen.is_subset(&self.seen)
            && weaker.owed.is_subset(&self.owed)
    }
}

/// Types and motions, and the activity.
pub(super) type Exact = (Vec<(TypeId, Motion)>, usize);

/// Renumbers the slots of `tuple`, and drops the slots that have no new position.
fn renamed(tuple: &Tuple, position: impl Fn(usize) -> Option<usize>) -> Tuple {
    let mut tuple: Tuple = tuple.iter().filter_map(|&(slot, state)| Some((position(slot)?, state))).collect();
    tuple.sort_unstable();
    tuple
}
