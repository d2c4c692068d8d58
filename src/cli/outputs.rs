//! Output files. A command validates their paths before it starts its work.
//!
//! An output must not be an input, and its extension must not contradict its format. The crate *files*
//! repeats the first check on every write, so even a command that omits the validation cannot overwrite a
//! file that it has read.

use std::io::{self, IsTerminal};
use std::path::Path;

use paramcheck_files::Mode;

use super::error::Error;
use super::session::Session;
use super::{console, files};
use crate::languages::Languages;

/// Well-known extensions, in addition to those of the languages and their output formats.
const KNOWN: [&str; 39] = [
    "avif", "bcg", "bmp", "css", "csv", "doc", "docx", "dot", "eps", "gif", "gv", "gz", "htm", "html", "ico",
    "jpeg", "jpg", "js", "json", "markdown", "md", "odt", "pdf", "png", "pptx", "ps", "py", "svg", "svgz",
    "tex", "tif", "tiff", "tla", "toml", "webp", "xml", "yaml", "yml", "zip",
];

/// The start of a binary AIGER file, which may be valid UTF-8 by chance.
const AIGER_MAGIC: &[u8] = b"aig ";

/// The format of an output file.
#[derive(Clone, Copy)]
pub(super) struct Format {
    /// The name, as in `--as`.
    pub name: &'static str,
    /// The extensions, the usual one first; empty for plain text.
    pub extensions: &'static [&'static str],
}

impl Format {
    /// The format of traces and certificates.
    pub(super) const JSON: Format = Format { name: "json", extensions: &["json"] };

    /// Whether `path` has an extension of this format.
    pub(super) fn matches(self, path: &Path) -> bool {
        extension(path).is_some_and(|extension| self.extensions.contains(&&*extension))
    }

    /// Checks that output in this format may be written to `path`.
    ///
    /// # Errors
    /// A message with a hint, if `path` is an input or has the extension of another format.
    pub(super) fn check(self, path: &Path, languages: Languages) -> Result<(), String> {
        let name = files::name(path);
        if let Err(error) = paramcheck_files::check_output(path) {
            let input = files::name(&error.input);
            let alias = if input == name { String::new() } else { format!(" (the same file as `{input}`)") };
            return Err(format!("`{name}` is an input of this command{alias}; choose another file"));
        }
        let Some(extension) = extension(path) else { return Ok(()) };
        if path.is_dir() {
            return Ok(());
        }
        let mut known = languages.iter().map(|language| language.info()).flat_map(|info| {
            info.extensions.iter().chain(info.formats.iter().flat_map(|format| format.extensions))
        });
        let is_known =
            KNOWN.contains(&&*extension) || known.any(|&known| known == extension && known != "txt");
        if !is_known || self.matches(path) {
            return Ok(());
        }
        let format = self.name;
        let usual = self.extensions.first().unwrap_or(&"txt");
        let hint = match (format, &*extension) {
            ("html", "pdf") => ", and print the file from a browser to get a PDF",
            ("svg", "dot" | "gv") => ", or add `--as dot`",
            _ => "",
        };
        Err(format!(
            "`{name}` has the extension .{extension}, but the format is {format}; use .{usual}{hint}"
        ))
    }

    /// Like [`Format::check`], for the value of `option` if it is given.
    pub(super) fn check_option(
        self,
        option: &str,
        path: Option<&Path>,
        languages: Languages,
    ) -> Result<(), Error> {
        let Some(path) = path.filter(|path| !files::is_stdin(path)) else { return Ok(()) };
        self.check(path, languages).map_err(|reason| Error::usage(format!("{option}: {reason}")))
    }
}

/// Registers `input` as an input file, so that [`Format::check`] rejects it as an output.
pub(super) fn protect(input: &Path) {
    match files::is_stdin(input) {
        true => paramcheck_files::protect_stdin(),
        false => paramcheck_files::protect(input),
    }
}

/// Writes `text` to the file `output`, or to standard output if `output` is `None` or `-`.
pub(super) fn deliver(session: &Session, output: Option<&Path>, text: &str) -> Result<(), Error> {
    match output.filter(|path| !files::is_stdin(path)) {
        Some(path) => Ok(files::save(path, Mode::Replace, "", text)?),
        None => session.print(text),
    }
}

/// Like [`deliver`], for contents that may be binary. These are never written to a terminal.
pub(super) fn deliver_bytes(session: &Session, output: Option<&Path>, bytes: &[u8]) -> Result<(), Error> {
    let file = output.filter(|path| !files::is_stdin(path));
    match (str::from_utf8(bytes), file) {
        (_, Some(path)) => Ok(files::save(path, Mode::Replace, "", bytes)?),
        (Ok(text), None) if !bytes.starts_with(AIGER_MAGIC) => session.print(text),
        _ if io::stdout().is_terminal() => Err(Error::usage("the format is binary; give --output FILE")),
        _ => Ok(console::print_unchanged(bytes)?),
    }
}

fn extension(path: &Path) -> Option<String> {
    Some(path.extension()?.to_str()?.to_ascii_lowercase())
}
