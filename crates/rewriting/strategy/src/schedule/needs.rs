//! The one kind of dependency: a claim *needs* another. It decides which claims get turns.
//!
//! The user selects `served`, which is written with `by ordered`. So it needs the lemma `ordered`. If the model has a
//! counter, it also needs the obligations of the model without that. And a proof of it counts only without runtime
//! errors, so it needs `fault`. Once `served` is violated, none of these gets another turn.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_base::graph::reachable;
use paramcheck_interface::PropertyId;

use crate::task::Task;
use crate::tuning::rounds::PREMISE_ROUNDS;

/// The position of a problem in the scheduler's list.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct ProblemId(pub(super) usize);

impl ProblemId {
    /// The user's model.
    pub(super) const MODEL: ProblemId = ProblemId(0);
}

/// A property of one problem.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Claim {
    pub(super) problem: ProblemId,
    pub(super) property: PropertyId,
}

impl Claim {
    pub(super) fn of_model(property: PropertyId) -> Claim {
        Claim { problem: ProblemId::MODEL, property }
    }
}

/// The time at which a claim needs another.
#[derive(Clone, Copy, PartialEq, Eq)]
enum When {
    /// While it is open. The other is a lemma or an obligation.
    Open,
    /// Once it is proved. The other is a premise.
    Proved,
}

/// For each claim, the claims that it needs.
#[derive(Default)]
pub(super) struct Needs(BTreeMap<Claim, BTreeMap<Claim, When>>);

/// The open claims that the selected properties need, including themselves.
pub(super) struct Demand {
    /// Those that get turns of their own.
    urgent: BTreeSet<Claim>,
    /// The same, and those that matter only if some open claim is proved. These join a turn that takes place anyway.
    wanted: BTreeSet<Claim>,
}

impl Needs {
    /// Notes that `claim` needs a lemma or an obligation.
    pub(super) fn add(&mut self, claim: Claim, needed: Claim) {
        self.0.entry(claim).or_default().entry(needed).or_insert(When::Open);
    }

    /// Notes that a proof of `claim` counts only with one of `premise`.
    pub(super) fn add_premise(&mut self, claim: Claim, premise: Claim) {
        self.0.entry(claim).or_default().insert(premise, When::Proved);
    }

    /// Notes that `claim` needs nothing of these `problems`.
    pub(super) fn remove(&mut self, claim: Claim, problems: &[ProblemId]) {
        if let Some(needed) = self.0.get_mut(&claim) {
            needed.retain(|other, _| !problems.contains(&other.problem));
        }
    }

    /// Whether `claim` needs `other` itself, and not just through a third.
    pub(super) fn is_direct(&self, claim: Claim, other: Claim) -> bool {
        self.0.get(&claim).is_some_and(|needed| needed.contains_key(&other))
    }

    /// Returns the claims that matter in this `round`, given the task of each.
    pub(super) fn demand<'t, 's: 't>(
        &self,
        selected: impl Iterator<Item = Claim> + Clone,
        round: usize,
        task: impl Fn(Claim) -> &'t Task<'s>,
    ) -> Demand {
        let open_claims = |expects_proofs: bool| {
            let needed_by = |claim: Claim| {
                let is_open = task(claim).is_open();
                let needs_premise = task(claim).is_proved() || is_open && expects_proofs;
                let needed = self.0.get(&claim).into_iter().flatten();
                needed.filter_map(move |(other, when)| {
                    let is_needed = if *when == When::Open { is_open } else { needs_premise };
                    is_needed.then_some(*other)
                })
            };
            reachable(selected.clone(), needed_by)
                .into_iter()
                .filter(|claim| task(*claim).is_open())
                .collect()
        };

        // An easy runtime error explains why no proof is found. So the first rounds look for one in any case.
        Demand { urgent: open_claims(round < PREMISE_ROUNDS), wanted: open_claims(true) }
    }
}

impl Demand {
    pub(super) fn is_wanted(&self, claim: Claim) -> bool {
        self.wanted.contains(&claim)
    }

    pub(super) fn is_urgent(&self, claim: Claim) -> bool {
        self.urgent.contains(&claim)
    }

    /// Lists the urgent claims of one problem.
    pub(super) fn urgent_in(&self, problem: ProblemId) -> impl Iterator<Item = PropertyId> {
        self.urgent.iter().filter(move |claim| claim.problem == problem).map(|claim| claim.property)
    }
}
