//! Properties that hold vacuously: no step satisfies their observations, or the left sides of their
//! implications are never true.

use paramcheck_base::limits::Budget;
use paramcheck_explicit::result::{Limits, SearchResult};
use paramcheck_rcheck_engine::Reducer;
use paramcheck_rcheck_model::model::Proposition::{
    State, {self},
};
use paramcheck_rcheck_model::model::{Formula, Spec, Term};
use paramcheck_temporal::formula::{Modality, Unary};
use paramcheck_temporal::system::Fairness;

/// The maximum number of states of a system that is checked for vacuity. Each subformula needs a search.
pub(super) const MAX_STATES: usize = 20_000;

/// The reason why a proved property is vacuous, if it is.
pub(super) fn vacuous(reducer: &mut Reducer<'_>, spec: &Spec, budget: &Budget) -> Option<&'static str> {
    let mut parts = Parts::default();
    parts.add(&spec.formula, false);
    let Parts { left_sides, observations } = parts;
    let limits = Limits { max_states: MAX_STATES, ..Limits::new(budget) };
    let mut never = |formula: &Formula| {
        let formula = formula.clone().globally();
        reducer.check(&formula, &spec.observations, Fairness::None, &limits) == SearchResult::Holds
    };
    let all = |formulas: Vec<Formula>, never: &mut dyn FnMut(&Formula) -> bool| {
        !formulas.is_empty() && formulas.iter().all(never)
    };
    if all(left_sides, &mut never) {
        return Some("holds vacuously: the left side of `->` is never true");
    }
    let never_true = || Box::new(Formula::Atom(State(Term::Constant(0))));
    let unobserved =
        observations.into_iter().map(|observed| Formula::Observation(Modality::Box, observed, never_true()));
    all(unobserved.collect(), &mut never).then_some("holds vacuously: no step satisfies its observations")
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
