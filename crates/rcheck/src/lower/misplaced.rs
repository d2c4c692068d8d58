//! Temporal operators, observations and quantifiers in the model: they belong to properties.

use super::context::Context;
use crate::ast::{Expr, ExprKind, File};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::rcheck::meaning as codes;

/// Reports each.
pub(super) fn report(file: &File, context: &mut Context<'_>) {
    for expr in file.model_expressions() {
        look(expr, context);
    }
}

fn look(expr: &Expr, context: &mut Context<'_>) {
    if let Some(what) = what(&expr.kind) {
        let message = format!("{what} in the model");
        context.report(
            Diagnostic::new(&codes::MISPLACED_OPERATOR, message, expr.span, "")
                .help("only properties, behind `SPEC`, speak of runs and messages"),
        );
    }
    expr.children(&mut |child| look(child, context));
}

/// What an expression is that only properties have.
pub(super) fn what(kind: &ExprKind) -> Option<String> {
    Some(match kind {
        ExprKind::Temporal(operator, _) => format!("the temporal operator `{}`", operator.spelling()),
        ExprKind::Chain(_, rest) => {
            let (operator, _) = rest.iter().find(|(operator, _)| operator.is_temporal())?;
            format!("the temporal operator `{}`", operator.spelling())
        }
        ExprKind::Observed { .. } => "an observation of messages".to_owned(),
        ExprKind::Quantified { .. } => "a quantifier over instances".to_owned(),
        ExprKind::Addressed { .. } => "a quantifier over those addressed".to_owned(),
        _ => return None,
    })
}
