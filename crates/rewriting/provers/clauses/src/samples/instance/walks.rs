//! Random walks, which add the states that they visit to the samples.
//!
//! The seed is fixed. Half of the walks begin at a *novel* sample, which has three values together that no earlier sample had.
//! If a walk reaches an error in an instance that is too large to search for a shortest trace, steps are cut out of the walk.

use paramcheck_base::limits::Stop;
use paramcheck_base::random::Random;
use paramcheck_explicit::system::{Action, Packed};
use paramcheck_rewriting_translation::theory::Translation;

use super::{Parent, SampleId, Sampled, pick};
use crate::cube::{Cube, Elements};
use crate::effort::Effort;
use crate::tuning::caution::LOCAL_WALKS;
use crate::tuning::outliers::OUTLIER_PERCENT;
use crate::tuning::walks::{
    CANDIDATES, FIRST_STARTS, MAX_REPEATS, MIN_FRUITLESS_STEPS, MIN_STEPS_FOR_STARTS, STEPS_PER_START, WALK,
};

/// The states that walks look for.
#[derive(Clone, Copy)]
pub(crate) enum Focus<'a> {
    /// The results of rare actions. Such walks soon fire every action, but miss states that need a common one many times.
    RareActions,
    /// Rare combinations of values, especially near these cubes.
    Outliers(&'a [Cube]),
}

impl Sampled {
    /// Takes one walk of all components.
    pub(crate) fn walk(&mut self, start: SampleId, random: &mut Random, effort: &Effort) {
        self.take_steps(start, Focus::RareActions, random, effort);
    }

    /// Takes several walks from one sample, without a preference for rare actions.
    pub(crate) fn walk_around(&mut self, center: SampleId, random: &mut Random, effort: &Effort) {
        for _ in 0..LOCAL_WALKS {
            self.take_steps(center, Focus::Outliers(&[]), random, effort);
        }
    }

    /// Takes one walk, which prefers new states.
    fn take_steps(&mut self, mut at: SampleId, focus: Focus<'_>, random: &mut Random, effort: &Effort) {
        let abstracted_to = self.sample(at).0.abstracted_to;
        let mut repeats = 0;
        for _ in 0..WALK {
            self.steps += 1;
            let successors = self.options(at, 0, random, effort);

            let familiarity = |(command, state): &(Action, Packed)| {
                let is_known = self.samples.contains_key(&self.after(at, state.clone(), abstracted_to));
                let results = match focus {
                    Focus::RareActions => self.result_count(*command),
                    Focus::Outliers(_) => 0,
                };
                (is_known, results)
            };
            let candidates = (0..CANDIDATES).filter_map(|_| pick(&successors, random));
            let Some((command, state)) = candidates.min_by_key(familiarity) else { break };

            let before = self.samples.len();
            at = self.add(
                self.after(at, state, abstracted_to),
                Parent { from: Some((at, command)), forced: None },
            );
            repeats = if self.samples.len() > before { 0 } else { repeats + 1 };
            if repeats == MAX_REPEATS {
                break;
            }
        }
    }

    /// Returns the number of reachable samples that the action of `command` has led to.
    fn result_count(&self, command: Action) -> usize {
        self.results.get(&self.action(command)).map_or(0, Vec::len)
    }

    /// Walks for about `steps` steps. It stops early if the walks find nothing new for a long time.
    pub(crate) fn explore(
        &mut self,
        translation: &Translation<'_>,
        steps: usize,
        focus: Focus<'_>,
        random: &mut Random,
        effort: &Effort,
    ) -> Result<(), Stop> {
        let end = self.steps + steps;
        let mut last_success = self.steps;
        let needs_starts = self.steps == 0 || steps >= MIN_STEPS_FOR_STARTS;
        let mut draws = if needs_starts { FIRST_STARTS + steps / STEPS_PER_START } else { 0 };
        while self.steps < end && self.steps - last_success < MIN_FRUITLESS_STEPS + self.samples.len() / 2 {
            effort.spend(0)?;
            let before = self.samples.len();
            if draws > 0 {
                let images = vec![Elements::new(); draws];
                self.construct(translation, &Cube::default(), &images, true, &|_, _| false, random, effort)?;
                self.has_many_starts = self.samples.len() > before;
            }

            let start = match focus {
                Focus::Outliers(cubes) if random.below(100) < OUTLIER_PERCENT => {
                    self.outlier(&translation.theory, cubes, random, effort)
                }
                Focus::Outliers(_) | Focus::RareActions => self.novel_or_rare(random),
            };
            let Some(start) = start else { break };
            self.take_steps(start, focus, random, effort);

            let has_found = self.samples.len() > before;
            if has_found {
                last_success = self.steps;
            }

            // A walk that finds nothing suggests that initial states are missing, unless it has begun at an outlier.
            let needs_start = !has_found && self.has_many_starts && matches!(focus, Focus::RareActions);
            draws = usize::from(needs_start);
        }
        Ok(())
    }

    /// Returns a novel sample from which no walk has begun, or a result of a random action.
    fn novel_or_rare(&mut self, random: &mut Random) -> Option<SampleId> {
        let action = random.below(self.results.len() as u64) as usize;
        let novel = random.below(2 * self.novel.len() as u64) as usize;
        if novel < self.novel.len() {
            return Some(self.novel.swap_remove(novel));
        }

        let (_, results) = self.results.get_index(action)?;
        pick(results, random)
    }
}
