//! A check of each invariant against reachable markings of the examined instances, before it is shown.
//!
//! Invariants are derived from the rules, while this check runs the nets. A failure is a bug in this crate.

use std::collections::BTreeSet;

use paramcheck_rewriting_instance::net::{Marking, Net};
use paramcheck_rewriting_model::system::System;

use crate::choose::{Case, Chosen};
use crate::family::{breaks, weight};
use crate::sentence::Claim;

/// The maximum number of markings that are checked in one instance.
const MAX_MARKINGS: usize = 100;

/// Returns some reachable markings, in depth-first order. The first is the initial one.
pub(crate) fn some_reachable(net: &Net) -> Vec<Marking> {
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

/// Asserts that `claim` holds in the `reachable` markings of each case: for every set of the family and, if it
/// is local, at every site.
pub(crate) fn assert_holds(
    system: &System,
    chosen: &Chosen,
    claim: Claim,
    cases: &[Case],
    reachable: &[Vec<Marking>],
) {
    for (case, markings) in reachable.iter().enumerate() {
        let check = |value: &dyn Fn(&Marking) -> i64| {
            let start = claim.start.unwrap_or_else(|| value(&markings[0]));
            for marking in markings {
                let is_violated = breaks(claim.kind, claim.is_exact, start, value(marking));
                assert!(
                    !is_violated,
                    "a reachable state violates a {} invariant of the explanation",
                    claim.kind
                );
            }
        };
        for set in &chosen.sets[case] {
            check(&|marking| weight(set, marking));
        }

        let Some(local) = &chosen.local else { continue };
        let net = &cases[case].net;
        for site in local.scope().sites(system, net) {
            check(&|marking| local.neighborhood.marked(net, &site, marking).value(&local.weights));
        }
    }
}
