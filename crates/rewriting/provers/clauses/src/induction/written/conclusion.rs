//! Turns the cells that are proved into proofs of properties, although other cells are open.
//!
//! Each cell may have assumed all rows, but rarely needs the open ones. Say that `vetted` is undecided, and that the proof
//! of a cell of `agrees` has used it. Then `vetted` is dropped, and that cell is tried again. If that succeeds, `agrees` is
//! proved. Afterward, the open rows return, so that the work on them can go on.

use itertools::Itertools;
use paramcheck_base::limits::Stop;

use super::Written;
use super::attempts::{Attempts, Ended};
use super::cell::{Cell, Level};
use crate::induction::{Endings, Task};
use crate::journal::AS_WRITTEN;
use crate::search::Search;

impl Written {
    /// Records the proof of each wanted property that does not depend on an open cell.
    pub(crate) fn conclude(&mut self, search: &mut Search<'_>, endings: &mut Endings) -> Result<(), Stop> {
        self.catch_up(search, endings);
        self.claims.conclude(search, endings);
        if std::mem::replace(&mut self.is_concluded, true) {
            return Ok(());
        }
        self.catch_up(search, endings);

        let before = self.claims.all.clone();
        let retried = self.retry_without_open_rows(search, endings);
        let mut proved = Vec::new();
        if retried.is_ok() {
            self.claims.conclude(search, endings);
            proved = self.claims.support(self.claims.roots());
        }

        for (row, claim) in before.into_iter().enumerate() {
            if !proved.contains(&row) {
                self.claims.all[row] = claim;
            }
        }
        self.note_proofs(Level::Brief);
        self.is_concluded &= retried.is_ok();
        retried
    }

    /// Drops rows until all cells that the remaining properties need are proved.
    fn retry_without_open_rows(&mut self, search: &mut Search<'_>, endings: &Endings) -> Result<(), Stop> {
        let is_failed = |task: Task| self.cells.get(&task).is_some_and(|cell| cell.failed.is_some());
        let open =
            (0..self.claims.all.len()).filter(|row| self.open_cells(*row).any(is_failed)).collect_vec();
        for row in open {
            self.claims.drop(row);
        }

        while let Some(task) = self.claims.task(&self.claims.support(self.claims.roots())) {
            let earlier = self.cells.get(&task).and_then(|cell| cell.proved_at);
            let before = search.effort.spent();

            // Such a failure says nothing about the cell, so it is not recorded.
            let Written { claims, instances, .. } = self;
            let cell = &mut Cell::default();
            let mut attempts =
                Attempts { search, endings, claims, instances, cell, task, seeks_counterexample: false };
            let mut ended = attempts.run(Level::Brief, None)?;
            if let Some(level) = earlier.filter(|level| *level > Level::Brief) {
                // A counterexample is cheaper than a run that fails.
                for level in [Level::Short, level.max(Level::Moderate)] {
                    if ended == Ended::Undecided {
                        ended = attempts.run(level, None)?;
                    }
                }
            }

            if ended != Ended::Settled {
                self.claims.drop(task.claim);
            }
            let outcome = if ended == Ended::Settled { "proved again" } else { "needs an open row" };
            self.claims.log(search, AS_WRITTEN, task, outcome, search.effort.spent() - before);
        }
        Ok(())
    }
}
