//! The simulator on instances of rewriting systems: whatever its input, its trace is a run of the instance.

use paramcheck_base::limits::Budget;
use paramcheck_driver::interpreter::{CommandInterpreter, Effect};
use paramcheck_driver::with_simulator;
use paramcheck_interface::{End, Settings, Trace};
use paramcheck_rewriting_test_support::random;
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::{assert_enough, seeds};

use super::replay::{case_text, initialized_instances, is_counterexample, model, replayed};

/// Runs a session on an instance of this size, if there is one.
pub(super) fn session<T: Send>(
    text: &str,
    size: usize,
    seed: u64,
    run: impl FnOnce(&mut CommandInterpreter) -> T + Send,
) -> Option<T> {
    let selected = initialized_instances(&*model(text, &Settings::default()), size)?;
    let budget = Budget::unlimited();
    let result = with_simulator(&*selected, &budget, |simulator| {
        run(&mut CommandInterpreter::new(simulator, selected.properties(), seed, &budget))
    });
    Some(result.unwrap())
}

pub(super) fn enter(interpreter: &mut CommandInterpreter, line: &str) -> String {
    match interpreter.execute_line(line) {
        Effect::Show(text) | Effect::Fail { text, .. } => text,
        other => panic!("{line}: {other:?}"),
    }
}

fn saved(interpreter: &mut CommandInterpreter) -> Trace {
    match interpreter.execute_line("save x.json") {
        Effect::Save { trace, .. } => *trace,
        other => panic!("{other:?}"),
    }
}

#[test]
fn every_saved_trace_replays() {
    let lines =
        ["1", "2", "3", "17", "b", "b 3", "n", "n 2", "r", "r 7", "g 0", "g 4", "g 99", "reset", "e", "m"];
    let plain = seeds(8, 8).filter_map(|seed| Some((seed, random::system(seed)?.0)));
    let quantified = seeds(3, 3).map(|seed| (seed, random::quantified_interaction::system(seed).0));
    let mut steps = 0;
    for (seed, text) in plain.chain(quantified) {
        for size in 1..5 {
            session(&text, size, seed, |interpreter| {
                let mut random = Random::new(seed);
                for _ in 0..20 {
                    enter(interpreter, lines[random.below(lines.len())]);
                    // A run can be saved once its initial states are chosen.
                    while matches!(interpreter.execute_line("save x.json"), Effect::Fail { .. }) {
                        enter(interpreter, "1");
                    }
                    let trace = saved(interpreter);
                    assert!(replayed(&text, &trace).is_some(), "seed {seed}\n{text}");
                    assert!(
                        trace.property.is_none() || is_counterexample(&text, &trace),
                        "seed {seed}\n{text}"
                    );
                    steps += trace.steps.len();
                }
            });
        }
    }
    assert_enough!(steps > 500, "{steps}");
}

#[test]
fn a_seed_determines_the_random_run() {
    let run = |seed| {
        session(&case_text("table1/star.rws"), 8, seed, |interpreter| {
            let first = enter(interpreter, "random 150");
            enter(interpreter, "reset");
            assert_eq!(enter(interpreter, "r 150"), first);
            saved(interpreter).steps
        })
        .unwrap()
    };
    assert!(run(1) == run(1) && run(1) != run(2) && run(1).len() == 150);
}

#[test]
fn a_random_run_stops_at_an_error_and_records_it() {
    let text = case_text("table1/alt-philo-sym.rws");
    for seed in 0..10 {
        let trace = session(&text, 6, seed, |interpreter| {
            enter(interpreter, "random 100000");
            saved(interpreter)
        })
        .unwrap();
        assert_eq!(
            (trace.property.as_ref().unwrap().name.as_str(), &trace.end),
            ("deadlock", &End::Deadlock)
        );
        assert!(is_counterexample(&text, &trace));
    }
}

#[test]
fn termination_is_no_deadlock() {
    let text = "component Node { states on, off; init on; final off; on -> off; }
         Row() <- new x, y, z . (Node(x), Node(y), Node(z));";
    let trace = session(text, 3, 0, |interpreter| {
        enter(interpreter, "random 100");
        saved(interpreter)
    });
    assert!(matches!(trace, Some(Trace { property: None, end: End::Terminated, .. })), "{trace:?}");
}

#[test]
fn a_broadcast_with_many_choices_is_taken_and_replayed() {
    let text = case_text("quantified/coin-toss.rws");
    let trace = session(&text, 10, 1, |interpreter| {
        assert!(interpreter.describe().contains(" more"));
        enter(interpreter, "random");
        saved(interpreter)
    });
    let mut trace = trace.unwrap();
    assert!(trace.steps.len() == 1 && replayed(&text, &trace).is_some());
    // Every coin has to take part.
    trace.steps[0].event.participants.pop();
    trace.steps[0].changes.pop();
    assert_eq!(replayed(&text, &trace), None);
}
