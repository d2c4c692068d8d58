//! Parses liveness properties and fairness declarations.
//!
//! Their keywords are contextual. A word such as `eventually` is a keyword only if a name follows, which is
//! unambiguous because a name never follows a state.

use nom::Parser;
use nom::combinator::cut;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::{Ident, shortened};
use paramcheck_text::source::Span;

use super::data::proof_hints;
use super::expression::{begins_quantifier, binder, expression};
use super::input::{Input, ParseResult, list, name, semicolon, symbol};
use super::item::{equals, qualified};
use super::mistakes::is_word_not;
use crate::ast::Item;
use crate::ast::data::Expression;
use crate::ast::live::{
    FairItem, FairnessDeclaration, Form, LivenessDefinition, ResponseDefinition, States, Strength,
    Transitions, truth,
};
use crate::codes;
use crate::vocabulary::{Symbol, TokenKind};

const FORMS: &str = "the supported forms are `s ~> [some] t`, `CONDITION ~> CONDITION`, `always eventually [some] t`, \
    `eventually some t`, `[always] eventually CONDITION`, `possible [some] t` and `terminates`";

const SOME_AFTER_CONDITION: &str = "after a condition, write `exists c in T: …` or `#t >= 1`";

/// Whether the item that starts here is a liveness property or a fairness declaration, rather than a rule.
pub(super) fn is_item(input: Input<'_>) -> bool {
    matches!(input.word(), "live" | "fair" | "unfair")
        && !input.is_ahead(1, Symbol::LeftParen)
        && !input.is_ahead(1, Symbol::LeftArrow)
}

/// Whether the next tokens can only be the start of such an item, in any context.
pub(super) fn begins_item(input: Input<'_>) -> bool {
    let is_named = input.peek_at(1).kind == TokenKind::Name;
    let is_before = |sign| input.is_ahead(2, sign);
    match input.word() {
        "live" => is_named && is_before(Symbol::Equal),
        "fair" => matches!(input.advance().word(), "weak" | "strong"),
        "unfair" => is_named && [Symbol::Semicolon, Symbol::Comma, Symbol::Dot].into_iter().any(is_before),
        _ => false,
    }
}

/// Parses `live …;`, `fair …;` or `unfair …;`.
pub(super) fn item(input: Input<'_>) -> ParseResult<'_, Item> {
    let (input, item) = if input.word() == "live" {
        cut(|rest| named_form(input.peek().span, rest)).parse(input.advance())?
    } else {
        cut(fairness).map(Item::Fairness).parse(input)?
    };
    let (input, ()) = semicolon(input)?;
    Ok((input, item))
}

/// Parses `NAME = …` as the entire input. The `live` and the `;` are optional.
pub(super) fn single_definition(input: Input<'_>) -> ParseResult<'_, Item> {
    let start = input.peek().span;
    let has_word = input.word() == "live" && input.peek_at(1).kind == TokenKind::Name;
    let (input, definition) = named_form(start, if has_word { input.advance() } else { input })?;
    let input = input.skip(Symbol::Semicolon);
    if input.is_at_end() { Ok((input, definition)) } else { input.expected("the end of the definition") }
}

/// Parses `NAME = …`, which gives an [`Item::Liveness`] or an [`Item::Response`].
fn named_form(start: Span, input: Input<'_>) -> ParseResult<'_, Item> {
    let is_state =
        [Symbol::Dot, Symbol::Comma, Symbol::LeadsTo].into_iter().any(|sign| input.is_ahead(1, sign));
    if is_state || prefix(input).is_some() || (is_terminates(input) && !input.is_ahead(1, Symbol::Equal)) {
        let message = "the liveness property has no name";
        let span = input.peek().span;
        let diagnostic = Diagnostic::new(&codes::UNEXPECTED, message, span, "expected a name and `=`");
        return input.fail(diagnostic.help("add a name, as in `served = waits ~> holds`"));
    }

    let (input, name) = name("a name for the liveness property").parse(input)?;
    let (input, ()) = equals("a liveness property").parse(input)?;
    if let Some(diagnostic) = nested_arrow(input) {
        return input.fail(diagnostic);
    } else if has_modality(input) || begins_quantifier(input) && has_arrow(input) {
        return response(start, name, input);
    } else if begins_quantifier(input) {
        let help =
            "a quantifier needs `~>`, `eventually`, `always eventually` or `possible`, and then a condition";
        return input.fail(no_form(input, help));
    }

    let (input, form) = match prefix(input) {
        Some(prefixed) => prefixed,
        None if is_terminates(input) => (input.advance(), Form::Terminates),
        None => return leads_to(start, name, input),
    };
    let (input, to) = if form == Form::Terminates { (input, Vec::new()) } else { list(input, states)? };
    let (input, hints) = final_hints(input)?;
    let span = input.span_from(start);
    Ok((input, Item::Liveness(LivenessDefinition { name, form, from: Vec::new(), to, hints, span })))
}

/// An entry on one side of `~>`.
enum Entry {
    /// States that cannot be read as a condition, such as `Type.*`.
    States(States),
    /// A condition, or a state.
    Expression(Expression),
}

/// Parses `A ~> B` without a quantifier. The sides are lists of states if both can be read so, and otherwise conditions.
fn leads_to(start: Span, name: Ident, input: Input<'_>) -> ParseResult<'_, Item> {
    if !has_arrow(input) {
        let (rest, _) = list(input, states)?;
        return rest.fail(missing_arrow(rest));
    }

    let (arrow, from) = list(input, entry)?;
    if !arrow.at(Symbol::LeadsTo) {
        return arrow.fail(missing_arrow(arrow));
    }
    let right = arrow.advance();
    let has_some = begins_some(right);
    let (rest, to) = list(if has_some { right.advance() } else { right }, entry)?;
    let (rest, hints) = final_hints(rest)?;
    let span = rest.span_from(start);

    if let (Some(from), Some(to)) = (as_states(&from), as_states(&to)) {
        let form = if has_some { Form::ResponseBySome } else { Form::Response };
        return Ok((rest, Item::Liveness(LivenessDefinition { name, form, from, to, hints, span })));
    }
    if has_some {
        return right.fail(no_form(right, SOME_AFTER_CONDITION));
    }
    let ([Entry::Expression(from)], [Entry::Expression(to)]) = (&from[..], &to[..]) else {
        let message = "this property has both a list of states and a condition";
        let error = Diagnostic::new(&codes::MALFORMED_LIVE, message, rest.span_from(input.peek().span), "");
        return rest.fail(error.help("write both sides as conditions, as in `#s + #t >= 1 ~> a | b`"));
    };
    let response = ResponseDefinition {
        name,
        binder: None,
        from: Some(from.clone()),
        to: to.clone(),
        is_possibility: false,
        is_recurrence: false,
        hints,
        span,
    };
    Ok((rest, Item::Response(response)))
}

fn entry(input: Input<'_>) -> ParseResult<'_, Entry> {
    // A name before a parenthesis is a call.
    let is_word = input.kind() == TokenKind::Name && !input.is_ahead(1, Symbol::LeftParen);
    if let Some(help) = misplaced(input)
        && (is_word || matches!(input.word(), "*" | "~"))
    {
        return input.fail(no_form(input, help));
    }

    // A state may be called `not`, and the hints after it are not its operand.
    let is_state = is_word_not(input) && begins_hints(input.advance());
    if is_state || input.is_ahead(1, Symbol::Dot) && input.is_ahead(2, Symbol::Star) {
        return states.map(Entry::States).parse(input);
    }
    expression.map(Entry::Expression).parse(input)
}

/// Returns the states on one side of `~>`, if each entry has the form of one.
fn as_states(side: &[Entry]) -> Option<Vec<States>> {
    let read = |entry: &Entry| match entry {
        Entry::States(states) => Some(states.clone()),
        Entry::Expression(expression) => States::written_as(expression),
    };
    side.iter().map(read).collect()
}

/// Parses the hints at the end of a property.
fn final_hints(input: Input<'_>) -> ParseResult<'_, Vec<Ident>> {
    if input.at(Symbol::LeadsTo) {
        let help = "forms cannot be combined; write a separate `live` item for each part";
        return input.fail(no_form(input, help));
    }
    proof_hints(input)
}

/// Returns the error for a `~>` inside parentheses in the property that starts here, if there is one.
fn nested_arrow(mut input: Input<'_>) -> Option<Diagnostic> {
    let mut depth = 0;
    while !input.is_at_end() && !input.at(Symbol::Semicolon) && !begins_item(input) {
        depth += i64::from(input.at(Symbol::LeftParen)) - i64::from(input.at(Symbol::RightParen));
        if depth > 0 && input.at(Symbol::LeadsTo) {
            let help = "`~>` cannot be nested; remove the parentheses, as in `forall c in T: A ~> B`";
            return Some(no_form(input, help));
        }
        input = input.advance();
    }
    None
}

/// Whether the property that starts here has a `~>`.
fn has_arrow(input: Input<'_>) -> bool {
    input.skip_to(|rest| matches!(rest.word(), "~>" | ";") || begins_item(rest)).at(Symbol::LeadsTo)
}

fn begins_some(input: Input<'_>) -> bool {
    input.word() == "some" && begins_state(input.advance())
}

/// Whether a modality and a condition come next, possibly after a `forall`.
fn has_modality(input: Input<'_>) -> bool {
    if input.at_word("forall") && begins_quantifier(input) {
        let colon = input.skip_to(|input| matches!(input.word(), ":" | ";") || begins_item(input));
        return after_modality(colon.advance()).is_some();
    }

    let Some(operand) = after_modality(input) else { return false };
    if input.at_word("eventually") {
        // Only states are listed with commas.
        return !operand.is_ahead(1, Symbol::Comma);
    }

    // The other modalities also take a list of states, unless an operator follows it.
    let is_list = list(operand, states).is_ok_and(|(rest, listed)| listed.len() > 1 || ends_list(rest));
    !is_list && expression(operand).is_ok()
}

/// Whether the next tokens may follow a list of states. A variable named `by` continues a condition instead.
fn ends_list(input: Input<'_>) -> bool {
    let rest = if input.at_word("by") { input.advance().advance() } else { input };
    rest.is_at_end() || matches!(rest.word(), ";" | "~>" | ",") || begins_item(rest)
}

/// Skips the modality `eventually`, `always eventually` or `possible`, if it comes next and a condition may follow it.
fn after_modality(input: Input<'_>) -> Option<Input<'_>> {
    let operand = match [input.word(), input.advance().word()] {
        ["always", "eventually"] => input.advance().advance(),
        ["eventually" | "possible", _] => input.advance(),
        _ => return None,
    };
    let is_operand = matches!(operand.kind(), TokenKind::Name | TokenKind::Number)
        || matches!(operand.word(), "#" | "(" | "!" | "{");
    let is_keyword = matches!(operand.word(), "some" | "always" | "all" | "every" | "each");
    (is_operand && !is_keyword).then_some(operand)
}

/// Parses `forall c in T: A ~> B`, or the same with a modality and `B`. Without parentheses, the quantifier extends over
/// both sides.
fn response(start: Span, name: Ident, mut input: Input<'_>) -> ParseResult<'_, Item> {
    let mut quantified = None;
    if input.at_word("forall") && begins_quantifier(input) {
        let colon = symbol(Symbol::Colon, "`:` before the body of the quantifier");
        let (rest, (parsed, _)) = (|input| binder(input, 0), colon).parse(input.advance())?;
        input = rest;
        quantified = Some(parsed);
    }
    if begins_quantifier(input) {
        let message = "it is unclear whether this quantifier extends over `~>`";
        let diagnostic = Diagnostic::new(&codes::UNEXPECTED, message, input.peek().span, "");
        return input.fail(diagnostic.help("put the left side in parentheses; only one `forall`, such as `forall p, q in T, r in U:`, can apply to both sides"));
    }

    let operand = after_modality(input);
    let is_possibility = operand.is_some() && input.at_word("possible");
    let is_recurrence = operand.is_some() && input.at_word("always");
    let (input, from) = match operand {
        Some(operand) => (operand, is_recurrence.then(|| truth(input.peek().span))),
        None => (expression, symbol(Symbol::LeadsTo, "`~>`")).map(|(from, _)| Some(from)).parse(input)?,
    };
    if begins_some(input) {
        return input.fail(no_form(input, SOME_AFTER_CONDITION));
    }
    let (input, to) = expression(input)?;
    let (input, hints) = final_hints(input)?;

    let span = input.span_from(start);
    let response =
        ResponseDefinition { name, binder: quantified, from, to, is_possibility, is_recurrence, hints, span };
    Ok((input, Item::Response(response)))
}

/// Whether `by NAME` comes next. If a further name follows, this `by` is a state before its hints.
fn begins_hints(input: Input<'_>) -> bool {
    input.at_word("by")
        && input.peek_at(1).kind == TokenKind::Name
        && input.peek_at(2).kind != TokenKind::Name
}

/// Whether a name comes next that does not begin the hints.
pub(super) fn begins_state(input: Input<'_>) -> bool {
    input.kind() == TokenKind::Name && !begins_hints(input)
}

fn is_terminates(input: Input<'_>) -> bool {
    input.word() == Form::Terminates.words()
        && ![Symbol::Dot, Symbol::Comma, Symbol::LeadsTo].into_iter().any(|sign| input.is_ahead(1, sign))
}

/// Parses the keywords of a prefixed form, if they come next. Returns the remaining input and the form.
fn prefix(input: Input<'_>) -> Option<(Input<'_>, Form)> {
    Form::PREFIXED.into_iter().find_map(|form| {
        let mut words = form.words().split(' ');
        let rest = words.try_fold(input, |rest, word| (rest.word() == word).then(|| rest.advance()))?;
        (begins_state(rest) || rest.at(Symbol::Hash)).then_some((rest, form))
    })
}

/// Returns the error for the token after the left side of a property, which is not `~>`.
fn missing_arrow(input: Input<'_>) -> Diagnostic {
    if input.at(Symbol::RightArrow) || input.at(Symbol::FatArrow) {
        return super::mistakes::wrong_connective(input, "~>");
    }
    let message = format!("expected `~>`, found {}", input.found());
    let help = if input.at(Symbol::Equal) { "to compare, write `==`" } else { FORMS };
    input.diagnose(&codes::MALFORMED_LIVE, message, "").help(help)
}

fn no_form(input: Input<'_>, help: &str) -> Diagnostic {
    let message = format!("unexpected {} in a liveness property", input.found());
    input.diagnose(&codes::MALFORMED_LIVE, message, "not supported here").help(help)
}

/// Returns a help text if an operator of another logic, or a keyword of another form, appears in place of a
/// state.
fn misplaced(input: Input<'_>) -> Option<&'static str> {
    let next = input.advance();
    let has_operand = (begins_state(next) && !next.peek().starts_line)
        || [Symbol::Hash, Symbol::LeftParen, Symbol::Not].into_iter().any(|sign| next.at(sign));

    Some(match input.word() {
        "#" => {
            "this form takes states, not counts; write `some t` instead of `#t >= 1`, or use `CONDITION ~> CONDITION`"
        }
        "!" | "~" => {
            "to negate a state, list the other states, separated by commas; to negate a condition in `CONDITION ~> CONDITION`, write `!`"
        }
        "*" => "for all states of a type, write `Type.*`",
        "(" | "[" | "<" => FORMS,
        _ if !has_operand => return None,
        "some" => {
            "`some` belongs on the right of `~>`; on the left, a state already means any component that is in it"
        }
        "eventually" if next.word() == "always" => {
            "write `always eventually some t` if that suffices; otherwise check an LTL property for selected \
             sizes: `--property \"p = F G #t >= 1\" --size 3`"
        }
        "eventually" | "F" | "AF" => {
            "write `eventually some t` if some component must reach `t`, or `s ~> t` if \
             each component in `s` must"
        }
        "all" | "every" | "each" => "remove this word: without `some`, a property applies to each component",
        "always" | "never" | "possible" | "possibly" | "G" | "AG" | "EF" | "GF" | "not" => FORMS,
        _ => return None,
    })
}

/// Parses `s`, `Type.s` or `Type.*`.
fn states(input: Input<'_>) -> ParseResult<'_, States> {
    if let Some(help) = misplaced(input) {
        return input.fail(no_form(input, help));
    }
    let (rest, states) = if input.is_ahead(1, Symbol::Dot) && input.is_ahead(2, Symbol::Star) {
        let (rest, component) = name("a component type").parse(input)?;
        (rest.advance().advance(), States::All(component))
    } else {
        qualified("a state").map(|(component, state)| States::Named(component, state)).parse(input)?
    };
    if matches!(rest.word(), "|" | "||" | "&" | "&&") {
        return rest.fail(no_form(rest, "separate alternative states with commas: `s ~> t, u`"));
    }
    Ok((rest, states))
}

fn fairness(start: Input<'_>) -> ParseResult<'_, FairnessDeclaration> {
    let input = start.advance();
    let (input, strength) = match (start.word(), input.word()) {
        ("unfair", _) => (input, Strength::Unfair),
        (_, "weak") => (input.advance(), Strength::Weak),
        (_, "strong") => (input.advance(), Strength::Strong),
        _ => {
            let message = format!("expected `weak` or `strong`, found {}", input.found());
            let help = "with `fair weak p;`, `p` fires if it stays enabled; with `fair strong p;`, it \
                fires if it is enabled infinitely often";
            return input.fail(malformed_fairness(message, input.peek().span).help(help));
        }
    };
    let (input, items) = list(input, fair_item)?;
    Ok((input, FairnessDeclaration { strength, items, span: input.span_from(start.peek().span) }))
}

fn malformed_fairness(message: impl Into<String>, span: Span) -> Diagnostic {
    Diagnostic::new(&codes::MALFORMED_FAIRNESS, message, span, "")
}

/// Parses `p`, `each p` or `p | q`.
fn fair_item(start: Input<'_>) -> ParseResult<'_, FairItem> {
    let has_operand = start.peek_at(1).kind == TokenKind::Name || start.is_ahead(1, Symbol::Star);
    let each = (start.word() == "each" && has_operand).then(|| start.peek().span);
    let (mut input, first) = transitions(if each.is_some() { start.advance() } else { start })?;
    let mut members = vec![first];
    while input.word() == "|" {
        let (rest, next) = transitions(input.advance())?;
        members.push(next);
        input = rest;
    }
    Ok((input, FairItem { each, members }))
}

/// Parses `*`, `Type.port`, `Type ->` or `Type.from -> to`.
fn transitions(start: Input<'_>) -> ParseResult<'_, Transitions> {
    if start.at(Symbol::Star) {
        return Ok((start.advance(), Transitions::Others(start.peek().span)));
    }
    if start.is_ahead(1, Symbol::Dot) && start.is_ahead(2, Symbol::Star) {
        let help = format!(
            "list the ports of the type, and write `{} ->` for its internal transitions",
            shortened(start.word())
        );
        return start.fail(
            malformed_fairness("`*` cannot be qualified with a type here", start.peek_at(2).span).help(help),
        );
    }
    let (input, (component, first)) = qualified("a port, an internal transition or `*`").parse(start)?;
    if input.at(Symbol::Dash) || input.at(Symbol::LeftParen) {
        let diagnostic = malformed_fairness(format!("unexpected {}", input.found()), input.peek().span);
        return input
            .fail(diagnostic.help("refer to a port or an action by its name alone: `fair weak out;`"));
    }
    if !input.at(Symbol::RightArrow) {
        return Ok((input, Transitions::Port(component, first)));
    }
    let input = input.advance();
    if component.is_none() && (input.kind() != TokenKind::Name || super::item::begins_item(input)) {
        return Ok((input, Transitions::AllInternal(first)));
    }
    let (input, to) = name("the target state").parse(input)?;
    Ok((input, Transitions::Internal(component, first, to)))
}
