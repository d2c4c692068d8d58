//! The one step from a proof to the verdict `proved`, for every engine and every scope.
//!
//! Engines work on a model in which a step with a runtime error does not fire, and in which an instance may have no
//! initial state. Take `action up() { assert n == 0; n += 1; }`. An engine proves `n < 2`, but only because the second
//! `up` fails. And with `init x & !x`, it proves everything. So an engine sends only [`Provisional`] results, and
//! [`conclude`] is the only function that unwraps a proof from one. In both examples, it returns *unknown*.
//!
//! The scope of its result is final. Later steps may withdraw a proof, but never extend it.

mod bounds;

use std::time::Duration;

use paramcheck_base::limits::Stop;
use paramcheck_driver::text;
use paramcheck_interface::{
    Advice, Assumption, Bug, CheckResult, CheckedBy, Detail, Extent, Failure, Property, PropertyId, Reason,
    Status, Unknown, Verdict,
};
use paramcheck_rewriting_certificate::data::document::AnyProof;
use paramcheck_rewriting_certificate::premise::{Start, every_instance_starts};
use paramcheck_rewriting_protocol::lower::FAULT;
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_search::starts::Starts;
use paramcheck_rewriting_search::starts::limit::SizeRecord;
use paramcheck_rewriting_search::sweep::ranges_beyond_bounds;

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
    /// The limit that has ended the run, if any. The search for an initial state may then not have failed.
    pub(crate) stop: Option<Stop>,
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
    /// Whether the method of the proof is worded with its own preposition, as in `by Spin`. That affects only the
    /// wording.
    pub(crate) has_method_with_by: bool,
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
            stop: None,
            may_exclude_instances: !all_start,
            searched: if all_start { SizeRecord::default() } else { starts.by_sizes.clone() },
            has_all_starts: has_computed_starts && !protocol.value_sorts.has_free_start,
            excludes_faults: false,
            has_all_runs: false,
            has_method_with_by: false,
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

    pub(crate) fn property(&self) -> &Property {
        &self.result.property
    }

    /// Whether the engine has found a counterexample.
    pub(crate) fn is_violated(&self) -> bool {
        self.result.verdict() == Verdict::Violated
    }

    /// Returns the instances that the engine has seen, if some instance may have no initial state.
    pub(crate) fn searched(&self) -> &SizeRecord {
        &self.support.searched
    }

    /// Returns the result unless it has a proof, which needs its premises.
    pub(crate) fn unless_proved(self) -> Option<CheckResult> {
        (!self.has_proof()).then_some(self.result)
    }

    /// Whether the verdict depends on a separate result for `fault`.
    pub(super) fn needs_fault(&self, model: &RewritingModel) -> bool {
        self.has_proof()
            && !self.support.excludes_faults
            && model.can_fault
            && !model.is_fault(&self.result.property)
    }
}

/// The premises that take a search of their own. [`conclude`] asks for each only if a proof depends on it.
pub(crate) trait PremiseSource {
    /// Returns the result for `fault` in the scope of the model.
    fn fault(&mut self) -> Result<&Provisional, Failure>;

    /// Whether every instance is known to have an initial state, because all have been tried.
    fn all_instances_start(&mut self) -> bool;

    /// Returns the reason why the default bounds may hide a step; `None` if they are proved not to.
    fn hidden_step(&mut self) -> Result<Option<Unknown>, Failure>;

    /// Returns the properties that a suggested command must select again. There are none if it checks them by default.
    fn requested(&self) -> &[PropertyId];
}

/// Turns an engine's result into a verdict.
///
/// # Errors
/// The search for a premise fails.
pub(crate) fn conclude(
    model: &RewritingModel,
    provisional: Provisional,
    premises: &mut dyn PremiseSource,
) -> Result<CheckResult, Failure> {
    let has_all_starts = provisional.support.has_all_starts;
    let mut result = with_premises(model, provisional, premises)?;
    if result.scope.max_steps.is_some() {
        bounds::qualify_bounded_runs(model, &mut result);
    }

    if result.verdict() == Verdict::Proved && model.has_default_bound {
        result = bounds::without_bounds(model, result, has_all_starts, premises)?;
    }
    if result.verdict() == Verdict::Proved && model.stands_for_all_sizes {
        result.scope.extent = Extent::AllSizes;
    }
    Ok(result)
}

/// Returns `provisional` as it is unless it has a proof. That stays only if its premises hold within its scope.
fn with_premises(
    model: &RewritingModel,
    provisional: Provisional,
    premises: &mut dyn PremiseSource,
) -> Result<CheckResult, Failure> {
    let needs_fault = provisional.needs_fault(model);
    let Provisional { mut result, support } = provisional;
    let Status::Proved { proof } = &mut result.status else { return Ok(result) };

    // Without an initial state, even `false` is an invariant.
    let Some(start) = support.start else {
        return Ok(withdrawn(result, support.stop.map_or_else(no_start, Unknown::from)));
    };

    // A run that never reaches its goal may leave every bound.
    let id = id_of(model, &result.property)?;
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
        let Provisional { result: fault, support: fault_support } = premises.fault()?;
        assert_eq!(fault.property.name, FAULT);
        result.elapsed = result.elapsed.max(fault.elapsed);
        let Status::Proved { proof: premise } = &fault.status else {
            return Ok(up_to_fault(model, result, fault));
        };
        assert_eq!(fault.scope.extent, result.scope.extent, "both proofs cover the same instances");

        if premise.checked_by == CheckedBy::OtherVerifier && proof.checked_by != CheckedBy::OtherVerifier {
            let by = if fault_support.has_method_with_by { "" } else { "by " };
            proof.method += &format!("; `{FAULT}` {by}{}", premise.method);
        }
        if proof.checked_by != CheckedBy::OtherVerifier
            && matches!(premise.checked_by, CheckedBy::None | CheckedBy::OtherVerifier)
        {
            proof.checked_by = premise.checked_by;
        }
        fault_certificate = Evidence::of(fault).and_then(Evidence::certificate);
    }

    // The scope already has the `assume` declarations and the fairness.
    let may_exclude_instances = support.may_exclude_instances && !premises.all_instances_start();
    result.scope.assumption = may_exclude_instances.then_some(Assumption::InitialState);
    if let Some(evidence) = Evidence::of(&result) {
        evidence.premises.get_or_init(|| Premises { start, fault: fault_certificate });
    }
    Ok(result)
}

fn id_of(model: &RewritingModel, property: &Property) -> Result<PropertyId, Bug> {
    model.find(&property.name).ok_or_else(|| Bug::new("a proof is about an unknown property"))
}

/// The reason why nothing is proved without an initial state.
pub(crate) fn no_start() -> Unknown {
    Unknown::new(Reason::Inconclusive, "not proved, because no initial state was found")
}

/// Replaces a proof by an unknown result.
pub(super) fn withdrawn(proved: CheckResult, unknown: Unknown) -> CheckResult {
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
