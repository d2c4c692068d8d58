//! Chooses the steps of a junction that fire infinitely often.
//!
//! The input is the slots of the parts. The output is the best [`Decision`]s, which do not depend on anything else.

use std::hash::BuildHasher;
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_rewriting_certificate::data::live::Test;
use paramcheck_rewriting_rules::live::numbering::{SOURCE, TARGET};
use rustc_hash::FxBuildHasher;
use smallvec::SmallVec;

use super::conditions::Condition;
use super::junction::{Junction, Table};
use super::local::{Demand, DemandId, Profile, SlotId};
use super::outline::{Counts, Group, Outline, Outlines};
use super::query::{LOOKUPS_PER_JOIN, Query};
use crate::outcome::Halt;
use crate::tuning::possibility::LOOK_AHEAD;

/// The maximum number of ways to make one condition true.
const MAX_WAYS: usize = 1 << 14;

/// A step of a [`Table`].
#[derive(Clone, Copy, PartialEq)]
pub(super) struct StepId {
    pub(super) choice: u32,
    pub(super) step: u32,
}

/// The outline that a junction adds to those of its parts, and the choices that lead to it.
#[derive(Clone)]
pub(super) struct Decision {
    pub(super) outline: Outline,
    pub(super) table: Rc<Table>,
    /// The steps that fire, in their order.
    pub(super) fired: SmallVec<[StepId; 4]>,
    /// The slots that are not kept, each with its profiles and the position of the chosen one.
    pub(super) forgotten: Vec<(usize, Rc<[Profile]>, usize)>,
}

/// A decision under construction.
#[derive(Clone, Default)]
pub(super) struct Partial {
    pub(super) outline: Outline,
    fired: SmallVec<[StepId; 4]>,
}

impl Partial {
    fn is_busy(&self, choice: u32) -> bool {
        self.fired.last().is_some_and(|last| last.choice == choice)
    }
}

/// The search for decisions.
pub(super) struct Chooser<'c> {
    pub(super) query: &'c Query<'c>,
    pub(super) outlines: &'c mut Outlines,
}

impl Chooser<'_> {
    /// Replaces the last of `all` by the ways in which it can satisfy `condition`.
    pub(super) fn satisfy(&mut self, condition: &Condition, all: &mut Vec<Partial>) -> Result<(), Halt> {
        let from = all.len() - 1;
        self.apply(condition, all, from)
    }

    /// Like [`Chooser::satisfy`], for all entries from position `from` on.
    fn apply(&mut self, condition: &Condition, all: &mut Vec<Partial>, from: usize) -> Result<(), Halt> {
        match condition {
            Condition::All(parts) => return parts.iter().try_for_each(|part| self.apply(part, all, from)),
            Condition::Any(parts) => {
                self.query.spend(all.len() - from)?;
                for partial in
                    all.split_off(from).into_iter().dedup_by(|one, other| one.outline == other.outline)
                {
                    let first = all.len();
                    for part in parts {
                        all.push(partial.clone());
                        self.satisfy(part, all)?;
                    }

                    // A way that adds nothing is the best, unless another one determines the kind of the witness.
                    let mut ways = all[first..].iter().map(|way| &way.outline);
                    if ways.clone().all(|way| way.flags == partial.outline.flags)
                        && ways.contains(&partial.outline)
                    {
                        all.splice(first.., [partial]);
                    }
                    (all.len() - from <= MAX_WAYS).then_some(()).ok_or(Halt::Effort)?;
                }
            }
            &Condition::Slot(slot, demand) => {
                for Partial { outline, .. } in &mut all[from..] {
                    outline.slots[slot] = self.outlines.slots.add(self.query, outline.slots[slot], demand);
                }
            }
            Condition::Region(id) => all[from..].iter_mut().for_each(|partial| partial.outline.require(*id)),
            Condition::Flags(flags) => {
                all[from..].iter_mut().for_each(|partial| partial.outline.raise(*flags))
            }
        }

        Ok(())
    }

    /// Returns the best decisions for components with these demands.
    pub(super) fn decide(
        &mut self,
        junction: &Junction,
        slots: &[SlotId],
        looks_ahead: bool,
    ) -> Result<Vec<Decision>, Halt> {
        let types = slots.iter().map(|slot| self.outlines.slots.get(*slot).component).collect_vec();
        // A borrower below may have guessed a type that this rule never passes.
        let Some(table) = junction.tables.get(&types) else { return Ok(Vec::new()) };

        let mut outline = Outline { slots: slots.into(), ..Outline::default() };
        let forced = if looks_ahead { self.look_ahead(junction, table, &mut outline)? } else { Vec::new() };
        let mut all = vec![Partial { outline, fired: SmallVec::new() }];
        let mut position = 0;
        self.prune(&mut all, &table.optional[0], 0)?;

        for (choice, conditions) in (0..).zip(&table.choices) {
            for (step, (_, firing)) in (0..).zip(&conditions.steps) {
                let id = StepId { choice, step };
                let count = all.len();
                for at in 0..count {
                    let mut busy = all[at].clone();
                    busy.fired.push(id);
                    all.push(busy);
                    self.satisfy(firing, &mut all)?;
                }
                all.drain(..if forced.contains(&id) { count } else { 0 });
                position += 1;
                self.prune(&mut all, &table.optional[position], choice)?;
            }

            for partial in std::mem::take(&mut all) {
                let condition = if partial.is_busy(choice) { &conditions.busy } else { &conditions.idle };
                all.push(partial);
                self.satisfy(condition, &mut all)?;
            }
            self.prune(&mut all, &table.optional[position], choice + 1)?;
        }

        let each = all.into_iter().map(|partial| self.forget(junction, table, partial));
        let mut all: Vec<_> = each.flatten_ok().try_collect()?;
        self.keep_best(&mut all, |partial| (&partial.outline, false))?;
        Ok(all)
    }

    /// Keeps the entries that are feasible with the `optional` transitions, and that are not covered by another one which
    /// agrees on whether `choice` is idle.
    fn prune(&mut self, all: &mut Vec<Partial>, optional: &[DemandId], choice: u32) -> Result<(), Halt> {
        self.query.spend(all.len())?;
        for at in (0..all.len()).rev() {
            if !self.outlines.slots.are_feasible(self.query, &all[at].outline.slots, optional)? {
                all.swap_remove(at);
            }
        }
        self.keep_best(all, |partial| (&partial.outline, partial.is_busy(choice)))
    }

    /// Keeps the items whose outlines are not covered by that of another item with the same mark.
    fn keep_best<T>(&mut self, all: &mut Vec<T>, view: impl Fn(&T) -> (&Outline, bool)) -> Result<(), Halt> {
        if all.len() < 2 {
            return Ok(());
        }
        let keys = all
            .iter()
            .map(&view)
            .map(|(outline, mark)| FxBuildHasher.hash_one((self.outlines.kin(outline), mark)));
        let keys = keys.zip(0..).sorted_unstable().collect_vec();
        let mut is_kept = vec![false; all.len()];
        let mut covers = |one: usize, other: usize| {
            let [one, other] = [one, other].map(|at| view(&all[at]));
            one.1 == other.1 && self.outlines.covers(one.0, other.0)
        };
        for alike in keys.chunk_by(|one, other| one.0 == other.0) {
            let mut front = SmallVec::<[usize; 16]>::new();
            for &(_, new) in alike {
                self.query.spend(front.len() / LOOKUPS_PER_JOIN)?;
                if !front.iter().any(|known| covers(*known, new)) {
                    front.retain(|known| !covers(new, *known));
                    front.push(new);
                }
            }
            front.into_iter().for_each(|at| is_kept[at] = true);
        }
        let mut is_kept = is_kept.into_iter();
        all.retain(|_| is_kept.next() == Some(true));
        Ok(())
    }

    /// Replaces the slots that the result does not have by their profiles.
    fn forget(
        &mut self,
        junction: &Junction,
        table: &Rc<Table>,
        partial: Partial,
    ) -> Result<Vec<Decision>, Halt> {
        let slots = partial.outline.slots.clone();
        let Partial { mut outline, fired } = partial;
        outline.slots = junction.kept.iter().map(|slot| slots[*slot]).collect();
        let mut all = vec![Decision { outline, table: Rc::clone(table), fired, forgotten: Vec::new() }];
        for slot in (0..slots.len()).filter(|slot| !junction.kept.contains(slot)) {
            let profiles = self.outlines.slots.profiles(self.query, slots[slot])?;
            self.query.spend(all.len() * profiles.len())?;
            let atom =
                if self.outlines.slots.features.values().is_empty() { None } else { junction.creators[slot] };
            let with = |(mut decision, position): (Decision, usize)| {
                let counts = Counts { once: profiles[position].bits, twice: 0 };
                let variable = Some(junction.variables[slot]);
                decision.outline.groups.extend(atom.map(|atom| Group { atom, variable, counts }));
                decision.forgotten.push((slot, Rc::clone(&profiles), position));
                decision
            };
            all = all.into_iter().cartesian_product(0..profiles.len()).map(with).collect();
        }
        Ok(all)
    }

    /// Returns the steps that must fire because they become enabled shortly after the witness, and demands the states
    /// that they lead to. Every marking that is reachable from the witness recurs, and all its steps fire.
    fn look_ahead(
        &mut self,
        junction: &Junction,
        table: &Table,
        outline: &mut Outline,
    ) -> Result<Vec<StepId>, Halt> {
        let query = self.query;
        let slots = &mut self.outlines.slots;
        let mut steps = Vec::new();
        let start: Option<Vec<_>> = outline.slots.iter().map(|id| slots.get(*id).witness.minimum()).collect();
        let Some(start) = start else { return Ok(Vec::new()) };

        for (choice, conditions) in (0..).zip(&table.choices) {
            if query.drops(conditions.action.strength) {
                continue;
            }
            for (step, (member, _)) in (0..).zip(&conditions.steps) {
                let moves = member
                    .parties
                    .iter()
                    .map(|party| Some((table.slot(party.variable()?), party.moves.minimum()?)));
                steps.extend(
                    moves.collect::<Option<Vec<_>>>().map(|all| (Some(StepId { choice, step }), all)),
                );
            }
        }

        for slot in steps.iter().flat_map(|(_, moves)| moves).map(|(slot, _)| *slot).unique().collect_vec() {
            let ty = slots.get(outline.slots[slot]).component;
            let internal = query.system.types[ty].internal_transitions();
            let kept = internal.filter(|(id, _)| !query.drops(query.fairness.of_internal(ty, *id)));
            steps.extend(kept.map(|(id, _)| (None, vec![(slot, query.numbering.number(ty, id))])));
        }

        let mut markings = vec![start.clone()];
        let mut forced = Vec::new();
        let mut done = 0;
        for (slot, id) in outline.slots.iter().enumerate() {
            let ahead = slots.get(*id).ahead.ones();
            markings.extend(ahead.map(|place| [&start[..slot], &[place], &start[slot + 1..]].concat()));
        }

        // A breadth-first search of bounded depth. The markings before `done` have been expanded.
        for _ in 0..LOOK_AHEAD {
            for at in std::mem::replace(&mut done, markings.len())..markings.len() {
                query.spend(1 + steps.len() / LOOKUPS_PER_JOIN)?;
                for (id, moves) in &steps {
                    let ends = moves.iter().map(|(slot, edge)| (*slot, query.numbering.ends[*edge]));
                    if ends.clone().all(|(slot, ends)| markings[at][slot] == ends[SOURCE]) {
                        let mut next = markings[at].clone();
                        ends.for_each(|(slot, ends)| next[slot] = ends[TARGET]);
                        markings.extend((!markings.contains(&next)).then_some(next));
                        forced.extend(id);
                    }
                }
            }
        }

        for marking in &markings {
            let moved =
                junction.kept.iter().filter(|slot| marking[**slot] != start[**slot]).exactly_one().ok();
            for (slot, id) in
                outline.slots.iter_mut().enumerate().filter(|(at, _)| marking[*at] != start[*at])
            {
                let place = query.numbering.places([marking[slot]]);
                if moved == Some(&slot) {
                    *id = slots.with(query, *id, Demand::Ahead(place.clone()));
                }
                *id = slots.with(query, *id, Demand::Passes(Test::Meets, place));
            }
        }
        Ok(forced)
    }
}
