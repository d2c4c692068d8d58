//! What a text means: made once per version of a document, from the text alone.
//!
//! In: a text and its language. Out: an [`Analysis`]: tree, names, diagnostics, questions, and the system
//! where there is one. Total, as reading is.

use paramcheck_labs::{ast as labs_ast, model as labs_model};
use paramcheck_model::error::NamedError;
use paramcheck_model::lower;
use paramcheck_model::syntax::{self, ast};
use paramcheck_model::system::System;
use paramcheck_process::{ast as process_ast, model as process_model, parser as process_parser};
use paramcheck_rcheck::{ast as rcheck_ast, model as rcheck_model, parser as rcheck_parser};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::TOO_LARGE;
use paramcheck_text::reading::Comment;
use paramcheck_text::source::Span;

use crate::answer::Subject;
use crate::document::Language;
use crate::index::{Index, index_process, index_rcheck, index_rewriting};
use crate::words::{Word, words};

mod labs;

/// The maximum size of a document that is analyzed. Analysis runs in the server itself, and its time and memory
/// grow with the text.
const MAX_DOCUMENT_BYTES: usize = 1 << 20;
/// The maximum number of properties of a document that are decided and shown.
const MAX_PROPERTIES: usize = 1_000;

/// What a text means.
pub(crate) struct Analysis {
    pub(crate) words: Vec<Word>,
    pub(crate) comments: Vec<Comment>,
    pub(crate) index: Index,
    pub(crate) diagnostics: Vec<Diagnostic>,
    pub(crate) meaning: Meaning,
}

/// Tree and system.
pub(crate) enum Meaning {
    Rewriting { tree: ast::Model, system: Option<Box<System>> },
    Process { tree: process_ast::Model, system: Option<Box<process_model::System>> },
    Agents { tree: labs_ast::File, text: String, system: Option<Box<labs_model::System>> },
    Rcheck { tree: rcheck_ast::File, text: String, system: Option<Box<rcheck_model::System>> },
}

/// A question of a document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Question {
    /// The name of the error or check.
    pub(crate) name: String,
    /// Where its answer is shown.
    pub(crate) span: Span,
}

impl Analysis {
    /// The analysis of a document that is too expensive to analyze: one diagnostic with this `message`.
    pub(crate) fn skipped(message: String, language: Language) -> Self {
        let too_large = Diagnostic::new(&TOO_LARGE, message, Span::default(), "")
            .help("it is not analyzed in the editor: run `paramcheck` on the file");
        Analysis { diagnostics: vec![too_large], ..Analysis::new("", language) }
    }

    /// Whether this is the result of [`Analysis::skipped`].
    pub(crate) fn is_skipped(&self) -> bool {
        matches!(&self.diagnostics[..], [only] if only.code.id == TOO_LARGE.id)
    }

    /// Reads a text.
    pub(crate) fn new(text: &str, language: Language) -> Self {
        if text.len() > MAX_DOCUMENT_BYTES {
            let message = format!("the document is larger than {} MiB", MAX_DOCUMENT_BYTES >> 20);
            return Analysis::skipped(message, language);
        }
        let (words, comments) = words(text, language);
        if language == Language::Labs {
            return labs::analysis(text, words, comments);
        }
        if language == Language::Rcheck {
            let options = rcheck_parser::Options::default();
            let (tree, loaded) =
                (rcheck_parser::parse(text, options).file, paramcheck_rcheck::load(text, options));
            let index = index_rcheck(&tree);
            let meaning =
                Meaning::Rcheck { tree, text: text.to_owned(), system: loaded.system.map(Box::new) };
            return Analysis { words, comments, index, diagnostics: loaded.diagnostics, meaning };
        }
        let Some(process) = language.process() else {
            let parsed = syntax::parse(text);
            let index = index_rewriting(&parsed.model);
            let mut diagnostics = parsed.diagnostics;
            let mut system = None;
            if !diagnostics.iter().any(Diagnostic::is_error) {
                let lowered = lower::lower(&parsed.model);
                diagnostics.extend(lowered.diagnostics);
                system = lowered.system.map(Box::new);
            }
            let meaning = Meaning::Rewriting { tree: parsed.model, system };
            return Analysis { words, comments, index, diagnostics, meaning };
        };
        let index = index_process(text, &words);
        let tree = process_parser::parse(text, process).model;
        let loaded = paramcheck_process::load(text, process);
        let meaning = Meaning::Process { tree, system: loaded.system.map(Box::new) };
        Analysis { words, comments, index, diagnostics: loaded.diagnostics, meaning }
    }

    /// The questions about the text, in the order in which they are decided; none where it means nothing.
    pub(crate) fn questions(&self) -> Vec<Question> {
        match &self.meaning {
            Meaning::Rewriting { tree, system: Some(system) } => {
                let errors = errors(system).into_iter().map(|error| error_question(tree, &error.name));
                let lives = system.lives.iter().map(|live| error_question(tree, &live.name));
                errors.chain(lives).take(MAX_PROPERTIES).collect()
            }
            Meaning::Process { system: Some(system), .. } => system
                .checks
                .iter()
                .take(MAX_PROPERTIES)
                .map(|check| Question { name: check.name.clone(), span: check.span })
                .collect(),
            Meaning::Agents { tree, system: Some(_), .. } => labs::questions(tree),
            Meaning::Rcheck { system: Some(system), .. } => system
                .specs
                .iter()
                .take(MAX_PROPERTIES)
                .map(|spec| Question { name: spec.name(), span: spec.span })
                .collect(),
            _ => Vec::new(),
        }
    }

    /// Calls `decide` with the system, unless the text has errors. `name` is the name of the document.
    pub(crate) fn with_subject<T>(
        &self,
        name: &str,
        decide: impl FnOnce(&Subject<'_>) -> Option<T>,
    ) -> Option<T> {
        match &self.meaning {
            Meaning::Rewriting { system, .. } => {
                let system = system.as_deref()?;
                decide(&Subject::Rewriting { system, errors: &errors(system) })
            }
            Meaning::Process { system, .. } => decide(&Subject::Process { name, system: system.as_deref()? }),
            Meaning::Agents { system, text, .. } => {
                decide(&Subject::Agents { name, text, system: system.as_deref()? })
            }
            Meaning::Rcheck { system, text, .. } => {
                decide(&Subject::Rcheck { name, text, system: system.as_deref()? })
            }
        }
    }

    /// Why nothing is decided, in words, where that is so; `FILE` stands for the document's name.
    pub(crate) fn undecided(&self) -> Option<String> {
        match &self.meaning {
            Meaning::Agents { tree, .. } => labs::undecided(tree),
            _ => None,
        }
    }
}

/// The errors asked about: `deadlock`, and those of the system.
fn errors(system: &System) -> Vec<NamedError> {
    std::iter::once(System::deadlock()).chain(system.errors.iter().cloned()).collect()
}

/// Where the answer about an error or a live property is shown: over its definition. `deadlock` has none: over
/// `system`, or over the first rule, whose predicate is the system where nothing else says so.
fn error_question(tree: &ast::Model, name: &str) -> Question {
    let defined = tree.items.iter().find_map(|item| match item {
        ast::Item::Error(error) if error.name.text == name => Some(error.span),
        ast::Item::Live(live) if live.name.text == name => Some(live.span),
        ast::Item::Critical(critical) if name == "critical" => Some(critical.span),
        _ => None,
    });
    let forbids = tree.items.iter().flat_map(|item| match item {
        ast::Item::Rule(rule) => rule.bodies.iter().flat_map(|body| &body.forbids).collect::<Vec<_>>(),
        ast::Item::Link(link) => link.forbids.iter().collect(),
        _ => Vec::new(),
    });
    let pattern = || {
        let mut named = forbids.filter(|forbid| match &forbid.name {
            Some(own) => own.text == name,
            None => name == "forbidden",
        });
        named.next().map(|forbid| forbid.span)
    };
    let span = defined.or_else(pattern).unwrap_or_else(|| system_line(tree));
    Question { name: name.to_owned(), span }
}

/// Where the text says what the system is.
fn system_line(tree: &ast::Model) -> Span {
    let declared = tree.items.iter().find_map(|item| match item {
        ast::Item::System(system) => Some(system.span),
        _ => None,
    });
    let first_rule = || {
        tree.items.iter().find_map(|item| match item {
            ast::Item::Rule(rule) => Some(rule.span),
            _ => None,
        })
    };
    declared.or_else(first_rule).unwrap_or_default()
}
