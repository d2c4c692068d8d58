//! Parses Cubicle files. After an error, parsing resumes at the next declaration.
//!
//! As in Cubicle, the names of variables and constructors start with an uppercase letter, and those of types,
//! predicates and parameters with a lowercase letter.

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_protocol::numbers::Number;
use paramcheck_rewriting_syntax::ast::data::{MAX_BRANCHES, Operator, Quantifier};
use paramcheck_text::reading::operators::{Next, Start, Unclosed, operators};
use paramcheck_text::reading::{self, Ident, TokenKind, items};
use paramcheck_text::source::Span;

use crate::build::PROC;
use crate::codes::CUBICLE_UNSUPPORTED;
use crate::syntax::{
    Access, Arm, Binder, Condition, Declaration, DeclarationKind, Formula, FormulaKind, Sum, Term,
    Transition, Update, Value, Variable,
};
use crate::vocabulary::{Cubicle, Keyword, Symbol};
use crate::{invalid, out_of_range, too_large, unsupported};

type Input<'a> = reading::Input<'a, Cubicle>;
type ParseResult<'a, T> = reading::ParseResult<'a, Cubicle, T>;

/// The maximum depth of a formula.
const MAX_DEPTH: usize = 100;

/// The keywords that start a declaration.
const STARTS: [&str; 9] =
    ["type", "var", "const", "array", "predicate", "init", "unsafe", "invariant", "transition"];

const FIXED_SIZE: &str = "use parameters instead, and select a number of processes with `--size`";

const SUMS: &str = "a term has the form `X + 1`, `X - Y` or `X + 2 * Y`";

pub(crate) fn file(input: Input<'_>) -> Vec<Declaration> {
    items(input, declaration, |input| input.skip_to(|input| STARTS.contains(&input.word())))
}

fn declaration(input: Input<'_>) -> ParseResult<'_, Option<Declaration>> {
    let start = input.peek().span;
    let rest = input.advance();
    let (rest, kind) = match input.kind() {
        TokenKind::Keyword(Keyword::Type) => {
            let (rest, name) = lower(rest)?;
            let (rest, constructors) = match rest.at(Symbol::Equal) {
                true => rest.advance().skip(Symbol::Bar).list(Symbol::Bar, upper)?,
                false => (rest, Vec::new()),
            };
            (rest, DeclarationKind::Type(name, constructors))
        }
        TokenKind::Keyword(keyword @ (Keyword::Var | Keyword::Const | Keyword::Array)) => {
            variable(rest, keyword)?
        }
        TokenKind::Keyword(Keyword::Predicate) => {
            let (rest, name) = lower(rest)?;
            let (rest, parameters) = arguments(rest, lower)?;
            let (rest, body) = braced(rest)?;
            (rest, DeclarationKind::Predicate(name, Condition { parameters, body }))
        }
        TokenKind::Keyword(keyword @ (Keyword::Init | Keyword::Unsafe | Keyword::Invariant)) => {
            let (rest, parameters) =
                if rest.at(Symbol::LeftParen) { parameters(rest)? } else { (rest, Vec::new()) };
            let (rest, body) = braced(rest)?;
            match (keyword, Condition { parameters, body }) {
                (Keyword::Init, condition) => (rest, DeclarationKind::Init(condition)),
                (_, condition) => (rest, DeclarationKind::Property(input.ident(), condition)),
            }
        }
        TokenKind::Keyword(Keyword::Transition) => transition(rest)?,
        TokenKind::Keyword(Keyword::NumberProcs) => {
            return input.fail(unsupported("`number_procs`", start, FIXED_SIZE));
        }
        _ => return input.expected("a declaration"),
    };
    Ok((rest, Some(Declaration { kind, span: rest.span_from(start) })))
}

/// Skips the next token, which must be the keyword or symbol that `quoted` has in backticks.
fn token<'a>(input: Input<'a>, quoted: &'static str) -> Result<Input<'a>, reading::Failure<'a, Cubicle>> {
    if input.word() == quoted.trim_matches('`') {
        Ok(input.advance())
    } else {
        Ok(input.expected::<()>(quoted)?.0)
    }
}

fn name<'a>(input: Input<'a>, is_first: fn(&u8) -> bool, what: &'static str) -> ParseResult<'a, Ident> {
    if input.kind() == TokenKind::Name && input.word().as_bytes().first().is_some_and(is_first) {
        // The translation needs this name for its component type.
        let mut name = input.ident();
        if name.text == PROC {
            name.text.push('\'');
        }
        return Ok((input.advance(), name));
    }
    input.expected(what)
}

fn lower(input: Input<'_>) -> ParseResult<'_, Ident> {
    name(input, u8::is_ascii_lowercase, "a lowercase name")
}

fn upper(input: Input<'_>) -> ParseResult<'_, Ident> {
    name(input, u8::is_ascii_uppercase, "a capitalized name")
}

fn any_name(input: Input<'_>) -> ParseResult<'_, Ident> {
    if input.at(Symbol::Hash) {
        return input.fail(unsupported("a process number", input.peek().span, FIXED_SIZE));
    }
    name(input, u8::is_ascii_alphabetic, "a name")
}

/// Parses `(i j)`.
fn parameters(input: Input<'_>) -> ParseResult<'_, Vec<Ident>> {
    let mut input = token(input, "`(`")?;
    let mut names = Vec::new();
    while input.kind() == TokenKind::Name {
        let (rest, name) = lower(input)?;
        names.push(name);
        input = rest;
    }
    Ok((token(input, "`)`")?, names))
}

/// Parses `(a, b)` or `()`.
fn arguments<'a, T>(
    input: Input<'a>,
    element: fn(Input<'a>) -> ParseResult<'a, T>,
) -> ParseResult<'a, Vec<T>> {
    let input = token(input, "`(`")?;
    let (rest, all) = if input.at(Symbol::RightParen) {
        (input, Vec::new())
    } else {
        input.list(Symbol::Comma, element)?
    };
    Ok((token(rest, "`)`")?, all))
}

fn variable(input: Input<'_>, keyword: Keyword) -> ParseResult<'_, DeclarationKind> {
    let (mut input, name) = upper(input)?;
    let mut dimensions = 0;
    if keyword == Keyword::Array {
        let (rest, indices) =
            token(input, "`[`")?.list(Symbol::Comma, |input| Ok((token(input, "`proc`")?, ())))?;
        (input, dimensions) = (token(rest, "`]`")?, indices.len());
    }
    let (rest, sort) = lower(token(input, "`:`")?)?;
    Ok((
        rest,
        DeclarationKind::Variable(Variable {
            name,
            dimensions,
            sort,
            is_constant: keyword == Keyword::Const,
        }),
    ))
}

fn transition(input: Input<'_>) -> ParseResult<'_, DeclarationKind> {
    let (input, name) = any_name(input)?;
    let (input, parameters) = parameters(input)?;
    let (input, guard) = match input.at_keyword(Keyword::Requires) {
        true => braced(input.advance()).map(|(rest, guard)| (rest, Some(guard)))?,
        false => (input, None),
    };
    let open = input.peek().span;
    let mut input = token(input, "`{`")?;
    let mut lets = Vec::new();
    let mut updates = Vec::new();
    while input.at_keyword(Keyword::Let) {
        let (rest, name) = lower(input.advance())?;
        let (rest, value) = term(token(rest, "`=`")?)?;
        lets.push((name, value));
        input = token(rest, "`in`")?;
    }
    while !input.at(Symbol::RightBrace) {
        let (rest, target) = access(input)?;
        let (rest, value) = value(token(rest, "`:=`")?)?;
        updates.push(Update { span: rest.span_from(target.span), target, value });
        input = if rest.at(Symbol::RightBrace) { rest } else { token(rest, "`;`")? };
    }
    let rest = input.advance();
    let block = open.to(input.peek().span);
    Ok((rest, DeclarationKind::Transition(Transition { name, parameters, guard, lets, updates, block })))
}

fn value(input: Input<'_>) -> ParseResult<'_, Value> {
    if input.at(Symbol::Dot) || input.at(Symbol::Question) {
        return Ok((input.advance(), Value::Any));
    } else if !input.at_keyword(Keyword::Case) {
        return term(input).map(|(rest, term)| (rest, Value::Term(term)));
    }
    let case = input.peek().span;
    let mut input = token(input.advance(), "`|`")?;
    let mut arms = Vec::new();
    while !input.at_word("_") {
        let (rest, condition) = formula(input, 0)?;
        let (rest, value) = term(token(rest, "`:`")?)?;
        arms.push(Arm { condition, value });
        if arms.len() > MAX_BRANCHES {
            return rest.fail(too_large(&format!("a `case` with more than {MAX_BRANCHES} arms"), case));
        } else if !rest.at(Symbol::Bar) {
            return Ok((rest, Value::Case(arms, None)));
        }
        input = rest.advance();
    }
    let (rest, default) = term(token(input.advance(), "`:`")?)?;
    Ok((rest, Value::Case(arms, Some(default))))
}

fn access(input: Input<'_>) -> ParseResult<'_, Access> {
    let (mut input, name) = any_name(input)?;
    let mut indices = Vec::new();
    if input.at(Symbol::LeftBracket) {
        (input, indices) = input.advance().list(Symbol::Comma, any_name)?;
        input = token(input, "`]`")?;
    }
    Ok((input, Access { span: input.span_from(name.span), name, indices }))
}

fn term(input: Input<'_>) -> ParseResult<'_, Term> {
    let (mut rest, mut term) = summand(input)?;
    if rest.at(Symbol::Plus) || rest.at(Symbol::Minus) {
        let sign = if rest.at(Symbol::Plus) { 1 } else { -1 };
        let (after, (factor, increment)) = multiple(rest.advance())?;
        let span = after.span_from(input.peek().span);
        term = Term::Sum(Box::new(Sum { base: term, factor: sign * factor, increment, span }));
        rest = after;
    }
    if [Symbol::Plus, Symbol::Minus, Symbol::Times].into_iter().any(|sign| rest.at(sign)) {
        return rest.fail(unsupported("this arithmetic", rest.peek().span, SUMS));
    }
    Ok((rest, term))
}

/// Parses `X`, `2 * X` or `X * 2`, and returns the factor with the term.
fn multiple(input: Input<'_>) -> ParseResult<'_, (i64, Term)> {
    let (operator, left) = summand(input)?;
    if !operator.at(Symbol::Times) {
        return Ok((operator, (1, left)));
    }
    let (rest, right) = summand(operator.advance())?;
    match (left, right) {
        (Term::Number(factor, _), term) | (term, Term::Number(factor, _)) => Ok((rest, (factor, term))),
        _ => operator.fail(unsupported("this arithmetic", operator.peek().span, SUMS)),
    }
}

fn summand(input: Input<'_>) -> ParseResult<'_, Term> {
    let start = input.peek().span;
    let digits = input.skip(Symbol::Minus);
    let is_negative = input.at(Symbol::Minus);
    match digits.kind() {
        TokenKind::Number if digits.is_ahead(1, Symbol::Dot) => {
            let mut text = format!("{}{}.", if is_negative { "-" } else { "" }, digits.word());
            let mut rest = digits.advance().advance();
            if rest.kind() == TokenKind::Number {
                text += rest.word();
                rest = rest.advance();
            }
            match Number::parse(&text) {
                Some(number) => Ok((rest, Term::Real(number, rest.span_from(start)))),
                None => input.fail(out_of_range(rest.span_from(start))),
            }
        }
        TokenKind::Number => {
            let (rest, number) = digits.integer(&CUBICLE_UNSUPPORTED);
            Ok((rest, Term::Number(if is_negative { -number } else { number }, rest.span_from(start))))
        }
        TokenKind::Name | TokenKind::Symbol(Symbol::Hash) => {
            access(input).map(|(rest, access)| (rest, Term::Access(access)))
        }
        _ => input.expected("a variable or a value"),
    }
}

/// Parses `{ formula }`.
fn braced(input: Input<'_>) -> ParseResult<'_, Formula> {
    let (rest, body) = formula(token(input, "`{`")?, 0)?;
    if !rest.at(Symbol::RightBrace) {
        return rest.fail(
            rest.unclosed(input.peek().span, Symbol::RightBrace).help("join conditions with `&&` or `||`"),
        );
    }
    Ok((rest.advance(), body))
}

/// Parses a formula that is nested in `depth` others.
fn formula(input: Input<'_>, depth: usize) -> ParseResult<'_, Formula> {
    let list = |level, kind: fn(Vec<Formula>) -> FormulaKind| {
        Next::List(level, Box::new(move |parts, span| Formula { kind: kind(parts), span }))
    };
    let arrow = |operator| {
        let kind = |sides| FormulaKind::Arrow(operator, Box::new(sides));
        Next::Right(0, Box::new(|left, right, span| Ok(Formula { kind: kind([left, right]), span })))
    };
    operators(
        input,
        |input, pending| operand(input, depth + pending.depth()),
        |input, _, _| {
            let next = match input.kind() {
                TokenKind::Symbol(Symbol::Implies) => arrow(Operator::Implies),
                TokenKind::Symbol(Symbol::Iff) => arrow(Operator::Iff),
                TokenKind::Symbol(Symbol::Or) => list(1, FormulaKind::Or),
                TokenKind::Symbol(Symbol::And) => list(2, FormulaKind::And),
                _ => return Ok((input, Next::End)),
            };
            Ok((input.advance(), next))
        },
    )
}

/// Parses an atom or a prefix. A quantifier extends as far to the right as possible, but `not` and `else` do not.
fn operand(input: Input<'_>, depth: usize) -> ParseResult<'_, Start<'static, Formula>> {
    fn node(
        kind: impl FnOnce(Formula) -> FormulaKind + 'static,
    ) -> Box<dyn FnOnce(Formula, Span) -> Formula> {
        Box::new(|inner, span| Formula { kind: kind(inner), span })
    }
    let start = input.peek().span;
    let rest = input.advance();
    if depth > MAX_DEPTH {
        return input.fail(too_large("a formula that is nested so deeply", start));
    }
    Ok(match input.word() {
        "(" => (rest, Start::Open(Unclosed::Fail, Box::new(|inner, _| inner))),
        "not" => (rest, Start::Prefix(node(|inner| FormulaKind::Not(Box::new(inner))))),
        "if" => {
            let (rest, condition) = formula(rest, depth + 1)?;
            let (rest, then) = formula(token(rest, "`then`")?, depth + 1)?;
            let build = |otherwise| FormulaKind::If(Box::new([condition, then, otherwise]));
            (token(rest, "`else`")?, Start::Prefix(node(build)))
        }
        word @ ("forall" | "exists" | "forall_other" | "exists_other") => {
            let quantifier = if word.starts_with("forall") { Quantifier::Forall } else { Quantifier::Exists };
            let is_other = word.ends_with("other");
            let (rest, names) = rest.list(Symbol::NotEqual, lower)?;
            if let (true, [_, second, ..]) = (is_other, &names[..]) {
                return rest.fail(invalid(
                    format!("`{word}` binds only one name"),
                    second.span,
                    "remove this name",
                ));
            }
            let binder = Binder { quantifier, is_other, names };
            (token(rest, "`.`")?, Start::Binder(node(|body| FormulaKind::Quantified(binder, Box::new(body)))))
        }
        _ => atom(input)
            .map(|(rest, kind)| (rest, Start::Operand(Formula { kind, span: rest.span_from(start) })))?,
    })
}

fn atom(input: Input<'_>) -> ParseResult<'_, FormulaKind> {
    if let TokenKind::Keyword(keyword @ (Keyword::True | Keyword::False)) = input.kind() {
        return Ok((input.advance(), FormulaKind::Constant(keyword == Keyword::True)));
    } else if input.kind() == TokenKind::Name && input.is_ahead(1, Symbol::LeftParen) {
        let (rest, name) = lower(input)?;
        return arguments(rest, term).map(|(rest, all)| (rest, FormulaKind::Call(name, all)));
    }
    let (rest, left) = term(input)?;
    let comparison = match rest.word() {
        "=" => Comparison::Equal,
        "<>" => Comparison::NotEqual,
        "<" => Comparison::Less,
        "<=" => Comparison::AtMost,
        ">" => Comparison::Greater,
        ">=" => Comparison::AtLeast,
        _ => return rest.expected("a comparison"),
    };
    term(rest.advance()).map(|(rest, right)| (rest, FormulaKind::Compare(comparison, [left, right])))
}
