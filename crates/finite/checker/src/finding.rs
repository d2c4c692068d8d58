//! The result for one property of a concrete system, whatever its language and the engine.

use std::fmt::Display;
use std::time::Duration;

use paramcheck_base::limits::{Budget, Outcome};
use paramcheck_explicit::result::Incomplete;
use paramcheck_interface::{Assumption, Bug, Detail, Reason, Unknown, Vacuity};
use paramcheck_program::triple::NotEncoded;
use paramcheck_text::diagnostic::Diagnostic;

/// The three verdicts, each with its evidence.
#[derive(Clone, Debug)]
pub enum Status<P, V, U> {
    /// The property holds. For a rewriting system, it holds for all sizes.
    Proved(P),
    /// The property has this counterexample.
    Violated(V),
    /// Neither a proof nor a counterexample was found.
    Unknown(U),
}

impl<P, V, U> Status<P, V, U> {
    /// Converts the counterexample, if there is one.
    ///
    /// # Errors
    /// The error of `convert`.
    pub fn try_map<W>(self, convert: impl FnOnce(V) -> Result<W, Bug>) -> Result<Status<P, W, U>, Bug> {
        Ok(match self {
            Status::Proved(proof) => Status::Proved(proof),
            Status::Violated(counterexample) => Status::Violated(convert(counterexample)?),
            Status::Unknown(reason) => Status::Unknown(reason),
        })
    }

    /// Records a final verdict on `property` in the progress of `budget`; see
    /// [`Progress::record`](paramcheck_base::limits::Progress::record). If verifiers disagree, a replayed
    /// counterexample takes precedence over a proof.
    pub fn record(&self, property: &str, budget: &Budget) {
        match self {
            Status::Proved(_) if budget.progress.outcome(property) == Some(Outcome::Violated) => {}
            Status::Proved(_) => budget.progress.record(property, Outcome::Proved),
            Status::Violated(_) => budget.progress.record(property, Outcome::Violated),
            Status::Unknown(_) => {}
        }
    }
}

/// A verdict with its evidence, or the evidence that failed its recheck. `V` is the language's counterexample.
pub type Rechecked<V> = Result<Status<Proof, V, Unknown>, Bug>;

/// The result for one property.
#[derive(Clone, Debug)]
pub struct Finding<V> {
    /// The verdict.
    pub status: Rechecked<V>,
    /// The unverified assumption on which the verdict depends if it is a proof.
    pub assumption: Option<Assumption>,
    /// Whether the verdict is unknown only because runtime errors have not been ruled out.
    pub holds_unless_faulty: bool,
    /// The number of states that the search has visited.
    pub states: usize,
    /// Whether symmetric states were counted once.
    pub by_symmetry: bool,
    /// Whether each process of the cluster decided the property alone.
    pub is_alone: bool,
    /// The time taken, or zero if the property took as long as the whole search.
    pub elapsed: Duration,
    /// Observations that help to interpret the verdict, one sentence each.
    pub remarks: Vec<String>,
    /// Results that only this engine has.
    pub details: Vec<Detail>,
    /// The reason why the proof says nothing, if the review has found one.
    pub vacuity: Option<Box<Vacuity>>,
    /// A warning about the model.
    pub warning: Option<Diagnostic>,
    /// The input and output of another verifier.
    pub transcript: String,
}

/// The evidence that a property holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Proof {
    /// An exhaustive search, which was checked against the reference semantics.
    Rechecked,
    /// An exhaustive search, which was not repeated.
    Explored,
    /// The possible values of the variables are an inductive invariant that implies the property.
    Values,
    /// A decision diagram, which was checked to contain all reachable states.
    Diagram {
        /// The number of reachable states of the program, in decimal.
        states: String,
        /// Whether that check implies the property.
        is_rechecked: bool,
    },
    /// A checked inductive invariant with this many clauses.
    Clauses(usize),
    /// A search of a smaller system, to which checked minimizations lead. These are the sizes of the minimized
    /// components, and last that of the whole system.
    Compositional(Vec<(String, paramcheck_equivalence::Size)>),
    /// A checked bisimulation with this many classes.
    Bisimulation(usize),
    /// Checked simulations with this many pairs.
    Simulation(usize),
    /// No step of the program can cause a runtime error.
    NoFailingStep,
    /// The unchecked claim of the verifier with this title.
    Verifier(&'static str),
}

impl<V> Finding<V> {
    /// A result without annotations.
    pub fn new(status: Rechecked<V>) -> Self {
        Finding {
            status,
            assumption: None,
            holds_unless_faulty: false,
            states: 0,
            by_symmetry: false,
            is_alone: false,
            elapsed: Duration::ZERO,
            remarks: Vec::new(),
            details: Vec::new(),
            vacuity: None,
            warning: None,
            transcript: String::new(),
        }
    }

    /// An unknown result without annotations.
    pub fn unknown(why: impl Into<Unknown>) -> Self {
        Finding::new(Ok(Status::Unknown(why.into())))
    }

    /// The result for a property that an engine does not support.
    pub fn unsupported(why: impl Display) -> Self {
        Finding::unknown(Unknown::new(Reason::Unsupported, why.to_string()))
    }

    /// A violation without annotations.
    pub fn violated(violation: V) -> Self {
        Finding::new(Ok(Status::Violated(violation)))
    }

    /// Converts the counterexample, if there is one.
    pub fn map<W>(self, convert: impl FnOnce(V) -> Result<W, Bug>) -> Finding<W> {
        Finding {
            status: self.status.and_then(|status| status.try_map(convert)),
            assumption: self.assumption,
            holds_unless_faulty: self.holds_unless_faulty,
            states: self.states,
            by_symmetry: self.by_symmetry,
            is_alone: self.is_alone,
            elapsed: self.elapsed,
            remarks: self.remarks,
            details: self.details,
            vacuity: self.vacuity,
            warning: self.warning,
            transcript: self.transcript,
        }
    }

    /// Whether the property is proved.
    pub fn is_proved(&self) -> bool {
        matches!(self.status, Ok(Status::Proved(_)))
    }

    /// The reason, if the verdict is unknown.
    pub fn reason(&self) -> Option<Reason> {
        if let Ok(Status::Unknown(why)) = &self.status { Some(why.reason) } else { None }
    }

    /// Whether the verdict is unknown because of a runtime error in the property itself.
    pub(crate) fn has_no_value(&self) -> bool {
        matches!(&self.status, Ok(Status::Unknown(why)) if *why == no_value())
    }

    /// Records the verdict, unless it has an assumption, which the record would omit; see [`Status::record`].
    #[must_use]
    pub(crate) fn recorded(self, property: &str, budget: &Budget) -> Self {
        if let Ok(status) = &self.status
            && self.assumption.is_none()
        {
            status.record(property, budget);
        }
        self
    }

    /// Withdraws a proof unless `faults`, the same verifier's result about runtime errors, excludes them. A runtime
    /// error also replaces the result that bounded or random runs have no counterexample.
    pub(crate) fn unless_faulty<F>(self, faults: &Finding<F>) -> Self {
        let is_bounded = self.reason() == Some(Reason::Bounded);
        let doubt = match &faults.status {
            Ok(Status::Violated(_)) if is_bounded => Unknown::runtime_error(),
            Ok(Status::Unknown(why)) if is_bounded && why.reason == Reason::LostProcess => why.clone(),
            _ if !self.is_proved() => return self,
            Ok(Status::Proved(_)) => {
                return Finding { assumption: self.assumption.or(faults.assumption), ..self };
            }
            Ok(Status::Unknown(why)) => {
                let status = Ok(Status::Unknown(Unknown::unless_faulty(why)));
                return Finding { status, holds_unless_faulty: true, ..self };
            }
            Ok(Status::Violated(_)) => Unknown::runtime_error(),
            Err(bug) => return Finding { status: Err(bug.clone()), ..self },
        };
        Finding { status: Ok(Status::Unknown(doubt)), ..self }
    }

    /// The counterexample, if the property is violated.
    pub fn violation(&self) -> Option<&V> {
        if let Ok(Status::Violated(violation)) = &self.status { Some(violation) } else { None }
    }
}

impl<V> Finding<Finding<V>> {
    /// Replaces a violation by the result of confirming it.
    pub(crate) fn flattened(self) -> Finding<V> {
        let Ok(Status::Violated(mut inner)) = self.status else {
            return self.map(|_| unreachable!("there is no violation"));
        };
        inner.remarks.splice(..0, self.remarks);
        inner.details.extend(self.details);
        Finding { transcript: self.transcript, ..inner }
    }
}

/// The result of a search that has not seen all states.
pub fn incomplete(reason: Incomplete, max_states: usize) -> Unknown {
    match reason {
        Incomplete::States => Unknown::state_limit(max_states),
        Incomplete::Steps | Incomplete::Goal | Incomplete::NoRoom | Incomplete::Formula => {
            Unknown::new(Reason::Unsupported, reason.to_string())
        }
        Incomplete::Stopped(stop) => stop.into(),
    }
}

/// The result of a bounded search that finds no counterexample. Its scope states the bound.
pub fn within_bound() -> Unknown {
    Unknown::new(Reason::Bounded, "no counterexample among these runs")
}

/// The result for a property that has no meaning on bounded runs.
pub fn needs_all_runs() -> Unknown {
    Unknown::new(
        Reason::Unsupported,
        "this property concerns runs of any length; omit --max-steps and --simulate",
    )
}

/// The result for a property that cannot be evaluated in a reachable state or step.
pub fn no_value() -> Unknown {
    Unknown::new(Reason::RuntimeError, "a condition or observation in the property causes a runtime error")
}

/// The result for a model that has no triples.
pub fn not_encoded(reason: NotEncoded) -> Unknown {
    match reason {
        NotEncoded::Stopped(stop) => stop.into(),
        NotEncoded::Triples | NotEncoded::Conditions => Unknown::new(Reason::Unsupported, reason.to_string()),
    }
}
