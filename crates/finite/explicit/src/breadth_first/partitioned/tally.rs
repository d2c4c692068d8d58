//! The statistics of a set of workers, which can be summed, and serialized as words.

use std::cmp::Reverse;

use itertools::Itertools;
use paramcheck_base::limits::Stop;

use crate::breadth_first::exploration::{GoalFound, Seen};
use crate::system::State;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Tally {
    /// The reason why some worker must stop.
    pub(super) stop: Option<Stop>,
    /// Whether some worker has omitted states.
    pub(super) is_cut: bool,
    pub(super) states: usize,
    pub(super) peak_bytes: usize,
    pub(super) transitions: u64,
    pub(super) dead: u64,
    pub(super) goals: Vec<GoalFound<Vec<u64>>>,
}

impl Tally {
    pub(super) fn new(goals: usize) -> Self {
        Tally { goals: vec![GoalFound { count: 0, undecided: 0, first: None }; goals], ..Tally::default() }
    }

    /// The tally for the statistics of one level.
    pub(super) fn of<S: State>(level: usize, Seen { is_cut, transitions, dead, goals }: Seen<S>) -> Self {
        let goals = goals.into_iter().map(|(count, undecided, greatest)| GoalFound {
            count,
            undecided,
            first: greatest.map(|state| (level, state.words().to_vec())),
        });
        Tally { is_cut, transitions, dead, goals: goals.collect(), ..Tally::default() }
    }

    pub(super) fn add(&mut self, more: Tally) {
        self.stop = self.stop.or(more.stop);
        self.is_cut |= more.is_cut;
        self.states += more.states;
        self.peak_bytes += more.peak_bytes;
        self.transitions += more.transitions;
        self.dead += more.dead;
        for (goal, more) in self.goals.iter_mut().zip(more.goals) {
            goal.count += more.count;
            goal.undecided += more.undecided;
            let both = goal.first.take().into_iter().chain(more.first);
            goal.first = both.max_by_key(|(level, state)| (Reverse(*level), state.clone()));
        }
    }

    pub(super) fn to_words(&self) -> Vec<u64> {
        let mut words = vec![self.stop.map_or(0, Stop::code).into(), self.is_cut.into()];
        words.extend([self.states as u64, self.peak_bytes as u64, self.transitions, self.dead]);
        for goal in &self.goals {
            let (level, state) = goal.first.clone().unwrap_or_default();
            words.extend([goal.count, goal.undecided, level as u64, state.len() as u64]);
            words.extend(state);
        }
        words
    }

    pub(super) fn of_words(words: &[u64]) -> Option<Self> {
        let mut words = words.iter().copied();
        let (stop, is_cut, states, peak_bytes, transitions, dead) = words.next_tuple()?;
        let mut goals = Vec::new();
        while let Some((count, undecided, level, width)) = words.next_tuple() {
            let state = words.by_ref().take(width as usize).collect();
            goals.push(GoalFound { count, undecided, first: (count > 0).then_some((level as usize, state)) });
        }
        let states = states as usize;
        let peak_bytes = peak_bytes as usize;
        Some(Tally {
            stop: Stop::of_code(stop as u8),
            is_cut: is_cut != 0,
            states,
            peak_bytes,
            transitions,
            dead,
            goals,
        })
    }
}
