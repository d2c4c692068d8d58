//! Rejects temporal operators, observations and quantifiers outside properties.

use paramcheck_text::diagnostic::Diagnostic;

use super::context::Context;
use crate::syntax::ast::{Expr, ExprKind, File};
use crate::syntax::codes::meaning as codes;

/// Reports every such construct in the model.
pub(super) fn report(file: &File, context: &mut Context<'_>) {
    for expr in file.model_expressions() {
        visit(expr, context);
    }
}

fn visit(expr: &Expr, context: &mut Context<'_>) {
    if let Some(what) = what(&expr.kind) {
        let message = format!("{what} is not allowed in the model");
        context.report(
            Diagnostic::new(&codes::MISPLACED_OPERATOR, message, expr.span, "")
                .help("use it only in a property, after `SPEC`"),
        );
    }
    expr.children(&mut |child| visit(child, context));
}

/// Describes the construct `kind`, if it is allowed only in properties.
pub(super) fn what(kind: &ExprKind) -> Option<String> {
    Some(match kind {
        ExprKind::Temporal(operator, _) => format!("the temporal operator `{}`", operator.spelling()),
        ExprKind::Chain(_, rest) => {
            let (operator, _) = rest.iter().find(|(operator, _)| operator.is_temporal())?;
            format!("the temporal operator `{}`", operator.spelling())
        }
        ExprKind::Observed { .. } => "an observation of messages".to_owned(),
        ExprKind::Quantified { .. } => "a quantifier over instances".to_owned(),
        ExprKind::Addressed { .. } => "a quantifier over addressees".to_owned(),
        _ => return None,
    })
}
