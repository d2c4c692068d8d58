//! The liveness property that is to be proved, the assumptions of its proof, and the limits on the checker's work.

use std::cell::Cell;

use super::graph::Graph;
use crate::check::rejection::{Fault, Rejection, Section};
use crate::data::live::Precision;
use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::live::{Fairness, Liveness};
use paramcheck_model::rule::{RuleId, VariableId};
use paramcheck_model::system::System;
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::{Budget, Stop};

/// The maximum work for one certificate, in comparisons. A short certificate can require exponential work.
const MAX_WORK: usize = 2_000_000_000;

/// The maximum number of slots, claims and similar items in one collection.
const MAX_HELD: usize = 1 << 22;

/// The amount of work between two checks of the budget.
const WORK_PER_CHECK: usize = 1 << 14;

/// A place of the component that a variable is bound to.
pub(super) type Bound = (VariableId, TypeId, StateId);

/// Places at one node: at least one, ascending, of different variables.
pub(super) struct Together {
    pub(super) rule: RuleId,
    pub(super) places: Vec<Bound>,
}

/// The property to prove, with the assumptions and settings of its proof.
pub(super) struct Query<'a> {
    pub(super) system: &'a System,
    pub(super) form: &'a Liveness,
    /// The rules that occur in some rewriting tree.
    pub(super) rules: Vec<RuleId>,
    pub(super) graphs: &'a IndexVec<TypeId, Graph>,
    /// The fairness that the proof assumes.
    pub(super) fairness: Fairness,
    pub(super) precision: Precision,
    pub(super) never: Vec<Together>,
    pub(super) preferred: Vec<Together>,
    pub(super) budget: &'a Budget,
    pub(super) work: Cell<usize>,
}

impl Query<'_> {
    /// Whether a run that violates the property has a starving component.
    pub(super) fn has_starving_component(&self) -> bool {
        matches!(self.form, Liveness::Response { .. } | Liveness::PossibleEach(_))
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
