//! Files with runs of systems in R-CHECK: `verify --trace` writes one; `replay`, `step` and `draw` read it with its
//! model. Whether a run is true is for the library to say.

use std::io;
use std::path::Path;

use paramcheck::replay::rcheck::NotReplayed;
use paramcheck::report::rcheck::document::{self, RcheckTrace};
use paramcheck::report::reproducer::quoted;
use paramcheck_rcheck::model::System;
use paramcheck_rcheck::parser::Options;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::BAD_TRACE;
use paramcheck_text::source::SourceFile;

use super::check_name;
use crate::cli::files;
use crate::cli::session::{Serializable, Session};

/// A model, and the run that the call names.
pub(in crate::cli) struct Input {
    pub source: SourceFile,
    pub system: System,
    /// How the model was read: as the published tool does if the call or the run says so.
    pub options: Options,
    pub document: Option<RcheckTrace>,
}

impl Input {
    /// Reads both; nothing, with the reason reported, where one can't be read.
    pub(in crate::cli) fn read<D: Serializable, R: Serializable>(
        model: &Path,
        as_rcheck: bool,
        trace: Option<&Path>,
        check: Option<&str>,
        session: &mut Session<'_, D, R>,
    ) -> Option<Input> {
        let document = session.accept(trace.map(|path| document(path, check)).transpose())?;
        let options = Options { as_rcheck: as_rcheck || document.as_ref().is_some_and(|run| run.as_rcheck) };
        let (source, system) = super::read(model, options, session)?;
        Some(Input { source, system, options, document })
    }
}

/// The run in a file. `check` chooses one of several, and is what it has to violate.
pub(in crate::cli) fn document(path: &Path, check: Option<&str>) -> Result<RcheckTrace, files::Refused> {
    let text = files::read(path, files::TRACE_BYTES)?;
    let check = check.map(check_name);
    match document::read(&text, check.as_deref()) {
        Ok(run) if check.is_some() => Ok(RcheckTrace { check, text: None, ..run }),
        Ok(run) => Ok(run),
        Err(diagnostic) => {
            let source = (!diagnostic.labels.is_empty()).then_some(text);
            Err(Box::new((diagnostic, source)))
        }
    }
}

/// The diagnostic for a run that does not replay.
pub(in crate::cli) fn refused(source: &SourceFile, why: &NotReplayed) -> Diagnostic {
    let message = format!("on `{}` the run fails at {why}", source.name);
    files::plain(&BAD_TRACE, message).help("`paramcheck replay` shows how far it goes")
}

/// Writes a run of `model`, and returns the line that says so.
pub(in crate::cli) fn write(path: &Path, run: &RcheckTrace, model: &str) -> Result<String, files::Refused> {
    let name = files::name(path);
    let text = serde_json::to_string_pretty(run).map_err(io::Error::from);
    let written = text.and_then(|text| files::replace(path, &(text + "\n")));
    written.map_err(|error| Box::new((files::unwritable(&format!("`{name}`"), &error), None)))?;
    let (check, model, name) = (run.check.as_deref().unwrap_or_default(), quoted(model), quoted(&name));
    Ok(format!("the run of {check} is written: `paramcheck step {model} --trace {name}` goes along it\n"))
}
