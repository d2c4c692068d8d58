//! Presents the reason why a liveness property has no proof by rankings: the missing part, states, and a next step.

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::{Advice, CheckResult, Detail};
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_ranking::examples::{Example, Helpful, Role};
use paramcheck_rewriting_ranking::{Gap, explain};
use paramcheck_rewriting_search::fairness::granted;
use paramcheck_rewriting_strategy::methods::ranking::diagnosis::examples;
use paramcheck_rewriting_translation::monitor::Monitor;
use paramcheck_rewriting_unfolding::unfold::unfold;

use super::{Fact, Reachability, Reporter, Row, rows, shown};
use crate::model::RewritingModel;

/// Adds the description of `gap` to an unknown result. Returns the example that it shows, if any.
pub(crate) fn add_gap(
    model: &RewritingModel,
    monitor: &Monitor,
    gap: &Gap,
    result: &mut CheckResult,
    budget: &Budget,
) -> Option<Example> {
    let fairness = granted(model.subject().fairness, &monitor.protocol.fairness);
    let examples = &examples(monitor, &fairness, gap, budget);
    let mut lines = vec![explain::gap::summary(monitor, gap)];
    lines.extend(explain::gap::unused_hints(monitor, examples));
    if examples.states.is_empty()
        && matches!(gap, Gap::Lemma(..) | Gap::Enabledness(_))
        && budget.check().is_ok()
    {
        result.remarks.push("no counterexample to induction was found in small instances".to_owned());
    }
    result.details.push(Detail::new("ranking", lines.join("\n")));
    let progress = explain::gap::progress(monitor, gap, examples);
    result.details.extend((!progress.is_empty()).then(|| Detail::verbose("argument", progress.join("\n"))));

    let budget = &budget.for_evidence();
    let mut first_shown = None;
    for example in &examples.states {
        if let Some(detail) = detail(model, monitor, &result.property.name, example, budget) {
            result.details.push(Detail { is_verbose: first_shown.is_some(), ..detail });
            first_shown.get_or_insert(example);
        }
    }

    let advice = explain::gap::advice(monitor, &result.property.name, gap, first_shown);
    result.advice.extend(advice.map(|text| Advice { text, command: Vec::new() }));
    first_shown.cloned()
}

/// Describes one example. Returns `None` if the budget is exhausted.
fn detail(
    model: &RewritingModel,
    monitor: &Monitor,
    property: &str,
    example: &Example,
    budget: &Budget,
) -> Option<Detail> {
    let Example { role, tree, state, is_reachable, subjects, has_begun_earlier, step } = example;
    let protocol = &monitor.protocol;
    let net = unfold(&protocol.architecture, tree);
    let instance = Instance::new(protocol, &net, &monitor.signature(), budget).ok()?;
    let rows = rows(model, &instance, state, step.as_ref());

    let mut waiting = Vec::new();
    for (position, (subject, value)) in monitor.subjects().iter().zip(subjects).enumerate() {
        waiting.push(format!(
            "{} = {}",
            explain::subject(monitor, position),
            instance.value_name(&subject.ty, *value)
        ));
    }
    // The monitor stores each quantified number in a variable of its own.
    for (slot, value) in instance.slots.iter().zip(state.iter()) {
        let variable = &protocol.variables[slot.variable];
        if model.protocol.variables.get(slot.variable).is_none() && protocol.is_value_sort(&variable.ty) {
            waiting.push(format!("{} = {}", variable.name, instance.value_name(&variable.ty, *value)));
        }
    }
    waiting.extend(has_begun_earlier.then(|| "since an earlier state".to_owned()));
    let mut facts = vec![Fact { label: "waiting", text: waiting.join(", ") }];

    if let Some(step) = step {
        facts.push(Fact { label: "step", text: instance.step_name(state, step) });
        facts.push(Fact { label: "changes", text: rows.iter().flat_map(Row::changes).join(", ") });
    }
    let reporter = Reporter { model, interpreter: Interpreter::new(&instance, budget), state };
    if let Role::Blocks(helpful) = role {
        facts.extend(reporter.disabled(helpful).ok()?);
    }

    let reachability = if *is_reachable {
        Reachability::Reachable
    } else {
        Reachability::unknown(&reporter.interpreter, state)?
    };
    Some(shown(&instance, property, &explain::gap::role(monitor, role), &rows, facts, &reachability))
}

impl Reporter<'_> {
    /// Explains why the helpful actions are disabled.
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
            facts.extend(reasons.into_iter().map(|text| Fact { label: "disabled", text }));
        }
        Ok(facts)
    }
}
