//! The interim results: the diagnosis of an open property, whenever a better one is known.
//!
//! The strategy offers each open task after each turn. So the test for a change is cheap, and only a change is described.

use std::collections::BTreeMap;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{CheckResult, Detail, PropertyId, Reason, Unknown};
use paramcheck_rewriting_clauses::induction::Diagnosis;
use paramcheck_rewriting_protocol::instance::State;
use paramcheck_rewriting_ranking::{Gap, explain};
use paramcheck_rewriting_strategy::task::{Obstacle, SmtGap, Task};
use paramcheck_rewriting_strategy::views::{FailingSteps, Problem};

use super::{add_obstacle, telling_obstacles};
use crate::evidence::Evidence;
use crate::model::RewritingModel;
use crate::results::induction::liveness::add_gap;
use crate::results::{counters, induction};

/// The rounds from which the gap in a ranking is described, and described again. That needs a search for a state, which
/// the proofs of the first round should not wait for.
const RANKING_ROUNDS: [usize; 2] = [1, 4];

/// The interim results of one check.
pub(crate) struct Interim<'a> {
    model: &'a RewritingModel,
    selected: &'a [PropertyId],
    shown: BTreeMap<PropertyId, Shown>,
}

/// The content of the last interim result of a property.
#[derive(Default)]
struct Shown {
    failing: Vec<FailingSteps>,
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

impl<'a> Interim<'a> {
    pub(crate) fn new(model: &'a RewritingModel, selected: &'a [PropertyId]) -> Self {
        Interim { model, selected, shown: BTreeMap::new() }
    }

    /// Returns the interim result of an open task, if it differs from the last one. If the task is not among the `selected`
    /// ones, it is the premise `fault`, and the result is that of the first proof that waits for it.
    pub(crate) fn update(
        &mut self,
        problem: &Problem<'_>,
        task: &Task<'_>,
        selected: &[Task<'_>],
        budget: &Budget,
    ) -> Option<CheckResult> {
        let model = self.model;
        let is_premise = !self.selected.contains(&task.id);
        let subject = if is_premise { selected.iter().find(|other| other.is_proved())? } else { task };
        let mut result = model.result(subject.property, subject.goal, activity().into());
        if is_premise {
            result.remarks.push(
                "the property holds up to the first runtime error, but `fault` is still open".to_owned(),
            );
        }

        let mut obstacles = telling_obstacles(model, problem, task).into_iter();
        let diagnosis = obstacles.find_map(|obstacle| diagnosed(problem, obstacle, &mut result, budget));
        let finding = diagnosis.and_then(|(_, obstacle)| finding(obstacle));
        let mut failing = problem.failing_steps(task.id, self.selected);
        if is_premise && selected.iter().any(|other| other.decision.is_none()) {
            // An open property lists them.
            failing.retain(|failing| failing.id == task.id);
        }

        let shown = self.shown.entry(task.id).or_default();
        let stage = stage(task);
        let is_early = matches!(finding, Some(Finding::Ranking(_))) && stage <= shown.stage;
        if is_early || failing == shown.failing && finding == shown.finding {
            return None;
        }
        *shown = Shown { failing, finding, stage };

        result.details.extend(induction::failing_steps(model, &shown.failing));
        match diagnosis {
            Some((_, Obstacle::Ranking(monitor, gap))) => {
                add_gap(model, monitor, gap, &mut result, budget);
            }
            Some((origin, obstacle)) => {
                add_obstacle(model, origin, task, obstacle, &mut result, &mut Evidence::default(), budget);
            }
            None => {}
        }

        // Only the details of an interim result are shown.
        result.details.retain(|detail| !detail.is_verbose);
        result.details.extend(result.remarks.drain(..).map(|remark| Detail::new("note", remark)));
        Some(result)
    }

    /// Returns the empty interim result that withdraws the diagnosis of a decided task, if it had one. Its verdict may still have
    /// to wait for `fault`.
    pub(crate) fn withdraw(&mut self, task: &Task<'_>) -> Option<CheckResult> {
        let shown = self.shown.remove(&task.id)?;
        let had_diagnosis =
            self.selected.contains(&task.id) && (shown.finding.is_some() || !shown.failing.is_empty());
        had_diagnosis.then(|| self.model.result(task.property, task.goal, activity().into()))
    }
}

fn activity() -> Unknown {
    Unknown::new(Reason::Interrupted, "searching for a proof")
}

/// Returns a number that grows whenever the gap in a ranking is worth another description.
fn stage(task: &Task<'_>) -> usize {
    let reached = RANKING_ROUNDS.iter().filter(|round| **round <= task.round).count();
    let have_provers_ended = reached > 0 && !task.is_cut_short;
    if have_provers_ended { RANKING_ROUNDS.len() + 1 } else { reached }
}

/// Returns `obstacle` if it has a diagnosis. For a model with counters, it returns one on a reduced problem, and adds its
/// context to `result`.
fn diagnosed<'a, 's>(
    problem: &'a Problem<'s>,
    obstacle: &'a Obstacle,
    result: &mut CheckResult,
    budget: &Budget,
) -> Option<(&'a Problem<'s>, &'a Obstacle)> {
    let Obstacle::Counters(gap) = obstacle else { return finding(obstacle).map(|_| (problem, obstacle)) };

    let mut extended = result.clone();
    let (reduced, obstacles) = counters::add_gap(problem, gap, &mut extended, budget)?;
    let obstacle = obstacles.iter().find(|obstacle| finding(obstacle).is_some())?;
    *result = extended;
    Some((reduced, obstacle))
}

fn finding(obstacle: &Obstacle) -> Option<Finding> {
    match obstacle {
        Obstacle::Clauses(outcomes, position) => match outcomes.best_diagnosis(*position)? {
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
