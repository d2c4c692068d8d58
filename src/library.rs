//! The interface for other Rust programs: a [`Check`] leads from a text to a [`Report`] or an [`Error`].
//!
//! The driver goes on after a mistake, so that a command can report as much as possible. Here, any mistake ends the check.

mod error;
mod report;

use std::any::Any;
use std::sync::Arc;
use std::thread;

use paramcheck_base::limits::{Budget, STACK_BYTES};
use paramcheck_driver::{self as driver, Plan, Request};
use paramcheck_interface::{Bug, Failure, Model, Options, PropertyId, Selection, Settings};
use paramcheck_text::source::SourceFile;

pub use self::error::{Diagnostic, Error};
pub use self::report::{CheckResult, Report, Trace};
use crate::languages::ALL;

/// A request to check a model. By default, it covers the same properties and sizes as `paramcheck FILE`.
#[derive(Clone, Debug)]
#[must_use = "nothing is checked until `run` is called"]
pub struct Check<'a> {
    source: Arc<SourceFile>,
    properties: Vec<Request>,
    instances: Option<Selection>,
    settings: Settings,
    engines: Vec<&'a str>,
    options: Options<'a>,
    budget: Budget,
}

impl<'a> Check<'a> {
    /// Prepares to check `text`. No file is read: `file_name` appears in diagnostics, and its extension selects the
    /// language. With an unknown extension, the text is a rewriting system.
    pub fn new(file_name: impl Into<String>, text: impl Into<String>) -> Self {
        Check {
            source: Arc::new(SourceFile::new(file_name, text)),
            properties: Vec::new(),
            instances: None,
            settings: Settings::default(),
            engines: Vec::new(),
            options: default_options(),
            budget: Budget::unlimited(),
        }
    }

    /// Selects a property by its name, or declares one, as in `error two = #busy >= 2`. Each call adds one.
    pub fn property(mut self, text: impl Into<String>) -> Self {
        self.properties.push(Request { text: text.into(), kind: None });
        self
    }

    /// Restricts a parameterized model to some instances.
    pub fn instances(self, selection: Selection) -> Self {
        Check { instances: Some(selection), ..self }
    }

    /// Sets the parameters, the fairness and the other settings on which the meaning of the model depends.
    pub fn settings(self, settings: Settings) -> Self {
        Check { settings, ..self }
    }

    /// Selects an engine, like `--engine`. Each call adds one.
    pub fn engine(mut self, name: &'a str) -> Self {
        self.engines.push(name);
        self
    }

    /// Sets the options of the searches and provers.
    pub fn options(self, options: Options<'a>) -> Self {
        // Only an engine may claim that there is no runtime error.
        Check {
            options: Options { is_fault_free: false, host: options.host.or(self.options.host), ..options },
            ..self
        }
    }

    /// Sets the deadline, and the switch with which another thread can stop the check. By default, there is no deadline.
    pub fn budget(self, budget: Budget) -> Self {
        Check { budget, ..self }
    }

    /// Checks the model. The work runs on a new thread, whose stack suffices for any valid model. In WebAssembly, it
    /// runs on the caller's stack.
    ///
    /// # Errors
    /// The model or the request is invalid, there is no property to check, or paramcheck has a bug. Reaching a limit is an
    /// error only before the work on the properties starts; after that, their verdict is *unknown*.
    pub fn run(&self) -> Result<Report, Error> {
        if cfg!(target_family = "wasm") {
            return self.decide();
        }

        thread::scope(|scope| {
            let builder = thread::Builder::new().stack_size(STACK_BYTES);
            let worker = builder.spawn_scoped(scope, || self.decide()).map_err(Error::Thread)?;
            worker.join().map_err(|payload| bug_of_panic(&*payload))?
        })
    }

    fn decide(&self) -> Result<Report, Error> {
        let mut warnings = Vec::new();
        let model = self.load(&mut warnings)?;
        let mut model = self.restrict(model).map_err(|failure| self.error(failure))?;
        let properties = self.select(&mut *model, &mut warnings)?;

        let plan = Plan { engines: &self.engines, ..Plan::default() };
        let checked = driver::check_all(&*model, &properties, &plan, &self.options, &self.budget);

        let mut results = Vec::new();
        for decided in checked.map_err(|failure| self.error(failure))? {
            let mut result = decided?;
            warnings.extend(result.warnings.drain(..).map(|warning| Diagnostic::new(warning, &self.source)));
            results.push(CheckResult::new(result));
        }
        Ok(Report::new(results, warnings))
    }

    /// Loads the model, and adds its warnings to `warnings`.
    fn load(&self, warnings: &mut Vec<Diagnostic>) -> Result<Box<dyn Model>, Error> {
        let language =
            driver::language_of(ALL, &self.source.name, None).expect("there is a default language");
        driver::validate(ALL, language.info(), &self.options).map_err(|failure| self.error(failure))?;

        let loaded = driver::load(ALL, language, Arc::clone(&self.source), &self.settings, &self.budget);
        let diagnostics = loaded.diagnostics.into_iter().map(|found| Diagnostic::new(found, &self.source));
        warnings.extend(reject_errors(diagnostics)?);

        let Some(model) = loaded.model else {
            self.budget.check().map_err(Error::Stopped)?;
            return Err(Bug::new("loading failed without a diagnostic").into());
        };
        Ok(model)
    }

    /// Restricts the model to the selected instances, if there are any.
    fn restrict(&self, model: Box<dyn Model>) -> Result<Box<dyn Model>, Failure> {
        let Some(selection) = &self.instances else { return Ok(model) };
        let Some(family) = model.family() else {
            let message = format!("`{}` describes a single system, which has no instances", self.source.name);
            return Err(Failure::unsupported(message, "omit `Check::instances`"));
        };
        family.select(selection, None, &self.budget)
    }

    /// Returns the requested properties, of which there is at least one, and adds their warnings to `warnings`.
    fn select(
        &self,
        model: &mut dyn Model,
        warnings: &mut Vec<Diagnostic>,
    ) -> Result<Vec<PropertyId>, Error> {
        let selected = driver::select(model, &self.properties);
        let problems = selected.problems.into_iter();
        let diagnostics =
            problems.map(|problem| Diagnostic::new(problem.diagnostic, &Arc::new(problem.source)));
        warnings.extend(reject_errors(diagnostics)?);

        // Otherwise, "all properties are proved" would hold vacuously.
        if selected.properties.is_empty() {
            let failure =
                Failure::invalid("the model declares no property", "add one with `Check::property`");
            return Err(self.error(failure));
        }
        Ok(selected.properties)
    }

    fn error(&self, failure: Failure) -> Error {
        match failure {
            Failure::Input(diagnostic) => Error::Input(vec![Diagnostic::new(diagnostic, &self.source)]),
            Failure::Stopped(stop) => Error::Stopped(stop),
            Failure::Bug(bug) => Error::Bug(bug),
        }
    }
}

/// Returns the diagnostics if all are warnings.
fn reject_errors(diagnostics: impl Iterator<Item = Diagnostic>) -> Result<Vec<Diagnostic>, Error> {
    let (errors, warnings): (Vec<_>, _) = diagnostics.partition(Diagnostic::is_error);
    if errors.is_empty() { Ok(warnings) } else { Err(Error::Input(errors)) }
}

fn bug_of_panic(payload: &(dyn Any + Send)) -> Bug {
    let formatted = payload.downcast_ref::<String>().map(String::as_str);
    let literal = payload.downcast_ref::<&str>().copied();
    Bug::new(formatted.or(literal).unwrap_or("a thread has panicked"))
}

/// Returns the options from which every command and the library start. They allow the installed verifiers, except in a browser.
pub fn default_options() -> Options<'static> {
    Options {
        #[cfg(not(target_family = "wasm"))]
        host: Some(&crate::cli::Machine),
        ..Options::default()
    }
}
