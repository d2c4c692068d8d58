//! Relates the ports of a model to its `unfair` declarations, for all instances at once. It serves only explanations.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::temporal::Continuation;
use paramcheck_rewriting_rules::component::{PortId, TypeId};
use paramcheck_rewriting_rules::live::Strength;
use paramcheck_rewriting_rules::live::fairness::Subject;

/// The maximum number of assignments of types to the participants of one interaction that are examined.
const MAX_TYPINGS: usize = 64;

/// The interactions in which the components of one type use one port.
#[derive(Default)]
pub(crate) struct PortUse {
    /// Whether one of them is not unfair.
    has_fair: bool,
    /// The ports because of which the others are unfair.
    pub(crate) unfair: BTreeSet<String>,
}

impl PortUse {
    pub(crate) fn new(protocol: &Protocol, ty: TypeId, port: PortId) -> PortUse {
        let system = &protocol.architecture;
        let mut found = PortUse::default();
        for (rule_id, rule) in system.rules.enumerate() {
            for (id, interaction) in rule.interactions.enumerate() {
                let named = &interaction.participants;
                let choices =
                    named.iter().map(|(_, variable)| rule.variables[*variable].types.iter().copied());
                for types in choices.multi_cartesian_product().take(MAX_TYPINGS) {
                    let mut ports =
                        types.iter().copied().zip_eq(named.iter().map(|(port, _)| *port)).collect_vec();
                    ports.extend(
                        system
                            .types
                            .indices()
                            .cartesian_product(interaction.quantified.iter().map(|it| it.port).collect_vec()),
                    );
                    if !ports.contains(&(ty, port)) {
                        continue;
                    }

                    let type_of = |variable| types[interaction.position_of(variable)];
                    if protocol.fairness.class(system, (rule_id, id), type_of).strength == Strength::Unfair {
                        found.unfair.extend(unfair_ports(protocol, &ports));
                    } else {
                        found.has_fair = true;
                    }
                }
            }
        }
        found
    }
}

/// Whether a continuation may use a port of a type. A port that no interaction uses is not unfair.
pub(crate) fn allows_port(continuation: Continuation, protocol: &Protocol, ty: TypeId, port: PortId) -> bool {
    if continuation == Continuation::Any {
        return true;
    }
    let PortUse { has_fair, unfair } = PortUse::new(protocol, ty, port);
    has_fair || unfair.is_empty()
}

/// Returns the names of those `ports` of an unfair interaction that make it so.
pub(crate) fn unfair_ports(protocol: &Protocol, ports: &[(TypeId, PortId)]) -> Vec<String> {
    let is_named = |&(ty, port): &(TypeId, PortId)| {
        protocol
            .fairness
            .named
            .get(&Subject::Port(ty, port))
            .is_some_and(|it| it.strength == Strength::Unfair)
    };

    // Under `unfair *`, none is named.
    let has_named = ports.iter().any(is_named);
    let causes = ports.iter().filter(|port| !has_named || is_named(port));
    causes.map(|(_, port)| protocol.architecture.ports[*port].clone()).unique().collect()
}
