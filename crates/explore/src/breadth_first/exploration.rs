//! The result of a breadth-first search, and the bookkeeping that is the same on one machine and on a cluster.

use std::ops::ControlFlow;

use paramcheck_text::limits::Stop;

use super::visited::Visited;
use crate::system::{Action, Expanded, Goal, Role, State};

/// Why a search ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// Every reachable state was seen.
    Exhausted,
    /// Every required goal was reached.
    Reached,
    /// A required goal could not be decided in some state, and was not reached by then.
    Undecided,
    /// There are more reachable states than allowed, or one has more successors.
    StateLimit,
    /// There is a system too large to be made: the end of a sweep over several, never of the search of one.
    TooLarge,
    /// The budget ended, or the memory.
    Stopped(Stop),
}

/// What was found about a goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GoalFound<S> {
    /// In how many of the states seen it holds.
    pub count: u64,
    /// In how many it could not be decided.
    pub undecided: u64,
    /// The greatest state of the first level in which it holds in one, and that level.
    pub first: Option<(usize, S)>,
}

/// What a search found.
#[derive(Clone, Debug)]
pub struct Exploration<S> {
    /// Why it ended.
    pub end: End,
    /// How often an action is enabled in a state, over all states whose successors were made.
    pub transitions: u64,
    /// How many of these have none.
    pub dead: u64,
    /// How many levels have a state: the distance of the last is one less.
    pub levels: usize,
    /// The goals, in the order of the call.
    pub goals: Vec<GoalFound<S>>,
    /// Whether the steps of some state were incomplete.
    pub(super) is_cut: bool,
    /// The states, where one process explored.
    pub(super) visited: Visited<S>,
    /// What this process has, where several did.
    pub(super) share: Option<Share<S>>,
    /// The most bytes that states, tables and what was on its way there used.
    pub peak_bytes: usize,
}

/// A state of a trace, and the action that leads there (none for the first).
pub type Step<S> = (Option<Action>, S);

/// What a search by several processes leaves in one of them.
#[derive(Clone, Debug)]
pub(super) struct Share<S> {
    /// The states of its workers.
    pub(super) partitions: Vec<Visited<S>>,
    /// How many all processes found.
    pub(super) states: usize,
    /// Per goal.
    pub(super) traces: Vec<Option<Vec<Step<S>>>>,
}

/// How many actions may be enabled, for each state found, in all states that are only evaluated, because no more
/// may be found; and in how many at least. A few states may have very many successors.
const MAX_JUDGED: u64 = 16;
const MIN_JUDGED: u64 = 1 << 20;
/// How much work lies between two checks of the budget.
pub(super) const WORK_PER_CHECK: usize = 1 << 12;
/// How many words of successors of one state are kept between two looks at the budget: some milliseconds.
pub(super) const WORDS_PER_CHECK: usize = 1 << 17;

/// How many actions may be enabled in the states that are only evaluated, after so much work.
pub(super) fn far_more(work: u64) -> u64 {
    work.saturating_mul(MAX_JUDGED).max(MIN_JUDGED)
}

/// Whether there are required goals, and all of them are reached.
pub(super) fn are_reached<S, R>(goals: &[Goal<'_, S>], found: &[GoalFound<R>]) -> bool {
    let mut required = goals.iter().zip(found).filter(|(goal, _)| goal.role == Role::Required).peekable();
    required.peek().is_some() && required.all(|(_, found)| found.first.is_some())
}

/// Whether a required goal is not reached, and could not be decided in some state.
pub(super) fn is_undecided<S, R>(goals: &[Goal<'_, S>], found: &[GoalFound<R>]) -> bool {
    let mut all = goals.iter().zip(found);
    all.any(|(goal, found)| goal.role == Role::Required && found.first.is_none() && found.undecided > 0)
}

/// Continues if `goes_on`.
#[inline]
pub(super) fn flow(goes_on: bool) -> ControlFlow<()> {
    if goes_on { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
}

/// What was seen in some states.
pub(super) struct Seen<S> {
    pub(super) is_cut: bool,
    pub(super) transitions: u64,
    pub(super) dead: u64,
    /// Per goal: how often it holds, how often it was not decided, the greatest state where it holds.
    pub(super) goals: Vec<(u64, u64, Option<S>)>,
}

impl<S: State> Seen<S> {
    pub(super) fn new(goals: usize) -> Self {
        let goals = (0..goals).map(|_| (0, 0, None)).collect();
        Seen { is_cut: false, transitions: 0, dead: 0, goals }
    }

    /// Evaluates the goals in a state with these steps. A call would cost a tenth of the time of a search in a net.
    #[inline(always)]
    pub(super) fn look(&mut self, goals: &[Goal<'_, S>], state: &S, expanded: Expanded) {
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
    /// Adds what was seen in some states of a level.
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

    /// How many states were found. Where the search ended at its goals, those beyond the last goal's level do not
    /// count: which of them were found is chance.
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

    /// The states that this process keeps: all, unless it explored with others.
    pub fn own_states(&self) -> impl Iterator<Item = &S> {
        let partitions =
            self.share.as_ref().map_or(std::slice::from_ref(&self.visited), |share| &share.partitions);
        partitions.iter().flat_map(Visited::iter)
    }
}
