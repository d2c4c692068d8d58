//! Divides the work between the methods. All limits count work, never time.
//!
//! The invariants are first tried as they are written. Then the backward search ([`backward`]) and inference
//! ([`Inferrer`]) alternate, in slices of growing length. Each goes on where it has paused, and inference may assume the
//! clauses that the backward search has proved. They get equal work, except while the former
//! [is promising](Backward::is_promising).

mod backward;
mod relations;
#[cfg(test)]
mod tests;

use backward::Backward;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::signature;
use paramcheck_rewriting_translation::theory::Translation;

use crate::effort::Effort;
use crate::induction::{Counterexample, Diagnosis, Inferrer, Written};
use crate::journal::{AS_WRITTEN, INFERENCE, Journal, SAMPLING};
use crate::samples::Samples;
use crate::search::{Ending, Run, Search};
use crate::tuning::alternation::{ADVANTAGE, GROWTH, HEAD_START, MIN_SLICE, SAMPLING_WORK, SECOND_PASS};
use crate::tuning::brief_searches::{
    BROAD_WORK, EARLY_DIAGNOSIS_WORK, HISTORY_WORK, LISTING_PARTS, LISTING_WORK, PREVIEW_CHECKS,
};
use crate::{Depth, DirectEngine, Obstacle, Options, Outcome, Outcomes, Property};

/// One of the two methods that alternate.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Method {
    Backward,
    Inference,
}

/// A search for proofs of some properties for all instances. Each property serves as a lemma for the others.
pub struct Prover<'a> {
    search: Search<'a>,
    depth: Depth,
    /// See [`Options::inference_factor`].
    inference_factor: u64,
    /// The result of each property so far. A failure is the first one, which is the most informative.
    endings: Vec<Option<Ending>>,
    diagnoses: Vec<Option<Diagnosis>>,
    previews: Vec<Option<Diagnosis>>,
    journal: Journal,
    has_begun: bool,
    /// The state of the proofs as written, once they have begun.
    written: Option<Written>,
    needs_second_pass: bool,
    backward: Backward,
    /// The state of inference, once it has begun.
    inferrer: Option<Inferrer<'a>>,
    /// The method whose slice it is.
    current: Method,
    backward_work: u64,
    inference_work: u64,
    /// The work that inference gets in return for `backward_work`.
    owed: u64,
}

impl<'a> Prover<'a> {
    /// Creates a prover for some properties, each with its name in the log. It does no work yet.
    pub fn new(
        translation: &'a Translation<'a>,
        properties: Vec<(&'a str, Property<'a>)>,
        direct_engine: Box<dyn DirectEngine + 'a>,
        options: Options,
    ) -> Self {
        let conditions = properties.iter().filter_map(|(_, property)| match property.source {
            SafetyGoal::Condition(error) => Some(error),
            SafetyGoal::Fault => None,
        });
        let samples = Samples::new(translation, signature(translation.protocol, conditions), options.seed);
        Prover {
            endings: vec![None; properties.len()],
            diagnoses: vec![None; properties.len()],
            previews: vec![None; properties.len()],
            search: Search::new(
                samples,
                properties,
                direct_engine,
                Effort::up_to(options.max_work),
                options.movers,
            ),
            depth: options.depth,
            inference_factor: options.inference_factor,
            journal: Journal::new(options.skipped),
            has_begun: false,
            written: None,
            needs_second_pass: false,
            backward: Backward::default(),
            inferrer: None,
            current: Method::Backward,
            backward_work: 0,
            inference_work: 0,
            owed: 0,
        }
    }

    /// Makes the property at `position` wanted, before the first turn.
    pub fn want(&mut self, position: usize) {
        assert!(!self.has_begun, "an attempt that has ended is not repeated");
        self.search.properties[position].is_wanted = true;
    }

    /// Notes that the property at `position` is no longer wanted. If it `holds`, it can still serve as a lemma, though
    /// never without a proof by this prover.
    pub fn withdraw(&mut self, position: usize, holds: bool) {
        self.search.properties[position].is_wanted = false;
        if !holds && Ending::is_open(self.endings[position].as_ref()) {
            self.endings[position] = Some(Ending::Violated(None));
        }
    }

    /// Whether more work would change nothing: all wanted properties are decided, or all attempts have ended.
    pub fn is_exhausted(&self) -> bool {
        let can_go_on = !self.has_begun || self.needs_second_pass || self.can_search();
        !can_go_on || self.search.effort.is_at_ceiling() || self.search.wanted(&self.endings).is_empty()
    }

    /// Goes on until the prover [is exhausted](Self::is_exhausted). At [`Depth::Full`], that may never happen.
    ///
    /// # Errors
    /// The budget has ended the turn. Its work limit may be exceeded by the work on one obligation, or by the attempt
    /// at the invariants as written. The next turn pays for that.
    pub fn advance(&mut self, budget: &Budget) -> Result<(), Stop> {
        self.search.effort.begin_turn(budget);
        loop {
            let paid = self.search.effort.pay();
            if self.is_exhausted() {
                return Ok(());
            }
            paid?;

            if !self.has_begun {
                self.begin()?;
            } else if self.is_second_pass_due() {
                self.second_pass()?;
            } else if self.search.effort.is_pause_due() || !self.can_run(self.current) {
                self.plan_slice();
            } else {
                self.run_slice()?;
            }
        }
    }

    /// Opens the first instances, and tries the invariants as they are written.
    fn begin(&mut self) -> Result<(), Stop> {
        let Prover { search, endings, journal, .. } = self;

        journal.begin(search, endings);
        search.relations = relations::tested(search);
        let mut has_samples = false;
        if !journal.skips(SAMPLING) {
            search.effort.allow(SAMPLING_WORK);
            let sampled = relations::sample(search, self.depth);
            has_samples = search.effort.unless_spent(sampled)? == Some(true);
            journal.record(SAMPLING, true, search, endings);
        }

        if !journal.skips(AS_WRITTEN) {
            self.needs_second_pass = self.depth != Depth::Written;
            let written = self.written.insert(Written::new(search, endings));
            written.prove(search, endings, self.depth, !self.needs_second_pass)?;
            search.effort.is_on_credit = self.depth == Depth::Full && written.may_be_inductive();
            journal.record(AS_WRITTEN, true, search, endings);
        }

        if has_samples {
            self.backward = Backward::new(&search.theory, self.depth);
        }
        self.has_begun = true;
        Ok(())
    }

    /// Proves what follows from the invariants as written and the clauses so far, even if some invariants fail.
    fn second_pass(&mut self) -> Result<(), Stop> {
        let Prover { search, endings, journal, written: Some(written), .. } = self else {
            unreachable!("there has been a first pass")
        };
        journal.begin(search, endings);
        written.prove(search, endings, self.depth, true)?;
        journal.record(AS_WRITTEN, true, search, endings);
        search.effort.is_on_credit = false;
        self.needs_second_pass = false;
        Ok(())
    }

    /// Invariants that may be inductive wait only for the head start of the backward search, within the same turn.
    fn is_second_pass_due(&self) -> bool {
        let due = if self.search.effort.is_on_credit { HEAD_START } else { SECOND_PASS };
        self.needs_second_pass && (self.backward_work + self.inference_work >= due || !self.can_search())
    }

    fn can_search(&self) -> bool {
        self.can_run(Method::Backward) || self.can_run(Method::Inference)
    }

    fn can_run(&self, method: Method) -> bool {
        if method == Method::Backward {
            return !self.backward.is_finished();
        }
        let protocol = self.search.samples.translation.protocol;
        let has_work = match self.depth {
            Depth::Written => false,
            Depth::Broad if protocol.histories.is_empty() && protocol.hinted_sets.is_empty() => {
                self.inference_work < self.inference_factor * BROAD_WORK
            }
            Depth::Broad => self.inference_work < HISTORY_WORK.max(self.inference_factor * BROAD_WORK),
            Depth::Full => true,
        };
        let is_finished = self.inferrer.as_ref().is_some_and(|inferrer| inferrer.is_finished(&self.endings));
        has_work && !is_finished && !self.journal.skips(INFERENCE)
    }

    /// Gives the next slice to the method that is behind its share.
    fn plan_slice(&mut self) {
        let share = self.owed.saturating_sub(HEAD_START);
        let is_behind = self.inference_work + MIN_SLICE <= share || !self.can_run(Method::Backward);

        let work = if is_behind && self.can_run(Method::Inference) {
            self.current = Method::Inference;
            self.inference_work
        } else {
            self.current = Method::Backward;
            self.backward_work
        };
        self.search.effort.pause_after(MIN_SLICE.max(work / GROWTH));
    }

    /// Runs the current method until it pauses, or ends an attempt.
    fn run_slice(&mut self) -> Result<(), Stop> {
        let Prover { search, endings, journal, .. } = self;
        let before = search.effort.spent();
        journal.begin(search, endings);

        match self.current {
            Method::Backward => {
                self.backward.resume(search, endings, journal)?;
                let work = search.effort.spent() - before;
                self.backward_work += work;
                self.owed += if self.backward.is_promising() { work / ADVANTAGE } else { work };
            }
            Method::Inference => {
                let inferrer = self.inferrer.get_or_insert_with(|| Inferrer::new(search, endings));
                inferrer.resume(search, endings, journal)?;
                self.inference_work += search.effort.spent() - before;
            }
        }
        Ok(())
    }

    /// Looks briefly for counterexamples to the induction of the invariants as written, so that the user need not wait for
    /// [`Prover::diagnose`]. It works on copies, so it has no effect on later turns.
    ///
    /// # Errors
    /// A limit of the budget other than work is reached.
    pub fn diagnose_as_written(&mut self, budget: &Budget) -> Result<(), Stop> {
        self.forget_stale_diagnoses();
        let Prover { search, endings, diagnoses, .. } = self;
        if !self.has_begun || search.wanted(endings).iter().all(|position| diagnoses[*position].is_some()) {
            return Ok(());
        }

        let effort = std::mem::replace(&mut search.effort, Effort::new(budget));
        search.effort.allow(EARLY_DIAGNOSIS_WORK);
        let samples = self.inferrer.as_ref().map_or(&search.samples, Inferrer::samples).clone();
        let ended =
            Inferrer::with_samples(samples, search, endings).diagnose_as_written(search, endings, diagnoses);
        search.effort = effort;
        search.effort.unless_spent(ended).map(drop)
    }

    /// Returns counterexamples to induction for the steps that do not preserve an open invariant as it is written, or that
    /// may have a fault. The search is brief, so it may miss some. It works on copies, so it has no effect on later turns.
    pub fn failing_steps(&mut self, budget: &Budget) -> Vec<Counterexample> {
        let Prover { search, endings, .. } = self;
        let [least, most] = LISTING_WORK;
        let effort = std::mem::replace(&mut search.effort, Effort::new(budget));
        search.effort.allow((effort.spent() / LISTING_PARTS).clamp(least, most));

        // A limit only shortens the list.
        let mut found = Vec::new();
        let samples = self.inferrer.as_ref().map_or(&search.samples, Inferrer::samples).clone();
        let _ =
            Inferrer::with_samples(samples, search, endings).find_failing_steps(search, endings, &mut found);
        search.effort = effort;
        found
    }

    /// Looks for the diagnoses that [`Prover::diagnose`] would give now, and keeps them in [`Outcomes::previews`]. It works on
    /// copies, so it has no effect on later turns.
    pub fn preview(&mut self, budget: &Budget) {
        let Prover { search, endings, .. } = self;
        if !self.has_begun || search.wanted(endings).is_empty() {
            return;
        }

        // A diagnosis may add fields to the theory, and record instances that are too large.
        let theory = search.theory.clone();
        let refusals = search.samples.refusals.borrow().clone();
        let effort = std::mem::replace(&mut search.effort, Effort::up_to(Some(PREVIEW_CHECKS)));
        search.effort.begin_turn(budget);
        search.effort.allow(LISTING_WORK[1]);

        let copy = match &self.inferrer {
            Some(inferrer) => inferrer.copy(search, endings),
            None => Inferrer::new(search, endings),
        };
        let found = copy.preview(search, &mut endings.clone()).unwrap_or_default();
        for (known, found) in self.previews.iter_mut().zip(found) {
            let is_untested =
                matches!(found, Some(Diagnosis::NoSmallDeadlock)) && search.effort.is_at_ceiling();
            if found.is_some() && !is_untested {
                *known = found;
            }
        }

        search.theory = theory;
        search.samples.refusals.replace(refusals);
        search.effort = effort;
    }

    /// Removes the counterexamples to induction whose property has been decided since.
    fn forget_stale_diagnoses(&mut self) {
        for diagnosis in self.diagnoses.iter_mut().chain(&mut self.previews) {
            diagnosis.take_if(|diagnosis| match diagnosis {
                Diagnosis::NotInductive(found) => !Ending::is_open(self.endings[found.property].as_ref()),
                Diagnosis::GaveUp(_) | Diagnosis::NoSmallDeadlock => false,
            });
        }
    }

    /// Looks for a counterexample to induction for each open property that is wanted. This has a small allowance of its
    /// own, and ignores the work limit of `budget`.
    ///
    /// # Errors
    /// Another limit of the budget is reached.
    pub fn diagnose(&mut self, budget: &Budget) -> Result<(), Stop> {
        self.search.effort.begin_turn(budget);
        if !self.has_begun {
            self.begin()?;
        }
        if self.needs_second_pass {
            self.second_pass()?;
        }

        self.forget_stale_diagnoses();
        let Prover { search, endings, .. } = self;
        if !search.wanted(endings).is_empty() {
            let inferrer = self.inferrer.get_or_insert_with(|| Inferrer::new(search, endings));
            for (known, found) in self.diagnoses.iter_mut().zip(inferrer.diagnose(search, endings)?) {
                *known = found.or(known.take());
            }
        }
        for (position, diagnosis) in
            self.diagnoses.iter_mut().enumerate().filter(|(_, found)| found.is_none())
        {
            let impasse = self.written.as_ref().and_then(|written| written.impasse(position));
            *diagnosis = impasse.cloned().map(Diagnosis::GaveUp);
        }
        self.previews.fill(None);
        Ok(())
    }

    /// Returns the results so far.
    pub fn outcomes(&self) -> Outcomes {
        let mut outcomes = Vec::new();
        for (ending, diagnosis) in self.endings.iter().zip(&self.diagnoses) {
            outcomes.push(match ending.clone() {
                Some(Ending::Proved(proof)) => Outcome::Proved(proof),
                Some(Ending::Violated(Some(Run { tree, states }))) => Outcome::Violated { tree, run: states },
                Some(Ending::Failed(obstacle)) => Outcome::Unknown(obstacle, diagnosis.clone()),
                Some(Ending::Violated(None)) | None => Outcome::Unknown(Obstacle::Effort, diagnosis.clone()),
            });
        }

        // Each method has samples of its own, and they overlap.
        let mut enabled = Vec::new();
        let mut size = 0;
        let mut count = 0;
        for samples in self.inferrer.iter().map(Inferrer::samples).chain([&self.search.samples]) {
            enabled.extend(samples.instances.iter().flat_map(|instance| instance.enabled_actions()));
            size = size.max(samples.user_size());
            count = count.max(samples.instances.iter().map(|instance| instance.count()).sum());
        }

        let theory = self.search.theory.clone();
        let refusals = self.search.samples.refusals.borrow().clone();
        Outcomes {
            theory,
            outcomes,
            previews: self.previews.clone(),
            enabled,
            size,
            samples: count,
            refusals,
            attempts: self.journal.records(),
        }
    }
}
