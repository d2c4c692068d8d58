//! One instance of a rewriting system: its LTL properties, and its errors decided by another verifier.

use paramcheck_dispatch::verifiers::Verifier;
use paramcheck_dispatch::{Finding, not_encoded, temporal_fairness};
use paramcheck_emulation::program::Program;
use paramcheck_explicit::result::{CheckResult, Incomplete, Limits};
use paramcheck_interface::{Bug, Fairness, Options, Reason, Truth, Unknown};
use paramcheck_reference::Schedule;
use paramcheck_reference::alphabet::Alphabet;
use paramcheck_rewriting_engine::export::instance::{decode, encode};
use paramcheck_rewriting_engine::export::query::query_of_error;
use paramcheck_rewriting_engine::nets::system::atoms::Atoms;
use paramcheck_rewriting_engine::nets::system::runs::{
    MAX_STEPS, trace_of, {self},
};
use paramcheck_rewriting_engine::nets::system::trace::{Trace, replay};
use paramcheck_rewriting_instance::net::{Marking, Net};
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::property::Property;
use paramcheck_rewriting_model::system::System;
use paramcheck_temporal::system::{End, Run};
use paramcheck_text::limits::{Budget, Stop};
use rustc_hash::FxHashSet;

use crate::verdict::{Status, recheck};

/// A run of an instance, from its initial marking.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InstanceRun {
    /// The transitions, and the markings passed.
    pub trace: Trace,
    /// For a lasso, the length of the prefix. The last marking equals the marking at the start of the cycle.
    pub loop_start: Option<usize>,
}

/// Whether repeating the steps of `trace` from `begin` on is fair to every component.
fn is_fair(net: &Net, trace: &Trace, begin: usize, fairness: Fairness) -> bool {
    let steps = &trace.steps[begin..];
    let markings = &trace.markings[begin..];
    let moved: FxHashSet<_> =
        steps.iter().flat_map(|step| &step.moves).map(|local_move| local_move.component).collect();
    net.components().indices().filter(|id| !moved.contains(id)).all(|id| {
        let can_move = |marking: &Marking| net.enables_move(marking, |local_move| local_move.component == id);
        match fairness {
            Fairness::None => true,
            Fairness::Weak => !markings.iter().all(can_move),
            Fairness::Strong => !markings.iter().any(can_move),
        }
    })
}

/// Returns whether `property` holds on a run of `net`. The run is replayed on the reference semantics, and
/// the formula is evaluated directly from its definition.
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
    let Ok(atoms) = Atoms::new(system, net, property) else {
        return not_violated("lacks a component that the property names");
    };
    if run.loop_start.is_some_and(|begin| !is_fair(net, &run.trace, begin, fairness)) {
        return not_violated("is not fair");
    }
    let alphabet = Alphabet::new(atoms.kinds()).keeping_last();
    let Trace { steps, markings } = &run.trace;
    let (count, end) = match run.loop_start {
        Some(begin) => (steps.len(), End::Loop(begin)),
        None => (markings.len(), if net.is_dead(&last) { End::Stops } else { End::Open }),
    };
    let mut positions = Vec::new();
    for (at, marking) in markings[..count].iter().enumerate() {
        let mut of_marking = alphabet.empty();
        if atoms.of_marking(marking, &mut of_marking).is_none() {
            return Truth::Undecided("the property is too expensive to evaluate".to_owned());
        }
        let of_step = steps.get(at).map(|step| {
            let mut letter = alphabet.empty();
            atoms.of_step(step, &mut letter);
            letter
        });
        positions.push((of_marking, of_step));
    }
    match alphabet.value(atoms.formula(), &Run { positions, end }) {
        Some(false) => Truth::Violated,
        Some(true) | None => not_violated("satisfies the property"),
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
    let Ok(atoms) = Atoms::new(system, net, property) else {
        let text = "the instance lacks a component that the property names";
        return Ok(Status::Unknown(Unknown::new(Reason::Unsupported, text)));
    };
    let limits = Limits { max_states: options.state_limit(), ..Limits::new(budget) };
    let report = match runs::check_ltl(&atoms, temporal_fairness(fairness).into(), &limits) {
        Ok(report) => report,
        Err(stop) => return Ok(Status::Unknown(stop.into())),
    };
    Ok(Status::Unknown(match report.result {
        CheckResult::Holds => return Ok(Status::Proved(report.states)),
        CheckResult::Violated(run) => {
            let (trace, loop_start) = trace_of(net, &run);
            let run = InstanceRun { trace, loop_start };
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
        CheckResult::Unknown(Incomplete::Stopped(Stop::Work)) if budget.check().is_ok() => {
            Unknown::new(Reason::Inconclusive, "an error condition is too hard to evaluate in some states")
        }
        CheckResult::Unknown(Incomplete::Stopped(stop)) => stop.into(),
        CheckResult::Unknown(Incomplete::States) => Unknown::state_limit(limits.max_states),
        CheckResult::Unknown(reason) => Unknown::new(Reason::Unsupported, reason.to_string()),
        CheckResult::Fault(_) => {
            let text = format!("in some state, quantified interactions have more than {MAX_STEPS} choices");
            Unknown::new(Reason::Unsupported, text)
        }
    }))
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
