//! Restarts the clause engine with other samples after a long search has failed.
//!
//! Its running time has a heavy tail: unlucky samples suggest guesses that it can neither prove nor refute. Without
//! restarts, any edit that changes the random walks could lose a proof (Gomes, Selman and Kautz, *Boosting
//! combinatorial search through randomization*, AAAI 1998).

use paramcheck_base::limits::Budget;
use paramcheck_interface::Bug;
use paramcheck_rewriting_clauses::{Depth, Options, Outcome};
use paramcheck_rewriting_ranking::tuning::restarts::{LONG_WORK, MAX_RESTARTS, RESTART_WORK};
use paramcheck_rewriting_translation::theory::Translation;

use crate::protocol::clauses::{Claim, Searched, search, search_with};

/// The restarts of one prover.
#[derive(Default)]
pub(super) struct Restarts {
    /// Whether a long search has failed.
    are_due: bool,
    /// The number of restarts so far.
    count: u64,
}

/// Whether the wanted claims are all proved, or one is violated.
fn is_decided(claims: &[Claim<'_>], searched: &Searched) -> bool {
    let mut wanted =
        claims.iter().zip(&searched.outcomes.outcomes).filter(|(claim, _)| claim.property.is_wanted);
    wanted.clone().all(|(_, outcome)| matches!(outcome, Outcome::Proved(_)))
        || wanted.any(|(_, outcome)| matches!(outcome, Outcome::Violated { .. }))
}

impl Restarts {
    /// Like [`search`]. The restarts for which no work is left come first in the next call.
    pub(super) fn search(
        &mut self,
        translation: &Translation<'_>,
        claims: &[Claim<'_>],
        depth: Depth,
        budget: &Budget,
    ) -> Result<Searched, Bug> {
        if let Some(decided) = self.restart(translation, claims, depth, budget)? {
            return Ok(decided);
        }

        let granted = budget.work.left();
        let searched = search(translation, claims, depth, budget)?;
        self.are_due = granted - budget.work.left() >= LONG_WORK && !is_decided(claims, &searched);
        Ok(self.restart(translation, claims, depth, budget)?.unwrap_or(searched))
    }

    fn restart(
        &mut self,
        translation: &Translation<'_>,
        claims: &[Claim<'_>],
        depth: Depth,
        budget: &Budget,
    ) -> Result<Option<Searched>, Bug> {
        while self.are_due && self.count < MAX_RESTARTS && budget.check().is_ok() {
            self.count += 1;
            let options = Options { depth, seed: self.count, ..Options::default() };
            let searched =
                budget.bounded(RESTART_WORK, |budget| search_with(translation, claims, options, budget))?;
            if is_decided(claims, &searched) {
                self.are_due = false;
                return Ok(Some(searched));
            }
        }
        Ok(None)
    }
}
