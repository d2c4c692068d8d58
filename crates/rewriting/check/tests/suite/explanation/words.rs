//! The readability of explanations: every letter names a relevant node, and is defined in terms of earlier
//! letters.

use std::collections::BTreeSet;

use paramcheck_rewriting_explanation::pattern::{Pattern, Role, Variant};
use paramcheck_rewriting_explanation::{Explained, ShownSet};
use paramcheck_rewriting_model::system::System;

/// The maximum number of definitions and terms of an invariant.
const MAX_LINES: usize = 40;
/// The maximum median of that number.
const MEDIAN_LINES: usize = 6;

/// Asserts that all invariants are well described, and appends the number of definitions and terms of each to
/// `lines`.
pub(super) fn assert_readable(system: &System, explained: &Explained, what: &str, lines: &mut Vec<usize>) {
    let never = explained.explanation.never_fires.iter().map(|never| &never.reason);
    let reasons = [&explained.explanation.reason].into_iter().chain(never);
    for set in reasons.flat_map(|reason| &reason.sets) {
        assert_defined_in_order(set, what);
        assert_each_matters(set, what);
        assert_nothing_twice(set, what);
        assert_none_is_free(system, &set.pattern, what);
        // A symmetric group names no nodes, so its variants do not matter.
        if !set.nodes.is_empty() {
            assert_one_list(set, what);
        }
        assert_conditions_are_unambiguous(set, what);
        let count = set.nodes.len() + set.terms.len();
        assert!(count <= MAX_LINES, "{what}: {count} lines\n{set:#?}");
        assert!(!set.terms.is_empty() && !set.statement.contains('\n'), "{what}: {}", set.statement);
        lines.push(count);
    }
}

/// Asserts that the median invariant is short.
pub(super) fn assert_short(mut lines: Vec<usize>) {
    lines.sort_unstable();
    let median = lines[lines.len() / 2];
    assert!(median <= MEDIAN_LINES, "the median invariant has {median} lines");
}

/// Splits the definition of a node into its letter and its text.
fn node(line: &str) -> Option<(&str, &str)> {
    line.split_once(": ").filter(|(letter, _)| is_letter(letter))
}

fn is_letter(word: &str) -> bool {
    word.len() == 1 && word.chars().all(|letter| letter.is_ascii_uppercase())
}

/// The letters in a line.
fn letters(text: &str) -> BTreeSet<&str> {
    text.split_whitespace()
        .map(|word| word.trim_matches([',', ';', '(', ')']))
        .filter(|word| is_letter(word))
        .collect()
}

/// Asserts that each definition refers only to earlier letters.
fn assert_defined_in_order(set: &ShownSet, what: &str) {
    let mut known = BTreeSet::new();
    for (letter, text) in set.nodes.iter().filter_map(|line| node(line)) {
        let new: Vec<&str> = letters(text).into_iter().filter(|used| !known.contains(used)).collect();
        assert!(new.is_empty(), "{what}: {new:?} is not known yet\n{:#?}", set.nodes);
        known.insert(letter);
    }
}

/// Asserts that each named node has places, is restricted to some rules, or is used by a later definition.
fn assert_each_matters(set: &ShownSet, what: &str) {
    for (position, line) in set.nodes.iter().enumerate() {
        let Some((letter, text)) = node(line) else { continue };
        let has_places = set
            .terms
            .iter()
            .any(|(_, term)| letters(term).contains(letter) || term.ends_with(&format!("({letter})")));
        let later = set.nodes[position + 1..].iter().filter_map(|line| node(line));
        let leads = later.into_iter().any(|(_, text)| letters(text).contains(letter));
        let is_restricted = text.contains("rule ");
        assert!(has_places || leads || is_restricted, "{what}: {letter} does not matter\n{set:#?}");
    }
}

/// Asserts that no term occurs twice in a formula.
fn assert_nothing_twice(set: &ShownSet, what: &str) {
    assert_eq!(set.terms.len(), BTreeSet::from_iter(&set.terms).len(), "{what}: {}", set.statement);
}

/// Asserts that a formula describes one family: the variants of a non-recursive role for one rule differ only
/// in the child at which they continue.
fn assert_one_list(set: &ShownSet, what: &str) {
    let roles = &set.pattern.roles;
    let is_pass =
        |variant: &Variant| variant.places.is_empty() && variant.below.iter().flatten().count() == 1;
    let leads_back = |role: usize| {
        let mut seen = BTreeSet::new();
        let mut open = vec![role];
        while let Some(from) = open.pop() {
            let variants = roles[from].variants.iter().filter(|variant| from != role || !is_pass(variant));
            let below = variants.flat_map(|variant| &variant.below).flatten();
            open.extend(below.copied().filter(|next| seen.insert(*next)));
        }
        seen.contains(&role)
    };
    for (number, role) in roles.iter().enumerate().filter(|(number, _)| !leads_back(*number)) {
        let variants: Vec<&Variant> = role.variants.iter().filter(|variant| !is_pass(variant)).collect();
        for (position, first) in variants.iter().enumerate() {
            for other in &variants[position + 1..] {
                let below = |variant: &Variant| {
                    let mut below = variant.below.clone();
                    below.sort_unstable();
                    below
                };
                let is_alike = first.places == other.places && below(first) == below(other);
                let is_by_one = (&first.rule, &first.starts) == (&other.rule, &other.starts);
                // Variants that the children do not distinguish must be presented as alternatives.
                let is_alike = is_alike || set.nodes.iter().any(|line| line.contains("each choice gives"));
                assert!(!is_by_one || is_alike, "{what}: role {number} has two lists\n{set:#?}");
            }
        }
    }
}

/// Asserts that the rules of a node cannot be confused with a condition on another node.
fn assert_conditions_are_unambiguous(set: &ShownSet, what: &str) {
    for (_, text) in set.nodes.iter().filter_map(|line| node(line)) {
        let after = text.split_once("(if ").map_or("", |(_, after)| after);
        assert!(!after.contains(", with rule "), "{what}: {text}");
    }
}

/// Asserts that roles that accept every subtree and have no places are omitted.
fn assert_none_is_free(system: &System, pattern: &Pattern, what: &str) {
    for role in pattern.roles.iter().skip(1) {
        let is_nothing = |role: &Role| {
            let mut variants = role.variants.iter();
            variants.all(|variant| {
                variant.places.is_empty()
                    && variant.starts.is_empty()
                    && variant.below.iter().all(Option::is_none)
            })
        };
        let by: BTreeSet<&str> = role.variants.iter().map(|variant| variant.rule.as_str()).collect();
        let mut rules =
            system.rules.iter().filter(|rule| system.predicates[rule.head].name == role.predicate);
        let is_total = rules.all(|rule| by.contains(rule.label.as_str()));
        assert!(!(is_nothing(role) && is_total), "{what}: {role:?}");
    }
}
