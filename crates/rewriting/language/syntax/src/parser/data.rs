//! Parses variables, types, definitions, actions, blocks, invariants and shapes.
//!
//! Their keywords are contextual: each is a keyword only where no name could appear.

use std::collections::BTreeSet;

use nom::Parser;
use nom::combinator::cut;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::expression::{
    begins_match, begins_quantifier, begins_record, binder, expression, no_match, target, type_of,
    within_limit,
};
use super::hints;
use super::input::{Input, ParseResult, list, name, names, semicolon, symbol};
use super::item::{begins_item, equals, is_rule_head};
use crate::ast::data::{
    Action, Arithmetic, Behavior, Block, Constraint, Declared, Definition, Expression, Fields, Kind,
    ModelParameters, NamedValue, Parameters, Part, Procedure, Safety, SafetyKind, Shape, Statement,
    StatementKind, Topology, TypeBody, TypeDefinition, Variables, Variant,
};
use crate::ast::{Item, StateSet};
use crate::codes;
use crate::vocabulary::{Symbol, TokenKind};

/// Whether a declaration starts here that can only be an item.
pub(super) fn begins_declaration(input: Input<'_>) -> bool {
    let after = input.advance().advance();
    input.peek_at(1).kind == TokenKind::Name
        && match input.word() {
            "const" | "invariant" | "lemma" => after.at(Symbol::Equal),
            "def" => {
                after.at(Symbol::Equal) || after.at(Symbol::LeftParen) && after.is_ahead(2, Symbol::Colon)
            }
            "type" => matches!(
                [after.word(), after.advance().word()],
                ["=" | ";", _] | ["ordered", ";"] | [":", "nat" | "int"]
            ),
            "action" => after.at(Symbol::LeftParen) && input.peek().starts_line,
            _ => false,
        }
}

/// Whether the item that starts here is parsed by [`declaration`], rather than as a rule.
pub(super) fn is_declaration(input: Input<'_>) -> bool {
    let is_keyword = match input.word() {
        "const" | "invariant" | "lemma" | "def" | "type" | "action" | "var" | "param" => {
            !input.is_ahead(1, Symbol::LeftParen)
        }
        "assume" => !is_rule_head(input),
        _ => false,
    };
    is_keyword && !input.is_ahead(1, Symbol::LeftArrow)
}

/// Whether a declaration of variables starts here.
pub(super) fn begins_variables(input: Input<'_>) -> bool {
    input.at_word("var")
        && matches!(input.peek_at(1).kind, TokenKind::Name | TokenKind::Keyword(_))
        && !input.is_ahead(2, Symbol::RightArrow)
}

/// Parses an item that satisfies [`is_declaration`].
pub(super) fn declaration(input: Input<'_>) -> ParseResult<'_, Item> {
    let start = input.peek().span;
    let rest = input.advance();
    let (input, item) = match input.word() {
        "action" => return action.map(Item::Action).parse(input),
        "assume" => {
            return constraint(start, rest).map(|(rest, assumption)| (rest, Item::Assumption(assumption)));
        }
        "param" => {
            let (rest, names) = names("a name for the parameter").parse(rest)?;
            (rest, Item::Parameters(ModelParameters { names, span: rest.span_from(start) }))
        }
        "var" => variables.map(Item::Variables).parse(input)?,
        "const" => {
            let (rest, name) = name("a name").parse(rest)?;
            definition(start, name, Vec::new(), rest)
                .map(|(rest, constant)| (rest, Item::Constant(constant)))?
        }
        "def" => return definition_or_procedure(start, rest),
        "type" => type_definition.map(Item::Type).parse(input)?,
        "lemma" => {
            safety(SafetyKind::Lemma, start, rest).map(|(rest, safety)| (rest, Item::Safety(safety)))?
        }
        _ => safety(SafetyKind::Invariant, start, rest).map(|(rest, safety)| (rest, Item::Safety(safety)))?,
    };
    Ok((semicolon(input)?.0, item))
}

/// Parses `error NAME = e;`.
pub(super) fn error(input: Input<'_>) -> ParseResult<'_, Item> {
    let (input, safety) = safety(SafetyKind::Error, input.peek().span, input.advance())?;
    Ok((semicolon(input)?.0, Item::Safety(safety)))
}

/// Parses `init e;`.
pub(super) fn initial(input: Input<'_>) -> ParseResult<'_, Constraint> {
    constraint(input.peek().span, input.advance())
}

/// Whether `final when e` comes next, rather than a list of states.
pub(super) fn begins_final(input: Input<'_>) -> bool {
    input.advance().at_word("when") && !matches!(input.advance().advance().word(), "," | ";")
}

/// Parses `final when e;`.
pub(super) fn termination(input: Input<'_>) -> ParseResult<'_, Constraint> {
    constraint(input.peek().span, input.advance().advance())
}

/// Parses `e;`, after the keywords that begin at `start`.
fn constraint(start: Span, input: Input<'_>) -> ParseResult<'_, Constraint> {
    let (rest, condition) = expression(input)?;
    Ok((semicolon(rest)?.0, Constraint { condition, span: rest.span_from(start) }))
}

/// Parses `NAME = e`, after the keyword at `start`.
fn safety(kind: SafetyKind, start: Span, input: Input<'_>) -> ParseResult<'_, Safety> {
    let (input, name) = name("a name for the property").parse(input)?;
    let (input, ()) = equals("a property").parse(input)?;
    let (input, body) = expression(input)?;
    let (input, hints) = proof_hints(input)?;
    Ok((input, Safety { kind, name, body, hints, span: input.span_from(start) }))
}

/// Parses `by NAME, …` at the end of a property, if it comes next.
pub(super) fn proof_hints(input: Input<'_>) -> ParseResult<'_, Vec<Ident>> {
    if !input.at_word("by") || is_rule_head(input) {
        return Ok((input, Vec::new()));
    }
    names("the name of a `def` or of a liveness property").parse(input.advance())
}

/// Parses `NAME = e` as the entire input. The keyword and the `;` are optional.
pub(super) fn single_safety(kind: SafetyKind, input: Input<'_>) -> ParseResult<'_, Safety> {
    let has_word = matches!(input.word(), "error" | "invariant") && !input.is_ahead(1, Symbol::Equal)
        || input.at_word("lemma") && begins_declaration(input);
    let rest = if has_word { input.advance() } else { input };
    if !rest.is_ahead(1, Symbol::Equal) {
        let keyword = match kind {
            SafetyKind::Invariant | SafetyKind::Lemma => "invariant ",
            SafetyKind::Error if has_word => "error ",
            SafetyKind::Error => "",
        };
        return rest.fail(super::mistakes::nameless(rest, keyword));
    }

    let hinted = |error| hints::add(error, None);
    let (input, safety) = safety(kind, input.peek().span, rest).map_err(hinted)?;
    let input = input.skip(Symbol::Semicolon);
    if input.is_at_end() {
        Ok((input, safety))
    } else {
        input.expected("the end of the definition").map_err(hinted)
    }
}

/// Parses the rest of a `def`, after the keyword at `start`.
fn definition_or_procedure(start: Span, input: Input<'_>) -> ParseResult<'_, Item> {
    let (input, name) = name("a name").parse(input)?;
    let has_parentheses = input.at(Symbol::LeftParen) || input.at(Symbol::LeftBrace);
    let (input, parameters) = if has_parentheses { parameter_list(input)? } else { (input, Vec::new()) };

    if input.at(Symbol::LeftBrace) && !is_expression_in_braces(input) {
        let (input, body) = block(input, 0)?;
        return Ok((
            input,
            Item::Procedure(Procedure { name, parameters, body, span: input.span_from(start) }),
        ));
    }
    let (input, definition) = definition(start, name, parameters, input)?;
    Ok((semicolon(input)?.0, Item::Definition(definition)))
}

/// Whether the braces that come next hold no statement, but an expression, as in a predicate of Cubicle.
fn is_expression_in_braces(open: Input<'_>) -> bool {
    let mut input = open.advance();
    while !input.is_at_end() && !matches!(input.word(), "}" | "{" | ";" | ":=" | "+=" | "-=") {
        input = input.advance();
    }
    input.at(Symbol::RightBrace) && !open.is_ahead(1, Symbol::RightBrace)
}

/// Parses `= e`, in the `const` or `def` that begins at `start`.
fn definition(
    start: Span,
    name: Ident,
    parameters: Vec<Parameters>,
    input: Input<'_>,
) -> ParseResult<'_, Definition> {
    let (input, ()) = equals("a name").parse(input)?;
    let (input, body) = expression(input)?;
    Ok((input, Definition { name, parameters, body, span: input.span_from(start) }))
}

fn type_definition(start: Input<'_>) -> ParseResult<'_, TypeDefinition> {
    let (input, name) = name("a name for the type").parse(start.advance())?;
    let (input, body) = match input.word() {
        "ordered" => (input.advance(), TypeBody::Ordered),
        ":" if input.advance().at_word("nat") => (input.advance().advance(), TypeBody::Natural),
        ":" if input.advance().at_word("int") => (input.advance().advance(), TypeBody::Integer),
        ":" => return input.advance().expected("`nat` or `int`, as in `type Term: nat;`"),
        "=" if begins_record(input.advance()) => record.map(TypeBody::Record).parse(input.advance())?,
        "=" if begins_variants(input.advance()) => variants(input.advance())?,
        "=" => type_of(input.advance(), 0).map(|(rest, alias)| (rest, TypeBody::Alias(alias)))?,
        _ => (input, TypeBody::Opaque),
    };
    Ok((input, TypeDefinition { name, body, span: input.span_from(start.peek().span) }))
}

/// Whether the body of a type begins with a variant, perhaps in the notation of Quint.
fn begins_variants(input: Input<'_>) -> bool {
    let has_name = input.kind() == TokenKind::Name && matches!(input.advance().word(), "|" | "{" | "(");
    has_name || input.at(Symbol::Bar)
}

/// Parses `request {id: Id} | stop`.
fn variants(first: Input<'_>) -> ParseResult<'_, TypeBody> {
    let hinted = |error| hints::add(error, Some(hints::VARIANTS));
    let (input, variants) = first.list(Symbol::Bar, variant).map_err(hinted)?;
    if variants.len() < 2 {
        let error = first.diagnose(&codes::UNEXPECTED, "a type with variants needs at least two", "");
        return first.fail(error.help("add another after `|`, or remove the name to declare a record"));
    }
    Ok((input, TypeBody::Variants(variants)))
}

fn variant(input: Input<'_>) -> ParseResult<'_, Variant> {
    let (input, name) = cut(name("the name of a variant")).parse(input)?;
    if begins_record(input) {
        let (input, fields) = record(input)?;
        Ok((input, Variant { name, fields }))
    } else if input.at(Symbol::LeftParen) || input.at(Symbol::LeftBrace) {
        input.expected("named fields in braces, `|` or `;`")
    } else {
        Ok((input, Variant { name, fields: Vec::new() }))
    }
}

/// Parses `{src, dst: Proc, stamp: Stamp?}`. A trailing comma is allowed.
fn record(open: Input<'_>) -> ParseResult<'_, Vec<Fields>> {
    let mut input = open.advance();
    let mut groups = Vec::new();
    while !input.at(Symbol::RightBrace) {
        let (rest, names) = input.list(Symbol::Comma, |input| name("a field").parse(input))?;
        let (rest, _) = symbol(Symbol::Colon, "`:` and the type of the field").parse(rest)?;
        let (rest, domain) = type_of(rest, 0)?;
        groups.push(Fields { names, domain });
        input = rest;
        if is_semicolon_for_comma(input)
            || input.at(Symbol::Semicolon) && input.is_ahead(1, Symbol::RightBrace)
        {
            input.report(input.misspelled(&codes::UNEXPECTED, ",").help("separate the fields with commas"));
        } else if !input.at(Symbol::Comma) {
            break;
        }
        input = input.advance();
    }
    Ok((input.close(open.peek().span, Symbol::RightBrace)?.0, groups))
}

/// Parses `var …`, without its `;`.
pub(super) fn variables(start: Input<'_>) -> ParseResult<'_, Variables> {
    let (input, declared) = start.advance().list(Symbol::Comma, declared)?;
    let (input, _) = symbol(Symbol::Colon, "`:` and a type, as in `var n: 0..3 = 0;`").parse(input)?;
    let (mut input, domain) = type_of(input, 0)?;
    let mut initial = None;
    if input.at(Symbol::Assign) {
        input.report(
            input.misspelled(&codes::WRONG_EQUALS, "=").help("a declaration gives its value with `=`"),
        );
    }
    if input.at(Symbol::Equal) || input.at(Symbol::Assign) {
        (input, initial) = expression.map(Some).parse(input.advance())?;
    }
    Ok((input, Variables { declared, domain, initial, span: input.span_from(start.peek().span) }))
}

fn declared(input: Input<'_>) -> ParseResult<'_, Declared> {
    let (input, name) = name("a name for the variable").parse(input)?;
    if !input.at(Symbol::LeftBracket) {
        return Ok((input, Declared { name, indices: Vec::new() }));
    }
    let (rest, indices) = input.advance().list(Symbol::Comma, |input| type_of(input, 0))?;
    Ok((rest.close(input.peek().span, Symbol::RightBracket)?.0, Declared { name, indices }))
}

fn parameters(input: Input<'_>) -> ParseResult<'_, Parameters> {
    let (input, names) = input.list(Symbol::Comma, |input| name("a parameter").parse(input))?;
    let (input, _) = symbol(Symbol::Colon, "`:` and a type, as in `i, j: Proc`").parse(input)?;
    let (input, domain) = type_of(input, 0)?;
    Ok((input, Parameters { names, domain }))
}

/// Parses parameters in parentheses. The list may be empty.
fn parameter_list(input: Input<'_>) -> ParseResult<'_, Vec<Parameters>> {
    let (input, open) = symbol(Symbol::LeftParen, "`(` and the parameters, or `()`").parse(input)?;
    let mut input = input;
    let mut groups = Vec::new();
    while groups.is_empty() && !input.at(Symbol::RightParen) || is_semicolon_for_comma(input) {
        if is_semicolon_for_comma(input) {
            input.report(input.mismatch(&codes::UNEXPECTED, "`,` between the parameters"));
        }
        let (rest, more) = list(input.skip(Symbol::Semicolon), parameters)?;
        groups.extend(more);
        input = rest;
    }
    Ok((input.close(open, Symbol::RightParen)?.0, groups))
}

/// Whether a `;` separates parameters here, as in Murphi.
fn is_semicolon_for_comma(input: Input<'_>) -> bool {
    input.at(Symbol::Semicolon) && (input.is_ahead(2, Symbol::Colon) || input.is_ahead(2, Symbol::Comma))
}

fn action(start: Input<'_>) -> ParseResult<'_, Action> {
    let (input, name) = name("a name for the action").parse(start.advance())?;
    let (input, parameters) = parameter_list(input)?;
    if input.at(Symbol::LeftAngle) {
        let help = "test and assign the states instead: \
            `action move(c, d: Cell) when c.state == full & d.state == empty { c.state := empty; d.state := full; }`";
        return input.fail(
            input.diagnose(&codes::MALFORMED_TRANSITION, "an action cannot have ports", "").help(help),
        );
    }
    let (input, behavior) = guard_and_block(parameters, input)?;
    let span = input.span_from(start.peek().span);
    let input = if behavior.block.is_none() { semicolon(input)?.0 } else { input };
    Ok((input, Action { name, behavior, span }))
}

/// Parses the optional `with`, `when` and block after a transition.
pub(super) fn behavior(input: Input<'_>) -> ParseResult<'_, Behavior> {
    let (input, parameters) = match is_clause(input, "with") {
        true => list(input.advance(), parameters)?,
        false => (input, Vec::new()),
    };
    guard_and_block(parameters, input)
}

/// Whether `word` continues a statement, rather than naming the source of a transition after a missing `;`.
fn is_clause(input: Input<'_>, word: &str) -> bool {
    let has_port = input.is_ahead(1, Symbol::Dash) && input.is_ahead(3, Symbol::RightArrow);
    input.at_word(word) && !input.is_ahead(1, Symbol::RightArrow) && !has_port
}

/// Parses an optional `when e`.
pub(super) fn guard(input: Input<'_>) -> ParseResult<'_, Option<Expression>> {
    if input.at_word("if") && !input.peek().starts_line {
        input.report(
            input.misspelled(&codes::MALFORMED_TRANSITION, "when").help("a guard begins with `when`"),
        );
    } else if !is_clause(input, "when") {
        return Ok((input, None));
    }
    expression.map(Some).parse(input.advance())
}

fn guard_and_block(parameters: Vec<Parameters>, input: Input<'_>) -> ParseResult<'_, Behavior> {
    let (input, guard) = guard(input)?;
    let (input, block) = match input.at(Symbol::LeftBrace) {
        true => block(input, 0).map(|(rest, block)| (rest, Some(block)))?,
        false => (input, None),
    };
    Ok((input, Behavior { parameters, guard, block }))
}

/// Parses a block. After an error in a statement, it skips to the end of the block.
fn block(input: Input<'_>, depth: usize) -> ParseResult<'_, Block> {
    within_limit(input, depth)?;
    let (mut input, open) = symbol(Symbol::LeftBrace, "`{`").parse(input)?;
    let mut statements = Vec::new();
    while !input.at(Symbol::RightBrace) && !input.is_at_end() && !begins_item(input) {
        if input.at(Symbol::Semicolon) {
            input = input.advance();
            continue;
        }
        match statement(input, depth) {
            Ok((rest, statement)) => {
                statements.push(statement);
                input = rest;
            }
            Err(error) => {
                input.recover(hints::add(error, hints::in_block(input.word())));
                input = end_of_block(input);
            }
        }
    }
    let (input, ()) = input.close(open, Symbol::RightBrace)?;
    Ok((input, Block { statements, span: input.span_from(open) }))
}

/// Skips to the brace that closes the current block, or to the next item.
fn end_of_block(mut input: Input<'_>) -> Input<'_> {
    let mut open = 0;
    while !input.is_at_end() && !begins_item(input) && (open > 0 || !input.at(Symbol::RightBrace)) {
        open += i64::from(input.at(Symbol::LeftBrace)) - i64::from(input.at(Symbol::RightBrace));
        input = input.advance();
    }
    input
}

fn statement(input: Input<'_>, depth: usize) -> ParseResult<'_, Statement> {
    let start = input.peek().span;
    let rest = input.advance();
    let is_keyword =
        !matches!(rest.word(), ":=" | "+=" | "-=" | "." | "[") || rest.is_ahead(1, Symbol::RightBracket);
    let (input, kind) = match input.word() {
        "if" if is_keyword => conditional(input, depth + 1)?,
        "for" if is_keyword => {
            let (rest, binder) = binder(rest, 0)?;
            let (rest, body) = block(rest, depth + binder.all_names().count())?;
            (rest, StatementKind::For(binder, body))
        }
        "let" if is_keyword => {
            let (rest, name) = name("a name").parse(rest)?;
            let (rest, value) = expression(equals("a name").parse(rest)?.0)?;
            (rest, StatementKind::Let(name, value))
        }
        "match" if begins_match(input) => return input.fail(no_match(input)),
        "assert" if is_keyword => expression.map(StatementKind::Assert).parse(rest)?,
        _ => assignment(input)?,
    };
    let span = input.span_from(start);
    Ok((if kind.is_simple() { semicolon(input)?.0 } else { input }, Statement { kind, span }))
}

fn assignment(input: Input<'_>) -> ParseResult<'_, StatementKind> {
    if begins_quantifier(input) {
        return input.expected("a statement");
    }
    let (input, target) = target(input)?;
    if input.at(Symbol::PlusAssign) || input.at(Symbol::MinusAssign) {
        let operator = if input.at(Symbol::PlusAssign) { Arithmetic::Add } else { Arithmetic::Subtract };
        let (input, value) = expression(input.advance())?;
        return Ok((input, StatementKind::Update(operator, Box::new([target, value]))));
    }
    if input.at(Symbol::Equal) || input.at(Symbol::LeftArrow) {
        input.report(
            input.misspelled(&codes::WRONG_EQUALS, ":=").help("assign with `:=`, and compare with `==`"),
        );
    } else if let Kind::Call(name, arguments) = &target.kind
        && !input.at(Symbol::Assign)
    {
        return Ok((input, StatementKind::Call(name.clone(), arguments.clone())));
    } else if !input.at(Symbol::Assign) {
        return input.expected("`:=`");
    }
    let (input, value) = expression(input.advance())?;
    Ok((input, StatementKind::Assign(Box::new([target, value]))))
}

/// Parses `if` with its `else` branches.
fn conditional(mut input: Input<'_>, depth: usize) -> ParseResult<'_, StatementKind> {
    let mut branches = Vec::new();
    loop {
        let (rest, condition) = expression(input.advance())?;
        let (rest, body) = block(rest, depth)?;
        branches.push((condition, body));
        if !rest.at_word("else") || matches!(rest.advance().word(), ":=" | "+=" | "-=") {
            return Ok((rest, StatementKind::If(branches, None)));
        }
        input = rest.advance();
        if !input.at_word("if") {
            let (rest, otherwise) = block(input, depth)?;
            return Ok((rest, StatementKind::If(branches, Some(otherwise))));
        }
    }
}

/// The contents of the brackets after a component type.
#[derive(Default)]
pub(super) struct Start {
    pub(super) states: Option<StateSet>,
    pub(super) values: Vec<NamedValue>,
}

/// Parses an optional `[busy, root = true]`.
pub(super) fn start(open: Input<'_>) -> ParseResult<'_, Start> {
    let mut start = Start::default();
    let mut states = Vec::new();
    if !open.at(Symbol::LeftBracket) {
        return Ok((open, start));
    }

    let mut input = open.advance();
    loop {
        if input.is_ahead(1, Symbol::Equal) || input.is_ahead(1, Symbol::Assign) {
            let (rest, name) = name("a variable").parse(input)?;
            let (rest, value) = expression(equals("an initial value").parse(rest)?.0)?;
            start.values.push(NamedValue { name, value });
            input = rest;
        } else if input.at(Symbol::Star) && states.is_empty() && start.states.is_none() {
            start.states = Some(StateSet::All(input.peek().span));
            input = input.advance();
        } else if start.states.is_some() {
            return input.expected("an initial value such as `n = 0`, or `]`");
        } else {
            let (rest, state) = cut(name("a state or `*`")).parse(input)?;
            states.push(state);
            input = rest;
        }

        if input.kind() == TokenKind::Name && !input.peek().starts_line && start.states.is_none() {
            input.report_missing_comma("separate the names with commas");
        } else if !input.at(Symbol::Comma) {
            break;
        }
        input = input.skip(Symbol::Comma);
        if input.at(Symbol::RightBracket) {
            break;
        }
    }

    start.states = start.states.or((!states.is_empty()).then_some(StateSet::Names(states)));
    Ok((input.close(open.peek().span, Symbol::RightBracket)?.0, start))
}

/// Whether the `system` item that starts here has a shape, rather than the name of a predicate.
pub(super) fn begins_shape(input: Input<'_>) -> bool {
    let after = input.advance().advance();
    let first = input.advance().word();
    let is_continued = !after.peek().starts_line
        || after.at_word("by")
        || first == "many"
        || Topology::NAMED.iter().any(|topology| topology.word() == first);
    let is_word = after.kind() == TokenKind::Name && is_continued && !begins_item(after);
    input.peek_at(1).kind == TokenKind::Name
        && (is_word || after.at(Symbol::Comma) || after.at(Symbol::LeftBracket))
}

/// Parses `system ring Node[busy], many Node by next, many Client;`.
pub(super) fn shape(start: Input<'_>) -> ParseResult<'_, Shape> {
    let input = start.advance();
    let named = Topology::NAMED.into_iter().find(|topology| is_modifier(input, topology.word()));
    let (mut input, mut parts) = list(if named.is_some() { input.advance() } else { input }, part)?;
    let inside = parts.len();

    let mut links = Vec::new();
    let mut has_more = input.at_word("by");
    while has_more {
        let entry = input.advance();
        if !links.is_empty() && (is_modifier(entry, "many") || entry.is_ahead(1, Symbol::LeftBracket)) {
            let (rest, outside) = cut(|entry| list(entry, part)).parse(entry)?;
            parts.extend(outside);
            input = rest;
            break;
        }

        let (rest, link) = cut(name("a link")).parse(entry)?;
        links.push(link);
        has_more = rest.at(Symbol::Comma) && !rest.is_ahead(1, Symbol::Semicolon);
        input = if has_more { rest } else { rest.skip(Symbol::Comma) };
    }

    if input.kind() == TokenKind::Name && !input.peek().starts_line {
        return input.expected(if links.is_empty() { "`,`, `by` or `;`" } else { "`,` or `;`" });
    }
    let span = input.span_from(start.peek().span);
    let topology = named.unwrap_or(Topology::Clique);
    Ok((semicolon(input)?.0, Shape { topology, outside: parts.len() - inside, parts, links, span }))
}

/// Ends the links of each shape before the first name of a component type, as in `by next, Monitor`. Only the
/// declarations distinguish it from a link.
pub(super) fn separate_parts_from_links(items: &mut [Item]) {
    let mut types = BTreeSet::new();
    let mut links = BTreeSet::new();
    for item in items.iter() {
        match item {
            Item::Component(component) => {
                types.insert(component.name.text.clone());
            }
            Item::Link(link) => {
                links.insert(link.name.text.clone());
            }
            _ => {}
        }
    }

    let is_part = |name: &Ident| types.contains(&name.text) && !links.contains(&name.text);
    for item in items {
        let Item::Shape(shape) = item else { continue };
        let Some(position) = shape.links.iter().skip(1).position(is_part) else { continue };

        let names = shape.links.split_off(1 + position);
        let inside = shape.inside().len();
        shape.parts.splice(inside..inside, names.iter().map(|name| Part::single(name.clone(), name.span)));
        shape.outside += names.len();
    }
}

/// Whether `word` comes next and is followed by a component type.
fn is_modifier(input: Input<'_>, word: &str) -> bool {
    input.at_word(word) && input.peek_at(1).kind == TokenKind::Name && !input.advance().at_word("by")
}

fn part(first: Input<'_>) -> ParseResult<'_, Part> {
    let is_many = is_modifier(first, "many");
    let (input, name) = name("a component type").parse(if is_many { first.advance() } else { first })?;
    let (input, Start { states, values }) = start(input)?;
    Ok((input, Part { is_many, name, initial: states, values, span: input.span_from(first.peek().span) }))
}
