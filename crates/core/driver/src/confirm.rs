//! Confirms the counterexample of an engine on the reference semantics.
//!
//! An engine knows a run only in [`Outline`]: its states may omit or merge parts of those of the semantics. So a step
//! may have several targets, and a cycle may have to be repeated until a state recurs. [`confirm`] follows all matching
//! runs, and accepts the first that [`Semantics::judge`] does not reject.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{
    Bug, End, Failure, Halt, Mismatch, Property, PropertyId, Run, Semantics, Start, Trace, Truth,
};
use paramcheck_text::source::Span;

use crate::replay::search::{Guide, Shape, Successor, find};
use crate::replay::{end_in, record, unless_faulty};

/// A semantics that can follow the steps of an engine.
pub trait Guided: Semantics {
    /// An engine's description of a step.
    type Clue;

    /// Returns the enabled steps that fit `clue`.
    ///
    /// # Errors
    /// The state has a runtime error, or a limit is reached.
    fn follow(&mut self, state: &Self::State, clue: &Self::Clue) -> Result<Vec<Self::Step>, Halt>;

    /// Whether `state` is an initial state.
    fn is_initial(&mut self, state: &Self::State) -> bool {
        let chosen = self.values(state).into_iter().map(Some).collect_vec();
        matches!(self.initial(&chosen), Ok(Start::State(initial)) if initial == *state)
    }

    /// Returns a runtime error that occurs in `state`, in the sense of [`Semantics::has_fault`].
    ///
    /// # Errors
    /// A limit is reached.
    fn runtime_error(&mut self, state: &Self::State) -> Result<Option<RuntimeError>, Halt> {
        let mut take_all = || {
            for step in self.enabled(state, 0..u64::MAX)?.steps {
                self.apply(state, &step)?;
            }
            Ok(None)
        };
        match take_all() {
            Err(Halt::Fault(message)) => Ok(Some(RuntimeError { message, span: None })),
            other => other,
        }
    }
}

/// A runtime error of a model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuntimeError {
    /// The description, as in [`End::Fault`].
    pub message: String,
    /// The position in the model's source.
    pub span: Option<Span>,
}

/// A counterexample as an engine claims it.
pub struct Outline<S: Guided> {
    /// The first state.
    pub initial: S::State,
    /// The steps.
    pub steps: Vec<S::Clue>,
    /// The continuation after the last step.
    pub ending: Ending,
    /// See [`Trace::max_steps`].
    pub max_steps: Option<usize>,
}

/// The continuation of an [`Outline`] after its last step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// The run stops, or its continuation does not matter.
    Finite,
    /// The steps after a prefix of this length repeat forever.
    Loop(usize),
    /// A runtime error occurs in the last state.
    Fault,
}

/// A counterexample that is a run of the semantics.
pub struct Confirmed<S: Semantics> {
    /// The recorded run.
    pub trace: Trace,
    /// The run.
    pub run: Run<S::State, S::Step>,
    /// The position of the runtime error in which the run ends.
    pub fault_span: Option<Span>,
    /// The reason why the property could not be evaluated on the run. If it is absent, the run violates the property.
    pub doubt: Option<String>,
}

/// Finds a run of `semantics` that fits `outline` and violates `property`, whose index is `id`.
///
/// # Errors
/// A [`Bug`] if there is no such run. Also fails if too many runs fit, or another limit is reached.
pub fn confirm<S: Guided>(
    semantics: &mut S,
    outline: &Outline<S>,
    id: PropertyId,
    property: &Property,
    budget: &Budget,
) -> Result<Confirmed<S>, Failure> {
    let bug = |problem: &str| Bug::new(format!("the counterexample does not replay: {problem}"));
    semantics.set_max_steps(outline.max_steps)?;
    if !semantics.is_initial(&outline.initial) {
        return Err(bug("it does not begin in an initial state").into());
    }

    let prefix = if let Ending::Loop(prefix) = outline.ending { Some(prefix) } else { None };
    let length = outline.steps.len();
    let shape = Shape { initial: &outline.initial, length, prefix, may_repeat: true, is_judged: true };
    find(semantics, &Claimed { outline, id, property, budget }, &shape, budget).map_err(|mismatch| {
        match mismatch {
            Mismatch::Stopped(stop) => stop.into(),
            Mismatch::Invalid { message, .. } => bug(&message).into(),
        }
    })
}

/// The claim that an outline violates a property.
struct Claimed<'a, S: Guided> {
    outline: &'a Outline<S>,
    id: PropertyId,
    property: &'a Property,
    budget: &'a Budget,
}

impl<S: Guided> Guide<S> for Claimed<'_, S> {
    type Found = Confirmed<S>;

    fn steps(&self, semantics: &mut S, state: &S::State, position: usize) -> Result<Vec<Successor<S>>, Halt> {
        let mut successors = Vec::new();
        for step in unless_faulty(semantics.follow(state, &self.outline.steps[position]))?.unwrap_or_default()
        {
            if let Some(target) = unless_faulty(semantics.apply(state, &step))? {
                successors.push(Successor { step, target });
            }
        }
        if successors.is_empty() {
            return Err(Halt::Rejected(format!("step {} is not enabled", position + 1)));
        }
        Ok(successors)
    }

    fn accept(
        &self,
        semantics: &mut S,
        mut run: Run<S::State, S::Step>,
        last: &S::State,
    ) -> Result<Confirmed<S>, Halt> {
        let mut fault_span = None;
        match self.outline.ending {
            Ending::Loop(_) => {}
            Ending::Finite => match end_in(semantics, last) {
                // The steps of the last state are not known. An open end claims nothing.
                Ok(End::Fault { .. }) | Err(Halt::Rejected(_)) => {}
                end => run.end = end?,
            },
            Ending::Fault => {
                let Some(RuntimeError { message, span }) = semantics.runtime_error(last)? else {
                    return Err(Halt::Rejected("it does not end in a runtime error".to_owned()));
                };
                run.end = End::Fault { message };
                fault_span = span;
            }
        }

        let doubt = match semantics.judge(self.id, &run, self.budget)? {
            Truth::Violated => None,
            Truth::Undecided(reason) => Some(reason),
            Truth::NotViolated(reason) => return Err(Halt::Rejected(reason)),
        };

        // Recording takes linear time, so it runs without limits: a confirmed counterexample must not be lost.
        let trace = record(semantics, &run, Some(self.property), &Budget::unlimited())?;
        Ok(Confirmed { trace, run, fault_span, doubt })
    }
}
