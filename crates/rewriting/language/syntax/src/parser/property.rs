//! Parses LTL properties, whose atoms refer to global states and transitions.
//!
//! A condition is an expression that ends before the first connective, because the connectives belong to the formula.

use nom::Parser;
use paramcheck_temporal::formula::parser::{self, Notation};
use paramcheck_text::diagnostic::Code;

use super::expression::{begins_operand, comparison, continues_comparison, has_several_arguments};
use super::hints;
use super::input::{Input, ParseResult, name};
use super::item::equals;
use super::mistakes::{begins_component, is_temporal, nameless, wrong_connective};
use crate::ast::data::{Expression, Kind};
use crate::ast::property::{Component, Owner, Port, PropertyAtom, PropertyDefinition};
use crate::codes;
use crate::vocabulary::{Rewriting, Symbol, TokenKind};

/// The description of the possible atoms, for messages.
const ATOMS: &str = "a condition such as `#busy >= 1`, `Node#1.busy`, `did port` or `can port`";

/// Parses `NAME = φ` as the entire input. The `;` is optional.
pub(crate) fn single_property(input: Input<'_>) -> ParseResult<'_, PropertyDefinition> {
    let is_nameless = input.kind() != TokenKind::End && !input.is_ahead(1, Symbol::Equal);
    if is_nameless {
        return input.fail(nameless(input, ""));
    }
    let (input, name) = name("a name for the property").parse(input)?;
    let (input, ()) = equals("a property").parse(input)?;
    let (input, written) = parser::formula::<Temporal>(input)?;
    let text = written.map(|(_, text)| text.clone()).to_string();
    let formula = written.map(|(atom, _)| atom.clone());
    let input = input.skip(Symbol::Semicolon);
    if !input.is_at_end() {
        return input.expected("the end of the property");
    }
    Ok((input, PropertyDefinition { name, formula, text }))
}

/// The notation of LTL formulas over rewriting systems.
struct Temporal;

impl Notation for Temporal {
    type Language = Rewriting;
    /// An atom and its text.
    type Atom = (PropertyAtom, String);

    const TOO_DEEP: Code = &codes::NESTED_TOO_DEEP;
    const WRONG_OPERATOR: Code = &codes::WRONG_CONNECTIVE;
    const AMBIGUOUS_ARROWS: Code = &codes::MIXED_ARROWS;

    fn atom(input: Input<'_>) -> ParseResult<'_, Self::Atom> {
        with_text(input, atom)
    }

    fn observation(input: Input<'_>) -> ParseResult<'_, Self::Atom> {
        with_text(input, observation)
    }

    /// In `(a + b) > 1`, the token after the parentheses shows that they enclose a term.
    fn begins_atom(mut input: Input<'_>) -> bool {
        let mut open = 0;
        loop {
            open += i64::from(input.at(Symbol::LeftParen)) - i64::from(input.at(Symbol::RightParen));
            input = input.advance();
            if open == 0 || input.is_at_end() {
                return continues_comparison(input);
            }
        }
    }
}

fn with_text<'a>(
    input: Input<'a>,
    read: fn(Input<'a>) -> ParseResult<'a, PropertyAtom>,
) -> ParseResult<'a, (PropertyAtom, String)> {
    let (rest, atom) = read(input)?;
    let mut text = parser::one_line(input, rest.span_from(input.peek().span));
    if matches!(&atom, PropertyAtom::Condition(condition) if is_open_ended(condition)) {
        text = format!("({text})");
    }
    Ok((rest, (atom, text)))
}

fn atom(input: Input<'_>) -> ParseResult<'_, PropertyAtom> {
    if let Some(right) = other_spelling(input) {
        return input.fail(wrong_connective(input, right));
    }

    let is_before_name = input.peek_at(1).kind == TokenKind::Name;
    match input.word() {
        "did" if is_before_name => {
            let (input, port) = port(input.advance())?;
            Ok((input, PropertyAtom::Did(port)))
        }
        "can" if is_before_name => {
            let (input, port) = port(input.advance())?;
            Ok((input, PropertyAtom::Can(port)))
        }
        _ => match component(input)? {
            Some((input, component)) => {
                let (input, state) = after_dot(input, "a state")?;
                if continues_comparison(input) {
                    let error = input.diagnose(
                        &codes::UNEXPECTED,
                        "a numbered component can only be tested for a state",
                        "",
                    );
                    return input.fail(
                        error.help("write `Node#1.busy`, or quantify: `(exists p in Node: p.n == 0)`"),
                    );
                }
                Ok((input, PropertyAtom::State(component, state)))
            }
            None => condition.map(PropertyAtom::Condition).parse(input),
        },
    }
}

fn condition(input: Input<'_>) -> ParseResult<'_, Expression> {
    let is_sequence = input.at(Symbol::LeftBracket) && !is_temporal(input);
    if !begins_operand(input) && !is_sequence && !matches!(input.word(), "{" | "critical") {
        return input.expected(ATOMS);
    }
    let (rest, condition) = comparison(input).map_err(|error| hints::add(error, None))?;

    // In `exists p in T: a & b U c`, the quantifier would take `b` away from `U`.
    if is_open_ended(&condition) && matches!(rest.word(), "U" | "R" | "W" | "<-") {
        let error = rest.diagnose(
            &codes::UNEXPECTED,
            "it is unclear where the condition before this operator ends",
            "",
        );
        return rest.fail(error.help("put the quantifier or the `if` in parentheses"));
    }
    Ok((rest, condition))
}

/// Whether an expression ends with a quantifier or an `if`, which extend as far to the right as possible.
fn is_open_ended(expression: &Expression) -> bool {
    match &expression.kind {
        Kind::Quantified(..) | Kind::If(_) => true,
        Kind::Not(last) | Kind::Negative(last) => is_open_ended(last),
        Kind::Binary(_, operands) | Kind::In(operands) => is_open_ended(&operands[1]),
        _ => false,
    }
}

fn observation(input: Input<'_>) -> ParseResult<'_, PropertyAtom> {
    if input.word() == "true" {
        return Ok((input.advance(), PropertyAtom::FiresAny));
    }
    let (input, port) = port(input)?;
    Ok((input, PropertyAtom::Fires(port)))
}

/// Returns the operator to suggest if the next token is a spelling from another notation.
fn other_spelling(input: Input<'_>) -> Option<&'static str> {
    let is_operand = matches!(
        input.peek_at(1).kind,
        TokenKind::Name | TokenKind::Symbol(Symbol::Hash | Symbol::LeftParen | Symbol::Not)
    );
    match input.word() {
        "always" | "globally" | "AG" | "Globally" if is_operand => Some("G"),
        "eventually" | "finally" | "AF" | "Finally" if is_operand => Some("F"),
        "next" | "AX" if is_operand && !has_several_arguments(input.advance()) => Some("X"),
        "not" if is_operand => Some("!"),
        "~" => Some("!"),
        _ => None,
    }
}

/// Parses a component such as `Node#1`, if one comes next.
fn component(input: Input<'_>) -> Result<Option<(Input<'_>, Component)>, nom::Err<super::SyntaxError<'_>>> {
    let number = input.peek_at(2);
    if !begins_component(input) {
        return Ok(None);
    }
    let (rest, component_type) = name("a component type").parse(input)?;
    let rest = rest.advance();
    let span = input.peek().span.to(number.span);
    // On overflow, use a number that no component of any instance has.
    let number = rest.word().parse().unwrap_or(u64::MAX);
    Ok(Some((rest.advance(), Component { component_type, number, span })))
}

/// Parses a dot and the name after it.
fn after_dot<'a>(input: Input<'a>, what: &'static str) -> ParseResult<'a, paramcheck_text::reading::Ident> {
    if !input.at(Symbol::Dot) {
        return input.expected("`.`");
    }
    name(what).parse(input.advance())
}

/// Parses `out`, `Node.out` or `Node#1.out`.
fn port(input: Input<'_>) -> ParseResult<'_, Port> {
    const WHAT: &str = "a port";
    if let Some((input, component)) = component(input)? {
        let (input, name) = after_dot(input, WHAT)?;
        return Ok((input, Port { owner: Owner::Component(component), name }));
    }
    let (rest, first) = name(WHAT).parse(input)?;
    if !rest.at(Symbol::Dot) {
        return Ok((rest, Port { owner: Owner::Any, name: first }));
    }
    let (rest, name) = after_dot(rest, WHAT)?;
    Ok((rest, Port { owner: Owner::Type(first), name }))
}
