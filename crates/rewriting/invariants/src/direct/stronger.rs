//! Checks whether stronger kinds of invariants would exclude a marking of one instance.
//!
//! If no invariant of an instance excludes a marking, no proof for all sizes does. So before stronger
//! invariants are suggested, the potential counterexample is checked with every bound that can matter in its
//! instance: the number of components for counts, and twice that for linear sums. Only prime powers are used
//! as moduli, because a residue modulo a product is determined by the residues modulo its coprime factors.
//! [`excluded`] decides modular invariants by linear algebra, and all others as the engine does.

use paramcheck_rewriting_instance::marking::Marking;
use paramcheck_rewriting_instance::net::{Move, Net};
use paramcheck_rewriting_instance::quantified_interaction::QuantifiedInteraction;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};

use super::dead::DeadInteractions;
use super::refute::{Joins, find, is_dead};
use crate::firing::InteractionFiring;
use crate::kind::InvariantKind;

/// The maximum number of components in an instance that is checked.
const MAX_SIZE: usize = 64;
/// The largest bound tried for counts.
const MAX_COUNT: usize = 12;
/// The largest bound tried for linear sums.
const MAX_DIFFERENCE: usize = 40;
/// The number of choices of quantified interactions at which linear algebra is skipped, because it must
/// enumerate them.
const MAX_CHOICES: usize = 5_000;
/// The supported moduli that are prime powers. Modulus 2 is parity.
const MODULI: [i64; 10] = [2, 3, 4, 5, 7, 8, 9, 11, 13, 16];

/// The result of the search for an invariant that excludes a marking.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Excluded {
    /// An invariant of this kind excludes it. This is the cheapest such kind that was not tried.
    By(InvariantKind),
    /// No invariant of any kind or bound excludes it.
    ByNone,
    /// None was found, but the search was incomplete.
    NotFound,
}

/// Searches for a kind of invariant that excludes `marking` in `net`, given that the kinds in `tried` do not.
/// The `dropped` interactions never fire.
///
/// # Errors
/// The budget is exhausted.
pub fn excluded(
    net: &Net,
    marking: &Marking,
    dropped: &[InteractionFiring],
    tried: &[InvariantKind],
    budget: &Budget,
) -> Result<Excluded, Stop> {
    let mut dead = DeadInteractions::default();
    for firing in dropped.iter() {
        dead.insert(firing);
    }
    let size = net.components().len();
    if size > MAX_SIZE {
        return Ok(Excluded::NotFound);
    }
    let counts = size.min(MAX_COUNT) as u8;
    // Each component changes its weight by at most two.
    let bound = (2 * size).min(MAX_DIFFERENCE) as u8;
    let doubled = std::iter::successors(Some(4), |bound: &u8| bound.checked_mul(2));
    let linear = doubled.take_while(|&tried| tried < bound).chain([bound]).map(InvariantKind::Linear);
    let pairs: Vec<_> = (1..size).map(|at| [2 * at - 1, 2 * at]).collect();
    let joins = joins(net, &pairs);
    for kind in InvariantKind::all_up_to(counts.max(1)).into_iter().chain(linear) {
        let is_new = !tried.iter().any(|&weaker| includes(weaker, kind));
        if is_new && find(net, &joins, &dead, kind, marking, budget)?.is_some() {
            return Ok(Excluded::By(kind));
        }
    }
    let quantified_interactions = dead.quantified_interactions_left(net);
    let mut steps: Vec<Vec<Move>> =
        quantified_interactions.iter().flat_map(QuantifiedInteraction::choices).take(MAX_CHOICES).collect();
    if steps.len() == MAX_CHOICES {
        return Ok(Excluded::NotFound);
    }
    steps.extend(
        net.transitions()
            .iter()
            .filter(|transition| !is_dead(net, &dead, transition))
            .map(|transition| transition.moves.clone()),
    );
    for modulus in MODULI {
        budget.check()?;
        let kind = match u8::try_from(modulus) {
            Ok(2) | Err(_) => InvariantKind::Parity,
            Ok(modulus) => InvariantKind::Modulo(modulus),
        };
        if !tried.contains(&kind) && !is_combination(net, &steps, marking, modulus) {
            return Ok(Excluded::By(kind));
        }
    }
    let is_all = size <= MAX_COUNT && 2 * size <= MAX_DIFFERENCE;
    Ok(if is_all { Excluded::ByNone } else { Excluded::NotFound })
}

/// Whether `tried` excludes every marking that `kind` excludes.
fn includes(tried: InvariantKind, kind: InvariantKind) -> bool {
    match (tried, kind) {
        (InvariantKind::Linear(tried), InvariantKind::Linear(bound)) => bound <= tried,
        _ => tried == kind,
    }
}

/// Builds a right-leaning join tree over the components. `pairs[i]` are the two parts of the i-th join.
fn joins<'a>(net: &Net, pairs: &'a [[usize; 2]]) -> Joins<'a> {
    let mut joins = Joins::new();
    for (position, id) in net.components().indices().enumerate() {
        joins.extend(pairs.get(position).map(|pair| (None, &pair[..])));
        joins.push((Some(id), &[]));
    }
    joins
}

/// Whether the difference between `marking` and the initial marking is a linear combination of transition
/// effects modulo `modulus`, a prime power. This holds if and only if no invariant for this modulus
/// distinguishes the two markings.
fn is_combination(net: &Net, steps: &[Vec<Move>], marking: &Marking, modulus: i64) -> bool {
    let mut rows: Vec<Vec<i64>> = Vec::new();
    for moves in steps {
        let mut row = vec![0_i64; net.place_count()];
        for change in moves {
            row[net.place(change.component, change.from).index()] -= 1;
            row[net.place(change.component, change.to).index()] += 1;
        }
        for entry in row.iter_mut() {
            *entry = entry.rem_euclid(modulus);
        }
        rows.push(row);
    }
    rows.sort_unstable();
    rows.dedup();
    let mut rest = vec![0_i64; net.place_count()];
    for (id, component) in net.components().enumerate() {
        rest[net.place(id, component.initial).index()] -= 1;
        rest[net.place(id, marking[id]).index()] += 1;
    }
    for entry in rest.iter_mut() {
        *entry = entry.rem_euclid(modulus);
    }
    reduces_to_nothing(rows, rest, modulus)
}

/// Decides by Gaussian elimination modulo a prime power whether `rest` is a combination of `rows`. The pivot
/// is an entry whose gcd with the modulus is smallest, so it divides all remaining entries.
fn reduces_to_nothing(mut rows: Vec<Vec<i64>>, mut rest: Vec<i64>, modulus: i64) -> bool {
    loop {
        let entries = rows.iter().enumerate().flat_map(|(row, entries)| {
            entries
                .iter()
                .enumerate()
                .filter(|(_, entry)| **entry != 0)
                .map(move |(column, entry)| (gcd(*entry, modulus), row, column))
        });
        let Some((divisor, row, column)) = entries.min() else { return rest.iter().all(|&entry| entry == 0) };
        let pivot = rows.swap_remove(row);
        let unit = inverse(pivot[column] / divisor, modulus);
        let clear = |line: &mut Vec<i64>| {
            let times = line[column] / divisor * unit % modulus;
            for (entry, &of_pivot) in line.iter_mut().zip(&pivot) {
                *entry = (*entry - times * of_pivot).rem_euclid(modulus);
            }
        };
        if rest[column] % divisor != 0 {
            return false;
        }
        clear(&mut rest);
        rows.iter_mut().for_each(clear);
        // The multiple of the row in which the pivot vanishes is also a combination.
        let vanishing: Vec<i64> = pivot.iter().map(|entry| entry * (modulus / divisor) % modulus).collect();
        rows.push(vanishing);
        rows.retain(|row| row.iter().any(|&entry| entry != 0));
    }
}

fn gcd(one: i64, other: i64) -> i64 {
    if other == 0 { one.abs() } else { gcd(other, one % other) }
}

/// Finds the multiplicative inverse of `unit` by search; the modulus is small.
fn inverse(unit: i64, modulus: i64) -> i64 {
    (1..modulus)
        .find(|candidate| (candidate * unit).rem_euclid(modulus) == 1)
        .unwrap_or_else(|| unreachable!("{unit} is a unit"))
}

#[cfg(test)]
mod tests;
