//! Safety properties of one instance of a system without variables, decided on its Petri net.
//!
//! The net is an encoding of the same transition system as in [`protocol`](super::protocol). It is searched several
//! times as fast. Every firing sequence is rechecked.

use itertools::Itertools;
use paramcheck_dispatch::verifiers::Verifier;
use paramcheck_dispatch::{Finding, not_encoded};
use paramcheck_emulation::program::Program;
use paramcheck_explicit::breadth_first::End;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Bug, Reason, Unknown};
use paramcheck_reference::Schedule;
use paramcheck_rewriting_engine::export::instance::{decode, encode};
use paramcheck_rewriting_engine::export::query::query_of_error;
use paramcheck_rewriting_engine::nets::system::search::{Reduction, Until, explore_net};
use paramcheck_rewriting_engine::nets::system::trace::Trace;
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::Budget;

use crate::protocol::Searched;
use crate::{Reach, Status, recheck};

/// Searches for a firing sequence to each error. Without errors, it visits all reachable markings.
pub fn search(
    system: &System,
    net: &Net,
    errors: &[NamedError],
    reduction: Reduction,
    limits: &Limits<'_>,
) -> Searched<Trace> {
    let formulas = errors.iter().map(|error| &error.formula).collect_vec();
    let until = if errors.is_empty() { Until::Exhausted } else { Until::Reached };
    let mut explored = explore_net(system, net, &formulas, reduction, limits, until);
    if explored.end == End::Undecided {
        // The search stopped at a marking in which one condition could not be evaluated. Repeat it for the others.
        explored = explore_net(system, net, &formulas, reduction, limits, Until::Exhausted);
    }
    let incomplete = match explored.end {
        End::Exhausted | End::Reached => None,
        End::Undecided => Some(undecided()),
        End::StateLimit | End::TooLarge => Some(Unknown::state_limit(limits.max_states)),
        End::Stopped(stop) => Some(stop.into()),
    };
    let found = errors.iter().zip(&explored.errors).enumerate().map(|(position, (error, reach))| {
        if let Some(trace) = &reach.trace {
            recheck(system, net, error, trace)?;
            Ok(Status::Violated(trace.clone()))
        } else if reach.count > 0 && !matches!(explored.end, End::Stopped(_)) {
            Err(Bug::new(format!("`{}` is reached without a trace", error.name)))
        } else if explored.reach(position) == Reach::Unreached {
            Ok(Status::Proved(()))
        } else {
            Ok(Status::Unknown(incomplete.clone().unwrap_or_else(undecided)))
        }
    });
    Searched {
        found: found.collect(),
        states: explored.states,
        transitions: explored.transitions,
        deadlocks: explored.dead.saturating_sub(explored.terminated),
        terminated: explored.terminated,
        faulty: 0,
        depth: explored.depth,
        incomplete,
        families: explored.families,
        is_partially_reduced: false,
        bits: explored.bits,
        peak_bytes: Some(explored.peak_bytes),
    }
}

fn undecided() -> Unknown {
    Unknown::new(Reason::Inconclusive, "the error condition is too expensive to evaluate in some states")
}

/// Decides an error of the instance `net` of the model `name` with another verifier.
pub fn run_verifier(
    verifier: &Verifier<'_>,
    name: &str,
    system: &System,
    net: &Net,
    error: &NamedError,
    budget: &Budget,
) -> Finding<Trace> {
    let (structure, query) = &match (encode(system, net), query_of_error(system, net, error)) {
        (Ok(structure), Ok(query)) => (structure, query),
        (Err(why), _) => return Finding::unknown(not_encoded(why)),
        (_, Err(why)) => return Finding::unsupported(why),
    };
    verifier.decide(&Program { model: name, structure, query, schedule: Schedule::Any }, budget, |run| {
        let trace = decode(net, run).ok_or_else(|| Bug::new("the instance has no such step"))?;
        recheck(system, net, error, &trace)?;
        Ok(trace)
    })
}
