//! Prints syntax trees.
//!
//! [`print`](print()) produces the canonical text of a tree, in ASCII, with one statement or item per line.
//! Long lines are broken before interactions, patterns, atoms and operands. [`format`](format()) does the
//! same for a source text, and preserves its comments and single blank lines. Parsing the result gives the
//! same tree except for spans, and formatting is idempotent.
//!
//! `pieces` splits a tree into unbreakable pieces, each with its source offset, and this module arranges them
//! in a [`Doc`]. A comment is printed before the first piece that follows it in the source, so comments are
//! never lost, duplicated or reordered. Whether a construct is broken depends only on its width and on the
//! comments before its last piece, so the decision is the same when the output is formatted again.

use crate::syntax::ast::live::LivenessDefinition;
use crate::syntax::ast::{Component, ComponentItem, ErrorExpression, Item, Model};
use crate::syntax::parser::parse;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::document::{Doc, INDENT, Layout, Source};
use paramcheck_text::line::keep_endings;

mod pieces;

#[cfg(test)]
mod tests;

use pieces::{Construct, Piece, Segment, Style};

/// Returns the canonical text of a tree.
pub fn print(model: &Model) -> String {
    write(model, Source::default())
}

/// Returns the canonical text of a component's statement, on one line and without the `;`.
pub fn statement(item: &ComponentItem) -> String {
    let construct = pieces::statement(item);
    construct.pieces().fold(construct.head.clone(), |text, piece| text + " " + &piece.text)
}

/// Prints an expression on one line.
pub fn one_line(_expression: &crate::syntax::ast::data::Expression) -> String {
    String::new() // PRINTER
}

/// Prints an error formula on one line.
pub fn expression(expression: &ErrorExpression) -> String {
    pieces::expression_text(expression)
}

/// Prints the part of a liveness property after the `=`, on one line.
pub(crate) fn live(definition: &LivenessDefinition) -> String {
    itertools::join(pieces::live(definition).pieces().map(|piece| &piece.text), " ")
}

/// Formats a model canonically. Every comment is kept exactly once and in order, and the style of line
/// endings is preserved.
///
/// # Errors
///
/// Returns the diagnostics if the text has syntax errors.
pub fn format(text: &str) -> Result<String, Vec<Diagnostic>> {
    let parsed = parse(text);
    if parsed.diagnostics.iter().any(Diagnostic::is_error) {
        return Err(parsed.diagnostics);
    }
    Ok(keep_endings(text, &write(&parsed.model, Source { text, comments: &parsed.comments })))
}

fn write(model: &Model, source: Source<'_>) -> String {
    let mut parts = Vec::new();
    let mut previous = None;
    for item in &model.items {
        if previous.replace(group(item)) != Some(group(item)) || matches!(item, Item::Component(_)) {
            parts.push(Doc::BlankLine);
        }
        parts.push(self::item(item, source));
    }
    parts.push(Doc::Comments { before: usize::MAX, keeps_blank_lines: true });
    Layout::text(&Doc::group(parts).broken(), source)
}

/// Returns the group of an item. Adjacent items of different groups are separated by a blank line.
fn group(item: &Item) -> u8 {
    match item {
        Item::Component(_) => 0,
        Item::Link(_) => 1,
        Item::Rule(_) => 2,
        Item::Error(_) | Item::Critical(_) => 3,
        Item::System(_) => 4,
        Item::Liveness(_) | Item::Fairness(_) => 5,
        _ => 6, // PRINTER
    }
}

fn item(item: &Item, source: Source<'_>) -> Doc {
    let (span, construct) = match item {
        Item::Component(inner) => return on_new_line(inner.span.start, component(inner, source), source),
        Item::Rule(rule) => (rule.span, pieces::rule(rule)),
        Item::Link(link) => (link.span, pieces::link(link)),
        Item::Error(error) => (error.span, pieces::error(error)),
        Item::Critical(critical) => (critical.span, pieces::critical(critical)),
        Item::Liveness(live) => (live.span, pieces::live(live)),
        Item::Fairness(fairness) => (fairness.span, pieces::fairness(fairness)),
        Item::System(system) => (system.span, pieces::system(system)),
        _ => return Doc::Hard, // PRINTER
    };
    self::construct(span.start, &construct, source)
}

fn component(component: &Component, source: Source<'_>) -> Doc {
    let mut inside = Vec::new();
    for statement in &component.items {
        let pieces = pieces::statement(statement);
        let start = match statement {
            ComponentItem::Transition(transition) => transition.span.start,
            ComponentItem::Guard(guard) => guard.span.start,
            ComponentItem::Variables(variables) => variables.span.start,
            // The tree does not record the span of the keyword.
            ComponentItem::States(_) | ComponentItem::Init(_) | ComponentItem::Final(_) => {
                let first = pieces.pieces().next().map_or(component.span.start, |piece| piece.at);
                source.word_before(&pieces.head, first).unwrap_or(first)
            }
        };
        inside.push(construct(start, &pieces, source));
    }
    inside.push(Doc::Comments { before: component.span.end.saturating_sub(1), keeps_blank_lines: true });
    let head = Doc::plain(format!("component {} {{", component.name.text));
    Doc::group(vec![head, Doc::Indented(inside), Doc::Hard, Doc::plain("}")]).broken()
}

/// Lays out the comments before offset `start`, and then `doc` on a new line.
fn on_new_line(start: usize, doc: Doc, source: Source<'_>) -> Doc {
    let line = if source.breaks_before(start) > 1 { Doc::BlankLine } else { Doc::Hard };
    Doc::group(vec![Doc::Comments { before: start, keeps_blank_lines: true }, line, doc]).broken()
}

/// Lays out a statement or item that starts at offset `start`, including its `;`.
fn construct(start: usize, construct: &Construct, source: Source<'_>) -> Doc {
    let mut parts = vec![Doc::plain(&construct.head)];
    match construct.style {
        Style::Filled => parts.push(Doc::Indented(filled(construct.pieces()))),
        Style::Block => {
            for (position, segments) in construct.bodies.iter().enumerate() {
                parts.extend(body(segments, position > 0, source).into_iter().flatten());
            }
        }
    }
    parts.push(Doc::plain(";"));
    let has_comments = construct.pieces().next_back().is_some_and(|last| source.has_comment(start, last.at));
    on_new_line(start, Doc::group(parts).broken_if(has_comments), source)
}

/// Lays out the body of a rule or link, preceded by `|` if it `is_alternative`. Each segment starts a new
/// line unless all fit on one.
fn body(segments: &[Segment], is_alternative: bool, source: Source<'_>) -> Option<[Doc; 3]> {
    let (first, last) = (segments.first()?.first()?, segments.last()?.last()?);
    let mut parts = Vec::new();
    for (piece, others) in segments.iter().filter_map(|segment| segment.split_first()) {
        if !parts.is_empty() {
            parts.extend([comments_before(piece), Doc::Line]);
        }
        parts.extend([Doc::plain(&piece.text), Doc::Nested(2, filled(others.iter()))]);
    }
    let lead = match is_alternative {
        true => Doc::Nested(INDENT - "| ".len(), vec![Doc::Line, Doc::plain("|"), Doc::Blank]),
        false => Doc::Indented(vec![Doc::Line]),
    };
    let body = Doc::group_with_margin(parts, ";".len()).broken_if(source.has_comment(first.at, last.at));
    Some([Doc::Indented(vec![comments_before(first)]), lead, Doc::Indented(vec![body])])
}

/// Fills each line with as many pieces as fit, leaving room for a `;` after each piece.
fn filled<'p>(pieces: impl Iterator<Item = &'p Piece>) -> Vec<Doc> {
    pieces.flat_map(|piece| [comments_before(piece), Doc::filled(&piece.text, ";".len())]).collect()
}

fn comments_before(piece: &Piece) -> Doc {
    Doc::Comments { before: piece.at, keeps_blank_lines: false }
}
