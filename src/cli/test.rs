//! `paramcheck test`: compares the results for the models of a folder with the `expected.toml` next to them.

mod update;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Instant;

use clap::{Args, ValueHint};
use itertools::Itertools;
use paramcheck_driver as driver;
use paramcheck_driver::text::{self, plural};
use paramcheck_files::Mode;
use paramcheck_interface::{Answer, Inclusion, Options, Property, PropertyId};
use paramcheck_text::diagnostic::codes::input::UNREADABLE;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Stop;
use paramcheck_text::printable;
use paramcheck_text::source::SourceFile;

use self::update::Edit;
use super::command::{Command, Run};
use super::document::{Checked, Difference};
use super::error::Error;
use super::exit::Exit;
use super::expected::{self, Case, Expectation, FILE_NAME, Outcome};
use super::model::{Input, Subject};
use super::options::{Limits, Presentation};
use super::session::Session;
use super::{files, folders, supervisor};

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("test", "Compare the results for a folder of models with its expected.toml");

#[derive(Args)]
#[command(after_help = "The exit code is 1 if a result differs. docs/testing.md describes the file.")]
struct Arguments {
    /// The folder to search for models, including its subfolders
    #[arg(value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    folder: PathBuf,
    /// Write the current results to each expected.toml, and create it where it is missing
    #[arg(long)]
    update: bool,
    #[command(flatten)]
    limits: Limits,
    #[command(flatten)]
    presentation: Presentation,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        supervisor::enforce(self.limits)?;
        session.present(self.presentation);
        let (begin, has_file) = (Instant::now(), |folder: &PathBuf| exists(&folder.join(FILE_NAME)));
        let mut all = folders::below(&self.folder)?;
        all.retain(|folder| has_file(folder) || !folders::models(session.languages, folder).is_empty());
        if !self.update && !all.iter().any(has_file) {
            let name = files::name(&self.folder);
            let missing =
                files::plain(&UNREADABLE, format!("there is no `{FILE_NAME}` in or below `{name}`"));
            return Err(missing.help(format!("`paramcheck test {name} --update` creates it")).into());
        }
        let mut tester =
            Tester { arguments: self, matches: 0, differences: 0, written: 0, edits: Vec::new() };
        for folder in all.iter().take_while(|_| !supervisor::is_interrupted()) {
            let result = tester.folder(session, folder);
            session.recover(result)?;
        }
        if self.presentation.quiet {
            return Ok(());
        }
        let Tester { matches, differences, written, .. } = tester;
        let counts = [(written, "updated"), (differences - written, "not")];
        let counts = counts
            .iter()
            .filter(|(count, _)| *count > 0)
            .map(|(count, word)| format!(", {count} {word}"))
            .join("");
        let (matches, folders) = (plural(matches, "result"), plural(all.len(), "folder"));
        session.print(&format!(
            "{matches} as expected{counts}, in {folders}  ({})\n",
            text::time(begin.elapsed())
        ))
    }
}

/// Like [`Path::exists`], but also true for a dangling symbolic link.
fn exists(path: &Path) -> bool {
    path.symlink_metadata().is_ok()
}

/// The state of a call.
struct Tester<'a> {
    arguments: &'a Arguments,
    matches: usize,
    differences: usize,
    /// The number of differences that `--update` has resolved.
    written: usize,
    /// The changes that `--update` will make in the current folder.
    edits: Vec<Edit>,
}

impl Tester<'_> {
    fn folder(&mut self, session: &mut Session, folder: &Path) -> Result<(), Error> {
        let path = folder.join(FILE_NAME);
        session.begin_file(&path);
        let source = match (exists(&path), self.arguments.update) {
            (false, _) => SourceFile::new(files::name(&path), ""),
            (true, false) => files::read(&path, files::MODEL_BYTES)?,
            // The file will be written, so a symbolic link must not lead out of the folder.
            (true, true) => files::read_within(&self.arguments.folder, &path, files::MODEL_BYTES)?,
        };
        let expectations = expected::read(&source).map_err(|diagnostics| {
            diagnostics.iter().for_each(|diagnostic| session.diagnostic(diagnostic, Some(&source)));
            Error::Reported
        })?;
        let (mut cases, mut unlisted) = (expectations.cases, folders::models(session.languages, folder));
        unlisted.retain(|name| cases.iter().all(|case| case.file != *name));
        cases.extend(unlisted.iter().map(|name| Case::new(name, &expectations.defaults)));
        for case in cases.iter().take_while(|_| !supervisor::is_interrupted()) {
            let result = self.case(session, &folder.join(&case.file), case, &source);
            session.recover(result)?;
        }
        let edits = std::mem::take(&mut self.edits);
        if !edits.is_empty() && !supervisor::is_interrupted() {
            files::write(&path, Mode::RewriteInput, &update::apply(&source.text, &edits)?)
                .map_err(|error| files::unwritable(&format!("`{}`", source.name), &error))?;
            self.written += edits.len();
            session.print(&format!("{}: written\n", source.name))?;
        }
        Ok(())
    }

    fn case(
        &mut self,
        session: &mut Session,
        path: &Path,
        case: &Case,
        source: &SourceFile,
    ) -> Result<(), Error> {
        let name = files::name(path);
        if self.arguments.update && !exists(path) {
            self.differences += 1;
            self.edits.push(Edit::RemoveFile(case.file.clone()));
            return session.print(&format!("{name}: the file does not exist; removing its results\n"));
        }
        let listed: BTreeMap<&str, &Expectation> =
            case.results.iter().map(|result| (&*result.property, result)).collect();
        let answers = check(session, path, case, &|property| {
            listed.contains_key(&*property.name)
                || case.position == 0 && property.inclusion == Inclusion::Default
        })?;
        let found: BTreeMap<&str, &Answer> =
            answers.iter().map(|answer| (&*answer.property.name, answer)).collect();
        let properties = answers.iter().map(|answer| &*answer.property.name).chain(listed.keys().copied());
        for property in properties.unique() {
            let (expectation, answer) = (listed.get(property).copied(), found.get(property).copied());
            let (expected, outcome) = (expectation.map(|result| &result.outcome), answer.map(Outcome::of));
            if expected.zip(outcome.as_ref()).is_some_and(|(expected, outcome)| expected.admits(outcome)) {
                self.matches += 1;
                continue;
            }
            self.differences += 1;
            let outcome = outcome.map(|outcome| outcome.replacing(expected));
            let difference = Difference {
                property: property.to_owned(),
                expected: expected.map(ToString::to_string),
                line: expectation.map(|result| source.line_column(result.span.start).0),
                found: outcome.as_ref().map(ToString::to_string),
            };
            let stop = answer.and_then(Answer::stop).filter(|stop| *stop != Stop::Work);
            session.print(&format!("{name}: {}\n", describe(&difference, &source.name, stop)))?;
            session.add(|document| &mut document.differences, difference);
            match (self.arguments.update, stop) {
                (false, _) => session.raise(Exit::Violated),
                // The expectation may well be right.
                (true, Some(_)) => session.raise(Exit::Unknown),
                (true, None) => {
                    let (file, property) = (case.file.clone(), property.to_owned());
                    self.edits.push(Edit::Result { file, case: case.position, property, outcome });
                }
            }
        }
        for answer in answers {
            session.add(|document| &mut document.results, Checked { answer, explanation: None });
        }
        Ok(())
    }
}

/// Loads the model of a case, and checks the wanted properties.
fn check(
    session: &mut Session,
    path: &Path,
    case: &Case,
    is_wanted: &dyn Fn(&Property) -> bool,
) -> Result<Vec<Answer>, Error> {
    let configuration = &case.configuration;
    let language = driver::language_of(session.languages, &case.file, None)?;
    let input = Input {
        path: path.to_owned(),
        language,
        is_language_known: true,
        settings: configuration.settings.clone(),
    };
    session.begin(&input);
    let Subject { info, model, .. } = Subject::load(session, &input)?;
    let properties = model.properties().iter().positions(is_wanted).map(PropertyId::new).collect_vec();
    let searches =
        model.properties().iter().filter(|property| is_wanted(property)).map(|property| property.group);
    let searches = u32::try_from(searches.unique().count()).unwrap_or(u32::MAX);
    let options = Options {
        max_states: configuration.max_states,
        // The value may come from the settings for all models, whatever their language.
        invariants: configuration.invariants.as_deref().filter(|_| !info.invariants.is_empty()),
        threads: std::thread::available_parallelism().map_or(1, usize::from),
        memory: supervisor::memory_left(),
        ..Options::default()
    };
    Ok(session.search(|_, budget| {
        let limited = configuration.time_limit.map(|limit| budget.within(limit.saturating_mul(searches)));
        driver::answers(&*model, &properties, &options, limited.as_ref().unwrap_or(budget))
    })?)
}

fn describe(difference: &Difference, file: &str, stop: Option<Stop>) -> String {
    let expected = match difference.expected.as_ref().zip(difference.line) {
        Some((expected, line)) => format!("expected {expected} ({file}:{line})"),
        None => format!("not listed in {file}"),
    };
    let found = difference.found.as_deref().unwrap_or("no such property");
    let reason = stop.map(|stop| format!(" ({stop})")).unwrap_or_default();
    printable::escape(&format!("{}: {expected}, found {found}{reason}", difference.property))
}
