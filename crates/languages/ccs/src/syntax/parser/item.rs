//! Parses top-level items: definitions of constants, `system` and `check`.

use paramcheck_temporal::formula::parser;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::nearest::suggestion;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::expression::{action_names, process};
use super::input::{Input, ParseResult, ProcessInput};
use super::{comparison, property};
use crate::syntax::ast::{ActionSet, CheckItem, Definition, Goal, Item, SystemItem};
use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{ARROW, Keyword, Symbol, TokenKind};

/// Parses one item. Returns `None` for a stray `;` or closing bracket.
pub(crate) fn item(input: Input<'_>) -> ParseResult<'_, Option<Item>> {
    if input.is_workbench()
        && input.kind() == TokenKind::Name
        && !input.is_ahead(1, Symbol::Equal)
        && input.begins_item()
    {
        return declaration(input).map(|(rest, item)| (rest, Some(item)));
    }

    if input.is_ahead(1, Symbol::Equal) && input.begins_item() {
        let (input, definition) = definition(input)?;
        return Ok((input, Some(Item::Definition(definition))));
    }

    if input.at_keyword(Keyword::System) {
        let start = input.peek().span;
        let (input, body) = process(input.advance())?;
        let span = input.span_from(start);
        let (input, ()) = semicolon(input)?;
        return Ok((input, Some(Item::System(SystemItem { body, span }))));
    }

    if input.at_keyword(Keyword::Check) {
        let (input, check) = check(input)?;
        return Ok((input, Some(Item::Check(check))));
    }

    match input.kind() {
        TokenKind::Symbol(Symbol::Semicolon) => Ok((input.advance(), None)),
        TokenKind::Symbol(Symbol::RightParen | Symbol::RightBrace | Symbol::RightBracket) => {
            input.report(input.diagnose(&codes::UNMATCHED_BRACKET, format!("unmatched {}", input.found()), "no bracket is open here"));
            Ok((input.advance(), None))
        }

        TokenKind::Keyword(Keyword::Always | Keyword::Eventually | Keyword::Ltl | Keyword::Deadlock) => input.fail(
            input.diagnose(&codes::MALFORMED_CHECK, format!("a property starts with `check`, not with {}", input.found()), "expected `check`")
            .help("write `check NAME = always …;`, `check NAME = eventually …;`, `check NAME = ltl …;` or `check deadlock;`"),
        ),
        TokenKind::Name if is_misspelled(input) => {
            let near = if input.word().to_lowercase().starts_with('c') { "check" } else { "system" };
            input.fail(
                input.diagnose(&codes::UNEXPECTED, format!("expected a definition, `system` or `check`, found {}", input.found()), "")
                .help(suggestion(near)),
            )
        }
        TokenKind::Name if input.word() == "agent" => input.fail(
            input.diagnose(&codes::UNEXPECTED, "expected a definition, `system` or `check`, found `agent`", "")
            .help("a definition has no keyword and ends with `;`: `P = a.P;`"),
        ),
        _ => input.expected("a definition `NAME = …;`, `system` or `check`"),
    }
}

/// Whether the next word is a likely misspelling of `system` or `check`.
fn is_misspelled(input: Input<'_>) -> bool {
    let word = input.word().to_lowercase();
    ["system", "check"].iter().any(|keyword| strsim::osa_distance(&word, keyword) <= 2)
}

/// Parses `agent NAME = P;` or `set NAME = {a, b};`.
fn declaration(keyword: Input<'_>) -> ParseResult<'_, Item> {
    let start = keyword.peek().span;
    let name = keyword.advance();
    let equal = name.advance();
    if !equal.at(Symbol::Equal) {
        let help = "agents have no parameters here; relabel their actions instead, as in `Cell[a/in, b/out]`";
        return equal.fail(equal.mismatch(&codes::UNEXPECTED, "`=`").help(help));
    }
    if keyword.at_word("agent") {
        let (rest, definition) = definition(name)?;
        return Ok((rest, Item::Definition(Definition { span: start.to(definition.span), ..definition })));
    }
    let (rest, members) = action_names(equal.advance())?;
    let span = rest.span_from(start);
    Ok((semicolon(rest)?.0, Item::Set(ActionSet { name: name.ident(), members, span })))
}

/// Parses `NAME = P;`.
fn definition(input: Input<'_>) -> ParseResult<'_, Definition> {
    let name = input.ident();
    if !input.at_constant() {
        let mut capital = name.text.clone();
        if let Some(first) = capital.get_mut(..1) {
            first.make_ascii_uppercase();
        }
        input.report(
            Diagnostic::new(
                &codes::WRONG_CASE,
                format!("the process `{}` starts with a lowercase letter", name.text),
                name.span,
                "lowercase names are for actions",
            )
            .help(format!("write `{capital}`")),
        );
    }
    let (input, body) = process(input.advance().advance())?;
    let span = input.span_from(name.span);
    let (input, ()) = semicolon(input)?;
    Ok((input, Definition { name, body, span }))
}

/// Parses `check NAME = …;` or `check deadlock;`.
fn check(input: Input<'_>) -> ParseResult<'_, CheckItem> {
    let start = input.peek().span;
    let input = input.advance();

    let is_quoted = input.at(Symbol::Quote);
    if is_quoted {
        input.report(
            input
                .diagnose(
                    &codes::MALFORMED_CHECK,
                    "the name of a property is written without quotes",
                    "not needed here",
                )
                .help("`'` marks only co-actions"),
        );
    }
    let input = if is_quoted { input.advance() } else { input };

    let after_name = input.advance();
    let after_name =
        if is_quoted && after_name.at(Symbol::Quote) { after_name.advance() } else { after_name };
    if after_name.at(Symbol::Equal) {
        let name = name(input);
        let (input, goal) = goal(after_name.advance())?;
        let span = input.span_from(start);
        let (input, ()) = semicolon(input)?;
        return Ok((input, CheckItem { name: Some(name), goal, span }));
    }

    let (input, goal) = match input.kind() {
        TokenKind::Keyword(Keyword::Deadlock | Keyword::Always | Keyword::Eventually | Keyword::Ltl) => {
            let at = input;
            let (input, goal) = goal(input)?;
            if goal != Goal::Deadlock {
                at.report(
                    at.diagnose(
                        &codes::MALFORMED_CHECK,
                        "this property needs a name",
                        "expected a name and `=`",
                    )
                    .help("only `deadlock` may be unnamed; write, for example, `check safe = always …;`"),
                );
            }
            (input, goal)
        }

        _ if comparison::is_next(input) => {
            let unnamed = input.diagnose(
                &codes::MALFORMED_CHECK,
                "this property needs a name",
                "expected a name and `=`",
            );
            return input.fail(unnamed.help("write, for example, `check same = P ~ Q;`"));
        }
        TokenKind::Name => {
            let after = input.advance();
            return after.fail(
                after
                    .mismatch(&codes::MALFORMED_CHECK, "`=`")
                    .help("a property is written `check NAME = always …;`"),
            );
        }
        _ => return input.expected("a property name or `deadlock`"),
    };

    let span = input.span_from(start);
    let (input, ()) = semicolon(input)?;
    Ok((input, CheckItem { name: None, goal, span }))
}

/// Returns the next token as the name of a property, and reports it if it is not a valid name.
fn name(input: Input<'_>) -> Ident {
    if input.kind() != TokenKind::Name {
        let help = if input.at_keyword(Keyword::Deadlock) {
            "`check deadlock;` gets this name automatically".to_owned()
        } else {
            format!("choose another name, such as `{}_`", input.word())
        };
        input.report(
            input
                .diagnose(
                    &codes::RESERVED_WORD,
                    format!("{} cannot be the name of a property", input.found()),
                    "expected a name",
                )
                .help(help),
        );
    }
    input.ident()
}

fn goal(input: Input<'_>) -> ParseResult<'_, Goal> {
    match input.kind() {
        TokenKind::Keyword(Keyword::Deadlock) => Ok((input.advance(), Goal::Deadlock)),
        TokenKind::Keyword(Keyword::Always) => {
            let (input, formula) = property::formula(input.advance())?;
            Ok((input, Goal::Always(formula)))
        }
        TokenKind::Keyword(Keyword::Eventually) => {
            let (input, formula) = property::formula(input.advance())?;
            Ok((input, Goal::Eventually(formula)))
        }
        TokenKind::Keyword(Keyword::Ltl) => {
            let (input, formula) = parser::formula::<property::Temporal>(input.advance())?;
            Ok((input, Goal::Ltl(formula)))
        }
        _ if comparison::is_next(input) => comparison::comparison(input),
        _ => {
            let help = if input.word() == "never" {
                "`never φ` is written `always !φ`"
            } else {
                "write `always φ` for an invariant, `eventually φ` if every run must reach φ, `ltl φ` for a formula with `X F G U R W`, or `P ~ Q` to compare processes"
            };
            input.fail(
                input
                    .mismatch(&codes::MALFORMED_CHECK, "`always`, `eventually`, `ltl` or `deadlock`")
                    .help(help),
            )
        }
    }
}

/// Parses the `;` that ends an item. If it is missing before another item or the end of the text, it is
/// reported and parsing continues.
fn semicolon(input: Input<'_>) -> ParseResult<'_, ()> {
    if input.at(Symbol::Semicolon) {
        return Ok((input.advance(), ()));
    }
    let (span, message) = if input.is_at_end() || input.begins_item() {
        (input.gap(), format!("missing `;` before {}", input.found()))
    } else {
        (input.peek().span, format!("expected an operator or `;`, found {}", input.found()))
    };
    let is_gap = span == input.gap();
    let diagnostic = missing(input, span, message);
    if is_gap {
        input.report(diagnostic);
        return Ok((input, ()));
    }
    input.fail(diagnostic)
}

fn missing(input: Input<'_>, span: Span, message: String) -> Diagnostic {
    let code = if matches!(
        input.kind(),
        TokenKind::Symbol(Symbol::RightParen | Symbol::RightBrace | Symbol::RightBracket)
    ) {
        &codes::UNMATCHED_BRACKET
    } else if span == input.gap() {
        &codes::MISSING_SEMICOLON
    } else {
        &codes::UNEXPECTED
    };
    let diagnostic = Diagnostic::new(code, message, span, "expected `;`");
    if input.at(Symbol::Arrow) {
        return diagnostic.help(ARROW);
    }
    if code.id != codes::MISSING_SEMICOLON.id {
        return diagnostic;
    }
    diagnostic.help("definitions, `system` and `check` must end with `;`")
}
