//! The user's notation for a state of an instance: `Phil#1=eat, Fork#2=busy`.

use itertools::Itertools;
use paramcheck_interface::Failure;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_text::diagnostic::codes::input::BAD_MARKING;
use rustc_hash::FxHashSet;

use crate::model::sizes;

/// Parses a list of assignments. Components that are not mentioned are in their initial states.
pub(crate) fn parse_marking(system: &System, net: &Net, text: &str) -> Result<Marking, Failure> {
    let invalid = |message: String, help: String| Failure::input(&BAD_MARKING, message, help);
    let mut marking = net.initial();
    let mut assigned = FxHashSet::default();
    for part in text.trim().split_terminator(',').map(str::trim) {
        let (name, state) = part.split_once('=').ok_or_else(|| {
            let help = "write a list such as `Phil#1=eat,Fork#2=busy`";
            invalid(format!("--marking: expected COMPONENT=STATE, found `{part}`"), help.to_owned())
        })?;

        let name = name.trim();
        let state = state.trim();
        let Some((id, component)) = net.components().enumerate().find(|(_, known)| known.name == name) else {
            let help = format!(
                "it has {}; the components of each type are numbered from 1",
                sizes::of_tree(system, net.tree())
            );
            return Err(invalid(format!("--marking: the instance has no component `{name}`"), help));
        };

        let component_type = &system.types[component.component_type];
        marking[id] = component_type.state_named(state).ok_or_else(|| {
            let states = component_type.states.iter().map(|state| format!("`{}`", state.name)).join(", ");
            let message = format!("--marking: `{}` has no state `{state}`", component_type.name);
            invalid(message, format!("its states are {states}"))
        })?;
        if !assigned.insert(id) {
            let help = "a component is in one state at a time".to_owned();
            return Err(invalid(format!("--marking: `{name}` appears twice"), help));
        }
    }
    Ok(marking)
}
