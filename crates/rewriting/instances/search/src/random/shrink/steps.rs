//! Drops the steps that a counterexample does not need, and orders the others so that they are easy to follow.
//!
//! It drops the steps after the first violation, cycles, all steps of one kind, ever shorter intervals, and all steps of one
//! component. Dropping intervals is delta debugging (Zeller and Hildebrandt, TSE 2002). A step that has become disabled is
//! dropped too.

use std::cmp::Reverse;
use std::collections::VecDeque;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::instance::{Instance, SlotId, component};
use paramcheck_rewriting_protocol::semantics::Origin;
use paramcheck_rewriting_unfolding::net::ComponentId;
use rustc_hash::FxHashMap;

use crate::random::detector::{Detector, Witness};
use crate::random::trail::{Move, Trail};
use crate::random::walker::{Kind, Walker};

/// The number of steps up to which their order does not matter to a reader.
const FEW_STEPS: usize = 20;

/// Reordering gets one of this many parts of the work.
const ORDERING_PARTS: u64 = 5;

/// A counterexample that is being shortened. It stays one after each change.
pub(super) struct Cutter<'a> {
    pub(super) instance: &'a Instance<'a>,
    pub(super) detector: &'a Detector<'a>,
    pub(super) trail: &'a mut Trail,
    pub(super) witness: &'a mut Witness,
}

impl Cutter<'_> {
    /// Drops steps until none is needless, and then reorders them.
    ///
    /// # Errors
    /// The budget was exhausted before.
    pub(super) fn cut(&mut self, budget: &Budget) -> Result<(), Stop> {
        let work = budget.work.left();
        let instance = self.instance;
        let dropped = budget.bounded(work - work / ORDERING_PARTS, |budget| {
            self.drop_steps(&mut Walker::new(instance, 0, budget))
        });

        if self.trail.len() > FEW_STEPS {
            self.group_by_actor(&mut Walker::new(instance, 0, budget))?;
        }
        dropped
    }

    fn drop_steps(&mut self, walker: &mut Walker<'_>) -> Result<(), Stop> {
        loop {
            let before = self.trail.len();
            self.drop_suffix(walker)?;
            self.drop_cycles(walker)?;
            self.drop_kinds(walker)?;
            self.drop_intervals(walker)?;
            self.drop_actors(walker)?;
            if self.trail.len() == before {
                return Ok(());
            }
        }
    }

    /// Bisects for the first state that violates the property. That needs no step to be repeated.
    fn drop_suffix(&mut self, walker: &mut Walker<'_>) -> Result<(), Stop> {
        let mut least = 0;
        while least < self.trail.len() {
            let middle = least.midpoint(self.trail.len());
            if !self.try_run(walker, self.trail.prefix(middle))? {
                least = middle + 1;
            }
        }
        Ok(())
    }

    /// Skips from each state to its last occurrence. States are compared by their hashes, since the result is checked anyway.
    fn drop_cycles(&mut self, walker: &mut Walker<'_>) -> Result<(), Stop> {
        let mix = |slot: SlotId, value: i64| {
            Random::new(Random::new(slot.index() as u64).number() ^ value as u64).number()
        };
        let mut state = self.trail.initial().clone();
        let mut hashes = vec![0];
        for taken in self.trail.moves() {
            let mut hash = hashes[hashes.len() - 1];
            for &(slot, value) in &taken.changes {
                hash ^= mix(slot, state[slot]) ^ mix(slot, value);
            }
            taken.apply(&mut state);
            hashes.push(hash);
        }

        let last: FxHashMap<u64, usize> = hashes.iter().copied().zip(0..).collect();
        let mut is_kept = vec![false; self.trail.len()];
        let mut position = last[&hashes[0]];
        while position < is_kept.len() {
            is_kept[position] = true;
            position = last[&hashes[position + 1]];
        }
        self.try_without(walker, |position, _| !is_kept[position])
    }

    fn drop_kinds(&mut self, walker: &mut Walker<'_>) -> Result<(), Stop> {
        let instance = self.instance;
        let kinds =
            self.trail.moves().iter().map(|taken| Kind::of(instance, taken.origin)).unique().collect_vec();
        for kind in kinds {
            self.try_without(walker, |_, taken| Kind::of(instance, taken.origin) == kind)?;
        }
        Ok(())
    }

    /// Drops intervals of halving length. The last come first, since fewer steps have to be repeated for them.
    fn drop_intervals(&mut self, walker: &mut Walker<'_>) -> Result<(), Stop> {
        let mut length = self.trail.len().next_power_of_two() / 2;
        while length > 0 {
            for start in (0..self.trail.len()).step_by(length).rev() {
                self.try_without(walker, |position, _| (start..start + length).contains(&position))?;
            }
            length /= 2;
        }
        Ok(())
    }

    fn drop_actors(&mut self, walker: &mut Walker<'_>) -> Result<(), Stop> {
        let instance = self.instance;
        let actors =
            self.trail.moves().iter().filter_map(|taken| actor(instance, taken)).unique().collect_vec();
        for dropped in actors {
            self.try_without(walker, |_, taken| actor(instance, taken) == Some(dropped))?;
        }
        Ok(())
    }

    /// Lets each component take as many of its steps in a row as it can. A long run then repeats one pattern.
    fn group_by_actor(&mut self, walker: &mut Walker<'_>) -> Result<(), Stop> {
        let groups = self.trail.moves().iter().into_group_map_by(|taken| actor(self.instance, taken));
        let sorted = groups.into_iter().sorted_by_key(|(actor, moves)| (Reverse(moves.len()), *actor));
        let mut queues: Vec<VecDeque<&Move>> = sorted.map(|(_, moves)| moves.into()).collect();

        let mut run = self.trail.prefix(0);
        while run.len() < self.trail.len() {
            let before = run.len();
            for queue in &mut queues {
                while let Some(next) = queue.front()
                    && walker.repeat(next, &mut run)?
                {
                    queue.pop_front();
                }
            }
            if run.len() == before {
                break;
            }
        }
        self.try_run(walker, run)?;
        Ok(())
    }

    /// Repeats the run without the steps that are `dropped`, given their positions.
    fn try_without(
        &mut self,
        walker: &mut Walker<'_>,
        is_dropped: impl Fn(usize, &Move) -> bool,
    ) -> Result<(), Stop> {
        let moves = self.trail.moves();
        let Some(first) = (0..moves.len()).find(|position| is_dropped(*position, &moves[*position])) else {
            return Ok(());
        };

        let mut run = self.trail.prefix(first);
        for (position, taken) in moves.iter().enumerate().skip(first) {
            if !is_dropped(position, taken) {
                walker.repeat(taken, &mut run)?;
            }
        }
        self.try_run(walker, run)?;
        Ok(())
    }

    /// Replaces the counterexample by `run`, if that is one too. Returns whether it is.
    fn try_run(&mut self, walker: &mut Walker<'_>, run: Trail) -> Result<bool, Stop> {
        // Copying a step takes about as long as a few operations.
        walker.interpreter.spend(4 * run.len())?;
        let Some(witness) = self.detector.examine(walker, &run, self.witness.component)? else {
            return Ok(false);
        };
        *self.trail = run;
        *self.witness = witness;
        Ok(true)
    }
}

/// Returns the first component that takes part in a step.
fn actor(instance: &Instance<'_>, taken: &Move) -> Option<ComponentId> {
    let Origin::Action(id) = taken.origin else {
        return taken.transitions.first().map(|(participant, _)| participant.component);
    };
    let parameters = &instance.protocol.actions[id].parameters;
    let position = parameters.iter().position(|parameter| instance.protocol.is_actor(&parameter.ty))?;
    component(taken.arguments[position])
}
