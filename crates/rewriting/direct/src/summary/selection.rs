//! The choices of a quantified interaction that a query is about: all choices, those of one firing, or those
//! that are not dropped.
//!
//! A [`Selection`] gives each participant a menu of transitions, and contains every choice from these menus.

use paramcheck_rewriting_model::component::{PortId, TransitionId, TypeId};
use paramcheck_rewriting_model::quantified_interaction::{Quantifier, Region};
use paramcheck_rewriting_model::rule::{InteractionId, RuleId, VariableId};
use paramcheck_rewriting_model::system::System;

use crate::firing::{Choice, InteractionFiring, firings, menu};

/// The reason for tracking choices.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Purpose {
    /// They are steps: a set must be preserved by them, and a marking that enables one is not a deadlock.
    Step,
    /// They may be dead: the query searches for a marking that enables one.
    Suspect,
    /// They never fire: a marking that enables one is not reachable.
    Dropped,
}

/// Transitions that a participant may take.
pub(super) type Menu = Vec<(TypeId, TransitionId)>;

/// A quantified participant without its region.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Term {
    /// The bit of a `some`; 0 for `all`.
    pub pick: u16,
    pub port: PortId,
    pub menu: Menu,
}

/// A subset of the choices of one quantified interaction.
#[derive(Clone, Debug)]
pub(crate) struct Selection<'a> {
    pub(super) purpose: Purpose,
    pub(super) rule: RuleId,
    interaction: InteractionId,
    pub(super) named: Vec<(VariableId, Menu)>,
    pub(super) terms: Vec<(Term, &'a Region)>,
}

impl<'a> Selection<'a> {
    /// Returns all choices of every quantified interaction in a reachable rule.
    pub(crate) fn all(system: &'a System) -> impl Iterator<Item = Self> {
        let reachable =
            system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable);
        reachable.flat_map(move |(id, rule)| {
            rule.interactions
                .indices()
                .filter_map(move |interaction| Self::whole(system, Purpose::Step, id, interaction))
        })
    }

    /// Returns the choices of `firing`, or `None` if its interaction is not quantified.
    pub(crate) fn of(system: &'a System, purpose: Purpose, firing: &InteractionFiring) -> Option<Self> {
        let mut selection = Self::whole(system, purpose, firing.rule, firing.interaction)?.only(firing);
        if let Some(Choice { quantified, component, transition }) = firing.choice {
            // "One of these components takes this transition" is an additional `some`.
            let pick = 1 << system.rules[firing.rule].interactions[firing.interaction].picked().count();
            let (Term { port, .. }, region) = selection.terms[quantified];
            selection.terms.push((Term { pick, port, menu: vec![(component, transition)] }, region));
        }
        Some(selection)
    }

    /// Returns the choices that belong to none of the `dropped` firings.
    pub(super) fn without(mut self, system: &System, dropped: &[InteractionFiring]) -> Vec<Self> {
        let rule = self.rule;
        let interaction = self.interaction;
        let own = || dropped.iter().filter(|firing| (firing.rule, firing.interaction) == (rule, interaction));
        for Choice { quantified, component, transition } in own().filter_map(|firing| firing.choice) {
            self.terms[quantified].0.menu.retain(|&other| other != (component, transition));
        }
        if own().all(|firing| firing.choice.is_some()) {
            return vec![self];
        }
        let left = firings(system, rule, interaction)
            .into_iter()
            .filter(|candidate| own().all(|other| other != candidate));
        left.map(|firing| self.clone().only(&firing)).collect()
    }

    fn whole(system: &'a System, purpose: Purpose, rule: RuleId, interaction: InteractionId) -> Option<Self> {
        let definition = Some(&system.rules[rule].interactions[interaction])
            .filter(|definition| definition.is_quantified())?;
        let menu = |port| menu(system, system.types.indices(), port);
        let named = definition.participants.iter().map(|&(port, variable)| (variable, menu(port))).collect();
        let mut picked = 0;
        let terms = definition.quantified.iter().map(|term| {
            let is_picked = u16::from(term.quantifier == Quantifier::Some);
            let pick = is_picked << picked;
            picked += is_picked;
            (Term { pick, port: term.port, menu: menu(term.port) }, &term.region)
        });
        Some(Selection { purpose, rule, interaction, named, terms: terms.collect() })
    }

    /// Restricts the named and the picked participants to the combination of `firing`.
    fn only(mut self, firing: &InteractionFiring) -> Self {
        let picked = self.terms.iter_mut().filter(|(term, _)| term.pick != 0).map(|(term, _)| &mut term.menu);
        let menus = self.named.iter_mut().map(|(_, menu)| menu).chain(picked);
        for (menu, &only) in menus.zip(&firing.combination) {
            *menu = vec![only];
        }
        self
    }
}
