//! Checks of output paths that run before a command starts its work.
//!
//! An output must not be an input, and its extension must not contradict its format. The crate *files* repeats
//! the first check at every write, so a command that is missing here still cannot replace a file it has read.

use std::path::{Path, PathBuf};

use clap::error::ErrorKind;

use super::args::{Arguments, Command};
use super::{Failure, files, folders};

/// The extensions of each format, the usual one first. Formats are named as in `--as`; those without an entry
/// have no extension of their own.
const EXTENSIONS: [(&str, &[&str]); 15] = [
    ("c", &["c", "h"]),
    ("chc", &["smt2", "smt"]),
    ("dot", &["dot", "gv"]),
    ("html", &["html", "htm"]),
    ("json", &["json"]),
    ("lnt", &["lnt"]),
    ("lts", &["aut"]),
    ("lts-dot", &["dot", "gv"]),
    ("markdown", &["md", "markdown"]),
    ("mcl", &["mcl"]),
    ("mona", &["mona"]),
    ("pnml", &["pnml", "xml"]),
    ("promela", &["pml", "prom", "promela"]),
    ("smv", &["smv"]),
    ("svg", &["svg", "xml"]),
];

/// Well-known extensions of formats that no command writes.
const FOREIGN: [&str; 30] = [
    "avif", "bcg", "bmp", "css", "csv", "doc", "docx", "eps", "gif", "gz", "ico", "jpeg", "jpg", "js", "odt",
    "pdf", "png", "pptx", "ps", "py", "svgz", "tex", "tif", "tiff", "tla", "toml", "webp", "yaml", "yml",
    "zip",
];

/// Records the inputs that the command line names, and checks its outputs.
///
/// # Errors
/// The first output that [`check`] rejects.
pub(super) fn check_all(arguments: &Arguments) -> Result<(), Failure> {
    let (inputs, outputs): (Vec<&PathBuf>, _) = match &arguments.command {
        None => {
            let check = &arguments.check;
            let outputs = vec![
                ("--certificate", &check.certificate, "json"),
                ("--trace", &check.trace, "json"),
                ("--candidate", &check.candidate, "json"),
            ];
            (check.files.iter().collect(), outputs)
        }
        Some(Command::Draw(draw)) => (
            [&draw.file].into_iter().chain(&draw.instance.trace).chain(&draw.instance.candidate).collect(),
            vec![("--output", &draw.output, draw.format.name())],
        ),
        Some(Command::Emit(emit)) => (vec![&emit.file], vec![("--output", &emit.output, emit.format.name())]),
        Some(Command::Emulate(emulate)) => {
            (vec![&emulate.file], vec![("--output", &emulate.output, emulate.format.name())])
        }
        Some(Command::Verify(verify)) => (
            [&verify.file].into_iter().chain(&verify.cluster.hosts).collect(),
            vec![("--trace", &verify.trace, "json")],
        ),
        Some(Command::Report(report)) => {
            (report.files.iter().collect(), vec![("--output", &report.output, report.format().name())])
        }
        Some(_) => return Ok(()),
    };
    for input in inputs {
        match files::is_stdin(input) {
            true => paramcheck_files::protect_stdin(),
            false => paramcheck_files::protect(input),
        }
    }
    for (option, path, format) in outputs {
        if let Some(path) = path.as_deref().filter(|path| !files::is_stdin(path)) {
            check_option(option, path, format)?;
        }
    }
    Ok(())
}

/// Like [`check`], but returns a usage error that names `option`.
pub(super) fn check_option(option: &str, path: &Path, format: &str) -> Result<(), Failure> {
    check(path, format)
        .map_err(|reason| Failure::misuse(ErrorKind::ValueValidation, format!("{option}: {reason}")))
}

/// Checks that output in `format` may be written to `path`.
///
/// # Errors
/// A message with a hint, if `path` is an input or has the extension of another format.
pub(super) fn check(path: &Path, format: &str) -> Result<(), String> {
    let name = files::name(path);
    if let Err(error) = paramcheck_files::check_output(path) {
        let input = files::name(&error.input);
        let alias = if input == name { String::new() } else { format!(" (the same file as `{input}`)") };
        return Err(format!("`{name}` is an input of this command{alias}; choose another file"));
    }
    let Some(extension) = extension(path).filter(|_| !path.is_dir()) else { return Ok(()) };
    let is_known = folders::is_model(&path.with_extension(&extension))
        || FOREIGN.contains(&&*extension)
        || EXTENSIONS.iter().any(|(_, extensions)| extensions.contains(&&*extension));
    if !is_known || has_extension_of(path, format) {
        return Ok(());
    }
    let usual = extensions(format).first().unwrap_or(&"txt");
    let hint = match (format, &*extension) {
        ("html", "pdf") => ", and print the file from a browser to get a PDF",
        ("svg", "dot" | "gv") => ", or add `--as dot`",
        _ => "",
    };
    Err(format!("`{name}` has the extension .{extension}, but the format is {format}; use .{usual}{hint}"))
}

/// Returns whether the extension of `path` is one of those of `format`.
pub(super) fn has_extension_of(path: &Path, format: &str) -> bool {
    extension(path).is_some_and(|extension| extensions(format).contains(&&*extension))
}

fn extensions(format: &str) -> &'static [&'static str] {
    EXTENSIONS.iter().find(|(name, _)| *name == format).map_or(&[], |(_, extensions)| extensions)
}

fn extension(path: &Path) -> Option<String> {
    Some(path.extension()?.to_str()?.to_ascii_lowercase())
}
