//! The fairness of a given run, on the reference semantics.

use std::collections::BTreeSet;

use paramcheck_interface::End;
use paramcheck_rcheck_model::model::{InstanceId, System};
use paramcheck_rcheck_model::semantics::step::{Step, steps};
use paramcheck_temporal::system::Fairness;

use super::evidence::Run;

/// An instance to which the cycle of a run is unfair. Runs without a cycle are fair.
pub fn starved(system: &System, fairness: Fairness, run: &Run) -> Option<InstanceId> {
    let End::Loop { from } = run.end else { return None };
    let cycle = run.steps.get(from..)?;
    let instances = |steps: &[Step]| -> BTreeSet<InstanceId> {
        steps.iter().flat_map(|step| step.message.commands()).map(|(instance, _)| instance).collect()
    };
    // If a state has too many steps to list, no instance counts as enabled.
    let enabled =
        |step: &Step| steps(system, &step.target).map_or_else(|_| BTreeSet::new(), |all| instances(&all));
    paramcheck_reference::starved(fairness, &cycle.iter().map(enabled).collect::<Vec<_>>(), &instances(cycle))
}
