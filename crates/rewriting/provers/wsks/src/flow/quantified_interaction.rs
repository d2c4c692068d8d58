//! The transitions of a quantified interaction, as one menu of cases per *role*: each named participant,
//! `some` and `all`.
//!
//! `encoding::cast` determines which components fill the roles in a tree.

use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::quantified_interaction::Quantifier;
use paramcheck_rewriting_rules::rule::{InteractionId, RuleId, VariableId};
use paramcheck_rewriting_rules::system::System;

use super::{Case, choices};

/// A role in a quantified interaction. Numbers are positions in `Interaction::quantified`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    Named(VariableId),
    Picked(usize),
    All(usize),
}

/// A family of net transitions: the choices of a quantified interaction in which every participant takes a
/// case from the menu of its role.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct QuantifiedFiring {
    pub(crate) rule: RuleId,
    pub(crate) interaction: InteractionId,
    /// The menus of the named participants, then of the picked ones, then of each
    /// `all`.
    pub(crate) menus: Vec<(Role, Vec<Case>)>,
}

impl QuantifiedFiring {
    /// All choices of a quantified interaction.
    pub(crate) fn new(system: &System, rule: RuleId, interaction: InteractionId) -> Self {
        let definition = &system.rules[rule].interactions[interaction];
        let named = definition.participants.iter().map(|&(port, variable)| {
            (
                Role::Named(variable),
                choices(system, port, &system.rules[rule].variables[variable].types).concat(),
            )
        });
        let types: Vec<TypeId> = system.types.indices().collect();
        let quantified = definition.quantified.iter().enumerate().map(|(position, one)| {
            let role = if one.quantifier == Quantifier::All { Role::All } else { Role::Picked };
            (role(position), choices(system, one.port, &types).concat())
        });
        let mut menus: Vec<_> = named.chain(quantified).collect();
        menus.sort_by_key(|(role, _)| matches!(role, Role::All(_)));
        QuantifiedFiring { rule, interaction, menus }
    }
}
