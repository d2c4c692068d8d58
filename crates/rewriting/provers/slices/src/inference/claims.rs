//! The properties and the inferred lemmas, with the state of their obligations.
//!
//! An obligation records the claims that its proof has assumed. So a property relies on just its *support*, and a lemma that
//! nothing relies on gets no further work.

use std::collections::BTreeSet;

use paramcheck_base::define_index;
use paramcheck_base::index::IndexVec;

use crate::model::node::Binder;
use crate::model::{Model, StepId};
use crate::separation::Found;

define_index! {
    /// A claim. The properties come first, with their positions.
    pub(crate) struct ClaimId;
}

/// The state of a claim.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Status {
    Open,
    /// No lemma has helped with one of its obligations. A property may get another chance.
    Stuck,
    /// It is false, or has had all its chances.
    Abandoned,
}

/// The claim that one step preserves an invariant, or that the initial states satisfy it.
pub(super) struct Obligation {
    pub(super) step: Option<StepId>,
    /// The number of the instances in which it holds.
    pub(super) passed: usize,
    pub(super) premises: BTreeSet<ClaimId>,
}

/// A property or a lemma.
pub(super) struct Claim {
    /// Its error condition. `fault` has none.
    pub(super) error: Option<Binder>,
    /// The lemma, if it was inferred.
    pub(super) found: Option<Found>,
    pub(super) status: Status,
    pub(super) obligations: Vec<Obligation>,
}

/// All claims so far.
#[derive(Default)]
pub(super) struct Claims {
    pub(super) all: IndexVec<ClaimId, Claim>,
}

impl Claims {
    pub(super) fn add(&mut self, model: &Model<'_>, error: Option<Binder>, found: Option<Found>) -> ClaimId {
        let mut steps: Vec<Option<StepId>> = model.steps.indices().map(Some).collect();
        if let Some(error) = &error {
            let is_affected = |step: StepId| {
                error
                    .conjuncts
                    .iter()
                    .any(|conjunct| conjunct.reads(&|field| model.steps[step].assigned.contains(&field)))
            };
            steps.retain(|step| step.is_some_and(is_affected));
            steps.insert(0, None);
        }

        let obligations =
            steps.into_iter().map(|step| Obligation { step, passed: 0, premises: BTreeSet::new() }).collect();
        self.all.push(Claim { error, found, status: Status::Open, obligations })
    }

    /// Lists the claims that may be assumed, each with its error condition.
    pub(super) fn invariants(&self) -> impl Iterator<Item = (ClaimId, &Binder)> {
        let open = self.all.enumerate().filter(|(_, claim)| claim.status == Status::Open);
        open.filter_map(|(id, claim)| Some((id, claim.error.as_ref()?)))
    }

    /// Returns the open ones of some claims, and all that they rely on.
    pub(super) fn support(&self, roots: &[ClaimId]) -> BTreeSet<ClaimId> {
        let mut support = BTreeSet::new();
        let mut pending = roots.to_vec();
        while let Some(id) = pending.pop() {
            if self.all[id].status == Status::Open && support.insert(id) {
                pending.extend(self.all[id].obligations.iter().flat_map(|obligation| &obligation.premises));
            }
        }
        support
    }

    /// Returns the obligation that `root` relies on which has passed the fewest instances: its claim and its position.
    pub(super) fn least_advanced(&self, root: ClaimId) -> Option<(ClaimId, usize)> {
        let support = self.support(&[root]).into_iter();
        let all =
            support.flat_map(|id| (0..self.all[id].obligations.len()).map(move |position| (id, position)));
        all.min_by_key(|(id, position)| self.all[*id].obligations[*position].passed)
    }

    /// Gives up a claim, and reopens the obligations that have assumed it.
    pub(super) fn withdraw(&mut self, id: ClaimId, status: Status) {
        self.all[id].status = status;
        for obligation in self.all.iter_mut().flat_map(|claim| &mut claim.obligations) {
            if obligation.premises.contains(&id) {
                obligation.passed = 0;
                obligation.premises.clear();
            }
        }
    }
}
