//! Parses arithmetic expressions and conditions by operator precedence.
//!
//! From lowest to highest precedence: `and` and `or` (on one level), comparisons (which cannot be chained),
//! `!`, sums, products, unary minus. The recursion depth and the height of the resulting tree are bounded.

use std::cell::Cell;

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::operators::{Next, Start, operators};
use paramcheck_text::reading::{Failure, Spelled};
use paramcheck_text::source::Span;

use super::input::{Form, Input, LabsInput, MAX_DEPTH, ParseResult, name, too_deep, wrong_name};
use super::quantifier;
use crate::syntax::ast::{AgentRef, Expr, ExprKind, Operator, Reference};
use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{Keyword, Labs, Symbol, TokenKind};

/// The maximum height of an expression tree, which is roughly the maximum number of consecutive operators.
const MAX_HEIGHT: usize = 1_000;

/// The binary operators of expressions.
pub(super) const OF_CONDITIONS: [&str; 15] =
    ["and", "or", "=", "==", "!=", "<", "<=", ">", ">=", "+", "-", "*", "/", ":", "%"];

/// The context in which an expression appears.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Context {
    /// A declaration, which cannot refer to variables.
    Constant,
    /// A link predicate or a `where` clause, which refers to the agents `1` and `2`.
    Pair,
    /// An assumption or a property.
    Property,
    /// A process.
    Process,
}

/// The context and nesting depth of an expression.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Scope {
    pub(crate) context: Context,
    depth: usize,
    /// Whether the expression is an atom of a temporal formula, so that `&` and `|` end it.
    is_atom: bool,
}

impl Scope {
    /// Creates a scope at depth 0.
    pub(crate) fn new(context: Context) -> Scope {
        Scope { context, depth: 0, is_atom: false }
    }

    /// Creates the scope of an atom of a temporal formula.
    pub(crate) fn of_atom() -> Scope {
        Scope { is_atom: true, ..Scope::new(Context::Property) }
    }

    /// Returns a scope of the same depth in another context.
    pub(crate) fn at(self, context: Context) -> Scope {
        Scope { context, ..self }
    }

    /// Returns the scope one level deeper, or fails at `input` if the nesting limit is reached.
    pub(crate) fn deeper<'a>(self, input: Input<'a>) -> Result<Scope, Failure<'a, Labs>> {
        if self.depth >= MAX_DEPTH {
            return Err(input.error(too_deep(input)));
        }
        Ok(Scope { depth: self.depth + 1, ..self })
    }
}

/// A precedence level, from lowest to highest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Level {
    /// `and`, `or`
    Logic,
    /// Comparisons
    Comparison,
    /// `!`
    Negation,
    /// `+`, `-`
    Sum,
    /// `*`, `/`, `:`, `%`
    Product,
    /// Unary `-`
    Sign,
    /// An expression without an operator
    Atom,
}

impl Operator {
    /// Returns the operator's precedence.
    pub(crate) fn level(self) -> Level {
        match self {
            Operator::And | Operator::Or => Level::Logic,
            Operator::Add | Operator::Subtract => Level::Sum,
            Operator::Multiply | Operator::Divide | Operator::RoundDivide | Operator::Modulo => {
                Level::Product
            }
            _ => Level::Comparison,
        }
    }

    /// Returns the lowest precedence that the left and the right operand may have.
    pub(crate) fn operands(self) -> [Level; 2] {
        match self.level() {
            Level::Logic => [Level::Logic, Level::Comparison],
            Level::Sum => [Level::Sum, Level::Product],
            Level::Product => [Level::Product, Level::Sign],
            // `!x = 1` is rejected.
            _ => [Level::Sum, Level::Negation],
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

    /// Creates a node whose tallest child has the given `height`.
    fn over(height: usize, span: Span, kind: ExprKind) -> Subtree {
        Subtree { expr: Expr { span, kind }, height: height + 1 }
    }
}

/// Parses a condition: `bexpr` in the grammar.
pub(crate) fn condition(input: Input<'_>, scope: Scope) -> ParseResult<'_, Expr> {
    let (input, subtree) = binary(input, scope, Level::Logic)?;
    Ok((input, subtree.expr))
}

/// Parses a condition without `and` and `or`.
pub(crate) fn comparison(input: Input<'_>, scope: Scope) -> ParseResult<'_, Expr> {
    let (input, subtree) = binary(input, scope, Level::Comparison)?;
    Ok((input, subtree.expr))
}

/// Parses an arithmetic expression: `expr` in the grammar. It may contain conditions only in parentheses.
pub(crate) fn number(input: Input<'_>, scope: Scope) -> ParseResult<'_, Expr> {
    let (input, subtree) = number_subtree(input, scope)?;
    Ok((input, subtree.expr))
}

fn number_subtree(input: Input<'_>, scope: Scope) -> ParseResult<'_, Subtree> {
    let (input, subtree) = binary(input, scope, Level::Sum)?;
    if let Some((operator, _)) = operator(input, Level::Sum)
        && operator.level() < Level::Sum
    {
        return input.fail(bare_condition(input));
    }
    Ok((input, subtree))
}

/// Builds the diagnostic for a logical or comparison operator where a number is expected.
fn bare_condition(input: Input<'_>) -> Diagnostic {
    let message = format!("{} is not allowed where a number is expected", input.found());
    input
        .diagnose(&codes::BARE_CONDITION, message, "")
        .help("put the condition in parentheses: `(a = b)` is 1 if it holds and 0 otherwise")
}

/// Parses operands joined by operators of precedence `least` or higher.
fn binary<'a>(input: Input<'a>, scope: Scope, least: Level) -> ParseResult<'a, Subtree> {
    // The lowest precedence that the next operand may have.
    let required = Cell::new(least);
    operators(
        input,
        |input, _| {
            operand(input, scope, required.get()).map(|(rest, subtree)| (rest, Start::Operand(subtree)))
        },
        |input, pending, last| {
            let is_end = scope.is_atom && matches!(input.word(), "&" | "|" | "&&" | "||");
            let found = if is_end { None } else { operator(input, least) };
            let Some((operator, rest)) = found.filter(|(operator, _)| operator.level() >= least) else {
                return Ok((input, Next::End));
            };
            if operator.level() == Level::Comparison {
                let earlier = pending.infix(Level::Comparison as u8);
                report_comparison(input, &last.expr, earlier.map(|earlier| input.span_from(earlier.start)));
            }
            required.set(operator.operands()[1]);
            Ok((rest, joining(operator, input.peek().span)))
        },
    )
}

/// Describes the infix operator at `sign` to the precedence parser.
fn joining(operator: Operator, sign: Span) -> Next<'static, Subtree> {
    let join = move |left: Subtree, right: Subtree, span| {
        let height = left.height.max(right.height);
        if height >= MAX_HEIGHT {
            return Err(too_high(sign));
        }
        Ok(Subtree::over(height, span, ExprKind::Binary(operator, Box::new(left.expr), Box::new(right.expr))))
    };
    Next::Left(operator.level() as u8, Box::new(join))
}

/// Builds the diagnostic for an expression that exceeds [`MAX_HEIGHT`].
fn too_high(span: Span) -> Diagnostic {
    let message = format!("more than {MAX_HEIGHT} consecutive operators");
    Diagnostic::new(&codes::NESTED_TOO_DEEP, message, span, "this exceeds the limit")
        .help("put parts of the expression in parentheses")
}

/// Reports the comparison at `input` if it continues an `earlier` one, or if `left` is a negation.
fn report_comparison(input: Input<'_>, left: &Expr, earlier: Option<Span>) {
    if let Some(earlier) = earlier {
        let message = "comparison operators cannot be chained";
        input.report(
            input
                .diagnose(&codes::CHAINED_COMPARISON, message, "the second comparison")
                .label(earlier, "the first comparison")
                .help("write two comparisons, joined by `and`: `a < b and b < c`"),
        );
    } else if matches!(left.kind, ExprKind::Not(_)) {
        let negated = input.slice(left.span);
        let message = format!("`{negated}` is negated before it is compared");
        let help = "write `!(x = 1)`, with parentheses, or `x != 1`";
        input.report(
            Diagnostic::new(&codes::NOT_BEFORE_COMPARISON, message, left.span, "this is negated").help(help),
        );
    }
}

/// Returns the operator at `input` and the input after it. Nonstandard spellings are reported. `|` and `||`
/// mean `or` only where `least` allows logical operators; elsewhere they compose processes.
fn operator(input: Input<'_>, least: Level) -> Option<(Operator, Input<'_>)> {
    let is_bar = matches!(input.word(), "|" | "||");
    let operator = Operator::find(input.word())?;
    if least != Level::Logic && is_bar {
        return None;
    }
    if input.word() != operator.spelling() {
        input.report(input.misspelled(&codes::WRONG_OPERATOR, operator.spelling()));
    }
    Some((operator, input.advance()))
}

// Each alternative and each diagnostic is a separate function, to keep the recursive stack frames small.

/// Parses an operand with its prefix operators.
fn operand<'a>(input: Input<'a>, scope: Scope, least: Level) -> ParseResult<'a, Subtree> {
    match input.kind() {
        TokenKind::Symbol(Symbol::Not) => negated(input, scope, least),
        TokenKind::Symbol(Symbol::Minus) => negative(input, scope),
        TokenKind::Name if input.word() == "not" && begins_operand(input.advance()) => {
            input.report(input.misspelled(&codes::WRONG_OPERATOR, "!"));
            negated(input, scope, least)
        }
        TokenKind::Name if quantifier::at_count(input) => input.fail(quantifier::misplaced(input, scope)),
        _ => atom(input, scope),
    }
}

/// Parses `! a`.
fn negated<'a>(input: Input<'a>, scope: Scope, least: Level) -> ParseResult<'a, Subtree> {
    if least > Level::Negation {
        return input.fail(bare_condition(input));
    }
    let (rest, inner) = binary(input.advance(), scope.deeper(input)?, Level::Negation)?;
    Ok((rest, above(rest.span_from(input.peek().span), inner, ExprKind::Not)))
}

/// Parses `- a`.
fn negative(input: Input<'_>, scope: Scope) -> ParseResult<'_, Subtree> {
    let (rest, inner) = operand(input.advance(), scope.deeper(input)?, Level::Sign)?;
    Ok((rest, above(rest.span_from(input.peek().span), inner, ExprKind::Negative)))
}

fn above(span: Span, inner: Subtree, kind: impl FnOnce(Box<Expr>) -> ExprKind) -> Subtree {
    Subtree { expr: Expr { span, kind: kind(Box::new(inner.expr)) }, height: inner.height + 1 }
}

/// Whether an operand without a prefix operator starts at `input`.
fn begins_operand(input: Input<'_>) -> bool {
    matches!(input.kind(), TokenKind::Name | TokenKind::Number | TokenKind::Keyword(Keyword::Id))
        || input.at(Symbol::LeftParen)
}

fn atom(input: Input<'_>, scope: Scope) -> ParseResult<'_, Subtree> {
    match input.kind() {
        TokenKind::Number => {
            let (rest, number) = input.integer(&codes::NUMBER_TOO_LARGE);
            Ok((rest, Subtree::atom(input.peek().span, ExprKind::Number(number))))
        }
        TokenKind::Name if input.at_form(Form::Extern) => parameter(input),
        TokenKind::Name => variable(input, scope),
        TokenKind::Keyword(keyword) => word(input, scope, keyword),
        TokenKind::Symbol(Symbol::LeftParen) => parenthesized(input, scope),
        TokenKind::Symbol(Symbol::LeftBracket) => any_of(input, scope),
        TokenKind::Symbol(Symbol::Dollar) => foreign(input, scope),
        _ => input.expected("an expression"),
    }
}

/// Parses `_n`.
fn parameter(input: Input<'_>) -> ParseResult<'_, Subtree> {
    let (rest, name) = name(input, Form::Extern, "a parameter")?;
    Ok((rest, Subtree::atom(name.span, ExprKind::Extern(name.text))))
}

/// Parses `(a)`.
fn parenthesized(input: Input<'_>, scope: Scope) -> ParseResult<'_, Subtree> {
    let open = input.peek().span;
    let scope = Scope { is_atom: false, ..scope };
    let at = input.advance();
    let scope = scope.deeper(input)?;
    let is_count = scope.context == Context::Property && quantifier::at_count(at);
    let (rest, inner) = if is_count { count(at, scope)? } else { binary(at, scope, Level::Logic)? };
    let (rest, ()) = rest.close(open, Symbol::RightParen)?;
    Ok((rest, above(rest.span_from(open), inner, ExprKind::Parenthesized)))
}

/// Parses `count Kind x, φ` as an operand.
fn count(input: Input<'_>, scope: Scope) -> ParseResult<'_, Subtree> {
    let (rest, (kind, variable)) = quantifier::bound(input)?;
    let (rest, body) = binary(rest, scope, Level::Logic)?;
    let span = rest.span_from(input.peek().span);
    Ok((rest, above(span, body, |condition| ExprKind::Count { kind, variable, condition })))
}

/// Parses `[a..b]`.
fn any_of(input: Input<'_>, scope: Scope) -> ParseResult<'_, Subtree> {
    let open = input.peek().span;
    let scope = scope.deeper(input)?;
    let (rest, low) = number_subtree(input.advance(), scope)?;
    let (rest, ()) = range_sign(rest)?;
    let (rest, high) = number_subtree(rest, scope)?;
    let (rest, ()) = rest.close(open, Symbol::RightBracket)?;
    let height = low.height.max(high.height);
    let kind = ExprKind::AnyOf(Box::new(low.expr), Box::new(high.expr));
    Ok((rest, Subtree::over(height, rest.span_from(open), kind)))
}

/// Parses `$f(a, b)`.
fn foreign(input: Input<'_>, scope: Scope) -> ParseResult<'_, Subtree> {
    let at = input.advance();
    if at.kind() != TokenKind::Name {
        return at.expected("the name of a C function");
    }
    let (rest, (arguments, height)) = arguments(at.advance(), scope)?;
    let kind = ExprKind::Foreign(at.word().to_owned(), arguments);
    Ok((rest, Subtree::over(height, rest.span_from(input.peek().span), kind)))
}

/// Returns the expressions of `trees` and their maximum height.
fn with_height(trees: Vec<Subtree>) -> (Vec<Expr>, usize) {
    let height = trees.iter().map(|tree| tree.height).max().unwrap_or(0);
    (trees.into_iter().map(|tree| tree.expr).collect(), height)
}

/// Parses `..`.
pub(crate) fn range_sign(input: Input<'_>) -> ParseResult<'_, ()> {
    if input.at(Symbol::DoubleDot) {
        return Ok((input.advance(), ()));
    }
    input.fail(input.mismatch(&codes::UNEXPECTED, "`..`").help("`[0..3]` is any of 0, 1 and 2"))
}

/// Parses `(a, b)` or `()`. Returns the arguments and their maximum height.
fn arguments(input: Input<'_>, scope: Scope) -> ParseResult<'_, (Vec<Expr>, usize)> {
    let open = input.peek().span;
    if !input.at(Symbol::LeftParen) {
        return input.expected("`(`");
    }
    let scope = scope.deeper(input)?;
    let input = input.advance();
    if input.at(Symbol::RightParen) {
        return Ok((input.advance(), (Vec::new(), 0)));
    }
    let (input, arguments) = input.list(Symbol::Comma, |input| number_subtree(input, scope))?;
    let (input, ()) = input.close(open, Symbol::RightParen)?;
    Ok((input, with_height(arguments)))
}

/// Parses an expression that starts with a keyword.
fn word(input: Input<'_>, scope: Scope, keyword: Keyword) -> ParseResult<'_, Subtree> {
    match keyword {
        Keyword::True | Keyword::False => {
            let kind = ExprKind::Truth(keyword == Keyword::True);
            Ok((input.advance(), Subtree::atom(input.peek().span, kind)))
        }
        Keyword::Id => identity(input, scope),
        Keyword::Abs | Keyword::Min | Keyword::Max => extremes(input, scope, keyword),
        Keyword::If => choice(input, scope),
        Keyword::Forall | Keyword::Exists => input.fail(quantifier::misplaced(input, scope)),
        Keyword::Pick => input.fail(misplaced_pick(input.peek().span)),
        Keyword::Undef => input.fail(misplaced_undef(input.peek().span)),
        _ => input.expected("an expression"),
    }
}

fn misplaced_pick(span: Span) -> Diagnostic {
    Diagnostic::new(&codes::OUTSIDE_BLOCK, "`pick` is not an expression", span, "")
        .help("assign it to a local array in a block: `{ p[] := pick 1; … }`")
}

fn misplaced_undef(span: Span) -> Diagnostic {
    Diagnostic::new(&codes::UNEXPECTED, "`undef` is not an expression", span, "")
        .help("`undef` is only allowed as a whole initial value: `x: undef`")
}

/// Parses `id` or `id of y`.
fn identity(input: Input<'_>, scope: Scope) -> ParseResult<'_, Subtree> {
    let span = input.peek().span;
    let rest = input.advance();
    if rest.at_keyword(Keyword::Of) && matches!(scope.context, Context::Process | Context::Constant) {
        return rest.fail(misplaced_identity(span.to(rest.peek().span)));
    }
    let (rest, (of, height)) = owner(rest, scope)?;
    Ok((rest, Subtree::over(height, rest.span_from(span), ExprKind::Id(of))))
}

fn misplaced_identity(span: Span) -> Diagnostic {
    let message = "`id of` is only allowed in link predicates, `where` clauses, assumptions and properties";
    Diagnostic::new(&codes::WRONG_AGENT, message, span, "")
        .help("in a process, the expression after `of` is already the agent's ID")
}

/// Parses `if c then a else b`. All branches of a chain of `else if` have the same depth.
fn choice(mut input: Input<'_>, scope: Scope) -> ParseResult<'_, Subtree> {
    let scope = scope.deeper(input)?;
    let mut branches = Vec::new();
    while input.at_keyword(Keyword::If) {
        let (rest, guard) = binary(input.advance(), scope, Level::Logic)?;
        let (rest, then) = number_subtree(expect_keyword(rest, Keyword::Then)?.0, scope)?;
        branches.push((input.peek().span, guard, then));
        input = expect_keyword(rest, Keyword::Else)?.0;
    }

    // A comparison after the `else` value applies to the whole conditional.
    let (rest, mut whole) = binary(input, scope, Level::Sum)?;
    for (start, guard, then) in branches.into_iter().rev() {
        let height = guard.height.max(then.height).max(whole.height);
        if height >= MAX_HEIGHT {
            return rest.fail(too_high(start));
        }
        let kind = ExprKind::If(Box::new([guard.expr, then.expr, whole.expr]));
        whole = Subtree::over(height, rest.span_from(start), kind);
    }
    Ok((rest, whole))
}

/// Consumes the `then` or `else` of a conditional.
fn expect_keyword(input: Input<'_>, keyword: Keyword) -> ParseResult<'_, ()> {
    if input.at_keyword(keyword) {
        return Ok((input.advance(), ()));
    }
    let diagnostic = input.mismatch(&codes::UNEXPECTED, &format!("`{}`", keyword.spelling()));
    input.fail(diagnostic.help("write `if … then … else …`; the `else` is required"))
}

/// Parses `abs(a)`, `min(a, b)` or `max(a, b)`.
fn extremes(input: Input<'_>, scope: Scope, keyword: Keyword) -> ParseResult<'_, Subtree> {
    let span = input.peek().span;
    let (rest, (operands, height)) = arguments(input.advance(), scope)?;
    let count = operands.len();
    let mut operands = operands.into_iter();
    let kind = match (keyword, operands.next(), operands.next()) {
        (Keyword::Abs, Some(operand), None) => ExprKind::Absolute(Box::new(operand)),
        (Keyword::Min | Keyword::Max, Some(first), Some(other)) if count == 2 => {
            ExprKind::Extreme { is_max: keyword == Keyword::Max, operands: Box::new([first, other]) }
        }
        _ => {
            let (right, example) = match keyword {
                Keyword::Abs => ("one argument", "`abs(a)`"),
                _ => ("two arguments", "`max(a, max(b, c))`"),
            };
            let message = format!("`{}` takes {right}, found {count}", input.word());
            return input.fail(
                Diagnostic::new(&codes::UNEXPECTED, message, span, "").help(format!("write {example}")),
            );
        }
    };
    Ok((rest, Subtree::over(height, rest.span_from(span), kind)))
}

/// Parses `x`, `x[i]` or `x of y`.
fn variable(input: Input<'_>, scope: Scope) -> ParseResult<'_, Subtree> {
    if scope.context == Context::Property && matches!(input.word(), "X" | "F" | "G") {
        return input.fail(super::temporal::in_condition(input));
    }
    if !input.at_form(Form::Lowercase) {
        return input.fail(wrong_name(input, Form::Lowercase, "a variable"));
    }
    if scope.context == Context::Constant {
        return input.fail(not_constant(input));
    }
    let (rest, name) = name(input, Form::Lowercase, "a variable")?;
    let (rest, (indices, of_indices)) = index_subtrees(rest, scope)?;
    let (rest, (of, of_owner)) = owner(rest, scope)?;
    let span = rest.span_from(name.span);
    Ok((
        rest,
        Subtree::over(of_indices.max(of_owner), span, ExprKind::Reference(Reference { name, indices, of })),
    ))
}

fn not_constant(input: Input<'_>) -> Diagnostic {
    let message = format!("{} is not a constant", input.found());
    input
        .diagnose(&codes::UNEXPECTED, message, "expected a number")
        .help("use numbers, parameters such as `_n`, or `id`")
}

/// Parses an optional `[i, j]`.
pub(crate) fn indices(input: Input<'_>, scope: Scope) -> ParseResult<'_, Vec<Expr>> {
    let (rest, (indices, _)) = index_subtrees(input, scope)?;
    Ok((rest, indices))
}

fn index_subtrees(input: Input<'_>, scope: Scope) -> ParseResult<'_, (Vec<Expr>, usize)> {
    if !input.at(Symbol::LeftBracket) {
        return Ok((input, (Vec::new(), 0)));
    }
    let open = input.peek().span;
    let scope = scope.deeper(input)?;
    let (rest, indices) = input.advance().list(Symbol::Comma, |input| number_subtree(input, scope))?;
    let (rest, ()) = rest.close(open, Symbol::RightBracket)?;
    Ok((rest, with_height(indices)))
}

/// Parses an optional `of y`. Returns the agent and the height of its tree.
fn owner(input: Input<'_>, scope: Scope) -> ParseResult<'_, (Option<Box<AgentRef>>, usize)> {
    if !input.at_keyword(Keyword::Of) {
        return Ok((input, (None, 0)));
    }
    let at = input.advance();
    let (rest, (agent_ref, height)) = match scope.context {
        Context::Pair => party(at)?,
        Context::Property | Context::Constant => named(at)?,
        Context::Process => any_agent(at, scope.deeper(input)?)?,
    };
    Ok((rest, (Some(Box::new(agent_ref)), height)))
}

/// Parses `1`, `2`, `c1` or `c2`.
fn party(input: Input<'_>) -> ParseResult<'_, (AgentRef, usize)> {
    let is_second = match (input.kind(), input.word()) {
        (TokenKind::Number, "1") | (TokenKind::Name, "c1") => false,
        (TokenKind::Number, "2") | (TokenKind::Name, "c2") => true,
        _ => {
            const HELP: &str = "in a link, 1 is the sender and 2 the receiver; after `where`, 1 is the picking \
                 agent and 2 the candidate";
            return input.fail(wrong_agent(input, "1 or 2", HELP));
        }
    };
    Ok((input.advance(), (AgentRef::Party { is_second, span: input.peek().span }, 1)))
}

/// Parses a bound variable or a literal agent ID.
fn named(input: Input<'_>) -> ParseResult<'_, (AgentRef, usize)> {
    const HELP: &str = "write `forall Kind a, x of a = 0` for all agents of a type, or `x of 3` for agent 3";
    match input.kind() {
        TokenKind::Number => {
            let (rest, number) = input.integer(&codes::NUMBER_TOO_LARGE);
            let span = input.peek().span;
            Ok((rest, (AgentRef::Agent(Expr { span, kind: ExprKind::Number(number) }), 1)))
        }
        TokenKind::Name if input.at_form(Form::Lowercase) => {
            let (rest, name) = name(input, Form::Lowercase, "a bound variable")?;
            Ok((rest, (AgentRef::Name(name), 1)))
        }
        _ => input.fail(wrong_agent(input, "a bound variable or a number", HELP)),
    }
}

/// Parses an expression for an agent ID, which extends as far to the right as possible.
fn any_agent(input: Input<'_>, scope: Scope) -> ParseResult<'_, (AgentRef, usize)> {
    let (rest, subtree) = binary(input, scope, Level::Sum)?;
    Ok((rest, (AgentRef::Agent(subtree.expr), subtree.height)))
}

fn wrong_agent(input: Input<'_>, what: &str, help: &str) -> Diagnostic {
    let message = format!("expected {what} after `of`, found {}", input.found());
    input.diagnose(&codes::WRONG_AGENT, message, format!("expected {what}")).help(help)
}
