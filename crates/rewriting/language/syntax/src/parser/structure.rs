//! Parses structural conditions: atoms such as `x left y` inside `wsks { … }`, and arrangements such as
//! `some a left of some b` outside it.
//!
//! Their keywords are contextual. A relation is a keyword only after a variable or a set, and `some` only
//! before a set that is followed by a relation.

use nom::Parser;
use nom::combinator::cut;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::{Ident, shortened};
use paramcheck_text::source::Span;

use super::input::{Input, ParseResult, name};
use super::item::qualified;
use crate::ast::WsksName;
use crate::ast::quantified_interaction::Side;
use crate::ast::structure::{Arrangement, Position, Relation, StructuralAtom};
use crate::codes;
use crate::vocabulary::{Symbol, TokenKind};

/// The keywords of structural atoms.
const WORDS: [&str; 9] = ["left", "right", "above", "below", "within", "meets", "next", "first", "last"];

/// The relations of arrangements, for hints.
const RELATIONS: &str = "`left of`, `right of`, `above`, `below`, `within P`, `meets` and `link+`";

/// Whether the relation of a structural atom comes next.
pub(super) fn at_word(input: Input<'_>) -> bool {
    WORDS.contains(&input.word()) || at_closure(input)
}

/// Whether the transitive closure of a link comes next, as in `next+`.
pub(super) fn at_closure(input: Input<'_>) -> bool {
    input.kind() == TokenKind::Name && input.is_ahead(1, Symbol::Plus)
}

fn malformed(message: impl Into<String>, span: Span, label: &str) -> Diagnostic {
    Diagnostic::new(&codes::MALFORMED_RELATION, message, span, label)
}

fn set(input: Input<'_>) -> ParseResult<'_, WsksName> {
    let (input, (component, name)) =
        cut(qualified("a state, a component type or a predicate")).parse(input)?;
    Ok((input, WsksName { component, name }))
}

/// Parses the relation that comes next, if any, excluding `of` and ports.
fn relation(input: Input<'_>) -> ParseResult<'_, Option<Relation>> {
    let relation = match input.word() {
        _ if at_closure(input) => {
            return Ok((input.advance().advance(), Some(Relation::Closure(input.ident()))));
        }
        "left" => Relation::Side(Side::Left),
        "right" => Relation::Side(Side::Right),
        "above" => Relation::Above,
        "below" => Relation::Below,
        "meets" => Relation::Meets(None, None),
        "within" => {
            let (rest, predicate) = cut(name("a predicate")).parse(input.advance())?;
            if rest.kind() != TokenKind::Name {
                let span = rest.span_from(input.peek().span);
                let help = "write `x within P y` or `some a within P some b`; for a single \
                    component, write `x within P x`";
                let message = "`within` must be followed by a predicate and a second component";
                return rest.fail(malformed(message, span, "").help(help));
            }
            return Ok((rest, Some(Relation::Within(predicate))));
        }
        _ => return Ok((input, None)),
    };
    Ok((input.advance(), Some(relation)))
}

/// Parses the rest of an atom whose first operand is `left`. The input must satisfy [`at_word`].
pub(super) fn atom(input: Input<'_>, left: WsksName) -> ParseResult<'_, StructuralAtom> {
    assert!(at_word(input), "the caller has seen the relation");

    let start = left.span();
    let word = input.word();
    let (subject, port) = with_port(input, left, word);

    let (rest, position) = match relation(input)? {
        (rest, Some(Relation::Meets(..))) => {
            let (rest, (other, other_port)) = second(rest, word)?;
            (rest, Position::Related(Relation::Meets(port, other_port), other))
        }
        (rest, Some(relation)) => {
            let (rest, (other, _)) = second(rest, word)?;
            (rest, Position::Related(relation, other))
        }
        (_, None) if word == "next" => {
            let (rest, (other, _)) = second(input.advance(), word)?;
            let (rest, among) = among(rest)?;
            (rest, Position::Next(other, among))
        }
        (_, None) => {
            let (rest, Some(among)) = among(input.advance())? else {
                let help = format!(
                    "specify a set of components, as in `{} {word} in Node`",
                    shortened(&subject.text)
                );
                let message = format!("missing `in` after `{word}`");
                return input.fail(malformed(message, input.advance().gap(), "expected `in`").help(help));
            };
            (rest, Position::End(if word == "first" { Side::Left } else { Side::Right }, among))
        }
    };

    Ok((rest, StructuralAtom { subject, position, span: rest.span_from(start) }))
}

/// Parses `in S`, if it comes next.
fn among(input: Input<'_>) -> ParseResult<'_, Option<WsksName>> {
    if input.word() == "in" { set.map(Some).parse(input.advance()) } else { Ok((input, None)) }
}

/// Parses the variable after the relation `word`, with its optional port. An `of` or `to` before it is
/// reported.
fn second<'a>(mut input: Input<'a>, word: &str) -> ParseResult<'a, (Ident, Option<Ident>)> {
    let after = input.advance();
    if matches!(input.word(), "of" | "to") && after.kind() == TokenKind::Name && after.word() != "in" {
        let message = format!("`{word}` is written without `{}` in a `wsks` formula", input.word());
        input.report(
            malformed(message, input.peek().span, "remove this word").help(format!("write `x {word} y`")),
        );
        input = after;
    }
    let (input, (component, name)) = qualified("a variable").parse(input)?;
    Ok((input, with_port(input, WsksName { component, name }, word)))
}

/// Splits an operand `x` or `x.p` of the relation `word` into a variable and a port. A port is reported
/// unless the relation is `meets`.
fn with_port(input: Input<'_>, written: WsksName, word: &str) -> (Ident, Option<Ident>) {
    let span = written.span();
    let Some(variable) = written.component else { return (written.name, None) };
    if word != "meets" {
        let message = format!("`{word}` takes a variable, found `{}`", shortened(input.slice(span)));
        let help = "only `meets` takes ports; test the state separately, as in `x in busy & x left y`";
        input.report(malformed(message, span, "expected a variable").help(help));
    }
    (variable, Some(written.name))
}

/// Whether an arrangement comes next, possibly a malformed one.
pub(super) fn begins_arrangement(input: Input<'_>) -> bool {
    if input.word() != "some" || !super::live::begins_state(input.advance()) {
        return false;
    }
    let after = input.advance().advance();
    let after = if after.at(Symbol::Dot) { after.advance().advance() } else { after };
    at_word(after) || (after.kind() == TokenKind::Name && after.advance().word() == "some")
}

/// Parses `some S left of some S …`. The input must satisfy [`begins_arrangement`].
pub(super) fn arrangement(start: Input<'_>) -> ParseResult<'_, Arrangement> {
    assert!(begins_arrangement(start), "the caller has seen `some`");

    let (mut input, first) = set(start.advance())?;
    let mut rest = Vec::new();
    while let (after, Some(relation)) = relation(input)? {
        let help = format!("write `some a {} some b`", shortened(&relation.in_arrangement()));
        input = after;
        if matches!(relation, Relation::Side(_)) {
            input = skip(input, "of", &help);
        }
        let (after, set) = set(skip(input, "some", &help))?;
        rest.push((relation, set));
        input = after;
    }
    if rest.is_empty() || at_word(input) {
        let help = match at_word(input) {
            true => "`next`, `first` and `last` require a `wsks` formula: `wsks { ex1 x, y: x \
                next y & x in a & y in b }`"
                .to_owned(),
            false => format!("the relations are {RELATIONS}"),
        };
        let message = format!("{} is not a valid relation in an arrangement", input.found());
        return input.fail(malformed(message, input.peek().span, "expected a relation").help(help));
    }
    Ok((input, Arrangement { first, rest, span: input.span_from(start.peek().span) }))
}

/// Skips `word`. If it is missing, reports an error and continues.
fn skip<'a>(input: Input<'a>, word: &str, help: &str) -> Input<'a> {
    if input.word() == word {
        return input.advance();
    }
    let message = format!("missing `{word}` after `{}`", shortened(input.slice(input.previous())));
    input.report(malformed(message, input.gap(), &format!("expected `{word}`")).help(help));
    input
}
