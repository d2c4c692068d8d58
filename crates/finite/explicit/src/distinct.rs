//! Counts distinct states across processes whose sets may overlap.

use paramcheck_base::limits::{Budget, Stop};

use crate::cluster::Job;
use crate::system::State;
use crate::table::Table;

/// The number of different states among `states` and those that the other processes of `job` pass. All have one width.
///
/// # Errors
/// A limit was reached in some process, or one is lost.
pub fn distinct<S: State>(
    job: Option<Job<'_>>,
    states: impl IntoIterator<Item = S>,
    budget: &Budget,
) -> Result<usize, Stop> {
    let mut table = None;
    let mut add = |state: S| {
        table.get_or_insert_with(|| Table::new(state.words().len())).number(
            state.words(),
            state.hash(),
            usize::MAX,
        );
    };
    let mut pace = budget.pace();
    match job {
        Some(job) => job.deal(states, add, budget)?,
        None => states.into_iter().try_for_each(|state| pace().map(|()| add(state)))?,
    }
    let count = table.map_or(0, |table| table.len());
    let Some(job) = job else { return Ok(count) };
    Ok(job.gather(Ok(vec![count as u64]), budget)?.concat().iter().sum::<u64>() as usize)
}
