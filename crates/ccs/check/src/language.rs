//! CCS processes and choreographies. Both are lowered to the same terms, so they differ only in their syntax.

mod check;
mod editor;
mod emit;
mod graph;
mod judge;
mod model;
mod pictures;
mod positions;
mod semantics;
mod text;

use std::sync::Arc;

use paramcheck_dispatch::verifiers::ENGINES;
use paramcheck_interface::editor::{Completion, Index};
use paramcheck_interface::{Choice, Info, Language, Loaded, Schedule, Settings};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

/// A process language: CCS or choreographies.
pub struct Processes {
    syntax: paramcheck_ccs_model::Language,
    info: &'static Info,
}

const COMMON: Info =
    Info { schedules: &[Schedule::Any, Schedule::RoundRobin], engines: &ENGINES, ..Info::EMPTY };

/// CCS with the parallel operator of CSP.
pub static CCS: Processes = Processes {
    syntax: paramcheck_ccs_model::Language::Ccs,
    info: &Info {
        name: "ccs",
        title: "CCS",
        extensions: &["ccs", "cwb"],
        formats: emit::FORMATS.split_at(emit::FORMATS.len() - 1).0,
        pictures: pictures::PICTURES,
        templates: &[paramcheck_dispatch::template!(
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
    syntax: paramcheck_ccs_model::Language::Chor,
    info: &Info {
        name: "chor",
        title: "choreographies",
        extensions: &["chor"],
        formats: emit::FORMATS,
        pictures: pictures::PICTURES,
        templates: &[paramcheck_dispatch::template!(
            "choreography",
            "choreography.chor",
            "A choreography of several peers"
        )],
        ..COMMON
    },
};

impl Processes {
    /// Returns the notation of a file, which its extension or else its text shows.
    fn dialect_of(&self, source: &SourceFile) -> paramcheck_ccs_model::Language {
        use paramcheck_ccs_model::Language::{Ccs, Workbench};
        if self.syntax == Ccs && source.name.ends_with(".cwb") {
            Workbench
        } else {
            self.syntax.dialect_of(&source.text)
        }
    }
}

impl Language for Processes {
    fn info(&self) -> &'static Info {
        self.info
    }

    fn load(&self, source: Arc<SourceFile>, settings: &Settings, budget: &Budget) -> Loaded {
        model::load(self, source, settings, budget)
    }

    fn format(&self, source: &SourceFile, _: &Settings) -> Result<String, Vec<Diagnostic>> {
        paramcheck_ccs_model::format::format(&source.text, self.dialect_of(source))
    }

    fn index(&self, source: &SourceFile) -> Index {
        editor::index(self.dialect_of(source), source)
    }

    fn complete(&self, source: &SourceFile, offset: usize) -> Vec<Completion> {
        editor::complete(self.dialect_of(source), source, offset)
    }
}
