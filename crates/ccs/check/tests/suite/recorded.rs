//! The verdict of another verifier is recorded before its next query, so that the supervisor can print it.

use paramcheck_ccs_check::verdict as process;
use paramcheck_reference::Schedule;
use paramcheck_test_support::dialogue::assert_recorded;

#[test]
fn verdicts_on_processes_are_recorded() {
    let text = "P = a.P; system P; check p = always !terminated; check q = always terminated; check r = always terminated;";
    let system = &paramcheck_ccs_model::load(text, paramcheck_ccs_model::Language::Ccs).system.unwrap();
    let checks = process::ProcessChecks { name: "model", system, checks: &system.checks };
    assert_recorded(["p", "q"], |verifier, budget| {
        checks.run_verifier(verifier, Schedule::Any, budget).for_each(drop)
    });
}
