//! Lowering of assumptions and properties.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::expression::{Resolver, Setting};
use crate::syntax::ast;
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{Assumption, Expr, Modality, Property, System, Within};

/// Lowers a constraint on the initial states.
pub(super) fn assumption(
    system: &System,
    assumption: &ast::Assumption,
    diagnostics: &mut Vec<Diagnostic>,
) -> Assumption {
    let formula = formula(system, &assumption.formula, diagnostics);
    Assumption { name: assumption.name.text.clone(), formula }
}

/// Lowers a property. Returns `None` if its name is taken or its LTL formula cannot be lowered.
pub(super) fn property(
    system: &System,
    property: &ast::Property,
    diagnostics: &mut Vec<Diagnostic>,
) -> Option<Property> {
    let modality = match &property.modality {
        ast::Modality::Always => Modality::Always,
        ast::Modality::Eventually { is_finally } => Modality::Eventually { is_finally: *is_finally },
        ast::Modality::Fairly => Modality::Fairly,
        ast::Modality::FairlyInfinite => Modality::FairlyInfinite,
        ast::Modality::Ltl => {
            Modality::Ltl(super::temporal::temporal(system, &property.formula, diagnostics)?)
        }
        ast::Modality::Scope { is_open, opens, closes, within } => Modality::Scope {
            is_open: *is_open,
            opens: formula(system, opens, diagnostics),
            closes: formula(system, closes, diagnostics),
            within: match within {
                ast::Within::ThereIs => Within::ThereIs,
                ast::Within::Always => Within::Always,
                ast::Within::Precedes(first) => Within::Precedes(formula(system, first, diagnostics)),
            },
        },
    };

    let formula = match modality {
        Modality::Ltl(_) => Expr::Number(1),
        _ => formula(system, &property.formula, diagnostics),
    };

    if system.properties.iter().any(|known| known.name == property.name.text) {
        let message = format!("property `{}` is already defined in the file", property.name.text);
        diagnostics.push(Diagnostic::new(&codes::DUPLICATE, message, property.name.span, ""));
        return None;
    }

    let body_span = Span::new(property.name.span.end, property.formula.span.end);
    Some(Property {
        name: property.name.text.clone(),
        modality,
        formula,
        span: property.name.span,
        body_span,
    })
}

fn formula(system: &System, formula: &ast::Expr, diagnostics: &mut Vec<Diagnostic>) -> Expr {
    Resolver::new(system, Setting::Formula, diagnostics).expr(formula)
}
