//! `paramcheck test`: checks the models in a folder and compares the results with the folder's
//! `expected.toml`.

mod findings;
mod junit;
mod update;

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use clap::{Args, ValueHint};
use itertools::Itertools;
use paramcheck_driver::text;
use paramcheck_expected::{self as expected, Case, DIAGNOSTICS, Expectation, FILE_NAME, Outcome};
use paramcheck_files::Mode;
use paramcheck_interface::{Bug, CheckResult, Options};
use paramcheck_text::counts::plural;
use paramcheck_text::diagnostic::codes::input::UNREADABLE;
use paramcheck_text::diagnostic::{Diagnostic, Severity};
use paramcheck_text::printable;
use paramcheck_text::source::SourceFile;
use toml_edit::DocumentMut;

use self::findings::hindrance;
pub use self::findings::{Findings, run};
use self::junit::{TestCase, TestOutcome};
use crate::cli::annotation::Annotation;
use crate::cli::command::{Command, Run};
use crate::cli::document::{Checked, Difference};
use crate::cli::error::Error;
use crate::cli::exit::Exit;
use crate::cli::folders::{Folder, Tree, Unreadable};
use crate::cli::options::{Limits, Presentation, Threads};
use crate::cli::outputs::Format;
use crate::cli::session::Session;
use crate::cli::{files, supervisor};
use crate::library::default_options;

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("test", "Check a folder of models against its expected.toml");

#[derive(Args)]
#[command(after_help = "The exit code is 1 if a result differs. docs/guides/ci.md describes the file.")]
struct Arguments {
    /// The folder to search for models, including its subfolders
    #[arg(value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    folder: PathBuf,
    /// Write the current results back: to each expected.toml, which is created if it is missing, or to a repaired certificate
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
        let has_file = |folder: &Folder| exists(&folder.path.join(FILE_NAME));
        let Tree { folders: mut all, unreadable } = Tree::read(session.languages, &self.folder)?;
        all.retain(|folder| has_file(folder) || !folder.models.is_empty());
        if !self.update && unreadable.is_empty() && !all.iter().any(has_file) {
            let name = files::name(&self.folder);
            let missing =
                files::plain(&UNREADABLE, format!("there is no `{FILE_NAME}` in or below `{name}`"));
            return Err(missing.help(format!("`paramcheck test {name} --update` creates it")).into());
        }

        let mut tally = Tally::default();
        for Unreadable { path, diagnostic } in &unreadable {
            session.begin_file(path);
            session.diagnostic(diagnostic, None);
            tally.add(&files::name(path), "file", TestOutcome::Untested);
        }
        for folder in &all {
            if supervisor::is_interrupted() {
                break;
            }
            let result = self.test(session, folder, &mut tally);
            if result.is_err() {
                tally.add(&files::name(&folder.path.join(FILE_NAME)), "file", TestOutcome::Untested);
            }
            session.recover(result)?;
        }

        let is_complete = !self.update && !supervisor::is_interrupted() && session.exit() == Exit::Success;
        if is_complete && tally.cases.is_empty() {
            let name = files::name(&self.folder);
            let nothing =
                files::plain(&UNREADABLE, format!("no `{FILE_NAME}` in or below `{name}` lists a result"));
            return Err(nothing.help("list a model with the expected verdict of a property").into());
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

/// Like [`Path::exists`], but also true for a dangling symbolic link, and in a folder that cannot be entered.
fn exists(path: &Path) -> bool {
    match path.symlink_metadata() {
        Ok(_) => true,
        Err(error) => error.kind() == io::ErrorKind::PermissionDenied,
    }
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
    fn test(&self, session: &mut Session, folder: &Folder, tally: &mut Tally) -> Result<(), Error> {
        let path = folder.path.join(FILE_NAME);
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
        let mut unlisted = folder.models.clone();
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
            let result = tester.test(session, &folder.path.join(&case.file), case);
            if result.is_err() {
                tester.tally.add(&files::name(&folder.path.join(&case.file)), "file", TestOutcome::Untested);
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
        let findings = session
            .search(|session, budget| run(session.languages, case, Arc::clone(&model), options, budget))?;
        let has_listed_diagnostics = findings.has_listed_diagnostics(case);
        let Findings { diagnostics, results, counts, .. } = findings;
        if has_listed_diagnostics {
            self.tally.add(&name, DIAGNOSTICS, TestOutcome::Passed);
        } else {
            self.report_diagnostics(session, &model, case, &diagnostics)?;
        }
        for (key, expected) in &case.configuration.counts {
            let found = counts.get(key);
            if found == Some(expected) {
                self.tally.add(&name, key, TestOutcome::Passed);
            } else {
                self.report_setting(session, &name, key, expected.clone(), found.cloned())?;
            }
        }
        // A model with errors has no results, and `--update` must not remove its expectations.
        if !has_listed_diagnostics && diagnostics.iter().any(Diagnostic::is_error) {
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

    /// Reports the diagnostics of a model, which `case` does not list in this form.
    fn report_diagnostics(
        &mut self,
        session: &mut Session,
        model: &SourceFile,
        case: &Case,
        diagnostics: &[Diagnostic],
    ) -> Result<(), Error> {
        for diagnostic in diagnostics {
            session.diagnostic(diagnostic, Some(model));
            if !diagnostic.is_error() {
                self.tally.cases.push(TestCase::of_warning(
                    diagnostic,
                    session.severity(diagnostic.code),
                    model,
                ));
            }
        }

        let Some(listed) = &case.configuration.diagnostics else { return Ok(()) };
        let expected = format!("[{}]", listed.join(", "));
        let found = format!("[{}]", diagnostics.iter().map(|diagnostic| diagnostic.code.id).join(", "));
        self.report_setting(session, &model.name, DIAGNOSTICS, expected, Some(found))
    }

    /// Reports a difference in `diagnostics` or `counts`, which `--update` does not resolve.
    fn report_setting(
        &mut self,
        session: &Session,
        name: &str,
        key: &str,
        expected: String,
        found: Option<String>,
    ) -> Result<(), Error> {
        session.raise(Exit::Violated);
        let difference = Difference { property: key.to_owned(), expected: Some(expected), line: None, found };
        self.report(session, name, difference, "")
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
