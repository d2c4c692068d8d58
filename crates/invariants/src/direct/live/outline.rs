//! Outlines: the interface of a partial limit, independent of the learned sets, and its updates when a
//! transition does or does not fire infinitely often.
//!
//! The engine guesses only whether a component stays or moves. The states that it visits follow from the
//! transitions that fire. Fairness and mutually exclusive places impose the same kind of constraint: from
//! some point on, certain states are never marked at once. Such tuples are *owed*, and must not be *seen*.

use smallvec::SmallVec;

use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::live::Strength;

use super::graph::{Edges, States, bit};
use super::junction::Step;
use crate::direct::grammar::SharedSlot;

/// The guessed behavior of a component.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Motion {
    /// The component stays in this state forever.
    Stays(StateId),
    /// The component moves forever. The value is its state in the recurring marking, if that is tracked.
    Moves(Option<StateId>),
    /// No context interacts with the component.
    Closed,
}

impl Motion {
    /// The state in the marking that recurs, if it is known.
    pub(super) fn state(self) -> Option<StateId> {
        match self {
            Motion::Stays(state) => Some(state),
            Motion::Moves(state) => state,
            Motion::Closed => None,
        }
    }
}

/// A component in the interface. The sets are empty unless it moves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Slot {
    pub(super) component: TypeId,
    pub(super) motion: Motion,
    /// The states that it visits infinitely often.
    pub(super) visited: States,
    /// The states that it eventually avoids.
    pub(super) avoided: States,
    /// The edges that the component takes infinitely often.
    pub(super) touched: Edges,
    /// For possibility properties: the states that it can reach from the marking while the other components
    /// in the interface keep their states.
    pub(super) ahead: States,
}

impl Slot {
    pub(super) fn new(component: TypeId, motion: Motion) -> Self {
        let visited = if let Motion::Moves(Some(state)) = motion { bit(state) } else { 0 };
        Slot { component, motion, visited, avoided: 0, touched: 0, ahead: 0 }
    }

    pub(super) fn moves(&self) -> bool {
        matches!(self.motion, Motion::Moves(_))
    }

    /// Whether the component may be in this place arbitrarily late in the run.
    pub(super) fn may_be(&self, component: TypeId, state: StateId) -> bool {
        self.component == component && (self.moves() || self.motion == Motion::Stays(state))
    }
}

/// Slots that move, ascending, each with a state.
pub(super) type Tuple = SmallVec<[(usize, StateId); 3]>;

/// Whether an outline stores an owed tuple of several moving components.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Tuples {
    Keep,
    Forget,
}

/// The fields are those of a [configuration](paramcheck_certificate::data::live::Configuration).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Outline {
    pub(super) slots: Vec<Slot>,
    pub(super) waits: bool,
    pub(super) activity: u32,
    /// Ascending.
    pub(super) seen: Vec<Tuple>,
    /// Ascending.
    pub(super) owed: Vec<Tuple>,
    /// Whether `seen` and `owed` are kept.
    pub(super) has_tuples: bool,
}

fn is_within<T: PartialEq>(part: &[T], whole: &[T]) -> bool {
    part.iter().all(|element| whole.contains(element))
}

fn insert(all: &mut Vec<Tuple>, tuple: Tuple) {
    if let Err(position) = all.binary_search(&tuple) {
        all.insert(position, tuple);
    }
}

/// A method returns `None` if no run has such a limit.
impl Outline {
    fn moving(&self, places: impl Iterator<Item = (usize, StateId)>) -> Tuple {
        let mut tuple: Tuple = places.filter(|&(slot, _)| self.slots[slot].moves()).collect();
        tuple.sort_unstable();
        tuple
    }

    /// Records that these places are marked together infinitely often. Stationary components must be in the
    /// given states.
    pub(super) fn see(&mut self, places: impl Iterator<Item = (usize, StateId)>) -> Option<()> {
        let tuple = self.moving(places);
        for &(slot, state) in &tuple {
            let slot = &mut self.slots[slot];
            (slot.avoided & bit(state) == 0).then(|| slot.visited |= bit(state))?;
        }
        if self.has_tuples && tuple.len() > 1 {
            (!self.owed.iter().any(|owed| is_within(owed, &tuple))).then(|| insert(&mut self.seen, tuple))?;
        }
        Some(())
    }

    /// Records that these places are eventually never marked together. Stationary components must be in the
    /// given states.
    pub(super) fn owe(
        &mut self,
        places: impl Iterator<Item = (usize, StateId)>,
        tuples: Tuples,
    ) -> Option<()> {
        let tuple = self.moving(places);
        if tuple.iter().all(|&(slot, state)| self.slots[slot].motion.state() == Some(state)) {
            return None;
        }
        if let [(slot, state)] = *tuple {
            let slot = &mut self.slots[slot];
            return (slot.visited & bit(state) == 0).then(|| slot.avoided |= bit(state));
        }
        if self.seen.iter().any(|seen| is_within(&tuple, seen)) {
            return None;
        }
        if self.has_tuples && tuples == Tuples::Keep {
            insert(&mut self.owed, tuple);
        }
        Some(())
    }

    /// Whether `step` can fire infinitely often, given that its participants may be in its source states.
    pub(super) fn allows(&self, step: &Step) -> bool {
        !step.is_excluded
            && step
                .moves
                .iter()
                .all(|local_move| local_move.from == local_move.to || self.slots[local_move.slot].moves())
    }

    /// Records that an allowed step fires infinitely often.
    pub(super) fn fire(&mut self, step: &Step) -> Option<()> {
        self.see(step.before())?;
        self.see(step.after())?;
        for local_move in &step.moves {
            self.slots[local_move.slot].touched |= local_move.edge;
        }
        let is_enabled = step
            .before()
            .all(|(slot, from)| self.slots[slot].motion.state().is_none_or(|state| state == from));
        self.activity = self.activity.max(2 * step.priority + u32::from(is_enabled));
        Some(())
    }

    /// Records that a step fires only finitely often, although its participants may be in its source states.
    pub(super) fn neglect(&mut self, step: &Step) -> Option<()> {
        match step.strength {
            Strength::Unfair | Strength::Progress => Some(()),
            Strength::Weak => {
                step.moves.iter().any(|local_move| self.slots[local_move.slot].moves()).then_some(())
            }
            Strength::Strong => self.owe(step.before(), Tuples::Keep),
        }
    }

    /// Appends the slots of `other`. Each pair of `shared` slots is merged into the slot of `self`.
    pub(super) fn beside(&self, other: &Outline, shared: &[SharedSlot]) -> Option<Outline> {
        let mut both = Outline {
            slots: [&self.slots[..], &other.slots].concat(),
            waits: self.waits || other.waits,
            activity: self.activity.max(other.activity),
            seen: self.seen.clone(),
            owed: self.owed.clone(),
            has_tuples: self.has_tuples,
        };
        for &SharedSlot { left, right } in shared {
            let (own, more) = (&mut both.slots[left], other.slots[right]);
            own.visited |= more.visited;
            own.avoided |= more.avoided;
            own.touched |= more.touched;
            own.ahead |= more.ahead;
            both.slots[self.slots.len() + right] = Slot::new(more.component, Motion::Closed);
        }
        let here = |&(slot, state): &(usize, StateId)| {
            (
                shared
                    .iter()
                    .find(|pair| pair.right == slot)
                    .map_or(self.slots.len() + slot, |pair| pair.left),
                state,
            )
        };
        other.seen.iter().try_for_each(|tuple| both.see(tuple.iter().map(here)))?;
        other.owed.iter().try_for_each(|tuple| both.owe(tuple.iter().map(here), Tuples::Keep))?;
        Some(both)
    }

    /// Projects the outline onto the slots in `output`, and closes those for which `is_closed` holds.
    pub(super) fn keeping(&self, output: &[usize], is_closed: impl Fn(usize) -> bool) -> Outline {
        let slot = |(at, &from): (usize, &usize)| match is_closed(at) {
            true => Slot::new(self.slots[from].component, Motion::Closed),
            false => self.slots[from],
        };
        let Outline { waits, activity, has_tuples, .. } = *self;
        let slots = output.iter().enumerate().map(slot).collect();
        let mut kept = Outline { slots, waits, activity, has_tuples, ..Outline::default() };
        let there = |&(slot, state): &(usize, StateId)| {
            Some((output.iter().position(|&candidate| candidate == slot)?, state))
        };
        for tuple in &self.seen {
            let left = kept.moving(tuple.iter().filter_map(there));
            if left.len() > 1 {
                insert(&mut kept.seen, left);
            }
        }
        for tuple in &self.owed {
            let left = kept.moving(tuple.iter().filter_map(there));
            if left.len() == tuple.len() {
                insert(&mut kept.owed, left);
            }
        }
        kept
    }

    /// Returns the part on which two outlines must agree to be comparable.
    pub(super) fn kin(&self) -> Outline {
        let slots = self.slots.iter().map(|&slot| Slot { avoided: 0, touched: 0, ahead: 0, ..slot });
        Outline { slots: slots.collect(), activity: self.activity, ..Outline::default() }
    }

    /// For two outlines of the same kin, whether every context that completes `other` to a limit also
    /// completes this one.
    pub(super) fn covers(&self, other: &Outline) -> bool {
        let mut slots = self.slots.iter().zip(&other.slots);
        (self.waits || !other.waits)
            && slots.all(|(own, other)| {
                own.avoided & !other.avoided == 0
                    && own.ahead & !other.ahead == 0
                    && other.touched & !own.touched == 0
            })
            && is_within(&self.seen, &other.seen)
            && is_within(&self.owed, &other.owed)
    }
}
