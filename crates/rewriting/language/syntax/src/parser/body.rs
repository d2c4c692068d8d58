//! Parses rule bodies: binders, interactions, patterns and atoms.

use nom::Parser;
use nom::combinator::cut;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::{Ident, lex, shortened};
use paramcheck_text::source::Span;

use super::input::{Input, ParseResult, arguments, keyword, name, names, symbol};
use super::item::{begins_item, qualified};
use super::{data, quantified_interaction, while_at};
use crate::ast::{Atom, Body, Forbid, Interaction, PortAtom};
use crate::codes;
use crate::vocabulary::{Keyword, Symbol, TokenKind};

/// The sections of a body, in the order in which they must appear.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    Binders,
    Interactions,
    Forbids,
    Atoms,
}

/// Parses the body of a rule, up to `|` or `;`. Sections that are out of order are reported but still parsed.
pub(crate) fn body(input: Input<'_>) -> ParseResult<'_, Body> {
    let start = input.peek().span;
    let mut body = Body {
        fresh: Vec::new(),
        interactions: Vec::new(),
        forbids: Vec::new(),
        atoms: Vec::new(),
        span: start,
    };
    let mut stage = Stage::Binders;
    let mut input = input;
    let mut has_atoms = false;

    loop {
        let (found, is_late) = match input.kind() {
            TokenKind::Keyword(Keyword::New) => (Stage::Binders, stage > Stage::Binders),
            TokenKind::Name if stage == Stage::Binders && glued_variable(input).is_some() => {
                (Stage::Binders, false)
            }
            TokenKind::Name if is_foreign_binder(input) => {
                return input.fail(foreign_binder(input));
            }
            TokenKind::Name if is_loop(input) => return input.fail(loop_in_rule(input)),
            TokenKind::Symbol(Symbol::LeftAngle) => (Stage::Interactions, stage >= Stage::Interactions),
            TokenKind::Keyword(Keyword::Forbid) => (Stage::Forbids, stage > Stage::Forbids),
            TokenKind::Name | TokenKind::Symbol(Symbol::LeftParen) if !has_atoms => (Stage::Atoms, false),
            _ => break,
        };
        if is_late {
            input.report(out_of_order(input, found, stage));
        }

        input = match found {
            Stage::Binders => {
                let (rest, fresh) = binders(input)?;
                body.fresh.extend(fresh);
                rest
            }
            Stage::Interactions => {
                let (rest, interactions) = group(input)?;
                body.interactions.extend(interactions);
                rest
            }
            Stage::Forbids => {
                let (rest, forbids) = forbids(input)?;
                body.forbids.extend(forbids);
                rest
            }
            Stage::Atoms => {
                let (rest, atoms) = atoms(input)?;
                has_atoms = true;
                body.atoms = atoms;
                rest
            }
        };
        // The stage never decreases, even after a section that is out of order.
        stage = stage.max(found);
    }

    if !has_atoms {
        let is_body_end = matches!(
            input.kind(),
            TokenKind::End | TokenKind::Symbol(Symbol::Semicolon | Symbol::Bar | Symbol::DoubleBar)
        );
        if !is_body_end && !begins_item(input) {
            return input.expected("an atom such as `Node(x)`");
        }
        input.report(no_atoms(input.gap(), "expected an atom such as `Node(x)`"));
    }

    body.span = input.span_from(start);
    Ok((input, body))
}

fn no_atoms(span: Span, label: &str) -> Diagnostic {
    Diagnostic::new(&codes::NO_ATOMS, "a rule needs at least one atom", span, label)
        .help("create a component, as in `Node(x)`, or use a predicate, as in `Chain(x, y)`")
}

fn out_of_order(input: Input<'_>, found: Stage, stage: Stage) -> Diagnostic {
    let (message, help) = match found {
        Stage::Interactions if stage == Stage::Interactions => (
            "a rule can have only one group of interactions",
            "put all interactions in a single `<…>`, separated by `+`",
        ),
        Stage::Binders => ("misplaced `new`", "`new …` must come first in a rule body"),
        Stage::Interactions => (
            "misplaced interactions",
            "interactions must come after `new …`, and before `forbid` and the atoms",
        ),
        Stage::Forbids | Stage::Atoms => ("misplaced `forbid`", "`forbid` must come before the atoms"),
    };
    input.diagnose(&codes::BODY_ORDER, message, "").help(help)
}

/// Returns the variable if the next token is a binder without a space, as in `νy`. The lexer reads that as one name.
fn glued_variable(input: Input<'_>) -> Option<Ident> {
    if input.is_ahead(1, Symbol::LeftParen) || input.is_ahead(1, Symbol::LeftBracket) {
        return None;
    }

    let text = input.word().strip_prefix(['ν', '\u{1d708}'])?;
    let first = *lex(input.language(), text).tokens.first()?;
    if first.kind != TokenKind::Name || first.text(text) != text {
        return None;
    }

    let end = input.peek().span.end;
    Some(Ident { text: text.to_owned(), span: Span { start: end - text.len(), end } })
}

/// Whether the next token is a binder from another language, such as `exists`. A binder is followed by a
/// variable, whereas an atom is followed by parentheses.
fn is_foreign_binder(input: Input<'_>) -> bool {
    ["exists", "ex", "ex1", "let", "nu"].contains(&input.word()) && input.peek_at(1).kind == TokenKind::Name
}

fn foreign_binder(input: Input<'_>) -> Diagnostic {
    let variable = input.advance().word();
    input
        .diagnose(
            &codes::UNEXPECTED,
            format!("variables are bound with `new`, not {}", input.found()),
            "expected `new`",
        )
        .help(format!("write `new {} . …`", shortened(variable)))
}

/// Whether `for i` or `forall i` comes next.
fn is_loop(input: Input<'_>) -> bool {
    matches!(input.word(), "for" | "forall" | "foreach") && input.peek_at(1).kind == TokenKind::Name
}

fn loop_in_rule(input: Input<'_>) -> Diagnostic {
    input.diagnose(&codes::UNEXPECTED, "a rule cannot contain a loop", "").help(
        "for any number of components, use a shape such as `system ring many Node by next;`, or a recursive rule",
    )
}

/// Parses `new x, y .`, or several binders in a row (`νx νy .`).
fn binders(input: Input<'_>) -> ParseResult<'_, Vec<Ident>> {
    let mut fresh = Vec::new();
    let mut input = input;
    let start = input.peek().span;
    loop {
        if let Some(variable) = glued_variable(input) {
            fresh.push(variable);
            input = input.advance();
            if !input.at(Symbol::Comma) {
                continue;
            }
            if input.advance().at_keyword(Keyword::New) || glued_variable(input.advance()).is_some() {
                input = input.advance();
                continue;
            }
        } else if !input.at_keyword(Keyword::New) {
            break;
        }

        let (rest, list) = cut(names("a variable")).parse(input.advance())?;
        fresh.extend(list);
        input = rest;
    }

    if input.at(Symbol::Dot) {
        return Ok((input.advance(), fresh));
    }
    input.report(
        input
            .missing(&codes::MISSING_DOT, ".")
            .label(start, "to end this list of variables")
            .help("write `new x, y .` before the interactions"),
    );
    Ok((input, fresh))
}

/// Parses `<out(x) in(y) + …>`, which may be empty.
pub(crate) fn group(input: Input<'_>) -> ParseResult<'_, Vec<Interaction>> {
    let (mut input, open) = symbol(Symbol::LeftAngle, "`<`").parse(input)?;
    let mut interactions = Vec::new();
    if input.at(Symbol::RightAngle) {
        return Ok((input.advance(), interactions));
    }
    loop {
        let (rest, next) = cut(interaction).parse(input)?;
        interactions.push(next);
        input = rest;
        let begins_atom = input.peek_at(1).kind == TokenKind::Name;
        let is_wrong = (input.at(Symbol::Bar) || input.at(Symbol::Ampersand) || input.at(Symbol::Semicolon))
            && begins_atom
            && !begins_item(input.advance());
        if is_wrong {
            input.report(wrong_separator(input, "interactions must be separated by `+`"));
        } else if !input.at(Symbol::Plus) {
            break;
        }
        input = input.advance();
    }
    let (input, ()) = input.close(open, Symbol::RightAngle)?;
    Ok((input, interactions))
}

fn wrong_separator(input: Input<'_>, message: &str) -> Diagnostic {
    input.diagnose(&codes::WRONG_SEPARATOR, message, "").help(
        "separate the ports of an interaction with spaces, as in `out(x) in(y)`, and \
         separate interactions with `+`",
    )
}

/// Whether a port atom starts here. A keyword before `(` is treated as a misused name.
fn begins_port_atom(input: Input<'_>) -> bool {
    match input.kind() {
        TokenKind::Name => true,
        TokenKind::Keyword(_) => input.is_ahead(1, Symbol::LeftParen),
        _ => false,
    }
}

/// Parses a sequence of port atoms and quantified participants, optionally separated by `·`.
fn interaction(mut input: Input<'_>) -> ParseResult<'_, Interaction> {
    let start = input.peek().span;
    let mut atoms = Vec::new();
    let mut quantified = Vec::new();
    loop {
        input = if let Some(quantifier) = quantified_interaction::quantifier(input) {
            let (rest, next) = quantified_interaction::quantified(quantifier, input)?;
            quantified.push(next);
            rest
        } else {
            let (rest, next) = cut(port_atom).parse(input)?;
            atoms.push(next);
            rest
        };
        if input.at(Symbol::Comma) && input.peek_at(1).kind == TokenKind::Name {
            input.report(wrong_separator(input, "unexpected `,` between ports or interactions"));
            input = input.advance();
        } else if input.at(Symbol::MiddleDot) {
            input = input.advance();
        } else if !begins_port_atom(input) {
            break;
        }
    }
    Ok((input, Interaction { atoms, quantified, span: input.span_from(start) }))
}

fn port_atom(input: Input<'_>) -> ParseResult<'_, PortAtom> {
    let start = input.peek().span;
    let (input, (qualifier, name)) = qualified("a port with its variable, such as `out(x)`").parse(input)?;
    if let Some(owner) = qualifier.as_ref()
        && !input.at(Symbol::LeftParen)
    {
        let help = format!("write `{}({})`", shortened(&name.text), shortened(&owner.text));
        let message = "a port takes its component as an argument";
        return input
            .fail(Diagnostic::new(&codes::UNEXPECTED, message, input.span_from(start), "").help(help));
    }
    let (input, arguments) = cut(arguments("a variable")).parse(input)?;
    Ok((input, PortAtom { qualifier, name, arguments, span: input.span_from(start) }))
}

/// Parses any number of `forbid` clauses.
pub(crate) fn forbids(input: Input<'_>) -> ParseResult<'_, Vec<Forbid>> {
    while_at(|kind| kind == TokenKind::Keyword(Keyword::Forbid), forbid).parse(input)
}

/// Parses `forbid <…>` or `forbid name <…>`.
fn forbid(input: Input<'_>) -> ParseResult<'_, Forbid> {
    let (input, start) = keyword(Keyword::Forbid).parse(input)?;
    let is_misused = matches!(input.kind(), TokenKind::Keyword(_)) && input.is_ahead(1, Symbol::LeftAngle);
    let (input, name) = if input.kind() == TokenKind::Name || is_misused {
        name("a name for the pattern").map(Some).parse(input)?
    } else {
        (input, None)
    };
    let (input, patterns) = cut(group).parse(input)?;
    Ok((input, Forbid { name, patterns, span: input.span_from(start) }))
}

/// Parses a parenthesized list of atoms, or a single atom without parentheses.
fn atoms(input: Input<'_>) -> ParseResult<'_, Vec<Atom>> {
    if !input.at(Symbol::LeftParen) {
        return bare_atoms(input);
    }
    let open = input.peek().span;
    let mut input = input.advance();
    let mut atoms = Vec::new();
    if input.at(Symbol::RightParen) {
        input.report(no_atoms(open.to(input.peek().span), "expected an atom between these parentheses"));
        return Ok((input.advance(), atoms));
    }
    loop {
        let (rest, next) = cut(atom).parse(input)?;
        atoms.push(next);
        input = rest;
        if input.at(Symbol::Comma) {
            input = input.advance();
            if input.at(Symbol::RightParen) {
                break;
            }
        } else if input.kind() == TokenKind::Name && !begins_item(input) {
            input.report(input.missing(&codes::MISSING_COMMA, ","));
        } else {
            break;
        }
    }
    let (input, ()) = input.close(open, Symbol::RightParen)?;
    Ok((input, atoms))
}

fn bare_atoms(input: Input<'_>) -> ParseResult<'_, Vec<Atom>> {
    let (mut input, first) = atom(input)?;
    let mut atoms = vec![first];
    while input.at(Symbol::Comma) {
        if atoms.len() == 1 {
            input.report(
                input
                    .diagnose(&codes::BARE_ATOMS, "multiple atoms must be enclosed in parentheses", "")
                    .help("write `(A(x), B(y))`"),
            );
        }
        let (rest, next) = cut(atom).parse(input.advance())?;
        atoms.push(next);
        input = rest;
    }
    Ok((input, atoms))
}

/// Parses `Node(x)`, `Node[busy](x)` or `Chain(x, y)`.
fn atom(input: Input<'_>) -> ParseResult<'_, Atom> {
    let start = input.peek().span;
    let (input, name) = name("a component type or predicate").parse(input)?;
    let (input, start_of) = data::start(input)?;
    let (input, arguments) = cut(arguments("a variable")).parse(input)?;
    Ok((
        input,
        Atom {
            name,
            initial: start_of.states,
            values: start_of.values,
            arguments,
            part: None,
            span: input.span_from(start),
        },
    ))
}
