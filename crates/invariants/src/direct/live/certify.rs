//! Converts a fixpoint without limits to a certificate, which refers to everything by name.

use itertools::Itertools;
use paramcheck_certificate::check::FORMAT;
use paramcheck_certificate::data::LemmaProof;
use paramcheck_certificate::data::live::{
    self as data, Claim, LivenessCertificate, RulePart, Symbol, VERSION,
};
use paramcheck_model::live::violation::Exclusion;
use paramcheck_model::live::{Places, print};
use paramcheck_model::quantified_interaction::Side;
use paramcheck_text::index::{Idx, IndexVec};

use super::fixpoint::{Fixpoint, Frame};
use super::local::{Feature, Set, Slot, Test};
use super::outline::{Bound, Outline, Requirement};
use super::query::{Problem, Query};
use crate::direct::grammar::{SymbolId, SymbolKind};
use crate::direct::{Direct, level};
use crate::intern::Numbered;
use crate::summary::Site;

/// The sets that a certificate refers to by their positions.
#[derive(Default)]
struct Tables {
    places: Numbered<Set>,
    moves: Numbered<Set>,
}

impl Tables {
    fn places(&mut self, set: &Set) -> usize {
        self.places.number(set.clone()) as usize
    }

    fn moves(&mut self, set: &Set) -> usize {
        self.moves.number(set.clone()) as usize
    }

    fn feature(&mut self, feature: &Feature) -> data::Feature {
        match feature {
            Feature::Need(moves) => data::Feature::Need(self.moves(moves)),
            Feature::Atom { is_universal, takes, test } => {
                let test = match test {
                    Test::Meets(places) => data::Test::Meets(self.places(places)),
                    Test::Within(places) => data::Test::Within(self.places(places)),
                    Test::Witness(places) => data::Test::Witness(self.places(places)),
                };
                let takes = self.moves(takes);
                if *is_universal {
                    data::Feature::Fails { takes, test }
                } else {
                    data::Feature::Passes { takes, test }
                }
            }
        }
    }

    fn slot(&mut self, query: &Query<'_>, slot: &Slot) -> data::Slot {
        data::Slot {
            component: query.system.types[slot.component].name.clone(),
            within: self.places(&slot.within),
            witness: self.places(&slot.witness),
            meets: slot.meets.iter().map(|set| self.places(set)).collect(),
            allowed: self.moves(&slot.allowed),
            takes: slot.takes.iter().map(|set| self.moves(set)).collect(),
            ahead: self.places(&slot.ahead),
        }
    }

    fn configuration(
        &mut self,
        frame: &Frame<'_>,
        predicate: String,
        outline: &Outline,
        claims: Vec<Claim>,
    ) -> data::Configuration {
        let Outline { slots, flags, groups, requirements } = outline;
        let pending = requirements.iter().filter_map(|id| {
            let Requirement { feature, bound, named, beyond, .. } = frame.outlines.requirement(*id);
            Some(data::Pending {
                feature: *feature,
                count: if let Bound::AtMost(count) | Bound::AtLeast(count) = bound { *count } else { 0 },
                is_left: (*beyond)?.side.map(|side| side == Side::Left),
                within: (*beyond)?.within.map(|id| frame.query.system.predicates[id].name.clone()),
                named: named.iter().map(|parameter| parameter.index()).collect(),
            })
        });
        let features = 0..frame.outlines.slots.features.values().len();
        data::Configuration {
            predicate,
            places: slots.iter().map(|id| self.slot(frame.query, frame.outlines.slots.get(*id))).collect(),
            waits: flags.waits,
            has_steps: flags.has_steps,
            rank: flags.rank,
            opened: (0..frame.setting.closed.len())
                .filter(|position| flags.opened >> position & 1 == 1)
                .collect(),
            interior: features.map(|feature| groups[0].counts.get(feature)).collect(),
            pending: pending.collect(),
            claims,
        }
    }
}

fn names(query: &Query<'_>, places: &Places) -> Vec<String> {
    places.iter().map(|&(component, state)| query.system.state_name(component, state)).collect()
}

/// The certificate, without its proofs of safety.
pub(super) fn certificate(fixpoint: &Fixpoint<'_, '_>) -> LivenessCertificate {
    let (frame, mut tables) = (&*fixpoint.frame, Tables::default());
    let (Frame { query, setting, engine, .. }, system) = (frame, frame.query.system);
    let (mut sets, mut first) = (Vec::new(), IndexVec::<SymbolId, usize>::new());
    for (symbol, learned) in symbols(engine).iter().zip(&fixpoint.sets.symbols) {
        first.push(sets.len());
        sets.extend(learned.states.iter().map(|state| data::Set {
            at: symbol.clone(),
            kind: state.kind.to_string(),
            slots: fixpoint.sets.named_parts(state).collect(),
            initial: state.initial.into(),
        }));
    }
    let configurations = fixpoint.configurations.iter().filter(|own| !own.is_dropped).filter_map(|own| {
        let SymbolKind::Predicate(predicate) = engine.grammar.symbols[own.symbol].kind else { return None };
        let learned = &fixpoint.sets.symbols[own.symbol];
        let claim = |(set, count): (usize, usize)| Claim {
            set: first[own.symbol] + set,
            marked: level::claim(learned.states[set].kind, count),
        };
        let claims = learned.elements_in(fixpoint.elements.get(own.elements)).map(claim).collect();
        Some(tables.configuration(frame, system.predicates[predicate].name.clone(), &own.outline, claims))
    });
    let configurations = configurations.collect();
    let preferred = setting.preferred.iter().map(|kind| data::Kind {
        moment: kind.moment,
        labels: kind.labels.iter().map(|own| tables.moves(own)).collect(),
    });
    let preferred = preferred.collect();
    let closed = setting
        .closed
        .iter()
        .map(|set| data::Closed { is_trap: set.is_trap, places: tables.places(&set.places) })
        .collect();
    let features =
        frame.outlines.slots.features.values().iter().map(|feature| tables.feature(feature)).collect();
    let Problem { name, text, fairness, violation, .. } = *query.problem;
    let items = print::items(system, fairness).into_iter().zip(fairness.strengths());
    let moves =
        |set: &Set| set.ones().map(|own| print::transition(system, query.universe.transition(own))).collect();
    LivenessCertificate {
        format: FORMAT.to_owned(),
        version: VERSION,
        system: system.name().to_owned(),
        live: name.to_owned(),
        property: text.to_owned(),
        fairness: (!violation.is_exhaustive)
            .then(|| items.map(|(item, own)| data::FairItem { item, word: own.into() }).collect()),
        lemmas: Vec::new(),
        ending: None,
        labels: setting.labels,
        witness: setting.has_witness.then_some(data::Witness { preferred, closed }),
        places: tables.places.values().iter().map(|set| names(query, &query.universe.listed(set))).collect(),
        moves: tables.moves.values().iter().map(moves).collect(),
        features,
        cuts: cuts(engine),
        sets,
        configurations,
    }
}

/// Returns exclusions with their proofs, as a certificate lists them.
pub(super) fn lemmas<'a>(
    query: &Query<'_>,
    all: impl Iterator<Item = (&'a Exclusion, &'a LemmaProof)>,
) -> Vec<data::Lemma> {
    let names = |places| names(query, places);
    let each = all.map(|(exclusion, proof)| {
        let never = match exclusion {
            Exclusion::Local { rule, conditions } => {
                let rule = &query.system.rules[*rule];
                let conditions = conditions
                    .iter()
                    .map(|(variable, places)| (rule.variables[*variable].name.clone(), names(places)));
                data::Exclusion::Local { rule: rule.label.clone(), conditions: conditions.collect() }
            }
            Exclusion::Pair { first, second, is_ordered } => {
                data::Exclusion::Pair { first: names(first), second: names(second), is_ordered: *is_ordered }
            }
            Exclusion::Alone { own, others } => {
                data::Exclusion::Alone { own: own.as_ref().map(names), others: names(others) }
            }
        };
        data::Lemma { never, proof: proof.clone() }
    });
    each.collect_vec()
}

fn cuts(Direct { system, grammar, .. }: &Direct<'_>) -> Vec<data::Cut> {
    let part = |site| match site {
        Site::Atom(position) => RulePart::Atom(position),
        Site::Parameter(position) => RulePart::Parameter(position),
    };
    let by_rule = grammar.productions.as_slice().chunk_by(|one, other| one.rule == other.rule);
    let cuts = by_rule.map(|productions| data::Cut {
        rule: system.rules[productions[0].rule].label.clone(),
        order: productions.iter().flat_map(|production| production.sites).flatten().map(part).collect(),
    });
    cuts.collect()
}

fn symbols(Direct { system, grammar, .. }: &Direct<'_>) -> IndexVec<SymbolId, Symbol> {
    let mut named = IndexVec::new();
    for symbol in grammar.symbols.iter() {
        named.push(match symbol.kind {
            SymbolKind::Predicate(id) => Symbol::Predicate(system.predicates[id].name.clone()),
            SymbolKind::Instance { rule, variable, .. } | SymbolKind::Borrowed { rule, variable } => {
                let rule = &system.rules[rule];
                Symbol::Leaf { rule: rule.label.clone(), variable: rule.variables[variable].name.clone() }
            }
            SymbolKind::Prefix => {
                let production = &grammar.productions[symbol.made_by[0]];
                let before =
                    if let Symbol::Prefix { parts, .. } = named[production.left] { parts } else { 1 };
                Symbol::Prefix { rule: system.rules[production.rule].label.clone(), parts: before + 1 }
            }
        });
    }
    named
}
