//! Sentences about sets: what holds, why, of which places, and what an error would do to them.
//!
//! Everything is made from the data: bounds from the kind, "exactly one" or "stays 3" from what is marked
//! at the start, "2 of them" from the error markings of the instance.

mod contradiction;
mod facts;
mod nodes;
mod places;
mod subject;
mod sums;
mod symmetric_group;
mod view;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

use itertools::Itertools;
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_model::system::System;

use crate::grammar::{Dropped, movers};
use crate::pattern::Pattern;
pub(crate) use view::view;

pub(crate) use contradiction::{contradiction, in_large, nowhere_an_error};
pub(crate) use facts::facts;
pub(crate) use places::{Words, length, words};
pub use sums::term;
pub(crate) use sums::{Sides, Steps};
pub(crate) use symmetric_group::as_symmetric_group;

/// In which instances a family has a set, and how it starts.
pub(crate) struct Scope {
    /// Whether every instance has exactly one of its sets.
    pub is_everywhere: bool,
    /// What is marked of it at the start, if that is the same in all instances.
    pub start: Option<i64>,
}

/// What always holds, of "these places".
pub(crate) fn says(kind: InvariantKind, scope: &Scope, is_constant: bool, sides: Sides) -> String {
    let head =
        if scope.is_everywhere { "in every instance" } else { "in every instance that has such nodes" };
    format!("{head}, {}", holds(kind, scope, (is_constant, sides), "these places"))
}

/// More states are not listed in a summary.
const MAX_SUMMARY_STATES: usize = 6;

/// What always holds, in a sentence that says of what.
pub(crate) fn summary(
    pattern: &Pattern,
    (kind, scope, is_constant): (InvariantKind, &Scope, bool),
    words: &Words,
) -> String {
    let sides = Sides::of(pattern);
    let Some(subject) = &words.subject else {
        return format!("{}: {}", says(kind, scope, is_constant, sides), words.places.join("; "));
    };
    let places = pattern.variants().flat_map(|variant| &variant.places);
    let states =
        places.clone().flat_map(|places| &places.states).map(|one| &one.state).unique().collect_vec();
    let mut of_types: BTreeMap<&str, BTreeSet<Vec<&str>>> = BTreeMap::new();
    for places in places {
        let own = places.states.iter().map(|state| state.state.as_str());
        of_types.entry(&places.component).or_default().insert(own.collect());
    }
    // Together they might be all states of a type, which would say nothing.
    let differ = of_types.values().any(|own| own.len() > 1);
    let of = match states.len() {
        count if differ || count > MAX_SUMMARY_STATES => "the places below".to_owned(),
        0 => "no places".to_owned(),
        _ => enumeration(states.iter().map(|state| format!("`{state}`")), "and"),
    };
    let holds = holds(kind, scope, (is_constant, sides), &of);
    // One state is not one of several.
    let holds = if states.len() == 1 { holds.replacen(" one of `", " one `", 1) } else { holds };
    format!("{subject}: {holds}")
}

fn holds(kind: InvariantKind, scope: &Scope, (is_constant, sides): (bool, Sides), of: &str) -> String {
    match kind {
        InvariantKind::AtLeast(1) => format!("at least one of {of} is always marked"),
        InvariantKind::AtLeast(c) => format!("at least {c} of {of} are always marked"),
        InvariantKind::Exactly(1) => format!("exactly one of {of} is always marked"),
        InvariantKind::Exactly(c) => format!("exactly {c} of {of} are always marked"),
        InvariantKind::AtMost(0) => format!("none of {of} is ever marked"),
        InvariantKind::AtMost(1) => format!("never more than one of {of} is marked"),
        InvariantKind::AtMost(c) => format!("never more than {c} of {of} are marked"),
        InvariantKind::Parity => match scope.start.map(|start| start.rem_euclid(2)) {
            Some(0) => format!("the number of {of} that are marked is always even"),
            Some(_) => format!("the number of {of} that are marked is always odd"),
            None => format!("the number of {of} that are marked stays even, or stays odd"),
        },
        InvariantKind::Linear(_) => sides.compare(scope.start, is_constant),
        InvariantKind::Modulo(m) => {
            let sum = format!("divided by {m}, the sum always leaves");
            match scope.start {
                Some(start) => format!("{sum} {}", start.rem_euclid(i64::from(m))),
                None => format!("{sum} what it leaves at the start"),
            }
        }
    }
}

/// Why it always holds.
pub(crate) fn because(kind: InvariantKind, is_constant: bool, sides: Sides, needs: usize) -> String {
    let start = |text: &str| format!("it is so at the start, and {text}");
    let what = match kind {
        InvariantKind::AtLeast(1) => start("every step that unmarks one of them marks one"),
        InvariantKind::AtLeast(c) => start(&format!("no step leaves fewer than {c} of them marked")),
        InvariantKind::Exactly(_) if is_constant => start("every step marks as many of them as it unmarks"),
        InvariantKind::Exactly(1) => start(
            "every step marks as many of them as it unmarks, but for steps that need two marked at once",
        ),
        InvariantKind::Exactly(c) => start(&format!(
            "every step marks as many of them as it unmarks, but for steps that need more than {c} marked"
        )),
        InvariantKind::AtMost(0) => start("every step that marks one of them needs one of them marked"),
        InvariantKind::AtMost(c) => {
            start(&format!("no step adds to them, but for steps that need more than {c} of them marked"))
        }
        InvariantKind::Parity => "every step changes their number by an even number".to_owned(),
        InvariantKind::Linear(_) => sides.because(is_constant).to_owned(),
        InvariantKind::Modulo(m) => format!("every step changes the sum by a multiple of {m}"),
    };
    match needs {
        0 => what,
        1 => format!("{what} (but for a step that never happens)"),
        _ => format!("{what} (but for {needs} kinds of steps that never happen)"),
    }
}

/// The moves of an interaction: `out(x) Node busy -> idle, in(y) Node idle -> busy`.
pub(crate) fn interaction(system: &System, dropped: &Dropped) -> String {
    let all = dropped.quantified_interaction.as_ref().and_then(|firing| Some(firing.choice?.quantified));
    let movers = movers(system, dropped.rule, dropped.interaction, all).unwrap_or_default();
    let mut moves = movers.iter().zip(&dropped.moves).map(|((port, variable), (component, from, to))| {
        let component = &system.types[*component];
        let [from, to] = [from, to].map(|state| &component.states[*state].name);
        format!("{}({variable}) {} {from} -> {to}", system.ports[*port], component.name)
    });
    moves.join(", ")
}

/// `a`, `a or b`, `a, b or c`, with `word` before the last item.
fn enumeration(items: impl Iterator<Item = impl Display>, word: &str) -> String {
    match items.collect_vec().split_last() {
        Some((last, others @ [_, ..])) => format!("{} {word} {last}", others.iter().join(", ")),
        only => only.map(|(item, _)| item.to_string()).unwrap_or_default(),
    }
}
