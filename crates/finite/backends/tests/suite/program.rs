//! Sequential programs behave like their triple structures when they are run or verified.

mod data;
mod invariant;

use paramcheck_backends::backend::esbmc::Esbmc;
use paramcheck_reference::Schedule;
use paramcheck_test_support::program::Plain;
use paramcheck_test_support::program::bounded::assert_exact_depths;
use paramcheck_test_support::program::results::assert_verdict;
use paramcheck_test_support::program::standalone::run_standalone;
use paramcheck_test_support::scale::count;
use paramcheck_test_support::tools::Limits;

#[test]
#[ignore = "runs ESBMC"]
fn structures_with_data_get_the_known_verdicts() {
    let subject = &data::subjects()[0];
    let plain = Plain::new(&subject.structure, Schedule::Any);
    for query in &subject.queries {
        let decided = assert_verdict(
            (&Esbmc, Limits::default()),
            subject,
            query,
            Schedule::Any,
            plain.is_violated(query),
        );
        assert!(decided, "ESBMC gives up on {}", query.name);
    }
}

#[test]
#[ignore = "runs gcc and tcc"]
fn structures_with_data_run_as_they_should() {
    assert!(run_standalone(&data::subjects(), count(3, 12) as u32, 60) > 25);
}

#[test]
#[ignore = "runs ESBMC"]
fn esbmc_finds_errors_at_their_exact_depth() {
    assert_exact_depths(&data::subjects(), 4);
}
