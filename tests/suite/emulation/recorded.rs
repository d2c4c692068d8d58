//! The verdict of another verifier is recorded before its next query, so that the supervisor can print it.

use std::sync::Mutex;

use paramcheck_ccs_check::verdict as process;
use paramcheck_dispatch::Status;
use paramcheck_dispatch::verifiers::Verifier;
use paramcheck_interface::Options;
use paramcheck_labs_check::verdict as labs;
use paramcheck_rcheck_check::verdict as rcheck;
use paramcheck_reference::Schedule;
use paramcheck_text::limits::{Budget, Outcome};
use paramcheck_text::source::SourceFile;

use crate::suite::support::dialogue::Function;

/// Checks that the first property was recorded as proved and the second as violated before the last query.
fn assert_recorded(properties: [&str; 2], decide: impl FnOnce(&Verifier<'_>, &Budget)) {
    let seen = Mutex::new([None, None]);
    let observer = Function(&|program, budget| {
        *seen.lock().unwrap() = properties.map(|name| budget.progress.outcome(name));
        super::rcheck::search(program)
    });
    decide(&observer.verifier(), &Budget::unlimited());
    assert_eq!(*seen.lock().unwrap(), [Some(Outcome::Proved), Some(Outcome::Violated)]);
}

#[test]
fn verdicts_on_processes_are_recorded() {
    let text = "P = a.P; system P; check p = always !terminated; check q = always terminated; check r = always terminated;";
    let system = &paramcheck_ccs_model::load(text, paramcheck_ccs_model::Language::Ccs).system.unwrap();
    let checks = process::ProcessChecks { name: "model", system, checks: &system.checks };
    assert_recorded(["p", "q"], |verifier, budget| {
        checks.run_verifier(verifier, Schedule::Any, budget).for_each(drop)
    });
}

#[test]
fn verdicts_on_labs_are_recorded() {
    let text = "system { spawn = A: 1 }\nagent A { interface = x: 0\nBehavior = x <- 1; Behavior }\n\
                check { P = always forall A a, x of a < 2\nQ = always forall A a, x of a = 0\n\
                R = always forall A a, x of a = 0 }\n";
    let system =
        &paramcheck_labs_model::load(text, &paramcheck_labs_model::Parameters::default()).system.unwrap();
    let source = &SourceFile::new("model", text);
    let rules = <_>::default();
    let translation = labs::verifiers::Translation { source, system, rules, max_steps: None };
    assert_recorded(["P", "Q"], |verifier, budget| {
        translation
            .run_verifier(verifier, &Vec::from_iter(system.properties.iter().map(Into::into)), budget)
            .unwrap();
    });
}

#[test]
fn verdicts_on_rcheck_are_recorded() {
    let counter = std::fs::read_to_string("tests/cases/rcheck/models/counter.rcp").unwrap();
    let model = counter.split("SPEC").next().unwrap();
    let text = format!("{model}SPEC G clock-n < 5;\nSPEC G clock-n < 1;\nSPEC G clock-n < 2;\n");
    let system = paramcheck_rcheck_model::load(&text, paramcheck_rcheck_model::parser::Options::default())
        .system
        .unwrap();
    let goals = [0, 1, 2].map(|position| rcheck::Goal::Spec(position, <_>::default()));
    assert_recorded(["SPEC 1", "SPEC 2"], |verifier, budget| {
        let engine = rcheck::started(&system, &Options::default(), budget).unwrap();
        rcheck::Foreign { verifier, name: "model", system: &system, engine, budget }
            .decide(&goals)
            .for_each(drop);
    });
}

#[test]
fn a_proof_does_not_replace_a_recorded_counterexample() {
    let budget = Budget::unlimited();
    for status in [Status::<(), (), ()>::Violated(()), Status::Proved(())] {
        status.record("p", &budget);
    }
    assert_eq!(budget.progress.outcome("p"), Some(Outcome::Violated));
}
