//! The scan of the level that exceeds the state limit.
//!
//! A single process evaluates the part of this level that it found first. Workers would find a different
//! part, depending on their number. So they scan the whole level without storing it: each generates the
//! successors of its last states again and tests the goals that are still open. An open goal holds in no
//! nearer state, so a successor that satisfies it is new. The cluster thus reaches every goal that a single
//! process reaches, with the same trace as an unlimited search.
//!
//! A successor may be generated many times, so nothing can be counted here. Only the *witnesses* enter the
//! tally: the greatest state for each goal.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_base::parallel;

use super::Search;
use super::tally::Tally;
use crate::breadth_first::exploration::{End, Seen, WORK_PER_CHECK, evaluation_allowance, flow};
use crate::breadth_first::visited::Visited;
use crate::system::{Domain, Expanded, State, TransitionSystem};

impl<T: TransitionSystem> Search<'_, T> {
    /// Ends a search that has evaluated a whole level, and has no room for all of the next.
    pub(super) fn look_beyond(&mut self) -> Result<End, Stop> {
        // No state of the next level is within the limit.
        if self.evaluated >= self.tally.states.min(self.limits.max_states) {
            return Ok(End::StateLimit);
        }
        let mut own_tally = Tally::new(self.goals.len());
        let mut looks: Vec<_> =
            self.partitions.iter().map(|partition| (&partition.visited, own_tally.clone())).collect();
        parallel::each(self.threads(), &mut looks, |(visited, found)| {
            *found = Tally::of(self.level + 1, self.witnesses(visited));
        });
        for (_, found) in looks {
            own_tally.add(found);
        }
        let all = self.sum("beyond", &Tally { stop: self.budget.check().err(), ..own_tally })?;
        // A system may give too few successors once the budget has ended: its states then seem dead.
        all.stop.map_or(Ok(()), Err)?;
        (self.level, self.evaluated) = (self.level + 1, self.tally.states);
        if self.job.shape().process == 0 {
            for (_, words) in all.goals.into_iter().filter_map(|goal| goal.first).unique() {
                let state = T::State::from_words(&words);
                let count = self.system.count(&state, &mut T::Scratch::default());
                self.partitions[0].seen.look(self.goals, &state, count);
            }
        }
        self.add_up()?;
        Ok(self.conclusion().unwrap_or(End::StateLimit))
    }

    /// For each open goal, the greatest successor of a worker's last states that satisfies it. Gives up if
    /// the budget is exhausted, or if detecting dead states takes far more work than the search did.
    fn witnesses(&self, visited: &Visited<T::State>) -> Seen<T::State> {
        let Search { system, goals, budget, .. } = *self;
        let open: Vec<usize> = self.tally.goals.iter().positions(|goal| goal.first.is_none()).collect();
        let weight = system.hints().weight + open.iter().map(|&goal| goals[goal].weight).sum::<usize>();
        let most = evaluation_allowance(self.tally.transitions.max(self.limits.max_states as u64));

        let mut outer = T::Scratch::default();
        let mut inner = T::Scratch::default();
        let mut seen = Seen::new(goals.len());
        let mut work = 0;
        let mut goes_on = !open.is_empty();
        let mut may_go_on = || {
            work += weight + 1;
            work < WORK_PER_CHECK || {
                work = 0;
                budget.check().is_ok()
            }
        };

        for part in visited.parts(self.level, usize::MAX) {
            let mut lasts = visited.lasts_of(&part);
            for state in visited.states_of(&part) {
                if !(goes_on && may_go_on()) {
                    return seen;
                }
                system.successors(state, lasts.next().flatten(), &mut outer, &mut |_, next| {
                    self.try_goals(&open, &next, &mut inner, &mut seen);
                    goes_on = seen.transitions <= most && may_go_on();
                    flow(goes_on)
                });
            }
        }
        seen
    }

    /// Notes `state` for those of the `open` goals of which it is the greatest witness so far. Its successors are
    /// counted only if a goal depends on them.
    fn try_goals(
        &self,
        open: &[usize],
        state: &T::State,
        scratch: &mut T::Scratch,
        seen: &mut Seen<T::State>,
    ) {
        let mut count = None;
        let mut steps = || *count.get_or_insert_with(|| self.system.count(state, scratch));
        for &goal in open {
            if seen.goals[goal].2.as_ref().is_some_and(|greatest| greatest >= state) {
                continue;
            }
            let holds = |steps| self.goals[goal].holds(state, steps) == Some(true);
            let [alive, dead] = [1, 0].map(Expanded::complete).map(holds);
            let needs_steps = alive != dead || self.goals[goal].domain == Domain::Halted;
            let is_witness = if needs_steps { holds(steps()) } else { alive };
            if is_witness {
                seen.goals[goal] = (1, 0, Some(state.clone()));
            }
        }
        seen.transitions += count.map_or(0, |steps| steps.enabled as u64);
    }
}
