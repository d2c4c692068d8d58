//! Checks a model by searching its instances in order of size.
//!
//! One pass serves all properties, and ends when all are decided. For selected instances, the pass is exhaustive. For
//! all sizes, passes [take turns](super::turns) with the provers.

use std::sync::Arc;
use std::time::Duration;

use itertools::Itertools;
use paramcheck_dispatch::concrete::relevant_scope;
use paramcheck_driver::text::plural;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{
    Advice, Bug, CheckResult, CheckedBy, Decided, Detail, Failure, Options, Proof, Property, PropertyId,
    Reason, Status, Unknown,
};
use paramcheck_rewriting_certificate::data::document::AnyProof;
use paramcheck_rewriting_engine::nets::system::search::Reduction;
use paramcheck_rewriting_instance::enumerate::smallest_size;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_rewriting_protocol::codes::NEVER_FIRED;
use paramcheck_rewriting_protocol::model::{ActionId, Expr, ExprKind};
use paramcheck_rewriting_protocol::semantics::Origin;
use paramcheck_rewriting_protocol::temporal::Assumption;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::{Budget, Outcome, Phase};
use paramcheck_text::source::Span;

use super::certificate::{BY_TYPES, Evidence};
use super::conclusion::{Early, Engine, Provisional, Purpose, Support};
use super::instance::{Instance, MAX_SIZE, Selected};
use super::model::RewritingModel;
use super::properties::{Goal, net_error};
use super::prover::{Prover, only_on_instances};
use super::search::{Encoded, Prepared, Wanted, reduction, search_limits, withdraw};
use super::temporal::Temporal;
use super::vacuity::{Coverage, Vacuity};
use super::{sizes, temporal};
use paramcheck_rewriting_strategy::order::Method;
use paramcheck_rewriting_strategy::protocol::walk::Walk;
use paramcheck_rewriting_strategy::protocol::{Found, Searched, Violation};
use paramcheck_rewriting_strategy::{Status as Finding, net};

/// The default number of states that the search for counterexamples visits, over all sizes.
pub(super) const SWEEP_STATES: usize = 300_000;

/// The number of states that preparing an instance counts as, in addition to one per command and slot.
const INSTANCE_COST: usize = 100;

/// The number of transitions that count as one state.
const TRANSITIONS_PER_STATE: usize = 8;

/// The number of sizes beyond the smallest that the search for counterexamples covers at most.
const SWEEP_SIZES: usize = 20;

/// The maximum number of rules for which the largest instance is computed. It takes quadratic time.
const MAX_RULES: usize = 200;

/// The default engine of a model.
pub(super) struct Sweep<'a> {
    pub(super) model: &'a RewritingModel,
    pub(super) options: Options<'a>,
    /// The engine for the properties that the search leaves open; `None` for selected instances.
    pub(super) prover: Option<Prover<'a>>,
}

/// The progress on one property.
#[derive(Clone)]
pub(super) struct Task<'a> {
    pub(super) property: &'a Property,
    pub(super) goal: &'a Goal,
    purpose: Purpose,
    /// The violation, or the internal error. It is unknown if the counterexample is spurious.
    pub(super) result: Option<Decided>,
    /// The limit that stopped the search, and the size at which it did.
    pub(super) limit: Option<(Unknown, usize)>,
    /// The same for the first instance whose search was inconclusive. Larger ones may still have a counterexample.
    inconclusive: Option<(Unknown, usize)>,
    /// The states in which the property has been found to hold.
    tally: Tally,
    /// For a temporal property, the assumptions that have no counterexample so far, the weakest first. By default,
    /// only the model's own assumption is tried.
    pub(super) assumptions: Vec<Assumption>,
    /// The outcome of the search for a proof, if there was one.
    pub(super) attempt: Option<Attempt>,
    /// The next step toward a proof.
    pub(super) advice: Option<Advice>,
    /// The provers that have run to their end on the property.
    pub(super) tried: Vec<Method>,
    /// Whether the work on the product ran out, perhaps before linear invariants were tried.
    pub(super) may_be_linear: bool,
    /// The time of the turns in which the property was undecided.
    pub(super) elapsed: Duration,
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
        Task {
            property,
            goal,
            purpose: Purpose::Report,
            result: None,
            limit: None,
            inconclusive: None,
            tally: Tally::default(),
            assumptions: Vec::new(),
            attempt: None,
            advice: None,
            tried: Vec::new(),
            may_be_linear: false,
            elapsed: Duration::ZERO,
        }
    }

    /// Records a reason why no proof was found.
    pub(super) fn fail(&mut self, detail: Detail) {
        let none = || Attempt::Failed { remarks: Vec::new(), details: Vec::new() };
        if let Attempt::Failed { details, .. } = self.attempt.get_or_insert_with(none) {
            details.push(detail);
        }
    }

    /// Records the verdict in an instance with `size` components.
    fn record(&mut self, found: Found<CheckResult>, size: usize, budget: &Budget) {
        match found {
            Ok(Finding::Proved(())) => {}
            Ok(Finding::Unknown(why)) if why.reason == Reason::Inconclusive => {
                self.inconclusive.get_or_insert((why, size));
            }
            Ok(Finding::Unknown(limit)) => self.limit = Some((limit, size)),
            Ok(Finding::Violated(result)) => {
                if result.trace().is_some() {
                    budget.progress.record(&self.property.name, Outcome::Violated);
                }
                self.result = Some(Ok(result));
            }
            Err(bug) => self.result = Some(Err(bug)),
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
    /// The number of these instances that the assumptions exclude.
    pub(super) excluded: usize,
    pub(super) states: usize,
    /// The limit that kept [`Sweep::count`] from counting all states.
    pub(super) incomplete: Option<Unknown>,
    /// The states, and the cost of their transitions and of preparing the instances.
    pub(super) cost: usize,
    /// The cost of the transitions of one state, on average in the last instance.
    branching: usize,
    pub(super) has_initial_state: bool,
    pub(super) vacuity: Vacuity,
    pub(super) has_fault: bool,
    /// For each action, whether it has been enabled.
    pub(super) was_enabled: IndexVec<ActionId, bool>,
}

impl Totals {
    /// Returns the totals before the first pass.
    pub(super) fn new(model: &RewritingModel) -> Self {
        Totals { was_enabled: model.protocol.actions.iter().map(|_| false).collect(), ..Totals::default() }
    }

    /// Whether instances were searched, and none had an initial state.
    fn is_vacuous(&self) -> bool {
        !self.has_initial_state && self.instances > 0
    }

    /// Adds the search of one instance.
    fn add(&mut self, searched: &Searched<CheckResult>, encoded: &Encoded<'_>) {
        self.states += searched.states;
        self.cost += searched.states;
        self.has_fault |= searched.faulty > 0;
        // The transitions of a net cost next to nothing.
        if let Some(Prepared { instance, system }) = &encoded.commands {
            let transitions = searched.transitions as usize / TRANSITIONS_PER_STATE;
            self.branching = transitions / searched.states.max(1);
            self.cost += transitions + system.commands.len() + instance.slots.len() + INSTANCE_COST;
        }
    }

    /// Resets the counts for another pass, and keeps what is known about the model.
    pub(super) fn restarted(self) -> Self {
        Totals { instances: 0, excluded: 0, states: 0, cost: 0, branching: 0, ..self }
    }
}

impl Engine for Sweep<'_> {
    fn decide(
        &self,
        properties: &[PropertyId],
        purpose: Purpose,
        budget: &Budget,
        report: &mut dyn FnMut(Early),
    ) -> Result<Vec<Result<Provisional, Bug>>, Failure> {
        let model = self.model;
        if model.plain.is_some()
            && let Some(prover) = &self.prover
        {
            let support = Vacuity::default().support(model, Coverage::Some);
            let decide = |&id| Ok(Provisional::new(prover.decide_on_system(id, budget)?, support.clone()));
            return Ok(properties.iter().map(decide).collect());
        }

        let (selected, coverage) = self.searched_instances();
        let mut tasks = Vec::new();
        for &id in properties {
            let mut task = Task { purpose, ..self.task(id)? };
            // A search that can prove the property also finds the weakest fairness that suffices.
            if coverage == Coverage::All
                && let Goal::Temporal(temporal) = task.goal
            {
                task.assumptions = model.assumptions(temporal);
            }
            tasks.push(task);
        }

        let totals = match coverage {
            Coverage::All => self.pass(&selected, None, &mut tasks, budget)?,
            Coverage::Some => self.search_and_prove(&selected, properties, &mut tasks, budget, report)?,
        };
        if totals.is_vacuous() && coverage == Coverage::All && tasks.iter().any(Task::is_open) {
            return Err(model.no_initial_state(&selected.components(&model.core.system)));
        }

        // Some results may have been reported already, so all carry the warnings. The driver prints each once.
        let warnings = self.warnings(&tasks, &totals, &selected, coverage);
        Ok(tasks.into_iter().map(|task| self.finish(task, &totals, &selected, coverage, &warnings)).collect())
    }
}

impl<'a> Sweep<'a> {
    /// Returns the instances to search, and whether these are all that a verdict is about.
    fn searched_instances(&self) -> (Selected, Coverage) {
        let model = self.model;
        if let Some(selected) = &model.selected {
            return (selected.clone(), Coverage::All);
        }

        let system = &*model.core.system;
        let smallest = usize::try_from(smallest_size(system)).unwrap_or(MAX_SIZE).min(MAX_SIZE);
        if let Some(largest) = largest_size(system).filter(|size| *size <= MAX_SIZE) {
            return (Selected::Sizes(smallest..=largest), Coverage::All);
        }

        // If the assumptions exclude most of the usual sizes, the search starts after them.
        let admitted = model.first_admitted_size(smallest..=MAX_SIZE);
        let first = admitted.filter(|size| *size > smallest + SWEEP_SIZES / 2).unwrap_or(smallest);
        (Selected::Sizes(first..=(first + SWEEP_SIZES).min(MAX_SIZE)), Coverage::Some)
    }

    /// Returns the warnings about the model after the last pass.
    fn warnings(
        &self,
        tasks: &[Task<'_>],
        totals: &Totals,
        selected: &Selected,
        coverage: Coverage,
    ) -> Vec<Diagnostic> {
        let mut warnings = Vec::new();
        if !totals.has_initial_state
            || tasks.iter().any(|task| matches!(task.attempt, Some(Attempt::Proved(_))))
        {
            warnings.extend(totals.vacuity.warning(self.model));
        }

        // A search that ends at its last counterexample may not have tried every action.
        let is_searched =
            |task: &Task<'_>| task.result.is_none() && (coverage == Coverage::All || !self.is_typed(task));
        if tasks.iter().any(is_searched) && self.model.selected.is_none() && totals.has_initial_state {
            let covered = tasks.iter().filter_map(|task| task.limit.as_ref()).map(|(_, size)| size - 1).min();
            warnings.extend(
                self.never_enabled(totals, covered.is_none_or(|size| size > *selected.sizes().start())),
            );
        }
        warnings
    }

    /// Returns the result of a task after the last pass.
    fn finish(
        &self,
        mut task: Task<'_>,
        totals: &Totals,
        selected: &Selected,
        coverage: Coverage,
        warnings: &[Diagnostic],
    ) -> Result<Provisional, Bug> {
        let support = if coverage == Coverage::All && task.is_open() {
            let reason = "the model has finitely many instances and all their reachable states were visited";
            let proof = task.tally.proof(totals.instances - totals.excluded);
            task.attempt = Some(Attempt::Proved(Box::new(self.proved(&task, proof, None, reason))));
            let excludes_faults = !totals.has_fault && !task.tally.is_incomplete;
            Support { excludes_faults, ..totals.vacuity.support(self.model, Coverage::All) }
        } else {
            totals.vacuity.support(self.model, Coverage::Some)
        };

        let mut result = match self.verdict(&task, totals) {
            Some(decided) => decided?,
            None => {
                let mut result = self.unknown(&task, selected, &totals.vacuity, coverage == Coverage::Some);
                if !totals.is_vacuous()
                    && let Some(Attempt::Failed { remarks, details }) = task.attempt.take()
                {
                    result.remarks.extend(remarks);
                    result.details.extend(details);
                }
                result.remarks.extend(self.unused_reductions(&task));
                CheckResult { elapsed: task.elapsed, ..result }
            }
        };

        if self.options.cluster.is_some() && matches!(task.goal, Goal::Temporal(_)) {
            result.details.push(Detail::not_distributed());
        }
        result.warnings.retain(|warning| !warnings.contains(warning));
        result.warnings.extend_from_slice(warnings);
        Ok(Provisional::new(result, support))
    }

    /// Returns the proof or the counterexample of a task, if it has one.
    pub(super) fn verdict(&self, task: &Task<'_>, totals: &Totals) -> Option<Decided> {
        let mut result = match (&task.result, &task.attempt) {
            (Some(Err(bug)), _) => return Some(Err(bug.clone())),
            (Some(Ok(_)), Some(Attempt::Proved(_))) => {
                return Some(Err(Bug::new(format!(
                    "`{}` has a proof and a counterexample",
                    task.property.name
                ))));
            }
            (Some(Ok(violated)), _) => violated.clone(),
            (None, _) if totals.is_vacuous() => return None,
            (None, Some(Attempt::Proved(proved))) => (**proved).clone(),
            (None, _) if self.is_typed(task) => {
                let reason = "no step reads through an optional reference \
                    and every assigned value and every index is in its type";
                self.proved(task, Proof::new(BY_TYPES, CheckedBy::None), Some(AnyProof::Types), reason)
            }
            (None, _) => return None,
        };

        if let Status::Proved { .. } = result.status {
            result.warnings.extend(totals.vacuity.warning(self.model));
        }
        result.remarks.extend(self.unused_reductions(task));
        Some(Ok(CheckResult { elapsed: task.elapsed, ..result }))
    }

    /// Returns the result for a proof without an invariant.
    fn proved(
        &self,
        task: &Task<'_>,
        proof: Proof,
        certificate: Option<AnyProof>,
        reason: &str,
    ) -> CheckResult {
        let evidence = Evidence { certificate, explanation: vec![reason.to_owned()], ..Evidence::default() };
        let mut result =
            CheckResult { evidence: Some(Arc::new(evidence)), ..self.result(task, proof.into()) };
        if let Goal::Temporal(temporal) = task.goal
            && let Some(weakest) = task.assumptions.first()
        {
            result.scope.settings.fairness = self.model.level_of(temporal, weakest);
        }
        result
    }

    pub(super) fn task(&self, id: PropertyId) -> Result<Task<'a>, Failure> {
        let (property, goal) = self.model.get(id)?;
        Ok(Task::new(property, goal))
    }

    /// Whether the property is `fault`, and holds by the types.
    pub(super) fn is_typed(&self, task: &Task<'_>) -> bool {
        matches!(task.goal, Goal::Safety(Violation::Fault)) && !self.model.protocol.can_fault()
    }

    /// Whether a search of all sizes has nothing left to do for `task`. It goes on for a proved property while some
    /// action has not been enabled, so that the warning about such actions is reliable.
    pub(super) fn is_settled(&self, task: &Task<'_>, totals: &Totals) -> bool {
        let is_tested = task.purpose == Purpose::Premise
            || !self.reports_idle_actions()
            || totals.was_enabled.iter().all(|was| *was);
        task.result.is_some()
            || self.is_typed(task) && totals.has_initial_state
            || matches!(task.attempt, Some(Attempt::Proved(_))) && is_tested && totals.has_initial_state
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
        self.pass_from(Totals::new(self.model), selected, allowance, tasks, budget)
    }

    /// Like [`Sweep::pass`], with what an earlier search has found.
    pub(super) fn pass_from(
        &self,
        mut totals: Totals,
        selected: &Selected,
        allowance: Option<usize>,
        tasks: &mut [Task<'_>],
        budget: &Budget,
    ) -> Result<Totals, Failure> {
        let model = self.model;
        let mut instances =
            selected.all(&model.core.system, model.signature(tasks.iter().map(|task| task.goal)));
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
                    match model.encode(&unfolded, &limits)? {
                        Ok(encoded) => Ok(self.visit(&unfolded, &encoded, tasks, &limits, &mut totals)?),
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
        for task in tasks {
            if let Some((why, size)) = task.inconclusive.take() {
                let why = task.limit.take().map_or(why, |(limit, _)| limit);
                task.limit = Some((why, size));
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
            Goal::Safety(Violation::Condition(Expr::condition(ExprKind::Or(Vec::new()), Span::default())));
        let counter = Task::new(&self.model.properties[0], &never);
        let mut all = tasks.iter().cloned().chain([counter]).collect_vec();
        let totals = self.pass(selected, Some(allowance), &mut all, budget)?;
        let incomplete = all.pop().and_then(|counter| counter.limit).map(|(limit, _)| limit);
        for (task, done) in tasks.iter_mut().zip(all) {
            task.result = done.result;
            task.limit = done.limit;
        }
        Ok(Totals { incomplete, ..totals })
    }

    /// Checks the open tasks in one instance.
    fn visit(
        &self,
        unfolded: &Instance,
        encoded: &Encoded<'_>,
        tasks: &mut [Task<'_>],
        limits: &Limits<'_>,
        totals: &mut Totals,
    ) -> Result<(), Failure> {
        limits.budget.progress.enter(Phase::Exploring);
        // Distributed searches come first, so that no process waits while another runs a local one.
        let searched = self.check_safety(encoded, tasks, limits);
        for task in tasks.iter_mut().filter(|task| task.is_open()) {
            if let Goal::Marking(target) = task.goal {
                let describe =
                    |sequence| self.model.violated_on_net(task.property, None, encoded.net, &sequence);
                let found = net::search_marking(encoded.net, target, limits)
                    .and_then(|found| found.try_map(describe));
                task.record(found, unfolded.tree.size(), limits.budget);
                task.tally.is_incomplete = true;
            }
        }
        totals.instances += 1;
        totals.excluded += usize::from(encoded.is_excluded());
        totals.has_initial_state |= encoded.has_initial_state();
        totals.vacuity.record(self.model, encoded);
        if let Some(searched) = &searched {
            totals.add(searched, encoded);
        }

        let is_temporal = |task: &&mut Task<'_>| task.is_open() && matches!(task.goal, Goal::Temporal(_));
        let mut temporal = tasks.iter_mut().filter(is_temporal).collect_vec();
        let max_states = limits.max_states.min(self.options.max_states.unwrap_or(temporal::MAX_STATES));
        let limits = &Limits { max_states, job: None, ..*limits };
        self.check_temporal(unfolded, encoded, &mut temporal, limits, totals)?;
        temporal.retain(|task| task.is_open());
        if !temporal.is_empty() {
            // A temporal search counts pairs of states, and may not reach every runtime error.
            let reachable = searched
                .filter(Searched::is_exhaustive)
                .unwrap_or_else(|| encoded.search(&[], Reduction::default(), limits));
            totals.has_fault |= reachable.faulty > 0;
            temporal.into_iter().for_each(|task| task.tally.add(&reachable));
        }
        for command in encoded.commands.iter().flat_map(|commands| commands.system.enabled_so_far()) {
            if let Some(Origin::Action(action)) = command.origin {
                totals.was_enabled[action] = true;
            }
        }
        Ok(())
    }

    /// Checks the open safety properties in one search, unless there is no need for it.
    fn check_safety(
        &self,
        encoded: &Encoded<'_>,
        tasks: &mut [Task<'_>],
        limits: &Limits<'_>,
    ) -> Option<Searched<CheckResult>> {
        let mut open = Vec::new();
        let mut wanted = Vec::new();
        for task in tasks.iter_mut().filter(|task| task.is_open()) {
            if let Goal::Safety(violation) = task.goal {
                wanted.push(Wanted { property: task.property, violation });
                open.push(task);
            }
        }
        let searched = match self.model.selected {
            Some(_) if wanted.is_empty() => return None,
            Some(_) => encoded.search_reduced(&wanted, &self.options, limits),
            // For all sizes, this search also measures the cost of the instance.
            None => encoded.search(&wanted, reduction(&self.options), limits),
        };
        for (task, found) in open.into_iter().zip(&searched.found) {
            task.record(found.clone(), encoded.net.components().len(), limits.budget);
            task.tally.add(&searched);
            if searched.is_stubborn
                && let Some(Ok(violated)) = &mut task.result
            {
                violated
                    .remarks
                    .push("with stubborn sets, the counterexample may not be a shortest one".to_owned());
            }
        }
        Some(searched)
    }

    /// Checks temporal properties, on the commands of the instance.
    fn check_temporal(
        &self,
        unfolded: &Instance,
        encoded: &Encoded<'_>,
        tasks: &mut [&mut Task<'_>],
        limits: &Limits<'_>,
        totals: &mut Totals,
    ) -> Result<(), Failure> {
        let grounded;
        let commands = match &encoded.commands {
            _ if tasks.is_empty() => return Ok(()),
            Some(commands) => Ok(commands),
            None => {
                grounded = self.model.prepare(unfolded, limits)?;
                grounded.as_ref()
            }
        };
        for task in tasks {
            let found = match (task.goal, commands) {
                (Goal::Temporal(Temporal::Ltl(_)), _) if self.model.selected.is_none() => {
                    Ok(Finding::Unknown(only_on_instances()))
                }
                (_, Err(limit)) => Ok(Finding::Unknown(limit.clone())),
                (Goal::Temporal(temporal), Ok(commands)) => {
                    self.model.check_temporal(task, temporal, commands, limits, totals)?
                }
                (Goal::Safety(_) | Goal::Marking(_), _) => unreachable!("the properties are temporal"),
            };
            task.record(found, unfolded.tree.size(), limits.budget);
        }
        Ok(())
    }

    /// Returns a remark for each requested reduction that does not apply to the search for `task`.
    fn unused_reductions(&self, task: &Task<'_>) -> Vec<String> {
        let Goal::Safety(violation) = task.goal else { return Vec::new() };
        let wanted = reduction(&self.options);
        let mut remarks = Vec::new();
        if wanted.stubborn && self.model.plain.is_none() {
            remarks.push("stubborn sets were not used: the model has variables or actions");
        } else if wanted.stubborn
            && !wanted.sound_for(&[&net_error(task.property, violation).formula]).stubborn
        {
            remarks.push("stubborn sets were not used: they preserve only deadlocks");
        }
        if wanted.symmetry && self.model.signature([task.goal]).has_order() {
            remarks
                .push("symmetry was not used: the model or the property depends on the order of components");
        }
        remarks.into_iter().map(str::to_owned).collect()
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
        let evidence = Evidence { explored_up_to: covered, ..Evidence::default() };
        let mut result =
            CheckResult { evidence: Some(Arc::new(evidence)), ..self.result(task, unknown.into()) };
        result.advice.extend(task.advice.clone());
        result.details.extend(
            covered.map(|size| Detail::verbose("explored-up-to", format!("size {size}")).with_value(size)),
        );
        result
    }

    /// Whether each action that never fires gets a warning. Such actions are common in imported files, but where numbers
    /// are approximated, the warning shows whether a proof is vacuous.
    fn reports_idle_actions(&self) -> bool {
        !self.model.dialect.is_imported || self.model.protocol.numbers.are_approximated()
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
        // Otherwise a model gets a single warning, and only if it cannot take any step.
        let is_stuck = !totals.was_enabled.iter().any(|was_enabled| *was_enabled);
        idle.map(warn)
            .take(if self.reports_idle_actions() { usize::MAX } else { usize::from(is_stuck) })
            .collect()
    }
}

/// A number of states, summed over instances.
#[derive(Clone, Copy, Default)]
struct Tally {
    states: usize,
    /// Whether symmetric states were counted once in some instance.
    is_reduced: bool,
    /// Whether the symmetry reduction was partial in some instance.
    is_partially_reduced: bool,
    /// Whether the states of some instance were not counted.
    is_incomplete: bool,
}

impl Tally {
    fn add(&mut self, searched: &Searched<CheckResult>) {
        self.states += searched.states;
        self.is_reduced |= !searched.families.is_empty();
        self.is_partially_reduced |= searched.is_partially_reduced;
        self.is_incomplete |= searched.incomplete.is_some();
    }

    /// The proof by visiting these states of this many `instances`.
    fn proof(self, instances: usize) -> Proof {
        if self.is_incomplete {
            return Proof::new("exhaustive search", CheckedBy::None);
        }
        let instances = (instances > 1).then(|| plural(instances, "instance"));
        let mut states = plural(self.states, "state");
        if self.is_partially_reduced {
            states += " under partial symmetry reduction";
        } else if self.is_reduced {
            states += " up to symmetry";
        }
        Proof::new(instances.into_iter().chain([states]).join(", "), CheckedBy::None)
    }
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
