//! The proof strategy: a table of attempts, generated from a choice of invariants.
//!
//! An [`InvariantChoice`] yields a list of [`Attempt`]s. [`run`] executes this list for either engine, so an
//! engine only has to decide single queries ([`Prover`]). The tests of this module print the tables.
//!
//! A problem that is hard for one set of kinds is often easy for another, so all sets get a little effort before any gets
//! much. Weighted kinds are the most expensive and the least often needed, so they come last.
//!
//! By default there are five *stages*: traps; mutexes; traps and mutexes; traps, siphons, mutexes and at-most-one sets; and
//! all unweighted kinds up to bound 2. Effort is measured in joins, so it does not depend on the machine.
//!
//! | attempt | effort |
//! | --- | --- |
//! | each stage in turn | small |
//! | the stages again | large |
//! | the stages again | unlimited |
//! | `linear:4` and `modulo:3` added | large |
//!
//! A stage is skipped if a stronger one has already left a potential counterexample. The instance of each potential
//! counterexample is explored briefly at once.

mod run;

pub use run::{Findings, Prover, QueryResult, run};

use crate::kind::InvariantKind;
use crate::tuning::rounds::{MAX_FIRST, MAX_LAST, MAX_SECOND};

/// The number of states to explore in the instance of each potential counterexample.
pub const SHALLOW_STATES: usize = 5_000;

/// The invariants that a proof may use.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvariantChoice {
    /// Sets of kinds, tried in order until one yields a proof. Later stages reuse the invariants found by
    /// earlier ones.
    pub stages: Vec<Vec<InvariantKind>>,
    /// Kinds that are added to the last stage when everything else has failed. Only the direct engine
    /// supports them.
    pub last_resort: Vec<InvariantKind>,
    /// Whether the clause engine may prove the property, or lemmas for it. The caller runs that engine.
    pub clauses: bool,
}

impl Default for InvariantChoice {
    /// Tries the cheapest invariants first: traps; mutexes; traps and mutexes; these with siphons
    /// and at-most-one sets; all kinds up to bound 2 with parity. Then come weighted sets and clauses.
    fn default() -> Self {
        Self::up_to(2)
    }
}

impl InvariantChoice {
    /// The default with bounds up to `k` (at least 1) in the last stage.
    pub fn up_to(k: u8) -> Self {
        use InvariantKind as Kind;
        let simple = vec![Kind::TRAP, Kind::MUTEX, Kind::SIPHON, Kind::AT_MOST_ONE];
        InvariantChoice {
            stages: vec![
                vec![Kind::TRAP],
                vec![Kind::MUTEX],
                vec![Kind::TRAP, Kind::MUTEX],
                simple,
                Kind::all_up_to(k.max(1)),
            ],
            last_resort: vec![Kind::LINEAR, Kind::Modulo(3)],
            clauses: true,
        }
    }

    /// Uses exactly these kinds in one stage, without clauses.
    pub fn only(kinds: impl IntoIterator<Item = InvariantKind>) -> Self {
        InvariantChoice {
            stages: vec![InvariantKind::sorted(kinds)],
            last_resort: Vec::new(),
            clauses: false,
        }
    }

    /// Removes a kind from all attempts.
    pub fn remove(&mut self, kind: InvariantKind) {
        for kinds in self.stages.iter_mut().chain([&mut self.last_resort]) {
            kinds.retain(|other| *other != kind);
        }
    }

    /// All kinds of all stages, cheapest first, without the last resort.
    pub fn kinds(&self) -> Vec<InvariantKind> {
        InvariantKind::sorted(self.stages.iter().flatten().copied())
    }

    /// Returns the table for an engine that supports effort limits and all kinds.
    pub(crate) fn attempts(&self) -> Vec<Attempt> {
        let Some(all) = self.stages.last().cloned() else { return Vec::new() };
        let mut table = Vec::new();
        for effort in [MAX_FIRST, MAX_SECOND, u64::MAX] {
            table.extend(self.stages.iter().cloned().map(|kinds| Attempt::Prove { kinds, effort }));
        }

        let with_weights = InvariantKind::sorted(all.iter().chain(&self.last_resort).copied());
        if !self.last_resort.is_empty() {
            table.push(Attempt::Prove { kinds: with_weights, effort: MAX_LAST });
        }
        table
    }

    /// Returns the table for an engine that decides formulas. Such an engine has no effort limits, and no
    /// formulas for weighted kinds or clauses.
    pub fn attempts_by_formulas(&self) -> Vec<Attempt> {
        if self.stages.is_empty() {
            return Vec::new();
        }
        let effort = u64::MAX;
        let stages = self.stages.iter().cloned().map(|kinds| Attempt::Prove { kinds, effort });
        std::iter::once(Attempt::NoInvariant).chain(stages).collect()
    }
}

/// One row of the table. *Effort* is measured in joins of the direct engine.
///
/// The strategy ends when it finds a proof or an instance that reaches the error. Redundant rows are skipped,
/// as described for each variant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Attempt {
    /// Tries to prove that no marking at all is an error, without invariants. A potential counterexample is
    /// ignored.
    NoInvariant,
    /// Tries a proof with these kinds. The instance of a potential counterexample is explored up to
    /// [`SHALLOW_STATES`]. Skipped if these kinds, or a superset, have left a potential counterexample.
    Prove {
        /// The kinds.
        kinds: Vec<InvariantKind>,
        /// The effort.
        effort: u64,
    },
}

#[cfg(test)]
mod tests;
