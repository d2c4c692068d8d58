//! Other verifiers as engines for instances. They decide error conditions, one instance at a time.

use paramcheck_dispatch::Finding;
use paramcheck_dispatch::concrete::to_result;
use paramcheck_dispatch::verifiers::Verifier;
use paramcheck_interface::{Bug, CheckResult, Decided, PropertyId, Reason, Unknown};
use paramcheck_rewriting_instance::structure::Signature;
use paramcheck_text::limits::Budget;

use super::InstanceModel;
use crate::language::loaded::Goal;
use crate::verdict::instance::run_verifier;

impl InstanceModel {
    /// Runs `verifier` on each instance, and stops at the first instance without a proof.
    pub(super) fn run_verifier(&self, verifier: &Verifier<'_>, id: PropertyId, budget: &Budget) -> Decided {
        let core = &self.core;
        let (property, goal) = self.core.get(id)?;
        let Goal::Error(error) = goal else {
            let text = "only the engine `explicit` can check this kind of property";
            return Ok(CheckResult::new(
                property.clone(),
                self.scope(),
                Unknown::new(Reason::Unsupported, text).into(),
            ));
        };
        let mut instances = self.selected.all(&core.system, Signature::of([&error.formula]));
        let mut last = Finding::new(Err(Bug::new("no instance of the selected sizes was enumerated")));
        while let Some(instance) = instances.next(budget).transpose() {
            let instance = match instance {
                Ok(instance) => instance,
                Err(limit) => return Ok(CheckResult::new(property.clone(), self.scope(), limit.into())),
            };
            last = run_verifier(verifier, &core.source.name, &core.system, &instance.net, error, budget);
            if last.violation().is_some() {
                let trace = |sequence| instance.recorder(core).error(property, &error.formula, &sequence);
                return to_result(last, property, instance.scope(core), budget, trace);
            } else if !last.is_proved() {
                break;
            }
        }
        to_result(last, property, self.scope(), budget, |_| {
            Err(Bug::new("a counterexample belongs to no instance"))
        })
    }
}
