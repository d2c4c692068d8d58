//! R-CHECK: reconfigurable communicating agents with LTL and LTOL properties.

mod check;
mod disabled;
mod editor;
mod emit;
mod family;
mod model;
mod pictures;
mod semantics;

use std::sync::Arc;

use paramcheck_dispatch::verifiers::ENGINES;
use paramcheck_interface::editor::{Completion, Index};
use paramcheck_interface::{Choice, Info, Language, LanguageOption, Loaded, Settings};
use paramcheck_rcheck_model::format::{format, format_to_today};
use paramcheck_rcheck_model::vocabulary::Syntax;
use paramcheck_rcheck_model::{parser, published};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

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
    options: &[
        paramcheck_dispatch::option(
            "as-rcheck",
            &[],
            "Use the precedence and semantics of the published R-CHECK tool",
        ),
        LanguageOption {
            name: "to",
            help: "Convert the article's syntax to that of the current tool",
            values: &["today"],
            is_for_formatting: true,
        },
    ],
    engines: &ALL_ENGINES,
    formats: emit::FORMATS,
    pictures: pictures::PICTURES,
    templates: &[paramcheck_dispatch::template!(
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

    fn format(&self, source: &SourceFile, settings: &Settings) -> Result<String, Vec<Diagnostic>> {
        match settings.option("to") {
            Some(_) => format_to_today(&source.text, parser_options(settings)),
            None => format(&source.text, parser_options(settings)),
        }
    }

    fn format_warnings(&self, source: &SourceFile, settings: &Settings) -> Vec<Diagnostic> {
        let file = parser::parse(&source.text, parser_options(settings)).file;
        let is_current = settings.option("to").is_some() || file.syntax == Syntax::Today;
        if is_current { published::rejected(&file) } else { Vec::new() }
    }

    fn index(&self, source: &SourceFile) -> Index {
        editor::index(source)
    }

    fn complete(&self, source: &SourceFile, offset: usize) -> Vec<Completion> {
        editor::complete(source, offset)
    }
}
