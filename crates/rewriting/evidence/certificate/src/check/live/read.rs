//! Resolves the names in a liveness certificate to the ids of a model.
//!
//! This module rejects malformed input, but does not check the claims.

use std::cell::Cell;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_rules::live::numbering::{Numbering, Set, set_of};
use paramcheck_rewriting_rules::live::violation::Exclusion;
use paramcheck_rewriting_rules::live::{Fairness, Places, Strength, print};
use paramcheck_rewriting_rules::quantified_interaction::{Beyond, Side};
use paramcheck_rewriting_rules::rule::{Ownership, PredicateId, VariableId};
use paramcheck_rewriting_rules::system::System;
use rustc_hash::FxHashMap;

use super::LivenessClaim;
use super::claims::{Claims, ProjectedInvariant, Sets};
use super::cut::{Grammar, SymbolId};
use super::outline::{Group, Outline, OutlineStore, Requirement};
use super::query::{LivenessQuery, malformed};
use crate::check::base::{self, LocalSet, Names};
use crate::check::kind::Kind;
use crate::check::rejection::{Rejection, Section};
use crate::check::resolve;
use crate::data::ParameterSet;
use crate::data::live::{self as data, Feature, LivenessCertificate, SetId, SetTable, Test};

/// Sets and configurations.
pub(super) struct Listed {
    pub(super) store: OutlineStore,
    /// The sets of each symbol.
    pub(super) sets: Vec<Sets>,
    /// The configurations, in document order.
    pub(super) configurations: Vec<(SymbolId, Outline, Claims)>,
}

fn require(condition: bool, problem: &str) -> Result<(), String> {
    if condition { Ok(()) } else { Err(problem.to_owned()) }
}

/// Returns the set with these names, given the number of each name.
fn lookup(numbers: &FxHashMap<String, usize>, capacity: usize, names: &[String]) -> Result<Set, String> {
    let each = names.iter().map(|name| numbers.get(name).ok_or_else(|| format!("the model has no `{name}`")));
    each.process_results(|numbers| set_of(capacity, numbers.copied()))
}

/// A reader of one certificate.
pub(super) struct Reader<'a> {
    system: &'a System,
    certificate: &'a LivenessCertificate,
    pub(super) names: Names<'a>,
    numbering: Numbering,
    place_named: FxHashMap<String, usize>,
    /// The sets of each [`SetTable`].
    tables: [Vec<Set>; 2],
    dropped: Set,
}

impl<'a> Reader<'a> {
    pub(super) fn new(system: &'a System, certificate: &'a LivenessCertificate) -> Result<Self, Rejection> {
        let numbering = Numbering::new(system);
        let places = numbering.states.len();
        let moves = numbering.ends.len();
        let place_named =
            numbering.states.iter().map(|&(ty, state)| system.state_name(ty, state)).zip(0..).collect();
        let move_named =
            (0..moves).map(|at| (print::transition(system, numbering.transition(at)), at)).collect();
        let tables = [
            Section::Main
                .read_each("places", &certificate.places, |names| lookup(&place_named, places, names))?,
            Section::Main
                .read_each("moves", &certificate.moves, |names| lookup(&move_named, moves, names))?,
        ];
        let dropped = lookup(&move_named, moves, &certificate.dropped)
            .map_err(|problem| malformed("dropped", problem))?;
        Ok(Reader { system, certificate, names: Names::of(system), numbering, place_named, tables, dropped })
    }

    fn entries(&self) -> impl FnMut(SetTable, &SetId) -> Result<Set, String> {
        |table, id| {
            self.tables[table as usize].get(*id).cloned().ok_or_else(|| format!("there is no set {id}"))
        }
    }

    /// Returns the fairness that the proof assumes. The model determines the actions, and the certificate only their
    /// strengths.
    fn fairness(&self, granted: &Fairness, given: &[data::FairItem]) -> Result<Fairness, Rejection> {
        let other_declarations =
            || malformed("fairness", "it is for other declarations than those of the model");
        if given.len() != granted.strengths().count() {
            return Err(other_declarations());
        }
        let strengths = Section::Main.read_each("fairness", given, |entry| {
            let mut strengths =
                [Strength::Unfair, Strength::Progress, Strength::Weak, Strength::Strong].into_iter();
            strengths
                .find(|strength| print::declaration(*strength) == entry.strength)
                .ok_or_else(|| "there is no such strength".to_owned())
        })?;
        // The junctions compare whole actions, but the ending asks of each member of a union whether it is unfair.
        let mut pairs = granted.strengths().zip(&strengths);
        if pairs.any(|(granted, assumed)| granted == Strength::Unfair && *assumed != Strength::Unfair) {
            return Err(malformed("fairness", "it assumes progress for an action that is `unfair`"));
        }
        let mut strengths = strengths.into_iter();
        let assumed = granted.map(|_| strengths.next().expect("each item has a strength"));

        // Subjects of one strength share an item, so the items depend on the assumed strengths, not on the granted ones.
        if !print::items(self.system, &assumed).iter().eq(given.iter().map(|entry| &entry.item)) {
            return Err(other_declarations());
        }
        Ok(assumed)
    }

    fn places(&self, names: &[String]) -> Result<Places, String> {
        Ok(self.numbering.list(&lookup(&self.place_named, self.numbering.states.len(), names)?))
    }

    fn exclusion(&self, given: &data::Exclusion) -> Result<Exclusion, String> {
        let some =
            |names: &Vec<_>| require(!names.is_empty(), "a set of states is empty").and(self.places(names));
        Ok(match given {
            data::Exclusion::Local { rule, conditions: given } => {
                let rule = self.names.rule(rule)?;
                let mut conditions = Vec::new();
                for (name, states) in given {
                    let mut variables = self.system.rules[rule].variables.enumerate();
                    let states = some(states)?;
                    let found = variables.find(|(_, variable)| {
                        variable.name == *name && states.iter().all(|(ty, _)| variable.types.contains(ty))
                    });
                    let Some((variable, _)) = found else {
                        return Err(format!("no variable `{name}` has these states"));
                    };
                    conditions.push((variable, states));
                }

                // The strict order also rules out two conditions on one variable.
                let is_ordered = !conditions.is_empty() && conditions.is_sorted_by(|a, b| a.0 < b.0);
                require(is_ordered, "the variables are not in the order of the rule")?;
                Exclusion::Local { rule, conditions }
            }
            data::Exclusion::Pair { first, second, is_ordered } => {
                Exclusion::Pair { first: some(first)?, second: some(second)?, is_ordered: *is_ordered }
            }
            data::Exclusion::Alone { own: states, others } => {
                Exclusion::Alone { own: states.as_ref().map(some).transpose()?, others: self.places(others)? }
            }
        })
    }

    pub(super) fn lemmas(&self) -> Result<Vec<Exclusion>, Rejection> {
        Section::Main.read_each("lemmas", &self.certificate.lemmas, |lemma| self.exclusion(&lemma.never))
    }

    pub(super) fn query<'q>(
        &'q self,
        claim: &LivenessClaim<'q>,
        budget: &'q Budget,
    ) -> Result<LivenessQuery<'q>, Rejection> {
        let LivenessCertificate { witness, features, labels, .. } = self.certificate;
        let lemmas = self.lemmas()?;
        // Once the goal of `possible` is unreachable, a run that is fair to every kept transition never reaches it.
        let (fairness, granted) = match (&self.certificate.fairness, claim.violation.is_exhaustive) {
            (None, true) => {
                let dropped = self.dropped.ones().map(|number| self.numbering.transition(number)).collect();
                let fairness = claim.violation.exhaustive_fairness(self.system, claim.granted, &dropped);
                (fairness.clone(), fairness)
            }
            (Some(_), false) if !self.dropped.is_clear() => {
                return Err(malformed("dropped", "only a proof of `possible` may drop transitions"));
            }
            (Some(given), false) => (self.fairness(claim.granted, given)?, claim.granted.clone()),
            _ => return Err(malformed("fairness", "it must be absent for `possible` and present otherwise")),
        };

        let witness = Section::Main
            .read_each("witness", witness, |witness| {
                require(witness.closed.len() <= u32::BITS as usize, "too many sets are closed")
                    .and(witness.try_map(&mut self.entries()))
            })?
            .pop();
        let features = Section::Main.read_each("features", features, |feature| {
            require(
                witness.is_some() || !matches!(feature, Feature::Atom { test: Test::Witness, .. }),
                "there is no witness",
            )?;
            feature.try_map(&mut self.entries())
        })?;
        if features.len() > u128::BITS as usize || !features.iter().all_unique() {
            return Err(malformed("features", "there are too many, or one is repeated"));
        }

        let is_asset = |feature: &_| matches!(feature, Feature::Atom { is_negated: false, .. });
        Ok(LivenessQuery {
            system: claim.system,
            numbering: &self.numbering,
            violation: claim.violation,
            fairness,
            granted,
            exclusions: [&lemmas[..], &claim.violation.forbidden].concat(),
            lemmas,
            labels: *labels,
            witness,
            assets: features.iter().rfold(0, |bits, feature| bits << 1 | u128::from(is_asset(feature))),
            features,
            budget,
            work: Cell::new(0),
        })
    }

    pub(super) fn listed(&self, query: &LivenessQuery<'_>, grammar: &Grammar) -> Result<Listed, Rejection> {
        let mut sets = grammar.contexts.iter().map(|_| Sets::default()).collect_vec();
        let mut store = OutlineStore::default();
        let numbers = Section::Main.read_each("sets", &self.certificate.sets, |set| {
            require(!self.system.has_quantified_interactions(), "with `all` or `some`, use lemmas")?;
            let symbol = *grammar.named.get(&set.at).ok_or("the cuts have no such symbol")?;
            require(set.slots.len() == grammar.contexts[symbol].len(), "the number of slots is wrong")?;
            Ok((symbol, sets[symbol].intern(self.set(set)?)))
        })?;

        // A leaf has the sets of its bare component.
        for leaf in grammar.junctions.iter().filter(|junction| junction.is_leaf) {
            for set in sets[leaf.parts[0].symbol].iter().cloned().collect_vec() {
                sets[leaf.result.symbol].intern(set);
            }
        }

        let configurations =
            Section::Main.read_each("configurations", &self.certificate.configurations, |given| {
                let predicate = self.names.predicate(&given.predicate)?;
                let symbol = predicate.index();
                let of_symbol = &sets[predicate.index()];
                let claim = |&data::SetClaim { set, marked }| match numbers.get(set) {
                    Some(&(at, number)) if at == symbol && of_symbol.get(number).kind.is_marked(marked) => {
                        Ok((number, marked))
                    }
                    _ => Err(format!("the claim is not valid for set {set}")),
                };
                let claims = Claims::new(of_symbol, given.claims.iter().map(claim).try_collect()?);
                Ok((symbol, self.outline(query, &mut store, predicate, given)?, claims))
            })?;
        Ok(Listed { store, sets, configurations })
    }

    fn set(&self, given: &data::SymbolSet) -> Result<ProjectedInvariant, String> {
        let kind = Kind::parse(&given.kind)
            .ok_or_else(|| format!("no kind of invariant is called `{}`", given.kind))?;
        let initial = i64::try_from(given.initial).unwrap_or(i64::MAX);
        require(kind.is_initial(initial), "its kind has no such initial count")?;
        let slots = given.slots.iter().map(|part| self.part(kind, part)).try_collect()?;
        Ok(ProjectedInvariant { kind, slots, initial })
    }

    fn part(&self, kind: Kind, given: &ParameterSet) -> Result<LocalSet, String> {
        let component = self.names.component(&given.component)?;
        let states: Vec<_> =
            given.states.iter().map(|name| base::state(self.system, component, name)).try_collect()?;
        require(states.is_sorted_by(|a, b| a < b), "the states are not in the order of the component type")?;
        Ok(LocalSet { component, weights: resolve::weights(kind, states, given.weights.as_deref())? })
    }

    fn outline(
        &self,
        query: &LivenessQuery<'_>,
        store: &mut OutlineStore,
        predicate: PredicateId,
        given: &data::LiveConfiguration,
    ) -> Result<Outline, String> {
        let parameters = &self.system.predicates[predicate].parameters;
        let mut outline = Outline::default();
        require(given.slots.len() == parameters.len(), "the number of slots is wrong")?;
        require(given.interior.len() == query.features.len(), "`interior` needs one count for each feature")?;

        for slot in &given.slots {
            let slot = slot.try_map(self.names.component(&slot.component)?, &mut self.entries())?;
            outline.slots.push(store.slots.intern(query, slot));
        }

        // A pending requirement is about the context, so it can name only borrowed parameters.
        let is_borrowed = |at: &usize| {
            parameters.get(*at).is_some_and(|parameter| parameter.ownership == Ownership::Borrowed)
        };
        for &data::Pending { feature, count, is_left, ref within, ref named } in &given.pending {
            let is_valid = feature < query.features.len() && count <= 2 && named.iter().all(is_borrowed);
            require(is_valid, "an entry of `pending` is malformed")?;
            let side = is_left.map(|is_left| if is_left { Side::Left } else { Side::Right });
            let within = within.as_ref().map(|name| self.names.predicate(name)).transpose()?;
            let named = named.iter().copied().map(VariableId::new).collect();
            let beyond = Some(Beyond { side, within });
            outline
                .add(&store.require(query, Requirement { feature, count, atoms: Vec::new(), named, beyond }));
        }

        // The interior is one group, with a bit for each feature.
        let mut group = Group::default();
        for count in given.interior.iter().rev() {
            group.once = group.once << 1 | u128::from(*count >= 1);
            group.twice = group.twice << 1 | u128::from(*count >= 2);
        }
        outline.groups.extend((!query.features.is_empty()).then_some(group));
        Ok(Outline { flags: given.flags, ..outline })
    }
}
