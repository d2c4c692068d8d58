//! Liveness by rankings and helpful actions, under the weakest fairness for which a proof is found.
//!
//! After a pause, the method repeats the conjecture that was interrupted. From the last default round on, a paused search skips
//! the weaker fairness levels that remain, and uses the granted one. If it conjectures the same argument there, it resumes
//! the interrupted search for the proof of that argument.

pub mod diagnosis;
mod discharge;
mod export;
pub mod prover;
mod restarts;

use std::collections::VecDeque;
use std::ops::Range;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Phase};
use paramcheck_rewriting_certificate::check::ranking::check_monitors;
use paramcheck_rewriting_certificate::data::ranking::{Ranking, RankingCertificate};
use paramcheck_rewriting_clauses::Depth;
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_ranking::{Gap, Skipped, explain};
use paramcheck_rewriting_rules::live::Fairness;
use paramcheck_rewriting_search::fairness::{below, granted, strongest};
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_translation::monitor::{Case, Monitor};

use self::prover::{NoRanking, RankingProver};
use crate::facts::Draft;
use crate::methods::{Input, SingleMethod, over_inputs};
use crate::table::MethodId;
use crate::table::parts::{
    RANKING_CASES, RANKING_CONSERVATION, RANKING_DEADLINES, RANKING_EQUATIONS, RANKING_LEMMAS,
    RANKING_ORDERS, RANKING_PLAIN,
};
use crate::task::{Obstacle, Proof, Target};
use crate::turn::{Attempt, Ending, require};
use crate::verdict::accepted;
use crate::views::counters::needs_reduction;
use crate::views::{Guide, Problem};

pub(crate) fn start<'p, 's>(problem: &'p Problem<'s>) -> SingleMethod<'p, 's> {
    let lemmas = Input { part: RANKING_LEMMAS, method: start_with(problem, Guides::Lemmas) };
    let orders = Input { part: RANKING_ORDERS, method: start_with(problem, Guides::Orders) };
    let plain = Input { part: RANKING_PLAIN, method: start_with(problem, Guides::Plain) };
    let mut method = over_inputs(problem, vec![lemmas, orders, plain]);

    Box::new(move |target, draft, turn| {
        // With all actions, a component that is stuck must be told from one that starves. That rarely succeeds.
        if let LiveGoal::LocalDeadlock(_) = target.live_goal() {
            require(!problem.subject.protocol.actions.is_empty())?;
            if draft.task(target.id).paused.contains(&MethodId::Draining) && !turn.is_last() {
                return Err(Ending::Postponed);
            }
        }
        method(target, draft, turn)
    })
}

/// Starts the attempt that drops actions. It has a share of its own, since it often needs most of one.
pub(crate) fn drain<'p, 's>(problem: &'p Problem<'s>) -> SingleMethod<'p, 's> {
    start_with(problem, Guides::Draining)
}

/// The additions to the model, besides the sets after `by`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Guides {
    Plain,
    /// None, but the proof may drop actions.
    Draining,
    /// The liveness properties after `by`.
    Lemmas,
    /// The orders from history that the samples suggest.
    Orders,
}

/// Starts the attempts with one guide after another.
fn start_with<'p, 's>(problem: &'p Problem<'s>, kind: Guides) -> SingleMethod<'p, 's> {
    let mut failed = 0;
    let mut search: Option<Search<'s>> = None;
    Box::new(move |target, draft, turn| {
        require(problem.tuning.uses_clauses() && !needs_reduction(problem.subject.protocol))?;
        let guides = match kind {
            Guides::Plain => std::slice::from_ref(problem.with_sets(target)?),
            Guides::Draining => {
                require(target.live_goal().is_possibility() && !problem.subject.protocol.actions.is_empty())?;
                std::slice::from_ref(problem.with_sets(target)?)
            }
            Guides::Lemmas => problem.with_lemmas(target, draft)?,
            Guides::Orders => problem.with_orders(target, turn.budget)?,
        };

        // The weaker levels of fairness must not use up all work, if no small instance refutes them.
        if turn.is_last()
            && let Some(paused) = &mut search
        {
            paused.skip_weaker_levels();
        }

        while let Some(guide) = guides.get(failed) {
            match search.get_or_insert_with(|| Search::new(problem.subject, guide, kind, target)).resume(
                problem,
                target,
                draft,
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
    kind: Guides,
    /// The fairness levels that remain. They ascend, so the proofs for earlier monitors remain valid.
    levels: VecDeque<Fairness>,
    /// The monitors of the guide, of which some may have been replaced by their cases.
    monitors: Vec<&'s Monitor>,
    /// The attempts that remain for the next monitor, or for the one whose case that is.
    division: Division<'s>,
    /// The proofs for the first monitors.
    rankings: Vec<Ranking>,
    /// The argument of each, as lines of text.
    arguments: Vec<Vec<String>>,
    /// The names of the invariants that they establish.
    invariants: Vec<String>,
    /// The search for the next one.
    prover: Option<RankingProver<'s>>,
}

/// The order in which a monitor is tried as a whole, and by its cases. A busy component moves if the system drains, and an
/// idle one if work backs up to it.
#[derive(Clone, Copy)]
enum Division<'s> {
    /// The order has not been chosen.
    Open,
    /// The monitor is tried, and then its cases.
    CasesNext,
    /// The cases from this position on are tried, and then this monitor.
    WholeNext(usize, &'s Monitor),
    /// Nothing follows the current attempt.
    Last,
}

impl<'s> Search<'s> {
    fn new(subject: Subject<'s>, guide: &'s Guide, kind: Guides, target: Target<'_>) -> Self {
        let protocol = subject.protocol;
        let mut levels = below(subject.fairness, &protocol.fairness);
        levels.retain(|level| !target.live_goal().is_possibility() && strongest(level) >= guide.strength);
        levels.push(granted(subject.fairness, &protocol.fairness));
        Search {
            guide,
            kind,
            levels: levels.into(),
            monitors: guide.monitors.iter().collect(),
            division: Division::Open,
            rankings: Vec::new(),
            arguments: Vec::new(),
            invariants: Vec::new(),
            prover: None,
        }
    }

    /// Replaces some monitors, of which one is being tried, and goes on with the first new one. It keeps the samples.
    fn replace(&mut self, positions: Range<usize>, monitors: &'s [Monitor], seed: u64) {
        self.rankings.truncate(positions.start);
        self.arguments.truncate(positions.start);
        self.monitors.splice(positions, monitors);

        let earlier = self.prover.take().expect("a monitor is being tried");
        self.prover.insert(RankingProver::draining(&monitors[0], seed)).samples = earlier.samples;
    }

    /// Goes on with the fairness that the model grants.
    fn skip_weaker_levels(&mut self) {
        self.levels.drain(..self.levels.len() - 1);
    }

    fn resume(
        &mut self,
        problem: &Problem<'_>,
        target: Target<'_>,
        draft: &mut Draft<'_>,
        budget: &Budget,
    ) -> Attempt {
        while self.levels.len() > 1
            && draft.task(target.id).refuted_levels.contains_key(&strongest(&self.levels[0]))
        {
            self.levels.pop_front();
        }

        // The gap that remains after dropping actions says more.
        let is_drained = |obstacle: &Obstacle| matches!(obstacle, Obstacle::Ranking(monitor, _) if !monitor.dropped.is_empty());
        let is_explained = self.guide.is_written
            && (self.kind == Guides::Draining || !draft.task(target.id).obstacles.iter().any(is_drained));

        let start = if self.kind == Guides::Draining { RankingProver::draining } else { RankingProver::new };
        let skipped = Skipped {
            conservation: RANKING_CONSERVATION.is_skipped(problem.tuning),
            deadlines: RANKING_DEADLINES.is_skipped(problem.tuning),
            equations: RANKING_EQUATIONS.is_skipped(problem.tuning),
        };

        let may_divide = self.kind == Guides::Draining && !RANKING_CASES.is_skipped(problem.tuning);

        budget.progress.enter(Phase::Proving);
        while let Some(&monitor) = self.monitors.get(self.rankings.len()) {
            let prover = self.prover.get_or_insert_with(|| start(monitor, problem.tuning.seed));
            prover.hints.skipped = skipped;
            if let Division::Open = self.division {
                let position = self.rankings.len();
                if !may_divide || monitor.cases.is_empty() {
                    self.division = Division::Last;
                } else if prover.prefers_cases(budget)? {
                    self.division = Division::WholeNext(position, monitor);
                    self.replace(position..position + 1, &monitor.cases, problem.tuning.seed);
                    continue;
                } else {
                    self.division = Division::CasesNext;
                }
            }

            let proved = prover.prove(&self.levels[0], Depth::Broad, budget);
            if let Some(tree) = prover.samples.faulty() {
                draft.observations().faulty.get_or_insert_with(|| tree.clone());
            }

            match proved {
                Ok(ranking) => {
                    self.arguments.push(explain::argument(&prover.monitor, &ranking.argument));
                    self.rankings.push(ranking);
                    self.invariants.append(&mut prover.invariants);
                    if monitor.case != Some(Case::Idle) {
                        self.division = Division::Open;
                    }

                    // The monitors of `local_deadlock` have the same protocol, so they can share their samples.
                    let finished = self.prover.take().expect("the prover has run");
                    if let LiveGoal::LocalDeadlock(_) = target.live_goal()
                        && let Some(next) = self.monitors.get(self.rankings.len())
                    {
                        self.prover.insert(start(next, problem.tuning.seed)).samples = finished.samples;
                    }
                }
                Err(NoRanking::Bug(bug)) => return Err(bug.into()),
                Err(NoRanking::Gap(Gap::Stopped(stop))) => {
                    // Even without an argument, the user should learn how far the search has come.
                    let is_first =
                        !draft.task(target.id).obstacles.iter().any(|it| matches!(it, Obstacle::Ranking(..)));
                    let gap = prover.closest().cloned().or(is_first.then_some(Gap::Stopped(stop)));
                    if let Some(gap) = gap
                        && is_explained
                    {
                        draft.note(
                            target.id,
                            Obstacle::Ranking(Box::new((*prover.monitor).clone()), gap.into()),
                        );
                    }
                    return Err(stop.into());
                }
                Err(NoRanking::Gap(_)) if self.levels.len() > 1 => {
                    self.levels.pop_front();
                }
                Err(NoRanking::Gap(_)) if let Division::CasesNext = self.division => {
                    let position = self.rankings.len();
                    self.division = Division::Last;
                    self.replace(position..position + 1, &monitor.cases, problem.tuning.seed);
                }
                Err(NoRanking::Gap(_)) if let Division::WholeNext(position, whole) = self.division => {
                    self.division = Division::Last;
                    self.replace(
                        position..position + whole.cases.len(),
                        std::slice::from_ref(whole),
                        problem.tuning.seed,
                    );
                }
                Err(NoRanking::Gap(gap)) => {
                    if is_explained {
                        draft.note(
                            target.id,
                            Obstacle::Ranking(Box::new((*prover.monitor).clone()), gap.into()),
                        );
                    }
                    return Err(Ending::Exhausted);
                }
            }
        }

        let assumed = &self.levels[0];
        let certificate = RankingCertificate { rankings: self.rankings.clone() };
        let checked =
            check_monitors(&self.guide.monitors, assumed, &certificate, &budget.with_work(u64::MAX));
        accepted(&target.property.name, checked)?.map_err(|_| Ending::Exhausted)?;

        let mut argument = self.guide.lines(&target.property.name, &self.invariants);
        argument.extend(match target.live_goal() {
            LiveGoal::LocalDeadlock(_) => by_types(&self.monitors, &self.arguments),
            LiveGoal::States(_) | LiveGoal::Response(_) => self.arguments.concat(),
        });
        Ok(Proof::Ranking {
            strength: strongest(assumed),
            certificate,
            extension: self.guide.extension.clone(),
            argument,
        }
        .into())
    }
}

/// Joins the `arguments` for the monitors of `local_deadlock`. Each is written once, after the types that it serves.
fn by_types(monitors: &[&Monitor], arguments: &[Vec<String>]) -> Vec<String> {
    let name = explain::subject(monitors[0], 0);
    let proofs =
        monitors.iter().map(|monitor| explain::circumstances(monitor)).zip_eq(arguments).collect_vec();
    let mut lines = Vec::new();
    for proof @ (circumstances, argument) in proofs.iter().unique() {
        let served = monitors.iter().zip_eq(&proofs).filter(|(_, own)| *own == proof);
        let mut types = served.map(|(monitor, _)| monitor.protocol.type_name(&monitor.subjects()[0].ty));
        lines.push(format!(
            "Goal for each {} `{name}`{circumstances}: a step can change it, or it may stop.",
            types.join(" or ")
        ));
        lines.extend_from_slice(argument);
    }
    lines
}
