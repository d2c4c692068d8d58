//! Liveness by rankings and helpful actions, under the weakest fairness that suffices.

use std::collections::VecDeque;

use itertools::Itertools;
use paramcheck_rewriting_certificate::check::ranking::check;
use paramcheck_rewriting_certificate::data::ranking::{Ranking, RankingCertificate};
use paramcheck_rewriting_clauses::Depth;
use paramcheck_rewriting_model::live::Fairness;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_ranking::{Gap, explain};
use paramcheck_rewriting_translation::monitor::Monitor;
use paramcheck_text::limits::{Budget, Phase};

use crate::live::{below, granted, strongest};
use crate::methods::Method;
use crate::problem::Problem;
use crate::protocol::ranking::{NoRanking, RankingProver};
use crate::recheck::accepted;
use crate::subject::Subject;
use crate::task::{Attempt, Ending, Obstacle, Proof, Task, require};

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    let mut search = None;
    Box::new(move |task, turn| {
        require(problem.tuning.uses_clauses())?;
        let monitors = problem.monitors(task)?;
        search.get_or_insert_with(|| Search::new(problem.subject, monitors, task)).resume(task, turn.budget)
    })
}

struct Search<'s> {
    protocol: &'s Protocol,
    monitors: &'s [Monitor],
    /// The fairness levels that remain. They ascend, so the proofs for earlier monitors remain valid.
    levels: VecDeque<Fairness>,
    /// The proofs for the first monitors.
    rankings: Vec<Ranking>,
    /// The search for the next one.
    prover: Option<RankingProver<'s>>,
}

impl<'s> Search<'s> {
    fn new(subject: Subject<'s>, monitors: &'s [Monitor], task: &Task<'_>) -> Self {
        let protocol = subject.protocol;
        let mut levels = below(subject.fairness, &protocol.fairness);
        levels.retain(|_| !task.live_goal().is_possibility());
        levels.push(granted(subject.fairness, &protocol.fairness));
        Search { protocol, monitors, levels: levels.into(), rankings: Vec::new(), prover: None }
    }

    fn resume(&mut self, task: &mut Task<'_>, budget: &Budget) -> Attempt {
        while self.levels.len() > 1 && task.refuted_levels.contains_key(&strongest(&self.levels[0])) {
            self.levels.pop_front();
        }

        budget.progress.enter(Phase::Proving);
        while let Some(monitor) = self.monitors.get(self.rankings.len()) {
            let prover = self.prover.get_or_insert_with(|| RankingProver::new(monitor));
            match prover.prove(&self.levels[0], Depth::Broad, budget) {
                Ok(ranking) => {
                    self.rankings.push(ranking);
                    self.prover = None;
                }
                Err(NoRanking::Bug(bug)) => return Err(bug.into()),
                Err(NoRanking::Gap(Gap::Stopped(stop))) => return Err(stop.into()),
                Err(NoRanking::Gap(_)) if self.levels.len() > 1 => _ = self.levels.pop_front(),
                Err(NoRanking::Gap(gap)) => {
                    task.note(Obstacle::Ranking(monitor.clone().into(), gap.into()));
                    return Err(Ending::Exhausted);
                }
            }
        }

        let assumed = &self.levels[0];
        let certificate = RankingCertificate { rankings: self.rankings.clone() };
        let checked =
            check(self.protocol, task.live_goal(), assumed, &certificate, &budget.with_work(u64::MAX));
        accepted(&task.property.name, checked)?.map_err(|_| Ending::Exhausted)?;

        let mut argument = Vec::new();
        for (monitor, ranking) in self.monitors.iter().zip_eq(&self.rankings) {
            argument.extend(explain::argument(monitor, &ranking.argument));
        }
        Ok(Proof::Ranking { strength: strongest(assumed), certificate, argument }.into())
    }
}
