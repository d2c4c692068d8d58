//! Parses expressions and types, by precedence climbing.
//!
//! The shared operator parser does not fit here: `!` binds less tightly than a comparison, and `if` has three
//! operands. Every function takes the depth of its node, which bounds both the recursion and the tree.

use nom::Parser;
use nom::combinator::cut;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::input::{Input, ParseResult, name, names, symbol};
use super::item::{begins_item, qualified};
use super::mistakes::{
    is_temporal, is_word_not, single_component, temporal, wrong_comparison, wrong_connective,
};
use super::{hints, structure, wsks};
use crate::ast::data::{
    Aggregate, Arithmetic, Binder, Expression, Kind, MAX_BRANCHES, NamedValue, Operator, Quantifier, Type,
};
use crate::ast::quantified_interaction::Side;
use crate::ast::structure::Relation;
use crate::ast::{Comparison, ComponentFormula, CountTerm};
use crate::codes;
use crate::vocabulary::{Keyword, Symbol, TokenKind};

/// The maximum depth of an expression or a block.
pub(super) const MAX_DEPTH: usize = 100;

/// The maximum number of tokens in the first argument of `next+(x, y)`, which keeps parsing linear.
const MAX_LOOKAHEAD: usize = 100;

/// The greatest number of counts in a sum that associates to the left.
const MAX_CHAINED_COUNTS: usize = 80;

const PLUS: Operator = Operator::Arithmetic(Arithmetic::Add);

/// The precedence levels, from loose to tight.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Level {
    Arrow,
    Or,
    And,
    Comparison,
    Sum,
    Product,
    Sign,
}

/// An infix operator.
enum Infix {
    And,
    Or,
    In,
    Is,
    Binary(Operator),
}

/// Parses an expression that is not nested in another.
pub(super) fn expression(input: Input<'_>) -> ParseResult<'_, Expression> {
    climb(input, Level::Arrow, 0)
}

/// Parses an expression up to its first connective, as an atom of an LTL formula.
pub(super) fn comparison(input: Input<'_>) -> ParseResult<'_, Expression> {
    climb(input, Level::Comparison, 0)
}

/// Whether the next token continues a [`comparison`] after an operand.
pub(super) fn continues_comparison(input: Input<'_>) -> bool {
    matches!(input.word(), "." | "[") || infix(input).is_some_and(|(level, ..)| level >= Level::Comparison)
}

/// Parses the target of an assignment, which has no infix operator.
pub(super) fn target(input: Input<'_>) -> ParseResult<'_, Expression> {
    climb(input, Level::Sign, 0)
}

/// Fails if `depth` exceeds the nesting limit.
pub(super) fn within_limit(input: Input<'_>, depth: usize) -> ParseResult<'_, ()> {
    if depth <= MAX_DEPTH {
        return Ok((input, ()));
    }
    input.fail(
        input.too_deep(&codes::NESTED_TOO_DEEP, MAX_DEPTH).help("name a part of it with `def` or `let`"),
    )
}

fn height(expression: &Expression) -> usize {
    1 + expression.nested_operands().into_iter().map(height).max().unwrap_or(0)
}

/// Builds the node that began at `start` and ends before `input`.
fn node(input: Input<'_>, start: Span, kind: Kind) -> ParseResult<'_, Expression> {
    Ok((input, Expression { kind, span: input.span_from(start) }))
}

/// Parses an operand, and the operators after it whose level is at least `least`.
fn climb(input: Input<'_>, least: Level, depth: usize) -> ParseResult<'_, Expression> {
    within_limit(input, depth)?;
    let start = input.peek().span;
    let (mut input, mut left) = prefixed(input, depth + 1)?;
    while let Some((level, operator, rest)) = infix(input).filter(|(level, ..)| *level >= least) {
        within_limit(input, depth + height(&left))?;
        check_operator(input, &left, level)?;
        let (rest, kind) = match operator {
            Infix::And => {
                junction(left, input, level, depth).map(|(rest, operands)| (rest, Kind::And(operands)))?
            }
            Infix::Or => {
                junction(left, input, level, depth).map(|(rest, operands)| (rest, Kind::Or(operands)))?
            }
            Infix::In => {
                let (rest, set) = climb(rest, Level::Sum, depth + 1)?;
                (rest, Kind::In(Box::new([left, set])))
            }
            Infix::Is if rest.is_ahead(1, Symbol::Dot) => return rest.fail(qualified_variant(rest)),
            Infix::Is => (rest.advance(), Kind::Is(Box::new(left), rest.ident())),
            Infix::Binary(PLUS) if matches!(left.kind, Kind::Count(_)) => {
                sum(left, input, depth).map(|(rest, total)| (rest, total.kind))?
            }
            Infix::Binary(operator) => {
                let (rest, right) = climb(rest, right_level(level), depth + 1)?;
                if level == Level::Arrow {
                    check_arrows(input, &operator, &right)?;
                }
                (rest, Kind::Binary(operator, Box::new([left, right])))
            }
        };
        (input, left) = node(rest, start, kind)?;
    }
    Ok((input, left))
}

/// Returns the level of an operator's right operand. Only the arrows associate to the right.
fn right_level(level: Level) -> Level {
    match level {
        Level::Arrow => Level::Arrow,
        Level::Or => Level::And,
        Level::And => Level::Comparison,
        Level::Comparison => Level::Sum,
        Level::Sum => Level::Product,
        Level::Product | Level::Sign => Level::Sign,
    }
}

/// Parses the further operands of `&` or `|`. The input is at the first operator.
fn junction(
    first: Expression,
    mut input: Input<'_>,
    level: Level,
    depth: usize,
) -> ParseResult<'_, Vec<Expression>> {
    let mut operands = vec![first];
    let spelling = if level == Level::And { "&" } else { "|" };
    while infix(input).is_some_and(|(found, ..)| found == level) {
        if input.word() != spelling {
            input.report(wrong_connective(input, spelling));
        }
        let (rest, next) = climb(input.advance(), right_level(level), depth + 1)?;
        operands.push(next);
        input = rest;
    }
    Ok((input, operands))
}

/// Parses the further terms of a sum. The input is at the first `+`.
///
/// A condition may count thousands of states. Their grouping does not matter, so they form a balanced tree.
fn sum(first: Expression, mut input: Input<'_>, depth: usize) -> ParseResult<'_, Expression> {
    let mut terms = vec![first];
    while let Some((_, Infix::Binary(PLUS), rest)) = infix(input) {
        let (rest, term) = climb(rest, Level::Product, depth + 1)?;
        terms.push(term);
        input = rest;
    }
    if terms.len() > MAX_CHAINED_COUNTS && terms.iter().all(|term| matches!(term.kind, Kind::Count(_))) {
        return Ok((input, balanced_sum(terms)));
    }

    let mut total = terms.remove(0);
    for term in terms {
        within_limit(input, depth + height(&total))?;
        total = added(total, term);
    }
    Ok((input, total))
}

fn balanced_sum(mut terms: Vec<Expression>) -> Expression {
    if terms.len() == 1 {
        return terms.remove(0);
    }
    let second_half = terms.split_off(terms.len() / 2);
    added(balanced_sum(terms), balanced_sum(second_half))
}

fn added(left: Expression, right: Expression) -> Expression {
    let span = left.span.to(right.span);
    Expression { kind: Kind::Binary(PLUS, Box::new([left, right])), span }
}

/// Recognizes the next infix operator. Returns its level, and the input after it.
fn infix(input: Input<'_>) -> Option<(Level, Infix, Input<'_>)> {
    let rest = input.advance();
    let compare = |comparison| (Level::Comparison, Infix::Binary(Operator::Compare(comparison)), rest);
    let related = |relation, rest| (Level::Comparison, Infix::Binary(Operator::Related(relation)), rest);
    let arithmetic = |level, operator| (level, Infix::Binary(Operator::Arithmetic(operator)), rest);
    let word = if let TokenKind::Symbol(symbol) = input.kind() { symbol.spelling() } else { input.word() };

    Some(match word {
        "=>" => (Level::Arrow, Infix::Binary(Operator::Implies), rest),
        "->" if !rest.is_at_end() => (Level::Arrow, Infix::Binary(Operator::Implies), rest),
        "<=>" => (Level::Arrow, Infix::Binary(Operator::Iff), rest),
        "|" | "||" | "or" => (Level::Or, Infix::Or, rest),
        "&" | "&&" | "and" => (Level::And, Infix::And, rest),
        "==" | "=" => compare(Comparison::Equal),
        "!=" => compare(Comparison::NotEqual),
        "<" => compare(Comparison::Less),
        "<=" => compare(Comparison::AtMost),
        ">" => compare(Comparison::Greater),
        ">=" => compare(Comparison::AtLeast),
        "in" if matches!(rest.word(), "{" | "[") || begins_operand(rest) => {
            (Level::Comparison, Infix::In, rest)
        }
        "is" if rest.kind() == TokenKind::Name && !rest.at_word("in") => (Level::Comparison, Infix::Is, rest),
        "left" if rest.at_word("of") => related(Relation::Side(Side::Left), rest.advance()),
        "right" if rest.at_word("of") => related(Relation::Side(Side::Right), rest.advance()),
        "above" => related(Relation::Above, rest),
        "below" => related(Relation::Below, rest),
        "within" if rest.kind() == TokenKind::Name => related(Relation::Within(rest.ident()), rest.advance()),
        "+" => arithmetic(Level::Sum, Arithmetic::Add),
        "-" => arithmetic(Level::Sum, Arithmetic::Subtract),
        "*" if !input.is_ahead(1, Symbol::RightArrow) => arithmetic(Level::Product, Arithmetic::Multiply),
        "/" => arithmetic(Level::Product, Arithmetic::Divide),
        "%" => arithmetic(Level::Product, Arithmetic::Modulo),
        _ => return None,
    })
}

/// Reports a misspelled operator, and rejects chained comparisons. The input is at the operator.
fn check_operator<'a>(input: Input<'a>, left: &Expression, level: Level) -> ParseResult<'a, ()> {
    if let Some(diagnostic) = wrong_comparison(input) {
        return input.fail(diagnostic);
    } else if input.at(Symbol::Equal) {
        input.report(
            input.misspelled(&codes::WRONG_EQUALS, "==").help("compare with `==`, and assign with `:=`"),
        );
    } else if input.at(Symbol::RightArrow) {
        input.report(wrong_connective(input, "=>"));
    }
    let is_comparison = matches!(
        left.kind,
        Kind::In(..) | Kind::Is(..) | Kind::Binary(Operator::Compare(_) | Operator::Related(_), _)
    );
    if level == Level::Comparison && is_comparison {
        let diagnostic = input.diagnose(&codes::WRONG_COMPARISON, "comparisons cannot be chained", "");
        return input.fail(diagnostic.help("write `a < b & b < c`"));
    }
    Ok((input, ()))
}

/// Rejects `<=>` next to another arrow, and `=>` in place of `>=`. The input is at the first arrow.
fn check_arrows<'a>(input: Input<'a>, operator: &Operator, right: &Expression) -> ParseResult<'a, ()> {
    match (operator, &right.kind) {
        (Operator::Iff, Kind::Binary(Operator::Implies | Operator::Iff, _))
        | (_, Kind::Binary(Operator::Iff, _)) => {
            let diagnostic =
                input.diagnose(&codes::MIXED_ARROWS, "`<=>` next to another arrow is ambiguous", "");
            input.fail(diagnostic.help("add parentheses"))
        }
        (Operator::Implies, Kind::Number(_)) => {
            let diagnostic =
                input.diagnose(&codes::WRONG_COMPARISON, "`=>` is not a comparison operator", "");
            input.fail(diagnostic.help("write `>=`"))
        }
        _ => Ok((input, ())),
    }
}

/// Whether an operand can start here. Words such as `if` are keywords only before an operand.
pub(super) fn begins_operand(input: Input<'_>) -> bool {
    let signs = [Symbol::LeftParen, Symbol::Not, Symbol::Hash, Symbol::Dash];
    matches!(input.kind(), TokenKind::Name | TokenKind::Number)
        || signs.into_iter().any(|sign| input.at(sign))
}

/// Whether `forall x in` or `exists x,` comes next.
pub(super) fn begins_quantifier(input: Input<'_>) -> bool {
    let after = input.advance().advance();
    (input.at_word("forall") || input.at_word("exists"))
        && input.peek_at(1).kind == TokenKind::Name
        && (begins_domain(after) || after.at(Symbol::Comma))
}

/// Whether the token after the names of a binder comes next.
fn begins_domain(input: Input<'_>) -> bool {
    matches!(input.word(), "in" | "<" | "<=")
}

/// Skips the names of a list except for the last, but no more than [`MAX_LOOKAHEAD`].
fn last_name(mut input: Input<'_>) -> Input<'_> {
    for _ in 0..MAX_LOOKAHEAD {
        if input.kind() != TokenKind::Name || !input.is_ahead(1, Symbol::Comma) {
            break;
        }
        input = input.advance().advance();
    }
    input
}

/// Returns the function if a text such as `count(x in` or `sum(x, y in` comes next.
fn next_aggregate(input: Input<'_>) -> Option<Aggregate> {
    let function = Aggregate::named(input.word())?;
    let has_binder =
        input.is_ahead(1, Symbol::LeftParen) && begins_domain(last_name(input.advance().advance()).advance());
    has_binder.then_some(function)
}

/// Whether `{x:` or `{x, y:` comes next.
pub(super) fn begins_record(input: Input<'_>) -> bool {
    input.at(Symbol::LeftBrace) && last_name(input.advance()).is_ahead(1, Symbol::Colon)
}

/// Parses an operand with its prefix operators.
fn prefixed(input: Input<'_>, depth: usize) -> ParseResult<'_, Expression> {
    let start = input.peek().span;
    let rest = input.advance();

    let (rest, kind) = match input.word() {
        "!" | "~" | "not" if input.word() != "not" || is_word_not(input) => {
            if input.word() == "not" {
                input.report(wrong_connective(input, "!"));
            }
            let (rest, inner) = climb(rest, Level::Comparison, depth)?;
            (rest, Kind::Not(Box::new(inner)))
        }
        "-" => {
            climb(rest, Level::Sign, depth).map(|(rest, inner)| (rest, Kind::Negative(Box::new(inner))))?
        }
        word @ ("forall" | "exists") if rest.kind() == TokenKind::Name && infix(rest).is_none() => {
            let quantifier = if word == "forall" { Quantifier::Forall } else { Quantifier::Exists };
            return quantified(start, rest, quantifier, depth);
        }
        "let" if rest.kind() == TokenKind::Name && rest.is_ahead(1, Symbol::Equal) => {
            local_definition(rest, depth).map_err(|error| hints::add(error, Some(hints::LET)))?
        }
        "match" if begins_match(input) => return input.fail(no_match(input)),
        _ if begins_conditional(input) => return conditional(input, depth),
        _ => return postfixed(input, depth),
    };
    node(rest, start, kind)
}

fn begins_conditional(input: Input<'_>) -> bool {
    input.word() == "if" && (begins_operand(input.advance()) || input.advance().at(Symbol::LeftBrace))
}

/// Returns the greatest number of `if` operators on a path from the root of `expression`.
fn conditionals(expression: &Expression) -> usize {
    let below = expression.operands().into_iter().map(conditionals).max().unwrap_or(0);
    below + usize::from(matches!(expression.kind, Kind::If(_)))
}

/// Parses `if … then … else …`. All branches of a chain of `else if` have the same depth.
fn conditional(start: Input<'_>, depth: usize) -> ParseResult<'_, Expression> {
    let too_long = || {
        let message = format!("this expression has more than {MAX_BRANCHES} conditions");
        let help = "divide the cases among several definitions";
        start.fail(start.diagnose(&codes::NESTED_TOO_DEEP, message, "").help(help))
    };

    let mut input = start;
    let mut branches = Vec::new();
    while begins_conditional(input) {
        if branches.len() == MAX_BRANCHES {
            return too_long();
        }
        let (rest, condition) = climb(input.advance(), Level::Arrow, depth)?;
        let hinted = |error| hints::add(error, Some(hints::CONDITIONAL));
        let (rest, ()) = after_word(rest, "then", "`then`").map_err(hinted)?;
        let (rest, then) = climb(rest, Level::Arrow, depth)?;
        branches.push((input.peek().span, condition, then));
        (input, ()) = after_word(rest, "else", "`else`").map_err(hinted)?;
    }

    let (rest, last) = climb(input, Level::Arrow, depth)?;
    let whole = branches.into_iter().rfold(last, |otherwise, (start, condition, then)| Expression {
        kind: Kind::If(Box::new([condition, then, otherwise])),
        span: rest.span_from(start),
    });
    if conditionals(&whole) > MAX_BRANCHES { too_long() } else { Ok((rest, whole)) }
}

/// Parses `x = e: body`, after `let`.
fn local_definition(input: Input<'_>, depth: usize) -> ParseResult<'_, Kind> {
    // In `let x = a in x == b`, as TLA+ has it, the value seems to be a chain of comparisons.
    let with_syntax = |_, diagnostic: Diagnostic| {
        if diagnostic.code == &codes::WRONG_COMPARISON { diagnostic.help(hints::LET) } else { diagnostic }
    };
    let parsed = climb(input.advance().advance(), Level::Arrow, depth);
    let (rest, value) = parsed.map_err(|error| error.map(|error| error.amended(with_syntax)))?;

    let (rest, _) = symbol(Symbol::Colon, "`:` before the body of `let`").parse(rest)?;
    let (rest, body) = climb(rest, Level::Arrow, depth)?;
    Ok((rest, Kind::Let(input.ident(), Box::new([value, body]))))
}

/// Whether `match` comes next with an operand, as in Quint, and not as a name.
pub(super) fn begins_match(input: Input<'_>) -> bool {
    let rest = input.advance();
    input.at_word("match")
        && rest.kind() == TokenKind::Name
        && matches!(rest.advance().word(), "{" | "." | "[" | "(")
        && infix(rest).is_none()
        && !matches!(rest.word(), "then" | "else")
}

/// Returns the diagnostic for `Msg.reply` in the place of `reply`.
fn qualified_variant(input: Input<'_>) -> Diagnostic {
    let message = format!("expected a variant, found {} and `.`", input.found());
    let help = "name the variant without its type, as in `m is reply` or `reply {id: 2}`";
    input.diagnose(&codes::UNEXPECTED, message, "").help(help)
}

/// Returns the diagnostic for `match`.
pub(super) fn no_match(input: Input<'_>) -> Diagnostic {
    input.diagnose(&codes::UNEXPECTED, "there is no `match`", "").help(hints::MATCH)
}

/// Parses the binders and the body of a quantifier that begins at `start`.
fn quantified(
    start: Span,
    input: Input<'_>,
    quantifier: Quantifier,
    depth: usize,
) -> ParseResult<'_, Expression> {
    within_limit(input, depth)?;
    let hinted = |error| hints::add(error, Some(hints::QUANTIFIER));
    let (rest, binder) = binder(input, depth).map_err(hinted)?;
    let (rest, _) =
        symbol(Symbol::Colon, "`:` before the body of the quantifier").parse(rest).map_err(hinted)?;
    let (rest, body) = climb(rest, Level::Arrow, depth + binder.all_names().count())?;
    node(rest, start, Kind::Quantified(quantifier, Box::new(binder), Box::new(body)))
}

/// Whether `x in T:` comes next, rather than an expression that begins with a membership test.
fn begins_binder(mut input: Input<'_>) -> bool {
    if input.kind() != TokenKind::Name || !begins_domain(input.advance()) {
        return false;
    }

    let mut open = 0;
    for _ in 0..MAX_LOOKAHEAD {
        match input.word() {
            ":" if open == 0 => return true,
            "," | ";" | ")" | "]" | "}" | "forall" | "exists" | "let" if open == 0 => break,
            "(" | "[" | "{" => open += 1,
            ")" | "]" | "}" => open -= 1,
            _ => {}
        }
        input = input.advance();
    }
    false
}

fn after_word<'a>(input: Input<'a>, word: &str, what: &'static str) -> ParseResult<'a, ()> {
    if input.at_word(word) { Ok((input.advance(), ())) } else { input.expected(what) }
}

/// Parses an operand with its fields and indices.
fn postfixed(input: Input<'_>, mut depth: usize) -> ParseResult<'_, Expression> {
    let start = input.peek().span;
    let (rest, kind) = primary(input, depth)?;
    let (mut input, mut operand) = node(rest, start, kind)?;
    while input.at(Symbol::Dot) || input.at(Symbol::LeftBracket) {
        within_limit(input, depth + height(&operand))?;
        let (rest, kind) = if input.at(Symbol::Dot) {
            let (rest, field) = cut(name("a variable")).parse(input.advance())?;
            (rest, Kind::Field(Box::new(operand), field))
        } else {
            let (rest, indices) = bracketed(input, Symbol::RightBracket, depth + 1)?;
            (rest, Kind::Index(Box::new(operand), indices))
        };
        (input, operand) = node(rest, start, kind)?;
        depth += 1;
    }
    Ok((input, operand))
}

fn primary(input: Input<'_>, depth: usize) -> ParseResult<'_, Kind> {
    if let Some(diagnostic) = single_component(input.skip(Symbol::Hash)) {
        return input.fail(diagnostic);
    } else if is_temporal(input) {
        return input.fail(temporal(input));
    }

    let start = input.peek().span;
    let rest = input.advance();
    match input.kind() {
        TokenKind::Number => {
            let (rest, number) = input.integer(&codes::NUMBER_TOO_LARGE);
            Ok((rest, Kind::Number(number)))
        }
        TokenKind::Symbol(Symbol::LeftParen) => {
            let (rest, inner) = climb(rest, Level::Arrow, depth)?;
            Ok((rest.close(start, Symbol::RightParen)?.0, Kind::Parenthesized(Box::new(inner))))
        }

        TokenKind::Symbol(Symbol::Hash) => size(input, depth),
        TokenKind::Symbol(Symbol::LeftBrace) => braced(input, depth + 1),
        TokenKind::Symbol(Symbol::LeftBracket) if rest.at(Symbol::RightBracket) => {
            Ok((rest.advance(), Kind::Sequence(Vec::new())))
        }
        TokenKind::Symbol(Symbol::LeftBracket) => {
            let (rest, elements) = bracketed(input, Symbol::RightBracket, depth + 1)?;
            Ok((rest, Kind::Sequence(elements)))
        }

        TokenKind::Name if let Some(function) = next_aggregate(input) => {
            let hint = if function == Aggregate::Count { hints::COUNT } else { hints::SUM };
            aggregate(function, rest, depth).map_err(|error| hints::add(error, Some(hint)))
        }
        TokenKind::Name if rest.at(Symbol::LeftParen) && begins_binder(rest.advance()) => {
            let (feature, help) = hints::aggregate(input.word());
            input.fail(
                input.diagnose(&codes::UNEXPECTED, format!("{feature} are not supported"), "").help(help),
            )
        }
        TokenKind::Name if wsks::begins(input) => {
            let (rest, formula) = wsks::block(input);
            Ok((rest, Kind::Formula(Box::new(ComponentFormula::Wsks(formula)))))
        }
        TokenKind::Name if structure::begins_arrangement(input) => {
            let (rest, arrangement) = structure::arrangement(input)?;
            Ok((rest, Kind::Formula(Box::new(ComponentFormula::Arrangement(arrangement)))))
        }

        TokenKind::Name if rest.at(Symbol::LeftParen) && rest.is_ahead(1, Symbol::RightParen) => {
            Ok((rest.advance().advance(), Kind::Call(input.ident(), Vec::new())))
        }
        TokenKind::Name if rest.at(Symbol::LeftParen) => {
            let (rest, arguments) = bracketed(rest, Symbol::RightParen, depth)?;
            Ok((rest, Kind::Call(input.ident(), arguments)))
        }
        TokenKind::Name if rest.at(Symbol::Plus) && has_several_arguments(rest.advance()) => {
            let (rest, arguments) = bracketed(rest.advance(), Symbol::RightParen, depth)?;
            Ok((rest, Kind::Closure(input.ident(), arguments)))
        }
        TokenKind::Name if rest.at(Symbol::Dot) && begins_record(rest.advance().advance()) => {
            input.fail(qualified_variant(input))
        }
        TokenKind::Name if begins_record(rest) => {
            let (after, fields) =
                rest.advance().list(Symbol::Comma, |input| field_value(input, depth + 1))?;
            Ok((after.close(rest.peek().span, Symbol::RightBrace)?.0, Kind::Variant(input.ident(), fields)))
        }
        TokenKind::Name => Ok((rest, Kind::Name(input.ident()))),
        TokenKind::Keyword(Keyword::Critical) if !begins_item(input) => Ok((rest, Kind::Name(input.ident()))),
        _ => input.expected("an expression"),
    }
}

/// Parses `#` and its operand.
fn size(input: Input<'_>, depth: usize) -> ParseResult<'_, Kind> {
    let operand = input.advance();
    if !operand.at(Symbol::LeftParen) && !operand.at(Symbol::LeftBrace) {
        let (rest, (component, state)) = qualified("a state").parse(operand)?;
        if !matches!(rest.word(), "." | "[" | "(") {
            return Ok((
                rest,
                Kind::Count(CountTerm { component, state, span: rest.span_from(input.peek().span) }),
            ));
        }
    }
    let (rest, set) = postfixed(operand, depth + 1)?;
    Ok((rest, Kind::Size(Box::new(set))))
}

/// Parses `(j in Proc: e)`, after `count` or `sum`.
fn aggregate(function: Aggregate, open: Input<'_>, depth: usize) -> ParseResult<'_, Kind> {
    let colon =
        if function == Aggregate::Count { "`:` before the condition" } else { "`:` before the summand" };
    let (rest, binder) = binder(open.advance(), depth)?;
    let (rest, _) = symbol(Symbol::Colon, colon).parse(rest)?;
    let (rest, body) = climb(rest, Level::Arrow, depth + binder.all_names().count())?;
    let (rest, ()) = rest.close(open.peek().span, Symbol::RightParen)?;
    Ok((rest, Kind::Aggregate(function, Box::new(binder), Box::new(body))))
}

/// Parses a set or a record. The input is at the opening brace.
fn braced(open: Input<'_>, depth: usize) -> ParseResult<'_, Kind> {
    let inside = open.advance();
    if inside.at(Symbol::RightBrace) {
        return Ok((inside.advance(), Kind::Set(Vec::new())));
    }
    let (rest, kind) = if begins_record(open) {
        let (rest, fields) = inside.list(Symbol::Comma, |input| field_value(input, depth))?;
        (rest, Kind::Record(fields))
    } else if begins_binder(inside) {
        let (rest, binder) = binder_group(inside, depth)?;
        let (rest, _) = symbol(Symbol::Colon, "`:` before the condition").parse(rest)?;
        let (rest, condition) = climb(rest, Level::Arrow, depth + 1)?;
        (rest, Kind::Filter(Box::new(binder), Box::new(condition)))
    } else {
        let (rest, members) = inside.list(Symbol::Comma, |input| climb(input, Level::Arrow, depth))?;
        (rest, Kind::Set(members))
    };
    if rest.at(Symbol::Colon) {
        let error = rest.diagnose(&codes::UNEXPECTED, "a set cannot be mapped", "");
        return rest.fail(error.help("filter a type, as in `{j in Node: exists m in net: m.src == j}`"));
    }
    Ok((rest.close(open.peek().span, Symbol::RightBrace)?.0, kind))
}

fn field_value(input: Input<'_>, depth: usize) -> ParseResult<'_, NamedValue> {
    let (rest, name) = name("a field").parse(input)?;
    let (rest, _) = symbol(Symbol::Colon, "`:` and the value of the field").parse(rest)?;
    let (rest, value) = climb(rest, Level::Arrow, depth)?;
    Ok((rest, NamedValue { name, value }))
}

/// Whether a parenthesis opens here that directly contains a comma. This distinguishes `next+(x, y)` from the
/// sum `n+(x)`.
pub(super) fn has_several_arguments(mut input: Input<'_>) -> bool {
    let mut open = 0;
    if !input.at(Symbol::LeftParen) {
        return false;
    }
    for _ in 0..MAX_LOOKAHEAD {
        match input.word() {
            "(" | "[" | "{" => open += 1,
            ")" | "]" | "}" => open -= 1,
            "," if open == 1 => return true,
            _ => {}
        }
        input = input.advance();
        if open == 0 || input.is_at_end() || input.at(Symbol::Semicolon) || begins_quantifier(input) {
            break;
        }
    }
    false
}

/// Parses a nonempty list of expressions. The input is at the opening bracket.
fn bracketed(input: Input<'_>, closing: Symbol, depth: usize) -> ParseResult<'_, Vec<Expression>> {
    let (rest, expressions) =
        input.advance().list(Symbol::Comma, |input| climb(input, Level::Arrow, depth))?;
    Ok((rest.close(input.peek().span, closing)?.0, expressions))
}

/// Parses one or more groups of names, as in `a in A, i, j < e`.
pub(super) fn binder(input: Input<'_>, depth: usize) -> ParseResult<'_, Binder> {
    let (rest, first) = binder_group(input, depth)?;
    if !(rest.at(Symbol::Comma) && begins_domain(last_name(rest.advance()).advance())) {
        return Ok((rest, first));
    }

    let depth = depth + first.names.len() + 1;
    within_limit(rest, depth)?;
    let (rest, next) = binder(rest.advance(), depth)?;
    Ok((rest, Binder { next: Some(Box::new(next)), ..first }))
}

/// Parses `i, j in other Proc` or `i, j < e`.
fn binder_group(input: Input<'_>, depth: usize) -> ParseResult<'_, Binder> {
    let (input, names) = input.list(Symbol::Comma, |input| name("a name").parse(input))?;
    if matches!(input.word(), "<" | "<=") {
        let comparison = if input.at(Symbol::AtMost) { Comparison::AtMost } else { Comparison::Less };
        let (rest, bound) = climb(input.advance(), Level::Sum, depth + 1)?;
        return Ok((
            rest,
            Binder { names, is_other: false, next: None, domain: Type::Below(comparison, Box::new(bound)) },
        ));
    }

    let (input, ()) = after_word(input, "in", "`in` and a type, as in `i in Proc`")?;
    let is_other =
        input.at_word("other") && matches!(input.peek_at(1).kind, TokenKind::Name | TokenKind::Number);
    let (input, domain) = domain(if is_other { input.advance() } else { input }, depth)?;
    Ok((input, Binder { names, is_other, next: None, domain }))
}

/// Parses the type or the set after the `in` of a binder. Braces enclose a set, and declare no enumeration.
fn domain(input: Input<'_>, depth: usize) -> ParseResult<'_, Type> {
    let is_expression = matches!(input.advance().word(), "." | "(" | "[" | "+" | "-" | "*");
    if !(input.kind() == TokenKind::Name && is_expression || matches!(input.word(), "(" | "{")) {
        return type_of(input, depth);
    }
    let (rest, first) = climb(input, Level::Sum, depth + 1)?;
    if rest.at(Symbol::DoubleDot) {
        range(first, rest, depth)
    } else {
        Ok((rest, Type::Members(Box::new(first))))
    }
}

/// Parses a type.
pub(super) fn type_of(input: Input<'_>, depth: usize) -> ParseResult<'_, Type> {
    if matches!(input.word(), "set" | "seq") && input.advance().at_word("of") {
        within_limit(input, depth)?;
        let (rest, element) = type_of(input.advance().advance(), depth + 1)?;
        let collection = if input.at_word("set") { Type::Set } else { Type::Sequence };
        return Ok((rest, collection(Box::new(element))));
    }

    let (rest, ty) = simple_type(input, depth)?;
    Ok(if rest.at(Symbol::Optional) { (rest.advance(), Type::Optional(Box::new(ty))) } else { (rest, ty) })
}

/// Parses a name, an enumeration or a range.
fn simple_type(input: Input<'_>, depth: usize) -> ParseResult<'_, Type> {
    if begins_record(input) {
        let error = input.diagnose(&codes::UNEXPECTED, "a record type needs a name", "");
        return input.fail(error.help("declare it, as in `type Message = {src, dst: Node};`"));
    }
    if input.at(Symbol::LeftBrace) {
        let (rest, values) = cut(names("a value")).parse(input.advance())?;
        return Ok((rest.close(input.peek().span, Symbol::RightBrace)?.0, Type::Enumeration(values)));
    }
    if input.kind() == TokenKind::Name && input.is_ahead(1, Symbol::Dot) {
        let (rest, variant) = cut(name("a variant")).parse(input.advance().advance())?;
        return Ok((rest, Type::Variant(input.ident(), variant)));
    }
    if input.kind() == TokenKind::Name
        && !matches!(input.advance().word(), ".." | "+" | "-" | "*" | "/" | "%")
    {
        return Ok((input.advance(), Type::Named(input.ident())));
    }
    if begins_enclosed_range(input) {
        let (rest, low) = climb(input.advance(), Level::Sum, depth + 1)?;
        let (rest, ty) = range(low, rest, depth)?;
        return Ok((rest.close(input.peek().span, Symbol::RightParen)?.0, ty));
    }
    if !begins_operand(input) {
        return input.expected("a type");
    }
    let (rest, low) = climb(input, Level::Sum, depth + 1)?;
    range(low, rest, depth)
}

/// Whether `input` begins with a range in parentheses, as in `(0..3)?`, rather than with a bound, as in `(N - 1)..N`.
fn begins_enclosed_range(mut input: Input<'_>) -> bool {
    let mut open = 0;
    loop {
        match input.word() {
            "(" => open += 1,
            ")" => open -= 1,
            ".." => return open == 1,
            "" | ";" => return false,
            _ => {}
        }
        if open <= 0 {
            return false;
        }
        input = input.advance();
    }
}

/// Parses the rest of a range, after its lower bound.
fn range(low: Expression, input: Input<'_>, depth: usize) -> ParseResult<'_, Type> {
    let (rest, _) = symbol(Symbol::DoubleDot, "`..` and an upper bound").parse(input)?;
    let (rest, high) = climb(rest, Level::Sum, depth + 1)?;
    Ok((rest, Type::Range(Box::new([low, high]))))
}
