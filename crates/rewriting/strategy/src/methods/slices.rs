//! Lemmas from the slices of counterexamples to induction. The crate `slices` infers them in small instances, and `proof` has
//! the clause engine prove them for all sizes. If that fails on a lemma, inference goes on without it.

mod proof;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_search::random::family::Family;
use paramcheck_rewriting_slices::{Inference, Property};

use self::proof::{Names, Proved};
use super::JointMethod;
use crate::facts::Fact;
use crate::task::Target;
use crate::tuning::slices::PROOF_WORK;
use crate::turn::{Attempt, Ending, require};
use crate::views::Problem;
use crate::views::counters::needs_reduction;

/// Starts the inference. It serves all open safety properties but the deadlocks.
pub(crate) fn start<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let mut search = None;
    Box::new(move |due, draft, turn| {
        let subject = problem.subject;
        require(problem.tuning.uses_clauses() && !problem.tuning.is_only_induction)?;
        require(!problem.tuning.skips("clauses") && !problem.tuning.skips("clauses/inference"))?;
        require(subject.trivial.is_none() && !needs_reduction(subject.protocol))?;
        // The clause engine has reported why there is no theory.
        require(problem.theory(turn.budget).is_ok())?;

        let current = match &mut search {
            Some(current) => current,
            none => none.insert(Search::new(problem, turn.budget)?),
        };

        // A later turn pays for a proof that exceeds this one, if there is a later turn.
        let is_final = turn.is_last() && !problem.tuning.is_lifted();
        let attempts = current.resume(due, if is_final { PROOF_WORK } else { u64::MAX }, turn.budget);
        for (position, &id) in current.properties.iter().enumerate() {
            if let Some(tree) = current.inference.violating_instance(position)
                && due.iter().any(|target| target.id == id)
            {
                draft.add(Fact::Suspect(id, tree.clone()));
            }
        }

        // The methods that follow need the memory.
        if is_final {
            search = None;
        }
        attempts
    })
}

/// The inference for one problem.
struct Search<'p, 's> {
    problem: &'p Problem<'s>,
    /// The properties that the inference knows, by its positions.
    properties: Vec<PropertyId>,
    inference: Inference<'s>,
    names: Names<'s>,
}

impl<'p, 's> Search<'p, 's> {
    fn new(problem: &'p Problem<'s>, budget: &Budget) -> Result<Self, Ending> {
        let subject = problem.subject;
        let mut properties = Vec::new();
        let mut meanings = Vec::new();
        for (id, encoded) in subject.invariants() {
            let ideal = subject.ideal_errors.get(&subject.properties[id.index()].name);
            if let Some(error) = if subject.protocol.has_value_sorts() { ideal } else { Some(encoded) } {
                properties.push(id);
                meanings.push(Property::Invariant { error });
            }
        }
        if let Some(position) =
            subject.goals.iter().position(|goal| matches!(goal, Goal::Safety(Violation::Fault)))
        {
            properties.push(PropertyId::new(position));
            meanings.push(Property::Fault);
        }

        let family = Family::new(subject).ok_or(Ending::Declined(None))?;
        let inference =
            Inference::new(subject.protocol, &meanings, &family.least_counts, problem.tuning.seed, budget);
        let inference = inference.map_err(|unsupported| {
            log::info!("slices: does not support {}", unsupported.0);
            Ending::Declined(None)
        })?;
        Ok(Search { problem, properties, inference, names: Names::new(subject.properties) })
    }

    fn resume(
        &mut self,
        due: &[Target<'s>],
        max_overrun: u64,
        budget: &Budget,
    ) -> Result<Vec<Attempt>, Ending> {
        let positions: Vec<_> =
            due.iter().map(|target| self.properties.iter().position(|id| *id == target.id)).collect();
        let mut wanted: Vec<usize> = positions.iter().flatten().copied().collect();
        require(!wanted.is_empty())?;

        let mut attempts = vec![Err(Ending::Exhausted); due.len()];
        let mut settle = |position: usize, attempt: Attempt| {
            let index = positions.iter().position(|own| *own == Some(position));
            attempts[index.expect("only these are wanted")] = attempt;
        };
        loop {
            let proposal = match self.inference.advance(&wanted, budget) {
                Ok(Some(proposal)) => proposal,
                Ok(None) => break,
                Err(_) => {
                    wanted.retain(|position| !self.inference.has_given_up(*position));
                    wanted.into_iter().for_each(|position| settle(position, Err(Ending::Paused)));
                    break;
                }
            };

            let results = match proof::prove(
                self.problem.subject,
                &self.properties,
                &proposal,
                &mut self.names,
                max_overrun,
                budget,
            ) {
                Ok(results) => results,
                Err(ending) => {
                    wanted.into_iter().for_each(|position| settle(position, Err(ending.clone())));
                    break;
                }
            };
            for (position, result) in proposal.properties.into_iter().zip(results) {
                match result {
                    Proved::Yes(decision) => {
                        wanted.retain(|other| *other != position);
                        settle(position, Ok(decision));
                    }
                    Proved::No { row } => self.inference.reject(row),
                    Proved::Stopped => {}
                }
            }
        }
        Ok(attempts)
    }
}
