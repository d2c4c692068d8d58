//! Warns where the published tool parses a text differently.
//!
//! In its grammar, `&`, `|`, `->`, `U`, `R` and `W` have equal precedence and are left-associative,
//! arithmetic has lower precedence than these, and `rep` extends as far to the right as possible. Each
//! unparenthesized expression that parses differently gets one warning, unless the two readings are logically
//! equivalent. In the article's syntax, the tool parses `F a & b` as `F (a & b)` if `a` and `b` are state
//! conditions.

use paramcheck_text::diagnostic::Diagnostic;

use crate::syntax::ast::{Agent, Expr, ExprKind, File, ItemKind, Level, Operator, Process, ProcessKind};
use crate::syntax::codes::meaning as codes;
use crate::syntax::vocabulary::Syntax;

/// The maximum number of distinct operands for which two readings are compared by truth table.
const MAX_OPERANDS: usize = 10;

/// Reports all such differences in `file`.
pub(super) fn warn(file: &File, text: &str, diagnostics: &mut Vec<Diagnostic>) {
    let mut reader = Reader { syntax: file.syntax, text, diagnostics };
    for expr in file.model_expressions() {
        reader.expr(expr, false);
    }
    for item in &file.items {
        if let ItemKind::Spec(formula) = &item.kind {
            reader.expr(formula, false);
        }
    }
    for process in file.agents().flat_map(Agent::processes) {
        if let ProcessKind::Choice(all) = &process.kind {
            reader.repetition(all);
        }
    }
}

struct Reader<'a> {
    syntax: Syntax,
    text: &'a str,
    diagnostics: &'a mut Vec<Diagnostic>,
}

impl Reader<'_> {
    /// Warns about the first `rep` in a choice that has further alternatives to its right.
    fn repetition(&mut self, all: &[Process]) {
        if self.syntax == Syntax::Article {
            return;
        }
        let ends_in_rep = |process: &&Process| match &process.kind {
            ProcessKind::Rep(_) => true,
            ProcessKind::Sequence(all) => {
                all.last().is_some_and(|last| matches!(last.kind, ProcessKind::Rep(_)))
            }
            _ => false,
        };
        let Some((_, before)) = all.split_last() else { return };
        if let Some(rep) = before.iter().find(ends_in_rep) {
            let message = "the published tool extends `rep` to the closing parenthesis";
            self.diagnostics.push(
                Diagnostic::new(
                    &codes::PARSED_DIFFERENTLY,
                    message,
                    rep.span,
                    "paramcheck repeats only this part",
                )
                .help("make `rep` the last alternative, so that both tools agree"),
            );
        }
    }

    /// Checks `expr` and its operands. `is_within` means that `expr` belongs to an unparenthesized expression
    /// that has already been checked.
    fn expr(&mut self, expr: &Expr, is_within: bool) {
        let is_chain = chain(expr).is_some();
        match self.syntax {
            Syntax::Today if is_chain && !is_within && differs(expr, self.text) => {
                self.warn(expr);
            }
            Syntax::Today if !is_within && compares_sums(expr) => self.warn(expr),
            Syntax::Article => self.article(expr),
            Syntax::Today => {}
        }
        // A comparison is an operand of the surrounding chain, not a continuation of it.
        let continues = is_chain || is_within && matches!(expr.kind, ExprKind::Chain(..));
        expr.children(&mut |child| self.expr(child, continues));
    }

    fn warn(&mut self, expr: &Expr) {
        let message = "the published tool parses this differently";
        let (label, help) = match written(expr, self.text) {
            Some([ours, theirs]) => (
                format!("paramcheck parses this as `{ours}`"),
                format!("the published tool parses it as `{theirs}`; add parentheses, or use `--as-rcheck`"),
            ),
            None => (
                "paramcheck groups arithmetic first, then comparisons, `&`, `|` and `->`".to_owned(),
                "the published tool groups all logical operators from the left, and arithmetic \
                 last; add parentheses, or use `--as-rcheck`"
                    .to_owned(),
            ),
        };
        self.diagnostics
            .push(Diagnostic::new(&codes::PARSED_DIFFERENTLY, message, expr.span, label).help(help));
    }

    /// Warns about `F a & b`, where `a` and `b` are state conditions.
    fn article(&mut self, expr: &Expr) {
        let ExprKind::Chain(first, rest) = &expr.kind else { return };
        let ExprKind::Temporal(operator, body) = &first.kind else { return };
        let is_state = |expr: &Expr| !is_temporal(expr);
        if !is_comparison(rest) && is_state(body) && rest.iter().any(|(_, operand)| is_state(operand)) {
            let word = operator.spelling();
            let message = format!("the article's tool extends `{word}` over the conditions that follow");
            self.diagnostics.push(
                Diagnostic::new(
                    &codes::PARSED_DIFFERENTLY,
                    message,
                    expr.span,
                    "paramcheck applies it only to the next comparison",
                )
                .help(format!("write `({word} a) & b` or `{word} (a & b)`")),
            );
        }
    }
}

/// Splits a chain other than a comparison into its first operand and the rest.
fn chain(expr: &Expr) -> Option<(&Expr, &[(Operator, Expr)])> {
    let ExprKind::Chain(first, rest) = &expr.kind else { return None };
    (!is_comparison(rest)).then_some((first, rest))
}

fn is_right_nested(rest: &[(Operator, Expr)]) -> bool {
    rest.len() > 1 && rest.iter().all(|(operator, _)| *operator == Operator::Implies)
}

fn is_comparison(rest: &[(Operator, Expr)]) -> bool {
    rest.iter().any(|(operator, _)| operator.level() == Level::Comparison)
}

fn is_temporal(expr: &Expr) -> bool {
    let mut found = match &expr.kind {
        ExprKind::Temporal(..) | ExprKind::Observed { .. } | ExprKind::Quantified { .. } => true,
        ExprKind::Chain(_, rest) => rest.iter().any(|(operator, _)| operator.is_temporal()),
        _ => false,
    };
    expr.children(&mut |child| found |= is_temporal(child));
    found
}

/// Whether `expr` is a comparison with an unparenthesized arithmetic operand.
fn compares_sums(expr: &Expr) -> bool {
    let ExprKind::Chain(first, rest) = &expr.kind else { return false };
    let is_sum = |expr: &Expr| {
        matches!(&expr.kind, ExprKind::Chain(_, rest)
            if rest.iter().all(|(operator, _)| matches!(operator.level(), Level::Sum | Level::Product)))
    };
    is_comparison(rest) && (is_sum(first) || rest.iter().any(|(_, operand)| is_sum(operand)))
}

/// Whether the tool's reading of `expr` may have a different value. The operands are the subexpressions
/// between logical operators.
fn differs(expr: &Expr, text: &str) -> bool {
    let mut operands: Vec<&Expr> = Vec::new();
    let mut operators: Vec<Operator> = Vec::new();
    flatten(expr, &mut operands, &mut operators);
    if operands.iter().any(|operand| compares_sums(operand)) {
        return true;
    }
    if is_left_nested(expr) {
        return false;
    }
    let is_logic = |operator: &Operator| operator.level() <= Level::And && *operator != Operator::Iff;
    if !operators.iter().all(is_logic) {
        // For arithmetic, both readings agree. For `<->` and temporal operators, assume that they differ.
        return operators.iter().any(|operator| operator.level() <= Level::Until);
    }
    let texts: Vec<&str> =
        operands.iter().map(|operand| text.get(operand.span.start..operand.span.end).unwrap_or("")).collect();
    let mut distinct = texts.clone();
    distinct.sort_unstable();
    distinct.dedup();
    if distinct.len() > MAX_OPERANDS {
        return true;
    }
    let index: Vec<usize> = texts.iter().filter_map(|text| distinct.binary_search(text).ok()).collect();
    (0..1_usize << distinct.len()).any(|truths| {
        let values: Vec<bool> = index.iter().map(|position| truths >> position & 1 == 1).collect();
        let mut next = values.iter().copied();
        let ours = ours(expr, &mut next);
        let mut rest = values.iter().copied();
        let first = rest.next().unwrap_or(true);
        let theirs =
            operators.iter().zip(rest).fold(first, |left, (operator, right)| apply(*operator, left, right));
        ours != theirs
    })
}

/// Returns our reading and the tool's, fully parenthesized, if the expression is short.
fn written(expr: &Expr, text: &str) -> Option<[String; 2]> {
    const MAX_SHOWN: usize = 60;
    let mut operands: Vec<&Expr> = Vec::new();
    let mut operators: Vec<Operator> = Vec::new();
    flatten(expr, &mut operands, &mut operators);
    if expr.span.end - expr.span.start > MAX_SHOWN || operands.iter().any(|operand| compares_sums(operand)) {
        return None;
    }
    let shown = |expr: &Expr| text.get(expr.span.start..expr.span.end).unwrap_or("").to_owned();
    let mut rest = operands.iter().map(|operand| shown(operand));
    let first = rest.next()?;
    let theirs = operators.iter().zip(rest).enumerate().fold(first, |left, (position, (operator, right))| {
        let left = if position == 0 { left } else { format!("({left})") };
        format!("{left} {} {right}", operator.spelling())
    });
    Some([ours_written(expr, &shown), theirs])
}

fn ours_written(expr: &Expr, shown: &impl Fn(&Expr) -> String) -> String {
    let Some((first, rest)) = chain(expr) else { return shown(expr) };
    let inner =
        |expr: &Expr| chain(expr).map_or_else(|| shown(expr), |_| format!("({})", ours_written(expr, shown)));
    if is_right_nested(rest) {
        let operands: Vec<String> = rest.iter().map(|(_, operand)| inner(operand)).collect();
        let (nested, last) = operands.split_at(operands.len() - 1);
        let right = nested.iter().rfold(last.concat(), |right, left| format!("({left} -> {right})"));
        return format!("{} -> {right}", inner(first));
    }
    rest.iter().fold(inner(first), |left, (operator, operand)| {
        format!("{left} {} {}", operator.spelling(), inner(operand))
    })
}

/// Collects the operands and operators of nested chains, from left to right.
fn flatten<'a>(expr: &'a Expr, operands: &mut Vec<&'a Expr>, operators: &mut Vec<Operator>) {
    let Some((first, rest)) = chain(expr) else { return operands.push(expr) };
    flatten(first, operands, operators);
    for (operator, operand) in rest {
        operators.push(*operator);
        flatten(operand, operands, operators);
    }
}

/// Whether the tree is entirely left-nested.
fn is_left_nested(expr: &Expr) -> bool {
    let Some((first, rest)) = chain(expr) else { return true };
    !is_right_nested(rest)
        && rest.iter().all(|(_, operand)| chain(operand).is_none())
        && is_left_nested(first)
}

/// Evaluates our reading. `next` yields the truth values of the operands from left to right.
fn ours(expr: &Expr, next: &mut impl Iterator<Item = bool>) -> bool {
    let Some((first, rest)) = chain(expr) else { return next.next().unwrap_or(true) };
    let mut values = vec![ours(first, next)];
    values.extend(rest.iter().map(|(_, operand)| ours(operand, next)));
    // A chain repeats one operator, and each of `&`, `|` and `->` can be grouped from the right.
    let last = values[rest.len()];
    values.iter().zip(rest).rfold(last, |right, (left, (operator, _))| apply(*operator, *left, right))
}

fn apply(operator: Operator, left: bool, right: bool) -> bool {
    match operator {
        Operator::And => left && right,
        Operator::Or => left || right,
        _ => !left || right,
    }
}
