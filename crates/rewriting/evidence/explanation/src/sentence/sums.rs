//! The steps that change a weighted sum, so that a reader can check the invariant by hand.
//!
//! Terms with a positive weight appear on the left of the formula, and those with a negative weight on the
//! right. From the sets of some instances, this module lists the kinds of steps that change either side.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::net::{Net, NetTransition};

use super::Term;
use crate::set::Set;

/// The maximum number of kinds of steps that are listed.
const MAX_STEPS: usize = 12;
/// The maximum number of moves that are listed for one participant.
const MAX_MOVES: usize = 4;

/// The sides of a formula that have terms.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Sides {
    /// Whether some place has a positive weight.
    pub left: bool,
    /// Whether some place has a negative weight.
    pub right: bool,
}

impl Sides {
    pub(crate) fn of(terms: &[Term]) -> Sides {
        let mut weights = terms.iter().map(|(weight, _)| *weight);
        Sides { left: weights.clone().any(|weight| weight > 0), right: weights.any(|weight| weight < 0) }
    }

    fn are_two(self) -> bool {
        self.left && self.right
    }

    /// The reason why every step preserves a linear invariant with these sides.
    pub(super) fn because(self, is_constant: bool) -> &'static str {
        match (self, is_constant) {
            (Sides { left: true, right: true }, true) => "every step changes both sides by the same amount",
            (Sides { left: true, right: true }, false) => "no step adds more on the left than on the right",
            (_, true) => "no step changes the sum",
            (Sides { right: true, .. }, false) => "no step decreases the sum",
            (_, false) => "no step increases the sum",
        }
    }
}

/// The effect of one participant of a step: its port, and the amounts that it adds on the left and on the
/// right.
type Change = (String, i64, i64);

/// The kinds of steps that change a sum, each with the possible moves of its participants.
#[derive(Default)]
pub(crate) struct Steps(BTreeMap<Vec<Change>, Vec<BTreeSet<String>>>);

/// The maximum number of choices of one quantified interaction that are examined. Small instances already
/// show every move of a participant.
const MAX_CHOICES: usize = 256;

impl Steps {
    /// Records the effects on `set` of the transitions of `net`.
    pub(crate) fn add(&mut self, system: &System, net: &Net, set: &Set) {
        let choices = net.quantified_interactions().iter().flat_map(|quantified| {
            let node = quantified.node;
            let rule = quantified.rule;
            let interaction = Some(quantified.interaction);
            quantified.choices().take(MAX_CHOICES).map(move |moves| NetTransition {
                node,
                rule,
                interaction,
                moves,
            })
        });
        for transition in net.transitions().iter().cloned().chain(choices) {
            let mut changes: Vec<(Change, String)> = Vec::new();
            for step in &transition.moves {
                let weights = &set[step.component.index()];
                let [from, to] = [step.from, step.to].map(|state| weights[state.index()]);
                if from == to {
                    continue;
                }
                let component = &system.types[net.components()[step.component].component_type];
                let port = component.transitions[step.transition].port;
                let port = port.map_or_else(String::new, |port| system.ports[port].to_string());
                let name = |state| &component.states[state].name;
                let label = format!("{} {} -> {}", component.name, name(step.from), name(step.to));
                let [left, right] = [1, -1].map(|side| (side * to).max(0) - (side * from).max(0));
                changes.push(((port, left, right), label));
            }
            if changes.is_empty() {
                continue;
            }
            changes.sort();
            let (key, moves): (Vec<Change>, Vec<String>) = changes.into_iter().unzip();
            let known = self.0.entry(key).or_insert_with(|| vec![BTreeSet::new(); moves.len()]);
            known.iter_mut().zip(moves).for_each(|(known, label)| {
                known.insert(label);
            });
        }
    }

    /// Returns one line per kind of step. Unless the sum `is_constant`, steps that can only decrease it are
    /// summarized in a single line.
    pub(crate) fn lines(self, sides: Sides, is_constant: bool) -> Vec<String> {
        let all = self.0.len();
        let adds_some = |changes: &[Change]| changes.iter().any(|(_, left, right)| *left > 0 || *right < 0);
        let listed: Vec<_> =
            self.0.into_iter().filter(|(changes, _)| is_constant || adds_some(changes)).collect();
        let count = listed.len();
        let others = match (all > count, sides) {
            (false, _) => None,
            (_, Sides { left: true, right: true }) => Some("only add on the right or subtract on the left"),
            (_, Sides { right: true, .. }) => Some("only add to the sum"),
            _ => Some("only subtract from the sum"),
        };
        let mut lines: Vec<String> = (listed.into_iter().take(MAX_STEPS))
            .map(|(changes, moves)| {
                let parts = changes.iter().zip(moves).map(|((port, left, right), moves)| {
                    let more = moves.len().saturating_sub(MAX_MOVES);
                    let moves: Vec<String> = moves.into_iter().take(MAX_MOVES).collect();
                    let more = if more > 0 { format!(" and {more} more") } else { String::new() };
                    let moves = format!("{}{more}", moves.join(", "));
                    let participant = match port.as_str() {
                        "" => format!("an internal step ({moves})"),
                        port => format!("`{port}` ({moves})"),
                    };
                    format!("{participant} {}", adds(*left, *right, sides))
                });
                parts.format(", ").to_string()
            })
            .collect();
        if count > MAX_STEPS {
            lines.push(format!("and {} more kinds of steps", count - MAX_STEPS));
        }
        lines.extend(others.map(|others| match count {
            0 => format!("in small instances, steps {others}"),
            _ => format!("in small instances, other steps {others}"),
        }));
        lines
    }
}

/// Describes an effect, as in `adds 1 on the left and subtracts 2 on the right`.
fn adds(left: i64, right: i64, sides: Sides) -> String {
    let phrase = |change: i64, side: &str| match change {
        0 => None,
        1.. => Some(format!("adds {change}{side}")),
        _ => Some(format!("subtracts {}{side}", -change)),
    };
    let names = if sides.are_two() { [" on the left", " on the right"] } else { [""; 2] };
    let parts: Vec<String> =
        [phrase(left, names[0]), phrase(right, names[1])].into_iter().flatten().collect();
    parts.join(" and ")
}
