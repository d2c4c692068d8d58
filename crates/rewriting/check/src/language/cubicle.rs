//! Cubicle files, which are translated to protocols when they are loaded.

use std::sync::Arc;

use paramcheck_interface::{Bug, Choice, Failure, Inclusion, Info, Language, Loaded, Settings};
use paramcheck_rewriting_cubicle::{EXTENSION, import};
use paramcheck_rewriting_variables::codes::{NEVER_ASSIGNED, NEVER_READ};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::UNSUPPORTED;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::{SourceFile, Span};

use super::{Dialect, load_syntax};

/// The input language of Cubicle.
pub struct Cubicle;

static INFO: Info = Info {
    name: "cubicle",
    title: "Cubicle",
    extensions: &[EXTENSION],
    has_parameters: false,
    templates: &[paramcheck_dispatch::template!(
        "cubicle",
        "cubicle.cub",
        "A lock, in the language of Cubicle"
    )],
    examples: &[Choice { name: "german.cub", help: "Check a Cubicle file" }],
    ..super::INFO
};

impl Language for Cubicle {
    fn info(&self) -> &'static Info {
        &INFO
    }

    fn load(&self, source: Arc<SourceFile>, settings: &Settings, _budget: &Budget) -> Loaded {
        let imported = match import(&source.text) {
            Ok(imported) => imported,
            Err(diagnostics) => return Loaded { diagnostics, ..Loaded::default() },
        };
        let dialect = Dialect {
            language: INFO.name,
            deadlock: Inclusion::OnRequest,
            fault: Inclusion::IfViolated,
            is_imported: true,
        };
        let mut loaded = load_syntax(source, &imported.model, settings, dialect);
        // Constant arrays and unused history variables are common in Cubicle files.
        loaded.diagnostics.retain(|diagnostic| ![&NEVER_READ, &NEVER_ASSIGNED].contains(&diagnostic.code));
        loaded
    }

    fn format(&self, _source: &SourceFile, _settings: &Settings) -> Result<String, Vec<Diagnostic>> {
        let error = Diagnostic::new(&UNSUPPORTED, "Cubicle files cannot be formatted", Span::default(), "");
        Err(vec![error.help("`emit FILE --as rws` prints the file as a formatted rewriting system")])
    }
}

/// Prints a Cubicle file that has been loaded before as a rewriting system.
pub(super) fn translation(source: &SourceFile) -> Result<String, Failure> {
    let imported =
        import(&source.text).map_err(|_| Bug::new("a Cubicle file was accepted, and then rejected"))?;
    Ok(imported.print())
}
