//! The names of the attempts, and the record of their work and results.

use std::fmt;

use indexmap::IndexMap;

use crate::effort::UNITS_PER_CHECK;
use crate::search::{Ending, Search};

pub(crate) const SAMPLING: &str = "sampling";
pub(crate) const AS_WRITTEN: &str = "as-written";
pub(crate) const BACKWARD: &str = "backward";
pub(crate) const BACKWARD_DEADLOCK: &str = "backward-deadlock";
pub(crate) const BACKWARD_LONG: &str = "backward-long";
pub(crate) const BACKWARD_NARROW: &str = "backward-narrow";
pub(crate) const BACKWARD_WITNESS: &str = "backward-witness";
pub(crate) const INFERENCE: &str = "inference";

/// The names of the attempts that [`Options::skipped`](crate::Options::skipped) may list.
pub const ATTEMPTS: [&str; 8] = [
    SAMPLING,
    AS_WRITTEN,
    BACKWARD,
    BACKWARD_DEADLOCK,
    BACKWARD_LONG,
    BACKWARD_NARROW,
    BACKWARD_WITNESS,
    INFERENCE,
];

/// The total of all attempts with one name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record {
    /// One of [`ATTEMPTS`].
    pub name: &'static str,
    /// The work, in budget checks.
    pub work: u64,
    /// The results.
    pub outcome: Progress,
}

/// The results of some attempts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The number of properties that they have proved or found violated, including lemmas.
    pub decided: usize,
    /// Whether the last of them has ended, and not only paused.
    pub is_finished: bool,
}

impl fmt::Display for Progress {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.decided {
            0 if self.is_finished => write!(formatter, "decided nothing"),
            0 => write!(formatter, "unfinished"),
            1 => write!(formatter, "decided 1 property"),
            count => write!(formatter, "decided {count} properties"),
        }
    }
}

#[derive(Default)]
struct Entry {
    units: u64,
    outcome: Progress,
}

/// The attempts that have been made, and those that must not be.
pub(crate) struct Journal {
    skipped: Vec<String>,
    entries: IndexMap<&'static str, Entry>,
    /// The work and the number of open properties at the beginning of the current period.
    spent: u64,
    open: usize,
}

impl Journal {
    pub(crate) fn new(skipped: Vec<String>) -> Journal {
        Journal { skipped, entries: IndexMap::new(), spent: 0, open: 0 }
    }

    pub(crate) fn skips(&self, name: &str) -> bool {
        self.skipped.iter().any(|skipped| skipped == name)
    }

    /// Begins a period of work.
    pub(crate) fn begin(&mut self, search: &Search<'_>, endings: &[Option<Ending>]) {
        self.spent = search.effort.spent();
        self.open = endings.iter().filter(|ending| Ending::is_open(ending.as_ref())).count();
    }

    /// Attributes the current period to an attempt, and begins the next one.
    pub(crate) fn record(
        &mut self,
        name: &'static str,
        is_finished: bool,
        search: &Search<'_>,
        endings: &[Option<Ending>],
    ) {
        let Journal { spent, open, .. } = *self;
        self.begin(search, endings);

        let entry = self.entries.entry(name).or_default();
        entry.units += self.spent - spent;
        entry.outcome.decided += open - self.open;
        entry.outcome.is_finished = is_finished;
    }

    pub(crate) fn records(&self) -> Vec<Record> {
        let mut records = Vec::new();
        for (name, entry) in &self.entries {
            records.push(Record {
                name,
                work: entry.units.div_ceil(UNITS_PER_CHECK),
                outcome: entry.outcome,
            });
        }
        records
    }
}
