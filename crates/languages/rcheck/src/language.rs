//! R-CHECK: reconfigurable communicating agents with LTL and LTOL properties.

mod disabled;
mod editor;
mod emit;
mod family;
mod graph;
mod model;
mod pictures;
mod semantics;
mod translation;
mod vacuity;

use std::sync::Arc;

pub use model::{finite, replayed};
use paramcheck_base::limits::Budget;
use paramcheck_checker::export;
use paramcheck_checker::verifiers::ENGINES;
use paramcheck_interface::editor::{Completion, Index};
use paramcheck_interface::{Choice, Info, Language, Loaded, Settings};
use paramcheck_text::source::SourceFile;

use crate::syntax::parser;

/// The R-CHECK language.
pub struct Rcheck {
    /// The language of rewriting systems, which proves the translations for any number of agents.
    pub rewriting: Option<&'static dyn Language>,
}

/// The engines for one system, followed by that for all sizes.
const ALL_ENGINES: [Choice; ENGINES.len() + 1] = {
    let mut all = [family::DIRECT; ENGINES.len() + 1];
    all.split_at_mut(ENGINES.len()).0.copy_from_slice(&ENGINES);
    all
};

static INFO: Info = Info {
    name: "rcheck",
    title: "R-CHECK",
    extensions: &["rcp"],
    has_parameters: true,
    has_replication: true,
    options: &[paramcheck_checker::option(
        "as-rcheck",
        &[],
        "Use the precedence and semantics of the published R-CHECK tool",
    )],
    engines: &ALL_ENGINES,
    reductions: &paramcheck_checker::REDUCTIONS,
    formats: emit::FORMATS,
    pictures: pictures::PICTURES,
    graphs: &[export::TRIPLES_GRAPH, export::LTS_GRAPH],
    templates: &[paramcheck_checker::template!(
        "team",
        "agents.rcp",
        "R-CHECK agents that communicate on channels"
    )],
    examples: &[Choice { name: "lock.rcp User=any", help: "Check an R-CHECK model for any number of users" }],
    ..Info::EMPTY
};

fn parser_options(settings: &Settings) -> parser::Options {
    parser::Options { as_rcheck: settings.flag("as-rcheck") }
}

impl Language for Rcheck {
    fn info(&self) -> &'static Info {
        &INFO
    }

    fn load(&self, source: Arc<SourceFile>, settings: &Settings, _: &Budget) -> Loaded {
        model::load(source, settings, self.rewriting)
    }

    fn index(&self, source: &SourceFile) -> Index {
        editor::index(source)
    }

    fn complete(&self, source: &SourceFile, offset: usize) -> Vec<Completion> {
        editor::complete(source, offset)
    }
}
