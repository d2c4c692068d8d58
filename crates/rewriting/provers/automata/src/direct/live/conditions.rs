//! Translates actions to conditions on a recurrent set.
//!
//! A *step* is one member of an action, with one *label* (a set of transitions) for each participant. If a step fires
//! infinitely often, its participants take their labels. If no step of a fair action does, the action is *idle*: it
//! must be disabled now and then if it is weakly fair, and from some point on if it is strongly fair.
//! `docs/internals/liveness.md` derives the conditions.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_rewriting_certificate::data::live::{
    Closed, Feature, Flags, Labels, Moment, Test, WitnessKind,
};
use paramcheck_rewriting_rules::live::Strength;
use paramcheck_rewriting_rules::live::action::{Action, Member, Party, Role, Scope};
use paramcheck_rewriting_rules::live::numbering::{Numbering, SOURCE, Set, TARGET, complement};
use paramcheck_rewriting_rules::live::violation::Exclusion;
use paramcheck_rewriting_rules::rule::{RuleId, VariableId};

use super::local::{Bits, Demand, DemandId};
use super::outline::{Outlines, Requirement};
use super::query::{Query, Setting};
use crate::outcome::Halt;

/// A positive Boolean combination of additions to an outline.
#[derive(Clone, Debug)]
pub(super) enum Condition {
    All(Vec<Condition>),
    Any(Vec<Condition>),
    Slot(usize, DemandId),
    /// A number in [`Outlines::requirements`].
    Region(u32),
    Flags(Flags),
}

const TRUE: Condition = Condition::All(Vec::new());
const FALSE: Condition = Condition::Any(Vec::new());

/// An action, with the conditions for the ways to decide it.
pub(super) struct Choice {
    pub(super) action: Action,
    /// The steps, each with the condition that it fires infinitely often.
    pub(super) steps: Vec<(Member, Condition)>,
    /// The condition if none of them does.
    pub(super) idle: Condition,
    /// The condition otherwise.
    pub(super) busy: Condition,
}

/// The components that a [`Claim`] is about.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Who {
    Named(VariableId),
    /// All of a scope, with this many exceptions.
    AllBut(Scope, u8),
    AtLeast(Scope, u8),
}

/// The claim that some components each take one of `takes` infinitely often, or pass a test for `places`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Claim {
    who: Who,
    takes: Set,
    places: Set,
}

/// A parameter of an action, and its labels. Only the components that take none of them have an idle action.
type Exempt<'e> = Option<(usize, &'e Set)>;

pub(super) fn kind(step: &Member, moment: Moment) -> WitnessKind<Set> {
    WitnessKind { moment, labels: step.parties.iter().map(|party| party.moves.clone()).collect() }
}

/// Returns the places of `set` by which a step can empty it, if it is meant as a trap, or first mark it.
pub(super) fn opening(numbering: &Numbering, step: &Member, set: &Closed<Set>) -> Set {
    let (inner, outer) = if set.is_trap { (SOURCE, TARGET) } else { (TARGET, SOURCE) };
    let outside = |party: &Party| {
        party
            .moves
            .ones()
            .map(|edge| numbering.ends[edge])
            .filter(|ends| !set.places[ends[outer]])
            .collect_vec()
    };
    let is_possible = step.parties.iter().all(|party| party.is_all() || !outside(party).is_empty());
    let parties: &[_] = if is_possible { &step.parties } else { &[] };
    let ends = parties.iter().flat_map(outside);
    &numbering.places(ends.map(|ends| ends[inner])) & &set.places
}

/// Returns for each participant the claim that it is not ready.
fn blockers(numbering: &Numbering, member: &Member, exempt: Exempt<'_>) -> Vec<Claim> {
    let blocker = |party: &Party| {
        let labels = exempt.iter().filter(|(parameter, _)| party.parameter == Some(*parameter));
        let takes = numbering.moves(labels.flat_map(|(_, labels)| labels.ones()));
        let others = complement(&party.ready);
        let unready = &party.states & &complement(&party.ready);
        // Other picks may use up components that are ready.
        let picks = member
            .parties
            .iter()
            .filter(|other| other.is_picked() && !other.states.is_disjoint(&party.states));
        let (who, places) = match party.role.clone() {
            Role::Named(variable) => (Who::Named(variable), unready),
            Role::All(scope) => (Who::AtLeast(scope, 1), unready),
            Role::Some(scope) => (Who::AllBut(scope, picks.skip(1).take(2).count() as u8), others),
        };
        Claim { who, takes, places }
    };
    member.parties.iter().map(blocker).collect()
}

/// Returns the ways to disable a member: a participant is not ready, or there is no participant.
fn ways_to_disable(numbering: &Numbering, member: &Member, exempt: Exempt<'_>) -> Vec<Vec<Claim>> {
    let vacancy = member.parties.iter().map(|party| {
        let Role::All(scope) = party.role.clone() else { return None };
        Some(Claim {
            who: Who::AllBut(scope, 0),
            takes: numbering.moves([]),
            places: complement(&party.states),
        })
    });
    let blocked = blockers(numbering, member, exempt).into_iter().map(|claim| vec![claim]);
    blocked.chain(vacancy.collect::<Option<_>>()).collect()
}

/// Conjoins claims about one marking. Returns `None` if they contradict each other.
fn conjoined(known: &[Claim], more: &[Claim]) -> Option<Vec<Claim>> {
    let all = [known, more].concat();
    let narrowed = all.iter().cloned().map(|mut claim| {
        let universal = match &claim.who {
            Who::AtLeast(scope, _) | Who::AllBut(scope, 0) => Some(Who::AllBut(scope.clone(), 0)),
            Who::Named(_) => Some(claim.who.clone()),
            // Different components may be the exceptions of different claims.
            Who::AllBut(..) => None,
        };
        let others = all.iter().filter(|other| Some(&other.who) == universal.as_ref());
        others.for_each(|other| claim.places &= &other.places);
        (matches!(claim.who, Who::AllBut(..)) || !claim.places.is_clear()).then_some(claim)
    });
    Some(narrowed.collect::<Option<BTreeSet<_>>>()?.into_iter().collect())
}

/// Returns the condition that the recurrent set has a kind of witness, which is the witness's own if `is_of_kind` holds.
fn ranked(priority: u32, is_of_kind: Condition) -> Condition {
    let rank = |rank| Condition::Flags(Flags { rank, ..Flags::default() });
    Condition::Any(vec![rank(2 * priority), Condition::All(vec![rank(2 * priority + 1), is_of_kind])])
}

/// Builds the conditions for some variables of a rule.
pub(super) struct Translator<'t> {
    pub(super) query: &'t Query<'t>,
    pub(super) setting: &'t Setting,
    pub(super) exclusions: &'t [Exclusion],
    pub(super) outlines: &'t mut Outlines,
    pub(super) rule: RuleId,
    /// The variable of each slot.
    pub(super) variables: Vec<VariableId>,
}

impl Translator<'_> {
    fn demand(&mut self, variable: VariableId, demand: Demand) -> Condition {
        let slot = self.variables.iter().take_while(|other| **other != variable).count();
        Condition::Slot(slot, self.outlines.slots.demand(demand))
    }

    /// The caller checks that [`Bits`] can hold all features.
    fn require(&mut self, Scope { region, named }: Scope, feature: Feature<Set>, count: u8) -> Condition {
        let is_need = matches!(feature, Feature::Need(_));
        let is_asset = matches!(feature, Feature::Atom { is_negated: false, .. });
        let Outlines { slots, requirements, doubles, .. } = self.outlines;
        let rule = &self.query.system.rules[self.rule];
        let feature = slots.features.number(feature);
        slots.needs |= Bits::from(is_need).unbounded_shl(feature);
        slots.assets |= Bits::from(is_asset).unbounded_shl(feature);
        *doubles |= Bits::from(count > u8::from(is_asset)).unbounded_shl(feature);
        let atoms = (0..rule.atoms.len()).filter(|atom| region.covers(*atom)).collect();
        let feature = feature as usize;
        let beyond = region.beyond(rule.head);
        Condition::Region(requirements.number(Requirement { feature, count, atoms, named, beyond }))
    }

    fn claim(&mut self, Claim { who, takes, places }: Claim, test: Test) -> Condition {
        let is_negated = matches!(who, Who::AllBut(..));
        match who {
            Who::Named(variable) if takes.is_clear() => self.demand(variable, Demand::Passes(test, places)),
            Who::Named(variable) => {
                let both = [Demand::Allows(takes.clone()), Demand::Takes(takes)];
                Condition::All(both.map(|demand| self.demand(variable, demand)).into())
            }
            Who::AllBut(_, exceptions) if exceptions > 1 || places.is_full() => TRUE,
            Who::AtLeast(..) if takes.is_clear() && places.is_clear() => FALSE,
            Who::AllBut(scope, count) | Who::AtLeast(scope, count) => {
                self.require(scope, Feature::Atom { is_negated, takes, test, places }, count)
            }
        }
    }

    /// Returns the condition that all claims of one of the `ways` hold.
    fn any(&mut self, ways: impl IntoIterator<Item = Vec<Claim>>, test: Test) -> Condition {
        let all =
            |way: Vec<Claim>| Condition::All(way.into_iter().map(|claim| self.claim(claim, test)).collect());
        Condition::Any(ways.into_iter().map(all).collect())
    }

    fn disabled(&mut self, member: &Member, test: Test, exempt: Exempt<'_>) -> Condition {
        self.any(ways_to_disable(&self.query.numbering, member, exempt), test)
    }

    /// Returns the priority of a kind of witness, if it is preferred.
    fn priority(&self, step: &Member, moment: Moment) -> Option<u32> {
        let preferred = &self.setting.witness.as_ref()?.preferred;
        let kind = kind(step, moment);
        preferred.iter().position(|other| *other == kind).map(|position| position as u32 + 2)
    }

    /// Returns the condition that each participant takes one of some transitions or passes `test` for some states, both
    /// of which `split` computes from its label. A component that is picked is not covered by an `all`.
    fn taking_part(&mut self, step: &Member, test: Test, split: impl Fn(&Set) -> (Set, Set)) -> Condition {
        let claims = step.parties.iter().map(|party| {
            let (mut takes, mut places) = split(&party.moves);
            let who = match party.role.clone() {
                Role::Named(variable) => Who::Named(variable),
                Role::Some(scope) => Who::AtLeast(scope, 1),
                Role::All(scope) => {
                    places |= complement(&party.states);
                    for picked in
                        step.parties.iter().filter(|party| party.is_picked()).map(|party| split(&party.moves))
                    {
                        (takes, places) = (&takes | &picked.0, &places | &picked.1);
                    }
                    Who::AllBut(scope, 0)
                }
            };
            self.claim(Claim { who, takes, places }, test)
        });
        Condition::All(claims.collect())
    }

    /// Returns the condition that `step` fires infinitely often.
    fn firing(&mut self, step: &Member) -> Condition {
        let numbering = &self.query.numbering;
        let mut ends = self.exclusions.iter().cartesian_product([SOURCE, TARGET]);
        if ends.any(|(exclusion, end)| exclusion.contains(numbering, self.rule, &step.parties, end)) {
            return FALSE;
        }

        let closed = self.setting.witness.iter().flat_map(|witness| &witness.closed);
        let opened =
            closed.positions(|set| !opening(numbering, step, set).is_clear()).map(|at| 1 << at).sum();

        // A type whose transitions are all self-loops only has to visit one of their states.
        let split = |moves: &Set| {
            let moving = moves
                .ones()
                .filter(|edge| !numbering.is_loop(*edge))
                .map(|edge| numbering.transition(edge).0);
            let takes = moving.dedup().fold(numbering.moves([]), |all, ty| &all | &numbering.moves_of(ty));
            (moves & &takes, numbering.at(&(moves & &complement(&takes)), SOURCE))
        };

        let flags = Condition::Flags(Flags { has_steps: true, opened, ..Flags::default() });
        let mut parts = vec![flags, self.taking_part(step, Test::Meets, split)];
        for party in &step.parties {
            if let Role::Some(scope) | Role::All(scope) = &party.role
                && (party.parameter.is_some() || party.moves.ones().any(|edge| !numbering.is_loop(edge)))
            {
                parts.push(self.require(scope.clone(), Feature::Need(party.moves.clone()), 0));
            }
        }

        if self.setting.witness.is_some() {
            let priorities = [Moment::Before, Moment::After].map(|moment| self.priority(step, moment));
            let end = if priorities[TARGET] > priorities[SOURCE] { TARGET } else { SOURCE };
            let split = |moves: &Set| (numbering.moves([]), numbering.at(moves, end));
            parts.push(ranked(priorities[end].unwrap_or(1), self.taking_part(step, Test::Witness, split)));
        }

        Condition::All(parts)
    }

    /// Returns the condition that fairness puts on an idle member by itself. For strong fairness, one participant always
    /// blocks it, or two do at times.
    pub(super) fn neglected(&mut self, member: &Member, strength: Strength, exempt: Exempt<'_>) -> Condition {
        match strength {
            Strength::Unfair | Strength::Progress => return TRUE,
            Strength::Weak => return self.disabled(member, Test::Meets, exempt),
            Strength::Strong => {}
        }
        let single = blockers(&self.query.numbering, member, exempt);
        let twice = single.iter().filter_map(|claim| {
            let Who::AtLeast(scope, _) = claim.who.clone() else { return None };
            Some(vec![Claim { who: Who::AtLeast(scope, 2), ..claim.clone() }])
        });
        let pairs = single.iter().cloned().combinations(2).chain(twice).collect_vec();
        let is_tested = self.setting.witness.is_some() && !pairs.is_empty();
        let always = self.disabled(member, Test::Within, exempt);
        let in_witness = if is_tested { self.disabled(member, Test::Witness, exempt) } else { TRUE };
        Condition::Any(vec![always, Condition::All(vec![self.any(pairs, Test::Meets), in_witness])])
    }

    /// Returns the condition that all `members` are disabled in one marking, now and then.
    fn disabled_together(&mut self, members: &[Member]) -> Result<Condition, Halt> {
        let mut ways = BTreeSet::from([Vec::new()]);
        for member in members {
            let reasons = ways_to_disable(&self.query.numbering, member, None);
            self.query.spend(ways.len() * reasons.len())?;
            let extend = |way: Vec<Claim>| {
                let all = reasons.iter().filter_map(|more| conjoined(&way, more)).collect_vec();
                if all.contains(&way) { vec![way] } else { all }
            };
            ways = ways.into_iter().flat_map(extend).collect();
        }
        let witness = self.priority(&members[0], Moment::Disabled).map(|priority| {
            let each = members.iter().map(|member| self.disabled(member, Test::Witness, None));
            ranked(priority, Condition::All(each.collect()))
        });
        Ok(Condition::All([self.any(ways, Test::Meets)].into_iter().chain(witness).collect()))
    }

    pub(super) fn action(&mut self, action: Action) -> Result<Choice, Halt> {
        let Action { strength, members } = &action;
        let numbering = &self.query.numbering;
        let labels = |party: &Party| match (party.variable(), self.setting.labels) {
            (Some(_), Labels::Transitions) => party
                .moves
                .ones()
                .map(|edge| Party { moves: numbering.moves([edge]), ..party.clone() })
                .collect(),
            _ => Vec::from_iter((party.is_all() || !party.moves.is_clear()).then(|| party.clone())),
        };

        let mut steps = Vec::new();
        for member in members {
            for parties in member.parties.iter().map(labels).multi_cartesian_product() {
                self.query.spend(parties.len() * (1 + self.exclusions.len()))?;
                let step = Member { interaction: member.interaction, parties };
                let firing = if self.query.drops(*strength) { FALSE } else { self.firing(&step) };
                steps.push((step, firing));
            }
        }

        let parties = || members.iter().flat_map(|member| &member.parties);
        let mut busy = Vec::new();
        for parameter in parties().filter_map(|party| party.parameter).unique() {
            let picks = |party: &Party| party.parameter == Some(parameter);
            let takes =
                numbering.moves(parties().filter(|party| picks(party)).flat_map(|party| party.moves.ones()));
            let picking = members.iter().filter(|member| member.parties.iter().any(picks));
            busy.extend(picking.map(|member| self.neglected(member, *strength, Some((parameter, &takes)))));
        }

        let idle = match *strength == Strength::Weak && busy.is_empty() {
            true => self.disabled_together(members)?,
            false => {
                Condition::All(members.iter().map(|member| self.neglected(member, *strength, None)).collect())
            }
        };
        Ok(Choice { action, steps, idle, busy: Condition::All(busy) })
    }

    /// Returns the condition that the witness marks a set if the recurrent set preserves it and visits it.
    pub(super) fn closed(&mut self, position: usize, places: &Set) -> Condition {
        let claim = |who, places| Claim { who, takes: self.query.numbering.moves([]), places };
        let unvisited = claim(Who::AllBut(Scope::EVERYWHERE, 0), complement(places));
        let marked = claim(Who::AtLeast(Scope::EVERYWHERE, 1), places.clone());
        let opened = Condition::Flags(Flags { opened: 1 << position, ..Flags::default() });
        Condition::Any(vec![opened, self.claim(unvisited, Test::Within), self.claim(marked, Test::Witness)])
    }
}
