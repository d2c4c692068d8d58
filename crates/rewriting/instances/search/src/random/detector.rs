//! Decides whether a finite run shows that a property is violated. Every claim is by the reference semantics.

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::Stop;
use paramcheck_explicit::ltl::is_safety;
use paramcheck_interface::Truth;
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Reads, VariableId};
use paramcheck_rewriting_protocol::property::{Goal, Temporal, Violation};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_protocol::temporal::{Demand, Obligation, numbered_atoms};
use paramcheck_rewriting_rules::live::Fairness;
use paramcheck_rewriting_unfolding::net::ComponentId;

use super::trail::{Move, Trail};
use super::walker::Walker;
use crate::bounds::is_doubtful;
use crate::encoded::Run;
use crate::safety::{Counterexample, renumbered, violates};
use crate::stuck::{self, StuckTest};
use crate::subject::{Subject, obligations};
use crate::temporal::{Lasso, Refutation, judge};

/// The number of components for which a claim that needs a search is tested on one run.
const MAX_SUSPECTS: usize = 2;

/// The work of such a search, in budget checks: a fixed part, and one more for this many slots.
const SEARCH_CHECKS: u64 = 8;
const SLOTS_PER_CHECK: usize = 8;

/// The maximum number of values in the successors along a run that has ended, if it is to be tested for liveness.
const MAX_JUDGED_VALUES: usize = 1 << 24;

/// The fact that a run violates a property.
#[derive(Clone, Copy, Default)]
pub(crate) struct Witness {
    /// The component whose obligation it violates, if the property applies to each.
    pub(crate) component: Option<ComponentId>,
}

/// The test of one property in one instance.
pub(crate) enum Detector<'a> {
    Safety {
        violation: &'a Violation,
        /// For each variable, whether a change of it can lead to a violation in a state that has a successor.
        triggers: IndexVec<VariableId, bool>,
    },
    Stuck(StuckTest),
    Temporal(Vec<Obligation>, Fairness),
}

impl<'a> Detector<'a> {
    /// Returns `None` if the property has too many obligations in this instance, or names a component that it lacks.
    pub(crate) fn new(subject: Subject<'_>, instance: &Instance<'_>, goal: &'a Goal) -> Option<Self> {
        Some(match goal {
            Goal::Safety(violation) => {
                let is_trigger =
                    |id| violation.condition().is_some_and(|error| is_trigger(instance, error, id));
                Detector::Safety {
                    violation,
                    triggers: instance.protocol.variables.indices().map(is_trigger).collect(),
                }
            }
            Goal::Temporal(Temporal::LocalDeadlock(local)) => {
                Detector::Stuck(StuckTest::new(instance, local))
            }
            Goal::Temporal(temporal) => {
                Detector::Temporal(obligations(instance, temporal).ok()?.ok()?, subject.assumption())
            }
        })
    }

    /// Whether the property is `fault`, which a run violates by drawing a step with a runtime error.
    pub(crate) fn is_fault(&self) -> bool {
        matches!(self, Detector::Safety { violation: Violation::Fault, .. })
    }

    /// Whether a run that goes on can violate the property only for a while, so that its last state does not show that.
    pub(crate) fn is_transient(&self) -> bool {
        matches!(self, Detector::Safety { triggers, .. } if triggers.iter().any(|is_trigger| *is_trigger))
    }

    /// Whether a step may have led to such a violation.
    pub(crate) fn is_triggered_by(&self, instance: &Instance<'_>, taken: &Move) -> bool {
        let Detector::Safety { triggers, .. } = self else { return false };
        taken.changes.iter().any(|(slot, _)| triggers[instance.slots[*slot].variable])
    }

    /// Whether some run that can be continued violates the property.
    pub(crate) fn has_bad_prefixes(&self) -> bool {
        let Detector::Temporal(obligations, _) = self else { return true };
        obligations.iter().all(has_bad_prefixes)
    }

    /// Tests a whole run, or its last state if that decides the property. The lack of a witness shows nothing. Where a test
    /// is costly, it is only for the `suspect`, or else for a few components that have not moved lately.
    pub(crate) fn examine(
        &self,
        walker: &mut Walker<'_>,
        trail: &Trail,
        suspect: Option<ComponentId>,
    ) -> Result<Option<Witness>, Stop> {
        let interpreter = &walker.interpreter;
        let last = trail.last();
        match self {
            Detector::Safety { violation, .. } => {
                let is_violated =
                    violates(interpreter, violation, last)? && !is_doubtful(interpreter, violation, last)?;
                Ok(is_violated.then(Witness::default))
            }
            Detector::Stuck(test) => {
                let stuck = find_stuck(test, walker, trail, suspect)?;
                Ok(stuck.map(|component| Witness { component: Some(component) }))
            }
            Detector::Temporal(obligations, assumption) => {
                refute(obligations, assumption, walker, trail, suspect)
            }
        }
    }

    /// Returns the evidence for a violation that [`Detector::examine`] has found.
    pub(crate) fn evidence(
        &self,
        interpreter: &Interpreter<'_>,
        trail: &Trail,
        witness: Witness,
    ) -> Result<Run, Stop> {
        let mut run = trail.expanded();
        if !interpreter.instance.protocol.sorts.is_empty() {
            run = renumbered(interpreter, run);
        }

        Ok(match self {
            Detector::Safety { .. } => Run::Steps(run),
            Detector::Stuck(_) => {
                Run::Lasso(stuck::refutation(run, witness.component.expect("a component is stuck")))
            }
            Detector::Temporal(obligations, assumption) => {
                let last = run.last();
                let stops =
                    interpreter.first_step(last, &|_| true)?.is_none() && !interpreter.is_open(last)?;
                let lasso = Lasso { run, loop_from: None };

                let mut is_violated = false;
                for obligation in obligations.iter().filter(|it| it.component == witness.component) {
                    is_violated =
                        is_violated || judge(interpreter, &lasso, obligation, assumption)? == Truth::Violated;
                }
                assert!(is_violated, "the definition confirms the test");
                Run::Lasso(Refutation { lasso, component: witness.component, stops })
            }
        })
    }
}

/// Whether a change of `variable` can make an `error` condition true in a state that has a successor.
fn is_trigger(instance: &Instance<'_>, error: &Expr, variable: VariableId) -> bool {
    if error.conjuncts().iter().any(|conjunct| matches!(conjunct.kind, ExprKind::Deadlock)) {
        return false;
    }
    error.contains(&|part| match part.kind.reads() {
        Reads::Variable(read) => read == variable,
        Reads::States => instance.protocol.is_state(variable),
        Reads::Guards => true,
        Reads::Nothing => false,
    })
}

fn has_bad_prefixes(obligation: &Obligation) -> bool {
    match &obligation.demand {
        Demand::Possible(_) => true,
        Demand::Formula(formula) => is_safety(&numbered_atoms(formula).0),
    }
}

/// Returns a component that is stuck in the last state of `trail`.
fn find_stuck(
    test: &StuckTest,
    walker: &mut Walker<'_>,
    trail: &Trail,
    suspect: Option<ComponentId>,
) -> Result<Option<ComponentId>, Stop> {
    let last = trail.last();
    if let Some(component) = test.first_stuck(&walker.interpreter, last)? {
        return Ok(Some(component));
    }

    // The test of one state misses a wait that depends on a relation between values. A search finds it if little can happen.
    let mut suspects = Vec::from_iter(suspect);
    if suspects.is_empty() {
        let earlier = &trail.state_after(settling_point(trail.len()));
        let resting = test.components().filter(|component| !test.has_changed(*component, earlier, last));
        suspects = some_of(resting, walker);
    }
    for component in suspects {
        if is_confirmed(walker, 0, |interpreter| test.judge(interpreter, last, Some(component)))? {
            return Ok(Some(component));
        }
    }
    Ok(None)
}

/// Returns the witness of one of the `obligations` that `trail` violates.
fn refute(
    obligations: &[Obligation],
    assumption: &Fairness,
    walker: &mut Walker<'_>,
    trail: &Trail,
    suspect: Option<ComponentId>,
) -> Result<Option<Witness>, Stop> {
    let targets = obligations.iter().filter_map(|obligation| match &obligation.demand {
        Demand::Possible(target) => Some(target),
        Demand::Formula(_) => None,
    });
    let targets = targets.collect_vec();
    if targets.len() == obligations.len()
        && let Some(position) = stuck::first_excluded(&walker.interpreter, trail.last(), &targets)?
    {
        return Ok(Some(Witness { component: obligations[position].component }));
    }

    // The definition lists the successors of each state of the run, of which there are about as many as slots.
    let slots = trail.last().len();
    let is_small = slots.saturating_mul(slots).saturating_mul(trail.len()) <= MAX_JUDGED_VALUES;
    let has_ended = is_small && walker.interpreter.first_step(trail.last(), &|_| true)?.is_none();
    let candidates = obligations.iter().filter(|obligation| {
        (has_ended || has_bad_prefixes(obligation)) && (suspect.is_none() || obligation.component == suspect)
    });

    for obligation in some_of(candidates, walker) {
        // A goal is reachable or not, whatever has led to the last state.
        let run = match obligation.demand {
            Demand::Possible(_) => Counterexample { initial: trail.last().clone(), steps: Vec::new() },
            Demand::Formula(_) => trail.expanded(),
        };
        let lasso = &Lasso { run, loop_from: None };
        let test = |interpreter: &Interpreter<'_>| judge(interpreter, lasso, obligation, assumption);
        if is_confirmed(walker, lasso.run.steps.len(), test)? {
            return Ok(Some(Witness { component: obligation.component }));
        }
    }
    Ok(None)
}

/// Returns the number of steps after which a run of this `length` omits no kind of step, so that each component that can
/// move is likely to.
pub(crate) fn settling_point(length: usize) -> usize {
    length - length / 4
}

/// Draws up to [`MAX_SUSPECTS`] of the `items`.
fn some_of<T>(items: impl Iterator<Item = T>, walker: &mut Walker<'_>) -> Vec<T> {
    items.sorted_by_cached_key(|_| walker.random.number()).take(MAX_SUSPECTS).collect()
}

/// Whether a `test` that may search finds a violation with little work. It also has to visit this number of `steps`.
fn is_confirmed(
    walker: &Walker<'_>,
    steps: usize,
    test: impl FnOnce(&Interpreter<'_>) -> Result<Truth, Stop>,
) -> Result<bool, Stop> {
    let instance = walker.interpreter.instance;
    let checks = (SEARCH_CHECKS + (instance.slots.len() / SLOTS_PER_CHECK) as u64) * (1 + steps as u64);
    let truth = walker.budget.bounded(checks, |budget| test(&Interpreter::new(instance, budget)));

    // Only the limit of the test itself may be ignored.
    walker.budget.check()?;
    Ok(truth == Ok(Truth::Violated))
}
