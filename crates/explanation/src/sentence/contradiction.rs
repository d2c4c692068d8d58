//! What the error would do to the sets.

use std::collections::BTreeSet;

use paramcheck_invariants::kind::InvariantKind;

use super::Sides;
use crate::choose::Case;
use crate::family::{breaks, weight};
use crate::goal::{Goal, MAX_MARKINGS};
use crate::representative::MAX_SEARCH_SIZE;
use crate::{Reason, ShownSet};

/// More values are given as a range.
const MAX_VALUES: usize = 4;

/// How the error markings of the instance break what is said in `reason`, a sentence each.
pub(crate) fn contradiction(reason: &Reason, (term, case): (&str, &Case), goal: Goal<'_>) -> Vec<String> {
    if let Goal::Anything = goal {
        return vec![format!(
            "no marking that is an error was found, reachable or not, in the instances that were looked at, of up \
             to {MAX_SEARCH_SIZE} components. So the sets are those by which the proof excludes other markings of {term}"
        )];
    }
    let count = case.errors.len();
    let what = match goal {
        Goal::Error(_) if count == 1 => format!("the one marking of {term} that is an error"),
        Goal::Error(_) => format!("markings of {term} that are errors"),
        Goal::Fires(_) if count == 1 => format!("the one marking of {term} in which it is enabled"),
        Goal::Fires(_) | Goal::Anything => format!("markings of {term} in which it is enabled"),
    };
    let what = what.as_str();
    if count == 0 {
        let what = match goal {
            Goal::Error(_) => format!("no marking of {term} is an error"),
            Goal::Fires(_) | Goal::Anything => format!("in no marking of {term} it is enabled"),
        };
        return vec![format!("{what}, reachable or not")];
    }
    let broken: Vec<_> = reason.sets.iter().map(|set| broken_by(set, case)).collect();
    let is_alone = broken.iter().flatten().count() <= 1;
    let mut sentences = Vec::new();
    if !is_alone {
        let counted: usize = broken.iter().flatten().map(|(broken, _)| broken).sum();
        let twice = if counted > count { " (some contradict several, and count with each)" } else { "" };
        let has_others = !reason.exclusive.is_empty() || !reason.enabled.is_empty();
        sentences.push(match has_others && count > 1 {
            true => format!("of the {count} {what}, these contradict an invariant{twice}:"),
            false => format!("{} contradicts an invariant{twice}:", subject(count, count, what)),
        });
    }
    for (position, (set, broken)) in reason.sets.iter().zip(broken).enumerate() {
        let Some((broken, values)) = broken else { continue };
        let these = match (reason.sets.len() == 1, set.shown_members().len() > 1) {
            (true, false) => "these places".to_owned(),
            (true, true) => "one of these sets".to_owned(),
            (false, false) => format!("the states of invariant {}", position + 1),
            (false, true) => format!("a member of invariant {}", position + 1),
        };
        let is_singular = broken == 1 || is_alone && broken == count;
        let subject = if is_alone { subject(broken, count, what) } else { broken.to_string() };
        sentences.push(format!("{subject} {}", states(set, &values, &these, is_singular)));
    }
    if !reason.exclusive.is_empty() {
        sentences.push(match sentences.is_empty() {
            true => "each error needs states that exclude each other".to_owned(),
            false => "others need states that exclude each other".to_owned(),
        });
    }
    if !reason.enabled.is_empty() {
        sentences.push(match sentences.is_empty() {
            true => "each error needs a marking in which an interaction is enabled that never is".to_owned(),
            false => "in others an interaction is enabled that never is".to_owned(),
        });
    }
    sentences
}

/// Of a proof that needs no set.
pub(crate) fn nowhere_an_error() -> String {
    "no marking is an error, reachable or not, whatever the instance".to_owned()
}

/// What is known of an instance that has too many markings to look at each, where others were of up to `sizes`
/// components.
pub(crate) fn in_large(
    term: &str,
    goal: Goal<'_>,
    is_sufficient: Option<bool>,
    sizes: Option<usize>,
) -> String {
    let what = match goal {
        Goal::Error(_) => "is an error",
        Goal::Fires(_) | Goal::Anything => "is one in which it is enabled",
    };
    match (is_sufficient, sizes) {
        (Some(true), _) => format!(
            "no marking of {term} in which all of this holds {what}: a search through all its markings finds \
             none"
        ),
        (Some(false), Some(sizes)) => format!(
            "these sets are those of instances of up to {sizes} components. They are not enough in {term}: \
             there, a marking in which all of them hold {what}"
        ),
        (Some(false), None) => {
            format!("these sets are not enough in {term}: there, a marking in which all of them hold {what}")
        }
        (None, _) => format!(
            "whether these sets are enough in {term} is not known: it has more than {MAX_MARKINGS} markings, \
             too many for this error"
        ),
    }
}

fn subject(broken: usize, count: usize, what: &str) -> String {
    match (broken, count) {
        (_, 1) => what.to_owned(),
        (broken, count) if broken == count => format!("each of the {count} {what}"),
        (broken, count) => format!("{broken} of the {count} {what}"),
    }
}

/// What an error has of a set.
fn states(set: &ShownSet, values: &BTreeSet<i64>, these: &str, is_singular: bool) -> String {
    let has = if is_singular { "has" } else { "have" };
    let is_sum = set.kind.is_weighted();
    let sides = Sides::with(set.shown_members().iter().copied().flatten().flatten().copied());
    // What only counts against a sum is said to add up.
    let negated: BTreeSet<i64> = values.iter().map(|value| -value).collect();
    let values = if is_sum && !sides.left { &negated } else { values };
    let amount = match (values.first(), values.last()) {
        (Some(0), Some(0)) if !is_sum => "none".to_owned(),
        (Some(least), Some(most)) if values.len() > MAX_VALUES => {
            // What never changes may be exceeded in both directions.
            let is_exact = set.is_exact || matches!(set.kind, InvariantKind::Exactly(_));
            let gap = (*least..=*most).find(|value| !values.contains(value)).filter(|_| is_exact);
            let gap = gap.map_or_else(String::new, |value| format!(" other than {value}"));
            format!("{least} to {most}{gap}")
        }
        _ => {
            let words: Vec<String> = values.iter().map(i64::to_string).collect();
            words.join(" or ")
        }
    };
    if is_sum {
        let would = if is_singular { "breaks" } else { "break" };
        let these = if these == "these places" { "that" } else { these.trim_start_matches("the states of ") };
        let what = if sides.left && sides.right { "left − right" } else { "the sum" };
        format!("{would} {these}: {what} would be {amount}")
    } else {
        format!("{has} {amount} of {these} marked")
    }
}

/// How many error markings a set excludes, and what they mark of it.
fn broken_by(set: &ShownSet, case: &Case) -> Option<(usize, BTreeSet<i64>)> {
    let initial = case.net.initial();
    let sets: Vec<_> = set.shown_members().into_iter().map(|set| (weight(set, &initial), set)).collect();
    let (mut broken, mut values) = (0, BTreeSet::new());
    for marking in &case.errors {
        let found = sets.iter().find_map(|(start, one)| {
            let now = weight(one, marking);
            breaks(set.kind, set.is_exact, *start, now).then_some(now)
        });
        broken += usize::from(found.is_some());
        values.extend(found);
    }
    (broken > 0).then_some((broken, values))
}
