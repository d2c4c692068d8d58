//! Gives a system to the checker as guarded commands, and confirms their counterexamples on the reference semantics.

use std::sync::Arc;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::concrete::{ending, fault_position};
use paramcheck_checker::{
    Confirmed, Declined, Finding, Finite, Integers, Limits, Probe, Rechecker, Translation, rechecker,
    reference,
};
use paramcheck_driver::{Ending, Outline, confirm};
use paramcheck_interface::{End, PropertyId, Reason, Trace, Unknown};
use paramcheck_program::command::{self, Commands, Names, Path, SlotName, Symmetry};
use paramcheck_program::expression::VariableId;
use paramcheck_program::goal::{self, Part};
use paramcheck_temporal::system::{self, Fairness};

use super::model::RcheckModel;
use super::model::SKIPPED_SPEC;
use super::semantics::{Clue, Rules};
use super::vacuity::vacuous;
use crate::program::commands::{Goal, Program};
use crate::runs::no_start;
use crate::semantics::initial::initial_states;
use crate::semantics::step::{Halt, steps};
use crate::syntax::dialect;
use crate::syntax::model::{Formula, Observation, Spec};

impl Finite for RcheckModel {
    fn name(&self) -> &str {
        &self.source.name
    }

    fn fault(&self) -> Option<PropertyId> {
        self.goals.indices().find(|id| matches!(self.goals[*id], Goal::Fault))
    }

    fn translate(&self, integers: Integers, budget: &Budget) -> Result<Box<dyn Translation + '_>, Declined> {
        let initial = initial_states(&self.system, budget).map_err(|reason| no_start(Some(reason)))?;
        if initial.is_empty() {
            return Err(no_start(None).into());
        }
        Ok(Box::new(Translated {
            model: self,
            program: Program::new(&self.system, &initial, integers, budget)?,
        }))
    }

    fn by_reference(
        &self,
        properties: &[PropertyId],
        limits: &Limits<'_>,
    ) -> Result<Vec<Finding<Trace>>, Declined> {
        Ok(reference::search(&mut Rules::new(self), self, properties, limits)?)
    }

    fn rechecker(&self) -> Rechecker<'_> {
        rechecker(Rules::new(self))
    }
}

/// A model with its commands.
struct Translated<'a> {
    model: &'a RcheckModel,
    program: Program<'a>,
}

impl Names for Translated<'_> {
    fn slot(&self, slot: VariableId) -> SlotName {
        self.program.slot(slot)
    }

    fn step(&self, command: usize, choices: &[i64]) -> String {
        self.program.step(command, choices)
    }
}

impl Translation for Translated<'_> {
    fn commands(&self) -> &Arc<Commands> {
        &self.program.commands
    }

    fn goal(&self, property: PropertyId, budget: &Budget) -> Result<goal::Goal, Declined> {
        Ok(match self.model.goals[property] {
            Goal::Deadlock => goal::Goal::NoDeadlock,
            Goal::Fault => goal::Goal::NoFault,
            Goal::Skipped => return Err(Declined::unsupported(SKIPPED_SPEC)),
            Goal::Spec(position, fairness) => {
                let Spec { formula, observations, .. } = &self.model.system.specs[position];
                goal::Goal::Runs(
                    self.program.claim(formula, observations, budget)?,
                    self.program.assumptions(fairness),
                )
            }
        })
    }

    fn confirm(&self, property: PropertyId, path: &Path, budget: &Budget) -> Confirmed {
        let Translated { model, program } = self;
        let clues = command::steps(path).map(|(source, step, target)| Clue {
            executed: program.executed(source, step),
            target: program.state(target),
        });
        let mut outline = Outline {
            initial: program.state(&path.positions[0].0),
            steps: clues.collect(),
            ending: ending(path),
            max_steps: None,
        };

        let mut warning = None;
        if matches!(model.goals[property], Goal::Fault) {
            outline.ending = Ending::Fault;
            let last = program.state(&path.positions[outline.steps.len()].0);
            if let Err(Halt::Fault(fault)) = steps(&model.system, &last) {
                warning = dialect::fault_warning(&fault);
            }
        }

        let mut confirmed =
            confirm(&mut Rules::new(model), &outline, property, &model.properties[property.index()], budget)?;
        if let Some(doubt) = confirmed.doubt {
            return Ok(Finding::unknown(Unknown::new(Reason::RuntimeError, doubt)));
        }
        // A bad prefix violates a formula whether or not the run could go on.
        if matches!(model.goals[property], Goal::Spec(..)) && path.end == system::End::Open {
            confirmed.trace.end = End::Open;
        }

        let remarks = Vec::from_iter(confirmed.fault_span.map(|span| fault_position(&model.source, span)));
        Ok(Finding { remarks, warning, ..Finding::violated(confirmed.trace) })
    }

    fn symmetry(&self) -> Symmetry {
        self.program.symmetry(&[])
    }

    fn parts(&self, property: PropertyId, budget: &Budget) -> Result<Vec<Part>, Declined> {
        let Goal::Spec(position, _) = self.model.goals[property] else { return Ok(Vec::new()) };
        let Spec { formula, observations, .. } = &self.model.system.specs[position];
        Ok(self.program.parts(formula, observations, budget)?)
    }

    fn only_overflows_late(&self) -> bool {
        self.program.only_overflows_late
    }

    /// A transition is a pair of states.
    fn action(&self, _: usize) -> usize {
        0
    }

    /// Points out a vacuous proof, and a verdict that may differ under the published engine's semantics.
    ///
    /// Most properties with a send label have the same verdict in both semantics. So an affected property is checked a
    /// second time, and there is no warning if the verdicts agree.
    fn review(&self, property: PropertyId, finding: &mut Finding<Trace>, probe: Probe<'_>, budget: &Budget) {
        let Translated { model, program } = self;
        let Goal::Spec(position, fairness) = model.goals[property] else { return };
        let spec = &model.system.specs[position];
        let mut holds = |formula: &Formula, observations: &[Observation], fairness| {
            let goal = goal::Goal::Runs(
                program.claim(formula, observations, budget).ok()?,
                program.assumptions(fairness),
            );
            probe(&goal, &program.parts(formula, observations, budget).ok()?)
        };
        if finding.is_proved() {
            finding.vacuity = vacuous(&spec.formula, &mut |formula| {
                holds(formula, &spec.observations, Fairness::None) == Some(true)
            });
        }

        if model.system.as_rcheck || finding.reason().is_some() {
            return;
        }
        let published = dialect::translate(&model.system, spec);
        if published.differences.is_empty() {
            return;
        }
        let theirs = holds(&published.spec.formula, &published.spec.observations, fairness);
        if theirs != Some(finding.is_proved()) {
            let warning = finding.warning.insert(published.warning(theirs.is_some()));
            // A property from the command line has no position in the model's text.
            warning.labels.retain(|label| label.span.end <= model.source.text.len());
        }
    }
}
