//! One verdict against what exploration found.

use thiserror::Error;

use super::claim::Claim;
use super::sweep::{Observation, Plan};
use crate::{EngineName, Status, Verdict};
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

/// How a verdict and exploration agree.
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

/// What must not be: a bug of this program.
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
    /// Exploration itself is wrong: its trace is none.
    #[error("the trace by which exploration reaches `{error}` is none: {reason}")]
    Exploration {
        /// The error.
        error: String,
        /// Why.
        reason: String,
    },
}

/// Holds `verdict`, an answer about `system`, against `seen`, where its error stands at `position`. The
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
    let agreement = Claim::of(verdict).against(&seen.facts(position))?;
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

/// Replays the trace of exploration by the plain semantics, in a net of its own.
///
/// # Errors
/// It is no trace to `error`.
pub fn check_trace(system: &System, error: &NamedError, reached: &ReachedError) -> Result<(), Contradiction> {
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

/// The length of a shortest way to the error in one instance; `None` where limits come first.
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
