//! Partial-order reduction by stubborn sets, which fires fewer transitions but still finds every dead
//! marking.
//!
//! A set of transitions is (strongly) stubborn in a marking if it contains an enabled transition, and the
//! transitions outside it can neither enable its members nor conflict with its enabled ones. The outside
//! transitions can thus be postponed: every reachable dead marking is reachable by first firing a transition
//! of the set (Valmari, *Stubborn sets for reduced state space generation*, 1989). In a net whose places are
//! component states, the set is closed under these rules:
//!
//! - For an enabled transition t, add every transition that leaves or reads a state that t leaves, or leaves
//!   a state that t reads. Two transitions that only read the same state do not conflict.
//! - For a disabled transition, add every transition that enters one missing state, choosing the state with
//!   the fewest.
//!
//! A stubborn set contains all choices of a quantified interaction or none. The interaction adds every
//! transition that takes a member out of its current state, so that the choices do not change. It also adds
//! the readers of every state that it may leave; a guard only reads. If one member blocks the interaction,
//! the transitions that move this member suffice.
//!
//! Only dead markings are preserved, and not their distances. The set depends only on the marking.

use paramcheck_explicit::pack::Layout;
use paramcheck_explicit::system::{Action, State};
use paramcheck_rewriting_instance::choices::{Member, Roles};
use paramcheck_rewriting_instance::net::{ComponentId, Move, Net, NetPlaceId};
use paramcheck_rewriting_model::component::StateId;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::{Budget, Stop};

use crate::nets::system::petri::MarkingLayout;

/// A net, prepared for computing stubborn sets.
#[derive(Clone, Debug)]
pub(super) struct Stubborn<'a> {
    net: &'a Net,
    /// For each transition, its input places, and whether it changes their component.
    moves: Vec<Vec<Place>>,
    /// For each place, the transitions that leave it for another.
    leaving: IndexVec<NetPlaceId, Vec<Action>>,
    /// For each place, the transitions that read it without leaving it.
    needing: IndexVec<NetPlaceId, Vec<Action>>,
    /// For each place, the transitions that enter it from another.
    entering: IndexVec<NetPlaceId, Vec<Action>>,
}

#[derive(Clone, Copy, Debug)]
struct Place {
    component: ComponentId,
    state: StateId,
    id: NetPlaceId,
    is_changed: bool,
}

/// Memory for the search.
#[derive(Default)]
pub(super) struct Search {
    /// For each transition, the number of the last search that added it to the set.
    taken: Vec<u32>,
    search: u32,
    is_enabled: Vec<bool>,
    open: Vec<Action>,
    set: Vec<Action>,
}

impl<'a> Stubborn<'a> {
    /// # Errors
    /// The budget was exhausted before `net` was prepared.
    pub(super) fn new(net: &'a Net, budget: &Budget) -> Result<Self, Stop> {
        let mut step = budget.pace();
        let lists = || net.per_place(Vec::new());
        let mut leaving = lists();
        let mut needing = lists();
        let mut entering = lists();
        let mut note = |action: usize, m: &Move| {
            let place = net.place(m.component, m.from);
            let is_changed = m.from != m.to;
            if is_changed {
                leaving[place].push(action as Action);
                entering[net.place(m.component, m.to)].push(action as Action);
            } else {
                needing[place].push(action as Action);
            }
            Place { component: m.component, state: m.from, id: place, is_changed }
        };
        let mut moves = Vec::new();
        for (id, transition) in net.transitions().enumerate() {
            step()?;
            moves.push(transition.moves.iter().map(|m| note(id.index(), m)).collect());
        }
        for (position, roles) in net.roles().iter().enumerate() {
            step()?;
            for (_, m) in roles.members.iter().flat_map(|member| &member.moves) {
                note(moves.len() + position, m);
            }
        }
        Ok(Stubborn { net, moves, leaving, needing, entering })
    }

    /// Calls `take` with the transitions that this quantified interaction adds to a set.
    fn around<S: State>(&self, roles: &Roles, layout: &Layout, state: &S, mut take: impl FnMut(&[Action])) {
        let here = |member: &Member| layout.state_of(state, member.component);
        let place = |member: &Member| self.net.place(member.component, here(member));
        let blocks = |member: &&Member| {
            !member.is_optional && member.moves.iter().all(|(_, m)| m.from != here(member))
        };
        if let Some(member) = roles.members.iter().find(blocks) {
            return take(&self.leaving[place(member)]);
        }
        for member in &roles.members {
            take(&self.leaving[place(member)]);
            if member.moves.iter().any(|(_, m)| m.from == here(member) && m.to != m.from) {
                take(&self.needing[place(member)]);
            }
        }
    }

    /// Restricts `enabled`, the transitions enabled in `state`, to a stubborn set.
    pub(super) fn reduce<S: State>(
        &self,
        layout: &Layout,
        state: &S,
        enabled: &mut Vec<Action>,
        search: &mut Search,
    ) {
        if enabled.len() <= 1 {
            return;
        }
        let actions = self.moves.len() + self.net.roles().len();
        search.taken.resize(actions, 0);
        search.is_enabled.resize(actions, false);
        for &transition in enabled.iter() {
            search.is_enabled[transition as usize] = true;
        }
        search.set.clone_from(enabled);
        for &seed in enabled.iter() {
            self.grow(layout, state, seed, search);
            if search.set.len() == 1 {
                break;
            }
        }
        for &transition in enabled.iter() {
            search.is_enabled[transition as usize] = false;
        }
        search.set.sort_unstable();
        std::mem::swap(enabled, &mut search.set);
    }

    /// Computes the stubborn set of `seed`, and keeps it if it has fewer enabled transitions than the best so
    /// far. A set with a lower-numbered enabled transition contains that transition's set, which was computed
    /// earlier, so it cannot be better.
    fn grow<S: State>(&self, layout: &Layout, state: &S, seed: Action, search: &mut Search) {
        let Search { taken, search: number, is_enabled, open, set } = search;
        if *number == u32::MAX {
            taken.fill(0);
            *number = 0;
        }
        *number += 1;
        let number = *number;
        let mut enabled = Vec::new();
        open.clear();
        open.push(seed);
        taken[seed as usize] = number;
        let mut next = 0;
        let mut is_known = false;
        while let Some(&transition) = open.get(next) {
            next += 1;
            let mut take = |list: &[Action]| {
                for &other in list {
                    if taken[other as usize] != number {
                        taken[other as usize] = number;
                        is_known |= other < seed && is_enabled[other as usize];
                        open.push(other);
                    }
                }
            };
            if is_enabled[transition as usize] {
                enabled.push(transition);
                if enabled.len() >= set.len() {
                    return;
                }
            }
            if let Some(quantified_interaction) = (transition as usize).checked_sub(self.moves.len()) {
                self.around(&self.net.roles()[quantified_interaction], layout, state, take);
            } else if is_enabled[transition as usize] {
                for place in &self.moves[transition as usize] {
                    take(&self.leaving[place.id]);
                    if place.is_changed {
                        take(&self.needing[place.id]);
                    }
                }
            } else {
                let places = &self.moves[transition as usize];
                let waiting =
                    places.iter().filter(|place| layout.state_of(state, place.component) != place.state);
                let fewest = waiting.min_by_key(|place| self.entering[place.id].len());
                if let Some(place) = fewest {
                    take(&self.entering[place.id]);
                }
            }
            if is_known {
                return;
            }
        }
        *set = enabled;
    }
}
