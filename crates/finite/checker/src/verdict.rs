//! The one path from a finite model to its results, for every engine.
//!
//! # Runtime errors
//!
//! A runtime error hides the runs that go on after it. So nothing is proved until all such errors are excluded, and one that
//! is found is reported as a violation of [`Finite::fault`]. Counterexamples stand regardless. The one exception is the overflow
//! of an integer that the language does not bound, if it is [out of reach](crate::Risk::LateOverflow) or the engine computes
//! with mathematical integers. The proof then states that assumption.
//!
//! A runtime error in a property prevents only the proof of that property. It does not violate [`Finite::fault`].
//!
//! Properties are decided one after the other, each with the whole budget. The driver divides the time.

pub mod programs;
mod search;
pub mod simulation;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Instant};
use paramcheck_interface::{
    CheckResult, Checker, Decided, Failure, Options, PropertyId, Reason, Scope, StateSpace, Trace, Unknown,
};

use crate::concrete::{relevant_scope, to_result, verifier};
use crate::verifiers::Verifier;
use crate::{Declined, Finding, Finite, Limits, Size, cluster, counting, reference};

/// The receiver of a property that holds unless there is a runtime error, while the search for that error goes on.
type Announce<'a> = &'a mut dyn FnMut(PropertyId);

/// An engine, applied to a model.
struct Engine<'a> {
    model: &'a dyn Finite,
    options: Options<'a>,
    /// The engine for programs, or `None` for explicit search and random runs.
    verifier: Option<Verifier<'a>>,
}

/// Implements [`Model::checker`](paramcheck_interface::Model::checker).
///
/// # Errors
/// The engine is not installed, or does not support the options.
pub fn checker<'a>(
    model: &'a dyn Finite,
    engine: &str,
    options: &Options<'a>,
) -> Result<Box<dyn Checker + 'a>, Failure> {
    if engine == reference::ENGINE {
        return Ok(Box::new(ByReference { model, options: *options }));
    }
    Ok(Box::new(Engine { model, options: *options, verifier: verifier(engine, options)? }))
}

impl Checker for Engine<'_> {
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        self.decide_and_report(properties, budget, &mut |_, _| {})
    }

    fn decide_and_report(
        &mut self,
        properties: &[PropertyId],
        budget: &Budget,
        report: &mut dyn FnMut(PropertyId, CheckResult),
    ) -> Result<Vec<Decided>, Failure> {
        let Engine { model, ref options, ref verifier } = *self;
        let announce = &mut |id: PropertyId| {
            let text = "holds unless the model has a runtime error; searching for one";
            let status = Unknown::new(Reason::Interrupted, text).into();
            report(
                id,
                CheckResult::new(model.properties()[id.index()].clone(), model.summary().scope, status),
            );
        };

        let findings = decide_and_announce(model, verifier.as_ref(), properties, options, budget, announce)?;
        let findings = properties.iter().zip(findings);
        Ok(findings.map(|(id, finding)| result(model, *id, finding, options, budget)).collect())
    }
}

/// The reference semantics of a model, as an engine.
struct ByReference<'a> {
    model: &'a dyn Finite,
    options: Options<'a>,
}

impl Checker for ByReference<'_> {
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        let ByReference { model, ref options } = *self;
        let limits = Limits { max_states: options.state_limit(), ..Limits::new(budget) };
        let findings = properties.iter().zip(model.by_reference(properties, &limits)?);
        Ok(findings.map(|(id, finding)| result(model, *id, finding, options, budget)).collect())
    }
}

/// Decides one property by explicit search, and also returns the number of states visited.
///
/// # Errors
/// The model cannot be checked at all.
pub fn search_one(
    model: &dyn Finite,
    id: PropertyId,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<(CheckResult, usize), Failure> {
    let finding = decide(model, None, &[id], options, budget)?.remove(0);
    let states = finding.states;
    Ok((result(model, id, finding, options, budget)?, states))
}

/// Returns a finding for each property, by an engine for programs or else by explicit search or random runs.
///
/// # Errors
/// The model cannot be checked at all.
pub fn decide(
    model: &dyn Finite,
    verifier: Option<&Verifier<'_>>,
    properties: &[PropertyId],
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Vec<Finding<Trace>>, Failure> {
    decide_and_announce(model, verifier, properties, options, budget, &mut |_| {})
}

fn decide_and_announce(
    model: &dyn Finite,
    verifier: Option<&Verifier<'_>>,
    properties: &[PropertyId],
    options: &Options<'_>,
    budget: &Budget,
    announce: Announce<'_>,
) -> Result<Vec<Finding<Trace>>, Failure> {
    let findings = match verifier {
        Some(verifier) => programs::decide(model, verifier, properties, options.max_steps, budget, announce),
        None if options.simulate.is_some() => model
            .space(options, budget)
            .and_then(|space| simulation::simulate(&*space, properties, model.fault(), options, budget)),
        None => search::decide(model, properties, options, budget, announce),
    };
    findings.or_else(|declined| Ok(vec![declined.finding()?; properties.len()]))
}

fn result(
    model: &dyn Finite,
    id: PropertyId,
    mut finding: Finding<Trace>,
    options: &Options<'_>,
    budget: &Budget,
) -> Decided {
    let property = &model.properties()[id.index()];
    let scope = Scope { max_steps: options.max_steps, ..model.summary().scope };
    model.annotate(id, &mut finding, budget);
    to_result(finding, property, relevant_scope(scope, property), budget, Ok)
}

/// Measures the state space, for [`Model::explore`](paramcheck_interface::Model::explore).
///
/// # Errors
/// The model cannot be explored at all.
pub fn explore(model: &dyn Finite, options: &Options<'_>, budget: &Budget) -> Result<StateSpace, Failure> {
    let explicit = |options: &Options<'_>| enumerate(model, options, budget);
    counting::state_space(model.agents(), options, explicit, |options| model.count(options, budget))
}

/// Counts the states by explicit search.
///
/// # Errors
/// The model cannot be explored at all.
pub fn count(model: &dyn Finite, options: &Options<'_>, budget: &Budget) -> Result<Size, Failure> {
    let limits = cluster::limits(model, options, budget).part("count");
    match cluster::start(model, options, &limits).and_then(|space| model.enumerate(&*space, &limits)) {
        Ok(size) => Ok(size),
        Err(Declined::Unknown(why)) => Ok(Size { incomplete: Some(why), ..Size::default() }),
        Err(Declined::Failed(failure)) => Err(failure),
    }
}

fn enumerate(model: &dyn Finite, options: &Options<'_>, budget: &Budget) -> Result<StateSpace, Failure> {
    let begin = Instant::now();
    let mut size = count(model, options, budget)?;
    // A language without runtime errors has nothing to add to the usual counts.
    size.details.retain(|detail| !detail.is_verbose || model.fault().is_some());
    Ok(StateSpace {
        scope: model.summary().scope,
        states: size.states.to_string(),
        transitions: Some(size.transitions.to_string()),
        deadlocks: size.deadlocks.map(|count| count.to_string()),
        depth: None,
        incomplete: size.incomplete,
        details: size.details,
        elapsed: begin.elapsed(),
    })
}

/// The result for runtime errors if no proof has needed a complete search for them.
fn not_searched() -> Unknown {
    Unknown::new(
        Reason::Inconclusive,
        "no runtime error was found; use `-p fault` alone to search all states",
    )
}

/// The result for runtime errors if all but overflows are excluded.
fn open_overflow() -> Unknown {
    Unknown::new(Reason::Inconclusive, "an `int` may overflow 64 bits")
}
