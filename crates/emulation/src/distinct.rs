//! Counting states of which several processes may have the same.

use paramcheck_nets::explore::cluster::Job;
use paramcheck_nets::explore::system::State;
use paramcheck_text::limits::{Budget, Stop};

/// How many different states the processes of `job` have; `own` are those of this one.
///
/// # Errors
/// A limit was reached in some process, or one is lost.
pub(crate) fn distinct<S: State>(
    job: Job<'_>,
    own: impl IntoIterator<Item = S>,
    budget: &Budget,
) -> Result<u64, Stop> {
    let mut dealt = Vec::new();
    job.deal(own, |state| dealt.push(state), budget)?;
    dealt.sort_unstable();
    dealt.dedup();
    Ok(job.gather(Ok(vec![dealt.len() as u64]), budget)?.concat().iter().sum())
}
