//! Vacuity detection for processes: actions that a property mentions but no reachable state offers.
//!
//! An action is skipped if the property itself requires that it never happens (`always !did nok`).
//!
//! The input is the properties and the complete state space; the output is sets of labels. The scan stops
//! once every action has been seen, so it is slow only if an action is missing.

use std::collections::BTreeSet;

use paramcheck_backends::packed::PackedTriples;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_ccs_model::model::{Atom, Formula, Goal, LabelId};
use paramcheck_explicit::cluster::Job;
use paramcheck_explicit::system::{Packed, State};
use paramcheck_reference::lts::Lts;

#[cfg(test)]
mod tests;

/// An action in a property, as the labels that it matches.
pub type ActionLabels = Vec<LabelId>;

/// The actions that a property mentions, except those that it merely forbids.
pub(super) fn mentioned_in(goal: &Goal) -> BTreeSet<ActionLabels> {
    let mut actions = BTreeSet::new();
    if let Goal::Ltl(formula) = goal {
        return mentioned_in_ltl(formula);
    }
    // Each formula is paired with the truth value that the property always requires of it, if any.
    let mut waiting = match goal {
        Goal::NoDeadlock | Goal::Ltl(_) => Vec::new(),
        Goal::Always(formula) => vec![(formula, Some(true))],
        Goal::Eventually(formula) => vec![(formula, None)],
    };
    while let Some((formula, demand)) = waiting.pop() {
        match (formula, demand) {
            // The verdict itself states that this action never happens.
            (Formula::Atom(_), Some(false)) => {}
            (Formula::Atom(Atom::Did(labels) | Atom::Can(labels)), _) => {
                actions.insert(labels.clone());
            }
            (Formula::Not(inner), _) => waiting.push((inner, demand.map(|holds| !holds))),
            (Formula::And(parts), Some(true)) | (Formula::Or(parts), Some(false)) => {
                waiting.extend(parts.iter().map(|part| (part, demand)));
            }
            _ => waiting.extend(formula.parts().map(|part| (part, None))),
        }
    }
    actions
}

/// The actions that a temporal formula mentions, except directly under `!`.
fn mentioned_in_ltl(formula: &Formula) -> BTreeSet<ActionLabels> {
    let mut actions = BTreeSet::new();
    let mut open = vec![formula];
    while let Some(formula) = open.pop() {
        match formula {
            Formula::Not(inner) if matches!(**inner, Formula::Atom(_)) => {}
            Formula::Atom(atom) | Formula::Observation(_, atom, _) => {
                if let Atom::Did(labels) | Atom::Can(labels) | Atom::Takes(labels) = atom {
                    actions.insert(labels.clone());
                }
                open.extend(formula.parts());
            }
            _ => open.extend(formula.parts()),
        }
    }
    actions
}

/// For each property, the actions that it mentions and that were never seen.
pub(super) fn never_offered(goals: &[Goal], unseen: &Unseen) -> Vec<Vec<ActionLabels>> {
    let is_unseen = |labels: &ActionLabels| labels.iter().all(|label| unseen.labels.contains(label));
    goals.iter().map(|goal| mentioned_in(goal).into_iter().filter(is_unseen).collect()).collect()
}

/// The labels that properties mention and that have not been seen yet.
#[derive(Clone, Debug)]
pub(super) struct Unseen {
    labels: BTreeSet<LabelId>,
}

impl Unseen {
    /// All labels that the properties mention.
    pub(crate) fn new(goals: &[Goal]) -> Unseen {
        Unseen { labels: goals.iter().flat_map(mentioned_in).flatten().collect() }
    }

    /// The labels that the properties mention and that no state of `lts` offers.
    pub(crate) fn of(goals: &[Goal], lts: &Lts) -> Unseen {
        let mut unseen = Unseen::new(goals);
        let mut transitions = lts.all_transitions().iter();
        while let Some(transition) = transitions.next().filter(|_| !unseen.labels.is_empty()) {
            unseen.labels.remove(&transition.label);
        }
        unseen
    }

    /// Removes the labels that these states offer.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(crate) fn look_at<'s>(
        &mut self,
        system: &PackedTriples<'_>,
        mut states: impl Iterator<Item = &'s [u64]>,
        budget: &Budget,
    ) -> Result<(), Stop> {
        let mut pace = budget.pace();
        while let Some(state) = states.next().filter(|_| !self.labels.is_empty()) {
            pace()?;
            for step in system.allowed(&Packed::from_words(state)).0 {
                self.labels.remove(&system.label(step));
            }
        }
        Ok(())
    }

    /// Removes the labels that other processes have seen. `looked` is this process's result of
    /// [`Unseen::look_at`].
    ///
    /// # Errors
    /// Some process has not scanned all its states.
    pub(crate) fn share(
        &mut self,
        job: Job<'_>,
        looked: Result<(), Stop>,
        budget: &Budget,
    ) -> Result<(), Stop> {
        let word = |label: &LabelId| label.index() as u64;
        let all =
            job.part("unseen").gather(looked.map(|()| self.labels.iter().map(word).collect()), budget)?;
        self.labels.retain(|label| all.iter().all(|unseen| unseen.binary_search(&word(label)).is_ok()));
        Ok(())
    }
}
