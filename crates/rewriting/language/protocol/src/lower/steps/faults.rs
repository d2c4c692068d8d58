//! Makes a runtime error in an atom violate its LTL property.
//!
//! A formula is evaluated like an expression: from left to right, from earlier positions to later ones, and only
//! until its value is known. So `G (owned -> F entered)` reads `entered` only after `owned` has held.

use paramcheck_temporal::formula::{Binary, Formula, Modality, Unary};
use paramcheck_text::source::Span;

use crate::lower::values::expression::{Lowering, too_large};
use crate::model::{Expr, Protocol, Type};
use crate::temporal::Atom;

/// The maximum number of atoms in a formula that can have a runtime error. The result can be quadratically larger.
const MAX_ATOMS: usize = 64;

/// Returns the formula that `formula` holds, and that its evaluation has no runtime error.
pub(crate) fn without_faults(
    protocol: &Protocol,
    formula: Formula<Atom>,
    span: Span,
) -> Lowering<Formula<Atom>> {
    let atoms = formula.atoms();
    if !atoms.iter().any(|atom| unsafe_condition(protocol, atom).is_some()) {
        return Ok(formula);
    } else if atoms.len() > MAX_ATOMS {
        return Err(too_large(
            format!("a formula that can have a runtime error has more than {MAX_ATOMS} atoms"),
            span,
        ));
    }
    Ok(Formula::And(vec![fault(protocol, &formula).negated(), formula]))
}

/// Returns the condition of an atom, if the types allow a runtime error in it.
fn unsafe_condition<'a>(protocol: &Protocol, atom: &'a Atom) -> Option<&'a Expr> {
    let Atom::Condition(condition) = atom else { return None };
    condition.contains(&|part| protocol.has_own_fault(part)).then_some(condition)
}

/// Returns the formula that the evaluation of `formula` at the current position reaches a runtime error.
fn fault(protocol: &Protocol, formula: &Formula<Atom>) -> Formula<Atom> {
    if formula.atoms().iter().all(|atom| unsafe_condition(protocol, atom).is_none()) {
        return Formula::False;
    }

    let fault = |part: &Formula<Atom>| fault(protocol, part);
    let not = |part: &Formula<Atom>| part.clone().negated();
    // `later` counts only if the evaluation `goes_on` after `first`.
    let sequence = |first: &Formula<Atom>, goes_on, later| {
        Formula::Or(vec![fault(first), Formula::And(vec![goes_on, later])])
    };
    let until = |goes_on, fault| Formula::Binary(Binary::Until, Box::new(goes_on), Box::new(fault));

    match formula {
        Formula::Atom(Atom::Condition(condition)) => {
            // An atom is true if its condition holds or has a fault, and this condition never holds.
            let never = vec![condition.clone(), Expr::constant(0, Type::BOOL, condition.span)];
            Formula::Atom(Atom::Condition(Expr::all(never, condition.span)))
        }
        Formula::True
        | Formula::False
        | Formula::Atom(Atom::State(..) | Atom::Step(..) | Atom::Target(_)) => Formula::False,
        Formula::Not(inner) => fault(inner),
        Formula::And(parts) => {
            parts.iter().rfold(Formula::False, |later, part| sequence(part, part.clone(), later))
        }
        Formula::Or(parts) => {
            parts.iter().rfold(Formula::False, |later, part| sequence(part, not(part), later))
        }
        Formula::Implies(left, right) => sequence(left, Formula::clone(left), fault(right)),
        Formula::Iff(left, right) => Formula::Or(vec![fault(left), fault(right)]),

        Formula::Unary(Unary::Next, inner) => fault(inner).next(),
        Formula::Unary(Unary::Finally, inner) => until(not(inner), fault(inner)),
        Formula::Unary(Unary::Globally, inner) => until(Formula::clone(inner), fault(inner)),
        // The right operand comes first, because it can end the evaluation at this position.
        Formula::Binary(Binary::Until | Binary::WeakUntil, left, right) => until(
            Formula::And(vec![not(right), Formula::clone(left)]),
            sequence(right, not(right), fault(left)),
        ),
        Formula::Binary(Binary::Release, left, right) => until(
            Formula::And(vec![Formula::clone(right), not(left)]),
            sequence(right, Formula::clone(right), fault(left)),
        ),
        Formula::Observation(_, step, inner) => {
            Formula::Observation(Modality::Diamond, step.clone(), Box::new(fault(inner)))
        }
    }
}
