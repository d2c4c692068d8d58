//! The statement of a symmetric group, which refers to component types and not to nodes.

use itertools::Itertools;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::system::System;

use super::{Claim, Words, either, enumeration, exclusion};
use crate::group::SymmetricGroup;
use crate::set::{Weights, is_nothing, weighted_states};

/// Describes a symmetric group.
pub(crate) fn of_symmetric_group(system: &System, group: &SymmetricGroup, claim: Claim) -> Words {
    let SymmetricGroup { chosen, is_ordered, others, .. } = group;
    let names = ["x", "y", "z"];
    let named = chosen.iter().zip(names).map(|((id, weights), name)| (name.to_owned(), *id, weights));
    let unnamed = others.enumerate().map(|(id, weights)| (noun(system, chosen, id), id, weights));
    let groups = named.chain(unnamed).filter(|(_, _, weights)| !is_nothing(weights));
    let groups = groups.map(|(noun, id, weights)| (noun, weighted_states(system, id, weights)));
    let words = claim.about(&groups.collect_vec());
    let statement = if chosen.is_empty() {
        words.statement
    } else if claim.kind == InvariantKind::TRAP && others.iter().all(is_nothing) {
        // At least one chosen component is inside the trap, so they are never all outside it.
        let outside = chosen.iter().map(|(id, weights)| {
            let states = system.types[*id].states.iter().zip(weights).filter(|(_, weight)| **weight == 0);
            (system.types[*id].name.clone(), either(states.map(|(state, _)| &state.name)))
        });
        exclusion(&outside.collect_vec(), *is_ordered)
    } else {
        let variables = chosen.iter().zip(names).enumerate().map(|(at, ((id, _), name))| match at {
            1.. if *is_ordered => {
                format!("any {} {name} to the right of {}", system.types[*id].name, names[at - 1])
            }
            _ => format!("any {} {name}", noun(system, &chosen[..at], *id)),
        });
        format!("for {}, {}", enumeration(variables, "and"), claim.formula(&words.terms))
    };
    Words { statement, ..words }
}

/// The name of a type, preceded by "other" if a component of that type is among `earlier`.
fn noun(system: &System, earlier: &[(TypeId, Weights)], id: TypeId) -> String {
    let other = if earlier.iter().any(|(known, _)| *known == id) { "other " } else { "" };
    format!("{other}{}", system.types[id].name)
}
