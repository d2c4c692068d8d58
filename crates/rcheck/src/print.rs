//! Syntax tree to canonical text: reading it again gives the same tree.
//!
//! [`print()`] knows the tree alone; [`format`](mod@super::format) has the source too, and keeps comments,
//! blank lines and where lines end. Parentheses of the tree are written, and those without which the text
//! would be read otherwise. A line longer than 100 columns is broken where it can be.

use crate::ast::File;
use crate::vocabulary::Syntax;
use paramcheck_text::document::{Doc, Layout, Print, Source};

mod expression;
mod item;
mod process;

#[cfg(test)]
mod tests;

/// The canonical text of a tree.
pub fn print(file: &File) -> String {
    written(file, Source::default())
}

/// The text of a tree, with what its source has beside it.
pub(crate) fn written(file: &File, source: Source<'_>) -> String {
    let printer = Printer { source, syntax: file.syntax };
    Layout::text(&Doc::group(printer.file(file)).broken(), source)
}

/// Makes documents of trees.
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
