//! Chooses the steps that a proof of `possible` drops. Any choice is sound.
//!
//! The steps that remain should *drain* the system: they finish the work in progress, and begin none. So a kind of steps is
//! dropped whenever the samples still reach the goal without it.
//!
//! The choice goes through the actions in their order, and is made again whenever a refuted obligation adds a sample. The first
//! argument is that all kept actions stop, inside and outside of waits. This attempt has no restarts and no orders from history.
//!
//! For `local_deadlock`, a busy component moves if the system drains, but an idle one moves if work backs up to it. So if a whole
//! monitor fails, it is divided into these two cases (`ranking/cases`). They come first if the kept steps have a cycle in the samples,
//! but those of neither case do. A case also gets the linear equations that hold on every sampled edge of a link, such as the
//! conservation of credits, as conjectured invariants (`ranking/conservation`).

use paramcheck_base::graph::components;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_translation::monitor::Monitor;

use crate::samples::{Graph, Samples, Step};
use crate::waits::Waits;

/// The number of steps whose traversal counts as one check of the budget.
const STEPS_PER_CHECK: usize = 20_000;

/// The sampled states of one instance in which one choice of subjects waits.
struct Region<'a> {
    /// The steps that lead to each state.
    incoming: &'a [Vec<&'a Step>],
    /// Whether the subjects wait in each state. A state whose steps have not been sampled does not count.
    waits: Vec<bool>,
}

impl Region<'_> {
    /// Counts the states from which no path of kept steps ends the wait.
    fn hopeless(&self, dropped: &[usize], budget: &Budget) -> Result<usize, Stop> {
        let mut is_hopeless = self.waits.clone();
        let mut open: Vec<usize> = (0..is_hopeless.len()).filter(|state| !is_hopeless[*state]).collect();
        let mut traversed = 0;
        while let Some(state) = open.pop() {
            traversed += self.incoming[state].len();
            for step in &self.incoming[state] {
                if is_hopeless[step.source] && !dropped.contains(&step.kind) {
                    is_hopeless[step.source] = false;
                    open.push(step.source);
                }
            }
        }

        if traversed >= STEPS_PER_CHECK {
            budget.spend((traversed / STEPS_PER_CHECK) as u64)?;
        }
        Ok(is_hopeless.into_iter().filter(|is_hopeless| *is_hopeless).count())
    }
}

fn incoming(graph: &Graph) -> Vec<Vec<&Step>> {
    let mut incoming = vec![Vec::new(); graph.states.len()];
    for step in &graph.steps {
        incoming[step.target].push(step);
    }
    incoming
}

/// Whether the steps that remain without the [needless](needless_steps) ones form no cycle in the samples.
///
/// # Errors
/// The budget is exhausted.
pub fn drains(monitor: &Monitor, samples: &Samples<'_>, budget: &Budget) -> Result<bool, Stop> {
    let dropped = needless_steps(monitor, samples, budget)?;
    for (_, graph) in &samples.instances {
        let mut successors = vec![Vec::new(); graph.states.len()];
        for step in graph.steps.iter().filter(|step| !dropped.contains(&step.kind)) {
            successors[step.source].push(step.target as u32);
        }

        let numbers = components(successors.len(), |state| &successors[state]);
        let is_on_cycle =
            |state: usize| successors[state].iter().any(|next| numbers[*next as usize] == numbers[state]);
        if (0..successors.len()).any(is_on_cycle) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns the kinds of steps that the samples do not need in order to end the waits of `monitor`. Of two kinds that can
/// replace each other, the first is dropped. The result includes the steps that `monitor` drops already.
///
/// # Errors
/// The budget is exhausted.
pub fn needless_steps(monitor: &Monitor, samples: &Samples<'_>, budget: &Budget) -> Result<Vec<usize>, Stop> {
    let instances = samples.graphs(budget)?;
    let interpreters = instances.iter().map(|(instance, _)| Interpreter::new(instance, budget)).collect();
    let waits = Waits::new(monitor, samples, interpreters, budget);
    waits.check()?;

    let incoming: Vec<_> = instances.iter().map(|(_, graph)| incoming(graph)).collect();
    let mut regions = Vec::new();
    for points in waits
        .points
        .chunk_by(|left, right| (left.instance, left.subjects) == (right.instance, right.subjects))
    {
        let (_, graph) = instances[points[0].instance];
        let mut waits = vec![false; graph.states.len()];
        for point in points {
            waits[point.state] = graph.is_expanded(point.state);
        }

        // The bounds can make a state hopeless from the start.
        let region = Region { incoming: &incoming[points[0].instance], waits };
        let tolerated = region.hopeless(&monitor.dropped, budget)?;
        regions.push((region, tolerated));
    }

    let mut dropped = monitor.dropped.clone();
    for kind in monitor.kept_steps() {
        budget.check()?;
        dropped.push(kind);
        for (region, tolerated) in &regions {
            if region.hopeless(&dropped, budget)? > *tolerated {
                dropped.pop();
                break;
            }
        }
    }
    dropped.sort_unstable();
    Ok(dropped)
}
