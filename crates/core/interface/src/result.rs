//! The result of checking a property, in one format for all languages and engines.

use std::any::Any;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use paramcheck_base::limits::Stop;
use paramcheck_text::diagnostic::Diagnostic;
use serde::{Deserialize, Serialize, Serializer};

use crate::{Property, Settings, Trace};

/// The result for one property.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CheckResult {
    /// The property.
    #[serde(flatten)]
    pub property: Property,
    /// The systems and runs that the verdict covers.
    pub scope: Scope,
    /// The verdict with its evidence.
    #[serde(flatten)]
    pub status: Status,
    /// The outcome of each engine that ran. The driver fills in this field.
    pub engines: Vec<EngineRun>,
    /// Remarks that help to interpret the verdict, one sentence per entry.
    pub remarks: Vec<String>,
    /// Suggestions for what to try next.
    pub advice: Vec<Advice>,
    /// Engine-specific results.
    pub details: Vec<Detail>,
    /// The elapsed time. The driver fills in this field if the engine leaves it at zero.
    #[serde(rename = "time_ms", serialize_with = "milliseconds")]
    #[cfg_attr(feature = "schema", schemars(with = "f64"))]
    pub elapsed: Duration,
    /// Warnings about the model that were found while checking it.
    #[serde(skip)]
    pub warnings: Vec<Diagnostic>,
    /// The input and output of an external verifier, for [`Bug::transcript`](crate::Bug::transcript).
    #[serde(skip)]
    pub transcript: String,
    /// Whether the verdict is unknown only because runtime errors have not been ruled out.
    #[serde(skip)]
    pub holds_unless_faulty: bool,
    /// The number of steps that a breadth-first search has covered before its limit, if the engine reports that.
    #[serde(skip)]
    pub searched_depth: Option<usize>,
    /// The engine's internal result, such as a certificate. Only the language that produced it can downcast
    /// it.
    #[serde(skip)]
    pub evidence: Option<Arc<dyn Any + Send + Sync>>,
}

impl CheckResult {
    /// Creates a result without remarks, advice or details.
    pub fn new(property: Property, scope: Scope, status: Status) -> Self {
        CheckResult {
            property,
            scope,
            status,
            engines: Vec::new(),
            remarks: Vec::new(),
            advice: Vec::new(),
            details: Vec::new(),
            elapsed: Duration::ZERO,
            warnings: Vec::new(),
            transcript: String::new(),
            holds_unless_faulty: false,
            searched_depth: None,
            evidence: None,
        }
    }

    /// Returns the verdict without its evidence.
    pub fn verdict(&self) -> Verdict {
        match self.status {
            Status::Proved { .. } => Verdict::Proved,
            Status::Violated { .. } => Verdict::Violated,
            Status::Unknown { .. } => Verdict::Unknown,
        }
    }

    /// Returns the counterexample, if the property is violated.
    pub fn trace(&self) -> Option<&Trace> {
        match &self.status {
            Status::Violated { trace } => Some(trace),
            _ => None,
        }
    }

    /// Returns the resource limit that caused an unknown verdict, if any.
    pub fn stop(&self) -> Option<Stop> {
        match &self.status {
            Status::Unknown { unknown } => unknown.reason.stop(),
            _ => None,
        }
    }
}

/// A verdict with its evidence.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "verdict", rename_all = "kebab-case")]
pub enum Status {
    /// The property holds.
    Proved {
        /// The proof method, and the way in which the proof was rechecked.
        proof: Proof,
    },
    /// The property does not hold.
    Violated {
        /// The counterexample.
        trace: Box<Trace>,
    },
    /// The property was neither proved nor refuted.
    Unknown {
        /// The reason why the result is unknown.
        unknown: Unknown,
    },
}

impl From<Proof> for Status {
    fn from(proof: Proof) -> Self {
        Status::Proved { proof }
    }
}

impl From<Trace> for Status {
    fn from(trace: Trace) -> Self {
        Status::Violated { trace: Box::new(trace) }
    }
}

impl From<Unknown> for Status {
    fn from(unknown: Unknown) -> Self {
        Status::Unknown { unknown }
    }
}

/// A verdict without its evidence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// The property holds.
    Proved,
    /// The property does not hold.
    Violated,
    /// The property was neither proved nor refuted.
    Unknown,
}

impl Verdict {
    /// Returns the name used in text and JSON output.
    pub fn name(self) -> &'static str {
        match self {
            Verdict::Proved => "proved",
            Verdict::Violated => "violated",
            Verdict::Unknown => "unknown",
        }
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.pad(self.name())
    }
}

/// The systems and runs that a result covers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Scope {
    /// The systems that are covered.
    #[serde(flatten)]
    pub extent: Extent,
    /// The parameters, schedule and fairness. For a proof, the fairness is the weakest assumption known to
    /// suffice.
    #[serde(flatten)]
    pub settings: Settings,
    /// Whether some actions have less fairness than the settings name. That affects only the wording.
    #[serde(skip)]
    pub has_mixed_fairness: bool,
    /// The maximum length of the runs in steps, if they are bounded.
    pub max_steps: Option<usize>,
    /// The unverified assumption on which a proof depends, if any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub assumption: Option<Assumption>,
    /// The values of the symbolic parameters, if the model has `param` or `assume`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub symbolic: Option<Symbolic>,
    /// The infinite types that instances bound. The result covers the runs whose values are within these bounds.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub bounds: Vec<Bound>,
}

/// The values of an infinite type that a result covers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Bound {
    /// The name of the type.
    pub name: String,
    /// Whether its values are natural numbers.
    pub is_natural: bool,
    /// Whether its values are the integers, whose bound also applies below 0. A type that is neither is opaque.
    pub is_integer: bool,
    /// Whether the model uses these numbers only for sequences. That affects only the wording. Absent if false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_length: bool,
    /// The greatest number, or the number of opaque values; absent if the type is unbounded.
    pub max: Option<usize>,
}

impl fmt::Display for Bound {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = &self.name;
        match self.max {
            None if self.is_length => write!(formatter, "sequences of any length"),
            Some(max) if self.is_length => write!(formatter, "sequences up to length {max}"),
            None => write!(formatter, "unbounded {name}"),
            Some(max) if self.is_natural => write!(formatter, "{name} up to {max}"),
            Some(max) if self.is_integer => write!(formatter, "{name} from {} to {max}", -(max as i64)),
            Some(1) => write!(formatter, "1 value of {name}"),
            Some(max) => write!(formatter, "{max} values of {name}"),
        }
    }
}

/// The values that a result covers, of those symbolic parameters that the settings do not fix.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum Symbolic {
    /// All values that satisfy the assumptions.
    All {
        /// The parameters.
        names: Vec<String>,
        /// The assumptions as written, such as `#Node > 3 * T`.
        assumptions: Vec<String>,
        /// Whether the model itself states all of them. That affects only the wording.
        #[serde(skip)]
        is_stated: bool,
    },
    /// The values in a counterexample.
    Chosen {
        /// The value of each parameter.
        values: BTreeMap<String, i64>,
    },
}

/// An assumption about the runs of a model that has been neither proved nor refuted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
#[serde(rename_all = "kebab-case")]
pub enum Assumption {
    /// No unbounded integer overflows 64 bits.
    NoOverflow,
    /// The instance has an initial state. Some instance in the scope has one, but `init` may exclude others.
    InitialState,
}

impl Scope {
    /// Creates the scope of all runs of `extent` under `settings`.
    pub fn new(extent: Extent, settings: &Settings) -> Self {
        Scope {
            extent,
            settings: settings.clone(),
            has_mixed_fairness: false,
            max_steps: None,
            assumption: None,
            symbolic: None,
            bounds: Vec::new(),
        }
    }
}

/// The systems that a result covers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum Extent {
    /// All instances of a parameterized model.
    AllSizes,
    /// All instances whose number of components is in a range.
    Sizes {
        /// The smallest size.
        min_size: usize,
        /// The largest size.
        max_size: usize,
        /// The sizes in words, by component type where possible, as in `up to 3 Phil and 3 Fork`.
        components: String,
    },
    /// One instance of a parameterized model. Every violation in a parameterized model has this extent.
    Instance {
        /// The instance, as accepted by `--tree`.
        instance: String,
        /// The number of components.
        size: usize,
        /// The components by type, as in `3 Phil and 3 Fork`.
        components: String,
    },
    /// A single system that is not parameterized.
    System,
}

/// The evidence that a property holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Proof {
    /// The method, as a noun phrase: `trap invariant`, `recurrent sets`, `45 states`.
    pub method: String,
    /// The kinds of invariants that the proof uses, as accepted by `--invariants`.
    pub invariants: Vec<String>,
    /// The independent check that the proof has passed.
    pub checked_by: CheckedBy,
}

impl Proof {
    /// Creates a proof that uses no invariants.
    pub fn new(method: impl Into<String>, checked_by: CheckedBy) -> Self {
        Proof { method: method.into(), invariants: Vec::new(), checked_by }
    }
}

/// The independent check of a proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
#[serde(rename_all = "kebab-case")]
pub enum CheckedBy {
    /// The certificate checker has accepted the proof's certificate.
    Certificate,
    /// The check was repeated on the reference semantics.
    ReferenceSemantics,
    /// Separate code has checked that the invariant is inductive and implies the property.
    InductiveInvariant,
    /// Separate code has checked each bisimulation or simulation that the proof uses.
    Bisimulation,
    /// The proof comes from a built-in engine and was not rechecked.
    None,
    /// The proof comes from an external verifier and was not rechecked.
    OtherVerifier,
}

/// The reason for an unknown verdict.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Unknown {
    /// The machine-readable reason.
    pub reason: Reason,
    /// The reason and any partial result, as a phrase: `no counterexample with up to 5 Cache`.
    pub text: String,
    /// The position of [`MAX_STATES`] in `text`, if it is there. To keep it valid, only [`Unknown::quoted`] may add a prefix.
    #[serde(skip)]
    max_states_at: Option<usize>,
}

/// The reference to the option that raises a limit on states.
const MAX_STATES: &str = "(--max-states)";

impl Unknown {
    /// Creates an unknown result with this reason and description.
    pub fn new(reason: Reason, text: impl Into<String>) -> Self {
        Unknown { reason, text: text.into(), max_states_at: None }
    }

    /// Creates the result for a property that is not proved because a runtime error is reachable.
    pub fn runtime_error() -> Self {
        Unknown::new(Reason::RuntimeError, "the model has a runtime error")
    }

    /// Creates the result for a property that holds, if the `search` for runtime errors has ended without a verdict.
    pub fn unless_faulty(search: &Unknown) -> Self {
        let claim = "holds unless the model has a runtime error, which could not be ruled out";
        search.quoted(&format!("{claim}: "), "")
    }

    /// Creates the result of a search that stopped at its limit of `limit` states.
    pub fn state_limit(limit: usize) -> Self {
        Unknown::beyond_max_states(&format!("the limit of {limit} states was reached"))
    }

    /// Creates the result of a search that `--max-states` has stopped. Its text is `cause`, followed by that option.
    pub fn beyond_max_states(cause: &str) -> Self {
        let text = format!("{cause} {MAX_STATES}");
        Unknown { reason: Reason::StateLimit, text, max_states_at: Some(cause.len() + 1) }
    }

    /// Returns a result with the same reason, whose text has this one between `before` and `after`.
    #[must_use]
    pub fn quoted(&self, before: &str, after: &str) -> Self {
        Unknown {
            reason: self.reason,
            text: format!("{before}{}{after}", self.text),
            max_states_at: self.max_states_at.map(|position| before.len() + position),
        }
    }

    /// Whether the text refers the user to `--max-states`.
    pub fn cites_max_states(&self) -> bool {
        self.max_states_at.is_some()
    }

    /// Replaces the reference to `--max-states`, if there is one. That is for a limit that the option has not set.
    pub fn replace_max_states(&mut self, phrase: &str) {
        if let Some(position) = self.max_states_at.take() {
            self.text.replace_range(position..position + MAX_STATES.len(), phrase);
        }
    }
}

impl From<Stop> for Unknown {
    fn from(stop: Stop) -> Self {
        let reason = match stop {
            Stop::Time => Reason::TimeLimit,
            Stop::Memory => Reason::MemoryLimit,
            Stop::Interrupted => Reason::Interrupted,
            Stop::Work => Reason::WorkLimit,
            Stop::Lost => Reason::LostProcess,
        };
        Unknown::new(reason, stop.to_string())
    }
}

/// The machine-readable reason for an unknown verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
#[serde(rename_all = "kebab-case")]
pub enum Reason {
    /// The time limit was reached.
    TimeLimit,
    /// The memory limit was reached.
    MemoryLimit,
    /// A signal interrupted the check.
    Interrupted,
    /// The engine's internal work limit was reached.
    WorkLimit,
    /// A process of the cluster was lost.
    LostProcess,
    /// The limit on the number of states was reached.
    StateLimit,
    /// Only bounded or random runs were examined, and none of them violates the property.
    Bounded,
    /// The method found neither a proof nor a counterexample.
    Inconclusive,
    /// The model has a runtime error, so its behavior is not fully defined.
    RuntimeError,
    /// The property holds for a trivial reason, such as a premise that is never true, or instances without an initial state.
    Vacuous,
    /// The engine does not support this model or property.
    Unsupported,
    /// An external verifier or solver is missing or has failed.
    EngineFailed,
}

impl Reason {
    /// Returns the resource limit that corresponds to this reason, if any.
    pub fn stop(self) -> Option<Stop> {
        Stop::ALL.into_iter().find(|&stop| Unknown::from(stop).reason == self)
    }
}

/// The outcome of one engine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct EngineRun {
    /// The engine's name.
    pub engine: String,
    /// The engine's verdict.
    pub verdict: Verdict,
    /// The reason, if the verdict is unknown.
    pub unknown: Option<Unknown>,
    /// The elapsed time.
    #[serde(rename = "time_ms", serialize_with = "milliseconds")]
    #[cfg_attr(feature = "schema", schemars(with = "f64"))]
    pub elapsed: Duration,
}

/// A suggestion for what to try next.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Advice {
    /// The suggestion.
    pub text: String,
    /// The suggested command: its name (`check`, `draw`, …), then its options. The caller inserts the model's
    /// file and settings after the name. Empty if there is no command.
    pub command: Vec<String>,
}

/// An engine-specific or language-specific result. All details are printed in the same way, and no code
/// branches on them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Detail {
    /// A short label in kebab case, as in `dropped-interactions`.
    pub key: &'static str,
    /// The detail as text. It may have several lines.
    pub text: String,
    /// The machine-readable value; `null` if there is only text.
    pub value: serde_json::Value,
    /// Whether the text is printed only with `--verbose`.
    #[serde(skip)]
    pub is_verbose: bool,
}

impl Detail {
    /// Creates a detail that is printed by default.
    pub fn new(key: &'static str, text: impl Into<String>) -> Self {
        Detail { key, text: text.into(), value: serde_json::Value::Null, is_verbose: false }
    }

    /// Creates a detail that is printed only with `--verbose`.
    pub fn verbose(key: &'static str, text: impl Into<String>) -> Self {
        Detail { is_verbose: true, ..Detail::new(key, text) }
    }

    /// Creates the detail reporting that the work on a property was not distributed over the cluster.
    pub fn not_distributed() -> Self {
        Detail::new("not-distributed", "each process checked this property on its own")
    }

    /// Adds the machine-readable value.
    #[must_use]
    pub fn with_value(self, value: impl Into<serde_json::Value>) -> Self {
        Detail { value: value.into(), ..self }
    }
}

pub(crate) fn milliseconds<S: Serializer>(duration: &Duration, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_f64(duration.as_secs_f64() * 1e3)
}
