//! Warns about quantifiers that extend further, and about `other` that skips more or less, than they appear to.

use itertools::Itertools;
use paramcheck_rewriting_syntax::ast::data::{Binder, Expression, Kind, Operator, Quantifier};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;

use crate::codes;
use crate::lower::values::expression::{Binding, Origin};

/// Warns if an operand of a quantifier's `body` is independent of its names, and is ignored while its range is empty.
pub(crate) fn swallowed(
    quantifier: Quantifier,
    binder: &Binder,
    mut body: &Expression,
) -> Option<Diagnostic> {
    // A nested quantifier of the same kind gets its own warning.
    let mut bound = binder.all_names().collect_vec();
    while let Kind::Quantified(inner, binder, rest) = &body.kind
        && *inner != quantifier
    {
        bound.extend(binder.all_names());
        body = rest;
    }

    let is_nested = bound.len() > binder.all_names().count();
    let operands = match (quantifier, &body.kind) {
        (Quantifier::Forall, Kind::And(operands)) | (Quantifier::Exists, Kind::Or(operands)) => &operands[..],
        (Quantifier::Exists, Kind::Binary(Operator::Implies | Operator::Iff, sides)) if !is_nested => {
            &sides[1..]
        }
        _ => return None,
    };
    let operand = operands.iter().find(|operand| !depends_on(operand, &bound))?;

    let name = &binder.names[0];
    let message = format!("this condition is inside the quantifier, but does not mention `{}`", name.text);
    Some(
        Diagnostic::new(&codes::SWALLOWED, message, operand.span, "")
            .label(name.span, "the quantifier extends as far to the right as possible")
            .help("put parentheses around the quantifier, or move the condition before it"),
    )
}

/// Whether `expression` may depend on one of the `bound` names. With `other`, it need not mention them.
fn depends_on(expression: &Expression, bound: &[&Ident]) -> bool {
    match &expression.kind {
        Kind::Quantified(_, binder, _) | Kind::Aggregate(_, binder, _) | Kind::Filter(binder, _)
            if binder.groups().any(|group| group.is_other) =>
        {
            true
        }
        Kind::Name(_) | Kind::Count(_) => {
            expression.names().iter().any(|name| bound.iter().any(|other| other.text == name.text))
        }
        _ => expression.operands().into_iter().any(|operand| depends_on(operand, bound)),
    }
}

/// Warns if the `other` of `binder` skips nothing, or several parameters. `skipped` are the outer names that it skips.
pub(crate) fn other(binder: &Binder, skipped: &[&Binding]) -> Option<Diagnostic> {
    let name = &binder.names[0].text;
    let warning = |message: &str| Diagnostic::new(&codes::UNCLEAR_OTHER, message, binder.domain.span(), "");
    if skipped.is_empty() && binder.names.len() == 1 {
        let help = format!(
            "no parameter or enclosing quantifier has this type; remove `other`, and test `{name} != …` if needed"
        );
        return Some(warning("`other` skips nothing here").help(help));
    }

    let parameters = skipped.iter().filter(|binding| binding.origin == Origin::Parameter);
    let parameters = parameters.map(|binding| &binding.name.text).collect_vec();
    if parameters.len() < 2 {
        return None;
    }
    let message = format!("`other` skips several parameters: `{}`", parameters.iter().join("`, `"));
    let tests = parameters.iter().map(|parameter| format!("{name} != {parameter}")).collect_vec();
    let help = format!(
        "remove `other`, and test `{}` to skip one, or `{}` to skip all",
        tests[0],
        tests.join(" & ")
    );
    Some(warning(&message).help(help))
}
