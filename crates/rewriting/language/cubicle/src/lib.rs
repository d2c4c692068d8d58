//! Translates the input language of the model checker Cubicle to a rewriting system with variables.
//!
//! [`import`] parses and type-checks a `.cub` file, and returns a syntax tree of the crate `syntax`. Its spans
//! point into the `.cub` text, so later diagnostics have positions in that file. No engine depends on this crate.
//!
//! ```
//! let text = "array Busy[proc] : bool  init (z) { Busy[z] = False }  transition work (i) { Busy[i] := True }";
//! let imported = paramcheck_rewriting_cubicle::import(text).unwrap();
//! assert!(imported.print().contains("action work(i: Proc) { i.Busy := true; }"));
//! ```

mod build;
pub mod codes;
mod parser;
mod syntax;
mod translate;
mod vocabulary;

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_rewriting_protocol::numbers::Numbers;
use paramcheck_rewriting_syntax::ast::{Item, Model};
use paramcheck_rewriting_syntax::print::with_comments;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::document::Source;
use paramcheck_text::reading::{Comment, read};
use paramcheck_text::source::Span;
use syntax::{Condition, Declaration, DeclarationKind};

use crate::codes::{CUBICLE_SYNTAX, CUBICLE_UNSUPPORTED};

/// The extension of Cubicle files.
pub const EXTENSION: &str = "cub";

/// A translated file.
#[derive(Clone, Debug)]
pub struct Imported {
    /// The model. Its spans refer to the Cubicle text.
    pub model: Model,
    /// The exact meaning of the numbers that the model over-approximates.
    pub numbers: Numbers,
    /// The limits on properties that are not in the file.
    pub abstraction: Abstraction,
    /// The `invariant` declarations.
    pub assumed: Vec<Assumed>,
    /// The Cubicle text with `/*` and `*/` around its comments. All offsets are unchanged.
    text: String,
    comments: Vec<(Section, Comment)>,
}

/// The parts of a translation that are faithful only for the file's own properties.
#[derive(Clone, Debug, Default)]
pub struct Abstraction {
    /// The types that replace numbers, and the variables in which one value stands for many integers.
    names: BTreeSet<String>,
    /// Whether an ordered type replaces `int`. It always has a further value between two others.
    pub has_dense_integers: bool,
    /// The restriction on arbitrary values of type `proc`, if a proof may depend on it. It is part of the scope.
    pub restriction: Option<String>,
}

impl Abstraction {
    /// Checks the text of a property that did not take part in the import.
    ///
    /// # Errors
    /// It names a type or a variable whose values are abstracted.
    pub fn admit(&self, property: &str) -> Result<(), Diagnostic> {
        let is_separator = |letter: char| !letter.is_alphanumeric() && letter != '_';
        let mut start = 0;
        for piece in property.split_inclusive(is_separator) {
            let word = piece.trim_end_matches(is_separator);
            if self.names.contains(word) {
                return Err(unsupported(
                    &format!("a property over `{word}` separately from the file"),
                    Span::new(start, start + word.len()),
                    "the translation keeps only the numbers that the file distinguishes; \
                     add the condition to the file, as `unsafe () { … }`",
                ));
            }
            start += piece.len();
        }
        Ok(())
    }
}

/// An `invariant` declaration. Cubicle assumes it, while the translation has it as a property.
#[derive(Clone, Debug)]
pub struct Assumed {
    /// The name of its property.
    pub name: String,
    /// A conjunct for `init` that excludes the same states, unless the condition would have another meaning there.
    pub restriction: Option<String>,
}

impl Assumed {
    /// Returns the `invariant` declarations of a `file` with this `text`.
    fn all(file: &[Declaration], text: &str) -> Vec<Assumed> {
        let mut assumed = Vec::new();
        for Declaration { kind, span } in file {
            if let DeclarationKind::Property(keyword, condition) = kind
                && keyword.text == "invariant"
            {
                let header_end = condition.parameters.last().unwrap_or(keyword).span.end;
                let (_, body) =
                    text[header_end..span.end - 1].split_once('{').expect("a condition has braces");
                let name = translate::property_name(&keyword.text, assumed.len() + 1);
                assumed.push(Assumed::new(name, condition, body));
            }
        }
        assumed
    }

    /// Describes an invariant whose `condition` has the text `body` between its braces.
    fn new(name: String, condition: &Condition, body: &str) -> Assumed {
        let body = body.split_whitespace().join(" ");
        let names = condition.parameters.iter().map(|name| &name.text).join(" <> ");
        let restriction = if names.is_empty() {
            format!("not ({body})")
        } else {
            format!("(forall {names}. not ({body}))")
        };
        let restriction = (!condition.body.may_exclude_parameters()).then_some(restriction);
        Assumed { name, restriction }
    }
}

/// The parts of a printed model. Arrays move into the component type, and their comments move with them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Section {
    Shared,
    Component,
    Behavior,
}

impl Section {
    fn of_item(item: &Item) -> Section {
        match item {
            Item::Type(_) | Item::Variables(_) => Section::Shared,
            Item::Component(_) | Item::Shape(_) => Section::Component,
            _ => Section::Behavior,
        }
    }

    /// Returns the section of the declaration on whose last line `comment` starts, or else of the next one.
    fn of_comment(comment: Span, declarations: &[Declaration], source: Source<'_>) -> Section {
        let next = declarations.partition_point(|declaration| declaration.span.end <= comment.start);
        let is_before_next = declarations.get(next).is_none_or(|next| comment.end <= next.span.start);
        let owner = match declarations[..next].last() {
            Some(previous) if source.breaks_before(comment.start) == 0 && is_before_next => Some(previous),
            _ => declarations.get(next),
        };
        match owner.map(|owner| &owner.kind) {
            Some(DeclarationKind::Variable(variable)) if variable.dimensions > 0 => Section::Component,
            Some(DeclarationKind::Variable(_) | DeclarationKind::Type(..)) => Section::Shared,
            _ => Section::Behavior,
        }
    }
}

/// Parses, type-checks and translates a Cubicle file. This function is total.
///
/// # Errors
/// The text is not valid Cubicle, or it uses a construct that has no translation.
pub fn import(text: &str) -> Result<Imported, Vec<Diagnostic>> {
    let parsed = read(vocabulary::Cubicle, text, parser::file);
    if !parsed.diagnostics.is_empty() {
        return Err(parsed.diagnostics);
    }
    let (model, numbers, abstraction) = translate::translate(&parsed.value)?;
    let assumed = Assumed::all(&parsed.value, text);
    let source = Source { text, comments: &parsed.comments };
    let mut converted = String::new();
    let mut comments = Vec::new();
    for &comment in source.comments {
        let Span { start, end } = comment.span;
        converted += &text[converted.len()..start];
        converted += &format!("/*{}*/", text[start + 2..end - 2].replace("*/", "*|"));
        comments.push((Section::of_comment(comment.span, &parsed.value, source), comment));
    }
    converted += &text[converted.len()..];
    Ok(Imported { model, numbers, abstraction, assumed, text: converted, comments })
}

impl Imported {
    /// Returns the text of the model, with the comments of the Cubicle file.
    pub fn print(&self) -> String {
        let print = |section: Section| {
            let of_section = self.comments.iter().filter(|(owner, _)| *owner == section);
            let comments: Vec<_> = of_section.map(|(_, comment)| *comment).collect();
            let mut items = self.model.items.clone();
            items.retain(|item| Section::of_item(item) == section);
            if let (Some(Item::Component(component)), Some(last)) = (items.first_mut(), comments.last()) {
                // The comments of the arrays belong between the braces, unless they may be the header of the file.
                let is_first = Section::of_item(&self.model.items[0]) == section;
                component.span =
                    component.span.to(if is_first { last.span } else { comments[0].span.to(last.span) });
            }
            with_comments(&Model { items }, Source { text: &self.text, comments: &comments })
        };

        // A section without items may still have comments.
        let sections = [Section::Shared, Section::Component, Section::Behavior].map(print);
        sections.iter().filter(|text| !text.trim().is_empty()).join("\n")
    }
}

/// Creates the diagnostic for text that Cubicle rejects too.
fn invalid(message: impl Into<String>, span: Span, help: impl Into<String>) -> Diagnostic {
    Diagnostic::new(&CUBICLE_SYNTAX, message, span, "").help(help)
}

/// Creates the diagnostic for a construct that has no translation.
fn unsupported(construct: &str, span: Span, help: &str) -> Diagnostic {
    Diagnostic::new(&CUBICLE_UNSUPPORTED, format!("cannot import {construct}"), span, "").help(help)
}

/// Creates the diagnostic for a construct that exceeds one of the limits of the importer.
fn too_large(construct: &str, span: Span) -> Diagnostic {
    unsupported(construct, span, "simplify it, or split it into several parts")
}

/// Creates the diagnostic for a constant with which counterexamples cannot be replayed.
fn out_of_range(span: Span) -> Diagnostic {
    unsupported(
        "this number",
        span,
        "with arithmetic, a number has at most nine digits on each side of the point",
    )
}
