//! Relates `deadlock` and `local_deadlock` for the user: the warning that a proof of the first hides a stuck component,
//! and the remarks on the results of the second. None of them changes a verdict.

pub(crate) mod continuation;
pub(crate) mod unfair;

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Advice, CheckResult, Status, Stuck};
use paramcheck_rewriting_protocol::codes::STUCK_COMPONENT;
use paramcheck_rewriting_protocol::condition::{Rewriter, StepKind};
use paramcheck_rewriting_protocol::instance::{Instance, State, component, reference};
use paramcheck_rewriting_protocol::local_deadlock::{
    LOCAL_DEADLOCK, LocalDeadlock, Watched, assigned_variables,
};
use paramcheck_rewriting_protocol::model::build::{any, junction, not, truth};
use paramcheck_rewriting_protocol::model::{Condition, Expr, ExprKind, Place, Protocol};
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_protocol::temporal::{Continuation, Demand, Obligation};
use paramcheck_rewriting_ranking::examples::Example;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::encoded::{Run, Violated};
use paramcheck_rewriting_search::enumeration::Enumeration;
use paramcheck_rewriting_search::random::shrink::shrunk;
use paramcheck_rewriting_search::random::swarm::Swarm;
use paramcheck_rewriting_search::sizes::searched_sizes;
use paramcheck_rewriting_translation::monitor::Monitor;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_text::diagnostic::Diagnostic;

use super::proofs::NO_INVARIANT;
use crate::model::words::{alternatives, listed};
use crate::model::{RewritingModel, sizes};
use crate::semantics::termination::{self, is_sink_for};
use crate::semantics::unfair::allows_port;

/// The work of the random runs that search for a stuck component, in budget checks: a fixed part, a part for each unit of the
/// model's constants, and the maximum.
const LEAST_WORK: u64 = 150;
const WORK_PER_SCALE: u64 = 8;
const MAX_WORK: u64 = 4_000;

/// The number of selected instances over which these runs are spread.
const SELECTED_INSTANCES: usize = 20;

/// The number of instances whose first state is examined for idle components, and the work for all of them.
const IDLE_INSTANCES: usize = 6;
const IDLE_WORK: u64 = 2_000;

/// A component that the brief search has found to be stuck.
pub(crate) struct StuckComponent {
    name: String,
    /// The instance.
    tree: RewritingTree,
}

/// Searches briefly for a stuck component.
pub(crate) fn stuck_component(model: &RewritingModel, budget: &Budget) -> Option<StuckComponent> {
    if model.dialect.is_imported {
        return None;
    }
    let local = LocalDeadlock::new(&model.protocol)?;
    let local = without_sinks(&model.protocol, &local);
    search(model, local.clone(), budget)?;

    // This property takes longer to build, and few models get here.
    let local = without_ends(&model.protocol, local);
    let mut violated = search(model, local.clone(), budget)?;
    if model.selected.is_none() {
        violated = shrunk(model.subject(), &Goal::Temporal(Temporal::LocalDeadlock(local)), violated, budget);
    }
    let Run::Lasso(refutation) = &violated.run else { unreachable!("the property is temporal") };
    let name = violated.net.components()[refutation.component?].name.clone();
    Some(StuckComponent { name, tree: violated.net.tree().clone() })
}

/// Takes a few random runs, until one violates a variant of `local_deadlock`.
fn search(model: &RewritingModel, local: LocalDeadlock, budget: &Budget) -> Option<Violated> {
    let goal = &Goal::Temporal(Temporal::LocalDeadlock(local));
    let subject = model.subject();
    let mut swarm = Swarm::new(subject, 0)?;
    let work = (LEAST_WORK + WORK_PER_SCALE * swarm.total_scale() as u64).min(MAX_WORK);

    let mut selected = Vec::new();
    if let Some(selection) = &model.selected {
        let mut instances = selection.all(&model.core.system, subject.signature([goal]));
        while selected.len() < SELECTED_INSTANCES
            && let Some(net) = instances.next(budget).ok()?
        {
            selected.push(net);
        }
    }

    let budget = &budget.with_work(work);
    let mut nets = selected.iter().map(AsRef::as_ref).cycle();
    while budget.check().is_ok() {
        let trial = budget.bounded(work / 2, |budget| swarm.run(&[goal], nets.next(), budget));
        if let Some(violated) = trial.and_then(|mut trial| trial.violated.remove(0)) {
            return Some(violated);
        }
    }
    None
}

/// Returns the property in which a component may also stop in a state that only `unfair` steps leave, if any. That is
/// probably intended.
fn without_sinks(protocol: &Protocol, local: &LocalDeadlock) -> LocalDeadlock {
    let mut local = local.clone();
    for watched in &mut local.types {
        let Some(states) = &protocol.states[watched.ty] else { continue };
        let mut reasons = vec![watched.may_stop.clone()];
        for (state, value) in states.values.enumerate() {
            // A component whose state never changes can still be stuck in its variables.
            if watched.variables.contains(&states.variable)
                && is_sink_for(Continuation::WithoutUnfair, protocol, watched.ty, state)
            {
                reasons.push(watched.has_value(protocol, states.variable, *value));
            }
        }
        watched.may_stop = any(reasons);
    }
    local
}

/// Extends [`without_sinks`] to variables: a component may also stop if its own values exclude every step that would change
/// it and is not `unfair`, as after a crash. It then waits for nothing.
fn without_ends(protocol: &Protocol, mut local: LocalDeadlock) -> LocalDeadlock {
    for watched in &mut local.types {
        if let Some(may_change) = may_change(protocol, watched, Continuation::WithoutUnfair) {
            watched.may_stop = any([watched.may_stop.clone(), not(may_change)]);
        }
    }
    local
}

/// Returns the condition that a step of the `continuation` may change the component if the rest of the state allows it,
/// unless that is too large.
fn may_change(protocol: &Protocol, watched: &Watched, continuation: Continuation) -> Option<Expr> {
    let component = std::slice::from_ref(&watched.component);
    let mut steps = Vec::new();
    for transition in protocol.port_transitions.iter().filter(|it| it.arrow.owner == watched.ty) {
        if allows_port(continuation, protocol, watched.ty, transition.port) {
            steps.push(Condition::new(protocol, component, &transition.body.guard).ok()?.body);
        }
    }
    for id in protocol.actions.indices().filter(|id| continuation.allows_action(protocol, *id)) {
        let step = StepKind::of_action(protocol, id).ok()?;
        steps.push(step.can_change(
            &mut Rewriter::avoiding(protocol, component),
            watched,
            &watched.component,
        ));
    }

    let assigned = assigned_variables(protocol);
    let is_foreign = |place: &Place| {
        assigned.contains(&place.variable) && !watched.is_own(protocol, place, watched.component.id)
    };
    Some(assuming(true, &any(steps), &is_foreign))
}

/// Returns `condition`, in which each test of a foreign place has the outcome that helps it to have the `wanted` value.
fn assuming(wanted: bool, condition: &Expr, is_foreign: &dyn Fn(&Place) -> bool) -> Expr {
    let reads_foreign = |part: &Expr| matches!(&part.kind, ExprKind::Read(place) if is_foreign(place));
    match &condition.kind {
        _ if !condition.contains(&reads_foreign) => condition.clone(),
        ExprKind::Not(inner) => not(assuming(!wanted, inner, is_foreign)),
        ExprKind::And(parts) | ExprKind::Or(parts) => {
            let is_all = matches!(condition.kind, ExprKind::And(_));
            junction(is_all, parts.iter().map(|part| assuming(wanted, part, is_foreign)))
        }
        ExprKind::Quantified(quantifier, name, body) => {
            Expr::quantified(*quantifier, name.clone(), assuming(wanted, body, is_foreign), condition.span)
        }
        _ => truth(wanted),
    }
}

/// Returns the remarks on what a proof leaves out, if `goal` is `local_deadlock`.
pub(crate) fn limits(protocol: &Protocol, goal: &Goal) -> Vec<String> {
    let Goal::Temporal(Temporal::LocalDeadlock(local)) = goal else { return Vec::new() };
    let mut remarks = Vec::from_iter(exemptions(protocol, local));
    remarks.extend(counted_numbers(protocol, local));
    remarks.extend(unfair::limits(protocol, local));
    remarks
}

/// Returns the remark on the numbers that look like statistics, but whose changes count. They may hide a component that only spins.
fn counted_numbers(protocol: &Protocol, local: &LocalDeadlock) -> Option<String> {
    let mut tested = BTreeSet::new();
    for body in protocol.written_bodies() {
        body.guard.visit(&mut |part| tested.extend(part.kind.variable()));
    }

    let mut names = Vec::new();
    for &id in local.types.iter().flat_map(|watched| &watched.variables).unique() {
        let variable = &protocol.variables[id];
        let is_in_sequence = protocol.cells(id).is_some() || protocol.length_of(id).is_some();
        if protocol.is_unbounded_number(&variable.ty) && !is_in_sequence && !tested.contains(&id) {
            names.push(format!("`{}`", variable.name));
        }
    }
    (!names.is_empty())
        .then(|| format!("a change of {} counts as moving, although no guard reads it", alternatives(&names)))
}

/// Returns the remark on the components that a proof exempts without a `final`.
fn exemptions(protocol: &Protocol, local: &LocalDeadlock) -> Option<String> {
    let mut ignored = Vec::new();
    let mut resources = Vec::new();
    for (id, ty) in protocol.architecture.types.enumerate() {
        match local.watched(id) {
            Some(watched) if watched.is_resource => resources.push(&ty.name),
            None if protocol.is_created(id) && protocol.value_sort(id).is_none() => ignored.push(&ty.name),
            Some(_) | None => {}
        }
    }

    let mut parts = Vec::new();
    if !ignored.is_empty() {
        let exception = if protocol.statistics().is_empty() { "" } else { ", apart from statistics" };
        parts.push(format!("each {}, since no step changes it{exception}", listed(&ignored)));
    }
    if !resources.is_empty() {
        parts.push(format!("each {} with its initial values, since it takes no steps", listed(&resources)));
    }
    (!parts.is_empty()).then(|| format!("the property exempts {}", parts.join(", and ")))
}

/// Suggests `final` if a `stuck` component may be meant to stop. `ends` are the first and the last state of the trace.
pub(crate) fn final_suggestions(
    interpreter: &Interpreter<'_>,
    local: &LocalDeadlock,
    ends: [&State; 2],
    stuck: &Stuck,
) -> Vec<String> {
    let instance = interpreter.instance;
    let components = instance.net.components();
    let ids = components.indices().filter(|id| stuck.agents.contains(&components[*id].name)).collect_vec();
    let mut terminated = termination::suggestion(interpreter, ends[1], &ids);

    let mut resource = None;
    for obligation in instance.local_obligations(local) {
        let Obligation { component: Some(id), demand: Demand::Possible(goal), .. } = obligation else {
            unreachable!("each component has a target")
        };
        if !ids.contains(&id) || goal.slots().iter().any(|slot| ends[0][*slot] != ends[1][*slot]) {
            continue;
        }

        let watched = local.watched(instance.type_of(id)).expect("a stuck component can change");
        if watched.is_resource {
            resource.get_or_insert_with(|| unused_resource(&components[id].name));
        } else if terminated.is_none() && waits_for_nothing(interpreter, watched, id, ends[1]) {
            terminated = never_started(interpreter, id, ends[1]);
        }
    }
    terminated.into_iter().chain(resource).collect()
}

/// Words the suggestion for a resource that is stuck with its initial values.
fn unused_resource(name: &str) -> String {
    format!(
        "{name} has its initial values, but is not exempt, since they depend on its brackets or on other values; \
         if it may stay so, declare that with `final` or `final when`"
    )
}

/// Whether no step could change a component, whatever the variables of the others and the shared ones were.
fn waits_for_nothing(
    interpreter: &Interpreter<'_>,
    watched: &Watched,
    id: ComponentId,
    state: &State,
) -> bool {
    let Some(may_change) = may_change(interpreter.instance.protocol, watched, Continuation::Any) else {
        return false;
    };
    interpreter.holds_for(&may_change, &[reference(id)], state) == Ok(Ok(false))
}

/// Words the suggestion for a component that has its initial values in `state`, and waits for nothing.
fn never_started(interpreter: &Interpreter<'_>, id: ComponentId, state: &State) -> Option<String> {
    let instance = interpreter.instance;
    let name = &instance.net.components()[id].name;
    let type_name = &instance.protocol.architecture.types[instance.type_of(id)].name;

    // A final state would also exempt a component whose work is in the states of others.
    let line = termination::final_when(interpreter, state)?;
    Some(format!(
        "{name} still has its initial values; if it may keep them forever, add {line}. That weakens both \
         `local_deadlock` and `deadlock`: they then let every {type_name} wait forever where it holds"
    ))
}

/// Points from a proof of `deadlock` to `local_deadlock`: with a warning if a component is `stuck`, and otherwise with a
/// note if the proof is trivial and `is_named`.
pub(crate) fn refer_to_local_deadlock(
    model: &RewritingModel,
    proved: &mut CheckResult,
    stuck: Option<&StuckComponent>,
    is_named: bool,
) {
    let system = &model.core.system;
    let is_trivial = matches!(&proved.status, Status::Proved { proof } if proof.method == NO_INVARIANT);
    let mut command = vec!["check".to_owned(), "--error".to_owned(), LOCAL_DEADLOCK.to_owned()];

    let text = if let Some(StuckComponent { name, tree }) = stuck {
        let size = sizes::of_tree(system, tree);
        let message = format!("there is no deadlock, but with {size}, {name} can be stuck forever");
        let help = "`deadlock` means that no step at all is enabled";
        let mut warning = Diagnostic::new(&STUCK_COMPONENT, message, Default::default(), "").help(help);
        warning.labels.clear();
        proved.warnings.push(warning);

        // A smaller instance may have a harmless violation, which the brief search has ignored.
        command.extend(sizes::options(system, tree));
        "to see how a component gets stuck, run:"
    } else if is_trivial && is_named && model.find(LOCAL_DEADLOCK).is_some() {
        let exception = if termination::is_declared(&model.protocol) { " that is not final" } else { "" };
        proved.remarks.push(format!(
            "some step is enabled in every state{exception}, even in unreachable ones; that says nothing about \
             single components"
        ));

        command.extend(model.selected.iter().flat_map(|selected| selected.options(system)));
        "to check that none can be stuck, run:"
    } else {
        return;
    };
    proved.advice.push(Advice { text: text.to_owned(), command });
}

/// Suggests letting a type stop in its initial state, if the component that waits in `example` is in it, and can move
/// only when work reaches it. No prover can steer work to a given component.
pub(crate) fn idle_advice(
    model: &RewritingModel,
    local: &LocalDeadlock,
    monitor: &Monitor,
    example: &Example,
    budget: &Budget,
) -> Option<Advice> {
    let budget = &budget.with_work(IDLE_WORK);
    let protocol = &model.protocol;
    let watched = local.watched(monitor.subjects()[0].ty.component()?)?;
    let variable = protocol.states[watched.ty].as_ref()?.variable;
    let idle = protocol.variables[variable].initial.constant()?;
    let is_idle = watched.has_value(protocol, variable, idle);

    let net = unfold(&monitor.protocol.architecture, &example.tree);
    let instance = Instance::new(&monitor.protocol, &net, &monitor.signature(), budget).ok()?;
    let waiter = component(*example.subjects.first()?)?;
    if example.state[instance.state_slot(waiter)?] != idle
        || !starts_waiting(model, watched, &is_idle, budget)
    {
        return None;
    }

    let type_name = &protocol.architecture.types[watched.ty].name;
    let text = format!(
        "an idle {type_name} moves only when work reaches it; if it may stay idle forever, declare the values with which \
         each {type_name} may end (docs/guides/deadlocks.md). That weakens both `local_deadlock` and `deadlock`: they \
         may no longer report that work is lost"
    );
    Some(Advice { text, command: Vec::new() })
}

/// Whether the first state of a small instance has an idle component that may not stop, and that no enabled step changes.
fn starts_waiting(model: &RewritingModel, watched: &Watched, is_idle: &Expr, budget: &Budget) -> bool {
    let subject = model.subject();
    let local = LocalDeadlock { types: vec![watched.clone()] };
    let signature = subject.signature([]);
    let mut instances = Enumeration::new(subject.architecture(), searched_sizes(subject.protocol), signature);

    for _ in 0..IDLE_INSTANCES {
        let Ok(Some(net)) = instances.next(budget) else { break };
        let Ok(instance) = subject.instance(&net, budget) else { break };
        let interpreter = Interpreter::new(&instance, budget);
        let Ok(Some(state)) = interpreter.first_initial_state() else { continue };
        let Ok(steps) = interpreter.steps(&state, &interpreter.known(&state)) else { continue };

        for obligation in instance.local_obligations(&local) {
            let Obligation { component: Some(id), demand: Demand::Possible(goal), .. } = obligation else {
                unreachable!("each component has a target")
            };
            let holds =
                |condition| interpreter.holds_for(condition, &[reference(id)], &state) == Ok(Ok(true));
            if holds(is_idle) && !holds(&watched.may_stop) && !goal.is_changed(&state, &steps) {
                return true;
            }
        }
    }
    false
}
