//! Proofs by sets that assume other safety properties of the model.
//!
//! Each lemma enlarges the automata, so one is assumed only if it excludes a potential counterexample.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_certificate::data::document::ProvedLemma;
use paramcheck_rewriting_protocol::property::Violation;
use paramcheck_rewriting_translation::expansion::{Expansion, NoExpansion, Variables};

use super::{conclude, resume};
use crate::facts::{Draft, Fact};
use crate::task::Target;
use crate::turn::{Attempt, Ending};
use crate::views::{Problem, SystemView};
use crate::{Status, Unresolved};

/// The state of the search between its turns.
pub(super) struct Assuming {
    /// The assumed properties.
    lemmas: Vec<ProvedLemma>,
    /// The violations that they do not exclude.
    remaining: Violation,
    /// The expansion for `remaining`, unless the engine has already failed on it.
    expansion: Option<Arc<Expansion>>,
    /// The untried properties that exclude the last potential counterexample.
    useful: Vec<PropertyId>,
    /// The property itself, and those that have been tried as lemmas.
    tried: Vec<PropertyId>,
}

impl Assuming {
    /// Begins the search after a failure on `view`, if some property could help.
    pub(super) fn new(
        problem: &Problem<'_>,
        target: Target<'_>,
        view: &SystemView<'_>,
        failure: &Unresolved,
        budget: &Budget,
    ) -> Option<Self> {
        // A lemma that has a proof by sets excludes no potential counterexample.
        let remaining = target.violation().clone();
        if !problem.tuning.uses_clauses() || !remaining.is_negatable(problem.subject.protocol) {
            return None;
        }

        let mut search = Assuming {
            lemmas: Vec::new(),
            remaining,
            expansion: None,
            useful: Vec::new(),
            tried: vec![target.id],
        };
        search.find_useful(problem, view.expansion.map(Arc::as_ref), failure, budget).then_some(search)
    }

    /// Takes a turn. A search that the last turn has interrupted starts again.
    pub(super) fn resume(
        &mut self,
        problem: &Problem<'_>,
        target: Target<'_>,
        draft: &mut Draft<'_>,
        budget: &Budget,
    ) -> Attempt {
        loop {
            let Some(expansion) = self.expansion.clone() else {
                self.assume_next(problem, target, draft, budget)?;
                continue;
            };

            let view = SystemView::of_expansion(problem.subject, &expansion);
            let mut status = resume(&mut None, &view, &problem.tuning.invariants, budget)?;
            if let Status::Unknown(failure) = &status
                && self.find_useful(problem, Some(&expansion), failure, budget)
            {
                self.expansion = None;
                continue;
            }

            if let Status::Proved(proved) = &mut status {
                proved.lemmas.clone_from(&self.lemmas);
            }
            return conclude(problem, &view, target, status, draft, budget);
        }
    }

    /// Collects the properties that exclude the potential counterexample of a finished search. Returns whether there is one.
    fn find_useful(
        &mut self,
        problem: &Problem<'_>,
        expansion: Option<&Expansion>,
        failure: &Unresolved,
        budget: &Budget,
    ) -> bool {
        let found = match failure.potential_counterexample.as_ref() {
            Some(found) if failure.is_beyond_invariants() => found,
            _ => return false,
        };

        // The search cannot be resumed, so the end of the turn must not lose its result.
        self.useful = problem.violated_in(expansion, found, &budget.with_work(u64::MAX)).unwrap_or_default();
        self.useful.retain(|id| !self.tried.contains(id));
        !self.useful.is_empty()
    }

    /// Assumes the first useful property that is proved and has an expansion. Otherwise, asks for proofs of the others.
    fn assume_next(
        &mut self,
        problem: &Problem<'_>,
        target: Target<'_>,
        draft: &mut Draft<'_>,
        budget: &Budget,
    ) -> Result<(), Ending> {
        let protocol = problem.subject.protocol;
        for id in self.useful.clone() {
            let Some((excluded, lemma)) = draft.proved_lemma(id) else { continue };
            let remaining = self.remaining.assuming(excluded, protocol).ok_or(Ending::Exhausted)?;
            let built = Expansion::new(
                protocol,
                &[(&target.property.name, remaining.goal())],
                Variables::Cone,
                budget,
            );
            if let Err(NoExpansion::Stopped(stop)) = built {
                return Err(stop.into());
            }

            self.tried.push(id);
            self.useful.retain(|other| *other != id);
            if let Ok(expansion) = built {
                self.lemmas.push(lemma.clone());
                self.remaining = remaining;
                self.expansion = Some(expansion.into());
                return Ok(());
            }
        }

        for &lemma in self.useful.iter().sorted() {
            draft.add(Fact::Needs { property: target.id, lemma });
        }
        Err(if self.useful.is_empty() { Ending::Exhausted } else { Ending::Waiting })
    }
}
