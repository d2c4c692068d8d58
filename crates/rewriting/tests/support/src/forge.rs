//! Corrupts certificates, one small edit at a time.
//!
//! [`edits`] lists every edit of a certificate, and [`Edit::apply`] builds the corrupted copy. A test can
//! therefore sample the edits of a large certificate without holding thousands of copies. A corrupted
//! certificate must be rejected unless it is still a proof. For a removed configuration, [`need`] decides
//! this by a simple rule.

use std::collections::BTreeSet;

use paramcheck_rewriting_certificate::data::{
    Certificate, Configuration, ErrorState, PredicateSet, Proof, Refuting,
};
use paramcheck_rewriting_rules::system::System;

/// The invariant kinds that edits try. Certificates may have others.
const KINDS: [&str; 10] = [
    "trap",
    "mutex",
    "siphon",
    "at-most-one",
    "parity",
    "at-least:2",
    "exactly:2",
    "at-most:2",
    "linear:4",
    "modulo:3",
];

/// One change to a certificate. Positions refer to the unchanged document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Edit {
    /// Changes the format, version, system, error or formula.
    Header(&'static str),
    /// Removes a configuration.
    RemoveConfiguration(usize),
    /// Removes all configurations.
    RemoveAllConfigurations,
    /// Removes a claim, which weakens the configuration.
    RemoveClaim(usize, usize),
    /// Changes the count in a claim.
    ChangeMarked(usize, usize, i64),
    /// Adds a claim to a configuration.
    AddClaim(usize, Refuting),
    /// Changes the state of a place in a configuration.
    ChangePlace(usize, usize, String),
    /// Changes the error state of a configuration.
    ChangeError(usize, ErrorState),
    /// Adds or removes a state of a set's parameter.
    ToggleInSet(usize, usize, String),
    /// Changes the weight of a state of a set's parameter.
    ChangeWeightInSet(usize, usize, usize, i64),
    /// Changes the initial count of a set.
    ChangeInitial(usize, u64),
    /// Changes the kind of a set.
    ChangeSetKind(usize, &'static str),
    /// Removes a set and all claims about it.
    RemoveSet(usize),
    /// Removes a part.
    RemovePart(usize),
    /// Adds or removes a state of a part.
    ToggleInPart(usize, String),
    /// Changes the weight of a state of a part.
    ChangeWeightInPart(usize, usize, i64),
    /// Changes the kind of a part.
    ChangePartKind(usize, &'static str),
}

/// Every edit of `certificate`.
pub fn edits(system: &System, certificate: &Certificate) -> Vec<Edit> {
    let mut edits: Vec<Edit> = ["system", "error", "formula"].into_iter().map(Edit::Header).collect();
    let proof = &certificate.proof;
    edits_of_configurations(system, proof, &mut edits);
    edits_of_sets(system, proof, &mut edits);
    edits_of_parts(system, proof, &mut edits);

    edits
}

/// Lazily builds every corrupted copy of `certificate`, with the name of its edit.
pub fn mutations(system: &System, certificate: &Certificate) -> impl Iterator<Item = (String, Certificate)> {
    let edits = edits(system, certificate);
    edits.into_iter().map(|edit| (format!("{edit:?}"), edit.apply(system, certificate)))
}

/// Crude forgeries that work for any system, such as no configurations, no claims, all claims, or no parts.
pub fn forgeries(certificate: &Certificate) -> Vec<(&'static str, Certificate)> {
    let change = |edit: &dyn Fn(&mut Proof)| {
        let mut forged = certificate.clone();
        edit(&mut forged.proof);
        forged
    };
    let empty = |proof: &mut Proof| {
        *proof = Proof::default();
    };
    let claim_everything = |proof: &mut Proof| {
        let sets = proof.sets.clone();
        for configuration in &mut proof.configurations {
            let fitting = sets.iter().enumerate().filter(|(_, set)| fits(configuration, set));
            let claims = fitting.flat_map(|(set, _)| (-1..3).map(move |marked| Refuting { set, marked }));
            configuration.refuting = claims.collect();
        }
    };
    vec![
        ("empty", change(&empty)),
        ("no configurations", change(&|proof| proof.configurations.clear())),
        ("no parts", change(&|proof| proof.parts.clear())),
        ("no claims", change(&|proof| proof.configurations.iter_mut().for_each(|c| c.refuting.clear()))),
        ("all claims", change(&claim_everything)),
    ]
}

/// Whether a claim of `set` in `configuration` is well-formed.
fn fits(configuration: &Configuration, set: &PredicateSet) -> bool {
    set.predicate == configuration.predicate
        && set
            .parameters
            .iter()
            .map(|parameter| &parameter.component)
            .eq(configuration.places.iter().map(|place| &place.component))
}

/// Whether a certificate remains valid without a configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Need {
    /// No other configuration has the same places and error state, so removing it leaves a case uncovered.
    Needed,
    /// Another configuration has the same places and error state and claims no more, so it covers the same
    /// cases.
    Redundant,
    /// Another configuration has the same places and error state but different claims, which may also follow.
    /// An engine may omit claims that others make redundant.
    Unclear,
}

/// Decides whether the proof remains valid without the configuration at `position`.
pub fn need(proof: &Proof, position: usize) -> Need {
    let claims = |configuration: &Configuration| -> BTreeSet<(PredicateSet, i64)> {
        let claim = |claim: &Refuting| (proof.sets[claim.set].clone(), claim.marked);
        configuration.refuting.iter().map(claim).collect()
    };
    let removed = &proof.configurations[position];
    let shows_the_same = |(other, configuration): &(usize, &Configuration)| {
        *other != position
            && configuration.predicate == removed.predicate
            && configuration.places == removed.places
            && configuration.error == removed.error
    };
    let mut others = proof.configurations.iter().enumerate().filter(shows_the_same).peekable();
    if others.peek().is_none() {
        return Need::Needed;
    }
    let removed = claims(removed);
    match others.any(|(_, other)| claims(other).is_subset(&removed)) {
        true => Need::Redundant,
        false => Need::Unclear,
    }
}

fn states_of<'a>(system: &'a System, component: &str) -> impl Iterator<Item = &'a String> {
    let component = system.types.iter().find(|known| known.name == component);
    component.into_iter().flat_map(|component| component.states.iter().map(|state| &state.name))
}

/// Adds or removes `state`, keeping the order of the component type.
fn toggle(
    system: &System,
    component: &str,
    states: &mut Vec<String>,
    weights: &mut Option<Vec<i64>>,
    state: &str,
) {
    let toggled = |known: &&String| states.contains(known) != (known.as_str() == state);
    let after: Vec<String> = states_of(system, component).filter(toggled).cloned().collect();
    if let Some(weights) = weights {
        let known = |state: &String| states.iter().position(|known| known == state);
        let weight = |state: &String| known(state).map_or(1, |position| weights[position]);
        *weights = after.iter().map(weight).collect();
    }
    *states = after;
}

/// Adds weights of 1 if `kind` is weighted and there are none. Removes the weights if it is unweighted.
fn reweigh(kind: &str, states: &[String], weights: &mut Option<Vec<i64>>) {
    let is_weighted = kind.starts_with("linear") || kind.starts_with("modulo");
    *weights = is_weighted.then(|| weights.take().unwrap_or_else(|| vec![1; states.len()]));
}

/// The alternative weights for each state, with its position.
fn other_weights(weights: Option<&Vec<i64>>) -> Vec<(usize, i64)> {
    let others = |(position, weight): (usize, &i64)| {
        let weight = *weight;
        [-1, 1, 2].into_iter().filter(move |other| *other != weight).map(move |other| (position, other))
    };
    weights.into_iter().flatten().enumerate().flat_map(others).collect()
}

fn edits_of_configurations(system: &System, proof: &Proof, edits: &mut Vec<Edit>) {
    edits.push(Edit::RemoveAllConfigurations);
    for (position, configuration) in proof.configurations.iter().enumerate() {
        edits.push(Edit::RemoveConfiguration(position));
        for (entry, claim) in configuration.refuting.iter().enumerate() {
            edits.push(Edit::RemoveClaim(position, entry));
            let others = (-3..=3).filter(|marked| *marked != claim.marked);
            edits.extend(others.map(|marked| Edit::ChangeMarked(position, entry, marked)));
        }
        for (set, description) in proof.sets.iter().enumerate() {
            if fits(configuration, description) {
                let claims = (0..=2).map(|marked| Refuting { set, marked });
                let new = claims.filter(|claim| !configuration.refuting.contains(claim));
                edits.extend(new.map(|claim| Edit::AddClaim(position, claim)));
            }
        }
        for (parameter, place) in configuration.places.iter().enumerate() {
            let others = states_of(system, &place.component).filter(|state| **state != place.state);
            edits.extend(others.map(|state| Edit::ChangePlace(position, parameter, state.clone())));
        }
        let change = |change: &dyn Fn(&mut ErrorState)| {
            let mut error = configuration.error.clone();
            change(&mut error);
            Edit::ChangeError(position, error)
        };
        edits.push(change(&|error| error.live = !error.live));
        edits.push(change(&|error| error.unfinished = !error.unfinished));
        for bit in 0..configuration.error.patterns.len() {
            edits.push(change(&|error| error.patterns[bit] = !error.patterns[bit]));
        }
        for (index, sum) in configuration.error.counts.iter().enumerate() {
            edits.push(change(&|error| error.counts[index] += 1));
            if *sum > 0 {
                edits.push(change(&|error| error.counts[index] -= 1));
            }
        }
    }
}

fn edits_of_sets(system: &System, proof: &Proof, edits: &mut Vec<Edit>) {
    for (position, set) in proof.sets.iter().enumerate() {
        edits.push(Edit::RemoveSet(position));
        for (parameter, part) in set.parameters.iter().enumerate() {
            let states = states_of(system, &part.component);
            edits.extend(states.map(|state| Edit::ToggleInSet(position, parameter, state.clone())));
            let others = other_weights(part.weights.as_ref()).into_iter();
            edits.extend(
                others.map(|(state, weight)| Edit::ChangeWeightInSet(position, parameter, state, weight)),
            );
        }
        let others = (0..=3).filter(|initial| *initial != set.initial);
        edits.extend(others.map(|initial| Edit::ChangeInitial(position, initial)));
        let kinds = KINDS.into_iter().filter(|kind| *kind != set.kind);
        edits.extend(kinds.map(|kind| Edit::ChangeSetKind(position, kind)));
    }
}

fn edits_of_parts(system: &System, proof: &Proof, edits: &mut Vec<Edit>) {
    for (position, part) in proof.parts.iter().enumerate() {
        edits.push(Edit::RemovePart(position));
        let states = states_of(system, &part.component);
        edits.extend(states.map(|state| Edit::ToggleInPart(position, state.clone())));
        let others = other_weights(part.weights.as_ref()).into_iter();
        edits.extend(others.map(|(state, weight)| Edit::ChangeWeightInPart(position, state, weight)));
        let kinds = KINDS.into_iter().filter(|kind| *kind != part.kind);
        edits.extend(kinds.map(|kind| Edit::ChangePartKind(position, kind)));
    }
}

impl Edit {
    /// Returns the corrupted copy.
    pub fn apply(&self, system: &System, certificate: &Certificate) -> Certificate {
        let mut corrupted = certificate.clone();
        match self.clone() {
            Edit::Header("system") => corrupted.system.push('x'),
            Edit::Header("error") => corrupted.error.push('x'),
            Edit::Header(_) => corrupted.formula.push('x'),

            Edit::RemoveConfiguration(position) => {
                corrupted.proof.configurations.remove(position);
            }
            Edit::RemoveAllConfigurations => corrupted.proof.configurations.clear(),
            Edit::RemoveClaim(position, entry) => {
                corrupted.proof.configurations[position].refuting.remove(entry);
            }
            Edit::ChangeMarked(position, entry, marked) => {
                corrupted.proof.configurations[position].refuting[entry].marked = marked;
            }
            Edit::AddClaim(position, claim) => {
                corrupted.proof.configurations[position].refuting.push(claim);
            }
            Edit::ChangePlace(position, parameter, state) => {
                corrupted.proof.configurations[position].places[parameter].state = state;
            }
            Edit::ChangeError(position, error) => {
                corrupted.proof.configurations[position].error = error;
            }

            Edit::ToggleInSet(position, parameter, state) => {
                let part = &mut corrupted.proof.sets[position].parameters[parameter];
                toggle(system, &part.component, &mut part.states, &mut part.weights, &state);
            }
            Edit::ChangeWeightInSet(position, parameter, state, weight) => {
                let part = &mut corrupted.proof.sets[position].parameters[parameter];
                part.weights.as_mut().expect("there are weights")[state] = weight;
            }
            Edit::ChangeWeightInPart(position, state, weight) => {
                let part = &mut corrupted.proof.parts[position];
                part.weights.as_mut().expect("there are weights")[state] = weight;
            }
            Edit::ChangeInitial(position, initial) => {
                corrupted.proof.sets[position].initial = initial;
            }
            Edit::ChangeSetKind(position, kind) => {
                let set = &mut corrupted.proof.sets[position];
                set.kind = kind.to_owned();
                set.parameters.iter_mut().for_each(|part| reweigh(kind, &part.states, &mut part.weights));
            }

            Edit::RemoveSet(position) => {
                let proof = &mut corrupted.proof;
                proof.sets.remove(position);
                for configuration in &mut proof.configurations {
                    configuration.refuting.retain(|claim| claim.set != position);
                    let later = configuration.refuting.iter_mut().filter(|claim| claim.set > position);
                    later.for_each(|claim| claim.set -= 1);
                }
            }

            Edit::RemovePart(position) => {
                corrupted.proof.parts.remove(position);
            }
            Edit::ToggleInPart(position, state) => {
                let part = &mut corrupted.proof.parts[position];
                toggle(system, &part.component, &mut part.states, &mut part.weights, &state);
            }
            Edit::ChangePartKind(position, kind) => {
                let part = &mut corrupted.proof.parts[position];
                part.kind = kind.to_owned();
                reweigh(kind, &part.states, &mut part.weights);
            }
        }

        corrupted
    }
}
