//! Evaluation of constant expressions, which consist of literals, parameters, operators and, in the initial
//! values of an agent, `id`.

use paramcheck_text::diagnostic::Diagnostic;

use super::names::unknown;
use crate::syntax::ast::{Expr, ExprKind};
use crate::syntax::codes::meaning as codes;
use crate::syntax::number::{Fault, apply};

/// Evaluates a constant expression. `id` is the agent's ID, if the context has one.
///
/// # Errors
/// The expression is not constant, names an unknown parameter, overflows or divides by zero.
pub(super) fn constant(
    expr: &Expr,
    parameters: &[(String, i64)],
    id: Option<usize>,
) -> Result<i64, Box<Diagnostic>> {
    let value = |expr: &Expr| constant(expr, parameters, id);
    let error = |message: &str, label| Diagnostic::new(&codes::NOT_CONSTANT, message, expr.span, label);
    let fault = |fault| error(&format!("cannot evaluate this constant: {fault}"), "");

    Ok(match &expr.kind {
        ExprKind::Number(number) => *number,
        ExprKind::Truth(truth) => i64::from(*truth),
        ExprKind::Extern(name) => parameter(name, expr, parameters)?,
        ExprKind::Id(None) => id.and_then(|id| i64::try_from(id).ok()).ok_or_else(|| {
            error("`id` is not available here", "")
                .help("only the initial values of an agent's variables can use `id`")
        })?,

        ExprKind::Parenthesized(inner) => value(inner)?,
        ExprKind::Negative(inner) => value(inner)?.checked_neg().ok_or_else(|| fault(Fault::Overflow))?,
        ExprKind::Not(inner) => i64::from(value(inner)? == 0),
        ExprKind::Absolute(inner) => value(inner)?.checked_abs().ok_or_else(|| fault(Fault::Overflow))?,
        ExprKind::Binary(operator, left, right) => {
            apply(*operator, value(left)?, value(right)?).map_err(fault)?
        }
        ExprKind::Extreme { is_max, operands } => {
            let left = value(&operands[0])?;
            let right = value(&operands[1])?;
            if *is_max { left.max(right) } else { left.min(right) }
        }

        ExprKind::If(parts) => {
            let [condition, then, otherwise] = parts.as_ref();
            if value(condition)? != 0 { value(then)? } else { value(otherwise)? }
        }

        _ => {
            let error = error("expected a constant expression", "this value can change at run time");
            return Err(error
                .help("a constant consists of numbers, parameters such as `_n`, and operators")
                .into());
        }
    })
}

/// Returns the value of the parameter `name`.
///
/// # Errors
/// The parameter is not declared.
pub(super) fn parameter(
    name: &str,
    expr: &Expr,
    parameters: &[(String, i64)],
) -> Result<i64, Box<Diagnostic>> {
    let bare = name.strip_prefix('_').unwrap_or(name);
    let found = parameters.iter().find(|(known, _)| known == bare);
    found.map(|(_, value)| *value).ok_or_else(|| {
        let known: Vec<String> = parameters.iter().map(|(known, _)| format!("_{known}")).collect();
        let ident = paramcheck_text::reading::Ident { text: name.to_owned(), span: expr.span };
        let diagnostic =
            unknown(&codes::UNKNOWN_PARAMETER, "parameter", &ident, known.iter().map(String::as_str));
        let listed = diagnostic.help.is_some() && !known.is_empty();
        Box::new(if listed {
            diagnostic
        } else {
            diagnostic.help(format!("declare the parameter in the `system` section: `extern = {name}`"))
        })
    })
}
