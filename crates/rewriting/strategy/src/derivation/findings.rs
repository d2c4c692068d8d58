//! The facts, other than proofs of obligations, that hold for both a model and a derived one.
//!
//! If `mutex` is violated in the model, it is violated without `init` too, so no prover should assume it there. In the
//! other direction, a counterexample of the model without counters is no verdict, since its trace lacks the counters. But
//! its instance is a suspect, which the searches of the model try first.

use paramcheck_rewriting_certificate::generalization::RANGES;
use paramcheck_rewriting_search::subject::Subject;

use super::Derivation;
use crate::facts::Row;
use crate::facts::{Fact, Facts};
use crate::task::{CounterGap, Decision, Obstacle, Target, Task};

impl Derivation {
    /// Returns what a task of the parent says about the same property of the last derived model.
    pub(crate) fn inherited(&self, task: &Task<'_>) -> Vec<Fact> {
        // Its `fault` is about other ranges, and its searches are about other instances.
        if let Derivation::Generalized(_) = self {
            return Vec::new();
        }

        let mut facts = Vec::new();
        for (strength, tree) in &task.refuted_levels {
            facts.push(Fact::RefutedLevel(task.id, *strength, tree.clone()));
        }
        if let Some(decision) = &task.decision
            && (matches!(decision, Ok(Decision::Violated(_))) || matches!(self, Derivation::AllInvariants))
        {
            facts.push(Fact::Decided(task.id, decision.clone()));
        }
        facts
    }

    /// Returns what a fact about the last derived model says about the parent, of which these facts are `known`.
    pub(crate) fn passed_on(&self, fact: &Fact, known: &Facts<'_>) -> Option<Fact> {
        match (self, fact) {
            (Derivation::AllInvariants, Fact::Decided(id, Ok(Decision::Proved(proof)))) => {
                Some(Fact::Lemma(*id, proof.clone()))
            }
            (Derivation::AllInvariants | Derivation::WithoutCounters(_), Fact::Decided(id, _)) => {
                Some(Fact::Settled(*id))
            }

            // The provers may have declined the model itself, so this is the only diagnosis.
            (Derivation::WithoutCounters(_), Fact::NotPreserved(..) | Fact::Settled(_)) => Some(fact.clone()),
            (Derivation::WithoutCounters(_), Fact::Table(rows)) if rows.iter().any(Row::is_blamed) => {
                Some(fact.clone())
            }
            (Derivation::WithoutCounters(_), Fact::Suspect(id, _)) if known.has_task(*id) => {
                Some(fact.clone())
            }
            _ => None,
        }
    }

    /// Returns what the user should know about a property of the `parent`, given the progress on its `obligations`. The one
    /// at `position` is refuted, or else it is the first that is open.
    pub(crate) fn diagnosis(
        &self,
        parent: Subject<'_>,
        target: Target<'_>,
        obligations: &[&Task<'_>],
        position: usize,
    ) -> Vec<Fact> {
        let id = target.id;
        let own = obligations.last().expect("an obligation stands for the property");
        let obstacle = |gap| Fact::Obstacle(id, Obstacle::Counters(gap));

        let mut facts = Vec::new();
        match self {
            Derivation::WithoutCounters(_) if position + 1 == obligations.len() => {
                facts.push(obstacle(CounterGap::Property(own.obstacles.clone())));
                facts.extend(own.counterexample().map(|found| Fact::Suspect(id, found.net.tree().clone())));
            }
            Derivation::WithoutCounters(_) => {
                facts.push(obstacle(match obligations[position].counterexample() {
                    Some(found) => CounterGap::Refuted(position, found.net.tree().clone()),
                    None => CounterGap::Obligation(position, obligations[position].obstacles.clone()),
                }))
            }
            Derivation::Generalized(generalized) => {
                // A number that leaves a range whose end has become a parameter says nothing about the model's own range.
                if let Some(found) = own.counterexample()
                    && own.property.name != RANGES
                {
                    facts.push(Fact::ViolatingNumbers(id, generalized.numbers_in(parent, found)));
                }
            }
            Derivation::Relaxed(..) | Derivation::AllInvariants | Derivation::GivenSmt(..) => {}
        }
        facts
    }
}
