//! The state of one obligation in the table: the attempts that it has had, and what they have found.

use super::attempts::Ended;
use crate::induction::Counterexample;
use crate::refute::Sketch;
use crate::search::Run;

/// The attempts at a cell, from the cheapest. Each has a budget of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Level {
    /// A brief run of the instantiation engine, and the smallest instance. That decides most cells.
    Brief,
    /// A short directed run, and further instances.
    Short,
    /// A directed run.
    Moderate,
    /// Induction along links, least elements, and deeper terms.
    Varied,
    /// The derivation of the whole row from other rows.
    Derived,
    /// A long directed run.
    Long,
}

impl Level {
    pub(super) const ALL: [Level; 6] =
        [Level::Brief, Level::Short, Level::Moderate, Level::Varied, Level::Derived, Level::Long];

    /// Returns the level after one that has `failed`, or else the first.
    fn after(failed: Option<Level>) -> Option<Level> {
        Level::ALL.into_iter().find(|level| Some(*level) > failed)
    }
}

/// One obligation. Its refutation is kept by the claims, which remove it if it assumes a row that is dropped.
#[derive(Default)]
pub(super) struct Cell {
    /// The highest level that has failed.
    pub(super) failed: Option<Level>,
    /// Whether it holds in a structure that no inference excludes, so that further attempts are useless.
    pub(super) is_satisfiable: bool,

    /// The highest level that has failed although it assumed all rows. Only that is a reason to blame the cell.
    pub(super) blamed: Option<Level>,
    /// Whether it was satisfiable in such an attempt.
    is_hopeless: bool,
    /// The level of its first proof.
    pub(super) proved_at: Option<Level>,
    /// The rows that its last proof has assumed.
    pub(super) premises: Vec<usize>,

    /// The steps from a state that satisfies all invariants, as the reference semantics has confirmed them.
    pub(super) counterexamples: Vec<Counterexample>,
    /// An initial state that violates the row, until that has been recorded as the result of its property.
    pub(super) violation: Option<Run>,
    /// The structures in which the runs have ended, from the first.
    pub(super) sketches: Vec<Sketch>,
}

impl Cell {
    /// Returns the level of the next attempt at a proof, if one can help.
    pub(super) fn next(&self) -> Option<Level> {
        if self.is_satisfiable { None } else { Level::after(self.failed) }
    }

    /// Returns the level of the next attempt that can change what the user sees.
    pub(super) fn next_shown(&self) -> Option<Level> {
        let is_decided = self.proved_at.is_some() || !self.counterexamples.is_empty();
        // A cell that cannot be proved may still get a counterexample.
        let is_over = self.is_hopeless && self.blamed >= Some(Level::Short);
        if is_decided || is_over { None } else { Level::after(self.blamed) }
    }

    /// Records how the attempts of a level have ended.
    pub(super) fn note(&mut self, level: Level, ended: Ended, assumes_all: bool) {
        let is_satisfiable = ended == Ended::Satisfiable;
        if ended != Ended::Settled {
            self.failed = self.failed.max(Some(level));
            self.is_satisfiable |= is_satisfiable;
        }
        if ended != Ended::Settled && assumes_all {
            self.blamed = self.blamed.max(Some(level));
            self.is_hopeless |= is_satisfiable;
        }
    }

    /// Records a proof that assumes these rows.
    pub(super) fn note_proof(&mut self, level: Level, premises: impl Iterator<Item = usize>) {
        self.proved_at.get_or_insert(level);
        self.premises = premises.collect();
        self.counterexamples.clear();
    }

    /// Allows all attempts again, since there are further premises.
    pub(super) fn reopen(&mut self) {
        self.failed = None;
        self.is_satisfiable = false;
    }
}
