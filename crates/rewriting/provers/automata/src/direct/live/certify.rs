//! Converts a fixpoint without recurrent sets to a certificate, which refers to everything by name.

use std::convert::Infallible;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_certificate::data::live::{
    self as data, LivenessCertificate, RulePart, SetClaim, SetTable, Symbol,
};
use paramcheck_rewriting_rules::live::numbering::Set;
use paramcheck_rewriting_rules::live::violation::Exclusion;
use paramcheck_rewriting_rules::live::{Places, print};
use paramcheck_rewriting_rules::quantified_interaction::Side;
use paramcheck_rewriting_rules::system::System;

use super::fixpoint::Fixpoint;
use super::outline::{Outline, Requirement};
use super::query::Problem;
use crate::direct::grammar::{SymbolId, SymbolKind};
use crate::direct::{Direct, level};
use crate::intern::Numbered;
use crate::summary::Site;

fn names(system: &System, places: &Places) -> Vec<String> {
    places.iter().map(|&(component, state)| system.state_name(component, state)).collect()
}

/// Returns the certificate, without its proofs of safety.
pub(super) fn certificate(fixpoint: &Fixpoint<'_>) -> LivenessCertificate {
    let Fixpoint { query, setting, engine, outlines, found, .. } = fixpoint;
    let Problem { system, name, text, fairness, violation, .. } = *query.problem;
    let mut tables: [Numbered<Set>; 2] = Default::default();
    let number = &mut |table: SetTable, set: &Set| {
        Ok::<_, Infallible>(tables[table as usize].number(set.clone()) as usize)
    };

    let mut sets = Vec::new();
    let mut first = IndexVec::<SymbolId, _>::new();
    let mut configurations = Vec::new();
    for (symbol, learned) in symbols(engine).iter().zip(&fixpoint.sets.symbols) {
        first.push(sets.len());
        sets.extend(learned.states.iter().map(|state| data::SymbolSet {
            at: symbol.clone(),
            kind: state.kind.to_string(),
            slots: fixpoint.sets.named_parts(state).collect(),
            initial: state.initial.into(),
        }));
    }

    let features = outlines.slots.features.values();
    for configuration in found.configurations.iter().filter(|configuration| !configuration.is_dropped) {
        let SymbolKind::Predicate(predicate) = engine.grammar.symbols[configuration.symbol].kind else {
            continue;
        };
        let Outline { slots, flags, groups, requirements } = &configuration.outline;
        let learned = &fixpoint.sets.symbols[configuration.symbol];
        let claims =
            learned.elements_in(found.elements.get(configuration.elements)).map(|(set, count)| SetClaim {
                set: first[configuration.symbol] + set,
                marked: level::claim(learned.states[set].kind, count),
            });
        let slots = slots.iter().map(|id| outlines.slots.get(*id));
        let Ok(slots) =
            slots.map(|slot| slot.try_map(system.types[slot.component].name.clone(), number)).collect();

        configurations.push(data::LiveConfiguration {
            predicate: system.predicates[predicate].name.clone(),
            slots,
            flags: *flags,
            interior: (0..features.len()).map(|feature| groups[0].counts.get(feature)).collect(),
            pending: requirements
                .iter()
                .filter_map(|id| pending(system, outlines.requirements.get(*id)))
                .collect(),
            claims: claims.collect(),
        });
    }

    let Ok(witness) = setting.witness.as_ref().map(|witness| witness.try_map(number)).transpose();
    let Ok(features) = features.iter().map(|feature| feature.try_map(number)).collect();
    let items = print::items(system, fairness).into_iter().zip(fairness.strengths());
    let items = items
        .map(|(item, strength)| data::FairItem { item, strength: print::declaration(strength).to_owned() });
    let transition = |number| print::transition(system, query.numbering.transition(number));
    let [places, moves] = tables.each_ref().map(|table| table.values().iter());

    LivenessCertificate {
        system: system.name().to_owned(),
        live: name.to_owned(),
        property: text.to_owned(),
        fairness: (!violation.is_exhaustive).then(|| items.collect()),
        marked: false,
        dropped: query.fairness.dropped.iter().map(|it| print::transition(system, *it)).collect(),
        lemmas: Vec::new(),
        ending: None,
        labels: setting.labels,
        witness,
        places: places.map(|set| names(system, &query.numbering.list(set))).collect(),
        moves: moves.map(|set| set.ones().map(transition).collect()).collect(),
        features,
        cuts: cuts(engine),
        sets,
        configurations,
    }
}

fn pending(system: &System, requirement: &Requirement) -> Option<data::Pending> {
    Some(data::Pending {
        feature: requirement.feature,
        count: requirement.count,
        is_left: requirement.beyond?.side.map(|side| side == Side::Left),
        within: requirement.beyond?.within.map(|id| system.predicates[id].name.clone()),
        named: requirement.named.iter().map(|parameter| parameter.index()).collect(),
    })
}

pub(super) fn exclusion(system: &System, exclusion: &Exclusion) -> data::Exclusion {
    let names = |places| names(system, places);
    match exclusion {
        Exclusion::Local { rule, conditions } => {
            let rule = &system.rules[*rule];
            let named =
                conditions.iter().map(|(id, places)| (rule.variables[*id].name.clone(), names(places)));
            data::Exclusion::Local { rule: rule.label.clone(), conditions: named.collect() }
        }
        Exclusion::Pair { first, second, is_ordered } => {
            data::Exclusion::Pair { first: names(first), second: names(second), is_ordered: *is_ordered }
        }
        Exclusion::Alone { own: states, others } => {
            data::Exclusion::Alone { own: states.as_ref().map(names), others: names(others) }
        }
    }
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
    cuts.collect_vec()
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
