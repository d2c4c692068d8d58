//! What a given run shows, by the rules as they are written: for `replay` and the interpreter.
//!
//! In: a run whose steps the rules have gone through. Out: the truth of a property on it, and whether it is fair.
//! Nothing of the search is used.

use paramcheck_interface::End;
use paramcheck_rcheck::model::{InstanceId, Spec, System};
use paramcheck_rcheck::semantics::prefix::{Prefix, Truth};
use paramcheck_rcheck::semantics::step::{Step, steps};
use paramcheck_temporal::system::Fairness;

use super::evidence::{Run, last_state, states, violates};

/// The truth of a property on a run. It is open only if the run is.
///
/// # Errors
/// The reason why the property has no value on it.
pub fn truth(system: &System, spec: &Spec, run: &Run) -> Result<Truth, String> {
    if !matches!(run.end, End::Open | End::Fault { .. }) {
        return violates(system, spec, run)
            .map(|is_violated| Truth::from(!is_violated))
            .map_err(|why| why.message);
    }
    let positions = states(run).zip(run.steps.iter().map(|step| Some(&step.message)).chain([None])).collect();
    let progress = steps(system, last_state(run)).map_or(Truth::Open, |all| Truth::from(!all.is_empty()));
    let truth = Prefix { system, positions, progress }.truth(spec);
    truth.map_err(|why| format!("the property has no value: {}", why.message()))
}

/// An instance to which the cycle of a run is unfair. Runs without a cycle are fair.
pub fn starved(system: &System, fairness: Fairness, run: &Run) -> Option<InstanceId> {
    let End::Loop { from } = run.end else { return None };
    let cycle = run.steps.get(from..)?;
    let possible: Vec<Vec<Step>> =
        cycle.iter().map(|step| steps(system, &step.target).unwrap_or_default()).collect();
    system.instances.indices().find(|id| {
        let involves = |steps: &[Step]| steps.iter().any(|step| step.message.involves(*id));
        let is_owed = match fairness {
            Fairness::None => false,
            Fairness::Weak => possible.iter().all(|here| involves(here)),
            Fairness::Strong => possible.iter().any(|here| involves(here)),
        };
        is_owed && !involves(cycle)
    })
}
