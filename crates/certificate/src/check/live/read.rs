//! Resolves the names in a liveness certificate to the ids of a model.
//!
//! This module rejects malformed input, but does not check the claims.

use std::cell::Cell;

use itertools::Itertools;
use paramcheck_model::live::violation::Exclusion;
use paramcheck_model::live::{Fairness, Places, print};
use paramcheck_model::quantified_interaction::{Beyond, Side};
use paramcheck_model::rule::{Ownership, PredicateId, VariableId};
use paramcheck_model::system::System;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use rustc_hash::FxHashMap;

use super::Claim;
use super::claims::{Claims, Set as Invariant, Sets};
use super::cut::{Adds, Grammar, SymbolId};
use super::demands::Slot;
use super::outline::{Outline, Requirement, Store};
use super::query::{Feature, Numbers, Query, Set, Test, malformed};
use crate::check::base::{self, Names, Part};
use crate::check::kind::Kind;
use crate::check::rejection::{Rejection, Section};
use crate::check::{premises, resolve};
use crate::data::ParameterSet;
use crate::data::live::{self as data, LivenessCertificate};

/// Sets and configurations.
pub(super) struct Listed {
    pub(super) store: Store,
    /// The sets of each symbol.
    pub(super) sets: Vec<Sets>,
    /// The configurations, in document order.
    pub(super) configurations: Vec<(SymbolId, Outline, Claims)>,
}

fn require(condition: bool, problem: &str) -> Result<(), String> {
    if condition { Ok(()) } else { Err(problem.to_owned()) }
}

fn lookup(table: &FxHashMap<String, usize>, names: &[String]) -> Result<Vec<usize>, String> {
    names
        .iter()
        .map(|name| table.get(name).copied().ok_or_else(|| format!("the model has no `{name}`")))
        .collect()
}

fn entry(table: &[Set], position: usize) -> Result<Set, String> {
    table.get(position).cloned().ok_or_else(|| format!("there is no set {position} of states or transitions"))
}

/// A reader of one certificate.
pub(super) struct Reader<'a> {
    system: &'a System,
    certificate: &'a LivenessCertificate,
    pub(super) names: Names<'a>,
    numbers: Numbers,
    place_named: FxHashMap<String, usize>,
    places: Vec<Set>,
    moves: Vec<Set>,
}

impl<'a> Reader<'a> {
    pub(super) fn new(system: &'a System, certificate: &'a LivenessCertificate) -> Result<Self, Rejection> {
        let numbers = Numbers::of(system);
        let place_named =
            numbers.states.iter().map(|&(own, state)| system.state_name(own, state)).zip(0..).collect();
        let moves = system.types.enumerate().flat_map(|(id, own)| {
            own.transitions.indices().map(move |it| print::transition(system, (id, it)))
        });
        let move_named = moves.zip(0..).collect();
        let places = Section::Main.read_each("places", &certificate.places, |names| {
            Ok(numbers.places(lookup(&place_named, names)?))
        })?;
        let moves = Section::Main
            .read_each("moves", &certificate.moves, |names| Ok(numbers.moves(lookup(&move_named, names)?)))?;
        Ok(Reader { system, certificate, names: Names::of(system), numbers, place_named, places, moves })
    }

    /// Returns the fairness that the proof assumes. The model determines the actions, and the certificate only their
    /// strengths.
    fn fairness(&self, granted: &Fairness) -> Result<Fairness, Rejection> {
        let (items, given) = (print::items(self.system, granted), self.certificate.fairness.iter().flatten());
        if let Some(pair) = items
            .iter()
            .zip_longest(given.clone())
            .find(|pair| pair.as_ref().both().is_none_or(|(own, other)| **own != other.item))
        {
            let item = pair.map_any(String::as_str, |own| own.item.as_str()).reduce(|_, own| own);
            return Err(malformed("fairness", format!("its items differ from the model's at `{item}`")));
        }
        let mut words = given.map(|own| own.word.into());
        Ok(granted.map(|own| words.next().unwrap_or(own)))
    }

    pub(super) fn lemmas(&self) -> Result<Vec<Exclusion>, Rejection> {
        let places = |names: &Vec<String>| -> Result<Places, String> {
            Ok(lookup(&self.place_named, names)?
                .into_iter()
                .sorted()
                .dedup()
                .map(|own| self.numbers.states[own])
                .collect())
        };
        let some = |names| {
            places(names).and_then(|own| require(!own.is_empty(), "a set of states is empty").map(|()| own))
        };
        Section::Main.read_each("lemmas", &self.certificate.lemmas, |lemma| {
            Ok(match &lemma.never {
                data::Exclusion::Local { rule: label, conditions } => {
                    let rule = self.names.rule(label)?;
                    let condition = |(name, states): &(String, Vec<String>)| {
                        let found =
                            self.system.rules[rule].variables.enumerate().find(|(_, own)| own.name == *name);
                        let (id, variable) =
                            found.ok_or_else(|| format!("rule {label} has no variable `{name}`"))?;
                        let states = places(states)?;
                        require(
                            !states.is_empty() && states.iter().all(|own| variable.types.contains(&own.0)),
                            "a variable cannot have these states",
                        )?;
                        Ok::<_, String>((id, states))
                    };
                    let conditions: Vec<_> = conditions.iter().map(condition).try_collect()?;
                    require(
                        !conditions.is_empty() && conditions.is_sorted_by(|a, b| a.0 < b.0),
                        "the variables are not in the order of the rule",
                    )?;
                    Exclusion::Local { rule, conditions }
                }
                data::Exclusion::Pair { first, second, is_ordered } => {
                    Exclusion::Pair { first: some(first)?, second: some(second)?, is_ordered: *is_ordered }
                }
                data::Exclusion::Alone { own, others } => {
                    Exclusion::Alone { own: own.as_ref().map(some).transpose()?, others: places(others)? }
                }
            })
        })
    }

    fn feature(&self, given: &data::Feature) -> Result<Feature, String> {
        let (takes, test) = match given {
            data::Feature::Need(moves) => return Ok(Feature::Need(entry(&self.moves, *moves)?)),
            data::Feature::Passes { takes, test } | data::Feature::Fails { takes, test } => {
                (entry(&self.moves, *takes)?, test)
            }
        };
        let test = match *test {
            data::Test::Meets(places) => Test::Meets(entry(&self.places, places)?),
            data::Test::Within(places) => Test::Within(entry(&self.places, places)?),
            data::Test::Witness(places) => require(self.certificate.witness.is_some(), "there is no witness")
                .and(entry(&self.places, places).map(Test::Witness))?,
        };
        Ok(Feature::Atom { counts_failures: matches!(given, data::Feature::Fails { .. }), takes, test })
    }

    pub(super) fn query<'q>(&'q self, claim: &Claim<'q>, budget: &'q Budget) -> Result<Query<'q>, Rejection> {
        let LivenessCertificate { witness, features, labels, .. } = self.certificate;
        // Once the goal of `possible` is unreachable, a run that is fair to every transition never reaches it.
        let (fairness, granted) = match (&self.certificate.fairness, claim.violation.is_exhaustive) {
            (None, true) => (Fairness::finest(), Fairness::finest()),
            (Some(_), false) => (self.fairness(claim.granted)?, claim.granted.clone()),
            _ => return Err(malformed("fairness", "it must be absent for `possible` and present otherwise")),
        };
        let (preferred, closed) =
            witness.as_ref().map_or((&[][..], &[][..]), |own| (&own.preferred, &own.closed));
        let features = Section::Main.read_each("features", features, |own| self.feature(own))?;
        if features.len() > u128::BITS as usize
            || closed.len() > u32::BITS as usize
            || features.iter().array_combinations().any(|[a, b]| a == b)
        {
            return Err(malformed(
                "features",
                "there are too many features or closed sets, or a feature is repeated",
            ));
        }
        let labels_of = |kind: &data::Kind| {
            Ok((kind.moment, kind.labels.iter().map(|own| entry(&self.moves, *own)).try_collect()?))
        };
        Ok(Query {
            system: claim.system,
            violation: claim.violation,
            rules: premises::occurring_rules(claim.system),
            fairness,
            granted,
            lemmas: self.lemmas()?,
            labels: *labels,
            has_witness: witness.is_some(),
            preferred: Section::Main.read_each("witness.preferred", preferred, labels_of)?,
            closed: Section::Main.read_each("witness.closed", closed, |own| {
                Ok((own.is_trap, entry(&self.places, own.places)?))
            })?,
            assets: features.iter().rfold(0, |bits, own| {
                bits << 1 | u128::from(matches!(own, Feature::Atom { counts_failures: false, .. }))
            }),
            features,
            numbers: &self.numbers,
            budget,
            work: Cell::new(0),
        })
    }

    pub(super) fn listed(&self, query: &Query<'_>, grammar: &Grammar<'_>) -> Result<Listed, Rejection> {
        let (mut sets, mut store) =
            (grammar.contexts.iter().map(|_| Sets::default()).collect_vec(), Store::default());
        let numbers = Section::Main.read_each("sets", &self.certificate.sets, |set| {
            require(
                !self.system.has_quantified_interactions(),
                "with `all` or `some`, invariants must be lemmas",
            )?;
            let symbol = *grammar.named.get(&set.at).ok_or("the cuts have no such symbol")?;
            require(
                set.slots.len() == grammar.contexts[symbol].len(),
                "the number of slots does not match its symbol",
            )?;
            Ok((symbol, sets[symbol].intern(self.set(set)?)))
        })?;
        // A leaf has the sets of its bare component.
        for leaf in grammar.junctions.iter().filter(|junction| matches!(junction.adds, Adds::Leaf(_))) {
            for set in sets[leaf.parts[0].symbol].iter().cloned().collect_vec() {
                sets[leaf.result.symbol].intern(set);
            }
        }
        let configurations =
            Section::Main.read_each("configurations", &self.certificate.configurations, |given| {
                let predicate = self.names.predicate(&given.predicate)?;
                let (symbol, own) = (predicate.index(), &sets[predicate.index()]);
                let claim = |&data::Claim { set, marked }| match numbers.get(set) {
                    Some(&(at, number)) if at == symbol && own.get(number).kind.is_marked(marked) => {
                        Ok((number, marked))
                    }
                    _ => Err(format!("the claim is not valid for set {set}")),
                };
                let claims = Claims::new(own, given.claims.iter().map(claim).try_collect()?);
                Ok((symbol, self.outline(query, &mut store, predicate, given)?, claims))
            })?;
        Ok(Listed { store, sets, configurations })
    }

    fn set(&self, given: &data::Set) -> Result<Invariant, String> {
        let kind = Kind::parse(&given.kind)
            .ok_or_else(|| format!("no kind of invariant is called `{}`", given.kind))?;
        let initial = i64::try_from(given.initial).unwrap_or(i64::MAX);
        require(kind.is_initial(initial), "its kind has no such initial count")?;
        Ok(Invariant {
            kind,
            slots: given.slots.iter().map(|part| self.part(kind, part)).try_collect()?,
            initial,
        })
    }

    fn part(&self, kind: Kind, given: &ParameterSet) -> Result<Part, String> {
        let component = self.names.component(&given.component)?;
        let states: Vec<_> =
            given.states.iter().map(|name| base::state(self.system, component, name)).try_collect()?;
        require(states.is_sorted_by(|a, b| a < b), "the states are not in the order of the component type")?;
        Ok(Part { component, weights: resolve::weights(kind, states, given.weights.as_deref())? })
    }

    fn outline(
        &self,
        query: &Query<'_>,
        store: &mut Store,
        predicate: PredicateId,
        given: &data::Configuration,
    ) -> Result<Outline, String> {
        let parameters = &self.system.predicates[predicate].parameters;
        require(given.places.len() == parameters.len(), "the number of places does not match its predicate")?;
        require(given.interior.len() == query.features.len(), "`interior` needs one count for each feature")?;
        require(
            given.opened.iter().all(|own| *own < query.closed.len()),
            "`opened` names a set that is not listed",
        )?;
        let is_borrowed =
            |at: &usize| parameters.get(*at).is_some_and(|own| own.ownership == Ownership::Borrowed);
        let pending = given.pending.iter().map(|own| {
            require(
                own.feature < query.features.len() && own.count <= 2 && own.named.iter().all(is_borrowed),
                "an entry of `pending` is malformed",
            )?;
            store.doubles |=
                u128::from(u128::from(own.count) > query.assets >> own.feature & 1) << own.feature;
            let side = own.is_left.map(|is_left| if is_left { Side::Left } else { Side::Right });
            let beyond = Some(Beyond {
                side,
                within: own.within.as_ref().map(|name| self.names.predicate(name)).transpose()?,
            });
            let named = own.named.iter().copied().map(VariableId::new).collect();
            Ok::<_, String>(store.requirements.intern(Requirement {
                feature: own.feature,
                count: own.count,
                atoms: Vec::new(),
                named,
                beyond,
            }))
        });
        let requirements = pending.try_collect()?;
        let counts = [1, 2].map(|least| {
            given.interior.iter().rfold(0, |bits, count| bits << 1 | u128::from(*count >= least))
        });
        Ok(Outline {
            slots: given
                .places
                .iter()
                .map(|slot| Ok::<_, String>(store.slots.intern(query, self.slot(query, slot)?)))
                .try_collect()?,
            waits: given.waits,
            has_steps: given.has_steps,
            rank: given.rank,
            opened: given.opened.iter().fold(0, |bits, own| bits | 1 << own),
            groups: (!query.features.is_empty()).then_some((0, None, counts)).into_iter().collect(),
            requirements,
        })
    }

    fn slot(&self, query: &Query<'_>, given: &data::Slot) -> Result<Slot, String> {
        let component = self.names.component(&given.component)?;
        Ok(Slot {
            component,
            within: entry(&self.places, given.within)?,
            witness: entry(&self.places, given.witness)?,
            meets: given.meets.iter().map(|own| entry(&self.places, *own)).try_collect()?,
            allowed: entry(&self.moves, given.allowed)?,
            takes: given.takes.iter().map(|own| entry(&self.moves, *own)).try_collect()?,
            ahead: &entry(&self.places, given.ahead)? & &query.places_of(component),
        })
    }
}
