//! Finds the part that `unfair` steps play in a result of `local_deadlock`.
//!
//! A client may wait for a reply that only an `unfair` timeout replaces. For such a counterexample, [`rescue`] finds
//! that timeout. For a proof, [`unfair_changes`] lists the steps that still count as a way out.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::limits::Stop;
use paramcheck_interface::Truth;
use paramcheck_rewriting_protocol::condition::{Rewriter, StepKind};
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::local_deadlock::{LocalDeadlock, Watched, initial_states};
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, PortTransition, Protocol, Statement};
use paramcheck_rewriting_protocol::semantics::{Interpreter, Origin};
use paramcheck_rewriting_protocol::temporal::{Continuation, Demand, Target};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_search::continuations::{Order, Successors, Traversal, Unobserved, Visit};
use paramcheck_rewriting_search::stuck::StuckTest;
use paramcheck_rewriting_unfolding::net::ComponentId;

use crate::semantics::unfair::{PortUse, unfair_ports};

/// The number of values in the states that the search for a way out generates.
const MAX_VALUES: usize = 1 << 21;

/// A wait that only `unfair` steps could end.
pub(crate) struct Rescue {
    /// The names of those steps. There is at least one.
    pub(crate) steps: Vec<String>,
    /// The type of the component that waits.
    pub(crate) ty: TypeId,
    /// The symbol of its state, if its type has states.
    pub(crate) waiting_state: Option<i64>,
}

/// Returns the part of the property that is about one continuation. It may have no types.
pub(crate) fn part(local: &LocalDeadlock, continuation: Continuation) -> LocalDeadlock {
    let types = local.types.iter().filter(|watched| watched.continuation == continuation);
    LocalDeadlock { types: types.cloned().collect() }
}

/// Returns the steps without which `component`, or else some component, is stuck in `state`. Some such component must be stuck.
pub(super) fn failing_continuation(
    interpreter: &Interpreter<'_>,
    local: &LocalDeadlock,
    state: &State,
    component: Option<ComponentId>,
) -> Result<Continuation, Stop> {
    let with_all = part(local, Continuation::Any);
    if with_all.types.len() == local.types.len() {
        return Ok(Continuation::Any);
    }
    let truth = StuckTest::new(interpreter.instance, &with_all).judge(interpreter, state, component)?;
    Ok(if truth == Truth::Violated { Continuation::Any } else { Continuation::WithoutUnfair })
}

/// Finds out why `component` is stuck in `state`, if `unfair` steps could change every stuck component.
pub(crate) fn rescue(
    interpreter: &Interpreter<'_>,
    local: &LocalDeadlock,
    state: &State,
    component: ComponentId,
) -> Option<Rescue> {
    let instance = interpreter.instance;
    if failing_continuation(interpreter, local, state, None).ok()? == Continuation::Any {
        return None;
    }

    let obligations = instance.local_obligations(&part(local, Continuation::Any));
    let own = obligations.into_iter().find(|obligation| obligation.component == Some(component))?;
    let Demand::Possible(target) = own.demand else { unreachable!("each component has a target") };
    let path = shortest_way(interpreter, state, &target).ok()??;

    let unfair = path.into_iter().filter(|origin| !Continuation::WithoutUnfair.allows(instance, *origin));
    let steps = unfair.flat_map(|origin| declared_names(instance, origin)).unique().collect_vec();
    if steps.is_empty() {
        return None;
    }

    let ty = instance.type_of(component);
    let has_states = local.watched(ty)?.has_states(instance.protocol);
    let waiting_state =
        if has_states { instance.state_slot(component).map(|slot| state[slot]) } else { None };
    Some(Rescue { steps, ty, waiting_state })
}

/// Returns the names by which the model declares a step `unfair`.
fn declared_names(instance: &Instance<'_>, origin: Origin) -> Vec<String> {
    let protocol = instance.protocol;
    match origin {
        Origin::Action(id) => vec![protocol.actions[id].name.clone()],
        Origin::Interaction(id) => {
            let participants = instance.interactions[id].participants.iter();
            let ports = participants.map(|it| (instance.type_of(it.component), it.port)).collect_vec();
            unfair_ports(protocol, &ports)
        }
    }
}

/// Returns the steps of a shortest path from `start` that reaches `target`, including the change, if a brief search finds one.
fn shortest_way(
    interpreter: &Interpreter<'_>,
    start: &State,
    target: &Target,
) -> Result<Option<Vec<Origin>>, Stop> {
    let unobserved = Unobserved::Updated(interpreter.instance.protocol.statistics());
    let mut traversal =
        Traversal::new(interpreter, start, Continuation::Any, unobserved, Order::BreadthFirst);

    // The path to each state, by its position.
    let mut paths = vec![Vec::new()];
    let mut generated = 0;
    while generated < MAX_VALUES
        && let Some(Visit { position, state }) = traversal.next_state()
    {
        let path = std::mem::take(&mut paths[position]);
        if interpreter.holds(&target.condition, &state)? == Ok(true) {
            return Ok(Some(path));
        }

        let Successors { source, steps } = traversal.successors(&state)?;
        for step in steps {
            generated += source.len();
            let path = [&path[..], &[step.origin]].concat();
            if target.is_changed(&source, std::slice::from_ref(&step)) {
                return Ok(Some(path));
            }
            if let Ok(next) = step.target
                && traversal.reach(next, &source).is_new
            {
                paths.push(path);
            }
        }
    }
    Ok(None)
}

/// Returns the names of the `unfair` steps that may change a component that has no states, or is in an initial state that is
/// not final. For the first, it does not matter which values they need.
pub(crate) fn unfair_changes(protocol: &Protocol, watched: &Watched) -> Vec<String> {
    let declared = &protocol.architecture.types[watched.ty].states;
    let mut starts = vec![None];
    if let Some(states) = &protocol.states[watched.ty] {
        let initial = initial_states(protocol, watched.ty);
        let waiting =
            states.values.enumerate().filter(|(id, it)| initial.contains(it) && !declared[*id].is_final);
        starts = waiting.map(Some).collect();
    }

    let mut names = Vec::new();
    for (id, action) in protocol.actions.enumerate() {
        if Continuation::WithoutUnfair.allows_action(protocol, id) {
            continue;
        }
        let Ok(step) = StepKind::of_action(protocol, id) else { continue };
        let rewriter = &mut Rewriter::avoiding(protocol, std::slice::from_ref(&watched.component));
        let changes = step.can_change(rewriter, watched, &watched.component);
        if starts
            .iter()
            .any(|start| may_be(true, &changes, protocol, watched, start.map(|(_, value)| *value)))
        {
            names.push(action.name.clone());
        }
    }

    let mut ports = BTreeSet::new();
    for transition in protocol.port_transitions.iter().filter(|it| it.arrow.owner == watched.ty) {
        let is_ready =
            starts.iter().any(|start| start.is_none_or(|(id, _)| transition.arrow.from.contains(&id)));
        if is_ready && may_change(protocol, watched, transition) {
            ports.extend(PortUse::new(protocol, watched.ty, transition.port).unfair);
        }
    }
    names.into_iter().chain(ports).unique().collect()
}

/// Whether a transition on a port may change its component.
fn may_change(protocol: &Protocol, watched: &Watched, transition: &PortTransition) -> bool {
    let arrow = &transition.arrow;
    let mut is_changed = arrow.to.is_some_and(|to| arrow.from != [to]);
    Statement::visit(&transition.body.block, &mut |statement| {
        if let Statement::Assign { place, .. } = statement {
            is_changed |= watched.variables.contains(&place.variable) && !protocol.is_state(place.variable);
        }
    });
    is_changed
}

/// Whether `condition` may have the `wanted` value if the component's `state` has this value, if any is given.
fn may_be(
    wanted: bool,
    condition: &Expr,
    protocol: &Protocol,
    watched: &Watched,
    state: Option<i64>,
) -> bool {
    let value = |expression: &Expr| match &expression.kind {
        ExprKind::Constant(value) => Some(*value),
        ExprKind::Read(place) if protocol.is_state(place.variable) => {
            if watched.is_own(protocol, place, watched.component.id) { state } else { None }
        }
        _ => None,
    };
    let part_may_be = |part| may_be(wanted, part, protocol, watched, state);

    match &condition.kind {
        ExprKind::Constant(value) => (*value != 0) == wanted,
        ExprKind::Not(inner) => may_be(!wanted, inner, protocol, watched, state),
        ExprKind::And(parts) | ExprKind::Or(parts) => {
            let needs_all = wanted == matches!(condition.kind, ExprKind::And(_));
            if needs_all { parts.iter().all(part_may_be) } else { parts.iter().any(part_may_be) }
        }
        ExprKind::Quantified(_, _, body) => part_may_be(body),
        ExprKind::Compare(comparison @ (Comparison::Equal | Comparison::NotEqual), sides)
            if let (Some(left), Some(right)) = (value(&sides[0]), value(&sides[1])) =>
        {
            ((left == right) == (*comparison == Comparison::Equal)) == wanted
        }
        _ => true,
    }
}
