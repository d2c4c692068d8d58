//! The interface between the modeling languages and the rest of the program.
//!
//! Take `paramcheck examples/ring.rs`. The extension selects the language of rewriting systems, which loads the file as a model with
//! the properties `deadlock` and `two_tokens`. The model's checker returns a result for each, and the command line prints them. For a CCS
//! file, only the language differs: the command line makes the same calls.
//!
//! A [`Language`] loads source text into a [`Model`]. A [`Checker`] decides each [`Property`] of the model
//! and returns a [`CheckResult`]. A violation comes with a [`Trace`], which can be replayed on the model's
//! reference [`Semantics`]. A parameterized model is also a [`Family`] of instances. The command line, the
//! web page and the language server access a language only through these traits.
//!
//! This crate contains only traits and plain data. The algorithms that use them are in `paramcheck-driver`.

pub mod editor;
mod failure;
mod family;
pub mod host;
mod language;
mod log;
mod model;
mod options;
mod result;
mod semantics;
mod settings;
mod trace;

pub use failure::{Bug, Failure};
pub use family::{
    Bounds, Certified, Comparison, Crosscheck, Emulated, Explanation, Family, Instances, Invariant,
    InvariantMember, ListedInstance, ProverVerdict, Repair, Selection, SizeCount, Validation,
};
pub use language::{Choice, Info, Language, LanguageOption, Loaded, Needs, Output, Template};
pub use log::{Candidates, Followed, Gaps, Log, LogEnding, LogEntry, Wanted};
pub use model::{
    About, Checker, Decided, Defined, Inclusion, Kind, Model, Picture, Property, PropertyId, StateSpace,
    Summary, Vacuity, WithSimulator,
};
pub use options::{DEFAULT_MAX_STATES, Options, states_per_turn};
pub use paramcheck_text::value::{Field, Value, Witness};
pub use result::{
    Advice, Assumption, Bound, CheckResult, CheckedBy, Detail, EngineRun, Extent, Proof, Reason, Scope,
    Status, Symbolic, Unknown, Verdict,
};
pub use semantics::{Enabled, Halt, Mismatch, Run, Semantics, Simulator, Start, Truth};
pub use settings::{Fairness, Schedule, Settings};
pub use trace::{
    Access, Call, Change, Contents, End, Event, FalseConjunct, Form, Participant, Selector, Step, Stuck,
    Trace, Transfer, Update, Usage, Variable, Wait,
};
