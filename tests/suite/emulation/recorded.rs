//! The verdict of another verifier is recorded before its next query, so that the supervisor can print it.

use std::sync::Mutex;
use std::time::Duration;

use paramcheck_emulation::backend::{About, Backend, spin::Spin};
use paramcheck_emulation::program::Program;
use paramcheck_text::limits::{Budget, Outcome};
use paramcheck_verdict::process::{Verifier, VerifierRun};
use paramcheck_verdict::{Status, labs, rcheck};

/// A verifier that notes, at each query, which verdicts on its two properties have been recorded.
struct Observer {
    properties: [String; 2],
    seen: Mutex<[Option<Outcome>; 2]>,
}

impl Verifier for Observer {
    fn about(&self) -> About {
        Spin.about()
    }

    fn query(&self, program: &Program<'_>, budget: &Budget) -> VerifierRun {
        *self.seen.lock().unwrap() = self.properties.each_ref().map(|name| budget.progress.outcome(name));
        let answer = super::rcheck::search(program);
        VerifierRun { answer, elapsed: Duration::ZERO, memory: None, transcript: String::new() }
    }
}

/// Checks that the first property was recorded as proved and the second as violated before the last query.
fn assert_recorded(properties: [String; 2], decide: impl FnOnce(&[&dyn Verifier])) {
    let observer = Observer { properties, seen: Mutex::default() };
    decide(&[&observer]);
    assert_eq!(observer.seen.into_inner().unwrap(), [Some(Outcome::Proved), Some(Outcome::Violated)]);
}

#[test]
fn verdicts_on_labs_are_recorded() {
    let text = "system { spawn = A: 1 }\nagent A { interface = x: 0\nBehavior = x <- 1; Behavior }\n\
                check { P = always forall A a, x of a < 2\nQ = always forall A a, x of a = 0\n\
                R = always forall A a, x of a = 0 }\n";
    let system = &paramcheck_labs::load(text, &paramcheck_labs::Parameters::default()).system.unwrap();
    let (properties, rules) = (&system.properties, paramcheck_labs::semantics::step::Rules::default());
    let question = labs::verifiers::Question { name: "model", text, system, properties, rules };
    let options = labs::verifiers::Options { max_steps: None, patience: None, budget: Budget::unlimited() };
    assert_recorded(["P", "Q"].map(str::to_owned), |verifiers| {
        labs::verifiers::query(question, verifiers, &options, || ()).unwrap();
    });
}

#[test]
fn verdicts_on_rcheck_are_recorded() {
    let counter = std::fs::read_to_string("tests/cases/rcheck/models/counter.rcp").unwrap();
    let model = counter.split("SPEC").next().unwrap();
    let text = format!("{model}SPEC G clock-n < 5;\nSPEC G clock-n < 1;\nSPEC G clock-n < 2;\n");
    let system =
        paramcheck_rcheck::load(&text, paramcheck_rcheck::parser::Options::default()).system.unwrap();
    assert_recorded([0, 1].map(|position| system.specs[position].name()), |verifiers| {
        let asked = rcheck::verifiers::Asked { name: "model", is_native: false, verifiers, patience: None };
        rcheck::verifiers::compare(&system, asked, &rcheck::Options::default()).unwrap();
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
