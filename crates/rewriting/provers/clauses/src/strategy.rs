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
use paramcheck_rewriting_logic::cube::Cube;
use paramcheck_rewriting_logic::theory::Theory;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::signature;
use paramcheck_rewriting_translation::theory::Translation;

use crate::effort::Effort;
use crate::induction::{Diagnosis, Impasse, Inferrer, Survey, Written};
use crate::journal::{AS_WRITTEN, INFERENCE, Journal, SAMPLING};
use crate::samples::Samples;
use crate::search::{Ending, Run, Search};
use crate::tuning::alternation::{ADVANTAGE, GROWTH, HEAD_START, MIN_SLICE, SAMPLING_WORK, SECOND_PASS};
use crate::tuning::as_written::LEAST_SURVEYED;
use crate::tuning::brief_searches::{
    BRIEF_SURVEY_WORK, BROAD_WORK, HISTORY_WORK, PREVIEW_CHECKS, PREVIEW_ENCODING_WORK, SURVEY_WORK,
};
use crate::{Depth, DirectEngine, Obstacle, Options, Outcome, Outcomes, Property};

/// One of the two methods that alternate.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Method {
    Backward,
    Inference,
}

/// The extent of a [survey](Prover::survey).
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Thoroughness {
    /// It takes little longer than a typical proof.
    Brief,
    /// It covers some dozens of invariants and steps.
    Full,
}

/// The result of the work before the first pass.
#[derive(Clone, Copy)]
struct Prepared {
    has_samples: bool,
    /// Whether a survey has left an obligation open.
    has_open_obligation: bool,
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
    survey: Survey,
    journal: Journal,
    prepared: Option<Prepared>,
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
                &options,
            ),
            depth: options.depth,
            inference_factor: options.inference_factor,
            journal: Journal::new(options.skipped),
            survey: Survey::default(),
            prepared: None,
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

    /// Takes the `clauses` as proved, before the first turn. `theory` extends that of the translation by the fields
    /// that they and the properties need. The proofs will list the clauses that they use, but not their support.
    pub fn assume(&mut self, theory: Theory, clauses: &[Cube]) {
        self.search.theory = theory;
        for cube in clauses {
            self.search.assume(cube);
        }
    }

    /// Returns the obligation that has prevented the proof of the property at `position` from the invariants as
    /// they are written.
    pub fn impasse(&self, position: usize) -> Option<&Impasse> {
        self.written.as_ref()?.impasse(position)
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

        // The first pass is never interrupted, even if the caller has looked at its beginning.
        if self.prepared.is_some() && !self.has_begun {
            self.begin()?;
        }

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

    /// Opens the first instances, and tries each needed obligation of the invariants briefly, unless that has been done.
    fn prepare(&mut self) -> Result<Prepared, Stop> {
        if let Some(prepared) = self.prepared {
            return Ok(prepared);
        }
        let Prover { search, endings, journal, .. } = self;
        let mut prepared = Prepared { has_samples: false, has_open_obligation: false };

        journal.begin(search, endings);
        search.relations = relations::tested(search);
        if !journal.skips(SAMPLING) {
            search.effort.allow(SAMPLING_WORK);
            let sampled = relations::sample(search, self.depth);
            prepared.has_samples = search.effort.unless_spent(sampled)? == Some(true);
            journal.record(SAMPLING, true, search, endings);
        }

        if !journal.skips(AS_WRITTEN) {
            let written = self.written.insert(Written::new(search, endings));
            let invariants = search.properties.iter().filter(|property| property.is_invariant()).count();
            let has_obligations = search.properties.iter().any(|property| property.is_obligation);
            if self.depth == Depth::Full && invariants >= LEAST_SURVEYED && !has_obligations {
                prepared.has_open_obligation = !written.check_briefly(search, endings)?;
            }
        }
        Ok(*self.prepared.insert(prepared))
    }

    /// Tries the invariants as they are written.
    fn begin(&mut self) -> Result<(), Stop> {
        let Prepared { has_samples, .. } = self.prepare()?;
        let Prover { search, endings, journal, .. } = self;

        if let Some(written) = &mut self.written {
            self.needs_second_pass = self.depth != Depth::Written;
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
            Depth::Given | Depth::Full => true,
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

    /// Does the beginning of the first turn. If brief attempts do not prove several invariants as they are written, it then
    /// [surveys](Prover::survey) them before any longer attempt, and keeps the counterexamples in [`Outcomes::previews`]. Returns whether
    /// it has. That has no effect on the turns.
    ///
    /// # Errors
    /// A limit of the budget other than work is reached.
    pub fn survey_early(&mut self, budget: &Budget) -> Result<bool, Stop> {
        self.search.effort.begin_turn(budget);
        if self.prepared.is_some() || self.is_exhausted() || !self.prepare()?.has_open_obligation {
            return Ok(false);
        }

        self.survey = self.surveyed(SURVEY_WORK, budget);
        for (preview, cause) in self.previews.iter_mut().zip(&self.survey.causes) {
            *preview = cause.clone().map(Diagnosis::NotInductive);
        }
        Ok(true)
    }

    /// Checks each obligation of the open invariants as they are written, and of `fault`. It keeps the result in
    /// [`Outcomes::survey`], and fills in the missing diagnoses. It has an allowance of its own, and no effect on later turns.
    pub fn survey(&mut self, thoroughness: Thoroughness, budget: &Budget) {
        self.forget_stale_diagnoses();
        let mut wanted = self.search.wanted(&self.endings);
        wanted.retain(|position| !self.search.properties[*position].goal.is_deadlock);

        // Almost any model has an unreachable deadlock that inference excludes, so a deadlock alone is no reason to hurry.
        let is_needed = match thoroughness {
            Thoroughness::Brief => !wanted.is_empty(),
            Thoroughness::Full => !self.search.wanted(&self.endings).is_empty(),
        };
        if !self.has_begun || !is_needed {
            return;
        }

        let work = if thoroughness == Thoroughness::Brief { BRIEF_SURVEY_WORK } else { SURVEY_WORK };
        let survey = self.surveyed(work, budget);
        for position in wanted {
            if self.diagnoses[position].is_none() {
                self.diagnoses[position] = survey.causes[position].clone().map(Diagnosis::NotInductive);
            }
        }

        // An earlier survey may have had more work, or more time.
        let is_whole = survey.is_complete
            || thoroughness == Thoroughness::Full && self.search.effort.budget.check().is_ok();
        if is_whole || self.survey.failing.is_empty() {
            self.survey = survey;
        }
    }

    /// Returns the result of a survey with this much `work`, which is not charged to the turns.
    fn surveyed(&mut self, work: u64, budget: &Budget) -> Survey {
        let effort = std::mem::replace(&mut self.search.effort, Effort::new(budget));
        self.search.effort.allow(work);

        let Prover { search, endings, .. } = &*self;
        let sampled = &self.inferrer.as_ref().map_or(&search.samples, Inferrer::samples).instances;
        let survey = match &self.written {
            Some(written) => written.survey(search, endings, sampled),
            None => Written::new(search, endings).survey(search, endings, sampled),
        };
        self.search.effort = effort;
        survey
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
        search.effort.allow(PREVIEW_ENCODING_WORK);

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
            survey: self.survey.clone(),
            enabled,
            size,
            samples: count,
            refusals,
            attempts: self.journal.records(),
        }
    }
}
