//! `paramcheck report`: what the page shows of models, as one file of HTML, as a site, or in Markdown.

pub(super) mod html;

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use std::{fs, io};

use itertools::Itertools;

use paramcheck::page::{self, AskEvent, Example, Language, Report, Reported, Subject, Verdict};
use paramcheck::report::text::plural;
use paramcheck_files::Mode;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

use super::args::page::{ReportArguments, ReportFormat};
use super::console::Console;
use super::exit::Exit;
use super::supervisor::{self, Overrun, Watch};
use super::{Failure, files, gallery, outputs};

/// The first page of a site.
const HOME: &str = "index.html";

/// The time that one property may take if the call has no `--time-limit`.
const TIME_PER_PROPERTY: Duration = Duration::from_secs(20);

/// A call in progress.
struct Writer<'a> {
    arguments: &'a ReportArguments,
    console: &'a mut Console,
    format: ReportFormat,
    exit: Exit,
    /// The number of models that share the remaining time.
    open: usize,
    verdicts: Verdicts,
}

/// The verdicts so far, by file and property. They are printed if the supervisor ends the process before the report
/// is written.
#[derive(Clone, Default)]
struct Verdicts(Arc<Mutex<BTreeMap<(String, String), Verdict>>>);

impl Verdicts {
    fn observe(&self, file: &str, event: &AskEvent) {
        let mut verdicts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let mut set = |id: &str, verdict| {
            verdicts.insert((file.to_owned(), id.to_owned()), verdict);
        };
        match event {
            AskEvent::Model { model } => {
                model.questions.iter().for_each(|open| set(&open.id, Verdict::Unknown))
            }
            AskEvent::Verdict { answer } => set(&answer.id, answer.verdict),
            _ => {}
        }
    }

    /// Prints them to standard error, since standard output may be meant for the report.
    fn print(&self, overrun: &Overrun) -> io::Result<Exit> {
        for ((file, id), verdict) in
            overrun.while_printable(&*self.0.lock().unwrap_or_else(PoisonError::into_inner))
        {
            writeln!(io::stderr(), "{file}: {:<8}  {id}", verdict.word())?;
        }
        overrun.explain(None);
        Ok(overrun.exit())
    }
}

/// Runs the command.
pub(super) fn run(arguments: &ReportArguments, console: &mut Console) -> Result<Exit, Failure> {
    files::refuse_stdin_twice(arguments.files.iter().map(PathBuf::as_path))?;
    let output = arguments.output.as_deref().filter(|path| !files::is_stdin(path));
    let format = arguments.format();
    let verdicts = Verdicts::default();
    let shared = verdicts.clone();
    supervisor::on_overrun(move |overrun| shared.print(overrun));
    let mut writer = Writer { arguments, console, format, exit: Exit::AllProved, open: 0, verdicts };
    let Some((title, examples)) = writer.read() else { return Ok(Exit::InputError) };
    writer.open = examples.len();
    let count = plural(examples.len(), "model");
    let Some(path) = output else {
        let text = writer.document(title, examples)?;
        writer.console.print(&text)?;
        return Ok(writer.exit);
    };
    let is_folder = path.is_dir() || !path.exists() && path.extension().is_none();
    // Only now are the inputs inside folders known.
    let written = if format == ReportFormat::Html && is_folder {
        let mut taken = BTreeSet::from([HOME.to_owned()]);
        let pages = examples.into_iter().map(|it| (page_name(&it.path, &mut taken), it)).collect();
        for name in &taken {
            outputs::check_option("--output", &path.join(name), format.name())?;
        }
        writer.site(title, pages, path).map(|()| path.join(HOME))
    } else {
        outputs::check_option("--output", path, format.name())?;
        writer
            .document(title, examples)
            .and_then(|text| files::replace(path, &text))
            .map(|()| path.to_owned())
    };
    match written {
        Ok(page) => writer.console.print(&format!("{}: written, {count}\n", files::name(&page)))?,
        Err(error) => {
            writer.console.diagnostic(&files::unwritable(&format!("`{}`", files::name(path)), &error), None);
            return Ok(Exit::InputError);
        }
    }
    Ok(writer.exit)
}

impl Writer<'_> {
    fn problem(&mut self, message: &str) {
        self.console.problem(message);
        self.exit = Exit::InputError;
    }

    /// The title and the models; `None`, with the reason reported, where the call names what is not there.
    fn read(&mut self) -> Option<(String, Vec<Example>)> {
        let is_parameter = |word: &&PathBuf| word.to_string_lossy().contains('=') && !word.exists();
        let (parameters, paths): (Vec<_>, Vec<_>) = self.arguments.files.iter().partition(is_parameter);
        let (mut titles, mut examples) = (Vec::new(), Vec::new());
        for path in &paths {
            let mut gallery = self.console.accept(gallery::of(Some(path)))?;
            gallery.skipped.iter().for_each(|reason| self.problem(reason));
            for example in &mut gallery.models {
                // Files of several folders may have one name.
                if paths.len() > 1 {
                    example.path = located(path, example);
                }
                if example.model.language() == Language::Labs {
                    example.model.parameters = parameters.iter().map(|word| files::name(word)).collect();
                }
            }
            titles.push(gallery.title);
            examples.append(&mut gallery.models);
        }
        if examples.is_empty() {
            self.problem("there is no model to report on: name a file, or a folder with models in it");
            return None;
        }
        if !parameters.is_empty() && examples.iter().all(|example| example.model.parameters.is_empty()) {
            self.problem(&format!(
                "`{}` is no file, and only agents (.labs) have parameters",
                files::name(parameters[0])
            ));
            return None;
        }
        Some((titles.into_iter().exactly_one().unwrap_or_else(|_| plural(examples.len(), "model")), examples))
    }

    /// Where the caller finds the file of a model.
    fn file_of(&self, example: &Example) -> String {
        match self.arguments.files.iter().filter(|path| path.exists()).exactly_one() {
            Ok(root) => located(root, example),
            Err(_) => example.path.clone(),
        }
    }

    /// The answers about a model; what is wrong with it is reported.
    fn answer(&mut self, example: Example) -> Option<Reported> {
        self.open = self.open.saturating_sub(1);
        let source = SourceFile::new(self.file_of(&example), &example.model.text);
        let (subject, diagnostics) =
            Subject::load(&example.model).map_err(|refusal| self.problem(&refusal.message)).ok()?;
        self.console.diagnostics(&diagnostics, &source);
        if subject.is_none() {
            self.exit = Exit::InputError;
        }
        let watch = Watch::new(self.console.shows_progress(false));
        let deadline = watch.share(self.open + 1).map(|share| Instant::now() + share);
        let budget = || match deadline {
            Some(_) => Budget { deadline, ..supervisor::budget() },
            None => supervisor::budget().within(TIME_PER_PROPERTY),
        };
        let reported = watch.run(&source.name, |_| {
            Reported::of(example, &budget, &|event| self.verdicts.observe(&source.name, event)).map(
                |reported| match self.format {
                    ReportFormat::Html => reported.illustrated(&budget),
                    ReportFormat::Markdown => reported,
                },
            )
        });
        reported.map_err(|refusal| self.problem(&format!("{}: {refusal}", source.name))).ok()
    }

    fn document(&mut self, title: String, examples: Vec<Example>) -> io::Result<String> {
        let models = examples.into_iter().filter_map(|example| self.answer(example)).collect_vec();
        match self.format {
            ReportFormat::Html => html::of(&Report::new(title, models)),
            ReportFormat::Markdown => Ok(page::markdown(&models)),
        }
    }

    /// Writes nothing until all pages are ready, so that a limit leaves no partial site.
    fn site(&mut self, title: String, pages: Vec<(String, Example)>, folder: &Path) -> io::Result<()> {
        let mut home = Report::new(title, Vec::new());
        let mut ready = Vec::new();
        for (name, example) in pages {
            let Some(reported) = self.answer(example) else { continue };
            home.cards.push(reported.card(name.clone()));
            let report = Report::new(reported.example.path.clone(), vec![reported]);
            let page = html::of(&Report { home: Some(HOME.to_owned()), ..report })?;
            ready.push((name, page));
        }
        ready.push((HOME.to_owned(), html::of(&home)?));
        fs::create_dir_all(folder)?;
        ready.iter().try_for_each(|(name, page)| files::write(&folder.join(name), Mode::Generated, page))
    }
}

/// The file of a model that was found at `root`.
fn located(root: &Path, example: &Example) -> String {
    files::name(&if root.is_dir() { root.join(&example.path) } else { root.into() })
}

/// A name for the page of the model at `path`: harmless in a folder and in a link, and not `taken` before.
fn page_name(path: &str, taken: &mut BTreeSet<String>) -> String {
    let words = path.split(|sign: char| !sign.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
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
    fn pages_stay_in_their_folder_and_apart() {
        let mut taken = BTreeSet::from([HOME.to_owned()]);
        let names = ["../a/B.rs", "a-b.rs", "index", "javascript:x"].map(|path| page_name(path, &mut taken));
        assert_eq!(names, ["a-b-rs.html", "a-b-rs-2.html", "index-2.html", "javascript-x.html"]);
    }
}
