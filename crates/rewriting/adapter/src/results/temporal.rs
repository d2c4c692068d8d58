//! The counterexamples to liveness and LTL properties, and the remarks on them.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Bug, CheckResult, End, Property, Trace};
use paramcheck_rewriting_protocol::clocks::is_present;
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::model::VariableId;
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::live;
use paramcheck_rewriting_rules::live::{Liveness, Places, Strength};
use paramcheck_rewriting_search::cycle::Cycle;
use paramcheck_rewriting_search::fairness::granted;
use paramcheck_rewriting_search::stuck::leads_to_fault;
use paramcheck_rewriting_search::temporal::{Lasso, Refutation};
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_text::counts::plural;

use super::local_deadlock::continuation::continue_run;
use super::local_deadlock::final_suggestions;
use super::local_deadlock::unfair::rescue;
use crate::model::{RewritingModel, words};
use crate::semantics::Reference;
use crate::semantics::witnesses::{violated_bindings, with_bindings};

/// Converts a counterexample to the result for `property`. If the budget is exhausted, only remarks are lost.
pub(crate) fn refuted(
    model: &RewritingModel,
    property: &Property,
    temporal: &Temporal,
    instance: &Instance<'_>,
    mut refutation: Refutation,
    budget: &Budget,
) -> Result<Refuted, Bug> {
    let interpreter = Interpreter::new(instance, &budget.for_evidence());
    let mut bindings = None;
    if let Some(response) = with_bindings(instance, temporal) {
        let assumption = model.subject().assumption();
        let own = Interpreter::new(instance, &budget.for_evidence());
        bindings = violated_bindings(&own, response, &assumption, &refutation);

        // The first of several names need not be the component that waits.
        refutation.component = None;
    }

    let mut remarks = Vec::from_iter(starvation(instance, temporal, &refutation));
    if let Temporal::LocalDeadlock(local) = temporal {
        remarks.extend(continue_run(&interpreter, local, &mut refutation));
    }

    let Refutation { lasso, component, stops } = refutation;
    let mut blames_declaration = false;
    if !temporal.is_possibility() {
        let fairness = model.subject().assumption();
        let last = lasso.run.last();
        if let Some(cycle) = Cycle::new(&interpreter, &lasso) {
            if let Some(step) = without_unfair(model).and_then(|fairness| cycle.neglected_step(fairness)) {
                remarks.push(format!(
                    "the cycle can ignore the enabled step `{step}` only because it is declared `unfair`"
                ));
                blames_declaration = true;
            }
            let explained = cycle.explain(component, &fairness);
            remarks.extend(explained.remarks);
            blames_declaration |= explained.suggests_each;
        } else if stops && let Ok([step, ..]) = interpreter.steps(last, &interpreter.known(last)).as_deref() {
            let step = instance.step_name(last, step);
            remarks.push(format!(
                "the run can end here only because the enabled step `{step}` is declared `unfair`"
            ));
            blames_declaration = true;
        }
    }
    remarks.extend(fault_remark(&interpreter, temporal, &lasso));
    remarks.extend(clock_remarks(instance, temporal, &lasso));
    remarks.extend(unobserved_remark(instance, temporal, &lasso));

    let mut reference = Reference::new(model, interpreter);
    let end = lasso.loop_from.map_or_else(|| reference.end(lasso.run.last()), |from| End::Loop { from });
    // The trace of a local deadlock lists all stuck components instead.
    let witness = if matches!(temporal, Temporal::LocalDeadlock(_)) { None } else { component };
    let witnesses =
        bindings.unwrap_or_else(|| Vec::from_iter(witness.map(|component| reference.name(component))));
    let mut scope = reference.scope(property, &lasso.run.initial);
    let details = reference.confirm(property, &lasso.run)?;
    let first = lasso.run.initial.clone();
    let last = lasso.run.last().clone();
    let trace = Trace { witnesses, ..reference.record(property, lasso.run, end)? };
    let mut advice = Vec::new();
    if let (Temporal::LocalDeadlock(local), Some(stuck)) = (temporal, &trace.stuck) {
        let interpreter = Interpreter::new(instance, &budget.for_evidence());
        if let Some(rescue) = component.and_then(|component| rescue(&interpreter, local, &last, component)) {
            remarks.push(rescue.remark);
            advice.push(rescue.advice);
        }
        remarks.extend(final_suggestions(&interpreter, local, [&first, &last], stuck));
    }

    let interpreter = &Interpreter::new(instance, &budget.for_evidence());
    if temporal.is_possibility() && leads_to_fault(interpreter, &last) == Ok(true) {
        remarks
            .push("the run can go on to a runtime error, which may be the cause; check `fault`".to_owned());
    }

    model.state_fairness(temporal, &mut scope);
    let result =
        CheckResult { remarks, advice, details, ..CheckResult::new(property.clone(), scope, trace.into()) };
    Ok(Refuted { result, blames_declaration })
}

/// The fairness that would apply without the model's `unfair` declarations, if it has any.
fn without_unfair(model: &RewritingModel) -> Option<live::Fairness> {
    let mut declared = model.protocol.fairness.clone();
    declared.named.retain(|_, item| item.strength != Strength::Unfair);
    declared.otherwise.strength = declared.otherwise.strength.max(Strength::Progress);
    (declared != model.protocol.fairness).then(|| granted(model.core.settings.fairness, &declared))
}

/// The result for a violated temporal property.
pub(crate) struct Refuted {
    pub(crate) result: CheckResult,
    /// Whether a remark traces the counterexample to `unfair`, or to a missing `each`.
    pub(crate) blames_declaration: bool,
}

/// Names the clocks that a cycle advances, and the instants that it leaves behind.
fn clock_remarks(instance: &Instance<'_>, temporal: &Temporal, lasso: &Lasso) -> Vec<String> {
    let protocol = instance.protocol;
    let Some(first) = lasso.loop_from.and_then(|from| lasso.run.states().nth(from)) else {
        return Vec::new();
    };
    let goal = Goal::Temporal(temporal.clone());
    let unobserved = protocol.unobserved(goal.conditions());
    let name = |variable: VariableId| format!("`{}`", protocol.variables[variable].name);
    let advance = |slot| lasso.run.last()[slot] - first[slot];

    let mut remarks = Vec::new();
    for clock in protocol.clocks(goal.ideal_conditions()) {
        let period = advance(instance.slot(clock.now, None, &[]).expect("a clock is shared"));
        if period == 0 || unobserved.contains(&clock.now) {
            continue;
        }

        let mut behind = Vec::new();
        for (id, slot) in instance.slots.enumerate() {
            if clock.times.contains(&slot.variable)
                && !unobserved.contains(&slot.variable)
                && advance(id) != period
                && is_present(instance, id, first)
            {
                behind.push(name(slot.variable));
            }
        }
        let now = name(clock.now);
        let mut remark = format!("the cycle repeats at later times: each round advances {now} by {period}");
        if !behind.is_empty() {
            let behind = words::listed(&behind.into_iter().unique().collect_vec());
            remark += &format!("; the time in {behind} is so long ago that its age no longer matters");
        }
        remarks.push(remark);
    }
    remarks
}

/// Names the variables that a cycle need not restore, and does not.
fn unobserved_remark(instance: &Instance<'_>, temporal: &Temporal, lasso: &Lasso) -> Option<String> {
    let protocol = instance.protocol;
    let first = lasso.run.states().nth(lasso.loop_from?)?;
    let unobserved = protocol.unobserved(Goal::Temporal(temporal.clone()).conditions());

    let mut names = Vec::new();
    for (id, slot) in instance.slots.enumerate() {
        if unobserved.contains(&slot.variable) && first[id] != lasso.run.last()[id] {
            let variable = protocol.length_of(slot.variable).unwrap_or(slot.variable);
            names.push(format!("`{}`", protocol.variables[variable].name));
        }
    }
    let names = names.into_iter().unique().collect_vec();
    let names = (!names.is_empty()).then(|| words::listed(&names))?;
    Some(format!("the cycle changes {names}, on which neither a guard nor the property depends"))
}

/// Points out the first state of a counterexample in which an atom of an LTL property has a runtime error.
fn fault_remark(interpreter: &Interpreter<'_>, temporal: &Temporal, lasso: &Lasso) -> Option<String> {
    let Temporal::Ltl(ltl) = temporal else { return None };
    let conditions = ltl.conditions();
    lasso.run.states().enumerate().find_map(|(steps, state)| {
        let fault =
            conditions.iter().find_map(|condition| interpreter.holds(condition, state).ok()?.err())?;
        Some(format!(
            "after {}, an atom of the property causes a runtime error: {}",
            plural(steps, "step"),
            fault.problem
        ))
    })
}

/// A sentence that explains how a run violates a liveness property.
fn starvation(instance: &Instance<'_>, temporal: &Temporal, refutation: &Refutation) -> Option<String> {
    let name = refutation.component.map(|id| &instance.net.components()[id].name);
    let live = match (temporal, name) {
        (Temporal::Liveness(live), _) => live,
        // The trace lists the stuck components.
        (Temporal::LocalDeadlock(_), _) => return None,
        (_, Some(name)) if temporal.is_possibility() => {
            return Some(format!("{name} cannot reach the goal from the last state"));
        }
        _ if temporal.is_possibility() => {
            return Some("no run reaches the goal from the last state".to_owned());
        }
        _ if with_bindings(instance, temporal).is_some() => {
            return Some("for these values, the wait never ends".to_owned());
        }
        _ => return Some(format!("{} starves", name?)),
    };
    let begin = waits_from(instance, &live.form, refutation)?;
    let since = if begin == 0 { "from the start".to_owned() } else { format!("after step {begin}") };
    let end = if refutation.stops { ", and the run can end here" } else { "" };
    Some(match (&live.form, name) {
        (Liveness::Terminates, _) => "the run never ends".to_owned(),
        (form, Some(name)) if form.is_possibility() => format!("{name} cannot reach the goal {since}"),
        (form, None) if form.is_possibility() => format!("no component can reach the goal {since}"),
        (_, Some(name)) => format!("{name} starves {since}{end}"),
        (_, None) if begin == 0 => format!("no component ever reaches the goal{end}"),
        (_, None) => format!("no component reaches the goal {since}{end}"),
    })
}

/// The number of steps after which the wait begins that never ends.
fn waits_from(instance: &Instance<'_>, live: &Liveness, refutation: &Refutation) -> Option<usize> {
    let states = refutation.lasso.run.states().map(|state| instance.marking(state)).collect_vec();
    let is_in = |component: Option<ComponentId>, state: &Marking, places: &Places| {
        let is_there = |id| places.contains(&(instance.type_of(id), state[id]));
        component.map_or_else(|| state.indices().any(is_there), is_there)
    };
    let after_last = |component, goal| {
        states.iter().rposition(|state| is_in(component, state, goal)).map_or(0, |last| last + 1)
    };
    let first_request = |start, from| {
        (start..states.len()).find(|at: &usize| is_in(refutation.component, &states[*at], from))
    };
    match live {
        Liveness::Terminates | Liveness::Eventually(_) => Some(0),
        Liveness::PossibleSome(_) | Liveness::PossibleEach(_) => Some(states.len() - 1),
        Liveness::Recurs(goal) => Some(after_last(None, goal)),
        Liveness::Response { from, to } => first_request(after_last(refutation.component, to), from),
        Liveness::ResponseBySome { from, to } => first_request(after_last(None, to), from),
    }
}
