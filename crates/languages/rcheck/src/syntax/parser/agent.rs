//! Parses agent definitions.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::expression::{Context, Names, Scope, expression};
use super::input::{Input, ParseResult, RcheckInput, name, sign};
use super::item::section;
use super::process::process;
use crate::syntax::ast::{Agent, Expr, Part, PartKind};
use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{Keyword, Symbol, TokenKind};

/// Parses an agent definition after its keyword. The parser recovers after each part, so one error does not
/// hide the next.
pub(crate) fn agent<'a>(input: Input<'a>, names: Names<'_>) -> ParseResult<'a, Agent> {
    let (mut rest, name) = name(input, "the name of an agent")?;
    let mut parts: Vec<Part> = Vec::new();
    let mut is_whole = true;
    while rest.begins_part() {
        let start = rest.peek().span;
        match part(rest, names) {
            Ok((after, kind)) => {
                let span = after.span_from(start);
                if let Some(first) = parts.iter().find(|earlier| is_same(&earlier.kind, &kind)) {
                    report_twice(rest, first.span);
                }
                parts.push(Part { span, kind });
                rest = after;
            }
            Err(error) => {
                is_whole = false;
                rest = rest.recover(error);
                if rest.peek().span == start {
                    rest = rest.advance();
                }
                rest = rest.skip_to(|input| input.begins_part() || input.begins_item());
            }
        }
    }
    if !rest.is_at_end() && !rest.begins_item() {
        return rest.fail(unknown_part(rest));
    }
    let has_process = parts.iter().any(|part| matches!(part.kind, PartKind::Repeat(_)));
    if is_whole && !has_process {
        let message = format!("agent `{}` has no `repeat:`", name.text);
        rest.report(
            Diagnostic::new(&codes::PART_TWICE, message, name.span, "")
                .help("define its behavior: `repeat: ( l: {true} *! (true)()[] )`"),
        );
    }
    Ok((rest, Agent { name, parts }))
}

fn is_same(part: &PartKind, other: &PartKind) -> bool {
    std::mem::discriminant(part) == std::mem::discriminant(other)
        && !matches!(part, PartKind::Local(_) | PartKind::Relabel(_))
}

fn report_twice(input: Input<'_>, first: Span) {
    let message = "this part of the agent is defined twice";
    input.report(
        input
            .diagnose(&codes::PART_TWICE, message, "repeated here")
            .label(first, "first occurrence here")
            .help("merge the two; join conditions with `&`"),
    );
}

fn unknown_part(input: Input<'_>) -> Diagnostic {
    let message = format!("expected a part of an agent or a top-level declaration, found {}", input.found());
    input
        .diagnose(&codes::UNKNOWN_PART, message, "unexpected token")
        .help("the parts of an agent are `local:`, `init:`, `relabel:`, `receive-guard:` and `repeat:`")
}

fn part<'a>(input: Input<'a>, names: Names<'_>) -> ParseResult<'a, PartKind> {
    let colon = |input: Input<'a>| sign(input, Symbol::Colon, &[Symbol::Assign, Symbol::Equal]);
    let condition = |input| expression(input, Scope::new(Context::Plain, names));

    match input.kind() {
        TokenKind::Keyword(Keyword::Local) => {
            let (rest, ()) = colon(input.advance())?;
            let (rest, locals) = section(rest)?;
            Ok((rest, PartKind::Local(locals)))
        }
        TokenKind::Keyword(Keyword::Init) => {
            let (rest, ()) = colon(input.advance())?;
            let (rest, init) = condition(rest)?;
            Ok((rest, PartKind::Init(init)))
        }

        TokenKind::Keyword(Keyword::Relabel) => {
            let (mut rest, ()) = colon(input.advance())?;
            let mut relabels: Vec<(Ident, Expr)> = Vec::new();
            if rest.at_empty_section() {
                return Ok((rest, PartKind::Relabel(relabels)));
            }
            loop {
                let (after, variable) = name(rest, "a property variable")?;
                let (after, ()) = sign(after, Symbol::ToLeft, &[Symbol::Assign, Symbol::Equal])?;
                let (after, value) = condition(after)?;
                relabels.push((variable, value));

                rest = after.skip(Symbol::Comma);
                let continues = rest.kind() == TokenKind::Name && rest.is_ahead(1, Symbol::ToLeft);
                if after.at(Symbol::Comma) {
                    let message = "unexpected `,` between relabelings";
                    let comma = after.peek().span;
                    after.report(Diagnostic::new(&codes::WRONG_SIGN, message, comma, "remove this comma"));
                }
                if !continues {
                    return Ok((rest, PartKind::Relabel(relabels)));
                }
            }
        }

        TokenKind::Keyword(Keyword::Repeat) => {
            let (rest, ()) = colon(input.advance())?;
            let (rest, process) = process(rest, names)?;
            Ok((rest, PartKind::Repeat(process)))
        }
        _ => {
            let (rest, ()) = colon(input.advance().advance().advance())?;
            let (rest, guard) = condition(rest)?;
            Ok((rest, PartKind::ReceiveGuard(guard)))
        }
    }
}
