//! Draws random steps without listing all successors of a state, of which there may be exponentially many.

use paramcheck_base::random::Random;
use paramcheck_explicit::system::{Action, Packed};
use paramcheck_rewriting_protocol::model::NONE;
use std::sync::atomic::Ordering;

use super::{ProtocolSystem, Remaining, Scratch, holds};

/// The number of values that one draw may reject.
const MAX_REJECTED: usize = 200;

/// The random steps from one state.
pub struct Draws<'a> {
    system: &'a ProtocolSystem,
    from: &'a Packed,
    scratch: &'a mut Scratch,
    /// The number of commands and values that have been tried, as a measure of work.
    pub tries: usize,
}

/// The result of [`Draws::step`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Drawn {
    /// A successor.
    Target(Packed),
    /// The step has a fault.
    Fault,
    /// The command is disabled, or no values that satisfy its guard were found.
    Nothing,
}

impl ProtocolSystem {
    /// Prepares to draw steps from a state.
    pub fn draws<'a>(&'a self, from: &'a Packed, scratch: &'a mut Scratch) -> Draws<'a> {
        self.enter(from, scratch);
        Draws { system: self, from, scratch, tries: 0 }
    }
}

impl Draws<'_> {
    /// Returns the commands that may be enabled, in ascending order. Those with the same origin are adjacent.
    pub fn candidates(&self) -> Vec<Action> {
        let mut all = Vec::new();
        for group in 0..self.system.cubes.groups() {
            let mut candidates = self.system.cubes.holding_in(group, self.from);
            while candidates != 0 {
                all.push((group * 64 + candidates.trailing_zeros() as usize) as Action);
                candidates &= candidates - 1;
            }
        }
        all
    }

    /// Fires a command with random values for its choices. It must be one of the [candidates](Self::candidates).
    pub fn step(&mut self, action: Action, random: &mut Random) -> Drawn {
        let command = &self.system.commands[action as usize];
        let compiled = &self.system.compiled[action as usize];
        self.tries += 1;
        if !holds(&compiled.checks[0], &self.scratch.values) || !self.choose(action, random) {
            return Drawn::Nothing;
        }

        compiled.was_enabled.store(true, Ordering::Relaxed);
        self.system.fire(command, compiled, self.from, self.scratch).map_or(Drawn::Fault, Drawn::Target)
    }

    /// Makes the choices of a command one by one, and backtracks where its guard fails. Returns whether that succeeds.
    fn choose(&mut self, action: Action, random: &mut Random) -> bool {
        let Draws { system, scratch, tries, .. } = self;
        let command = &system.commands[action as usize];
        let checks = &system.compiled[action as usize].checks;
        let slots = system.layout.field_count();
        let count = command.choices.len();
        scratch.values.resize(scratch.values.len().max(slots + count), NONE);
        scratch.remaining.resize_with(scratch.remaining.len().max(count), Remaining::default);

        let mut depth = 0;
        let mut is_offered = false;
        let mut rejected = 0;
        while depth < count && rejected < MAX_REJECTED {
            if !is_offered && system.offer(command, depth, scratch).is_break() {
                return false;
            }
            is_offered = true;
            *tries += 1;

            match scratch.remaining[depth].take_any(random) {
                None if depth == 0 => return false,
                None => depth -= 1,
                Some(value) => {
                    scratch.values[slots + depth] = value;
                    if holds(&checks[depth + 1], &scratch.values) {
                        depth += 1;
                        is_offered = false;
                    } else {
                        rejected += 1;
                    }
                }
            }
        }
        depth == count
    }
}

impl Remaining {
    /// Removes a random value. A long range is not listed, so its values may be drawn again.
    fn take_any(&mut self, random: &mut Random) -> Option<i64> {
        let length = self.range.end.abs_diff(self.range.start);
        if length > MAX_REJECTED as u64 {
            return Some(self.range.start.wrapping_add_unsigned(random.below(length)));
        }

        self.listed.extend(&mut self.range);
        let position = random.below(self.listed.len() as u64) as usize;
        (!self.listed.is_empty()).then(|| self.listed.swap_remove(position))
    }
}
