//! Names the line that keeps the search from finding a lasso in a model with a clock.

use paramcheck_base::index::Idx;
use paramcheck_rewriting_protocol::clocks::Irregularity;
use paramcheck_rewriting_protocol::model::{Protocol, Statement, VariableId};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_rules::live::Strength;
use paramcheck_rewriting_rules::live::fairness::Subject;
use paramcheck_rewriting_strategy::task::Task;
use paramcheck_rewriting_syntax::vocabulary::Rewriting;
use paramcheck_text::reading::excerpt;

use crate::model::RewritingModel;

/// Returns the remark on the first irregular use of a clock, if a lasso could violate the property of `task`.
pub(super) fn remark(model: &RewritingModel, task: &Task<'_>) -> Option<String> {
    let protocol = &model.protocol;
    if !matches!(task.goal, Goal::Temporal(temporal) if temporal.goal().is_some() && !temporal.is_possibility())
    {
        return None;
    }

    let unobserved = protocol.unobserved(task.goal.conditions());
    let is_clock = |it: &Irregularity| has_tick(protocol, it.now) && !unobserved.contains(&it.now);
    let first = |conditions| protocol.irregular_clocks(conditions).into_iter().find(is_clock);

    let (now, culprit) = match first(Vec::new()) {
        Some(Irregularity { now, span }) => {
            let source = &model.core.source;
            let line = source.text.get(..span.start)?.matches('\n').count() + 1;
            (now, format!("`{}` in line {line}", excerpt(Rewriting, &source.text, span)))
        }
        None => (first(task.goal.ideal_conditions())?.now, "the property".to_owned()),
    };
    let now = &protocol.variables[now].name;
    Some(format!(
        "no counterexample in which `{now}` advances forever can be found, because {culprit} depends on more than a \
         bounded distance from `{now}`"
    ))
}

/// Whether some action that is not `unfair` does nothing but assign `now`. That distinguishes a clock from a counter.
fn has_tick(protocol: &Protocol, now: VariableId) -> bool {
    protocol.actions.indices().any(|id| {
        let mut assigned = Vec::new();
        Statement::visit(&protocol.ideal_body(id).block, &mut |statement| {
            if let Statement::Assign { place, .. } = statement {
                assigned.push(place.variable);
            }
        });
        assigned == [now] && protocol.fairness.of([Subject::Action(id.index())]) != Strength::Unfair
    })
}
