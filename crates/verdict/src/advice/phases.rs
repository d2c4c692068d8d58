//! Combinations of transitions that never fire: how many there are, and whether the error is proved once each
//! phase has ports of its own.
//!
//! Small instances are explored; which combinations fire in none of them is counted ([`NeverFired`]). The
//! system in which those that mix phases can't fire ([`paramcheck_model::phases`]) is put to the engine. Its
//! proof is none of the given system: that they never fire in a larger instance either, nothing shows.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_invariants::firing::{Alive, InteractionFiring, firings};
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_model::component::PortId;
use paramcheck_model::error::NamedError;
use paramcheck_model::error::structure::Relation;
use paramcheck_model::phases::Phases;
use paramcheck_model::rule::{InteractionId, RuleId};
use paramcheck_model::system::System;
use paramcheck_text::limits::Budget;

use super::history::proved;
use crate::bounded_exploration::{each_net, see_firings};
use crate::vacuity::simple_after;

/// Markings visited to see what fires.
const MAX_STATES: usize = 20_000;
/// Systems with more combinations are not looked at.
const MAX_COMBINATIONS: usize = 5_000;
/// How many joins of the engine a question about the split system may take.
const EFFORT: u64 = 40_000_000;
/// How much work the questions about it may be, in looks at the budget.
const MAX_WORK: u64 = 1_000_000;

/// An interaction some of whose combinations of transitions never fired.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NeverFired {
    /// The rule.
    pub rule: RuleId,
    /// The interaction of the rule.
    pub interaction: InteractionId,
    /// How many combinations it has.
    pub all: usize,
    /// How many of them never fired.
    pub never: usize,
    /// One that did not.
    pub example: InteractionFiring,
    /// How many other interactions have such combinations.
    pub others: usize,
    /// Every instance with at most this many components was explored.
    pub up_to_size: usize,
}

/// Ports of which each phase needs one of its own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SplitPorts {
    /// The interaction of which most combinations mix phases, with those that never fired.
    pub never_fired: NeverFired,
    /// The ports, ascending, each with the names that take its place.
    pub ports: Vec<(PortId, Vec<String>)>,
    /// The phases.
    pub phases: Phases,
    /// The kinds of invariants by which the error is proved then.
    pub kinds: Vec<InvariantKind>,
}

/// What was seen to fire in small instances, and what was not.
pub(super) struct Seen {
    fired: Vec<InteractionFiring>,
    never: Vec<InteractionFiring>,
    up_to_size: usize,
}

impl Seen {
    /// Explores small instances. `None` where some reachable rule is in no instance that was explored to its
    /// end, or where nothing is left that never fired.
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
                    system.types.iter().map(|one| one.transitions_on(picked.port).count()).sum()
                });
                let more = choices.chain(picked).fold(1, usize::saturating_mul);
                if more.saturating_add(all.len()) > MAX_COMBINATIONS {
                    return None;
                }
                all.extend(firings(system, id, interaction));
            }
        }
        // For each rule, the size of the smallest instance that uses it.
        let (mut first_uses, mut alive, mut left) = (BTreeMap::new(), Alive::default(), MAX_STATES);
        let up_to_size = each_net(system, budget, |tree, net| {
            for node in &tree.nodes {
                first_uses.entry(node.rule).or_insert(tree.size());
            }
            see_firings(net, &mut left, budget, &mut alive)
        })?;
        let is_covered =
            reachable_rules().all(|(id, _)| first_uses.get(&id).is_some_and(|&size| size <= up_to_size));
        let (fired, never): (Vec<_>, Vec<_>) = all.into_iter().partition(|one| alive.contains(one));
        (is_covered && !never.is_empty()).then_some(Seen { fired, never, up_to_size })
    }

    /// The interaction that has the most combinations of those that never fired and are `counted`.
    pub(super) fn most(&self, counted: impl Fn(&InteractionFiring) -> bool) -> Option<NeverFired> {
        let never_in = |rule, interaction| {
            self.never.iter().filter(move |one| one.rule == rule && one.interaction == interaction)
        };
        let places: BTreeSet<(RuleId, InteractionId)> =
            self.never.iter().filter(|one| counted(one)).map(|one| (one.rule, one.interaction)).collect();
        let number = |&(rule, interaction): &(RuleId, InteractionId)| {
            never_in(rule, interaction).filter(|one| counted(one)).count()
        };
        // The first of those with the most.
        let &(rule, interaction) = places.iter().rev().max_by_key(|place| number(place))?;
        let example = never_in(rule, interaction).find(|one| counted(one))?.clone();
        let never = never_in(rule, interaction).count();
        let fired =
            self.fired.iter().filter(|one| one.rule == rule && one.interaction == interaction).count();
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

    /// The ports to split, where that is what a proof lacks.
    pub(super) fn settling(
        &self,
        system: &System,
        error: &NamedError,
        budget: &Budget,
    ) -> Option<SplitPorts> {
        // The split system has other ports and fewer interactions: `meets` would mean something else there.
        if error.formula.relations().iter().any(|one| matches!(one, Relation::Meets(..))) {
            return None;
        }
        let combinations = |firings: &'_ [InteractionFiring]| {
            firings.iter().map(|one| one.combination.clone()).collect::<Vec<_>>()
        };
        let phases = Phases::new(system, &combinations(&self.fired), &combinations(&self.never));
        let never_fired = self.most(|one| phases.mixes(&one.combination))?;
        budget.check().ok()?;
        let choice = simple_after(vec![InvariantKind::TRAP, InvariantKind::Parity]);
        let kinds = proved(&phases.split(system), error, &choice, EFFORT, &budget.with_work(MAX_WORK))?;
        let ports = system.ports.indices().filter(|&port| phases.of_port(port) > 1);
        let ports = ports.map(|port| (port, phases.names(system, port))).collect();
        Some(SplitPorts { never_fired, ports, phases, kinds })
    }
}
