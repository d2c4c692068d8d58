//! The questions of a subject, in the order of the command line. Other modules know a question by its position here.
//!
//! Of a rewriting system: deadlock, its errors, its live properties. Of R-CHECK: its properties, then `fault`.

use std::borrow::Cow;

use rustc_hash::{FxHashMap, FxHashSet};
use serde::Serialize;

use paramcheck_model::error::NamedError;
use paramcheck_model::error::print::print_formula;
use paramcheck_model::syntax::ast::Item;
use paramcheck_model::syntax::parser::parse;
use paramcheck_model::system::System;
use paramcheck_process::show;
use paramcheck_text::line;
use paramcheck_text::source::Span;

use super::{Refusal, Subject};
use crate::report::labs::FAULT;
use crate::report::rcheck::NO_FAULT;

/// Something that can be asked of a model.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Question {
    /// What names it in other calls: its name, with primes where an earlier question has that too.
    pub id: String,
    /// Its name.
    pub name: String,
    /// As the language calls it: `error`, `live`, `check`, `property`, `spec`.
    pub kind: &'static str,
    /// Its definition.
    pub formula: String,
    /// What holds if it is proved, with formulas between backquotes. Of an error: that it never happens.
    pub claim: String,
    /// Where it is defined, from 1.
    pub line: Option<usize>,
}

/// All questions of a subject.
pub(super) fn all(subject: &Subject) -> Vec<Question> {
    let text = &subject.source().text;
    let starts: Vec<usize> = line::starts(text).collect();
    let (mut questions, mut ids) = (Vec::new(), FxHashSet::default());
    let mut add = |kind, name: &str, formula: String, span: Option<Span>| {
        let mut id = name.to_owned();
        while !ids.insert(id.clone()) {
            id.push('\'');
        }
        let line = span.map(|span| starts.partition_point(|&at| at <= span.start) + 1);
        questions.push(Question {
            id,
            name: name.to_owned(),
            kind,
            claim: claim(kind, &formula),
            formula,
            line,
        });
    };
    match subject {
        Subject::Rewriting { system, .. } => {
            let spans = definitions(text);
            for error in errors(system) {
                add(
                    "error",
                    &error.name,
                    print_formula(system, &error.formula),
                    spans.get(&error.name).copied(),
                );
            }
            for live in &system.lives {
                add("live", &live.name, live.text.clone(), spans.get(&live.name).copied());
            }
        }
        Subject::Process { system, .. } => {
            for check in &system.checks {
                add("check", &check.name, show::goal(system, &check.goal), Some(check.span));
            }
        }
        Subject::Labs { system, .. } => {
            for property in &system.properties {
                add("property", &property.name, property.text(text), Some(property.span));
            }
        }
        Subject::Rcheck { system, .. } => {
            for spec in &system.specs {
                add("spec", &spec.name(), spec.text.clone(), Some(spec.span));
            }
            add("check", FAULT, NO_FAULT.to_owned(), None);
        }
    }
    questions
}

/// "Proved" beside the bare formula of an error would read as the opposite of the truth.
fn claim(kind: &str, formula: &str) -> String {
    match (kind, formula) {
        ("error" | "check", "deadlock") => "never stuck".to_owned(),
        ("error", "pattern forbidden") => "never what a rule forbids".to_owned(),
        ("error", _) => format!("never `{formula}`"),
        ("check", NO_FAULT) => formula.to_owned(),
        _ => format!("`{formula}`"),
    }
}

/// The errors that are asked about.
pub(super) fn errors(system: &System) -> impl Iterator<Item = Cow<'_, NamedError>> {
    std::iter::once(Cow::Owned(System::deadlock())).chain(system.errors.iter().map(Cow::Borrowed))
}

/// The position of the question with this id.
pub(super) fn position(questions: &[Question], id: &str) -> Result<usize, Refusal> {
    let found = questions.iter().position(|question| question.id == id);
    found.ok_or_else(|| Refusal::new(format!("the model has no question `{id}`")))
}

/// Where the questions of a rewriting system are defined. Forbidden patterns have no one place.
fn definitions(text: &str) -> FxHashMap<String, Span> {
    let defined = parse(text).model.items.into_iter().filter_map(|item| match item {
        Item::Error(error) => Some((error.name.text, error.span)),
        Item::Live(live) => Some((live.name.text, live.span)),
        Item::Critical(critical) => Some(("critical".to_owned(), critical.span)),
        _ => None,
    });
    defined.collect()
}
