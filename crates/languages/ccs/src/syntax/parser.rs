//! The parser for both languages, from tokens to a syntax tree.
//!
//! [`parse`] is total: for any text, it returns the items that could be parsed and diagnostics for the rest,
//! in linear time and with bounded recursion. After an error, parsing resumes at the next token that can only
//! begin an item (`system`, `check` or `NAME =`).
//!
//! `expression` parses processes, `property` parses formulas, and `item` parses the rest. `input` contains
//! their shared helpers. `merge` combines diagnostics that have a common cause.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading;

use crate::syntax::Language;
use crate::syntax::ast::Model;

mod comparison;
mod expression;
mod input;
mod item;
mod merge;
mod modal;
mod property;

#[cfg(test)]
mod tests;

use input::{Input, ProcessInput};

/// The maximum nesting depth of parentheses and negations.
pub(crate) const MAX_DEPTH: usize = 200;

/// The result of [`parse`].
#[derive(Clone, Debug)]
pub struct Parsed {
    /// The items that could be parsed, in source order. If the text has errors, the tree is a best guess and
    /// must not be lowered.
    pub model: Model,
    /// The diagnostics, in source order. After [`MAX_DIAGNOSTICS`](reading::MAX_DIAGNOSTICS) of them, a final
    /// one reports that there are more.
    pub diagnostics: Vec<Diagnostic>,
}

/// Parses a process file. Errors are returned in [`Parsed::diagnostics`].
pub fn parse(text: &str, language: Language) -> Parsed {
    let mut read = reading::read(language, text, |input| {
        reading::items(input, item::item, |input| input.skip_to(Input::begins_item))
    });
    if read.diagnostics.iter().any(Diagnostic::is_error) {
        read.diagnostics = merge::merged(text, language, read.diagnostics);
    }
    read.diagnostics.extend(crate::syntax::workbench::skipped_commands(text, &read.comments));
    Parsed { model: Model { items: read.value }, diagnostics: read.diagnostics }
}
