//! The text of a model. A file that has only definitions gets a `system`, so that properties can be appended to it.

use paramcheck_interface::Failure;
use paramcheck_text::diagnostic::Diagnostic;

use crate::syntax::ast::{Definition, Item};
use crate::syntax::codes::meaning::{NO_SYSTEM, UNUSED_CONSTANT};
use crate::syntax::lower::Lowered;
use crate::syntax::parser::parse;
use crate::syntax::workbench::Candidate;
use crate::syntax::{Language, load, workbench};

/// The maximum number of definitions that are tried as the system.
const MAX_CANDIDATES: usize = 16;

/// A text that has a system.
pub(super) struct Text {
    pub(super) complete: String,
    pub(super) language: Language,
    pub(super) main: Main,
}

/// The origin of the system.
pub(super) enum Main {
    Declared,
    /// The Workbench's notation has no `system`, so the definition with this name replaces it.
    Chosen {
        name: String,
        /// The warning for results about the system, if another definition could be meant.
        doubt: Option<Diagnostic>,
    },
    /// Only properties that name their processes can be checked. Anything else gets this error.
    Missing(Diagnostic),
}

impl Text {
    /// Lowers `written`, which is in `language`.
    pub(super) fn load(written: &str, language: Language) -> (Text, Lowered) {
        let lowered = load(written, language);
        let as_written = Text { complete: written.to_owned(), language, main: Main::Declared };
        let errors: Vec<_> = lowered.diagnostics.iter().filter(|diagnostic| diagnostic.is_error()).collect();
        let missing = match <[_; 1]>::try_from(errors) {
            Ok([error]) if error.code == &NO_SYSTEM && language != Language::Chor => error,
            _ => return (as_written, lowered),
        };
        let model = parse(written, language).model;
        if model.items.iter().any(|item| matches!(item, Item::Check(_))) {
            return (as_written, lowered);
        }
        let missing = missing.clone();
        let mut first_failure = None;
        let candidates = workbench::candidates(&model);
        for &Candidate { definition, .. } in candidates.iter().take(MAX_CANDIDATES) {
            // The first `;` ends a command that lacks its own.
            let separator = if language == Language::Workbench { ";" } else { "" };
            let complete = format!("{written}\n{separator}system {};", definition.name.text);
            let mut completed = load(&complete, language);
            completed.diagnostics.retain(|diagnostic| diagnostic.code != &UNUSED_CONSTANT);
            for label in completed.diagnostics.iter_mut().flat_map(|diagnostic| &mut diagnostic.labels) {
                label.span.end = label.span.end.min(written.len());
                label.span.start = label.span.start.min(label.span.end);
            }
            let Some(system) = &mut completed.system else {
                first_failure.get_or_insert(completed);
                continue;
            };
            system.checks.iter_mut().for_each(|deadlock| deadlock.span = definition.name.span);
            let main = if language == Language::Workbench {
                Main::Chosen { name: definition.name.text.clone(), doubt: doubt(definition, &candidates) }
            } else {
                Main::Missing(missing)
            };
            return (Text { complete, language, main }, completed);
        }
        (as_written, first_failure.unwrap_or(lowered))
    }

    /// Fails if the file should have declared a system.
    pub(super) fn require_system(&self) -> Result<(), Failure> {
        match &self.main {
            Main::Declared | Main::Chosen { .. } => Ok(()),
            Main::Missing(error) => Err(error.clone().into()),
        }
    }
}

/// Warns that only `chosen` is checked, unless it is the one definition that no other uses.
fn doubt(chosen: &Definition, candidates: &[Candidate<'_>]) -> Option<Diagnostic> {
    let name = &chosen.name.text;
    let other = candidates.iter().find(|other| other.definition.name.text != *name)?;
    if other.is_used && !candidates[0].is_used {
        return None;
    }
    let message = format!("the file has no `system`, so only `{name}` is checked");
    let help =
        format!("to check another process, add a line such as `system {};`", other.definition.name.text);
    Some(Diagnostic::new(&UNUSED_CONSTANT, message, chosen.name.span, "").help(help))
}
