//! The account of Z3's work. Both of its rows draw on the share of the second.
//!
//! The end of a turn does not interrupt a proof. If the check as written takes 5,000 units in round 1, where the share is
//! 1,920, then inference waits until round 3. And the queries that Z3 leaves open may take only what the last round would
//! still give it.

use crate::facts::Facts;
use crate::table::MethodId;
use crate::tuning::rounds::LAST_ROUND;
use crate::views::Problem;

/// The allowance that always remains. It lets Z3 repeat a check once a further invariant is proved.
const LEAST_ALLOWANCE: u64 = 3_000;

/// The factor by which a time limit raises the allowance. A check as written is not repeated in later rounds.
const TIME_LIMIT_FACTOR: u64 = 30;

/// Returns the part of the share up to this `round` that Z3 has not used.
pub(super) fn unused(problem: &Problem<'_>, known: &Facts<'_>, round: usize) -> u64 {
    whole(problem, round).saturating_sub(known.solved().work)
}

/// Returns the work that one turn may waste on queries that stay open.
pub(super) fn allowance(problem: &Problem<'_>, known: &Facts<'_>) -> u64 {
    if problem.tuning.uses_all_time {
        return TIME_LIMIT_FACTOR.saturating_mul(whole(problem, LAST_ROUND));
    }
    unused(problem, known, LAST_ROUND).max(LEAST_ALLOWANCE)
}

fn whole(problem: &Problem<'_>, round: usize) -> u64 {
    MethodId::Z3Inference.row().share_up_to(round, problem).expect("the row has a share")
}
