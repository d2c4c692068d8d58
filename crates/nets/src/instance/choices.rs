//! The choices of a collective, counted and numbered without being listed.
//!
//! [`Roles`] is a [`QuantifiedInteraction`] component by component: what each may do in it. Components choose
//! independently, but that each `some` is picked once. So it is enough to know, per component and set of `some`
//! picked before it, in how many ways the rest can choose. That table is [`Choices`]. It is linear in the number
//! of components, and gives the number of choices and the choice with any number, however many there are.
//!
//! The definition that this is tested against is [`QuantifiedInteraction::choices`].

use itertools::Itertools;

use crate::instance::net::{ComponentId, Marking, Move, NetTransition};
use crate::instance::quantified_interaction::{Menu, QuantifiedInteraction};
use paramcheck_model::component::StateId;
use paramcheck_model::quantified_interaction::Quantifier;
use paramcheck_model::rule::{InteractionId, RuleId};

/// A collective that has a choice, component by component.
#[derive(Clone, Debug)]
pub struct Roles {
    /// The node of the rewriting tree.
    pub node: usize,
    /// Its rule.
    pub rule: RuleId,
    /// The interaction of the rule.
    pub interaction: InteractionId,
    /// How many `some` it has.
    pub picks: usize,
    /// Everybody who may take part, each once: the named, then the others ascending.
    pub members: Vec<Member>,
}

/// What one component may do in a collective.
#[derive(Clone, Debug)]
pub struct Member {
    /// The component.
    pub component: ComponentId,
    /// Its moves; at least one.
    pub moves: Vec<(Role, Move)>,
    /// Whether it may stay out: it is not named, and no `all` covers it.
    pub is_optional: bool,
}

/// Why a component takes part. The moves of a choice are in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// It is named.
    Named,
    /// The `some` with this position among the `some` picks it.
    Picked(usize),
    /// The `all` with this position among the quantified participants covers it.
    Covered(usize),
}

impl Role {
    /// The `some` that it uses up, as a set of bits.
    pub fn picks(self) -> usize {
        match self {
            Role::Picked(position) => 1 << position,
            Role::Named | Role::Covered(_) => 0,
        }
    }
}

impl Roles {
    /// `None` where `collective` has no choice, whatever the marking.
    pub(super) fn new(quantified_interaction: &QuantifiedInteraction) -> Option<Roles> {
        let mut picks = 0;
        let mut menus: Vec<(Role, &Menu)> = Vec::new();
        for (position, covered) in quantified_interaction.quantified.iter().enumerate() {
            let is_some = covered.quantifier == Quantifier::Some;
            let role = if is_some { Role::Picked(picks) } else { Role::Covered(position) };
            picks += usize::from(is_some);
            menus.extend(covered.members.iter().map(|menu| (role, menu)));
        }
        menus.sort_by_key(|&(role, menu)| (menu.component, role));
        let member = |own: &[(Role, &Menu)]| Member {
            component: own[0].1.component,
            moves: own.iter().flat_map(|&(role, menu)| menu.moves.iter().map(move |&m| (role, m))).collect(),
            is_optional: own.iter().all(|(role, _)| role.picks() != 0),
        };
        let named = quantified_interaction.named.iter().map(|menu| member(&[(Role::Named, menu)]));
        let others = menus.chunk_by(|one, other| one.1.component == other.1.component).map(member);
        let QuantifiedInteraction { node, rule, interaction, .. } = *quantified_interaction;
        let roles = Roles { node, rule, interaction, picks, members: named.chain(others).collect() };
        (roles.all().count() > 0).then_some(roles)
    }

    /// The choices in which everybody does what `allows` accepts; it is asked `None` for staying out.
    pub fn such_that(&self, allows: impl Fn(ComponentId, Option<&Move>) -> bool) -> Choices {
        let mut choices = Choices::default();
        choices.select(self, allows);
        choices
    }

    /// All choices.
    pub fn all(&self) -> Choices {
        self.such_that(|_, _| true)
    }

    /// The choices that are enabled in `marking`.
    pub fn enabled(&self, marking: &Marking) -> Choices {
        let mut choices = Choices::default();
        choices.select_enabled(self, |component| marking[component]);
        choices
    }

    /// A choice that takes every member from its state in `before` to that in `after`.
    pub fn between(&self, before: &Marking, after: &Marking) -> Option<NetTransition> {
        let choices = self.such_that(|id, one| match one {
            Some(one) => (one.from, one.to) == (before[id], after[id]),
            None => before[id] == after[id],
        });
        self.transitions(choices).next()
    }

    /// Some of its choices as transitions, in the order of their numbers.
    pub fn transitions(&self, choices: Choices) -> impl Iterator<Item = NetTransition> + '_ {
        (0..choices.count()).map(move |number| self.transition(&choices, number))
    }

    /// The one of `choices` with this number, which is below their count.
    pub(crate) fn transition(&self, choices: &Choices, number: usize) -> NetTransition {
        let moves = choices.moves(number).sorted_by_key(|&(role, _)| role).map(|(_, one)| one).collect();
        NetTransition { node: self.node, rule: self.rule, interaction: Some(self.interaction), moves }
    }
}

/// What a member does in one choice; `None`: it stays out.
type Part = Option<(Role, Move)>;

/// Some of the choices of one collective, numbered from 0. Its memory can be used again for others.
#[derive(Clone, Debug, Default)]
pub struct Choices {
    /// What the members may do, one member after the other.
    parts: Vec<Part>,
    /// Per member where its parts begin; one more at the end.
    starts: Vec<usize>,
    /// How many sets of `some` there are.
    sets: usize,
    /// Per member and set of `some` picked before it: in how many ways it and those after it pick the rest.
    ways: Vec<usize>,
}

impl Choices {
    /// Becomes the choices of `roles` that are enabled where components are in these states.
    pub(crate) fn select_enabled(&mut self, roles: &Roles, state: impl Fn(ComponentId) -> StateId) {
        self.select(roles, |component, one| one.is_none_or(|one| one.from == state(component)));
    }

    fn select(&mut self, roles: &Roles, allows: impl Fn(ComponentId, Option<&Move>) -> bool) {
        self.parts.clear();
        self.starts.clear();
        self.ways.clear();
        for member in &roles.members {
            let start = self.parts.len();
            let moves = member.moves.iter().filter(|(_, one)| allows(member.component, Some(one)));
            self.parts.extend(moves.copied().map(Some));
            if member.is_optional && allows(member.component, None) {
                self.parts.push(None);
            }
            if self.parts.len() == start {
                return;
            }
            self.starts.push(start);
        }
        // A step of nobody is no step.
        if !self.parts.is_empty() {
            self.starts.push(self.parts.len());
            self.count_ways(roles);
        }
    }

    fn count_ways(&mut self, roles: &Roles) {
        self.sets = 1 << roles.picks;
        // Behind the last member everything must be picked.
        self.ways.resize(self.starts.len() * self.sets - 1, 0);
        self.ways.push(1);
        for member in (0..roles.members.len()).rev() {
            for picked in 0..self.sets {
                let ways = self.options(member, picked).map(|(_, _, ways)| ways);
                self.ways[member * self.sets + picked] = ways.fold(0, usize::saturating_add);
            }
        }
    }

    /// What a member can do after `picked`: each with what is picked then, and the ways to go on.
    fn options(&self, member: usize, picked: usize) -> impl Iterator<Item = (Part, usize, usize)> + '_ {
        self.parts[self.starts[member]..self.starts[member + 1]].iter().filter_map(move |&part| {
            let picks = part.map_or(0, |(role, _)| role.picks());
            let then = picked | picks;
            (picked & picks == 0).then(|| (part, then, self.ways[(member + 1) * self.sets + then]))
        })
    }

    /// How many they are, saturating.
    pub fn count(&self) -> usize {
        self.ways.first().copied().unwrap_or(0)
    }

    /// The moves of the choice with this number, which is below the count, in the order of the members.
    pub fn moves(&self, mut number: usize) -> impl Iterator<Item = (Role, Move)> + '_ {
        let mut picked = 0;
        (0..self.starts.len() - 1).filter_map(move |member| {
            for (part, then, ways) in self.options(member, picked) {
                if number < ways {
                    picked = then;
                    return part;
                }
                number -= ways;
            }
            None
        })
    }
}
