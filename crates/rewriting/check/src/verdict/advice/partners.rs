//! Ports on which a component counts messages without recording their senders.
//!
//! Finds a component type that advances twice in a row on the same port, and a rule that connects this port
//! to several components in the same way. The analysis is syntactic: it does not check that a change would
//! yield a proof.

use paramcheck_rewriting_model::component::{ComponentType, PortId, TypeId};
use paramcheck_rewriting_model::rule::{InteractionId, Rule, RuleId, VariableId};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::Idx;

/// A port that is connected to several components in the same way.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SharedPort {
    /// The component type that has the port.
    pub component: TypeId,
    /// The port.
    pub port: PortId,
    /// A rule with several interactions on the port.
    pub rule: RuleId,
    /// The partners in these interactions, which all use the same port.
    pub partners: Vec<VariableId>,
}

/// The first such port of `types`, in their order.
pub(super) fn shared(system: &System, types: &[TypeId]) -> Option<SharedPort> {
    types.iter().find_map(|&component| {
        let counted = counted(&system.types[component]);
        counted.into_iter().find_map(|port| {
            system.rules.enumerate().find_map(|(id, rule)| {
                let makes = rule.instance_atoms().filter(|atom| atom.component == component);
                let partners = makes.map(|atom| partners(rule, atom.variable, port));
                let partners = partners.max_by_key(Vec::len).filter(|partners| partners.len() > 1)?;
                Some(SharedPort { component, port, rule: id, partners })
            })
        })
    })
}

/// The ports that a component can take twice in a row, entering a new state each time.
fn counted(component: &ComponentType) -> Vec<PortId> {
    let mut ports: Vec<PortId> = Vec::new();
    for transition in &component.transitions {
        let Some(port) = transition.port else { continue };
        let goes_on = component.transitions.iter().any(|next| {
            (next.port, next.from) == (transition.port, transition.to)
                && ![transition.from, transition.to].contains(&next.to)
        });
        if transition.from != transition.to && goes_on && !ports.contains(&port) {
            ports.push(port);
        }
    }
    ports
}

/// The partners of `port` of `variable` in binary interactions. Empty unless they all use the same port.
fn partners(rule: &Rule, variable: VariableId, port: PortId) -> Vec<VariableId> {
    let mut met: Vec<(PortId, VariableId)> = Vec::new();
    for interaction in rule.interactions.indices().map(|id: InteractionId| &rule.interactions[id]) {
        let other = match interaction.participants[..] {
            _ if interaction.is_quantified() => continue,
            [interaction, other] if interaction == (port, variable) => other,
            [other, interaction] if interaction == (port, variable) => other,
            _ => continue,
        };
        met.push(other);
    }
    let is_alike = met.iter().all(|(port, _)| met.first().is_some_and(|(first, _)| first == port));
    let mut partners: Vec<VariableId> = met.into_iter().map(|(_, partner)| partner).collect();
    partners.sort_by_key(|partner| partner.index());
    partners.dedup();
    if is_alike { partners } else { Vec::new() }
}
