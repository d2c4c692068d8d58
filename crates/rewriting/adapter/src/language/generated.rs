//! Rewriting systems that the front end of another language generates, to have its properties proved for all sizes.

use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{Inclusion, Info, Language, Loaded, Settings};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::SourceFile;

use super::{INFO, Rewriting, load_text};
use crate::model::Dialect;

/// Like [`Rewriting`], but only the requested properties are checked, and unused actions are no sign of a mistake. Its
/// models are not meant for export, since the front end has their text.
pub struct Generated;

impl Language for Generated {
    fn info(&self) -> &'static Info {
        &INFO
    }

    fn load(&self, source: Arc<SourceFile>, settings: &Settings, _budget: &Budget) -> Loaded {
        let dialect = Dialect {
            language: INFO.name,
            deadlock: Inclusion::OnRequest,
            fault: Inclusion::OnRequest,
            is_imported: true,
        };
        load_text(source, settings, dialect)
    }

    fn format(&self, source: &SourceFile) -> Result<String, Vec<Diagnostic>> {
        Rewriting.format(source)
    }
}
