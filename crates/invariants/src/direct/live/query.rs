//! The input of a liveness proof, and the setting of one attempt.

use paramcheck_certificate::data::LemmaProof;
use paramcheck_certificate::data::live::{Labels, Moment};
use paramcheck_model::error::NamedError;
use paramcheck_model::live::Fairness;
use paramcheck_model::live::violation::{Exclusion, Violation};
use paramcheck_model::rule::{Rule, RuleId};
use paramcheck_model::system::System;
use paramcheck_model::tree::{RewritingTree, TreeMarking};
use paramcheck_nets::instance::net::Net;
use paramcheck_nets::instance::unfold::{NotUnfolded, try_unfold};
use paramcheck_text::limits::Budget;

use super::local::{Set, Universe};
use crate::direct::{Direct, Outcome};
use crate::outcome::{Halt, NoExplorer, Unfinished};
use crate::strategy::InvariantChoice;

/// Tries to prove a safety property for which the invariants of the direct engine are too weak.
pub type Prover<'a> = &'a dyn Fn(&System, &NamedError) -> Option<LemmaProof>;

/// The size of the largest instance that is learned from.
pub(super) const MAX_INSTANCE: usize = 100_000;

/// A liveness property to prove, with the means and the limits.
pub struct Problem<'a> {
    /// The system.
    pub system: &'a System,
    /// The name of the property.
    pub name: &'a str,
    /// Its definition, printed.
    pub text: &'a str,
    /// The runs that violate it.
    pub violation: &'a Violation,
    /// The fairness to assume.
    pub fairness: &'a Fairness,
    /// The invariants that may be used.
    pub invariants: &'a InvariantChoice,
    /// The fallback for safety properties.
    pub prover: Prover<'a>,
    /// The maximum number of joins of all fixpoints together, and of each safety proof.
    pub effort: u64,
    /// The limits on time and memory.
    pub budget: &'a Budget,
}

/// The data shared by all attempts to prove one property.
pub(super) struct Query<'a> {
    pub(super) problem: &'a Problem<'a>,
    pub(super) system: &'a System,
    /// The fairness of the violating runs.
    pub(super) fairness: Fairness,
    pub(super) universe: Universe,
}

/// The result of a safety query.
pub(super) enum Safety {
    Proved(LemmaProof),
    PotentialCounterexample(RewritingTree, TreeMarking),
}

/// A kind of witness: a moment, and the transitions of each participant of the step or action that it refers to.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Kind {
    pub(super) moment: Moment,
    pub(super) labels: Vec<Set>,
}

/// States of component types that may be a trap, or a siphon, of the steps of a limit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Closed {
    pub(super) is_trap: bool,
    pub(super) places: Set,
}

/// The precision and lemmas of one attempt.
#[derive(Clone)]
pub(super) struct Setting {
    pub(super) labels: Labels,
    pub(super) exclusions: Vec<Exclusion>,
    pub(super) has_witness: bool,
    /// The most preferred kind is the last.
    pub(super) preferred: Vec<Kind>,
    pub(super) closed: Vec<Closed>,
}

impl<'a> Query<'a> {
    pub(super) fn new(problem: &'a Problem<'a>) -> Self {
        let fairness =
            if problem.violation.is_exhaustive { Fairness::finest() } else { problem.fairness.clone() };
        Query { problem, system: problem.system, fairness, universe: Universe::new(problem.system) }
    }

    /// The rules that occur in some tree.
    pub(super) fn rules(&self) -> impl Iterator<Item = (RuleId, &'a Rule)> + use<'a> {
        let system = self.system;
        system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable)
    }

    pub(super) fn unfold(&self, system: &System, tree: &RewritingTree) -> Result<Net, Halt> {
        try_unfold(system, tree, MAX_INSTANCE, self.problem.budget).map_err(|why| match why {
            NotUnfolded::Stopped(stop) => Halt::Stopped(stop),
            NotUnfolded::TooLarge => Halt::Effort,
        })
    }

    /// Runs the direct engine on a safety problem, with at most `joins` joins.
    pub(super) fn check(
        &self,
        (system, error): &(System, NamedError),
        invariants: &InvariantChoice,
        joins: u64,
    ) -> Result<Safety, Halt> {
        let Problem { budget, effort, .. } = *self.problem;
        let engine = Direct::within(system, budget)?.with_effort(joins.min(effort));
        match engine.decide(error, invariants, &mut NoExplorer, budget) {
            Outcome::Proved { evidence, .. } => Ok(Safety::Proved(LemmaProof::Sets(evidence))),
            Outcome::PotentialCounterexample { tree, marking, .. } => {
                Ok(Safety::PotentialCounterexample(tree, marking))
            }
            Outcome::Stopped { reason: Unfinished::Stopped(stop), .. } => Err(stop.into()),
            Outcome::Stopped { .. } | Outcome::Unsettled { .. } | Outcome::Unsupported(_) => {
                Err(Halt::Effort)
            }
        }
    }
}
