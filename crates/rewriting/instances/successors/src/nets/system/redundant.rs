//! Partial-order reduction that preserves every marking, by skipping redundant transitions.
//!
//! [`TransitionSystem`](paramcheck_explicit::system::TransitionSystem) defines which steps a search may skip.
//! Regardless of the rest of the marking, a transition t is redundant after u if t has the smaller number and the
//! two are *independent*, that is, neither moves a component in which the other takes part. Then t can fire before
//! u with the same result.
//!
//! This corresponds to sleep sets in depth-first search (Godefroid, *Partial-Order Methods for the Verification of
//! Concurrent Systems*, 1996); in breadth-first search it suffices to know the last transition. Neither a
//! quantified interaction nor any transition after one is ever skipped.
//!
//! `tests/thorough/explore.rs` checks that exploration finds the same markings at the same distances as the
//! reference implementation.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::system::Action;
use paramcheck_rewriting_unfolding::net::Net;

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
    /// Skips the independent transitions with a smaller number.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(super) fn independent(net: &Net, budget: &Budget) -> Result<After, Stop> {
        let count = net.transitions().len();
        let bits = if count > MAX_PAIRED { Vec::new() } else { dependent(net, budget)? };
        Ok(After { groups: count.div_ceil(64), bits })
    }

    /// The bit set of transitions to fire after `first`, or `None` to fire all.
    #[inline]
    pub(super) fn row(&self, first: Action) -> Option<&[u64]> {
        let start = first as usize * self.groups;
        self.bits.get(start..start + self.groups)
    }
}

/// Per transition, as bits in a row of words, the transitions that are dependent on it or have a number no
/// smaller.
///
/// # Errors
/// The budget is exhausted.
fn dependent(net: &Net, budget: &Budget) -> Result<Vec<u64>, Stop> {
    let count = net.transitions().len();
    let groups = count.div_ceil(64);
    let mut bits = vec![0; count * groups];
    let mut step = budget.pace();
    for (id, transition) in net.transitions().enumerate() {
        step()?;
        let number = id.index();
        let row = &mut bits[number * groups..(number + 1) * groups];
        row[number / 64] = u64::MAX << (number % 64);
        row[number / 64 + 1..].fill(u64::MAX);
        for m in &transition.moves {
            for &other in net.transitions_of(m.component) {
                let other_moves = &net.transitions()[other].moves;
                let is_moved = m.from != m.to
                    || other_moves.iter().any(|local_move| {
                        local_move.component == m.component && local_move.from != local_move.to
                    });
                if is_moved {
                    row[other.index() / 64] |= 1 << (other.index() % 64);
                }
            }
        }
    }
    Ok(bits)
}
