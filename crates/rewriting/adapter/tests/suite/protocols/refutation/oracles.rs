//! The searches of small instances that refute proofs, and the checks of counterexamples.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{CheckResult, Options, Trace, Verdict};
use paramcheck_rewriting_test_support::lowering::with_lowering;
use paramcheck_rewriting_test_support::nets;
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::term::parse_term;
use paramcheck_test_support::traces::replay;

use super::harness::Case;
use super::provers::decide;
use crate::suite::ALL;
use crate::suite::protocols::{expansion, load, sized, source};

/// The maximum number of states that the interpreter evaluates in one instance.
const MAX_STATES: usize = 150;

/// A search by the explicit engine, within limits.
pub(super) struct Search {
    pub(super) sizes: RangeInclusive<usize>,
    pub(super) max_states: usize,
    pub(super) work: u64,
}

impl Search {
    /// Returns the violated properties. Each size has the whole budget.
    pub(super) fn each_size(&self, case: &Case, names: &[&str]) -> BTreeSet<String> {
        self.sizes.clone().flat_map(|size| self.violated(case, size..=size, names)).collect()
    }

    /// Returns the violated properties. Each property has the whole budget.
    pub(super) fn each_property(&self, case: &Case, names: &[&str]) -> BTreeSet<String> {
        names.iter().flat_map(|name| self.violated(case, self.sizes.clone(), &[name])).collect()
    }

    fn violated(&self, case: &Case, sizes: RangeInclusive<usize>, names: &[&str]) -> Vec<String> {
        // A size may have no instance, and an instance no initial state.
        let Ok(mut instances) = sized(&*case.model(), sizes) else { return Vec::new() };
        let options = Options { max_states: Some(self.max_states), ..Options::default() };
        let budget = Budget::unlimited().with_work(self.work);
        let mut results = decide(&mut *instances, names, &options, &budget).unwrap_or_default();

        results.retain(|result| result.verdict() == Verdict::Violated);
        results.into_iter().map(|result| result.property.name).collect()
    }
}

/// Searches all instances up to `size` to the end.
fn exhaust(text: &str, size: usize, names: &[&str]) -> Vec<CheckResult> {
    let mut instances = sized(&*load(&source(text)), 1..=size).unwrap();
    let results = decide(&mut *instances, names, &Options::default(), &Budget::unlimited()).unwrap();
    assert!(results.iter().all(|result| result.stop().is_none()));
    results
}

/// Returns the properties that an exhaustive search with up to seven components does not prove.
pub(super) fn seven_nodes(case: &Case, names: &[&str]) -> BTreeSet<String> {
    let mut results = exhaust(&case.text, 7, names);
    assert_eq!(results.len(), names.len());

    results.retain(|result| result.verdict() != Verdict::Proved);
    results.into_iter().map(|result| result.property.name).collect()
}

/// Returns the first of the named properties, if an instance up to `size` violates any of them.
pub(super) fn exhaustive(text: &str, size: usize, names: &[&str]) -> BTreeSet<String> {
    let is_violated = exhaust(text, size, names).iter().any(|result| result.verdict() == Verdict::Violated);
    BTreeSet::from_iter(is_violated.then(|| names[0].to_owned()))
}

/// Returns the safety properties that the reference semantics finds violated with up to four components.
pub(super) fn reference(case: &Case) -> BTreeSet<String> {
    let protocol = case.protocol();
    let mut violated = BTreeSet::new();
    for net in (1..=4).flat_map(|size| nets(&protocol.architecture, size).take(3)) {
        let tallies = expansion::interpret(&protocol, &net).unwrap_or_default();
        for ((name, _), tally) in expansion::goals(&protocol).into_iter().zip(tallies) {
            if tally.errors > 0 {
                violated.insert(name.to_owned());
            }
        }
    }
    violated
}

/// Returns the properties that the interpreter on the syntax tree, which has real integers and lists, finds violated
/// with this size and bound.
pub(super) fn interpreter(case: &Case, size: usize, bound: usize) -> BTreeSet<String> {
    let violated = with_lowering(&case.text, &case.text, |lowering| {
        let system = &lowering.protocol.architecture;
        let mut violated = BTreeSet::new();
        for tree in trees(&system.without_bounds(), size) {
            let tree = system.with_bounds(tree, &system.bounds_from(bound));
            violated.extend(lowering.explore(&tree, MAX_STATES, &Budget::unlimited()).unwrap().violated);
        }
        violated
    });
    violated.unwrap()
}

/// Whether the interpreter finds the violation in the instance of `trace`. It must, unless it reaches its limit.
pub(super) fn is_interpreted(case: &Case, name: &str, trace: &Trace) -> bool {
    let found = with_lowering(&case.text, &case.text, |lowering| {
        let tree = parse_term(&lowering.protocol.architecture, trace.instance.as_ref().unwrap()).unwrap();
        lowering.explore(&tree, MAX_STATES, &Budget::unlimited()).unwrap()
    });
    let found = found.unwrap();

    let is_confirmed = found.violated.contains(name);
    assert!(is_confirmed || !found.is_complete, "`{name}` is not violated");
    is_confirmed
}

/// Confirms a counterexample by replaying it, which must succeed.
pub(super) fn replays(case: &Case, _: &str, trace: &Trace) -> bool {
    replay(ALL, &source(&case.text), trace);
    true
}
