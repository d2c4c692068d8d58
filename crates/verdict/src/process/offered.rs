//! Actions of which a check speaks and that no reachable state offers: what is proved of them says little.
//!
//! That an action never happens may be the very demand (`always !did nok`): such a one is left out.
//!
//! Checks and the states come in, all of them; sets of labels go out. The states are looked through only
//! until every action has been seen, so this takes time only where one is missing.

use std::collections::BTreeSet;

use paramcheck_emulation::packed::PackedTriples;
use paramcheck_explore::cluster::Job;
use paramcheck_explore::system::{Packed, State};
use paramcheck_process::model::{Atom, Formula, Goal, LabelId};
use paramcheck_process::semantics::lts::Lts;

use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};

#[cfg(test)]
mod tests;

/// An action of a check: the labels that it stands for.
pub type ActionLabels = Vec<LabelId>;

/// The actions of which a check speaks, but for those of which it demands just that they never happen.
pub(super) fn spoken_of(goal: &Goal) -> BTreeSet<ActionLabels> {
    let mut actions = BTreeSet::new();
    if let Goal::Ltl(formula) = goal {
        return spoken_of_in_time(formula);
    }
    // With each formula, whether the check demands that it always holds (or never, for false).
    let mut waiting = match goal {
        Goal::NoDeadlock | Goal::Ltl(_) => Vec::new(),
        Goal::Always(formula) => vec![(formula, Some(true))],
        Goal::Eventually(formula) => vec![(formula, None)],
    };
    while let Some((formula, demand)) = waiting.pop() {
        match (formula, demand) {
            // That it never happens is what the proof says.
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

/// The actions of which a temporal formula speaks, but for those that it mentions right behind `!`.
fn spoken_of_in_time(formula: &Formula) -> BTreeSet<ActionLabels> {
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

/// Per check the actions of which it speaks and that are not among those that were seen.
pub(super) fn never_offered(goals: &[Goal], unseen: &Unseen) -> Vec<Vec<ActionLabels>> {
    let is_unseen = |labels: &ActionLabels| labels.iter().all(|label| unseen.labels.contains(label));
    goals.iter().map(|goal| spoken_of(goal).into_iter().filter(is_unseen).collect()).collect()
}

/// Labels of which checks speak, without those that were seen.
#[derive(Clone, Debug)]
pub(super) struct Unseen {
    labels: BTreeSet<LabelId>,
}

impl Unseen {
    /// All labels of which the checks speak.
    pub(crate) fn new(goals: &[Goal]) -> Unseen {
        Unseen { labels: goals.iter().flat_map(spoken_of).flatten().collect() }
    }

    /// The labels of which the checks speak and that no state of `lts` offers.
    pub(crate) fn of(goals: &[Goal], lts: &Lts) -> Unseen {
        let (mut unseen, mut transitions) = (Unseen::new(goals), lts.all_transitions().iter());
        while let Some(transition) = transitions.next().filter(|_| !unseen.labels.is_empty()) {
            unseen.labels.remove(&transition.label);
        }
        unseen
    }

    /// Removes the labels that these states offer.
    ///
    /// # Errors
    /// The budget ended.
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

    /// Strikes out what the other processes have seen; `looked` is how [`Unseen::look_at`] ended here.
    ///
    /// # Errors
    /// Some process has not looked at all its states.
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
