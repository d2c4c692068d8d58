//! The order of the turns, and the work that each may do.
//!
//! The budget of round 0 is 32 units, and it doubles in each round. So by the end of round 2, `sets` with its share of 8 may
//! have spent 8 × (32 + 64 + 128) units on a property. What it has not spent in one round remains for the next.

use std::sync::LazyLock;

use itertools::Itertools;

use crate::table::{MethodId, Role};
use crate::tuning::rounds::LAST_ROUND;
use crate::views::Problem;

/// A round that no run completes.
pub(super) const MAX_ROUND: usize = 45;

/// The methods that have a further turn at the start of each round, for the properties of the architecture.
static EARLY: LazyLock<Vec<MethodId>> = LazyLock::new(|| {
    MethodId::ALL.iter().copied().filter(|method| method.row().role == Role::SetProver).collect()
});

/// The order of the first round. Many proofs by clauses need far less work than a turn of `search`.
static CLAUSES_FIRST: LazyLock<Vec<MethodId>> = LazyLock::new(|| {
    let comes_later = |method: &MethodId| *method == MethodId::Search || *method > MethodId::Clauses;
    MethodId::ALL.iter().copied().sorted_by_key(comes_later).collect()
});

/// The order of the last round. Its long searches must not delay a proof.
static SEARCHES_LAST: LazyLock<Vec<MethodId>> = LazyLock::new(|| {
    MethodId::ALL.iter().copied().sorted_by_key(|method| method.row().role == Role::Search).collect()
});

/// The place of a turn in the schedule of one problem.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Slot {
    pub(super) round: usize,
    /// The position in the round: first the early turns, and then the rows of the table.
    position: usize,
}

impl Slot {
    pub(super) const FIRST: Slot = Slot { round: 0, position: 0 };

    pub(super) fn next(self) -> Slot {
        if self.position + 1 < EARLY.len() + MethodId::ALL.len() {
            Slot { position: self.position + 1, ..self }
        } else {
            Slot { round: self.round + 1, position: 0 }
        }
    }

    /// Whether it comes before the order of the table, and is only for properties of the architecture.
    pub(super) fn is_early(self) -> bool {
        self.position < EARLY.len()
    }

    pub(super) fn method(self) -> MethodId {
        match self.position.checked_sub(EARLY.len()) {
            None => EARLY[self.position],
            Some(row) if self.round == 0 => CLAUSES_FIRST[row],
            Some(row) if self.round == LAST_ROUND => SEARCHES_LAST[row],
            Some(row) => MethodId::ALL[row],
        }
    }
}

/// The work that a method may do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Allowance {
    Units(u64),
    Unlimited,
}

impl Allowance {
    pub(super) const NOTHING: Allowance = Allowance::Units(0);

    /// Returns the allowance of a method in all rounds up to this one.
    pub(super) fn up_to(method: MethodId, round: usize, problem: &Problem<'_>) -> Allowance {
        let row = method.row();
        let tuning = problem.tuning;
        if !row.is_due(problem, round) {
            return Allowance::NOTHING;
        }
        if round > LAST_ROUND {
            let is_search = row.role == Role::Search;
            if is_search && (tuning.sweep_states.is_some() || problem.is_exhaustible()) {
                return Allowance::Unlimited;
            }
            let goes_on = if is_search { tuning.uses_all_time } else { tuning.is_lifted() };
            if !goes_on {
                return Allowance::NOTHING;
            }
        }

        row.share_up_to(round, problem).map_or(Allowance::Unlimited, Allowance::Units)
    }

    pub(super) fn without(self, spent: u64) -> Allowance {
        match self {
            Allowance::Units(units) => Allowance::Units(units.saturating_sub(spent)),
            Allowance::Unlimited => Allowance::Unlimited,
        }
    }
}
