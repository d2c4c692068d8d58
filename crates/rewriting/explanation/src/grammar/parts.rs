//! The possible contents of a set at each variable: those that the certificate lists, and some variations.
//!
//! This module converts the names and weights of a certificate into weights per state. It does not decide
//! whether a rule preserves them: [`join`](super::join) checks every combination against the transitions.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_model::component::ComponentType;
use paramcheck_rewriting_model::rule::{RuleId, VariableId};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::Idx;

use super::{Content, Shape, Weights, is_decomposable, is_nothing, type_named};
use crate::pattern::weighted_states;

/// The possible contents for each kind, rule and variable.
pub(super) type Parts = BTreeMap<(InvariantKind, RuleId, VariableId), Vec<Content>>;

/// Resolves a part of a certificate to a type and the weights of its states.
pub(super) fn content(
    system: &System,
    kind: InvariantKind,
    component: &str,
    states: &[String],
    weights: Option<&[i64]>,
) -> Option<Content> {
    let id = type_named(system, component)?;
    let mut all = vec![0; system.types[id].states.len()];
    for (position, name) in states.iter().enumerate() {
        let state = system.types[id].state_named(name)?;
        all[state.index()] = weights.map_or(Some(1), |weights| weights.get(position).copied())?;
    }
    if matches!(kind, InvariantKind::Linear(_)) {
        all = normalized(&system.types[id], &all);
    }
    Some((id, all))
}

/// The number of additional non-zero weights that are accepted in order to give the initial state weight 0.
const MORE_STATES: usize = 2;

/// Shifts all weights by a constant. A component is always in exactly one state, so this does not affect the
/// changes of a sum. The initial state gets weight 0, so that the sum starts at 0, unless another shift
/// leaves far fewer non-zero weights.
pub(crate) fn normalized(component: &ComponentType, weights: &[i64]) -> Weights {
    let initial = component.initial.first().map_or(0, |state| weights[state.index()]);
    let by = |level: i64| -> Weights { weights.iter().map(|weight| weight - level).collect() };
    let nonzero = |weights: &Weights| weights.iter().filter(|weight| **weight != 0).count();
    let total = |weights: &Weights| weights.iter().map(|weight| weight.abs()).sum::<i64>();
    let from_start = by(initial);
    let others = weights.iter().map(|level| by(*level));
    let best = others.min_by_key(|shifted| (nonzero(shifted), total(shifted), shifted.clone()));
    match best {
        Some(best) if nonzero(&best) + MORE_STATES < nonzero(&from_start) => best,
        _ => from_start,
    }
}

/// Copies each listed part to the variables of other types that have states of the same names. For example,
/// an invariant of an inner node may also hold for the root. This is sound, because every production is
/// checked.
pub(super) fn add_parts_of_similar_types(system: &System, parts: &mut Parts) {
    let mut listed: BTreeSet<(InvariantKind, BTreeMap<String, i64>)> = BTreeSet::new();
    for ((kind, ..), contents) in parts.iter() {
        for (component, weights) in contents.iter().filter(|(_, weights)| !is_nothing(weights)) {
            let states = weighted_states(system, *component, weights);
            listed.insert((
                *kind,
                states.into_iter().map(|weighted| (weighted.state, weighted.weight)).collect(),
            ));
        }
    }
    for ((kind, rule, variable), known) in parts.iter_mut() {
        let mut atoms = system.rules[*rule].instance_atoms();
        let Some(atom) = atoms.find(|atom| atom.variable == *variable) else { continue };
        let component = &system.types[atom.component];
        for (_, states) in listed.iter().filter(|(of, _)| of == kind) {
            let weights: Weights = component
                .states
                .iter()
                .map(|state| states.get(state.name.as_str()).copied().unwrap_or(0))
                .collect();
            let is_whole = weights.iter().filter(|weight| **weight != 0).count() == states.len();
            let content = (atom.component, weights);
            if is_whole && !known.contains(&content) {
                known.push(content);
            }
        }
    }
}

/// Allows the empty content at every variable, for decomposable kinds.
pub(super) fn add_empty_parts(system: &System, shapes: &[Shape], parts: &mut Parts) {
    let kinds: BTreeSet<InvariantKind> = shapes.iter().map(|shape| shape.kind).collect();
    for kind in kinds.into_iter().filter(|kind| is_decomposable(*kind)) {
        for (id, rule) in system.rules.enumerate() {
            for (variable, declared) in rule.variables.enumerate() {
                let known = parts.entry((kind, id, variable)).or_default();
                for component in &declared.types {
                    let nothing = (*component, vec![0; system.types[*component].states.len()]);
                    if !known.contains(&nothing) {
                        known.push(nothing);
                    }
                }
            }
        }
    }
}
