//! Mutual strengthening of sets and views: a transition that either proves dead is removed for both.
//!
//! A *round* computes the exclusive views of the system without the transitions excluded so far. It uses
//! these views and the sets to exclude more transitions, and repeats the query. The rounds end when nothing
//! more is excluded. Dead-interaction analysis is the special case without views.

use std::rc::Rc;

use paramcheck_certificate::data::{Proof, pairs::Pairs};
use paramcheck_text::limits::Stop;

use super::{MAX_ALONE, Selection, lookups};
use crate::direct::Session;
use crate::direct::certify::Support;
use crate::direct::error::ErrorAutomaton;
use crate::firing::InteractionFiring;
use crate::kind::InvariantKind;
use crate::pairs::{self, Precision, view::View};
use crate::strategy::{CheckResult, Prover};

impl Session<'_, '_> {
    /// See [`Prover::check_in_rounds`]. The suspects of all rounds share `effort`.
    pub(in crate::direct) fn in_rounds(
        &mut self,
        mut suspects: Vec<InteractionFiring>,
        kinds: &[InvariantKind],
        effort: u64,
    ) -> Result<CheckResult<Proof>, Stop> {
        let (system, budget) = (self.learner.engine.system, self.learner.budget);
        let effort = effort.min(self.learner.engine.max_effort);
        let (mut left, mut result) = (effort, CheckResult::Exhausted);
        for precision in [Precision::Relations, Precision::Triples] {
            // The query has already been tried with the table of the full system.
            let Some(mut views) = self.table(precision, effort)? else { break };
            loop {
                let (before, mut has_changed) = (self.dropped.len(), false);
                if before > 0 {
                    let gone = self.learner.known.dead.all();
                    let found = pairs::exclusive_without(system, gone, precision, lookups(effort), budget)?;
                    if let Some(found) = found.filter(|found| *found != *views) {
                        (views, has_changed) = (found.into(), true);
                    }
                }
                suspects = self.exclude(suspects, &views, kinds, &mut left)?;
                if has_changed || self.dropped.len() > before {
                    result = self.for_each_case(|learner, case| {
                        learner.by_views(case, &views, precision, kinds, effort)
                    })?;
                    if matches!(result, CheckResult::Proved(_)) {
                        return Ok(result);
                    }
                }
                if self.dropped.len() == before {
                    break;
                }
            }
        }
        Ok(result)
    }

    /// Drops the suspects that the views and sets prove never to be enabled, and returns the others.
    fn exclude(
        &mut self,
        suspects: Vec<InteractionFiring>,
        views: &[View],
        kinds: &[InvariantKind],
        left: &mut u64,
    ) -> Result<Vec<InteractionFiring>, Stop> {
        let system = self.learner.engine.system;
        let (mut open, mut is_listed) = (Vec::new(), false);
        for suspect in suspects {
            let mut proved = self.never_enabled(&suspect, views, &[], left)?;
            if proved.is_none() && !kinds.is_empty() {
                proved = self.never_enabled(&suspect, views, kinds, left)?;
            }
            let Some((proof, used)) = proved else {
                open.push(suspect);
                continue;
            };
            if !used.is_empty() {
                let table = (!std::mem::replace(&mut is_listed, true)).then(|| Pairs {
                    bystanders: false,
                    exclusive: views.iter().map(|view| view.named(system)).collect(),
                });
                self.supports.push(Support { position: self.dropped.len(), table, views: used });
            }
            self.drop_dead(suspect, proof);
        }
        Ok(open)
    }

    /// Tries to prove that `suspect` is never enabled. Returns the proof and the positions of the views that
    /// it uses.
    fn never_enabled(
        &mut self,
        suspect: &InteractionFiring,
        views: &[View],
        kinds: &[InvariantKind],
        left: &mut u64,
    ) -> Result<Option<(Proof, Vec<usize>)>, Stop> {
        let learner = &mut self.learner;
        let (spent, mut selection) = (learner.spent, Selection::new(learner.engine, views));
        let mut query = learner.query(Some(suspect), ErrorAutomaton::suspect());
        let effort = MAX_ALONE.min(*left);
        let result = learner.refine(Some(suspect), &mut query, &mut selection, kinds, effort)?;
        learner.known.exclusive = Rc::default();
        *left = left.saturating_sub(learner.spent - spent);
        let CheckResult::Proved(proof) = result else { return Ok(None) };
        Ok(Some((proof, selection.used.into_iter().collect())))
    }
}
