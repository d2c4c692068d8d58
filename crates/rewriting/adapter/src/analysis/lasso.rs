//! Examines a counterexample to a temporal property.
//!
//! A lasso may show a client that starves although `enter` is enabled throughout its cycle. That looks like a mistake
//! of the checker. [`examine`] finds the cause, such as that `enter` is declared `unfair`. For a run that ends with a
//! stuck component, [`outlook`] searches the states beyond.

use paramcheck_base::limits::Budget;
use paramcheck_interface::{Stuck, Witness};
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::property::Temporal;
use paramcheck_rewriting_protocol::semantics::{Fault, Interpreter};
use paramcheck_rewriting_rules::live;
use paramcheck_rewriting_rules::live::Strength;
use paramcheck_rewriting_search::cycle::{Cycle, CycleRemarks};
use paramcheck_rewriting_search::fairness::granted;
use paramcheck_rewriting_search::stuck::leads_to_fault;
use paramcheck_rewriting_search::temporal::{Lasso, Refutation};
use paramcheck_rewriting_unfolding::net::ComponentId;

use super::local_deadlock::continuation::{FirstStuck, continue_run};
use super::local_deadlock::unfair::{Rescue, rescue};
use super::local_deadlock::{FinalHints, final_hints};
use crate::model::RewritingModel;
use crate::semantics::witnesses::{violated_bindings, with_bindings};

/// The facts that explain why a run is a counterexample.
#[derive(Default)]
pub(crate) struct LassoFacts {
    /// The values of the property's names for which it is violated, if it has several.
    pub(crate) bindings: Option<Vec<Witness>>,
    /// The former end of the run, if it has been continued.
    pub(crate) first_stuck: Option<FirstStuck>,
    /// An enabled step that the run can ignore only because it is declared `unfair`.
    pub(crate) ignored: Option<IgnoredStep>,
    /// The reasons why the cycle is fair.
    pub(crate) cycle: CycleRemarks,
    pub(crate) atom_fault: Option<AtomFault>,
}

/// The name of a step that a run ignores.
pub(crate) enum IgnoredStep {
    InCycle(String),
    /// The run ends although this step is enabled.
    AtEnd(String),
}

/// The first runtime error in an atom of an LTL property.
pub(crate) struct AtomFault {
    /// The number of steps before it.
    pub(crate) steps: usize,
    pub(crate) fault: Fault,
}

impl LassoFacts {
    /// Whether the counterexample is due to `unfair`, or to a missing `each`.
    pub(crate) fn blames_declaration(&self) -> bool {
        self.ignored.is_some() || self.cycle.suggests_each
    }
}

/// Examines a counterexample before it is replayed. If more components get stuck after its end, this continues its run.
pub(crate) fn examine(
    model: &RewritingModel,
    temporal: &Temporal,
    instance: &Instance<'_>,
    refutation: &mut Refutation,
    budget: &Budget,
) -> LassoFacts {
    let interpreter = &Interpreter::new(instance, &budget.for_evidence());
    let fairness = &model.subject().assumption();
    let mut facts = LassoFacts::default();
    if let Some(response) = with_bindings(instance, temporal) {
        let own = Interpreter::new(instance, &budget.for_evidence());
        facts.bindings = violated_bindings(&own, response, fairness, refutation);

        // The first of several names need not be the component that waits.
        refutation.component = None;
    }
    if let Temporal::LocalDeadlock(local) = temporal {
        facts.first_stuck = continue_run(interpreter, local, refutation);
    }

    let Refutation { lasso, component, stops } = &*refutation;
    if !temporal.is_possibility() {
        let last = lasso.run.last();
        if let Some(cycle) = Cycle::new(interpreter, lasso) {
            let neglected = without_unfair(model).and_then(|fairness| cycle.neglected_step(fairness));
            facts.ignored = neglected.map(IgnoredStep::InCycle);
            facts.cycle = cycle.explain(*component, fairness);
        } else if *stops && let Ok([step, ..]) = interpreter.steps(last, &interpreter.known(last)).as_deref()
        {
            facts.ignored = Some(IgnoredStep::AtEnd(instance.step_name(last, step)));
        }
    }
    facts.atom_fault = atom_fault(interpreter, temporal, lasso);
    facts
}

/// The fairness that would apply without the model's `unfair` declarations, if it has any.
fn without_unfair(model: &RewritingModel) -> Option<live::Fairness> {
    let mut declared = model.protocol.fairness.clone();
    declared.named.retain(|_, item| item.strength != Strength::Unfair);
    declared.otherwise.strength = declared.otherwise.strength.max(Strength::Progress);
    (declared != model.protocol.fairness).then(|| granted(model.core.settings.fairness, &declared))
}

fn atom_fault(interpreter: &Interpreter<'_>, temporal: &Temporal, lasso: &Lasso) -> Option<AtomFault> {
    let Temporal::Ltl(ltl) = temporal else { return None };
    let conditions = ltl.conditions();
    for (steps, state) in lasso.run.states().enumerate() {
        for condition in &conditions {
            if let Ok(Err(fault)) = interpreter.holds(condition, state) {
                return Some(AtomFault { steps, fault });
            }
        }
    }
    None
}

/// The first and the last state of a counterexample, and the component that waits.
pub(crate) struct Ends {
    first: State,
    last: State,
    component: Option<ComponentId>,
}

impl Ends {
    pub(crate) fn of(Refutation { lasso, component, .. }: &Refutation) -> Self {
        Ends { first: lasso.run.initial.clone(), last: lasso.run.last().clone(), component: *component }
    }
}

/// The facts about the states that can follow a counterexample.
#[derive(Default)]
pub(crate) struct Outlook {
    pub(crate) rescue: Option<Rescue>,
    pub(crate) final_hints: FinalHints,
    /// Whether the run can go on to a runtime error.
    pub(crate) leads_to_fault: bool,
}

/// Examines the end of a counterexample that has been replayed. Its trace may list `stuck` components.
pub(crate) fn outlook(
    temporal: &Temporal,
    instance: &Instance<'_>,
    ends: &Ends,
    stuck: Option<&Stuck>,
    budget: &Budget,
) -> Outlook {
    let Ends { first, last, component } = ends;
    let mut outlook = Outlook::default();
    if let (Temporal::LocalDeadlock(local), Some(stuck)) = (temporal, stuck) {
        let interpreter = &Interpreter::new(instance, &budget.for_evidence());
        outlook.rescue = component.and_then(|component| rescue(interpreter, local, last, component));
        outlook.final_hints = final_hints(interpreter, local, [first, last], stuck);
    }

    let interpreter = &Interpreter::new(instance, &budget.for_evidence());
    outlook.leads_to_fault = temporal.is_possibility() && leads_to_fault(interpreter, last) == Ok(true);
    outlook
}
