//! Proves a liveness property by rankings: conjectures an argument, and lets the clause engine prove its obligations.
//!
//! A counterexample to an obligation adds samples, and a lemma that stays unknown is avoided in the next argument.

use itertools::Itertools;
use paramcheck_interface::Bug;
use paramcheck_rewriting_certificate::check::Rejection;
use paramcheck_rewriting_certificate::check::ranking::Obligations;
use paramcheck_rewriting_certificate::data::ranking::{Argument, Ranking};
use paramcheck_rewriting_clauses::{Depth, Outcome, Property};
use paramcheck_rewriting_engine::system::ProtocolSystem;
use paramcheck_rewriting_model::live::Fairness;
use paramcheck_rewriting_protocol::goal::Goal;
use paramcheck_rewriting_protocol::model::build::all;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind};
use paramcheck_rewriting_ranking::{Gap, Hints, Samples, conjecture};
use paramcheck_rewriting_translation::monitor::Monitor;
use paramcheck_rewriting_translation::theory::NoTheory;
use paramcheck_text::limits::{Budget, Stop};

use super::clauses::{Claim, Searched, search};

/// The maximum number of arguments that are tried under one fairness assumption.
const MAX_ARGUMENTS: usize = 6;

/// The number of arguments whose helpful actions may block, after which the search ends.
const MAX_BLOCKED: usize = 2;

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

/// The search for the proof of one monitor. What it learns carries over to other fairness assumptions.
pub struct RankingProver<'a> {
    monitor: &'a Monitor,
    samples: Samples<'a>,
    hints: Hints,
    /// The arguments that have failed, each with the reason.
    failed: Vec<(Argument, Gap)>,
    /// The number of those whose helpful actions were not proved to be enabled.
    blocked: usize,
    /// The effort for the obligations of one argument.
    depth: Depth,
    budget: &'a Budget,
}

impl<'a> RankingProver<'a> {
    /// Samples small instances.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn new(monitor: &'a Monitor, depth: Depth, budget: &'a Budget) -> Result<Self, Stop> {
        let samples = Samples::new(monitor, budget)?;
        Ok(RankingProver {
            monitor,
            samples,
            hints: Hints::default(),
            failed: Vec::new(),
            blocked: 0,
            depth,
            budget,
        })
    }

    /// Searches for a proof under the `granted` fairness.
    ///
    /// # Errors
    /// None was found.
    pub fn prove(&mut self, granted: &Fairness) -> Result<Ranking, NoRanking> {
        for _ in 0..MAX_ARGUMENTS {
            let argument = match conjecture(&self.samples, granted, &self.hints, self.budget) {
                Ok(argument) => argument,
                // The argument that has failed came closer to a proof.
                Err(Gap::Stopped(_)) if !self.failed.is_empty() => break,
                Err(_) if !self.hints.unproved.is_empty() => break,
                Err(gap) => return Err(NoRanking::Gap(gap)),
            };
            if self.blocked == MAX_BLOCKED || self.failed.iter().any(|(known, _)| *known == argument) {
                break;
            }
            match self.discharge(&argument, granted) {
                Err(NoRanking::Gap(gap @ (Gap::Lemma(_) | Gap::Enabledness(_)))) => {
                    self.failed.push((argument, gap))
                }
                other => return other,
            }
        }
        // If only the last obligation of some argument is open, that says the most.
        let closest =
            self.failed.iter().rev().map(|(_, gap)| gap).min_by_key(|gap| matches!(gap, Gap::Lemma(_)));
        Err(NoRanking::Gap(closest.unwrap_or_else(|| unreachable!("an argument has failed")).clone()))
    }

    /// Proves the obligations of an argument, or learns from those that fail.
    ///
    /// # Errors
    /// The argument is malformed, or an obligation was not proved.
    pub fn discharge(&mut self, argument: &Argument, granted: &Fairness) -> Result<Ranking, NoRanking> {
        let budget = self.budget;
        let obligations =
            Obligations::new(self.monitor, granted, argument, budget).map_err(
                |rejection| match rejection {
                    Rejection::Stopped(stop) => stop.into(),
                    other => NoRanking::Gap(Gap::Unsupported(other.to_string())),
                },
            )?;
        let Searched { outcomes, certificates, .. } = self.search(&obligations)?;
        let mut proofs = Vec::new();
        let mut open = Vec::new();
        for (obligation, certificate) in obligations.all.iter().zip(certificates) {
            match certificate {
                Some(certificate) => proofs.push(certificate?),
                None => open.push(obligation.lemma.map(|lemma| argument.lemmas[lemma].claim.clone())),
            }
        }
        let Some(first) = open.first().cloned() else {
            for later in proofs.iter_mut().skip(1) {
                later.witnesses.clear();
                later.clauses.clear();
                later.start.clear();
            }
            return Ok(Ranking { argument: argument.clone(), proofs });
        };
        if !self.sample_counterexamples(&outcomes.outcomes[..obligations.all.len()])? {
            self.blocked += usize::from(open.contains(&None));
            self.hints.needs_all_actions = self.blocked > 0;
            self.hints.unproved.extend(open.into_iter().flatten());
        }
        Err(NoRanking::Gap(first.map_or_else(|| Gap::Enabledness(argument.clone()), Gap::Lemma)))
    }

    /// Runs the clause engine. The model's own invariants serve as lemmas.
    fn search(&self, obligations: &Obligations) -> Result<Searched, NoRanking> {
        let (mut translation, goals) = obligations.translate(self.budget).map_err(|reason| match reason {
            NoTheory::Stopped(stop) => stop.into(),
            other => NoRanking::Gap(Gap::Unsupported(other.to_string())),
        })?;
        let sources = obligations
            .all
            .iter()
            .zip(&goals)
            .map(|(obligation, goal)| {
                let error = obligation.error.clone();
                if goal.is_deadlock {
                    all([Expr::condition(ExprKind::Deadlock, error.span), error])
                } else {
                    error
                }
            })
            .collect_vec();
        let mut claims = Vec::new();
        for ((obligation, source), goal) in obligations.all.iter().zip(&sources).zip(goals) {
            let property =
                Property { source: Goal::Condition(source), goal, is_wanted: true, is_obligation: true };
            claims.push(Claim { property, name: &obligation.name });
        }
        for invariant in &self.monitor.protocol.properties {
            let source = Goal::Condition(&invariant.error);
            if let Some(goal) = translation.goal(source).ok().filter(|goal| !goal.is_deadlock) {
                let property = Property { source, goal, is_wanted: false, is_obligation: false };
                claims.push(Claim { property, name: &invariant.name });
            }
        }
        search(&translation, &claims, self.depth, self.budget).map_err(NoRanking::Bug)
    }

    /// Adds the last state of each counterexample to the samples. Returns whether there was one.
    fn sample_counterexamples(&mut self, outcomes: &[Outcome]) -> Result<bool, Stop> {
        let budget = self.budget;
        let mut is_refuted = false;
        for outcome in outcomes {
            let Outcome::Violated { tree, run } = outcome else { continue };
            is_refuted = true;
            self.samples.add(tree, budget, |interpreter| {
                let system = ProtocolSystem::without_initial_states(interpreter.instance, budget);
                system.iter().zip(run.last()).map(|(system, (_, state))| system.unpack(state)).collect()
            })?;
        }
        Ok(is_refuted)
    }
}
