//! Finds out why replacing the counters by counts has not led to a proof.
//!
//! Suppose that `acks: 0..3` should equal `count(n in Node: n.acked)`, and that the obligation to stay in range is
//! open. No lemma helps, since a fourth node overflows the counter: the remedy is a wider type. For other obligations,
//! the obstacles of the provers on the reduced model are what the user needs to see.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_clauses::induction::Diagnosis;
use paramcheck_rewriting_clauses::{self as clauses, Outcome};
use paramcheck_rewriting_protocol::model::{ExprKind, Protocol, Type, VariableId};
use paramcheck_rewriting_strategy::task::{CounterGap, Obstacle};
use paramcheck_rewriting_strategy::views::Problem;
use paramcheck_rewriting_translation::counters::{Claim, Equation, Reduction};

/// A gap in a proof about the model without counters.
pub(crate) struct ExaminedCounters<'a> {
    pub(crate) protocol: &'a Protocol,
    pub(crate) gap: &'a CounterGap,
    /// The reduced model, if there is one.
    pub(crate) reduced: Option<Reduced<'a>>,
    pub(crate) remedy: Option<Remedy>,
}

pub(crate) struct Reduced<'a> {
    /// The invariants that contain the equations, as texts.
    pub(crate) invariants: &'a [String],
    pub(crate) reduction: &'a Reduction,
}

/// A change of the model that may close the gap.
pub(crate) enum Remedy {
    /// Write the equation of this counter.
    StateEquation(VariableId),
    /// Check that the equation is true.
    ReviewEquation,
    /// Replace the fixed range of `counter` by one up to the number of the `counted` components.
    WidenRange { counter: VariableId, counted: Type },
}

/// The obstacles of other methods, on the reduced problem on which they have failed.
pub(super) struct Causes<'a, 's> {
    pub(super) problem: &'a Problem<'s>,
    pub(super) obstacles: &'a [Obstacle],
}

/// Examines `gap`. Also returns its causes, if these matter to the user.
pub(super) fn examine<'a, 's>(
    problem: &'a Problem<'s>,
    gap: &'a CounterGap,
    budget: &Budget,
) -> (ExaminedCounters<'a>, Option<Causes<'a, 's>>) {
    let protocol = problem.subject.protocol;
    let view = || problem.reduced().expect("the model has been reduced");
    let claim = |position: &usize| view().reduction.obligations[*position].claim;

    let mut causes = None;
    let remedy = match gap {
        CounterGap::NoEquation(counter) => Some(Remedy::StateEquation(*counter)),
        CounterGap::NoReduction(_) => None,
        CounterGap::Refuted(position, _) => {
            Some(wider_range(protocol, view().reduction, claim(position)).unwrap_or(Remedy::ReviewEquation))
        }

        CounterGap::Obligation(position, obstacles) => {
            if let Some(remedy) = wider_range(protocol, view().reduction, claim(position)) {
                Some(remedy)
            } else if let Some(cause) = obstacles.iter().find_map(impasse) {
                // A lack of work or time is no evidence against the equation.
                let is_doubtful = !matches!(cause, clauses::Obstacle::Effort) && budget.check().is_ok();
                is_doubtful.then_some(Remedy::ReviewEquation)
            } else {
                let problem = if claim(position) == Claim::Start { view().start } else { view().steps };
                causes = Some(Causes { problem, obstacles });
                None
            }
        }

        CounterGap::Property(obstacles) => {
            causes = Some(Causes { problem: view().properties, obstacles });
            None
        }
    };

    let reduced =
        problem.reduced().map(|view| Reduced { invariants: view.invariants, reduction: view.reduction });
    (ExaminedCounters { protocol, gap, reduced, remedy }, causes)
}

/// Returns why the clause engine has stopped, if it has no state to show. Its partial model would list every generated count.
fn impasse(obstacle: &Obstacle) -> Option<&clauses::Obstacle> {
    let Obstacle::Clauses(gap) = obstacle else { return None };
    match gap.outcome() {
        Outcome::Unknown(_, Some(Diagnosis::NotInductive(_))) => None,
        Outcome::Unknown(cause, _) => Some(cause),
        Outcome::Proved(_) | Outcome::Violated { .. } => None,
    }
}

/// Returns the remedy to replace a fixed range by `0..#C`, if `claim` may have failed because of one.
fn wider_range(protocol: &Protocol, reduction: &Reduction, claim: Claim) -> Option<Remedy> {
    for Equation { variable, value, .. } in &reduction.equations {
        if let ExprKind::Sum(counted, _) = &value.kind
            && claim == Claim::InRange
            && counted.ty.component().is_some()
            && protocol.variables[*variable].ty.ends().is_some()
            && !protocol.counters.bounds.contains_key(variable)
        {
            return Some(Remedy::WidenRange { counter: *variable, counted: counted.ty.clone() });
        }
    }
    None
}
