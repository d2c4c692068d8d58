//! Gives the verdicts of one request, and establishes the premises that they share.
//!
//! If three properties are proved with `--size 4`, each proof needs `fault`, and the fact that the default bounds hide
//! no step. The [`Judge`] runs each of these searches once, when the first proof asks for it.

use paramcheck_base::index::Idx;
use paramcheck_driver::schedule::Method;
use paramcheck_interface::{Bug, CheckResult, Failure, Inclusion, PropertyId, Reason, Unknown, Verdict};
use paramcheck_rewriting_protocol::local_deadlock::LOCAL_DEADLOCK;
use paramcheck_rewriting_protocol::lower::FAULT;

use super::conclusion::{PremiseSource, Provisional, conclude, withdrawn};
use super::engine::Engine;
use super::{Request, admitted, default_bounds, idle_components};

/// The verdicts of one request.
pub(crate) struct Judge<'a> {
    request: Request<'a>,
    engine: &'a dyn Engine,
    fault: Option<Provisional>,
    /// The result of [`default_bounds::hidden_step`], once it is needed.
    hidden_step: Option<Option<Unknown>>,
    /// The result of [`admitted::all_instances_start`], once it is needed.
    all_instances_start: Option<bool>,
}

impl<'a> Judge<'a> {
    pub(crate) fn new(request: Request<'a>, engine: &'a dyn Engine) -> Self {
        Judge { request, engine, fault: None, hidden_step: None, all_instances_start: None }
    }

    /// Records the engine's result for `fault`, so that it need not be searched again.
    pub(crate) fn set_fault(&mut self, fault: Provisional) {
        self.fault = Some(fault);
    }

    /// Whether the verdict on `provisional` depends on `fault`, which the engine has yet to send.
    pub(crate) fn awaits_fault(&self, provisional: &Provisional) -> bool {
        let Request { model, properties, .. } = self.request;
        let is_requested = model.find(FAULT).is_some_and(|fault| properties.contains(&fault));
        let is_coming = self.fault.is_none() && (is_requested || self.engine.includes_fault());
        is_coming && (provisional.needs_fault(model) || self.may_have_hidden_runs(provisional))
    }

    /// Returns the verdict on an engine's result for the property `id`.
    ///
    /// # Errors
    /// A further search fails.
    pub(crate) fn verdict(
        &mut self,
        id: PropertyId,
        provisional: Provisional,
    ) -> Result<CheckResult, Failure> {
        let is_stuck = provisional.property().name == LOCAL_DEADLOCK && provisional.is_violated();
        let has_hidden_runs = self.may_have_hidden_runs(&provisional) && self.fault()?.is_violated();

        let Request { model, budget, .. } = self.request;
        let mut result = conclude(model, provisional, self)?;
        if is_stuck {
            return idle_components::confirmed(self.request, id, result);
        }
        if has_hidden_runs {
            result = withdrawn(result, Unknown::runtime_error());
        }

        if result.verdict() != Verdict::Violated {
            result.warnings.extend(model.skipped_by_bounds(budget));
        }
        Ok(result)
    }

    /// Whether a runtime error may have hidden runs from a bounded or random search. A simulation meets it by itself.
    fn may_have_hidden_runs(&self, provisional: &Provisional) -> bool {
        let Request { model, engine, options, .. } = self.request;
        let is_random = engine == Method::Random.name() && options.max_work.is_none();
        (options.max_steps.is_some() || is_random)
            && options.simulate.is_none()
            && model.can_fault
            && !model.is_fault(provisional.property())
            && provisional.unknown().is_some_and(|unknown| unknown.reason == Reason::Bounded)
    }
}

impl PremiseSource for Judge<'_> {
    fn fault(&mut self) -> Result<&Provisional, Failure> {
        let Request { model, budget, .. } = self.request;
        match &mut self.fault {
            Some(known) => Ok(known),
            missing => {
                let id = model.find(FAULT).ok_or_else(|| Bug::new("the model lacks the property `fault`"))?;
                Ok(missing.insert(self.engine.decide_premise(id, budget)?))
            }
        }
    }

    fn all_instances_start(&mut self) -> bool {
        let Request { model, budget, .. } = self.request;
        *self.all_instances_start.get_or_insert_with(|| admitted::all_instances_start(model, budget))
    }

    fn hidden_step(&mut self) -> Result<Option<Unknown>, Failure> {
        if self.hidden_step.is_none() {
            self.hidden_step = Some(default_bounds::hidden_step(self.request)?);
        }
        Ok(self.hidden_step.clone().flatten())
    }

    fn requested(&self) -> &[PropertyId] {
        // A turn may get only some of the default properties, and all turns should suggest the same command.
        let Request { model, properties, options, .. } = self.request;
        let is_default = |id: &PropertyId| {
            let property = &model.properties[id.index()];
            property.inclusion != Inclusion::OnRequest && model.request(property) == property.name
        };
        if !options.has_named_properties && properties.iter().all(is_default) { &[] } else { properties }
    }
}
