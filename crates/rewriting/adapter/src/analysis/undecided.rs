//! Collects what is known about a property that no method has decided.
//!
//! For `mutex`, that may be: the provers ran out of work, the clause engine has a counterexample to induction, `enter`
//! does not preserve the invariants, and the next instance worth checking has four nodes. If a runtime error is
//! reachable, or there is no initial state, nothing else is examined, since no lemma would help.

use std::ops::RangeInclusive;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{PropertyId, Reason, Unknown};
use paramcheck_rewriting_protocol::model::Pinned;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::sizes::{MAJORITY_COUNT, types_with_thresholds};
use paramcheck_rewriting_strategy::facts::{Facts, FailingSteps};
use paramcheck_rewriting_strategy::task::{Obstacle, Task};
use paramcheck_rewriting_strategy::views::Problem;
use paramcheck_rewriting_translation::theory::Approximations;
use paramcheck_rewriting_unfolding::enumerate::nearest_sizes;

use super::obstacles::{self, Examined};
use super::other_numbers::{self, OtherNumbers};
use crate::model::{RewritingModel, sizes};

/// The maximum distance between the explored sizes and a suggested larger size.
const MAX_GAP: usize = 64;

/// The facts about a property that is open after the last turn.
pub(crate) struct Undecided<'a, 's> {
    /// The reason that the strategy gives.
    pub(crate) why: Unknown,
    /// Whether a limit of the user has ended the run.
    pub(crate) is_stopped: bool,
    /// Whether the user has asked only for the table of the invariants as they are written.
    pub(crate) is_only_induction: bool,
    /// An instance with a reachable runtime error, unless the property is `fault`.
    pub(crate) faulty: Option<RewritingTree>,
    /// Whether the search for an initial state has failed.
    pub(crate) lacks_start: bool,
    /// The sizes at which no instance has a counterexample.
    pub(crate) covered: RangeInclusive<usize>,
    /// The obstacles, unless a runtime error or the lack of an initial state is all that matters.
    pub(crate) diagnosis: Option<Diagnosis<'a, 's>>,
}

impl Undecided<'_, '_> {
    /// Whether a runtime error is the only reason to report. The driver then shows its trace, unless the run has been
    /// stopped.
    pub(crate) fn is_due_to_fault(&self) -> bool {
        self.faulty.is_some() && !self.is_stopped && self.why.reason != Reason::Unsupported
    }
}

/// The facts that may help the user to a verdict.
pub(crate) struct Diagnosis<'a, 's> {
    /// The largest instance without a counterexample, beyond the covered sizes.
    pub(crate) largest_cleared: Option<&'a RewritingTree>,
    /// The arithmetic that the built-in provers do not compute, if only Z3 has an obstacle to show.
    pub(crate) approximations: Option<&'a Approximations>,
    pub(crate) obstacles: Vec<Examined<'a, 's>>,
    pub(crate) failing_steps: FailingSteps,
    pub(crate) next: Option<NextInstances>,
    pub(crate) other_numbers: Option<OtherNumbers<'a>>,
}

/// The instances that the user should check next.
pub(crate) enum NextInstances {
    /// All those with up to this many components.
    UpTo(usize),
    /// Those with the sizes per type and the bounds of this one.
    Like(RewritingTree),
}

/// Examines an open `task`. The `selected` properties get results of their own.
pub(crate) fn examine<'a, 's>(
    model: &RewritingModel,
    problem: &'a Problem<'s>,
    known: &Facts<'_>,
    task: &'a Task<'_>,
    selected: &[PropertyId],
    budget: &Budget,
) -> Undecided<'a, 's> {
    let mut undecided = Undecided {
        why: task.why(budget),
        is_stopped: budget.check().is_err(),
        is_only_induction: problem.tuning.is_only_induction,
        faulty: if model.is_fault(task.property) { None } else { known.seen().faulty.clone() },
        lacks_start: known.lacks_start(),
        covered: *problem.sizes().start()..=task.explored.up_to_size,
        diagnosis: None,
    };
    if !undecided.is_due_to_fault() && !undecided.lacks_start {
        undecided.diagnosis = Some(diagnose(model, problem, known, task, selected, budget));
    }
    undecided
}

fn diagnose<'a, 's>(
    model: &RewritingModel,
    problem: &'a Problem<'s>,
    known: &Facts<'_>,
    task: &'a Task<'_>,
    selected: &[PropertyId],
    budget: &Budget,
) -> Diagnosis<'a, 's> {
    let largest_cleared = problem.largest_cleared(task, budget);

    let mut telling = obstacles::telling(model, problem, task);
    telling.retain(|obstacle| !obstacles::is_about_violated(problem, known, obstacle));
    let approximations = match (&telling[..], problem.translated()) {
        ([Obstacle::Smt(_)], Some(theory)) => Some(&theory.translation.approximated),
        _ => None,
    };
    let obstacles = telling
        .into_iter()
        .map(|obstacle| obstacles::examine(model, problem, known, task, obstacle, budget))
        .collect_vec();

    // The steps of other invariants are of interest only if a missing lemma or a hard step is the obstacle.
    let mut failing_steps = known.failing_steps(task.id, selected);
    if !obstacles.iter().any(Examined::has_counterexample_to_induction) {
        for rows in [&mut failing_steps.rows, &mut failing_steps.table] {
            rows.retain(|row| selected.contains(&row.id) || row.id == task.id || row.has_undecided_cell());
        }
    }

    let next = next_instances(model, problem, known, task, budget);
    let other_numbers = other_numbers::find(model, problem.tuning, task, budget);
    Diagnosis { largest_cleared, approximations, obstacles, failing_steps, next, other_numbers }
}

fn next_instances(
    model: &RewritingModel,
    problem: &Problem<'_>,
    known: &Facts<'_>,
    task: &Task<'_>,
    budget: &Budget,
) -> Option<NextInstances> {
    // A check of selected sizes needs all values of the parameters.
    let has_all_values = known.seen().starts.pinned.is_empty()
        && !matches!(model.protocol.parameters.pinned, Pinned::Unread(_));
    let has_searched = task.gap.is_some() || task.explored.up_to_size > 0;
    if !has_all_values || !has_searched {
        return None;
    }

    let system = &model.core.system;
    let smallest = known.seen().starts.smallest_nonvacuous.unwrap_or(*problem.sizes().start());
    let needed = if types_with_thresholds(&model.protocol).is_empty() { 0 } else { MAJORITY_COUNT };
    let explored = task.explored.up_to_size.max(smallest.max(needed).saturating_sub(1));
    let size = nearest_sizes(system, explored, MAX_GAP, budget).ok()?.1?;
    if !system.bounded.is_empty() || sizes::per_type(system, size + 1).is_none() {
        return problem.next_instance(task).map(NextInstances::Like);
    }

    // The clause engine has said what to do, and one more component hardly ever helps then.
    let has_advice = !obstacles::is_approximated(problem)
        && task.obstacles.iter().any(|obstacle| matches!(obstacle, Obstacle::Clauses(..)));
    (!has_advice).then_some(NextInstances::UpTo(size))
}
