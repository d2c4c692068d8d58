//! A loaded model, its properties, and the operations on which all commands are built.

use std::time::Duration;

use paramcheck_base::limits::Budget;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::{SourceFile, Span};
use serde::{Deserialize, Serialize};

use crate::result::milliseconds;
use crate::{Bug, CheckResult, Detail, Failure, Family, Options, Scope, Simulator, Trace, Unknown};

paramcheck_base::define_index! {
    /// An index into [`Model::properties`].
    pub struct PropertyId;
}

/// A well-formed model under fixed [`Settings`](crate::Settings).
///
/// A method returns a [`Failure`] if the request is invalid for the model or a limit is reached.
pub trait Model: Send + Sync {
    /// Returns a short description of the model.
    fn summary(&self) -> Summary;

    /// Returns the built-in and declared properties, in the order in which they are reported.
    fn properties(&self) -> &[Property];

    /// Adds a property from a declaration in the model's syntax. The keyword and the semicolon are optional;
    /// if the keyword is missing, `kind` determines the kind of property.
    ///
    /// Definitions must round-trip: for every defined [`Property`] `p`, the text `{p.name} = {p.formula}`
    /// with the kind `p.kind` defines the same property.
    fn define(&mut self, text: &SourceFile, kind: Option<Kind>) -> Defined;

    /// Returns the engines that apply to this model, the default first.
    fn engines(&self) -> Vec<&'static str>;

    /// Creates a checker for one of [`Model::engines`]. Only `paramcheck_driver::check` calls this method.
    ///
    /// # Errors
    /// The engine is not installed, or does not support the options.
    fn checker<'a>(&'a self, engine: &str, options: &Options<'a>) -> Result<Box<dyn Checker + 'a>, Failure>;

    /// Counts the reachable states of each system that the model describes, and passes the counts to `each`.
    /// A search that reaches a limit is reported with [`StateSpace::incomplete`].
    fn explore(
        &self,
        options: &Options<'_>,
        budget: &Budget,
        each: &mut dyn FnMut(StateSpace),
    ) -> Result<(), Failure>;

    /// Calls `with` on a simulator of the model's reference [`Semantics`](crate::Semantics). A model with
    /// several instances uses a balanced instance of the largest size.
    fn simulate(&self, budget: &Budget, with: WithSimulator<'_>) -> Result<(), Failure>;

    /// Returns the model translated to one of [`Info::formats`](crate::Info::formats), as the contents of a file.
    fn emit(&self, format: &str, about: &About<'_>, budget: &Budget) -> Result<Vec<u8>, Failure>;

    /// Draws one of [`Info::pictures`](crate::Info::pictures), as SVG unless [`About::as_dot`] is set.
    fn draw(&self, picture: &str, about: &About<'_>, budget: &Budget) -> Result<String, Failure>;

    /// Explains a result of the kind [`Kind::Equivalence`] by the relation that proves it, in paragraphs.
    fn explain_comparison(
        &self,
        _result: &CheckResult,
        _options: &Options<'_>,
        _budget: &Budget,
    ) -> Result<Vec<String>, Failure> {
        Ok(Vec::new())
    }

    /// Whether it is certain that no step is enabled in any initial state. The test is brief, so `false` implies nothing.
    fn takes_no_step(&self, _budget: &Budget) -> bool {
        false
    }

    /// Returns the number of agents or components of a concrete system. It estimates the cost of one state.
    fn agents(&self) -> usize {
        1
    }

    /// Whether a concrete system has a variable that is declared as an integer without bounds.
    fn has_unbounded_integers(&self) -> bool {
        false
    }

    /// Returns the numbers of components in the instance that [`Model::simulate`] uses, for those types whose numbers
    /// determine the others. The list is empty if the model has no component types, or if a limit is reached.
    fn independent_counts(&self, _budget: &Budget) -> Vec<(String, usize)> {
        Vec::new()
    }

    /// Returns the family of instances if the model is parameterized. A model returned by [`Family::select`]
    /// is not parameterized.
    fn family(&self) -> Option<&dyn Family> {
        None
    }

    /// Like [`Model::family`], but also for selected instances, if a proof for all sizes can decide their properties.
    /// The family then serves only to explain such a proof, and to write its certificate.
    fn enclosing_family(&self) -> Option<&dyn Family> {
        self.family()
    }
}

/// A built-in or external engine, with the data that it caches between properties.
pub trait Checker {
    /// Decides properties that belong to one [`Property::group`]. Returns one entry per property, in the same
    /// order, after rechecking the evidence. The driver may call this method again for the same properties
    /// with a larger budget.
    ///
    /// # Errors
    /// The model cannot be checked at all, for example because it has no initial state. Reaching a limit is
    /// not an error; it gives the verdict *unknown*.
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure>;

    /// Like [`Checker::decide`], but may pass a final result to `report` while it still works on other properties. The
    /// entry that it returns for that property is then ignored, unless it is a [`Bug`].
    ///
    /// A reported result with a [`CheckResult::stop`] is not final. Its details show what is known while the work goes on.
    ///
    /// # Errors
    /// See [`Checker::decide`].
    fn decide_and_report(
        &mut self,
        properties: &[PropertyId],
        budget: &Budget,
        _report: &mut dyn FnMut(PropertyId, CheckResult),
    ) -> Result<Vec<Decided>, Failure> {
        self.decide(properties, budget)
    }
}

/// The result for one property, or the internal error found while rechecking it.
pub type Decided = Result<CheckResult, Bug>;

/// The callback to which [`Model::simulate`] passes its simulator.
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
    /// The scope of results for this model, unless an engine narrows it.
    pub scope: Scope,
    /// Statistics for `--verbose`.
    pub details: Vec<Detail>,
}

/// A property of a model.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Property {
    /// The name, unique within the model.
    #[serde(rename = "property")]
    pub name: String,
    /// The kind of property.
    pub kind: Kind,
    /// The formula in the model's syntax, with parentheses where they are needed.
    pub formula: String,
    /// Whether it is declared as a `lemma`, which only serves other properties.
    #[serde(rename = "lemma", default, skip_serializing_if = "std::ops::Not::not")]
    pub is_lemma: bool,
    /// The position of the declaration, if it is in the model's source.
    #[serde(skip)]
    pub span: Option<Span>,
    /// The number of the property's group. All properties of a group are decided in one search.
    #[serde(skip)]
    pub group: usize,
    /// The policy for checking the property when the user has not selected it.
    #[serde(skip)]
    pub inclusion: Inclusion,
    /// The reason why a proof of the property would say nothing, if one is known. An engine may add it to its result.
    #[serde(skip)]
    pub vacuity: Option<Box<Vacuity>>,
}

/// The reason why a property holds without saying what it seems to. The driver reports its proof as *unknown*.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Vacuity {
    /// A clause such as "the left side of `~>` is never true".
    pub reason: String,
    /// The way to a verdict that means something.
    pub hint: String,
}

impl Vacuity {
    /// Creates the value of [`Property::vacuity`].
    pub fn new(reason: impl Into<String>, hint: impl Into<String>) -> Box<Self> {
        Box::new(Vacuity { reason: reason.into(), hint: hint.into() })
    }
}

impl Property {
    /// Creates a property in group 0, without a source position.
    pub fn new(
        name: impl Into<String>,
        kind: Kind,
        formula: impl Into<String>,
        inclusion: Inclusion,
    ) -> Self {
        Property {
            name: name.into(),
            kind,
            formula: formula.into(),
            is_lemma: false,
            span: None,
            group: 0,
            inclusion,
            vacuity: None,
        }
    }
}

/// The kind of a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// An error condition, such as deadlock. The property holds if no reachable state satisfies it.
    Error,
    /// A condition that every reachable state must satisfy.
    Invariant,
    /// A liveness property: something eventually happens, or remains possible.
    Liveness,
    /// A formula of linear temporal logic (LTL).
    Ltl,
    /// A behavioral equivalence or preorder between two systems. Its counterexample is a formula or a trace among the
    /// details of the result, and the run has no steps.
    Equivalence,
}

/// The policy for checking a property that the user has not selected.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Inclusion {
    /// The property is checked unless the user selects other properties.
    #[default]
    Default,
    /// The property is checked only if the user selects it.
    OnRequest,
    /// The property is checked with the others in its group, and reported only if it is violated. Used for
    /// runtime errors of the model.
    IfViolated,
}

/// The size of the reachable state space of one system.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct StateSpace {
    /// The system that was explored.
    pub scope: Scope,
    /// The number of states, as a decimal string.
    pub states: String,
    /// The number of transitions, as a decimal string, if they were counted.
    pub transitions: Option<String>,
    /// The number of deadlock states, as a decimal string, if they were counted.
    pub deadlocks: Option<String>,
    /// The greatest distance of a state from the initial states, if it is known.
    pub depth: Option<usize>,
    /// The limit that stopped the search, if any. In that case, the counts are lower bounds.
    pub incomplete: Option<Unknown>,
    /// Further results, such as the reduction that was applied.
    pub details: Vec<Detail>,
    /// The elapsed time.
    #[serde(rename = "time_ms", serialize_with = "milliseconds")]
    #[cfg_attr(feature = "schema", schemars(with = "f64"))]
    pub elapsed: Duration,
}

/// The inputs and options of [`Model::emit`] and [`Model::draw`].
#[derive(Clone, Copy, Debug, Default)]
pub struct About<'a> {
    /// The selected properties; empty if the user has selected none.
    pub properties: &'a [PropertyId],
    /// A trace that has been replayed on the model.
    pub trace: Option<&'a Trace>,
    /// The number of steps of the trace after which the state is shown. By default, the last state is shown.
    pub step: Option<usize>,
    /// The result for the selected property.
    pub result: Option<&'a CheckResult>,
    /// The invariant of a proof to show, as in `2`, `2.3` or `all`.
    pub set: Option<&'a str>,
    /// The verifier that will read the output.
    pub engine: Option<&'a str>,
    /// The actions that are hidden in a transition system.
    pub hidden: &'a [String],
    /// The bisimilarity modulo which a transition system is minimized.
    pub modulo: Option<&'a str>,
    /// The search limits and the kinds of invariants to use.
    pub options: Options<'a>,
    /// Whether the repetitive parts of a picture are drawn in full.
    pub is_full: bool,
    /// Whether the web page animates the picture. If so, its layout must not depend on the state.
    pub is_animated: bool,
    /// Whether a picture is written in Graphviz's DOT language instead of SVG.
    pub as_dot: bool,
}

/// A picture for the web page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Picture {
    /// The name of the picture's kind, as in `architecture`.
    pub kind: String,
    /// The heading.
    pub title: String,
    /// The SVG document. Groups that can be highlighted have a `data-key` attribute.
    pub svg: Option<String>,
    /// The reason why the picture could not be drawn, if `svg` is absent.
    pub missing: Option<String>,
}

impl Picture {
    /// Creates a picture from an SVG document, or from the reason why drawing failed.
    pub fn new(kind: &str, title: &str, drawn: Result<String, impl ToString>) -> Self {
        let missing = drawn.as_ref().err().map(ToString::to_string);
        Picture { kind: kind.to_owned(), title: title.to_owned(), svg: drawn.ok(), missing }
    }
}
