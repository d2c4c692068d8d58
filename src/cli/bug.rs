//! Bug reports. When an internal check fails, everything needed to reproduce the failure is written to a
//! file.

use std::env::consts::{ARCH, OS};

use itertools::Itertools;
use paramcheck_files::Mode;
use paramcheck_interface::Bug;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::BUG;
use paramcheck_text::source::SourceFile;

use super::files;
use crate::shell::quoted;

/// Writes a bug report and returns a diagnostic that names its file. `number` distinguishes the reports of
/// one invocation.
pub(super) fn report(bug: &Bug, source: Option<&SourceFile>, number: usize) -> Diagnostic {
    let Bug { message, transcript } = bug;
    let mona = if cfg!(feature = "mona") { "with" } else { "without" };
    let command_line = std::env::args_os().skip(1).map(|word| quoted(&word.to_string_lossy())).join(" ");
    let model = source.map(|source| format!("model `{}`, as read:\n\n{}", source.name, source.text));
    let text = format!(
        "paramcheck {} {mona} MONA on {OS} ({ARCH})\nbug: {message}\n\
         command: paramcheck {command_line}\n{transcript}\n{}",
        env!("PARAMCHECK_BUILD"),
        model.unwrap_or_default()
    );
    let path = std::env::temp_dir().join(format!("paramcheck-bug-{}-{number}.txt", std::process::id()));
    let file = files::name(&path);
    let help = match files::write(&path, Mode::Private, &text) {
        Ok(()) => format!("please report it and attach the file {file}"),
        Err(error) => {
            format!(
                "please report it with the model and the command line (cannot write {file}: {})",
                files::reason(&error)
            )
        }
    };
    files::plain(&BUG, format!("bug in paramcheck: {message}")).help(help)
}
