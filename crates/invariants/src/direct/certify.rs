//! Writes a closed fixpoint down as a certificate, all by name.

use std::collections::BTreeSet;

use crate::firing::InteractionFiring;
use crate::kind::InvariantKind;
use paramcheck_certificate::data::pairs::Pairs;
use paramcheck_certificate::data::{
    Certificate, Configuration, DroppedChoice, DroppedInteraction, ErrorState, Move, ParameterSet, Part,
    Place, PredicateSet, Proof, Refuting, UNOBSERVED, VERSION,
};
use paramcheck_model::component::{TransitionId, TypeId};
use paramcheck_model::error::{NamedError, print::print_formula};
use paramcheck_model::rule::{RuleId, VariableId};
use paramcheck_model::system::System;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::{Budget, Stop};

use super::fixpoint::Fixpoint;
use super::grammar::{Grammar, SymbolId, SymbolKind};
use super::level;
use super::place::Places;
use super::sets::{PartId, Sets};
use super::structure::TermTable;

/// The certificate of a proof that rests on dropped interactions.
pub(crate) fn certificate(
    system: &System,
    error: &NamedError,
    dropped: &[(InteractionFiring, Proof)],
    pairs: Option<Pairs>,
    proof: Proof,
) -> Certificate {
    let dropped = dropped.iter().map(|(firing, proof)| firing.dropped(system, proof.clone())).collect();
    Certificate {
        format: "paramcheck-certificate".to_owned(),
        version: VERSION,
        system: system.name().to_owned(),
        error: error.name.clone(),
        formula: print_formula(system, &error.formula),
        pairs,
        dropped,
        proof,
        cases: Vec::new(),
    }
}

impl InteractionFiring {
    /// As a certificate lists it, with the proof that it never fires.
    pub fn dropped(&self, system: &System, proof: Proof) -> DroppedInteraction {
        let named = system.rules[self.rule].interactions[self.interaction].participants.len();
        let mut moves = self.combination.iter().map(|&one| named_move(system, one));
        DroppedInteraction {
            rule: system.rules[self.rule].label.clone(),
            interaction: self.interaction.index(),
            combination: moves.by_ref().take(named).collect(),
            picked: moves.collect(),
            choice: self.choice.map(|choice| DroppedChoice {
                quantified: choice.quantified,
                transition: named_move(system, (choice.component, choice.transition)),
            }),
            pairs: None,
            views: Vec::new(),
            proof,
        }
    }
}

pub(super) fn named_move(system: &System, (component, transition): (TypeId, TransitionId)) -> Move {
    let definition = &system.types[component];
    let transition = &definition.transitions[transition];
    Move {
        component: definition.name.clone(),
        from: definition.states[transition.from].name.clone(),
        to: definition.states[transition.to].name.clone(),
    }
}

/// The configurations of predicates that the proof needs (those listed beside the fixpoint), and the sets
/// they speak of.
///
/// # Errors
/// `budget` ended.
pub(crate) fn proof(
    system: &System,
    places: &Places,
    grammar: &Grammar,
    sets: &Sets<'_>,
    (fixpoint, needed): (&Fixpoint<'_, '_>, &IndexVec<SymbolId, Vec<u32>>),
    budget: &Budget,
) -> Result<Proof, Stop> {
    let mut pace = budget.pace();
    let mut proof = Proof { parts: parts(system, grammar, sets), ..Proof::default() };
    let mut table = TermTable::default();
    for (id, predicate) in system.predicates.enumerate() {
        let symbol = SymbolId::new(id.index());
        // Only the sets that some configuration speaks of are worth listing.
        let mut positions: Vec<Option<usize>> = vec![None; sets.symbols[symbol].states.len()];
        for &configuration in &needed[symbol] {
            pace()?;
            let mut refuting: Vec<Refuting> = Vec::new();
            for (set, level) in fixpoint.refuting_of(symbol, configuration) {
                let kind = sets.symbols[symbol].states[set].kind;
                let position = *positions[set].get_or_insert_with(|| {
                    let state = &sets.symbols[symbol].states[set];
                    let summary = sets.summaries.as_ref().map(|all| all.write(id, state.summary));
                    let [interior, pending] = summary.unwrap_or_default();
                    proof.sets.push(PredicateSet {
                        predicate: predicate.name.clone(),
                        kind: state.kind.to_string(),
                        parameters: state
                            .parts
                            .iter()
                            .map(|&part| parameter_set(system, sets, kind, part))
                            .collect(),
                        initial: state.initial.into(),
                        interior,
                        pending,
                    });
                    proof.sets.len() - 1
                });
                let claim = Refuting { set: position, marked: level::claim(kind, level) };
                // Levels ascend; a lower bound implies all those below it.
                match refuting.last_mut() {
                    Some(last) if last.set == position && level::is_bound(kind) => *last = claim,
                    _ => refuting.push(claim),
                }
            }
            let shown = fixpoint.places_of(symbol, configuration).iter().map(|&place| {
                let (component, state) = places.get(place);
                let definition = &system.types[component];
                let is_any = fixpoint.frame().unobserved.representative(place).is_some();
                let state = if is_any { UNOBSERVED } else { &definition.states[state].name };
                Place { component: definition.name.clone(), state: state.to_owned() }
            });
            let error = fixpoint.error_of(symbol, configuration);
            let cell = fixpoint.configuration(symbol, configuration).cell;
            let [interior, pending] = fixpoint.frame().readiness_of(id, cell);
            proof.configurations.push(Configuration {
                predicate: predicate.name.clone(),
                places: shown.collect(),
                error: ErrorState {
                    live: error.live,
                    unfinished: error.unfinished,
                    patterns: error.patterns,
                    counts: error.counts,
                    terms: fixpoint.frame().terms_of(symbol, cell, &mut table),
                    interior,
                    pending,
                },
                seen: fixpoint.seen_of(symbol, configuration),
                refuting,
            });
        }
    }
    Ok(Proof { terms: table.terms, ..proof })
}

fn parameter_set(system: &System, sets: &Sets<'_>, kind: InvariantKind, part: PartId) -> ParameterSet {
    let part = sets.parts.get(part);
    let definition = &system.types[part.component];
    let members = || definition.states.enumerate().filter(|(state, _)| part.weights[state.index()] != 0);
    let weights = members().map(|(state, _)| part.weights[state.index()]);
    ParameterSet {
        component: definition.name.clone(),
        states: members().map(|(_, state)| state.name.clone()).collect(),
        weights: kind.is_weighted().then(|| weights.map(i64::from).collect()),
    }
}

/// What the sets contain of the components at the leaves of rules.
fn parts(system: &System, grammar: &Grammar, sets: &Sets<'_>) -> Vec<Part> {
    let mut parts = BTreeSet::new();
    for (id, symbol) in grammar.symbols.enumerate() {
        let (rule, variable): (RuleId, VariableId) = match symbol.kind {
            SymbolKind::Instance { rule, variable, .. } | SymbolKind::Borrowed { rule, variable } => {
                (rule, variable)
            }
            SymbolKind::Predicate(_) | SymbolKind::Prefix => continue,
        };
        for state in &sets.symbols[id].states {
            let set = parameter_set(system, sets, state.kind, state.parts[0]);
            parts.insert(Part {
                rule: system.rules[rule].label.clone(),
                variable: system.rules[rule].variables[variable].name.clone(),
                kind: state.kind.to_string(),
                component: set.component,
                states: set.states,
                weights: set.weights,
            });
        }
    }
    parts.into_iter().collect()
}
