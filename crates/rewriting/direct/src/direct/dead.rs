//! Dead interactions: those that provably never fire in any instance.
//!
//! An entry is an interaction of a rule with one combination of component types and transitions, or with one
//! choice of an `all`. A dropped entry no longer constrains any set, and a marking that enables it is
//! unreachable.

use itertools::Itertools;
use paramcheck_rewriting_instance::net::{Move, Net};
use paramcheck_rewriting_instance::quantified_interaction::{Menu, QuantifiedInteraction};
use paramcheck_rewriting_model::quantified_interaction::Quantifier;
use paramcheck_rewriting_model::rule::{Combination, InteractionId, RuleId};
use rustc_hash::FxHashMap;

use crate::firing::InteractionFiring;

/// The firings dropped so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct DeadInteractions {
    firings: Vec<InteractionFiring>,
    by_interaction: FxHashMap<(RuleId, InteractionId), Vec<Combination>>,
}

impl DeadInteractions {
    /// Drops a firing.
    pub(crate) fn insert(&mut self, firing: &InteractionFiring) {
        if firing.choice.is_none() {
            self.by_interaction
                .entry((firing.rule, firing.interaction))
                .or_default()
                .push(firing.combination.clone());
        }
        self.firings.push(firing.clone());
    }

    /// Returns the dropped firings, in order.
    pub(crate) fn all(&self) -> &[InteractionFiring] {
        &self.firings
    }

    /// Returns the quantified interactions of `net` without their dropped choices. A component's menu may
    /// become empty.
    pub(crate) fn quantified_interactions_left(&self, net: &Net) -> Vec<QuantifiedInteraction> {
        let name = |local_move: &Move| {
            (net.components()[local_move.component].component_type, local_move.transition)
        };
        let mut left = Vec::new();
        for mut quantified_interaction in net.quantified_interactions().iter().cloned() {
            let rule = quantified_interaction.rule;
            let interaction = quantified_interaction.interaction;
            let own =
                self.firings.iter().filter(|firing| (firing.rule, firing.interaction) == (rule, interaction));
            for choice in own.filter_map(|firing| firing.choice) {
                for menu in &mut quantified_interaction.quantified[choice.quantified].members {
                    menu.moves.retain(|local_move| name(local_move) != (choice.component, choice.transition));
                }
            }
            let Some(dropped) = self.of(rule, interaction) else {
                left.push(quantified_interaction);
                continue;
            };
            let names = |menus: &mut [Menu]| {
                menus.iter().flat_map(|menu| &menu.moves).map(name).unique().collect_vec()
            };
            let combinations =
                named_and_picked(&mut quantified_interaction).map(names).multi_cartesian_product();
            for combination in combinations.filter(|combination| !dropped.contains(combination)) {
                let mut part = quantified_interaction.clone();
                for (menus, only) in named_and_picked(&mut part).zip(combination) {
                    for menu in menus.iter_mut() {
                        menu.moves.retain(|local_move| name(local_move) == only);
                    }
                }
                left.push(part);
            }
        }
        left
    }

    /// The dropped combinations of an interaction, if there are any.
    pub(crate) fn of(&self, rule: RuleId, interaction: InteractionId) -> Option<&[Combination]> {
        self.by_interaction.get(&(rule, interaction)).map(Vec::as_slice)
    }
}

/// Returns, for each participant in a combination, the menus of the components that can fill that role.
fn named_and_picked(quantified_interaction: &mut QuantifiedInteraction) -> impl Iterator<Item = &mut [Menu]> {
    let picked =
        quantified_interaction.quantified.iter_mut().filter(|covered| covered.quantifier == Quantifier::Some);
    quantified_interaction.named.chunks_mut(1).chain(picked.map(|covered| covered.members.as_mut_slice()))
}
