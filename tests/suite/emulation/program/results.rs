//! ESBMC and Z3 prove the properties that hold, and their counterexamples replay.

use std::time::Duration;

use paramcheck_emulation::backend::esbmc::Esbmc;
use paramcheck_emulation::backend::z3::Z3;
use paramcheck_emulation::backend::{Backend, CheckResult};
use paramcheck_emulation::query::Query;
use paramcheck_emulation::replay::replay;
use paramcheck_reference::Schedule;
use paramcheck_text::limits::Budget;

use super::sizes::{Explored, explored};
use super::{Plain, Subject, data, process};
use crate::suite::support::dialogue::said_within;
use crate::suite::support::scale::is_long;
use crate::suite::support::tools::Limits;

/// Compares a back end's result with the known verdict. Returns whether the back end reached a verdict.
fn assert_verdict(
    (backend, limits): (&dyn Backend, Limits),
    subject: &Subject,
    query: &Query,
    schedule: Schedule,
    is_violated: bool,
) -> bool {
    let asked = subject.program(query, schedule);
    let name = format!("{}, {} of {}, {schedule:?}", backend.about().name, query.name, subject.name);
    match said_within(backend, &asked, limits).0 {
        CheckResult::Proved => assert!(!is_violated, "{name}: proved"),
        CheckResult::Violated(run) => {
            assert!(is_violated, "{name}: violated by {run:?}");
            let run = run.unwrap_or_else(|| panic!("{name}: no steps"));
            replay(&asked, &run, &Budget::unlimited()).unwrap_or_else(|why| panic!("{name}: {why}: {run:?}"));
        }
        CheckResult::Unknown(_) => return false,
    }
    true
}

#[test]
#[ignore = "runs Z3"]
fn z3_agrees_with_exploration() {
    // Outside the sample, Spacer needs minutes for a few queries.
    let limits = if is_long() {
        Limits { time: Duration::from_secs(1), ..Limits::default() }
    } else {
        Limits::default()
    };
    let mut asked = 0;
    let mut decided = 0;
    for Explored { subject, distances, .. } in &explored() {
        for (query, distance) in subject.queries.iter().zip(distances) {
            decided +=
                usize::from(assert_verdict((&Z3, limits), subject, query, Schedule::Any, distance.is_some()));
            asked += 1;
        }
    }
    assert!(decided * 2 > asked && (decided == asked || is_long()), "{decided} of {asked}");
}

/// Cases that are decided within seconds: a model, a property, a schedule, and whether the property is
/// violated.
const KNOWN: &[(&str, &str, Schedule, bool)] = &[
    ("examples/ccs/2pc-unrestricted.ccs", "no_rollback", Schedule::Any, true),
    ("examples/ccs/2pc.ccs", "no_rollback", Schedule::Any, false),
    ("examples/ccs/2pc.ccs", "done", Schedule::Any, false),
    ("examples/ccs/2pc.ccs", "deadlock", Schedule::RoundRobin, true),
    ("examples/ccs/2pc-unrestricted.ccs", "outcome", Schedule::Any, true),
    ("examples/chor/stock.chor", "deadlock", Schedule::Any, true),
    ("examples/chor/stock-safe.chor", "deadlock", Schedule::Any, false),
    ("examples/chor/news.chor", "closes", Schedule::RoundRobin, true),
];

/// Cases that are too hard for ESBMC's induction.
const FOR_SPACER: &[(&str, &str, Schedule, bool)] = &[
    ("examples/ccs/2pc-unrestricted.ccs", "outcome", Schedule::WeaklyFair, false),
    ("examples/ccs/peterson.ccs", "mutual_exclusion", Schedule::Any, false),
];

#[test]
#[ignore = "runs Z3 and ESBMC"]
fn processes_get_the_known_verdicts() {
    let backends: [(&dyn Backend, Vec<_>); 2] =
        [(&Esbmc, KNOWN.to_vec()), (&Z3, [KNOWN, FOR_SPACER].concat())];
    for (backend, known) in backends {
        for (file, check, schedule, is_violated) in &known {
            let subject = process(file);
            let query = subject.queries.iter().find(|query| query.name == *check).unwrap();
            let decided =
                assert_verdict((backend, Limits::default()), &subject, query, *schedule, *is_violated);
            assert!(decided, "{} gives up on {check} of {file}", backend.about().name);
        }
    }
}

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
