//! `paramcheck test`: checks the models in a folder and compares the results with the folder's
//! `expected.toml`.

mod junit;
mod update;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use clap::{Args, ValueHint};
use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::text;
use paramcheck_driver::{self as driver, Request};
use paramcheck_expected::{self as expected, Case, DIAGNOSTICS, Expectation, FILE_NAME, Outcome};
use paramcheck_files::Mode;
use paramcheck_interface::{
    Bug, CheckResult, Failure, Inclusion, Info, Model, Options, Property, PropertyId, Reason, StateSpace,
    Status,
};
use paramcheck_text::counts::plural;
use paramcheck_text::diagnostic::codes::input::UNREADABLE;
use paramcheck_text::diagnostic::{Diagnostic, Severity};
use paramcheck_text::printable;
use paramcheck_text::source::SourceFile;
use toml_edit::DocumentMut;

use self::junit::{TestCase, TestOutcome};
use crate::cli::annotation::Annotation;
use crate::cli::command::{Command, Run};
use crate::cli::document::{Checked, Difference};
use crate::cli::error::Error;
use crate::cli::exit::Exit;
use crate::cli::options::{Limits, Presentation, Threads};
use crate::cli::outputs::Format;
use crate::cli::session::Session;
use crate::cli::{files, folders, supervisor};
use crate::languages::Languages;
use crate::library::default_options;

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("test", "Check a folder of models against its expected.toml");

#[derive(Args)]
#[command(after_help = "The exit code is 1 if a result differs. docs/guides/ci.md describes the file.")]
struct Arguments {
    /// The folder to search for models, including its subfolders
    #[arg(value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    folder: PathBuf,
    /// Write the current results to each expected.toml, and create it where it is missing
    #[arg(long)]
    update: bool,
    /// Also write the results to this file, as JUnit XML
    #[arg(long, value_name = "PATH", value_hint = ValueHint::FilePath, conflicts_with = "update")]
    junit: Option<PathBuf>,
    #[command(flatten)]
    limits: Limits,
    #[command(flatten)]
    threads: Threads,
    #[command(flatten)]
    presentation: Presentation,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        supervisor::enforce(self.limits);
        session.present(self.presentation);
        Format { name: "JUnit XML", extensions: &["xml"] }.check_option(
            "--junit",
            self.junit.as_deref(),
            session.languages,
        )?;

        let begin = Instant::now();
        let has_file = |folder: &PathBuf| exists(&folder.join(FILE_NAME));
        let mut all = folders::descendants(&self.folder)?;
        all.retain(|folder| has_file(folder) || !folders::models(session.languages, folder).is_empty());
        if !self.update && !all.iter().any(has_file) {
            let name = files::name(&self.folder);
            let missing =
                files::plain(&UNREADABLE, format!("there is no `{FILE_NAME}` in or below `{name}`"));
            return Err(missing.help(format!("`paramcheck test {name} --update` creates it")).into());
        }

        let mut tally = Tally::default();
        for folder in &all {
            if supervisor::is_interrupted() {
                break;
            }
            let result = self.test(session, folder, &mut tally);
            if result.is_err() {
                tally.add(&files::name(&folder.join(FILE_NAME)), "file", TestOutcome::Untested);
            }
            session.recover(result)?;
        }

        if let Some(path) = self.junit.as_deref()
            && !supervisor::is_interrupted()
        {
            files::save(path, Mode::Replace, "", &junit::xml(&tally.cases))?;
        }

        let count = |count, word| if count > 0 { format!(", {count} {word}") } else { String::new() };
        let others = count(tally.written, "updated") + &count(tally.differences - tally.written, "not");
        let matches = plural(
            tally.cases.iter().filter(|case| matches!(case.outcome, TestOutcome::Passed)).count(),
            "result",
        );
        let folders = plural(all.len(), "folder");
        let line =
            format!("{matches} as expected{others}, in {folders}  ({})\n", text::time(begin.elapsed()));
        if self.presentation.quiet { Ok(()) } else { session.print(&line) }
    }
}

/// Returns the cause of an unknown result, if it lies in the machine rather than in the model.
fn hindrance(result: &CheckResult) -> Option<String> {
    if matches!(&result.status, Status::Unknown { unknown } if unknown.reason == Reason::EngineFailed) {
        return Some("a solver is missing or has failed".to_owned());
    }
    result.stop().filter(|stop| *stop != Stop::Work).map(|stop| stop.to_string())
}

/// Like [`Path::exists`], but also true for a dangling symbolic link.
fn exists(path: &Path) -> bool {
    path.symlink_metadata().is_ok()
}

/// The results so far.
#[derive(Default)]
struct Tally {
    cases: Vec<TestCase>,
    differences: usize,
    /// The number of differences that `--update` has resolved.
    written: usize,
}

impl Tally {
    fn add(&mut self, file: &str, name: &str, outcome: TestOutcome) {
        self.cases.push(TestCase { file: file.to_owned(), name: name.to_owned(), outcome });
    }
}

/// The state of testing one folder.
struct Tester<'a> {
    is_update: bool,
    threads: usize,
    tally: &'a mut Tally,
    /// The folder's `expected.toml`.
    source: &'a SourceFile,
    /// The parsed `expected.toml`, with the changes made by `--update`.
    document: DocumentMut,
    changes: usize,
}

impl Arguments {
    fn test(&self, session: &mut Session, folder: &Path, tally: &mut Tally) -> Result<(), Error> {
        let path = folder.join(FILE_NAME);
        session.begin_file(&path);
        let source = &match (exists(&path), self.update) {
            (false, _) => SourceFile::new(files::name(&path), ""),
            (true, false) => files::read(&path, files::MODEL_BYTES)?,
            // The file will be written, so a symbolic link must not lead out of the folder.
            (true, true) => files::read_within(&self.folder, &path, files::MODEL_BYTES)?,
        };
        let expectations = expected::read(source).map_err(|diagnostics| {
            diagnostics.iter().for_each(|diagnostic| session.diagnostic(diagnostic, Some(source)));
            Error::Reported
        })?;
        let mut cases = expectations.cases;
        let mut unlisted = folders::models(session.languages, folder);
        unlisted
            .retain(|name| !expectations.defaults.is_partial && cases.iter().all(|case| case.file != *name));
        cases.extend(unlisted.iter().map(|name| Case::new(name, &expectations.defaults)));
        let document = source.text.parse().map_err(Bug::new)?;
        let threads = self.threads.count();
        let mut tester = Tester { is_update: self.update, threads, tally, source, document, changes: 0 };
        for case in &cases {
            if supervisor::is_interrupted() {
                break;
            }
            let result = tester.test(session, &folder.join(&case.file), case);
            if result.is_err() {
                tester.tally.add(&files::name(&folder.join(&case.file)), "file", TestOutcome::Untested);
            }
            session.recover(result)?;
        }
        if tester.changes > 0 && !supervisor::is_interrupted() {
            files::save(&path, Mode::RewriteInput, "", &update::text(&tester.document, &source.text))?;
            tester.tally.written += tester.changes;
            session.print(&format!("{}: written\n", source.name))?;
        }
        Ok(())
    }
}

impl Tester<'_> {
    fn test(&mut self, session: &mut Session, path: &Path, case: &Case) -> Result<(), Error> {
        let name = files::name(path);
        if self.is_update && !exists(path) {
            self.tally.differences += 1;
            self.changes += 1;
            self.document.remove(&case.file);
            return session.print(&format!("{name}: the file does not exist; removing its results\n"));
        }
        session.begin_file(path);
        session.describe(|file| file.parameters = case.configuration.settings.parameters.clone());
        let model = Arc::new(files::read(path, files::MODEL_BYTES)?);
        session.source = Some(Arc::clone(&model));
        let options = Options { threads: self.threads, ..default_options() };
        let Findings { diagnostics, results, facts } = session
            .search(|session, budget| run(session.languages, case, Arc::clone(&model), options, budget))?;
        let is_unexpected = case.configuration.facts.get(DIAGNOSTICS) != facts.get(DIAGNOSTICS);
        if is_unexpected {
            diagnostics.iter().for_each(|diagnostic| session.diagnostic(diagnostic, Some(&model)));
        }
        for (key, expected) in &case.configuration.facts {
            let expected = Some(expected.clone());
            let found = facts.get(key).cloned();
            if expected == found {
                self.tally.add(&name, key, TestOutcome::Passed);
            } else {
                session.raise(Exit::Violated);
                self.report(
                    session,
                    &name,
                    Difference { property: key.clone(), expected, line: None, found },
                    "",
                )?;
            }
        }
        // A model with errors has no results, and `--update` must not remove its expectations.
        if is_unexpected && diagnostics.iter().any(Diagnostic::is_error) {
            self.tally.add(&name, "file", TestOutcome::Untested);
            return Ok(());
        }
        self.compare(session, &name, case, &results)?;
        for result in results {
            session.add_result(Checked { result, explanation: None })?;
        }
        Ok(())
    }

    fn compare(
        &mut self,
        session: &Session,
        name: &str,
        case: &Case,
        all: &[CheckResult],
    ) -> Result<(), Error> {
        let listed: BTreeMap<_, &Expectation> =
            case.results.iter().map(|expected| (&expected.property, expected)).collect();
        let found: BTreeMap<_, &CheckResult> =
            all.iter().map(|result| (&result.property.name, result)).collect();
        for property in all.iter().map(|result| &result.property.name).chain(listed.keys().copied()).unique()
        {
            let expectation = listed.get(property).copied();
            let result = found.get(property).copied();
            let expected = expectation.map(|result| &result.outcome);
            let outcome = result.map(Outcome::of);
            if expected.zip(outcome.as_ref()).is_some_and(|(expected, outcome)| expected.admits(outcome)) {
                self.tally.add(name, property, TestOutcome::Passed);
                continue;
            }
            let outcome = outcome.map(|outcome| outcome.replacing(expected));
            let difference = Difference {
                property: property.clone(),
                expected: expected.map(ToString::to_string),
                line: expectation.map(|result| self.source.line_column(result.span.start).0),
                found: outcome.as_ref().map(ToString::to_string),
            };
            let hindrance = result.and_then(hindrance);
            if self.is_update && hindrance.is_none() {
                update::set(&mut self.document, case, property, outcome.as_ref().map(update::value))?;
                self.report_update(session, name, difference)?;
                continue;
            }

            let suffix = hindrance.map(|cause| format!(" ({cause})")).unwrap_or_default();
            self.report(session, name, difference, &suffix)?;
            // With `--update`, only a hindrance leads here, and the expectation may still be correct.
            session.raise(if self.is_update { Exit::Unknown } else { Exit::Violated });
        }
        Ok(())
    }

    /// Reports a difference for the model `name` that `--update` has resolved.
    fn report_update(&mut self, session: &Session, name: &str, entry: Difference) -> Result<(), Error> {
        self.tally.differences += 1;
        self.changes += 1;

        let change = match (&entry.expected, &entry.found) {
            (Some(before), Some(found)) => format!("changed from {before} to {found}"),
            (None, Some(found)) => format!("added as {found}"),
            (_, None) => "removed, since there is no such property".to_owned(),
        };
        let text = printable::escape(&format!("{}: {change}", entry.property));
        session.add(|document| &mut document.differences, entry);
        session.print(&format!("{name}: {text}\n"))
    }

    /// Reports a difference for the model `name`, followed by `suffix`.
    fn report(
        &mut self,
        session: &Session,
        name: &str,
        entry: Difference,
        suffix: &str,
    ) -> Result<(), Error> {
        self.tally.differences += 1;
        let file = &self.source.name;
        let line = entry.line.map(|line| format!(":{line}")).unwrap_or_default();
        let expected = match &entry.expected {
            Some(expected) => format!("expected {expected} ({file}{line})"),
            None => format!("not listed in {file}"),
        };
        let absent = if entry.line.is_some() { "no such property" } else { "no exact count" };
        let found = entry.found.as_deref().unwrap_or(absent);
        let text = printable::escape(&format!("{}: {expected}, found {found}{suffix}", entry.property));
        self.tally.add(name, &entry.property, TestOutcome::Failed(text.to_string()));
        session.annotate(&Annotation {
            severity: Severity::Error,
            file,
            line: entry.line,
            title: name,
            message: &text,
        });
        session.add(|document| &mut document.differences, entry);
        session.print(&format!("{name}: {text}\n"))
    }
}

/// The actual results of a [`Case`].
#[derive(Debug, Default)]
pub struct Findings {
    /// The model's errors and warnings.
    pub diagnostics: Vec<Diagnostic>,
    /// The results for the listed properties, and for the default properties that ought to be listed.
    pub results: Vec<CheckResult>,
    /// The actual values for [`expected::Configuration::facts`].
    pub facts: BTreeMap<String, String>,
}

/// Loads the model of a case from `text`, checks its properties, and counts its states if the case expects
/// counts. The case overrides some of the `options`.
///
/// # Errors
/// The model loads but cannot be checked, and the case expects no diagnostics; a limit is reached during
/// loading; or an internal check fails.
pub fn run(
    all: Languages,
    case: &Case,
    text: Arc<SourceFile>,
    options: Options<'_>,
    budget: &Budget,
) -> Result<Findings, Failure> {
    let language = driver::language_of(all, &case.file, None)?;
    let loaded = driver::load(all, language, text, &case.configuration.settings, budget);
    let is_expected = case.configuration.facts.contains_key(DIAGNOSTICS);
    let mut findings =
        match loaded.model.map(|mut model| check(&mut *model, language.info(), case, options, budget)) {
            Some(Err(Failure::Input(error))) if is_expected => {
                Findings { diagnostics: vec![error], ..Findings::default() }
            }
            Some(result) => result?,
            None => budget.check().map(|()| Findings::default())?,
        };
    findings.diagnostics.splice(..0, loaded.diagnostics);
    let codes = findings.diagnostics.iter().map(|diagnostic| diagnostic.code.id).join(", ");
    findings.facts.insert(DIAGNOSTICS.to_owned(), format!("[{codes}]"));
    Ok(findings)
}

fn check(
    model: &mut dyn Model,
    info: &Info,
    case: &Case,
    options: Options<'_>,
    budget: &Budget,
) -> Result<Findings, Failure> {
    let configuration = &case.configuration;
    for text in &configuration.properties {
        let problems = driver::select(model, &[Request { text: text.clone(), kind: None }]).problems;
        if let Some(error) = problems.iter().find(|problem| problem.diagnostic.is_error()) {
            return Err(Failure::invalid(format!("invalid property `{text}`"), &error.diagnostic.message));
        }
    }
    let listed: BTreeSet<_> = case.results.iter().map(|result| &result.property).collect();
    let needs_all = case.position == 0 && !configuration.is_partial;
    let is_wanted = |property: &Property| {
        listed.contains(&property.name) || needs_all && property.inclusion == Inclusion::Default
    };
    let properties = model.properties().iter().positions(is_wanted).map(PropertyId::new).collect_vec();
    let has_counts = configuration.facts.keys().any(|key| key != DIAGNOSTICS);
    let searches = properties.iter().unique_by(|id| model.properties()[id.index()].group).count();
    let searches = u32::try_from(searches + usize::from(has_counts)).unwrap_or(u32::MAX);
    let limited = configuration.time_limit.map(|limit| budget.within(limit.saturating_mul(searches)));
    let budget = limited.as_ref().unwrap_or(budget);
    let options = Options {
        max_states: configuration.max_states,
        // The value may come from the defaults for all models, so ignore it for languages without invariants.
        invariants: if info.invariants.is_empty() { None } else { configuration.invariants.as_deref() },
        memory: supervisor::memory_left(),
        ..options
    };
    let results = driver::check_with_defaults(model, &properties, &options, budget)?;
    let mut spaces = Vec::new();
    if has_counts {
        model.explore(&options, budget, &mut |space| spaces.push(space))?;
    }
    // The counts of an incomplete search are only lower bounds.
    let facts = spaces.iter().filter(|space| space.incomplete.is_none()).flat_map(counts).collect();
    Ok(Findings { diagnostics: Vec::new(), results, facts })
}

/// Returns the values that `paramcheck explore` prints, by name.
fn counts(space: &StateSpace) -> Vec<(String, String)> {
    let others = [("transitions", &space.transitions), ("deadlocks", &space.deadlocks)];
    let others = others.into_iter().filter_map(|(key, count)| Some((key.to_owned(), count.clone()?)));
    let details = space.details.iter().map(|detail| (detail.key.to_owned(), detail.value.to_string()));
    details.chain(others).chain([("states".to_owned(), space.states.clone())]).collect()
}
