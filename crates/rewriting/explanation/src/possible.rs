//! A cheap necessary condition for an instance to have an error marking.
//!
//! The test uses only the number of components of each type. A negative result is definite, while a positive
//! one must be confirmed by a search in the instance. Instances that are too small for an error can thus be
//! skipped without building their nets.

use std::collections::BTreeSet;

use paramcheck_rewriting_model::component::TypeId;
use paramcheck_rewriting_model::error::{Comparison, Count, ErrorFormula};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::Idx;

/// The truth values that a formula may take over all markings.
#[derive(Clone, Copy)]
struct Truth {
    may_hold: bool,
    may_fail: bool,
}

const ANY: Truth = Truth { may_hold: true, may_fail: true };

/// Whether an instance with `counts` components of each type may have an error marking.
pub(crate) fn may_have_error(system: &System, counts: &[usize], error: &ErrorFormula) -> bool {
    truth(system, counts, error).may_hold
}

fn truth(system: &System, counts: &[usize], error: &ErrorFormula) -> Truth {
    let parts = |parts: &[ErrorFormula]| -> Vec<Truth> {
        parts.iter().map(|part| truth(system, counts, part)).collect()
    };
    match error {
        ErrorFormula::Count(count) => compared(system, counts, count),
        ErrorFormula::Deadlock | ErrorFormula::Pattern(_) | ErrorFormula::Structure(_) => ANY,
        ErrorFormula::Not(inner) => {
            let inner = truth(system, counts, inner);
            Truth { may_hold: inner.may_fail, may_fail: inner.may_hold }
        }
        ErrorFormula::And(all) => {
            let all = parts(all);
            Truth {
                may_hold: all.iter().all(|part| part.may_hold),
                may_fail: all.iter().any(|part| part.may_fail),
            }
        }
        ErrorFormula::Or(all) => {
            let all = parts(all);
            Truth {
                may_hold: all.iter().any(|part| part.may_hold),
                may_fail: all.iter().all(|part| part.may_fail),
            }
        }
    }
}

/// Bounds a sum by putting every component into its lightest state, and into its heaviest.
fn compared(system: &System, counts: &[usize], count: &Count) -> Truth {
    let mut least = 0_u64;
    let mut most = 0_u64;
    for (id, component) in system.types.enumerate() {
        let weight = |state| {
            let mut own = count.weights.iter().filter(|term| (term.0, term.1) == (id, state));
            own.next().map_or(0, |term| term.2)
        };
        let weights = || component.states.enumerate().map(|(state, _)| weight(state));
        let number = u64::try_from(counts[id.index()]).unwrap_or(u64::MAX);
        least = least.saturating_add(weights().min().unwrap_or(0).saturating_mul(number));
        most = most.saturating_add(weights().max().unwrap_or(0).saturating_mul(number));
    }
    let bound = count.bound;
    let contains = least <= bound && bound <= most;
    let is_below = least < bound;
    let is_above = most > bound;
    match count.comparison {
        Comparison::AtLeast => Truth { may_hold: most >= bound, may_fail: is_below },
        Comparison::AtMost => Truth { may_hold: least <= bound, may_fail: is_above },
        Comparison::Greater => Truth { may_hold: is_above, may_fail: least <= bound },
        Comparison::Less => Truth { may_hold: is_below, may_fail: most >= bound },
        Comparison::Equal => Truth { may_hold: contains, may_fail: is_below || is_above },
        Comparison::NotEqual => Truth { may_hold: is_below || is_above, may_fail: contains },
    }
}

/// The types whose components the error counts.
pub(crate) fn counted(error: &ErrorFormula) -> BTreeSet<TypeId> {
    match error {
        ErrorFormula::Count(count) => count.weights.iter().map(|term| term.0).collect(),
        ErrorFormula::Deadlock | ErrorFormula::Pattern(_) | ErrorFormula::Structure(_) => BTreeSet::new(),
        ErrorFormula::Not(inner) => counted(inner),
        ErrorFormula::And(all) | ErrorFormula::Or(all) => all.iter().flat_map(counted).collect(),
    }
}
