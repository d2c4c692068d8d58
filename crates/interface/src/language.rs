//! A modeling language: its capabilities as data, and the operations on its texts.

use std::sync::Arc;

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

use crate::editor::{Completion, Index};
use crate::{Failure, Model, Schedule, Settings};

/// A modeling language. No method panics, whatever the text.
pub trait Language: Sync {
    /// The language's name and capabilities.
    fn info(&self) -> &'static Info;

    /// Parses and checks a text. The driver has validated `settings` against [`Info`].
    fn load(&self, source: Arc<SourceFile>, settings: &Settings, budget: &Budget) -> Loaded;

    /// The text in canonical form, with its comments.
    ///
    /// # Errors
    /// The syntax errors of the text.
    fn format(&self, source: &SourceFile, settings: &Settings) -> Result<String, Vec<Diagnostic>>;

    /// Warnings about the result of [`Language::format`], such as constructs that another tool rejects.
    fn format_warnings(&self, _source: &SourceFile, _settings: &Settings) -> Vec<Diagnostic> {
        Vec::new()
    }

    /// The symbols of a text, which may have errors.
    fn index(&self, _source: &SourceFile) -> Index {
        Index::default()
    }

    /// The words that may appear at the byte `offset`.
    fn complete(&self, _source: &SourceFile, _offset: usize) -> Vec<Completion> {
        Vec::new()
    }
}

/// The result of [`Language::load`].
#[derive(Default)]
pub struct Loaded {
    /// The model; absent if one of the diagnostics is an error, or if the budget is exhausted.
    pub model: Option<Box<dyn Model>>,
    /// Errors and warnings.
    pub diagnostics: Vec<Diagnostic>,
    /// The parameters that the text declares, including those without a value.
    pub parameters: Vec<String>,
}

/// The capabilities of a language. The driver rejects whatever a language does not declare here.
#[derive(Clone, Copy, Debug)]
pub struct Info {
    /// The value of `--language`.
    pub name: &'static str,
    /// The name in prose.
    pub title: &'static str,
    /// File extensions without the dot, the preferred one first.
    pub extensions: &'static [&'static str],
    /// Whether models have parameters, as in `n=3`.
    pub has_parameters: bool,
    /// The supported schedules.
    pub schedules: &'static [Schedule],
    /// The language's own options.
    pub options: &'static [LanguageOption],
    /// All values of `--engine`; [`Model::engines`] lists those that apply to one model.
    pub engines: &'static [Choice],
    /// The values of `--reduction`.
    pub reductions: &'static [Choice],
    /// The kinds of invariants that `--invariants` may list.
    pub invariants: &'static [Choice],
    /// Whether [`Options::max_steps`](crate::Options::max_steps) and
    /// [`Options::simulate`](crate::Options::simulate) are supported.
    pub has_bounded_runs: bool,
    /// The formats of [`Model::emit`].
    pub formats: &'static [Output],
    /// The pictures of [`Model::draw`], the most informative first.
    pub pictures: &'static [Output],
    /// The templates of `paramcheck new`, the default first.
    pub templates: &'static [Template],
    /// Example calls for `--help`, without the program's name, each with its description.
    pub examples: &'static [Choice],
}

impl Info {
    /// A language without a name or capabilities, for use in struct update syntax.
    pub const EMPTY: Info = Info {
        name: "",
        title: "",
        extensions: &[],
        has_parameters: false,
        schedules: &[Schedule::Any],
        options: &[],
        engines: &[],
        reductions: &[],
        invariants: &[],
        has_bounded_runs: false,
        formats: &[],
        pictures: &[],
        templates: &[],
        examples: &[],
    };

    /// The failure for a format or picture that is not declared.
    pub fn no_such_output(&self, name: &str) -> Failure {
        Failure::unsupported(
            format!("{} has no output `{name}`", self.title),
            "`emit FILE` lists the formats",
        )
    }
}

/// One value of an option.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Choice {
    /// The value.
    pub name: &'static str,
    /// Its description, in one line.
    pub help: &'static str,
}

/// An option that belongs to one language. Its value is passed in [`Settings::options`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LanguageOption {
    /// The name, without dashes.
    pub name: &'static str,
    /// Its description, in one line.
    pub help: &'static str,
    /// The possible values, the default first; empty for a flag.
    pub values: &'static [&'static str],
    /// Whether it affects only [`Language::format`].
    pub is_for_formatting: bool,
}

/// A format or a picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Output {
    /// The value of `--as` (for a format) or `--what` (for a picture).
    pub name: &'static str,
    /// Its description, in one line.
    pub help: &'static str,
    /// The usual file extensions of a format, without the dot. Pictures have none of their own.
    pub extensions: &'static [&'static str],
    /// The input that it requires besides the model.
    pub needs: Needs,
}

impl Output {
    /// An output without a file extension of its own.
    pub const fn new(name: &'static str, needs: Needs, help: &'static str) -> Self {
        Output { name, help, extensions: &[], needs }
    }
}

/// The input that an [`Output`] requires besides the model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Needs {
    /// None.
    Nothing,
    /// A single system: of a [`Family`](crate::Family), a selected instance.
    Instance,
    /// [`About::trace`](crate::About::trace).
    Trace,
    /// [`About::result`](crate::About::result).
    CheckResult,
}

/// A model to start from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Template {
    /// The value of `--shape`.
    pub name: &'static str,
    /// Its description, in one line.
    pub help: &'static str,
    /// The text of the model.
    pub text: &'static str,
    /// Values for its parameters, as in `n=3`.
    pub parameters: &'static [&'static str],
}
