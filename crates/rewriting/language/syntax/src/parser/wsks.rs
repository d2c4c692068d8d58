//! Parses formulas over components, written `wsks { … }`.
//!
//! From lowest to highest precedence, the operators are: quantifiers, whose scope extends as far to the right
//! as possible; `=>` (right-associative) and `<=>`; `|`; `&`; and `!`. Mixing `=>` with `<=>`, or chaining
//! `<=>`, requires parentheses, because MONA and human readers would disagree about the grouping.
//!
//! The words `ex1 all1 ex2 all2 in notin sub true false` are keywords only inside a formula. They are
//! ordinary names elsewhere, and also after `in`.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::operators::{Next, Pending, Start, Unclosed, operators};
use paramcheck_text::source::Span;

use super::input::{Input, ParseResult};
use super::item::begins_item;
use super::mistakes::{is_word_not, wrong_connective};
use crate::ast::{Wsks, WsksFormula, WsksQuantified};
use crate::codes;
use crate::vocabulary::{Symbol, TokenKind};

mod atom;
mod quantifier;

use atom::operand;
use quantifier::{colon, quantifier, variables};

/// The maximum nesting depth of parentheses, quantifiers and other operators.
const MAX_DEPTH: usize = 200;

/// The keywords of the quantifiers.
const QUANTIFIERS: [&str; 4] = ["ex1", "all1", "ex2", "all2"];
/// The words that cannot be used as variable names.
const WORDS: [&str; 9] = ["ex1", "all1", "ex2", "all2", "in", "notin", "sub", "true", "false"];

/// Whether `wsks {` comes next.
pub(super) fn begins(input: Input<'_>) -> bool {
    input.at_word("wsks") && input.is_ahead(1, Symbol::LeftBrace)
}

/// Parses `wsks { … }`. The input must satisfy [`begins`]. Errors between the braces are reported, and
/// parsing resumes after the closing brace.
pub(super) fn block(input: Input<'_>) -> (Input<'_>, Wsks) {
    assert!(begins(input), "the caller has seen `wsks` and its brace");

    let start = input.peek().span;
    let open = input.peek_at(1).span;
    let inside = input.advance().advance();
    let (rest, formula) = match operators(inside, start_operand, next) {
        Ok((rest, formula)) => {
            report_tail(rest);
            (rest, formula)
        }
        Err(error) => (inside.recover(error), WsksFormula::Constant(true, open)),
    };
    let rest = close_block(rest, open);
    (rest, Wsks { formula, span: rest.span_from(start) })
}

/// Reports unexpected tokens between a formula and the end of its block.
fn report_tail(input: Input<'_>) {
    let token = input.peek();
    match token.kind {
        TokenKind::Symbol(Symbol::RightBrace) | TokenKind::End => {}
        TokenKind::Symbol(Symbol::Semicolon) if !input.is_ahead(1, Symbol::RightBrace) => {}
        TokenKind::Symbol(Symbol::Semicolon) => input.report(
            Diagnostic::new(
                &codes::UNEXPECTED,
                "unexpected `;` inside a `wsks` formula",
                token.span,
                "expected `}`",
            )
            .help("the braces enclose a single formula, so put the `;` after them"),
        ),
        TokenKind::Symbol(Symbol::RightParen) => input.report(Diagnostic::new(
            &codes::UNMATCHED_BRACKET,
            "unmatched `)`",
            token.span,
            "no matching `(`",
        )),
        _ if begins_item(input) => {}
        _ => input.report_expected("`&`, `|`, `=>`, `<=>` or `}`"),
    }
}

/// Skips past the `}` that matches the brace at `open`. If it is missing, reports an error and continues.
fn close_block(mut input: Input<'_>, open: Span) -> Input<'_> {
    // The number of open braces inside the block, which have already been reported.
    let mut inner = 0_usize;
    loop {
        if input.at(Symbol::LeftBrace) {
            inner += 1;
        } else if input.at(Symbol::RightBrace) {
            if inner == 0 {
                return input.advance();
            }
            inner -= 1;
        }
        let is_stray = input.at(Symbol::Semicolon) && input.is_ahead(1, Symbol::RightBrace);
        if input.is_at_end() || begins_item(input) || (input.at(Symbol::Semicolon) && !is_stray) {
            input.report(
                Diagnostic::new(
                    &codes::UNTERMINATED_BLOCK,
                    "unclosed `wsks` formula",
                    input.gap(),
                    "expected `}`",
                )
                .label(open, "to close this")
                .help("end the formula with `}` and the definition with `;`"),
            );
            return input;
        }
        input = input.advance();
    }
}

/// The precedence levels of `=>` and `<=>`.
const IMPLIES: u8 = 0;
const IFF: u8 = 1;

/// Parses a `(`, a negation, a quantifier with its variables, or an atom.
fn start_operand<'a>(
    input: Input<'a>,
    pending: &Pending<'static, WsksFormula>,
) -> ParseResult<'a, Start<'static, WsksFormula>> {
    if pending.depth() > MAX_DEPTH {
        return input.fail(too_deep(input.previous()));
    }
    let span = input.peek().span;
    let negation = || Start::Prefix(Box::new(|inner, span| WsksFormula::Not(Box::new(inner), span)));
    let (rest, found) = if input.at(Symbol::LeftParen) {
        (input.advance(), Start::Open(Unclosed::Report, Box::new(|inner, _| inner)))
    } else if input.at(Symbol::Not) || input.at(Symbol::Tilde) {
        (input.advance(), negation())
    } else if let Some(quantifier) = quantifier(input) {
        let (rest, variables) = variables(input.advance())?;
        let bind = move |body, _| {
            WsksFormula::Quantified(WsksQuantified { quantifier, variables, body: Box::new(body), span })
        };
        (colon(rest, quantifier), Start::Binder(Box::new(bind)))
    } else if is_word_not(input) && !is_relation(input.advance()) {
        input.report(wrong_connective(input, "!"));
        (input.advance(), negation())
    } else {
        return operand(input).map(|(rest, atom)| (rest, Start::Operand(atom)));
    };
    if pending.depth() == MAX_DEPTH { rest.fail(too_deep(span)) } else { Ok((rest, found)) }
}

/// Parses a connective. Other spellings are reported and accepted.
fn next<'a>(
    input: Input<'a>,
    pending: &Pending<'static, WsksFormula>,
    _: &WsksFormula,
) -> ParseResult<'a, Next<'static, WsksFormula>> {
    let (rest, level) = match input.kind() {
        TokenKind::Symbol(Symbol::FatArrow) => (input.advance(), IMPLIES),
        TokenKind::Symbol(Symbol::DoubleArrow) => (input.advance(), IFF),
        TokenKind::Symbol(Symbol::RightArrow) => {
            input.report(wrong_connective(input, "=>"));
            (input.advance(), IMPLIES)
        }
        // `<->` is lexed as `<-` and `>`.
        TokenKind::Symbol(Symbol::LeftArrow) if input.is_ahead(1, Symbol::RightAngle) => {
            let span = input.peek().span.to(input.peek_at(1).span);
            let message = "`<->` is written `<=>`";
            input.report(Diagnostic::new(&codes::WRONG_CONNECTIVE, message, span, "expected `<=>`"));
            (input.advance().advance(), IFF)
        }
        _ => return connective(input),
    };
    if pending.infix(IFF).is_some() || level == IFF && pending.infix(IMPLIES).is_some() {
        return input.fail(mixed(input));
    }
    let arrow = if level == IFF { WsksFormula::Iff } else { WsksFormula::Implies };
    Ok((rest, Next::Right(level, Box::new(move |left, right, _| Ok(arrow(Box::new(left), Box::new(right)))))))
}

fn too_deep(span: Span) -> Diagnostic {
    Diagnostic::new(
        &codes::NESTED_TOO_DEEP,
        format!("parentheses and operators are nested more than {MAX_DEPTH} levels deep"),
        span,
        "",
    )
    .help(
        "split the formula and combine the parts with `&`, `|` and `!`, as in `error \
         e = wsks { … } & inner;`",
    )
}

fn mixed(input: Input<'_>) -> Diagnostic {
    input
        .diagnose(
            &codes::MIXED_ARROWS,
            format!("{} cannot be combined with another arrow without parentheses", input.found()),
            "ambiguous grouping",
        )
        .help("write `(a => b) <=> c` or `a => (b <=> c)`")
}

/// Whether a relation comes next.
fn is_relation(input: Input<'_>) -> bool {
    matches!(input.kind(), TokenKind::Symbol(Symbol::Equal | Symbol::NotEqual | Symbol::DoubleEqual))
        || ["in", "notin", "sub"].iter().any(|word| input.at_word(word))
        || (super::structure::at_word(input) && input.peek_at(1).kind == TokenKind::Name)
        || super::structure::at_closure(input)
}

/// The precedence levels of `|` and `&`. The arrows bind less tightly.
const OR: u8 = 2;
const AND: u8 = 3;

/// Parses `&` or `|`. Other spellings are reported and accepted.
fn connective(input: Input<'_>) -> ParseResult<'_, Next<'static, WsksFormula>> {
    let (right, next) = match input.word().to_ascii_lowercase().as_str() {
        "&" | "&&" | "and" => ("&", Next::list(AND, WsksFormula::And)),
        "|" | "||" | "or" => ("|", Next::list(OR, WsksFormula::Or)),
        _ => return Ok((input, Next::End)),
    };
    if input.word() != right {
        input.report(wrong_connective(input, right));
    }
    Ok((input.advance(), next))
}
