//! `paramcheck report`: writes results and their evidence as one HTML file.
//!
//! Nothing is written until the whole report is ready, so a limit or a signal leaves no partial report.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use clap::{Args, ValueHint};
use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_driver::text;
use paramcheck_files::Mode;
use paramcheck_interface::{Bug, Failure, Verdict};
use paramcheck_text::counts::plural;
use paramcheck_text::printable;
use paramcheck_text::source::SourceFile;

use crate::cli::command::{Command, Run};
use crate::cli::error::Error;
use crate::cli::exit::Exit;
use crate::cli::model::is_assignment;
use crate::cli::options::{Limits, OUTPUT, SettingOptions, Threads};
use crate::cli::outputs::Format;
use crate::cli::session::Session;
use crate::cli::supervisor::{self, lock};
use crate::cli::{files, gallery};
use crate::page::{Example, Report, Reported, StreamEvent, html};

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("report", "Write results and their evidence as one HTML file")
        .without_verdict();

const HTML: Format = Format { name: "html", extensions: &["html", "htm"] };

#[derive(Args)]
#[command(after_help = "\
The exit code is 0 regardless of the verdicts, and 2 if a model has errors.

Examples:
  paramcheck report ring.rs -o ring.html
  paramcheck report models -o models.html")]
struct Arguments {
    /// Models, folders of models, and parameter values, as in n=3 or the range n=2..5
    #[arg(value_name = "FILE", required = true, value_hint = ValueHint::AnyPath)]
    words: Vec<PathBuf>,
    #[command(flatten)]
    settings: SettingOptions,
    /// Write to this file instead of standard output
    #[arg(long, short, value_name = "PATH", value_hint = ValueHint::FilePath, help_heading = OUTPUT)]
    output: Option<PathBuf>,
    #[command(flatten)]
    limits: Limits,
    #[command(flatten)]
    threads: Threads,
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
        supervisor::enforce(self.limits);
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
        let output = self.output.as_deref().filter(|path| !files::is_stdin(path));
        // Read first: the output can be checked only once the input files inside folders are known.
        let (title, entries) = self.read(session)?;
        let count = plural(entries.len(), "model");
        HTML.check_option("--output", output, session.languages)?;

        let models = check(session, entries, self.threads.count(), verdicts)?;
        let text = html::render(&Report::new(title, models)).map_err(Bug::new)?;

        let Some(path) = output else { return session.print(&text) };
        files::save(path, Mode::Replace, "", &text)?;
        supervisor::on_overrun(|stop| Ok(stop.into()));
        session.print(&format!("{}: written, {count}\n", files::name(path)))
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
    threads: usize,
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
            let observe = |event: &StreamEvent| verdicts.observe(&file, event);
            Reported::new(session.languages, example, time, threads, &budget, &observe)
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

/// The verdicts so far, by file and property.
#[derive(Clone, Default)]
struct Verdicts(Arc<Mutex<BTreeMap<(String, String), Verdict>>>);

impl Verdicts {
    fn observe(&self, file: &str, event: &StreamEvent) {
        let mut verdicts = lock(&self.0);
        let mut set = |name: &str, verdict| {
            verdicts.insert((file.to_owned(), name.to_owned()), verdict);
        };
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
