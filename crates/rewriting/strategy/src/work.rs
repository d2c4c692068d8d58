//! The unit of work, in which all methods are charged: roughly 0.3 ms in a release build.
//!
//! An engine checks its budget after a fixed number of its own operations. The clause engine does so once per unit, and
//! this module has the rates of the others. The benchmark `work` shows how well they fit.

use paramcheck_base::limits::Budget;

/// The number of an engine's budget checks that make one unit.
#[derive(Clone, Copy)]
pub(crate) struct Rate(u64);

/// The searches of one instance, whether explicit, random or symbolic.
pub(crate) const INSTANCES: Rate = Rate(10);
/// The tree automata for sets of states.
pub(crate) const SETS: Rate = Rate(20);
/// The tree automata for recurrent sets of fair runs.
pub(crate) const RECURRENT_SETS: Rate = Rate(20);
/// The reference semantics, and the conjectures from its samples.
pub(crate) const SAMPLES: Rate = Rate(3);
/// The translation into a theory, which checks at each subexpression.
pub(crate) const THEORY: Rate = Rate(256);
/// The translation into an expansion.
pub(crate) const EXPANSION: Rate = Rate(1);

/// Runs an engine within `budget`, and charges its work at `rate`. If the engine runs out of work, so does `budget`.
pub(crate) fn metered<T>(budget: &Budget, rate: Rate, engine: impl FnOnce(&Budget) -> T) -> T {
    let granted = budget.work.left().saturating_mul(rate.0);
    let meter = budget.meter(granted);
    let result = engine(&meter);

    charge(budget, (granted - meter.work.left()).div_ceil(rate.0));
    result
}

/// Runs a translation, and then charges its work to `budget` at `rate`.
///
/// A translation cannot be resumed and has limits on its size, so the end of a turn does not interrupt it.
pub(crate) fn translating<T>(budget: &Budget, rate: Rate, translate: impl FnOnce(&Budget) -> T) -> T {
    let meter = budget.meter(u64::MAX);
    let translated = translate(&meter);

    charge(budget, (u64::MAX - meter.work.left()) / rate.0);
    translated
}

/// Runs `task` with one of `parts` equal parts of the remaining work.
pub(crate) fn with_part<T>(budget: &Budget, parts: usize, task: impl FnOnce(&Budget) -> T) -> T {
    budget.bounded(budget.work.left() / parts as u64, task)
}

/// Charges work that has been done.
pub(crate) fn charge(budget: &Budget, units: u64) {
    if let Some(beyond_first) = units.checked_sub(1) {
        // If this exhausts the budget, the caller's next check fails.
        let _ = budget.spend(beyond_first);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_translation_is_charged_but_not_interrupted() {
        for (granted, left) in [(10, 7), (2, 0)] {
            let budget = Budget::unlimited().with_work(granted);
            assert_eq!(translating(&budget, THEORY, |budget| budget.spend(3 * THEORY.0)), Ok(()));
            assert_eq!(budget.work.left(), left);
        }
    }

    #[test]
    fn an_engine_gets_the_rest_of_the_budget_at_its_rate() {
        let budget = Budget::unlimited().with_work(3);
        assert_eq!(metered(&budget, SETS, Budget::check), Ok(()));

        let checks = metered(&budget, SETS, |budget| std::iter::from_fn(|| budget.check().ok()).count());
        assert_eq!((checks as u64, budget.work.left()), (2 * SETS.0, 0));
    }
}
