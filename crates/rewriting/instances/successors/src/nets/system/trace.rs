//! Firing sequences, and their replay by the reference semantics.
//!
//! The replay shares no index or packed marking with the search. A trace is trusted only after it has been
//! replayed.

use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::{Net, NetTransition};
use thiserror::Error;

#[cfg(test)]
mod tests;

/// A firing sequence of an instance from its initial marking.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trace {
    /// The transitions fired. For a quantified interaction, this is the choice that was taken.
    pub steps: Vec<NetTransition>,
    /// The markings passed: the initial one, and one after each step.
    pub markings: Vec<Marking>,
}

/// A reachable error.
#[derive(Clone, Debug)]
pub struct ReachedError {
    /// The rewriting tree of the instance.
    pub tree: RewritingTree,
    /// The instance.
    pub net: Net,
    /// A firing sequence that ends in the error.
    pub trace: Trace,
    /// Whether the trace is a shortest one in this instance.
    pub is_shortest: bool,
}

/// The reason why a trace is invalid. Steps count from 1, as in the output; step 0 is the initial marking.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum ReplayError {
    /// The net has no such transition.
    #[error("step {step}: the instance has no such transition")]
    NoTransition {
        /// The number of the step.
        step: usize,
    },
    /// Some component is not in the state that the transition leaves, or takes part twice.
    #[error("step {step}: the transition is not enabled")]
    NotEnabled {
        /// The number of the step.
        step: usize,
    },
    /// The recorded marking differs from the one reached.
    #[error("step {step}: the recorded state differs from the state reached")]
    OtherMarking {
        /// The number of the step.
        step: usize,
    },
}

/// Replays `trace` on `net` and gives the last marking.
///
/// # Errors
/// The first step that the net does not allow, or whose marking differs from that of the trace.
pub fn replay(net: &Net, trace: &Trace) -> Result<Marking, ReplayError> {
    let claims =
        |step: usize, marking: &Marking| trace.markings.get(step).is_some_and(|claimed| claimed == marking);
    let mut marking = net.initial();
    if !claims(0, &marking) {
        return Err(ReplayError::OtherMarking { step: 0 });
    }
    for (position, transition) in trace.steps.iter().enumerate() {
        let step = position + 1;
        if !net.has(transition) {
            return Err(ReplayError::NoTransition { step });
        }
        let mut next = marking.clone();
        for (number, m) in transition.moves.iter().enumerate() {
            let is_repeated = transition.moves[..number].iter().any(|other| other.component == m.component);
            if is_repeated || marking.get(m.component) != Some(&m.from) {
                return Err(ReplayError::NotEnabled { step });
            }
            next[m.component] = m.to;
        }
        if !claims(step, &next) {
            return Err(ReplayError::OtherMarking { step });
        }
        marking = next;
    }
    if trace.markings.len() != trace.steps.len() + 1 {
        return Err(ReplayError::OtherMarking { step: trace.steps.len() + 1 });
    }
    Ok(marking)
}
