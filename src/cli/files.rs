//! Reads and writes text files through the crate *files*, and turns I/O errors into diagnostics.

use std::fs;
use std::io::{self, Read};
use std::path::Path;

use paramcheck_files::{IsInput, Mode};
use paramcheck_text::diagnostic::codes::input as codes;
use paramcheck_text::diagnostic::{Code, Diagnostic, Label};
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::printable;
use paramcheck_text::source::{SourceFile, Span};

use super::command::nearest_command;
use super::error::{Error, Rejected};
use super::wildcards;

#[cfg(test)]
mod tests;

/// The size limit for models, in bytes. It also stops an endless read from a device.
pub(super) const MODEL_BYTES: u64 = 16 << 20;
/// The size limit for certificates, in bytes.
pub(super) const CERTIFICATE_BYTES: u64 = 1 << 30;
/// The size limit for traces, in bytes.
pub(super) const TRACE_BYTES: u64 = 1 << 28;

/// The byte order mark.
pub(super) const BOM: char = '\u{feff}';

/// Creates a diagnostic without a source position.
pub(super) fn plain(code: Code, message: String) -> Diagnostic {
    Diagnostic { code, message, labels: Vec::new(), help: None }
}

/// Whether `path` denotes standard input.
pub(super) fn is_stdin(path: &Path) -> bool {
    path.as_os_str() == "-"
}

/// Whether `path` is standard input, a pipe or a device, which cannot be read twice.
pub(super) fn is_stream(path: &Path) -> bool {
    is_stdin(path) || path.exists() && !path.is_file() && !path.is_dir()
}

/// Returns the name of `path` for use in messages.
pub(super) fn name(path: &Path) -> String {
    if is_stdin(path) { "<stdin>".to_owned() } else { printable::escape(&path.display().to_string()) }
}

/// Reads a text of at most `limit` bytes; `-` is standard input.
pub(super) fn read(path: &Path, limit: u64) -> Result<SourceFile, Box<Rejected>> {
    read_with_bom(path, limit).map(|(source, _)| source)
}

/// Like [`read`], but also returns whether a byte order mark was removed from the text.
pub(super) fn read_with_bom(path: &Path, limit: u64) -> Result<(SourceFile, bool), Box<Rejected>> {
    text(path, limit, bytes(path, limit))
}

/// Like [`read`], but reads only regular files and does not follow symbolic links out of `folder`.
pub(super) fn read_within(folder: &Path, path: &Path, limit: u64) -> Result<SourceFile, Box<Rejected>> {
    let bytes = paramcheck_files::open_within(folder, path).and_then(|file| take(file, limit));
    text(path, limit, bytes).map(|(source, _)| source)
}

/// Decodes the result of reading `path`.
fn text(path: &Path, limit: u64, bytes: io::Result<Vec<u8>>) -> Result<(SourceFile, bool), Box<Rejected>> {
    let name = name(path);
    match bytes {
        Err(error) => Err(Box::new(Rejected { diagnostic: unreadable(path, &name, &error), source: None })),
        Ok(bytes) if bytes.len() as u64 > limit => Err(too_large(&name, limit)),
        Ok(bytes) => decode(name, bytes),
    }
}

/// The error for a file of more than `limit` bytes.
fn too_large(name: &str, limit: u64) -> Box<Rejected> {
    let message = format!("`{name}` is larger than {} MiB", limit >> 20);
    let diagnostic = plain(&codes::TOO_LARGE, message).help("is this the right file?");
    Box::new(Rejected { diagnostic, source: None })
}

fn open(path: &Path) -> io::Result<Box<dyn Read>> {
    if is_stdin(path) {
        paramcheck_files::protect_stdin();
        return Ok(Box::new(io::stdin().lock()));
    }
    Ok(Box::new(paramcheck_files::open(path)?))
}

/// Reads at most `limit + 1` bytes.
fn bytes(path: &Path, limit: u64) -> io::Result<Vec<u8>> {
    take(open(path)?, limit)
}

fn take(reader: impl Read, limit: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    reader.take(limit + 1).read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Rejects a command line that names standard input more than once.
pub(super) fn reject_stdin_twice<'a>(paths: impl IntoIterator<Item = &'a Path>) -> Result<(), Error> {
    if paths.into_iter().filter(|path| is_stdin(path)).count() <= 1 {
        return Ok(());
    }
    Err(Error::usage("standard input (`-`) can be read only once"))
}

fn unreadable(path: &Path, name: &str, error: &io::Error) -> Diagnostic {
    let help = match error.kind() {
        io::ErrorKind::NotFound => missing(path, name),
        io::ErrorKind::InvalidFilename if wildcards::is_pattern(name) => {
            "no file matches this pattern".to_owned()
        }
        // Windows reports a folder as a lack of permission.
        _ if path.is_dir() => "this is a folder; name the files in it".to_owned(),
        io::ErrorKind::NotADirectory => "every path component before a `/` must be a folder".to_owned(),
        io::ErrorKind::PermissionDenied => {
            "change the file's permissions, or use a copy that you can read".to_owned()
        }
        _ => "try a copy in another folder".to_owned(),
    };
    plain(&codes::UNREADABLE, format!("cannot read `{name}`: {}", reason(error))).help(help)
}

/// Returns the hint for a missing file, which suggests a command or a file with a similar name.
fn missing(path: &Path, name: &str) -> String {
    let command = if path.extension().is_none() { path.to_str().and_then(nearest_command) } else { None };
    match command {
        Some(command) if name == command => {
            return format!("a command comes first: `paramcheck {command} …`");
        }
        Some(command) => return format!("did you mean the command `paramcheck {command}`?"),
        None => {}
    }
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    if !folder.is_dir() {
        return format!("there is no folder `{}` either", self::name(folder));
    }
    match similar_file(path, folder) {
        Some(near) => suggestion(self::name(&path.with_file_name(near))),
        None => "check the name; it is relative to the current folder".to_owned(),
    }
}

/// Returns the file in `folder` that has the same extension as `path` and the most similar name, if one is
/// close.
fn similar_file(path: &Path, folder: &Path) -> Option<String> {
    /// The maximum number of files that are compared.
    const MAX_ATTEMPTS: usize = 10_000;
    let mut names: Vec<String> = fs::read_dir(folder)
        .ok()?
        .take(MAX_ATTEMPTS)
        .filter_map(Result::ok)
        .filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_file()))
        .filter_map(|entry| entry.file_name().into_string().ok())
        .filter(|name| Path::new(name).extension() == path.extension())
        .collect();
    names.sort();
    let stem = |name: &str| Path::new(name).file_stem().map(|stem| stem.to_string_lossy().into_owned());
    let stems: Vec<String> = names.iter().filter_map(|name| stem(name)).collect();
    let near = nearest(&stem(path.to_str()?)?, stems.iter().map(String::as_str))?;
    names.into_iter().find(|name| stem(name).as_deref() == Some(near))
}

/// Returns the diagnostic for a failed write. `what` precedes the file name, as in `the trace to `.
pub(super) fn unwritable(what: &str, path: &Path, error: &io::Error) -> Diagnostic {
    let help = match error.kind() {
        _ if IsInput::caused(error) => "choose another file: inputs are never overwritten",
        io::ErrorKind::NotFound | io::ErrorKind::NotADirectory => "create the folder first",
        _ if path.is_dir() => "this is a folder; name a file in it",
        _ if paramcheck_files::is_read_only(path) => "make the file writable, or work on a copy",
        io::ErrorKind::StorageFull => "free some disk space, or write to another disk",
        _ => "choose a file in a writable folder",
    };
    plain(&codes::UNWRITABLE, format!("cannot write {what}`{}`: {}", name(path), reason(error))).help(help)
}

fn decode(name: String, bytes: Vec<u8>) -> Result<(SourceFile, bool), Box<Rejected>> {
    match String::from_utf8(bytes) {
        Ok(text) => {
            let rest = text.strip_prefix(BOM).map(str::to_owned);
            let has_bom = rest.is_some();
            Ok((SourceFile { name, text: rest.unwrap_or(text) }, has_bom))
        }
        Err(error) => {
            let valid = error.utf8_error().valid_up_to();
            let bytes = error.as_bytes();
            let help = match bytes {
                [0xff, 0xfe, ..] | [0xfe, 0xff, ..] => "this looks like UTF-16: save the file as UTF-8",
                _ => "save the file as UTF-8",
            };
            let message = format!("`{name}` is not UTF-8: invalid byte at offset {valid}");
            let text = String::from_utf8_lossy(bytes).into_owned();
            // The lossy text equals the bytes up to this offset, where the invalid byte became U+FFFD.
            let span = Span::new(valid, valid + '\u{fffd}'.len_utf8());
            let diagnostic = Diagnostic {
                labels: vec![Label { span, text: "here".to_owned() }],
                ..plain(&codes::NOT_UTF8, message)
            };
            Err(Box::new(Rejected {
                diagnostic: diagnostic.help(help),
                source: Some(SourceFile { name, text }),
            }))
        }
    }
}

/// Returns the message of `error` without the operating system's error number.
pub(super) fn reason(error: &io::Error) -> String {
    let text = error.to_string();
    text.split(" (os error").next().unwrap_or_default().to_owned()
}

/// Writes a file atomically.
///
/// # Errors
/// See [`paramcheck_files::write`].
pub(super) fn write(path: &Path, mode: Mode, contents: &(impl AsRef<[u8]> + ?Sized)) -> io::Result<()> {
    paramcheck_files::write(path, mode, |file| file.write_all(contents.as_ref()))
}

/// Like [`write`], with the diagnostic of [`unwritable`].
pub(super) fn save(
    path: &Path,
    mode: Mode,
    what: &str,
    contents: &(impl AsRef<[u8]> + ?Sized),
) -> Result<(), Diagnostic> {
    write(path, mode, contents).map_err(|error| unwritable(what, path, &error))
}
