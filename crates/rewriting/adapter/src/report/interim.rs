//! The interim results, which a terminal shows while the search goes on.
//!
//! Below "checking mutex: searching for a proof", the user may see the steps that do not preserve it, and a
//! counterexample to induction. That is often enough to stop the run, and add a lemma.

use paramcheck_interface::{CheckResult, Detail, Reason, Unknown};
use paramcheck_rewriting_strategy::task::Task;

use super::{counters, obstacles, table};
use crate::analysis::interim::News;
use crate::evidence::Evidence;
use crate::model::RewritingModel;

/// Returns the interim result for the `news` about an open `task`.
pub(crate) fn result(model: &RewritingModel, task: &Task<'_>, news: &News<'_, '_, '_>) -> CheckResult {
    let mut result = empty(model, news.subject);
    if news.subject.id != task.id {
        let remark = "the property holds up to the first runtime error, but `fault` is still open";
        result.remarks.push(remark.to_owned());
    }

    if let Some(gap) = &news.counters {
        counters::add_gap(gap, &mut result);
    }
    result.details.extend(table::detail(model, &news.failing_steps));
    if let Some(obstacle) = &news.obstacle {
        obstacles::add(model, task, obstacle, &mut result, &mut Evidence::default());
    }

    // Only the details of an interim result are shown.
    result.details.retain(|detail| !detail.is_verbose);
    result.details.extend(result.remarks.drain(..).map(|remark| Detail::new("note", remark)));
    result
}

/// Returns the interim result without a diagnosis.
pub(crate) fn empty(model: &RewritingModel, task: &Task<'_>) -> CheckResult {
    model.result(task.property, task.goal, Unknown::new(Reason::Interrupted, "searching for a proof").into())
}
