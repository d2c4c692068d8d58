//! One instance of a rewriting system: its LTL properties, and its errors decided by another verifier.

use std::borrow::Cow;

use paramcheck_emulation::program::Program;
use paramcheck_interface::{Bug, Fairness, Options, Reason, Truth, Unknown};
use paramcheck_model::error::NamedError;
use paramcheck_model::property::Property;
use paramcheck_model::system::System;
use paramcheck_nets::explore::runs::{MAX_STEPS, Runs, TooManySteps};
use paramcheck_nets::explore::trace::{Trace, replay};
use paramcheck_nets::instance::net::Net;
use paramcheck_nets_export::instance::{decode, encode};
use paramcheck_nets_export::question::question_of_error;
use paramcheck_process::semantics::check::Schedule;
use paramcheck_process::semantics::network::Incomplete;
use paramcheck_temporal::check::{self, Answer};
use paramcheck_temporal::replay::{Refusal, violates};
use paramcheck_temporal::system::{End, RunOf};
use paramcheck_text::limits::Budget;

use crate::process::{not_encoded, unknown};
use crate::verifiers::Verifier;
use crate::{Finding, Status, recheck, temporal_fairness};

/// A run of an instance, from its initial marking.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InstanceRun {
    /// The transitions, and the markings passed.
    pub trace: Trace,
    /// For a run that goes on for ever, the number of steps before those that repeat: the last marking is where
    /// they began.
    pub loop_start: Option<usize>,
}

impl InstanceRun {
    fn of(run: &RunOf<Runs<'_>>) -> InstanceRun {
        let steps: Vec<_> = run.positions.iter().filter_map(|(_, step)| step.as_deref().cloned()).collect();
        let mut markings: Vec<_> = run.positions.iter().map(|(marking, _)| marking.clone()).collect();
        let loop_start = if let End::Loop(begin) = run.end { Some(begin) } else { None };
        markings.extend(loop_start.and_then(|begin| markings.get(begin)).cloned());
        InstanceRun { trace: Trace { steps, markings }, loop_start }
    }

    /// The same for the crate `temporal`.
    fn positions(&self, net: &Net) -> RunOf<Runs<'_>> {
        let Trace { steps, markings } = &self.trace;
        let taken = markings.iter().cloned().zip(steps.iter().map(|step| Some(Cow::Borrowed(step))));
        let mut positions: Vec<_> = taken.collect();
        let end = match (self.loop_start, markings.last()) {
            (Some(begin), _) => End::Loop(begin),
            (None, Some(last)) => {
                positions.push((last.clone(), None));
                if net.is_dead(last) { End::Stops } else { End::Open }
            }
            (None, None) => End::Open,
        };
        RunOf::<Runs<'_>> { positions, end }
    }
}

/// The truth of `property` on a run of `net`. The run is replayed on the reference semantics, and judged by the
/// definition of formulas.
pub fn judge(
    system: &System,
    net: &Net,
    property: &Property,
    run: &InstanceRun,
    fairness: Fairness,
) -> Truth {
    let not_violated = |why: &str| Truth::NotViolated(format!("the run {why}"));
    let last = match replay(net, &run.trace) {
        Ok(last) => last,
        Err(why) => return not_violated(&format!("does not replay: {why}")),
    };
    if let Some(begin) = run.loop_start
        && (begin >= run.trace.steps.len() || run.trace.markings.get(begin) != Some(&last))
    {
        return not_violated(&format!("does not return to the state after step {begin}"));
    }
    let Ok(mut runs) = Runs::new(system, net, property) else {
        return not_violated("lacks a component that the property names");
    };
    let (formula, fairness) = (runs.formula().clone(), temporal_fairness(fairness));
    match violates(&mut runs, &formula, &run.positions(net), fairness, &Budget::unlimited()) {
        _ if runs.is_undecided() => Truth::Undecided("the property is too expensive to evaluate".to_owned()),
        Ok(()) => Truth::Violated,
        Err(Refusal::NoRun(at)) => not_violated(&format!("does not replay at step {}", at + 1)),
        Err(Refusal::Unfair) => not_violated("is not fair"),
        Err(Refusal::Satisfies | Refusal::Stopped(_)) => not_violated("satisfies the property"),
    }
}

/// Decides an LTL property. A proof carries the number of states; it is not rechecked.
///
/// # Errors
/// The counterexample fails its recheck.
pub fn check_ltl(
    system: &System,
    net: &Net,
    property: &Property,
    fairness: Fairness,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Status<usize, InstanceRun, Unknown>, Bug> {
    let Ok(mut runs) = Runs::new(system, net, property) else {
        let text = "the instance lacks a component that the property names";
        return Ok(Status::Unknown(Unknown::new(Reason::Unsupported, text)));
    };
    let (formula, max_states) = (runs.formula().clone(), options.state_limit());
    let search = check::Options { fairness: temporal_fairness(fairness), max_states, memory: None };
    let report = check::check(&mut runs, &formula, &search, budget);
    Ok(Status::Unknown(match report.answer {
        _ if runs.is_undecided() => {
            Unknown::new(Reason::Inconclusive, "an error condition is too hard to evaluate in some states")
        }
        Answer::Holds => return Ok(Status::Proved(report.states)),
        Answer::Violated(run) => {
            let run = InstanceRun::of(&run);
            if let Truth::NotViolated(why) | Truth::Undecided(why) =
                judge(system, net, property, &run, fairness)
            {
                return Err(Bug::new(format!(
                    "the counterexample to `{}` is rejected: {why}",
                    property.name
                )));
            }
            return Ok(Status::Violated(run));
        }
        Answer::Unknown(check::Reason::States) => Unknown::state_limit(max_states),
        Answer::Unknown(check::Reason::Formula) => unknown(Incomplete::Formula),
        Answer::Unknown(check::Reason::Stopped(stop)) => stop.into(),
        Answer::Fault(TooManySteps, _) => {
            let text = format!("in some state, quantified interactions have more than {MAX_STEPS} choices");
            Unknown::new(Reason::Unsupported, text)
        }
    }))
}

/// Decides an error of the instance `net` of the model `name` with another verifier.
pub fn ask(
    verifier: &Verifier<'_>,
    name: &str,
    system: &System,
    net: &Net,
    error: &NamedError,
    budget: &Budget,
) -> Finding<Trace> {
    let (structure, question) = &match (encode(system, net), question_of_error(system, net, error)) {
        (Ok(structure), Ok(question)) => (structure, question),
        (Err(why), _) => return Finding::unknown(not_encoded(why)),
        (_, Err(why)) => return Finding::unsupported(why),
    };
    verifier.decide(&Program { model: name, structure, question, schedule: Schedule::Any }, budget, |run| {
        let trace = decode(net, run).ok_or_else(|| Bug::new("the instance has no such step"))?;
        recheck(system, net, error, &trace)?;
        Ok(trace)
    })
}
