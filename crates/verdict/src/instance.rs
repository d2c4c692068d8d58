//! One instance of a rewriting system: its LTL properties, and its errors decided by another verifier.

use std::borrow::Cow;

use paramcheck_emulation::instance::{decode, encode};
use paramcheck_emulation::program::Program;
use paramcheck_emulation::question::Question;
use paramcheck_interface::{Bug, Fairness, Options, Reason, Unknown};
use paramcheck_model::error::NamedError;
use paramcheck_model::property::Property;
use paramcheck_model::system::System;
use paramcheck_nets::explore::runs::{MAX_STEPS, Runs, TooManySteps};
use paramcheck_nets::explore::trace::{ReplayError, Trace, replay};
use paramcheck_nets::instance::net::Net;
use paramcheck_process::semantics::check::Schedule;
use paramcheck_process::semantics::network::Incomplete;
use paramcheck_temporal::check::{self, Answer};
use paramcheck_temporal::replay::Refusal;
use paramcheck_temporal::system::{End, RunOf};
use paramcheck_text::limits::Budget;

use crate::process::{not_encoded, unknown};
use crate::verifiers::{Reply, Unconfirmed, Verifier};
use crate::{Status, recheck, temporal_fairness};

/// A run of an instance, from its initial marking.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InstanceRun {
    /// The transitions, and the markings passed.
    pub trace: Trace,
    /// For a run that goes on for ever, the number of steps before those that repeat: the last marking is where
    /// they began.
    pub loop_start: Option<usize>,
}

/// Why a run is no violation of a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RunRefusal {
    /// It is no firing sequence of the instance.
    #[error("does not replay: {0}")]
    Replay(#[from] ReplayError),
    /// It is no run that counts.
    #[error("does not replay at step {0}")]
    Step(usize),
    /// It does not come back to where it is said to go on.
    #[error("does not come back to the marking after step {0}")]
    Open(usize),
    /// It goes round for ever, and that is not fair.
    #[error("is not fair")]
    Unfair,
    /// The property names a component that the instance does not have.
    #[error("has no such component as the property names")]
    Component,
    /// It satisfies the property.
    #[error("satisfies the property")]
    Satisfies,
    /// It is too much work to decide an atom of it.
    #[error("replays, but it is too much work to decide whether it violates the property")]
    Undecided,
}

impl InstanceRun {
    fn of(net: &Net, run: &RunOf<Runs<'_>>) -> InstanceRun {
        let steps: Vec<_> = run.positions.iter().filter_map(|(_, step)| step.as_deref().cloned()).collect();
        let mut markings: Vec<_> = run.positions.iter().map(|(marking, _)| marking.clone()).collect();
        let loop_start = match run.end {
            End::Loop(begin) => {
                let again = markings.get(begin).cloned();
                markings.push(again.unwrap_or_else(|| net.initial()));
                Some(begin)
            }
            End::Stops | End::Open => None,
        };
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

/// That a run of `net` violates `property`: it is replayed by the plain semantics, and judged by the definition of
/// formulas.
///
/// # Errors
/// It does not.
pub fn violates(
    system: &System,
    net: &Net,
    property: &Property,
    run: &InstanceRun,
    fairness: Fairness,
) -> Result<(), RunRefusal> {
    let last = replay(net, &run.trace)?;
    if let Some(begin) = run.loop_start
        && (begin >= run.trace.steps.len() || run.trace.markings.get(begin) != Some(&last))
    {
        return Err(RunRefusal::Open(begin));
    }
    let mut runs = Runs::new(system, net, property).map_err(|_| RunRefusal::Component)?;
    let formula = runs.formula().clone();
    let run = run.positions(net);
    let judged = paramcheck_temporal::replay::violates(
        &mut runs,
        &formula,
        &run,
        temporal_fairness(fairness),
        &Budget::unlimited(),
    );
    if runs.is_undecided() {
        return Err(RunRefusal::Undecided);
    }
    judged.map_err(|refusal| match refusal {
        Refusal::NoRun(at) => RunRefusal::Step(at + 1),
        Refusal::Unfair => RunRefusal::Unfair,
        Refusal::Satisfies | Refusal::Stopped(_) => RunRefusal::Satisfies,
    })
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
            let run = InstanceRun::of(net, &run);
            violates(system, net, property, &run, fairness)
                .map_err(|why| Bug::new(format!("the run that was found for `{}` {why}", property.name)))?;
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
) -> Reply<Trace> {
    let (structure, question) = &match (encode(system, net), Question::of_error(system, net, error)) {
        (Ok(structure), Ok(question)) => (structure, question),
        (Err(why), _) => return Reply::unknown(not_encoded(why)),
        (_, Err(why)) => return Reply::unsupported(why),
    };
    verifier.decide(&Program { model: name, structure, question, schedule: Schedule::Any }, budget, |run| {
        let trace =
            decode(net, run).ok_or_else(|| Unconfirmed::Wrong("the instance has no such step".into()))?;
        recheck(system, net, error, &trace).map_err(|why| Unconfirmed::Wrong(format!("it {why}")))?;
        Ok(trace)
    })
}
