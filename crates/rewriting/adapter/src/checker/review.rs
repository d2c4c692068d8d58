//! Reviews a proved result: whether it is vacuous, and what it leaves out.
//!
//! A proof of `deadlock` says only that some step is always enabled. If a brief search finds a component that is stuck
//! while the others move, the review adds a warning. On a terminal, a proof for all sizes is shown before that search.
//! A review never extends the scope of a proof.

use paramcheck_base::limits::Instant;
use paramcheck_interface::{Bug, CheckResult, PropertyId, Verdict};
use paramcheck_rewriting_protocol::local_deadlock::LOCAL_DEADLOCK;
use paramcheck_rewriting_protocol::property::DEADLOCK;
use paramcheck_rewriting_search::starts::limit::SizeRecord;

use crate::analysis::local_deadlock::stuck_component;
use crate::report::local_deadlock::{late_stuck_warning, limits, refer_to_local_deadlock};
use crate::verdict::Request;
use crate::verdict::vacuity::sizes::SizeTest;
use crate::verdict::vacuity::{Findings, false_premise};

/// The reviews of the proofs of one request.
pub(super) struct Reviewer<'a> {
    request: Request<'a>,
    sizes: SizeTest,
}

impl<'a> Reviewer<'a> {
    pub(super) fn new(request: Request<'a>) -> Self {
        Reviewer { request, sizes: SizeTest::default() }
    }

    /// Adds to a `proved` result what it leaves out, and the reason why it is vacuous if there is one. Its engine has
    /// `searched` these instances.
    pub(super) fn review(
        &mut self,
        id: PropertyId,
        proved: &mut CheckResult,
        searched: SizeRecord,
    ) -> Result<(), Bug> {
        let Request { model, options, budget, .. } = self.request;
        let is_only_global = self.is_only_global(proved);

        let begin = Instant::now();
        let is_known = proved.property.vacuity.is_some();
        let premise = if is_known { Findings::default() } else { false_premise(model, id, budget) };
        let stuck = if is_only_global && !self.warns_late() { stuck_component(model, budget) } else { None };
        if proved.scope.assumption.is_some() {
            self.sizes.run(model, searched, budget).add_to(proved);
        }
        premise.add_to(proved);
        if model.selected.is_none() {
            proved.elapsed += begin.elapsed();
        }

        proved.remarks.extend(limits(&model.protocol, model.get(id)?.1));
        if is_only_global {
            refer_to_local_deadlock(model, proved, stuck.as_ref(), options.has_named_properties);
        }
        Ok(())
    }

    /// Adds the warning about a stuck component, if the review of `result` has postponed that search.
    pub(super) fn add_late_warning(&self, result: &mut CheckResult) {
        let Request { model, budget, .. } = self.request;
        if result.verdict() == Verdict::Proved
            && self.warns_late()
            && self.is_only_global(result)
            && let Some(stuck) = stuck_component(model, budget)
        {
            result.warnings.push(late_stuck_warning(model, &stuck));
        }
    }

    fn warns_late(&self) -> bool {
        self.request.options.shows_late_warnings && self.request.model.selected.is_none()
    }

    /// Whether the result is that of `deadlock`, and `local_deadlock` is not checked too.
    fn is_only_global(&self, result: &CheckResult) -> bool {
        let Request { model, properties, .. } = self.request;
        let is_local_checked = model.find(LOCAL_DEADLOCK).is_some_and(|id| properties.contains(&id));
        result.property.name == DEADLOCK && !is_local_checked
    }
}
