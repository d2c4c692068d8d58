//! External verifiers: their verdicts agree with ours, and their counterexamples are replayed.

use paramcheck_emulation::Structure;
use paramcheck_emulation::backend::{Backend, CheckResult};
use paramcheck_emulation::program::Program;
use paramcheck_emulation::query::Query;
use paramcheck_emulation::replay::replay;
use paramcheck_reference::Schedule;
use paramcheck_text::limits::Budget;

use super::support::dialogue::ask;

mod agents;
mod data;
pub(super) mod instances;
mod processes;
mod texts;

/// Whether the query holds according to `backend`, which must reach a verdict. Replays any counterexample.
fn holds(
    backend: &dyn Backend,
    name: &str,
    structure: &Structure,
    query: &Query,
    schedule: Schedule,
) -> bool {
    let program = Program { model: name, structure, query, schedule };
    match ask(backend, &program) {
        CheckResult::Proved => true,
        CheckResult::Violated(Some(run)) => {
            let replayed = replay(&program, &run, &Budget::unlimited());
            assert!(replayed.is_ok(), "{backend:?} on {name}, {query:?}: {replayed:?}\n{run:?}");
            false
        }
        other => panic!("{backend:?} on {name}, {query:?}, {schedule:?}: {other:?}"),
    }
}
