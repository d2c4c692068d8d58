//! The laws of limits for the actions and the exclusions of a junction: what is true of a limit if a step fires
//! infinitely often, and what is true if no step of an action does. `docs/internals/liveness.md` proves them.
//!
//! A requirement whose feature the certificate does not list is left out, which is sound.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_model::component::TypeId;
use paramcheck_model::live::fairness::{Action, Member, Moves};
use paramcheck_model::live::violation::Exclusion;
use paramcheck_model::live::{Places, Strength};
use paramcheck_model::quantified_interaction::{Quantifier, Region, Side};
use paramcheck_model::rule::{RuleId, VariableId};

use super::demands::Slot;
use super::outline::{Outline, Requirement, Store};
use super::query::{Feature, Query, Set, Test, hold, malformed};
use crate::check::rejection::Rejection;
use crate::data::live::{Labels, Moment};

/// A positive formula about a limit.
#[derive(Clone)]
pub(super) enum Law {
    And(Vec<Law>),
    Or(Vec<Law>),
    /// The component in a slot satisfies these demands.
    Demands(usize, u32),
    /// These facts hold. They have no slots.
    Facts(Box<Outline>),
}

/// A region, and the variables that are not in it.
type Scope = (Region, Vec<VariableId>);

/// A named participant by its slot, or a quantified one.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Who {
    Named(usize),
    Some(Scope),
    All(Scope),
}

/// A participant of a step or of an exclusion.
#[derive(Clone)]
pub(super) struct Party {
    pub(super) who: Who,
    pub(super) moves: Set,
    /// All states of the types that it ranges over, and those in which it can take part.
    states: Set,
    ready: Set,
    parameter: Option<usize>,
}

/// An action or an exclusion.
pub(super) struct Laws {
    /// The steps, each with the law that holds if it fires infinitely often.
    pub(super) steps: Vec<(Vec<Party>, Law)>,
    /// The law if none of them does, and the law otherwise.
    pub(super) cases: [Law; 2],
}

/// Derives the laws for a junction whose slots have these variables and types.
pub(super) struct Deriver<'d> {
    pub(super) query: &'d Query<'d>,
    pub(super) store: &'d mut Store,
    pub(super) rule: RuleId,
    pub(super) slots: &'d [(VariableId, TypeId)],
}

fn truth() -> Law {
    Law::And(Vec::new())
}

fn facts(outline: Outline) -> Law {
    Law::Facts(Box::new(outline))
}

/// Returns the law that the limit has a kind of witness with this priority, whose own witness satisfies `law`.
fn ranked(priority: usize, law: Law) -> Law {
    let rank = |rank: usize| facts(Outline { rank: rank as u32, ..Outline::default() });
    Law::Or(vec![Law::And(vec![rank(2 * priority + 1), law]), rank(2 * priority)])
}

/// Returns the number of other picks that may compete with `party` for a component.
fn rivals(parties: &[Party], party: &Party) -> usize {
    parties
        .iter()
        .filter(|own| matches!(own.who, Who::Some(_)) && !own.states.is_disjoint(&party.states))
        .count()
        .saturating_sub(1)
}

impl Deriver<'_> {
    fn named(&self, variable: VariableId) -> Who {
        Who::Named(self.slots.partition_point(|own| own.0 < variable))
    }

    fn ends(&self, moves: &Set, end: usize) -> Set {
        self.query.places(moves.ones().map(|own| self.query.ends[own][end]))
    }

    fn party(&self, who: Who, moves: Set, parameter: Option<usize>) -> Party {
        let types = moves.ones().map(|own| self.query.owner(own)).dedup();
        let states = types.fold(self.query.places([]), |all, own| &all | &self.query.places_of(own));
        Party { who, ready: self.ends(&moves, 0), moves, states, parameter }
    }

    fn parties(&self, member: &Member) -> Vec<Party> {
        let set = |moves: &Moves| self.query.moves(moves.iter().map(|own| self.query.number(*own)));
        let terms = member.terms.iter().map(|term| {
            // A component of a type that the term does not range over need not be taken out of its region.
            let named =
                member.named.iter().filter(|(_, own)| term.moves.iter().any(|other| other.0 == own[0].0));
            let scope = (term.region.clone(), named.map(|own| own.0).sorted().collect());
            self.party(
                if term.quantifier == Quantifier::All { Who::All(scope) } else { Who::Some(scope) },
                set(&term.moves),
                term.parameter,
            )
        });
        member
            .named
            .iter()
            .map(|(variable, moves)| self.party(self.named(*variable), set(moves), None))
            .chain(terms)
            .collect()
    }

    fn demands(&mut self, slot: usize, demands: Slot) -> Law {
        Law::Demands(slot, self.store.slots.intern(self.query, demands))
    }

    fn requirement(&mut self, (region, named): &Scope, feature: &Feature, count: u8) -> Option<Law> {
        let (rule, feature) =
            (&self.query.system.rules[self.rule], self.query.features.iter().position(|own| own == feature)?);
        self.store.doubles |= u128::from(u128::from(count) > self.query.assets >> feature & 1) << feature;
        let atoms = (0..rule.atoms.len()).filter(|atom| region.covers(*atom)).collect();
        let number = self.store.requirements.intern(Requirement {
            feature,
            count,
            atoms,
            named: named.clone(),
            beyond: region.beyond(rule.head),
        });
        Some(facts(Outline { requirements: [number][..].into(), ..Outline::default() }))
    }

    /// Returns the law that all components of a region, with `count` exceptions, take one of `takes` or pass `test`. If
    /// not `is_all`, it says that `count` of them do.
    fn quantified(&mut self, scope: &Scope, (is_all, count): (bool, usize), takes: Set, test: Test) -> Law {
        let (Test::Meets(places) | Test::Within(places) | Test::Witness(places)) = &test;
        if !is_all && takes.is_clear() && places.is_clear() {
            return Law::Or(Vec::new());
        }
        // Counts end at two.
        let is_trivial = is_all && (count >= 2 || places.is_full());
        let feature = Feature::Atom { counts_failures: is_all, takes, test };
        (!is_trivial).then(|| self.requirement(scope, &feature, count as u8)).flatten().unwrap_or_else(truth)
    }

    /// Returns the law that each participant takes one of some transitions, or passes `test` for some states. `parts`
    /// has both for each participant. A member of an `all` may be picked instead.
    fn taking_part(&mut self, parties: &[Party], parts: &[(Set, Set)], test: fn(Set) -> Test) -> Law {
        let laws = parties.iter().zip(parts).map(|(party, (takes, places))| match &party.who {
            &Who::Named(slot) if takes.is_clear() => {
                self.demands(slot, Slot::testing(self.query, self.slots[slot].1, &test(places.clone())))
            }
            &Who::Named(slot) => self.demands(
                slot,
                Slot {
                    allowed: takes.clone(),
                    takes: [takes.clone()].into(),
                    ..Slot::free(self.query, self.slots[slot].1)
                },
            ),
            Who::Some(scope) => self.quantified(scope, (false, 1), takes.clone(), test(places.clone())),
            Who::All(scope) => {
                let (mut takes, mut places) = (takes.clone(), places | &self.query.without(&party.states));
                for (_, (more, others)) in
                    parties.iter().zip(parts).filter(|(own, _)| matches!(own.who, Who::Some(_)))
                {
                    takes.union_with(more);
                    places.union_with(others);
                }
                self.quantified(scope, (true, 0), takes, test(places))
            }
        });
        Law::And(laws.collect())
    }

    fn priority(&self, moment: Moment, parties: &[Party]) -> Option<usize> {
        let is_kind = |(own, labels): &(Moment, Vec<Set>)| {
            *own == moment && labels.iter().eq(parties.iter().map(|party| &party.moves))
        };
        self.query.preferred.iter().position(is_kind).map(|position| position + 2)
    }

    /// Whether all markings in which the participants are at one `end` of their transitions are in an exclusion.
    fn is_excluded(&self, parties: &[Party], end: usize, exclusion: &Exclusion) -> bool {
        let is_in = |party: &Party, places: &Places| {
            !matches!(party.who, Who::All(_))
                && self.ends(&party.moves, end).ones().all(|own| places.contains(&self.query.states[own]))
        };
        match exclusion {
            Exclusion::Local { rule, conditions } => {
                let is_bound = |party: &Party, variable| matches!(party.who, Who::Named(slot) if self.slots[slot].0 == variable);
                *rule == self.rule
                    && conditions.iter().all(|(variable, places)| {
                        parties.iter().any(|own| is_bound(own, *variable) && is_in(own, places))
                    })
            }
            Exclusion::Pair { first, second, is_ordered } => {
                !is_ordered
                    && parties
                        .iter()
                        .permutations(2)
                        .any(|pair| is_in(pair[0], first) && is_in(pair[1], second))
            }
            Exclusion::Alone { .. } => false,
        }
    }

    /// Whether a step may take from a trap without giving to it, or give to a siphon without taking from it.
    fn opens(&self, parties: &[Party], (is_trap, places): &(bool, Set)) -> bool {
        let inside = |own: usize| self.query.ends[own].map(|end| places[end]);
        let (one, other) = if *is_trap { (0, 1) } else { (1, 0) };
        parties.iter().all(|party| {
            matches!(party.who, Who::All(_)) || party.moves.ones().any(|own| !inside(own)[other])
        }) && parties
            .iter()
            .flat_map(|party| party.moves.ones())
            .any(|own| inside(own)[one] && !inside(own)[other])
    }

    /// Returns the law for a step that fires infinitely often.
    fn firing(&mut self, parties: &[Party]) -> Result<Law, Rejection> {
        let query = self.query;
        query.spend(parties.len() * query.states.len() * (1 + query.lemmas.len()))?;
        if query
            .exclusions()
            .any(|own| self.is_excluded(parties, 0, own) || self.is_excluded(parties, 1, own))
        {
            return Ok(Law::Or(Vec::new()));
        }
        let is_moving = |own: &usize| query.ends[*own][0] != query.ends[*own][1];
        // A type whose transitions are all self-loops only has to visit one of their states.
        let parts = parties.iter().map(|party| {
            let movers =
                party.moves.ones().filter(is_moving).map(|own| query.owner(own)).collect::<BTreeSet<_>>();
            let (moving, loops): (Vec<_>, Vec<_>) =
                party.moves.ones().partition(|own| movers.contains(&query.owner(*own)));
            (query.moves(moving), self.ends(&query.moves(loops), 0))
        });
        let opened =
            query.closed.iter().rfold(0, |bits, set| bits << 1 | u32::from(self.opens(parties, set)));
        let mut laws = vec![
            facts(Outline { has_steps: true, opened, ..Outline::default() }),
            self.taking_part(parties, &parts.collect_vec(), Test::Meets),
        ];
        for party in
            parties.iter().filter(|own| own.parameter.is_some() || own.moves.ones().any(|it| is_moving(&it)))
        {
            if let Who::Some(scope) | Who::All(scope) = &party.who {
                let offer = self.requirement(scope, &Feature::Need(party.moves.clone()), 0);
                laws.push(offer.ok_or_else(|| {
                    malformed("features", "the label of a quantified participant has no need")
                })?);
            }
        }
        if query.has_witness {
            let [before, after] =
                [Moment::Before, Moment::After].map(|moment| self.priority(moment, parties).unwrap_or(1));
            let parts = parties
                .iter()
                .map(|party| (query.moves([]), self.ends(&party.moves, usize::from(after > before))))
                .collect_vec();
            laws.push(ranked(before.max(after), self.taking_part(parties, &parts, Test::Witness)));
        }
        Ok(Law::And(laws))
    }

    /// Returns for each participant the law that it is not ready, in the sense of `test`. A candidate for the parameter
    /// of `exempt` does not count if it takes one of its transitions.
    fn unready(
        &mut self,
        parties: &[Party],
        test: fn(Set) -> Test,
        exempt: Option<(usize, &Set)>,
    ) -> Vec<Law> {
        let query = self.query;
        let laws = parties.iter().map(|party| match (&party.who, query.without(&party.ready)) {
            (&Who::Named(slot), places) => {
                self.demands(slot, Slot::testing(query, self.slots[slot].1, &test(places)))
            }
            (Who::All(scope), places) => {
                self.quantified(scope, (false, 1), query.moves([]), test(&places & &party.states))
            }
            (Who::Some(scope), places) => {
                let takes = exempt
                    .into_iter()
                    .filter(|own| Some(own.0) == party.parameter)
                    .flat_map(|own| own.1.ones());
                self.quantified(scope, (true, rivals(parties, party)), query.moves(takes), test(places))
            }
        });
        laws.collect()
    }

    /// Returns the law that some participant is not ready, or that there is none.
    fn disabled(&mut self, parties: &[Party], test: fn(Set) -> Test, exempt: Option<(usize, &Set)>) -> Law {
        let empty = parties.iter().map(|party| {
            let Who::All(scope) = &party.who else { return None };
            Some(self.quantified(
                scope,
                (true, 0),
                self.query.moves([]),
                Test::Meets(self.query.without(&party.states)),
            ))
        });
        let empty = empty.collect::<Option<_>>().map(Law::And);
        Law::Or(self.unready(parties, test, exempt).into_iter().chain(empty).collect())
    }

    /// Returns the law for one member of an idle action.
    fn idle(&mut self, parties: &[Party], strength: Strength, exempt: Option<(usize, &Set)>) -> Law {
        if strength < Strength::Strong {
            return if strength == Strength::Weak {
                self.disabled(parties, Test::Meets, exempt)
            } else {
                truth()
            };
        }
        let sometimes =
            if parties.len() > 1 { self.unready(parties, Test::Meets, exempt) } else { Vec::new() };
        let mut two = sometimes.into_iter().combinations(2).map(Law::And).collect_vec();
        for party in parties {
            if let Who::All(scope) = &party.who {
                two.push(self.quantified(
                    scope,
                    (false, 2),
                    self.query.moves([]),
                    Test::Meets(&party.states & &self.query.without(&party.ready)),
                ));
            }
        }
        let in_witness =
            if self.query.has_witness { self.disabled(parties, Test::Witness, exempt) } else { truth() };
        Law::Or(vec![self.disabled(parties, Test::Within, exempt), Law::And(vec![Law::Or(two), in_witness])])
    }

    /// Returns the law that some recurring marking disables all `members`.
    fn disabled_at_once(&mut self, members: &[Vec<Party>]) -> Result<Law, Rejection> {
        // In that marking, a slot is in its states, or so are all components of a region but some exceptions. The second
        // part lists regions with some component in the states.
        let mut ways =
            BTreeSet::from([(BTreeMap::<(Who, usize), Set>::new(), BTreeSet::<(Scope, Set)>::new())]);
        let narrow = |all: &mut BTreeMap<_, Set>, key: (Who, usize), places: Set| {
            let has_exceptions = key.1 > 0;
            all.entry(key)
                .and_modify(|known| {
                    if !has_exceptions {
                        known.intersect_with(&places)
                    }
                })
                .or_insert(places);
        };
        for parties in members {
            self.query
                .spend(ways.len() * parties.len() * self.query.states.len())
                .and(hold(ways.len(), members.len()))?;
            let blocked = |way: (BTreeMap<_, _>, BTreeSet<_>)| {
                let (mut all, mut empty) = (vec![way.clone(); parties.len()], way.clone());
                for (party, (sets, some)) in parties.iter().zip(&mut all) {
                    match (&party.who, self.query.without(&party.ready)) {
                        (Who::Named(_), places) => {
                            narrow(sets, (party.who.clone(), 0), &places & &party.states)
                        }
                        (Who::Some(_), places) => {
                            narrow(sets, (party.who.clone(), rivals(parties, party).min(2)), places)
                        }
                        (Who::All(scope), places) => {
                            some.insert((scope.clone(), &places & &party.states));
                            narrow(
                                &mut empty.0,
                                (Who::Some(scope.clone()), 0),
                                self.query.without(&party.states),
                            );
                        }
                    }
                }
                all.retain(|(sets, some)| {
                    sets.iter().all(|(key, own)| !matches!(key.0, Who::Named(_)) || !own.is_clear())
                        && some.iter().all(|own| !own.1.is_clear())
                });
                all.extend(
                    parties
                        .iter()
                        .all(|party| matches!(party.who, Who::All(_)))
                        .then_some(empty)
                        .filter(|_| !all.contains(&way)),
                );
                if all.contains(&way) { vec![way] } else { all }
            };
            ways = ways.into_iter().flat_map(blocked).collect();
        }
        let mut laws = Vec::new();
        for (sets, some) in &ways {
            let mut parts = Vec::new();
            for ((who, exceptions), places) in sets {
                parts.push(match who {
                    &Who::Named(slot) => self.demands(
                        slot,
                        Slot::testing(self.query, self.slots[slot].1, &Test::Meets(places.clone())),
                    ),
                    Who::Some(scope) | Who::All(scope) => self.quantified(
                        scope,
                        (true, *exceptions),
                        self.query.moves([]),
                        Test::Meets(places.clone()),
                    ),
                });
            }
            for (scope, places) in some {
                let places = sets
                    .get(&(Who::Some(scope.clone()), 0))
                    .into_iter()
                    .fold(places.clone(), |own, all| &own & all);
                parts.push(self.quantified(scope, (false, 1), self.query.moves([]), Test::Meets(places)));
            }
            laws.push(Law::And(parts));
        }
        Ok(Law::Or(laws))
    }

    pub(super) fn action(&mut self, Action { strength, members }: &Action) -> Result<Laws, Rejection> {
        let (query, members, mut steps) =
            (self.query, members.iter().map(|own| self.parties(own)).collect_vec(), Vec::new());
        for parties in &members {
            let split = |party: &Party| match query.labels == Labels::Transitions
                && matches!(party.who, Who::Named(_))
            {
                true => party
                    .moves
                    .ones()
                    .map(|own| self.party(party.who.clone(), query.moves([own]), None))
                    .collect(),
                false => vec![party.clone()],
            };
            for step in parties.iter().map(split).collect_vec().into_iter().multi_cartesian_product() {
                let law = self.firing(&step)?;
                steps.push((step, law));
                hold(steps.len(), parties.len())?;
            }
        }
        // Where a pick is a parameter, the action of a component that takes none of its transitions is idle.
        let (mut busy, parameters) = (
            Vec::new(),
            members.iter().flatten().filter_map(|party| party.parameter).collect::<BTreeSet<_>>(),
        );
        for &parameter in &parameters {
            let is_own = |party: &Party| party.parameter == Some(parameter);
            let takes = query
                .moves(members.iter().flatten().filter(|own| is_own(own)).flat_map(|own| own.moves.ones()));
            busy.extend(
                members
                    .iter()
                    .filter(|own| own.iter().any(is_own))
                    .map(|own| self.idle(own, *strength, Some((parameter, &takes)))),
            );
        }
        let idle = if *strength == Strength::Weak && parameters.is_empty() {
            let kind = self.priority(Moment::Disabled, &members[0]).map(|priority| {
                ranked(
                    priority,
                    Law::And(members.iter().map(|own| self.disabled(own, Test::Witness, None)).collect()),
                )
            });
            [self.disabled_at_once(&members)?].into_iter().chain(kind).collect()
        } else {
            members.iter().map(|own| self.idle(own, *strength, None)).collect()
        };
        Ok(Laws { steps, cases: [Law::And(idle), Law::And(busy)] })
    }

    /// Returns the law for an exclusion, which is never enabled. `first` is the position and the variable of the atom that
    /// creates its first component, unless it is local or has none.
    pub(super) fn exclusion(&mut self, exclusion: &Exclusion, first: Option<(usize, VariableId)>) -> Law {
        let query = self.query;
        let (everything, moves) = (query.without(&query.places([])), query.moves([]));
        let party = |who, places: &Places| {
            let ready = query.places(places.iter().map(|place| query.place(*place)));
            Party { who, moves: moves.clone(), states: everything.clone(), ready, parameter: None }
        };
        let scope = |is_right: bool| {
            let side = first.filter(|_| is_right).map(|(atom, _)| (Side::Right, atom));
            (Region::Around { side, within: None }, first.iter().map(|own| own.1).collect())
        };
        let named = |places: Option<&Places>| {
            first.zip(places).map(|((_, variable), places)| party(self.named(variable), places))
        };
        let parties = match exclusion {
            Exclusion::Local { conditions, .. } => {
                conditions.iter().map(|(variable, places)| party(self.named(*variable), places)).collect_vec()
            }
            Exclusion::Pair { first, second, is_ordered } => {
                named(Some(first)).into_iter().chain([party(Who::Some(scope(*is_ordered)), second)]).collect()
            }
            Exclusion::Alone { own, others } => {
                named(own.as_ref()).into_iter().chain([party(Who::All(scope(false)), others)]).collect()
            }
        };
        self.idle(&parties, Strength::Strong, None)
    }

    /// Returns the laws for a whole instance. The witness marks each trap or siphon that the limit preserves and visits.
    pub(super) fn whole(&mut self) -> Law {
        let (query, scope) = (self.query, (Region::Around { side: None, within: None }, Vec::new()));
        let alone = query.exclusions().filter(|own| matches!(own, Exclusion::Alone { own: None, .. }));
        let mut laws = alone.map(|own| self.exclusion(own, None)).collect_vec();
        for (position, (_, places)) in query.closed.iter().enumerate() {
            laws.push(Law::Or(vec![
                facts(Outline { opened: 1 << position, ..Outline::default() }),
                self.quantified(&scope, (true, 0), query.moves([]), Test::Within(query.without(places))),
                self.quantified(&scope, (false, 1), query.moves([]), Test::Witness(places.clone())),
            ]));
        }
        Law::And(laws)
    }
}
