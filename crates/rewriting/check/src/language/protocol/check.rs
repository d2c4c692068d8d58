//! Checks a protocol by searching its instances in order of size.
//!
//! One pass serves all properties, and ends when all are decided. For selected instances, the pass is exhaustive. For
//! all sizes, a short pass comes first. The clause engine gets the properties that remain open, the product those
//! that it leaves, and a long pass those that are still not proved.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_dispatch::concrete::relevant_scope;
use paramcheck_driver::text::plural;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{
    Advice, Bug, CheckResult, CheckedBy, Checker, Decided, Detail, Extent, Failure, Options, Proof, Property,
    PropertyId, Reason, Status, Unknown,
};
use paramcheck_rewriting_instance::enumerate::smallest_size;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_rewriting_variables::codes::NEVER_FIRED;
use paramcheck_rewriting_variables::instance::signature;
use paramcheck_rewriting_variables::model::{ActionId, Expr, ExprKind};
use paramcheck_rewriting_variables::semantics::{Interpreter, Origin};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::{Budget, Outcome, Phase};
use paramcheck_text::source::Span;

use super::certificate::Evidence;
use super::explore::Prepared;
use super::product::{
    Prover, {self},
};
use super::semantics::Reference;
use super::temporal::Temporal;
use super::vacuity::Vacuity;
use super::{Goal, ProtocolModel, clauses};
use crate::language::checker::only_on_instances;
use crate::language::instance::{Instance, MAX_SIZE, Selected, reduction, search_limits, withdraw};
use crate::language::{sizes, words};
use crate::verdict::Status as Found;
use crate::verdict::protocol::walk::Walk;
use crate::verdict::protocol::{Violation, search};

/// The default number of states that the search for counterexamples visits, over all sizes.
pub(super) const SWEEP_STATES: usize = 300_000;

/// The number of states that the search visits before the prover runs.
const SHORT_SWEEP_STATES: usize = 3_000;

/// The number of states that preparing an instance counts as, in addition to one per command and slot.
const INSTANCE_COST: usize = 100;

/// The number of transitions that count as one state.
const TRANSITIONS_PER_STATE: usize = 8;

/// The number of sizes beyond the smallest that the search for counterexamples covers at most.
const SWEEP_SIZES: usize = 20;

/// The maximum number of rules for which the largest instance is computed. It takes quadratic time.
const MAX_RULES: usize = 200;

/// The key of the detail that gives the largest size without a counterexample.
const EXPLORED_UP_TO: &str = "explored-up-to";

/// The checker of a protocol.
pub(super) struct Sweep<'a> {
    pub(super) model: &'a ProtocolModel,
    pub(super) options: Options<'a>,
    /// The engine for the properties that the search leaves open; `None` for selected instances.
    pub(super) prover: Option<Prover>,
}

/// The progress on one property.
pub(super) struct Task<'a> {
    pub(super) property: &'a Property,
    pub(super) goal: &'a Goal,
    /// The violation, or the internal error.
    pub(super) result: Option<Decided>,
    /// The limit that stopped the search, and the size at which it did.
    pub(super) limit: Option<(Unknown, usize)>,
    /// The outcome of the search for a proof, if there was one.
    pub(super) attempt: Option<Attempt>,
    /// The picture of a counterexample to induction, in SVG.
    pub(super) induction: Option<String>,
}

/// The outcome of a search for a proof for all sizes.
#[derive(Clone)]
pub(super) enum Attempt {
    /// The property is proved, with this result.
    Proved(Box<CheckResult>),
    /// A random walk in this instance violates the property.
    Walk(RewritingTree, Walk),
    /// No proof was found, for these reasons.
    Failed { remarks: Vec<String>, details: Vec<Detail> },
}

impl<'a> Task<'a> {
    pub(super) fn new(property: &'a Property, goal: &'a Goal) -> Self {
        Task { property, goal, result: None, limit: None, attempt: None, induction: None }
    }

    /// Records a reason why no proof was found.
    pub(super) fn fail(&mut self, detail: Detail) {
        let none = || Attempt::Failed { remarks: Vec::new(), details: Vec::new() };
        if let Attempt::Failed { details, .. } = self.attempt.get_or_insert_with(none) {
            details.push(detail);
        }
    }

    fn is_open(&self) -> bool {
        self.result.is_none() && self.limit.is_none()
    }
}

/// The statistics of a pass.
#[derive(Default)]
pub(super) struct Totals {
    pub(super) instances: usize,
    pub(super) states: usize,
    /// The limit that kept [`Sweep::count`] from counting all states.
    pub(super) incomplete: Option<Unknown>,
    /// The states, and the cost of their transitions and of preparing the instances.
    pub(super) cost: usize,
    /// The cost of the transitions of one state, on average in the last instance.
    branching: usize,
    pub(super) has_initial_state: bool,
    vacuity: Vacuity,
    pub(super) has_fault: bool,
    /// Whether symmetric states were counted once in some instance.
    is_reduced: bool,
    /// Whether the symmetry reduction was partial in some instance.
    is_partially_reduced: bool,
    /// For each action, whether it has been enabled.
    pub(super) was_enabled: IndexVec<ActionId, bool>,
}

impl Checker for Sweep<'_> {
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        let model = self.model;
        let system = &*self.model.core.system;
        let smallest = usize::try_from(smallest_size(system)).unwrap_or(MAX_SIZE).min(MAX_SIZE);
        let largest = largest_size(system).filter(|size| *size <= MAX_SIZE);
        let is_exhaustive = model.selected.is_some() || largest.is_some();
        let sizes = smallest..=largest.unwrap_or((smallest + SWEEP_SIZES).min(MAX_SIZE));
        let selected = model.selected.clone().unwrap_or(Selected::Sizes(sizes));
        let allowance = (!is_exhaustive).then(|| self.options.max_states.unwrap_or(SWEEP_STATES));

        let mut tasks: Vec<_> = properties.iter().map(|&id| self.task(id)).try_collect()?;
        let totals = match allowance {
            Some(allowance) => self.search_and_prove(&selected, allowance, &mut tasks, budget)?,
            None => self.pass(&selected, None, &mut tasks, budget)?,
        };
        let is_typed = |task: &Task<'_>| self.is_typed(task);
        let covered = tasks.iter().filter_map(|task| task.limit.as_ref()).map(|(_, size)| size - 1).min();
        let is_complete = is_exhaustive && tasks.iter().any(Task::is_open);
        let is_vacuous = !totals.has_initial_state && totals.instances > 0;
        if is_vacuous && is_complete {
            return Err(model.no_initial_state(&selected.components(system)));
        }
        // A search that ends at its last counterexample may not have tried every action.
        let is_searched = |task: &Task<'_>| task.result.is_none() && (is_exhaustive || !is_typed(task));
        let mut warnings = match tasks.iter().any(is_searched) && model.selected.is_none() && !is_vacuous {
            true => self.never_enabled(&totals, covered.is_none_or(|size| size > smallest)),
            false => Vec::new(),
        };
        let conclude = |mut task: Task<'_>| {
            match (task.result.take(), &task.attempt) {
                (Some(Ok(_)), Some(Attempt::Proved(_))) => {
                    return Err(Bug::new(format!(
                        "`{}` has a proof and a counterexample",
                        task.property.name
                    )));
                }
                (Some(result), _) => return result,
                (None, _) => {}
            }
            let mut result = match &task.limit {
                None if is_exhaustive && totals.has_initial_state => {
                    self.result(&task, exhaustive(&totals).into())
                }
                _ if is_typed(&task) && totals.has_initial_state => {
                    self.result(&task, Proof::new("by the types", CheckedBy::None).into())
                }
                _ => match task.attempt.clone() {
                    Some(Attempt::Proved(result)) if !is_vacuous => *result,
                    attempt => {
                        let mut unknown =
                            self.unknown(&task, &selected, &totals.vacuity, allowance.is_some());
                        if let Some(Attempt::Failed { remarks, details }) = attempt
                            && !is_vacuous
                        {
                            unknown.remarks.extend(remarks);
                            unknown.details.extend(details);
                        }
                        let evidence = Evidence { induction: task.induction.take(), ..Evidence::default() };
                        CheckResult { evidence: Some(Arc::new(evidence)), ..unknown }
                    }
                },
            };
            if let Status::Proved { .. } = result.status {
                budget.progress.record(&task.property.name, Outcome::Proved);
                result.remarks.extend(
                    totals
                        .has_fault
                        .then(|| "runs end at a runtime error; see the property `fault`".to_owned()),
                );
            }
            if is_vacuous || matches!(result.status, Status::Proved { .. }) {
                result.warnings.extend(totals.vacuity.warning(model));
            }
            result.warnings.append(&mut warnings);
            Ok(result)
        };
        let remarks = tasks.iter().map(|task| self.unused_reductions(task.goal)).collect_vec();
        let mut results = tasks.into_iter().map(conclude).collect_vec();
        for (result, remarks) in results.iter_mut().zip(remarks) {
            if let Ok(result) = result {
                result.remarks.extend(remarks);
            }
        }
        Ok(results)
    }
}

impl<'a> Sweep<'a> {
    pub(super) fn task(&self, id: PropertyId) -> Result<Task<'a>, Failure> {
        let (property, goal) = self.model.get(id)?;
        Ok(Task::new(property, goal))
    }

    /// Whether the property is `fault`, and holds by the types.
    fn is_typed(&self, task: &Task<'_>) -> bool {
        matches!(task.goal, Goal::Safety(Violation::Fault)) && !self.model.protocol.can_fault()
    }

    /// Whether a search of all sizes has nothing left to do for `task`. It goes on for a proved property while some
    /// action has not been enabled, so that the warning about such actions is reliable.
    fn is_settled(&self, task: &Task<'_>, totals: &Totals) -> bool {
        let is_tested = self.model.dialect.is_imported || totals.was_enabled.iter().all(|was| *was);
        task.result.is_some()
            || self.is_typed(task) && totals.has_initial_state
            || matches!(task.attempt, Some(Attempt::Proved(_))) && is_tested
    }

    /// Decides the tasks for all sizes. `allowance` limits the states of the long pass.
    fn search_and_prove(
        &self,
        selected: &Selected,
        allowance: usize,
        tasks: &mut [Task<'_>],
        budget: &Budget,
    ) -> Result<Totals, Failure> {
        let mut totals = self.pass(selected, Some(allowance.min(SHORT_SWEEP_STATES)), tasks, budget)?;
        let is_new = |task: &Task<'_>| {
            task.result.is_none() && matches!(task.goal, Goal::Safety(_)) && !self.is_typed(task)
        };
        for task in tasks.iter_mut().filter(|task| is_new(task) && totals.has_initial_state) {
            self.prover.iter().try_for_each(|prover| prover.count(self, task, budget))?;
        }
        let is_left = |task: &Task<'_>| is_new(task) && task.attempt.is_none();
        if self.prover.as_ref().is_some_and(|prover| prover.uses_clauses) && tasks.iter().any(is_left) {
            clauses::prove(self, tasks, &is_left, &mut totals, budget)?;
        }
        for task in tasks
            .iter_mut()
            .filter(|task| task.result.is_none() && !self.is_typed(task) && totals.has_initial_state)
        {
            if let (Some(prover), None | Some(Attempt::Failed { .. })) = (&self.prover, &task.attempt) {
                prover.prove(self, task, budget)?;
            }
        }
        let is_done = |task: &Task<'_>| task.limit.is_none() || self.is_settled(task, &totals);
        if allowance > SHORT_SWEEP_STATES && budget.check().is_ok() && !tasks.iter().all(is_done) {
            tasks.iter_mut().for_each(|task| task.limit = None);
            let known = Totals {
                was_enabled: totals.was_enabled,
                has_fault: totals.has_fault,
                vacuity: totals.vacuity,
                has_initial_state: totals.has_initial_state,
                ..Totals::default()
            };
            totals = self.pass_from(known, selected, Some(allowance), tasks, budget)?;
        }
        for task in tasks.iter_mut().filter(|task| task.result.is_none()) {
            if let (Goal::Safety(violation), Some(Attempt::Walk(tree, run))) =
                (task.goal, task.attempt.clone())
            {
                let shortest = product::search(self, task, tree.clone(), budget).and_then(|task| task.result);
                task.result =
                    shortest.or_else(|| clauses::violated(self.model, task, violation, (tree, run), budget));
            }
        }
        totals.has_fault |= tasks
            .iter()
            .any(|task| task.result.is_some() && matches!(task.goal, Goal::Safety(Violation::Fault)));
        Ok(totals)
    }

    /// Searches the `selected` instances until every task is decided. `allowance` limits the states of all instances
    /// together.
    pub(super) fn pass(
        &self,
        selected: &Selected,
        allowance: Option<usize>,
        tasks: &mut [Task<'_>],
        budget: &Budget,
    ) -> Result<Totals, Failure> {
        let was_enabled = self.model.protocol.actions.iter().map(|_| false).collect();
        self.pass_from(Totals { was_enabled, ..Totals::default() }, selected, allowance, tasks, budget)
    }

    /// Like [`Sweep::pass`], with what an earlier search has found.
    fn pass_from(
        &self,
        mut totals: Totals,
        selected: &Selected,
        allowance: Option<usize>,
        tasks: &mut [Task<'_>],
        budget: &Budget,
    ) -> Result<Totals, Failure> {
        let model = self.model;
        let mut instances = selected.all(&model.core.system, model.signature());
        let is_idle = |task: &Task<'_>, totals: &Totals| allowance.is_some() && self.is_settled(task, totals);
        while tasks.iter().any(|task| task.is_open() && !is_idle(task, &totals)) {
            let left =
                allowance.map(|allowance| allowance.saturating_sub(totals.cost) / (1 + totals.branching));
            let limit = match instances.next(budget) {
                Ok(None) => break,
                Ok(Some(_)) if left == Some(0) => Err(Unknown::state_limit(totals.cost)),
                Ok(Some(unfolded)) => {
                    let limits = search_limits(&self.options, &unfolded, budget);
                    let limits = Limits { max_states: left.unwrap_or(limits.max_states), ..limits };
                    match model.prepare(&unfolded, &limits)? {
                        Ok(prepared) => Ok(self.visit(&unfolded, &prepared, tasks, &limits, &mut totals)?),
                        Err(limit) => Err(limit),
                    }
                }
                Err(limit) => Err(limit),
            };
            if let Err(limit) = limit {
                withdraw(&self.options, &limit, budget);
                tasks
                    .iter_mut()
                    .filter(|task| task.is_open())
                    .for_each(|task| task.limit = Some((limit.clone(), instances.size)));
            }
        }
        Ok(totals)
    }

    /// Like [`Sweep::pass`], but also counts all reachable states, of which there may be `allowance`.
    pub(super) fn count(
        &self,
        selected: &Selected,
        allowance: usize,
        tasks: &mut [Task<'_>],
        budget: &Budget,
    ) -> Result<Totals, Failure> {
        // A condition that never holds keeps the search going.
        let never =
            Goal::Safety(Violation::Condition(Expr::condition(ExprKind::Constant(0), Span::default())));
        let counter = Task::new(&self.model.properties[0], &never);
        let mut all =
            tasks.iter().map(|task| Task::new(task.property, task.goal)).chain([counter]).collect_vec();
        let totals = self.pass(selected, Some(allowance), &mut all, budget)?;
        let incomplete = all.pop().and_then(|counter| counter.limit).map(|(limit, _)| limit);
        for (task, done) in tasks.iter_mut().zip(all) {
            (task.result, task.limit) = (done.result, done.limit);
        }
        Ok(Totals { incomplete, ..totals })
    }

    /// Checks the open tasks in one instance.
    fn visit(
        &self,
        unfolded: &Instance,
        prepared: &Prepared<'_>,
        tasks: &mut [Task<'_>],
        limits: &Limits<'_>,
        totals: &mut Totals,
    ) -> Result<(), Failure> {
        let Prepared { instance, system } = prepared;
        let size = unfolded.tree.size();
        limits.budget.progress.enter(Phase::Exploring);
        let mut open = Vec::new();
        for task in tasks.iter_mut().filter(|task| task.is_open()) {
            match task.goal {
                Goal::Safety(violation) => open.push((violation, task)),
                Goal::Temporal(Temporal::Ltl(_)) if self.model.selected.is_none() => {
                    task.limit = Some((only_on_instances(), size));
                }
                Goal::Temporal(temporal) => {
                    let scope = unfolded.scope(&self.model.core);
                    self.model.check_temporal(task, temporal, prepared, scope, limits, totals)?;
                }
            }
        }
        let violations = open.iter().map(|(violation, _)| *violation).collect_vec();
        let searched = search(instance, system, &violations, reduction(&self.options), limits);
        for ((violation, task), found) in open.into_iter().zip(searched.found) {
            match found {
                Ok(Found::Proved(())) => {}
                Ok(Found::Unknown(limit)) => task.limit = Some((limit, size)),
                Ok(Found::Violated(run)) => {
                    limits.budget.progress.record(&task.property.name, Outcome::Violated);
                    let mut reference =
                        Reference::new(self.model, Interpreter::new(instance, &limits.budget.for_evidence()));
                    let scope = relevant_scope(unfolded.scope(&self.model.core), task.property);
                    task.result = Some(reference.violated(task.property, violation, run, scope));
                }
                Err(bug) => task.result = Some(Err(bug)),
            }
        }
        totals.instances += 1;
        totals.is_reduced |= !searched.families.is_empty();
        totals.is_partially_reduced |= searched.is_partially_reduced;
        totals.states += searched.states;
        let transitions = searched.transitions as usize / TRANSITIONS_PER_STATE;
        totals.branching = transitions / searched.states.max(1);
        totals.cost +=
            searched.states + transitions + system.commands.len() + instance.slots.len() + INSTANCE_COST;
        totals.has_initial_state |= system.has_initial_state();
        totals.vacuity.record(self.model, prepared);
        totals.has_fault |= searched.faulty > 0;
        for command in system.enabled_so_far() {
            if let Some(Origin::Action(action)) = command.origin {
                totals.was_enabled[action] = true;
            }
        }
        Ok(())
    }

    /// Returns a remark for each requested reduction that does not apply to the search for `goal`.
    fn unused_reductions(&self, goal: &Goal) -> Vec<String> {
        let (Goal::Safety(violation), wanted) = (goal, reduction(&self.options)) else { return Vec::new() };
        let has_order = wanted.symmetry && signature(&self.model.protocol, violation.condition()).has_order();
        let remarks = [
            wanted.stubborn.then_some("stubborn sets were not used: the model has variables or actions"),
            has_order.then_some(
                "symmetry was not used: the model or the property depends on the order of components",
            ),
        ];
        remarks.into_iter().flatten().map(str::to_owned).collect()
    }

    pub(super) fn result(&self, task: &Task<'_>, status: Status) -> CheckResult {
        let mut scope = relevant_scope(self.model.scope(), task.property);
        if let Goal::Temporal(temporal) = task.goal {
            scope.settings.fairness = self.model.stated_fairness(temporal);
        }
        CheckResult::new(task.property.clone(), scope, status)
    }

    /// The result for a property that has no counterexample in the instances that were searched completely.
    fn unknown(
        &self,
        task: &Task<'_>,
        selected: &Selected,
        vacuity: &Vacuity,
        is_bounded: bool,
    ) -> CheckResult {
        let (first, last) = selected.sizes().into_inner();
        let (mut unknown, covered) = match &task.limit {
            Some((limit, size)) => (limit.clone(), size - 1),
            None => (Unknown::state_limit(0), last),
        };
        // If not even the smallest instances were searched, the limit is what the user needs to know.
        let covered = Some(covered).filter(|size| *size >= first);
        if is_bounded && covered.is_some() && unknown.reason == Reason::StateLimit {
            unknown = Unknown::new(Reason::Inconclusive, "not proved");
        }
        if let Some(size) = covered.filter(|size| vacuity.is_vacuous_up_to(*size)) {
            let components = sizes::of_range(&self.model.core.system, &(first..=size));
            unknown.text += &format!("; no instance with {components} has an initial state");
            let advice =
                Advice { text: "select a larger instance with --size".to_owned(), command: Vec::new() };
            return CheckResult { advice: vec![advice], ..self.result(task, unknown.into()) };
        }
        unknown.text.extend(
            covered.map(|size| {
                format!("; no counterexample with {}", sizes::up_to(&self.model.core.system, size))
            }),
        );
        let mut result = self.result(task, unknown.into());
        result.details.extend(
            covered.map(|size| Detail::verbose(EXPLORED_UP_TO, format!("size {size}")).with_value(size)),
        );
        result
    }

    /// Warns about the actions that were never enabled, if the search `is_representative`.
    fn never_enabled(&self, totals: &Totals, is_representative: bool) -> Vec<Diagnostic> {
        let idle =
            totals.was_enabled.enumerate().filter(|(_, was_enabled)| is_representative && !**was_enabled);
        let warn = |(id, _): (ActionId, _)| {
            let action = &self.model.protocol.actions[id];
            let message = format!(
                "`{}` never fires in the {}",
                action.name,
                plural(totals.instances, "explored instance")
            );
            Diagnostic::new(&NEVER_FIRED, message, action.span, "")
                .help("check its guard: the properties may hold vacuously")
        };
        // An imported model gets a single warning, and only if it cannot take any step.
        let is_stuck = !totals.was_enabled.iter().any(|was_enabled| *was_enabled);
        idle.map(warn)
            .take(if self.model.dialect.is_imported { usize::from(is_stuck) } else { usize::MAX })
            .collect()
    }
}

fn exhaustive(totals: &Totals) -> Proof {
    let instances = (totals.instances > 1).then(|| plural(totals.instances, "instance"));
    let mut states = plural(totals.states, "state");
    if totals.is_partially_reduced {
        states += " under partial symmetry reduction";
    } else if totals.is_reduced {
        states += " up to symmetry";
    }
    Proof::new(instances.into_iter().chain([states]).join(", "), CheckedBy::None)
}

/// The size of the largest instance, if no rule is recursive.
fn largest_size(system: &System) -> Option<usize> {
    let mut sizes: IndexVec<_, Option<usize>> = system.predicates.iter().map(|_| None).collect();
    // Each round settles the predicates whose rules use only settled ones.
    for _ in system.predicates.indices().take_while(|_| system.rules.len() <= MAX_RULES) {
        for (id, predicate) in system.predicates.enumerate() {
            let size = |rule: &paramcheck_rewriting_model::rule::Rule| {
                rule.predicate_atoms().try_fold(rule.instance_atoms().count(), |sum, call| {
                    sum.checked_add(sizes[call.predicate]?)
                })
            };
            sizes[id] = predicate
                .rules
                .iter()
                .try_fold(0, |largest, &rule| Some(largest.max(size(&system.rules[rule])?)));
        }
    }
    sizes[system.root]
}

/// Suggests a larger instance for a property that is unknown for all sizes.
pub(super) fn advise(model: &ProtocolModel, result: &mut CheckResult) {
    let explored = result
        .details
        .iter()
        .find(|detail| detail.key == EXPLORED_UP_TO)
        .and_then(|detail| detail.value.as_u64());
    if let (Some(size), Extent::AllSizes) = (explored, &result.scope.extent) {
        let size = size as usize + 1;
        let text = format!("check all instances with {}", sizes::up_to(&model.core.system, size));
        let command = ["check", "--size", &format!("1..{size}"), "--property", &result.property.name];
        result.advice.push(Advice { text, command: command.map(str::to_owned).to_vec() });
    }
}

/// Explains a result that has no certificate.
pub(super) fn explain(result: &CheckResult) -> Vec<String> {
    let Status::Proved { proof } = &result.status else { return Vec::new() };
    let reasons = match proof.method.as_str() {
        "by the types" => vec![
            "no step reads through an optional reference",
            "every assigned value and every index is in its type",
        ],
        _ => vec!["the model has finitely many instances", "all their reachable states were visited"],
    };
    vec![words::listed(&reasons)]
}
