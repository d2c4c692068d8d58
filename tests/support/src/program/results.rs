//! ESBMC and Z3 prove the properties that hold, and their counterexamples replay.

use paramcheck_backends::backend::{Backend, BackendResult};
use paramcheck_base::limits::Budget;
use paramcheck_program::query::Query;
use paramcheck_program::replay::replay;
use paramcheck_reference::Schedule;

use crate::dialogue::said_within;
use crate::program::Subject;
use crate::tools::Limits;

/// Compares a back end's result with the known verdict. Returns whether the back end reached a verdict.
pub fn assert_verdict(
    (backend, limits): (&dyn Backend, Limits),
    subject: &Subject,
    query: &Query,
    schedule: Schedule,
    is_violated: bool,
) -> bool {
    let asked = subject.program(query, schedule);
    let name = format!("{}, {} of {}, {schedule:?}", backend.about().name, query.name, subject.name);
    match said_within(backend, &asked, limits).0 {
        BackendResult::Proved => assert!(!is_violated, "{name}: proved"),
        BackendResult::Violated(run) => {
            assert!(is_violated, "{name}: violated by {run:?}");
            let run = run.unwrap_or_else(|| panic!("{name}: no steps"));
            replay(&asked, &run, &Budget::unlimited()).unwrap_or_else(|why| panic!("{name}: {why}: {run:?}"));
        }
        BackendResult::Unknown(_) => return false,
    }
    true
}
