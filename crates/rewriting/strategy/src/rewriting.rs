//! Verdicts on safety properties of rewriting systems.
//!
//! An engine searches for a proof. Its certificate is checked by the crate `certificate`, its potential
//! counterexample is explored, and every trace goes through [`recheck`](fn@recheck).

use std::ops::ControlFlow;

use paramcheck_driver::schedule::take_turns;
use paramcheck_equivalence::Error;
use paramcheck_interface::{Bug, Reason, Unknown};
use paramcheck_rewriting_certificate::check;
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_clauses::Depth;
use paramcheck_rewriting_direct::direct::Direct;
use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_direct::outcome::{BoundedExplorer, MonaFailure, Outcome, Unfinished};
use paramcheck_rewriting_instance::enumerate::smallest_tree;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::limits::{Budget, Instant, Phase, Stop};

use crate::bounded_exploration::Explorer;
use crate::clauses::with_lemmas;
use crate::order::{Method, TURNS, scaled, work_limit};
use crate::recheck::{accepted, recheck};
use crate::shared::Decider;
use crate::vacuity::vacuous;
use crate::{EngineChoice, PotentialCounterexample, Proved, Reach, Status, Tuning, Unresolved, Verdict};

#[cfg(test)]
mod tests;

/// The size of the largest potential counterexample for which the clause engine is tried.
const MAX_CANDIDATE: usize = 12;

/// Decides whether any instance of `system` reaches `error`.
///
/// # Errors
/// The evidence for a verdict fails its recheck.
pub fn decide(system: &System, error: &NamedError, options: &Tuning) -> Result<Verdict, Bug> {
    Decider::new(system).decide(error, options)
}

impl Decider<'_> {
    /// Decides whether any instance reaches `error`.
    ///
    /// # Errors
    /// See [`decide`].
    pub fn decide(&self, error: &NamedError, options: &Tuning) -> Result<Verdict, Bug> {
        let mut verdict = self.decide_derived(error, options)?;
        if let Status::Proved(proved) = &mut verdict.status {
            proved.vacuous = vacuous(self, error, verdict.smallest.size(), &options.budget)?;
        }
        Ok(verdict)
    }

    /// Like [`Decider::decide`] for a system that the user has not written, so that vacuity is of no interest.
    pub fn decide_derived(&self, error: &NamedError, options: &Tuning) -> Result<Verdict, Bug> {
        let system = self.system;
        let smallest = smallest(self.system)?;
        let query = Query { shared: self, system, error, options };
        let (status, queries) = match &options.engine {
            EngineChoice::Direct => (query.direct()?, Vec::new()),
            EngineChoice::Mona(setup) => query.mona(&paramcheck_rewriting_wsks::mona::Means {
                worker: setup.worker.clone(),
                budget: options.budget.clone(),
                memory: setup.memory,
            })?,
            EngineChoice::MonaProgram(program) => {
                query.mona(&super::mona_program::ProgramSolver { program, budget: &options.budget })?
            }
        };
        Ok(Verdict { error: error.clone(), status, allowed: options.invariants.clone(), smallest, queries })
    }
}

/// The smallest instance. Lowering rejects a system that has none.
pub(crate) fn smallest(system: &System) -> Result<RewritingTree, Bug> {
    smallest_tree(system).ok_or_else(|| Bug::new("the system has no instance"))
}

/// Searches for a proof by linear invariants whose weights are at most `bound`, with at most `effort` joins. Such an
/// invariant can weigh each state of a counter by its value.
///
/// # Errors
/// The certificate is rejected.
pub fn proof_by_counting(
    system: &System,
    error: &NamedError,
    bound: u8,
    effort: u64,
    budget: &Budget,
) -> Result<Option<Proved>, Bug> {
    let engine = Direct::within(system, budget).map(Direct::with_large_weights);
    let found = engine
        .ok()
        .and_then(|engine| engine.prove_by(error, &[InvariantKind::Linear(bound)], effort, budget));
    let Some(certificate) = found else { return Ok(None) };
    let checked = accepted(&error.name, check::check(system, error, &certificate, budget))?;
    Ok(checked.ok().map(|()| Proved::by_sets(*certificate)))
}

/// A system and an error condition, to be decided by either engine.
pub(crate) struct Query<'a, 's> {
    shared: &'a Decider<'s>,
    pub(crate) system: &'a System,
    pub(crate) error: &'a NamedError,
    pub(crate) options: &'a Tuning,
}

impl Query<'_, '_> {
    fn direct(&self) -> Result<Status, Bug> {
        let Query { system, error, options, .. } = *self;
        let mut explorer = Explorer::new(system, error, options.threads, &options.budget);
        let is_known_safe = |tree: &_| self.shared.is_known_safe(tree, error, &options.budget);
        explorer.is_known_safe = &is_known_safe;
        let budget = engine_budget(&options.budget, Instant::now());
        let mut outcome = Outcome::Unsettled { dropped: Vec::new() };
        let accepted = take_turns::<_, _, Bug>(&TURNS, |turn| {
            let work = turn.work.unwrap_or(u64::MAX);
            let mut accepted = None;
            match turn.method {
                Method::Sets => {
                    outcome = budget.bounded(options.work(scaled(work, system)), |budget| {
                        self.by_sets(&mut explorer, budget)
                    });
                }
                Method::Network => accepted = self.by_network(&budget)?,
                // These methods are for variables.
                Method::Counter | Method::Product | Method::Ranking | Method::Linear => {}
                // The long searches follow in `settle`, which MONA's results pass through too.
                Method::Instances if turn.work.is_none() => {}
                Method::SuspectInstances => {}
                _ if !options.invariants.clauses => {}
                Method::Clauses if !suits_clauses(&outcome) => _ = explorer.proves(Depth::Written),
                _ if !suits_clauses(&outcome) => {}
                Method::Instances => _ = explorer.finds(work as usize),
                Method::Clauses if turn.work.is_some() => _ = explorer.proves(Depth::Quick),
                Method::Clauses => _ = explorer.proves(Depth::Full),
                Method::SetsWithLemmas => {
                    if let Some(certificate) = with_lemmas(system, error, &options.invariants, &budget)? {
                        accepted = self.certify(certificate)?.ok().flatten();
                    }
                }
            }
            let is_over = accepted.is_some()
                || matches!(outcome, Outcome::Proved { .. })
                || explorer.reached.is_some()
                || !matches!(explorer.by_clauses, Ok(None))
                || options.budget.check().is_err();
            Ok(if is_over { ControlFlow::Break(accepted) } else { ControlFlow::Continue(()) })
        })?;
        if let Some(certificate) = accepted.flatten() {
            return Ok(Status::Proved(Proved::by_sets(certificate)));
        }
        if let Some(proof) = std::mem::replace(&mut explorer.by_clauses, Ok(None))? {
            let clauses = Some(Box::new(proof));
            return Ok(Status::Proved(Proved {
                invariants: Vec::new(),
                dropped: 0,
                clauses,
                certificate: None,
                vacuous: None,
            }));
        }
        self.settle(outcome, explorer, |certificate| self.certify(*certificate))
    }

    /// Runs the direct engine. Its certificate has not been checked.
    fn by_sets(&self, explorer: &mut Explorer<'_>, budget: &Budget) -> Outcome<Box<Certificate>> {
        match self.shared.engine(budget) {
            Ok(engine) => engine.decide(self.error, &self.options.invariants, explorer, budget),
            Err(stop) => Outcome::Stopped {
                reason: stop.into(),
                potential_counterexample: None,
                tried: Vec::new(),
                dropped: Vec::new(),
            },
        }
    }

    /// Returns the accepted certificate of a network invariant, if one is allowed and found.
    fn by_network(&self, budget: &Budget) -> Result<Option<Certificate>, Bug> {
        let Query { system, error, options, .. } = *self;
        let network = match options
            .network
            .then(|| paramcheck_rewriting_network::search(system, &error.formula, budget))
        {
            Some(Ok(Some(network))) => network,
            Some(Err(Error::Rejected(what))) => return Err(Bug::new(format!("{what} was rejected"))),
            _ => return Ok(None),
        };
        Ok(self.certify(Certificate { network, ..Certificate::empty(system, error) })?.ok().flatten())
    }

    /// Returns a certificate once it is accepted, or the limit that stopped the checker.
    fn certify(&self, certificate: Certificate) -> Result<Result<Option<Certificate>, Stop>, Bug> {
        let Query { system, error, options, .. } = *self;
        options.budget.progress.enter(Phase::Certifying);
        let checked = accepted(&error.name, check::check(system, error, &certificate, &options.budget))?;
        Ok(checked.map(|()| Some(certificate)))
    }

    fn mona(
        &self,
        solver: &dyn paramcheck_rewriting_wsks::engine::Solver,
    ) -> Result<(Status, Vec<super::QueryRecord>), Bug> {
        let Query { system, error, options, .. } = *self;
        let mut explorer = Explorer::new(system, error, options.threads, &options.budget);
        let mut engine = paramcheck_rewriting_wsks::engine::Wsks::new(system, solver);
        let outcome = engine.decide(error, &options.invariants, &mut explorer).map_err(|why| {
            Bug::new(format!("MONA's model of the formula for `{}` is not an instance: {why}", error.name))
        })?;
        Ok((self.settle(outcome, explorer, |()| Ok(Ok(None)))?, engine.into_queries()))
    }

    /// The verdict that follows from an engine's outcome. `certify` returns the certificate once it is accepted, or
    /// the limit that stopped the checker.
    fn settle<P>(
        &self,
        outcome: Outcome<P>,
        mut explorer: Explorer<'_>,
        certify: impl FnOnce(P) -> Result<Result<Option<Certificate>, Stop>, Bug>,
    ) -> Result<Status, Bug> {
        let Query { system, error, options, .. } = *self;
        let potential_counterexample = |explorer: &Explorer<'_>, (tree, marking)| {
            let invalid =
                || format!("the engine's potential counterexample to `{}` is not an error state", error.name);
            explorer.potential_counterexample(tree, &marking).transpose().ok_or_else(|| Bug::new(invalid()))
        };
        let status = match outcome {
            Outcome::Proved { invariants, dropped, evidence } => match certify(evidence)? {
                Ok(certificate) => {
                    Status::Proved(Proved { invariants, dropped, clauses: None, certificate, vacuous: None })
                }
                Err(stop) => Status::Unknown(Unresolved { tried: invariants, ..Unresolved::because(stop) }),
            },
            // Either exploration reached the error (handled below), or no invariants were allowed.
            Outcome::Unsettled { dropped } => {
                let why =
                    if options.network { not_proved(true) } else { unsupported("no invariants were chosen") };
                Status::Unknown(Unresolved { dropped, ..Unresolved::because(why) })
            }
            Outcome::Unsupported(what) => Status::Unknown(Unresolved::because(match options.engine {
                EngineChoice::Direct => unsupported(&what),
                EngineChoice::Mona(_) | EngineChoice::MonaProgram(_) => {
                    Unknown::new(Reason::Unsupported, format!("no formula for MONA: {what}"))
                }
            })),
            Outcome::Stopped { reason, potential_counterexample: found, tried, dropped } => {
                // Drop a potential counterexample if there is no time to validate it.
                let found = found
                    .map(|found| potential_counterexample(&explorer, found))
                    .transpose()?
                    .and_then(Result::ok);
                let has_time = matches!(reason, Unfinished::Stopped(Stop::Time | Stop::Work))
                    && options.budget.check().is_ok();
                let mut unknown =
                    Unresolved { potential_counterexample: found, tried, dropped, ..unfinished(reason) };
                if has_time && options.is_bounded && unknown.why.reason == Reason::WorkLimit {
                    unknown.why = work_limit();
                }
                if has_time && explorer.reached.is_none() {
                    options.budget.progress.enter(Phase::Exploring);
                    unknown.explored = explorer.sweep(options.max_size, options.sweep_states()).0;
                }
                Status::Unknown(unknown)
            }
            Outcome::PotentialCounterexample { tree, marking, kinds, dropped } => {
                let clauses = options.invariants.clauses && options.engine == EngineChoice::Direct;
                let mut unknown =
                    Unresolved { tried: kinds, clauses, dropped, ..Unresolved::because(not_proved(true)) };
                match potential_counterexample(&explorer, (tree, marking))? {
                    Ok(found) => self.judge(found, &mut unknown, &mut explorer),
                    Err(stop) => unknown.why = stop.into(),
                }
                Status::Unknown(unknown)
            }
        };
        // A trace that reaches the error and replays overrides the engine's outcome.
        let Some(reached) = explorer.reached else { return Ok(status) };
        recheck(system, &reached.net, error, &reached.trace)?;
        Ok(Status::Violated(*reached))
    }

    /// Explores until the error is reached: first the instance of the potential counterexample, then the
    /// smallest instances, then the instances of further potential counterexamples.
    fn judge(
        &self,
        mut found: PotentialCounterexample,
        unknown: &mut Unresolved,
        explorer: &mut Explorer<'_>,
    ) {
        let options = self.options;
        options.budget.progress.enter(Phase::Exploring);
        if explorer.reached.is_none() {
            let reach = explorer.reach(&found.tree, &found.marking, options.max_states);
            found.reach = reach.unwrap_or(Reach::Undecided);
            unknown.why = reach.map_or_else(Unknown::from, |reach| not_proved(reach != Reach::Undecided));
        }
        if explorer.reached.is_none() {
            let (explored, stop) = explorer.sweep(options.max_size, options.sweep_states());
            unknown.explored = explored;
            if let Some(stop) = stop {
                unknown.why = stop.into();
            }
        }
        // With MONA, further queries cost far more than they gain.
        if explorer.reached.is_none() && options.engine == EngineChoice::Direct {
            unknown.others = self.further_potential_counterexamples(&found, unknown, explorer);
        }
        unknown.potential_counterexample = Some(found);
    }
}

/// Whether clauses may prove a property for which the direct engine has this outcome.
fn suits_clauses<P>(outcome: &Outcome<P>) -> bool {
    match outcome {
        // Clauses are about a few components, so they do not exclude a state that needs many.
        Outcome::PotentialCounterexample { tree, .. } => tree.size() <= MAX_CANDIDATE,
        Outcome::Unsettled { .. } => true,
        Outcome::Stopped { reason, .. } => matches!(reason, Unfinished::Stopped(Stop::Work)),
        Outcome::Proved { .. } | Outcome::Unsupported(_) => false,
    }
}

/// The engine's share of `budget`: four fifths of the time from `now` to the deadline, if any. The rest is
/// reserved for exploration in case the engine does not finish.
pub(crate) fn engine_budget(budget: &Budget, now: Instant) -> Budget {
    let deadline = budget.deadline.map(|deadline| now + deadline.saturating_duration_since(now) / 5 * 4);
    Budget { deadline, ..budget.clone() }
}

/// The result if a potential counterexample remains. Unless it `is_spurious`, its instance was too large to explore.
pub(crate) fn not_proved(is_spurious: bool) -> Unknown {
    match is_spurious {
        true => Unknown::new(Reason::Inconclusive, "not proved"),
        false => Unknown::new(Reason::StateLimit, "not proved within --max-states"),
    }
}

/// The result if the direct engine does not support `what`.
pub(crate) fn unsupported(what: &str) -> Unknown {
    Unknown::new(Reason::Unsupported, format!("not supported: {what}"))
}

fn unfinished(reason: Unfinished) -> Unresolved {
    let (what, subformula) = match reason {
        Unfinished::Stopped(stop) => return Unresolved::because(stop),
        Unfinished::Mona { what, at } => (what, at),
    };
    let why = match what {
        MonaFailure::Time => Stop::Time.into(),
        MonaFailure::Memory => Stop::Memory.into(),
        MonaFailure::Interrupted => Stop::Interrupted.into(),
        _ => Unknown::new(Reason::EngineFailed, format!("MONA failed: {what}")),
    };
    Unresolved { subformula, ..Unresolved::because(why) }
}
