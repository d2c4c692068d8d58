//! A check of each invariant against reachable markings of the examined instances, before it is shown.
//!
//! Invariants are derived from the rules, while this check runs the nets. A failure is a bug in this crate.

use std::collections::BTreeSet;

use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::net::{Marking, Net};

use crate::invariant::Invariant;
use crate::set::weight;

/// The maximum number of markings that are checked in one instance.
const MAX_MARKINGS: usize = 100;

/// Returns some reachable markings, in depth-first order. The first is the initial one.
fn some_reachable(net: &Net) -> Vec<Marking> {
    let mut seen = BTreeSet::new();
    let mut found = Vec::new();
    let mut open = vec![net.initial()];
    while found.len() < MAX_MARKINGS
        && let Some(marking) = open.pop()
    {
        if seen.insert(marking.as_slice().to_vec()) {
            open.extend(net.steps(&marking).take(MAX_MARKINGS).map(|step| step.after(&marking)));
            found.push(marking);
        }
    }
    found
}

/// Asserts that the invariants hold in some reachable markings of an instance.
pub(crate) fn assert_hold(system: &System, invariants: &[Invariant], net: &Net) {
    let markings = some_reachable(net);
    for invariant in invariants {
        let claim = invariant.claim;
        for set in invariant.sets(system, net) {
            let start = claim.start.unwrap_or_else(|| weight(&set, &markings[0]));
            let is_violated = markings.iter().any(|marking| claim.is_violated(start, weight(&set, marking)));
            assert!(!is_violated, "a reachable state violates a {} invariant of the explanation", claim.kind);
        }
    }
}
