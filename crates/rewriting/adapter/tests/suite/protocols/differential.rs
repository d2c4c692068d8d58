//! The counterexamples of random protocols replay, and a protocol without variables agrees with its nets.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_expected::Outcome;
use paramcheck_interface::{Failure, Verdict};
use paramcheck_rewriting_test_support::random::protocol::Fragment;
use paramcheck_rewriting_test_support::random::{mixed, protocol as random, structure};
use paramcheck_rewriting_test_support::{Context, NetModel};
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_test_support::traces::replay;

use super::{check, load, sized, source};
use crate::suite::ALL;

#[test]
fn counterexamples_of_random_protocols_replay_from_json() {
    let mut steps = 0;
    let mut faults = 0;
    for seed in seeds(100, 100) {
        let (text, _) = random::protocol(seed, Fragment::Relational);
        let _context = Context(seed, &text);
        let source = source(&text);
        let results = match check(&mut *sized(&*load(&source), 2..=3).unwrap(), Some(300)) {
            Err(Failure::Input(error)) if error.code.id == "E1115" => continue,
            other => other.unwrap(),
        };
        for trace in results.iter().filter_map(|result| result.trace()) {
            replay(ALL, &source, trace);
            steps += trace.steps.len();
            faults += usize::from(matches!(trace.end, paramcheck_interface::End::Fault { .. }));
        }
    }
    assert_enough!(steps >= 50 && faults >= 5, "{steps} steps, {faults} faults");
}

/// An action that never fires. Its guard reads a variable that a step assigns, so the model has no trivial expansion.
const PADDING: &str = "var padding: bool = false; action pad() when padding { padding := false; }";

/// The system is searched as nets, and the padded one as a protocol. This tests the layout of an instance, which the engine
/// and the interpreter share.
#[test]
fn a_protocol_without_variables_has_the_results_of_its_system() {
    let structural = seeds(40, 40).map(|seed| (seed, structure::system(seed).0));
    let past = corpus::regressions("unused-variable-safety").into_iter().map(|model| (0, model.text));
    let mut verdicts = Vec::new();
    for (seed, text) in
        mixed(seeds(120, 120)).map(|(seed, text, _)| (seed, text)).chain(structural).chain(past)
    {
        let _context = Context(seed, &text);
        let outcomes = |text: &str| {
            let results = check(&mut *sized(&*load(&source(text)), 1..=4).ok()?, None).unwrap();
            // Among the instances of one size, the search reports the first with a counterexample.
            let outcome = |result| (Outcome::of(result).verdict.name(), Outcome::of(result).size);
            let named = results.iter().map(|result| (result.property.name.clone(), outcome(result)));
            Some(named.filter(|(name, _)| name != "fault").collect::<BTreeSet<_>>())
        };
        let expected = outcomes(&text);
        let padded = format!("{PADDING}\n{text}");
        assert!(NetModel::load(&text).is_some() && NetModel::load(&padded).is_none());
        assert_eq!(outcomes(&padded), expected);
        verdicts.extend(expected.into_iter().flatten().map(|(_, (verdict, _))| verdict));
    }
    let counts = verdicts.into_iter().counts();
    assert_enough!(
        [Verdict::Proved, Verdict::Violated].iter().all(|it| counts[it.name()] >= 50),
        "{counts:?}"
    );
}
