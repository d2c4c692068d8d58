//! Direct insertion for small searches: each successor is inserted as soon as it is generated.
//!
//! With a single shard, sorting successors first gains nothing and costs memory. One thread suffices, because
//! such a search takes milliseconds unless states are expensive to expand.

use std::ops::ControlFlow;

use paramcheck_base::limits::Stop;

use super::Search;
use crate::breadth_first::exploration::{End, Seen, WORK_PER_CHECK};
use crate::breadth_first::visited::Rejected;
use crate::system::TransitionSystem;

/// States of at least this [work](crate::system::Hints::weight) are shared among threads.
pub const WORTH_SHARING: usize = 16;
/// The number of states visited between two checks of the limits.
const BATCH: usize = 1 << 8;

impl<T: TransitionSystem> Search<'_, T> {
    /// Whether successors are inserted directly. This does not depend on the number of threads. Level 0 is
    /// excluded, because no successors are needed if the goals hold initially.
    pub(super) fn is_direct(&self) -> bool {
        self.level > 0 && self.found.visited.shard_count() == 1 && self.system.hints().weight < WORTH_SHARING
    }

    /// Expands the level's states and inserts the new successors, until all required goals are reached.
    /// Returns `false` if the state limit is exceeded.
    pub(super) fn expand_level(&mut self) -> Result<bool, End> {
        // The lanes have no work left.
        self.lanes.clear();
        while self.is_direct()
            && self.found.visited.left(self.level) > 0
            && !self.is_over()
            && !self.found.is_cut
        {
            let mut seen = Seen::new(self.goals.len());
            let rejected = self.expand_some(&mut seen);
            self.found.add(self.level, seen);
            self.found.peak_bytes = self.found.peak_bytes.max(self.found.visited.bytes());
            self.budget.progress.set(self.found.visited.len() as u64);
            if !self.found.visited.keep(self.limits.max_states) {
                return Ok(false);
            }
            match rejected.map_err(End::Stopped)? {
                Some(Rejected::Memory) => return Err(End::Stopped(Stop::Memory)),
                Some(Rejected::States) => return Ok(false),
                None => {}
            }
            self.found.visited.divide_if_overfull();
        }
        Ok(true)
    }

    /// Expands one batch of states.
    fn expand_some(&mut self, seen: &mut Seen<T::State>) -> Result<Option<Rejected>, Stop> {
        let Search { system, goals, limits, budget, level, expanded, made, scratch, found, .. } = self;
        let memory = limits.memory.unwrap_or(usize::MAX);
        let mut intake = found.visited.intake(*level, limits.max_states, memory);
        let weight = system.hints().weight + goals.iter().map(|goal| goal.weight).sum::<usize>();
        let mut work = WORK_PER_CHECK;
        for _ in 0..BATCH {
            if work >= WORK_PER_CHECK {
                let checks = std::mem::take(&mut work) / WORK_PER_CHECK;
                budget.spend(checks as u64 - 1)?;
            }
            let Some((state, last)) = intake.next() else { break };
            let steps = system.successors(&state, last, scratch, &mut |action, next| {
                *made += 1;
                intake.take(next, action);
                ControlFlow::Continue(())
            });
            *expanded += 1;
            work += weight + steps.extra_work + steps.enabled + 1;
            seen.look(goals, &state, steps);
            if intake.rejected().is_some() || steps.is_cut() {
                break;
            }
        }
        Ok(intake.rejected())
    }
}
