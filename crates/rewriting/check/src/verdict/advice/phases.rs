//! Combinations of transitions that never fire, and whether giving each phase its own ports yields a proof.
//!
//! Bounded exploration counts the combinations that fire in no small instance ([`NeverFired`]). The engine
//! then checks a system in which the combinations that mix phases are disabled
//! ([`paramcheck_rewriting_model::phases`]). That proof does not carry over to the original system, because the
//! combinations might fire in a larger instance.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_rewriting_invariants::firing::{Alive, InteractionFiring, firings};
use paramcheck_rewriting_invariants::kind::InvariantKind;
use paramcheck_rewriting_model::component::PortId;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::error::structure::Relation;
use paramcheck_rewriting_model::phases::Phases;
use paramcheck_rewriting_model::rule::{InteractionId, RuleId};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::Budget;

use super::history::proved;
use crate::verdict::bounded_exploration::{each_net, see_firings};
use crate::verdict::vacuity::simple_after;

/// The maximum number of markings visited to find the combinations that fire.
const MAX_STATES: usize = 20_000;
/// Systems with more combinations are skipped.
const MAX_COMBINATIONS: usize = 5_000;
/// The maximum number of joins per query about the split system.
const EFFORT: u64 = 40_000_000;
/// The work limit for all queries about the split system, in budget checks.
const MAX_WORK: u64 = 1_000_000;

/// An interaction with combinations of transitions that never fired.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NeverFired {
    /// The rule.
    pub rule: RuleId,
    /// The interaction of the rule.
    pub interaction: InteractionId,
    /// The total number of its combinations.
    pub all: usize,
    /// The number of combinations that never fired.
    pub never: usize,
    /// A combination that never fired.
    pub example: InteractionFiring,
    /// The number of other interactions with such combinations.
    pub others: usize,
    /// Every instance with at most this many components was explored.
    pub up_to_size: usize,
}

/// The ports to split so that each phase has its own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SplitPorts {
    /// The interaction with the most combinations that mix phases.
    pub never_fired: NeverFired,
    /// The ports in ascending order, each with the names that replace it.
    pub ports: Vec<(PortId, Vec<String>)>,
    /// The phases.
    pub phases: Phases,
    /// The kinds of invariants that prove the property after the split.
    pub kinds: Vec<InvariantKind>,
}

/// The combinations that did and did not fire in small instances.
pub(super) struct Seen {
    fired: Vec<InteractionFiring>,
    never: Vec<InteractionFiring>,
    up_to_size: usize,
}

impl Seen {
    /// Explores small instances. Returns `None` if some reachable rule occurs in no exhaustively explored
    /// instance, or if every combination fired.
    pub(super) fn new(system: &System, budget: &Budget) -> Option<Seen> {
        let reachable_rules =
            || system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable);
        let mut all = Vec::new();
        for (id, rule) in reachable_rules() {
            for interaction in rule.interactions.indices() {
                let participants = &rule.interactions[interaction].participants;
                let choices = participants.iter().map(|&(port, variable)| {
                    let types = rule.variables[variable].types.iter();
                    types
                        .map(|&component| system.types[component].transitions_on(port).count())
                        .sum::<usize>()
                });
                let picked = rule.interactions[interaction].picked().map(|picked| {
                    system.types.iter().map(|component| component.transitions_on(picked.port).count()).sum()
                });
                let more = choices.chain(picked).fold(1, usize::saturating_mul);
                if more.saturating_add(all.len()) > MAX_COMBINATIONS {
                    return None;
                }
                all.extend(firings(system, id, interaction));
            }
        }
        // For each rule, the size of the smallest instance that uses it.
        let mut first_uses = BTreeMap::new();
        let mut alive = Alive::default();
        let mut left = MAX_STATES;
        let up_to_size = each_net(system, budget, |tree, net| {
            for node in &tree.nodes {
                first_uses.entry(node.rule).or_insert(tree.size());
            }
            see_firings(net, &mut left, budget, &mut alive)
        })?;
        let is_covered =
            reachable_rules().all(|(id, _)| first_uses.get(&id).is_some_and(|&size| size <= up_to_size));
        let (fired, never): (Vec<_>, Vec<_>) = all.into_iter().partition(|firing| alive.contains(firing));
        (is_covered && !never.is_empty()).then_some(Seen { fired, never, up_to_size })
    }

    /// The interaction with the most combinations that never fired and satisfy `counted`.
    pub(super) fn most(&self, counted: impl Fn(&InteractionFiring) -> bool) -> Option<NeverFired> {
        let never_in = |rule, interaction| {
            self.never.iter().filter(move |firing| firing.rule == rule && firing.interaction == interaction)
        };
        let places: BTreeSet<(RuleId, InteractionId)> = self
            .never
            .iter()
            .filter(|firing| counted(firing))
            .map(|firing| (firing.rule, firing.interaction))
            .collect();
        let number = |&(rule, interaction): &(RuleId, InteractionId)| {
            never_in(rule, interaction).filter(|firing| counted(firing)).count()
        };
        // Ties go to the first interaction.
        let &(rule, interaction) = places.iter().rev().max_by_key(|place| number(place))?;
        let example = never_in(rule, interaction).find(|firing| counted(firing))?.clone();
        let never = never_in(rule, interaction).count();
        let fired = self
            .fired
            .iter()
            .filter(|firing| firing.rule == rule && firing.interaction == interaction)
            .count();
        Some(NeverFired {
            rule,
            interaction,
            all: never + fired,
            never,
            example,
            others: places.len() - 1,
            up_to_size: self.up_to_size,
        })
    }

    /// The ports to split, if splitting them yields a proof.
    pub(super) fn settling(
        &self,
        system: &System,
        error: &NamedError,
        budget: &Budget,
    ) -> Option<SplitPorts> {
        // The split system has other ports and fewer interactions: `meets` would mean something else there.
        if error.formula.relations().iter().any(|relation| matches!(relation, Relation::Meets(..))) {
            return None;
        }
        let combinations = |firings: &'_ [InteractionFiring]| {
            firings.iter().map(|firing| firing.combination.clone()).collect::<Vec<_>>()
        };
        let phases = Phases::new(system, &combinations(&self.fired), &combinations(&self.never));
        let never_fired = self.most(|firing| phases.mixes(&firing.combination))?;
        budget.check().ok()?;
        let choice = simple_after(vec![InvariantKind::TRAP, InvariantKind::Parity]);
        let kinds = proved(&phases.split(system), error, &choice, EFFORT, &budget.with_work(MAX_WORK))?;
        let ports = system.ports.indices().filter(|&port| phases.of_port(port) > 1);
        let ports = ports.map(|port| (port, phases.names(system, port))).collect();
        Some(SplitPorts { never_fired, ports, phases, kinds })
    }
}
