//! Proofs of liveness properties by rankings, for models with variables: their results and explanations.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_interface::{Bug, CheckResult, Detail, Proof};
use paramcheck_rewriting_certificate::check::{Rejection, ranking};
use paramcheck_rewriting_certificate::data::document::AnyProof;
use paramcheck_rewriting_certificate::data::ranking::{Ranking, RankingCertificate};
use paramcheck_rewriting_clauses::Depth;
use paramcheck_rewriting_model::live::Fairness;
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_ranking::{Gap, explain};
use paramcheck_rewriting_translation::monitor::Monitor;
use paramcheck_text::limits::{Budget, Phase, Stop};

use super::certificate::{Evidence, by_clauses};
use super::properties::Goal;
use super::prover::Prover;
use super::sweep::{Attempt, Sweep, Task};
use paramcheck_rewriting_strategy::live::{below, granted, level, strongest};
use paramcheck_rewriting_strategy::order::LIFT;
use paramcheck_rewriting_strategy::protocol::ranking::{NoRanking, RankingProver};

/// The default work limit of a proof, in budget checks.
const MAX_WORK: u64 = 80_000;

impl Prover<'_> {
    /// Tries to prove a liveness property with the least fairness, and records the outcome in `task`.
    pub(super) fn prove_by_ranking(
        &self,
        sweep: &Sweep<'_>,
        task: &mut Task<'_>,
        budget: &Budget,
    ) -> Result<(), Bug> {
        let Goal::Temporal(temporal) = task.goal else { return Ok(()) };
        let Some(goal) = temporal.goal().filter(|_| self.uses_clauses && sweep.model.plain.is_none()) else {
            return Ok(());
        };
        budget.progress.enter(Phase::Proving);
        let monitors = match Monitor::all(&sweep.model.protocol, goal) {
            Ok(monitors) => monitors,
            Err(reason) => {
                task.fail(Detail::new("ranking", format!("none can be stated, because {reason}")));
                return Ok(());
            }
        };
        let written = &sweep.model.protocol.fairness;
        let choice = sweep.model.core.settings.fairness;
        let mut levels = if goal.is_possibility() { Vec::new() } else { below(choice, written) };
        levels.push(granted(choice, written));
        // The levels ascend, so the proofs for earlier monitors remain valid.
        let mut levels = &levels[..];
        let mut rankings = Vec::new();
        for monitor in &monitors {
            match budget.bounded(self.tuning.work(MAX_WORK), |budget| self.rank(monitor, &mut levels, budget))
            {
                Ok(ranking) => rankings.push(ranking),
                Err(NoRanking::Bug(bug)) => return Err(bug),
                Err(NoRanking::Gap(gap)) => {
                    let text = match gap {
                        Gap::Stopped(Stop::Work) => format!("the search reached its work limit; {LIFT}"),
                        _ => explain::gap(monitor, &gap),
                    };
                    task.fail(Detail::new("ranking", text));
                    return Ok(());
                }
            }
        }
        conclude(sweep, task, goal, &levels[0], &monitors, rankings, budget)
    }

    /// Searches for a proof, and drops the first `levels` of fairness under which there is none.
    fn rank(
        &self,
        monitor: &Monitor,
        levels: &mut &[Fairness],
        budget: &Budget,
    ) -> Result<Ranking, NoRanking> {
        let depth = if self.is_bounded { Depth::Broad } else { Depth::Thorough };
        let mut prover = RankingProver::new(monitor, depth, budget)?;
        loop {
            match prover.prove(&levels[0]) {
                Err(NoRanking::Gap(_)) if levels.len() > 1 => *levels = &levels[1..],
                other => return other,
            }
        }
    }
}

/// Checks the certificate of a proof, and records the result in `task`.
fn conclude(
    sweep: &Sweep<'_>,
    task: &mut Task<'_>,
    goal: LiveGoal<'_>,
    assumed: &Fairness,
    monitors: &[Monitor],
    rankings: Vec<Ranking>,
    budget: &Budget,
) -> Result<(), Bug> {
    let explanation = monitors
        .iter()
        .zip_eq(&rankings)
        .flat_map(|(monitor, ranking)| explain::argument(monitor, &ranking.argument))
        .collect();
    let certificate = RankingCertificate { rankings };
    match ranking::check(&sweep.model.protocol, goal, assumed, &certificate, &budget.with_work(u64::MAX)) {
        Ok(()) => {}
        Err(Rejection::Stopped(_)) => {
            task.fail(Detail::new("ranking", "one was found, but a limit stopped its check"));
            return Ok(());
        }
        Err(rejection) => {
            return Err(Bug::new(format!(
                "the ranking for `{}` is rejected: {rejection}",
                task.property.name
            )));
        }
    }
    let mut result = sweep.result(task, proof(&certificate).into());
    result.scope.settings.fairness =
        if goal.is_possibility() { None } else { Some(level(strongest(assumed))) };
    let evidence =
        Evidence { certificate: Some(AnyProof::Ranking(certificate)), explanation, ..Evidence::default() };
    task.attempt =
        Some(Attempt::Proved(Box::new(CheckResult { evidence: Some(Arc::new(evidence)), ..result })));
    Ok(())
}

/// Describes the method of a proof.
pub(super) fn proof(certificate: &RankingCertificate) -> Proof {
    let proofs = certificate.rankings.iter().flat_map(|ranking| &ranking.proofs);
    Proof { method: "ranking".to_owned(), ..by_clauses(proofs.map(|proof| proof.size()).sum()) }
}
