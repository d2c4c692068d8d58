//! The net of an instance as a transition system: markings are states, net transitions are actions.
//!
//! Here nets meet the engine, which does not know them: a component is a field of a packed state, its state
//! the field's value.
//!
//! A collective is one action with many outcomes: the choices that are enabled, which are made in each state.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::explore::redundant::After;
use crate::instance::choices::{Choices, Roles};
use crate::instance::marking::Marking;
use crate::instance::net::{ComponentId, Net};
use paramcheck_explore::breadth_first::WORTH_SHARING;
use paramcheck_explore::legacy::TransitionSystem;
use paramcheck_explore::pack::{Cubes, FieldId, Layout, Value};
use paramcheck_explore::system::State;
use paramcheck_model::component::StateId;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};

impl From<ComponentId> for FieldId {
    fn from(component: ComponentId) -> FieldId {
        FieldId::new(component.index())
    }
}

/// A layout as one for markings: a component is a field, and its state is the field's value.
pub trait MarkingLayout {
    /// The layout for markings of `net`.
    fn of_net(net: &Net) -> Self;
    /// The state of a component in a packed marking.
    fn state_of(&self, state: &impl State, component: impl Into<FieldId>) -> StateId;
    /// `marking`, packed.
    fn pack<S: State>(&self, marking: &Marking) -> S;
    /// The marking that `state` is.
    fn unpack<S: State>(&self, state: &S) -> Marking;
}

impl MarkingLayout for Layout {
    fn of_net(net: &Net) -> Layout {
        Layout::of_counts(net.components().iter().map(|component| component.state_count))
    }

    fn state_of(&self, state: &impl State, component: impl Into<FieldId>) -> StateId {
        StateId::new(self.get(state, component).index())
    }

    fn pack<S: State>(&self, marking: &Marking) -> S {
        let mut state = S::zero(self.words());
        marking.enumerate().for_each(|(component, &value)| self.set(&mut state, component, value));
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
    /// Per transition what it changes.
    deltas: Vec<S::Delta>,
    /// Those to be fired after each.
    after: After,
    /// The same, but fewer: for a large search.
    refined: OnceLock<After>,
    collectives: &'a [Roles],
    /// How many choices of one collective are made in one state, and whether some had more.
    max_choices: usize,
    is_cut: AtomicBool,
    weight: usize,
    budget: Budget,
}

/// No more choices of one collective are made in one state.
pub const MAX_CHOICES: usize = 1 << 20;
/// So many are made however few states may be found: several choices may lead to one state.
const MIN_CHOICES: usize = 1 << 14;

/// With as many states a search is large: a closer look at the net pays.
const MIN_LARGE_SEARCH: usize = 1 << 11;

impl<'a, S: State> NetSystem<'a, S> {
    /// `net` with its markings packed by `layout`, which was made for it.
    ///
    /// # Errors
    /// `budget` ended before it was prepared.
    pub fn new(net: &'a Net, layout: &'a Layout, budget: &Budget) -> Result<Self, Stop> {
        let mut step = budget.pace();
        let mut pre_sets: Vec<Vec<_>> = Vec::with_capacity(net.transitions().len());
        let mut deltas = Vec::with_capacity(net.transitions().len());
        for transition in net.transitions() {
            step()?;
            pre_sets.push(
                transition.moves.iter().map(|m| (m.component.into(), Value::new(m.from.index()))).collect(),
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
            // Among the successors of lighter states the engine does not look at the budget.
            members => enabled.groups() + members.max(WORTH_SHARING),
        };
        Ok(NetSystem {
            net,
            layout,
            enabled,
            deltas,
            after,
            refined: OnceLock::new(),
            collectives: net.roles(),
            max_choices: MAX_CHOICES,
            is_cut: AtomicBool::new(false),
            weight,
            budget: budget.clone(),
        })
    }

    /// The same for a search that may find `max_states` states.
    pub(super) fn within(self, max_states: usize) -> Self {
        NetSystem { max_choices: max_states.clamp(MIN_CHOICES, MAX_CHOICES), ..self }
    }

    /// How its markings are packed.
    pub(crate) fn layout(&self) -> &'a Layout {
        self.layout
    }

    /// Calls `each` with the number of every enabled action, ascending.
    pub(super) fn enabled(&self, state: &S, choices: &mut Choices, mut each: impl FnMut(usize)) {
        self.enabled.holding(state, &mut each);
        self.collective_actions().filter(|&action| self.outcomes(state, action, choices) > 0).for_each(each);
    }

    fn collective_actions(&self) -> std::ops::Range<usize> {
        self.deltas.len()..self.deltas.len() + self.collectives.len()
    }

    /// How many outcomes an action has that is enabled or a collective; those of a collective are in `choices`.
    #[inline]
    pub(super) fn outcomes(&self, state: &S, action: usize, choices: &mut Choices) -> usize {
        let Some(collective) = action.checked_sub(self.deltas.len()) else { return 1 };
        choices.select_enabled(&self.collectives[collective], |id| self.layout.state_of(state, id));
        if choices.count() > self.max_choices {
            self.is_cut.store(true, Ordering::Relaxed);
        }
        choices.count().min(self.max_choices)
    }

    /// Calls `each` with the outcomes of `actions`, which are enabled or collectives, as long as it returns true.
    /// Gives their number.
    pub(super) fn fire(
        &self,
        state: &S,
        actions: impl Iterator<Item = usize>,
        choices: &mut Choices,
        each: &mut impl FnMut(u32, S) -> bool,
    ) -> usize {
        let mut count = 0;
        for action in actions {
            for number in 0..self.outcomes(state, action, choices) {
                let next = match self.deltas.get(action) {
                    Some(delta) => state.changed(delta),
                    None => choices.moves(number).fold(state.clone(), |mut next, (_, one)| {
                        self.layout.set(&mut next, one.component, one.to);
                        next
                    }),
                };
                count += 1;
                if !each(action as u32, next) {
                    return count;
                }
            }
        }
        count
    }

    /// The successors by transitions that are listed.
    #[inline]
    fn listed(&self, state: &S, last: Option<u32>, each: &mut impl FnMut(u32, S)) -> usize {
        let groups = self.enabled.groups();
        let after = self.refined.get().unwrap_or(&self.after);
        let fired = last.and_then(|last| after.row(last)).unwrap_or_default();
        let mut count = 0;
        for group in 0..groups {
            let enabled = self.enabled.holding_in(group, state);
            count += enabled.count_ones() as usize;
            let mut left = enabled & fired.get(group).unwrap_or(&u64::MAX);
            while left != 0 {
                let transition = group * 64 + left.trailing_zeros() as usize;
                left &= left - 1;
                each(transition as u32, state.changed(&self.deltas[transition]));
            }
        }
        count
    }
}

impl<S: State> TransitionSystem for NetSystem<'_, S> {
    type State = S;
    type Scratch = Choices;

    fn initial(&self) -> Vec<S> {
        vec![self.layout.pack(&self.net.initial())]
    }

    #[inline]
    fn successors(
        &self,
        state: &S,
        last: Option<u32>,
        choices: &mut Choices,
        each: &mut impl FnMut(u32, S),
    ) -> usize {
        self.successors_while(state, last, choices, &mut |action, next| {
            each(action, next);
            true
        })
    }

    #[inline]
    fn successors_while(
        &self,
        state: &S,
        last: Option<u32>,
        choices: &mut Choices,
        each: &mut impl FnMut(u32, S) -> bool,
    ) -> usize {
        let mut goes_on = true;
        let count = self.listed(state, last, &mut |action, next| goes_on = goes_on && each(action, next));
        if self.collectives.is_empty() || !goes_on {
            return count;
        }
        count + self.fire(state, self.collective_actions(), choices, each)
    }

    fn is_cut(&self) -> bool {
        self.is_cut.load(Ordering::Relaxed)
    }

    fn successor_count(&self, state: &S, choices: &mut Choices) -> usize {
        let enabled = (0..self.enabled.groups()).map(|group| self.enabled.holding_in(group, state));
        let outcomes = self.collective_actions().map(|action| self.outcomes(state, action, choices));
        enabled.map(|enabled| enabled.count_ones() as usize).chain(outcomes).sum()
    }

    fn expect_more(&self, found: usize) {
        if found >= MIN_LARGE_SEARCH && self.refined.get().is_none() {
            // Where the budget ends, the search does so too.
            let refined = self.after.refined(self.net, &self.budget);
            let _ = self.refined.set(refined.unwrap_or_else(|_| self.after.clone()));
        }
    }

    fn possible_predecessors(&self, state: &S) -> Option<Vec<S>> {
        // A broadcast may have come from exponentially many.
        if !self.collectives.is_empty() {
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

    fn weight(&self) -> usize {
        self.weight
    }
}
