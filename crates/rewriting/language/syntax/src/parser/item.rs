//! Parses items: components and their statements, rule heads, links, `critical` and `system`.

use nom::Parser;
use nom::combinator::cut;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::nearest::suggestion;
use paramcheck_text::reading::{Ident, shortened};
use paramcheck_text::source::Span;

use super::body::{body, forbids, group};
use super::input::{
    Input, ParseResult, SyntaxError, arguments, keyword, list, name, names, semicolon, symbol,
};
use super::quantified_interaction::{begins_guard, guard};
use super::{data, hints, live};
use crate::ast::{
    Component, ComponentItem, CountTerm, Critical, Item, Link, Rule, StateSet, SystemDeclaration, Transition,
};
use crate::codes;
use crate::vocabulary::{Keyword, Symbol, TokenKind};

/// Parses one item. Returns `None` if it consumed input that is not an item, such as a stray `;` or `}`, or a
/// component without a name.
pub(super) fn item(input: Input<'_>) -> ParseResult<'_, Option<Item>> {
    match input.kind() {
        TokenKind::Keyword(Keyword::Component) => component(input),
        TokenKind::Keyword(Keyword::Link) => link.map(|link| Some(Item::Link(link))).parse(input),
        TokenKind::Keyword(Keyword::Error) => with_hint(input, data::error(input)),
        TokenKind::Keyword(Keyword::Critical) => {
            critical.map(|critical| Some(Item::Critical(critical))).parse(input)
        }
        TokenKind::Keyword(Keyword::System) if data::begins_shape(input) => {
            with_hint(input, data::shape.map(Item::Shape).parse(input))
        }
        TokenKind::Keyword(Keyword::Init) => with_hint(input, data::initial.map(Item::Initial).parse(input)),
        TokenKind::Keyword(Keyword::Final) if data::begins_final(input) => {
            with_hint(input, data::termination.map(Item::Final).parse(input))
        }
        TokenKind::Keyword(Keyword::System) => with_hint(input, system.map(Item::System).parse(input)),

        TokenKind::Name if is_component_with_other_word(input) && !input.at_word("def") => {
            input.report(unknown(input, "item", &["component"]));
            component_after(input.peek().span, input.advance())
        }
        TokenKind::Name if data::is_declaration(input) => with_hint(input, data::declaration(input)),
        TokenKind::Name if live::is_item(input) => live::item(input).map(|(rest, item)| (rest, Some(item))),
        TokenKind::Name => rule.map(|rule| Some(Item::Rule(rule))).parse(input),

        TokenKind::Symbol(Symbol::Semicolon) => Ok((input.advance(), None)),
        TokenKind::Symbol(Symbol::RightBrace) => {
            input.report(input.diagnose(&codes::UNMATCHED_BRACKET, "unmatched `}`", "no matching `{`"));
            Ok((input.advance(), None))
        }
        TokenKind::Keyword(Keyword::States | Keyword::Final) => input.fail(
            input
                .diagnose(
                    &codes::UNKNOWN_ITEM,
                    format!("{} is allowed only inside a component", input.found()),
                    "",
                )
                .help("move it into a component: `component Node { states idle; init idle; }`"),
        ),
        TokenKind::Symbol(Symbol::Hash | Symbol::Percent | Symbol::Slash) => comment(input),
        TokenKind::Symbol(Symbol::Dash) if input.advance().at(Symbol::Dash) => comment(input),
        _ => input.expected("a rule, or an item such as `component`, `var`, `action` or `invariant`"),
    }
}

/// Adds the syntax of the item that starts at `start` to an error.
fn with_hint<'a>(start: Input<'a>, result: ParseResult<'a, Item>) -> ParseResult<'a, Option<Item>> {
    let (rest, item) = result.map_err(|error| hints::add(error, hints::construct(start.word())))?;
    Ok((rest, Some(item)))
}

/// Reports a comment in the syntax of another language, and skips to the end of its line.
fn comment(input: Input<'_>) -> ParseResult<'_, Option<Item>> {
    let message = format!("expected an item, found {}", input.found());
    let help = if input.advance().at_word("define") { hints::construct("const") } else { None };
    let help = help.unwrap_or("comments begin with `//`, or are enclosed in `/*` and `*/`");
    input.report(input.diagnose(&codes::UNEXPECTED, message, "").help(help));
    Ok((input.advance().skip_to(|input| input.peek().starts_line), None))
}

/// Whether the next tokens can only be the start of an item.
pub(crate) fn begins_item(input: Input<'_>) -> bool {
    match input.kind() {
        // In formulas, `critical` is the name of an error condition.
        TokenKind::Keyword(Keyword::Critical) => {
            matches!(input.peek_at(1).kind, TokenKind::Name | TokenKind::Symbol(Symbol::Hash))
        }
        TokenKind::Keyword(keyword) => keyword.starts_item(),
        TokenKind::Name => is_rule_head(input) || live::begins_item(input) || data::begins_declaration(input),
        _ => false,
    }
}

/// Whether `Head(x, y) <-` comes next. The names and commas between the parentheses cannot start another
/// head, so calling this at every token takes linear time in total.
pub(super) fn is_rule_head(input: Input<'_>) -> bool {
    if input.kind() != TokenKind::Name || !input.is_ahead(1, Symbol::LeftParen) {
        return false;
    }
    let mut ahead = 2;
    while matches!(input.peek_at(ahead).kind, TokenKind::Name | TokenKind::Symbol(Symbol::Comma)) {
        ahead += 1;
    }
    input.is_ahead(ahead, Symbol::RightParen) && input.is_ahead(ahead + 1, Symbol::LeftArrow)
}

/// Whether `word Name {` comes next. Only a component starts like this.
fn is_component_with_other_word(input: Input<'_>) -> bool {
    input.peek_at(1).kind == TokenKind::Name
        && input.is_ahead(2, Symbol::LeftBrace)
        && !matches!(input.word(), "action" | "assume")
        && !input.is_ahead(4, Symbol::Comma)
}

fn component(input: Input<'_>) -> ParseResult<'_, Option<Item>> {
    let (input, start) = keyword(Keyword::Component).parse(input)?;
    component_after(start, input)
}

/// Parses the rest of a component after its keyword, whose span is `start`.
fn component_after(start: Span, input: Input<'_>) -> ParseResult<'_, Option<Item>> {
    let (input, name) = if input.at(Symbol::LeftBrace) {
        input.report_expected("a name for the component type");
        (input, None)
    } else {
        cut(name("a name for the component type")).map(Some).parse(input)?
    };

    let begins_statement =
        matches!(input.kind(), TokenKind::Keyword(Keyword::States | Keyword::Init | Keyword::Final));
    let (mut input, open) = if begins_statement {
        input.report_expected("`{`");
        (input, input.previous())
    } else {
        cut(symbol(Symbol::LeftBrace, "`{`")).parse(input)?
    };

    let mut items = Vec::new();
    loop {
        let is_misused = input.is_ahead(1, Symbol::Dash) || input.is_ahead(1, Symbol::RightArrow);
        if input.at(Symbol::RightBrace) {
            input = input.advance();
            break;
        }
        if input.is_at_end() || (begins_item(input) && !is_misused) {
            let unclosed = input.unclosed(open, Symbol::RightBrace);
            input.report(match data::begins_declaration(input) {
                true => unclosed.help(format!("`{}` is allowed only outside the components", input.word())),
                false => unclosed,
            });
            break;
        }

        if input.at(Symbol::Semicolon) {
            input = input.advance();
            continue;
        }
        input = match statement(input) {
            Ok((rest, item)) => {
                items.push(item);
                rest
            }
            Err(error) => recover_statement(input, hints::add(error, hints::in_component(input.word()))),
        };
    }

    let span = input.span_from(start);
    Ok((input, name.map(|name| Item::Component(Component { name, items, span }))))
}

/// Reports an error in the statement at `start`, and skips to the next statement, the end of the component,
/// or the next item. It always consumes at least one token.
fn recover_statement<'a>(start: Input<'a>, error: nom::Err<SyntaxError<'a>>) -> Input<'a> {
    let mut input = start.recover(error);
    // Text in braces belongs to the statement, including any `;` in it.
    let mut depth = 0usize;
    if input.position() == start.position() {
        depth += usize::from(input.at(Symbol::LeftBrace));
        input = input.advance();
    }

    loop {
        let token = input.peek();
        if depth > 0 && input.at(Symbol::RightBrace) {
            depth -= 1;
            input = input.advance();
            continue;
        }
        depth += usize::from(input.at(Symbol::LeftBrace));

        let begins_transition = token.kind == TokenKind::Name
            && token.starts_line
            && (input.is_ahead(1, Symbol::Dash) || input.is_ahead(1, Symbol::RightArrow));
        let begins_statement =
            matches!(token.kind, TokenKind::Keyword(Keyword::States | Keyword::Init | Keyword::Final));
        let is_end = input.is_at_end() || input.at(Symbol::RightBrace) || begins_item(input);
        if is_end || begins_transition || begins_statement {
            return input;
        }

        input = input.advance();
        if depth == 0 && token.kind == TokenKind::Symbol(Symbol::Semicolon) {
            return input;
        }
    }
}

/// Parses one statement of a component, including its `;`.
fn statement(input: Input<'_>) -> ParseResult<'_, ComponentItem> {
    let kind = if input.is_ahead(1, Symbol::Dash) || input.is_ahead(1, Symbol::RightArrow) {
        TokenKind::Name
    } else {
        input.kind()
    };

    let (input, item) = match kind {
        TokenKind::Keyword(Keyword::States) => listed(input, names("a state").map(ComponentItem::States))?,
        TokenKind::Keyword(Keyword::Init) => listed(input, state_set.map(ComponentItem::Init))?,
        TokenKind::Keyword(Keyword::Final) if data::begins_final(input) => {
            return data::termination.map(ComponentItem::FinalWhen).parse(input);
        }
        TokenKind::Keyword(Keyword::Final) => listed(input, state_set.map(ComponentItem::Final))?,
        TokenKind::Name if data::begins_variables(input) => {
            data::variables.map(ComponentItem::Variables).parse(input)?
        }
        TokenKind::Name if begins_guard(input) => guard.map(ComponentItem::Guard).parse(input)?,
        TokenKind::Name | TokenKind::Symbol(Symbol::Star) => {
            transition.map(ComponentItem::Transition).parse(input)?
        }
        _ => return input.expected("`states`, `init`, `final`, `var`, a transition or `}`"),
    };

    let has_block =
        matches!(&item, ComponentItem::Transition(transition) if transition.behavior.block.is_some());
    Ok((if has_block { input } else { semicolon(input)?.0 }, item))
}

/// Uses `list` to parse the states after `states`, `init` or `final`. A symbol before the list and brackets
/// around it are reported once and skipped.
fn listed<'a>(
    statement: Input<'a>,
    list: impl Parser<Input<'a>, Output = ComponentItem, Error = SyntaxError<'a>>,
) -> ParseResult<'a, ComponentItem> {
    const SIGNS: [Symbol; 3] = [Symbol::Equal, Symbol::Colon, Symbol::LeftArrow];
    const BRACKETS: [(Symbol, Symbol); 3] = [
        (Symbol::LeftBrace, Symbol::RightBrace),
        (Symbol::LeftBracket, Symbol::RightBracket),
        (Symbol::LeftParen, Symbol::RightParen),
    ];

    let begin = statement.advance();
    let mut input = begin;
    if SIGNS.iter().any(|sign| input.at(*sign)) {
        input = input.advance();
    }
    let bracket = BRACKETS.into_iter().find(|(open, _)| input.at(*open));
    if bracket.is_some() {
        input = input.advance();
    }

    if input.position() != begin.position() {
        let word = statement.word();
        let span = begin.peek().span.to(input.previous());
        let message = format!("expected a state after `{word}`, found `{}`", begin.slice(span));
        let example = if word == "states" { "idle, busy" } else { "idle" };
        begin.report(
            Diagnostic::new(&codes::UNEXPECTED, message, span, "expected a state")
                .help(format!("write a plain comma-separated list: `{word} {example};`")),
        );
    }

    let (input, item) = cut(list).parse(input)?;
    // An unclosed bracket is covered by the diagnostic above.
    let is_closed = bracket.is_some_and(|(_, close)| input.at(close) && !is_last_brace(input));
    Ok((if is_closed { input.advance() } else { input }, item))
}

/// Whether the next token is the brace that closes the component, because no statement can follow it.
fn is_last_brace(input: Input<'_>) -> bool {
    let after = input.advance();
    input.at(Symbol::RightBrace) && (after.is_at_end() || begins_item(after))
}

/// Parses `*` or a list of states.
pub(crate) fn state_set(input: Input<'_>) -> ParseResult<'_, StateSet> {
    if input.at(Symbol::Star) {
        return Ok((input.advance(), StateSet::All(input.peek().span)));
    }
    names("a state or `*`").map(StateSet::Names).parse(input)
}

fn malformed(message: impl Into<String>, span: Span, label: &str) -> Diagnostic {
    Diagnostic::new(&codes::MALFORMED_TRANSITION, message, span, label)
        .help("a transition is written `from -port-> to`, or `from -> to` without a port")
}

/// Parses the source states of a transition: `*` or a list of states. A name without a preceding comma is
/// left unparsed, because it may be the port.
fn sources(input: Input<'_>) -> ParseResult<'_, StateSet> {
    if input.at(Symbol::Star) {
        return state_set(input);
    }
    let (input, states) = input.list(Symbol::Comma, |input| name("a state").parse(input))?;
    Ok((input, StateSet::Names(states)))
}

fn transition(input: Input<'_>) -> ParseResult<'_, Transition> {
    let statement = input;
    let (input, from) = sources(input)?;
    let (input, port) = transition_arrow(statement, input)?;
    let (input, to) = cut(name("the target state")).parse(input)?;
    if input.at(Symbol::RightArrow) || input.at(Symbol::Dash) {
        let message = format!("unexpected {} after a transition", input.found());
        return input.fail(malformed(message, input.peek().span, "the transition ends before this"));
    }
    let (input, behavior) = data::behavior(input)?;
    let span = input.span_from(statement.peek().span);
    Ok((input, Transition { from, port, to, behavior, span }))
}

/// Parses `->` or `-port->`, recovering from unambiguous typos. `statement` is the input at the start of the
/// statement.
fn transition_arrow<'a>(statement: Input<'a>, input: Input<'a>) -> ParseResult<'a, Option<Ident>> {
    let next = input.peek();
    if input.at(Symbol::RightArrow) {
        return Ok((input.advance(), None));
    }

    if input.at(Symbol::Dash) && input.is_ahead(1, Symbol::RightArrow) {
        let span = next.span.to(input.peek_at(1).span);
        input.report(malformed("missing port between `-` and `->`", span, "expected `->` or `-port->`"));
        return Ok((input.advance().advance(), None));
    }
    if next.kind == TokenKind::Name && !next.starts_line && input.is_ahead(1, Symbol::RightArrow) {
        let text = input.text_of(next);
        let label = format!("expected `-{text}->`");
        input.report(malformed(format!("missing `-` before the port `{text}`"), next.span, &label));
        let port = Ident { text: text.to_owned(), span: next.span };
        return Ok((input.advance().advance(), Some(port)));
    }
    if next.kind == TokenKind::Name && !next.starts_line {
        return input.fail(unknown(statement, "statement", &["states", "init", "final", "guard"]));
    }
    if !input.at(Symbol::Dash) {
        let message = format!("expected a transition arrow, found {}", input.found());
        return input.fail(malformed(message, next.span, "expected `->` or `-port->`"));
    }

    let (input, port) = cut(name("a port")).parse(input.advance())?;
    let span = next.span.to(input.peek().span);
    let label = format!("expected `-{}->`", port.text);
    if input.at(Symbol::RightArrow) {
        return Ok((input.advance(), Some(port)));
    }

    if input.at(Symbol::RightAngle) {
        input.report(malformed("malformed transition arrow", span, &label));
        return Ok((input.advance(), Some(port)));
    }
    if input.at(Symbol::Dash) && input.is_ahead(1, Symbol::RightAngle) {
        let span = span.to(input.peek_at(1).span);
        input.report(malformed("malformed transition arrow", span, &label));
        return Ok((input.advance().advance(), Some(port)));
    }

    let missing = malformed("missing arrow after the port", input.gap(), &label);
    if input.at(Symbol::LeftParen) || input.at(Symbol::Not) || input.at(Symbol::Optional) {
        let help = "ports carry no data and have no direction; move data with an action: \
            `action send(p, q: Node) { q.value := p.value; }`";
        let message = format!("unexpected {} after the port", input.found());
        return input.fail(malformed(message, input.peek().span, &label).help(help));
    }
    if input.kind() == TokenKind::Name && !input.peek().starts_line {
        input.report(missing);
        return Ok((input, Some(port)));
    }
    input.fail(missing)
}

/// Builds the diagnostic for a name that does not start any item or statement.
fn unknown(start: Input<'_>, what: &str, candidates: &[&'static str]) -> Diagnostic {
    let token = start.peek();
    let text = start.text_of(token);
    let lower = shortened(text).to_lowercase();

    let synonym = match lower.as_str() {
        "process" | "type" | "agent" | "template" => Some("component"),
        "property" | "bad" | "assert" => Some("error"),
        "liveness" | "eventually" => Some("live"),
        "fairness" | "weak" | "strong" | "justice" | "compassion" => Some("fair"),
        "initial" | "start" => Some("init"),
        "location" | "locations" => Some("states"),
        _ => None,
    };
    let nearest = candidates
        .iter()
        .copied()
        .map(|candidate| (strsim::osa_distance(&lower, candidate), candidate))
        .filter(|(distance, _)| *distance <= 2)
        .min()
        .map(|(_, candidate)| candidate)
        .or(synonym.filter(|word| candidates.contains(word)));

    let diagnostic =
        Diagnostic::new(&codes::UNKNOWN_ITEM, format!("unknown {what} {}", start.found()), token.span, "");
    if let Some(help) = hints::construct(&lower)
        && (!candidates.contains(&lower.as_str()) || text == lower)
        && synonym.is_none_or(|word| !candidates.contains(&word))
    {
        return diagnostic.help(help);
    }
    match nearest {
        Some(nearest) => diagnostic.help(suggestion(nearest)),
        None if lower == "rule" => diagnostic.help(
            "write a guarded command as `action enter(i: Proc) when … { … }`, and a rewriting rule as \
             `Chain(x, y) <- …`",
        ),
        None if what == "item" => diagnostic
            .help("a rule begins with a predicate and its parameters in parentheses: `Chain(x, y) <- …`"),
        None => diagnostic.help(
            "a component contains `states …;`, `init …;`, `final …;`, `var …;` and transitions \
             `from -port-> to when … { … }`",
        ),
    }
}

fn rule(input: Input<'_>) -> ParseResult<'_, Rule> {
    let item = input;
    let (input, head) = name("a predicate").parse(input)?;
    let (input, parameters) = if input.at(Symbol::LeftParen) {
        cut(arguments("a parameter")).parse(input)?
    } else if input.at(Symbol::LeftArrow) {
        input.report(
            Diagnostic::new(
                &codes::UNEXPECTED,
                format!("missing parentheses after the predicate `{}`", head.text),
                head.span,
                "expected a parameter list after this",
            )
            .help(format!("if there are no parameters, write `{}()`", head.text)),
        );
        (input, Vec::new())
    } else {
        let words = ["component", "link", "error", "critical", "system", "live", "fair", "unfair"];
        let words = [&words[..], &["action", "invariant", "const"]].concat();
        return input.fail(unknown(item, "item", &words));
    };

    let (input, ()) = rule_arrow(input)?;
    let (mut input, first) = cut(body).parse(input)?;
    let mut bodies = vec![first];
    while input.at(Symbol::Bar) || input.at(Symbol::DoubleBar) {
        if input.at(Symbol::DoubleBar) {
            input.report(
                input
                    .diagnose(
                        &codes::WRONG_CONNECTIVE,
                        "the alternatives of a rule are separated by `|`, not `||`",
                        "expected `|`",
                    )
                    .help("write a single `|`"),
            );
        }
        let (rest, next) = cut(body).parse(input.advance())?;
        bodies.push(next);
        input = rest;
    }

    let span = input.span_from(head.span);
    let (input, ()) = semicolon(input)?;
    Ok((input, Rule { head, parameters, bodies, span }))
}

/// Parses `<-`, and reports common substitutes.
fn rule_arrow(input: Input<'_>) -> ParseResult<'_, ()> {
    let token = input.peek();
    let wrong = |span, message: String| {
        Diagnostic::new(&codes::WRONG_ARROW, message, span, "expected `<-`")
            .help("write `<-` between the head and the body of a rule")
    };

    match token.kind {
        TokenKind::Symbol(Symbol::LeftArrow) | TokenKind::Junk => Ok((input.advance(), ())),
        TokenKind::Symbol(Symbol::LeftAngle) if input.is_ahead(1, Symbol::Dash) => {
            let span = token.span.to(input.peek_at(1).span);
            input.report(wrong(span, "unexpected space in `<-`".to_owned()));
            Ok((input.advance().advance(), ()))
        }
        TokenKind::Symbol(
            Symbol::Equal
            | Symbol::Assign
            | Symbol::DoubleEqual
            | Symbol::RightArrow
            | Symbol::AtMost
            | Symbol::FatArrow
            | Symbol::Dash,
        ) => {
            input.report(wrong(token.span, format!("the arrow of a rule is `<-`, not {}", input.found())));
            Ok((input.advance(), ()))
        }
        TokenKind::Keyword(Keyword::New | Keyword::Forbid)
        | TokenKind::Symbol(Symbol::LeftAngle | Symbol::LeftParen) => {
            input.report(wrong(input.gap(), format!("missing `<-` before {}", input.found())));
            Ok((input, ()))
        }
        _ => input.fail(wrong(token.span, format!("expected `<-`, found {}", input.found()))),
    }
}

/// Parses `=`, and reports common substitutes.
pub(crate) fn equals<'a>(what: &'static str) -> impl Parser<Input<'a>, Output = (), Error = SyntaxError<'a>> {
    move |input: Input<'a>| match input.kind() {
        TokenKind::Symbol(Symbol::Equal) | TokenKind::Junk => Ok((input.advance(), ())),
        TokenKind::Symbol(
            Symbol::LeftArrow | Symbol::RightArrow | Symbol::Assign | Symbol::DoubleEqual | Symbol::FatArrow,
        ) => {
            input.report(input.diagnose(
                &codes::UNEXPECTED,
                format!("{what} is defined with `=`, not {}", input.found()),
                "expected `=`",
            ));
            Ok((input.advance(), ()))
        }
        _ => input.expected("`=`"),
    }
}

fn link(input: Input<'_>) -> ParseResult<'_, Link> {
    let (input, start) = keyword(Keyword::Link).parse(input)?;
    let (input, name) = cut(name("a name for the link")).parse(input)?;
    let (input, parameters) = cut(arguments("a parameter")).parse(input)?;
    if input.at(Symbol::Semicolon) {
        let interactions = Vec::new();
        let forbids = Vec::new();
        let span = input.span_from(start);
        return Ok((input.advance(), Link { name, parameters, interactions, forbids, span }));
    }
    let (input, ()) = cut(equals("a link")).parse(input)?;
    let (input, interactions) =
        if input.at_keyword(Keyword::Forbid) { (input, Vec::new()) } else { cut(group).parse(input)? };
    let (input, forbids) = forbids(input)?;
    let span = input.span_from(start);
    let (input, ()) = semicolon(input)?;
    Ok((input, Link { name, parameters, interactions, forbids, span }))
}

fn critical(input: Input<'_>) -> ParseResult<'_, Critical> {
    let (input, start) = keyword(Keyword::Critical).parse(input)?;
    let (input, states) = list(input, critical_state)?;
    let span = input.span_from(start);
    let (input, ()) = semicolon(input)?;
    Ok((input, Critical { states, span }))
}

/// Parses `s` or `Type.s`.
fn critical_state(input: Input<'_>) -> ParseResult<'_, CountTerm> {
    let start = input.peek().span;
    let input = if input.at(Symbol::Hash) {
        input.report(
            Diagnostic::new(
                &codes::UNEXPECTED,
                "critical states are listed without `#`",
                start,
                "expected a state",
            )
            .help("`critical s;` is short for `error critical = #s >= 2;`"),
        );
        input.advance()
    } else {
        input
    };
    let (input, (component, state)) = qualified("a state").parse(input)?;
    Ok((input, CountTerm { component, state, span: input.span_from(start) }))
}

/// Parses `name` or `Type.name`.
pub(crate) fn qualified<'a>(
    what: &'static str,
) -> impl Parser<Input<'a>, Output = (Option<Ident>, Ident), Error = SyntaxError<'a>> {
    move |input: Input<'a>| {
        let (input, first) = name(what).parse(input)?;
        if !input.at(Symbol::Dot) {
            return Ok((input, (None, first)));
        }
        let (input, second) = cut(name(what)).parse(input.advance())?;
        Ok((input, (Some(first), second)))
    }
}

fn system(input: Input<'_>) -> ParseResult<'_, SystemDeclaration> {
    let (input, start) = keyword(Keyword::System).parse(input)?;
    let (input, predicate) = cut(name("the name of the system's predicate")).parse(input)?;
    let span = input.span_from(start);
    let input = if input.at(Symbol::LeftParen) {
        let open = input.peek().span;
        input.report(
            Diagnostic::new(
                &codes::UNEXPECTED,
                "`system` takes a predicate name without parentheses",
                open,
                "expected `;`",
            )
            .help(format!("write `system {};`", predicate.text)),
        );
        let mut input = input.advance();
        while matches!(input.kind(), TokenKind::Name | TokenKind::Symbol(Symbol::Comma)) {
            input = input.advance();
        }
        input.close(open, Symbol::RightParen)?.0
    } else {
        input
    };
    let (input, ()) = semicolon(input)?;
    Ok((input, SystemDeclaration { predicate, span }))
}
