//! Tests that go beyond verdicts: the shape of counterexamples, and the rejection of forged runs.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_ccs::syntax::Language::Ccs;
use paramcheck_checker::verdict::search_one;
use paramcheck_driver::replay_on;
use paramcheck_interface::{CheckResult, End, Options, Reason, Trace, Truth, Verdict};
use paramcheck_reference::Schedule;
use paramcheck_test_support::verdicts::{all_by_reference, id, reason, steps};

use crate::suite::support::scheduled;

/// Decides the first property of `text` by the reference semantics.
fn result(text: &str, schedule: Schedule, max_states: usize) -> CheckResult {
    all_by_reference(&*scheduled(text, Ccs, schedule), max_states).remove(0)
}

/// Returns the actions and the cycle start of a counterexample to the first property of `text`.
fn violation(text: &str, schedule: Schedule) -> Option<(String, Option<usize>)> {
    let result = result(text, schedule, 1000);
    assert_eq!(reason(&result), None);
    let trace = result.trace()?;
    let actions = trace.steps.iter().map(|step| &step.event.participants[0].action).join(" ");
    Some((actions, if let End::Loop { from } = trace.end { Some(from) } else { None }))
}

const TWO: &str = "A = a.A; B = b.B + c.0; system A | B;";

#[test]
fn a_lasso_respects_the_scheduler() {
    let text = format!("{TWO} check c = eventually did b;");
    assert_eq!(violation(&text, Schedule::Any), Some(("a".to_owned(), Some(0))));
    assert_eq!(violation(&text, Schedule::WeaklyFair).unwrap().1, Some(1), "c first");
    let text = format!("{TWO} check c = eventually (did b | did c);");
    assert_eq!(violation(&text, Schedule::WeaklyFair), None);
    assert_eq!(violation(&text, Schedule::RoundRobin), None);
}

#[test]
fn strong_fairness_excludes_more_runs_than_weak() {
    // B is enabled only intermittently.
    let text = "A = a.'l.u.A; L = l.'u.L + m.0; B = 'm.done.0; system (A | L | B) \\ {l, u, m}; check d = eventually did done;";
    assert!(violation(text, Schedule::Any).is_some());
    assert!(violation(text, Schedule::WeaklyFair).is_some());
    assert_eq!(violation(text, Schedule::StronglyFair), None);
}

#[test]
fn the_first_and_last_positions_count() {
    let holds =
        |check: &str| violation(&format!("system a.b.0; check c = {check};"), Schedule::Any).is_none();
    assert!(holds("eventually can a") && holds("eventually !did a") && holds("eventually terminated"));
    assert!(!holds("always !did b") && !holds("always !terminated") && !holds("always can a"));
    assert!(!holds("eventually (did a & can a)") && holds("eventually (did a & can b)"));
    assert!(holds("deadlock"));
    assert_eq!(
        violation("system a.((b.0) \\ {b}); check deadlock;", Schedule::Any),
        Some(("a".to_owned(), None))
    );
}

#[test]
fn a_partial_state_space_can_contain_a_counterexample() {
    let large = "system a.0 ^ 12; check c = ";
    let outcome = |check: &str| result(&format!("{large}{check};"), Schedule::Any, 200);
    assert_eq!(steps(&outcome("always !did a")), Some(1));
    for check in ["always !terminated", "eventually terminated", "deadlock"] {
        assert_eq!(reason(&outcome(check)), Some(Reason::StateLimit), "{check}");
    }
}

#[test]
fn a_forged_run_is_rejected() {
    let text = format!("{TWO} check c = eventually did b;");
    let found = |schedule| result(&text, schedule, 1000).trace().unwrap().clone();
    let is_accepted = |schedule, trace: &Trace| {
        let replayed = replay_on(&*scheduled(&text, Ccs, schedule), trace, &Budget::unlimited());
        replayed.is_ok_and(|replayed| replayed.truth == Some(Truth::Violated))
    };
    let fair = found(Schedule::WeaklyFair);
    assert!(is_accepted(Schedule::WeaklyFair, &fair));

    let forgeries: [fn(&mut Trace); 6] = [
        |trace| trace.end = End::Open,
        |trace| trace.end = End::Loop { from: 0 },
        |trace| trace.end = End::Loop { from: trace.steps.len() },
        |trace| trace.steps[0].event = trace.steps[1].event.clone(),
        |trace| trace.steps.reverse(),
        |trace| drop(trace.steps.remove(0)),
    ];
    for forge in forgeries {
        let mut trace = fair.clone();
        forge(&mut trace);
        assert!(!is_accepted(Schedule::WeaklyFair, &trace), "{trace:?}");
    }
    // The run starts with a step of B, but A has the turn.
    assert!(!is_accepted(Schedule::RoundRobin, &fair));
    // Running only A forever is a valid run, but an unfair one.
    assert!(!is_accepted(Schedule::WeaklyFair, &found(Schedule::Any)));
}

/// After `a`, two states have the same step `b` back to the start, and only one of them completes the violation.
#[test]
fn a_run_is_retraced_through_the_states_that_make_it_a_violation() {
    let checks = [
        (Schedule::WeaklyFair, "eventually did done"),
        (Schedule::Any, "ltl G (did a -> can tau)"),
        (Schedule::Any, "ltl G (did a -> !can tau)"),
    ];
    for choice in ["a.X + a.Y", "a.Y + a.X"] {
        for (schedule, check) in checks {
            let text = format!(
                "A = {choice} + m.0; X = b.A + m.0; Y = b.A; B = 'm.done.0; system (A | B) \\ {{m}}; check c = {check};"
            );
            let model = &*scheduled(&text, Ccs, schedule);
            let (found, _) =
                search_one(model, id(model, "c"), &Options::default(), &Budget::unlimited()).unwrap();
            assert_eq!(found.verdict(), Verdict::Violated, "{text}");
        }
    }
}

#[test]
fn a_state_limit_makes_no_unfair_cycle_look_fair() {
    for check in ["eventually did c", "ltl F did c"] {
        let text = format!("A = a.A; system A | b.b.b.b.c.0; check c = {check};");
        for schedule in [Schedule::WeaklyFair, Schedule::StronglyFair] {
            for max_states in 1..8 {
                assert_ne!(
                    result(&text, schedule, max_states).verdict(),
                    Verdict::Violated,
                    "{text} with {max_states} states"
                );
            }
        }
    }
}

#[test]
fn a_step_beyond_the_bound_is_no_violation() {
    for check in ["always !did c", "ltl G [[c]] false"] {
        let model = &*scheduled(&format!("system a.b.c.0; check p = {check};"), Ccs, Schedule::Any);
        for engine in ["explicit", "bdd"] {
            let found = [2, 3].map(|bound| {
                let options = Options { max_steps: Some(bound), ..Options::default() };
                let decided =
                    model.checker(engine, &options).unwrap().decide(&[id(model, "p")], &Budget::unlimited());
                steps(&decided.unwrap().remove(0).unwrap())
            });
            assert_eq!(found, [None, Some(3)], "{engine}: {check}");
        }
    }
}
