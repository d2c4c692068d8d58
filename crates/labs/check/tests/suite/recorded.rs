//! The verdict of another verifier is recorded before its next query, so that the supervisor can print it.

use paramcheck_labs_check::verdict as labs;
use paramcheck_test_support::dialogue::assert_recorded;
use paramcheck_text::source::SourceFile;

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
            .run_verifier(verifier, &Vec::from_iter(system.properties.iter().map(Into::into)), None, budget)
            .unwrap();
    });
}
