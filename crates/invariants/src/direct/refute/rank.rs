//! One ranking for some transitions of one instance, found by a SAT solver.
//!
//! The weight of a place is the number of its variables that are true.

use batsat::Lit;
use itertools::Itertools;

use paramcheck_nets::instance::net::{Net, NetTransitionId};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};

use super::Encoder;

/// The largest weight of a place in a ranking.
pub const MAX_WEIGHT: usize = 3;

/// The solver's work limit per transition, in budget checks. Proving that no ranking exists can take very
/// long.
const MAX_CHECKS_PER_TRANSITION: u64 = 500;

/// Finds weights for the places of `net`, indexed by [`Net::place`], that none of `transitions` increases and
/// at least one decreases. These transitions then cannot be exactly the ones that fire infinitely often. The
/// weights are minimal and range from 0 to [`MAX_WEIGHT`]. Returns `None` if none were found.
///
/// # Errors
/// The budget is exhausted.
pub fn ranking(net: &Net, transitions: &[NetTransitionId], budget: &Budget) -> Result<Option<Vec<i8>>, Stop> {
    // Usually, firing each transition once restores the marking. The solver is slow to detect this.
    let moves = transitions.iter().flat_map(|&id| &net.transitions()[id].moves);
    let taken = moves.clone().map(|local_move| (local_move.component, local_move.from)).sorted();
    if taken.eq(moves.map(|local_move| (local_move.component, local_move.to)).sorted()) {
        return Ok(None);
    }
    for bound in [1, MAX_WEIGHT] {
        let checks = MAX_CHECKS_PER_TRANSITION * transitions.len() as u64;
        match up_to(bound, net, transitions, &budget.with_work(checks)) {
            Ok(Some(weights)) => return Ok(Some(weights)),
            Ok(None) | Err(_) => budget.check()?,
        }
    }
    Ok(None)
}

fn up_to(
    bound: usize,
    net: &Net,
    transitions: &[NetTransitionId],
    budget: &Budget,
) -> Result<Option<Vec<i8>>, Stop> {
    let mut encoder = Encoder::new(budget);
    encoder.members = (0..net.place_count() * bound).map(|_| encoder.member()).collect();
    for (lower, higher) in encoder.members.clone().chunks(bound).flat_map(|bits| bits.iter().tuple_windows())
    {
        encoder.clause([*lower, !*higher]);
    }
    let mut lowered = Vec::new();
    for &transition in transitions {
        encoder.check()?;
        let (mut pre, mut post): (Vec<Lit>, Vec<Lit>) = Default::default();
        for local_move in
            net.transitions()[transition].moves.iter().filter(|local_move| local_move.from != local_move.to)
        {
            pre.extend(
                &encoder.members[net.place(local_move.component, local_move.from).index() * bound..][..bound],
            );
            post.extend(
                &encoder.members[net.place(local_move.component, local_move.to).index() * bound..][..bound],
            );
        }
        let (taken, given) = (encoder.counter(&pre, pre.len()), encoder.counter(&post, post.len()));
        for (taken, given) in taken.into_iter().zip(given) {
            let falls = encoder.fresh();
            encoder.clause([!given, taken]);
            encoder.clause([!falls, taken]);
            encoder.clause([!falls, !given]);
            lowered.push(falls);
        }
    }
    encoder.clause(lowered);
    let weight = |bits: &[bool]| bits.iter().map(|&bit| i8::from(bit)).sum();
    Ok(encoder.minimal()?.map(|bits| bits.chunks(bound).map(weight).collect()))
}
