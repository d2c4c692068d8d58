//! The successors of packed states.

use std::ops::ControlFlow;

use itertools::Either;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::pack::{Condition as Cube, FieldId, Layout};
use paramcheck_explicit::system::{Action, Expanded, Hints, Packed, State, TransitionSystem};
use paramcheck_program::evolution::{self, Evolution};
use paramcheck_program::triple::{Structure, Triple, TripleId};
use paramcheck_reference::{LabelId, Schedule};

use super::Linked;
use super::packing::Packing;
use super::tables::{GROUP, Holders, Tables};

/// A change of one word of a packed state.
#[derive(Debug)]
struct WordChange {
    /// The position of the word.
    word: usize,
    /// The mask of the changed fields.
    mask: u64,
    /// Their new bits.
    bits: u64,
}

/// The exit condition of a triple on packed states.
#[derive(Debug)]
struct Effect {
    assignments: Vec<WordChange>,
    /// The positions of the joins that a step may enable, in an order in which none enables an earlier one.
    joins: Vec<usize>,
}

impl Effect {
    fn new(layout: &Layout, triple: &Triple, joins: Vec<usize>) -> Effect {
        let mut assignments: Vec<WordChange> = Vec::new();
        for (counter, location) in &triple.exit {
            let (word, mask, bits) = layout.assignment(FieldId::new(counter.index()), *location);
            match assignments.last_mut() {
                Some(last) if last.word == word => {
                    last.mask |= mask;
                    last.bits |= bits;
                }
                _ => assignments.push(WordChange { word, mask, bits }),
            }
        }
        Effect { assignments, joins }
    }

    #[inline]
    fn apply(&self, state: &mut Packed) {
        let words = state.words_mut();
        for WordChange { word, mask, bits } in &self.assignments {
            words[*word] = (words[*word] & !mask) | bits;
        }
    }
}

/// A structure without data under a schedule, as a transition system.
#[derive(Debug)]
pub struct PackedTriples<'a> {
    /// The triples.
    pub structure: &'a Structure,
    /// The layout of its states.
    pub packing: Packing,
    pub(super) schedule: Schedule,
    effects: IndexVec<TripleId, Effect>,
    /// The start and join triples, with their entry conditions.
    joins: Vec<(Cube, TripleId)>,
    /// If the tables would be too large, `evolution` finds the enabled steps.
    tables: Option<Tables>,
    evolution: Evolution<'a>,
}

impl<'a> PackedTriples<'a> {
    /// Prepares a structure. Of the schedules, only round-robin changes states and steps.
    ///
    /// # Errors
    /// The budget is exhausted.
    ///
    /// # Panics
    /// The structure has variables or cases.
    pub fn new(structure: &'a Structure, schedule: Schedule, budget: &Budget) -> Result<Self, Stop> {
        let packing = Packing::new(structure, schedule == Schedule::RoundRobin);
        let holders = Holders::new(structure, budget)?;
        let mut linked = Linked::new(structure, structure.silent().map(|(_, triple)| triple).collect());
        let mut effects = IndexVec::new();
        let mut joins = Vec::new();
        let mut pace = budget.pace();
        for (id, triple) in structure.triples.enumerate() {
            pace()?;
            let enabled = if triple.label().is_some() {
                linked.enabled_by(triple, &mut pace)?
            } else {
                joins.push((holders.cube(triple), id));
                Vec::new()
            };
            effects.push(Effect::new(&packing.layout, triple, enabled));
        }
        let tables = Tables::new(structure, &packing.layout, &holders, budget)?;
        Ok(PackedTriples {
            structure,
            packing,
            schedule,
            effects,
            joins,
            tables,
            evolution: Evolution::new(structure),
        })
    }

    /// The same system, as it would be if its tables were too large.
    #[must_use]
    pub fn without_tables(self) -> Self {
        PackedTriples { tables: None, ..self }
    }

    /// The label of a step.
    #[inline]
    pub fn label(&self, step: TripleId) -> LabelId {
        self.structure.triples[step]
            .label()
            .unwrap_or_else(|| unreachable!("start and join triples are no steps"))
    }

    /// The steps that the schedule allows, ascending. Under round-robin, also the turn after any of them.
    #[inline]
    pub fn allowed(&self, state: &Packed) -> (impl Iterator<Item = TripleId>, Option<u32>) {
        let agents = move |step: TripleId| &self.structure.triples[step].agents;
        let first =
            |turn| self.enabled(state).flat_map(agents).copied().min_by_key(|&agent| (agent < turn, agent));
        let actor = self.packing.turn(state).and_then(first);
        let steps =
            self.enabled(state).filter(move |step| actor.is_none_or(|actor| agents(*step).contains(&actor)));
        (steps, actor.map(|actor| (actor + 1) % self.structure.agents.len() as u32))
    }

    #[inline]
    fn enabled(&self, state: &Packed) -> impl Iterator<Item = TripleId> {
        if let Some(tables) = &self.tables {
            return Either::Left(tables.enabled(state));
        }
        let mut unpacked = evolution::State::default();
        let mut steps = Vec::new();
        self.packing.unpack_into(state, &mut unpacked);
        self.evolution.candidates(&unpacked, &mut steps);
        Either::Right(steps.into_iter())
    }

    /// The state after an allowed step and the joins that it enables.
    #[inline]
    pub(super) fn after(&self, state: &Packed, step: TripleId, turn: Option<u32>) -> Packed {
        let effect = &self.effects[step];
        let layout = &self.packing.layout;
        let mut next = Packed::from_words(state.words());
        effect.apply(&mut next);
        for (entry, join) in effect.joins.iter().map(|position| &self.joins[*position]) {
            if entry.iter().all(|(field, values)| values.binary_search(&layout.get(&next, *field)).is_ok()) {
                self.effects[*join].apply(&mut next);
            }
        }
        self.packing.set_turn(&mut next, turn);
        next
    }

    /// Whether every agent has terminated.
    pub fn is_terminated(&self, state: &Packed) -> bool {
        let Structure { agents, counters, .. } = self.structure;
        agents.iter().all(|agent| {
            counters[agent.counter].locations[self.packing.location(state, agent.counter)].is_final
        })
    }
}

impl TransitionSystem for PackedTriples<'_> {
    type State = Packed;
    /// The successors of a state, with their labels.
    type Scratch = Vec<(LabelId, Packed)>;

    fn initial(&self) -> Vec<Packed> {
        self.evolution
            .each_initial()
            .map(|state| self.packing.pack(&state, self.packing.first_turn()))
            .collect()
    }

    /// Steps with the same label and target count as one, whichever agents take part.
    #[inline]
    fn successors(
        &self,
        from: &Packed,
        _: Option<Action>,
        successors: &mut Self::Scratch,
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        successors.clear();
        let (mut steps, turn) = self.allowed(from);
        let _ = steps.try_for_each(|step| {
            let next = self.after(from, step, turn);
            successors.push((self.label(step), Packed::from_words(next.words())));
            each(step.index() as Action, next)
        });
        Expanded::complete(distinct(successors))
    }

    fn hints(&self) -> Hints {
        let Structure { counters, triples, .. } = self.structure;
        let weight = self.tables.as_ref().map_or(counters.len() + triples.len() / GROUP, Tables::groups);
        Hints { words: self.packing.words(), spare_bits: self.packing.layout.spare_bits(), weight }
    }
}

/// The number of different successors.
#[inline]
fn distinct(successors: &mut Vec<(LabelId, Packed)>) -> usize {
    const FEW: usize = 24;
    if successors.len() > FEW {
        successors.sort_unstable();
        successors.dedup();
        return successors.len();
    }
    let is_new = |(position, one): (usize, &(LabelId, Packed))| !successors[..position].contains(one);
    successors.iter().enumerate().filter(|successor| is_new(*successor)).count()
}
