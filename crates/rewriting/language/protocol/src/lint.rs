//! Warnings about protocols that are valid, but may not mean what their authors intended.
//!
//! A lint takes shared references to the syntax tree or to the results of lowering, and returns warnings. It cannot
//! change a protocol, so this module is not part of the trusted base.

pub(crate) mod binders;
mod shapes;

use paramcheck_rewriting_rules::lint::unused_fairness;
use paramcheck_rewriting_syntax::ast::Model;
use paramcheck_text::diagnostic::Diagnostic;
use rustc_hash::FxHashSet;

use crate::codes;
use crate::model::{Expr, Initial, Protocol, Statement};

/// Calls `each` on every expression of the steps, the constraints and the properties.
fn visit_all(protocol: &Protocol, each: &mut impl FnMut(&Expr)) {
    protocol.visit(each);
    for property in &protocol.properties {
        property.error.visit(each);
    }
    for response in &protocol.responses {
        response.from.iter().chain([&response.to]).for_each(|side| side.visit(each));
    }
}

/// Warns about unused fairness, about types without links, about variables that are never read, and about those that
/// have one constant value.
pub(crate) fn declarations(model: &Model, protocol: &Protocol) -> Vec<Diagnostic> {
    let mut read: FxHashSet<_> = protocol.names.forwarded.iter().copied().collect();
    visit_all(protocol, &mut |expression| read.extend(expression.kind.variable()));

    let mut varying: FxHashSet<_> =
        protocol.overrides.iter().flat_map(|atom| &atom.values).map(|(id, _)| *id).collect();
    for body in protocol.bodies() {
        Statement::visit(&body.block, &mut |statement| {
            if let Statement::Assign { place, .. } = statement {
                varying.insert(place.variable);
            }
        });
    }

    // One variable stands for a whole optional value, a variant, or a set of variants.
    let whole = |id| protocol.enclosing_value(id).unwrap_or(protocol.set_parts(id)[0]);
    for (id, variable) in protocol.variables.enumerate() {
        if varying.contains(&id) || variable.initial.constant().is_none() {
            varying.insert(whole(id));
        }
        if read.contains(&id) {
            read.insert(whole(id));
        }
    }

    let mut report = Vec::from_iter(unused_fairness(model));
    report.extend(shapes::unlinked_types(model, protocol));
    for (id, variable) in protocol.variables.enumerate().filter(|(id, _)| !protocol.is_state(*id)) {
        if protocol.is_arithmetic(id) || protocol.length_of(id).is_some() || whole(id) != id {
            continue;
        }
        let name = protocol.written_name(id);
        let warning = |code, what| {
            Diagnostic::new(code, format!("variable `{name}` is never {what}"), variable.span, "")
        };
        if !read.contains(&id) {
            report.push(
                warning(&codes::NEVER_READ, "read").help("use it in a guard or a property, or remove it"),
            );
        } else if !varying.contains(&id) && matches!(variable.initial, Initial::OneOf(_) | Initial::Number(_))
        {
            report.push(
                warning(&codes::NEVER_ASSIGNED, "assigned")
                    .help("assign it in a step, or replace it by a constant"),
            );
        }
    }
    report
}
