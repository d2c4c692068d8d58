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
//! Expressions and blocks are nested, so `data` builds their documents directly.

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::document::{Doc, INDENT, Layout, Source};
use paramcheck_text::line::keep_endings;
use paramcheck_text::source::Span;

use crate::ast::data::Constraint;
use crate::ast::data::{Expression, Variables};
use crate::ast::live::{LivenessDefinition, ResponseDefinition};
use crate::ast::{Component, ComponentFormula, ComponentItem, Guard, Item, Model, Transition};
use crate::parser::parse;

mod data;
mod pieces;

#[cfg(test)]
mod tests;

use data::Printer;
use pieces::{Construct, Piece, Segment, Style};

/// Returns the canonical text of a tree.
pub fn print(model: &Model) -> String {
    with_comments(model, Source::default())
}

/// Prints an expression on one line.
pub fn one_line(expression: &Expression) -> String {
    flattened(&Printer::new(Source::default(), 0).expression(expression, 0))
}

fn flattened(doc: &Doc) -> String {
    Layout::text(doc, Source::default()).split_whitespace().join(" ")
}

/// Prints a formula over components on one line.
pub fn formula(formula: &ComponentFormula) -> String {
    pieces::formula(formula).iter().map(|piece| &piece.text).join(" ")
}

/// Prints the part of a liveness property after the `=`, on one line.
pub fn live(definition: &LivenessDefinition) -> String {
    let formula = LivenessDefinition { hints: Vec::new(), ..definition.clone() };
    itertools::join(pieces::live(&formula).pieces().map(|piece| &piece.text), " ")
}

/// Prints the part of a property with conditions after the `=`, on one line.
pub fn response(definition: &ResponseDefinition) -> String {
    flattened(&Printer::new(Source::default(), 0).leads_to(definition))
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
    Ok(keep_endings(text, &with_comments(&parsed.model, Source { text, comments: &parsed.comments })))
}

/// Returns the canonical text of a tree, with the comments of the `source` that its spans refer to.
pub fn with_comments(model: &Model, source: Source<'_>) -> String {
    let mut parts = Vec::new();
    let mut previous = None;
    for item in &model.items {
        let doc = self::item(item, source);
        let stands_alone = match item {
            Item::Component(_) => true,
            Item::Action(_) => Layout::text(&doc, Source::default()).lines().count() > 1,
            _ => false,
        };
        let section = (!stands_alone).then(|| section(item));
        if stands_alone || previous != section {
            parts.push(Doc::BlankLine);
        }
        previous = section;
        parts.push(doc);
    }
    parts.push(Doc::Comments { before: usize::MAX, keeps_blank_lines: true });
    Layout::text(&Doc::group(parts).broken(), source)
}

/// Returns the section of an item. Adjacent items of different sections are separated by a blank line.
fn section(item: &Item) -> u8 {
    match item {
        Item::Component(_) => 0,
        Item::Link(_) | Item::Shape(_) => 1,
        Item::Rule(_) => 2,
        Item::Critical(_) | Item::Safety(_) | Item::Final(_) => 3,
        Item::System(_) => 4,
        Item::Liveness(_) | Item::Response(_) | Item::Fairness(_) => 5,
        Item::Constant(_) | Item::Type(_) | Item::Parameters(_) | Item::Assumption(_) => 6,
        Item::Variables(_) | Item::Initial(_) => 7,
        Item::Definition(_) | Item::Procedure(_) => 8,
        Item::Action(_) => 9,
    }
}

fn item(item: &Item, source: Source<'_>) -> Doc {
    let start = item.span().start;
    let mut printer = Printer::new(source, start);
    let arranged = |pieces| construct(start, &pieces, source);
    let doc = match item {
        Item::Component(inner) => component(inner, source),
        Item::Rule(rule) => arranged(pieces::rule(rule)),
        Item::Link(link) => arranged(pieces::link(link)),
        Item::Critical(critical) => arranged(pieces::critical(critical)),
        Item::Liveness(live) => arranged(pieces::live(live)),
        Item::Response(response) => printer.response(response),
        Item::Fairness(fairness) => arranged(pieces::fairness(fairness)),
        Item::System(system) => arranged(pieces::system(system)),
        Item::Shape(shape) => arranged(pieces::shape(shape)),
        Item::Constant(constant) => printer.definition("const", constant),
        Item::Definition(definition) => printer.definition("def", definition),
        Item::Procedure(procedure) => printer.procedure(procedure),
        Item::Type(definition) => printer.type_definition(definition),
        Item::Variables(variables) => printer.variables(variables),
        Item::Action(action) => printer.action(action),
        Item::Initial(initial) => printer.constraint("init ", &initial.condition),
        Item::Final(termination) => printer.constraint("final when ", &termination.condition),
        Item::Assumption(assumption) => printer.constraint("assume ", &assumption.condition),
        Item::Parameters(parameters) => {
            arranged(Construct::filled("param", pieces::name_pieces(&parameters.names)))
        }
        Item::Safety(safety) => printer.safety(safety),
    };
    on_new_line(start, doc, source)
}

fn component(component: &Component, source: Source<'_>) -> Doc {
    let mut inside = component.items.iter().map(|item| component_item(item, source)).collect_vec();
    inside.push(Doc::Comments { before: component.span.end.saturating_sub(1), keeps_blank_lines: true });
    let head = Doc::plain(format!("component {} {{", component.name.text));
    Doc::group(vec![head, Doc::Indented(inside), Doc::Hard, Doc::plain("}")]).broken()
}

fn component_item(item: &ComponentItem, source: Source<'_>) -> Doc {
    let listed = |pieces: Construct| {
        // The tree does not record the span of the keyword.
        let first = pieces.pieces().next().map_or(0, |piece| piece.at);
        let start = source.word_before(&pieces.head, first).unwrap_or(first);
        (start, construct(start, &pieces, source))
    };
    let printer = |span: &Span| Printer::new(source, span.start);

    let (start, doc) = match item {
        ComponentItem::States(names) => listed(Construct::filled("states", pieces::name_pieces(names))),
        ComponentItem::Init(set) => listed(Construct::filled("init", pieces::set_pieces(set))),
        ComponentItem::Final(set) => listed(Construct::filled("final", pieces::set_pieces(set))),
        ComponentItem::FinalWhen(Constraint { condition, span }) => {
            (span.start, printer(span).constraint("final when ", condition))
        }
        ComponentItem::Variables(inner @ Variables { span, .. }) => {
            (span.start, printer(span).variables(inner))
        }
        ComponentItem::Transition(inner @ Transition { behavior, span, .. }) => {
            (span.start, printer(span).transition(pieces::transition_text(inner), behavior))
        }
        ComponentItem::Guard(Guard { port, states, condition, span }) => {
            let pieces = Construct::filled(format!("guard {}:", port.text), pieces::set_pieces(states));
            let doc = match condition {
                None => construct(span.start, &pieces, source),
                Some(_) => {
                    printer(span).guarded(vec![Doc::plain(pieces.one_line())], condition.as_ref(), None)
                }
            };
            (span.start, doc)
        }
    };

    on_new_line(start, doc, source)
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
    Doc::group(parts).broken_if(has_comments)
}

/// Lays out the body of a rule or link, preceded by `|` if it `is_alternative`. Each segment starts a new
/// line unless all fit on one.
fn body(segments: &[Segment], is_alternative: bool, source: Source<'_>) -> Option<[Doc; 3]> {
    let first = segments.first()?.first()?;
    let last = segments.last()?.last()?;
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
