//! Tracks the diagnosis of each open property, so that the user sees a better one as soon as it is known.
//!
//! The strategy offers each open task after each turn. After the first turn of the clause engine, `mutex` may have a
//! counterexample to induction, which is examined and shown. The next ten turns may leave it as it is. So the test for
//! a change is cheap, and only a change is examined.

use std::collections::BTreeMap;

use paramcheck_base::limits::Budget;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_clauses::induction::Diagnosis;
use paramcheck_rewriting_protocol::instance::State;
use paramcheck_rewriting_ranking::{Gap, explain};
use paramcheck_rewriting_strategy::facts::{Facts, FailingSteps};
use paramcheck_rewriting_strategy::task::{Obstacle, SmtGap, Task};
use paramcheck_rewriting_strategy::views::Problem;

use super::counters::{self, Causes, ExaminedCounters};
use super::induction::liveness;
use super::obstacles::{self, Examined};
use crate::model::RewritingModel;

/// The rounds from which the gap in a ranking is described, and described again. That needs a search for a state, which
/// the proofs of the first round should not wait for.
const RANKING_ROUNDS: [usize; 2] = [1, 4];

/// The diagnoses that one check has shown.
pub(crate) struct Diagnoses<'a> {
    selected: &'a [PropertyId],
    shown: BTreeMap<PropertyId, Shown>,
}

/// The content of the last interim result of a property.
#[derive(Default)]
struct Shown {
    failing: FailingSteps,
    finding: Option<Finding>,
    stage: usize,
}

/// The identity of a diagnosis.
#[derive(PartialEq)]
enum Finding {
    /// The state of a counterexample to induction for the property at this position.
    State(usize, State),
    NoSmallDeadlock,
    /// The description of the gap in a ranking.
    Ranking(String),
}

/// A new diagnosis of an open task.
pub(crate) struct News<'a, 's, 't> {
    /// The task whose result shows it. For the premise `fault`, that is the first proof that waits for it.
    pub(crate) subject: &'a Task<'t>,
    /// The gap in the proof by counter equations, if the obstacle is on the reduced model.
    pub(crate) counters: Option<ExaminedCounters<'a>>,
    pub(crate) failing_steps: FailingSteps,
    pub(crate) obstacle: Option<Examined<'a, 's>>,
}

/// An obstacle that has a diagnosis.
struct Diagnosed<'a, 's> {
    /// The problem on which it was met.
    problem: &'a Problem<'s>,
    obstacle: &'a Obstacle,
    counters: Option<ExaminedCounters<'a>>,
}

impl<'c> Diagnoses<'c> {
    pub(crate) fn new(selected: &'c [PropertyId]) -> Self {
        Diagnoses { selected, shown: BTreeMap::new() }
    }

    /// Returns the diagnosis of an open task, if it differs from the last one. If the task is not among the selected
    /// ones, it is the premise `fault`.
    pub(crate) fn update<'a, 's, 't>(
        &mut self,
        model: &RewritingModel,
        problem: &'a Problem<'s>,
        known: &'a Facts<'t>,
        task: &'a Task<'t>,
        budget: &Budget,
    ) -> Option<News<'a, 's, 't>> {
        let is_premise = !self.selected.contains(&task.id);
        let selected = || self.selected.iter().map(|id| known.task(*id));
        let subject = if is_premise { selected().find(|other| other.is_proved())? } else { task };

        let mut telling = obstacles::telling(model, problem, task).into_iter();
        let diagnosed = telling.find_map(|obstacle| diagnosed(problem, obstacle, budget));
        let finding = diagnosed.as_ref().and_then(|diagnosed| finding(diagnosed.obstacle));
        let mut failing = known.failing_steps(task.id, self.selected);
        if is_premise && selected().any(Task::is_open) {
            // An open property lists them.
            failing.rows.retain(|row| row.id == task.id);
            failing.table.clear();
        }

        let shown = self.shown.entry(task.id).or_default();
        let stage = stage(task, known.round);
        let is_early = matches!(finding, Some(Finding::Ranking(_))) && stage <= shown.stage;
        if is_early || failing == shown.failing && finding == shown.finding {
            return None;
        }
        *shown = Shown { failing, finding, stage };

        let mut news = News { subject, counters: None, failing_steps: shown.failing.clone(), obstacle: None };
        if let Some(Diagnosed { problem, obstacle, counters }) = diagnosed {
            news.counters = counters;
            news.obstacle = Some(match obstacle {
                // An interim result shows no advice, so the search for an idle component would be wasted.
                Obstacle::Ranking(monitor, gap) => {
                    Examined::Ranking { gap: liveness::examine(model, monitor, gap, budget), idle_type: None }
                }
                _ => obstacles::examine(model, problem, known, task, obstacle, budget),
            });
        }
        Some(news)
    }

    /// Forgets a property that has been decided. Returns whether the user still sees its diagnosis, which must then be
    /// withdrawn: the verdict may have to wait for `fault`.
    pub(crate) fn withdraw(&mut self, id: PropertyId) -> bool {
        let Some(shown) = self.shown.remove(&id) else { return false };
        self.selected.contains(&id) && (shown.finding.is_some() || shown.failing != FailingSteps::default())
    }
}

/// Returns a number that grows whenever the gap in a ranking is worth another description.
fn stage(task: &Task<'_>, current_round: usize) -> usize {
    let reached = RANKING_ROUNDS.iter().filter(|round| **round <= current_round).count();
    let have_provers_ended = reached > 0 && !task.is_cut_short();
    if have_provers_ended { RANKING_ROUNDS.len() + 1 } else { reached }
}

/// Returns `obstacle` if it has a diagnosis. For a model with counters, it returns one on a reduced problem.
fn diagnosed<'a, 's>(
    problem: &'a Problem<'s>,
    obstacle: &'a Obstacle,
    budget: &Budget,
) -> Option<Diagnosed<'a, 's>> {
    let Obstacle::Counters(gap) = obstacle else {
        return finding(obstacle).map(|_| Diagnosed { problem, obstacle, counters: None });
    };

    let (counters, causes) = counters::examine(problem, gap, budget);
    let Causes { problem, obstacles } = causes?;
    let obstacle = obstacles.iter().find(|obstacle| finding(obstacle).is_some())?;
    Some(Diagnosed { problem, obstacle, counters: Some(counters) })
}

fn finding(obstacle: &Obstacle) -> Option<Finding> {
    match obstacle {
        Obstacle::Clauses(gap) => match gap.diagnosis()? {
            Diagnosis::NotInductive(found) => Some(Finding::State(found.property, found.state.clone())),
            Diagnosis::NoSmallDeadlock => Some(Finding::NoSmallDeadlock),
            Diagnosis::GaveUp(_) => None,
        },
        Obstacle::Smt(SmtGap::Open(_, gap)) => {
            Some(Finding::State(gap.property, gap.counterexample.as_ref()?.state.clone()))
        }
        Obstacle::Ranking(monitor, gap) if !matches!(**gap, Gap::Unsupported(_) | Gap::Stopped(_)) => {
            Some(Finding::Ranking(explain::gap::summary(monitor, gap)))
        }
        _ => None,
    }
}
