//! Other verifiers as engines for instances. They decide error conditions, one instance at a time.

use paramcheck_interface::{Bug, Checker, Decided, Failure, PropertyId};
use paramcheck_nets::instance::structure::Signature;
use paramcheck_text::limits::Budget;
use paramcheck_verdict::Status;
use paramcheck_verdict::instance::ask;
use paramcheck_verdict::verifiers::{Reply, Verifier};

use super::InstanceModel;
use crate::rewriting::loaded::Goal;

/// Another verifier, applied to the instances of a model.
pub(super) struct Foreign<'a> {
    pub model: &'a InstanceModel,
    pub verifier: Verifier<'a>,
}

impl Checker for Foreign<'_> {
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        Ok(properties.iter().map(|&id| self.decide_one(id, budget)).collect())
    }
}

impl Foreign<'_> {
    fn decide_one(&self, id: PropertyId, budget: &Budget) -> Decided {
        let (core, verifier) = (&self.model.core, &self.verifier);
        let (property, goal) = core.get(id)?;
        let finish = |reply: Reply<_>| {
            let no_trace = |_| Err(Bug::new("a counterexample belongs to no instance"));
            reply.into_answer(verifier, property, self.model.scope(), budget, no_trace)
        };
        let Goal::Error(error) = goal else {
            return finish(Reply::unsupported(
                "only the engine `explicit` checks this property of an instance",
            ));
        };
        let mut instances = self.model.selected.all(&core.system, Signature::of([&error.formula]));
        let mut last = None;
        loop {
            let instance = match instances.next(budget) {
                Ok(Some(instance)) => instance,
                Ok(None) => break,
                Err(limit) => return finish(Reply::unknown(limit)),
            };
            let reply = ask(verifier, &core.source.name, &core.system, &instance.net, error, budget);
            match reply.status {
                Status::Proved(()) => last = Some(reply),
                Status::Unknown(_) => return finish(reply),
                Status::Violated(_) => {
                    return reply.into_answer(verifier, property, instance.scope(core), budget, |sequence| {
                        Ok(instance.recorder(core).error(property, &error.formula, &sequence)?.into())
                    });
                }
            }
        }
        finish(last.ok_or_else(|| Bug::new("no instance of the selected sizes was enumerated"))?)
    }
}
