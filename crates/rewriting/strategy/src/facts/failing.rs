//! The steps that do not preserve the invariants as they are written. The provers record them, and the results list them.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_protocol::property::{Goal, Violation};

use super::Facts;

/// The record of one problem. Steps are given by their names.
#[derive(Clone, Default)]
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
#[derive(Clone)]
pub(crate) struct SurveyedStep {
    /// The invariant, or `fault`.
    pub(crate) invariant: PropertyId,
    pub(crate) step: String,
    /// Whether it has a counterexample to induction, as for [`Fact::NotPreserved`](super::Fact::NotPreserved).
    pub(crate) fails: bool,
}

impl Failures {
    pub(super) fn add_step(&mut self, invariant: PropertyId, step: String) {
        self.steps.entry(invariant).or_default().insert(step);
    }

    pub(super) fn replace_survey(&mut self, steps: Vec<SurveyedStep>) {
        self.surveyed.clear();
        for SurveyedStep { invariant, step, fails } in steps {
            *self.surveyed.entry(invariant).or_default().entry(step).or_default() |= fails;
        }
    }

    pub(super) fn settle(&mut self, id: PropertyId) {
        self.decided.insert(id);
    }
}

impl Facts<'_> {
    /// Returns the failing steps for the result of the property `id`, in source order.
    ///
    /// Each of the `selected` properties gets its own. The first open invariant or deadlock among them also gets those of
    /// the other invariants and of `fault`, so that no line is repeated. If there is none, `fault` gets them.
    pub fn failing_steps(&self, id: PropertyId, selected: &[PropertyId]) -> Vec<FailingSteps> {
        let failures = &self.failures;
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
