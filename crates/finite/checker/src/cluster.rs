//! The limits of explicit searches, and the rounds that keep the processes of a cluster together.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::cluster::Job;
use paramcheck_explicit::result::Traversal;
use paramcheck_interface::Options;

use crate::{Declined, Finite, Limits, Space};

/// Returns the limits for the searches of a model. The name of the job has all that can differ between the models of one call.
pub(crate) fn limits<'a>(model: &dyn Finite, options: &Options<'a>, budget: &'a Budget) -> Limits<'a> {
    let job = options.cluster.map(|cluster| {
        let scope = format!("{:?}", model.summary().scope);
        Job::of(cluster).part((scope, options.max_steps, options.reduction))
    });
    // The tables of a single process are bounded by the supervisor, through the budget.
    let memory = job.and(options.memory).and_then(|bytes| usize::try_from(bytes).ok());
    Limits {
        threads: options.threads,
        max_states: options.state_limit(),
        depth: options.max_steps,
        memory,
        job,
        traversal: if options.is_by_novelty {
            Traversal::Novelty { seed: options.seed }
        } else {
            Traversal::BreadthFirst
        },
        ..Limits::new(budget)
    }
}

/// Prepares the searches. A limit that stops one process stops all of them.
pub(crate) fn start<'a>(
    model: &'a dyn Finite,
    options: &Options<'_>,
    limits: &Limits<'_>,
) -> Result<Box<dyn Space + 'a>, Declined> {
    let space = model.space(options, limits.budget);
    if let Some(job) = limits.job {
        let stop = if let Err(Declined::Unknown(why)) = &space { why.reason.stop() } else { None };
        job.part("start").gather(stop.map_or(Ok(Vec::new()), Err), limits.budget)?;
    }
    space
}

/// Checks that every process has budget left, so that they all give up at the same point.
pub(crate) fn roll_call(limits: &Limits<'_>) -> Result<(), Stop> {
    let Some(job) = limits.job else { return Ok(()) };
    job.part("roll call").gather(limits.budget.check().map(|()| Vec::new()), limits.budget).map(drop)
}

/// Lets the other processes know if this one has exhausted its budget while it prepared a search.
pub(crate) fn withdraw(limits: &Limits<'_>) {
    if let Some(job) = limits.job
        && let Err(stop) = limits.budget.check()
    {
        job.withdraw(stop, limits.budget);
    }
}
