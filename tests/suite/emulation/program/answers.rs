//! What ESBMC and Z3 answer: proofs where there is something to prove, violations that replay.

use std::time::Duration;

use paramcheck_emulation::backend::{Answer, Backend};
use paramcheck_emulation::backend::{esbmc::Esbmc, z3::Z3};
use paramcheck_emulation::question::Question;
use paramcheck_emulation::replay::replay;
use paramcheck_process::semantics::check::Schedule;
use paramcheck_text::limits::Budget;

use super::sizes::{Explored, explored};
use super::{Plain, Subject, data, process};
use crate::suite::support::dialogue::said_within;
use crate::suite::support::scale::is_long;
use crate::suite::support::tools::Limits;

/// Holds an answer against what is so; whether there was one.
fn hold(
    (backend, limits): (&dyn Backend, Limits),
    subject: &Subject,
    question: &Question,
    schedule: Schedule,
    is_violated: bool,
) -> bool {
    let asked = subject.program(question, schedule);
    let name = format!("{}, {} of {}, {schedule:?}", backend.about().name, question.name, subject.name);
    match said_within(backend, &asked, limits).0 {
        Answer::Proved => assert!(!is_violated, "{name}: proved"),
        Answer::Violated(run) => {
            assert!(is_violated, "{name}: violated by {run:?}");
            let run = run.unwrap_or_else(|| panic!("{name}: no steps"));
            replay(&asked, &run, &Budget::unlimited()).unwrap_or_else(|why| panic!("{name}: {why}: {run:?}"));
        }
        Answer::Unknown(_) => return false,
    }
    true
}

#[test]
#[ignore = "runs Z3"]
fn z3_agrees_with_exploration() {
    // Outside of the sample, Spacer needs minutes for a few questions.
    let limits = if is_long() {
        Limits { time: Duration::from_secs(1), ..Limits::default() }
    } else {
        Limits::default()
    };
    let (mut asked, mut answered) = (0, 0);
    for Explored { subject, distances, .. } in &explored() {
        for (question, distance) in subject.questions.iter().zip(distances) {
            answered +=
                usize::from(hold((&Z3, limits), subject, question, Schedule::Any, distance.is_some()));
            asked += 1;
        }
    }
    assert!(answered * 2 > asked && (answered == asked || is_long()), "{answered} of {asked}");
}

/// Models, checks and schedules that are answered in some seconds, and whether the check is violated.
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

/// Those that are too much for induction.
const FOR_SPACER: &[(&str, &str, Schedule, bool)] = &[
    ("examples/ccs/2pc-unrestricted.ccs", "outcome", Schedule::WeaklyFair, false),
    ("examples/ccs/peterson.ccs", "mutual_exclusion", Schedule::Any, false),
];

#[test]
#[ignore = "runs Z3 and ESBMC"]
fn processes_are_answered_as_is_known() {
    let backends: [(&dyn Backend, Vec<_>); 2] =
        [(&Esbmc, KNOWN.to_vec()), (&Z3, [KNOWN, FOR_SPACER].concat())];
    for (backend, known) in backends {
        for (file, check, schedule, is_violated) in &known {
            let subject = process(file);
            let question = subject.questions.iter().find(|question| question.name == *check).unwrap();
            let answered = hold((backend, Limits::default()), &subject, question, *schedule, *is_violated);
            assert!(answered, "{} gives up on {check} of {file}", backend.about().name);
        }
    }
}

#[test]
#[ignore = "runs ESBMC"]
fn data_is_answered_as_is_known() {
    let subject = &data::subjects()[0];
    let plain = Plain::new(&subject.structure, Schedule::Any);
    for question in &subject.questions {
        let answered =
            hold((&Esbmc, Limits::default()), subject, question, Schedule::Any, plain.is_violated(question));
        assert!(answered, "ESBMC gives up on {}", question.name);
    }
}
