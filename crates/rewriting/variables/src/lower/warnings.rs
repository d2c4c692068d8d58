//! Warnings about protocols that are valid, but may not mean what their authors intended.

use paramcheck_rewriting_model::syntax::ast::data::{Binder, Expression, Kind};
use paramcheck_text::diagnostic::Diagnostic;
use rustc_hash::FxHashSet;

use crate::codes;
use crate::model::{Expr, ExprKind, Initial, Protocol, Statement};

/// Warns about variables that are never read, and about those that always have one constant value.
pub(super) fn warn(protocol: &Protocol, report: &mut Vec<Diagnostic>) {
    let mut read = FxHashSet::default();
    let mut note = |expression: &Expr| {
        if let ExprKind::Read(place) = &expression.kind {
            read.insert(place.variable);
        }
    };
    protocol.visit(&mut note);
    protocol.properties.iter().for_each(|property| property.error.visit(&mut note));
    protocol
        .responses
        .iter()
        .flat_map(|own| own.from.iter().chain([&own.to]))
        .for_each(|side| side.visit(&mut note));
    let mut varying: FxHashSet<_> =
        protocol.overrides.iter().flat_map(|own| &own.values).map(|(id, _)| *id).collect();
    for body in protocol.bodies() {
        Statement::visit(&body.block, &mut |statement| {
            if let Statement::Assign { place, .. } = statement {
                varying.insert(place.variable);
            }
        });
    }
    for (id, variable) in protocol.variables.enumerate().filter(|(id, _)| !protocol.is_state(*id)) {
        let warning = |code, what| {
            Diagnostic::new(code, format!("variable `{}` is never {what}", variable.name), variable.span, "")
        };
        if !read.contains(&id) {
            report.push(
                warning(&codes::NEVER_READ, "read").help("use it in a guard or a property, or remove it"),
            );
        } else if !varying.contains(&id) && matches!(variable.initial, Initial::OneOf(_)) {
            report.push(
                warning(&codes::NEVER_ASSIGNED, "assigned")
                    .help("assign it in a step, or replace it by a constant"),
            );
        }
    }
}

/// Warns if a conjunct in the `body` of a `forall` mentions none of the names that it binds.
pub(super) fn swallowed(binder: &Binder, body: &Expression) -> Option<Diagnostic> {
    let Kind::And(conjuncts) = &body.kind else { return None };
    let is_free = |conjunct: &&Expression| {
        conjunct.names().iter().all(|name| binder.names.iter().all(|bound| bound.text != name.text))
    };
    // A nested quantifier with `other` depends on the bound names without mentioning them.
    let is_plain =
        |conjunct: &&Expression| !matches!(&conjunct.kind, Kind::Quantified(_, inner, _) if inner.is_other);
    let conjunct = conjuncts.iter().filter(is_plain).find(is_free)?;
    let name = &binder.names[0];
    let message = format!("this condition is inside the quantifier, but does not mention `{}`", name.text);
    Some(
        Diagnostic::new(&codes::SWALLOWED, message, conjunct.span, "")
            .label(name.span, "the quantifier extends as far to the right as possible")
            .help("put parentheses around the quantifier, or move the condition before it"),
    )
}
