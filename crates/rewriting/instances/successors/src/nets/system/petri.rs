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
use paramcheck_rewriting_unfolding::choices::{Choices, Roles};
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use paramcheck_temporal::system::{End, Run};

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
    has_quantified_interactions: bool,
    /// For each quantified interaction, the members that must take part.
    required: Vec<Vec<Required>>,
    /// The maximum number of choices of one quantified interaction in one state.
    max_choices: usize,
    weight: usize,
}

/// A member of a quantified interaction that may not stay out. Most interactions are disabled by one of them, and this
/// test is far cheaper than counting the choices.
#[derive(Clone, Debug)]
struct Required {
    component: ComponentId,
    /// A [bit](state_bit) for each state in which it has a move.
    sources: u64,
}

impl Required {
    fn all_of(roles: &Roles) -> Vec<Required> {
        let mut required = Vec::new();
        for member in roles.members.iter().filter(|member| !member.is_optional) {
            let sources = member.moves.iter().fold(0, |bits, (_, taken)| bits | state_bit(taken.from));
            required.push(Required { component: member.component, sources });
        }
        required
    }
}

/// States may share a bit, which only lets more interactions pass the test.
fn state_bit(state: StateId) -> u64 {
    1 << (state.index() % 64)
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
            has_quantified_interactions: !net.roles().is_empty(),
            required: net.roles().iter().map(Required::all_of).collect(),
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
            required: self.required.clone(),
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

    /// Counts the outcomes of `action`, and adds them to `expanded`. The action must be an enabled transition
    /// or a quantified interaction, whose outcomes are left in `choices`.
    fn outcomes(&self, state: &S, action: Action, choices: &mut Choices, expanded: &mut Expanded) -> usize {
        let count = (action as usize).checked_sub(self.deltas.len()).map_or(1, |quantified_interaction| {
            let has_move = |member: &Required| {
                member.sources & state_bit(self.layout.state_of(state, member.component)) != 0
            };
            if !self.required[quantified_interaction].iter().all(has_move) {
                return 0;
            }

            choices.select_enabled(&self.net.roles()[quantified_interaction], |id| {
                self.layout.state_of(state, id)
            });
            choices.count()
        });
        if count > self.max_choices {
            expanded.halt = Some(Halt::TooManySteps);
        }
        expanded.enabled += count.min(self.max_choices);
        count.min(self.max_choices)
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
            for number in 0..self.outcomes(state, action, choices, &mut expanded) {
                let next = match self.deltas.get(action as usize) {
                    Some(delta) => state.changed(delta),
                    None => choices.moves(number).fold(state.clone(), |mut next, (_, local_move)| {
                        self.layout.set(&mut next, local_move.component, local_move.to);
                        next
                    }),
                };
                if each(action, next).is_break() {
                    return expanded;
                }
            }
        }
        expanded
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
        if !self.has_quantified_interactions {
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
        for action in self.quantified_actions() {
            self.outcomes(from, action, &mut scratch.choices, &mut expanded);
        }
        expanded
    }

    fn possible_predecessors(&self, state: &S) -> Option<Vec<S>> {
        // A broadcast may have exponentially many.
        if self.has_quantified_interactions || self.symmetry.is_some() {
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
