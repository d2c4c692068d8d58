//! `paramcheck report`: writes results and their evidence as one HTML file, as a static site, or as Markdown.
//!
//! Nothing is written until the whole report is ready, so a limit or a signal leaves no partial report.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use clap::{Args, ValueHint};
use itertools::Itertools;
use paramcheck_driver::text::{self, plural};
use paramcheck_files::Mode;
use paramcheck_interface::{Bug, Failure, Verdict};
use paramcheck_text::limits::Stop;
use paramcheck_text::printable;
use paramcheck_text::source::SourceFile;

use super::command::{Command, Run};
use super::error::Error;
use super::exit::Exit;
use super::model::is_assignment;
use super::options::{Destination, Limits, SettingOptions};
use super::outputs::Format;
use super::session::Session;
use super::supervisor::{self, lock};
use super::{files, gallery};
use crate::page::{self, Example, Report, Reported, StreamEvent, html};

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("report", "Write results and their evidence as HTML or Markdown");

const HTML: Format = Format { name: "html", extensions: &["html", "htm"] };
const MARKDOWN: Format = Format { name: "markdown", extensions: &["md", "markdown"] };

/// The index page of a site.
const HOME: &str = "index.html";

#[derive(Args)]
#[command(after_help = "\
The format is html, or markdown if --output ends in .md. If --output is a folder, or a new name without \
an extension, a static site is written there. The exit code is 0 regardless of the verdicts, and 2 if a \
model has errors.

Examples:
  paramcheck report ring.rs -o ring.html       a single self-contained file
  paramcheck report *.rws --as markdown        for a code review
  paramcheck report examples -o site           a gallery with one page per model")]
struct Arguments {
    /// Models, folders of models, and parameter values, as in n=3 or the range n=2..5
    #[arg(value_name = "FILE", required = true, value_hint = ValueHint::AnyPath)]
    words: Vec<PathBuf>,
    #[command(flatten)]
    settings: SettingOptions,
    #[command(flatten)]
    destination: Destination,
    #[command(flatten)]
    limits: Limits,
}

/// A model to report on.
struct Entry {
    /// The file name for use in messages.
    file: String,
    example: Example,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        let verdicts = Verdicts::default();
        let shared = verdicts.clone();
        supervisor::on_overrun(move |stop| shared.abandon(stop));
        supervisor::enforce(self.limits)?;
        match self.write(session, &verdicts) {
            Err(Error::Failure(Failure::Stopped(stop))) => {
                let _atomically = io::stdout().lock();
                let exit = verdicts.abandon(stop)?;
                supervisor::finished(exit);
                session.exit_with(exit);
                Ok(())
            }
            other => other,
        }
    }
}

impl Arguments {
    fn write(&self, session: &mut Session, verdicts: &Verdicts) -> Result<(), Error> {
        let output = self.destination.output.as_deref().filter(|path| !files::is_stdin(path));
        let is_html = match self.destination.format.as_deref() {
            None => !output.is_some_and(|path| MARKDOWN.matches(path)),
            Some("html") => true,
            Some("markdown") => false,
            Some(other) => {
                let other = printable::escape(other);
                return Err(Error::usage(format!(
                    "--as: a report is written as html or markdown, not as `{other}`"
                )));
            }
        };
        // Read first: the output can be checked only once the input files inside folders are known.
        let (title, entries) = self.read(session)?;
        let count = plural(entries.len(), "model");
        let site =
            output.filter(|path| is_html && (path.is_dir() || !path.exists() && path.extension().is_none()));
        let (written, path) = if let Some(folder) = site {
            let mut taken = BTreeSet::from([HOME.to_owned()]);
            let names = entries.iter().map(|entry| page_name(&entry.example.path, &mut taken)).collect_vec();
            for page in taken.iter().map(|name| folder.join(name)) {
                HTML.check_option("--output", Some(&page), session.languages)?;
                if page.symlink_metadata().is_ok_and(|found| found.is_dir()) {
                    return Err(Error::usage(format!("--output: `{}` is a folder", files::name(&page))));
                }
            }
            let models = check(session, entries, true, verdicts)?;
            let pages = pages(title, names.into_iter().zip(models), folder).map_err(Bug::new)?;
            (
                std::fs::create_dir_all(folder).and_then(|()| paramcheck_files::write_all(&pages)),
                folder.join(HOME),
            )
        } else {
            if is_html { HTML } else { MARKDOWN }.check_option("--output", output, session.languages)?;
            let models = check(session, entries, is_html, verdicts)?;
            let text = match is_html {
                true => html::render(&Report::new(title, models)).map_err(Bug::new)?,
                false => page::markdown(&models),
            };
            let Some(path) = output else { return session.print(&text) };
            (files::write(path, Mode::Replace, &text), path.to_owned())
        };
        written.map_err(|error| files::unwritable("", &path, &error))?;
        supervisor::on_overrun(|stop| Ok(stop.into()));
        session.print(&format!("{}: written, {count}\n", files::name(&path)))
    }

    /// Returns the title of the report and its models.
    fn read(&self, session: &mut Session) -> Result<(String, Vec<Entry>), Error> {
        let (mut words, roots): (Vec<_>, Vec<_>) =
            self.words.iter().cloned().partition(|word| is_assignment(word));
        files::reject_stdin_twice(roots.iter().map(PathBuf::as_path))?;
        let mut titles = Vec::new();
        let mut examples = BTreeMap::new();
        for root in &roots {
            let gallery = gallery::load(session.languages, Some(root))?;
            for reason in &gallery.skipped {
                session.console.problem(reason);
                session.raise(Exit::InputError);
            }
            titles.push(gallery.title);
            for example in gallery.models {
                let path = if root.is_dir() { root.join(&example.path) } else { root.clone() };
                words.push(path.clone());
                examples.insert(path, example);
            }
        }
        if examples.is_empty() {
            return Err(Error::usage(
                "there is no model to report on: name a file, or a folder that contains models",
            ));
        }
        let mut entries = Vec::new();
        for input in self.settings.inputs(&words, session.languages)? {
            let mut example =
                examples.get(&input.path).ok_or_else(|| Bug::new("an input was not read"))?.clone();
            let file = files::name(&input.path);
            // Files in different folders may have the same name.
            if roots.len() > 1 {
                example.path.clone_from(&file);
            }
            example.model.language = Some(input.language.info().name.to_owned());
            example.model.settings = input.settings;
            entries.push(Entry { file, example });
        }
        Ok((titles.into_iter().exactly_one().unwrap_or_else(|_| plural(entries.len(), "model")), entries))
    }
}

/// Checks the models and reports their diagnostics. The models share the remaining time.
fn check(
    session: &mut Session,
    entries: Vec<Entry>,
    is_html: bool,
    verdicts: &Verdicts,
) -> Result<Vec<Reported>, Error> {
    let count = entries.len();
    let mut models = Vec::new();
    for Entry { file, example } in entries {
        let source = Arc::new(SourceFile::new(&file, &example.model.text));
        session.source = Some(Arc::clone(&source));
        let reported = session.search(|session, budget| {
            session.show_progress(Some(&file));
            let budget = paramcheck_driver::share(budget, count - models.len());
            let time =
                budget.deadline.map_or(Duration::MAX, |end| end.saturating_duration_since(Instant::now()));
            Reported::new(session.languages, example, is_html, time, &budget, &|event| {
                verdicts.observe(&file, event)
            })
        });
        if supervisor::is_interrupted() {
            return Err(Stop::Interrupted.into());
        }
        let reported = reported?;
        reported.diagnostics.iter().for_each(|diagnostic| session.diagnostic(diagnostic, Some(&source)));
        models.push(reported);
    }
    Ok(models)
}

/// Returns the files of a site, given the name of each model's page.
fn pages(
    title: String,
    models: impl Iterator<Item = (String, Reported)>,
    folder: &Path,
) -> io::Result<Vec<(PathBuf, String)>> {
    let mut home = Report::new(title, Vec::new());
    let mut pages = Vec::new();
    for (name, reported) in models {
        home.cards.push(reported.card(name.clone()));
        let report = Report::new(reported.example.path.clone(), vec![reported]);
        pages.push((folder.join(name), html::render(&Report { home: Some(HOME.to_owned()), ..report })?));
    }
    pages.push((folder.join(HOME), html::render(&home)?));
    Ok(pages)
}

/// The verdicts so far, by file and property.
#[derive(Clone, Default)]
struct Verdicts(Arc<Mutex<BTreeMap<(String, String), Verdict>>>);

impl Verdicts {
    fn observe(&self, file: &str, event: &StreamEvent) {
        let mut verdicts = lock(&self.0);
        let mut set = |name: &str, verdict| _ = verdicts.insert((file.to_owned(), name.to_owned()), verdict);
        match event {
            StreamEvent::Model { model } => {
                model.properties.iter().for_each(|property| set(&property.name, Verdict::Unknown))
            }
            StreamEvent::Verdict { outcome } => set(&outcome.result.property.name, outcome.result.verdict()),
            _ => {}
        }
    }

    /// Prints the verdicts of a report that cannot be finished. They go to standard error, because standard
    /// output may be reserved for the report.
    fn abandon(&self, stop: Stop) -> io::Result<Exit> {
        for ((file, name), verdict) in supervisor::while_printable(&*lock(&self.0)) {
            let line = format!("{file}: {}  {name}", text::verdict(*verdict, false));
            writeln!(io::stderr(), "{}", printable::escape(&line))?;
        }
        supervisor::explain(stop, None);
        writeln!(
            io::stderr(),
            "{}the report was not written",
            if stop == Stop::Interrupted { "interrupted: " } else { "" }
        )?;
        Ok(stop.into())
    }
}

/// Returns a page name for the model at `path` that is safe as a file name and in a link, and adds it to
/// `taken`.
fn page_name(path: &str, taken: &mut BTreeSet<String>) -> String {
    let words = path.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    let mut stem = words.map(str::to_ascii_lowercase).join("-");
    stem.truncate(100);
    let names = (1..=taken.len() + 1).map(|number| match number {
        1 => format!("{stem}.html"),
        _ => format!("{stem}-{number}.html"),
    });
    names.into_iter().find(|name| taken.insert(name.clone())).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_names_are_safe_and_distinct() {
        let mut taken = BTreeSet::from([HOME.to_owned()]);
        let names = ["../a/B.rs", "a-b.rs", "index", "javascript:x"].map(|path| page_name(path, &mut taken));
        assert_eq!(names, ["a-b-rs.html", "a-b-rs-2.html", "index-2.html", "javascript-x.html"]);
    }
}
