//! Properties that hold vacuously: no step satisfies their observations, or the left sides of their
//! implications are never true.

use paramcheck_interface::Vacuity;
use paramcheck_temporal::formula::{Modality, Unary};

use crate::syntax::model::Proposition::State;
use crate::syntax::model::{Formula, StateAtom, Term};

/// The reason why a proved formula is vacuous as a whole, if it is. `holds` returns whether another formula is known to hold.
pub(super) fn vacuous(formula: &Formula, holds: &mut dyn FnMut(&Formula) -> bool) -> Option<Box<Vacuity>> {
    let reason = Search { holds }.reason(formula, Position::Anywhere)?;
    let hint = "check the condition, and the commands that should make it true; to claim that `c` never holds, write `G !c`";
    Some(Vacuity::new(reason, hint))
}

/// Whether a formula uses `PROGRESS`, and so is itself about whether the system takes a step.
pub(super) fn observes_progress(formula: &Formula) -> bool {
    let mut is_found = false;
    for atom in formula.atoms() {
        if let State(term) = atom {
            term.atoms(&mut |atom| is_found |= atom == StateAtom::Progress);
        }
    }
    is_found
}

/// The position of a subformula.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Position {
    /// It is an operand of `G`, or a conjunct of one.
    UnderAlways,
    Anywhere,
}

struct Search<'a> {
    holds: &'a mut dyn FnMut(&Formula) -> bool,
}

impl Search<'_> {
    /// Returns the reason why a subformula is trivially true. The recursion is bounded by the height of formulas.
    fn reason(&mut self, formula: &Formula, position: Position) -> Option<&'static str> {
        let is_always = position == Position::UnderAlways;
        match formula {
            Formula::Unary(Unary::Globally, inner) => self.reason(inner, Position::UnderAlways),
            Formula::Unary(_, inner) => self.reason(inner, Position::Anywhere),
            Formula::And(parts) => self.common_reason(parts, position),
            Formula::Atom(State(Term::All(parts))) => {
                let parts: Vec<_> = parts.iter().map(|part| Formula::Atom(State(part.clone()))).collect();
                self.common_reason(&parts, position)
            }
            // `G (a -> false)` itself states that `a` never holds.
            Formula::Atom(State(Term::Implies(_, right))) if matches!(**right, Term::Constant(_)) => None,
            Formula::Atom(State(Term::Any(parts))) if matches!(parts[..], [_, Term::Constant(_)]) => None,
            Formula::Or(parts)
                if matches!(parts[..], [_, Formula::False | Formula::Atom(State(Term::Constant(_)))]) =>
            {
                None
            }

            Formula::Atom(State(Term::Implies(left, _))) if is_always => {
                self.false_premise(Formula::Atom(State(Term::Not(left.clone()))))
            }

            // An implication, or the equivalent disjunction.
            Formula::Atom(State(Term::Any(parts))) if is_always => {
                let [negated @ Term::Not(_), _] = parts.as_slice() else { return None };
                self.false_premise(Formula::Atom(State(negated.clone())))
            }
            Formula::Or(parts) => {
                if let Some(negated @ (Formula::Not(_) | Formula::Atom(State(Term::Not(_))))) = parts.first()
                    && is_always
                    && let Some(reason) = self.false_premise(negated.clone())
                {
                    return Some(reason);
                }
                parts.iter().skip(1).find_map(|part| self.reason(part, Position::Anywhere))
            }

            // `G [[o]] false` itself states that `o` never occurs.
            Formula::Observation(Modality::Box, _, body)
                if matches!(**body, Formula::Atom(State(Term::Constant(_)))) =>
            {
                None
            }
            Formula::Observation(Modality::Box, observed, body) => {
                let never_true = Box::new(Formula::Atom(State(Term::Constant(0))));
                let unobserved = Formula::Observation(Modality::Box, observed.clone(), never_true);
                if (self.holds)(&unobserved.globally()) {
                    return Some("no step satisfies its observations");
                }
                self.reason(body, Position::Anywhere)
            }
            _ => None,
        }
    }

    /// Returns the reason for the first of some conjuncts, if each has one.
    fn common_reason(&mut self, conjuncts: &[Formula], position: Position) -> Option<&'static str> {
        let mut first = None;
        for conjunct in conjuncts {
            first = first.or(Some(self.reason(conjunct, position)?));
        }
        first
    }

    /// Returns the reason if the `negated` left side of an implication always holds.
    fn false_premise(&mut self, negated: Formula) -> Option<&'static str> {
        (self.holds)(&negated.globally()).then_some("the left side of `->` is never true")
    }
}
