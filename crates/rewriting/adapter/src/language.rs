//! The languages whose models are rewriting systems: `.rws` files, Cubicle's files, and generated texts.
//!
//! Each implements [`Language`], and loads a text as a [`RewritingModel`].

mod cubicle;
mod generated;
mod sliced;

use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_checker::verifiers;
use paramcheck_interface::editor::{Completion, Index};
use paramcheck_interface::{Choice, Inclusion, Info, Language, Loaded, Model, Settings};
use paramcheck_rewriting_protocol::lower::slice::Slice;
use paramcheck_rewriting_rules::lower::Constants;
use paramcheck_rewriting_syntax::{ast, parse, print};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::SourceFile;

use crate::exports::{expanded, formula, net, smt};
use crate::model::{Dialect, RewritingModel};
use crate::{editor, engines, pictures};

pub use cubicle::Cubicle;
pub use generated::Generated;

/// The language of rewriting systems.
pub struct Rewriting;

/// The engines for all sizes.
const ENGINES: [Choice; 3] = [
    Choice {
        name: engines::DIRECT,
        help: "Inductive invariants for all sizes; uses an installed Z3 if necessary",
    },
    Choice {
        name: engines::INDUCTION,
        help: "Only the invariants as they are written, with a table of the steps that fail",
    },
    Choice { name: engines::MONA, help: "The same invariants as WSkS formulas, decided by MONA" },
];

/// Concatenates two slices at compile time. `first` must not be empty, and `N` must be the total length.
const fn concat<T: Copy, const N: usize>(first: &[T], second: &[T]) -> [T; N] {
    let mut joined = [first[0]; N];
    let (left, right) = joined.split_at_mut(first.len());
    left.copy_from_slice(first);
    right.copy_from_slice(second);
    joined
}

static INFO: Info = Info {
    name: "rewriting",
    title: "rewriting systems",
    extensions: &paramcheck_rewriting_rules::EXTENSIONS,
    has_parameters: true,
    engines: &concat::<_, { ENGINES.len() + verifiers::ENGINES.len() }>(&ENGINES, &verifiers::ENGINES),
    reductions: paramcheck_rewriting_search::encoded::REDUCTIONS,
    invariants: paramcheck_rewriting_strategy::INVARIANTS,
    formats: &concat::<_, { 2 + formula::FORMATS.len() + net::FORMATS.len() }>(
        &concat::<_, { 2 + formula::FORMATS.len() }>(&[expanded::RWS, smt::SMT], &formula::FORMATS),
        &net::FORMATS,
    ),
    pictures: pictures::PICTURES,
    graphs: &net::GRAPHS,
    templates: &[
        paramcheck_checker::template!("ring", "ring.rws", "A token ring"),
        paramcheck_checker::template!(
            "chain",
            "chain.rws",
            "A chain along which a wave travels back and forth"
        ),
        paramcheck_checker::template!("star", "star.rws", "One server and any number of clients"),
        paramcheck_checker::template!("clique", "clique.rws", "Processes that share variables"),
        paramcheck_checker::template!("tree", "tree.rws", "A binary tree whose root sends requests down"),
        paramcheck_checker::template!("ring-of-stars", "ring-of-stars.rws", "A ring of hubs with members"),
        paramcheck_checker::template!("pipeline", "pipeline.rws", "Stages with buffers between them"),
        paramcheck_checker::template!(
            "hierarchy",
            "hierarchy.rws",
            "Managers and workers, of any depth and width"
        ),
    ],
    examples: &[
        Choice { name: "ring.rws", help: "Check every property, for all sizes" },
        Choice {
            name: "ring.rws --error deadlock --why",
            help: "Prove deadlock freedom and explain the proof",
        },
        Choice { name: "ring.rws --error \"two = #busy >= 2\"", help: "Check a new error condition" },
        Choice { name: "ring.rws --size 2..8", help: "Check the instances with 2 to 8 components" },
    ],
    ..Info::EMPTY
};

/// Parses and lowers the text of a rewriting system.
fn load_text(source: Arc<SourceFile>, settings: &Settings, dialect: Dialect) -> Loaded {
    let parsed = parse(&source.text);
    // Stop here, or the declarations that a syntax error hides would be reported as undefined.
    if parsed.diagnostics.iter().any(Diagnostic::is_error) {
        return Loaded { diagnostics: parsed.diagnostics, ..Loaded::default() };
    }
    load_syntax(source, &parsed.model, settings, dialect)
}

/// Lowers a syntax tree whose spans refer to `source`.
fn load_syntax(
    source: Arc<SourceFile>,
    syntax: &ast::Model,
    settings: &Settings,
    dialect: Dialect,
) -> Loaded {
    let constants = Constants::of(syntax, &settings.parameters);
    let values = constants.as_ref().map(Constants::by_name).unwrap_or_default();
    let (model, diagnostics) = match constants {
        Ok(constants) => {
            let (model, diagnostics) = RewritingModel::load(source, syntax, &constants, settings, dialect);
            (model.map(|model| with_slice(model, &constants)), diagnostics)
        }
        Err(diagnostics) => (None, diagnostics),
    };
    Loaded { model, diagnostics, parameters: Vec::new(), constants: values }
}

fn with_slice(model: RewritingModel, constants: &Constants) -> Box<dyn Model> {
    match Slice::new(&model.syntax, &model.protocol, constants) {
        Some(slice) => Box::new(sliced::Sliced::new(model, slice)),
        None => Box::new(model),
    }
}

impl Language for Rewriting {
    fn info(&self) -> &'static Info {
        &INFO
    }

    fn load(&self, source: Arc<SourceFile>, settings: &Settings, _budget: &Budget) -> Loaded {
        let dialect = Dialect {
            language: INFO.name,
            deadlock: Inclusion::Default,
            fault: Inclusion::Default,
            is_imported: false,
        };
        load_text(source, settings, dialect)
    }

    fn format(&self, source: &SourceFile) -> Result<String, Vec<Diagnostic>> {
        print::format(&source.text)
    }

    fn index(&self, source: &SourceFile) -> Index {
        editor::index(source)
    }

    fn complete(&self, source: &SourceFile, offset: usize) -> Vec<Completion> {
        editor::complete(source, offset)
    }
}
