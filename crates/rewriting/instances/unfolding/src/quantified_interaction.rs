//! The quantified interactions of one instance: their possible participants and moves.
//!
//! A [`QuantifiedInteraction`] represents one net transition per *choice*: a component for each `some`, and a
//! move for each participant. There are exponentially many choices, so a net stores the lists and not their
//! product. [`QuantifiedInteraction::choices`] is the definition, used by reference implementations and by
//! formats that need every transition.

use itertools::Itertools;
use paramcheck_rewriting_rules::component::PortId;
use paramcheck_rewriting_rules::quantified_interaction::Quantifier;
use paramcheck_rewriting_rules::rule::{InteractionId, RuleId};
use paramcheck_rewriting_rules::system::System;

use crate::net::{ComponentId, Move};

/// An interaction with quantified participants, at one node of the rewriting tree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QuantifiedInteraction {
    /// The node.
    pub node: usize,
    /// Its rule.
    pub rule: RuleId,
    /// The interaction of the rule.
    pub interaction: InteractionId,
    /// The named participants, in the interaction's order.
    pub named: Vec<Menu>,
    /// The components that each quantified participant covers, in the interaction's order.
    pub quantified: Vec<Covered>,
}

/// The moves of one component on one port.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Menu {
    /// The component.
    pub component: ComponentId,
    /// Its transitions on the port; at least one.
    pub moves: Vec<Move>,
}

/// The components of a region that have the port and are not named.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Covered {
    /// Whether one of them takes part, or all except those picked by a `some`.
    pub quantifier: Quantifier,
    /// The components, ascending.
    pub members: Vec<Menu>,
}

impl QuantifiedInteraction {
    /// Its quantified participants of one kind, in the interaction's order.
    pub fn by(&self, quantifier: Quantifier) -> impl Iterator<Item = &Covered> {
        self.quantified.iter().filter(move |covered| covered.quantifier == quantifier)
    }

    /// The participants as written, named ones first, each with its quantifier (if any), port and components.
    /// `system` must be the net's system.
    pub fn participants(
        &self,
        system: &System,
    ) -> impl Iterator<Item = (Option<Quantifier>, PortId, &[Menu])> {
        let written = &system.rules[self.rule].interactions[self.interaction];
        let named = written.participants.iter().zip(&self.named);
        let named = named.map(|(&(port, _), menu)| (None, port, std::slice::from_ref(menu)));
        let quantified = written.quantified.iter().zip(&self.quantified);
        named
            .chain(quantified.map(|(term, covered)| (Some(term.quantifier), term.port, &covered.members[..])))
    }

    /// Whether `moves` is one of [`QuantifiedInteraction::choices`].
    pub fn has_choice(&self, moves: &[Move]) -> bool {
        let offers = |menu: &Menu, taken: &Move| menu.moves.contains(taken);
        let Some((named, rest)) = moves.split_at_checked(self.named.len()) else { return false };
        let Some((picked, rest)) = rest.split_at_checked(self.by(Quantifier::Some).count()) else {
            return false;
        };
        let others = self.by(Quantifier::All).flat_map(|covered| &covered.members);
        let others =
            others.filter(|menu| picked.iter().all(|local_move| local_move.component != menu.component));
        let mut somes = self.by(Quantifier::Some).zip(picked);
        !moves.is_empty()
            && self.named.iter().zip(named).all(|(menu, taken)| offers(menu, taken))
            && somes.all(|(covered, taken)| covered.members.iter().any(|menu| offers(menu, taken)))
            && picked.iter().map(|local_move| local_move.component).all_unique()
            && others
                .zip_longest(rest)
                .all(|pair| pair.both().is_some_and(|(menu, taken)| offers(menu, taken)))
    }

    /// Every choice with at least one participant: the moves of the named components, then of the picked
    /// ones, then of the rest.
    pub fn choices(&self) -> impl Iterator<Item = Vec<Move>> + '_ {
        self.parties().flat_map(|party| {
            party.into_iter().map(|menu| menu.moves.iter().copied()).multi_cartesian_product()
        })
    }

    /// The participants for each way to fill the `some`: named, then picked, then the rest. Empty lists are
    /// omitted.
    pub fn parties(&self) -> impl Iterator<Item = Vec<&Menu>> {
        let picks = self.by(Quantifier::Some).map(|covered| &covered.members).multi_cartesian_product();
        let picks = picks.filter(|picked| picked.iter().map(|menu| menu.component).all_unique());
        let parties = picks.map(move |picked| {
            let others = self.by(Quantifier::All).flat_map(|covered| &covered.members);
            let others =
                others.filter(|menu| picked.iter().all(|local_move| local_move.component != menu.component));
            self.named.iter().chain(picked.iter().copied()).chain(others).collect_vec()
        });
        parties.filter(|party| !party.is_empty())
    }
}
