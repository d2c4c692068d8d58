//! The conditions on recurrent sets for the actions of a junction: what is true of a recurrent set if a step fires
//! infinitely often, and what is true if no step of an action does. `docs/internals/liveness.md` proves them.
//!
//! A requirement whose feature the certificate does not list is left out, which is sound.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::live::Strength;
use paramcheck_rewriting_rules::live::action::{Action, Party, Role, Scope};
use paramcheck_rewriting_rules::live::numbering::{SOURCE, Set, TARGET, complement};
use paramcheck_rewriting_rules::rule::{RuleId, VariableId};

use super::demands::Demands;
use super::outline::{Outline, OutlineStore, Requirement};
use super::query::{LivenessQuery, hold, malformed};
use crate::check::rejection::Rejection;
use crate::data::live::{Closed, Feature, Flags, Labels, Moment, Test};

/// A positive formula about a recurrent set.
pub(super) enum Condition {
    And(Vec<Condition>),
    Or(Vec<Condition>),
    /// The component in a slot satisfies these demands.
    Demands(usize, u32),
    /// These facts hold. They have no slots.
    Facts(Box<Outline>),
}

const TRUTH: Condition = Condition::And(Vec::new());

/// The conditions of an action.
pub(super) struct Conditions {
    /// The steps, each with the condition that holds if it fires infinitely often.
    pub(super) steps: Vec<(Vec<Party>, Condition)>,
    /// The condition if none of them does, and the condition otherwise.
    pub(super) cases: [Condition; 2],
    /// Whether the steps are dropped. They still count for the invariants.
    pub(super) is_dropped: bool,
}

/// The statement that some components take one of `takes` infinitely often, or pass a test for `places`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Statement {
    /// The component of a variable, `count` components of a scope, or all but `count`.
    subject: Role,
    count: usize,
    takes: Set,
    places: Set,
}

/// Statements that hold together.
type Way = BTreeSet<Statement>;

/// A parameter with its transitions. A candidate for the parameter does not count if it takes one of them.
type Exempt<'e> = Option<(usize, &'e Set)>;

/// Derives the conditions for a junction whose slots have these variables and types.
pub(super) struct Deriver<'d> {
    pub(super) query: &'d LivenessQuery<'d>,
    pub(super) store: &'d mut OutlineStore,
    pub(super) rule: RuleId,
    pub(super) slots: &'d [(VariableId, TypeId)],
}

fn flags(flags: Flags) -> Condition {
    Condition::Facts(Box::new(Outline { flags, ..Outline::default() }))
}

/// Returns the condition that the recurrent set has a kind of witness with this priority, whose own witness
/// satisfies `condition`.
fn ranked(priority: usize, condition: Condition) -> Condition {
    let [other_kind, this_kind] =
        [0, 1].map(|is_own| Flags { rank: 2 * priority as u32 + is_own, ..Flags::default() });
    Condition::Or(vec![Condition::And(vec![flags(this_kind), condition]), flags(other_kind)])
}

/// Unites two ways that are about the states in one marking. Returns `None` if no marking satisfies both.
fn at_once(one: &Way, other: &Way) -> Option<Way> {
    let both = one | other;
    let bounds = |statement: &Statement, bound: &Statement| match (&statement.subject, &bound.subject) {
        (Role::Named(x), Role::Named(y)) => x == y,
        (Role::Some(x), Role::All(y)) => x == y && bound.count == 0,
        (Role::All(x), Role::All(y)) => x == y && statement.count + bound.count == 0,
        _ => false,
    };
    let each = both.iter().map(|statement| {
        let bounding = both.iter().filter(|bound| bounds(statement, bound));
        let places = bounding.fold(statement.places.clone(), |places, bound| &places & &bound.places);
        (!places.is_clear() || matches!(statement.subject, Role::All(_)))
            .then(|| Statement { places, ..statement.clone() })
    });
    each.collect()
}

impl Deriver<'_> {
    fn requirement(
        &mut self,
        Scope { region, named }: Scope,
        feature: &Feature<Set>,
        count: usize,
    ) -> Option<Condition> {
        let rule = &self.query.system.rules[self.rule];
        let requirement = Requirement {
            feature: self.query.features.iter().position(|known| known == feature)?,
            count: count as u8,
            atoms: (0..rule.atoms.len()).filter(|atom| region.covers(*atom)).collect(),
            named,
            beyond: region.beyond(rule.head),
        };
        Some(Condition::Facts(Box::new(self.store.require(self.query, requirement))))
    }

    /// A named component with transitions must take one of them.
    fn condition(&mut self, Statement { subject, count, takes, places }: Statement, test: Test) -> Condition {
        let (scope, is_negated) = match subject {
            Role::Named(variable) => {
                let slot = self.slots.partition_point(|(other, _)| *other < variable);
                let free = Demands::free(self.query, self.slots[slot].1);
                let demands =
                    if takes.is_clear() { free.passing(test, &places) } else { free.taking(&takes) };
                return Condition::Demands(slot, self.store.slots.intern(self.query, demands));
            }
            Role::Some(_) if takes.is_clear() && places.is_clear() => return Condition::Or(Vec::new()),
            // Counts end at two.
            Role::All(_) if count >= 2 => return TRUTH,
            Role::Some(scope) => (scope, false),
            Role::All(scope) => (scope, true),
        };
        self.requirement(scope, &Feature::Atom { is_negated, takes, test, places }, count).unwrap_or(TRUTH)
    }

    fn one_of(&mut self, ways: impl IntoIterator<Item = Way>, test: Test) -> Condition {
        let condition = |way: Way| {
            Condition::And(way.into_iter().map(|statement| self.condition(statement, test)).collect())
        };
        Condition::Or(ways.into_iter().map(condition).collect())
    }

    fn states(&self, subject: Role, count: usize, places: Set) -> Statement {
        Statement { subject, count, takes: self.query.numbering.moves([]), places }
    }

    /// Returns the condition that each participant takes one of its `moving` transitions, or passes `test` for one
    /// `end` of the others. A member of an `all` may be picked instead, or have another type.
    fn taking_part(&mut self, parties: &[Party], moving: &[Set], end: usize, test: Test) -> Condition {
        let numbering = self.query.numbering;
        let each = parties.iter().enumerate().map(|(position, party)| {
            let roles =
                (0..parties.len()).filter(|at| *at == position || party.is_all() && parties[*at].is_picked());
            let takes = numbering.moves(roles.clone().flat_map(|at| moving[at].ones()));
            let others = roles.flat_map(|at| parties[at].moves.difference(&moving[at]));
            let mut places = numbering.places(others.map(|edge| numbering.ends[edge][end]));
            if party.is_all() {
                places.extend(party.states.zeroes());
            }
            self.condition(
                Statement { subject: party.role.clone(), count: party.is_picked().into(), takes, places },
                test,
            )
        });
        Condition::And(each.collect())
    }

    fn priority(&self, moment: Moment, parties: &[Party]) -> Option<usize> {
        let mut kinds = self.query.witness.iter().flat_map(|witness| &witness.preferred);
        let labels = || parties.iter().map(|party| &party.moves);
        kinds.position(|kind| kind.moment == moment && kind.labels.iter().eq(labels())).map(|at| at + 2)
    }

    /// Whether a step may take from a trap without giving to it, or give to a siphon without taking from it.
    fn opens(&self, parties: &[Party], Closed { is_trap, places }: &Closed<Set>) -> bool {
        let inside = |edge: usize| self.query.numbering.ends[edge].map(|end| places[end]);
        let (one, other) = if *is_trap { (SOURCE, TARGET) } else { (TARGET, SOURCE) };
        parties.iter().all(|party| party.is_all() || party.moves.ones().any(|edge| !inside(edge)[other]))
            && parties
                .iter()
                .flat_map(|party| party.moves.ones())
                .any(|edge| inside(edge)[one] && !inside(edge)[other])
    }

    /// Returns the condition for a step that fires infinitely often.
    fn firing(&mut self, parties: &[Party]) -> Result<Condition, Rejection> {
        let query = self.query;
        let numbering = self.query.numbering;
        query.spend(parties.len() * numbering.states.len() * (1 + query.exclusions.len()))?;
        let is_excluded = |end| {
            query.exclusions.iter().any(|exclusion| exclusion.contains(numbering, self.rule, parties, end))
        };
        if is_excluded(SOURCE) || is_excluded(TARGET) {
            return Ok(Condition::Or(Vec::new()));
        }

        // A type whose transitions are all self-loops only has to visit one of their states.
        let moving = parties.iter().map(|party| {
            let by_type =
                party.moves.ones().into_group_map_by(|edge| numbering.transition(*edge).0).into_values();
            numbering
                .moves(by_type.filter(|edges| !edges.iter().all(|edge| numbering.is_loop(*edge))).flatten())
        });
        let moving = moving.collect_vec();

        let closed = query.witness.iter().flat_map(|witness| &witness.closed);
        let opened = closed.rfold(0, |bits, set| bits << 1 | u32::from(self.opens(parties, set)));
        let mut conditions = vec![flags(Flags { has_steps: true, opened, ..Flags::default() })];
        conditions.push(self.taking_part(parties, &moving, SOURCE, Test::Meets));

        for (party, _) in parties
            .iter()
            .zip(&moving)
            .filter(|(party, moves)| party.parameter.is_some() || !moves.is_clear())
        {
            if let Role::Some(scope) | Role::All(scope) = party.role.clone() {
                let offer = self.requirement(scope, &Feature::Need(party.moves.clone()), 0);
                conditions.push(
                    offer.ok_or_else(|| malformed("features", "a quantified participant has no need"))?,
                );
            }
        }

        if query.witness.is_some() {
            let [before, after] =
                [Moment::Before, Moment::After].map(|moment| self.priority(moment, parties).unwrap_or(1));
            let none = vec![numbering.moves([]); parties.len()];
            let end = if after > before { TARGET } else { SOURCE };
            conditions.push(ranked(before.max(after), self.taking_part(parties, &none, end, Test::Witness)));
        }
        Ok(Condition::And(conditions))
    }

    /// Returns the statement that a participant is not ready.
    fn unready(&self, parties: &[Party], party: &Party, exempt: Exempt<'_>) -> Statement {
        let others = complement(&party.ready);
        match party.role.clone() {
            Role::Named(_) => self.states(party.role.clone(), 0, &others & &party.states),
            Role::All(scope) => self.states(Role::Some(scope), 1, &others & &party.states),
            Role::Some(scope) => {
                // Each other pick that competes for the same components may take one that is ready.
                let picks = parties
                    .iter()
                    .filter(|other| other.is_picked() && !other.states.is_disjoint(&party.states));
                let mut statement = self.states(Role::All(scope), picks.count().clamp(1, 3) - 1, others);
                statement.takes.extend(
                    exempt
                        .iter()
                        .filter(|exemption| Some(exemption.0) == party.parameter)
                        .flat_map(|exemption| exemption.1.ones()),
                );
                statement
            }
        }
    }

    /// Returns the ways for a member to be disabled: some participant is not ready, or there is none.
    fn disabled(&self, parties: &[Party], exempt: Exempt<'_>) -> Vec<Way> {
        let empty = |party: &Party| {
            party.is_all().then(|| self.states(party.role.clone(), 0, complement(&party.states)))
        };
        let each = parties.iter().map(|party| Way::from([self.unready(parties, party, exempt)]));
        each.chain(parties.iter().map(empty).collect::<Option<_>>()).collect()
    }

    /// Returns the condition for one member of an idle action.
    fn idle(&mut self, parties: &[Party], strength: Strength, exempt: Exempt<'_>) -> Condition {
        let ways = self.disabled(parties, exempt);
        if strength < Strength::Strong {
            return if strength == Strength::Weak { self.one_of(ways, Test::Meets) } else { TRUTH };
        }
        let each = parties.iter().map(|party| self.unready(parties, party, exempt));
        let of_all = each.clone().filter(|statement| matches!(statement.subject, Role::Some(_)));
        let of_all = of_all.map(|statement| Way::from([Statement { count: 2, ..statement }]));
        let two = each.combinations(2).map(Way::from_iter).chain(of_all).collect_vec();
        let in_witness = self.query.witness.as_ref().map(|_| self.one_of(ways.clone(), Test::Witness));
        let sometimes = [self.one_of(two, Test::Meets)].into_iter().chain(in_witness).collect();
        Condition::Or(vec![self.one_of(ways, Test::Within), Condition::And(sometimes)])
    }

    /// Returns the condition that some recurring marking disables all `members`.
    fn disabled_at_once(&mut self, members: &[&[Party]]) -> Result<Condition, Rejection> {
        let mut ways = BTreeSet::from([Way::new()]);
        for parties in members {
            let reasons = self.disabled(parties, None);
            self.query.spend(ways.len() * reasons.len() * self.query.numbering.states.len())?;
            for way in std::mem::take(&mut ways) {
                let extended: BTreeSet<Way> = reasons.iter().filter_map(|more| at_once(&way, more)).collect();
                ways.extend(if extended.contains(&way) { [way].into() } else { extended });
            }
            hold(ways.len(), members.len())?;
        }
        let mut conditions = vec![self.one_of(ways, Test::Meets)];
        if let Some(priority) = self.priority(Moment::Disabled, members[0]) {
            let each = members.iter().map(|parties| self.one_of(self.disabled(parties, None), Test::Witness));
            conditions.push(ranked(priority, Condition::And(each.collect())));
        }
        Ok(Condition::And(conditions))
    }

    pub(super) fn action(&mut self, Action { strength, members }: &Action) -> Result<Conditions, Rejection> {
        let query = self.query;
        let is_dropped = query.drops(*strength);
        let mut steps = Vec::new();
        let mut busy = Vec::new();
        let members = members.iter().map(|member| &member.parties[..]).collect_vec();
        let split = |party: &Party| match query.labels == Labels::Transitions && party.variable().is_some() {
            true => party
                .moves
                .ones()
                .map(|edge| Party { moves: query.numbering.moves([edge]), ..party.clone() })
                .collect(),
            false => vec![party.clone()],
        };

        // An exclusion has no transitions, so it never fires.
        for parties in members
            .iter()
            .filter(|parties| parties.iter().all(|party| party.is_all() || !party.moves.is_clear()))
        {
            for step in parties.iter().map(split).multi_cartesian_product() {
                let condition = if is_dropped { Condition::Or(Vec::new()) } else { self.firing(&step)? };
                steps.push((step, condition));
                hold(steps.len(), parties.len())?;
            }
        }

        // Where a pick is a parameter, the action of a component that takes none of its transitions is idle.
        let parameters =
            members.iter().copied().flatten().filter_map(|party| Some((party.parameter?, &party.moves)));
        for (parameter, labels) in parameters.into_group_map().into_iter().sorted() {
            let takes = query.numbering.moves(labels.into_iter().flat_map(Set::ones));
            let picking = members
                .iter()
                .filter(|parties| parties.iter().any(|party| party.parameter == Some(parameter)));
            busy.extend(picking.map(|parties| self.idle(parties, *strength, Some((parameter, &takes)))));
        }

        let idle = match strength {
            Strength::Weak if busy.is_empty() => self.disabled_at_once(&members)?,
            _ => Condition::And(members.iter().map(|parties| self.idle(parties, *strength, None)).collect()),
        };
        Ok(Conditions { steps, cases: [idle, Condition::And(busy)], is_dropped })
    }

    /// Returns the conditions for a whole instance. The witness marks each trap or siphon that the recurrent set preserves
    /// and visits.
    pub(super) fn whole(&mut self) -> Condition {
        let global = self.query.actions().global(&self.query.exclusions);
        let mut conditions = global
            .iter()
            .map(|action| self.idle(&action.members[0].parties, action.strength, None))
            .collect_vec();
        for (position, set) in self.query.witness.iter().flat_map(|witness| &witness.closed).enumerate() {
            conditions.push(Condition::Or(vec![
                flags(Flags { opened: 1 << position, ..Flags::default() }),
                self.condition(
                    self.states(Role::All(Scope::EVERYWHERE), 0, complement(&set.places)),
                    Test::Within,
                ),
                self.condition(
                    self.states(Role::Some(Scope::EVERYWHERE), 1, set.places.clone()),
                    Test::Witness,
                ),
            ]));
        }
        Condition::And(conditions)
    }
}
