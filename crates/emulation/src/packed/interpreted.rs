//! Packed states whose steps are taken by [`Evolution`], without tables.
//!
//! That is slower than [`Packed`](super::Packed), but there may be any number of triples, and agents may take
//! turns. An action's number is that of its triple. As in [`violation`](super::violation), a condition on the
//! last step is evaluated at the state before it.

use std::cell::OnceCell;
use std::marker::PhantomData;

use paramcheck_explore::legacy::TransitionSystem;
use paramcheck_explore::system::{Goal, State};
use paramcheck_reference::LabelId;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};

use super::violation::implies_stuck;
use super::{GROUP, Packing, distinct};
use crate::evolution::{self, Evolution, Scratch};
use crate::question::{Condition, Moment};
use crate::triple::{Structure, TripleId};

/// A structure without variables, to be explored by its definition.
#[derive(Debug)]
pub struct Interpreted<'a> {
    structure: &'a Structure,
    evolution: Evolution<'a>,
    packing: Packing,
}

/// The steps that may be taken in a state, and whose turn it is after any of them.
type Allowed = (Vec<TripleId>, Option<u32>);

impl<'a> Interpreted<'a> {
    /// With round-robin if agents `take_turns`. `None` if the structure has variables or cases.
    pub fn new(structure: &'a Structure, take_turns: bool) -> Option<Self> {
        let packing = Packing::new(structure, take_turns)?;
        Some(Interpreted { structure, evolution: Evolution::new(structure), packing })
    }

    /// How its states are stored.
    pub fn packing(&self) -> &Packing {
        &self.packing
    }

    /// With states of at least [`Packing::words`] words.
    pub fn system<S: State>(&self) -> InterpretedSystem<'_, S> {
        InterpretedSystem { of: self, state: PhantomData }
    }

    /// A goal of the engine that holds in a state where `condition` does, or after a step from it. It may be
    /// undecided once `budget` has ended.
    pub fn goal<'b, S: State + 'b>(&'b self, condition: &'b Condition, budget: &'b Budget) -> Goal<'b, S> {
        if condition.concerns_last_step() {
            let mut at_once = self.system::<S>().initial();
            at_once.retain(|state| self.holds_in(condition, state));
            Goal::new(move |state, _| {
                Some(at_once.contains(state) || self.step_to(condition, state, budget).ok()?.is_some())
            })
        } else if implies_stuck(condition) {
            Goal::of_dead(move |state| self.holds_in(condition, state))
        } else {
            Goal::new(move |state, _| Some(self.holds_in(condition, state)))
        }
    }

    /// The action that `condition` holds after, in a state where its goal holds; `None` where it holds in the
    /// state itself.
    pub fn last_action<S: State>(&self, condition: &Condition, state: &S, is_initial: bool) -> Option<u32> {
        if !condition.concerns_last_step() || is_initial && self.holds_in(condition, state) {
            return None;
        }
        // The goal has done this much work within the budget.
        self.step_to(condition, state, &Budget::unlimited()).ok()?
    }

    fn unpack(&self, packed: &impl State) -> (evolution::State, Option<u32>) {
        let mut state = evolution::State::default();
        let turn = self.packing.unpack_into(packed, &mut state);
        (state, turn)
    }

    fn allowed(&self, state: &evolution::State, turn: Option<u32>) -> Allowed {
        let mut steps = Vec::new();
        self.evolution.candidates(state, &mut steps);
        let agents = |id: &TripleId| &self.structure.triples[*id].agents;
        let first = |turn| steps.iter().flat_map(agents).copied().min_by_key(|&agent| (agent < turn, agent));
        let Some(actor) = turn.and_then(first) else { return (steps, turn) };
        steps.retain(|id| agents(id).contains(&actor));
        (steps, Some((actor + 1) % self.structure.agents.len() as u32))
    }

    /// The first action after which a condition holds.
    fn step_to(
        &self,
        condition: &Condition,
        packed: &impl State,
        budget: &Budget,
    ) -> Result<Option<u32>, Stop> {
        let (state, turn) = self.unpack(packed);
        let (steps, turn) = self.allowed(&state, turn);
        let mut scratch = Scratch::default();
        for (count, id) in (1..).zip(steps) {
            // Each of very many successors may have as many steps to be looked at.
            if count % GROUP == 0 {
                budget.check()?;
            }
            let next = self.evolution.after(&state, id, &mut scratch);
            if next.is_some_and(|next| self.holds(condition, next, turn, self.label(id))) {
                return Ok(Some(id.index() as u32));
            }
        }
        Ok(None)
    }

    /// Whether a condition holds in a state, as if no step had led there.
    fn holds_in(&self, condition: &Condition, packed: &impl State) -> bool {
        let (state, turn) = self.unpack(packed);
        self.holds(condition, &state, turn, None)
    }

    fn holds(
        &self,
        condition: &Condition,
        state: &evolution::State,
        turn: Option<u32>,
        last: Option<LabelId>,
    ) -> bool {
        let allowed = OnceCell::new();
        let steps = || allowed.get_or_init(|| self.allowed(state, turn).0);
        let can = |labels: &[LabelId]| {
            steps().iter().filter_map(|id| self.label(*id)).any(|label| labels.contains(&label))
        };
        condition.holds(self.structure, &Moment { state, last, can: &can, is_stuck: &|| steps().is_empty() })
    }

    fn label(&self, id: TripleId) -> Option<LabelId> {
        self.structure.triples[id].label()
    }
}

/// An [`Interpreted`] structure with states of a type.
#[derive(Debug)]
pub struct InterpretedSystem<'a, S> {
    of: &'a Interpreted<'a>,
    state: PhantomData<fn() -> S>,
}

impl<S: State> TransitionSystem for InterpretedSystem<'_, S> {
    type State = S;
    /// The state unpacked, memory for a step, and the successors with their labels.
    type Scratch = (evolution::State, Scratch, Vec<(LabelId, S)>);

    fn initial(&self) -> Vec<S> {
        let Interpreted { evolution, packing, .. } = self.of;
        evolution.each_initial().map(|state| packing.pack(&state, packing.first_turn())).collect()
    }

    fn successors(
        &self,
        packed: &S,
        _: Option<u32>,
        (state, scratch, successors): &mut Self::Scratch,
        each: &mut impl FnMut(u32, S),
    ) -> usize {
        let Interpreted { evolution, packing, .. } = self.of;
        let turn = packing.unpack_into(packed, state);
        let (steps, turn) = self.of.allowed(state, turn);
        successors.clear();
        for id in steps {
            if let Some((label, next)) = self.of.label(id).zip(evolution.after(state, id, scratch)) {
                let next: S = packing.pack(next, turn);
                successors.push((label, next.clone()));
                each(id.index() as u32, next);
            }
        }
        distinct(successors)
    }

    fn weight(&self) -> usize {
        self.of.structure.counters.len() + self.of.structure.triples.len() / GROUP
    }
}
