//! The remarks on a counterexample.
//!
//! For a lasso, they say how it violates the property, as in "Client#1 starves after step 2", and why it counts, as in
//! "the cycle can ignore the enabled step `enter` only because it is declared `unfair`".

use itertools::Itertools;
use paramcheck_interface::CheckResult;
use paramcheck_rewriting_protocol::clocks::is_present;
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::model::VariableId;
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_rules::live::{Liveness, Places};
use paramcheck_rewriting_search::encoded::Finder;
use paramcheck_rewriting_search::temporal::{Lasso, Refutation};
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_text::counts::plural;

use super::local_deadlock::final_suggestions;
use super::local_deadlock::unfair::add_rescue;
use crate::analysis::lasso::{AtomFault, IgnoredStep, LassoFacts, Outlook};
use crate::analysis::local_deadlock::continuation::FirstStuck;
use crate::model::words;
use crate::semantics::witnesses::with_bindings;

/// Returns the remark that there may be a smaller counterexample than the one of this `finder`.
pub(crate) fn minimality(goal: &Goal, finder: Finder) -> Option<String> {
    let remark = match finder {
        Finder::RandomWalk => "a random walk found this counterexample, so there may be a smaller one",
        // No search claims that a lasso is a shortest one.
        _ if matches!(goal, Goal::Temporal(_)) => return None,
        Finder::BreadthFirst => return None,
        Finder::SingleInstance => "a smaller instance may violate the property too",
        Finder::Heuristic => "a shorter counterexample may exist",
    };
    Some(remark.to_owned())
}

/// Returns the remarks on the run of a counterexample to a temporal property.
pub(crate) fn on_lasso(
    instance: &Instance<'_>,
    temporal: &Temporal,
    refutation: &Refutation,
    facts: &LassoFacts,
) -> Vec<String> {
    let mut remarks = Vec::from_iter(starvation(instance, temporal, refutation));
    if let Some(FirstStuck { component, steps }) = facts.first_stuck {
        let name = &instance.net.components()[component].name;
        let since =
            if steps == 0 { "from the start".to_owned() } else { format!("after {}", plural(steps, "step")) };
        remarks.push(format!("{name} is stuck {since}; the trace continues until others are stuck too"));
    }

    remarks.extend(facts.ignored.as_ref().map(|ignored| match ignored {
        IgnoredStep::InCycle(step) => {
            format!("the cycle can ignore the enabled step `{step}` only because it is declared `unfair`")
        }
        IgnoredStep::AtEnd(step) => {
            format!("the run can end here only because the enabled step `{step}` is declared `unfair`")
        }
    }));
    remarks.extend_from_slice(&facts.cycle.remarks);

    if let Some(AtomFault { steps, fault }) = &facts.atom_fault {
        let steps = plural(*steps, "step");
        remarks.push(format!(
            "after {steps}, an atom of the property causes a runtime error: {}",
            fault.problem
        ));
    }
    remarks.extend(clock_remarks(instance, temporal, &refutation.lasso));
    remarks.extend(unobserved_remark(instance, temporal, &refutation.lasso));
    remarks
}

/// Adds to `result` what can follow its counterexample.
pub(crate) fn add_outlook(instance: &Instance<'_>, outlook: &Outlook, result: &mut CheckResult) {
    if let Some(rescue) = &outlook.rescue {
        add_rescue(instance.protocol, rescue, result);
    }
    result.remarks.extend(final_suggestions(instance, &outlook.final_hints));
    if outlook.leads_to_fault {
        let remark = "the run can go on to a runtime error, which may be the cause; check `fault`";
        result.remarks.push(remark.to_owned());
    }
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
