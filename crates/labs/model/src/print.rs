//! The pretty-printer, which turns a syntax tree into canonical text that parses to the same tree.
//!
//! [`print()`] uses only the tree. [`format`](mod@super::format) also uses the source, and preserves
//! comments, blank lines and the line breaks in lists, blocks and parentheses. The printer keeps the
//! parentheses of the tree and adds those that precedence requires. It breaks lines longer than 80 columns
//! where possible.

use crate::ast::{Expr, File};

mod expression;
mod process;
mod section;

#[cfg(test)]
mod tests;
pub(crate) use paramcheck_text::document::Source;
use paramcheck_text::document::{Doc, Layout, Print};
#[cfg(test)]
pub(crate) use tests::bare_shape;

/// Returns the canonical text of `file`.
pub fn print(file: &File) -> String {
    print_with_source(file, Source::default())
}

/// Prints `file` with the comments and line breaks of `source`.
pub(crate) fn print_with_source(file: &File, source: Source<'_>) -> String {
    let printer = Printer { source };
    Layout::text(&Doc::group(printer.file(file)).broken(), source)
}

/// Returns the canonical text of a property's formula, on one line.
pub(crate) fn one_line(formula: &Expr) -> String {
    let source = Source::default();
    let text = Layout::text(&Printer { source }.condition(formula, expression::Grammar::Plain), source);
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Converts syntax trees into layout documents.
#[derive(Clone, Copy)]
struct Printer<'a> {
    source: Source<'a>,
}

impl<'a> Print<'a> for Printer<'a> {
    fn source(self) -> Source<'a> {
        self.source
    }
}
