//! Short ways to the results of a model, and to their parts.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::reference::ENGINE;
use paramcheck_driver::replay_on;
use paramcheck_interface::{CheckResult, CheckedBy, Model, Options, PropertyId, Reason, Status, Truth};

/// Returns the property with this name.
pub fn id(model: &dyn Model, name: &str) -> PropertyId {
    PropertyId::new(model.properties().iter().position(|property| property.name == name).expect(name))
}

/// Decides properties on at most `max_states` states of the reference semantics, and replays the counterexamples.
pub fn by_reference(model: &dyn Model, ids: &[PropertyId], max_states: usize) -> Vec<CheckResult> {
    let budget = &Budget::unlimited();
    let options = Options { max_states: Some(max_states), ..Options::default() };
    let decided = model.checker(ENGINE, &options).unwrap().decide(ids, budget).unwrap();
    let results: Vec<_> = decided.into_iter().map(Result::unwrap).collect();
    for trace in results.iter().filter_map(CheckResult::trace) {
        assert_eq!(
            replay_on(model, trace, budget).map(|replayed| replayed.truth),
            Ok(Some(Truth::Violated)),
            "{trace:?}"
        );
    }
    results
}

/// Like [`by_reference`], for one property of a model that is known to be small.
pub fn reference(model: &dyn Model, name: &str) -> CheckResult {
    by_reference(model, &[id(model, name)], 1_000_000).remove(0)
}

/// Returns the length of the counterexample, if there is one.
pub fn steps(result: &CheckResult) -> Option<usize> {
    result.trace().map(|trace| trace.steps.len())
}

/// Returns the reason for an unknown verdict.
pub fn reason(result: &CheckResult) -> Option<Reason> {
    if let Status::Unknown { unknown } = &result.status { Some(unknown.reason) } else { None }
}

/// Whether the result is a proof that the reference semantics has confirmed.
pub fn is_rechecked(result: &CheckResult) -> bool {
    matches!(&result.status, Status::Proved { proof } if proof.checked_by == CheckedBy::ReferenceSemantics)
}

/// Returns the number in the detail with this key.
pub fn count(result: &CheckResult, key: &str) -> Option<u64> {
    result.details.iter().find(|detail| detail.key == key)?.value.as_u64()
}

/// Like [`by_reference`], for all properties.
pub fn all_by_reference(model: &dyn Model, max_states: usize) -> Vec<CheckResult> {
    let all: Vec<_> = (0..model.properties().len()).map(PropertyId::new).collect();
    by_reference(model, &all, max_states)
}
