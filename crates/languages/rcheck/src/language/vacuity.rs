//! Properties that hold vacuously: no step satisfies their observations, or the left sides of their
//! implications are never true.

use paramcheck_temporal::formula::{Modality, Unary};

use crate::syntax::model::Proposition::{self, State};
use crate::syntax::model::{Formula, Term};

/// The reason why a proved formula is vacuous, if it is. `holds` returns whether another formula is known to hold.
pub(super) fn vacuous(formula: &Formula, mut holds: impl FnMut(&Formula) -> bool) -> Option<&'static str> {
    let mut parts = Parts::default();
    parts.add(formula, false);
    let Parts { left_sides, observations } = parts;
    let mut always_hold = |formulas: Vec<Formula>| {
        !formulas.is_empty() && formulas.into_iter().all(|formula| holds(&formula.globally()))
    };
    if always_hold(left_sides) {
        return Some("holds vacuously: the left side of `->` is never true");
    }

    let never_true = || Box::new(Formula::Atom(State(Term::Constant(0))));
    let unobserved =
        observations.into_iter().map(|observed| Formula::Observation(Modality::Box, observed, never_true()));
    always_hold(unobserved.collect()).then_some("holds vacuously: no step satisfies its observations")
}

/// The antecedents of a property.
#[derive(Default)]
struct Parts {
    /// The negated left sides of the implications under `G`.
    left_sides: Vec<Formula>,
    /// The observations that guard a nonconstant formula. (`G [[o]] false` itself states that `o` never
    /// occurs.)
    observations: Vec<Proposition>,
}

impl Parts {
    /// Adds the parts of a formula. The recursion is bounded by the height of formulas.
    fn add(&mut self, formula: &Formula, is_always: bool) {
        match formula {
            Formula::Unary(Unary::Globally, inner) => self.add(inner, true),
            Formula::And(parts) => {
                for part in parts {
                    self.add(part, is_always);
                }
            }
            Formula::Atom(State(Term::Implies(left, _))) if is_always => {
                self.left_sides.push(Formula::Atom(State(Term::Not(left.clone()))));
            }
            Formula::Atom(State(Term::All(parts))) => {
                for part in parts {
                    self.add(&Formula::Atom(State(part.clone())), is_always);
                }
            }
            // An implication, or the equivalent disjunction.
            Formula::Atom(State(Term::Any(parts))) if is_always => {
                if let [negated @ Term::Not(_), _] = parts.as_slice() {
                    self.left_sides.push(Formula::Atom(State(negated.clone())));
                }
            }
            Formula::Or(parts) => {
                if let Some(negated @ (Formula::Not(_) | Formula::Atom(State(Term::Not(_))))) = parts.first()
                    && is_always
                {
                    self.left_sides.push(negated.clone());
                }
                for part in parts.iter().skip(1) {
                    self.add(part, false);
                }
            }
            Formula::Observation(Modality::Box, observed, body) => {
                if !matches!(body.as_ref(), Formula::Atom(State(Term::Constant(_)))) {
                    self.observations.push(observed.clone());
                }
                self.add(body, false);
            }
            Formula::Unary(_, inner) => self.add(inner, false),
            _ => {}
        }
    }
}
