//! Partial-order reduction that preserves every marking, by skipping redundant transitions.
//!
//! [`TransitionSystem`](paramcheck_explicit::system::TransitionSystem) defines which steps a search may skip.
//! Regardless of the rest of the marking, a transition t is redundant
//!
//! - after u, if t has the smaller number and the two are *independent*, that is, neither moves a component
//!   in which the other takes part ([`independence`]): t can then fire before u with the same result;
//! - after u, if other transitions have the effect of u and t in at most as many steps ([`replacement`]);
//! - always, if it only reverses other transitions ([`inverse`]).
//!
//! The first rule corresponds to sleep sets in depth-first search (Godefroid, *Partial-Order Methods for the
//! Verification of Concurrent Systems*, 1996); in breadth-first search it suffices to know the last
//! transition. Independence is computed up front, and the other rules only once a search is large. Neither a
//! quantified interaction nor any transition after one is ever skipped, and the third rule needs a net
//! without quantified interactions.
//!
//! `crates/rewriting/check/tests/suite/explore.rs` checks that exploration finds the same markings at the same distances as the
//! reference implementation.

use paramcheck_explicit::system::Action;
use paramcheck_rewriting_instance::net::{Net, NetTransitionId};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};

mod independence;
mod inverse;
mod replacement;
#[cfg(test)]
mod tests;

/// The maximum number of transitions for which the table of pairs is built. Larger nets are not reduced.
const MAX_PAIRED: usize = 4096;

/// For each transition, the transitions to be fired after it. A row has one mask for each group of
/// [`Cubes`](paramcheck_explicit::pack::Cubes), so that the hot loop needs one conjunction per group.
#[derive(Clone, Debug)]
pub(super) struct After {
    /// The number of words per row: one for every 64 transitions.
    groups: usize,
    /// Empty where there are too many transitions.
    bits: Vec<u64>,
}

impl After {
    /// Skips only the independent transitions with a smaller number.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(super) fn independent(net: &Net, budget: &Budget) -> Result<After, Stop> {
        let count = net.transitions().len();
        let bits = if count > MAX_PAIRED { Vec::new() } else { independence::dependent(net, budget)? };
        Ok(After { groups: count.div_ceil(64), bits })
    }

    /// Also skips the transitions that are redundant by the other two rules.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(super) fn refined(&self, net: &Net, budget: &Budget) -> Result<After, Stop> {
        let mut after = self.clone();
        if !self.bits.is_empty() {
            for (first, second) in replacement::redundant(net, budget)? {
                after.leave_out(first, second);
            }
            // The proof that a transition can be undone must consider all steps that may happen in between.
            let inverses = if net.roles().is_empty() { inverse::redundant(net, budget)? } else { Vec::new() };
            for second in inverses {
                for first in net.transitions().indices() {
                    after.leave_out(first, second);
                }
            }
        }
        Ok(after)
    }

    fn leave_out(&mut self, first: NetTransitionId, second: NetTransitionId) {
        self.bits[first.index() * self.groups + second.index() / 64] &= !(1 << (second.index() % 64));
    }

    /// The bit set of transitions to fire after `first`, or `None` to fire all.
    #[inline]
    pub(super) fn row(&self, first: Action) -> Option<&[u64]> {
        let start = first as usize * self.groups;
        self.bits.get(start..start + self.groups)
    }
}
