//! The comparison of one verdict on an error condition with exploration.

use thiserror::Error;

use super::sweep::{Observation, Plan};
use crate::{EngineName, Finding, Status, Verdict};
use paramcheck_model::error::NamedError;
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::explore::engine::{End, SearchOptions};
use paramcheck_nets::explore::search::{Reduction, find};
use paramcheck_nets::explore::sweep::ReachedError;
use paramcheck_nets::explore::trace::replay;
use paramcheck_nets::instance::marking::evaluate;
use paramcheck_nets::instance::unfold::unfold;
use paramcheck_text::limits::Budget;

/// The ways in which a verdict can be consistent with exploration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Agreement {
    /// Proved for every size, and no instance of up to this size reaches the error.
    ProvedAndUnreached {
        /// The greatest size that was explored.
        up_to: usize,
    },
    /// Violated, by an instance of the smallest size at which exploration reaches the error, with a
    /// shortest trace of that instance.
    ViolatedAndReached {
        /// The number of components.
        size: usize,
        /// The length of the trace.
        steps: usize,
    },
    /// Violated, while exploration reaches the error at a smaller size.
    ViolatedButSmaller {
        /// The number of components in the verdict.
        size: usize,
        /// The smallest at which exploration reaches the error.
        smallest: usize,
    },
    /// Violated, by an instance larger than those explored, none of which reaches the error.
    ViolatedBeyond {
        /// The number of components in the verdict.
        size: usize,
        /// The greatest size that was explored.
        up_to: usize,
    },
    /// Unknown, and no instance of up to this size reaches the error.
    UnknownAndUnreached {
        /// The greatest size that was explored.
        up_to: usize,
    },
    /// Unknown, while exploration reaches the error: the answer would have been *violated*.
    UnknownButReached {
        /// The smallest number of components at which it is reached.
        size: usize,
        /// The length of a shortest trace.
        steps: usize,
    },
}

/// An inconsistency between a verdict and exploration, which is a bug.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Contradiction {
    /// An engine proved what is reached.
    #[error(
        "engine `{engine}` proved that no instance reaches `{error}`, but one of {size} components does, in {steps} steps"
    )]
    ProvedButReached {
        /// The error.
        error: String,
        /// The engine.
        engine: EngineName,
        /// The number of components of an instance that reaches it.
        size: usize,
        /// In how many steps.
        steps: usize,
    },
    /// The verdict has an instance of a size that exploration excludes.
    #[error(
        "the verdict has an instance of {size} components that reaches `{error}`, but none of up to {up_to} reaches it"
    )]
    ViolatedButUnreached {
        /// The error.
        error: String,
        /// The number of components in the verdict.
        size: usize,
        /// The greatest size that was explored.
        up_to: usize,
    },
    /// The instance of the verdict does not reach the error.
    #[error("the instance of {size} components in the verdict does not reach `{error}`")]
    InstanceUnreached {
        /// The error.
        error: String,
        /// The number of components.
        size: usize,
    },
    /// The trace of the verdict is not a shortest of its instance.
    #[error("the verdict reaches `{error}` in {claimed} steps, but a shortest trace has {shortest}")]
    TraceLength {
        /// The error.
        error: String,
        /// The length of the verdict's trace.
        claimed: usize,
        /// The length of a shortest one.
        shortest: usize,
    },
    /// The verdict claims that sizes were explored without the error at which it is reached.
    #[error(
        "by the verdict no instance of up to {up_to} components reaches `{error}`, but one of {size} does, in {steps} steps"
    )]
    ExploredButReached {
        /// The error.
        error: String,
        /// The size up to which the verdict has explored.
        up_to: usize,
        /// The number of components of an instance that reaches it.
        size: usize,
        /// In how many steps.
        steps: usize,
    },
    /// The smallest instance is another one.
    #[error(
        "the smallest instance in the verdict has {claimed} components, but there are {instances} instances of {size}"
    )]
    SmallestInstance {
        /// The size in the verdict.
        claimed: usize,
        /// A size.
        size: usize,
        /// How many instances it has.
        instances: usize,
    },
    /// Exploration itself is wrong: its trace is invalid.
    #[error("the trace by which exploration reaches `{error}` is invalid: {reason}")]
    Exploration {
        /// The error.
        error: String,
        /// The defect.
        reason: String,
    },
}

/// Compares a verdict with `seen`, in which its error condition has the index `position`. The
/// instance of a violation is explored once more, within `plan` and `budget`.
///
/// # Errors
/// The first contradiction.
pub fn compare(
    system: &System,
    verdict: &Verdict,
    seen: &Observation,
    position: usize,
    plan: &Plan,
    budget: &Budget,
) -> Result<Agreement, Contradiction> {
    let error = &verdict.error;
    if let Some(reached) = seen.smallest.get(position).and_then(Option::as_deref) {
        check_trace(system, error, reached)?;
    }
    let agreement = agreement(verdict, seen, position)?;
    if let Status::Violated(violated) = &verdict.status
        && violated.tree.size() <= plan.max_size
        && violated.is_shortest
        && let Some(shortest) = shortest(system, error, &violated.tree, plan, budget)?
        && shortest != violated.trace.steps.len()
    {
        let claimed = violated.trace.steps.len();
        return Err(Contradiction::TraceLength { error: error.name.clone(), claimed, shortest });
    }
    Ok(agreement)
}

/// Compares the sizes and trace lengths of a verdict with those that exploration found.
fn agreement(verdict: &Verdict, seen: &Observation, position: usize) -> Result<Agreement, Contradiction> {
    let (error, up_to) = (verdict.error.name.clone(), seen.excluded_up_to(position));
    let claimed = verdict.smallest.size();
    let mut complete = seen.sizes.iter().filter(|total| total.is_complete);
    let wrong = complete
        .find(|total| if total.instances == 0 { total.size == claimed } else { total.size < claimed });
    if let Some(total) = wrong {
        return Err(Contradiction::SmallestInstance {
            claimed,
            size: total.size,
            instances: total.instances,
        });
    }
    let reached = seen.smallest.get(position).and_then(Option::as_deref);
    let reached = reached.map(|reached| (reached.tree.size(), reached.trace.steps.len()));
    // An engine's proof is a claim even if the verdict is another.
    let prover = verdict.engines.iter().find(|run| run.finding == Finding::Proved);
    if let Some((size, steps)) = reached
        && (prover.is_some() || matches!(verdict.status, Status::Proved(_)))
    {
        let engine = prover.or(verdict.engines.first()).map_or(EngineName::Direct, |run| run.engine);
        return Err(Contradiction::ProvedButReached { error, engine, size, steps });
    }
    match (&verdict.status, reached) {
        (Status::Proved(_), _) => Ok(Agreement::ProvedAndUnreached { up_to }),
        (Status::Violated(violated), _) => match (violated.tree.size(), reached) {
            (size, _) if size <= up_to => Err(Contradiction::ViolatedButUnreached { error, size, up_to }),
            (size, Some((smallest, _))) if smallest == size => {
                Ok(Agreement::ViolatedAndReached { size, steps: violated.trace.steps.len() })
            }
            (size, Some((smallest, _))) if smallest < size => {
                Ok(Agreement::ViolatedButSmaller { size, smallest })
            }
            (size, _) => Ok(Agreement::ViolatedBeyond { size, up_to }),
        },
        (Status::Unknown(_), None) => Ok(Agreement::UnknownAndUnreached { up_to }),
        (Status::Unknown(unknown), Some((size, steps))) => match unknown.explored.up_to_size {
            up_to if size <= up_to => Err(Contradiction::ExploredButReached { error, up_to, size, steps }),
            _ => Ok(Agreement::UnknownButReached { size, steps }),
        },
    }
}

/// Replays a trace of exploration on the reference semantics, in a freshly unfolded net.
fn check_trace(system: &System, error: &NamedError, reached: &ReachedError) -> Result<(), Contradiction> {
    let wrong = |reason: String| Err(Contradiction::Exploration { error: error.name.clone(), reason });
    let net = unfold(system, &reached.tree);
    match replay(&net, &reached.trace) {
        Err(reason) => wrong(reason.to_string()),
        Ok(end) if evaluate(system, &net, &error.formula, &end) == Some(false) => {
            wrong("it does not end in the error".to_owned())
        }
        Ok(_) => Ok(()),
    }
}

/// The length of a shortest trace to the error in one instance; `None` if a limit is reached.
fn shortest(
    system: &System,
    error: &NamedError,
    tree: &RewritingTree,
    plan: &Plan,
    budget: &Budget,
) -> Result<Option<usize>, Contradiction> {
    let net = unfold(system, tree);
    let options =
        SearchOptions { threads: plan.threads, max_states: plan.max_states, ..SearchOptions::default() };
    let mut found = find(system, &net, &error.formula, Reduction::default(), &options, budget);
    match found.errors.pop().and_then(|error| error.trace) {
        Some(trace) => {
            let reached = ReachedError { tree: tree.clone(), net, trace, is_shortest: true };
            check_trace(system, error, &reached)?;
            Ok(Some(reached.trace.steps.len()))
        }
        None if found.end == End::Exhausted => {
            Err(Contradiction::InstanceUnreached { error: error.name.clone(), size: tree.size() })
        }
        None => Ok(None),
    }
}
