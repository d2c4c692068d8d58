//! Liveness by rankings and helpful actions, under the weakest fairness that suffices.

pub mod diagnosis;
mod discharge;
mod export;
pub mod prover;
mod restarts;

use std::collections::VecDeque;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Phase};
use paramcheck_rewriting_certificate::check::ranking::check_monitors;
use paramcheck_rewriting_certificate::data::ranking::{Ranking, RankingCertificate};
use paramcheck_rewriting_clauses::Depth;
use paramcheck_rewriting_ranking::{Gap, explain};
use paramcheck_rewriting_rules::live::Fairness;

use self::prover::{NoRanking, RankingProver};
use crate::fairness::{below, granted, strongest};
use crate::methods::{Input, Method, over_inputs};
use crate::recheck::accepted;
use crate::subject::Subject;
use crate::task::{Attempt, Ending, Obstacle, Proof, Task, require};
use crate::tuning::rounds::ORDERS_ROUND;
use crate::views::counters::needs_reduction;
use crate::views::{Guide, Problem};

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    let lemmas = Input { name: "ranking/lemmas", method: start_with(problem, Guides::Lemmas) };
    let orders = Input { name: "ranking/orders", method: start_with(problem, Guides::Orders) };
    let plain = Input { name: "ranking/plain", method: start_with(problem, Guides::Plain) };
    over_inputs(problem, vec![lemmas, orders, plain])
}

/// The additions to the model, besides the sets after `by`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Guides {
    Plain,
    /// The liveness properties after `by`.
    Lemmas,
    /// The orders from history that the samples suggest.
    Orders,
}

/// Starts the attempts with one guide after another.
fn start_with<'p, 's>(problem: &'p Problem<'s>, kind: Guides) -> Method<'p, 's> {
    let mut failed = 0;
    let mut search = None;
    Box::new(move |task, turn| {
        require(problem.tuning.uses_clauses() && !needs_reduction(problem.subject.protocol))?;
        let guides = match kind {
            Guides::Plain => std::slice::from_ref(problem.with_sets(task)?),
            Guides::Lemmas => problem.with_lemmas(task)?,
            Guides::Orders if turn.round < ORDERS_ROUND => return Err(Ending::Postponed),
            Guides::Orders => problem.with_orders(task, turn.budget)?,
        };

        while let Some(guide) = guides.get(failed) {
            match search.get_or_insert_with(|| Search::new(problem.subject, guide, task)).resume(
                problem,
                task,
                turn.budget,
            ) {
                Err(Ending::Exhausted) => failed += 1,
                attempt => return attempt,
            }
            search = None;
        }
        Err(Ending::Exhausted)
    })
}

/// The search for a proof with one guide.
struct Search<'s> {
    guide: &'s Guide,
    /// The fairness levels that remain. They ascend, so the proofs for earlier monitors remain valid.
    levels: VecDeque<Fairness>,
    /// The proofs for the first monitors.
    rankings: Vec<Ranking>,
    /// The names of the invariants that they establish.
    invariants: Vec<String>,
    /// The search for the next one.
    prover: Option<RankingProver<'s>>,
}

impl<'s> Search<'s> {
    fn new(subject: Subject<'s>, guide: &'s Guide, task: &Task<'_>) -> Self {
        let protocol = subject.protocol;
        let mut levels = below(subject.fairness, &protocol.fairness);
        levels.retain(|level| !task.live_goal().is_possibility() && strongest(level) >= guide.strength);
        levels.push(granted(subject.fairness, &protocol.fairness));
        Search { guide, levels: levels.into(), rankings: Vec::new(), invariants: Vec::new(), prover: None }
    }

    fn resume(&mut self, problem: &Problem<'_>, task: &mut Task<'_>, budget: &Budget) -> Attempt {
        while self.levels.len() > 1 && task.refuted_levels.contains_key(&strongest(&self.levels[0])) {
            self.levels.pop_front();
        }

        let is_explained = self.guide.is_written;
        budget.progress.enter(Phase::Proving);
        while let Some(monitor) = self.guide.monitors.get(self.rankings.len()) {
            let prover = self.prover.get_or_insert_with(|| RankingProver::new(monitor, problem.tuning.seed));
            let proved = prover.prove(&self.levels[0], Depth::Broad, budget);
            if let Some(tree) = prover.samples.faulty() {
                problem.seen.borrow_mut().faulty.get_or_insert_with(|| tree.clone());
            }

            match proved {
                Ok(ranking) => {
                    self.rankings.push(ranking);
                    self.invariants.append(&mut prover.invariants);
                    self.prover = None;
                }
                Err(NoRanking::Bug(bug)) => return Err(bug.into()),
                Err(NoRanking::Gap(Gap::Stopped(stop))) => {
                    if let Some(gap) = prover.closest().filter(|_| is_explained) {
                        task.note(Obstacle::Ranking(monitor.clone().into(), gap.clone().into()));
                    }
                    return Err(stop.into());
                }
                Err(NoRanking::Gap(_)) if self.levels.len() > 1 => _ = self.levels.pop_front(),
                Err(NoRanking::Gap(gap)) => {
                    if is_explained {
                        task.note(Obstacle::Ranking(monitor.clone().into(), gap.into()));
                    }
                    return Err(Ending::Exhausted);
                }
            }
        }

        let assumed = &self.levels[0];
        let certificate = RankingCertificate { rankings: self.rankings.clone() };
        let checked =
            check_monitors(&self.guide.monitors, assumed, &certificate, &budget.with_work(u64::MAX));
        accepted(&task.property.name, checked)?.map_err(|_| Ending::Exhausted)?;

        let mut argument = self.guide.lines(&task.property.name, &self.invariants);
        for (monitor, ranking) in self.guide.monitors.iter().zip_eq(&self.rankings) {
            argument.extend(explain::argument(monitor, &ranking.argument));
        }
        Ok(Proof::Ranking {
            strength: strongest(assumed),
            certificate,
            extension: self.guide.extension.clone(),
            argument,
        }
        .into())
    }
}
