//! Levels: a finite abstraction of the number of marked places in an invariant.
//!
//! For counting kinds, the level is the saturated number of marked places. Relative kinds compare a marking
//! with the initial one, so their level is the change in weight: a residue or, for linear sums, a lower bound
//! from −B to B. A lower bound implies all smaller ones, and bit sets contain them all. A larger set of
//! elements is therefore stronger for linear sums too.

use crate::kind::InvariantKind;

/// Returns the number of levels, which are numbered from 0.
///
/// At-least sets with c or more marked places refute nothing, so those counts have no level.
pub(crate) fn levels(kind: InvariantKind) -> usize {
    match kind {
        InvariantKind::AtLeast(c) => c as usize,
        InvariantKind::Exactly(c) | InvariantKind::AtMost(c) => c as usize + 2,
        InvariantKind::Parity => 2,
        InvariantKind::Linear(bound) => 2 * bound as usize + 1,
        InvariantKind::Modulo(modulus) => modulus as usize,
    }
}

/// Returns the level of a set with current weight `marked` and initial weight `initial`, or `None` if it need
/// not be tracked.
pub(crate) fn level(kind: InvariantKind, initial: i64, marked: i64) -> Option<usize> {
    let change = marked - initial;
    let level = match kind {
        InvariantKind::Parity => change.rem_euclid(2),
        InvariantKind::Modulo(modulus) => change.rem_euclid(i64::from(modulus)),
        InvariantKind::Linear(bound) => change.min(i64::from(bound)) + i64::from(bound),
        _ => marked.min(i64::from(kind.cap())),
    };
    usize::try_from(level).ok().filter(|&level| level < levels(kind))
}

/// Returns the level of the union of two parts, or `None` if it need not be tracked.
pub(crate) fn sum(kind: InvariantKind, left: usize, right: usize) -> Option<usize> {
    let level = match kind {
        InvariantKind::Parity => (left + right) % 2,
        InvariantKind::Modulo(modulus) => (left + right) % modulus as usize,
        // Both levels are offset by `bound`, and the sum must have the same offset.
        InvariantKind::Linear(bound) => (left + right).checked_sub(bound as usize)?.min(2 * bound as usize),
        _ => (left + right).min(kind.cap() as usize),
    };
    (level < levels(kind)).then_some(level)
}

/// Abstracts the initial weight to a saturated count, or to 0 for relative kinds.
pub(crate) fn initial(kind: InvariantKind, weight: i64) -> u8 {
    if kind.is_relative() { 0 } else { weight.clamp(0, i64::from(kind.cap())) as u8 }
}

/// Whether a whole set at this level refutes its marking.
pub(crate) fn refutes(kind: InvariantKind, initial: u8, level: usize) -> bool {
    let marked = level as i64;
    match kind {
        InvariantKind::Linear(bound) => kind.refutes(0, marked - i64::from(bound)),
        _ if kind.is_relative() => kind.refutes(0, marked),
        _ => kind.admits_initial(initial.into()) && kind.refutes(initial.into(), marked),
    }
}

/// Whether a level implies all those below it.
pub(crate) fn is_bound(kind: InvariantKind) -> bool {
    matches!(kind, InvariantKind::Linear(_))
}

/// Returns the number that a certificate lists: the level, or the lower bound that it represents.
pub(crate) fn claim(kind: InvariantKind, level: usize) -> i64 {
    match kind {
        InvariantKind::Linear(bound) => level as i64 - i64::from(bound),
        _ => level as i64,
    }
}
