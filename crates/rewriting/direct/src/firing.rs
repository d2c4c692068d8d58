//! Firings, which are interactions with one combination of transitions, and *suspects*: firings that may be
//! dead.
//!
//! An interaction that provably never fires constrains no invariant, so both engines try to prove this for
//! every firing that was not observed. Both take their suspects from this module, because the dropped
//! interactions determine what can be proved.

use itertools::Itertools;
use paramcheck_rewriting_instance::net::{Move, Net};
use paramcheck_rewriting_instance::quantified_interaction::QuantifiedInteraction;
use paramcheck_rewriting_model::component::{PortId, TransitionId, TypeId};
use paramcheck_rewriting_model::quantified_interaction::Quantifier;
use paramcheck_rewriting_model::rule::{Combination, Interaction, InteractionId, Rule, RuleId};
use paramcheck_rewriting_model::system::System;
use rustc_hash::FxHashSet;

/// An interaction of a rule with one combination of transitions.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct InteractionFiring {
    /// The rule.
    pub rule: RuleId,
    /// The index of the interaction in its rule.
    pub interaction: InteractionId,
    /// The transitions of the named and the picked participants; empty if there is a `choice`.
    pub combination: Combination,
    /// An alternative to `combination`: some component covered by an `all` takes this transition, and the
    /// others are unconstrained.
    pub choice: Option<Choice>,
}

impl InteractionFiring {
    /// Whether this firing includes the choice `moves`, as returned by [`QuantifiedInteraction::choices`].
    pub fn has(&self, net: &Net, quantified_interaction: &QuantifiedInteraction, moves: &[Move]) -> bool {
        let name = |local_move: &Move| {
            (net.components()[local_move.component].component_type, local_move.transition)
        };
        let picked = quantified_interaction
            .quantified
            .iter()
            .filter(|term| term.quantifier == Quantifier::Some)
            .count();
        let (single, others) = moves.split_at(quantified_interaction.named.len() + picked);
        (self.rule, self.interaction) == (quantified_interaction.rule, quantified_interaction.interaction)
            && match self.choice {
                None => single.iter().map(name).eq(self.combination.iter().copied()),
                Some(Choice { quantified, component, transition }) => others.iter().any(|one| {
                    let mut covered = quantified_interaction.quantified[quantified].members.iter();
                    name(one) == (component, transition)
                        && covered.any(|menu| menu.component == one.component)
                }),
            }
    }
}

/// One transition that a participant of an `all` may take.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Choice {
    /// The position of the `all` in `Interaction::quantified`.
    pub quantified: usize,
    /// The component type.
    pub component: TypeId,
    /// Its transition.
    pub transition: TransitionId,
}

/// Interactions known to fire in some instance. Any subset of those that fire is valid, including the empty
/// set.
pub type Alive = FxHashSet<InteractionFiring>;

/// Returns the firings that are not known to occur: every interaction of every reachable rule, first with
/// every combination that its variables' types allow, and then with every choice.
pub fn suspects(system: &System, alive: &Alive) -> Vec<InteractionFiring> {
    let reachable = system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable);
    let interactions: Vec<_> = reachable
        .flat_map(|(id, rule)| rule.interactions.indices().map(move |interaction| (id, interaction)))
        .collect();
    let all = interactions.iter().flat_map(|&(rule, interaction)| firings(system, rule, interaction));
    let all =
        all.chain(interactions.iter().flat_map(|&(rule, interaction)| choices(system, rule, interaction)));
    all.filter(|firing| !alive.contains(firing)).collect()
}

/// Returns the firings of an interaction for every combination that its variables' types allow.
pub fn firings(system: &System, rule: RuleId, interaction: InteractionId) -> Vec<InteractionFiring> {
    let definition = &system.rules[rule];
    let combinations = combinations(system, definition, &definition.interactions[interaction]).into_iter();
    combinations
        .map(|combination| InteractionFiring { rule, interaction, combination, choice: None })
        .collect()
}

/// Returns the firings of an interaction for every transition of each of its `all` terms.
fn choices(system: &System, rule: RuleId, interaction: InteractionId) -> Vec<InteractionFiring> {
    let all = system.rules[rule].interactions[interaction].quantified.iter().enumerate();
    let all = all.filter(|(_, one)| one.quantifier == Quantifier::All).flat_map(|(quantified, one)| {
        let menu = menu(system, system.types.indices(), one.port).into_iter();
        menu.map(move |(component, transition)| Some(Choice { quantified, component, transition }))
    });
    all.map(|choice| InteractionFiring { rule, interaction, combination: Vec::new(), choice }).collect()
}

/// The transitions of these types on a port.
pub(crate) fn menu(
    system: &System,
    types: impl Iterator<Item = TypeId>,
    port: PortId,
) -> Vec<(TypeId, TransitionId)> {
    let on_port =
        |component: TypeId| system.types[component].transitions_on(port).map(move |(id, _)| (component, id));
    types.flat_map(on_port).collect()
}

/// One transition for each named and each picked participant, in all combinations.
fn combinations(system: &System, rule: &Rule, interaction: &Interaction) -> Vec<Combination> {
    let named = interaction.participants.iter();
    let named =
        named.map(|&(port, variable)| menu(system, rule.variables[variable].types.iter().copied(), port));
    let picked = interaction.picked().map(|picked| menu(system, system.types.indices(), picked.port));
    named.chain(picked).multi_cartesian_product().collect()
}
