//! The steps from a sample: all of them if they are few, and otherwise a random selection in which each action has its
//! share.

use std::ops::ControlFlow;

use paramcheck_base::index::Idx;
use paramcheck_base::random::Random;
use paramcheck_explicit::interpreter::Drawn;
use paramcheck_explicit::system::{Action, Packed};

use super::{MAX_SUCCESSORS, STEP_COST, SampleId, Sampled};
use crate::cube::ElementSet;
use crate::effort::Effort;
use crate::tuning::draws::{DRAWS_PER_ACTION, MAX_LISTED};

/// The work of trying one command or one value, and of building one successor.
const TRY_COST: usize = 10;

/// Some commands with their targets.
type Steps = Vec<(Action, Packed)>;

impl Sampled {
    /// Returns the steps from a sample, unless there are more than `limit`.
    fn listed(&mut self, id: SampleId, limit: usize, effort: &Effort) -> Option<Steps> {
        let state = self.state(id).clone();
        let mut all = Vec::new();
        let mut count = 0;
        self.system.expand(&state, &mut self.scratch, &mut |command, target| {
            all.extend(target.map(|target| (command, target)));
            count += 1;
            if count <= limit { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        });
        effort.count(STEP_COST + self.slots.len() + self.system.commands.len() + TRY_COST * count);
        (count <= limit).then_some(all)
    }

    /// Draws up to `limit` steps of each action: first its parameters, and then its arbitrary values. The steps change the
    /// state, and name no `absent` component.
    fn drawn(
        &mut self,
        id: SampleId,
        limit: usize,
        absent: ElementSet,
        random: &mut Random,
        effort: &Effort,
    ) -> Steps {
        let mut scratch = std::mem::take(&mut self.scratch);
        let state = self.state(id);
        let mut draws = self.system.draws(state, &mut scratch);
        let mut candidates = draws.candidates();
        effort.count(STEP_COST + self.slots.len() + 2 * candidates.len());
        candidates.retain(|command| self.named(*command) & absent == 0);

        let mut all = Vec::new();
        for commands in candidates.chunk_by_mut(|left, right| self.action(*left) == self.action(*right)) {
            let before = all.len();
            for last in (0..commands.len()).rev() {
                commands.swap(last, random.below(last as u64 + 1) as usize);
                match draws.step(commands[last], random) {
                    Drawn::Target(target) if target != *state => all.push((commands[last], target)),
                    Drawn::Target(_) | Drawn::Fault | Drawn::Nothing => {}
                }
                if all.len() - before == limit {
                    break;
                }
            }
        }

        effort.count(TRY_COST * (draws.tries + all.len()));
        self.scratch = scratch;
        all
    }

    /// Returns the steps from a sample. If they are too many, it returns one for each command.
    pub(super) fn successors(&mut self, id: SampleId, effort: &Effort) -> Steps {
        match self.listed(id, MAX_SUCCESSORS, effort) {
            Some(all) => all,
            None => self.drawn(id, usize::MAX, 0, &mut Random::new(id.index() as u64), effort),
        }
    }

    /// Returns the steps among which a walk chooses. They name no `absent` component.
    pub(super) fn options(
        &mut self,
        id: SampleId,
        absent: ElementSet,
        random: &mut Random,
        effort: &Effort,
    ) -> Steps {
        if !self.has_many_steps
            && let Some(mut all) = self.listed(id, MAX_LISTED, effort)
        {
            all.retain(|(command, _)| self.named(*command) & absent == 0);
            return all;
        }
        self.has_many_steps = true;
        self.drawn(id, DRAWS_PER_ACTION, absent, random, effort)
    }
}
