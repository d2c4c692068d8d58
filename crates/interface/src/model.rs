//! A loaded model, its properties, and the operations that every command is built from.

use std::time::Duration;

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::{SourceFile, Span};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::result::milliseconds;
use crate::{Bug, CheckResult, Detail, Failure, Family, Options, Scope, Simulator, Trace, Unknown};

paramcheck_text::define_index! {
    /// A position in [`Model::properties`].
    pub struct PropertyId;
}

/// A well-formed model under fixed [`Settings`](crate::Settings).
///
/// Every method that returns a [`Failure`] fails if the request does not fit the model, or if a limit is reached.
pub trait Model: Send + Sync {
    /// A short description.
    fn summary(&self) -> Summary;

    /// The properties, built-in and declared, in the order in which they are reported.
    fn properties(&self) -> &[Property];

    /// Adds a property from a declaration, written as in a model; the keyword and the semicolon are optional.
    /// `kind` resolves the ambiguity if the keyword is missing. For every [`Property`] `p` that was defined, the text
    /// `{p.name} = {p.formula}` with the kind `p.kind` defines it again.
    fn define(&mut self, text: &SourceFile, kind: Option<Kind>) -> Defined;

    /// The engines that apply to this model, the default first.
    fn engines(&self) -> Vec<&'static str>;

    /// Prepares one of [`Model::engines`]. Only `paramcheck_driver::check` calls this.
    ///
    /// # Errors
    /// The engine is not installed, or does not support the options.
    fn checker<'a>(&'a self, engine: &str, options: &Options<'a>) -> Result<Box<dyn Checker + 'a>, Failure>;

    /// Counts the reachable states of each system that the model stands for. A search that reaches a limit is
    /// reported with [`StateSpace::incomplete`].
    fn explore(
        &self,
        options: &Options<'_>,
        budget: &Budget,
        each: &mut dyn FnMut(StateSpace),
    ) -> Result<(), Failure>;

    /// Calls `with` on a simulator of the model's reference [`Semantics`](crate::Semantics). A model of several
    /// instances uses the most balanced of the largest ones.
    fn simulate(&self, budget: &Budget, with: WithSimulator<'_>) -> Result<(), Failure>;

    /// Writes the model in one of [`Info::formats`](crate::Info::formats).
    fn emit(&self, format: &str, about: &About<'_>, budget: &Budget) -> Result<String, Failure>;

    /// Draws one of [`Info::pictures`](crate::Info::pictures), as SVG unless [`About::as_dot`] is set.
    fn draw(&self, picture: &str, about: &About<'_>, budget: &Budget) -> Result<String, Failure>;

    /// The instances of a parameterized model. A model returned by [`Family::select`] has none.
    fn family(&self) -> Option<&dyn Family> {
        None
    }
}

/// One engine, ours or foreign, with the data that it keeps between properties.
pub trait Checker {
    /// Decides properties of one [`Property::group`]. Returns one entry for each, in the same order. All evidence
    /// has been rechecked. May be called again for the same properties, with a larger budget.
    ///
    /// # Errors
    /// The model cannot be checked at all, for example because it has no initial state. Reaching a limit is no
    /// error: it gives *unknown*.
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure>;
}

/// The result for one property.
pub type Decided = Result<CheckResult, Bug>;

/// The callback to which [`Model::simulate`] lends its simulator.
pub type WithSimulator<'a> = &'a mut (dyn FnMut(&mut dyn Simulator) + Send);

/// The result of [`Model::define`].
#[derive(Clone, Debug, Default)]
pub struct Defined {
    /// The new property; absent if one of the diagnostics is an error.
    pub property: Option<PropertyId>,
    /// Errors and warnings. Their labels refer to the declaration.
    pub diagnostics: Vec<Diagnostic>,
}

/// A short description of a model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Summary {
    /// A phrase such as `Ring, any number of Node` or `4 agents`.
    pub title: String,
    /// The scope of results about the model, unless an engine narrows it.
    pub scope: Scope,
    /// Statistics for `--verbose`.
    pub details: Vec<Detail>,
}

/// A property of a model.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Property {
    /// The name, unique within the model.
    #[serde(rename = "property")]
    pub name: String,
    /// The kind.
    pub kind: Kind,
    /// The formula, in the model's syntax and with the parentheses that matter.
    pub formula: String,
    /// The position of the declaration, if it is in the model's text.
    #[serde(skip)]
    pub span: Option<Span>,
    /// Properties of the same group are decided in one search.
    #[serde(skip)]
    pub group: usize,
    /// Whether it is checked when the user selects no property.
    #[serde(skip)]
    pub inclusion: Inclusion,
}

impl Property {
    /// A property of the first group that has no position in the model's file.
    pub fn new(
        name: impl Into<String>,
        kind: Kind,
        formula: impl Into<String>,
        inclusion: Inclusion,
    ) -> Self {
        Property { name: name.into(), kind, formula: formula.into(), span: None, group: 0, inclusion }
    }
}

/// The kind of a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
pub enum Kind {
    /// An error condition, such as deadlock. The property holds if no reachable state satisfies it.
    Error,
    /// A condition that every reachable state must satisfy.
    Invariant,
    /// A liveness property: something eventually happens, or remains possible.
    Liveness,
    /// A formula of linear temporal logic.
    Ltl,
}

/// The rule for checking a property that the user has not selected.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Inclusion {
    /// It is checked unless other properties are selected.
    #[default]
    Default,
    /// It is not checked.
    OnRequest,
    /// It is checked with the other properties of its group, and reported only if it is violated. This is for
    /// runtime errors of the model.
    IfViolated,
}

/// The size of the reachable state space of one system.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
pub struct StateSpace {
    /// The system.
    pub scope: Scope,
    /// The number of states, in decimal.
    pub states: String,
    /// The number of transitions, in decimal, if they were counted.
    pub transitions: Option<String>,
    /// The number of deadlock states, in decimal, if they were counted.
    pub deadlocks: Option<String>,
    /// The greatest distance of a state from the initial states, if it is known.
    pub depth: Option<usize>,
    /// The limit that ended the search. If there is one, the counts are lower bounds.
    pub incomplete: Option<Unknown>,
    /// Further results, such as the reduction that was applied.
    pub details: Vec<Detail>,
    /// The time taken.
    #[serde(rename = "time_ms", serialize_with = "milliseconds")]
    #[schemars(with = "f64")]
    pub elapsed: Duration,
}

/// The subject of an emitted text or a picture.
#[derive(Clone, Copy, Debug, Default)]
pub struct About<'a> {
    /// The selected properties; empty if the user has selected none.
    pub properties: &'a [PropertyId],
    /// A trace that has been replayed on the model.
    pub trace: Option<&'a Trace>,
    /// Show the state after this many steps of the trace, instead of the last one.
    pub step: Option<usize>,
    /// The result for the selected property.
    pub result: Option<&'a CheckResult>,
    /// The invariant of a proof to show, as in `2`, `2.3` or `all`.
    pub set: Option<&'a str>,
    /// The verifier that will read the output.
    pub engine: Option<&'a str>,
    /// Limits and invariants.
    pub options: Options<'a>,
    /// Whether repetitive parts of a picture are drawn, too.
    pub is_full: bool,
    /// Whether the web page animates the picture. If so, its layout must not depend on the state.
    pub is_animated: bool,
    /// Whether a picture is written for Graphviz.
    pub as_dot: bool,
}

/// A picture for the web page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Picture {
    /// The name of the picture's kind, as in `architecture`.
    pub kind: String,
    /// The heading.
    pub title: String,
    /// The SVG document. Groups that can be highlighted have a `data-key` attribute.
    pub svg: Option<String>,
    /// The reason why there is no document.
    pub missing: Option<String>,
}

impl Picture {
    /// A picture, or the reason why it could not be drawn.
    pub fn new(kind: &str, title: &str, drawn: Result<String, impl ToString>) -> Self {
        let missing = drawn.as_ref().err().map(ToString::to_string);
        Picture { kind: kind.to_owned(), title: title.to_owned(), svg: drawn.ok(), missing }
    }
}
