//! The pretty-printer, which turns a syntax tree into canonical text that parses to the same tree.
//!
//! [`print()`] uses only the tree. [`format`](mod@super::format) also uses the source, and preserves
//! comments, blank lines and line breaks. The printer keeps the parentheses of the tree and adds those that
//! precedence requires. It breaks lines longer than 80 columns where possible.

use paramcheck_text::document::{Doc, Layout, Print, Source};

use crate::ast::File;
use crate::vocabulary::Syntax;

mod expression;
mod item;
mod process;

#[cfg(test)]
mod tests;

/// Returns the canonical text of `file`.
pub fn print(file: &File) -> String {
    print_with_source(file, Source::default())
}

/// Prints `file` with the comments and line breaks of `source`.
pub(crate) fn print_with_source(file: &File, source: Source<'_>) -> String {
    let printer = Printer { source, syntax: file.syntax };
    Layout::text(&Doc::group(printer.file(file)).broken(), source)
}

/// Converts syntax trees into layout documents.
#[derive(Clone, Copy)]
struct Printer<'a> {
    source: Source<'a>,
    syntax: Syntax,
}

impl Printer<'_> {
    fn is_article(self) -> bool {
        self.syntax == Syntax::Article
    }
}

impl<'a> Print<'a> for Printer<'a> {
    fn source(self) -> Source<'a> {
        self.source
    }
}
