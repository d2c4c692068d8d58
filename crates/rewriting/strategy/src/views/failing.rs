//! The steps that do not preserve the invariants as they are written. The provers record them, and the results list them.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_protocol::property::{Goal, Violation};

use super::Problem;

/// The record of a [`Problem`]. Steps are given by their names.
#[derive(Default)]
pub(super) struct Failures {
    /// The steps of the diagnoses so far.
    steps: BTreeMap<PropertyId, BTreeSet<String>>,
    /// The steps of the latest survey, each with whether it is known to fail.
    surveyed: BTreeMap<PropertyId, BTreeMap<String, bool>>,
    /// The properties that have been proved or refuted. Their steps no longer matter.
    decided: BTreeSet<PropertyId>,
}

/// An open invariant with steps that do not preserve it, or `fault` with steps that may have a runtime error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FailingSteps {
    /// The property.
    pub id: PropertyId,
    /// The names of the steps, with the actions in source order.
    pub steps: Vec<String>,
    /// Likewise, the further steps for which a brief attempt has found neither a proof nor a counterexample.
    pub undecided: Vec<String>,
}

/// A step that a survey has not proved to preserve an invariant.
pub(crate) struct SurveyedStep<'a> {
    /// The name of the invariant, or of `fault`.
    pub(crate) invariant: &'a str,
    pub(crate) step: String,
    /// Whether it has a counterexample to induction, as for [`Problem::note_not_preserved`].
    pub(crate) fails: bool,
}

impl Problem<'_> {
    /// Records that `step` does not preserve `invariant`, which may be `fault`. An action is named by its `name`.
    ///
    /// The reference semantics must have confirmed a counterexample to induction whose state satisfies all invariants that
    /// are not known to be violated.
    pub(crate) fn note_not_preserved(&self, invariant: &str, step: &str) {
        if let Some(id) = self.subject.find(invariant) {
            self.failures.borrow_mut().steps.entry(id).or_default().insert(step.to_owned());
        }
    }

    /// Records the result of a survey of all invariants, in place of the last one.
    pub(crate) fn note_survey<'a>(&self, steps: impl IntoIterator<Item = SurveyedStep<'a>>) {
        let surveyed = &mut self.failures.borrow_mut().surveyed;
        surveyed.clear();
        for SurveyedStep { invariant, step, fails } in steps {
            if let Some(id) = self.subject.find(invariant) {
                *surveyed.entry(id).or_default().entry(step).or_default() |= fails;
            }
        }
    }

    /// Records that a property has been proved or refuted, even if it has no task. Its steps are then no longer listed.
    pub(crate) fn note_decided(&self, property: &str) {
        self.failures.borrow_mut().decided.extend(self.subject.find(property));
    }

    /// Adds the record of a problem with the same properties and steps, such as the one without counters.
    pub(crate) fn copy_failures(&self, other: &Problem<'_>) {
        let found = other.failures.borrow();
        let name = |id: &PropertyId| &other.subject.properties[id.index()].name;
        for (id, steps) in &found.steps {
            for step in steps {
                self.note_not_preserved(name(id), step);
            }
        }
        for id in &found.decided {
            self.note_decided(name(id));
        }

        let mut surveyed = Vec::new();
        for (id, steps) in &found.surveyed {
            let copy = |(step, fails): (&String, &bool)| SurveyedStep {
                invariant: name(id),
                step: step.clone(),
                fails: *fails,
            };
            surveyed.extend(steps.iter().map(copy));
        }
        if !surveyed.is_empty() {
            self.note_survey(surveyed);
        }
    }

    /// Returns the failing steps for the result of the property `id`, in source order.
    ///
    /// Each of the `selected` properties gets its own. The first open invariant or deadlock among them also gets those of
    /// the other invariants and of `fault`, so that no line is repeated. If there is none, `fault` gets them.
    pub fn failing_steps(&self, id: PropertyId, selected: &[PropertyId]) -> Vec<FailingSteps> {
        let failures = self.failures.borrow();
        let is_open = |id: PropertyId| !failures.decided.contains(&id);
        let is_condition =
            |id: PropertyId| matches!(self.subject.goals[id.index()], Goal::Safety(Violation::Condition(_)));
        let first = selected.iter().copied().find(|id| is_condition(*id) && is_open(*id));
        let is_fault = matches!(self.subject.goals[id.index()], Goal::Safety(Violation::Fault));
        let is_adopting = first.map_or(is_fault, |first| first == id);

        let actions = &self.subject.protocol.actions;
        let position = |step: &String| actions.iter().take_while(|action| action.name != *step).count();

        let mut listed = Vec::new();
        for other in (0..self.subject.properties.len()).map(PropertyId::new) {
            let is_adopted = is_adopting && !selected.contains(&other);
            if other != id && !is_adopted || !is_open(other) {
                continue;
            }

            let mut failing = failures.steps.get(&other).cloned().unwrap_or_default();
            let mut undecided = Vec::new();
            for (step, fails) in failures.surveyed.get(&other).into_iter().flatten() {
                if *fails {
                    failing.insert(step.clone());
                } else if !failing.contains(step) {
                    undecided.push(step.clone());
                }
            }

            if !failing.is_empty() || !undecided.is_empty() {
                undecided.sort_by_key(position);
                listed.push(FailingSteps {
                    id: other,
                    steps: failing.into_iter().sorted_by_key(position).collect(),
                    undecided,
                });
            }
        }
        listed
    }
}
