//! One instance of a rewriting system: its LTL properties, and its errors decided by another verifier.
//!
//! LTL properties are checked on the [protocol of the system](Exact). This module only converts the runs.

use paramcheck_dispatch::verifiers::Verifier;
use paramcheck_dispatch::{Finding, not_encoded};
use paramcheck_emulation::program::Program;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Bug, Fairness, Options, Reason, Truth, Unknown};
use paramcheck_reference::Schedule;
use paramcheck_rewriting_engine::export::instance::{decode, encode};
use paramcheck_rewriting_engine::export::query::query_of_error;
use paramcheck_rewriting_engine::nets::system::trace::{Trace, replay};
use paramcheck_rewriting_engine::system::ProtocolSystem;
use paramcheck_rewriting_instance::net::{Marking, Net};
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::property::Property;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_variables::plain::Exact;
use paramcheck_rewriting_variables::semantics::Interpreter;
use paramcheck_text::limits::Budget;

use crate::verdict::live::ltl_assumption;
use crate::verdict::protocol::temporal::{self, Lasso};
use crate::verdict::protocol::{Counterexample, no_system, not_built};
use crate::verdict::{Status, recheck};

/// A run of an instance, from its initial marking.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InstanceRun {
    /// The transitions, and the markings passed.
    pub trace: Trace,
    /// For a lasso, the length of the prefix. The last marking equals the marking at the start of the cycle.
    pub loop_start: Option<usize>,
    /// Whether the search has let the run end although steps are enabled, all of which are unfair.
    pub ends_early: bool,
}

/// Returns whether `property` holds on a run of `net`. The run is replayed on the reference semantics, and
/// the formula is evaluated directly from its definition. `fairness` is the user's choice.
pub fn judge(
    system: &System,
    net: &Net,
    property: &Property,
    run: &InstanceRun,
    fairness: Option<Fairness>,
    budget: &Budget,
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
    let exact = Exact::new(system);
    let instance = &match exact.instance(net, budget) {
        Ok(instance) => instance,
        Err(reason) => return Truth::Undecided(reason.to_string()),
    };
    let Ok(obligation) = instance.obligation(&property.into()) else {
        return not_violated("lacks a component that the property names");
    };
    let steps = run.trace.steps.iter().zip(&run.trace.markings[1..]);
    let Some(steps) = steps.map(|(transition, target)| exact.step(instance, transition, target)).collect()
    else {
        return not_violated("has a step that the instance lacks");
    };
    let initial = exact.state(net, &net.initial());
    let lasso = Lasso { run: Counterexample { initial, steps }, loop_from: run.loop_start };
    let assumption = ltl_assumption(fairness, &instance.protocol.fairness);
    temporal::judge(&Interpreter::new(instance, budget), &lasso, &obligation, &assumption)
        .unwrap_or_else(|stop| Truth::Undecided(stop.to_string()))
}

/// Decides an LTL property. A proof carries the number of states; it is not rechecked.
///
/// # Errors
/// The counterexample fails its recheck.
pub fn check_ltl(
    system: &System,
    net: &Net,
    property: &Property,
    fairness: Option<Fairness>,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Status<usize, InstanceRun, Unknown>, Bug> {
    let exact = Exact::new(system);
    let instance = &match exact.instance(net, budget) {
        Ok(instance) => instance,
        Err(reason) => return Ok(Status::Unknown(not_built(reason))),
    };
    let Ok(obligation) = instance.obligation(&property.into()) else {
        let text = "the instance lacks a component that the property names";
        return Ok(Status::Unknown(Unknown::new(Reason::Unsupported, text)));
    };
    let limits = Limits { max_states: options.state_limit(), ..Limits::new(budget) };
    let ground = match ProtocolSystem::new(instance, limits.max_states, budget) {
        Ok(ground) => ground,
        Err(reason) => {
            let limit = no_system(reason, limits.max_states);
            return limit
                .map(Status::Unknown)
                .ok_or_else(|| Bug::new("a system without variables has a fault"));
        }
    };
    let assumption = ltl_assumption(fairness, &instance.protocol.fairness);
    let checked = temporal::check(instance, &ground, &obligation, &assumption, &limits);
    let Lasso { run, loop_from } = match checked.status? {
        Status::Proved(()) => return Ok(Status::Proved(checked.states)),
        Status::Unknown(unknown) => return Ok(Status::Unknown(unknown)),
        Status::Violated(lasso) => lasso,
    };
    let rejected = || Bug::new(format!("the counterexample to `{}` is not a run of the net", property.name));
    let markings: Vec<Marking> = run.states().map(|state| instance.marking(state)).collect();
    let steps =
        markings.iter().zip(&run.steps).map(|(source, step)| exact.transition(instance, source, step));
    let trace = Trace { steps: steps.collect::<Option<_>>().ok_or_else(rejected)?, markings };
    let last = replay(net, &trace).map_err(|_| rejected())?;
    let ends_early = checked.stops && !net.is_dead(&last);
    Ok(Status::Violated(InstanceRun { trace, loop_start: loop_from, ends_early }))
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
