//! Withdraws the proofs that say nothing about the system, so that `proved` and exit code 0 are never hollow.
//!
//! An engine decides only whether a property is true. `waiting ~> served` is true if no component ever waits, and nearly every
//! invariant is true of a system that never moves. A language reports the first by [`Property::vacuity`], and the second by
//! [`Model::takes_no_step`]. Either turns the verdict into *unknown*, with the reason and a hint.

use std::collections::BTreeSet;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{
    Advice, CheckResult, Halt, Kind, Model, Property, PropertyId, Reason, Simulator, Unknown, Vacuity,
    Verdict,
};

use crate::walk::with_simulator;

/// The name of the property that the system is never deadlocked, in every language.
const DEADLOCK: &str = "deadlock";

/// The maximum number of initial values that [`has_no_initial_step`] tries, and its work.
const MAX_CHOICES: u64 = 256;
const MAX_WORK: u64 = 2_000;

/// The test of the proofs about one model.
pub(crate) struct VacuityTest<'a> {
    model: &'a dyn Model,
    /// Whether the user sees the verdict on `deadlock`, which reports a system that cannot move.
    checks_deadlock: bool,
    /// The result of [`Model::takes_no_step`], once it is needed.
    takes_no_step: Option<bool>,
}

impl<'a> VacuityTest<'a> {
    pub(crate) fn new(model: &'a dyn Model, requested: &BTreeSet<PropertyId>) -> Self {
        let is_deadlock = |id: &PropertyId| model.properties().get(id.index()).is_some_and(is_deadlock);
        VacuityTest { model, checks_deadlock: requested.iter().any(is_deadlock), takes_no_step: None }
    }

    /// Returns a `proved` result, or the unknown one that replaces it.
    pub(crate) fn apply(&mut self, proved: CheckResult, budget: &Budget) -> CheckResult {
        let Some(vacuity) = self.vacuity(&proved.property, budget) else { return proved };
        budget.progress.forget(&proved.property.name);

        let unknown = Unknown::new(Reason::Vacuous, format!("holds vacuously, because {}", vacuity.reason));
        let CheckResult { property, mut scope, mut engines, warnings, elapsed, .. } = proved;
        scope.assumption = None;
        for run in engines.iter_mut().filter(|run| run.unknown.is_none()) {
            run.verdict = Verdict::Unknown;
            run.unknown = Some(unknown.clone());
        }
        let advice = vec![Advice { text: vacuity.hint, command: Vec::new() }];
        CheckResult {
            engines,
            advice,
            warnings,
            elapsed,
            ..CheckResult::new(property, scope, unknown.into())
        }
    }

    fn vacuity(&mut self, property: &Property, budget: &Budget) -> Option<Box<Vacuity>> {
        // A comparison has systems of its own.
        let is_exempt = property.kind == Kind::Equivalence || self.checks_deadlock && !is_deadlock(property);
        if property.vacuity.is_some() || is_exempt {
            return property.vacuity.clone();
        }

        let takes_no_step = *self.takes_no_step.get_or_insert_with(|| self.model.takes_no_step(budget));
        let hint = "check the initial state and the guards; `paramcheck step` shows the initial state";
        takes_no_step.then(|| Vacuity::new("the system never takes a step", hint))
    }
}

fn is_deadlock(property: &Property) -> bool {
    property.kind == Kind::Error && (property.name == DEADLOCK || property.formula == DEADLOCK)
}

/// Implements [`Model::takes_no_step`] for a single system, by its reference semantics.
pub fn has_no_initial_step(model: &dyn Model, budget: &Budget) -> bool {
    let budget = &budget.with_work(MAX_WORK);
    let mut remaining = MAX_CHOICES;
    let tested = with_simulator(model, budget, |simulator| is_stuck(simulator, &mut remaining));
    matches!(tested, Ok(Ok(true)))
}

/// Whether no step is enabled in any initial state with the values chosen so far. It gives up with `false` once it would
/// need more than the `remaining` number of choices, which also bounds the recursion.
fn is_stuck(simulator: &mut dyn Simulator, remaining: &mut u64) -> Result<bool, Halt> {
    let count = simulator.enabled(0..0)?.count;
    if simulator.values().is_some() {
        return Ok(count == 0);
    }
    if count > *remaining || simulator.note_on_choice().is_some() {
        return Ok(false);
    }
    *remaining -= count;

    let position = simulator.position();
    for choice in 0..count {
        simulator.take(choice)?;
        if !is_stuck(simulator, remaining)? {
            return Ok(false);
        }
        simulator.go_to(position)?;
    }
    Ok(true)
}
