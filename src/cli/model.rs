//! Turns command-line arguments into loaded models, with the selected instances and properties.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_driver::{self as driver, Request, Selected};
use paramcheck_interface::{
    Bug, CheckResult, Failure, Family, Info, Kind, Language, Model, Options, PropertyId, Selection, Settings,
};
use paramcheck_text::diagnostic::codes::calls::OTHER_KIND_OF_FILE;
use paramcheck_text::source::SourceFile;

use super::error::Error;
use super::options::{ModelOptions, PropertyOptions, ScopeOptions, SettingOptions, StateOptions};
use super::session::Session;
use super::{files, folders, outputs, supervisor};
use crate::languages::Languages;
use crate::shell;

/// The maximum number of combinations of parameter values.
const MAX_COMBINATIONS: usize = 10_000;

/// A model file, with one value for each of its parameters.
#[derive(Clone)]
pub(super) struct Input {
    /// The file.
    pub path: PathBuf,
    /// The file's text, if it has been read in advance.
    pub source: Option<Arc<SourceFile>>,
    /// The file's language.
    pub language: &'static dyn Language,
    /// Whether `--language` or the extension determines the language. If not, the default language is used.
    pub is_language_known: bool,
    /// The settings.
    pub settings: Settings,
}

impl ModelOptions {
    /// Returns one input for each file and combination of parameter values, and protects the files from being
    /// overwritten.
    pub(super) fn inputs(&self, languages: Languages) -> Result<Vec<Input>, Error> {
        self.settings.inputs(&self.words, languages)
    }

    /// Returns the only input, and starts its file report in `session`.
    pub(super) fn single(&self, session: &mut Session) -> Result<Input, Error> {
        self.settings.single(&self.words, session)
    }
}

impl SettingOptions {
    /// Like [`ModelOptions::inputs`], for a command that defines its own positional arguments.
    pub(super) fn inputs(&self, words: &[PathBuf], languages: Languages) -> Result<Vec<Input>, Error> {
        let (assignments, paths): (Vec<_>, Vec<_>) =
            words.iter().map(PathBuf::as_path).partition(|word| is_assignment(word));
        files::reject_stdin_twice(paths.iter().copied())?;
        let replicated: BTreeSet<_> = assignments.iter().filter_map(|word| replicated_type(word)).collect();
        let assignments =
            assignments.into_iter().filter(|word| replicated_type(word).is_none()).collect_vec();
        let combinations = combinations(&assignments)?;
        let explicit = self.language.name.as_deref();
        let language_of = |path: &&Path| driver::language_of(languages, &path.to_string_lossy(), explicit);
        let used: Vec<&dyn Language> = paths.iter().map(language_of).try_collect()?;
        if used.is_empty() {
            return Err(Error::usage("name a model, as in `paramcheck FILE n=3`"));
        }
        if combinations.len() > 1 && combinations.len() * used.len() > MAX_COMBINATIONS {
            let message = format!("there are more than {MAX_COMBINATIONS} combinations of files and values");
            return Err(Error::usage(message));
        }
        let infos = used.iter().map(|language| language.info()).unique_by(|info| info.name).collect_vec();
        let is_mixed = used.len() > 1 && !assignments.is_empty();
        let files = paths.iter().zip(&used);
        let takes_parameters =
            files.map(|(path, &language)| is_mixed && has_parameters(path, language)).collect_vec();
        let mut inputs = Vec::new();
        let is_taken = takes_parameters.contains(&true);
        for ((path, &language), takes_parameters) in paths.into_iter().zip(&used).zip(takes_parameters) {
            outputs::protect(path);
            // A setting applies to the files whose language supports it. If no file does, the driver rejects
            // the setting.
            let applies =
                |has: &dyn Fn(&Info) -> bool| has(language.info()) || !infos.iter().any(|info| has(info));
            let mut options = self.options.0.clone();
            options.retain(|name, _| applies(&|info| info.options.iter().any(|option| option.name == name)));
            let schedule =
                self.schedule.filter(|schedule| applies(&|info| info.schedules.contains(schedule)));
            let fairness = self.fairness.and_then(|fairness| fairness.0);
            let mut settings =
                Settings { schedule: schedule.unwrap_or_default(), fairness, options, ..Settings::default() };
            if applies(&|info| info.has_replication) {
                settings.replicated.clone_from(&replicated);
            }
            let is_language_known = explicit.is_some() || folders::is_model(languages, path);
            let input = Input { path: path.to_owned(), source: None, language, is_language_known, settings };
            if is_taken && !takes_parameters {
                inputs.push(input);
                continue;
            }
            // A language without parameters should reject them once, not once per value.
            for values in
                combinations.iter().take(if language.info().has_parameters { usize::MAX } else { 1 })
            {
                let mut input = input.clone();
                input.settings.parameters.extend(values.iter().cloned());
                inputs.push(input);
            }
        }
        Ok(inputs)
    }

    /// Like [`ModelOptions::single`], for a command that defines its own positional arguments.
    pub(super) fn single(&self, words: &[PathBuf], session: &mut Session) -> Result<Input, Error> {
        let input = self.inputs(words, session.languages)?.into_iter().exactly_one();
        let input =
            input.map_err(|_| Error::usage("this command takes one model, and one value per parameter"))?;
        session.begin(&input);
        Ok(input)
    }
}

/// Whether the model at `path` may have parameters or constants. A pipe can be read only once, so it is not examined.
fn has_parameters(path: &Path, language: &dyn Language) -> bool {
    let declares_some = |source| {
        let loaded = language.load(Arc::new(source), &Settings::default(), &supervisor::budget());
        loaded.model.is_none() || !loaded.parameters.is_empty() || !loaded.constants.is_empty()
    };
    language.info().has_parameters
        && (!path.is_file() || files::read(path, files::MODEL_BYTES).ok().is_none_or(declares_some))
}

/// Whether `word` is a parameter assignment `name=…`. A malformed assignment that names an existing file is
/// not.
pub(super) fn is_assignment(word: &Path) -> bool {
    let Some(text) = word.to_str() else { return false };
    let is_name = |name: &str| !name.is_empty() && name.chars().all(|c| c.is_alphanumeric() || c == '_');
    text.split_once('=').is_some_and(|(name, _)| is_name(name))
        && (driver::parse_parameter(text).is_some() || !word.exists())
}

/// Returns the name in an assignment `name=any`.
fn replicated_type(word: &Path) -> Option<String> {
    word.to_str()?.strip_suffix("=any").map(str::to_owned)
}

/// Returns all combinations of parameter values, in lexicographic order.
fn combinations(assignments: &[&Path]) -> Result<Vec<Vec<(String, i64)>>, Error> {
    let mut all = vec![Vec::new()];
    for word in assignments {
        let Some((name, values)) = word.to_str().and_then(driver::parse_parameter) else {
            let word = files::name(word);
            return Err(Error::usage(format!(
                "`{word}`: give an integer, as in n=3, or a range, as in n=2..5"
            )));
        };
        if all.first().into_iter().flatten().any(|(other, _)| *other == name) {
            return Err(Error::usage(format!("the parameter `{name}` is given twice")));
        }
        let extended = all
            .iter()
            .cartesian_product(values)
            .map(|(others, value)| [others, &[(name.clone(), value)][..]].concat());
        all = extended.take(MAX_COMBINATIONS + 1).collect();
        if all.len() > MAX_COMBINATIONS {
            return Err(Error::usage(format!(
                "the ranges have more than {MAX_COMBINATIONS} combinations of values"
            )));
        }
    }
    Ok(all)
}

/// A loaded model.
pub(super) struct Subject {
    /// The capabilities of the model's language.
    pub info: &'static Info,
    /// The source text.
    pub source: Arc<SourceFile>,
    /// The model. [`Subject::narrow`] restricts it to the selected instances.
    pub model: Box<dyn Model>,
}

impl Subject {
    /// Reads and loads a model, and reports its diagnostics.
    pub(super) fn load(session: &mut Session, input: &Input) -> Result<Subject, Error> {
        // All values of a range share one source text, which may have come from a pipe and cannot be read
        // again.
        let previous = session.source.take().filter(|source| source.name == files::name(&input.path));
        let is_repeated = previous.is_some() && !input.settings.parameters.is_empty();
        let previous = if is_repeated { previous } else { None };
        let source = match input.source.clone().or(previous) {
            Some(source) => source,
            None => Arc::new(files::read(&input.path, files::MODEL_BYTES)?),
        };
        let budget = supervisor::budget();
        let loaded =
            driver::load(session.languages, input.language, Arc::clone(&source), &input.settings, &budget);
        session.source = Some(Arc::clone(&source));
        if loaded.model.is_none() && is_json(&source.text) {
            let message = format!("`{}` is a JSON document, not a model", source.name);
            let help = "the model comes first, as in `paramcheck replay MODEL TRACE`";
            return Err(Failure::input(&OTHER_KIND_OF_FILE, message, help).into());
        }
        loaded.diagnostics.iter().for_each(|diagnostic| session.diagnostic(diagnostic, Some(&source)));
        let Some(model) = loaded.model else {
            if loaded.diagnostics.iter().any(|diagnostic| diagnostic.is_error()) {
                return Err(Error::Reported);
            }
            budget.check()?;
            return Err(Bug::new("loading failed without a diagnostic").into());
        };
        let info = input.language.info();
        let title = model.summary().title;
        session.describe(|file| (file.language, file.title) = (Some(info.name), Some(title)));
        Ok(Subject { info, source, model })
    }

    /// Returns the model as a family of instances. If the model is not parameterized, the error names the
    /// `feature` that requires a family.
    pub(super) fn family(&self, feature: &str) -> Result<&dyn Family, Failure> {
        self.model.family().ok_or_else(|| {
            let message = format!(
                "{feature} needs a parameterized model, but `{}` describes a single system",
                self.source.name
            );
            let help = match self.info.has_parameters {
                true if self.info.has_replication => {
                    "add TYPE=any for any number of agents of a type, or TYPE=3 for three"
                }
                true => "its size is set by its parameters, as in n=3 or n=2..5",
                false => {
                    "`paramcheck FILE` checks this system, and `paramcheck explore FILE` counts its states"
                }
            };
            Failure::unsupported(message, help)
        })
    }

    /// Restricts the model to the instances that `scope` selects, if any. Call this before
    /// [`Subject::select`], because a property may name components of the instance.
    pub(super) fn narrow(self, scope: &ScopeOptions) -> Result<Subject, Error> {
        self.restrict(scope, None)
    }

    /// Like [`Subject::narrow`], but selects a typical instance, since `scope` has no size.
    pub(super) fn narrow_to_typical(self, scope: &ScopeOptions) -> Result<Subject, Error> {
        let selection = scope.selection_or(Selection::Typical)?;
        let model = self.family("selecting instances")?.select(&selection, None, &supervisor::budget())?;
        Ok(Subject { model, ..self })
    }

    /// Like [`Subject::narrow`], but also selects the state that is drawn, or in which a simulation starts.
    pub(super) fn narrow_to_state(self, state: &StateOptions) -> Result<Subject, Error> {
        self.restrict(&state.instances, state.marking.as_deref())
    }

    fn restrict(self, scope: &ScopeOptions, marking: Option<&str>) -> Result<Subject, Error> {
        if !scope.is_given() && marking.is_none() {
            return Ok(self);
        }
        let selection = scope.selection()?.unwrap_or_default();
        let model = self.family("selecting instances")?.select(&selection, marking, &supervisor::budget())?;
        Ok(Subject { model, ..self })
    }

    /// Returns the properties that the command line names or declares, or else the default properties.
    pub(super) fn select(
        &mut self,
        session: &mut Session,
        options: &PropertyOptions,
    ) -> Result<Vec<PropertyId>, Error> {
        let selected = self.select_valid(session, options);
        if selected.has_errors() { Err(Error::Reported) } else { Ok(selected.properties) }
    }

    /// Like [`Subject::select`], but returns the valid properties after reporting the invalid ones.
    pub(super) fn select_valid(&mut self, session: &mut Session, options: &PropertyOptions) -> Selected {
        let errors =
            options.errors.iter().map(|text| Request { text: text.clone(), kind: Some(Kind::Error) });
        let others = options.properties.iter().map(|text| Request { text: text.clone(), kind: None });
        let selected = driver::select(&mut *self.model, &errors.chain(others).collect_vec());
        for problem in &selected.problems {
            session.diagnostic(&problem.diagnostic, Some(&problem.source));
        }
        selected
    }

    /// Checks one property with the default engines, and reports the warnings of the check.
    pub(super) fn check_one(
        &self,
        session: &mut Session,
        id: PropertyId,
        options: &Options<'_>,
        budget: &Budget,
    ) -> Result<CheckResult, Failure> {
        let result = driver::check_one(&*self.model, id, options, budget)?;
        self.report_warnings(session, &result);
        Ok(result)
    }

    /// Reports the warnings that were found while checking a property of this model.
    pub(super) fn report_warnings(&self, session: &mut Session, result: &CheckResult) {
        for warning in &result.warnings {
            session.diagnostic(warning, Some(&self.source));
        }
    }
}

fn is_json(text: &str) -> bool {
    text.trim_start().starts_with('{') && serde_json::from_str::<serde::de::IgnoredAny>(text).is_ok()
}

impl Input {
    /// Formats a command about this model for a POSIX shell. `command` is the command's name, followed by its
    /// options.
    pub(super) fn format_command(&self, command: &[String]) -> String {
        let info = self.language.info();
        let is_implied = !self.is_language_known || driver::matches_extension(info, &self.path);
        shell::format_command(
            &self.path.to_string_lossy(),
            (!is_implied).then_some(info.name),
            &self.settings,
            command,
        )
    }
}
