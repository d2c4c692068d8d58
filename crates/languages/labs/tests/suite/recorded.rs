//! The verdict of another verifier is recorded before its next query, so that the supervisor can print it.

use paramcheck_checker::verdict::decide;
use paramcheck_driver::defaults;
use paramcheck_interface::Options;
use paramcheck_test_support::dialogue::assert_recorded;

use crate::suite::support::Specimen;

#[test]
fn verdicts_on_labs_are_recorded() {
    let text = "system { spawn = A: 1 }\nagent A { interface = x: 0\nBehavior = x <- 1; Behavior }\n\
                check { P = always forall A a, x of a < 2\nQ = always forall A a, x of a = 0\n\
                R = always forall A a, x of a = 0 }\n";
    let model = &Specimen::new(text).model(<_>::default());
    assert_recorded(["P", "Q"], |verifier, budget| {
        decide(model, Some(verifier), &defaults(model), &Options::default(), budget).unwrap();
    });
}
