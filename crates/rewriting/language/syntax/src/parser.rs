//! Parses tokens into a syntax tree.
//!
//! [`parse`] is total: for any text, it returns every item that could be parsed and diagnostics for the rest,
//! in linear time and with bounded recursion. After an error, parsing resumes after the next `;` or `}`, or
//! at the next token that can only start an item.
//!
//! Each construct has its own submodule: `item` (components, links, rule heads and other items), `body` (rule
//! bodies), `wsks` (formulas over components), `structure` (relations and
//! arrangements), `quantified_interaction` (`all`, `some`, `guard`), `live` (`live`, `fair`, `unfair`) and
//! `property` (LTL). `data` parses variables, actions and shapes, and
//! `expression` their expressions. `input` contains the shared helpers, `mistakes` the diagnostics for
//! conditions, and `hints` the help for the syntax of other languages. Except for a shape, the tree of an item does not
//! depend on other items.
//!
//! Small, unambiguous mistakes, such as `=` for `<-` or a missing `)`, are reported and then parsed as
//! intended, so that later errors are found in the same run. The tree of a text with errors is therefore a
//! best guess, and must not be lowered.

use nom::Parser;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::{self, Comment};

use crate::ast::Model;
use crate::ast::data::{Safety, SafetyKind};
use crate::ast::property::PropertyDefinition;
use crate::foreign;
use crate::vocabulary::{Rewriting, Symbol, TokenKind};

mod body;
mod data;
mod expression;
mod hints;
mod input;
mod item;
mod live;
mod mistakes;
mod property;
mod quantified_interaction;
mod structure;
mod wsks;

#[cfg(test)]
mod tests;

use input::{Input, ParseResult, SyntaxError};

/// The result of [`parse`].
#[derive(Clone, Debug)]
pub struct Parsed {
    /// Every item that could be parsed, in source order.
    pub model: Model,
    /// The comments of the text, in source order.
    pub comments: Vec<Comment>,
    /// The diagnostics, sorted by span. There are at most [`MAX_DIAGNOSTICS`](reading::MAX_DIAGNOSTICS), plus
    /// one that reports that more were omitted.
    pub diagnostics: Vec<Diagnostic>,
}

/// Parses a model. This never fails: errors are returned in [`Parsed::diagnostics`].
pub fn parse(text: &str) -> Parsed {
    let mut read = reading::read(Rewriting, text, |input| reading::items(input, item::item, next_item));
    if read.diagnostics.iter().any(Diagnostic::is_error)
        && let Some(other) = foreign::recognized(text)
    {
        read.diagnostics = vec![other];
    }

    data::separate_parts_from_links(&mut read.value);
    Parsed { model: Model { items: read.value }, comments: read.comments, diagnostics: read.diagnostics }
}

/// Parses an invariant or an error condition that is given separately from a model, such as `NAME = #busy >= 2`.
/// The keyword and the trailing `;` are optional, and `kind` takes precedence over the keyword.
pub fn parse_safety(text: &str, kind: SafetyKind) -> (Option<Safety>, Vec<Diagnostic>) {
    reading::single(Rewriting, text, |input| data::single_safety(kind, input))
}

/// Parses a liveness property that is given separately from a model, such as `NAME = waits ~> holds`. The
/// leading `live` and the trailing `;` are optional. The property is returned whenever it could be parsed,
/// even if there are diagnostics.
pub fn parse_live_definition(text: &str) -> (Option<crate::ast::Item>, Vec<Diagnostic>) {
    reading::single(Rewriting, text, live::single_definition)
}

/// Parses an LTL property, such as `NAME = G (#busy >= 1 -> F did out)`. The property is returned whenever it
/// could be parsed, even if there are diagnostics.
pub fn parse_property(text: &str) -> (Option<PropertyDefinition>, Vec<Diagnostic>) {
    reading::single(Rewriting, text, property::single_property)
}

/// Skips to the point where parsing resumes after an error. Blocks are skipped as a whole.
fn next_item(mut input: Input<'_>) -> Input<'_> {
    let mut open = 0;
    while !input.is_at_end() && !item::begins_item(input) {
        let is_end = input.at(Symbol::Semicolon) || input.at(Symbol::RightBrace);
        open += i64::from(input.at(Symbol::LeftBrace)) - i64::from(input.at(Symbol::RightBrace));
        input = input.advance();
        if is_end && open <= 0 && !input.at(Symbol::LeftBrace) {
            break;
        }
    }
    input
}

/// Repeats a parser as long as `begins` accepts the kind of the next token.
fn while_at<'a, T>(
    begins: impl Fn(TokenKind) -> bool,
    mut parser: impl Parser<Input<'a>, Output = T, Error = SyntaxError<'a>>,
) -> impl Parser<Input<'a>, Output = Vec<T>, Error = SyntaxError<'a>> {
    move |mut input: Input<'a>| -> ParseResult<'a, Vec<T>> {
        let mut values = Vec::new();
        while begins(input.kind()) {
            let (rest, value) = parser.parse(input)?;
            values.push(value);
            input = rest;
        }
        Ok((input, values))
    }
}
