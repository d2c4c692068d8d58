//! Junctions: the points at which the engine chooses which transitions fire infinitely often. A production
//! chooses among the transitions of its interactions, and the leaf of an instance atom among its internal
//! transitions.
//!
//! The input is an [`Outline`] of the parts. The output is the possible outlines of the result, each with the
//! steps that fire.

use itertools::Itertools;
use rustc_hash::FxHashSet;
use smallvec::SmallVec;

use paramcheck_model::component::{StateId, TransitionId, TypeId};
use paramcheck_model::live::Strength;
use paramcheck_model::rule::{RuleId, VariableId};

use super::graph::{Edges, bit, members};
use super::outline::{Outline, Tuples};
use super::query::{Query, Setting};
use crate::direct::grammar::{Production, SymbolId};
use crate::firing::firings;
use crate::meter::Meter;
use crate::outcome::Halt;

/// The number of steps explored beyond the marking of a limit, for possibility properties.
const LOOK_AHEAD: usize = 2;

/// The minimum number of choices for which merging duplicates pays off.
const MIN_TO_MERGE: usize = 16;

/// The transition of one participant.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Move {
    pub(super) slot: usize,
    pub(super) component: TypeId,
    pub(super) from: StateId,
    pub(super) to: StateId,
    pub(super) edge: Edges,
}

/// A net transition, over slots.
pub(super) struct Step {
    pub(super) moves: Vec<Move>,
    pub(super) strength: Strength,
    /// Whether its preset or postset contains mutually exclusive places.
    pub(super) is_excluded: bool,
    /// At least 1. The marking of a limit enables a firing step of the highest priority.
    pub(super) priority: u32,
    /// The first step of the junction that has the same effect; `None` if the step changes no state.
    effect: Option<u32>,
}

impl Step {
    pub(super) fn before(&self) -> impl Iterator<Item = (usize, StateId)> {
        self.moves.iter().map(|local_move| (local_move.slot, local_move.from))
    }

    pub(super) fn after(&self) -> impl Iterator<Item = (usize, StateId)> {
        self.moves.iter().map(|local_move| (local_move.slot, local_move.to))
    }
}

/// Positions of steps of a junction.
pub(super) type Fired = SmallVec<[u32; 6]>;

/// The rule of a junction, and the variable in each of its slots.
#[derive(Clone, Copy)]
struct Scope<'a> {
    rule: RuleId,
    variables: &'a [VariableId],
}

/// The steps of a production or a leaf.
pub(super) struct Junction {
    pub(super) steps: Vec<Step>,
    /// The internal transitions of the participants, if lookahead is needed.
    internal: Vec<Step>,
    /// Places that are never together.
    never: Vec<Vec<(usize, TypeId, StateId)>>,
    result: SymbolId,
    output: Vec<usize>,
}

impl Junction {
    /// Creates the junction of a production.
    pub(super) fn of_production(query: &Query<'_>, setting: &Setting, production: &Production) -> Self {
        let (system, at) =
            (query.engine.system, Scope { rule: production.rule, variables: &production.variables });
        let parties = production.interactions.iter().map(|interaction| {
            interaction.participants.iter().map(|participant| participant.slot).collect_vec()
        });
        let parties = parties.collect_vec();
        let mut junction = Self::empty(setting, at, &parties, production.result, production.output.clone());
        for (interaction, slots) in production.interactions.iter().zip(&parties) {
            for firing in firings(system, production.rule, interaction.id) {
                junction.steps.push(junction.step(query, setting, at, slots, &firing.combination));
            }
        }
        for &slot in parties.iter().flatten().unique().filter(|_| query.live.form.is_possibility()) {
            for &component in &system.rules[production.rule].variables[at.variables[slot]].types {
                for (id, _) in system.types[component].internal_transitions() {
                    junction.internal.push(junction.step(query, setting, at, &[slot], &[(component, id)]));
                }
            }
        }
        junction
    }

    /// Creates the junction of a leaf, which either `creates` a component of some type or borrows one.
    pub(super) fn of_leaf(
        query: &Query<'_>,
        setting: &Setting,
        leaf: SymbolId,
        rule: RuleId,
        variable: VariableId,
        creates: Option<TypeId>,
    ) -> Self {
        let at = Scope { rule, variables: &[variable] };
        let mut junction = Self::empty(setting, at, &[vec![0]], leaf, vec![0]);
        if let Some(component) = creates {
            for (id, _) in query.engine.system.types[component].internal_transitions() {
                junction.steps.push(junction.step(query, setting, at, &[0], &[(component, id)]));
            }
        }
        junction
    }

    /// Creates a junction without steps, with the mutually exclusive places that lie within one of `parties`.
    fn empty(
        setting: &Setting,
        Scope { rule, variables }: Scope<'_>,
        parties: &[Vec<usize>],
        result: SymbolId,
        output: Vec<usize>,
    ) -> Self {
        let never = setting.never.iter().filter(|excluded| excluded.rule == rule).filter_map(|excluded| {
            parties.iter().find_map(|party| {
                let slot = |variable| party.iter().copied().find(|&slot| variables[slot] == variable);
                excluded
                    .places
                    .iter()
                    .map(|&(variable, component, state)| Some((slot(variable)?, component, state)))
                    .collect()
            })
        });
        Junction { steps: Vec::new(), internal: Vec::new(), never: never.collect(), result, output }
    }

    /// Builds the next step of the junction.
    fn step(
        &self,
        query: &Query<'_>,
        setting: &Setting,
        Scope { rule, variables }: Scope<'_>,
        slots: &[usize],
        parts: &[(TypeId, TransitionId)],
    ) -> Step {
        let moves = slots.iter().zip(parts).map(|(&slot, &(component, id))| {
            let one = &query.engine.system.types[component].transitions[id];
            Move { slot, component, from: one.from, to: one.to, edge: query.graphs[component].edge(one) }
        });
        let moves = moves.collect_vec();
        let is_never = |state: fn(&Move) -> StateId| {
            let has = |place: &_| {
                moves
                    .iter()
                    .any(|local_move| (local_move.slot, local_move.component, state(local_move)) == *place)
            };
            self.never.iter().any(|places| places.iter().all(has))
        };
        let before = moves
            .iter()
            .map(|local_move| (variables[local_move.slot], local_move.component, local_move.from))
            .sorted()
            .collect_vec();
        let preferred = setting
            .preferred
            .iter()
            .position(|preference| preference.rule == rule && preference.places == before);
        let changes = |local_move: &&Move| local_move.from != local_move.to;
        let alike = self
            .steps
            .iter()
            .position(|candidate| candidate.moves.iter().filter(changes).eq(moves.iter().filter(changes)));
        Step {
            strength: query.fairness.of(parts.iter().copied()),
            is_excluded: is_never(|local_move| local_move.from) || is_never(|local_move| local_move.to),
            priority: preferred.map_or(1, |position| position as u32 + 2),
            effect: moves.iter().find(changes).map(|_| alike.unwrap_or(self.steps.len()) as u32),
            moves,
        }
    }

    /// Returns all possible outlines of the result, each with the steps that fire. Every set of effects
    /// occurs at least once.
    pub(super) fn choices(
        &self,
        query: &Query<'_>,
        mut outline: Outline,
        effort: &mut Meter<'_>,
    ) -> Result<Vec<(Outline, Fired)>, Halt> {
        let Some(forced) = self.keep_apart(&mut outline).and_then(|()| self.look_ahead(query, &mut outline))
        else {
            return Ok(Vec::new());
        };
        let may_be =
            |local_move: &Move| outline.slots[local_move.slot].may_be(local_move.component, local_move.from);
        let open = (0..).zip(&self.steps).filter(|(_, step)| step.moves.iter().all(may_be));
        let (allowed, others): (SmallVec<[_; 8]>, SmallVec<[_; 8]>) =
            open.partition(|(_, step)| outline.allows(step));
        // Whether a component can still complete a cycle, using the context and the steps from `next` on.
        let can_cycle = |outline: &Outline, at: usize, next: usize| {
            let slot = &outline.slots[at];
            let later = allowed[next..]
                .iter()
                .flat_map(|(_, step)| &step.moves)
                .filter(|local_move| local_move.slot == at);
            !slot.moves() || {
                let edges = later.fold(self.above(query, at, slot.component), |all, one| all | one.edge);
                query.graphs[slot.component].has_tour(slot.visited, slot.touched | edges, slot.avoided)
            }
        };
        if others.iter().any(|(_, step)| outline.neglect(step).is_none())
            || !(0..outline.slots.len()).all(|at| can_cycle(&outline, at, 0))
        {
            return Ok(Vec::new());
        }
        let mut choices = vec![(outline, Fired::new())];
        for (position, &(id, step)) in allowed.iter().enumerate() {
            let is_left = |outline: &Outline| {
                step.moves.iter().all(|local_move| can_cycle(outline, local_move.slot, position + 1))
            };
            for (mut without, fired) in std::mem::take(&mut choices) {
                effort.spend(1)?;
                let mut with = without.clone();
                if !forced.contains(&id) && without.neglect(step).is_some() && is_left(&without) {
                    choices.push((without, fired.clone()));
                }
                if with.fire(step).is_some() && is_left(&with) {
                    choices.push((with, fired.into_iter().chain([id]).collect()));
                }
            }
            if choices.len() >= MIN_TO_MERGE && step.effect != Some(id) {
                let mut known = FxHashSet::default();
                choices.retain(|(outline, fired)| known.insert((outline.clone(), self.effects(fired))));
            }
        }
        let is_closed = |at: usize| query.contexts[self.result][at].is_closed();
        Ok(choices
            .into_iter()
            .map(|(outline, fired)| (outline.keeping(&self.output, is_closed), fired))
            .collect())
    }

    /// Returns one representative step for each effect of `fired`, in ascending order. Rankings depend only
    /// on effects.
    pub(super) fn effects(&self, fired: &Fired) -> Fired {
        fired.iter().filter_map(|&id| self.steps[id as usize].effect).sorted_unstable().dedup().collect()
    }

    /// The edges along which the context of the result may take the component in a slot.
    fn above(&self, query: &Query<'_>, slot: usize, component: TypeId) -> Edges {
        match self.output.iter().position(|&kept| kept == slot).map(|at| &query.contexts[self.result][at]) {
            Some(open) if open.is_borrowed => query.graphs[component].edges,
            Some(open) => open.by_ports[component],
            None => 0,
        }
    }

    fn keep_apart(&self, outline: &mut Outline) -> Option<()> {
        for places in &self.never {
            if places.iter().all(|&(slot, component, state)| outline.slots[slot].may_be(component, state)) {
                outline.owe(places.iter().map(|&(slot, _, state)| (slot, state)), Tuples::Forget)?;
            }
        }
        Some(())
    }

    /// Returns the steps that must fire because they become enabled shortly after the marking. Possibility
    /// properties are evaluated in a bottom strongly connected component of the state space, in which all
    /// steps fire.
    fn look_ahead(&self, query: &Query<'_>, outline: &mut Outline) -> Option<Fired> {
        let mut forced = Fired::new();
        if !query.live.form.is_possibility() {
            return Some(forced);
        }
        let mut markings: Vec<SmallVec<[_; 6]>> =
            vec![outline.slots.iter().map(|slot| slot.motion.state()).collect()];
        for (at, slot) in outline.slots.iter().enumerate() {
            for state in members(slot.ahead) {
                let mut marking = markings[0].clone();
                marking[at] = Some(state);
                markings.push(marking);
            }
        }
        let mut done = 0;
        for _ in 0..=LOOK_AHEAD {
            for at in std::mem::replace(&mut done, markings.len())..markings.len() {
                for (id, step) in (0..).zip(self.steps.iter().chain(&self.internal)) {
                    let is_there = |local_move: &Move| {
                        markings[at][local_move.slot] == Some(local_move.from)
                            && outline.slots[local_move.slot].component == local_move.component
                    };
                    if !step.moves.iter().all(is_there) {
                        continue;
                    }
                    if !forced.contains(&id) {
                        outline.allows(step).then(|| forced.push(id))?;
                        outline.see(step.after())?;
                    }
                    let mut next = markings[at].clone();
                    for (slot, to) in step.after() {
                        next[slot] = Some(to);
                    }
                    if !markings.contains(&next) {
                        markings.push(next);
                    }
                }
            }
        }
        for marking in &markings {
            let kept = self.output.iter().zip(&query.contexts[self.result]);
            let moved = kept.filter(|&(&at, open)| !open.is_closed() && marking[at] != markings[0][at]);
            if let Ok((&at, _)) = moved.exactly_one() {
                outline.slots[at].ahead |= marking[at].map_or(0, bit);
            }
        }
        Some(forced)
    }
}
