//! Restarts the clause engine with other samples when a search takes long.
//!
//! Its running time has a heavy tail: unlucky samples suggest candidates that it can neither prove nor refute. Without
//! restarts, any edit that changes the random walks could lose a proof (Gomes, Selman and Kautz, *Boosting
//! combinatorial search through randomization*, AAAI 1998).

use paramcheck_base::limits::Budget;
use paramcheck_interface::Bug;
use paramcheck_rewriting_clauses::{Options, Outcome};
use paramcheck_rewriting_ranking::tuning::restarts::{MAX_RESTARTS, RESTART_WORK};
use paramcheck_rewriting_translation::theory::Translation;

use crate::methods::clauses::prover::{Searched, search_with};
use crate::views::theory::Claim;

/// The restarts of one prover.
pub(super) struct Restarts {
    /// The number of restarts so far.
    count: u64,
    /// The seed of the long search. Each restart takes the next one.
    pub(super) seed: u64,
}

/// Whether the wanted claims are all proved, or one is violated.
pub(super) fn is_decided(claims: &[Claim<'_>], searched: &Searched) -> bool {
    let mut wanted =
        claims.iter().zip(&searched.outcomes.outcomes).filter(|(claim, _)| claim.property.is_wanted);
    wanted.clone().all(|(_, outcome)| matches!(outcome, Outcome::Proved(_)))
        || wanted.any(|(_, outcome)| matches!(outcome, Outcome::Violated { .. }))
}

impl Restarts {
    pub(super) fn new(seed: u64) -> Self {
        Restarts { count: 0, seed }
    }

    /// Returns the restarts of a prover that makes none.
    pub(super) fn none(seed: u64) -> Self {
        Restarts { count: MAX_RESTARTS, seed }
    }

    pub(super) fn are_exhausted(&self) -> bool {
        self.count == MAX_RESTARTS
    }

    /// Makes the next restart. One that `budget` cuts short is repeated by the next call.
    pub(super) fn run(
        &mut self,
        translation: &Translation<'_>,
        claims: &[Claim<'_>],
        options: &Options,
        budget: &Budget,
    ) -> Result<Searched, Bug> {
        let options = Options { seed: self.seed.wrapping_add(self.count + 1), ..options.clone() };
        self.count += u64::from(budget.work.left() >= RESTART_WORK);
        budget.bounded(RESTART_WORK, |budget| search_with(translation, claims, options, budget))
    }
}
