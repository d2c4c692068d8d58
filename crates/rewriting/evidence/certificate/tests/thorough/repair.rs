//! An adversarial prover that is guided only by the checker's rejections.
//!
//! It starts with no configurations and with all possible parts and sets. Each rejection names either a
//! marking that no configuration covers, or claims that do not follow. The prover then adds a configuration
//! that claims everything, or removes those claims. It stops when the checker accepts, in which case the
//! system must be safe, or reports that the root is not refuted. It only handles tiny systems, and keeps one
//! configuration per marking where a better prover keeps several. But its proofs depend on the checker alone.

use std::collections::HashMap;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_certificate::check::rejection::Fault;
use paramcheck_rewriting_certificate::check::{self, Rejection};
use paramcheck_rewriting_certificate::data::{
    Certificate, Configuration, ErrorState, ParameterSet, Part, Place, PredicateSet, Proof, Refuting,
};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::error::print::print_formula;
use paramcheck_rewriting_rules::rule::{Ownership, VariableId};
use paramcheck_rewriting_rules::system::System;

/// The outcome of an attempt.
pub(crate) enum Outcome {
    /// The checker accepted a certificate.
    Accepted,
    /// The checker found the root not refuted.
    NotRefuted,
    /// Too many sets, or too many steps.
    GaveUp,
}

/// An invariant kind: its name, the largest initial count, and the range of useful marked counts.
pub(crate) type Kind<'a> = (&'a str, u64, (i64, i64));

/// The limits of an attempt.
#[derive(Clone, Copy)]
pub(crate) struct Limits {
    /// The maximum number of sets.
    pub sets: usize,
    /// The maximum number of rejections.
    pub steps: usize,
}

/// Tries to get a certificate accepted, using invariants of `kinds`.
pub(crate) fn repair(system: &System, error: &NamedError, kinds: &[Kind<'_>], limits: Limits) -> Outcome {
    let Some(sets) = all_sets(system, kinds, limits.sets) else { return Outcome::GaveUp };
    let marked: HashMap<&str, (i64, i64)> = kinds.iter().map(|(kind, _, marked)| (*kind, *marked)).collect();
    let start = Proof { parts: all_parts(system, kinds), sets, ..Proof::default() };
    let mut certificate = Certificate {
        system: system.name().to_owned(),
        error: error.name.clone(),
        formula: print_formula(system, &error.formula),
        proof: start,
        cases: Vec::new(),
    };
    for _ in 0..limits.steps {
        let rejection = match check::check(system, error, &certificate, &Budget::unlimited()) {
            Ok(()) => return Outcome::Accepted,
            Err(rejection) => rejection,
        };
        let Rejection::Proof { fault, .. } = rejection else {
            panic!("unexpected: {rejection}");
        };
        let proof = &mut certificate.proof;
        match *fault {
            Fault::Malformed { item, problem } => panic!("malformed {item}: {problem}"),
            Fault::NotRefuted { .. } => return Outcome::NotRefuted,
            Fault::NotClosed { nearest: Some(nearest), .. } => {
                let mut position = 0;
                proof.configurations[nearest.configuration].refuting.retain(|_| {
                    position += 1;
                    !nearest.unfounded.contains(&(position - 1))
                });
            }
            Fault::NotClosed { predicate, places, error, nearest: None, .. } => {
                let places = places.iter().map(|place| read_place(place)).collect();
                let configuration = claiming_everything(&proof.sets, &marked, predicate, places, error);
                proof.configurations.push(configuration);
            }
        }
    }
    Outcome::GaveUp
}

fn read_place(text: &str) -> Place {
    let (component, state) = text.split_once('.').expect("a place is a type and a state");
    Place { component: component.to_owned(), state: state.to_owned() }
}

fn claiming_everything(
    sets: &[PredicateSet],
    marked: &HashMap<&str, (i64, i64)>,
    predicate: String,
    places: Vec<Place>,
    error: ErrorState,
) -> Configuration {
    let fits = |set: &PredicateSet| {
        let types = set.parameters.iter().map(|parameter| &parameter.component);
        set.predicate == predicate && types.eq(places.iter().map(|place| &place.component))
    };
    let fitting = sets.iter().enumerate().filter(|(_, set)| fits(set));
    let claims = fitting.flat_map(|(set, description)| {
        let (least, most) = marked[description.kind.as_str()];
        (least..=most).map(move |marked| Refuting { set, marked })
    });
    let refuting = claims.collect();
    Configuration { predicate, places, error, refuting }
}

/// States, and their weights where the kind has some.
type Subset = (Vec<String>, Option<Vec<i64>>);

/// All sets of states of a component type, with all weights.
fn subsets(system: &System, component: TypeId, kind: &str) -> Vec<Subset> {
    let weights: Option<&[i64]> = match kind {
        _ if kind.starts_with("linear") => Some(&[1, -1]),
        "modulo:3" => Some(&[1, 2]),
        _ => None,
    };
    let mut subsets: Vec<Subset> = vec![(Vec::new(), weights.map(|_| Vec::new()))];
    for state in system.types[component].states.iter() {
        for position in 0..subsets.len() {
            for weight in weights.unwrap_or(&[1]) {
                let (mut states, mut known) = subsets[position].clone();
                states.push(state.name.clone());
                known.iter_mut().for_each(|known| known.push(*weight));
                subsets.push((states, known));
            }
        }
    }
    subsets
}

fn all_parts(system: &System, kinds: &[Kind<'_>]) -> Vec<Part> {
    let mut parts = Vec::new();
    for rule in system.rules.iter() {
        let mut add = |variable: VariableId, component: TypeId| {
            for (kind, _, _) in kinds {
                parts.extend(subsets(system, component, kind).into_iter().map(|(states, weights)| Part {
                    rule: rule.label.clone(),
                    variable: rule.variables[variable].name.clone(),
                    kind: (*kind).to_owned(),
                    component: system.types[component].name.clone(),
                    states,
                    weights,
                }));
            }
        };
        for instance in rule.instance_atoms() {
            add(instance.variable, instance.component);
        }
        for (position, parameter) in system.predicates[rule.head].parameters.iter().enumerate() {
            let variable = VariableId::new(position);
            let is_passed = rule.predicate_atoms().any(|call| call.arguments.contains(&variable));
            if parameter.ownership == Ownership::Borrowed && !is_passed {
                parameter.types.iter().for_each(|component| add(variable, *component));
            }
        }
    }
    parts
}

fn all_sets(system: &System, kinds: &[Kind<'_>], most: usize) -> Option<Vec<PredicateSet>> {
    let mut sets = Vec::new();
    for (predicate, (kind, initial, _)) in
        system.predicates.iter().flat_map(|predicate| kinds.iter().map(move |kind| (predicate, kind)))
    {
        let mut shown: Vec<Vec<ParameterSet>> = vec![Vec::new()];
        for parameter in &predicate.parameters {
            let mut longer = Vec::new();
            for start in &shown {
                for id in &parameter.types {
                    for (states, weights) in subsets(system, *id, kind) {
                        let component = system.types[*id].name.clone();
                        let mut next = start.clone();
                        next.push(ParameterSet { component, states, weights });
                        longer.push(next);
                        if longer.len() > most {
                            return None;
                        }
                    }
                }
            }
            shown = longer;
        }
        for initial in 0..=*initial {
            sets.extend(shown.iter().map(|parameters| PredicateSet {
                interior: vec![],
                pending: vec![],
                predicate: predicate.name.clone(),
                kind: (*kind).to_owned(),
                parameters: parameters.clone(),
                initial,
            }));
        }
    }
    (sets.len() <= most).then_some(sets)
}
