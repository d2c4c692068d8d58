//! `paramcheck fmt`: models in canonical form.

use std::path::Path;

use clap::error::ErrorKind;
use similar::TextDiff;

use paramcheck::report::written::Formatted;
use paramcheck_files::Mode;
use paramcheck_model::syntax::print;
use paramcheck_process::format::format;
use paramcheck_rcheck::format::format_to_today;
use paramcheck_rcheck::parser::{Options, parse};
use paramcheck_rcheck::published::refused;
use paramcheck_rcheck::vocabulary::Syntax;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::SourceFile;
use paramcheck_text::{line, printable};

use super::args::FmtArguments;
use super::console::Console;
use super::exit::Exit;
use super::rcheck::is_rcheck;
use super::session::{Session, Style};
use super::{Failure, files, labs, process};

/// Runs the command.
pub(super) fn run(arguments: &FmtArguments, console: &mut Console) -> Result<Exit, Failure> {
    if arguments.watch && !arguments.check && !arguments.diff {
        let message = "--watch: give --check or --diff with it, or write the file where you edit it";
        return Err(Failure::misuse(ErrorKind::MissingRequiredArgument, message));
    }
    let style = Style { command: "fmt", is_json: arguments.json, is_quiet: false };
    let given =
        if arguments.to.is_some() { Some("--to") } else { arguments.as_rcheck.then_some("--as-rcheck") };
    if let (Some(option), Some(other)) = (given, arguments.files.iter().find(|path| !is_rcheck(path))) {
        let message = format!("{option}: `{}` is not in R-CHECK (.rcp)", files::name(other));
        return Err(Failure::misuse(ErrorKind::ArgumentConflict, message));
    }
    let mut session = Session::new(style, console);
    for path in &arguments.files {
        session.begin(files::name(path));
        let read = files::read_marked(path, files::MODEL_BYTES);
        let read = read.and_then(|(source, has_mark)| Ok((process::no_document(source)?, has_mark)));
        let Some((source, has_mark)) = session.accept(read) else { continue };
        let Some(text) = canonical(arguments, path, &source, session.console) else {
            session.raise(Exit::InputError);
            continue;
        };
        // A canonical text has no mark. What is compared is the whole file: else a difference would not fit it.
        let source = match has_mark {
            true => SourceFile { text: format!("{}{}", files::MARK, source.text), ..source },
            false => source,
        };
        file(arguments, path, &source, text, &mut session)?;
    }
    session.finish()
}

/// Prints, writes or compares the canonical form of one file.
fn file(
    arguments: &FmtArguments,
    path: &Path,
    source: &SourceFile,
    text: String,
    session: &mut Session<'_, (), Formatted>,
) -> Result<(), Failure> {
    let is_canonical = text == source.text;
    let print = |text: &str, session: &mut Session<'_, (), Formatted>| match arguments.json {
        true => Ok(()),
        false => session.console.print_source(text),
    };
    let mut output = None;
    if arguments.check {
        if !is_canonical {
            session.lines(&format!("{}: not in canonical form\n", source.name))?;
            session.raise(Exit::Violated);
        }
    } else if arguments.diff {
        if !is_canonical {
            print(&diff(source, &text), session)?;
            session.raise(Exit::Violated);
        }
    } else if !arguments.write || files::is_stdin(path) {
        print(&text, session)?;
    } else if !is_canonical {
        match files::write(path, Mode::RewriteInput, &text) {
            Ok(()) => output = Some(source.name.clone()),
            Err(error) => {
                let what = format!("`{}`", source.name);
                session.diagnostic(&files::unwritable(&what, &error), None);
            }
        }
    }
    let verdict = if is_canonical { "canonical" } else { "not-canonical" };
    session.add(Formatted { verdict, output, text });
    Ok(())
}

/// The changes, as `diff -u` prints them. Line endings are kept and other control characters are escaped.
fn diff(source: &SourceFile, canonical: &str) -> String {
    let new = format!("{} (canonical)", source.name);
    let diff = TextDiff::from_lines(source.text.as_str(), canonical);
    let diff = diff.unified_diff().header(&source.name, &new).to_string();
    let escaped = |line: &str| {
        let (content, ending) = line.split_at(line.trim_end_matches(line::BREAKS).len());
        printable::filter(content, false).into_owned() + ending
    };
    line::split_inclusive(&diff).map(escaped).collect()
}

/// The canonical text, or `None` with diagnostics printed: a text that can't be read completely would
/// lose the rest. Names need not mean anything for this.
/// Files that end in `.labs` and `.rcp` are systems of agents; without `--language`, those that end in `.ccs` or `.chor`
/// are processes, all others rewriting systems.
fn canonical(
    arguments: &FmtArguments,
    path: &Path,
    source: &SourceFile,
    console: &mut Console,
) -> Option<String> {
    let language = arguments.language.or_else(|| process::language_of(path));
    let formatted = match language {
        _ if labs::is_labs(path) => paramcheck_labs::format::format(&source.text),
        _ if is_rcheck(path) => reconfigurable(arguments, source, console),
        Some(language) => format(&source.text, language),
        None => print::format(&source.text),
    };
    let diagnostics = match formatted {
        Ok(text) => return Some(text),
        Err(diagnostics) => diagnostics,
    };
    console.diagnostics(&diagnostics, source);
    // The name of a rewriting system shows that it is one.
    if language.is_none() && !process::is_rewriting_system(path) && !labs::is_labs(path) && !is_rcheck(path) {
        console.note(&format!(
            "note: `{}` was read as a rewriting system; of a process or choreography, name the language: \
             `--language ccs` or `--language chor`",
            source.name
        ));
    }
    None
}

/// The canonical form of a system of reconfigurable agents, perhaps in the other syntax. Where it is in today's,
/// what the published tool would refuse is warned of; not with `--check`, which asks about the form alone.
fn reconfigurable(
    arguments: &FmtArguments,
    source: &SourceFile,
    console: &mut Console,
) -> Result<String, Vec<Diagnostic>> {
    let options = Options { as_rcheck: arguments.as_rcheck };
    let text = match arguments.to {
        Some(_) => format_to_today(&source.text, options)?,
        None => paramcheck_rcheck::format::format(&source.text, options)?,
    };
    let tree = parse(&source.text, options).file;
    if !arguments.check && (arguments.to.is_some() || tree.syntax == Syntax::Today) {
        console.diagnostics(&refused(&tree), source);
    }
    Ok(text)
}
