//! Loads the model of a request, and implements the calls `model` and `draw`, which check no properties.

use std::collections::BTreeMap;
use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_driver as driver;
use paramcheck_interface::{
    About, Bound, Bounds, Extent, Failure, Family, Inclusion, Info, Loaded, Model, Needs, Picture, Property,
    Schedule, Selection, Settings,
};
use paramcheck_picture::MAX_COMPONENTS;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::SourceFile;
use serde::{Deserialize, Serialize};

use super::at_most;
use crate::diagnostic::DiagnosticReport;
use crate::languages::{Languages, TRANSITION_GRAPH};

/// The maximum number of diagnostics. Computing each position takes one pass over the text.
const MAX_DIAGNOSTICS: usize = 200;
/// The maximum number of components of a selected instance.
const MAX_SIZE: usize = 1_000;

/// The source text of a model, with its settings.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ModelText {
    /// The file name. The server does not open this file.
    pub name: String,
    /// The text.
    pub text: String,
    /// The language; by default, it is inferred from the file extension.
    pub language: Option<String>,
    /// The parameters, schedule, fairness and language options.
    #[serde(default)]
    pub settings: Settings,
}

impl ModelText {
    /// Creates a model text with the default settings.
    pub fn new(name: impl Into<String>, text: impl Into<String>) -> Self {
        ModelText { name: name.into(), text: text.into(), ..ModelText::default() }
    }
}

/// An instance of a parameterized model. The default is a small instance that shows the model's structure.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct InstanceChoice {
    /// The number of components. A balanced instance of this size is used.
    pub size: Option<usize>,
    /// The numbers of components by type, as for `--size`. They take precedence over the size.
    pub counts: Option<BTreeMap<String, usize>>,
    /// A rewriting tree, as in `Ring.1(Chain.1)`. It takes precedence over both.
    pub tree: Option<String>,
    /// The bounds of some infinite types, as for `--bound`. They take precedence over those in the tree.
    pub bounds: Option<BTreeMap<String, usize>>,
}

impl InstanceChoice {
    pub(super) fn selection(&self) -> Result<Selection, Failure> {
        at_most(MAX_SIZE, self.size.unwrap_or(0), "components")?;
        let instances = match (&self.tree, &self.counts, self.size) {
            (Some(tree), _, _) => Selection::Tree(tree.clone()),
            (None, Some(counts), _) => per_type(counts)?,
            (None, None, Some(size)) => Selection::Sizes(size..=size),
            (None, None, None) => Selection::Typical,
        };
        Ok(match &self.bounds {
            Some(bounds) => bounded(Some(instances), bounds),
            None => instances,
        })
    }
}

/// Selects `instances` with these bounds, by type.
pub(super) fn bounded(instances: Option<Selection>, bounds: &BTreeMap<String, usize>) -> Selection {
    Selection::Bounded { instances: instances.map(Box::new), bounds: Bounds::PerType(bounds.clone()) }
}

/// Selects the instances with these numbers of components, by type.
pub(super) fn per_type(counts: &BTreeMap<String, usize>) -> Result<Selection, Failure> {
    at_most(MAX_SIZE, counts.values().copied().fold(0, usize::saturating_add), "components")?;
    Ok(Selection::PerType(counts.clone()))
}

/// A request that consists of a model.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ModelRequest {
    /// The model.
    pub model: ModelText,
}

/// An overview of a model.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Overview {
    /// The name of the model's language.
    pub language: &'static str,
    /// Errors and warnings. A very long list is truncated.
    pub diagnostics: Vec<DiagnosticReport>,
    /// A short description; absent if the text has errors.
    pub title: Option<String>,
    /// The declared parameters, including those without a value.
    pub parameters: Vec<String>,
    /// The constants, which can be overridden like parameters. One that ranges over many values has none here.
    pub constants: BTreeMap<String, Option<i64>>,
    /// The schedules of the language.
    pub schedules: &'static [Schedule],
    /// The options of the language.
    pub options: Vec<OfferedOption>,
    /// Whether the model has instances of different sizes.
    pub is_parameterized: bool,
    /// The properties that are checked by default, and those that the call `check` has added with `also`.
    pub properties: Vec<Property>,
    /// The properties that are checked only on request.
    pub on_request: Vec<Property>,
    /// The sizes that have an instance and can be drawn, in ascending order. Empty in the call `check`.
    pub sizes: Vec<usize>,
    /// The infinite types, with their default bounds if an instance could be built. Empty in the call `check`.
    pub bounds: Vec<Bound>,
    /// The pictures, the most informative first. Empty in the call `check`.
    pub pictures: Vec<Picture>,
}

/// An option of a language.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct OfferedOption {
    /// The name.
    pub name: &'static str,
    /// The help text.
    pub help: &'static str,
    /// The possible values, the default first; empty for a flag.
    pub values: &'static [&'static str],
}

/// The request of the call `draw`.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct DrawRequest {
    /// The model.
    pub model: ModelText,
    /// The instance to draw.
    #[serde(default)]
    pub instance: InstanceChoice,
}

/// The pictures of a model in its initial state.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Drawing {
    /// The number of components, if an instance is drawn.
    pub size: Option<usize>,
    /// The numbers of components, for those types whose numbers determine the others.
    pub counts: BTreeMap<String, usize>,
    /// The bound of each infinite type.
    pub bounds: Vec<Bound>,
    /// The pictures, the most informative first.
    pub pictures: Vec<Picture>,
}

/// Describes and draws a model. Errors in the source text are part of the response.
///
/// # Errors
/// The language does not exist, or a limit is reached.
pub fn model(languages: Languages, request: &ModelRequest, budget: &Budget) -> Result<Overview, Failure> {
    let mut loaded = LoadResult::new(languages, &request.model, budget)?;
    loaded.illustrate(budget);
    Ok(loaded.overview)
}

/// Draws a model.
///
/// # Errors
/// The model has errors, or the instance does not exist.
pub fn draw(languages: Languages, request: &DrawRequest, budget: &Budget) -> Result<Drawing, Failure> {
    Subject::read(languages, &request.model, budget)?.draw(&request.instance.selection()?, budget)
}

/// The result of loading a text, which may have errors.
pub(super) struct LoadResult {
    pub subject: Option<Subject>,
    pub overview: Overview,
    pub diagnostics: Vec<Diagnostic>,
}

impl LoadResult {
    pub(super) fn new(languages: Languages, text: &ModelText, budget: &Budget) -> Result<Self, Failure> {
        let language = driver::language_of(languages, &text.name, text.language.as_deref())?;
        let info = language.info();
        let source = Arc::new(SourceFile::new(&text.name, &text.text));
        // Load without a deadline: properties can be reported as unknown only once there is a model. The
        // supervisor still enforces the time limit.
        let budget = &Budget { deadline: None, ..budget.clone() };
        let Loaded { model, mut diagnostics, parameters, constants } =
            driver::load(languages, language, Arc::clone(&source), &text.settings, budget);
        if model.is_none() && !diagnostics.iter().any(Diagnostic::is_error) {
            budget.check()?;
        }
        // A value outlives its constant when that is renamed. The language's advice is for the command line.
        for name in text.settings.parameters.keys() {
            if parameters.contains(name) || constants.contains_key(name) {
                continue;
            }
            for diagnostic in &mut diagnostics {
                if diagnostic.labels.is_empty() && diagnostic.message.contains(&format!("`{name}`")) {
                    diagnostic.help = Some(format!("clear the value of `{name}`"));
                }
            }
        }
        if diagnostics.len() > MAX_DIAGNOSTICS {
            diagnostics.sort_by_key(|diagnostic| !diagnostic.is_error());
            diagnostics.truncate(MAX_DIAGNOSTICS);
        }
        let options = info.options.iter();
        let properties = |inclusion: Inclusion| {
            let all = model.iter().flat_map(|model| model.properties());
            all.filter(|property| property.inclusion == inclusion).cloned().collect::<Vec<_>>()
        };
        let overview = Overview {
            language: info.name,
            diagnostics: diagnostics
                .iter()
                .map(|diagnostic| DiagnosticReport::new(diagnostic, diagnostic.code.severity, Some(&source)))
                .collect(),
            title: model.as_ref().map(|model| model.summary().title),
            parameters,
            constants,
            schedules: info.schedules,
            options: options
                .map(|option| OfferedOption { name: option.name, help: option.help, values: option.values })
                .collect(),
            is_parameterized: model.as_ref().is_some_and(|model| model.family().is_some()),
            properties: properties(Inclusion::Default),
            on_request: properties(Inclusion::OnRequest),
            sizes: Vec::new(),
            bounds: Vec::new(),
            pictures: Vec::new(),
        };
        let subject = model.map(|model| Subject { info, source, settings: text.settings.clone(), model });
        Ok(LoadResult { subject, overview, diagnostics })
    }

    /// Adds sizes, bounds and pictures to the overview. They are omitted if a limit is reached.
    pub(super) fn illustrate(&mut self, budget: &Budget) {
        let Some(subject) = &self.subject else { return };
        self.overview.sizes = subject.sizes(budget).unwrap_or_default();

        let drawing = subject
            .draw(&Selection::Typical, budget)
            .unwrap_or_else(|_| subject.drawing(&*subject.model, budget));
        self.overview.bounds = drawing.bounds;
        self.overview.pictures = drawing.pictures;
    }
}

/// A model without errors.
pub(super) struct Subject {
    pub info: &'static Info,
    pub source: Arc<SourceFile>,
    pub settings: Settings,
    pub model: Box<dyn Model>,
}

impl Subject {
    /// Loads a model, or fails with its first error.
    pub(super) fn read(languages: Languages, text: &ModelText, budget: &Budget) -> Result<Self, Failure> {
        let LoadResult { subject, diagnostics, .. } = LoadResult::new(languages, text, budget)?;
        subject.ok_or_else(|| match diagnostics.into_iter().find(Diagnostic::is_error) {
            Some(error) => {
                Diagnostic { message: format!("the model has errors: {}", error.message), ..error }.into()
            }
            None => Failure::invalid("the model cannot be loaded", "check it on the command line"),
        })
    }

    pub(super) fn family(&self) -> Result<&dyn Family, Failure> {
        let message = "this model describes a single system";
        self.model.family().ok_or_else(|| Failure::unsupported(message, "use a parameterized model"))
    }

    pub(super) fn sizes(&self, budget: &Budget) -> Result<Vec<usize>, Failure> {
        self.model.family().map_or(Ok(Vec::new()), |family| family.sizes(MAX_COMPONENTS, budget))
    }

    /// Calls `with` on the selected instance, or on the model itself if it is a single system.
    pub(super) fn with_system<T>(
        &self,
        selection: &Selection,
        budget: &Budget,
        with: impl FnOnce(&dyn Model) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let Some(family) = self.model.family() else { return with(&*self.model) };
        let instance = family.select(selection, None, budget)?;
        at_most(MAX_SIZE, size_of(&*instance).unwrap_or(0), "components")?;
        with(&*instance)
    }

    pub(super) fn draw(&self, selection: &Selection, budget: &Budget) -> Result<Drawing, Failure> {
        self.with_system(selection, budget, |system| Ok(self.drawing(system, budget)))
    }

    fn drawing(&self, system: &dyn Model, budget: &Budget) -> Drawing {
        Drawing {
            size: size_of(system),
            counts: BTreeMap::from_iter(system.independent_counts(budget)),
            bounds: system.summary().scope.bounds,
            pictures: self.pictures(system, About::default(), budget).collect(),
        }
    }

    /// Draws the pictures of `system` that need neither a trace nor a result. Each is drawn in full if it
    /// fits.
    pub(super) fn pictures(
        &self,
        system: &dyn Model,
        about: About<'_>,
        budget: &Budget,
    ) -> impl Iterator<Item = Picture> {
        let outputs = self.info.pictures.iter().filter(|output| output.name != TRANSITION_GRAPH);
        outputs.filter(|output| matches!(output.needs, Needs::Nothing | Needs::Instance)).map(move |output| {
            let draw = |is_full| system.draw(output.name, &About { is_full, ..about }, budget);
            Picture::new(output.name, output.name, draw(true).or_else(|_| draw(false)))
        })
    }
}

/// Returns the number of components, if `system` is an instance.
pub(super) fn size_of(system: &dyn Model) -> Option<usize> {
    match system.summary().scope.extent {
        Extent::Instance { size, .. } => Some(size),
        Extent::Sizes { max_size, .. } => Some(max_size),
        Extent::AllSizes | Extent::System => None,
    }
}
