//! Relates the components of a state to the declarations with `final`, and suggests those that seem to be missing.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_unfolding::net::ComponentId;

use crate::model::words::listed;
use crate::pictures::state_changes;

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

/// The remark that the `stuck` components may have terminated as intended.
///
/// An *end* is a state that is final, or that no transition leaves. Each stuck component must be at an end, or have a type
/// without any. The latter holds for most real deadlocks too, so at least one component must be at an end.
pub(crate) fn suggestion(instance: &Instance<'_>, state: &State, stuck: &[ComponentId]) -> Option<String> {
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
        Some(name) => format!("add `final when CONDITION;`, since {name} has no `states` to declare `final`"),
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
