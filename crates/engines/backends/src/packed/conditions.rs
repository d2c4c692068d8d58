//! Conditions on packed states. The recheck of a proof evaluates them again, by [`Condition::holds`].
//!
//! States do not record the step that led to them. So a search evaluates a condition about the last step one state
//! earlier, for each step of that state.

use std::cell::LazyCell;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::result::Run;
use paramcheck_explicit::system::{Goal, Packed, TransitionSystem};
use paramcheck_program::query::{Condition, Term};
use paramcheck_program::triple::TripleId;
use paramcheck_reference::LabelId;

use super::system::PackedTriples;

/// The work on one state between two checks of the budget, in subformulas and steps.
const WORK_PER_CHECK: usize = 1 << 14;

/// The evaluator for one state and its steps.
pub(super) struct Evaluator<'a> {
    system: &'a PackedTriples<'a>,
    budget: &'a Budget,
    work: usize,
}

impl<'a> Evaluator<'a> {
    pub(super) fn new(system: &'a PackedTriples<'a>, budget: &'a Budget) -> Self {
        Evaluator { system, budget, work: 0 }
    }

    /// Whether a condition holds in a state that was reached by a step labeled `last`. The state is computed only if
    /// it matters. Recursion is bounded by the parser's limit on nesting.
    pub(super) fn holds<'s>(
        &mut self,
        condition: &Condition,
        state: &dyn Fn() -> &'s Packed,
        last: Option<LabelId>,
    ) -> Result<bool, Stop> {
        self.work += 1;
        if self.work >= WORK_PER_CHECK {
            self.work = 0;
            self.budget.check()?;
        }
        let system = self.system;
        let location = |counter| system.packing.location(state(), counter);
        Ok(match condition {
            Condition::Constant(value) => *value,
            Condition::Did(labels) => last.is_some_and(|last| labels.binary_search(&last).is_ok()),
            Condition::Can(labels) => {
                self.work += system.hints().weight;
                let mut steps = system.allowed(state()).0.inspect(|_| self.work += 1);
                steps.any(|step| labels.binary_search(&system.label(step)).is_ok())
            }
            Condition::Stuck => system.allowed(state()).0.next().is_none(),
            Condition::Terminated => system.is_terminated(state()),
            Condition::At(counter, locations) => locations.contains(&location(*counter)),
            Condition::Count(terms, comparison, bound) => {
                let weight =
                    |term: &Term| term.locations.contains(&location(term.counter)).then_some(term.weight);
                comparison.holds(terms.iter().filter_map(weight).fold(0, u64::saturating_add), *bound)
            }
            Condition::Holds(_) => unreachable!("a structure without data has no conditions on data"),
            Condition::Not(inner) => !self.holds(inner, state, last)?,
            Condition::And(parts) | Condition::Or(parts) => {
                let decisive = matches!(condition, Condition::Or(_));
                for part in parts {
                    if self.holds(part, state, last)? == decisive {
                        return Ok(decisive);
                    }
                }
                !decisive
            }
        })
    }

    /// The first step from `state` after which a condition holds.
    fn step_to(&mut self, condition: &Condition, state: &Packed) -> Result<Option<TripleId>, Stop> {
        let system = self.system;
        let (steps, turn) = system.allowed(state);
        for step in steps {
            let next = LazyCell::new(|| system.after(state, step, turn));
            if self.holds(condition, &|| &*next, Some(system.label(step)))? {
                return Ok(Some(step));
            }
        }
        Ok(None)
    }
}

impl PackedTriples<'_> {
    /// The goal of reaching `condition`. If that concerns the last step, the goal holds in the state before the step.
    /// It may be undecided once the budget is exhausted.
    pub fn goal<'b>(&'b self, condition: &'b Condition, budget: &'b Budget) -> Goal<'b, Packed> {
        let mut weight = 0;
        condition.each_atom(|_| weight += 1);
        let goal = if condition.concerns_last_step() {
            let mut at_once = self.initial();
            at_once.retain(|state| self.holds_without_step(condition, state));
            Goal::new(move |state, _| {
                Some(
                    at_once.contains(state)
                        || Evaluator::new(self, budget).step_to(condition, state).ok()?.is_some(),
                )
            })
        } else if implies_stuck(condition) {
            let unlimited = Budget::unlimited();
            return Goal::of_dead(move |state| {
                Evaluator::new(self, &unlimited).holds(condition, &|| state, None) == Ok(true)
            });
        } else {
            Goal::new(move |state, _| Evaluator::new(self, budget).holds(condition, &|| state, None).ok())
        };
        goal.weighing(weight)
    }

    /// The steps of a run to the [`goal`](PackedTriples::goal) of `condition`, and on to where the condition holds.
    pub fn steps_to(&self, condition: &Condition, run: &Run) -> Vec<TripleId> {
        let mut steps = Self::steps_of(run);
        if let Some((state, _)) = run.positions.last()
            && condition.concerns_last_step()
            && !(steps.is_empty() && self.holds_without_step(condition, state))
        {
            // The search has done this much work within its budget.
            steps.extend(
                Evaluator::new(self, &Budget::unlimited()).step_to(condition, state).into_iter().flatten(),
            );
        }
        steps
    }

    /// The steps of a run.
    pub fn steps_of(run: &Run) -> Vec<TripleId> {
        run.positions.iter().filter_map(|(_, action)| Some(TripleId::new((*action)? as usize))).collect()
    }

    fn holds_without_step(&self, condition: &Condition, state: &Packed) -> bool {
        Evaluator::new(self, &Budget::unlimited()).holds(condition, &|| state, None) == Ok(true)
    }
}

/// Whether the condition holds in states without successors only. Recursion is bounded by the parser's limit
/// on nesting.
fn implies_stuck(condition: &Condition) -> bool {
    match condition {
        Condition::Stuck => true,
        Condition::And(parts) => parts.iter().any(implies_stuck),
        Condition::Or(parts) => parts.iter().all(implies_stuck),
        _ => false,
    }
}
