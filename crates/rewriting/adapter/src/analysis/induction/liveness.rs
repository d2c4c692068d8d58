//! Finds the states that show why a liveness property has no proof by rankings.
//!
//! The prover may have a ranking that `serve` decreases, but no proof that `serve` is enabled while a client waits.
//! [`examine`] searches small instances for a state in which it is not, and finds the conjunct that disables it.

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_ranking::examples::{Example, Examples, Helpful, Role};
use paramcheck_rewriting_ranking::{Gap, explain};
use paramcheck_rewriting_search::fairness::granted;
use paramcheck_rewriting_strategy::methods::ranking::diagnosis::examples;
use paramcheck_rewriting_translation::monitor::Monitor;
use paramcheck_rewriting_unfolding::unfold::unfold;

use super::{ExaminedState, Examiner, Fact, NamedValue, Reachability, rows};
use crate::model::RewritingModel;

/// The evidence for a gap in a proof by rankings.
pub(crate) struct ExaminedGap<'a> {
    pub(crate) monitor: &'a Monitor,
    pub(crate) gap: &'a Gap,
    pub(crate) examples: Examples,
    /// Whether the search for a counterexample to induction has ended without one, and within the budget.
    pub(crate) lacks_counterexample: bool,
    /// The examples that could be examined.
    pub(crate) states: Vec<ExaminedExample>,
}

pub(crate) struct ExaminedExample {
    pub(crate) example: Example,
    pub(crate) state: ExaminedState,
}

/// Searches for the states that show `gap`, and examines them.
pub(crate) fn examine<'a>(
    model: &RewritingModel,
    monitor: &'a Monitor,
    gap: &'a Gap,
    budget: &Budget,
) -> ExaminedGap<'a> {
    let fairness = granted(model.subject().fairness, &monitor.protocol.fairness);
    let examples = examples(monitor, &fairness, gap, budget);
    let lacks_counterexample = examples.states.is_empty()
        && matches!(gap, Gap::Lemma(..) | Gap::Enabledness(_))
        && budget.check().is_ok();

    let budget = &budget.for_evidence();
    let mut states = Vec::new();
    for example in &examples.states {
        if let Some(state) = examine_example(model, monitor, example, budget) {
            states.push(ExaminedExample { example: example.clone(), state });
        }
    }
    ExaminedGap { monitor, gap, examples, lacks_counterexample, states }
}

/// Returns `None` if the budget is exhausted.
fn examine_example(
    model: &RewritingModel,
    monitor: &Monitor,
    example: &Example,
    budget: &Budget,
) -> Option<ExaminedState> {
    let Example { role, tree, state, is_reachable, subjects, has_begun_earlier, step } = example;
    let protocol = &monitor.protocol;
    let net = unfold(&protocol.architecture, tree);
    let instance = Instance::new(protocol, &net, &monitor.signature(), budget).ok()?;
    let rows = rows(model, &instance, state, step.as_ref());

    let mut waiting = Vec::new();
    for (position, (subject, value)) in monitor.subjects().iter().zip(subjects).enumerate() {
        let name = explain::subject(monitor, position).to_string();
        waiting.push(NamedValue { name, value: instance.value_name(&subject.ty, *value) });
    }
    // The monitor stores each quantified number in a variable of its own.
    for (slot, value) in instance.slots.iter().zip(state.iter()) {
        let variable = &protocol.variables[slot.variable];
        if model.protocol.variables.get(slot.variable).is_none() && protocol.is_value_sort(&variable.ty) {
            waiting.push(NamedValue {
                name: variable.name.clone(),
                value: instance.value_name(&variable.ty, *value),
            });
        }
    }
    let mut facts = vec![Fact::Waiting { subjects: waiting, has_begun_earlier: *has_begun_earlier }];

    if let Some(step) = step {
        facts.push(Fact::Step(instance.step_name(state, step)));
        facts.push(Fact::Changes);
    }
    let examiner = Examiner { interpreter: Interpreter::new(&instance, budget), state };
    if let Role::Blocks(helpful) = role {
        facts.extend(examiner.disabled(helpful).ok()?);
    }

    let reachability = if *is_reachable {
        Reachability::Reachable
    } else {
        Reachability::unknown(&examiner.interpreter, state)?
    };
    Some(examiner.finish(rows, facts, reachability))
}

impl Examiner<'_> {
    /// Finds out why the helpful actions are disabled.
    fn disabled(&self, helpful: &[Helpful]) -> Result<Vec<Fact>, Stop> {
        let protocol = self.interpreter.instance.protocol;
        let mut facts = Vec::new();
        for action in helpful.iter().map(|step| step.action).sorted().dedup() {
            let parameters = &protocol.actions[action].parameters;
            let steps = helpful.iter().filter(|step| step.action == action).collect_vec();
            let choices = steps.iter().flat_map(|step| &step.components).collect_vec();
            let reasons = self.reasons(action, |arguments| {
                let positions = parameters
                    .iter()
                    .positions(|parameter| steps[0].division.includes(protocol, &parameter.ty));
                let components = positions.map(|position| arguments[position]).collect_vec();
                choices.iter().any(|choice| components.starts_with(choice))
            })?;
            facts.extend(reasons.into_iter().map(Fact::Disabled));
        }
        Ok(facts)
    }
}
