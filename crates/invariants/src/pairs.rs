//! Lemmas ("pairs"): combinations of states that two or three components are never in at once, in any
//! instance.
//!
//! This is view abstraction (Abdulla, Haziza and Holík, *All for the price of few*, 2013) over rewriting
//! trees. The *table* is the least set of [views](View) that contains the initial views and is closed under
//! steps. A step may be taken whenever all views of its participants and observers are in the table. A view
//! that is not in the table is *exclusive*: it occurs in no reachable marking.
//!
//! The input is a system, and the output is its exclusive views. First, `excerpt` ignores states and computes
//! how a few components can be related to each other and to an interaction in any tree. Then `table`
//! saturates the states over these excerpts. This module does not depend on the error condition;
//! [`direct`](crate::direct) rules out the markings that contain an exclusive view.

mod excerpt;
mod table;
pub mod view;

use paramcheck_model::system::System;
use paramcheck_text::limits::{Budget, Stop};

use crate::firing::InteractionFiring;
use crate::meter::{Meter, within_effort};
use view::View;

/// The precision of the table. Each level is more expensive than the previous one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Precision {
    /// Pairs, distinguished by their classes and their left-to-right order.
    Order,
    /// Also pairs in one cluster, and pairs bound together by a rule.
    Relations,
    /// Like `Relations`, but a step also requires a compatible state for every other component of the
    /// instance.
    Bystanders,
    /// Like `Relations`, with triples.
    Triples,
}

impl Precision {
    /// All levels, cheapest first.
    pub const ALL: [Self; 4] = [Self::Order, Self::Relations, Self::Bystanders, Self::Triples];

    /// Returns the maximum number of components in a view.
    fn width(self) -> usize {
        if self == Self::Triples { 3 } else { 2 }
    }
}

/// Returns the exclusive views of `system` in ascending order, omitting those that follow from a shorter or
/// more general one. Returns `None` if this takes more than `effort` table lookups.
///
/// # Errors
/// The budget is exhausted.
pub fn exclusive(
    system: &System,
    precision: Precision,
    effort: u64,
    budget: &Budget,
) -> Result<Option<Vec<View>>, Stop> {
    exclusive_without(system, &[], precision, effort, budget)
}

/// Like [`exclusive`], for the system without the firings in `gone`.
///
/// # Errors
/// The budget is exhausted.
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

/// The effort between two budget checks: about a millisecond.
const EFFORT_PER_CHECK: u64 = 50_000;
