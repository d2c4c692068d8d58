//! The readability of explanations: every letter names a relevant node, and is defined in terms of earlier
//! letters.

use std::collections::BTreeSet;

use paramcheck_explanation::pattern::{Pattern, Role, Variant};
use paramcheck_explanation::{Explained, ShownSet};
use paramcheck_model::system::System;

/// The maximum number of definitions and terms of an invariant.
const MAX_LINES: usize = 40;
/// The maximum median of that number.
const MEDIAN_LINES: usize = 6;

/// Asserts that all invariants are well described, and appends the number of definitions and terms of each to
/// `lines`.
pub(super) fn assert_readable(system: &System, explained: &Explained, what: &str, lines: &mut Vec<usize>) {
    let never = explained.explanation.never_fires.iter().map(|never| &never.reason);
    let reasons = [&explained.explanation.reason].into_iter().chain(never);
    for reason in reasons.clone() {
        // What leaves markings to other reasons does not say that sets exclude each.
        let says = |begin: &str, end: &str| {
            reason.contradiction.iter().any(|sentence| sentence.starts_with(begin) && sentence.contains(end))
        };
        assert!(
            !(says("each of", "contradicts") && says("", "others ")),
            "{what}: {:?}",
            reason.contradiction
        );
    }
    for set in reasons.flat_map(|reason| &reason.sets) {
        assert_defined_in_order(set, what);
        assert_each_matters(set, what);
        assert_nothing_twice(set, what);
        assert_none_is_free(system, &set.pattern, what);
        // A symmetric group names its components directly, whichever nodes create them.
        if !set.says.starts_with("for any ") {
            assert_one_list(set, what);
        }
        assert_conditions_are_unambiguous(set, what);
        assert_alternatives_are_told_apart(set, what);
        let count = set.nodes.len() + set.places.len();
        assert!(count <= MAX_LINES, "{what}: {count} lines\n{set:#?}");
        assert!(set.summary.contains(": "), "{what}: {}", set.summary);
        lines.push(count);
    }
}

/// What a node has under one condition is said once, or as a choice.
fn assert_alternatives_are_told_apart(set: &ShownSet, what: &str) {
    if !set.places.iter().any(|line| line.starts_with("either ")) {
        return;
    }
    let condition = |line: &str| {
        let condition = line.rsplit_once(" (")?.1.trim_end_matches(')').split(';').next()?;
        condition.contains(" by ").then(|| condition.to_owned())
    };
    let mut known = BTreeSet::new();
    for line in &set.places {
        let Some(condition) = condition(line) else { continue };
        let is_new = known.insert(condition);
        assert_eq!(is_new, !line.starts_with("or "), "{what}: {line}\n{:#?}", set.places);
    }
}

/// Asserts that the median invariant is short.
pub(super) fn assert_short(mut lines: Vec<usize>) {
    lines.sort_unstable();
    let median = lines[lines.len() / 2];
    assert!(median <= MEDIAN_LINES, "the median set has {median} lines");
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
        let has_places = set.places.iter().any(|line| letters(line).contains(letter));
        let later = set.nodes[position + 1..].iter().filter_map(|line| node(line));
        let leads = later.into_iter().any(|(_, text)| letters(text).contains(letter));
        let is_restricted = text.contains("by ");
        assert!(has_places || leads || is_restricted, "{what}: {letter} does not matter\n{set:#?}");
    }
}

/// No variable stands twice in a list.
fn assert_nothing_twice(set: &ShownSet, what: &str) {
    for line in &set.places {
        for list in line.split('(').skip(1).filter_map(|rest| rest.split_once(')')).map(|(list, _)| list) {
            let words: Vec<&str> = list.split(", ").collect();
            let different: BTreeSet<&&str> = words.iter().collect();
            assert_eq!(words.len(), different.len(), "{what}: {line}");
        }
    }
    let different: BTreeSet<&String> = set.places.iter().collect();
    assert_eq!(set.places.len(), different.len(), "{what}: {:#?}", set.places);
}

/// Asserts that a formula describes one family: the variants of a non-recursive role for one rule differ only
/// in the child at which they continue.
fn assert_one_list(set: &ShownSet, what: &str) {
    let roles = &set.pattern.roles;
    let is_pass =
        |variant: &Variant| variant.places.is_empty() && variant.below.iter().flatten().count() == 1;
    let leads_back = |role: usize| {
        let (mut seen, mut open) = (BTreeSet::new(), vec![role]);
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
                let is_alike = is_alike || set.places.iter().any(|line| line.starts_with("either "));
                assert!(!is_by_one || is_alike, "{what}: role {number} has two lists\n{set:#?}");
            }
        }
    }
}

/// Asserts that the rules of a node cannot be confused with a condition on another node.
fn assert_conditions_are_unambiguous(set: &ShownSet, what: &str) {
    for (_, text) in set.nodes.iter().filter_map(|line| node(line)) {
        let after = text.split_once("(where ").map_or("", |(_, after)| after);
        assert!(!after.contains(", by "), "{what}: {text}");
        assert!(!text.contains("in some of these"), "{what}: {text}");
    }
    assert!(!set.places.iter().any(|line| line.contains("in some of these")), "{what}: {:#?}", set.places);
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
