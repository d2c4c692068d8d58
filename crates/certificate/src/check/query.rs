//! What one proof is about: an error, and the interactions that no longer count.
//!
//! Of the net transitions that a rule stands for, two things matter. For a marking: whether one is
//! enabled, or one that was dropped (then the marking is not reachable). For a set of places: whether
//! every transition that is left keeps the invariant. Both are answered here, from the model alone.

use std::collections::BTreeMap;

use rustc_hash::FxHashSet;
use smallvec::{SmallVec, smallvec};

use super::base::{Combination, Part, Place};
use super::formula::Formula;
use super::kind::Kind;
use super::rejection::Section;
use crate::data::ErrorState;
use paramcheck_model::component::{PortId, StateId, TypeId};
use paramcheck_model::error::structure::Relation;
use paramcheck_model::rule::{Interaction, InteractionId, RuleId, VariableId};
use paramcheck_model::system::System;

/// How many transitions have which pre and post, ascending.
type Ways = SmallVec<[((i64, i64), u128); 2]>;

/// Per rule and list of its variables, the places at which their components are known never to be together.
pub(super) type Excluded = BTreeMap<(RuleId, Vec<VariableId>), FxHashSet<Vec<Place>>>;

/// An error and what was dropped.
pub(super) struct Query<'a> {
    /// The model.
    pub(super) system: &'a System,
    /// The proof in the certificate that answers this question.
    pub(super) section: Section,
    /// Whether a configuration may cover markings of another error state: see [`Query::nearer_state`].
    pub(super) allows_nearer: bool,
    /// The error.
    pub formula: Formula,
    /// Whose pre-places being marked somewhere is the error; `None` where the error is the model's.
    pub(super) suspect: Option<&'a Combination>,
    /// The dropped interactions, each once.
    pub(super) dropped: &'a [Combination],
    /// Places that no reachable marking has together.
    pub(super) excluded: &'a Excluded,
    /// Which places offer which ports.
    pub(super) offers: &'a FxHashSet<(TypeId, StateId, PortId)>,
}

/// Which places of `system` offer which ports.
pub(super) fn offers(system: &System) -> FxHashSet<(TypeId, StateId, PortId)> {
    let mut offers = FxHashSet::default();
    for (id, component) in system.types.enumerate() {
        for transition in component.transitions.iter() {
            if let Some(port) = transition.port {
                offers.insert((id, transition.from, port));
            }
        }
    }
    offers
}

/// Something that a marking of the components of one rule may do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Item {
    /// Enable a transition of an interaction.
    Interaction {
        /// The interaction.
        id: InteractionId,
        /// Its ports.
        ports: Vec<PortId>,
        /// The pre-places of its dropped transitions.
        dropped: Vec<Vec<Place>>,
    },
    /// Tie the components that an interaction names, whatever their states.
    Tie {
        /// Their ports and variables.
        named: Vec<(PortId, VariableId)>,
    },
    /// Mark places that exclude each other.
    Excluded {
        /// Each such list of places.
        places: FxHashSet<Vec<Place>>,
    },
    /// Make a pattern occur.
    Pattern {
        /// Its bit in error states.
        bit: usize,
        /// Per variable the places that match.
        matches: Vec<Vec<Place>>,
    },
}

/// What an item does in a marking.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Effect {
    /// Nothing.
    Nothing,
    /// A transition is enabled.
    Liveness,
    /// The pattern with this bit occurs.
    Pattern(usize),
    /// A dropped transition is enabled, or two places exclude each other: such a marking is not reachable.
    Impossible,
}

impl Query<'_> {
    /// Whether it matters which transitions a marking enables.
    pub(super) fn follows_enabling(&self) -> bool {
        self.formula.has_deadlock() || self.suspect.is_some() || !self.dropped.is_empty()
    }

    /// The interactions of a rule but its collectives, and its patterns, each with its variables.
    pub(super) fn items(&self, rule_id: RuleId) -> Vec<(Vec<VariableId>, Item)> {
        let rule = &self.system.rules[rule_id];
        let mut items = Vec::new();
        for (id, interaction) in rule.interactions.enumerate().filter(|(_, one)| !one.is_quantified()) {
            let (ports, variables) = interaction.participants.iter().copied().unzip();
            let dropped = self.dropped_of(rule_id, id).map(pre_places).collect();
            items.push((variables, Item::Interaction { id, ports, dropped }));
        }
        let mut relations = self.formula.structures().iter().flat_map(|formula| formula.relations());
        if relations.any(|relation| matches!(relation, Relation::Meets(..))) {
            let named = rule.interactions.iter().map(|interaction| interaction.participants.clone());
            items.extend(named.map(|named| (named.iter().map(|one| one.1).collect(), Item::Tie { named })));
        }
        for ((_, variables), places) in self.excluded.iter().filter(|((rule, _), _)| *rule == rule_id) {
            items.push((variables.clone(), Item::Excluded { places: places.clone() }));
        }
        match self.suspect {
            Some(suspect)
                if suspect.rule == rule_id && !rule.interactions[suspect.interaction].is_quantified() =>
            {
                let participants = &rule.interactions[suspect.interaction].participants;
                let variables = participants.iter().map(|(_, variable)| *variable).collect();
                let matches = pre_places(suspect).into_iter().map(|place| vec![place]).collect();
                items.push((variables, Item::Pattern { bit: 0, matches }));
            }
            Some(_) => {}
            None => {
                for pattern in &rule.patterns {
                    if let Some(bit) = self.formula.bit_of(pattern.group) {
                        let (variables, matches) = pattern.conditions.iter().cloned().unzip();
                        items.push((variables, Item::Pattern { bit, matches }));
                    }
                }
            }
        }
        items
    }

    /// An error state that may stand for `state` because it is nearer to the error: the suspect is enabled, or
    /// no step is. This is the order of readiness, applied to collectives that have ended already.
    pub(super) fn nearer_state(&self, state: &ErrorState) -> Option<ErrorState> {
        let mut nearer = self.allows_nearer.then(|| state.clone())?;
        if self.suspect.is_some() {
            nearer.patterns.fill(true);
        } else if !self.formula.denies_deadlock() {
            nearer.live = false;
        }
        (nearer != *state).then_some(nearer)
    }

    /// What `item` does where its variables' components are at `places`.
    pub(super) fn effect(&self, item: &Item, places: &[Place]) -> Effect {
        match item {
            Item::Interaction { ports, dropped, .. } => {
                if dropped.iter().any(|pre| pre == places) {
                    return Effect::Impossible;
                }
                let offered = |((component, state), port): (&Place, &PortId)| {
                    self.offers.contains(&(*component, *state, *port))
                };
                if places.iter().zip(ports).all(offered) { Effect::Liveness } else { Effect::Nothing }
            }
            Item::Excluded { places: listed } if listed.contains(places) => Effect::Impossible,
            Item::Excluded { .. } | Item::Tie { .. } => Effect::Nothing,
            Item::Pattern { bit, matches } => {
                let all = places.iter().zip(matches).all(|(place, matching)| matching.contains(place));
                if all { Effect::Pattern(*bit) } else { Effect::Nothing }
            }
        }
    }

    /// Whether every transition that the interaction stands for, when its variables are bound to
    /// components of the types of `parts`, keeps an invariant of kind `kind` that contains `parts` of
    /// them. Dropped transitions don't matter; where a type lacks its port there is no transition.
    ///
    /// Transitions are not listed but counted: how many have which pre and post. A participant's part
    /// in the sums has few values, so the work is polynomial where the number of transitions
    /// is exponential; from the counts the dropped ones are taken away.
    pub(super) fn keeps(&self, rule: RuleId, id: InteractionId, kind: Kind, parts: &[&Part]) -> bool {
        let interaction: &Interaction = &self.system.rules[rule].interactions[id];
        let mut ways: Ways = smallvec![((0, 0), 1)];
        for ((port, _), part) in interaction.participants.iter().zip(parts) {
            let mut next = Ways::new();
            for (_, transition) in self.system.types[part.component].transitions_on(*port) {
                let (takes, gives) = (part.weight(transition.from), part.weight(transition.to));
                for &((pre, post), count) in &ways {
                    let sums = (pre + takes, post + gives);
                    match next.binary_search_by_key(&sums, |way| way.0) {
                        Ok(at) => next[at].1 = next[at].1.saturating_add(count),
                        Err(at) => next.insert(at, (sums, count)),
                    }
                }
            }
            ways = next;
        }
        for combination in self.dropped_of(rule, id) {
            let types = combination.moves.iter().map(|(component, _, _)| *component);
            if !types.eq(parts.iter().map(|part| part.component)) {
                continue;
            }
            let (mut pre, mut post) = (0, 0);
            for ((_, from, to), part) in combination.moves.iter().zip(parts) {
                pre += part.weight(*from);
                post += part.weight(*to);
            }
            if let Some((_, count)) = ways.iter_mut().find(|way| way.0 == (pre, post)) {
                *count = count.saturating_sub(1);
            }
        }
        ways.iter().all(|((pre, post), count)| *count == 0 || kind.admits(*pre, *post))
    }

    /// Whether every internal transition of a component keeps an invariant that contains `part` of it.
    pub(super) fn keeps_internal(&self, kind: Kind, part: &Part) -> bool {
        self.system.types[part.component]
            .internal_transitions()
            .all(|(_, transition)| kind.admits(part.weight(transition.from), part.weight(transition.to)))
    }

    fn dropped_of(&self, rule: RuleId, id: InteractionId) -> impl Iterator<Item = &Combination> {
        self.dropped.iter().filter(move |dropped| (dropped.rule, dropped.interaction) == (rule, id))
    }
}

/// The pre-places of a combination.
fn pre_places(combination: &Combination) -> Vec<Place> {
    combination.moves.iter().map(|(component, from, _)| (*component, *from)).collect()
}

#[cfg(test)]
mod tests;
