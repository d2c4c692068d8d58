//! The searches about stuck components.
//!
//! `deadlock` may be proved only because a clock keeps ticking, while a client waits forever for a lost reply.
//! [`stuck_component`] takes a few random runs to find such a client. The other functions examine a result of
//! `local_deadlock`, to tell whether a component that cannot move may be meant to stop.

pub(crate) mod continuation;
pub(crate) mod unfair;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::Stuck;
use paramcheck_rewriting_protocol::condition::{Rewriter, StepKind};
use paramcheck_rewriting_protocol::instance::{Instance, State, component, reference};
use paramcheck_rewriting_protocol::local_deadlock::{LocalDeadlock, Watched, assigned_variables};
use paramcheck_rewriting_protocol::model::build::{any, junction, not, truth};
use paramcheck_rewriting_protocol::model::{Condition, Expr, ExprKind, Place, Protocol};
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_protocol::temporal::{Continuation, Demand, Obligation};
use paramcheck_rewriting_ranking::examples::Example;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::encoded::{Run, Violated};
use paramcheck_rewriting_search::enumeration::Enumeration;
use paramcheck_rewriting_search::random::shrink::shrunk;
use paramcheck_rewriting_search::random::swarm::Swarm;
use paramcheck_rewriting_search::sizes::searched_sizes;
use paramcheck_rewriting_translation::monitor::Monitor;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_rewriting_unfolding::unfold::unfold;

use crate::model::RewritingModel;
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
    pub(crate) name: String,
    /// The instance.
    pub(crate) tree: RewritingTree,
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
    let mut swarm = Swarm::brief(subject)?;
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
    while !swarm.has_enough_runs() && budget.check().is_ok() {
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

/// The signs that a stuck component may be meant to stop.
#[derive(Default)]
pub(crate) struct FinalHints {
    pub(crate) termination: Option<Termination>,
    /// A resource that is stuck with its initial values.
    pub(crate) unused_resource: Option<ComponentId>,
}

/// A declaration that would let stuck components stop.
pub(crate) enum Termination {
    /// The components are at their ends. This is the [suggestion](termination::suggestion) that `deadlock` gets too.
    AtEnd(String),
    /// The component has its initial values, and waits for nothing. The `declaration` is a `final when`.
    NeverStarted { component: ComponentId, declaration: String },
}

/// Examines whether a `stuck` component may be meant to stop. `ends` are the first and the last state of the trace.
pub(super) fn final_hints(
    interpreter: &Interpreter<'_>,
    local: &LocalDeadlock,
    ends: [&State; 2],
    stuck: &Stuck,
) -> FinalHints {
    let instance = interpreter.instance;
    let components = instance.net.components();
    let ids = components.indices().filter(|id| stuck.agents.contains(&components[*id].name)).collect_vec();
    let at_end = termination::suggestion(interpreter, ends[1], &ids).map(Termination::AtEnd);

    let mut hints = FinalHints { termination: at_end, unused_resource: None };
    for obligation in instance.local_obligations(local) {
        let Obligation { component: Some(id), demand: Demand::Possible(goal), .. } = obligation else {
            unreachable!("each component has a target")
        };
        if !ids.contains(&id) || goal.slots().iter().any(|slot| ends[0][*slot] != ends[1][*slot]) {
            continue;
        }

        let watched = local.watched(instance.type_of(id)).expect("a stuck component can change");
        if watched.is_resource {
            hints.unused_resource.get_or_insert(id);
        } else if hints.termination.is_none() && waits_for_nothing(interpreter, watched, id, ends[1]) {
            // A final state would also exempt a component whose work is in the states of others.
            let declaration = termination::final_when(interpreter, ends[1]);
            hints.termination =
                declaration.map(|declaration| Termination::NeverStarted { component: id, declaration });
        }
    }
    hints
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

/// Returns the type of the component that waits in `example`, if it is in its initial state, and can move only when
/// work reaches it. No prover can steer work to a given component.
pub(super) fn idle_type(
    model: &RewritingModel,
    local: &LocalDeadlock,
    monitor: &Monitor,
    example: &Example,
    budget: &Budget,
) -> Option<TypeId> {
    let budget = &budget.with_work(IDLE_WORK);
    let protocol = &model.protocol;
    let watched = local.watched(monitor.subjects()[0].ty.component()?)?;
    let variable = protocol.states[watched.ty].as_ref()?.variable;
    let idle = protocol.variables[variable].initial.constant()?;
    let is_idle = watched.has_value(protocol, variable, idle);

    let net = unfold(&monitor.protocol.architecture, &example.tree);
    let instance = Instance::new(&monitor.protocol, &net, &monitor.signature(), budget).ok()?;
    let waiter = component(*example.subjects.first()?)?;
    let is_waiting = example.state[instance.state_slot(waiter)?] == idle
        && starts_waiting(model, watched, &is_idle, budget);
    is_waiting.then_some(watched.ty)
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
