//! The choices of a quantified interaction, counted and numbered without being listed.
//!
//! [`Roles`] describes a [`QuantifiedInteraction`] by the options of each component. Components choose
//! independently, except that each `some` must be filled exactly once. So it suffices to know, for each
//! component and each set of `some` filled before it, the number of ways to complete the choice. [`Choices`]
//! is that table. Its size is linear in the number of components, and it yields both the number of choices
//! and the choice with a given number.
//!
//! The reference implementation is [`QuantifiedInteraction::choices`].

use itertools::Itertools;
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::quantified_interaction::Quantifier;
use paramcheck_rewriting_rules::rule::{InteractionId, RuleId};

use crate::net::{ComponentId, Marking, Move, NetTransition};
use crate::quantified_interaction::{Menu, QuantifiedInteraction};

/// A quantified interaction with at least one choice, described component by component.
#[derive(Clone, Debug)]
pub struct Roles {
    /// The node of the rewriting tree.
    pub node: usize,
    /// Its rule.
    pub rule: RuleId,
    /// The interaction of the rule.
    pub interaction: InteractionId,
    /// The number of `some` participants.
    pub picks: usize,
    /// The possible participants, each once: first the named ones, then the others in ascending order.
    pub members: Vec<Member>,
}

/// The options of one component in a quantified interaction.
#[derive(Clone, Debug)]
pub struct Member {
    /// The component.
    pub component: ComponentId,
    /// Its moves; at least one.
    pub moves: Vec<(Role, Move)>,
    /// Whether it may stay out: it is not named, and no `all` covers it.
    pub is_optional: bool,
}

/// The reason why a component takes part. The moves of a choice are sorted by role.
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
    /// The `some` that this role fills, as a bit set.
    pub fn picks(self) -> usize {
        match self {
            Role::Picked(position) => 1 << position,
            Role::Named | Role::Covered(_) => 0,
        }
    }
}

impl Roles {
    /// Returns `None` if the interaction has no choice in any marking.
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
        let member = |menus: &[(Role, &Menu)]| Member {
            component: menus[0].1.component,
            moves: menus
                .iter()
                .flat_map(|&(role, menu)| menu.moves.iter().map(move |&m| (role, m)))
                .collect(),
            is_optional: menus.iter().all(|(role, _)| role.picks() != 0),
        };
        let named = quantified_interaction.named.iter().map(|menu| member(&[(Role::Named, menu)]));
        let others = menus.chunk_by(|one, other| one.1.component == other.1.component).map(member);
        let QuantifiedInteraction { node, rule, interaction, .. } = *quantified_interaction;
        let roles = Roles { node, rule, interaction, picks, members: named.chain(others).collect() };
        (roles.all().count() > 0).then_some(roles)
    }

    /// The choices in which `allows` accepts every member's move. `None` represents not taking part.
    fn such_that(&self, allows: impl Fn(ComponentId, Option<&Move>) -> bool) -> Choices {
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
        let choices = self.such_that(|id, taken| match taken {
            Some(taken) => (taken.from, taken.to) == (before[id], after[id]),
            None => before[id] == after[id],
        });
        self.transitions(choices).next()
    }

    /// The given choices as transitions, in the order of their numbers.
    pub fn transitions(&self, choices: Choices) -> impl Iterator<Item = NetTransition> + '_ {
        (0..choices.count()).map(move |number| self.transition(&choices, number))
    }

    /// The choice with this `number`, which must be less than `choices.count()`.
    pub(crate) fn transition(&self, choices: &Choices, number: usize) -> NetTransition {
        assert!(number < choices.count(), "the choice exists");
        let moves = choices.moves(number).sorted_by_key(|&(role, _)| role).map(|(_, taken)| taken).collect();
        NetTransition { node: self.node, rule: self.rule, interaction: Some(self.interaction), moves }
    }
}

/// A member's role and move in one choice; `None` if it does not take part.
type Part = Option<(Role, Move)>;

/// A subset of the choices of one quantified interaction, numbered from 0. Its buffers can be reused.
#[derive(Clone, Debug, Default)]
pub struct Choices {
    /// The options of all members, concatenated.
    parts: Vec<Part>,
    /// The start of each member's options in `parts`, followed by the end.
    starts: Vec<usize>,
    /// The number of subsets of the `some` participants.
    sets: usize,
    /// For each member and each set of `some` filled before it, the number of ways to complete the choice.
    ways: Vec<usize>,
}

impl Choices {
    /// Selects the choices of `roles` that are enabled when the components are in the given states.
    pub fn select_enabled(&mut self, roles: &Roles, state: impl Fn(ComponentId) -> StateId) {
        self.select(roles, |component, taken| {
            taken.is_none_or(|local_move| local_move.from == state(component))
        });
    }

    fn select(&mut self, roles: &Roles, allows: impl Fn(ComponentId, Option<&Move>) -> bool) {
        self.parts.clear();
        self.starts.clear();
        self.ways.clear();
        for member in &roles.members {
            let start = self.parts.len();
            let moves = member.moves.iter().filter(|(_, taken)| allows(member.component, Some(taken)));
            self.parts.extend(moves.copied().map(Some));
            if member.is_optional && allows(member.component, None) {
                self.parts.push(None);
            }
            if self.parts.len() == start {
                return;
            }
            self.starts.push(start);
        }
        // A step needs at least one participant.
        if !self.parts.is_empty() {
            self.starts.push(self.parts.len());
            self.count_ways(roles);
        }
    }

    fn count_ways(&mut self, roles: &Roles) {
        self.sets = 1 << roles.picks;
        // After the last member, every `some` must be filled.
        self.ways.resize(self.starts.len() * self.sets - 1, 0);
        self.ways.push(1);
        for member in (0..roles.members.len()).rev() {
            for picked in 0..self.sets {
                let ways = self.options(member, picked).map(|(_, _, ways)| ways);
                self.ways[member * self.sets + picked] = ways.fold(0, usize::saturating_add);
            }
        }
    }

    /// A member's options after `picked`, each with the resulting set and its number of completions.
    fn options(&self, member: usize, picked: usize) -> impl Iterator<Item = (Part, usize, usize)> + '_ {
        self.parts[self.starts[member]..self.starts[member + 1]].iter().filter_map(move |&part| {
            let picks = part.map_or(0, |(role, _)| role.picks());
            let then = picked | picks;
            (picked & picks == 0).then(|| (part, then, self.ways[(member + 1) * self.sets + then]))
        })
    }

    /// The number of choices, saturating.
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
