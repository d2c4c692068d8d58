//! Detects rules that are equal up to renaming variables and reordering.
//!
//! Each rule is converted to a canonical form in which variables are numbered and all lists are sorted. Rules
//! with equal forms are duplicates. The numbering is based on color refinement, where a *color* is a hash of
//! how a variable is used, so it rarely depends on names or source order. When it does, because distinct
//! variables have the same color, a duplicate may be missed, which costs only a warning. If the model refers
//! to left and right, atoms keep their order.

use std::hash::{Hash, Hasher};

use paramcheck_text::index::{Idx, IndexVec};
use rustc_hash::FxHasher;

use super::draft::{Draft, RegionDraft, RuleDraft, Target};
use crate::component::{PortId, StateId, TypeId};
use crate::quantified_interaction::{Quantified, Region};
use crate::rule::{LinkId, PatternGroupId, PredicateId, VariableId};

/// The number of rounds of color refinement.
const ROUNDS: usize = 3;

/// A rule's canonical form.
#[derive(PartialEq, Eq, Hash)]
pub(super) struct Canonical<'a> {
    head: PredicateId,
    atoms: Vec<(AtomKey, Vec<usize>)>,
    interactions: Vec<InteractionForm>,
    patterns: Vec<PatternForm<'a>>,
    links: Vec<(LinkId, Vec<usize>)>,
}

/// An interaction with numbered variables and atoms.
type InteractionForm = (Vec<(PortId, usize)>, Vec<Quantified>);

/// A pattern with numbered variables.
type PatternForm<'a> = (PatternGroupId, Vec<(usize, Option<TypeId>, &'a str)>);

/// An atom without its arguments.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum AtomKey {
    Instance(TypeId, Vec<StateId>),
    Predicate(PredicateId),
    Unknown,
}

/// Whether the order of atoms matters because some rule uses `left of` or `right of`.
pub(super) fn is_ordered(draft: &Draft) -> bool {
    let mut quantified = draft.rules.iter().flat_map(|rule| rule.quantified());
    quantified.any(|participant| matches!(participant.region, RegionDraft::Around { side: Some(_), .. }))
}

/// Computes the canonical form of a rule.
pub(super) fn canonical<'a>(rule: &RuleDraft<'a>, is_ordered: bool) -> Canonical<'a> {
    let colors = colors(rule);
    let atoms: Vec<(AtomKey, Vec<u64>, &[VariableId])> = rule
        .atoms
        .iter()
        .map(|atom| {
            let colors = atom.arguments.iter().map(|&argument| colors[argument]).collect();
            (key(&atom.target), colors, atom.arguments.as_slice())
        })
        .collect();
    let mut order: Vec<usize> = (0..atoms.len()).collect();
    if !is_ordered {
        // The sort is stable, so indistinguishable atoms stay in source order.
        order.sort_by_key(|&atom| (&atoms[atom].0, &atoms[atom].1));
    }
    let atoms: Vec<_> = order.iter().map(|&atom| atoms[atom].clone()).collect();

    // Number the variables by their first occurrence.
    let mut numbers: IndexVec<VariableId, usize> = rule.variables.iter().map(|_| usize::MAX).collect();
    let parameters = rule.variables.indices().take(rule.parameter_count);
    let in_atoms = atoms.iter().flat_map(|(_, _, arguments)| arguments.iter().copied());
    let mut next = 0;
    for variable in parameters.chain(in_atoms) {
        if numbers[variable] == usize::MAX {
            numbers[variable] = next;
            next += 1;
        }
    }
    let atoms = atoms
        .into_iter()
        .map(|(key, _, arguments)| (key, arguments.iter().map(|&argument| numbers[argument]).collect()));

    let mut interactions: Vec<InteractionForm> = rule
        .interactions
        .iter()
        .map(|interaction| {
            let parts = interaction.participants.iter();
            let quantified = interaction.quantified.iter().filter_map(|participant| rule.place(participant));
            (
                sorted(parts.map(|part| (part.port, numbers[part.variable])).collect()),
                sorted(quantified.map(|participant| reordered(participant, &order)).collect()),
            )
        })
        .collect();
    interactions.sort_unstable();

    let mut patterns: Vec<PatternForm> = rule
        .patterns
        .iter()
        .map(|pattern| {
            let parts = pattern.conditions.iter();
            let parts = parts.map(|part| (numbers[part.variable], part.component, part.state));
            (pattern.group, sorted(parts.collect()))
        })
        .collect();
    patterns.sort_unstable();

    let mut links = Vec::new();
    for applied in &rule.links {
        links.push((applied.link, applied.arguments.iter().map(|argument| numbers[*argument]).collect()));
    }
    Canonical { head: rule.head, atoms: atoms.collect(), interactions, patterns, links: sorted(links) }
}

/// Renumbers the atoms in a region according to `order`. A region with a side needs no change, because its
/// rule is never reordered.
fn reordered(mut quantified: Quantified, order: &[usize]) -> Quantified {
    if let Region::In(atoms) = &mut quantified.region {
        *atoms = (0..order.len()).filter(|&new| atoms.binary_search(&order[new]).is_ok()).collect();
    }
    quantified
}

/// Computes a color for every variable, independently of names and source order.
fn colors(rule: &RuleDraft) -> IndexVec<VariableId, u64> {
    let mut colors: IndexVec<VariableId, u64> =
        rule.variables.indices().map(|variable| hash(variable.index().min(rule.parameter_count))).collect();
    for _ in 0..ROUNDS {
        // Hash the uses of each variable. Summing makes the result independent of their order.
        let mut uses: IndexVec<VariableId, u64> = rule.variables.iter().map(|_| 0).collect();
        let mut add = |variable: VariableId, color: u64| {
            uses[variable] = uses[variable].wrapping_add(color);
        };
        for atom in &rule.atoms {
            let arguments: Vec<u64> = atom.arguments.iter().map(|&argument| colors[argument]).collect();
            let whole = hash((key(&atom.target), arguments));
            for (position, &argument) in atom.arguments.iter().enumerate() {
                add(argument, hash((whole, position)));
            }
        }
        for interaction in &rule.interactions {
            let parts = interaction.participants.iter();
            let whole = hash(sorted(parts.map(|part| (part.port, colors[part.variable])).collect()));
            for part in &interaction.participants {
                add(part.variable, hash((whole, part.port)));
            }
        }
        for pattern in &rule.patterns {
            let parts = pattern.conditions.iter();
            let parts = parts.map(|part| (part.component, part.state, colors[part.variable])).collect();
            let whole = hash((pattern.group, sorted(parts)));
            for part in &pattern.conditions {
                add(part.variable, hash((whole, part.component, part.state)));
            }
        }
        colors = colors.enumerate().map(|(variable, color)| hash((color, uses[variable]))).collect();
    }
    colors
}

/// Returns the sort key for the target of an atom.
fn key(target: &Target) -> AtomKey {
    match target {
        Target::Instance(component, initial) => AtomKey::Instance(*component, initial.clone()),
        Target::Predicate(predicate) => AtomKey::Predicate(*predicate),
        Target::Unknown => AtomKey::Unknown,
    }
}

fn hash(value: impl Hash) -> u64 {
    let mut hasher = FxHasher::default();
    value.hash(&mut hasher);
    hasher.finish()
}

fn sorted<T: Ord>(mut values: Vec<T>) -> Vec<T> {
    values.sort_unstable();
    values
}
