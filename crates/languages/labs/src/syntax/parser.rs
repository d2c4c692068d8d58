//! The LAbS parser, which turns source text into a syntax tree.
//!
//! [`parse`] is total: for any text, it returns the sections that it could parse and diagnostics for the
//! rest, in linear time and with bounded recursion. After an error, it resumes at the next part of the
//! section or at the next section.
//!
//! `section` parses sections, `declaration` variables, `process` and `assignment` agent behavior,
//! `expression` and `quantifier` expressions, and `property` properties. `input` contains the shared helpers.
//!
//! The parser reports small, unambiguous mistakes (`,` for `;`) and continues as if they were fixed. The tree
//! of a text with errors is therefore a best guess and must not be lowered.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading;

use crate::syntax::ast::{File, Property};
use crate::syntax::vocabulary::Labs;

mod assignment;
mod declaration;
pub(crate) mod expression;
mod input;
mod process;
mod property;
mod quantifier;
mod section;
mod temporal;

#[cfg(test)]
mod tests;

use input::{Input, LabsInput};

/// The result of [`parse`].
#[derive(Clone, Debug)]
pub struct Parsed {
    /// The sections that could be parsed, in source order.
    pub file: File,
    /// The diagnostics, in source order. There are at most [`MAX_DIAGNOSTICS`](reading::MAX_DIAGNOSTICS),
    /// plus one that reports that more were omitted.
    pub diagnostics: Vec<Diagnostic>,
}

/// Parses a file. Never fails: errors are returned in [`Parsed::diagnostics`].
pub fn parse(text: &str) -> Parsed {
    let read = reading::read(Labs, text, |input| {
        reading::items(input, section::section, |input| input.skip_to(Input::begins_section))
    });
    Parsed { file: File { sections: read.value }, diagnostics: read.diagnostics }
}

/// Parses a property given outside a file: `NAME = always …`, with an optional trailing `;`. Returns the
/// property whenever the parser could recover, even if there are diagnostics.
pub(crate) fn parse_property(text: &str) -> (Option<Property>, Vec<Diagnostic>) {
    reading::single(Labs, text, property::single)
}
