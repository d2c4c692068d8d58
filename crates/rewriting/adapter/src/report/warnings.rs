//! Words the warnings and remarks about the parts of a model that no run uses.
//!
//! A state that is proved to be unreachable "is never entered in any instance". Without a proof, the remark adds "with
//! up to 3 Node", because a search cannot tell "never" from "only in larger instances".

use itertools::Itertools;
use paramcheck_rewriting_protocol::codes::NEVER_FIRED;
use paramcheck_rewriting_protocol::model::Action;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_search::sizes::Counts;
use paramcheck_rewriting_search::sweep::Observations;
use paramcheck_rewriting_strategy::Vacuous;
use paramcheck_text::diagnostic::Diagnostic;

use crate::analysis::idle::{IdleComponents, IdleStates};
use crate::model::{RewritingModel, sizes, words};

/// Returns the remarks on what has not occurred in small instances. They name these sizes, unless there is a proof for all.
pub(crate) fn vacuity(model: &RewritingModel, vacuous: &Vacuous, states: &IdleStates) -> Vec<String> {
    let system = model.shown_system();
    let name = |&(owner, state): &(TypeId, StateId)| format!("`{}`", system.state_name(owner, state));
    let unreachable = states.unreachable.iter().map(name).collect_vec();
    let unseen = states.unseen.iter().map(name).collect_vec();

    let explored = &format!(" with {}", sizes::up_to(system, vacuous.size));
    let entered = ["is never entered", "are never entered"];
    let idle =
        vacuous.interactions.iter().map(|&(rule, id)| words::interaction(system, rule, id)).collect_vec();
    let mut remarks = Vec::from_iter(never(&unreachable, entered, ""));
    remarks.extend(never(&unseen, entered, explored));
    if vacuous.all_interactions && !idle.is_empty() {
        remarks.extend(never(&["no interaction".to_owned()], ["ever fires"; 2], explored));
    } else {
        remarks.extend(never(&idle, ["never fires", "never fire"], explored));
    }
    remarks
}

/// Returns a remark about `names`, if there are any. `verbs` has the singular and the plural.
fn never(names: &[String], verbs: [&str; 2], sizes: &str) -> Option<String> {
    let verb = verbs[usize::from(names.len() > 1)];
    (!names.is_empty())
        .then(|| format!("possibly vacuous: {} {verb} in any instance{sizes}", words::listed(names)))
}

/// Warns about the `idle` actions, which never fire.
pub(crate) fn idle_actions(model: &RewritingModel, idle: &[&Action]) -> Vec<Diagnostic> {
    let scope = match &model.selected {
        Some(_) if model.protocol.has_value_sorts() => "the selected instances within their bounds",
        Some(_) => "the selected instances",
        None => "any instance",
    };
    let until = if model.can_fault { ", barring runtime errors" } else { "" };
    let mut warnings = Vec::new();
    for Action { name, span, .. } in idle {
        let warning =
            Diagnostic::new(&NEVER_FIRED, format!("`{name}` never fires in {scope}{until}"), *span, "");
        warnings.push(warning.help("check its guard: the properties may hold vacuously"));
    }
    warnings
}

/// Returns the remark on the actions that no search has seen enabled in an instance whose size `is_cited` by a result.
pub(crate) fn idle_within_bounds(
    model: &RewritingModel,
    seen: &Observations,
    is_cited: impl Fn(&Counts) -> bool,
) -> Option<String> {
    let mut names = Vec::new();
    for (id, action) in model.protocol.actions.enumerate() {
        let is_seen = model.protocol.cases(id).any(|case| seen.enabling_sizes(case).any(&is_cited));
        let is_first = model.protocol.cases(id).next() == Some(id);
        if is_first && !action.is_switched_off() && !is_seen {
            names.push(format!("`{}`", action.name));
        }
    }
    (!names.is_empty()).then(|| {
        format!("{} never fired in the exhaustive searches within these bounds", words::listed(&names))
    })
}

/// Returns the remark that the instance of a counterexample may be unintended.
pub(crate) fn idle_components(idle: &IdleComponents) -> String {
    match idle {
        IdleComponents::All => {
            "this instance has no transitions; the rules may allow it by mistake".to_owned()
        }
        IdleComponents::Some(names) => {
            format!(
                "no transition involves {}; the rules may allow this instance by mistake",
                words::listed(names)
            )
        }
    }
}
