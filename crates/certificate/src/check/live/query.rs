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

/// How much work a document may cause, in comparisons. A short one can ask for exponentially much.
const MAX_WORK: usize = 2_000_000_000;

/// How many slots, claims and the like one collection may hold.
const MAX_HELD: usize = 1 << 22;

/// How much work is done between two looks at the budget.
const WORK_PER_CHECK: usize = 1 << 14;

/// A place of the component that a variable is bound to.
pub(super) type Bound = (VariableId, TypeId, StateId);

/// Places at one node: at least one, ascending, of different variables.
pub(super) struct Together {
    pub(super) rule: RuleId,
    pub(super) places: Vec<Bound>,
}

/// What is to be proved, and by which means.
pub(super) struct Query<'a> {
    pub(super) system: &'a System,
    pub(super) form: &'a Liveness,
    /// Those that occur in some tree.
    pub(super) rules: Vec<RuleId>,
    pub(super) graphs: &'a IndexVec<TypeId, Graph>,
    /// What the proof assumes.
    pub(super) fairness: Fairness,
    pub(super) precision: Precision,
    pub(super) never: Vec<Together>,
    pub(super) preferred: Vec<Together>,
    pub(super) budget: &'a Budget,
    pub(super) work: Cell<usize>,
}

impl Query<'_> {
    /// Whether a run that violates the property has a component that waits in vain.
    pub(super) fn has_waiter(&self) -> bool {
        matches!(self.form, Liveness::Response { .. } | Liveness::PossibleEach(_))
    }

    /// Counts work, and looks at the budget now and then.
    pub(super) fn spend(&self, work: usize) -> Result<(), Rejection> {
        let after = self.work.get().saturating_add(work).saturating_add(1);
        if self.work.replace(after) / WORK_PER_CHECK != after / WORK_PER_CHECK {
            self.budget.check()?;
        }
        if after > MAX_WORK { Err(Stop::Work.into()) } else { Ok(()) }
    }
}

/// Gives up if so many items of this size are too much to keep.
pub(super) fn hold(count: usize, size: usize) -> Result<(), Rejection> {
    if count.saturating_mul(size + 1) > MAX_HELD { Err(Stop::Work.into()) } else { Ok(()) }
}

pub(super) fn malformed(item: impl Into<String>, problem: impl Into<String>) -> Rejection {
    Section::Main.reject(Fault::Malformed { item: item.into(), problem: problem.into() })
}
