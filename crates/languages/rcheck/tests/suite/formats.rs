//! NuSMV on the translation of R-CHECK, compared with our own verdicts.

use paramcheck_base::limits::Budget;
use paramcheck_checker::Status;
use paramcheck_interface::{Fairness, Options as Settings, Verdict};
use paramcheck_rcheck::program::smv::{NotWritten, smv};
use paramcheck_rcheck::semantics::step::Halt;
use paramcheck_rcheck::syntax::load;
use paramcheck_rcheck::syntax::model::System;
use paramcheck_rcheck::syntax::parser::Options;
use paramcheck_test_support::corpus;
use paramcheck_test_support::models::rcheck as random;
use paramcheck_test_support::scale::{every, is_sampled, seeds};
use paramcheck_test_support::tools::Session;

use crate::suite::support::{decide, explore, reference};

fn system(text: &str) -> System {
    load(text, Options::default()).system.expect("it has a meaning")
}

/// NuSMV's verdicts: first whether every step stays within the ranges, then one for each of `count` properties.
fn results(name: &str, text: &str, count: usize) -> Vec<bool> {
    let mut session = Session::new();
    session.write("system.smv", text);
    let output = session.output("NuSMV", &["-dcx", "-dynamic", "system.smv"]);
    let verdicts = |begin: &str| -> Vec<bool> {
        let lines = output.lines().filter(|line| line.starts_with(begin));
        lines.map(|line| line.trim_end().ends_with("is true")).collect()
    };
    let all = [verdicts("-- invariant"), verdicts("-- specification")].concat();
    assert_eq!(all.len(), count + 1, "{name}: {output}");
    all
}

#[test]
#[ignore = "runs NuSMV"]
fn nusmv_agrees_on_the_corpus() {
    let folders = corpus::available(&["tests/cases/rcheck/models", "tests/upstream/rcheck"]);
    let mut checked = 0;
    for entry in folders.into_iter().flat_map(corpus::entries).filter(|entry| entry.case.position == 0) {
        let file = &entry.case.file;
        let system = system(&entry.source.text);
        let own = decide(&system, <_>::default(), &Settings::default(), &Budget::unlimited()).unwrap();
        for (number, spec) in every(1, 2, system.specs.iter().enumerate()) {
            let what = format!("{file}, {}", spec.name());
            if !is_sampled(&what, 5) {
                continue;
            }
            let holds = match own[number].status.as_ref().unwrap() {
                Status::Proved(_) => true,
                Status::Violated(_) => false,
                Status::Unknown(_) => panic!("{what}: unknown"),
            };
            let written = smv(&system, &[number]).unwrap_or_else(|why| panic!("{what}: {why}"));
            assert_eq!(results(&what, &written, 1), [true, holds], "{what}");
            checked += 1;
        }
    }
    assert!(checked > 10, "{checked}");
}

#[test]
#[ignore = "runs NuSMV"]
fn nusmv_agrees_with_the_reference_on_random_systems() {
    let mut verdicts = [0, 0];
    let mut disabled = 0;
    for seed in seeds(12, 12) {
        let text = random::Systems::sensitive(seed);
        let mut leaves_range = false;
        for as_rcheck in [false, true] {
            let system = load(&text, Options { as_rcheck }).system.unwrap();
            if let Err(halt) = explore(&system, 100) {
                leaves_range = matches!(halt, Halt::Fault(fault) if fault.is_out_of_range);
                assert!(!(as_rcheck && leaves_range), "seed {seed}: {text}");
                continue;
            }
            let expected = reference(&system, Fairness::None);
            // One property per run, since NuSMV prints its results in an order of its own.
            for (number, spec) in system.specs.iter().enumerate() {
                let written = match smv(&system, &[number]) {
                    Err(NotWritten::Division) => break,
                    written => written.unwrap(),
                };
                let holds = expected[number].verdict() == Verdict::Proved;
                let what = format!("seed {seed}, as_rcheck = {as_rcheck}, {}: {text}", spec.name());
                assert_eq!(results(&what, &written, 1), [true, holds], "{what}");
                verdicts[usize::from(holds)] += 1;
                disabled += usize::from(leaves_range);
            }
        }
    }
    assert!(verdicts[0] > 10 && verdicts[1] > 10 && disabled > 0, "{verdicts:?}, {disabled}");
}

#[test]
#[ignore = "runs NuSMV"]
fn nusmv_sees_that_a_step_leaves_a_range() {
    let text = corpus::read("tests/cases/rcheck/bad/range.rcp").text;
    let system = system(&text);
    assert!(!results("range", &smv(&system, &[]).unwrap(), 0)[0]);
}

#[test]
fn features_that_nusmv_lacks_are_rejected() {
    let text = |local: &str, guard: &str| {
        format!(
            "message-structure: N : 0..9\nagent A\n  local: x : {local}, y : 0..3\n  init: x = 1 & y = 1\n  repeat: ( go: {{{guard}}} *! (true)()[] )\n\
             system = A(a, true)\nSPEC G a-x = 1;"
        )
    };
    let rejected = |local, guard| smv(&system(&text(local, guard)), &[0]).unwrap_err();
    assert_eq!(rejected("int", "true"), NotWritten::Unbounded("a.x".to_owned()));
    assert_eq!(rejected("0..3", "x / (y - 1) = 1"), NotWritten::Division);
    assert_eq!(rejected("0..2000000", "true"), NotWritten::Number);
    assert_eq!(rejected("0..3", "x + 2147483647 > y"), NotWritten::Overflow);
    assert_eq!(rejected("0..3", "(x * 65536 * 65536) / 65536 > y"), NotWritten::Overflow);
    assert!(smv(&system(&text("0..3", "y / 2 = 0 & x = 1")), &[0]).is_ok());
}
