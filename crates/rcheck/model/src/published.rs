//! Finds properties that the published tool would reject, because its property grammar is narrower than ours.
//!
//! The input is a syntax tree, whose names need not resolve. The output is one warning per affected property,
//! with a label for each unsupported construct. `lower` warns about text that the tool accepts but parses
//! differently.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use crate::ast::{Expr, ExprKind, File, ItemKind, Level, Operator};
use crate::codes::meaning::TOOL_REJECTS;

/// The spans of unsupported constructs, each with an explanation.
type Found = Vec<(Span, &'static str)>;

/// Returns the warnings for `file`, as it would be written in the current syntax.
pub fn rejected(file: &File) -> Vec<Diagnostic> {
    let specs = file.items.iter().filter_map(|item| match &item.kind {
        ItemKind::Spec(expr) => Some(expr),
        _ => None,
    });
    let warnings = specs.zip(1..).filter_map(|(mut expr, number)| {
        while let ExprKind::Quantified { body, .. } = &expr.kind {
            expr = body;
        }
        let mut found = Found::new();
        formula(expr, &mut found);
        let (&(span, what), others) = found.split_first()?;
        let message = format!("the published tool would reject SPEC {number}");
        let warning = Diagnostic::new(&TOOL_REJECTS, message, span, what);
        Some(others.iter().fold(warning, |warning, (span, what)| warning.label(*span, *what)))
    });
    warnings.collect()
}

/// Collects the unsupported constructs in a formula. The height of the tree bounds the recursion.
fn formula(expr: &Expr, found: &mut Found) {
    match &expr.kind {
        ExprKind::Quantified { variable, .. } => {
            found.push((variable.span, "it supports only leading quantifiers"))
        }
        ExprKind::Name(name) if name == "PROGRESS" => {
            found.push((expr.span, "it does not support `PROGRESS`"))
        }
        ExprKind::Chain(_, rest) if rest.iter().any(|(operator, _)| *operator == Operator::Iff) => {
            found.push((expr.span, "it does not support `<->` in properties"));
        }
        ExprKind::Observed { observation: observed, body, .. } => {
            observation(observed, found);
            return formula(body, found);
        }
        _ => {}
    }
    expr.children(&mut |child| formula(child, found));
}

fn observation(expr: &Expr, found: &mut Found) {
    let is_known = |expr: &Expr| match &expr.kind {
        ExprKind::Name(name) => name == "p2p",
        other => matches!(other, ExprKind::Truth(_) | ExprKind::Word(_) | ExprKind::Addressed { .. }),
    };
    let what = match &expr.kind {
        ExprKind::Chain(_, rest) if rest.iter().all(|(operator, _)| operator.level() < Level::Comparison) => {
            return expr.children(&mut |child| observation(child, found));
        }
        ExprKind::Chain(first, _) if is_known(first) => return,
        _ if is_known(expr) => return,
        ExprKind::Parenthesized(_) => "it does not support parentheses in observations",
        ExprKind::Not(_) => "it does not support `!` in observations",
        _ => "it does not support this observation",
    };
    found.push((expr.span, what));
}

#[cfg(test)]
mod tests {
    use crate::parser::{Options, parse};

    #[test]
    fn constructs_outside_the_published_grammar_are_labeled() {
        for (spec, marked) in [
            ("forall k : A . exists j : A . G [[sender = k & chan != * | p2p]] !(k-x)", &[][..]),
            ("<<forall(!(@p = 1))>> true", &[]),
            ("G forall k : A . k-x <-> PROGRESS", &["k", "k-x <-> PROGRESS", "PROGRESS"]),
            (
                "<<M = 1 & !p2p & (true) & supplier = a>> [[M]] true",
                &["M = 1", "!p2p", "(true)", "supplier = a", "M"],
            ),
        ] {
            let text = format!("SPEC {spec}");
            let parsed = parse(&text, Options::default());
            assert_eq!(parsed.diagnostics, []);
            let labels = super::rejected(&parsed.file).into_iter().flat_map(|warning| warning.labels);
            assert_eq!(
                labels.map(|label| &text[label.span.start..label.span.end]).collect::<Vec<_>>(),
                marked
            );
        }
    }
}
