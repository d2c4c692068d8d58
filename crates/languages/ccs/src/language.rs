//! CCS processes and choreographies. Both are lowered to the same terms, so they differ only in their syntax.

mod claims;
mod comparison;
mod editor;
mod emit;
mod graph;
mod judge;
mod model;
mod offered;
mod pictures;
mod positions;
mod semantics;
mod text;
mod translation;
mod vacuity;

use std::path::Path;
use std::sync::Arc;

pub use model::schedule;
use paramcheck_base::limits::Budget;
use paramcheck_checker::Finite;
use paramcheck_checker::export;
use paramcheck_checker::verifiers::ENGINES;
use paramcheck_interface::editor::{Completion, Index};
use paramcheck_interface::{Choice, Info, Language, Loaded, Schedule, Settings};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::SourceFile;

use crate::syntax::codes::meaning::GUESSED_PRECEDENCE;
use crate::syntax::{Language as Notation, workbench};

/// A process language: CCS or choreographies.
pub struct Processes {
    syntax: Notation,
    info: &'static Info,
}

const COMMON: Info = Info {
    schedules: &[Schedule::Any, Schedule::RoundRobin],
    engines: &ENGINES,
    graphs: &[export::TRIPLES_GRAPH],
    ..Info::EMPTY
};

/// CCS with the parallel operator of CSP.
pub static CCS: Processes = Processes {
    syntax: Notation::Ccs,
    info: &Info {
        name: "ccs",
        title: "CCS",
        extensions: &["ccs", "cwb"],
        formats: emit::FORMATS.split_at(emit::FORMATS.len() - 1).0,
        pictures: pictures::PICTURES,
        templates: &[paramcheck_checker::template!(
            "process",
            "process.ccs",
            "CCS processes that synchronize"
        )],
        examples: &[Choice {
            name: "2pc.ccs --fairness weak",
            help: "Check a CCS model under weak fairness",
        }],
        ..COMMON
    },
};

/// Choreographies.
pub static CHOREOGRAPHY: Processes = Processes {
    syntax: Notation::Chor,
    info: &Info {
        name: "chor",
        title: "choreographies",
        extensions: &["chor"],
        formats: emit::FORMATS,
        pictures: pictures::PICTURES,
        templates: &[paramcheck_checker::template!(
            "choreography",
            "choreography.chor",
            "A choreography of several peers"
        )],
        ..COMMON
    },
};

impl Processes {
    /// Loads a valid model for a caller that drives the checker itself.
    pub fn finite(&self, source: Arc<SourceFile>, settings: &Settings) -> Option<Box<dyn Finite>> {
        Some(Box::new(model::load(self, source, settings, &Budget::unlimited()).0?))
    }

    /// Whether the notation of a file has to be guessed from its text.
    fn is_guessed(&self, source: &SourceFile) -> bool {
        let extension = Path::new(&source.name).extension();
        self.syntax == Notation::Ccs
            && !extension.is_some_and(|extension| extension.eq_ignore_ascii_case("cwb"))
    }

    /// Returns the notation of a file, which its extension or else its text shows.
    fn dialect_of(&self, source: &SourceFile) -> Notation {
        match self.syntax {
            Notation::Ccs if !self.is_guessed(source) => Notation::Workbench,
            syntax => syntax.dialect_of(&source.text),
        }
    }

    /// Reports a process whose meaning depends on a guessed notation. A file that CAAL accepts gets only a warning.
    fn ambiguity(&self, source: &SourceFile) -> Option<Diagnostic> {
        if !self.is_guessed(source) {
            return None;
        }
        let mut diagnostic = workbench::ambiguity(&source.text)?;
        if self.dialect_of(source) == Notation::Workbench {
            diagnostic.code = &GUESSED_PRECEDENCE;
            diagnostic.message += ", and is read as in CAAL";
        }
        Some(diagnostic)
    }
}

impl Language for Processes {
    fn info(&self) -> &'static Info {
        self.info
    }

    fn load(&self, source: Arc<SourceFile>, settings: &Settings, budget: &Budget) -> Loaded {
        let (model, diagnostics) = model::load(self, source, settings, budget);
        Loaded { model: model.map(|model| Box::new(model) as _), diagnostics, ..Loaded::default() }
    }

    fn index(&self, source: &SourceFile) -> Index {
        editor::index(self.dialect_of(source), source)
    }

    fn complete(&self, source: &SourceFile, offset: usize) -> Vec<Completion> {
        editor::complete(self.dialect_of(source), source, offset)
    }
}
