//! Converts a fixpoint without limits to a certificate, which refers to everything by name.

use itertools::Itertools;

use paramcheck_certificate::check::FORMAT;
use paramcheck_certificate::data::VERSION;
use paramcheck_certificate::data::live::{self as data, Claim, LivenessCertificate, RulePart, Symbol, Word};
use paramcheck_model::component::StateId;
use paramcheck_model::live::{Fairness, Strength};
use paramcheck_model::system::System;
use paramcheck_text::index::IndexVec;

use super::fixpoint::Fixpoint;
use super::graph::members;
use super::outline::{Motion, Outline, Slot, Tuple};
use super::query::{Query, Setting, Together};
use super::ranks::Trend;
use crate::direct::certify::named_move;
use crate::direct::grammar::{SymbolId, SymbolKind};
use crate::direct::{Direct, level};
use crate::summary::Site;

/// The certificate, without its proofs of safety.
pub(super) fn certificate(setting: &Setting, fixpoint: &Fixpoint<'_, '_>) -> LivenessCertificate {
    let Query { engine, live, fairness, .. } = fixpoint.cells.query;
    let system = engine.system;
    let mut certificate = LivenessCertificate {
        format: FORMAT.to_owned(),
        version: VERSION,
        system: system.name().to_owned(),
        live: live.name.clone(),
        property: live.text.clone(),
        fairness: (!live.form.is_possibility()).then(|| words(system, fairness)),
        never: setting.never.iter().map(|excluded| together(system, excluded)).collect(),
        never_proof: None,
        ending: None,
        precision: setting.precision,
        preferred: setting.preferred.iter().map(|preference| together(system, preference)).collect(),
        cuts: cuts(engine),
        sets: Vec::new(),
        configurations: Vec::new(),
    };
    let mut first = IndexVec::new();
    for (id, symbol) in symbols(engine).enumerate() {
        first.push(certificate.sets.len());
        certificate.sets.extend(sets(fixpoint, id, symbol));
    }
    for configuration in fixpoint.configurations.iter().filter(|configuration| !configuration.is_dropped) {
        let SymbolKind::Predicate(predicate) = engine.grammar.symbols[configuration.symbol].kind else {
            continue;
        };
        let (learned, first): (_, usize) =
            (&fixpoint.sets.symbols[configuration.symbol], first[configuration.symbol]);
        let marked =
            learned.elements_in(fixpoint.elements.get(configuration.elements)).map(|(set, count)| {
                Claim::Marked { set: first + set, marked: level::claim(learned.states[set].kind, count) }
            });
        let trends = (first + learned.states.len()..).zip(&fixpoint.trends.get(configuration.trends)[1..]);
        let kept = trends.filter(|(_, trend)| **trend != Trend::Lost);
        let falls = kept.map(|(set, trend)| Claim::Falls { set, strict: *trend == Trend::Falls });
        let Outline { slots, waits, activity, seen, owed, .. } =
            fixpoint.cells.outlines.get(configuration.choice.cell);
        let place = |&(at, state): &(usize, StateId)| {
            (at, system.types[slots[at].component].states[state].name.clone())
        };
        let tuples = |all: &[Tuple]| all.iter().map(|tuple| tuple.iter().map(place).collect()).collect();
        certificate.configurations.push(data::Configuration {
            predicate: system.predicates[predicate].name.clone(),
            places: slots.iter().map(|slot_value| slot(fixpoint.cells.query, slot_value)).collect(),
            waits: *waits,
            activity: *activity,
            seen: tuples(seen),
            owed: tuples(owed),
            claims: marked.chain(falls).collect(),
        });
    }
    certificate
}

fn words(system: &System, fairness: &Fairness) -> data::Fairness {
    let word = |strength| match strength {
        Strength::Unfair => Word::Unfair,
        Strength::Progress => Word::None,
        Strength::Weak => Word::Weak,
        Strength::Strong => Word::Strong,
    };
    let named = fairness.named.iter().map(|(&(component, id), &strength)| data::FairItem {
        transition: named_move(system, component, id),
        port: system.types[component].transitions[id].port.map(|port| system.ports[port].clone()),
        word: word(strength),
    });
    data::Fairness { named: named.collect(), otherwise: word(fairness.otherwise) }
}

fn together(system: &System, one: &Together) -> data::Together {
    let rule = &system.rules[one.rule];
    let places = one.places.iter().map(|&(variable, component, state)| data::BoundPlace {
        variable: rule.variables[variable].name.clone(),
        component: system.types[component].name.clone(),
        state: system.types[component].states[state].name.clone(),
    });
    data::Together { rule: rule.label.clone(), places: places.collect() }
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

/// Returns the sets of a symbol, followed by its nonzero rankings.
fn sets(Fixpoint { cells, sets, ranks, .. }: &Fixpoint<'_, '_>, id: SymbolId, at: &Symbol) -> Vec<data::Set> {
    let system = cells.query.engine.system;
    let invariants = sets.symbols[id].states.iter().map(|state| data::Set {
        at: at.clone(),
        kind: state.kind.to_string(),
        slots: sets.named_parts(state).map(Some).collect(),
        initial: state.initial.into(),
    });
    let shown = match at {
        Symbol::Leaf { .. } => ranks.at_leaves[id].values().iter().map(std::slice::from_ref).collect_vec(),
        _ => ranks.shown[id].values().iter().map(Vec::as_slice).collect(),
    };
    let rankings = shown[1..].iter().map(|parts| data::Set {
        at: at.clone(),
        kind: data::RANK.to_owned(),
        slots: parts.iter().map(|part| part.map(|id| ranks.parts.get(id).named(system, true))).collect(),
        initial: 0,
    });
    invariants.chain(rankings).collect()
}

fn slot(query: &Query<'_>, slot: &Slot) -> data::Slot {
    let component = &query.engine.system.types[slot.component];
    let name = |state: StateId| component.states[state].name.clone();
    data::Slot {
        component: component.name.clone(),
        motion: match slot.motion {
            Motion::Stays(state) => data::Motion::Stays(name(state)),
            Motion::Moves(state) => data::Motion::Moves(state.map(name)),
            Motion::Closed => data::Motion::Closed,
        },
        visited: members(slot.visited).map(name).collect(),
        avoided: members(slot.avoided).map(name).collect(),
        ahead: members(slot.ahead).map(name).collect(),
        touched: query.graphs[slot.component]
            .ends(slot.touched)
            .map(|(from, to)| (name(from), name(to)))
            .collect(),
    }
}
