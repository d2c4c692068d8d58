//! The one step from a proof to the verdict `proved`, for every engine and every scope.
//!
//! Engines work on a model in which a step with a runtime error does not fire, and in which an instance may have no
//! initial state. So an [`Engine`] returns only [`Provisional`] results. [`conclude`] is the only function that unwraps
//! one, and [`Concluder`], which calls it, is the only [`Checker`] of rewriting systems.

use std::time::Duration;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Instant, Outcome};
use paramcheck_driver::schedule::Method;
use paramcheck_driver::text;
use paramcheck_interface::{
    Advice, Assumption, Bug, CheckResult, CheckedBy, Checker, Decided, Detail, Failure, Inclusion, Options,
    PropertyId, Reason, Status, Unknown, Verdict,
};
use paramcheck_rewriting_certificate::data::document::AnyProof;
use paramcheck_rewriting_certificate::premise::{Start, every_instance_starts};
use paramcheck_rewriting_protocol::local_deadlock::LOCAL_DEADLOCK;
use paramcheck_rewriting_protocol::lower::FAULT;
use paramcheck_rewriting_protocol::property::{DEADLOCK, Goal};
use paramcheck_rewriting_search::starts::Starts;
use paramcheck_rewriting_search::starts::limit::SizeRecord;
use paramcheck_rewriting_search::sweep::ranges_beyond_bounds;
use rustc_hash::FxHashMap;

use super::local_deadlock::{StuckComponent, limits, refer_to_local_deadlock, stuck_component};
use super::vacuity::sizes::SizeTest;
use super::vacuity::{Findings, false_premise};
use super::{admitted, default_bounds, idle_components};
use crate::evidence::{Evidence, Premises};
use crate::model::RewritingModel;

/// The claim of a proof that lacks one of `fault`.
const UP_TO_FAULT: &str = "the property holds up to the first runtime error";

/// A result as an engine returns it. A proof in it says nothing about runtime errors and initial states.
#[derive(Clone)]
pub(crate) struct Provisional {
    result: CheckResult,
    support: Support,
}

/// The facts that an engine has established about the scope of a result.
#[derive(Clone)]
pub(crate) struct Support {
    /// An initial state of an instance in the scope.
    pub(crate) start: Option<Start>,
    /// Whether an instance in the scope may have no initial state, although `assume` allows it.
    pub(crate) may_exclude_instances: bool,
    /// If so, the instances that the engine has seen.
    pub(crate) searched: SizeRecord,
    /// Whether the bounds are known to exclude no initial state of an instance in the scope.
    pub(crate) has_all_starts: bool,
    /// Whether the proof also shows that no runtime error is reachable, as an exhaustive search can.
    pub(crate) excludes_faults: bool,
    /// Whether the proof covers all runs of a model with infinite types: it is by rankings, or the bounds exclude no run.
    pub(crate) has_all_runs: bool,
}

/// The instances of a scope that have been recorded.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Coverage {
    All,
    Some,
}

impl Support {
    /// Returns the facts about initial states that a proof can rely on.
    pub(crate) fn new(model: &RewritingModel, starts: &Starts, coverage: Coverage) -> Support {
        let protocol = &model.protocol;
        // An instance with an initial state may lack one for other values of the parameters, or with exact numbers.
        let has_seen_all = coverage == Coverage::All
            && model.free_parameters().next().is_none()
            && !protocol.numbers.are_approximated();
        let all_start = (starts.vacuous.is_empty()
            || !has_seen_all && !protocol.value_sorts.computed_starts.is_empty())
            && (has_seen_all || *model.every_instance_starts.get_or_init(|| every_instance_starts(protocol)));

        // An instance that has an initial state includes its computed initial values.
        let has_computed_starts = protocol.value_sorts.computed_starts.is_empty()
            || coverage == Coverage::All && starts.vacuous.is_empty();
        Support {
            start: starts.start(protocol),
            may_exclude_instances: !all_start,
            searched: if all_start { SizeRecord::default() } else { starts.by_sizes.clone() },
            has_all_starts: has_computed_starts && !protocol.value_sorts.has_free_start,
            excludes_faults: false,
            has_all_runs: false,
        }
    }
}

impl Provisional {
    pub(crate) fn new(result: CheckResult, support: Support) -> Self {
        Provisional { result, support }
    }

    /// Whether the engine has found a proof.
    pub(crate) fn has_proof(&self) -> bool {
        self.result.verdict() == Verdict::Proved
    }

    /// Returns the reason, if the engine has found neither a proof nor a counterexample.
    pub(crate) fn unknown(&self) -> Option<&Unknown> {
        if let Status::Unknown { unknown } = &self.result.status { Some(unknown) } else { None }
    }

    pub(crate) fn elapsed(&self) -> Duration {
        self.result.elapsed
    }

    /// Returns the result if it is a counterexample, which needs no premises.
    pub(crate) fn into_violation(self) -> Option<CheckResult> {
        (self.result.verdict() == Verdict::Violated).then_some(self.result)
    }

    /// Whether the verdict depends on a separate result for `fault`.
    fn needs_fault(&self, model: &RewritingModel) -> bool {
        self.has_proof()
            && !self.support.excludes_faults
            && model.can_fault
            && !model.is_fault(&self.result.property)
    }
}

/// Turns an engine's result into a verdict. `fault` is the result for that property in the same scope.
///
/// # Errors
/// A proof needs the result for `fault`, but there is none.
pub(crate) fn conclude(
    model: &RewritingModel,
    provisional: Provisional,
    fault: Option<&Provisional>,
) -> Decided {
    let needs_fault = provisional.needs_fault(model);
    let Provisional { mut result, support } = provisional;
    let Status::Proved { proof } = &mut result.status else { return Ok(result) };

    // Without an initial state, even `false` is an invariant.
    let Some(start) = support.start else {
        return Ok(withdrawn(result, super::unknown::no_start()));
    };

    // A run that never reaches its goal may leave every bound.
    let id =
        model.find(&result.property.name).ok_or_else(|| Bug::new("a proof is about an unknown property"))?;
    if let (property, goal @ Goal::Temporal(temporal)) = model.get(id)?
        && model.protocol.has_value_sorts()
        && !support.has_all_runs
    {
        let cause = match ranges_beyond_bounds(&model.protocol, goal) {
            true => "the property ranges over values beyond the bounds",
            false => "runs may exceed the bounds",
        };
        let text = format!("not proved, because {cause}; no counterexample was found");
        model.state_fairness(temporal, &mut result.scope);
        let mut result = withdrawn(result, Unknown::new(Reason::Bounded, text));
        if temporal.goal().is_some() {
            let command = vec!["check".to_owned(), "--property".to_owned(), model.request(property)];
            let text = "for a proof that needs no bounds, or the reason why there is none:".to_owned();
            result.advice.push(Advice { text, command });
        }
        return Ok(result);
    }

    // A runtime error hides the runs that go on after it.
    let mut fault_certificate = (!model.can_fault).then_some(AnyProof::Types);
    if needs_fault {
        let fault = &fault.ok_or_else(|| Bug::new("a proof lacks the result for `fault`"))?.result;
        assert_eq!(fault.property.name, FAULT);
        result.elapsed = result.elapsed.max(fault.elapsed);
        let Status::Proved { proof: premise } = &fault.status else {
            return Ok(up_to_fault(model, result, fault));
        };
        assert_eq!(fault.scope.extent, result.scope.extent, "both proofs cover the same instances");

        if premise.checked_by == CheckedBy::OtherVerifier && proof.checked_by != CheckedBy::OtherVerifier {
            proof.method += &format!("; `{FAULT}` by {}", premise.method.trim_start_matches("by "));
        }
        if proof.checked_by != CheckedBy::OtherVerifier
            && matches!(premise.checked_by, CheckedBy::None | CheckedBy::OtherVerifier)
        {
            proof.checked_by = premise.checked_by;
        }
        fault_certificate = Evidence::of(fault).and_then(Evidence::certificate);
    }

    // The scope already has the `assume` declarations and the fairness.
    result.scope.assumption = support.may_exclude_instances.then_some(Assumption::InitialState);
    if let Some(evidence) = Evidence::of(&result) {
        evidence.premises.get_or_init(|| Premises { start, fault: fault_certificate });
    }
    Ok(result)
}

/// Replaces a proof by an unknown result.
fn withdrawn(proved: CheckResult, unknown: Unknown) -> CheckResult {
    let CheckResult { property, scope, warnings, elapsed, .. } = proved;
    CheckResult { warnings, elapsed, ..CheckResult::new(property, scope, unknown.into()) }
}

/// Returns the result for a proof in a model whose property `fault` is violated or unknown.
fn up_to_fault(model: &RewritingModel, proved: CheckResult, fault: &CheckResult) -> CheckResult {
    let (unknown, hint) = match &fault.status {
        Status::Violated { .. } => (
            Unknown::new(Reason::RuntimeError, format!("{UP_TO_FAULT}, and one is reachable")),
            "fix the runtime error first; to see its trace:",
        ),
        Status::Unknown { unknown } => (
            unknown.quoted(&format!("{UP_TO_FAULT}, but `fault` is unknown ("), ")"),
            "prove that there is no runtime error:",
        ),
        Status::Proved { .. } => unreachable!("the premise fails"),
    };
    let mut result = withdrawn(proved, unknown);

    if let Some(trace) = fault.trace() {
        let lines = [
            format!("reachable {}, {}", text::claimed_scope(fault), text::length(trace)),
            text::end(&trace.end),
        ];
        result.details.push(Detail::new("fault", [&lines[..], &fault.remarks].concat().join("\n")));
    }
    if fault.verdict() == Verdict::Unknown {
        result.remarks.clone_from(&fault.remarks);
        result.details.extend(fault.details.iter().filter(|detail| !detail.is_verbose).cloned());
        result.advice.extend(fault.advice.iter().filter(|advice| advice.command.is_empty()).cloned());
    }
    let mut command = ["check", "--property", FAULT].map(str::to_owned).to_vec();
    command.extend(model.selected.iter().flat_map(|selected| selected.options(&model.core.system)));
    result.advice.push(Advice { text: hint.to_owned(), command });
    result
}

/// The reason why an engine is asked.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// The user sees the results, and their warnings.
    Report,
    /// Only the verdicts matter.
    Premise,
}

/// A result that is known while the engine works on other properties.
pub(crate) struct Early {
    pub(crate) id: PropertyId,
    pub(crate) provisional: Provisional,
    pub(crate) timing: Timing,
}

/// The time at which an [`Early`] result may be shown.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Timing {
    Now,
    /// It may have to carry warnings that are found later.
    Later,
    /// Now, but only as an interim result: the property is still open.
    Interim,
}

/// A method that searches for proofs and counterexamples.
pub(crate) trait Engine {
    /// Like [`Checker::decide_and_report`].
    fn decide(
        &self,
        properties: &[PropertyId],
        purpose: Purpose,
        budget: &Budget,
        report: &mut dyn FnMut(Early),
    ) -> Result<Vec<Result<Provisional, Bug>>, Failure>;

    /// Whether [`Engine::decide`] also reports `fault` if a proof needs it.
    fn includes_fault(&self) -> bool {
        false
    }

    /// Decides one property that the user has not asked for.
    fn decide_premise(&self, id: PropertyId, budget: &Budget) -> Result<Provisional, Failure> {
        let results = self.decide(&[id], Purpose::Premise, budget, &mut |_| {})?;
        Ok(results.into_iter().next().ok_or_else(|| Bug::new("the property has no result"))??)
    }
}

/// The checker of a model: an engine whose results go through [`conclude`].
pub(crate) struct Concluder<'a> {
    pub(crate) model: &'a RewritingModel,
    pub(crate) engine: Box<dyn Engine + 'a>,
    /// The name and the options of the engine.
    pub(crate) name: String,
    pub(crate) options: Options<'a>,
}

impl Checker for Concluder<'_> {
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        self.decide_and_report(properties, budget, &mut |_, _| {})
    }

    fn decide_and_report(
        &mut self,
        properties: &[PropertyId],
        budget: &Budget,
        report: &mut dyn FnMut(PropertyId, CheckResult),
    ) -> Result<Vec<Decided>, Failure> {
        let model = self.model;
        let fault_position = properties.iter().position(|id| Some(*id) == model.find(FAULT));
        let mut call = Call {
            checker: self,
            properties,
            budget,
            fault: None,
            hidden_step: None,
            all_instances_start: None,
            sizes: SizeTest::default(),
            reviews: FxHashMap::default(),
            counterexamples: FxHashMap::default(),
        };

        // If the engine works on `fault` anyway, early proofs wait for it.
        let mut waiting = Vec::new();
        let engine_budget = &default_bounds::engine_budget(self, budget);
        let results = self.engine.decide(properties, Purpose::Report, engine_budget, &mut |early| {
            if early.timing == Timing::Interim {
                assert!(early.provisional.result.stop().is_some(), "an interim result has no verdict");
                return report(early.id, early.provisional.result);
            }

            if model.is_fault(&early.provisional.result.property) {
                call.fault = Some(early.provisional.clone());
            }
            waiting.extend(Some(early).filter(|early| properties.contains(&early.id)));
            let is_due = fault_position.is_none() && !self.engine.includes_fault() || call.fault.is_some();
            for early in waiting.extract_if(.., |early| is_due || !early.provisional.needs_fault(model)) {
                // A failure recurs when the same result is concluded below.
                if let Ok(result) = call.finish(early.id, early.provisional)
                    && early.timing == Timing::Now
                    && result.stop().is_none()
                {
                    report(early.id, result);
                }
            }
        })?;

        if let Some(position) = fault_position {
            call.fault = Some(results[position].clone()?);
        }
        let mut decided = Vec::new();
        let mut proved = Vec::new();
        for (&id, result) in properties.iter().zip(results) {
            decided.push(match result {
                Ok(provisional) => {
                    proved.extend(provisional.has_proof().then_some(decided.len()));
                    Ok(default_bounds::or_searched(self, id, call.finish(id, provisional)?, budget)?)
                }
                Err(bug) => Err(bug),
            });
        }

        // This comes last, since it may take the remaining time.
        for position in proved {
            if let Ok(result) = &mut decided[position] {
                default_bounds::prove_all_sizes(self, properties[position], result, budget)?;
            }
        }
        Ok(decided)
    }
}

/// The state of one call to a [`Concluder`].
struct Call<'a> {
    checker: &'a Concluder<'a>,
    properties: &'a [PropertyId],
    budget: &'a Budget,
    fault: Option<Provisional>,
    /// The result of [`default_bounds::hidden_step`], once it is needed.
    hidden_step: Option<Option<Unknown>>,
    /// The result of [`admitted::all_instances_start`], once it is needed.
    all_instances_start: Option<bool>,
    sizes: SizeTest,
    /// The review of each proof so far. A result can be concluded more than once.
    reviews: FxHashMap<PropertyId, Review>,
    /// The results of [`idle_components::confirmed`] so far.
    counterexamples: FxHashMap<PropertyId, CheckResult>,
}

/// The findings about one proof.
struct Review {
    premise: Findings,
    stuck: Option<StuckComponent>,
    /// The time that they took.
    time: Duration,
}

impl Call<'_> {
    /// Extends a proof within default bounds to the unbounded model, or else withdraws it.
    fn without_bounds(
        &mut self,
        id: PropertyId,
        mut result: CheckResult,
        has_all_starts: bool,
    ) -> Result<CheckResult, Failure> {
        let model = self.checker.model;
        let (property, goal) = model.get(id)?;
        let bounded = |text: &str| Some(Unknown::new(Reason::Bounded, text));
        let excess = match goal {
            // `conclude` has required all runs for a temporal property.
            Goal::Temporal(_) => None,
            _ if model.subject().is_typed(goal) => None,
            _ if !model.protocol.parameters.limits.is_empty() => {
                bounded("they limit a `param`, which may exclude sizes")
            }
            _ if !has_all_starts => bounded("initial values may exceed them"),
            _ if model.with_free_witness.contains(&property.name) => {
                bounded("the property ranges over values beyond them")
            }
            _ => self.hidden_step()?,
        };
        let Some(excess) = excess else {
            result.scope.bounds.iter_mut().for_each(|bound| bound.max = None);
            if !model.protocol.parameters.limits.is_empty() {
                result.scope.symbolic = model.all_parameters(&[]);
            }
            return Ok(result);
        };

        let unknown = excess.quoted("no counterexample within the default bounds, but ", "");
        let mut result = withdrawn(result, unknown);
        let mut command = vec!["check".to_owned()];
        command.extend(self.property_options());
        command.extend(model.selected.iter().flat_map(|selected| selected.options(&model.core.system)));
        let hint = "raise these bounds to search further, or give them to accept the result:";
        result.advice.push(Advice { text: hint.to_owned(), command });
        Ok(result)
    }

    /// Returns the options that select all properties of this call.
    fn property_options(&self) -> Vec<String> {
        let model = self.checker.model;
        let mut options = Vec::new();
        let mut is_default = true;
        for (position, property) in model.properties.iter().enumerate() {
            let is_selected = self.properties.contains(&PropertyId::new(position));
            is_default &= is_selected == (property.inclusion != Inclusion::OnRequest);
            if is_selected {
                let request = model.request(property);
                is_default &= request == property.name;
                options.extend(["--property".to_owned(), request]);
            }
        }
        if is_default { Vec::new() } else { options }
    }

    fn hidden_step(&mut self) -> Result<Option<Unknown>, Failure> {
        if self.hidden_step.is_none() {
            self.hidden_step = Some(default_bounds::hidden_step(self.checker, self.budget)?);
        }
        Ok(self.hidden_step.clone().flatten())
    }

    /// Concludes a result, after deciding `fault` if necessary.
    fn finish(&mut self, id: PropertyId, mut provisional: Provisional) -> Result<CheckResult, Failure> {
        let Concluder { model, engine, name, options } = self.checker;
        if provisional.result.property.name == LOCAL_DEADLOCK && provisional.result.trace().is_some() {
            return self.confirm_stuck_component(id, provisional.result);
        }

        // A runtime error also hides runs from a bounded or random search. A simulation meets it by itself.
        let is_random = name == Method::Random.name() && options.max_work.is_none();
        let is_bounded = (options.max_steps.is_some() || is_random)
            && options.simulate.is_none()
            && model.can_fault
            && !model.is_fault(&provisional.result.property)
            && matches!(&provisional.result.status, Status::Unknown { unknown } if unknown.reason == Reason::Bounded);
        if (is_bounded || provisional.needs_fault(model)) && self.fault.is_none() {
            let fault = model.find(FAULT).ok_or_else(|| Bug::new("the model lacks the property `fault`"))?;
            self.fault = Some(engine.decide_premise(fault, self.budget)?);
        }

        if provisional.has_proof() && provisional.support.may_exclude_instances {
            let all_start = || admitted::all_instances_start(model, self.budget);
            provisional.support.may_exclude_instances =
                !*self.all_instances_start.get_or_insert_with(all_start);
        }

        let has_all_starts = provisional.support.has_all_starts;
        let searched = std::mem::take(&mut provisional.support.searched);
        let mut result = conclude(model, provisional, self.fault.as_ref())?;
        if is_bounded && self.fault.as_ref().is_some_and(|fault| fault.result.trace().is_some()) {
            result = withdrawn(result, Unknown::runtime_error());
        }
        if options.max_steps.is_some() {
            default_bounds::qualify_bounded_runs(model, &mut result);
        }
        if result.verdict() == Verdict::Proved && model.has_default_bound {
            result = self.without_bounds(id, result, has_all_starts)?;
        }
        if result.verdict() != Verdict::Violated {
            result.warnings.extend(model.skipped_by_bounds(self.budget));
        }
        if result.verdict() != Verdict::Proved {
            return Ok(result);
        }

        self.review(id, &mut result, searched)?;

        // This record survives the end of the process, but cannot hold an assumption. If engines disagree, the
        // replayed counterexample stays.
        let progress = &self.budget.progress;
        let is_unconditional = result.scope.assumption.is_none() && result.property.vacuity.is_none();
        if is_unconditional && progress.outcome(&result.property.name).is_none() {
            progress.record(&result.property.name, Outcome::Proved);
        }
        Ok(result)
    }

    /// Returns the result for a counterexample to `local_deadlock`.
    fn confirm_stuck_component(
        &mut self,
        id: PropertyId,
        result: CheckResult,
    ) -> Result<CheckResult, Failure> {
        let warnings = result.warnings.clone();
        let confirmed = match self.counterexamples.remove(&id) {
            Some(known) => known,
            None => idle_components::confirmed(self.checker, id, result, self.budget)?,
        };
        self.counterexamples.insert(id, confirmed.clone());
        Ok(CheckResult { warnings, ..confirmed })
    }

    /// Adds to a `proved` result what it leaves out, and the reason why it is vacuous if there is one.
    fn review(&mut self, id: PropertyId, proved: &mut CheckResult, searched: SizeRecord) -> Result<(), Bug> {
        let Concluder { model, options, .. } = self.checker;
        let is_local_checked = model.find(LOCAL_DEADLOCK).is_some_and(|id| self.properties.contains(&id));
        let is_only_global = proved.property.name == DEADLOCK && !is_local_checked;
        let review = self.reviews.entry(id).or_insert_with(|| {
            let begin = Instant::now();
            let is_known = proved.property.vacuity.is_some();
            let premise = if is_known { Findings::default() } else { false_premise(model, id, self.budget) };
            let stuck = if is_only_global { stuck_component(model, self.budget) } else { None };
            Review { premise, stuck, time: begin.elapsed() }
        });

        let begin = Instant::now();
        if proved.scope.assumption.is_some() {
            self.sizes.run(model, searched, self.budget).add_to(proved);
        }
        review.premise.clone().add_to(proved);
        if model.selected.is_none() {
            proved.elapsed += review.time + begin.elapsed();
        }

        proved.remarks.extend(limits(&model.protocol, model.get(id)?.1));
        if is_only_global {
            refer_to_local_deadlock(model, proved, review.stuck.as_ref(), options.has_named_properties);
        }
        Ok(())
    }
}
