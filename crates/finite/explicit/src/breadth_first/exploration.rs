//! The result of a breadth-first search, and the bookkeeping that is the same on one machine and on a cluster.

use std::ops::ControlFlow;

use paramcheck_base::limits::Stop;

use super::visited::Visited;
use crate::system::{Action, Expanded, Role, State, StateGoal};

/// The reason why a search ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// Every reachable state was seen.
    Exhausted,
    /// Every required goal was reached.
    Reached,
    /// Each required goal was reached, or else could not be decided in some state. Not all were reached.
    Undecided,
    /// The number of reachable states, or of successors of one state, exceeds its limit.
    StateLimit,
    /// A system is too large to build. Only a sweep over several systems ends this way.
    TooLarge,
    /// The budget or the memory is exhausted.
    Stopped(Stop),
}

/// The result for one goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GoalFound<S> {
    /// The number of evaluated states in which the goal holds.
    pub count: u64,
    /// The number of states in which it could not be decided.
    pub undecided: u64,
    /// The first level with a goal state, and the greatest such state.
    pub first: Option<(usize, S)>,
}

/// The result of a search.
#[derive(Clone, Debug)]
pub struct Exploration<S> {
    /// The reason why the search ended.
    pub end: End,
    /// The number of enabled steps, summed over all expanded states.
    pub transitions: u64,
    /// The number of expanded states without an enabled step.
    pub dead: u64,
    /// The number of nonempty levels: the greatest distance plus 1.
    pub levels: usize,
    /// The goals, in the order of the call.
    pub goals: Vec<GoalFound<S>>,
    /// Whether the steps of some state were incomplete.
    pub(super) is_cut: bool,
    /// The states of a single-process search.
    pub(super) visited: Visited<S>,
    /// This process's part of a distributed search.
    pub(super) share: Option<Share<S>>,
    /// The peak memory of states, tables and pending successors, in bytes.
    pub peak_bytes: usize,
}

/// A state of a trace, and the action that leads there (none for the first).
pub type Step<S> = (Option<Action>, S);

/// One process's part of the result of a distributed search.
#[derive(Clone, Debug)]
pub(super) struct Share<S> {
    /// The states of its workers.
    pub(super) partitions: Vec<Visited<S>>,
    /// The number of states found by all processes.
    pub(super) states: usize,
    /// The trace to each goal.
    pub(super) traces: Vec<Option<Vec<Step<S>>>>,
}

/// The allowance of enabled steps for evaluating the remaining states once the state limit is reached: a
/// factor per state found, and a minimum. A few states may have very many successors.
const EVALUATION_FACTOR: u64 = 16;
const MIN_EVALUATION: u64 = 1 << 20;
/// The work between two budget checks.
pub(crate) const WORK_PER_CHECK: usize = 1 << 9;
/// The number of words of one state's successors between two budget checks: a few milliseconds.
pub(super) const WORDS_PER_CHECK: usize = 1 << 17;

/// The number of enabled steps allowed in the final evaluation, after a search that took `work`.
pub(super) fn evaluation_allowance(work: u64) -> u64 {
    work.saturating_mul(EVALUATION_FACTOR).max(MIN_EVALUATION)
}

/// Whether there are required goals, and all of them are reached.
pub(crate) fn are_reached<S, R>(goals: &[StateGoal<'_, S>], found: &[GoalFound<R>]) -> bool {
    let mut required = goals.iter().zip(found).filter(|(goal, _)| goal.role == Role::Required).peekable();
    required.peek().is_some() && required.all(|(_, found)| found.first.is_some())
}

/// Whether some required goals are not reached, and each of them could not be decided in some state.
pub(crate) fn is_undecided<S, R>(goals: &[StateGoal<'_, S>], found: &[GoalFound<R>]) -> bool {
    let all = goals.iter().zip(found);
    let mut open =
        all.filter(|(goal, found)| goal.role == Role::Required && found.first.is_none()).peekable();
    open.peek().is_some() && open.all(|(_, found)| found.undecided > 0)
}

/// Continues if `goes_on`.
#[inline]
pub(super) fn flow(goes_on: bool) -> ControlFlow<()> {
    if goes_on { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
}

/// Statistics on a set of evaluated states.
pub(super) struct Seen<S> {
    pub(super) is_cut: bool,
    pub(super) transitions: u64,
    pub(super) dead: u64,
    /// For each goal: the number of states in which it holds, the number in which it is undecided, and the
    /// greatest goal state.
    pub(super) goals: Vec<(u64, u64, Option<S>)>,
}

impl<S: State> Seen<S> {
    pub(super) fn new(goals: usize) -> Self {
        let goals = (0..goals).map(|_| (0, 0, None)).collect();
        Seen { is_cut: false, transitions: 0, dead: 0, goals }
    }

    /// Evaluates the goals in `state`. Always inlined, because a call would add a tenth to the time of a
    /// search in a net.
    #[inline(always)]
    pub(super) fn look(&mut self, goals: &[StateGoal<'_, S>], state: &S, expanded: Expanded) {
        self.transitions += expanded.enabled as u64;
        self.dead += u64::from(expanded.is_dead());
        self.is_cut |= expanded.is_cut();
        for (goal, (holds, undecided, greatest)) in goals.iter().zip(&mut self.goals) {
            match goal.holds(state, expanded) {
                Some(false) => {}
                Some(true) => {
                    *holds += 1;
                    if greatest.as_ref().is_none_or(|greatest| state > greatest) {
                        *greatest = Some(state.clone());
                    }
                }
                None => *undecided += 1,
            }
        }
    }
}

impl<S: State> Exploration<S> {
    /// Adds the statistics of some states of `level`.
    pub(super) fn add(&mut self, level: usize, seen: Seen<S>) {
        self.transitions += seen.transitions;
        self.dead += seen.dead;
        self.is_cut |= seen.is_cut;
        for (goal, (count, undecided, greatest)) in self.goals.iter_mut().zip(seen.goals) {
            goal.count += count;
            goal.undecided += undecided;
            let Some(greatest) = greatest else { continue };
            match &mut goal.first {
                Some((first, state)) if *first == level => {
                    if greatest > *state {
                        *state = greatest;
                    }
                }
                Some(_) => {}
                None => goal.first = Some((level, greatest)),
            }
        }
    }

    /// The number of states found. If the search ended at its goals, states beyond the last goal's level are
    /// not counted, because it is arbitrary which of them were found.
    pub fn states(&self) -> usize {
        match (&self.share, self.end) {
            (Some(share), _) => share.states,
            (None, End::Reached) => (0..self.levels).map(|level| self.visited.level_len(level)).sum(),
            (None, _) => self.visited.len(),
        }
    }

    /// The distance of the last level that was evaluated.
    pub fn depth(&self) -> usize {
        self.levels.saturating_sub(1)
    }

    /// The states that this process stores: all of them, unless the search was distributed.
    pub fn own_states(&self) -> impl Iterator<Item = &S> {
        let partitions =
            self.share.as_ref().map_or(std::slice::from_ref(&self.visited), |share| &share.partitions);
        partitions.iter().flat_map(Visited::iter)
    }
}
