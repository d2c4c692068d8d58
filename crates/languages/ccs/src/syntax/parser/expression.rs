//! Parses the operands and operators of processes and choreographies.
//!
//! From tightest to loosest, the CCS operators are `.`, the postfix operators (`\ {…}`, `[…]`, `^ n`), `;`,
//! `+` and the parallel operators. For choreographies, the order is `*( )`, `;`, `+`, `||`. A `;` ends the
//! process if an item follows it. Inside parentheses, this is reported as a missing `)`.

use std::collections::BTreeMap;

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::reading::operators::{Next, Pending, Start, Unclosed, operators};
use paramcheck_text::source::Span;

use super::MAX_DEPTH;
use super::input::{Input, ParseResult, ProcessInput, action, list, lowercase_name};
use crate::syntax::ast::{
    Action, ActionKind, ParallelOperator, Postfix, PostfixKind, Process, ProcessKind, Renaming,
};
use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{ARROW, Keyword, Symbol, TokenKind, is_foreign_nil};

/// The largest `n` in `P ^ n`.
const MAX_COPIES: u32 = 1 << 16;

/// The precedence levels of the infix operators.
const PARALLEL: u8 = 0;
const CHOICE: u8 = 1;
const SEQUENCE: u8 = 2;
const WORKBENCH_PARALLEL: u8 = 3;

/// Parses a process.
pub(crate) fn process(input: Input<'_>) -> ParseResult<'_, Process> {
    let mut parallel = BTreeMap::new();
    operators(input, start, |input, pending, _| operator(input, pending, &mut parallel))
}

/// Builds `a.b.P`. Nested prefixes are merged, so `a.(b.P)` becomes `a.b.P`.
fn prefixed(mut actions: Vec<Action>, operand: Process, span: Span) -> Process {
    let inner = match operand.kind {
        ProcessKind::Prefix(more, inner) => {
            actions.extend(more);
            inner
        }
        kind => Box::new(Process { kind, ..operand }),
    };
    Process { kind: ProcessKind::Prefix(actions, inner), span }
}

/// Applies one more postfix operator to `operand`.
fn postfixed(operand: Process, operator: Postfix, span: Span) -> Process {
    let (inner, mut operators) = match operand.kind {
        ProcessKind::Postfix(inner, earlier) => (inner, earlier),
        kind => (Box::new(Process { kind, ..operand }), Vec::new()),
    };
    operators.push(operator);
    Process { kind: ProcessKind::Postfix(inner, operators), span }
}

/// Like [`postfixed`], but in `a.P` without parentheses, the operator applies to `P`.
fn tightly_postfixed(operand: Process, operator: Postfix, span: Span) -> Process {
    match operand.kind {
        ProcessKind::Prefix(actions, inner) if actions[0].span.start == span.start => {
            let inner_span = inner.span.to(operator.span);
            Process {
                kind: ProcessKind::Prefix(actions, Box::new(postfixed(*inner, operator, inner_span))),
                span,
            }
        }
        kind => postfixed(Process { kind, ..operand }, operator, span),
    }
}

/// Returns the diagnostic for an action, the next token, that starts with an uppercase letter like the names
/// of `things`.
fn capital_action(input: Input<'_>, things: &str) -> Diagnostic {
    let message = format!("the action {} starts with an uppercase letter", input.found());
    let label = format!("uppercase names are for {things}");
    input.diagnose(&codes::WRONG_CASE, message, label)
}

/// Whether the next token starts an action.
fn at_action(input: Input<'_>) -> bool {
    // A reserved word before a dot must be intended as an action.
    let is_misnamed =
        matches!(input.kind(), TokenKind::Keyword(_)) && input.is_ahead(1, Symbol::Dot) && !input.is_chor();
    input.at_action_name() || input.at(Symbol::Quote) || input.at_keyword(Keyword::Tau) || is_misnamed
}

/// Parses `a.b.`. An action without a dot is reported, and parsed as if `.0` followed.
fn prefix(mut input: Input<'_>) -> ParseResult<'_, Start<'static, Process>> {
    let first = input.peek().span;
    let mut actions = Vec::new();
    while at_action(input) {
        let (rest, action) = action(input)?;
        if !rest.at(Symbol::Dot) {
            rest.report(bare_action(input, &action, rest));
            actions.push(action);
            let nil = Process { kind: ProcessKind::Nil, span: rest.gap() };
            return Ok((rest, Start::Operand(prefixed(actions, nil, rest.span_from(first)))));
        }
        actions.push(action);
        input = rest.advance();
    }
    if input.is_workbench() {
        // Parentheses between two prefixes determine the operand of a postfix operator.
        let nested = |operand, span| Process { kind: ProcessKind::Prefix(actions, Box::new(operand)), span };
        return Ok((input, Start::Prefix(Box::new(nested))));
    }
    Ok((input, Start::Prefix(Box::new(|operand, span| prefixed(actions, operand, span)))))
}

/// Parses a prefix, a constant, `0`, an action of a choreography, `(` or `*(`.
fn start<'a>(
    input: Input<'a>,
    pending: &Pending<'static, Process>,
) -> ParseResult<'a, Start<'static, Process>> {
    let operand = |rest: Input<'a>, kind| {
        Ok((rest, Start::Operand(Process { kind, span: rest.span_from(input.peek().span) })))
    };

    let open = |at: Input<'a>, kind: fn(Process) -> ProcessKind| {
        if pending.parentheses() >= MAX_DEPTH {
            let help = "move inner processes into separate definitions";
            return at.advance().fail(at.too_deep(&codes::NESTED_TOO_DEEP, MAX_DEPTH).help(help));
        }
        let close = move |inner, span| Process { kind: kind(inner), span };
        Ok((at.advance(), Start::Open(Unclosed::Fail, Box::new(close))))
    };

    let foreign = |message, help| input.fail(input.diagnose(&codes::OTHER_LANGUAGE, message, "").help(help));

    match input.kind() {
        _ if at_action(input) && input.is_chor() => {
            let (rest, action) = chor_action(input)?;
            operand(rest, ProcessKind::Action(action))
        }
        _ if at_action(input) => prefix(input),
        TokenKind::Name if !input.is_chor() && input.is_ahead(1, Symbol::Dot) => input.fail(
            capital_action(input, "processes")
                .help("actions start with a lowercase letter; sequential composition is written `P; Q`"),
        ),
        TokenKind::Name if input.is_ahead(1, Symbol::At) => {
            input.fail(capital_action(input, "choreographies").help("actions start with a lowercase letter"))
        }
        TokenKind::Name => operand(input.advance(), ProcessKind::Constant(input.word().to_owned())),

        TokenKind::Number if input.is_chor() => foreign(
            "choreographies have no `0`",
            "write `tau` for an invisible step; a choreography needs no `0` at its end",
        ),
        TokenKind::Number if input.word() == "0" => operand(input.advance(), ProcessKind::Nil),

        TokenKind::Symbol(Symbol::Star) if input.is_chor() => {
            let inside = input.advance();
            if inside.at(Symbol::LeftParen) {
                return open(inside, |inner| ProcessKind::Loop(Box::new(inner)));
            }
            let message = format!("expected `(` after `*`, found {}", inside.found());
            let diagnostic = inside.diagnose(&codes::UNEXPECTED, message, "expected `(`");
            inside.fail(diagnostic.help("a loop is written `*(P)`"))
        }

        TokenKind::Symbol(Symbol::Tilde) => input.fail(
            input.mismatch(&codes::UNEXPECTED, "a process").help("the co-action of `a` is written `'a`"),
        ),
        TokenKind::Symbol(Symbol::Star) => foreign("CCS has no loop", "use recursion instead: `P = a.P;`"),
        TokenKind::Symbol(Symbol::LeftParen) => open(input, |inner| inner.kind),

        _ if input.is_chor() => input.expected("an action, a choreography or `(`"),
        _ => input.expected("a process"),
    }
}

/// Parses an action of a choreography, which must name its peers.
fn chor_action(input: Input<'_>) -> ParseResult<'_, Action> {
    let (rest, action) = action(input)?;
    let has_place =
        !matches!(&action.kind, ActionKind::Visible { place: crate::syntax::ast::Place::Anywhere, .. });
    if has_place {
        return Ok((rest, action));
    }
    let help = if rest.at(Symbol::Dot) {
        "write `a@x; b@x`: choreographies have no prefix"
    } else {
        "write `a@x` for an action of peer x, `a@[x, y]` for a communication"
    };
    let span = action.span;
    input.fail(
        Diagnostic::new(
            &codes::OTHER_LANGUAGE,
            "an action of a choreography needs a peer",
            span,
            "no peer is given",
        )
        .help(help),
    )
}

fn bare_action(input: Input<'_>, action: &Action, rest: Input<'_>) -> Diagnostic {
    let text = crate::syntax::print::action(action);
    let is_ended =
        matches!(&action.kind, ActionKind::Visible { name, is_co: false, .. } if is_foreign_nil(&name.text));
    let help = if rest.at(Symbol::Not) && !text.starts_with('\'') {
        format!("write the co-action `'{text}` for an output, and `{text}` for an input")
    } else if is_ended {
        format!("the terminated process is written `0`; for an action with this name, write `{text}.0`")
    } else if rest.at(Symbol::LeftParen) || rest.at_action_name() || rest.at_constant() {
        format!("write `{text}.` before the next process")
    } else if rest.at(Symbol::Arrow) {
        ARROW.to_owned()
    } else if input.is_ahead(1, Symbol::Equal) {
        "a `;` is missing before the definition".to_owned()
    } else {
        format!("to stop after this action, write `{text}.0`")
    };
    Diagnostic::new(
        &codes::BARE_ACTION,
        format!("the action `{text}` has no continuation"),
        action.span,
        "expected `.` after this",
    )
    .help(help)
}

/// Whether the input starts with `[]` and another operand. This is the choice operator of CSP rather than an
/// empty relabeling.
fn is_csp_choice(input: Input<'_>) -> bool {
    let after = input.advance().advance();
    input.at(Symbol::LeftBracket)
        && input.is_ahead(1, Symbol::RightBracket)
        && !after.begins_item()
        && (matches!(after.kind(), TokenKind::Name | TokenKind::Number | TokenKind::Keyword(Keyword::Tau))
            || after.at(Symbol::Quote)
            || after.at(Symbol::LeftParen))
}

/// Parses a postfix operator.
fn postfix(input: Input<'_>) -> ParseResult<'_, Next<'static, Process>> {
    let start = input.peek().span;
    if input.is_chor() {
        let what = format!("choreographies have no {}", input.found());
        let diagnostic = Diagnostic::new(&codes::OTHER_LANGUAGE, what, start, "");
        return input.fail(diagnostic.help("restriction, relabeling and copies are available only in CCS"));
    }
    let (input, kind) = match input.kind() {
        TokenKind::Symbol(Symbol::Backslash) => restriction(input.advance())?,
        TokenKind::Symbol(Symbol::LeftBracket) => {
            let open = input.peek().span;
            let (input, renamings) = list(input.advance(), open, Symbol::RightBracket, renaming)?;
            (input, PostfixKind::Relabel(renamings))
        }
        _ => copies(input.advance())?,
    };
    let operator = Postfix { kind, span: input.span_from(start) };
    let is_tight = input.is_workbench() && !matches!(operator.kind, PostfixKind::Power(_));
    let apply = if is_tight { tightly_postfixed } else { postfixed };
    Ok((input, Next::Postfix(Box::new(move |operand, span| apply(operand, operator, span)))))
}

/// Parses the `{a, b}` after a backslash.
fn restriction(input: Input<'_>) -> ParseResult<'_, PostfixKind> {
    if input.is_workbench() && input.at_constant() {
        return Ok((input.advance(), PostfixKind::RestrictSet(input.ident())));
    } else if input.is_workbench() && input.at_action_name() {
        return Ok((input.advance(), PostfixKind::Restrict(vec![input.ident()])));
    }
    let open = input.peek().span;
    if !input.at(Symbol::LeftBrace) {
        return input.fail(
            Diagnostic::new(
                &codes::UNEXPECTED,
                format!("expected `{{` after `\\`, found {}", input.found()),
                open,
                "expected `{`",
            )
            .help("put the restricted actions in braces: `P \\ {a, b}`"),
        );
    }
    action_names(input).map(|(rest, names)| (rest, PostfixKind::Restrict(names)))
}

/// Parses `{a, b}`. The Workbench allows co-actions in the set, which stand for their names.
pub(super) fn action_names(input: Input<'_>) -> ParseResult<'_, Vec<Ident>> {
    if !input.at(Symbol::LeftBrace) {
        return input.expected("`{`");
    }
    list(input.advance(), input.peek().span, Symbol::RightBrace, |input| {
        let input = if input.is_workbench() { input.skip(Symbol::Quote) } else { input };
        let name_at = without_quote(input, "a restriction applies to both an action and its co-action");
        lowercase_name(name_at, "an action")
    })
}

/// Parses `new/old`.
fn renaming(input: Input<'_>) -> ParseResult<'_, Renaming> {
    const WHY: &str = "a relabeling applies to both an action and its co-action";
    let (input, new) = lowercase_name(without_quote(input, WHY), "an action")?;
    if !input.at(Symbol::Slash) {
        return input.fail(input.mismatch(&codes::UNEXPECTED, "`/`").help("`P[b/a]`: `a` becomes `b`"));
    }
    let (input, old) = lowercase_name(without_quote(input.advance(), WHY), "an action")?;
    Ok((input, Renaming { new, old }))
}

/// Reports and skips a `'` in a position where co-actions are not allowed.
fn without_quote<'a>(input: Input<'a>, why: &str) -> Input<'a> {
    if !input.at(Symbol::Quote) {
        return input;
    }
    let span = input.peek().span;
    input.report(
        Diagnostic::new(&codes::MISPLACED_ACTION, "expected an action without `'`", span, "not needed here")
            .help(why),
    );
    input.advance()
}

/// Parses the `n` after `^`.
fn copies(input: Input<'_>) -> ParseResult<'_, PostfixKind> {
    if input.kind() != TokenKind::Number {
        return input.expected("the number of copies");
    }
    let count = input.word().parse::<u32>().ok().filter(|count| (1..=MAX_COPIES).contains(count));
    if count.is_none() {
        let span = input.peek().span;
        input.report(
            Diagnostic::new(
                &codes::BAD_COPIES,
                format!("{} is not a valid number of copies", input.found()),
                span,
                format!("expected a number from 1 to {MAX_COPIES}"),
            )
            .help("`P ^ 3` is `P | P | P`"),
        );
    }
    Ok((input.advance(), PostfixKind::Power(count.unwrap_or(1))))
}

/// Returns an infix operator whose repetitions form a single node.
fn joining(level: u8, kind: impl FnOnce(Vec<Process>) -> ProcessKind + 'static) -> Next<'static, Process> {
    Next::List(level, Box::new(|operands, span| Process { kind: kind(operands), span }))
}

/// Parses the operator after an operand. `parallel` records the parallel operators parsed so far, by span.
fn operator<'a>(
    input: Input<'a>,
    pending: &Pending<'static, Process>,
    parallel: &mut BTreeMap<Span, ParallelOperator>,
) -> ParseResult<'a, Next<'static, Process>> {
    match input.kind() {
        TokenKind::Symbol(Symbol::Semicolon) => {
            let rest = input.advance();
            // End the process before a property that lacks `check`, so that the missing keyword is reported.
            let is_check = [Keyword::Always, Keyword::Eventually, Keyword::Deadlock]
                .iter()
                .any(|keyword| rest.at_keyword(*keyword));
            let is_end = input.is_workbench() || rest.is_at_end() || rest.begins_item() || is_check;
            Ok(if is_end { (input, Next::End) } else { (rest, joining(SEQUENCE, ProcessKind::Sequence)) })
        }
        TokenKind::Symbol(Symbol::Plus) => Ok((input.advance(), joining(CHOICE, ProcessKind::Choice))),
        TokenKind::Symbol(Symbol::LeftBracket) if is_csp_choice(input) => {
            let rest = input.advance().advance();
            let span = rest.span_from(input.peek().span);
            let message = "choice is written `+` here";
            input.report(Diagnostic::new(&codes::WRONG_OPERATOR, message, span, "expected `+`"));
            Ok((rest, joining(CHOICE, ProcessKind::Choice)))
        }
        TokenKind::Symbol(Symbol::Backslash | Symbol::LeftBracket | Symbol::Caret) => postfix(input),
        TokenKind::Symbol(Symbol::Bar | Symbol::DoubleBar) => {
            let (rest, found) = parallel_operator(input)?;
            let span = rest.span_from(input.peek().span);
            let level = if input.is_workbench() { WORKBENCH_PARALLEL } else { PARALLEL };
            if let Some(first) = pending.infix(level)
                && !is_same(&parallel[&first.sign], &found)
            {
                input.report(mixed(first.sign, span));
            }
            parallel.insert(span, found.clone());
            Ok((rest, joining(level, |operands| ProcessKind::Parallel(operands, found))))
        }
        _ => Ok((input, Next::End)),
    }
}

fn mixed(first: Span, second: Span) -> Diagnostic {
    Diagnostic::new(
        &codes::MIXED_PARALLEL,
        "mixing different parallel operators requires parentheses",
        second,
        "this operator",
    )
    .label(first, "differs from this one")
    .help("group the operands: `(P | Q) |[a]| R` or `P | (Q |[a]| R)`")
}

/// Parses `|`, `|[a]|` or `||`.
fn parallel_operator(input: Input<'_>) -> ParseResult<'_, ParallelOperator> {
    let span = input.peek().span;
    let wrong = |right: &'static str| {
        input.report(Diagnostic::new(
            &codes::WRONG_OPERATOR,
            format!("parallel composition is written `{right}` here"),
            span,
            format!("expected `{right}`"),
        ));
    };

    if input.is_chor() {
        if input.at(Symbol::Bar) {
            wrong("||");
        }
        return Ok((input.advance(), ParallelOperator::Interleave));
    }

    if input.at(Symbol::DoubleBar) {
        let after = input.advance();
        if after.at(Symbol::Bar) && after.peek().span.start == span.end {
            let place = span.to(after.peek().span);
            let message = "interleaving without synchronization is written `|[]|` here";
            input.report(Diagnostic::new(&codes::WRONG_OPERATOR, message, place, "expected `|[]|`"));
            return Ok((after.advance(), ParallelOperator::Hoare(Vec::new())));
        }
        wrong("|");
        return Ok((input.advance(), ParallelOperator::Synchronize));
    }

    if !input.is_ahead(1, Symbol::LeftBracket) {
        return Ok((input.advance(), ParallelOperator::Synchronize));
    }

    let input = input.advance();
    let open = input.peek().span;
    let (input, set) = list(input.advance(), open, Symbol::RightBracket, action)?;
    for tau in set.iter().filter(|action| action.kind == ActionKind::Tau) {
        input.report(Diagnostic::new(
            &codes::MISPLACED_ACTION,
            "the invisible action cannot be synchronized",
            tau.span,
            "",
        ));
    }
    let (input, ()) = input.close(open, Symbol::Bar)?;
    Ok((input, ParallelOperator::Hoare(set)))
}

/// Whether two operators are equal. Synchronization sets are compared as sets.
fn is_same(left: &ParallelOperator, right: &ParallelOperator) -> bool {
    let (ParallelOperator::Hoare(left), ParallelOperator::Hoare(right)) = (left, right) else {
        return std::mem::discriminant(left) == std::mem::discriminant(right);
    };
    let key = |set: &[Action]| {
        let mut names: Vec<_> = set
            .iter()
            .map(|action| match &action.kind {
                ActionKind::Tau => None,
                ActionKind::Visible { name, is_co, .. } => Some((name.text.clone(), *is_co)),
            })
            .collect();
        names.sort();
        names.dedup();
        names
    };
    key(left) == key(right)
}
