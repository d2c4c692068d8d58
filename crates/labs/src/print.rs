//! Syntax tree to canonical text: reading it again gives the same tree.
//!
//! [`print()`] knows the tree alone; [`format`](mod@super::format) has the source too, and keeps comments,
//! blank lines and where lines end in lists, blocks and parentheses. Parentheses of the tree are written, and
//! those without which the text would be read otherwise. A line longer than 100 columns is broken where it
//! can be.

use crate::ast::{Expr, File};

mod expression;
mod process;
mod section;

#[cfg(test)]
mod tests;
#[cfg(test)]
pub(crate) use tests::bare_shape;

pub(crate) use paramcheck_text::document::Source;
use paramcheck_text::document::{Doc, Layout, Print};

/// The canonical text of a tree.
pub fn print(file: &File) -> String {
    written(file, Source::default())
}

/// The text of a tree, with what its source has beside it.
pub(crate) fn written(file: &File, source: Source<'_>) -> String {
    let printer = Printer { source };
    Layout::text(&Doc::group(printer.file(file)).broken(), source)
}

/// The canonical text of a property's formula, on one line.
pub(crate) fn one_line(formula: &Expr) -> String {
    let source = Source::default();
    let text = Layout::text(&Printer { source }.condition(formula, expression::Grammar::Plain), source);
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Makes documents of trees.
#[derive(Clone, Copy)]
struct Printer<'a> {
    source: Source<'a>,
}

impl<'a> Print<'a> for Printer<'a> {
    fn source(self) -> Source<'a> {
        self.source
    }
}
