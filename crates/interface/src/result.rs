//! The result of checking a property: one format for all languages and engines.

use std::any::Any;
use std::sync::Arc;
use std::time::Duration;

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::Stop;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize, Serializer};

use crate::{Property, Settings, Trace};

/// The result for one property.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct CheckResult {
    /// The property.
    #[serde(flatten)]
    pub property: Property,
    /// The systems and runs that the verdict is about.
    pub scope: Scope,
    /// The verdict with its evidence.
    #[serde(flatten)]
    pub status: Status,
    /// The engines that ran; filled in by the driver.
    pub engines: Vec<EngineRun>,
    /// Observations that help to interpret the verdict, one sentence each.
    pub remarks: Vec<String>,
    /// Suggestions for what to try next.
    pub advice: Vec<Advice>,
    /// Results that only one engine has.
    pub details: Vec<Detail>,
    /// The time taken; filled in by the driver if it is zero.
    #[serde(rename = "time_ms", serialize_with = "milliseconds")]
    #[schemars(with = "f64")]
    pub elapsed: Duration,
    /// Warnings about the model that were found while checking it.
    #[serde(skip)]
    pub warnings: Vec<Diagnostic>,
    /// The input and output of another verifier, for [`Bug::transcript`](crate::Bug::transcript).
    #[serde(skip)]
    pub transcript: String,
    /// The engine's own result, such as a certificate. Only the language that produced it can read it.
    #[serde(skip)]
    pub evidence: Option<Arc<dyn Any + Send + Sync>>,
}

impl CheckResult {
    /// A result without annotations.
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
            evidence: None,
        }
    }

    /// The verdict.
    pub fn verdict(&self) -> Verdict {
        match self.status {
            Status::Proved { .. } => Verdict::Proved,
            Status::Violated { .. } => Verdict::Violated,
            Status::Unknown { .. } => Verdict::Unknown,
        }
    }

    /// The counterexample, if the property is violated.
    pub fn trace(&self) -> Option<&Trace> {
        match &self.status {
            Status::Violated { trace } => Some(trace),
            _ => None,
        }
    }

    /// The limit that prevented a verdict, if one did.
    pub fn stop(&self) -> Option<Stop> {
        match &self.status {
            Status::Unknown { unknown } => unknown.reason.stop(),
            _ => None,
        }
    }
}

/// A verdict with its evidence.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
#[serde(tag = "verdict", rename_all = "kebab-case")]
pub enum Status {
    /// The property holds.
    Proved {
        /// The method, and who checked it.
        proof: Proof,
    },
    /// The property does not hold.
    Violated {
        /// The counterexample.
        trace: Box<Trace>,
    },
    /// Neither was shown.
    Unknown {
        /// The reason.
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// The property holds.
    Proved,
    /// The property does not hold.
    Violated,
    /// Neither was shown.
    Unknown,
}

impl Verdict {
    /// The spelling in text and JSON.
    pub fn name(self) -> &'static str {
        match self {
            Verdict::Proved => "proved",
            Verdict::Violated => "violated",
            Verdict::Unknown => "unknown",
        }
    }
}

/// The systems and runs that a result is about.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Scope {
    /// The systems.
    #[serde(flatten)]
    pub extent: Extent,
    /// The parameters, schedule and fairness. A proof gives the weakest fairness that it is known to need.
    #[serde(flatten)]
    pub settings: Settings,
    /// The bound on the length of runs, if there is one.
    pub max_steps: Option<usize>,
}

impl Scope {
    /// All runs of `extent` under `settings`.
    pub fn new(extent: Extent, settings: &Settings) -> Self {
        Scope { extent, settings: settings.clone(), max_steps: None }
    }
}

/// The systems that a result is about.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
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
    },
    /// One instance of a parameterized model. This is the extent of every violation of such a model.
    Instance {
        /// The instance, as accepted by `--tree`.
        instance: String,
        /// The number of components.
        size: usize,
        /// The components by type, as in `3 Phil and 3 Fork`.
        components: String,
    },
    /// A concrete system.
    System,
}

/// The evidence that a property holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Proof {
    /// The method, as a noun phrase: `trap invariant`, `ranking`, `45 states`.
    pub method: String,
    /// The kinds of invariants that the proof uses, as accepted by `--invariants`.
    pub invariants: Vec<String>,
    /// The independent check that the proof has passed.
    pub checked_by: CheckedBy,
}

impl Proof {
    /// A proof that uses no invariants.
    pub fn new(method: impl Into<String>, checked_by: CheckedBy) -> Self {
        Proof { method: method.into(), invariants: Vec::new(), checked_by }
    }
}

/// The independent check of a proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
pub enum CheckedBy {
    /// The certificate checker has accepted its certificate.
    Certificate,
    /// It was repeated on the reference semantics.
    ReferenceSemantics,
    /// None: it is the result of one of our engines.
    None,
    /// None: it is the result of another verifier.
    OtherVerifier,
}

/// The reason why there is no verdict.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Unknown {
    /// The reason, for programs.
    pub reason: Reason,
    /// The reason and what is known nevertheless, as a phrase: `no counterexample with up to 5 Cache`.
    pub text: String,
}

impl Unknown {
    /// An unknown result with this reason.
    pub fn new(reason: Reason, text: impl Into<String>) -> Self {
        Unknown { reason, text: text.into() }
    }

    /// The result of a search that has visited `limit` states.
    pub fn state_limit(limit: usize) -> Self {
        Unknown::new(Reason::StateLimit, format!("the limit of {limit} states was reached (--max-states)"))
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

/// The kinds of reasons for *unknown*.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
pub enum Reason {
    /// The time limit was reached.
    TimeLimit,
    /// The memory limit was reached.
    MemoryLimit,
    /// A signal ended the run.
    Interrupted,
    /// The engine's limit on effort was reached.
    WorkLimit,
    /// A process of the cluster was lost.
    LostProcess,
    /// The limit on states was reached.
    StateLimit,
    /// Only bounded or random runs were examined, and none violates the property.
    Bounded,
    /// The method found neither a proof nor a counterexample.
    Inconclusive,
    /// The model has a runtime error, so its behavior is not fully defined.
    RuntimeError,
    /// The engine does not support this model or property.
    Unsupported,
    /// Another verifier failed.
    EngineFailed,
}

impl Reason {
    /// The exhausted budget that this reason stands for, if any.
    pub fn stop(self) -> Option<Stop> {
        Stop::ALL.into_iter().find(|&stop| Unknown::from(stop).reason == self)
    }
}

/// The outcome of one engine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct EngineRun {
    /// The engine's name.
    pub engine: String,
    /// Its verdict.
    pub verdict: Verdict,
    /// The reason for *unknown*.
    pub unknown: Option<Unknown>,
    /// The time taken.
    #[serde(rename = "time_ms", serialize_with = "milliseconds")]
    #[schemars(with = "f64")]
    pub elapsed: Duration,
}

/// A suggestion for what to try next.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Advice {
    /// The suggestion. It may have several lines.
    pub text: String,
    /// A command that follows it: its name (`check`, `draw`, …), then its options. The caller inserts the model's
    /// file and settings after the name. Empty if there is no command.
    pub command: Vec<String>,
}

/// A fact that only one engine or language has. All details are printed alike, and no code branches on one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Detail {
    /// A short label in kebab case, as in `dropped-interactions`.
    pub key: &'static str,
    /// The fact as text. It may have several lines.
    pub text: String,
    /// The fact for programs; `null` if the text is all there is.
    pub value: serde_json::Value,
    /// Whether the text is printed only with `--verbose`.
    #[serde(skip)]
    pub is_verbose: bool,
}

impl Detail {
    /// A detail that is printed by default.
    pub fn new(key: &'static str, text: impl Into<String>) -> Self {
        Detail { key, text: text.into(), value: serde_json::Value::Null, is_verbose: false }
    }

    /// A detail that is printed only with `--verbose`.
    pub fn verbose(key: &'static str, text: impl Into<String>) -> Self {
        Detail { is_verbose: true, ..Detail::new(key, text) }
    }

    /// The remark that the processes of a cluster did not share the work on a property.
    pub fn not_distributed() -> Self {
        Detail::new("not-distributed", "each process decided this property alone")
    }

    /// Adds the value for programs.
    #[must_use]
    pub fn with_value(self, value: impl Into<serde_json::Value>) -> Self {
        Detail { value: value.into(), ..self }
    }
}

pub(crate) fn milliseconds<S: Serializer>(duration: &Duration, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_f64(duration.as_secs_f64() * 1e3)
}
