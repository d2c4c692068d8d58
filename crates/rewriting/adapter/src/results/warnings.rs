//! Warnings about the parts of a model that a proof does not exercise. They get little work, and never change a verdict.
//!
//! That something never happens is reported only once it is proved, because a search cannot tell "never" from "only in
//! larger instances".

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::limits::{Budget, Progress};
use paramcheck_interface::{Inclusion, Kind, Options, Property};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_protocol::codes::{NEVER_FIRED, VACUOUS_INSTANCE};
use paramcheck_rewriting_protocol::model::{Action, ActionId, Expr, ExprKind, build};
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::error::{Count, ErrorFormula};
use paramcheck_rewriting_search::sizes::Counts;
use paramcheck_rewriting_search::starts::Starts;
use paramcheck_rewriting_search::sweep::{Observations, Query, Sweep};
use paramcheck_rewriting_strategy::schedule::solve;
use paramcheck_rewriting_strategy::views::{Problem, Storage};
use paramcheck_rewriting_strategy::{Tuning, Vacuous};
use paramcheck_text::counts::plural;
use paramcheck_text::diagnostic::Diagnostic;

use crate::model::{RewritingModel, sizes, words};

/// The work for the proofs that actions or states never occur.
const ACTION_WORK: u64 = 1_500;

/// The maximum number of local states that get such a proof of their own.
const MAX_PROOFS: usize = 16;

/// The maximum number of `init` conditions that a warning points to.
const MAX_CONDITIONS: usize = 8;

/// Returns, for each condition, whether it is proved that no reachable state in the model's scope satisfies it.
pub(super) fn are_unreachable(
    model: &RewritingModel,
    conditions: Vec<Expr>,
    tuning: &Tuning,
    budget: &Budget,
) -> Vec<bool> {
    if conditions.is_empty() {
        return Vec::new();
    }

    // The verdicts of these searches are not the user's.
    let budget = &Budget { progress: Progress::default(), ..budget.clone() };
    let mut model = model.clone();
    let mut ids = Vec::new();
    for condition in conditions {
        let property =
            Property::new(format!("condition {}", ids.len()), Kind::Error, "", Inclusion::OnRequest);
        ids.push(model.add(property, Goal::Safety(Violation::Condition(condition))));
    }
    let subject = model.subject();

    let results = if let Some(selected) = &model.selected {
        let mut queries = ids.iter().map(|id| Query::with_all_levels(subject, *id)).collect_vec();
        let instances =
            selected.all(&model.core.system, subject.signature(queries.iter().map(|query| query.goal)));
        let sweep = Sweep { subject, options: Options::default(), is_selected: true };
        let totals = sweep.pass(instances, None, &mut queries, &mut Observations::default(), budget);
        totals.map(|_| queries.iter().map(Query::is_open).collect())
    } else {
        let tuning = &Tuning { has_conjectures: true, budget: budget.clone(), ..tuning.clone() };
        let storage = Storage::default();
        let tasks = solve(&Problem::new(subject, tuning, &storage), &ids, None, budget, &mut |_, _| {});
        tasks.map(|tasks| tasks.iter().map(|task| task.is_proved()).collect())
    };
    results.unwrap_or_else(|_| vec![false; ids.len()])
}

/// Returns the condition that some component is in one of `states`.
pub(super) fn is_occupied<'a>(states: impl IntoIterator<Item = &'a (TypeId, StateId)>) -> Expr {
    let weights = states.into_iter().map(|&(ty, state)| (ty, state, 1)).collect();
    let count = Count { weights, comparison: Comparison::AtLeast, bound: 1 };
    build::condition(ExprKind::Formula(ErrorFormula::Count(count)))
}

/// Returns the remarks on what has not occurred in small instances. They name these sizes, unless there is a proof for all.
pub(crate) fn vacuity(model: &RewritingModel, vacuous: &Vacuous, budget: &Budget) -> Vec<String> {
    let system = model.shown_system();
    let mut tuning = Tuning { sweep_states: Some(0), ..Tuning::default() };
    tuning.invariants.stages.insert(0, vec![InvariantKind::SIPHON]);
    let is_unreachable = |states: &[_]| {
        are_unreachable(model, vec![is_occupied(states)], &tuning, &budget.with_work(ACTION_WORK)) == [true]
    };

    // Usually all or none can be proved, and one proof is cheaper than several.
    let are_all_proved = vacuous.states.len() > 1 && is_unreachable(&vacuous.states);
    let mut unreachable = Vec::new();
    let mut unseen = Vec::new();
    for (position, &(owner, state)) in vacuous.states.iter().enumerate() {
        let is_proved = are_all_proved || position < MAX_PROOFS && is_unreachable(&[(owner, state)]);
        let names = if is_proved { &mut unreachable } else { &mut unseen };
        names.push(format!("`{}`", system.state_name(owner, state)));
    }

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

/// Warns about the actions that never fire, given those that were `enabled`. If instances are selected, all their
/// states must have been visited.
pub(crate) fn idle_actions(
    model: &RewritingModel,
    enabled: &BTreeSet<ActionId>,
    budget: &Budget,
) -> Vec<Diagnostic> {
    // Such actions are common in imported files. But they matter if numbers are approximated, or if no step is possible.
    let is_expected = model.dialect.is_imported && !model.protocol.numbers.are_approximated();
    // The trivial expansion has the remarks on vacuity instead.
    if model.trivial.is_some() || is_expected && !enabled.is_empty() {
        return Vec::new();
    }

    let unseen = model.protocol.actions.enumerate().filter(|(id, action)| {
        !model.protocol.cases(*id).any(|case| enabled.contains(&case)) && !action.is_switched_off()
    });
    let mut idle = unseen.map(|(_, action)| action).collect_vec();
    if is_expected && let Some(first) = idle.first().copied() {
        idle.retain(|action| action.span == first.span && action.name == first.name);
    }
    if model.selected.is_none() {
        let tuning = Tuning { sweep_states: Some(0), ..Tuning::default() };
        let conditions = idle.iter().copied().map(may_be_enabled).collect();
        let proved = are_unreachable(model, conditions, &tuning, &budget.with_work(ACTION_WORK));
        let open = idle.iter().zip_eq(proved).filter(|(_, is_proved)| !is_proved);
        let open = open.map(|(action, _)| (action.span, &action.name)).collect_vec();
        idle.retain(|action| !open.contains(&(action.span, &action.name)));
    }
    idle.dedup_by_key(|action| (action.span, action.name.clone()));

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

/// Returns a condition that holds wherever an action is enabled. It ignores the parameters of infinite types.
pub(super) fn may_be_enabled(action: &Action) -> Expr {
    let (finite, ignored): (Vec<_>, Vec<_>) =
        action.parameters.iter().cloned().partition(|name| name.ty.sort().is_none());
    let is_ignored =
        |part: &Expr| matches!(part.kind, ExprKind::Local(id) if ignored.iter().any(|name| name.id == id));
    let kept = action.body.guard.conjuncts().into_iter().filter(|conjunct| !conjunct.contains(&is_ignored));
    build::exists(&finite, build::all(kept.cloned()))
}

/// Returns the warning about the smallest instance without an initial state, if there is one.
pub(crate) fn vacuous_instance(model: &RewritingModel, starts: &Starts) -> Option<Diagnostic> {
    // With `init x > 5`, only the small bounds lack an initial state. The verdict still has its qualification.
    if model.protocol.may_start_beyond_bounds()
        && model.selected.is_none()
        && starts.has_start(&model.protocol)
    {
        return None;
    }
    let (_, tree) = starts.vacuous.first_key_value()?;
    let message =
        format!("an instance with {} has no initial state", sizes::of_tree(&model.core.system, tree));
    let label = match starts.vacuous.len() - 1 {
        0 => String::new(),
        more => format!("the search found such instances of {} too", plural(more, "larger size")),
    };
    let help = "every property holds there vacuously; `init` only selects among the declared initial values";
    let mut warning = Diagnostic::new(&VACUOUS_INSTANCE, message, model.initial_span(), label).help(help);

    let conditions = &model.protocol.initial[model.protocol.parameters.conditions..];
    for span in conditions.iter().map(|condition| condition.span).dedup().take(MAX_CONDITIONS).skip(1) {
        warning = warning.label(span, "this must hold too");
    }
    Some(warning)
}
