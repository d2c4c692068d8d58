//! Replaces a long counterexample by one with a few *phases*, each of which repeats one step.
//!
//! A random run that waits for a timeout of 5,000 mixes its ticks with 30,000 other steps. Dropping those one by one takes too
//! long, and a run that empties a buffer in two ways cannot do without either. But the run shows which steps matter. So this
//! module searches breadth first over phases of these steps. A phase ends as soon as another step becomes enabled or
//! disabled, or the property is violated. It finds `raise`, `tick` 5,000 times, `silence`.

use std::collections::VecDeque;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_protocol::instance::State;
use rustc_hash::FxHashSet;

use crate::random::detector::Detector;
use crate::random::trail::{Move, Trail};
use crate::random::walker::Walker;

/// The length of a run beyond which phases are tried.
const MANY_STEPS: usize = 100;

/// The greatest number of different steps in such a run.
const MAX_MOVES: usize = 16;

/// The greatest number of phases.
const MAX_PHASES: usize = 6;

/// The number of steps that the search may take: this many for each of the run, and a minimum.
const STEPS_PER_STEP: usize = 8;
const MIN_STEPS: usize = 20_000;

/// The facts about a state whose change ends a phase.
#[derive(PartialEq)]
struct Situation {
    is_violated: bool,
    /// Whether each step is enabled.
    enabled: Vec<bool>,
}

/// Returns a run of a few phases that violates a safety property, and is shorter than `trail`.
pub(super) fn in_phases(
    walker: Walker<'_>,
    detector: &Detector<'_>,
    trail: &Trail,
) -> Result<Option<Trail>, Stop> {
    if trail.len() <= MANY_STEPS || !matches!(detector, Detector::Safety { .. }) {
        return Ok(None);
    }
    let different = trail.moves().iter().unique_by(|taken| (taken.origin, &taken.arguments));
    let moves = different.take(MAX_MOVES + 1).collect_vec();
    if moves.len() > MAX_MOVES {
        return Ok(None);
    }

    // A phase may go on forever without a change, so the short runs come first.
    let steps_left = MIN_STEPS + STEPS_PER_STEP * trail.len();
    let mut search = Search { walker, detector, moves, steps_left, max_length: MANY_STEPS };
    while search.steps_left > 0 && search.max_length + 1 < trail.len() {
        search.max_length = (4 * search.max_length).min(trail.len() - 1);
        if let Some(found) = search.run(trail.initial())? {
            return Ok(Some(found));
        }
    }
    Ok(None)
}

struct Search<'a, 'w> {
    walker: Walker<'w>,
    detector: &'a Detector<'a>,
    moves: Vec<&'a Move>,
    steps_left: usize,
    /// The greatest length of a run.
    max_length: usize,
}

/// A run, by its phases. Copying all steps for each run would take quadratic time.
struct Plan {
    /// The position of each repeated step, with the number of its repetitions.
    phases: Vec<(usize, usize)>,
    last: State,
}

impl Search<'_, '_> {
    /// Returns a violating run from `start` with the fewest phases.
    fn run(&mut self, start: &State) -> Result<Option<Trail>, Stop> {
        let mut seen = FxHashSet::from_iter([start.clone()]);
        let mut open = VecDeque::from([Plan { phases: Vec::new(), last: start.clone() }]);
        while self.steps_left > 0
            && let Some(plan) = open.pop_front()
        {
            let room = self.max_length - plan.phases.iter().map(|(_, count)| count).sum::<usize>();
            let before = self.situation(&Trail::new(plan.last.clone()))?;
            for position in before.enabled.iter().positions(|is_enabled| *is_enabled) {
                let Some(phase) = self.phase(&plan.last, self.moves[position], room, &before)? else {
                    continue;
                };
                let phases = [&plan.phases[..], &[(position, phase.len())]].concat();
                if self.situation(&phase)?.is_violated {
                    return self.taken(start, &phases);
                } else if phases.len() < MAX_PHASES && seen.insert(phase.last().clone()) {
                    open.push_back(Plan { phases, last: phase.last().clone() });
                }
            }
        }
        Ok(None)
    }

    /// Returns the run of some `phases`, if it is a counterexample.
    fn taken(&mut self, start: &State, phases: &[(usize, usize)]) -> Result<Option<Trail>, Stop> {
        let mut run = Trail::new(start.clone());
        for &(position, count) in phases {
            for _ in 0..count {
                self.walker.repeat(self.moves[position], &mut run)?;
            }
        }
        Ok(self.situation(&run)?.is_violated.then_some(run))
    }

    /// Returns the phase of one step from `start`, unless the situation stays as `before` for all steps that have `room`.
    fn phase(
        &mut self,
        start: &State,
        step: &Move,
        room: usize,
        before: &Situation,
    ) -> Result<Option<Trail>, Stop> {
        // Telling the situation takes as long as several steps, so the stride doubles, and a bisection finds the first change.
        let mut run = Trail::new(start.clone());
        let mut unchanged = 0;
        loop {
            let wanted = (2 * run.len() + 1).min(room);
            while run.len() < wanted && self.steps_left > 0 && self.walker.repeat(step, &mut run)? {
                self.steps_left -= 1;
            }
            if run.len() == unchanged || run.last() == start {
                return Ok(None);
            } else if self.situation(&run)? != *before {
                break;
            }
            unchanged = run.len();
        }

        while unchanged + 1 < run.len() {
            let middle = run.prefix(unchanged.midpoint(run.len()));
            if self.situation(&middle)? == *before {
                unchanged = middle.len();
            } else {
                run = middle;
            }
        }
        Ok(Some(run))
    }

    fn situation(&mut self, trail: &Trail) -> Result<Situation, Stop> {
        self.steps_left = self.steps_left.saturating_sub(self.moves.len());
        let mut enabled = Vec::new();
        for step in &self.moves {
            enabled.push(self.walker.repeat(step, &mut Trail::new(trail.last().clone()))?);
        }
        let is_violated = self.detector.examine(&mut self.walker, trail, None)?.is_some();
        Ok(Situation { is_violated, enabled })
    }
}
