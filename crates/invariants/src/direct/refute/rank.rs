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

/// The work of the solver, in looks at the budget: to show that there is no ranking may take it very long.
const MAX_LOOKS_PER_TRANSITION: u64 = 500;

/// Weights of the places of `net`, by [`Net::place`], that none of `transitions` raises and one lowers: so they
/// can't all fire forever, if no others do. The weights are minimal, from 0 to [`MAX_WEIGHT`]. `None`: none
/// were found.
///
/// # Errors
/// `budget` ended.
pub fn ranking(net: &Net, transitions: &[NetTransitionId], budget: &Budget) -> Result<Option<Vec<i8>>, Stop> {
    // Most often one firing of each leads back to where it began, which a solver is slow to see.
    let moves = transitions.iter().flat_map(|&id| &net.transitions()[id].moves);
    let taken = moves.clone().map(|one| (one.component, one.from)).sorted();
    if taken.eq(moves.map(|one| (one.component, one.to)).sorted()) {
        return Ok(None);
    }
    for bound in [1, MAX_WEIGHT] {
        let looks = MAX_LOOKS_PER_TRANSITION * transitions.len() as u64;
        match up_to(bound, net, transitions, &budget.with_work(looks)) {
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
        for one in net.transitions()[transition].moves.iter().filter(|one| one.from != one.to) {
            pre.extend(&encoder.members[net.place(one.component, one.from).index() * bound..][..bound]);
            post.extend(&encoder.members[net.place(one.component, one.to).index() * bound..][..bound]);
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
