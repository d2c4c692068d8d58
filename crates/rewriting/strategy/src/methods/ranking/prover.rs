//! Proves a liveness property by rankings: conjectures an argument, and lets the clause engine prove its obligations.
//!
//! A counterexample to an obligation adds samples, and a lemma that stays unknown is avoided in the next argument.

use std::borrow::Cow;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::Bug;
use paramcheck_rewriting_architecture::Table;
use paramcheck_rewriting_certificate::check::Rejection;
use paramcheck_rewriting_certificate::check::ranking::Obligations;
use paramcheck_rewriting_certificate::data::ranking::{Argument, Ranking};
use paramcheck_rewriting_clauses::{Depth, Movers, Options, Outcome};
use paramcheck_rewriting_lemmas::links::conserved;
use paramcheck_rewriting_ranking::tuning::arguments::{MAX_ARGUMENTS, MAX_BLOCKED};
use paramcheck_rewriting_ranking::tuning::draining::INFERENCE_FACTOR;
use paramcheck_rewriting_ranking::{
    Gap, Hints, Samples, conjecture, conjecture_draining, drains, explain, invariants, needless_steps,
};
use paramcheck_rewriting_rules::live::Fairness;
use paramcheck_rewriting_successors::system::ProtocolSystem;
use paramcheck_rewriting_translation::monitor::Monitor;
use paramcheck_rewriting_translation::theory::NoTheory;

use super::discharge::Discharge;
use super::restarts::Restarts;
use crate::methods::clauses::prover::{SEARCH_WORK, Searched};
use crate::work::{SAMPLES, SETS, metered, translating};

/// The reason why there is no proof.
#[derive(Debug)]
pub enum NoRanking {
    /// A part of the argument is missing.
    Gap(Gap),
    /// A certificate is rejected.
    Bug(Bug),
}

impl From<Stop> for NoRanking {
    fn from(stop: Stop) -> Self {
        NoRanking::Gap(stop.into())
    }
}

impl From<NoTheory> for NoRanking {
    fn from(reason: NoTheory) -> Self {
        match reason {
            NoTheory::Stopped(stop) => stop.into(),
            other => NoRanking::Gap(Gap::Unsupported(other.to_string())),
        }
    }
}

/// The search for the proof of one monitor. What it learns carries over to later calls, under any fairness.
pub struct RankingProver<'a> {
    /// The monitor, with the steps that are dropped for now.
    pub(crate) monitor: Cow<'a, Monitor>,
    /// The choice of those steps, if the prover may drop any.
    draining: Option<Draining<'a>>,
    pub(crate) samples: Samples<'a>,
    /// The facts about the architecture, once an argument has needed them.
    architecture: Table,
    /// The names of the invariants that the proof establishes, once there is one.
    pub(crate) invariants: Vec<String>,
    pub(crate) hints: Hints,
    restarts: Restarts,
    /// The arguments that have failed, each with the reason.
    failed: Vec<(Argument, Gap)>,
    /// The first open obligation of the last argument, if a limit has interrupted its proof.
    interrupted: Option<Gap>,
    /// The number of failed arguments whose helpful actions were not proved to be enabled.
    blocked: usize,
    /// The progress under the fairness of the last call.
    level: Option<Level>,
    /// The search that a limit has interrupted. It is kept when the fairness level changes, because the obligations of
    /// an argument do not depend on the fairness.
    paused: Option<Paused>,
}

/// The state of a prover that may drop steps.
struct Draining<'a> {
    /// The monitor with all steps.
    whole: &'a Monitor,
    /// Whether the dropped steps have been chosen for the current samples.
    has_chosen: bool,
}

/// The progress under one fairness assumption.
struct Level {
    granted: Fairness,
    /// The number of arguments that have failed.
    tried: usize,
    /// The argument whose proof a limit has interrupted.
    pending: Option<Argument>,
}

/// An unfinished search for the proofs of the obligations of `argument`.
struct Paused {
    argument: Argument,
    discharge: Discharge,
}

impl<'a> RankingProver<'a> {
    /// Creates a prover, with the `seed` for the clause engine. It does no work yet.
    pub fn new(monitor: &'a Monitor, seed: u64) -> Self {
        let samples = Samples::new(&monitor.protocol, monitor.signature());
        RankingProver {
            monitor: Cow::Borrowed(monitor),
            draining: None,
            samples,
            architecture: Table::default(),
            invariants: Vec::new(),
            hints: Hints::default(),
            restarts: Restarts::new(seed),
            failed: Vec::new(),
            interrupted: None,
            blocked: 0,
            level: None,
            paused: None,
        }
    }

    /// Like [`RankingProver::new`], for a monitor of `possible`. The prover drops the steps that its samples do not need.
    pub fn draining(monitor: &'a Monitor, seed: u64) -> Self {
        let draining = Some(Draining { whole: monitor, has_chosen: false });
        RankingProver { draining, restarts: Restarts::none(seed), ..RankingProver::new(monitor, seed) }
    }

    /// Searches for a proof under the `granted` fairness. `depth` is the effort for the obligations of one argument.
    ///
    /// # Errors
    /// None was found. After [`Gap::Stopped`], another call goes on. It repeats only a conjecture that was
    /// interrupted.
    pub fn prove(&mut self, granted: &Fairness, depth: Depth, budget: &Budget) -> Result<Ranking, NoRanking> {
        metered(budget, SAMPLES, |budget| self.samples.complete(budget))?;
        let last = self.level.take().filter(|level| level.granted == *granted);
        let mut level = last.unwrap_or_else(|| Level { granted: granted.clone(), tried: 0, pending: None });
        let result = self.try_arguments(&mut level, depth, budget);
        self.level = Some(level);
        result
    }

    fn try_arguments(
        &mut self,
        level: &mut Level,
        depth: Depth,
        budget: &Budget,
    ) -> Result<Ranking, NoRanking> {
        while level.tried < MAX_ARGUMENTS && self.blocked < MAX_BLOCKED {
            let next = match level.pending.take() {
                Some(argument) => Ok(argument),
                None => metered(budget, SAMPLES, |budget| {
                    self.choose_dropped(budget)?;
                    let propose = if self.draining.is_some() { conjecture_draining } else { conjecture };
                    propose(&self.monitor, &self.samples, &level.granted, &self.hints, budget)
                }),
            };
            let argument = match next {
                Ok(argument) if self.failed.iter().any(|(known, _)| *known == argument) => {
                    // The new samples have not helped.
                    if std::mem::replace(&mut self.hints.needs_all_actions, true) {
                        break;
                    }
                    continue;
                }
                Ok(argument) => argument,
                Err(Gap::Stopped(stop)) => return Err(stop.into()),
                // The argument that has failed came closer to a proof.
                Err(_) if !self.hints.unproved.is_empty() => break,
                Err(gap) => return Err(NoRanking::Gap(gap)),
            };

            level.pending = Some(argument.clone());
            let mut discharge = match self.paused.take() {
                Some(paused) if paused.argument == argument => paused.discharge,
                _ => self.begin(&argument, &level.granted, depth, budget)?,
            };
            match self.resume(&argument, &mut discharge, budget) {
                Err(NoRanking::Gap(gap @ (Gap::Lemma(..) | Gap::Enabledness(_)))) => {
                    self.failed.push((argument, gap))
                }
                Err(NoRanking::Gap(Gap::Stopped(stop))) => {
                    self.paused = Some(Paused { argument, discharge });
                    return Err(stop.into());
                }
                other => return other,
            }

            level.pending = None;
            level.tried += 1;
        }

        Err(NoRanking::Gap(self.closest().expect("an argument has failed").clone()))
    }

    /// Chooses the steps to drop, unless the samples are those of the last choice.
    fn choose_dropped(&mut self, budget: &Budget) -> Result<(), Gap> {
        let Some(Draining { whole, has_chosen: has_chosen @ false }) = &mut self.draining else {
            return Ok(());
        };
        let dropped = needless_steps(whole, &self.samples, budget)?;
        *has_chosen = true;

        // The earlier arguments refer to other fair actions.
        if dropped != self.monitor.dropped {
            self.monitor = Cow::Owned(whole.dropping(&dropped).map_err(Gap::Unsupported)?);
            self.hints = Hints { skipped: self.hints.skipped, ..Hints::default() };
            self.failed.clear();
            self.interrupted = None;
            self.paused = None;
            self.blocked = 0;
        }
        Ok(())
    }

    /// Whether the samples suggest that the steps stop in each case of the monitor, but not in the whole.
    pub(crate) fn prefers_cases(&mut self, budget: &Budget) -> Result<bool, Stop> {
        let Some(Draining { whole, .. }) = self.draining else { return Ok(false) };
        metered(budget, SAMPLES, |budget| {
            self.samples.complete(budget)?;
            if drains(whole, &self.samples, budget)? {
                return Ok(false);
            }
            for case in &whole.cases {
                if !drains(case, &self.samples, budget)? {
                    return Ok(false);
                }
            }
            Ok(true)
        })
    }

    /// Returns the gap of the argument that came closest to a proof, if any has been tried.
    pub(crate) fn closest(&self) -> Option<&Gap> {
        // If only the last obligation of some argument is open, that says the most.
        let gaps = self.interrupted.iter().chain(self.failed.iter().rev().map(|(_, gap)| gap));
        gaps.min_by_key(|gap| matches!(gap, Gap::Lemma(..)))
    }

    /// Proves the obligations of an argument, or learns from those that fail.
    ///
    /// # Errors
    /// The argument is malformed, or an obligation was not proved.
    pub fn discharge(
        &mut self,
        argument: &Argument,
        granted: &Fairness,
        depth: Depth,
        budget: &Budget,
    ) -> Result<Ranking, NoRanking> {
        metered(budget, SAMPLES, |budget| self.samples.complete(budget))?;
        let mut discharge = self.begin(argument, granted, depth, budget)?;
        self.resume(argument, &mut discharge, budget)
    }

    /// Returns the obligations of the best argument in SMT-LIB, whether or not they are proved.
    pub(crate) fn script(&mut self, granted: &Fairness, budget: &Budget) -> Result<String, NoRanking> {
        let argument = match budget.bounded(SEARCH_WORK, |budget| self.prove(granted, Depth::Broad, budget)) {
            Ok(ranking) => ranking.argument,
            Err(NoRanking::Gap(gap)) => match self.closest() {
                Some(Gap::Lemma(argument, _) | Gap::Enabledness(argument)) => argument.clone(),
                _ => return Err(NoRanking::Gap(gap)),
            },
            Err(bug) => return Err(bug),
        };
        self.script_of(&argument, granted, budget)
    }

    /// Like [`RankingProver::script`], but returns `None` unless the obligations are proved.
    pub(crate) fn proved_script(
        &mut self,
        granted: &Fairness,
        budget: &Budget,
    ) -> Result<Option<String>, NoRanking> {
        match budget.bounded(SEARCH_WORK, |budget| self.prove(granted, Depth::Broad, budget)) {
            Ok(ranking) => self.script_of(&ranking.argument, granted, budget).map(Some),
            Err(NoRanking::Gap(_)) => Ok(None),
            Err(bug) => Err(bug),
        }
    }

    fn script_of(
        &mut self,
        argument: &Argument,
        granted: &Fairness,
        budget: &Budget,
    ) -> Result<String, NoRanking> {
        let mut discharge = self.begin(argument, granted, Depth::Broad, budget)?;
        let searched =
            discharge.resume(&mut Restarts::new(self.restarts.seed), budget).map_err(NoRanking::Bug)?;
        budget.check()?;
        let lines = explain::argument(&self.monitor, argument);
        let queries = discharge.script(&searched, budget)?;
        Ok(format!(
            "; This argument is valid if all its obligations hold.\n; {}\n{queries}",
            lines.join("\n; ")
        ))
    }

    /// Like [`RankingProver::discharge`], for a search that has begun.
    fn resume(
        &mut self,
        argument: &Argument,
        discharge: &mut Discharge,
        budget: &Budget,
    ) -> Result<Ranking, NoRanking> {
        let Searched { outcomes, certificates } =
            discharge.resume(&mut self.restarts, budget).map_err(NoRanking::Bug)?;
        let obligations = discharge.obligations();

        let mut open = Vec::new();
        for (obligation, outcome) in obligations.all.iter().zip(&outcomes.outcomes) {
            if !matches!(outcome, Outcome::Proved(_)) {
                open.push(obligation.lemma);
            }
        }
        let Some(&first) = open.first() else {
            let mut proofs = certificates.into_iter().flatten().collect::<Result<Vec<_>, _>>()?;
            assert_eq!(proofs.len(), obligations.all.len(), "each obligation has a certificate");
            for later in proofs.iter_mut().skip(1) {
                later.witnesses.clear();
                later.clauses.clear();
                later.start.clear();
            }
            self.invariants = discharge.proved_invariants(&outcomes.outcomes);
            let case = self.monitor.case.map(|case| case.name().to_owned());
            return Ok(Ranking {
                case,
                dropped: self.monitor.dropped.clone(),
                argument: argument.clone(),
                proofs,
            });
        };

        let gap = match first {
            Some(position) => Gap::Lemma(argument.clone(), position),
            None => Gap::Enabledness(argument.clone()),
        };

        // An obligation that has lacked work has not failed.
        self.interrupted = None;
        if let Err(stop) = budget.check() {
            self.interrupted = Some(gap.clone());
            return Err(stop.into());
        }

        let is_refuted = metered(budget, SAMPLES, |budget| {
            self.sample_counterexamples(&outcomes.outcomes[..obligations.all.len()], budget)
        })?;

        // New samples get one chance to suggest the helpful action that is missing.
        let may_block = open.contains(&None);
        self.hints.needs_all_actions |= may_block && !(is_refuted && self.failed.is_empty());
        if !is_refuted {
            self.blocked += usize::from(may_block);
            self.hints
                .unproved
                .extend(open.into_iter().flatten().map(|lemma| argument.lemmas[lemma].claim.clone()));
        }
        Err(NoRanking::Gap(gap))
    }

    /// Translates the obligations of an argument. The model's own invariants serve as lemmas.
    fn begin(
        &mut self,
        argument: &Argument,
        granted: &Fairness,
        depth: Depth,
        budget: &Budget,
    ) -> Result<Discharge, NoRanking> {
        let obligations = match Obligations::new(&self.monitor, granted, argument, budget) {
            Ok(obligations) => obligations,
            Err(Rejection::Stopped(stop)) => return Err(stop.into()),
            Err(other) => return Err(NoRanking::Gap(Gap::Unsupported(other.to_string()))),
        };
        if invariants::needs_architecture(&self.samples, argument) && self.architecture.facts().is_empty() {
            let build =
                |budget: &Budget| Table::new(&self.monitor.protocol, &self.monitor.signature(), budget);
            self.architecture = translating(budget, SETS, build)?;
        }
        let mut generated = metered(budget, SAMPLES, |budget| {
            invariants::conjecture(&self.monitor, &self.samples, argument, &self.architecture, budget)
        })?;
        if self.monitor.case.is_some() && !self.hints.skipped.conservation {
            let protocol = &self.monitor.protocol;
            generated.extend(metered(budget, SAMPLES, |budget| conserved(protocol, &self.samples, budget))?);
        }

        let mut options = Options { depth, seed: self.restarts.seed, ..Options::default() };
        if self.draining.is_some() {
            options.inference_factor = INFERENCE_FACTOR;
        }
        // A split that is not needed makes the proof of `progress/mcs-lemmas.rws` five times as long.
        if self.draining.is_some() || !self.failed.is_empty() {
            options.movers = Movers::AllParameters;
        }
        Ok(Discharge::new(obligations, &self.monitor.protocol, generated, options, budget)?)
    }

    /// Adds the last state of each counterexample to the samples. Returns whether there was one.
    fn sample_counterexamples(&mut self, outcomes: &[Outcome], budget: &Budget) -> Result<bool, Stop> {
        let mut is_refuted = false;
        for outcome in outcomes {
            let Outcome::Violated { tree, run } = outcome else { continue };
            is_refuted = true;
            if let Some(draining) = &mut self.draining {
                draining.has_chosen = false;
            }
            self.samples.add(tree, budget, |interpreter| {
                let system = ProtocolSystem::without_initial_states(interpreter.instance, budget);
                system.iter().zip(run.last()).map(|(system, (_, state))| system.unpack(state)).collect()
            })?;
        }
        Ok(is_refuted)
    }
}
