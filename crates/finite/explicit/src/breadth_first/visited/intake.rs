//! Direct insertion of single states while the previous level is expanded.

use std::ops::Range;

use crate::breadth_first::table::{Hash, MAX_ENTRIES};
use crate::breadth_first::visited::{Shard, grown_states, last};
use crate::system::State;

/// The reason why states were rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::breadth_first) enum Rejected {
    /// There are more than allowed.
    States,
    /// They would take more bytes than allowed.
    Memory,
}

/// A shard, with the limits on its growth.
pub(in crate::breadth_first) struct Intake<'a, S> {
    shard: &'a mut Shard<S>,
    /// The range of the level being expanded.
    level: Range<usize>,
    most: usize,
    memory: usize,
    /// Below this number of states, the limits need no check.
    room: usize,
    rejected: Option<Rejected>,
}

impl<'a, S: State> Intake<'a, S> {
    pub(super) fn new(shard: &'a mut Shard<S>, level: usize, most: usize, memory: usize) -> Self {
        let level = shard.level(level);
        Intake { shard, level, most: most.min(MAX_ENTRIES), memory, room: 0, rejected: None }
    }

    /// The next state to expand, and an action that leads to it.
    #[inline]
    pub(in crate::breadth_first) fn next(&mut self) -> Option<(S, Option<u32>)> {
        let shard = &mut *self.shard;
        let position = shard.given;
        if position >= self.level.end {
            return None;
        }
        shard.given += 1;
        let last = shard.lasts_before.get(position - self.level.start).copied().unwrap_or_default();
        Some((shard.states[position].clone(), u32::from(last).checked_sub(1)))
    }

    /// The reason why a state was rejected, if any was.
    pub(in crate::breadth_first) fn rejected(&self) -> Option<Rejected> {
        self.rejected
    }

    /// Inserts `state`, reached by `action`, if it is new and there is room.
    #[inline]
    pub(in crate::breadth_first) fn take(&mut self, state: S, action: u32) {
        if self.shard.states.len() < self.room || self.has_room() {
            let hash = Hash(state.hash());
            self.shard.insert(state, last(action), hash);
        }
    }

    #[cold]
    fn has_room(&mut self) -> bool {
        if self.rejected.is_none() {
            let states = self.shard.states.len();
            // One check suffices for all insertions up to the next reallocation.
            let more = grown_states(states) - states;
            if states > self.most {
                self.rejected = Some(Rejected::States);
            } else if self.shard.bytes_with(more) > self.memory {
                self.rejected = Some(Rejected::Memory);
            } else {
                self.room = (states + more).min(self.most + 1);
            }
        }
        self.rejected.is_none()
    }
}
