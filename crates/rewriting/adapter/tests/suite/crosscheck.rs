//! The command `crosscheck` detects false verdicts, and the counterexamples for Table 1 replay.

use std::sync::Arc;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{CheckResult, Language, Model, Options, PropertyId, Settings, Verdict};
use paramcheck_rewriting_strategy::{Status, Tuning};
use paramcheck_rewriting_test_support::{case, expected};
use paramcheck_rewriting_test_verdicts::decide;
use paramcheck_test_support::corpus;

use super::replay::{case_text, check, is_counterexample, model};

/// Every × in Table 1 of Bozga and Iosif is a potential counterexample that traps and mutexes do not exclude. Each
/// is either violated, with a trace that replays from JSON alone, or unknown after exploration up to the
/// expected size.
#[test]
fn every_cross_of_table_1_is_resolved() {
    let mut violated = 0;
    for (file, name, entry) in expected("table1") {
        if entry.notes["paper"] != "×" {
            continue;
        }
        let system = case(&file);
        let text = case_text(&file);
        let verdict = decide(&system, &system.error_named(&name).unwrap(), &Tuning::default()).unwrap();
        match &verdict.status {
            Status::Violated(found) => {
                let result = check(&mut *model(&text, &Settings::default()), &name);
                assert!(is_counterexample(&text, result.trace().unwrap()), "{file} {name}");
                assert_eq!(Some(found.tree.size()), entry.outcome.size, "{file} {name}");
                violated += 1;
            }
            Status::Unknown(_) => {
                let expected =
                    entry.notes["explored-up-to"].as_u64().expect("what is not violated was explored");
                assert!(verdict.explored_size as u64 >= expected, "{file} {name}");
            }
            Status::Proved(_) => panic!("{file} {name} is proved"),
        }
    }
    assert_eq!(violated, 4);
}

#[test]
fn a_proof_about_another_model_is_reported_as_a_contradiction() {
    let text = case_text("table1/token-ring-generic.rws");
    let one_token = text.replace("(Holder(x1), Chain(y, x2))", "(Node(x1), Chain(y, x2))");
    let proof = check(&mut *model(&one_token, &Settings::default()), "critical");
    let faulty = model(&text, &Settings::default());
    let found =
        faulty.family().unwrap().crosscheck(&[proof], 4, &[], &Default::default(), &Budget::unlimited());
    let comparison = &found.comparisons[0];
    assert!(
        comparison.agrees == Some(false)
            && comparison.text.contains("see the instance Ring.")
            && comparison.text.contains("a counterexample with 3 components"),
        "{comparison:?}"
    );
}

#[test]
fn false_verdicts_are_contradicted() {
    let budget = Budget::unlimited();
    let options = Options::default();
    let no_fairness = Some(paramcheck_interface::Fairness::None);
    let [fair, unfair] = [None, no_fairness].map(|fairness| {
        let source = Arc::new(corpus::read("tests/cases/rewriting/liveness/root-lock.rws"));
        let settings = Settings { fairness, ..Settings::default() };
        paramcheck_rewriting_adapter::Rewriting.load(source, &settings, &budget).model.unwrap()
    });
    let position = fair.properties().iter().position(|property| property.name == "settles").unwrap();
    let [mut proved, violated] = [&fair, &unfair].map(|model| {
        paramcheck_driver::check_one(&**model, PropertyId::new(position), &options, &budget).unwrap()
    });
    assert_eq!([proved.verdict(), violated.verdict()], [Verdict::Proved, Verdict::Violated]);
    let agrees = |model: &dyn Model, result: &CheckResult| {
        model
            .family()
            .unwrap()
            .crosscheck(std::slice::from_ref(result), 3, &[], &options, &budget)
            .comparisons[0]
            .agrees
            .unwrap()
    };
    assert!(agrees(&*fair, &proved));
    assert!(agrees(&*unfair, &violated));
    assert!(!agrees(&*fair, &violated));
    proved.scope.settings.fairness = no_fairness;
    assert!(!agrees(&*fair, &proved));
}
