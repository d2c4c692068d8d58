//! The edits of a model that the methods try, and the problems that they lead to.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_translation::counters::Reduction;

use super::Problem;
use crate::derivation::{Derivation, generalized, relaxed};

/// A model whose counters are replaced by counts.
pub struct ReducedView<'p, 's> {
    /// The invariants that contain the equations, as texts.
    pub invariants: &'s [String],
    /// The translation.
    pub reduction: &'s Reduction,
    /// The problem whose only property is the obligation for the initial states.
    pub start: &'p Problem<'s>,
    /// The problem with the model's properties as lemmas, followed by the other obligations.
    pub steps: &'p Problem<'s>,
    /// The problem with the model's properties alone.
    pub properties: &'p Problem<'s>,
}

impl<'s> Problem<'s> {
    /// Returns the models with fewer conditions, those that omit the least first.
    pub(crate) fn relaxations(&self) -> &[Arc<Derivation>] {
        self.relaxations.get_or_init(|| relaxed::relaxations(self.subject.protocol, *self.sizes().start()))
    }

    /// Returns the generalized models, the most general first.
    pub(crate) fn generalizations(&self, budget: &Budget) -> &[Arc<Derivation>] {
        let Some(source) = self.source else { return &[] };
        self.generalizations.get_or_init(|| generalized::generalizations(self.subject, source, budget))
    }

    /// Creates a problem for each model of a derivation. They live as long as this one, so that a result can refer to them.
    pub(crate) fn derive(&self, derivation: Arc<Derivation>) -> (&'s Derivation, Vec<&Problem<'s>>) {
        let derivation = self.storage.derivations.push_get(derivation);
        let kinds = [&self.kinds[..], &[derivation.kind(self.subject)]].concat();

        let mut problems = Vec::new();
        for subject in derivation.subjects(self.subject) {
            let problem = Problem::new(subject, self.tuning, self.storage.derived.push_get(Box::default()));
            let problem = Problem { kinds: kinds.clone(), origin: Some(derivation), ..problem };
            problems.push(self.derived.push_get(Box::new(problem)));
        }
        (derivation, problems)
    }

    /// Returns the model without its counters, if a method has derived it.
    pub fn reduced(&self) -> Option<ReducedView<'_, 's>> {
        let is_reduced =
            |problem: &&Problem<'_>| matches!(problem.origin, Some(Derivation::WithoutCounters(_)));
        let (start, steps, properties) = self.derived.iter().filter(is_reduced).collect_tuple()?;
        let Some(Derivation::WithoutCounters(reduced)) = start.origin else {
            unreachable!("it was just matched")
        };
        Some(ReducedView {
            invariants: &reduced.invariants,
            reduction: &reduced.reduction,
            start,
            steps,
            properties,
        })
    }
}
