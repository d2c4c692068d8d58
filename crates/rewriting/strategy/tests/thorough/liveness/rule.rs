//! A naive implementation of the proof rule about limits, for one instance, with mistakes that can be planted. It tries
//! every set of transitions and every marking.

use std::collections::{BTreeSet, HashSet};

use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::live::Strength;
use paramcheck_rewriting_unfolding::net::{ComponentId, Marking, Move, NetTransitionId};

use crate::fair::reference::{Action, Semantics};

/// An unsound variant of the rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mistake {
    FairnessPerStep,
    WeakIsStrong,
    ProgressIsWeak,
    /// An idle, weakly fair action needs a participant that is never ready.
    BlockerIsNeverReady,
    /// An idle, strongly fair action is disabled in every combination of recurring states.
    StrongOnTheProduct,
    OneWitnessForAll,
    /// If an action fires, all its transitions do.
    AllLabelsAreUsed,
    /// Traps and siphons need not be closed under one of the recurring steps.
    StepIgnoredInClosedSets,
    /// Two states are merged, and a port is ready if it is so in one of them.
    ReadyInSomeValuation,
}

type Place = (ComponentId, StateId);

pub(super) struct Rule<'a> {
    pub(super) semantics: &'a Semantics<'a>,
    pub(super) mistake: Option<Mistake>,
}

impl Rule<'_> {
    fn makes(&self, mistake: Mistake) -> bool {
        self.mistake == Some(mistake)
    }

    fn moves(&self, id: &NetTransitionId) -> &[Move] {
        &self.semantics.net.transitions()[*id].moves
    }

    fn enables(&self, marking: &Marking, action: &Action) -> bool {
        let is_merged = |own: &Move| {
            self.makes(Mistake::ReadyInSomeValuation)
                && own.from.index() + marking[own.component].index() == 1
        };
        action
            .steps
            .iter()
            .any(|id| self.moves(id).iter().all(|own| marking[own.component] == own.from || is_merged(own)))
    }

    /// Whether the rule admits a limit whose witnesses lie in `region`.
    pub(super) fn has_limit(&self, region: &HashSet<Marking>) -> bool {
        let mut actions = self.semantics.actions.clone();
        if self.makes(Mistake::FairnessPerStep) {
            let divided = |action: &Action| {
                action.steps.iter().map(|id| Action { steps: vec![*id], ..*action }).collect_vec()
            };
            actions = actions.iter().flat_map(divided).collect();
        }
        for action in &mut actions {
            action.strength = match (self.mistake, action.strength) {
                (Some(Mistake::WeakIsStrong), Strength::Weak) => Strength::Strong,
                (Some(Mistake::ProgressIsWeak), Strength::Progress) => Strength::Weak,
                (_, strength) => strength,
            };
        }
        self.semantics.net.transitions().indices().powerset().skip(1).any(|fired| {
            let (idle, busy): (Vec<_>, Vec<_>) =
                actions.iter().partition(|own| own.steps.iter().all(|id| !fired.contains(id)));
            let is_partial = busy.iter().flat_map(|own| &own.steps).any(|id| !fired.contains(id));
            !(is_partial && self.makes(Mistake::AllLabelsAreUsed))
                && self
                    .recurring_states(&fired)
                    .any(|states| self.is_feasible(&fired, &idle, &states, region))
        })
    }

    /// The choices of states for all components, among which each cycles by the transitions `fired`.
    fn recurring_states(&self, fired: &[NetTransitionId]) -> impl Iterator<Item = Vec<Vec<StateId>>> + use<> {
        let choices = self.semantics.net.components().enumerate().map(|(id, component)| {
            let moves =
                fired.iter().flat_map(|own| self.moves(own)).filter(|own| own.component == id).collect_vec();
            let states = moves.iter().flat_map(|own| [own.from, own.to]).unique().collect_vec();
            let successors = |state| moves.iter().filter(move |own| own.from == state).map(|own| own.to);
            match states.iter().all(|state| reachable([*state], successors).len() == states.len()) {
                _ if moves.is_empty() => {
                    (0..component.state_count).map(|state| vec![StateId::new(state)]).collect()
                }
                true => vec![states],
                false => Vec::new(),
            }
        });
        choices.collect_vec().into_iter().multi_cartesian_product()
    }

    fn is_feasible(
        &self,
        fired: &[NetTransitionId],
        idle: &[&Action],
        states: &[Vec<StateId>],
        region: &HashSet<Marking>,
    ) -> bool {
        let product = states
            .iter()
            .map(|own| own.iter().copied())
            .multi_cartesian_product()
            .map(Marking::from_iter)
            .collect_vec();
        let of = |strength| idle.iter().filter(move |own| own.strength == strength);
        let is_fair = |marking: &Marking| of(Strength::Strong).all(|own| !self.enables(marking, own));
        let closing = &fired[usize::from(self.makes(Mistake::StepIgnoredInClosedSets))..];
        let is_late = |marking: &&Marking| {
            region.contains(*marking) && is_fair(marking) && self.marks_closed_sets(marking, closing, states)
        };
        let net = self.semantics.net;
        let late = product.iter().filter(is_late).collect_vec();
        let is_never_ready = |own: &Move| !states[own.component.index()].contains(&own.from);
        let is_weakly_fair = match self.mistake {
            Some(Mistake::BlockerIsNeverReady) => of(Strength::Weak)
                .flat_map(|own| &own.steps)
                .all(|id| self.moves(id).iter().any(is_never_ready)),
            Some(Mistake::OneWitnessForAll) => {
                late.iter().any(|marking| of(Strength::Weak).all(|own| !self.enables(marking, own)))
            }
            _ => of(Strength::Weak).all(|own| late.iter().any(|marking| !self.enables(marking, own))),
        };
        is_weakly_fair
            && (!self.makes(Mistake::StrongOnTheProduct) || product.iter().all(is_fair))
            && fired.iter().all(|id| {
                late.iter().any(|marking| net.fire(*id, marking).is_some_and(|next| late.contains(&&next)))
            })
    }

    /// Whether `marking` marks every trap and every siphon of `fired` among the recurring states.
    fn marks_closed_sets(
        &self,
        marking: &Marking,
        fired: &[NetTransitionId],
        states: &[Vec<StateId>],
    ) -> bool {
        let places =
            marking.indices().flat_map(|id| states[id.index()].iter().map(move |state| (id, *state)));
        let empty: BTreeSet<Place> = places.filter(|(id, state)| marking[*id] != *state).collect();
        [false, true].into_iter().all(|is_trap| {
            let side = |id, is_source: bool| {
                self.moves(id)
                    .iter()
                    .map(move |own| (own.component, if is_source { own.from } else { own.to }))
            };
            let mut set = empty.clone();
            while let Some(id) = fired.iter().find(|id| {
                side(id, is_trap).any(|own| set.contains(&own))
                    && side(id, !is_trap).all(|own| !set.contains(&own))
            }) {
                for own in side(id, is_trap) {
                    set.remove(&own);
                }
            }
            set.is_empty()
        })
    }
}
