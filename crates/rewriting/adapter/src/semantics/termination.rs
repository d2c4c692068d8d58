//! Relates the components of a state to the declarations with `final`, and suggests those that seem to be missing.
//!
//! A suggested line must not also exempt a state in which work is pending. So it restricts every variable that could record
//! such work: either [the control state is the only one](state_suffices), or the line [requires their initial values](final_when).

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::instance::reference;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::local_deadlock::{
    LocalDeadlock, Watched, assigned_except, assigned_variables,
};
use paramcheck_rewriting_protocol::model::build::{all, any, constant, equal, forall, read, value};
use paramcheck_rewriting_protocol::model::{Arrow, Expr, Initial, Protocol, VariableId};
use paramcheck_rewriting_protocol::print::expression::{Precedence, Printer};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_protocol::temporal::Continuation;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_unfolding::net::ComponentId;

use super::unfair::allows_port;
use crate::model::words::listed;
use crate::pictures::state_changes;

/// Returns the components that are not in a final state. In a deadlock, these are stuck.
pub(crate) fn not_final(instance: &Instance<'_>, state: &State) -> Vec<ComponentId> {
    let marking = instance.marking(state);
    let interpreter = Interpreter::new(instance, &Budget::unlimited());
    let has_finished = |id: ComponentId| {
        let mut conditions = instance.protocol.finished_of(instance.type_of(id));
        conditions.any(|condition| interpreter.holds_for(condition, &[reference(id)], state) == Ok(Ok(true)))
    };
    marking
        .indices()
        .filter(|&id| {
            !instance.is_value_sort(id) && !is_final(instance, id, marking[id]) && !has_finished(id)
        })
        .collect()
}

fn is_final(instance: &Instance<'_>, component: ComponentId, state: StateId) -> bool {
    instance.protocol.architecture.types[instance.type_of(component)].states[state].is_final
}

/// Whether a type has states, and no transition or action leaves this one.
pub(crate) fn is_sink(protocol: &Protocol, ty: TypeId, state: StateId) -> bool {
    is_sink_for(Continuation::Any, protocol, ty, state)
}

/// Like [`is_sink`], for the steps of a `continuation`.
pub(crate) fn is_sink_for(
    continuation: Continuation,
    protocol: &Protocol,
    ty: TypeId,
    state: StateId,
) -> bool {
    let Some(states) = &protocol.states[ty] else { return false };
    let starts_there = |arrow: &Arrow| arrow.owner == ty && arrow.from.contains(&state);

    for (id, action) in protocol.actions.enumerate() {
        let leaves = action.arrow.as_ref().is_some_and(starts_there)
            || state_changes::of_action(action, states)
                .into_iter()
                .any(|change| change.from == state.index());
        if leaves && continuation.allows_action(protocol, id) {
            return false;
        }
    }
    let mut transitions = protocol.port_transitions.iter();
    !transitions.any(|it| starts_there(&it.arrow) && allows_port(continuation, protocol, ty, it.port))
}

/// Whether a component is in a state in which it can start.
fn is_in_initial_state(instance: &Instance<'_>, component: ComponentId, state: &State) -> bool {
    let Some(slot) = instance.state_slot(component) else { return false };
    matches!(&instance.slots[slot].initial, Initial::OneOf(values) if values.contains(&state[slot]))
}

/// Whether `state` alone shows that a component has no pending work, so that `final` may be suggested for it.
pub(crate) fn state_suffices(protocol: &Protocol, ty: TypeId, state: StateId) -> bool {
    if !is_sink(protocol, ty, state) {
        // Any variable may hold a request that the component fails to serve.
        return assigned_variables(protocol).into_iter().all(|id| protocol.is_state(id));
    }

    if !is_only_end(protocol, ty, state) {
        return false;
    }

    // A shared variable may hold work that the component has left undone.
    if assigned_variables(protocol).into_iter().any(|id| protocol.holder(id).is_none()) {
        return false;
    }

    // The component's own transitions are over, but other steps may still have to change its variables.
    let is_own = |id| protocol.holder(id).is_some_and(|holder| holder.ty == ty);
    assigned_except(protocol, |_, _| true).into_iter().all(|id| protocol.is_state(id) || !is_own(id))
}

/// Returns the line with `final when` that says that no work is in progress, if that is so in `state`.
///
/// The line exempts all components at once, so it restricts every variable that a step assigns. A component must be in a final
/// state, or in the only [end](suggestion) of its type. All else, including the state of a type without an end, must have its
/// only initial value.
pub(crate) fn final_when(interpreter: &Interpreter<'_>, state: &State) -> Option<String> {
    let protocol = interpreter.instance.protocol;
    let mut conditions = Vec::new();
    for watched in LocalDeadlock::new(protocol)?.types.into_iter().unique_by(|watched| watched.ty) {
        conditions.push(is_at_rest(protocol, watched)?);
    }
    for id in assigned_variables(protocol) {
        if protocol.holder(id).is_none() {
            conditions.push(has_initial_value(protocol, id)?);
        }
    }

    let condition = all(conditions);
    if interpreter.holds(&condition, state) != Ok(Ok(true)) {
        return None;
    }
    let text = Printer::new(protocol, &[]).text(&condition, Precedence::Binder)?;
    Some(format!("`final when {text};`"))
}

/// Returns the part of [`final_when`] for the components of one type.
fn is_at_rest(protocol: &Protocol, mut watched: Watched) -> Option<Expr> {
    let ty = watched.ty;
    let mut conditions = Vec::new();
    if let Some(states) = &protocol.states[ty]
        && !ends(protocol, ty).is_empty()
    {
        let mut allowed = Vec::new();
        for (id, declared) in protocol.architecture.types[ty].states.enumerate() {
            if declared.is_final || is_only_end(protocol, ty, id) {
                allowed.push(watched.has_value(protocol, states.variable, states.values[id]));
            }
        }
        conditions.push(any(allowed));
        watched.variables.retain(|id| *id != states.variable);
    }

    if watched.variables.iter().any(|id| has_choice(protocol, *id)) {
        return None;
    }
    conditions.push(watched.has_initial_values(protocol));
    Some(forall(std::slice::from_ref(&watched.component), all(conditions)))
}

/// Returns the states of a type that are final or sinks.
fn ends(protocol: &Protocol, ty: TypeId) -> Vec<StateId> {
    let states = &protocol.architecture.types[ty].states;
    states.indices().filter(|&id| states[id].is_final || is_sink(protocol, ty, id)).collect()
}

/// Whether `state` is an end, and its type has no other. Of several ends, any may stand for a failure.
fn is_only_end(protocol: &Protocol, ty: TypeId, state: StateId) -> bool {
    ends(protocol, ty) == [state]
}

/// Whether a variable can start with several values, by its declaration or by brackets. Its value then does not show that
/// nothing is pending.
fn has_choice(protocol: &Protocol, id: VariableId) -> bool {
    let brackets = protocol.overrides.iter().flat_map(|given| &given.values);
    let given = brackets.filter(|(variable, _)| *variable == id).map(|(_, initial)| initial);
    given.chain([&protocol.variables[id].initial]).any(|initial| match initial {
        Initial::Any => true,
        Initial::OneOf(values) => values.len() > 1,
        Initial::Number(_) | Initial::Owner | Initial::Neighbor(_) => false,
    })
}

/// Returns the condition that all elements of a shared variable have their initial value, if that is a plain constant.
fn has_initial_value(protocol: &Protocol, id: VariableId) -> Option<Expr> {
    let variable = &protocol.variables[id];
    let Initial::OneOf(values) = &variable.initial else { return None };
    let &[initial] = &values[..] else { return None };

    let is_computed =
        protocol.counters.initial.contains_key(&id) || protocol.value_sorts.computed_starts.contains_key(&id);
    let is_content = protocol.length_of(id).is_some() || protocol.enclosing_value(id).is_some();
    if is_computed || is_content {
        return None;
    }

    let names = protocol.operand_names(id);
    let current = read(protocol, id, names.iter().map(value).collect());
    Some(forall(&names, equal(current, constant(initial, &variable.ty))))
}

/// The remark that the `stuck` components may have terminated as intended.
///
/// An *end* is a state that is final, or that no transition leaves. Each stuck component must be at an end. If its type has
/// none, it must be where it has started. That holds for many real deadlocks too, so at least one component must be at an end.
pub(crate) fn suggestion(
    interpreter: &Interpreter<'_>,
    state: &State,
    stuck: &[ComponentId],
) -> Option<String> {
    let instance = interpreter.instance;
    let protocol = instance.protocol;
    let system = &protocol.architecture;
    let marking = instance.marking(state);

    let mut sinks = BTreeSet::new();
    let mut missing: BTreeMap<TypeId, BTreeSet<StateId>> = BTreeMap::new();
    let mut doubtful = BTreeSet::new();
    for &id in stuck.iter().unique_by(|&&id| (instance.type_of(id), marking[id])) {
        let ty = instance.type_of(id);
        let has_states = protocol.states[ty].is_some();
        if is_sink(protocol, ty, marking[id]) {
            sinks.insert(format!("`{}`", system.state_name(ty, marking[id])));
        } else if !ends(protocol, ty).is_empty() || (has_states && !is_in_initial_state(instance, id, state))
        {
            return None;
        }

        if !has_states || !state_suffices(protocol, ty, marking[id]) {
            doubtful.insert(system.types[ty].name.clone());
        }
        missing.entry(ty).or_default().insert(marking[id]);
    }

    let mut actors = marking.indices().filter(|&id| !instance.is_value_sort(id));
    let has_finished = !sinks.is_empty() || actors.any(|id| is_final(instance, id, marking[id]));
    if stuck.is_empty() || !has_finished {
        return None;
    }

    let reason = match sinks.is_empty() {
        true => "all components have terminated, except those whose type has no final state".to_owned(),
        false => format!("no transition leaves {}", listed(&Vec::from_iter(&sinks))),
    };
    let remedy = match doubtful.first() {
        Some(_) if let Some(line) = final_when(interpreter, state) => format!("add {line}"),
        // A component with other values may be a leaked resource.
        Some(_) if sinks.is_empty() => return None,
        Some(name) => format!("declare the values with which each {name} may end (docs/guides/deadlocks.md)"),
        None => {
            let mut lines = Vec::new();
            for (&ty, states) in &missing {
                let mut names = states.iter().map(|state| &system.types[ty].states[*state].name);
                lines.push(format!("`final {};` to {}", names.join(", "), system.types[ty].name));
            }
            format!("add {}", listed(&lines))
        }
    };
    Some(format!("{reason}; if this is termination and not a deadlock, {remedy}"))
}
