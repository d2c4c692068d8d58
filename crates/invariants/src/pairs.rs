//! Pairs: which states two components, or three, are never in at once, in any instance.
//!
//! This is view abstraction (Abdulla, Haziza and Holík, *All for the price of few*, 2013) over rewriting trees.
//! The *table* is the least set of [views](View) that has the initial ones and is closed under steps, where a
//! step may be taken whenever all views of its participants and of those who look on are in the table. What
//! is not in the table is *exclusive*: no reachable marking has it.
//!
//! A system comes in, its exclusive views go out. First `excerpt` finds, without states, how a few
//! components can stand to each other and to an interaction in any tree; then `table` saturates states over
//! these. No error is known here: [`direct`](crate::direct) leaves out the markings that have an exclusive view.

mod excerpt;
mod table;
pub mod view;

use paramcheck_model::system::System;
use paramcheck_text::limits::{Budget, Stop};

use crate::firing::InteractionFiring;
use crate::meter::{Meter, within_effort};
use view::View;

/// How much the table tells apart. Each costs more than the one before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Precision {
    /// Pairs by their classes, and who is left of whom.
    Order,
    /// Also pairs in one cluster, and pairs bound together by a rule.
    Relations,
    /// As `Relations`; a step also needs a fitting state for every other component of the instance.
    Bystanders,
    /// As `Relations`, and triples.
    Triples,
}

impl Precision {
    /// All, the cheapest first.
    pub const ALL: [Self; 4] = [Self::Order, Self::Relations, Self::Bystanders, Self::Triples];

    /// How many components a view has at most.
    fn width(self) -> usize {
        if self == Self::Triples { 3 } else { 2 }
    }
}

/// The exclusive views of `system`, ascending, without those that follow from a shorter or more general one.
/// `None` if that takes more than `effort`, counted in looks at the table.
///
/// # Errors
/// `budget` ended.
pub fn exclusive(
    system: &System,
    precision: Precision,
    effort: u64,
    budget: &Budget,
) -> Result<Option<Vec<View>>, Stop> {
    exclusive_without(system, &[], precision, effort, budget)
}

/// As [`exclusive`], of the system without the firings that are `gone`.
///
/// # Errors
/// `budget` ended.
pub fn exclusive_without(
    system: &System,
    gone: &[InteractionFiring],
    precision: Precision,
    effort: u64,
    budget: &Budget,
) -> Result<Option<Vec<View>>, Stop> {
    let mut meter = Meter::new(effort, EFFORT_PER_CHECK, budget);
    let sites = excerpt::sites(system);
    let found = excerpt::all(system, &sites, precision, &mut meter)
        .and_then(|all| table::exclusive(system, gone, &sites, &all, precision.width(), &mut meter));
    within_effort(found)
}

/// How much effort is spent between two looks at the budget: about a millisecond.
const EFFORT_PER_CHECK: u64 = 50_000;
