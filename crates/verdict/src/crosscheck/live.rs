//! The comparison of a verdict on a liveness property with the search for fair cycles in small instances.
//!
//! A proof is checked under its own fairness level, because it claims that no more fairness is needed.

use thiserror::Error;

use super::{Agreement, Plan};
use crate::live::{LiveInstance, LiveVerdict, LiveViolated};
use crate::{InternalBug, Status};
use paramcheck_model::system::System;
use paramcheck_nets::explore::engine::{End, SearchOptions};
use paramcheck_nets::explore::fair::Outcome;
use paramcheck_nets::explore::sweep::{ExploredInstance, Sweep};
use paramcheck_nets::instance::select::Selection;
use paramcheck_text::limits::Budget;

/// The result of [`sweep`].
#[derive(Clone, Debug)]
pub struct LiveObservation {
    /// Every instance with up to this number of components has the property.
    pub holds_up_to: usize,
    /// A violation of the smallest size, rechecked.
    pub smallest: Option<LiveViolated>,
}

/// An inconsistency between a verdict and the search, which is a bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum LiveContradiction {
    /// It is proved, and an instance of this size violates it.
    #[error("it is proved, but an instance of {0} components violates it under the fairness of the proof")]
    ProvedButViolated(usize),
    /// The verdict has a violation of a size at which the search finds none.
    #[error(
        "the verdict has a violation of {0} components, but every instance of that size has the property"
    )]
    ViolatedButHolds(usize),
    /// The verdict claims to have searched this size in vain.
    #[error("by the verdict every instance of {0} components has the property, but one violates it")]
    ExploredButViolated(usize),
}

/// Searches the instances of `plan`, the smallest first, until one violates the property of `verdict`.
///
/// # Errors
/// A lasso fails its recheck.
pub fn sweep(
    system: &System,
    verdict: &LiveVerdict,
    plan: &Plan,
    budget: &Budget,
) -> Result<LiveObservation, InternalBug> {
    let fairness = match &verdict.status {
        Status::Proved(proved) => proved.fairness.clone(),
        Status::Violated(_) | Status::Unknown(_) => crate::live::granted(verdict.choice, &system.fairness),
    };
    let sizes = Selection::Sizes(1..=plan.max_size);
    let mut sweep = Sweep::new(system, &sizes, [], SearchOptions::default()).within(plan.max_states);
    while let Some(ExploredInstance { tree, net, .. }) = sweep.next_within(budget) {
        let holds_up_to = tree.size() - 1;
        let smallest = match LiveInstance::new(system, &net, plan.max_states).search(
            &verdict.live,
            &fairness,
            budget,
        )? {
            Outcome::Holds => continue,
            Outcome::Violated(lasso) => Some(LiveViolated { tree, net, lasso, more: None }),
            Outcome::StateLimit | Outcome::Stopped(_) => None,
        };
        return Ok(LiveObservation { holds_up_to, smallest });
    }
    let holds_up_to = match sweep.end() {
        Some(End::Exhausted) => plan.max_size,
        _ => sweep.sizes().iter().rfind(|total| total.is_complete).map_or(0, |total| total.size),
    };
    Ok(LiveObservation { holds_up_to, smallest: None })
}

/// Compares a verdict with the search. In the result, "reached" means violated.
///
/// # Errors
/// They contradict each other.
pub fn compare(verdict: &LiveVerdict, seen: &LiveObservation) -> Result<Agreement, LiveContradiction> {
    let up_to = seen.holds_up_to;
    let smallest = seen.smallest.as_ref().map(|found| (found.tree.size(), found.lasso.trace.steps.len()));
    match (&verdict.status, smallest) {
        (Status::Proved(_), None) => Ok(Agreement::ProvedAndUnreached { up_to }),
        (Status::Proved(_), Some((size, _))) => Err(LiveContradiction::ProvedButViolated(size)),
        (Status::Violated(violated), _) => match (violated.tree.size(), smallest) {
            (size, _) if size <= up_to => Err(LiveContradiction::ViolatedButHolds(size)),
            (size, Some((smallest, _))) if smallest < size => {
                Ok(Agreement::ViolatedButSmaller { size, smallest })
            }
            (size, Some((_, steps))) => Ok(Agreement::ViolatedAndReached { size, steps }),
            (size, None) => Ok(Agreement::ViolatedBeyond { size, up_to }),
        },
        (Status::Unknown(unknown), Some((size, _))) if size <= unknown.explored.up_to_size => {
            Err(LiveContradiction::ExploredButViolated(size))
        }
        (Status::Unknown(_), Some((size, steps))) => Ok(Agreement::UnknownButReached { size, steps }),
        (Status::Unknown(_), None) => Ok(Agreement::UnknownAndUnreached { up_to }),
    }
}
