//! The budgets of several searches in a row, and of the processes of a cluster.

use paramcheck_base::limits::{Budget, Instant, Stop};
use paramcheck_explicit::cluster::Job;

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
