//! Random walks from an abstract sample, in which only some components of the instance are present.
//!
//! The component that satisfies an `exists` in the guard of an action must be among those that are present.

use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::random::Random;
use paramcheck_explicit::system::Action;
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::theory::{SortId, Step};
use paramcheck_rewriting_protocol::instance::SlotId;
use paramcheck_rewriting_translation::theory::Translation;

use super::{Parent, STEP_COST, SampleId, Sampled, shuffle};
use crate::cube::{Element, ElementSet, Literal};
use crate::effort::Effort;
use crate::preimage::Scope;
use crate::samples::algebra::{Algebra, Setting};
use crate::samples::matching::Among;
use crate::tuning::walks::WALK;

impl Sampled {
    /// Takes random steps of the present components from an abstract sample. No clause can exclude the results
    /// either, so they prevent many candidates that would have to be refuted one by one.
    pub(crate) fn walk_abstract(
        &mut self,
        translation: &Translation<'_>,
        start: SampleId,
        random: &mut Random,
        effort: &Effort,
    ) {
        let Some(present) = self.sample(start).0.abstracted_to else { return };
        let commands = 0..self.system.commands.len() as Action;
        let mut commands = commands.filter(|command| self.named(*command) & !present == 0).collect_vec();

        let mut at = start;
        for _ in 0..WALK {
            effort.count(STEP_COST + self.slots.len() + 2 * commands.len());
            shuffle(&mut commands, random);

            let is_absent = |slots: &[SlotId]| slots.iter().any(|slot| self.owners[*slot] & !present != 0);
            let setting = Setting { theory: &translation.theory, instance: self, effort };
            let mut evaluator = AbstractSample { setting, sample: at, present };
            let mut next = None;
            for &command in &commands {
                self.system.force(self.state(at), command, is_absent, &mut |state| {
                    next = Some((command, state));
                    ControlFlow::Break(())
                });
                if next.is_some() && evaluator.has_witnesses(translation, command) {
                    break;
                }
                next = None;
            }

            let Some((command, state)) = next else { break };
            let parent = Parent { from: Some((at, command)), forced: None };
            at = self.add(self.after(at, state, Some(present)), parent);
        }
    }
}

/// Evaluates formulas in one abstract sample. Quantifiers range over the present components.
struct AbstractSample<'a> {
    setting: Setting<'a>,
    sample: SampleId,
    present: ElementSet,
}

impl AbstractSample<'_> {
    /// Whether the present components satisfy the `exists` in the guard of an action.
    ///
    /// A walk ignores the conjuncts about absent components. That suits `forall`, but would drop a whole `exists`, and
    /// the resulting abstract sample would refute clauses that are inductive.
    fn has_witnesses(&mut self, translation: &Translation<'_>, command: Action) -> bool {
        let Setting { theory, instance, .. } = self.setting;
        let Some(action) = instance.action(command) else { return true };

        let is_existential =
            |formula: &Formula| matches!(formula, Formula::Exists(_, sort, _) if theory.is_component(*sort));
        let mut steps = theory.steps.enumerate().filter(|(id, _)| translation.actions[*id] == Some(action));
        steps.any(|(_, step)| !step.guard.subformulas().any(is_existential) || self.enables(step, command))
    }

    /// Whether the guard of `step` holds for the components of `command`, and some values of the other parameters.
    fn enables(&mut self, step: &Step, command: Action) -> bool {
        let Setting { theory, instance, .. } = self.setting;
        let mut arguments = instance.system.commands[command as usize].arguments.iter();

        let mut guard = step.guard.clone();
        let mut scope = Scope::default();
        for &(name, sort) in &step.parameters {
            if theory.is_component(sort)
                && let Some(component) = arguments.next()
            {
                if instance.sorts[component.index()] != sort {
                    return false;
                }
                scope = scope.with(name, component.index() as Element);
            } else {
                guard = Formula::exists(name, sort, guard);
            }
        }
        self.formula(&guard, &mut scope)
    }
}

impl<'a> Algebra<'a> for AbstractSample<'a> {
    type Set = bool;

    fn setting(&self) -> Setting<'a> {
        self.setting
    }

    fn members(&self, sort: SortId) -> ElementSet {
        let all = self.setting.instance.members[sort];
        if self.setting.theory.is_component(sort) { all & self.present } else { all }
    }

    fn is(&self, set: &bool, truth: bool) -> bool {
        *set == truth
    }

    fn junction(&mut self, is_all: bool, parts: Vec<bool>) -> bool {
        if is_all { !parts.contains(&false) } else { parts.contains(&true) }
    }

    fn literal(&mut self, literal: Literal) -> bool {
        let Setting { theory, instance, effort } = self.setting;
        !instance.filter(theory, literal, &instance.rows(Among::One(self.sample)), effort).is_empty()
    }

    fn valuation(&mut self, _: usize) -> bool {
        unreachable!("a model with thresholds has no backward search, and so no abstract samples")
    }
}
