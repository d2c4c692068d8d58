//! Compares the semantics of `replay` and `step` with the engine on random systems. Every counterexample
//! replays as a violation, and no random run violates a proved property.

use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_driver::{Plan, check_all, language_of, load, replay_on, select, with_simulator};
use paramcheck_interface::{
    CheckResult, Fairness, Options, Reason, Schedule, Settings, Status, Trace, Truth,
};
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_text::source::SourceFile;

use super::triples::random;
use crate::suite::support::ALL;

const CHECKS: &str = "check deadlock;
    check safe = always !(did tau & can ACTION);
    check ends = eventually (did ACTION | terminated);
    check often = ltl G F did ACTION;
    check next = ltl G [[ACTION]] (can tau | X did ACTION);";

/// The numbers of counterexamples that were replayed, and of proofs that were compared with a random run.
#[derive(Debug, Default)]
struct Tally {
    replayed: usize,
    walked: usize,
}

/// The settings with each fairness level, and with a round-robin schedule.
fn all_settings() -> Vec<Settings> {
    let fair =
        Fairness::ALL.iter().map(|&fairness| Settings { fairness: Some(fairness), ..Settings::default() });
    fair.chain([Settings { schedule: Schedule::RoundRobin, ..Settings::default() }]).collect()
}

/// Whether the property holds, if only vacuously.
fn is_true(result: &CheckResult) -> bool {
    match &result.status {
        Status::Proved { .. } => true,
        Status::Unknown { unknown } => unknown.reason == Reason::Vacuous,
        Status::Violated { .. } => false,
    }
}

/// Compares the results of one model, unless it is invalid. `seed` selects the random runs.
fn compare(name: &str, text: &str, settings: &Settings, seed: u64, tally: &mut Tally) {
    let budget = &Budget::unlimited();
    let options = Options { max_states: Some(300), ..Options::default() };
    let language = language_of(ALL, name, None).unwrap();
    let source = Arc::new(SourceFile::new(name, text));
    let Some(mut model) = load(ALL, language, source, settings, budget).model else { return };
    let ids = select(&mut *model, &[]).properties;
    let results = check_all(&*model, &ids, &Plan::default(), &options, budget).unwrap();

    for (id, result) in ids.into_iter().zip(results.into_iter().map(Result::unwrap)) {
        let context = format!("{}, {settings:?}:\n{text}", result.property.name);
        if let Some(trace) = result.trace() {
            let trace: Trace = serde_json::from_str(&serde_json::to_string(trace).unwrap()).unwrap();
            assert_eq!(
                replay_on(&*model, &trace, budget).map(|it| it.truth),
                Ok(Some(Truth::Violated)),
                "{context}"
            );
            tally.replayed += 1;
        } else if is_true(&result) {
            let mut random = Random::new(seed);
            with_simulator(&*model, budget, |simulator| {
                for _ in 0..12 {
                    assert_ne!(simulator.judge(id, budget).unwrap(), Truth::Violated, "{context}");
                    assert!(!simulator.violates(id).unwrap(), "{context}");
                    let count @ 1.. = simulator.enabled(0..0).unwrap().count else { break };
                    simulator.take(random.below(count)).unwrap();
                }
            })
            .unwrap();
            tally.walked += 1;
        }
    }
}

#[test]
fn runs_are_judged_as_the_engine_does() {
    let settings = all_settings();
    let mut tally = Tally::default();
    for seed in seeds(100, 100) {
        let (name, action) = if seed % 4 == 3 { ("random.chor", "a") } else { ("random.ccs", "'b") };
        let text = random(seed).1 + &CHECKS.replace("ACTION", action);
        compare(name, &text, &settings[seed as usize / 4 % settings.len()], seed, &mut tally);
    }
    assert_enough!(tally.replayed > 100 && tally.walked > 100, "{tally:?}");
}

#[test]
fn runs_of_past_failures_are_judged_as_the_engine_does() {
    for model in corpus::regressions("process-runs") {
        let mut tally = Tally::default();
        for settings in all_settings() {
            compare(&model.name, &model.text, &settings, 1, &mut tally);
        }
        assert!(tally.replayed > 0, "{}", model.name);
    }
}
