//! Relates the components of a state to the declarations with `final`, and suggests those that seem to be missing.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::local_deadlock::LocalDeadlock;
use paramcheck_rewriting_protocol::model::build::{all, any, forall};
use paramcheck_rewriting_protocol::model::{Initial, Protocol, VariableId};
use paramcheck_rewriting_protocol::print::expression::{Precedence, Printer};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_unfolding::net::ComponentId;

use crate::model::words::listed;
use crate::pictures::state_changes;

/// Whether the model has a final state, or a `final when`.
pub(crate) fn is_declared(protocol: &Protocol) -> bool {
    let mut types =
        protocol.architecture.types.enumerate().filter(|(id, _)| protocol.value_sort(*id).is_none());
    protocol.termination.is_some() || types.any(|(_, ty)| ty.states.iter().any(|state| state.is_final))
}

/// Returns the components that are not in a final state. In a deadlock, these are stuck.
pub(crate) fn not_final(instance: &Instance<'_>, state: &State) -> Vec<ComponentId> {
    let marking = instance.marking(state);
    marking
        .indices()
        .filter(|&id| !instance.is_value_sort(id) && !is_final(instance, id, marking[id]))
        .collect()
}

fn is_final(instance: &Instance<'_>, component: ComponentId, state: StateId) -> bool {
    instance.protocol.architecture.types[instance.type_of(component)].states[state].is_final
}

/// Whether a type has states, and no transition or action leaves this one.
pub(crate) fn is_sink(protocol: &Protocol, ty: TypeId, state: StateId) -> bool {
    let Some(states) = &protocol.states[ty] else { return false };

    let internal = protocol.actions.iter().filter_map(|action| action.arrow.as_ref());
    let mut arrows = internal.chain(protocol.port_transitions.iter().map(|transition| &transition.arrow));
    let mut changes = protocol.actions.iter().flat_map(|action| state_changes::of_action(action, states));
    !arrows.any(|arrow| arrow.owner == ty && arrow.from.contains(&state))
        && !changes.any(|change| change.from == state.index())
}

/// Whether a component is in a state in which it can start.
fn is_in_initial_state(instance: &Instance<'_>, component: ComponentId, state: &State) -> bool {
    let Some(slot) = instance.state_slot(component) else { return false };
    matches!(&instance.slots[slot].initial, Initial::OneOf(values) if values.contains(&state[slot]))
}

/// Returns the line with `final when` that says that no component has work in progress, if that is so in `state`.
///
/// The line exempts all components at once, so it restricts every type. A component must be at an [end](suggestion). If
/// its type has none, all its variables must have their initial values.
pub(crate) fn final_when(interpreter: &Interpreter<'_>, state: &State) -> Option<String> {
    let protocol = interpreter.instance.protocol;
    let mut conditions = Vec::new();
    for watched in LocalDeadlock::new(protocol)?.types {
        let mut ends = Vec::new();
        if let Some(states) = &protocol.states[watched.ty] {
            for (id, declared) in protocol.architecture.types[watched.ty].states.enumerate() {
                if declared.is_final || is_sink(protocol, watched.ty, id) {
                    ends.push(watched.has_value(protocol, states.variable, states.values[id]));
                }
            }
        }

        // If a variable can start with any value, its value does not show that the component is at rest.
        let has_choice = |id: &VariableId| match &protocol.variables[*id].initial {
            Initial::Any => true,
            Initial::OneOf(values) => values.len() > 1,
            Initial::Number(_) | Initial::Owner | Initial::Neighbor(_) => false,
        };
        if ends.is_empty() && watched.variables.iter().any(has_choice) {
            return None;
        }

        let is_at_rest = if ends.is_empty() { watched.has_initial_values(protocol) } else { any(ends) };
        conditions.push(forall(std::slice::from_ref(&watched.component), is_at_rest));
    }

    let condition = all(conditions);
    if interpreter.holds(&condition, state) != Ok(Ok(true)) {
        return None;
    }
    let text = Printer::new(protocol, &[]).text(&condition, Precedence::Binder)?;
    Some(format!("`final when {text};`"))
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
    let mut stateless = BTreeSet::new();
    for &id in stuck.iter().unique_by(|&&id| (instance.type_of(id), marking[id])) {
        let ty = instance.type_of(id);
        let is_end = |state| is_final(instance, id, state) || is_sink(protocol, ty, state);
        if is_sink(protocol, ty, marking[id]) {
            sinks.insert(format!("`{}`", system.state_name(ty, marking[id])));
        } else if system.types[ty].states.indices().any(is_end) {
            return None;
        } else if protocol.states[ty].is_none() {
            stateless.insert(system.types[ty].name.clone());
        } else if !is_in_initial_state(instance, id, state) {
            return None;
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
    let remedy = match stateless.first() {
        Some(name) if let Some(line) = final_when(interpreter, state) => {
            format!("add {line}, since {name} has no `states` to declare `final`")
        }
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
