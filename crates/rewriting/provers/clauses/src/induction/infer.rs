//! Works on the obligations of the claims: tests them in instances, guesses clauses, and calls the instantiation engine.
//!
//! A claim that fails is dropped, as in Houdini (Flanagan and Leino, FME 2001).
//!
//! The property that has had the least work comes first, so a hard one starves no other. `fault` gets as much work as all others
//! together, since every proof needs it.

mod chains;
mod rounds;
mod splits;
mod testing;

use std::collections::VecDeque;

use itertools::Itertools;
use log::{debug, info};
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::proof::{Inference, Refutation};
use paramcheck_rewriting_logic::threshold::Time;
use rounds::Course;
pub(crate) use rounds::Inferrer;

use super::finite::Finite;
use super::links::{AlongLinks, Tried};
use super::topology::impossible_shape;
use super::views::{Unwanted, Views};
use super::{Case, Claims, Endings, Failure, ObligationKind, Source, Task, atoms};
use crate::cube::{Cube, Pattern};
use crate::defined;
use crate::refute::{Directed, Instantiator};
use crate::samples::{Hit, Standing};
use crate::search::Search;
use crate::tuning::inference_walks::PATIENCE;
use crate::tuning::screening::{BRIEF_WORK, CONFLICTS, COUNT_SCREENING_WORK, LONG_WORK, SCREENING_WORK};
use crate::tuning::term_depth::USUAL_TERM_DEPTH;

/// The limits of the instantiation engine.
struct Limits {
    term_depth: usize,
    work: u64,
}

const BRIEF: Limits = Limits { term_depth: USUAL_TERM_DEPTH, work: BRIEF_WORK };
const LONG: Limits = Limits { term_depth: 2 * USUAL_TERM_DEPTH, work: LONG_WORK };

/// The result of the instantiation engine.
enum Refuted {
    Yes(Refutation),
    /// It may succeed once no instance is known to have this shape.
    Unless(Cube),
    /// It may succeed with a candidate that excludes this cube.
    With(Cube),
    No,
}

/// One attempt at an obligation. Inference can pause between any two.
enum Stage {
    /// A brief refutation, which plans the other stages if it fails.
    Brief,
    Test(Test),
    Directed,
    Links,
    /// The split of a deadlock on a least member.
    Split,
    /// Plans the attempts with least elements. If this chance `is_last`, an error gets them whatever has been wasted.
    Chain {
        is_last: bool,
    },
    /// The least element at this position.
    Principle(usize),
    /// The candidate that the brief refutation has suggested, if any.
    Candidate(Refuted),
    Walk,
    /// The derivation of a stated lemma from the others, in a single state.
    Derive,
    Long,
    GiveUp,
}

/// The search for a counterexample in one instance after another.
#[derive(Clone, Copy)]
struct Test {
    /// The limit of the solver in each instance.
    conflicts: usize,
    /// The position of the next instance.
    encoded: usize,
    /// The work of the agenda when the search began, unless this is its first instance.
    start: Option<u64>,
}

/// The remaining attempts at an obligation.
struct Agenda {
    task: Task,
    /// The claim about the property whose share of the work it uses.
    root: usize,
    is_for_deadlock: bool,
    stages: VecDeque<Stage>,
    /// The work of the earlier attempts.
    work: u64,
}

/// An instance that has an initial state.
pub(super) struct Encoded {
    /// Its position among the samples.
    pub(super) instance: usize,
    pub(super) finite: Finite,
}

/// Inference at work: the parts of an [`Inferrer`], with the state that all methods share.
pub(super) struct Prover<'s, 'a> {
    pub(super) search: &'s mut Search<'a>,
    pub(super) endings: &'s mut Endings,
    pub(super) claims: &'s mut Claims,
    /// The instances, by ascending size.
    pub(super) encoded: &'s mut Vec<Encoded>,
    pub(super) views: &'s mut Views,
    course: &'s mut Course,
}

impl Prover<'_, '_> {
    /// Tests a new claim in the smallest instances, and learns from a counterexample. Returns whether there is one.
    fn screen(&mut self, task: Task) -> Result<bool, Stop> {
        let failures = match *self.claims.kind(task) {
            ObligationKind::Error(position, _) if self.search.properties[position].is_invariant() => &[][..],
            ObligationKind::Error(..) => &[Failure::Allowed],
            ObligationKind::Start => &[Failure::Initial],
            ObligationKind::Step(_) => &[Failure::Initial, Failure::After(None)],
        };

        // Most claims that fail do so in a small instance. In a large one, the solver is often slower than the
        // instantiation engine.
        let work = if self.search.has_counts() { COUNT_SCREENING_WORK } else { SCREENING_WORK };
        let end = self.search.effort.spent() + work;
        for encoded in self.claims.all[task.claim].tested..self.encoded.len() {
            for &failure in failures {
                if self.has_counterexample(encoded, task.claim, failure, CONFLICTS[0])? {
                    self.learn(encoded, task.claim, failure)?;
                    return Ok(true);
                }
            }
            self.claims.all[task.claim].tested += 1;
            if self.search.effort.spent() > end {
                break;
            }
        }
        self.claims.all[task.claim].tested = self.encoded.len();
        Ok(false)
    }

    /// Makes the next attempt at an obligation. Returns whether that has made progress: it has refuted the obligation, added
    /// a candidate or a topology lemma, or dropped a claim. The last attempt always does.
    fn work_on(&mut self, agenda: &mut Agenda) -> Result<bool, Stop> {
        let task = agenda.task;
        let Some(stage) = agenda.stages.pop_front() else { unreachable!("the last attempt makes progress") };

        match stage {
            Stage::Brief => Ok(self.screen(task)? || self.refute_briefly(agenda)?),
            Stage::Test(test) => self.test(agenda, test),
            Stage::Directed => self.refute_directed(task, LONG.work / 2),
            Stage::Links => self.along_links(agenda),
            Stage::Split => self.split(task),
            Stage::Derive => self.derive(task),
            Stage::Chain { is_last } => {
                self.plan_chain(agenda, is_last);
                Ok(false)
            }
            Stage::Principle(position) => self.try_principle(agenda, position),
            Stage::Candidate(refuted) => self.advance(task, refuted),
            Stage::Walk => {
                // A wrong candidate may hide the counterexample.
                let count = self.claims.lemmas().count();
                if self.course.patience <= 4 * PATIENCE {
                    self.walk()?;
                }
                Ok(self.claims.lemmas().count() < count)
            }
            Stage::Long => {
                let long = self.refute(task, &LONG)?;
                self.advance(task, long)
            }
            Stage::GiveUp => {
                info!(
                    "inference: {}: undecided after all attempts",
                    self.claims.statement(self.search, task)
                );
                self.reject(task.claim);
                Ok(true)
            }
        }
    }

    fn refute_briefly(&mut self, agenda: &mut Agenda) -> Result<bool, Stop> {
        let brief = self.refute(agenda.task, &BRIEF)?;
        if matches!(brief, Refuted::Yes(_) | Refuted::Unless(_)) {
            return self.advance(agenda.task, brief);
        }

        if self.refute_directed(agenda.task, BRIEF.work / 2)? {
            return Ok(true);
        }

        // A concrete state gives a better candidate than a structure, which has no derived fields.
        let test = |conflicts| Stage::Test(Test { conflicts, encoded: 0, start: None });
        if matches!(self.claims.all[agenda.task.claim].source, Source::Case(Case { least: Some(_), .. })) {
            // This case already has its least element, and rarely needs a second induction.
            agenda.stages.extend([
                test(CONFLICTS[1]),
                Stage::Directed,
                Stage::Candidate(brief),
                Stage::Long,
                Stage::Links,
                Stage::Chain { is_last: true },
                Stage::Walk,
                Stage::GiveUp,
            ]);
            return Ok(false);
        }

        agenda.stages.extend([
            test(CONFLICTS[1]),
            Stage::Links,
            Stage::Split,
            Stage::Derive,
            Stage::Chain { is_last: false },
            Stage::Candidate(brief),
            test(CONFLICTS[2]),
            Stage::Chain { is_last: true },
            Stage::Walk,
            Stage::Long,
            Stage::GiveUp,
        ]);
        Ok(false)
    }

    /// Looks for a counterexample in the next instance, and learns from it. Returns whether there is one.
    fn test(&mut self, agenda: &mut Agenda, test: Test) -> Result<bool, Stop> {
        // With counts, each further component multiplies the work of the solver.
        let start = test.start.unwrap_or(agenda.work);
        let work = agenda.work - start;
        if test.encoded == self.encoded.len() || self.search.has_counts() && work > LONG.work / 2 {
            return Ok(false);
        }

        let claim = agenda.task.claim;
        let failure = self.claims.kind(agenda.task).failure();
        let before = self.search.effort.spent();
        if self.has_counterexample(test.encoded, claim, failure, test.conflicts)? {
            return self.learn(test.encoded, claim, failure).map(|()| true);
        }
        agenda.stages.push_front(Stage::Test(Test { encoded: test.encoded + 1, start: Some(start), ..test }));

        // Once the search is slow, there is probably no counterexample.
        let added = self.search.effort.spent() - before;
        if (work..work + added).contains(&BRIEF.work) {
            agenda.stages.push_front(Stage::Directed);
        }
        Ok(false)
    }

    /// Tries an induction along links: for the error that needs the obligation, for the obligation itself, and for the
    /// derivation of its lemma. Returns whether one is refuted.
    fn along_links(&mut self, agenda: &mut Agenda) -> Result<bool, Stop> {
        let task = agenda.task;
        let aims = [self.claims.own_error(self.search, task), Some(task), self.claims.derivation(task)];
        'tasks: for aim in aims.into_iter().flatten().dedup() {
            let Some(mut attempt) = AlongLinks::new(self.search, self.claims, aim) else { break };
            for Encoded { instance, finite } in self.encoded.iter_mut() {
                if !attempt.excludes(self.search, self.claims, *instance, finite)? {
                    continue 'tasks;
                }
            }

            loop {
                match attempt.try_next(self.search, self.claims)? {
                    Tried::Refuted => return Ok(true),
                    Tried::Failed if self.search.effort.is_pause_due() => {
                        agenda.stages.push_front(Stage::Links);
                        return Ok(false);
                    }
                    Tried::Failed => {}
                    Tried::Exhausted => break,
                }
            }
        }
        Ok(false)
    }

    /// Runs goal-directed instantiation, and returns whether it has refuted the obligation.
    fn refute_directed(&mut self, task: Task, work: u64) -> Result<bool, Stop> {
        let search = &*self.search;
        let obligation = self.claims.obligation(search, task);
        let premises = self.claims.premises(search, task, &obligation.formula);
        let instantiator =
            Instantiator::new(&obligation, &premises, &self.claims.arithmetic, &search.effort)?;
        let Some(Ok(refutation)) = search.effort.at_most(work, || Directed::new(instantiator).run())? else {
            return Ok(false);
        };
        self.claims.record(task, refutation);
        Ok(true)
    }

    /// Returns whether the lemma of `task` has been derived from the others.
    fn derive(&mut self, task: Task) -> Result<bool, Stop> {
        let search = &*self.search;
        let Some(derivation) = self.claims.derivation(task) else { return Ok(false) };
        let obligation = self.claims.obligation(search, derivation);
        let mut premises = self.claims.premises(search, task, &obligation.formula);
        premises.retain(|premise| !matches!(premise.inference, Inference::Lemma(lemma) if !self.claims.is_independent(lemma, task.claim)));

        let mut instantiator =
            Instantiator::new(&obligation, &premises, &self.claims.arithmetic, &search.effort)?;
        let Some(Ok(refutation)) =
            search.effort.at_most(BRIEF.work / 2, || instantiator.run(BRIEF.term_depth))?
        else {
            return Ok(false);
        };
        self.claims.record(derivation, refutation);
        Ok(true)
    }

    /// Acts on a result of the instantiation engine. Returns whether that has made progress.
    fn advance(&mut self, task: Task, refuted: Refuted) -> Result<bool, Stop> {
        match refuted {
            Refuted::Yes(refutation) => self.claims.record(task, refutation),
            Refuted::Unless(shape) => {
                if !self.search.decide_shape(&shape)? {
                    self.course.rejected.push(Pattern::new(&self.search.theory, &shape));
                }
                self.claims.import_clauses(self.search);
                self.encode_instances()?;
                self.purge();
            }
            Refuted::With(cube) => return Ok(self.add_projected_candidate(cube)),
            Refuted::No => return Ok(false),
        }
        Ok(true)
    }

    fn refute(&mut self, task: Task, limits: &Limits) -> Result<Refuted, Stop> {
        let search = &*self.search;
        let obligation = self.claims.obligation(search, task);
        let premises = self.claims.premises(search, task, &obligation.formula);
        let mut instantiator =
            Instantiator::new(&obligation, &premises, &self.claims.arithmetic, &search.effort)?;

        // The case of a split may be the only formula that mentions positions.
        let order = self.claims.all[task.claim].is_case().then_some(search.theory.left);
        let relations = self.course.relations.iter().copied().chain(order).unique().collect_vec();

        let mut last = None;
        let end = search.effort.spent() + limits.work;
        for term_depth in 0..=limits.term_depth {
            let work = end.saturating_sub(search.effort.spent());
            let structure = match search.effort.at_most(work, || instantiator.run(term_depth))? {
                Some(Ok(refutation)) => return Ok(Refuted::Yes(refutation)),
                Some(Err(structure)) => last.insert(structure),
                None => {
                    // The elements that have been named so far may suggest a candidate.
                    let latest = search.effort.at_most(BRIEF.work, || instantiator.run(0))?;
                    last = latest.and_then(Result::err).or(last);
                    break;
                }
            };

            if !self.course.relations.is_empty()
                && let Some(shape) = impossible_shape(search, structure, &relations, &self.course.rejected)?
            {
                return Ok(Refuted::Unless(shape));
            }
        }

        let Some(structure) = last else { return Ok(Refuted::No) };

        // Clauses that say that a component exists make later refutations longer, so they come last.
        if limits.term_depth > USUAL_TERM_DEPTH
            && let Some(shape) =
                impossible_shape(search, &structure, &self.course.topology, &self.course.rejected)?
        {
            return Ok(Refuted::Unless(shape));
        } else if matches!(self.claims.kind(task), ObligationKind::Start) {
            return Ok(Refuted::No);
        }

        // The lemmas may have only large or infinite models that satisfy the obligation, so that no instance shows one.
        let cube = self.views.separate(search, Unwanted::Structure(&structure), &self.course.rejected)?;
        Ok(cube.map_or(Refuted::No, Refuted::With))
    }

    /// Excludes the last model of an instance by a candidate, or else drops the claim that it is a counterexample to.
    fn learn(&mut self, encoded: usize, claim: usize, failure: Failure) -> Result<(), Stop> {
        if failure == Failure::Initial {
            self.adopt(encoded, Time::Before, Standing::Initial)?;
        } else if let Some(cube) = self.separate(encoded)?
            && self.add_projected_candidate(cube)
        {
            return Ok(());
        } else if self.claims.all[claim].property().is_none() {
            // No clause excludes the first state, so no inductive set of clauses excludes the second.
            self.adopt(encoded, Time::After, Standing::Abstract)?;
        }
        self.purge();
        if !self.claims.all[claim].is_dropped {
            self.reject(claim);
        }
        Ok(())
    }

    /// Tries to add a candidate that excludes the first state of the last model of an instance.
    pub(super) fn exclude(&mut self, encoded: usize) -> Result<bool, Stop> {
        Ok(self.separate(encoded)?.is_some_and(|cube| self.add_candidate(cube)))
    }

    /// Returns a cube that contains the first state of the last model of an instance, and no sample.
    fn separate(&mut self, encoded: usize) -> Result<Option<Cube>, Stop> {
        let Some(Hit { instance, sample, .. }) = self.adopt(encoded, Time::Before, Standing::Unlisted)?
        else {
            return Ok(None);
        };
        self.views.separate(self.search, Unwanted::Sample { instance, sample }, &self.course.rejected)
    }

    /// Like [`Prover::add_candidate`], for the most general projection of `cube`.
    fn add_projected_candidate(&mut self, cube: Cube) -> bool {
        let cube = atoms::projected(self.search, cube, &self.course.rejected);
        self.add_candidate(cube)
    }

    /// Adds the candidate lemma that no reachable state is in `cube`. Returns whether it is new.
    fn add_candidate(&mut self, cube: Cube) -> bool {
        let formula = defined::clause(&self.search.theory, &cube);
        let is_new = self.claims.lemmas().all(|(_, lemma)| lemma.formula != formula);
        if is_new {
            debug!("inference: adds candidate {}: {}", self.claims.all.len(), self.search.clause_text(&cube));
            let pattern = Box::new(Pattern::new(&self.search.theory, &cube));
            self.claims.add_lemma(self.search, Source::Candidate(cube, pattern), formula);
        }
        is_new
    }

    /// Drops a claim, and prevents it from being proposed again.
    fn reject(&mut self, claim: usize) {
        if let Source::Candidate(_, pattern) = &self.claims.all[claim].source {
            self.course.rejected.push(Pattern::clone(pattern));
        }
        self.claims.drop(claim);
    }
}
