//! Conversion between runs and traces. Replay accepts a trace only if it is a run of the reference semantics.
//!
//! A trace may be ambiguous: different steps can have the same label and the same visible effect. Replay
//! follows all matching steps, and returns one run that ends as the trace does.

pub(crate) mod search;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::{
    End, Failure, Halt, Mismatch, Model, Property, PropertyId, Run, Selection, Semantics, Start, Step, Trace,
    Truth,
};
use paramcheck_text::diagnostic::codes::input::BAD_TRACE;
use paramcheck_text::source::SourceFile;
use search::{Guide, Shape, Successor};

use crate::select::find;
use crate::walk::with_simulator;

/// Records `run` as a trace. `property` is the property that the run violates, if any.
///
/// # Errors
/// A step cannot be applied, or a limit is reached.
pub fn record<S: Semantics>(
    semantics: &mut S,
    run: &Run<S::State, S::Step>,
    property: Option<&Property>,
    budget: &Budget,
) -> Result<Trace, Halt> {
    let mut state = run.initial.clone();
    let mut steps = Vec::with_capacity(run.steps.len());
    for step in &run.steps {
        budget.check()?;
        let next = semantics.apply(&state, step)?;
        steps.push(describe(semantics, &state, step, &next));
        state = next;
    }
    let initial = semantics.values(&run.initial);
    let false_conjunct = property.and_then(|property| semantics.false_conjunct(&state, property));
    let stuck = semantics.stuck(&state, &run.end, property);
    Ok(Trace {
        property: property.cloned(),
        initial,
        steps,
        end: run.end.clone(),
        false_conjunct,
        stuck,
        ..semantics.header()
    })
}

/// Returns a step between two states as a trace has it.
pub(crate) fn describe<S: Semantics>(semantics: &S, from: &S::State, step: &S::Step, to: &S::State) -> Step {
    let changes = semantics.changes(from, to);
    let usage = semantics.usage(from, step, &changes);
    Step { event: semantics.event(from, step), changes, call: semantics.call(from, step), usage }
}

/// Reconstructs the run that a trace records.
///
/// # Errors
/// The trace is not a run of `semantics`, or a limit is reached.
pub fn replay<S: Semantics>(
    semantics: &mut S,
    trace: &Trace,
    budget: &Budget,
) -> Result<Run<S::State, S::Step>, Mismatch> {
    Recorded { trace, violated: None, budget }.find(semantics)
}

/// The runs that a trace describes.
pub(crate) struct Recorded<'a> {
    pub(crate) trace: &'a Trace,
    /// A property that the run must violate.
    pub(crate) violated: Option<PropertyId>,
    pub(crate) budget: &'a Budget,
}

impl Recorded<'_> {
    /// Returns one of the runs.
    pub(crate) fn find<S: Semantics>(&self, semantics: &mut S) -> Result<Run<S::State, S::Step>, Mismatch> {
        let trace = self.trace;
        semantics.set_max_steps(trace.max_steps).map_err(|halt| mismatch(0, halt))?;
        let shape = Shape {
            initial: &initial_state(semantics, trace).map_err(|halt| mismatch(0, halt))?,
            length: trace.steps.len(),
            prefix: if let End::Loop { from } = trace.end { Some(from) } else { None },
            may_repeat: false,
            is_judged: self.violated.is_some(),
        };
        search::find(semantics, self, &shape, self.budget)
    }
}

impl<S: Semantics> Guide<S> for Recorded<'_> {
    type Found = Run<S::State, S::Step>;

    fn steps(&self, semantics: &mut S, state: &S::State, position: usize) -> Result<Vec<Successor<S>>, Halt> {
        let expected = &self.trace.steps[position];
        let mut successors = Vec::new();
        let mut problem = "is not enabled";
        for step in unless_faulty(semantics.matching(state, expected))?.unwrap_or_default() {
            self.budget.check()?;
            if semantics.event(state, &step) != expected.event {
                continue;
            }
            problem = "does not have the recorded effect";
            let Some(target) = unless_faulty(semantics.apply(state, &step))? else { continue };
            if semantics.changes(state, &target) == expected.changes {
                successors.push(Successor { step, target });
            }
        }

        if successors.is_empty() {
            return Err(Halt::Rejected(format!("`{}` {problem}", expected.event.label)));
        }
        Ok(successors)
    }

    fn accept(&self, semantics: &mut S, run: Self::Found, last: &S::State) -> Result<Self::Found, Halt> {
        let run = Run { end: self.trace.end.clone(), ..run };
        check_end(semantics, last, &run.end)?;
        if let Some(property) = self.violated
            && semantics.judge(property, &run, self.budget)? != Truth::Violated
        {
            return Err(Halt::Rejected("the run does not violate the property".to_owned()));
        }
        Ok(run)
    }
}

pub(crate) fn mismatch(replayed: usize, halt: Halt) -> Mismatch {
    match halt {
        Halt::Stopped(stop) => Mismatch::Stopped(stop),
        other => Mismatch::Invalid { replayed, message: other.to_string() },
    }
}

fn initial_state<S: Semantics>(semantics: &mut S, trace: &Trace) -> Result<S::State, Halt> {
    let header = semantics.header();
    if header.language != trace.language {
        return Err(Halt::Rejected(format!("the trace is for the language `{}`", trace.language)));
    }
    if header.instance.is_some() != trace.instance.is_some() {
        let problem = match trace.instance {
            Some(_) => "the trace names an instance, but the model is not parameterized",
            None => "the trace names no instance",
        };
        return Err(Halt::Rejected(problem.to_owned()));
    }
    if header.variables != trace.variables || trace.initial.len() != trace.variables.len() {
        return Err(Halt::Rejected("the trace's variables differ from the model's".to_owned()));
    }
    let Start::State(state) = semantics.initial(&trace.initial.iter().cloned().map(Some).collect_vec())?
    else {
        return Err(Halt::Rejected("the trace does not determine an initial state".to_owned()));
    };
    let values = semantics.values(&state);
    match itertools::izip!(&trace.variables, &trace.initial, &values).find(|(_, given, real)| given != real) {
        Some((variable, given, real)) => {
            Err(Halt::Rejected(format!("the initial value of `{variable}` is `{real}`, not `{given}`")))
        }
        None => Ok(state),
    }
}

/// Maps a runtime error to `None`, because the error ends only one branch and not the whole replay.
pub(crate) fn unless_faulty<T>(result: Result<T, Halt>) -> Result<Option<T>, Halt> {
    match result {
        Err(Halt::Fault(_)) => Ok(None),
        other => other.map(Some),
    }
}

/// Checks that a finite run can end in `state` as claimed.
fn check_end<S: Semantics>(semantics: &mut S, state: &S::State, end: &End) -> Result<(), Halt> {
    let problem = match end {
        End::Fault { message } if !semantics.has_fault(state, message)? => {
            "the runtime error does not occur in the last state"
        }
        End::Terminated if end_in(semantics, state)? != *end => {
            "the system has not terminated in the last state"
        }
        End::Deadlock if end_in(semantics, state)? != *end => "the last state is not a deadlock",
        _ => return Ok(()),
    };
    Err(Halt::Rejected(problem.to_owned()))
}

/// Classifies `state` as the end of a run: open, terminated, deadlocked or faulty.
pub(crate) fn end_in<S: Semantics>(semantics: &mut S, state: &S::State) -> Result<End, Halt> {
    match semantics.enabled(state, 0..0) {
        Ok(enabled) if enabled.count > 0 || semantics.may_lack_steps(state)? => Ok(End::Open),
        Ok(_) if semantics.is_terminated(state) => Ok(End::Terminated),
        Ok(_) => Ok(End::Deadlock),
        Err(Halt::Fault(message)) => Ok(End::Fault { message }),
        // The steps are too many to list. An open end claims nothing.
        Err(Halt::Stopped(Stop::Work)) => Ok(End::Open),
        Err(halt) => Err(halt),
    }
}

/// Prepares a model for replaying `trace`: selects the trace's instance and defines its property. If the
/// model already has a property of that name, [`replay_on`] compares the definitions. `model` must have been loaded
/// with the trace's settings.
///
/// # Errors
/// The model does not have the instance, or the property cannot be defined.
pub fn prepare(model: Box<dyn Model>, trace: &Trace, budget: &Budget) -> Result<Box<dyn Model>, Failure> {
    let mut model = match (model.family(), &trace.instance) {
        (Some(family), Some(tree)) => family.select(&Selection::Tree(tree.clone()), None, budget)?,
        _ => model,
    };
    if let Some(Property { name, kind, formula, .. }) = &trace.property
        && find(model.properties(), name).is_none()
    {
        let defined = model.define(&SourceFile::new("trace", format!("{name} = {formula}")), Some(*kind));
        if defined.property.is_none() {
            let reason = defined.diagnostics.iter().map(|diagnostic| &diagnostic.message).join("; ");
            let message = format!("the trace's property `{name}` is not valid for this model: {reason}");
            return Err(Failure::input(&BAD_TRACE, message, "was the trace recorded for a different model?"));
        }
    }
    Ok(model)
}

/// A trace that has been replayed successfully.
#[derive(Clone, Debug)]
pub struct Replayed {
    /// The trace, including the source positions and picture keys that a trace file does not store.
    pub trace: Trace,
    /// The truth value of the trace's property, if it has one.
    pub truth: Option<Truth>,
    /// See [`Semantics::caveat`].
    pub caveat: Option<String>,
}

/// An error from [`replay_on`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReplayError {
    /// The trace does not agree with the model.
    Invalid {
        /// The number of steps that were replayed.
        replayed: usize,
        /// A description of the first mismatch.
        message: String,
    },
    /// The trace could not be examined.
    Failed(Failure),
}

impl From<Mismatch> for ReplayError {
    fn from(mismatch: Mismatch) -> Self {
        match mismatch {
            Mismatch::Invalid { replayed, message } => ReplayError::Invalid { replayed, message },
            Mismatch::Stopped(stop) => ReplayError::Failed(stop.into()),
        }
    }
}

/// Replays a trace on a model returned by [`prepare`], and evaluates the trace's property.
///
/// # Errors
/// The trace is not a run of the model, its property or its witnesses are wrong, or a limit is reached.
pub fn replay_on(model: &dyn Model, trace: &Trace, budget: &Budget) -> Result<Replayed, ReplayError> {
    let id = trace.property.as_ref().and_then(|property| find(model.properties(), &property.name));
    let property = id.and_then(|id| crate::property(model, id).ok());
    let failed = |halt: Halt| ReplayError::Failed(halt.into());
    let invalid = |message| ReplayError::Invalid { replayed: trace.steps.len(), message };
    with_simulator(model, budget, |simulator| {
        simulator.load(trace, budget)?;
        if let (Some(recorded), Some(Property { name, kind, formula, .. })) = (&trace.property, property)
            && (recorded.kind != *kind || recorded.formula != *formula)
        {
            return Err(invalid(format!(
                "the trace's definition of `{name}` differs from the model's, `{formula}`"
            )));
        }
        let saved = simulator.save(property, budget).map_err(failed)?;
        let truth = id.map(|id| simulator.judge(id, budget)).transpose().map_err(failed)?;
        let caveat = simulator.caveat();
        // Only a counterexample has witnesses.
        if trace.witnesses.is_empty() || matches!(truth, Some(Truth::NotViolated(_) | Truth::Undecided(_))) {
            return Ok(Replayed { trace: saved, truth, caveat });
        }
        let id = id.ok_or_else(|| invalid("the trace has witnesses, but no property".to_owned()))?;
        if !simulator.has_witnesses(id, &trace.witnesses, budget).map_err(failed)? {
            let witnesses = trace.witnesses.iter().format(", ");
            return Err(invalid(format!("the violation is not witnessed by {witnesses}")));
        }
        Ok(Replayed { trace: Trace { witnesses: trace.witnesses.clone(), ..saved }, truth, caveat })
    })
    .map_err(ReplayError::Failed)?
}
