//! The net of an instance as a transition system: markings are states, and net transitions are actions.
//!
//! This is the adapter between nets and the engine. A component is a field of a packed state, and its state
//! is the field's value. A quantified interaction is one action with many outcomes, its enabled choices,
//! which are generated in each state.
//!
//! With symmetry, the system is the reduced state space. Its paths go through
//! representatives, and [`NetSystem::lift`] turns them into firing sequences.

use std::ops::ControlFlow;

use paramcheck_base::bits::ones;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::breadth_first::{Step, WORTH_SHARING};
use paramcheck_explicit::lift::lift;
use paramcheck_explicit::novelty::Feature;
use paramcheck_explicit::pack::{Cubes, FieldId, Layout, Value};
use paramcheck_explicit::system::{Action, Expanded, Halt, Hints, State, TransitionSystem};
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_unfolding::choices::Choices;
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_temporal::system::{End, Run};

use crate::nets::system::quantified::{Outcomes, Quantified};
use crate::nets::system::redundant::After;
use crate::nets::system::symmetry::Symmetry;

/// A layout as one for markings: a component is a field, and its state is the field's value.
pub trait MarkingLayout {
    /// The layout for markings of `net`.
    fn of_net(net: &Net) -> Self;
    /// The state of a component in a packed marking.
    fn state_of(&self, state: &impl State, component: impl Idx) -> StateId;
    /// `marking`, packed.
    fn pack<S: State>(&self, marking: &Marking) -> S;
    /// The marking that `state` encodes.
    fn unpack<S: State>(&self, state: &S) -> Marking;
}

impl MarkingLayout for Layout {
    fn of_net(net: &Net) -> Layout {
        Layout::of_counts(net.components().iter().map(|component| component.state_count))
    }

    fn state_of(&self, state: &impl State, component: impl Idx) -> StateId {
        StateId::new(self.get(state, component).index())
    }

    fn pack<S: State>(&self, marking: &Marking) -> S {
        let mut state = S::zero(self.words());
        for (component, &value) in marking.enumerate() {
            self.set(&mut state, component, value);
        }
        state
    }

    fn unpack<S: State>(&self, state: &S) -> Marking {
        self.fields().map(|field| self.state_of(state, field)).collect()
    }
}

/// A net, prepared to be explored. An action's number is its transition's; those of [`Net::roles`] follow.
#[derive(Debug)]
pub struct NetSystem<'a, S: State> {
    net: &'a Net,
    layout: &'a Layout,
    /// The transitions' pre-sets.
    enabled: Cubes,
    /// The bits that each transition flips.
    deltas: Vec<S::Delta>,
    /// The transitions to fire after each transition.
    after: After,
    symmetry: Option<Symmetry>,
    quantified: Vec<Quantified>,
    /// The maximum number of choices of one quantified interaction in one state.
    max_choices: usize,
    weight: usize,
}

/// Buffers that are reused from one state to the next.
#[derive(Default)]
pub struct Scratch {
    /// The actions to fire.
    actions: Vec<Action>,
    keys: Vec<u64>,
    choices: Choices,
}

/// The upper bound on `max_choices`.
const MAX_CHOICES: usize = 1 << 20;
/// The lower bound on `max_choices`. It applies even under a low state limit, because several choices may
/// lead to the same state.
const MIN_CHOICES: usize = 1 << 14;

impl<'a, S: State> NetSystem<'a, S> {
    /// `net` with its markings packed by `layout`, which was made for it.
    ///
    /// # Errors
    /// The budget was exhausted before it was prepared.
    pub fn new(net: &'a Net, layout: &'a Layout, budget: &Budget) -> Result<Self, Stop> {
        let mut step = budget.pace();
        let mut pre_sets: Vec<Vec<_>> = Vec::with_capacity(net.transitions().len());
        let mut deltas = Vec::with_capacity(net.transitions().len());
        for transition in net.transitions() {
            step()?;
            pre_sets.push(
                transition
                    .moves
                    .iter()
                    .map(|m| (FieldId::new(m.component.index()), Value::new(m.from.index())))
                    .collect(),
            );
            let changes: Vec<_> = transition
                .moves
                .iter()
                .filter(|m| m.from != m.to)
                .map(|m| layout.difference(m.component, m.from, m.to))
                .collect();
            deltas.push(S::delta(&changes));
        }
        let enabled = Cubes::of_values(layout, &pre_sets, budget)?;
        let after = After::independent(net, budget)?;
        let weight = match net.member_count() {
            0 => enabled.groups(),
            // The engine checks the budget between the successors of a state only at this weight or above.
            members => enabled.groups() + members.max(WORTH_SHARING),
        };
        Ok(NetSystem {
            net,
            layout,
            enabled,
            deltas,
            after,
            symmetry: None,
            quantified: net.roles().iter().map(|roles| Quantified::new(net, roles)).collect(),
            max_choices: MAX_CHOICES,
            weight,
        })
    }

    /// Adapts the limit on choices to a search of at most `max_states` states.
    pub(super) fn within(self, max_states: usize) -> Self {
        NetSystem { max_choices: max_states.clamp(MIN_CHOICES, MAX_CHOICES), ..self }
    }

    /// Applies symmetry reduction, if there is a symmetry.
    pub(super) fn reduced(self, symmetry: Option<Symmetry>) -> Self {
        let weight = if symmetry.is_some() { self.weight * 4 } else { self.weight };
        NetSystem { symmetry, weight, ..self }
    }

    pub(super) fn net(&self) -> &'a Net {
        self.net
    }

    pub(super) fn layout(&self) -> &'a Layout {
        self.layout
    }

    /// The representative of `state`; the state itself without symmetry.
    pub(super) fn normalize(&self, mut state: S, keys: &mut Vec<u64>) -> S {
        if let Some(symmetry) = &self.symmetry {
            symmetry.normalize(self.layout, &mut state, keys);
        }
        state
    }

    /// The states and actions of a firing sequence through the same representatives as `path`. Returns `None` if a
    /// state has too many successors to find it.
    pub(super) fn lift(&self, path: Vec<Step<S>>) -> Option<(Vec<S>, Vec<Option<Action>>)> {
        let positions = path.into_iter().map(|(action, state)| (state, action));
        if self.symmetry.is_none() {
            return Some(positions.unzip());
        }
        let plain = NetSystem {
            enabled: self.enabled.clone(),
            deltas: self.deltas.clone(),
            after: self.after.clone(),
            quantified: self.quantified.clone(),
            symmetry: None,
            ..*self
        };
        let run = Run { positions: positions.collect(), end: End::Open };
        let mut keys = Vec::new();
        let lifted = lift(&plain, &run, |state| self.normalize(state, &mut keys), |_, _, _| true)?;
        Some(lifted.positions.into_iter().unzip())
    }

    fn quantified_actions(&self) -> std::ops::Range<Action> {
        self.deltas.len() as Action..(self.deltas.len() + self.net.roles().len()) as Action
    }

    /// Sets `actions` to the enabled transitions and all quantified interactions.
    fn select(&self, state: &S, actions: &mut Vec<Action>) {
        actions.clear();
        self.enabled.holding(state, |transition| actions.push(transition as Action));
        actions.extend(self.quantified_actions());
    }

    /// Counts the choices of the quantified interaction at this position, and adds them to `expanded`. They are left in
    /// `choices`.
    fn count_choices(
        &self,
        state: &S,
        position: usize,
        choices: &mut Choices,
        expanded: &mut Expanded,
    ) -> usize {
        choices.select_enabled(&self.net.roles()[position], |id| self.layout.state_of(state, id));
        if choices.count() > self.max_choices {
            expanded.halt = Some(Halt::TooManySteps);
        }
        let count = choices.count().min(self.max_choices);
        expanded.enabled += count;
        count
    }

    /// Calls `each` with the outcomes of `actions`, which must be enabled transitions or quantified
    /// interactions.
    fn fire(
        &self,
        state: &S,
        actions: impl Iterator<Item = Action>,
        choices: &mut Choices,
        each: &mut impl FnMut(Action, S) -> ControlFlow<()>,
    ) -> Expanded {
        let mut expanded = Expanded::default();
        for action in actions {
            let flow = match (action as usize).checked_sub(self.deltas.len()) {
                None => {
                    expanded.enabled += 1;
                    each(action, state.changed(&self.deltas[action as usize]))
                }
                Some(position) => match self.quantified[position].outcomes(self.layout, state) {
                    Outcomes::None => continue,
                    Outcomes::Same(count, effect) => {
                        expanded.enabled += count;
                        each(action, effect.apply(self.layout, state))
                    }
                    Outcomes::Unknown => (0..self.count_choices(state, position, choices, &mut expanded))
                        .try_for_each(|number| each(action, self.after_choice(state, choices, number))),
                },
            };
            if flow.is_break() {
                break;
            }
        }
        expanded
    }

    fn after_choice(&self, state: &S, choices: &Choices, number: usize) -> S {
        let mut next = state.clone();
        for (_, taken) in choices.moves(number) {
            self.layout.set(&mut next, taken.component, taken.to);
        }
        next
    }

    /// Calls `each` with the successors by listed transitions, and returns the number of those that are enabled.
    #[inline]
    pub(super) fn listed(
        &self,
        state: &S,
        last: Option<Action>,
        each: &mut impl FnMut(Action, S) -> ControlFlow<()>,
    ) -> ControlFlow<(), usize> {
        let groups = self.enabled.groups();
        // Without a row, all transitions are fired.
        let fired = last.and_then(|last| self.after.row(last)).unwrap_or(&[]);
        let mut count = 0;
        for group in 0..groups {
            let enabled = self.enabled.holding_in(group, state);
            count += enabled.count_ones() as usize;
            for bit in ones(enabled & fired.get(group).unwrap_or(&u64::MAX)) {
                let transition = group * 64 + bit;
                each(transition as Action, state.changed(&self.deltas[transition]))?;
            }
        }
        ControlFlow::Continue(count)
    }

    /// The successors in the reduced state space. They are kept out of the hot loop of plain nets.
    #[inline(never)]
    fn representatives(
        &self,
        state: &S,
        scratch: &mut Scratch,
        each: &mut dyn FnMut(Action, S) -> ControlFlow<()>,
    ) -> Expanded {
        let Scratch { actions, keys, choices } = scratch;
        self.select(state, actions);
        let expanded = self.fire(state, actions.iter().copied(), choices, &mut |action, next| {
            each(action, self.normalize(next, keys))
        });

        // Sorting a successor reads all components.
        Expanded { extra_work: expanded.enabled.saturating_mul(self.layout.field_count() / 4), ..expanded }
    }
}

impl<S: State> TransitionSystem for NetSystem<'_, S> {
    type State = S;
    type Scratch = Scratch;

    fn initial(&self) -> Vec<S> {
        vec![self.normalize(self.layout.pack(&self.net.initial()), &mut Vec::new())]
    }

    #[inline]
    fn successors(
        &self,
        from: &S,
        last: Option<Action>,
        scratch: &mut Scratch,
        each: &mut impl FnMut(Action, S) -> ControlFlow<()>,
    ) -> Expanded {
        if self.symmetry.is_some() {
            return self.representatives(from, scratch, each);
        }
        let ControlFlow::Continue(count) = self.listed(from, last, each) else { return Expanded::default() };
        if self.quantified.is_empty() {
            return Expanded::complete(count);
        }
        let expanded = self.fire(from, self.quantified_actions(), &mut scratch.choices, each);
        Expanded { enabled: count + expanded.enabled, ..expanded }
    }

    fn features(&self, words: &[u64], features: &mut Vec<Feature>) {
        self.layout.features(words, features);
    }

    fn hints(&self) -> Hints {
        Hints { words: self.layout.words(), spare_bits: self.layout.spare_bits(), weight: self.weight }
    }

    fn count(&self, from: &S, scratch: &mut Scratch) -> Expanded {
        let groups = (0..self.enabled.groups()).map(|group| self.enabled.holding_in(group, from));
        let mut expanded = Expanded::complete(groups.map(|enabled| enabled.count_ones() as usize).sum());
        for (position, quantified) in self.quantified.iter().enumerate() {
            match quantified.outcomes(self.layout, from) {
                Outcomes::None => {}
                Outcomes::Same(count, _) => expanded.enabled += count,
                Outcomes::Unknown => {
                    self.count_choices(from, position, &mut scratch.choices, &mut expanded);
                }
            }
        }
        expanded
    }

    fn possible_predecessors(&self, state: &S) -> Option<Vec<S>> {
        // A broadcast may have exponentially many.
        if !self.quantified.is_empty() || self.symmetry.is_some() {
            return None;
        }
        let marking = self.layout.unpack(state);
        let entered = self
            .net
            .transitions()
            .enumerate()
            .filter(|(_, transition)| transition.moves.iter().all(|m| marking[m.component] == m.to));
        // The same bits change back.
        Some(entered.map(|(id, _)| state.changed(&self.deltas[id.index()])).collect())
    }
}
