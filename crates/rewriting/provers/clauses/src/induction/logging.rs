//! Describes the obligations of claims in the log.

use log::{Level, log};

use super::{Case, Claims, ObligationKind, Source, Task};
use crate::effort::UNITS_PER_CHECK;
use crate::search::Search;

impl Claims {
    /// Logs the `outcome` of an obligation in some `attempt`. The level is higher if a property has just been dropped, or
    /// if no other obligation has taken as much `work`.
    pub(super) fn log(&self, search: &Search<'_>, attempt: &str, task: Task, outcome: &str, work: u64) {
        let work = work / UNITS_PER_CHECK;
        let is_record = work > search.most_work.get();
        search.most_work.set(search.most_work.get().max(work));

        let claim = &self.all[task.claim];
        let has_lost_property = claim.is_dropped && claim.property().is_some();
        let level = if is_record || has_lost_property { Level::Info } else { Level::Debug };
        let remark = if is_record { ", the most so far" } else { "" };
        log!(level, "{attempt}: {}: {outcome} (work {work}{remark})", self.statement(search, task));
    }

    /// Returns what an obligation has to show.
    pub(super) fn statement(&self, search: &Search<'_>, task: Task) -> String {
        let claim = match self.all[task.claim].source {
            Source::Error(property) | Source::Property(property) => format!("`{}`", search.names[property]),
            Source::Case(Case { property, .. }) => format!("a case of `{}`", search.names[property]),
            Source::Candidate(..) => format!("candidate {}", task.claim),
        };
        match self.kind(task) {
            ObligationKind::Start => format!("{claim} holds initially"),
            ObligationKind::Step(step) => format!("`{}` preserves {claim}", search.theory.steps[*step].name),
            ObligationKind::Error(..) => format!("the lemmas imply {claim}"),
        }
    }
}
