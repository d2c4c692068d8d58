//! Budget checks inside the library, on inputs that once overran their limits.
//!
//! Budgets count work here, not seconds. `cli/limits.rs` tests the options.

use paramcheck_base::limits::{Budget, STACK_BYTES, Stop};
use paramcheck_driver::with_simulator;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{About, End, Halt, Settings};
use paramcheck_labs::program as packed;
use paramcheck_labs::program::triples::encode;
use paramcheck_labs::semantics::step::{Rules, Stepper};
use paramcheck_labs::syntax::Parameters;
use paramcheck_labs::syntax::model::System;
use paramcheck_test_support::{corpus, load};

use crate::suite::support::ALL;

fn labs_of(text: &str) -> System {
    let lowered = paramcheck_labs::syntax::load(text, &Parameters::new());
    lowered.system.unwrap_or_else(|| panic!("{:?}", lowered.diagnostics))
}

fn labs(name: &str) -> System {
    labs_of(&text(name))
}

fn first_values(system: &System) -> Vec<Option<i64>> {
    system.initial.iter().map(|initial| initial.value(0)).collect()
}

const MANY_STEPS: [&str; 6] =
    ["choices.labs", "ranges.labs", "pick.labs", "no-steps.labs", "operands.labs", "pick-two.labs"];

#[test]
fn listing_the_steps_of_one_state_stops() {
    for name in MANY_STEPS {
        let system = labs(name);
        let mut stepper = Stepper::new(&system, Rules::default()).within(&Budget::unlimited().with_work(20));
        let state = stepper.initial(first_values(&system));
        stepper.successors(&state);
        assert_eq!(stepper.stop(), Some(Stop::Work), "{name}");
        assert!(stepper.is_cut() && stepper.tried() < 1_000, "{name}");
        let model = load(ALL, name, &text(name), &Settings::default());
        assert!(model.emit("lts", &About::default(), &Budget::unlimited().with_work(20)).is_err(), "{name}");
    }
}

#[test]
fn successors_listed_until_the_budget_ends_are_not_inserted() {
    let system = labs("ranges.labs");
    let engine = packed::Engine::new(&system, Rules::default(), &Budget::unlimited()).unwrap();
    // About half a million successors of the initial state.
    let counts = engine
        .explore(None, &Limits { threads: 2, ..Limits::new(&Budget::unlimited().with_work(500)) })
        .unwrap();
    assert_eq!((counts.states, counts.incomplete), (1, Some(Stop::Work.into())));
}

#[test]
fn a_stopped_replay_confirms_no_deadlock() {
    for name in MANY_STEPS {
        let model = load(ALL, name, &text(name), &Settings::default());
        let budget = Budget::unlimited();
        let end = with_simulator(&*model, &budget, |simulator| {
            while simulator.values().is_none() {
                simulator.take(0)?;
            }
            budget.switch.stop(Stop::Time);
            simulator.end()
        });
        assert_eq!(end, Ok(Err(Halt::Stopped(Stop::Time))), "{name}");
    }
}

#[test]
fn the_simulator_takes_no_incomplete_list_for_a_deadlock() {
    for name in ["choices.labs", "operands.labs", "rare-step.labs"] {
        let end = with_simulator(
            &*load(ALL, name, &text(name), &Settings::default()),
            &Budget::unlimited(),
            |simulator| simulator.end(),
        );
        assert!(!matches!(end, Ok(Ok(End::Deadlock | End::Terminated))), "{name}: {end:?}");
    }
}

#[test]
fn triples_are_bounded_even_where_there_are_none() {
    for name in ["no-steps.labs", "operands.labs"] {
        assert_eq!(
            encode(&labs(name), &Budget::unlimited().with_work(3)).err(),
            Some(packed::Unsupported::Stopped(Stop::Work)),
            "{name}"
        );
        assert_eq!(
            encode(&labs(name), &Budget::unlimited()).err(),
            Some(packed::Unsupported::TooLarge),
            "{name}"
        );
    }
}

#[test]
fn deeply_nested_calls_overflow_no_stack() {
    let calls = itertools::join((0..100_000).map(|at| format!("P{at} = x = 0 -> P{}", at + 1)), "\n");
    let system = labs_of(&format!(
        "system {{ spawn = A: 1 }} agent A {{ interface = x: 0 Behavior = P0 {calls} P100000 = Skip }}"
    ));
    let check = || {
        assert_eq!(encode(&system, &Budget::unlimited()).err(), Some(packed::Unsupported::TooLarge));
        let mut stepper = Stepper::new(&system, Rules::default());
        let state = stepper.initial(first_values(&system));
        assert!(stepper.successors(&state).is_empty() && stepper.is_cut());
    };
    let thread = std::thread::Builder::new().stack_size(STACK_BYTES);
    std::thread::scope(|scope| thread.spawn_scoped(scope, check).unwrap().join().unwrap());
}

#[test]
fn lowering_is_bounded_without_a_budget() {
    let kinds = itertools::join((0..2_000).map(|at| format!("agent K{at} {{ Behavior = P }}")), "\n");
    let shared = format!("system {{ spawn = K0: 1 P = {} Skip }} {kinds}", "Skip; ".repeat(5_000));
    let kinds = (0..5_000).map(|at| format!("agent K{at} {{ interface = x{at}: 0 Behavior = Skip }}"));
    let names = format!("system {{ spawn = K0: 1 }} {}", itertools::join(kinds, "\n"));
    let array =
        "system { spawn = A: 1 } agent A { interface = x[65536, 65536, 65536, 65536]: 0 Behavior = Skip }";
    for text in [&text("values.labs"), &shared, &names, array] {
        let diagnostics = paramcheck_labs::syntax::load(text, &Parameters::new()).diagnostics;
        assert_eq!(diagnostics.iter().map(|one| one.code.id).collect::<Vec<_>>(), ["E0724"], "{text:.80}");
    }
}

#[test]
fn preparing_a_thousand_agents_stops() {
    for name in ["pick-two.labs", "stigmergy.labs", "all-pairs.labs"] {
        let system = labs(name);
        // The phases before compilation need this many budget checks.
        let before = (0..).map(|log| 1 << log).find(|checks| {
            let budget = Budget::unlimited().with_work(*checks);
            let analyze = |triples| packed::analysis::analyze(&system, &triples, Default::default(), &budget);
            encode(&system, &budget).is_ok_and(|triples| analyze(triples).is_ok())
        });
        let engine =
            packed::Engine::new(&system, Rules::default(), &Budget::unlimited().with_work(before.unwrap()));
        let simulator = |engine: packed::Engine<'_>| {
            engine.simulator(&system.properties, 1, 1, &Budget::unlimited()).map(drop)
        };
        assert_eq!(engine.and_then(simulator), Err(packed::Unsupported::Stopped(Stop::Work)), "{name}");
    }
}

#[test]
fn a_simulation_stops_within_a_step_and_between_large_formulas() {
    let stigmergy = text("stigmergy.labs").replace("A: 1000", "A: 200");
    let quantifiers = text("quantifiers.labs").replace("A: 24", "A: 8");
    for (text, is_sync, steps) in [(stigmergy, true, 1), (quantifiers, false, 100)] {
        let system = labs_of(&text);
        let rules = Rules { is_sync, ..Rules::default() };
        let engine = packed::Engine::new(&system, rules, &Budget::unlimited()).unwrap();
        let simulator =
            engine.simulator(&system.properties, steps, 1, &Budget::unlimited().with_work(5)).unwrap();
        assert_eq!(simulator.judge(0), Err(packed::Unsupported::Stopped(Stop::Work)), "{text}");
    }
}

fn text(name: &str) -> String {
    corpus::read(&format!("tests/cases/labs/limits/{name}")).text
}
