//! Divides the work between the methods. All limits count work, never time.
//!
//! The invariants are first tried as they are written ([`Written`]). Then the backward search ([`backward`]) and inference
//! ([`Inferrer`]) alternate, in slices of growing length. Each goes on where it has paused, and inference may assume the
//! clauses that the backward search has proved. They get equal work, except while the former
//! [is promising](Backward::is_promising). Later, the second pass at the invariants comes first, as long as its failures
//! have taken no more work than those two.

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
use crate::induction::{Diagnosis, Impasse, Inferrer, Pass, Written};
use crate::journal::{AS_WRITTEN, INFERENCE, Journal, SAMPLING};
use crate::samples::Samples;
use crate::search::{Ending, Run, Search};
use crate::tuning::alternation::{ADVANTAGE, GROWTH, HEAD_START, MIN_SLICE, SAMPLING_WORK, SECOND_PASS};
use crate::tuning::as_written::{FILLING_RATIO, FILLING_WORK};
use crate::tuning::brief_searches::{BROAD_WORK, HISTORY_WORK, PREVIEW_CHECKS, PREVIEW_ENCODING_WORK};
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
    options: Options,
    /// The result of each property so far. A failure is the first one, which is the most informative.
    endings: Vec<Option<Ending>>,
    diagnoses: Vec<Option<Diagnosis>>,
    previews: Vec<Option<Diagnosis>>,
    journal: Journal,
    has_begun: bool,
    /// The state of the proofs as written, once they have begun.
    written: Option<Written>,
    /// Whether the last turn has ended early, so that the user can see the table.
    has_news: bool,
    /// The work for filling the table, which no turn pays for.
    filling_work: u64,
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
            journal: Journal::new(options.skipped.clone()),
            options,
            has_begun: false,
            written: None,
            has_news: false,
            filling_work: 0,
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
    pub fn impasse(&self, position: usize) -> Option<Impasse> {
        self.written.as_ref()?.impasse(&self.search, position)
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
        let can_go_on = !self.has_begun || self.pass() != Pass::Finished || self.can_search();
        !can_go_on || self.search.effort.is_at_ceiling() || self.search.wanted(&self.endings).is_empty()
    }

    /// Whether the last turn has ended before a higher level of attempts, so that the user can see the table so far.
    pub fn has_news(&self) -> bool {
        self.has_news
    }

    /// Goes on until the prover [is exhausted](Self::is_exhausted), or [has news](Self::has_news). At [`Depth::Full`], that
    /// may never happen.
    ///
    /// # Errors
    /// The budget has ended the turn. Its work limit may be exceeded by the work on one obligation, or by the attempts
    /// at the invariants as written. The next turn pays for that.
    pub fn advance(&mut self, budget: &Budget) -> Result<(), Stop> {
        self.search.effort.begin_turn(budget);
        self.has_news = false;

        loop {
            let is_due = self.is_table_due();
            let paid = if is_due { self.search.effort.budget.check() } else { self.search.effort.pay() };
            if self.is_exhausted() {
                return Ok(());
            }
            paid?;

            if !self.has_begun {
                self.begin()?;
            } else if is_due || !self.can_search() {
                self.has_news = self.written.as_mut().is_some_and(|written| written.take_news(&self.search));
                if self.has_news {
                    return Ok(());
                }
                self.work_on_table()?;
            } else if self.search.effort.is_pause_due() || !self.can_run(self.current) {
                self.plan_slice();
            } else {
                self.run_slice()?;
            }
        }
    }

    /// Opens the first instances.
    fn begin(&mut self) -> Result<(), Stop> {
        let Prover { search, endings, journal, options, .. } = self;
        journal.begin(search, endings);
        search.relations = relations::tested(search);
        if !journal.skips(SAMPLING) {
            search.effort.allow(SAMPLING_WORK);
            let sampled = relations::sample(search, options.depth);
            if search.effort.unless_spent(sampled)? == Some(true) {
                self.backward = Backward::new(&search.theory, options.depth);
            }
            journal.record(SAMPLING, true, search, endings);
        }

        if !journal.skips(AS_WRITTEN) {
            self.written = Some(Written::new(search, endings, options));
        }
        self.has_begun = true;
        Ok(())
    }

    fn pass(&self) -> Pass {
        self.written.as_ref().map_or(Pass::Finished, |written| written.pass)
    }

    /// Whether the invariants as written come next, even if the turn has no work left.
    fn is_table_due(&self) -> bool {
        let Some(written) = &self.written else { return false };
        let searched = self.backward_work + self.inference_work;
        match written.pass {
            Pass::First => true,
            // Invariants that may be inductive wait only for the head start of the backward search, within the same turn.
            Pass::Between if self.search.effort.is_on_credit => searched >= HEAD_START || !self.can_search(),
            Pass::Between => searched >= SECOND_PASS,
            Pass::Second => written.failed_work <= searched || self.options.depth != Depth::Full,
            Pass::Finished => false,
        }
    }

    /// Makes the next attempt at the invariants as they are written.
    fn work_on_table(&mut self) -> Result<(), Stop> {
        let Prover { search, endings, journal, written: Some(written), .. } = self else {
            unreachable!("a pass has not ended")
        };
        if written.pass == Pass::Between {
            written.begin_second_pass(search, endings);
        }

        journal.begin(search, endings);
        let advanced = written.advance(search, endings);
        journal.record(AS_WRITTEN, true, search, endings);
        search.effort.is_on_credit =
            self.options.depth == Depth::Full && written.pass == Pass::Between && written.may_be_inductive();
        advanced
    }

    fn can_search(&self) -> bool {
        self.can_run(Method::Backward) || self.can_run(Method::Inference)
    }

    fn can_run(&self, method: Method) -> bool {
        if method == Method::Backward {
            return !self.backward.is_finished();
        }
        let protocol = self.search.samples.translation.protocol;
        let has_work = match self.options.depth {
            Depth::Written => false,
            Depth::Broad if protocol.histories.is_empty() && protocol.hinted_sets.is_empty() => {
                self.inference_work < self.options.inference_factor * BROAD_WORK
            }
            Depth::Broad => {
                self.inference_work < HISTORY_WORK.max(self.options.inference_factor * BROAD_WORK)
            }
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

    /// Fills in the table for the user, and the missing diagnoses. No turn pays for that. Unless it `is_final`, it gets
    /// only a small share of the work so far.
    pub fn fill_table(&mut self, is_final: bool, budget: &Budget) {
        self.forget_stale_diagnoses();
        let Prover { search, endings, written: Some(written), .. } = self else { return };

        // Almost any model has an unreachable deadlock that inference excludes, so a deadlock alone is no reason to hurry.
        let is_listed = |position: &usize| !search.properties[*position].goal.is_deadlock;
        let mut wanted = search.wanted(endings);
        if wanted.is_empty() || !is_final && !wanted.iter().any(is_listed) {
            return;
        }
        wanted.retain(|position| is_listed(position) || self.options.depth == Depth::Written);

        let invariants = search.properties.iter().filter(|property| property.is_invariant()).count() as u64;
        let share =
            FILLING_WORK * invariants.max(1) + (self.backward_work + self.inference_work) / FILLING_RATIO;
        let work = if is_final { u64::MAX } else { share.saturating_sub(self.filling_work) };

        // A limit only leaves cells untried.
        let effort = std::mem::replace(&mut search.effort, Effort::new(budget));
        let _ = written.fill(search, endings, work);
        wanted.retain(|position| Ending::is_open(endings[*position].as_ref()));
        self.filling_work += std::mem::replace(&mut search.effort, effort).spent();

        for position in wanted {
            if matches!(self.diagnoses[position], None | Some(Diagnosis::GaveUp(_)))
                && let Some(found) = written.cause(position)
            {
                self.diagnoses[position] = Some(Diagnosis::NotInductive(found.clone()));
            }
        }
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

        // The second pass gets its share even if the searches have had little work.
        while self.pass() == Pass::Between || self.is_table_due() {
            if self.is_exhausted() {
                break;
            }
            self.work_on_table()?;
        }
        let Prover { search, endings, journal, .. } = self;
        if let Some(written) = &mut self.written {
            journal.begin(search, endings);
            written.conclude(search, endings)?;
            journal.record(AS_WRITTEN, true, search, endings);
        }

        self.forget_stale_diagnoses();
        let Prover { search, endings, .. } = self;
        if !search.wanted(endings).is_empty() && self.options.depth != Depth::Written {
            let inferrer = self.inferrer.get_or_insert_with(|| Inferrer::new(search, endings));
            for (known, found) in self.diagnoses.iter_mut().zip(inferrer.diagnose(search, endings)?) {
                *known = found.or(known.take());
            }
        }
        if self.options.shows_table {
            self.fill_table(true, budget);
        }
        for position in 0..self.diagnoses.len() {
            if matches!(self.diagnoses[position], None | Some(Diagnosis::GaveUp(_))) {
                self.diagnoses[position] = self.impasse(position).map(Diagnosis::GaveUp);
            }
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

        let written = if self.options.shows_table { self.written.as_ref() } else { None };
        let theory = self.search.theory.clone();
        let refusals = self.search.samples.refusals.borrow().clone();
        Outcomes {
            theory,
            outcomes,
            previews: self.previews.clone(),
            table: written.map_or_else(Vec::new, |written| written.table(&self.search, &self.endings)),
            enabled,
            size,
            samples: count,
            refusals,
            attempts: self.journal.records(),
        }
    }
}
