//! Parses conditions, values, properties and observations. As in both sources, they share one grammar.
//! Lowering decides which constructs are allowed where, so that `F x` in a guard gets a specific diagnostic.
//!
//! The recursion depth and the height of the resulting tree are bounded. With `--as-rcheck`, operators are
//! grouped as in the published tool, and the tree gets parentheses where this differs from our grouping.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::operators::{Next, Start, operators};
use paramcheck_text::reading::{Failure, Ident, Spelled};
use paramcheck_text::source::Span;
use rustc_hash::FxHashSet;

use super::input::{Input, MAX_DEPTH, ParseResult, RcheckInput, name, open, sign, too_deep};
use crate::syntax::ast::{Expr, ExprKind, Level, Operator, Temporal, Word};
use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{Keyword, Rcheck, Symbol, TokenKind};

/// The maximum height of an expression tree, which limits the length of a chain of operators that nest.
const MAX_HEIGHT: usize = 250;

/// The context in which an expression appears.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Context {
    /// The model.
    Plain,
    /// The precondition of a command, between `<` and `>`.
    ArticleGuard,
    /// A property.
    Spec,
    /// An observation.
    Observation,
    /// An observation between `<` and `>`.
    ArticleObservation,
}

/// The names that may precede the `-` of a qualified name.
#[derive(Clone, Copy)]
pub(crate) struct Names<'s> {
    instances: &'s FxHashSet<&'s str>,
    /// The innermost bound variable, and the names outside its quantifier.
    bound: Option<(&'s str, &'s Names<'s>)>,
}

impl<'s> Names<'s> {
    /// Creates the set of names outside all quantifiers.
    pub(crate) fn new(instances: &'s FxHashSet<&'s str>) -> Names<'s> {
        Names { instances, bound: None }
    }

    fn has(&self, word: &str) -> bool {
        let mut names = self;
        while let Some((variable, outer)) = names.bound {
            if variable == word {
                return true;
            }
            names = outer;
        }
        self.instances.contains(word)
    }
}

/// The context and nesting depth of an expression.
#[derive(Clone, Copy)]
pub(crate) struct Scope<'s> {
    context: Context,
    names: Names<'s>,
    depth: usize,
}

impl<'s> Scope<'s> {
    /// Creates a scope at depth 0.
    pub(crate) fn new(context: Context, names: Names<'s>) -> Scope<'s> {
        Scope { context, names, depth: 0 }
    }

    /// Returns a scope of the same depth in another context.
    fn at(self, context: Context) -> Scope<'s> {
        Scope { context, ..self }
    }

    /// Returns the scope one level deeper, or fails at `input` if the nesting limit is reached.
    fn deeper<'a>(self, input: Input<'a>) -> Result<Scope<'s>, Failure<'a, Rcheck>> {
        if self.depth >= MAX_DEPTH {
            return Err(input.error(too_deep(input.peek().span)));
        }
        Ok(Scope { depth: self.depth + 1, ..self })
    }

    /// Returns the scope inside parentheses, where `>` no longer ends the expression.
    fn enclosed(self) -> Scope<'s> {
        match self.context {
            Context::ArticleGuard => self.at(Context::Plain),
            Context::ArticleObservation => self.at(Context::Observation),
            _ => self,
        }
    }
}

/// An expression and the height of its tree.
struct Subtree {
    expr: Expr,
    height: usize,
}

impl Subtree {
    fn atom(span: Span, kind: ExprKind) -> Subtree {
        Subtree { expr: Expr { span, kind }, height: 1 }
    }

    fn above(self, span: Span, kind: impl FnOnce(Box<Expr>) -> ExprKind) -> Subtree {
        Subtree { height: self.height + 1, expr: Expr { span, kind: kind(Box::new(self.expr)) } }
    }
}

/// Parses the longest expression that starts at `input`.
pub(crate) fn expression<'a>(input: Input<'a>, scope: Scope<'_>) -> ParseResult<'a, Expr> {
    let (rest, subtree) = binary(input, scope, 0)?;
    Ok((rest, subtree.expr))
}

/// Returns the precedence of `operator`. With `as_rcheck`, all logical operators have equal precedence, and
/// arithmetic has lower precedence than they do.
fn strength(operator: Operator, as_rcheck: bool) -> u8 {
    match operator.level() {
        level if !as_rcheck => level as u8,
        Level::Sum => 0,
        Level::Product => 1,
        Level::Comparison => Level::Comparison as u8,
        _ => 2,
    }
}

/// Parses operands joined by operators of precedence `least` or higher.
fn binary<'a>(input: Input<'a>, scope: Scope<'_>, least: u8) -> ParseResult<'a, Subtree> {
    let as_rcheck = input.language().as_rcheck;
    operators(
        input,
        |input, _| operand(input, scope).map(|(rest, subtree)| (rest, Start::Operand(subtree))),
        |input, pending, _| {
            let found =
                operator(input, scope.context).filter(|(found, _)| strength(*found, as_rcheck) >= least);
            let Some((operator, rest)) = found else { return Ok((input, Next::End)) };
            let level = strength(operator, as_rcheck);
            let sign = input.peek().span;
            if let Some(first) = pending.infix(level)
                && operator.level() == Level::Comparison
            {
                return input.fail(chained(sign, first.sign));
            }
            let join = move |left, right, _| match joined(left, operator, right, as_rcheck) {
                subtree if subtree.height > MAX_HEIGHT => Err(too_high(sign)),
                subtree => Ok(subtree),
            };
            Ok((rest, Next::Left(level, Box::new(join))))
        },
    )
}

/// Builds `left operator right`, and parenthesizes the operands where our precedence requires it. If `left`
/// is a chain of the same precedence, it is extended.
fn joined(left: Subtree, operator: Operator, right: Subtree, as_rcheck: bool) -> Subtree {
    let level = operator.level();
    let span = left.expr.span.to(right.expr.span);
    let right = enclosed_below(right, level.tighter());
    let nests = !matches!(operator, Operator::And | Operator::Or);
    // Implication is right-associative, except in the published tool.
    let is_apart = level == Level::Comparison || level == Level::Implies && as_rcheck;
    match left.expr.kind {
        ExprKind::Chain(first, mut rest)
            if !is_apart && rest.first().is_some_and(|(other, _)| other.level() == level) =>
        {
            let height = if nests { left.height + 1 } else { left.height }.max(right.height + 1);
            rest.push((operator, right.expr));
            Subtree { expr: Expr { span, kind: ExprKind::Chain(first, rest) }, height }
        }
        _ => {
            let least = if is_apart || level == Level::Implies { level.tighter() } else { level };
            let left = enclosed_below(left, least);
            let height = left.height.max(right.height) + 1;
            let kind = ExprKind::Chain(Box::new(left.expr), vec![(operator, right.expr)]);
            Subtree { expr: Expr { span, kind }, height }
        }
    }
}

/// Parenthesizes an expression if its precedence is below `least`.
fn enclosed_below(subtree: Subtree, least: Level) -> Subtree {
    match &subtree.expr.kind {
        ExprKind::Chain(_, rest) if rest.first().is_some_and(|(operator, _)| operator.level() < least) => {
            let span = subtree.expr.span;
            subtree.above(span, ExprKind::Parenthesized)
        }
        _ => subtree,
    }
}

fn too_high(span: Span) -> Diagnostic {
    let message = format!("more than {MAX_HEIGHT} nested operators");
    Diagnostic::new(&codes::NESTED_TOO_DEEP, message, span, "this exceeds the limit")
        .help("move a subexpression into a `guard`")
}

fn chained(span: Span, first: Span) -> Diagnostic {
    Diagnostic::new(
        &codes::CHAINED_COMPARISON,
        "comparison operators cannot be chained",
        span,
        "the second comparison",
    )
    .label(first, "the first comparison")
    .help("write two comparisons, joined by `&`: `a < b & b < c`")
}

/// Returns the operator at `input` and the input after it.
fn operator(input: Input<'_>, context: Context) -> Option<(Operator, Input<'_>)> {
    let operator = Operator::find(input.word())?;
    if input.at(Symbol::Greater) && closes(input, context) {
        return None;
    }
    match input.kind() {
        TokenKind::Symbol(Symbol::DoubleAmpersand) if !input.is_article() => {
            input.report_other_syntax(input.peek().span, "`&`");
        }
        TokenKind::Symbol(Symbol::DoubleBar) => {
            let message = "`||` is written `|` in conditions";
            input.report(input.diagnose(&codes::WRONG_SIGN, message, "expected `|`"));
        }
        _ => {}
    }
    Some((operator, input.advance()))
}

/// Whether the `>` at `input` is a closing bracket rather than a comparison.
fn closes(input: Input<'_>, context: Context) -> bool {
    match context {
        Context::ArticleObservation => true,
        Context::ArticleGuard => {
            let after = input.advance();
            let is_channel = after.kind() == TokenKind::Name
                || after.at(Symbol::Star)
                || matches!(after.kind(), TokenKind::Keyword(Keyword::Get | Keyword::Supply));
            is_channel
                && (after.is_ahead(1, Symbol::Not)
                    || after.is_ahead(1, Symbol::QuestionMark)
                    || after.is_ahead(1, Symbol::At))
        }
        _ => false,
    }
}

// Each alternative and each diagnostic is a separate function, to keep the recursive stack frames small.

fn operand<'a>(input: Input<'a>, scope: Scope<'_>) -> ParseResult<'a, Subtree> {
    match input.kind() {
        TokenKind::Symbol(symbol) => operand_of_sign(input, scope, symbol),
        TokenKind::Keyword(keyword) => operand_of_word(input, scope, keyword),
        TokenKind::Number => {
            let (rest, number) = input.integer(&codes::NUMBER_TOO_LARGE);
            Ok((rest, Subtree::atom(input.peek().span, ExprKind::Number(number))))
        }
        TokenKind::Name => named(input, scope),
        _ => input.expected("an expression"),
    }
}

fn operand_of_sign<'a>(input: Input<'a>, scope: Scope<'_>, symbol: Symbol) -> ParseResult<'a, Subtree> {
    let start = input.peek().span;
    match symbol {
        Symbol::Not | Symbol::Minus => {
            let (rest, inner) = operand(input.advance(), scope.deeper(input)?)?;
            let kind = if symbol == Symbol::Not { ExprKind::Not } else { ExprKind::Negative };
            Ok((rest, inner.above(rest.span_from(start), kind)))
        }
        Symbol::LeftParen => {
            let (rest, inner) = binary(input.advance(), scope.deeper(input)?.enclosed(), 0)?;
            let (rest, ()) = rest.close(start, Symbol::RightParen)?;
            Ok((rest, inner.above(rest.span_from(start), ExprKind::Parenthesized)))
        }
        Symbol::Star => Ok((input.advance(), Subtree::atom(start, ExprKind::Word(Word::Star)))),
        Symbol::At => {
            let (rest, variable) = name(input.advance(), "a property variable after `@`")?;
            Ok((rest, Subtree::atom(rest.span_from(start), ExprKind::Property(variable.text))))
        }
        Symbol::DoubleLess | Symbol::Less => observed(input, scope, symbol, Symbol::Less),
        Symbol::DoubleLeftBracket | Symbol::LeftBracket => {
            observed(input, scope, symbol, Symbol::LeftBracket)
        }
        Symbol::BigAnd | Symbol::BigOr => quantified(input, scope, symbol == Symbol::BigAnd),
        _ => input.expected("an expression"),
    }
}

fn operand_of_word<'a>(input: Input<'a>, scope: Scope<'_>, keyword: Keyword) -> ParseResult<'a, Subtree> {
    let span = input.peek().span;
    let word = |word| Ok((input.advance(), Subtree::atom(span, ExprKind::Word(word))));

    match keyword {
        Keyword::True | Keyword::False => {
            let is_capital = matches!(input.word(), "TRUE" | "FALSE");
            if is_capital && !input.is_article() {
                input.report_other_syntax(span, &format!("`{}`", input.word().to_lowercase()));
            }
            Ok((input.advance(), Subtree::atom(span, ExprKind::Truth(keyword == Keyword::True))))
        }
        Keyword::Chan => {
            if input.is_article() {
                input.report_other_syntax(span, "`channel`");
            }
            word(Word::Chan)
        }

        Keyword::Myself => word(Word::Myself),
        Keyword::Sender
            if input.is_ahead(1, Symbol::Minus)
                && input.peek_at(2).span.start == input.peek().span.end + 1
                && !matches!(scope.context, Context::Plain | Context::ArticleGuard) =>
        {
            qualified(input)
        }
        Keyword::Sender => word(Word::Sender),
        Keyword::Getter => word(Word::Getter),

        Keyword::Next => temporal(input, scope, Temporal::Next),
        Keyword::Finally => temporal(input, scope, Temporal::Finally),
        Keyword::Globally => temporal(input, scope, Temporal::Globally),
        Keyword::Forall | Keyword::Exists => {
            let is_universal = keyword == Keyword::Forall;
            if input.is_ahead(1, Symbol::LeftParen) {
                return addressed(input, scope, is_universal);
            }
            quantified(input, scope, is_universal)
        }

        Keyword::Until | Keyword::Release | Keyword::WeakUntil => {
            input.expected("an expression on the left of this operator")
        }
        _ => input.expected("an expression"),
    }
}

/// Parses the operand of a temporal prefix operator. In the current syntax, it extends as far to the right as
/// possible. In the article's syntax, it is the next comparison.
fn reach<'a>(input: Input<'a>, scope: Scope<'_>) -> ParseResult<'a, Subtree> {
    let least = if input.is_article() { Level::Comparison as u8 } else { 0 };
    binary(input, scope, least)
}

/// Parses `X φ`, `F φ` or `G φ`.
fn temporal<'a>(input: Input<'a>, scope: Scope<'_>, operator: Temporal) -> ParseResult<'a, Subtree> {
    let (rest, body) = reach(input.advance(), scope.deeper(input)?)?;
    let span = rest.span_from(input.peek().span);
    Ok((rest, body.above(span, |body| ExprKind::Temporal(operator, body))))
}

/// Parses `<<O>> φ`, `[[O]] φ`, `<O> φ` or `[O] φ`.
fn observed<'a>(
    input: Input<'a>,
    scope: Scope<'_>,
    sign: Symbol,
    single: Symbol,
) -> ParseResult<'a, Subtree> {
    let start = input.peek().span;
    let inner = scope.deeper(input)?;
    let is_single = sign == single;
    let is_diamond = single == Symbol::Less;
    let closing = match (is_diamond, is_single) {
        (true, true) => Symbol::Greater,
        (true, false) => Symbol::DoubleGreater,
        (false, true) => Symbol::RightBracket,
        (false, false) => Symbol::DoubleRightBracket,
    };
    let context = if is_diamond && is_single { Context::ArticleObservation } else { Context::Observation };
    let (rest, observation) = binary(input.advance(), inner.at(context), 0)?;
    if !rest.at(closing) {
        return rest.fail(rest.unclosed(start, closing));
    }
    let rest = rest.advance();
    if is_single != input.is_article() && scope.context == Context::Spec {
        let written = input.slice(observation.expr.span);
        let right = match (is_diamond, is_single) {
            (true, true) => format!("`<<{written}>>`"),
            (true, false) => format!("`<{written}>`"),
            (false, true) => format!("`[[{written}]]`"),
            (false, false) => format!("`[{written}]`"),
        };
        input.report_other_syntax(rest.span_from(start), &right);
    }
    let (rest, body) = reach(rest, inner)?;
    let height = observation.height.max(body.height) + 1;
    let kind =
        ExprKind::Observed { is_diamond, observation: Box::new(observation.expr), body: Box::new(body.expr) };
    Ok((rest, Subtree { expr: Expr { span: rest.span_from(start), kind }, height }))
}

/// Parses `forall k : A | B . φ` or `/\ k : A . φ`, and their existential forms.
fn quantified<'a>(input: Input<'a>, scope: Scope<'_>, is_universal: bool) -> ParseResult<'a, Subtree> {
    let start = input.peek().span;
    let is_word = matches!(input.kind(), TokenKind::Keyword(_));
    if is_word == input.is_article() {
        let right = match (is_universal, is_word) {
            (true, true) => "`/\\`",
            (false, true) => "`\\/`",
            (true, false) => "`forall`",
            (false, false) => "`exists`",
        };
        input.report_other_syntax(start, right);
    }
    let inner = scope.deeper(input)?;
    let (rest, (variable, kinds)) = binder(input.advance())?;
    let names = Names { instances: scope.names.instances, bound: Some((&variable.text, &scope.names)) };
    let (rest, body) = binary(rest, Scope { names, ..inner }, 0)?;
    let span = rest.span_from(start);
    Ok((rest, body.above(span, |body| ExprKind::Quantified { is_universal, variable, kinds, body })))
}

/// Parses `k : A | B .`.
fn binder(input: Input<'_>) -> ParseResult<'_, (Ident, Vec<Ident>)> {
    let (rest, variable) = name(input, "a bound variable")?;
    let (rest, ()) = sign(rest, Symbol::Colon, &[Symbol::Assign, Symbol::Equal])?;
    let (rest, kinds) = rest.list(Symbol::Bar, |input| name(input, "an agent"))?;
    if !rest.at(Symbol::Dot) {
        let message = format!("expected `.` after the agent types of a quantifier, found {}", rest.found());
        return rest.fail(
            rest.diagnose(&codes::MALFORMED_QUANTIFIER, message, "expected `.`")
                .help("write `forall k : Client | Manager . F k-done`"),
        );
    }
    Ok((rest.advance(), (variable, kinds)))
}

/// Parses `forall(e)` or `exists(e)` in an observation.
fn addressed<'a>(input: Input<'a>, scope: Scope<'_>, is_universal: bool) -> ParseResult<'a, Subtree> {
    let start = input.peek().span;
    let scope = scope.deeper(input)?.enclosed();
    let (rest, paren) = open(input.advance(), Symbol::LeftParen, "")?;
    let (rest, body) = binary(rest, scope, 0)?;
    let (rest, ()) = rest.close(paren, Symbol::RightParen)?;
    let span = rest.span_from(start);
    Ok((rest, body.above(span, |body| ExprKind::Addressed { is_universal, body })))
}

/// Parses `x`, `g(…)`, `k-x` or `k-automaton-state`.
fn named<'a>(input: Input<'a>, scope: Scope<'_>) -> ParseResult<'a, Subtree> {
    let span = input.peek().span;
    if input.at_word("channel") {
        if !input.is_article() {
            input.report_other_syntax(span, "`chan`");
        }
        return Ok((input.advance(), Subtree::atom(span, ExprKind::Word(Word::Chan))));
    }
    // The article's screenshots also use this spelling. In the current syntax, it is an ordinary name.
    if input.is_article() && matches!(input.word(), "True" | "False") {
        return Ok((input.advance(), Subtree::atom(span, ExprKind::Truth(input.at_word("True")))));
    }
    if input.is_ahead(1, Symbol::LeftParen) && is_call(input) {
        return call(input, scope);
    }
    let qualifies = match scope.context {
        // In a property, an unqualified name is never a number. So `z-p` without spaces is a qualified name,
        // even if `z` is unknown.
        Context::Spec => {
            let field = input.advance().advance().peek();
            scope.names.has(input.word()) || field.kind == TokenKind::Name && field.span.start == span.end + 1
        }
        Context::Observation | Context::ArticleObservation => {
            input.word() == "supplier" || scope.names.has(input.word())
        }
        Context::Plain | Context::ArticleGuard => false,
    };
    if qualifies && input.is_ahead(1, Symbol::Minus) {
        return qualified(input);
    }
    Ok((input.advance(), Subtree::atom(span, ExprKind::Name(input.word().to_owned()))))
}

/// Whether the parentheses after the name at `input` contain arguments. In `c! x (M := 1)` and `c! x ()`,
/// they contain the message data instead. `c! g() ()` has both.
fn is_call(input: Input<'_>) -> bool {
    let inside = input.advance().advance();
    if inside.at(Symbol::RightParen) {
        return !inside.is_ahead(1, Symbol::LeftBracket);
    }
    !inside.is_ahead(1, Symbol::Assign)
}

fn call<'a>(input: Input<'a>, scope: Scope<'_>) -> ParseResult<'a, Subtree> {
    let guard = input.ident();
    let inner = scope.deeper(input)?.enclosed();
    let (rest, paren) = open(input.advance(), Symbol::LeftParen, "")?;
    let (rest, arguments) = match rest.at(Symbol::RightParen) {
        true => (rest, Vec::new()),
        false => rest.list(Symbol::Comma, |input| binary(input, inner, 0))?,
    };
    let (rest, ()) = rest.close(paren, Symbol::RightParen)?;
    let height = arguments.iter().map(|argument| argument.height).max().unwrap_or(0) + 1;
    let span = rest.span_from(guard.span);
    let arguments = arguments.into_iter().map(|argument| argument.expr).collect();
    Ok((rest, Subtree { expr: Expr { span, kind: ExprKind::Call(guard, arguments) }, height }))
}

/// Parses `k-x` or `k-automaton-state`.
fn qualified(input: Input<'_>) -> ParseResult<'_, Subtree> {
    let of = input.ident();
    let after = input.advance().advance();
    if after.at_hyphenated("automaton", "state") {
        let rest = after.advance().advance().advance();
        let span = rest.span_from(of.span);
        return Ok((rest, Subtree::atom(span, ExprKind::Location(of))));
    }
    let (rest, field) = name(after, "a variable or label of the instance")?;
    Ok((rest, Subtree::atom(rest.span_from(of.span), ExprKind::Qualified(of, field))))
}
