//! The budgets of several searches in a row, of replays, and of the processes of a cluster.

use paramcheck_explicit::cluster::Job;
use paramcheck_text::limits::{Budget, Instant, Stop};

/// Returns the budget for replaying what a run with this budget has found. It is [`Budget::for_evidence`], but its time
/// counts from the run's deadline: without a time limit, a verdict must not depend on the speed of the machine.
pub fn for_replay(budget: &Budget) -> Budget {
    let evidence = budget.for_evidence();
    match budget.check() {
        Err(Stop::Interrupted) => evidence,
        _ => {
            let grace = evidence.deadline.map(|end| end.saturating_duration_since(Instant::now()));
            let deadline = budget.deadline.zip(grace).and_then(|(end, grace)| end.checked_add(grace));
            Budget {
                deadline,
                interrupted: budget.interrupted.clone(),
                interrupted_at: budget.interrupted_at,
                ..evidence
            }
        }
    }
}

/// The budget for the first of `remaining` searches that divide the time evenly.
pub fn share(budget: &Budget, remaining: usize) -> Budget {
    let left = budget.deadline.map(|deadline| deadline.saturating_duration_since(Instant::now()));
    match (left, u32::try_from(remaining)) {
        (Some(left), Ok(remaining @ 2..)) => budget.within(left / remaining),
        _ => budget.clone(),
    }
}

/// Checks that every process of `job` has budget left, so that they all give up at the same point.
pub fn roll_call(job: Option<Job<'_>>, budget: &Budget) -> Result<(), Stop> {
    job.map_or(Ok(()), |job| {
        job.part("roll call").gather(budget.check().map(|()| Vec::new()), budget).map(drop)
    })
}
