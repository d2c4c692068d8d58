//! Translates actions and exclusions to conditions on a limit.
//!
//! A *step* is one member of an action, with one *label* (a set of transitions) for each participant. If a step fires
//! infinitely often, its participants take their labels. If no step of a fair action does, the action is *idle*: it
//! must be disabled now and then if it is weakly fair, and from some point on if it is strongly fair. An exclusion is
//! treated as an idle, strongly fair action. `docs/internals/liveness.md` derives the conditions.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_certificate::data::live::{Labels, Moment};
use paramcheck_model::live::Strength;
use paramcheck_model::live::fairness::{Action, Member};
use paramcheck_model::live::violation::Exclusion;
use paramcheck_model::quantified_interaction::{Quantifier, Region, Side};
use paramcheck_model::rule::{InteractionId, RuleId, VariableId};

use super::local::{Bits, Demand, DemandId, Feature, Set, Test, Universe, both, complement};
use super::outline::{Bound, Flags, Outlines, Requirement, RequirementId};
use super::query::{Closed, Kind, Query, Setting};
use crate::meter::Meter;
use crate::outcome::Halt;

/// A positive Boolean combination of additions to an outline.
#[derive(Clone, Debug)]
pub(super) enum Condition {
    All(Vec<Condition>),
    Any(Vec<Condition>),
    Slot(usize, DemandId),
    Region(RequirementId),
    Flags(Flags),
}

/// A participant of a step, or of an exclusion.
#[derive(Clone, Debug)]
pub(super) struct Party {
    pub(super) role: Role,
    /// Its label; empty in an exclusion.
    pub(super) moves: Set,
    /// The states in which it can take part.
    pub(super) ready: Set,
    /// The other states of the types that it ranges over.
    unready: Set,
    pub(super) parameter: Option<usize>,
}

#[derive(Clone, Debug)]
pub(super) enum Role {
    Named(usize),
    Quantified(Quantifier, Scope),
}

/// A region without the components of some variables.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Scope {
    region: Region,
    named: Vec<VariableId>,
}

/// An interaction or an internal transition, with its participants.
#[derive(Clone, Debug)]
pub(super) struct Step {
    pub(super) interaction: Option<InteractionId>,
    pub(super) parties: Vec<Party>,
}

/// An action or an exclusion, with the conditions for the ways to decide it.
pub(super) struct Choice {
    pub(super) strength: Strength,
    pub(super) members: Vec<Step>,
    /// The steps, each with the condition that it fires infinitely often.
    pub(super) steps: Vec<(Step, Condition)>,
    /// The condition if none of them does.
    pub(super) idle: Condition,
    /// The condition otherwise.
    pub(super) busy: Condition,
}

/// The sense in which a participant blocks a step.
#[derive(Clone, Copy)]
enum Blocks {
    Sometimes,
    Always,
    InWitness,
}

/// Participants that block the members of an action in one marking.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Blockers {
    /// The states of some slots.
    named: BTreeMap<usize, Set>,
    /// The states of all components of some regions, with the number of exceptions.
    all: BTreeMap<(Scope, u8), Set>,
    /// The states of some component of a region.
    some: BTreeSet<(Scope, Set)>,
}

const TRUE: Condition = Condition::All(Vec::new());
const FALSE: Condition = Condition::Any(Vec::new());

impl Party {
    fn is(&self, quantifier: Quantifier) -> bool {
        matches!(self.role, Role::Quantified(own, _) if own == quantifier)
    }

    fn types(&self) -> Set {
        &self.ready | &self.unready
    }
}

impl Step {
    pub(super) fn kind(&self, moment: Moment) -> Kind {
        Kind { moment, labels: self.parties.iter().map(|party| party.moves.clone()).collect() }
    }

    /// Returns the number of other `some` that may pick the same component as `party`, up to 2.
    fn rivals(&self, party: &Party) -> u8 {
        let picks = self.parties.iter().filter(|other| other.is(Quantifier::Some));
        picks.filter(|other| !other.types().is_disjoint(&party.types())).skip(1).take(2).count() as u8
    }

    /// Whether the step has a participant in every instance in which it is enabled.
    fn has_participant(&self) -> bool {
        !self.parties.iter().all(|party| party.is(Quantifier::All))
    }

    /// Returns the places of `set` by which the step can empty it, if it is meant as a trap, or first mark it.
    pub(super) fn opening(&self, universe: &Universe, set: &Closed) -> Set {
        let (inner, outer) = if set.is_trap { (0, 1) } else { (1, 0) };
        let outside = |party: &Party| {
            party
                .moves
                .ones()
                .map(|own| universe.ends[own])
                .filter(|ends| !set.places.contains(ends[outer]))
                .collect_vec()
        };
        let is_possible =
            self.parties.iter().all(|party| party.is(Quantifier::All) || !outside(party).is_empty());
        let ends = self.parties.iter().filter(|_| is_possible).flat_map(outside);
        both(&universe.places(ends.map(|ends| ends[inner])), &set.places)
    }
}

/// Builds the conditions for some variables of a rule.
pub(super) struct Translator<'t, 'q> {
    pub(super) query: &'q Query<'q>,
    pub(super) setting: &'t Setting,
    pub(super) outlines: &'t mut Outlines<'q>,
    pub(super) rule: RuleId,
    /// The variable of each slot.
    pub(super) variables: &'t [VariableId],
    /// Whether there have been more features than [`Bits`] can hold.
    pub(super) has_overflow: bool,
}

impl Translator<'_, '_> {
    fn slot(&self, variable: VariableId) -> usize {
        self.variables.iter().take_while(|own| **own != variable).count()
    }

    fn party(&self, role: Role, moves: Set, parameter: Option<usize>) -> Party {
        let universe = &self.query.universe;
        let (ready, types) =
            (universe.at_end(&moves, 0), universe.of_types(moves.ones().map(|own| universe.owner(own))));
        Party { role, unready: both(&types, &complement(&ready)), ready, moves, parameter }
    }

    fn member(&self, Member { interaction, named, terms }: &Member) -> Step {
        let universe = &self.query.universe;
        let own = named.iter().map(|(variable, moves)| {
            self.party(Role::Named(self.slot(*variable)), universe.of_moves(moves), None)
        });
        let terms = terms.iter().map(|term| {
            let fits =
                |(_, own): &&(VariableId, Vec<(_, _)>)| term.moves.iter().any(|(ty, _)| *ty == own[0].0);
            let scope = Scope {
                region: term.region.clone(),
                named: named.iter().filter(fits).map(|own| own.0).sorted().collect(),
            };
            self.party(
                Role::Quantified(term.quantifier, scope),
                universe.of_moves(&term.moves),
                term.parameter,
            )
        });
        Step { interaction: *interaction, parties: own.chain(terms).collect() }
    }

    fn demand(&mut self, slot: usize, demand: Demand) -> Condition {
        Condition::Slot(slot, self.outlines.slots.demand(demand))
    }

    fn require(&mut self, scope: &Scope, feature: Feature, bound: Bound) -> Condition {
        let (rule, feature) =
            (&self.query.system.rules[self.rule], self.outlines.slots.features.number(feature) as usize);
        self.has_overflow |= feature >= Bits::BITS as usize;
        self.outlines.doubles |= Bits::from(matches!(bound, Bound::AtMost(1) | Bound::AtLeast(2)))
            << (feature % Bits::BITS as usize);
        let atoms = (0..rule.atoms.len()).filter(|atom| scope.region.covers(*atom)).collect();
        let (named, beyond) = (scope.named.clone(), scope.region.beyond(rule.head));
        Condition::Region(self.outlines.intern(Requirement { feature, bound, atoms, named, beyond }))
    }

    /// Returns the condition that all components of `scope` but `exceptions` take one of `takes` or pass `test`.
    fn all(&mut self, scope: &Scope, exceptions: u8, takes: Set, test: Test) -> Condition {
        let (Test::Meets(places) | Test::Within(places) | Test::Witness(places)) = &test;
        if exceptions > 1 || places.is_full() {
            return TRUE;
        }
        self.require(scope, Feature::Atom { is_universal: true, takes, test }, Bound::AtMost(exceptions))
    }

    /// Returns the condition that `count` components of `scope` do.
    fn some(&mut self, scope: &Scope, count: u8, takes: Set, test: Test) -> Condition {
        let (Test::Meets(places) | Test::Within(places) | Test::Witness(places)) = &test;
        if takes.is_clear() && places.is_clear() {
            return FALSE;
        }
        self.require(scope, Feature::Atom { is_universal: false, takes, test }, Bound::AtLeast(count))
    }

    fn no_moves(&self) -> Set {
        self.query.universe.moves([])
    }

    /// Splits a label into the transitions of the types that it can move, and the states in which the others loop.
    fn moving(&self, moves: &Set) -> (Set, Set) {
        let universe = &self.query.universe;
        let types = moves
            .ones()
            .filter(|own| !universe.is_loop(*own))
            .map(|own| universe.owner(own))
            .dedup()
            .collect_vec();
        let moving = universe.moves(moves.ones().filter(|own| types.contains(&universe.owner(*own))));
        let loops = universe.at_end(&both(moves, &complement(&moving)), 0);
        (moving, loops)
    }

    /// Returns the priority of a kind of witness, if it is preferred.
    fn priority(&self, kind: &Kind) -> Option<u32> {
        self.setting.preferred.iter().position(|own| own == kind).map(|position| position as u32 + 2)
    }

    /// Returns the condition that the limit has a kind of witness, which is the witness's own if `is_of_kind` holds.
    fn ranked(priority: u32, is_of_kind: Condition) -> Condition {
        let rank = |rank| Condition::Flags(Flags { rank, ..Flags::default() });
        Condition::Any(vec![rank(2 * priority), Condition::All(vec![rank(2 * priority + 1), is_of_kind])])
    }

    /// Returns the condition that each participant of `step` takes one of `takes` or passes `test`, both of which `each`
    /// computes from a label. A component that is picked is not covered by an `all`.
    fn participation(
        &mut self,
        step: &Step,
        each: impl Fn(&Self, &Set) -> (Set, Set),
        test: fn(Set) -> Test,
    ) -> Condition {
        let picks = step
            .parties
            .iter()
            .filter(|own| own.is(Quantifier::Some))
            .map(|own| each(self, &own.moves))
            .collect_vec();
        let parts = step.parties.iter().map(|party| {
            let (takes, places) = each(self, &party.moves);
            match &party.role {
                Role::Named(slot) if takes.is_clear() => self.demand(*slot, Demand::Test(test(places))),
                Role::Named(slot) => Condition::All(vec![
                    self.demand(*slot, Demand::Allows(takes.clone())),
                    self.demand(*slot, Demand::Takes(takes)),
                ]),
                Role::Quantified(Quantifier::Some, scope) => self.some(scope, 1, takes, test(places)),
                Role::Quantified(Quantifier::All, scope) => {
                    let own = (takes, &places | &complement(&party.types()));
                    let (takes, places) =
                        picks.iter().fold(own, |(takes, places), more| (&takes | &more.0, &places | &more.1));
                    self.all(scope, 0, takes, test(places))
                }
            }
        });
        Condition::All(parts.collect())
    }

    /// Whether an exclusion contains all markings before the step, or all after it.
    fn is_excluded(&self, step: &Step) -> bool {
        let universe = &self.query.universe;
        let exclusions = self.setting.exclusions.iter().chain(&self.query.problem.violation.forbidden);
        exclusions.cartesian_product([0, 1]).any(|(exclusion, end)| {
            let is_in = |party: &Party, places| {
                universe.at_end(&party.moves, end).is_subset(&universe.of_places(places))
            };
            let single = step.parties.iter().filter(|party| !party.is(Quantifier::All));
            match exclusion {
                Exclusion::Local { rule, conditions } if *rule == self.rule => {
                    conditions.iter().all(|(variable, places)| {
                        single.clone().any(|party| {
                            matches!(party.role, Role::Named(slot) if self.variables[slot] == *variable)
                                && is_in(party, places)
                        })
                    })
                }
                Exclusion::Pair { first, second, is_ordered: false } => {
                    single.permutations(2).any(|pair| is_in(pair[0], first) && is_in(pair[1], second))
                }
                _ => false,
            }
        })
    }

    /// Returns the condition that `step` fires infinitely often.
    fn firing(&mut self, step: &Step) -> Condition {
        if self.is_excluded(step) {
            return FALSE;
        }
        let universe = &self.query.universe;
        let opens = self.setting.closed.iter().positions(|set| !step.opening(universe, set).is_clear());
        let flags =
            Flags { has_steps: true, opened: opens.map(|position| 1 << position).sum(), ..Flags::default() };
        let mut parts = vec![Condition::Flags(flags), self.participation(step, Self::moving, Test::Meets)];
        for party in &step.parties {
            if let Role::Quantified(_, scope) = &party.role
                && (party.parameter.is_some() || party.moves.ones().any(|own| !universe.is_loop(own)))
            {
                parts.push(self.require(scope, Feature::Need(party.moves.clone()), Bound::Offer));
            }
        }
        if self.setting.has_witness {
            let priorities = [Moment::Before, Moment::After].map(|moment| self.priority(&step.kind(moment)));
            let end = usize::from(priorities[1] > priorities[0]);
            let is_of_kind = self.participation(
                step,
                |own, moves| (own.no_moves(), universe.at_end(moves, end)),
                Test::Witness,
            );
            parts.push(Self::ranked(priorities[end].unwrap_or(1), is_of_kind));
        }
        Condition::All(parts)
    }

    /// Returns for each participant of `member` the condition that it blocks. Components that take one of the
    /// transitions of `exempt` are no candidates for its parameter.
    fn blocking(&mut self, member: &Step, blocks: Blocks, exempt: Option<(usize, &Set)>) -> Vec<Condition> {
        let test = match blocks {
            Blocks::Sometimes => Test::Meets,
            Blocks::Always => Test::Within,
            Blocks::InWitness => Test::Witness,
        };
        let each = member.parties.iter().map(|party| match &party.role {
            Role::Named(slot) => self.demand(*slot, Demand::Test(test(party.unready.clone()))),
            Role::Quantified(Quantifier::All, scope) => {
                self.some(scope, 1, self.no_moves(), test(party.unready.clone()))
            }
            Role::Quantified(Quantifier::Some, scope) => {
                let takes = exempt
                    .filter(|(own, _)| party.parameter == Some(*own))
                    .map_or_else(|| self.no_moves(), |(_, own)| own.clone());
                self.all(scope, member.rivals(party), takes, test(complement(&party.ready)))
            }
        });
        each.collect()
    }

    /// Returns the condition that `member` has no participant.
    fn vacancy(&mut self, member: &Step) -> Condition {
        if member.has_participant() {
            return FALSE;
        }
        let each = member.parties.iter().filter_map(|party| {
            let Role::Quantified(_, scope) = &party.role else { return None };
            Some(self.all(scope, 0, self.no_moves(), Test::Meets(complement(&party.types()))))
        });
        Condition::All(each.collect())
    }

    fn disabled(&mut self, member: &Step, blocks: Blocks, exempt: Option<(usize, &Set)>) -> Condition {
        Condition::Any([self.blocking(member, blocks, exempt), vec![self.vacancy(member)]].concat())
    }

    /// Returns the condition that `member` is eventually never enabled: one participant always blocks it, or two do at
    /// times.
    fn never_enabled(&mut self, member: &Step, exempt: Option<(usize, &Set)>) -> Condition {
        let always = self.disabled(member, Blocks::Always, exempt);
        let mut pairs = Vec::new();
        if member.parties.len() > 1 {
            let each = self.blocking(member, Blocks::Sometimes, exempt);
            pairs.extend(each.into_iter().combinations(2).map(Condition::All));
        }
        for party in &member.parties {
            if let Role::Quantified(Quantifier::All, scope) = &party.role {
                pairs.push(self.some(scope, 2, self.no_moves(), Test::Meets(party.unready.clone())));
            }
        }
        let in_witness = (self.setting.has_witness && !pairs.is_empty())
            .then(|| self.disabled(member, Blocks::InWitness, exempt));
        Condition::Any(vec![
            always,
            Condition::All([Condition::Any(pairs)].into_iter().chain(in_witness).collect()),
        ])
    }

    /// Returns the condition that all `members` are disabled in one marking, now and then.
    fn disabled_together(&mut self, members: &[Step], effort: &mut Meter<'_>) -> Result<Condition, Halt> {
        let mut ways = BTreeSet::from([Blockers::default()]);
        for member in members {
            effort.spend(ways.len())?;
            ways = ways.into_iter().flat_map(|way| way.extended(member)).collect();
        }
        let ways = ways.iter().map(|Blockers { named, all, some }| {
            let mut parts = named
                .iter()
                .map(|(slot, places)| self.demand(*slot, Demand::Test(Test::Meets(places.clone()))))
                .collect_vec();
            for ((scope, exceptions), places) in all {
                parts.push(self.all(scope, *exceptions, self.no_moves(), Test::Meets(places.clone())));
            }
            for (scope, places) in some {
                let places = all
                    .get(&(scope.clone(), 0))
                    .map_or_else(|| places.clone(), |others| both(places, others));
                parts.push(self.some(scope, 1, self.no_moves(), Test::Meets(places)));
            }
            Condition::All(parts)
        });
        Ok(Condition::Any(ways.collect()))
    }

    /// Returns the condition that fairness puts on an idle member by itself.
    fn neglected(&mut self, member: &Step, strength: Strength, exempt: Option<(usize, &Set)>) -> Condition {
        match strength {
            Strength::Unfair | Strength::Progress => TRUE,
            Strength::Weak => self.disabled(member, Blocks::Sometimes, exempt),
            Strength::Strong => self.never_enabled(member, exempt),
        }
    }

    pub(super) fn action(&mut self, action: &Action, effort: &mut Meter<'_>) -> Result<Choice, Halt> {
        let (strength, members) =
            (action.strength, action.members.iter().map(|member| self.member(member)).collect_vec());
        let mut steps = Vec::new();
        for member in &members {
            let labels = |party: &Party| match (&party.role, self.setting.labels) {
                (Role::Named(_), Labels::Transitions) => party
                    .moves
                    .ones()
                    .map(|own| self.party(party.role.clone(), self.query.universe.moves([own]), None))
                    .collect(),
                _ => vec![party.clone()],
            };
            for parties in
                member.parties.iter().map(labels).collect_vec().into_iter().multi_cartesian_product()
            {
                effort.spend(parties.len() * (1 + self.setting.exclusions.len()))?;
                let step = Step { interaction: member.interaction, parties };
                let firing = self.firing(&step);
                steps.push((step, firing));
            }
        }
        let parties = members.iter().flat_map(|member| &member.parties);
        let parameters = parties.filter_map(|party| Some((party.parameter?, &party.moves))).into_group_map();
        let mut busy = Vec::new();
        for (parameter, labels) in parameters.iter().sorted_by_key(|(parameter, _)| **parameter) {
            let takes = self.query.universe.moves(labels.iter().flat_map(|own| own.ones()));
            for member in members
                .iter()
                .filter(|member| member.parties.iter().any(|own| own.parameter == Some(*parameter)))
            {
                busy.push(self.neglected(member, strength, Some((*parameter, &takes))));
            }
        }
        let mut idle = Vec::new();
        if strength == Strength::Weak && parameters.is_empty() {
            idle.push(self.disabled_together(&members, effort)?);
            if let Some(priority) = self.priority(&members[0].kind(Moment::Disabled)) {
                let is_of_kind =
                    members.iter().map(|member| self.disabled(member, Blocks::InWitness, None)).collect();
                idle.push(Self::ranked(priority, Condition::All(is_of_kind)));
            }
        } else {
            idle.extend(members.iter().map(|member| self.neglected(member, strength, None)));
        }
        Ok(Choice { strength, members, steps, idle: Condition::All(idle), busy: Condition::All(busy) })
    }

    /// Translates an exclusion. The first component of one that is not local is that of `atom`, which is given with its
    /// variable.
    pub(super) fn exclusion(&mut self, exclusion: &Exclusion, atom: Option<(usize, VariableId)>) -> Choice {
        let universe = &self.query.universe;
        let party = |role, places| {
            let ready = universe.of_places(places);
            Party { role, moves: universe.moves([]), unready: complement(&ready), ready, parameter: None }
        };
        let around = |quantifier, side: Option<Side>| {
            let region = Region::Around { side: side.zip(atom.map(|own| own.0)), within: None };
            Role::Quantified(quantifier, Scope { region, named: Vec::from_iter(atom.map(|own| own.1)) })
        };
        let own = |places| atom.map(|(_, variable)| party(Role::Named(self.slot(variable)), places));
        let parties = match exclusion {
            Exclusion::Local { conditions, .. } => conditions
                .iter()
                .map(|(variable, places)| party(Role::Named(self.slot(*variable)), places))
                .collect(),
            Exclusion::Pair { first, second, is_ordered } => own(first)
                .into_iter()
                .chain([party(around(Quantifier::Some, is_ordered.then_some(Side::Right)), second)])
                .collect(),
            Exclusion::Alone { own: first, others } => first
                .as_ref()
                .and_then(own)
                .into_iter()
                .chain([party(around(Quantifier::All, None), others)])
                .collect(),
        };
        let member = Step { interaction: None, parties };
        let idle = self.never_enabled(&member, None);
        Choice { strength: Strength::Strong, members: vec![member], steps: Vec::new(), idle, busy: TRUE }
    }

    /// Returns the condition that the witness marks a set if the limit preserves it and visits it.
    pub(super) fn closed(&mut self, position: usize) -> Condition {
        let scope = Scope { region: Region::Around { side: None, within: None }, named: Vec::new() };
        let places = &self.setting.closed[position].places;
        Condition::Any(vec![
            Condition::Flags(Flags { opened: 1 << position, ..Flags::default() }),
            self.all(&scope, 0, self.no_moves(), Test::Within(complement(places))),
            self.some(&scope, 1, self.no_moves(), Test::Witness(places.clone())),
        ])
    }
}

impl Blockers {
    /// Returns the ways to block `member` too.
    fn extended(self, member: &Step) -> Vec<Blockers> {
        let narrow = |known: Option<&Set>, places: &Set| {
            known.map_or_else(|| places.clone(), |known| both(known, places))
        };
        let (mut ways, mut vacant) = (Vec::new(), self.clone());
        for party in &member.parties {
            let mut way = self.clone();
            match &party.role {
                Role::Named(slot) => {
                    drop(way.named.insert(*slot, narrow(self.named.get(slot), &party.unready)))
                }
                Role::Quantified(Quantifier::All, scope) => {
                    let key = (scope.clone(), 0);
                    vacant.all.insert(key.clone(), narrow(vacant.all.get(&key), &complement(&party.types())));
                    way.some.insert((scope.clone(), party.unready.clone()));
                }
                Role::Quantified(Quantifier::Some, scope) => {
                    // Different components may be the exceptions of different members, so only the first is kept.
                    let (key, places) = ((scope.clone(), member.rivals(party)), complement(&party.ready));
                    let narrowed = narrow(self.all.get(&key), &places);
                    way.all
                        .entry(key.clone())
                        .and_modify(|known| {
                            if key.1 == 0 {
                                *known = narrowed
                            }
                        })
                        .or_insert(places);
                }
            }
            if way == self {
                return vec![self];
            }
            ways.extend(
                (!way.named.values().chain(way.some.iter().map(|own| &own.1)).any(Set::is_clear))
                    .then_some(way),
            );
        }
        ways.extend((!member.has_participant()).then_some(vacant));
        ways
    }
}
