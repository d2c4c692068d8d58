//! The random runs of a LAbS system.

use paramcheck_base::limits::Budget;
use paramcheck_checker::{Declined, Finding, Judged, Sampler, no_value};
use paramcheck_interface::{PropertyId, Trace, Unknown};

use super::fault;
use crate::language::LabsModel;
use crate::language::semantics::too_long;
use crate::program::engine::{Engine, needs_all_runs};
use crate::program::simulate::Simulator;

/// The random runs of one call.
pub(super) struct Walks<'a> {
    model: &'a LabsModel,
    simulator: Simulator<'a, 'a>,
    /// The properties that the simulator judges, in its order.
    judged: Vec<PropertyId>,
    /// The property about deadlocks, if it is selected.
    deadlock: Option<PropertyId>,
    steps: usize,
    budget: &'a Budget,
}

impl<'a> Walks<'a> {
    pub(super) fn new(
        model: &'a LabsModel,
        engine: &'a Engine<'a>,
        properties: &[PropertyId],
        steps: usize,
        seed: u64,
        budget: &'a Budget,
    ) -> Result<Self, Declined> {
        let mut judged = Vec::new();
        let mut definitions = Vec::new();
        let mut deadlock = None;
        for &id in properties {
            match model.written(id) {
                None => deadlock = Some(id),
                Some(written) if needs_all_runs(written) => {}
                Some(written) => {
                    judged.push(id);
                    definitions.push(written.clone());
                }
            }
        }

        let simulator = engine
            .simulator(&definitions, steps as u64, seed, budget)
            .map_err(|reason| model.declined(reason))?;
        Ok(Walks { model, simulator, judged, deadlock, steps, budget })
    }
}

impl Sampler for Walks<'_> {
    fn rejection(&self, id: PropertyId) -> Option<Unknown> {
        self.model.written(id).is_some_and(needs_all_runs).then(paramcheck_checker::needs_all_runs)
    }

    fn has_distribution(&self) -> bool {
        true
    }

    fn judge(&self, number: u64) -> Result<Judged, Declined> {
        let run = self.simulator.judge(number).map_err(|reason| self.model.declined(reason))?;
        let violated = self.judged.iter().zip(&run.violated).filter_map(|(id, steps)| steps.map(|_| *id));
        let deadlock = if run.is_deadlock { self.deadlock } else { None };
        Ok(Judged {
            steps: run.steps,
            violated: violated.chain(deadlock).collect(),
            undecided: run
                .without_value
                .iter()
                .map(|position| (self.judged[*position], no_value()))
                .collect(),
            is_faulty: run.failing_step.is_some(),
            is_cut: false,
        })
    }

    fn confirm(&self, number: u64, id: PropertyId) -> Result<Finding<Trace>, Declined> {
        let run = self.simulator.judge_again(number).map_err(|reason| self.model.declined(reason))?;
        let position = self.judged.iter().position(|judged| *judged == id);
        let steps = position.and_then(|position| run.violated[position]).unwrap_or(run.steps);

        let Ok((mut evidence, _)) = self.simulator.record(number, steps) else { return Ok(too_long()) };
        evidence.fault = if id == fault() { run.failing_step } else { None };
        Ok(self.model.confirm(id, evidence, Some(self.steps), self.budget)?)
    }
}
