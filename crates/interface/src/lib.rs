//! The interface between the languages and everything that uses them.
//!
//! A [`Language`] loads a text into a [`Model`]. A model has [`Property`]s, which a [`Checker`] decides, giving an
//! [`CheckResult`] for each. A violation comes with a [`Trace`], which can be replayed on the model's reference
//! [`Semantics`]. A parameterized model is also a [`Family`] of instances. The command line, the web page and the
//! language server see nothing else of a language.
//!
//! This crate holds traits and plain data only. The algorithms over them are in `paramcheck-driver`.

pub mod cluster;
pub mod editor;
mod failure;
mod family;
pub mod host;
mod language;
mod model;
mod options;
mod result;
mod semantics;
mod settings;
mod trace;

pub use failure::{Bug, Failure};
pub use family::{
    Certified, Comparison, Crosscheck, Explanation, Family, Grown, GrownNode, Growth, Instance, Instances,
    Invariant, InvariantMember, OfferedRule, Selection, SizeCount,
};
pub use language::{Choice, Info, Language, LanguageOption, Loaded, Needs, Output, Template};
pub use model::{
    About, Checker, Decided, Defined, Inclusion, Kind, Model, Picture, Property, PropertyId, StateSpace,
    Summary, WithSimulator,
};
pub use options::{DEFAULT_MAX_STATES, Options};
pub use result::{
    Advice, CheckResult, CheckedBy, Detail, EngineRun, Extent, Proof, Reason, Scope, Status, Unknown, Verdict,
};
pub use semantics::{Enabled, Halt, Mismatch, Run, Semantics, Simulator, Start, Truth};
pub use settings::{Fairness, Schedule, Settings};
pub use trace::{Change, End, Event, Form, Participant, Step, Trace, Value, Variable};
