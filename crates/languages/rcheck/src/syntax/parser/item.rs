//! Parses top-level items. The parser recovers after each item, so one error does not hide the next.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::reading::Ident;

use super::agent::agent;
use super::expression::{Context, Names, Scope, expression};
use super::input::{Input, ParseResult, RcheckInput, name, open, sign};
use crate::syntax::ast::{Declaration, Guard, Instance, Item, ItemKind, TypeName};
use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{Keyword, Symbol, TokenKind};

/// Parses one top-level item.
pub(crate) fn item<'a>(input: Input<'a>, names: Names<'_>) -> ParseResult<'a, Option<Item>> {
    let start = input.peek().span;
    let (rest, kind) = match input.kind() {
        TokenKind::Keyword(Keyword::Enum) => enumeration(input.advance())?,
        TokenKind::Keyword(Keyword::Guard) => guard(input.advance(), names)?,
        TokenKind::Keyword(Keyword::Agent) => {
            let (rest, agent) = agent(input.advance(), names)?;
            (rest, ItemKind::Agent(agent))
        }
        TokenKind::Keyword(Keyword::System) => system(input.advance(), names)?,
        TokenKind::Keyword(Keyword::Spec) => spec(input, names)?,
        TokenKind::Name if input.begins_item() => header(input)?,
        _ => return unknown(input),
    };
    Ok((rest, Some(Item { span: rest.span_from(start), kind })))
}

/// Fails at a token that cannot start an item.
fn unknown(input: Input<'_>) -> ParseResult<'_, Option<Item>> {
    const WORDS: [&str; 6] = ["enum", "guard", "agent", "system", "SPEC", "channels"];
    let message = format!("expected a top-level declaration, found {}", input.found());
    let diagnostic = input.diagnose(&codes::UNKNOWN_PART, message, "unexpected token");
    if input.begins_part() {
        return input.fail(diagnostic.help("this belongs in an agent definition, after `agent NAME`"));
    }
    let help = match nearest(input.word(), WORDS) {
        Some(near) if input.kind() == TokenKind::Name => suggestion(near),
        _ => "a declaration starts with `enum`, `message-structure:`, `property-variables:`, `guard`, \
             `agent`, `system =` or `SPEC`"
            .to_owned(),
    };
    input.fail(diagnostic.help(help))
}

/// Parses `enum NAME {a, b}` after its keyword.
fn enumeration(input: Input<'_>) -> ParseResult<'_, ItemKind> {
    let (rest, enumeration) = name(input, "the name of an enum")?;
    if input.is_article() && enumeration.text == "channel" {
        input.report_other_syntax(enumeration.span, "`channels: a, b`");
    }
    let (rest, brace) = open(rest, Symbol::LeftBrace, "and the values of the enum")?;
    let (mut rest, cases) = rest.list(Symbol::Comma, |input| name(input, "a value"))?;
    if rest.kind() == TokenKind::Name {
        rest.report_missing_comma("values are separated by commas");
        (rest, _) = rest.list(Symbol::Comma, |input| name(input, "a value"))?;
    }
    let (rest, ()) = rest.close(brace, Symbol::RightBrace)?;
    Ok((rest, ItemKind::Enum(enumeration, cases)))
}

/// Parses an item that starts with a heading and a colon, such as `message-structure:`.
fn header(input: Input<'_>) -> ParseResult<'_, ItemKind> {
    if input.at_word("channels") {
        let (rest, names) =
            input.advance().advance().list(Symbol::Comma, |input| name(input, "a channel"))?;
        return Ok((rest, ItemKind::Channels(names)));
    }
    let words = [input.peek().span, input.peek_at(2).span];
    let span = words[0].to(words[1]);
    let word = input.word();
    if word == "communication" && !input.is_article() {
        input.report_other_syntax(span, "`property-variables`");
    }
    let rest = input.advance().advance().advance();
    let (rest, ()) = sign(rest, Symbol::Colon, &[Symbol::Assign, Symbol::Equal])?;
    let (rest, declarations) = section(rest)?;
    let kind = match word {
        "message" => ItemKind::Messages(declarations),
        _ => ItemKind::Properties(declarations),
    };
    Ok((rest, kind))
}

/// Parses the declarations after a heading such as `local:`. In the article's syntax, there may be none.
pub(crate) fn section(input: Input<'_>) -> ParseResult<'_, Vec<Declaration>> {
    if input.at_empty_section() { Ok((input, Vec::new())) } else { declarations(input) }
}

/// Parses `x : T, …`.
fn declarations(input: Input<'_>) -> ParseResult<'_, Vec<Declaration>> {
    let (rest, declarations) = input.list(Symbol::Comma, declaration)?;
    if rest.kind() == TokenKind::Name && rest.is_ahead(1, Symbol::Colon) && !rest.begins_item() {
        rest.report_missing_comma("declarations are separated by commas");
        let (rest, more) = rest.list(Symbol::Comma, declaration)?;
        return Ok((rest, declarations.into_iter().chain(more).collect()));
    }
    Ok((rest, declarations))
}

fn declaration(input: Input<'_>) -> ParseResult<'_, Declaration> {
    let (rest, name) = name(input, "a variable")?;
    let (rest, ()) = sign(rest, Symbol::Colon, &[Symbol::Assign, Symbol::Equal])?;
    let start = rest.peek().span;
    let (rest, ty) = type_name(rest)?;
    Ok((rest, Declaration { name, span: rest.span_from(start), ty }))
}

fn type_name(input: Input<'_>) -> ParseResult<'_, TypeName> {
    let ty = match input.kind() {
        TokenKind::Keyword(Keyword::Bool) => TypeName::Bool,
        TokenKind::Keyword(Keyword::Int) => TypeName::Int,
        TokenKind::Keyword(Keyword::Location) => TypeName::Location,
        TokenKind::Name => TypeName::Named(input.word().to_owned()),
        TokenKind::Number | TokenKind::Symbol(Symbol::Minus) => {
            let (rest, low) = bound(input)?;
            let (rest, ()) = sign(rest, Symbol::DoubleDot, &[Symbol::Dot, Symbol::Minus])?;
            let (rest, high) = bound(rest)?;
            return Ok((rest, TypeName::Range(low, high)));
        }
        _ => return input.expected("a type: `bool`, `int`, a range such as `0..5`, `location`, or an enum"),
    };
    Ok((input.advance(), ty))
}

/// Parses an integer with an optional minus sign.
fn bound(input: Input<'_>) -> ParseResult<'_, i64> {
    let is_negative = input.at(Symbol::Minus);
    let rest = if is_negative { input.advance() } else { input };
    if rest.kind() != TokenKind::Number {
        return rest.expected("a number");
    }
    let (rest, number) = rest.integer(&codes::NUMBER_TOO_LARGE);
    Ok((rest, if is_negative { -number } else { number }))
}

/// Parses `NAME(x : T, …) := …;`.
fn guard<'a>(input: Input<'a>, names: Names<'_>) -> ParseResult<'a, ItemKind> {
    let (rest, name) = name(input, "the name of a guard")?;
    let (rest, paren) = open(rest, Symbol::LeftParen, "after the name of a guard")?;
    let (rest, parameters) = match rest.at(Symbol::RightParen) {
        true => (rest, Vec::new()),
        false => declarations(rest)?,
    };
    let (rest, ()) = rest.close(paren, Symbol::RightParen)?;
    let (rest, ()) = sign(rest, Symbol::Assign, &[Symbol::Equal, Symbol::Colon])?;
    let (rest, body) = expression(rest, Scope::new(Context::Plain, names))?;
    let rest = match rest.at(Symbol::Semicolon) {
        true => rest.advance(),
        false => {
            let message = format!("missing `;` before {}", rest.found());
            rest.report(Diagnostic::new(&codes::UNEXPECTED, message, rest.gap(), "a guard ends with `;`"));
            rest
        }
    };
    Ok((rest, ItemKind::Guard(Guard { name, parameters, body })))
}

/// Parses `= A(a, …) || …`.
fn system<'a>(input: Input<'a>, names: Names<'_>) -> ParseResult<'a, ItemKind> {
    let (mut rest, ()) = sign(input, Symbol::Equal, &[Symbol::Assign, Symbol::Colon, Symbol::DoubleEqual])?;
    let mut instances = Vec::new();
    loop {
        let (after, instance) = instance(rest, names)?;
        instances.push(instance);
        rest = after;
        if rest.at(Symbol::Bar) || rest.at(Symbol::DoubleBar) {
            if rest.at(Symbol::Bar) && !rest.is_article() {
                rest.report_other_syntax(rest.peek().span, "`||` between instances");
            }
            rest = rest.advance();
        } else if rest.at(Symbol::Comma) {
            let (after, ()) = sign(rest, Symbol::DoubleBar, &[Symbol::Comma])?;
            rest = after;
        } else {
            let rest = rest.skip(Symbol::Semicolon);
            return Ok((rest, ItemKind::System(instances)));
        }
    }
}

fn instance<'a>(input: Input<'a>, names: Names<'_>) -> ParseResult<'a, Instance> {
    let start = input.peek().span;
    let (rest, agent) = name(input, "an agent")?;
    let (rest, paren) = open(rest, Symbol::LeftParen, "after the agent type")?;
    let (rest, name): (_, Ident) = if rest.kind() == TokenKind::Keyword(Keyword::Sender) {
        (rest.advance(), rest.ident())
    } else {
        name(rest, "the name of an instance")?
    };
    if !rest.at(Symbol::Comma) {
        return rest.fail(
            rest.missing(&codes::MISSING_COMMA, ",")
                .help("write the initial condition after the instance's name: `Client(c1, true)`"),
        );
    }
    let (rest, init) = expression(rest.advance(), Scope::new(Context::Plain, names))?;
    let (rest, ()) = rest.close(paren, Symbol::RightParen)?;
    Ok((rest, Instance { span: rest.span_from(start), agent, name, init }))
}

/// Parses `SPEC …`, with an optional trailing `;`.
fn spec<'a>(input: Input<'a>, names: Names<'_>) -> ParseResult<'a, ItemKind> {
    if !input.is_article() && input.word() != "SPEC" {
        input.report_other_syntax(input.peek().span, "`SPEC`");
    }
    let (rest, formula) = expression(input.advance(), Scope::new(Context::Spec, names))?;
    let rest = rest.skip(Symbol::Semicolon);
    Ok((rest, ItemKind::Spec(formula)))
}
