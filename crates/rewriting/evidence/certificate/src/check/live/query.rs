//! The liveness property that is to be proved, the assumptions of its proof, and the limits on the checker's work.

use std::cell::Cell;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_rules::live::action::Actions;
use paramcheck_rewriting_rules::live::numbering::{Numbering, Set};
use paramcheck_rewriting_rules::live::violation::{Exclusion, Violation};
use paramcheck_rewriting_rules::live::{Fairness, Strength};
use paramcheck_rewriting_rules::system::System;

use crate::check::rejection::{Fault, Rejection, Section};
use crate::data::live::{Feature, Labels, WitnessChoice};

/// The maximum work for one certificate, in comparisons. A short certificate can require exponential work.
const MAX_WORK: usize = 2_000_000_000;

/// The maximum number of slots, claims and similar items in one collection.
const MAX_HELD: usize = 1 << 22;

/// The amount of work between two checks of the budget.
const WORK_PER_CHECK: usize = 1 << 14;

/// The property to prove, with the assumptions and settings of its proof.
pub(super) struct LivenessQuery<'a> {
    pub(super) system: &'a System,
    pub(super) numbering: &'a Numbering,
    pub(super) violation: &'a Violation,
    /// The fairness that the proof assumes, and the one that the runs have. Both have the same actions.
    pub(super) fairness: Fairness,
    pub(super) granted: Fairness,
    pub(super) lemmas: Vec<Exclusion>,
    /// The sets of states that no marking of a recurrent set is in: the lemmas, and those of the violation.
    pub(super) exclusions: Vec<Exclusion>,
    pub(super) labels: Labels,
    pub(super) witness: Option<WitnessChoice<Set>>,
    /// At most 128.
    pub(super) features: Vec<Feature<Set>>,
    /// The features of which more make a recurrent set easier to complete.
    pub(super) assets: u128,
    pub(super) budget: &'a Budget,
    pub(super) work: Cell<usize>,
}

impl LivenessQuery<'_> {
    /// The actions, with the strengths that the proof assumes.
    pub(super) fn actions(&self) -> Actions<'_> {
        Actions { system: self.system, numbering: self.numbering, fairness: &self.fairness }
    }

    pub(super) fn looks_ahead(&self) -> bool {
        self.witness.is_some() && self.violation.is_exhaustive
    }

    /// Whether the violating runs, from some point on, take no step that has this strength.
    pub(super) fn drops(&self, strength: Strength) -> bool {
        self.violation.is_exhaustive && strength == Strength::Unfair
    }

    pub(super) fn is_asset(&self, feature: usize) -> bool {
        self.assets >> feature & 1 == 1
    }

    pub(super) fn is_need(&self, feature: usize) -> bool {
        matches!(self.features[feature], Feature::Need(_))
    }

    /// Whether the features `one` make a recurrent set at least as easy to complete as `other`.
    pub(super) fn is_as_good(&self, one: u128, other: u128) -> bool {
        other & !one & self.assets == 0 && one & !other & !self.assets == 0
    }

    /// Counts work, and checks the budget periodically.
    pub(super) fn spend(&self, work: usize) -> Result<(), Rejection> {
        let after = self.work.get().saturating_add(work).saturating_add(1);
        if self.work.replace(after) / WORK_PER_CHECK != after / WORK_PER_CHECK {
            self.budget.check()?;
        }
        if after > MAX_WORK { Err(Stop::Work.into()) } else { Ok(()) }
    }
}

/// Fails if `count` items of this size exceed the storage limit.
pub(super) fn hold(count: usize, size: usize) -> Result<(), Rejection> {
    if count.saturating_mul(size + 1) > MAX_HELD { Err(Stop::Work.into()) } else { Ok(()) }
}

pub(super) fn malformed(item: impl Into<String>, problem: impl Into<String>) -> Rejection {
    Section::Main.reject(Fault::Malformed { item: item.into(), problem: problem.into() })
}
