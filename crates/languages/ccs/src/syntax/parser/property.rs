//! Parses the formulas of properties. The atoms are `did a`, `can a` and `terminated`. `!` binds tighter than
//! `&`, which binds tighter than `|`.

use paramcheck_temporal::formula::parser::Notation;
use paramcheck_text::diagnostic::{Code, Diagnostic};
use paramcheck_text::reading::operators::{Next, Pending, Start, Unclosed, operators};

use super::MAX_DEPTH;
use super::input::{Input, ParseResult, ProcessInput, action};
use crate::syntax::Language;
use crate::syntax::ast::{Action, ActionKind, Atom, Formula, Place};
use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{Keyword, Symbol, TokenKind};

/// The hint for a formula that is nested too deeply. Unlike processes, subformulas cannot be named.
const FLATTER: &str =
    "remove `!!` and redundant parentheses: `!` binds tighter than `&`, and `&` tighter than `|`";

/// Parses the formula of `always` or `eventually`.
pub(crate) fn formula(input: Input<'_>) -> ParseResult<'_, Formula> {
    operators(input, start, |input, _, _| connective(input))
}

/// Parses a negation, a `(` or an atom.
fn start<'a>(
    input: Input<'a>,
    pending: &Pending<'static, Formula>,
) -> ParseResult<'a, Start<'static, Formula>> {
    let found = match input.word() {
        "!" => Start::Prefix(Box::new(|inner, _| Formula::Not(Box::new(inner)))),
        "(" => Start::Open(Unclosed::Fail, Box::new(|inner, _| inner)),
        _ => {
            let (rest, atom) = atom(input, "`did`, `can`, `terminated`, `!` or `(`")?;
            return Ok((rest, Start::Operand(Formula::Atom(atom))));
        }
    };
    if pending.nesting() >= MAX_DEPTH {
        return input.fail(input.too_deep(&codes::NESTED_TOO_DEEP, MAX_DEPTH).help(FLATTER));
    }
    Ok((input.advance(), found))
}

/// Parses a connective, and reports nonstandard spellings.
fn connective(input: Input<'_>) -> ParseResult<'_, Next<'static, Formula>> {
    let reject = |message: String, help: &str| {
        input.fail(input.diagnose(&codes::WRONG_OPERATOR, message, "expected `&`, `|` or `;`").help(help))
    };
    let (right, next) = match input.word() {
        "|" | "||" | "or" => ("|", Next::list(0, Formula::Or)),
        "&" | "&&" | "and" => ("&", Next::list(1, Formula::And)),
        "->" | "<->" => {
            let help = "write `!φ | ψ` for `φ -> ψ`, or use an LTL property such as `ltl G (φ -> F ψ)`";
            return reject(format!("{} is allowed only in LTL properties", input.found()), help);
        }
        "=" => return reject("`=` is not allowed in a formula".to_owned(), "`φ => ψ` is written `!φ | ψ`"),
        _ => return Ok((input, Next::End)),
    };
    if input.word() != right {
        input.report(input.misspelled(&codes::WRONG_OPERATOR, right));
    }
    Ok((input.advance(), next))
}

/// Parses an atom. `expected` describes the valid tokens for the error message.
fn atom<'a>(input: Input<'a>, expected: &'static str) -> ParseResult<'a, Atom> {
    let span = input.peek().span;
    match input.kind() {
        TokenKind::Keyword(Keyword::Terminated) => Ok((input.advance(), Atom::Terminated(span))),
        TokenKind::Keyword(Keyword::Did) => {
            let (input, action) = queried(input.advance())?;
            Ok((input, Atom::Did(action)))
        }
        TokenKind::Keyword(Keyword::Can) => {
            let (input, action) = queried(input.advance())?;
            Ok((input, Atom::Can(action)))
        }

        TokenKind::Keyword(Keyword::Always | Keyword::Eventually | Keyword::Ltl | Keyword::Deadlock) => input
            .fail(
                Diagnostic::new(
                    &codes::MALFORMED_CHECK,
                    format!("{} cannot appear inside a formula", input.found()),
                    span,
                    "expected `did`, `can`, `terminated`, `!` or `(`",
                )
                .help(
                    "`always`, `eventually`, `ltl` and `deadlock` may appear only at the start of a property",
                ),
            ),

        _ if ["not", "never", "~"].contains(&input.word()) => input.fail(Diagnostic::new(
            &codes::WRONG_OPERATOR,
            "negation is written `!`",
            span,
            "expected `!`",
        )),

        TokenKind::Name | TokenKind::Symbol(Symbol::Quote) if !input.at_constant() => {
            let (_, action) = action(input)?;
            let text =
                input.word().to_owned() + if input.at(Symbol::Quote) { input.advance().word() } else { "" };
            input.fail(
                Diagnostic::new(
                    &codes::MALFORMED_CHECK,
                    "an action by itself is not a formula",
                    action.span,
                    "expected `did` or `can` before it",
                )
                .help(format!(
                    "write `did {text}` if it was the last step, or `can {text}` if it is enabled"
                )),
            )
        }
        _ => input.expected(expected),
    }
}

/// The notation of LTL formulas in process files.
pub(super) struct Temporal;

impl Notation for Temporal {
    type Language = Language;
    type Atom = Atom;

    const TOO_DEEP: Code = &codes::NESTED_TOO_DEEP;
    const WRONG_OPERATOR: Code = &codes::WRONG_OPERATOR;
    const AMBIGUOUS_ARROWS: Code = &codes::AMBIGUOUS_ARROWS;

    fn atom(input: Input<'_>) -> ParseResult<'_, Atom> {
        atom(input, "`did`, `can`, `terminated`, `X`, `F`, `G`, `<<`, `[[`, `!` or `(`")
    }

    fn observation(input: Input<'_>) -> ParseResult<'_, Atom> {
        if input.word() == "true" {
            return Ok((input.advance(), Atom::TakesAny(input.peek().span)));
        }
        let is_query = input.at_keyword(Keyword::Did) || input.at_keyword(Keyword::Can);
        if is_query && input.advance().kind() == TokenKind::Name {
            let word = input.word();
            return input.fail(
                input
                    .diagnose(
                        &codes::MALFORMED_CHECK,
                        "these brackets take the action of the next step",
                        "expected an action",
                    )
                    .help(format!("remove `{word}`: `<<a>> φ`, `[[a]] φ`")),
            );
        }
        let (rest, action) = queried(input)?;
        Ok((rest, Atom::Takes(action)))
    }
}

/// Parses the action after `did` or `can`. Choreographies may use reserved words as action names, so
/// `did check` matches `check@x` for any peer x. A reserved word is accepted if the end of the formula, an
/// infix operator or a closing bracket follows it.
fn queried(input: Input<'_>) -> ParseResult<'_, Action> {
    let rest = input.advance();
    let is_word = matches!(input.kind(), TokenKind::Keyword(word) if word != Keyword::Tau);
    let is_whole = rest.is_at_end()
        || rest.begins_item()
        || ["U", "R", "W", "->", "<->", ">>", "]", ";", ")", "&", "&&", "|", "||"].contains(&rest.word());
    if !(input.is_chor() && is_word && is_whole) {
        return action(input);
    }
    let kind = ActionKind::Visible { name: input.ident(), is_co: false, place: Place::Anywhere };
    Ok((rest, Action { kind, span: input.peek().span }))
}
