//! Parses the atoms of formulas over components: `x in busy`, `x = y`, `X sub Y`, `true` and `false`.

use nom::Parser;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::nearest::suggestion;
use paramcheck_text::reading::shortened;
use paramcheck_text::source::Span;

use super::{QUANTIFIERS, is_relation};
use crate::ast::{WsksAtom, WsksFormula, WsksName, WsksRelation};
use crate::codes;
use crate::parser::input::{Input, ParseResult};
use crate::parser::item::qualified;
use crate::parser::structure;
use crate::vocabulary::{Symbol, TokenKind};

/// Parses `true`, `false`, or an atom such as `x in busy`.
pub(super) fn operand(input: Input<'_>) -> ParseResult<'_, WsksFormula> {
    let token = input.peek();
    let text = input.text_of(token);
    match token.kind {
        TokenKind::Name if matches!(text, "true" | "false") && !is_relation(input.advance()) => {
            Ok((input.advance(), WsksFormula::Constant(text == "true", token.span)))
        }
        TokenKind::Name if structure::at_closure(input) => input.fail(
            malformed("relations are infix in a `wsks` formula", token.span)
                .help(format!("write `x {}+ y`", shortened(text))),
        ),
        TokenKind::Name if input.is_ahead(1, Symbol::LeftParen) && input.is_ahead(3, Symbol::Comma) => {
            input.fail(malformed("a link cannot be tested inside a `wsks` formula", token.span).help(
                format!("use a quantifier instead: `exists x, y in Node: {}(x, y) & …`", shortened(text)),
            ))
        }
        TokenKind::Name if input.is_ahead(1, Symbol::LeftParen) => input.fail(
            malformed(format!("`{}(…)` is not valid in a `wsks` formula", shortened(text)), token.span)
                .help(format!("to test the state of `x`, write `x in {}`", shortened(text))),
        ),
        TokenKind::Name => atom(input),
        TokenKind::Symbol(Symbol::Hash) => input.fail(
            malformed("a count cannot be used inside a `wsks` formula", token.span)
                .help("move the count outside the braces: `#busy >= 2 & wsks { … }`"),
        ),
        TokenKind::Keyword(_) if !token.starts_line => atom(input),
        _ => input.expected("a formula such as `x in busy`, `x = y` or `ex1 x: …`"),
    }
}

/// Parses an atom such as `x in busy`, `x = y` or `X sub Y`.
fn atom(start: Input<'_>) -> ParseResult<'_, WsksFormula> {
    let (input, left) = operand_name(start, "a variable")?;
    if structure::at_word(input) {
        let (input, atom) = structure::atom(input, left)?;
        return Ok((input, WsksFormula::Structural(Box::new(atom))));
    }
    let (input, relation) = relation(input, &left)?;
    let what = match relation {
        WsksRelation::In | WsksRelation::NotIn => "a state, a component type or a set",
        WsksRelation::Sub => "a set, a state or a component type",
        WsksRelation::Equal | WsksRelation::NotEqual => "a variable",
    };
    let (input, right) = operand_name(input, what)?;
    Ok((
        input,
        WsksFormula::Atom(WsksAtom { left, relation, right, span: input.span_from(start.peek().span) }),
    ))
}

fn operand_name<'a>(input: Input<'a>, what: &'static str) -> ParseResult<'a, WsksName> {
    let (input, (component, name)) = qualified(what).parse(input)?;
    Ok((input, WsksName { component, name }))
}

fn malformed(message: impl Into<String>, span: Span) -> Diagnostic {
    Diagnostic::new(&codes::MALFORMED_CONDITION, message, span, "expected a condition such as `x in busy`")
}

/// Parses the relation after the operand `left`. Common misspellings are reported and accepted.
fn relation<'a>(input: Input<'a>, left: &WsksName) -> ParseResult<'a, WsksRelation> {
    let token = input.peek();
    let text = input.text_of(token);
    let found = match token.kind {
        TokenKind::Symbol(Symbol::Equal) => Some(WsksRelation::Equal),
        TokenKind::Symbol(Symbol::NotEqual) => Some(WsksRelation::NotEqual),
        TokenKind::Name => match text {
            "in" => Some(WsksRelation::In),
            "notin" => Some(WsksRelation::NotIn),
            "sub" => Some(WsksRelation::Sub),
            _ => None,
        },
        _ => None,
    };
    if let Some(relation) = found {
        return Ok((input.advance(), relation));
    }

    let typo = |span: Span, right: WsksRelation| {
        let message = format!("`{}` is written `{}`", shortened(input.slice(span)), right.spelling());
        input.report(
            Diagnostic::new(&codes::MALFORMED_CONDITION, message, span, "")
                .help(format!("write `{}`", right.spelling())),
        );
        right
    };
    match token.kind {
        TokenKind::Symbol(Symbol::DoubleEqual) => {
            Ok((input.advance(), typo(token.span, WsksRelation::Equal)))
        }
        TokenKind::Name if matches!(text, "subset" | "subseteq") => {
            Ok((input.advance(), typo(token.span, WsksRelation::Sub)))
        }
        TokenKind::Name if text == "not" && input.advance().at_word("in") => {
            let both = token.span.to(input.peek_at(1).span);
            Ok((input.advance().advance(), typo(both, WsksRelation::NotIn)))
        }

        TokenKind::Symbol(Symbol::LeftParen) => {
            let state = shortened(input.slice(left.span()));
            input.fail(
                malformed(format!("`{state}(…)` is not valid in a `wsks` formula"), left.span())
                    .help(format!("to test the state of `x`, write `x in {state}`")),
            )
        }

        _ => {
            let name = shortened(input.slice(left.span()));
            let quantifier = QUANTIFIERS.iter().find(|word| name.eq_ignore_ascii_case(word));
            let help = if left.component.is_none() && name == "deadlock" {
                "combine error conditions outside the braces: `deadlock & wsks { … }`".to_owned()
            } else if let Some(quantifier) = quantifier {
                suggestion(quantifier)
            } else if name == "wsks" {
                "`wsks { … }` cannot be nested; use parentheses instead".to_owned()
            } else if matches!(token.kind, TokenKind::Symbol(Symbol::AtMost)) {
                "for set inclusion, write `X sub Y`".to_owned()
            } else if input.peek_at(1).kind == TokenKind::Name
                && matches!(
                    token.kind,
                    TokenKind::Name | TokenKind::Symbol(Symbol::LeftAngle | Symbol::RightAngle)
                )
            {
                "test a state with `x in busy`, or relate two components with `left`, `right`, \
                 `next`, `above`, `below`, `within P` or `meets`"
                    .to_owned()
            } else {
                format!("complete the condition, as in `{name} in busy` or `{name} = y`")
            };

            input.fail(
                Diagnostic::new(
                    &codes::MALFORMED_CONDITION,
                    format!("expected `in`, `=` or `sub` after `{name}`, found {}", input.found()),
                    token.span,
                    "expected a relation",
                )
                .help(help),
            )
        }
    }
}
