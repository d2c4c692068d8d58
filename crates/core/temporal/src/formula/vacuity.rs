//! Finds out whether a formula is true only because some of its atoms never change.
//!
//! If no step has the label `request`, then `G (did request -> F did reply)` holds whatever else the system does.

use super::{Binary, Formula, Modality, Unary};

impl<A> Formula<A> {
    /// Returns the value that the formula has at every position of every run, if that follows from the atoms for which
    /// `constant` returns a value.
    pub fn constant_value(&self, constant: &impl Fn(&A) -> Option<bool>) -> Option<bool> {
        let value = |part: &Formula<A>| part.constant_value(constant);
        match self {
            Formula::True => Some(true),
            Formula::False => Some(false),
            Formula::Atom(atom) => constant(atom),
            Formula::Not(inner) => not(value(inner)),
            Formula::And(parts) => not(any(parts.iter().map(|part| not(value(part))))),
            Formula::Or(parts) => any(parts.iter().map(value)),
            Formula::Implies(left, right) => any([not(value(left)), value(right)]),
            Formula::Iff(left, right) => Some(value(left)? == value(right)?),
            Formula::Unary(_, inner) => value(inner),
            Formula::Binary(Binary::Until | Binary::Release, _, right) => value(right),
            Formula::Binary(Binary::WeakUntil, left, right) => any([value(left), value(right)]),
            Formula::Observation(Modality::Box, step, inner) => any([not(constant(step)), value(inner)]),
            Formula::Observation(Modality::Diamond, step, inner) => {
                not(any([not(constant(step)), not(value(inner))]))
            }
        }
    }

    /// Returns the atoms of which the formula itself claims that they are never true, as `G !(a | b)` does. It is no
    /// sign of vacuity if that claim is right.
    pub fn forbidden_atoms(&self) -> Vec<&A> {
        let mut forbidden = Vec::new();

        // Each entry is a subformula, with the value that the formula requires of it.
        let mut open = vec![(self, true)];
        while let Some((formula, required)) = open.pop() {
            match (formula, required) {
                (Formula::Atom(atom), false) => forbidden.push(atom),
                (Formula::Not(inner), _) => open.push((inner, !required)),
                (Formula::And(_) | Formula::Unary(Unary::Globally, _), true)
                | (Formula::Or(_) | Formula::Unary(Unary::Finally, _), false) => {
                    open.extend(formula.parts().map(|part| (part, required)));
                }
                (Formula::Implies(premise, conclusion), true) if matches!(**conclusion, Formula::False) => {
                    open.push((premise, false));
                }
                (Formula::Observation(Modality::Box, step, inner), true)
                    if matches!(**inner, Formula::False) =>
                {
                    forbidden.push(step);
                }
                (Formula::Observation(Modality::Diamond, step, inner), false)
                    if matches!(**inner, Formula::True) =>
                {
                    forbidden.push(step);
                }
                _ => {}
            }
        }
        forbidden
    }

    /// Whether the atoms for which `constant` returns a value make the formula true, and it would not be so without them.
    pub fn is_trivial_given(&self, constant: &impl Fn(&A) -> Option<bool>) -> bool {
        self.constant_value(constant) == Some(true) && self.constant_value(&|_| None).is_none()
    }
}

fn not(value: Option<bool>) -> Option<bool> {
    value.map(|value| !value)
}

/// Returns the disjunction of some values, of which `None` is unknown.
fn any(values: impl IntoIterator<Item = Option<bool>>) -> Option<bool> {
    let mut result = Some(false);
    for value in values {
        match value {
            Some(true) => return Some(true),
            Some(false) => {}
            None => result = None,
        }
    }
    result
}
