//! `paramcheck fmt`: formats rewriting systems.

use std::collections::BTreeMap;
use std::path::PathBuf;

use clap::{Args, ValueHint};
use paramcheck_files::Mode;
use paramcheck_text::source::SourceFile;
use paramcheck_text::{line, printable};
use similar::TextDiff;

use crate::cli::command::{Command, Run};
use crate::cli::error::Error;
use crate::cli::exit::Exit;
use crate::cli::files;
use crate::cli::model::Input;
use crate::cli::options::{LanguageName, LanguageOptions, SettingOptions};
use crate::cli::session::Session;

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("fmt", "Format rewriting systems").without_verdict();

#[derive(Args)]
struct Arguments {
    /// The models to format; `-` is standard input
    #[arg(value_name = "FILE", required = true, value_hint = ValueHint::FilePath)]
    files: Vec<PathBuf>,
    /// Overwrite the files instead of printing the result
    #[arg(long)]
    write: bool,
    /// List the files that are not formatted, and exit with 1 if there are any
    #[arg(long, conflicts_with = "write")]
    check: bool,
    /// Like --check, but print a unified diff
    #[arg(long, conflicts_with_all = ["check", "write"])]
    diff: bool,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        let settings = SettingOptions {
            language: LanguageName { name: None },
            options: LanguageOptions(BTreeMap::new()),
            schedule: None,
            fairness: None,
        };
        let inputs = settings.inputs(&self.files, session.languages)?;
        session.each_input(&inputs, &mut |session, input| self.format(session, input))
    }
}

impl Arguments {
    fn format(&self, session: &mut Session, input: &Input) -> Result<(), Error> {
        let Input { path, language, settings, .. } = input;
        paramcheck_driver::validate_settings(session.languages, language.info(), settings)?;
        let (source, has_bom) = files::read_with_bom(path, files::MODEL_BYTES)?;
        let formatted = language.format(&source).map_err(|diagnostics| {
            diagnostics.iter().for_each(|diagnostic| session.diagnostic(diagnostic, Some(&source)));
            Error::Reported
        })?;
        // Formatting removes the byte order mark, so restore it here: the diff must apply to the original
        // file.
        let SourceFile { name, mut text } = source;
        if has_bom {
            text.insert(0, files::BOM);
        }
        if !self.check && !self.diff && (!self.write || files::is_stdin(path)) {
            return Ok(session.console.print_source(&formatted)?);
        }
        if formatted == text {
            return Ok(());
        }
        if self.write {
            return Ok(files::save(path, Mode::RewriteInput, "", &formatted)?);
        }
        // This precedes the output, so a closed pipe cannot hide a difference.
        session.raise(Exit::Violated);
        match self.diff {
            true => Ok(session.console.print_source(&diff(&name, &text, &formatted))?),
            false => session.print(&format!("{name}: not in canonical form\n")),
        }
    }
}

/// Returns a unified diff, as `diff -u` prints it. Line endings are kept, and other control characters are
/// escaped.
fn diff(name: &str, old: &str, new: &str) -> String {
    let diff = TextDiff::from_lines(old, new);
    let diff = diff.unified_diff().header(name, &format!("{name} (canonical)")).to_string();
    let escaped = |line: &str| {
        let (content, ending) = line.split_at(line.trim_end_matches(line::BREAKS).len());
        printable::filter(content, printable::Color::Off).into_owned() + ending
    };
    line::split_inclusive(&diff).map(escaped).collect()
}
