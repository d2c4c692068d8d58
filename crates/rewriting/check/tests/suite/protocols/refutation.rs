//! The interpreter on the syntax tree, which has real integers and lists, refutes no verdict and no state count.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use paramcheck_base::limits::Budget;
use paramcheck_driver::check_with_defaults;
use paramcheck_interface::{Bounds, CheckResult, Model, Options, Selection, Status};
use paramcheck_rewriting_interpreter::comparison::Lowering;
use paramcheck_rewriting_rules::bounds::DEFAULT_BOUND;
use paramcheck_rewriting_test_support::lowering::with_lowering;
use paramcheck_rewriting_test_support::random;
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::term::parse_term;
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, is_fresh, seeds};

use super::{load, sized, source};

/// The searches that would find a counterexample before a wrong proof.
pub(super) const SEARCHES: &str = "search,probe";

/// The maximum number of states that the interpreter evaluates in one instance.
const MAX_STATES: usize = 150;

/// The work for all properties of one model: the units for all sizes, and the budget checks for one instance.
const MAX_WORK: u64 = 20_000;
const MAX_CHECKS: u64 = 160_000;

/// The time for the model of a fresh seed, since checking a certificate can take minutes within [`MAX_WORK`]. The
/// thresholds hold without these models, so they do not depend on the machine.
const MAX_FRESH_TIME: Duration = Duration::from_secs(30);

/// The numbers of models, and of the verdicts of each kind, that were compared.
type Tally = BTreeMap<&'static str, usize>;

fn results(model: &mut dyn Model, skip: Option<&str>, budget: &Budget) -> Vec<CheckResult> {
    let properties = paramcheck_driver::select(model, &[]).properties;
    let options = Options { skip, max_states: Some(2_000), ..Options::default() };
    let work = if model.family().is_some() { MAX_WORK } else { MAX_CHECKS };
    check_with_defaults(model, &properties, &options, &budget.with_work(work)).unwrap()
}

/// Returns the properties that the interpreter finds violated with this size and bound.
pub(super) fn violations(lowering: &Lowering<'_>, size: usize, bound: usize) -> BTreeSet<String> {
    let system = &lowering.protocol.architecture;
    let mut violated = BTreeSet::new();
    for tree in trees(&system.without_bounds(), size) {
        let tree = system.with_bounds(tree, &system.bounds_from(bound));
        violated.extend(lowering.explore(&tree, MAX_STATES, &Budget::unlimited()).unwrap().violated);
    }
    violated
}

/// Compares the verdicts for one instance and for all sizes.
fn compare(lowering: &Lowering<'_>, text: &str, seed: u64, tally: &mut Tally) {
    *tally.entry("models").or_default() += 1;

    let mut model = load(&source(text));
    let mut in_instance = violations(lowering, 1, DEFAULT_BOUND);
    let anywhere = &(&in_instance | &violations(lowering, 1, 6)) | &violations(lowering, 2, DEFAULT_BOUND);
    // The witness of this violation may exceed the bound.
    in_instance.remove("everywhere");

    let instances = Some(Box::new(Selection::Sizes(1..=1)));
    let selection = Selection::Bounded { instances, bounds: Bounds::All(DEFAULT_BOUND) };
    let selected = model.family().unwrap().select(&selection, None, &Budget::unlimited());
    let budget = &if is_fresh(seed) { Budget::for_duration(MAX_FRESH_TIME) } else { Budget::unlimited() };
    let bounded = results(&mut *selected.or_else(|_| sized(&*model, 1..=1)).unwrap(), None, budget);
    let general = results(&mut *model, Some(SEARCHES), budget);
    for (results, violated, kind) in [(bounded, in_instance, "bounded proofs"), (general, anywhere, "proofs")]
    {
        for CheckResult { property, status, .. } in results {
            let name = &property.name;
            match status {
                Status::Proved { .. } => {
                    assert!(!violated.contains(name), "seed {seed}: `{name}` is among the {kind}\n{text}");
                    *tally.entry(kind).or_default() += 1;
                }
                Status::Violated { trace } => {
                    let tree = parse_term(&lowering.protocol.architecture, &trace.instance.unwrap()).unwrap();
                    let found = lowering.explore(&tree, MAX_STATES, &Budget::unlimited()).unwrap();
                    let is_confirmed = found.violated.contains(name);
                    assert!(
                        is_confirmed || !found.is_complete,
                        "seed {seed}: `{name}` is not violated\n{text}"
                    );
                    *tally.entry("counterexamples").or_default() += usize::from(is_confirmed);
                }
                Status::Unknown { .. } => *tally.entry("unknown").or_default() += 1,
            }
        }
    }
}

/// Compares the valid models of `seeds`, which must have `minimum` verdicts of each kind.
fn assert_irrefutable(generate: fn(u64) -> String, seeds: impl Iterator<Item = u64>, minimum: usize) {
    let mut tally = Tally::new();
    for seed in seeds {
        let text = generate(seed);
        with_lowering(&text, &text, |lowering| compare(lowering, &text, seed, &mut tally));
    }

    for kind in ["models", "proofs", "bounded proofs", "counterexamples"] {
        assert_enough!(tally.get(kind) >= Some(&minimum), "{tally:?}");
    }
}

#[test]
fn no_verdict_about_numbers_and_sequences_is_refuted() {
    assert_irrefutable(random::unbounded::small_text, seeds(30, 200), 10);
}

#[test]
fn no_verdict_about_larger_models_with_numbers_is_refuted() {
    assert_irrefutable(random::unbounded::text, seeds(8, 10), 4);
}

#[test]
fn no_verdict_about_idioms_is_refuted() {
    assert_irrefutable(random::idioms::text, seeds(25, 70), 10);
}

/// The counts come from an independent implementation.
#[test]
fn the_interpreter_finds_the_known_numbers_of_states() {
    for (path, size, bounds, states) in [
        ("tests/cases/rewriting/unbounded/ticket.rws", 3, &[4][..], 179),
        ("tests/cases/rewriting/unbounded/bakery.rws", 2, &[3], 165),
        ("examples/variables/lamport-mutex.rws", 2, &[3, 3], 188),
        ("examples/variables/raft.rws", 2, &[2, 2], 425),
        ("tests/cases/rewriting/unbounded/raft-messages.rws", 2, &[2, 1], 249),
    ] {
        let text = corpus::read(path).text;
        let found = with_lowering(&text, &text, |lowering| {
            let system = &lowering.protocol.architecture;
            let tree = system.with_bounds(trees(&system.without_bounds(), size).next().unwrap(), bounds);
            Lowering { properties: BTreeMap::new(), ..*lowering }.explore(&tree, states, &Budget::unlimited())
        });
        let found = found.flatten().unwrap();
        assert_eq!((found.states, found.is_complete), (states, true), "{path}");
    }
}
