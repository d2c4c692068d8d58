//! What a given run shows, by the rules as they are written: for `replay` and the interpreter.
//!
//! In: a run whose steps the rules have gone through. Out: the truth of a property on it, and whether it is fair.
//! Nothing of the search is used.

use paramcheck_rcheck::model::{InstanceId, Spec, System};
use paramcheck_rcheck::semantics::prefix::{Prefix, Truth};
use paramcheck_rcheck::semantics::step::{State, Step, steps};
use paramcheck_temporal::system::{End, Fairness};

use super::evidence::{Run, violates};

impl Run {
    /// The first state, and the one behind each step.
    pub fn states(&self) -> impl Iterator<Item = &State> {
        self.steps.iter().map(|step| &step.state).chain([&self.last])
    }

    /// The truth of a property on this run. It is open only where the run is.
    ///
    /// # Errors
    /// Why the property has no value on it.
    pub fn truth(&self, system: &System, spec: &Spec) -> Result<Truth, String> {
        if self.end != End::Open {
            return violates(system, spec, self).map(|is_violated| Truth::from(!is_violated));
        }
        let taken = self.steps.iter().map(|step| (&step.state, Some(&step.message)));
        let positions = taken.chain([(&self.last, None)]).collect();
        let progress = steps(system, &self.last).map_or(Truth::Open, |all| Truth::from(!all.is_empty()));
        let truth = Prefix { system, positions, progress }.truth(spec);
        truth.map_err(|why| format!("the property has no value: {}", why.message()))
    }

    /// An instance to which the loop of this run is unfair. Runs without a loop are fair.
    pub fn starved(&self, system: &System, fairness: Fairness) -> Option<InstanceId> {
        let End::Loop(begin) = self.end else { return None };
        let round = self.steps.get(begin..)?;
        let possible: Vec<Vec<Step>> =
            round.iter().map(|at| steps(system, &at.state).unwrap_or_default()).collect();
        system.instances.indices().find(|id| {
            let could = |here: &Vec<Step>| here.iter().any(|step| step.message.involves(*id));
            let is_owed = match fairness {
                Fairness::None => false,
                Fairness::Weak => possible.iter().all(could),
                Fairness::Strong => possible.iter().any(could),
            };
            is_owed && !round.iter().any(|step| step.message.involves(*id))
        })
    }
}
