//! Standard output and standard error.
//!
//! Results go to standard output, and write errors there are returned to the caller. Diagnostics and progress
//! go to standard error. Write errors there are ignored, because there is nowhere left to report them.
//!
//! No control character reaches either stream, except line feeds, tabs and the program's own color codes.
//! Messages and notes are always single lines, even if they quote text with line breaks.

use std::io::{self, IsTerminal, Write};

use anstream::AutoStream;
use clap::ColorChoice;
use paramcheck_driver::text::DEFAULT_WIDTH;
use paramcheck_text::diagnostic::{Diagnostic, Severity, render};
use paramcheck_text::printable::Color;
use paramcheck_text::source::SourceFile;
use paramcheck_text::{line, printable};

use super::supervisor::progress;
use crate::diagnostic::severity_name;

/// The minimum width at which results are wrapped, in columns. It leaves room for text after the indentation.
const MIN_WIDTH: usize = 40;

/// Standard output and standard error, each with its color setting.
#[derive(Clone, Copy)]
pub(super) struct Console {
    output_color: Color,
    error_color: Color,
}

impl Console {
    /// Creates the console of this process.
    pub(super) fn new(color: ColorChoice) -> Self {
        let color_of = |automatic| {
            let is_on = color == ColorChoice::Always
                || color == ColorChoice::Auto && automatic != anstream::ColorChoice::Never;
            if is_on { Color::On } else { Color::Off }
        };
        Console {
            output_color: color_of(AutoStream::choice(&io::stdout())),
            error_color: color_of(AutoStream::choice(&io::stderr())),
        }
    }

    /// Whether standard output is colored.
    pub(super) fn has_color(&self) -> bool {
        self.output_color == Color::On
    }

    /// Returns the width at which results are wrapped: the terminal's current width, or [`DEFAULT_WIDTH`] if
    /// standard output is not a terminal or reports no width.
    pub(super) fn width(&self) -> usize {
        terminal_size::terminal_size_of(io::stdout())
            .map_or(DEFAULT_WIDTH, |(width, _)| usize::from(width.0).max(MIN_WIDTH))
    }

    /// Prints `text` to standard output with control characters escaped, and flushes.
    pub(super) fn print(&self, text: &str) -> io::Result<()> {
        print_unchanged(printable::filter(text, self.output_color).as_bytes())
    }

    /// Prints the contents of a file: unchanged to a pipe or a file, and like [`Console::print`] to a terminal.
    pub(super) fn print_source(&self, text: &str) -> io::Result<()> {
        match io::stdout().is_terminal() {
            true => print_unchanged(printable::filter(&line::with_ending(text, "\n"), Color::Off).as_bytes()),
            false => print_unchanged(text),
        }
    }

    /// Prints a diagnostic to standard error. `source` is the text that its labels refer to.
    pub(super) fn diagnostic(
        &self,
        diagnostic: &Diagnostic,
        severity: Severity,
        source: Option<&SourceFile>,
    ) {
        if let Some(source) = source
            && !diagnostic.labels.is_empty()
        {
            return self.line(&render::render_as(source, diagnostic, severity, self.error_color));
        }
        self.titled(&format!("{}[{}]", severity_name(severity), diagnostic.code.id), &diagnostic.message);
        if let Some(help) = &diagnostic.help {
            self.note(&format!("  = help: {help}"));
        }
    }

    /// Prints `error: message` to standard error.
    pub(super) fn problem(&self, message: &str) {
        self.titled("error", message);
    }

    /// Prints a line to standard error.
    pub(super) fn note(&self, line: &str) {
        self.line(&printable::escape(line));
    }

    fn titled(&self, title: &str, message: &str) {
        let message = printable::escape(message);
        match self.error_color {
            Color::On => self.line(&format!("\x1b[1;91m{title}\x1b[0m\x1b[1m: {message}\x1b[0m")),
            Color::Off => self.line(&format!("{title}: {message}")),
        }
    }

    fn line(&self, line: &str) {
        let line = format!("{}\n", printable::filter(line, self.error_color));
        let _ = progress::erase().write_all(line.as_bytes());
    }
}

pub(super) fn print_unchanged(contents: impl AsRef<[u8]>) -> io::Result<()> {
    let mut output = io::stdout().lock();
    let _no_progress_meanwhile = progress::erase();
    output.write_all(contents.as_ref())?;
    output.flush()
}
