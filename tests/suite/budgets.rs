//! Budget checks inside the library, on inputs that once overran their limits.
//!
//! Budgets count work here, not seconds. `cli/limits.rs` tests the options.

use std::sync::Arc;

use paramcheck_dispatch::Status;
use paramcheck_driver::{Plan, check_all, language_of, select, with_simulator};
use paramcheck_explicit::result::Limits;
use paramcheck_explicit::system::{Halt, State as _, TransitionSystem as _};
use paramcheck_interface::{End, Model, Options, Settings};
use paramcheck_labs_engine::states::states;
use paramcheck_labs_engine::triples::encode;
use paramcheck_labs_engine::{self as packed};
use paramcheck_labs_model::Parameters;
use paramcheck_labs_model::model::System;
use paramcheck_labs_model::semantics::run::{Ending, NoRun, Run, replay_all};
use paramcheck_labs_model::semantics::step::{Rules, Stepper};
use paramcheck_rcheck_check::verdict::{Goal, count, decide};
use paramcheck_rcheck_engine::{Engine, NoStart};
use paramcheck_rcheck_model::semantics::initial::{initial_states, is_initial};
use paramcheck_rcheck_model::semantics::step::{
    MAX_FEW_VALUES, step_by, steps_within, {self},
};
use paramcheck_reference::Incomplete;
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::source::SourceFile;

fn text(name: &str) -> String {
    std::fs::read_to_string(format!("{}/tests/cases/found-3/{name}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

fn labs_of(text: &str) -> System {
    let lowered = paramcheck_labs_model::load(text, &Parameters::new());
    lowered.system.unwrap_or_else(|| panic!("{:?}", lowered.diagnostics))
}

fn labs(name: &str) -> System {
    labs_of(&text(name))
}

fn rcheck(name: &str) -> paramcheck_rcheck_model::model::System {
    paramcheck_rcheck_model::load(&text(name), Default::default()).system.unwrap()
}

fn model(name: &str, text: String) -> Box<dyn Model> {
    let language = language_of(paramcheck::languages::ALL, name, None).unwrap();
    language
        .load(Arc::new(SourceFile::new(name, text)), &Settings::default(), &Budget::unlimited())
        .model
        .unwrap()
}

/// A budget that allows this many checks.
fn work(checks: u64) -> Budget {
    Budget::unlimited().with_work(checks)
}

fn first_values(system: &System) -> Vec<Option<i64>> {
    system.initial.iter().map(|initial| initial.value(0)).collect()
}

const MANY_STEPS: [&str; 6] = [
    "attack-choices.labs",
    "attack-ranges.labs",
    "attack-pick.labs",
    "hostile-no-steps.labs",
    "hostile-operands.labs",
    "hostile-pick-two.labs",
];

#[test]
fn listing_the_steps_of_one_state_stops() {
    for name in MANY_STEPS {
        let system = labs(name);
        let mut stepper = Stepper::new(&system, Rules::default()).within(&work(20));
        let state = stepper.initial(first_values(&system));
        stepper.successors(&state);
        assert_eq!(stepper.stop(), Some(Stop::Work), "{name}");
        assert!(stepper.is_cut() && stepper.tried() < 1_000, "{name}");
        let lts = states(&system, Rules::default(), usize::MAX, &work(20)).unwrap();
        assert_eq!(lts.incomplete, Some(Incomplete::Stopped(Stop::Work)), "{name}");
    }
}

#[test]
fn successors_listed_until_the_budget_ends_are_not_inserted() {
    let system = labs("attack-ranges.labs");
    let engine = packed::Engine::new(&system, Rules::default(), &Budget::unlimited()).unwrap();
    // About half a million successors of the initial state.
    let counts = engine.explore(None, &Limits { threads: 2, ..Limits::new(&work(500)) }).unwrap();
    assert_eq!((counts.states, counts.incomplete), (1, Some(Stop::Work.into())));
}

#[test]
fn a_stopped_replay_confirms_no_deadlock() {
    for name in MANY_STEPS {
        let system = labs(name);
        let run = Run { initial: first_values(&system), steps: Vec::new() };
        let replayed = replay_all(&system, Rules::default(), &run, &Ending::Stuck, &work(0));
        assert_eq!(replayed.err(), Some(NoRun::Stopped(Stop::Work)), "{name}");
    }
}

#[test]
fn the_simulator_takes_no_incomplete_list_for_a_deadlock() {
    for name in ["attack-choices.labs", "hostile-operands.labs", "hostile-rare-step.labs"] {
        let end =
            with_simulator(&*model(name, text(name)), &Budget::unlimited(), |simulator| simulator.end());
        assert!(!matches!(end, Ok(Ok(End::Deadlock | End::Terminated))), "{name}: {end:?}");
    }
}

#[test]
fn triples_are_bounded_even_where_there_are_none() {
    for name in ["hostile-no-steps.labs", "hostile-operands.labs"] {
        assert_eq!(
            encode(&labs(name), &work(3)).err(),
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
    // The stack of a main thread.
    let thread = std::thread::Builder::new().stack_size(8 << 20);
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
    for text in [&text("hostile-values.labs"), &shared, &names, array] {
        let diagnostics = paramcheck_labs_model::load(text, &Parameters::new()).diagnostics;
        assert_eq!(diagnostics.iter().map(|one| one.code.id).collect::<Vec<_>>(), ["E0724"], "{text:.80}");
    }
}

#[test]
fn preparing_a_thousand_agents_stops() {
    for name in ["hostile-pick-two.labs", "hostile-stigmergy.labs", "hostile-all-pairs.labs"] {
        let system = labs(name);
        // The phases before compilation need this many budget checks.
        let before = (0..).map(|log| 1 << log).find(|checks| {
            let budget = work(*checks);
            let analyze = |triples| packed::analysis::analyze(&system, &triples, Default::default(), &budget);
            encode(&system, &budget).is_ok_and(|triples| analyze(triples).is_ok())
        });
        let engine = packed::Engine::new(&system, Rules::default(), &work(before.unwrap()));
        let simulator = |engine: packed::Engine<'_>| {
            engine.simulator(&system.properties, 1, 1, &Budget::unlimited()).map(drop)
        };
        assert_eq!(engine.and_then(simulator), Err(packed::Unsupported::Stopped(Stop::Work)), "{name}");
    }
}

#[test]
fn a_simulation_stops_within_a_step_and_between_large_formulas() {
    let stigmergy = text("hostile-stigmergy.labs").replace("A: 1000", "A: 200");
    let quantifiers = text("hostile-quantifiers.labs").replace("A: 24", "A: 8");
    for (text, is_sync, steps) in [(stigmergy, true, 1), (quantifiers, false, 100)] {
        let system = labs_of(&text);
        let rules = Rules { is_sync, ..Rules::default() };
        let engine = packed::Engine::new(&system, rules, &Budget::unlimited()).unwrap();
        let simulator = engine.simulator(&system.properties, steps, 1, &work(5)).unwrap();
        assert_eq!(simulator.judge(0), Err(packed::Unsupported::Stopped(Stop::Work)), "{text}");
    }
}

#[test]
fn initial_states_of_rcheck_are_listed_within_the_limits() {
    for name in ["attack-many-starts.rcp", "attack-parity-init.rcp", "hostile-range.rcp"] {
        let system = rcheck(name);
        let stopped = Stop::Work.into();
        assert_eq!(Engine::new(&system, None, &work(3)).err(), Some(NoStart::Stopped(Stop::Work)), "{name}");
        let specs = (0..system.specs.len()).map(|position| Goal::Spec(position, Default::default()));
        let goals: Vec<_> = specs.chain([Goal::Deadlock]).collect();
        for outcome in decide(&system, &goals, &Options::default(), &work(3)).unwrap() {
            assert!(matches!(outcome.status, Ok(Status::Unknown(reason)) if reason == stopped), "{name}");
        }
        assert_eq!(
            count(&system, &Options::default(), &work(3)).unwrap().incomplete,
            Some(stopped),
            "{name}"
        );
    }
    let system = rcheck("attack-many-starts.rcp");
    assert_eq!(
        Engine::new(&system, Some(1 << 20), &Budget::unlimited()).err(),
        Some(NoStart::Stopped(Stop::Memory))
    );
    let mut last = initial_states(&system, &Budget::unlimited()).unwrap().get(809_999).unwrap();
    assert_eq!(last.locals, [[0, 29]; 4]);
    assert!(is_initial(&system, &last));
    for other in [[1, 29], [0, 30]] {
        last.locals[2] = other.to_vec();
        assert!(!is_initial(&system, &last));
    }
}

#[test]
fn a_message_with_many_receivers_stops_when_the_budget_ends() {
    let system = rcheck("hostile-receivers.rcp");
    let engine = Engine::new(&system, None, &work(3)).unwrap();
    let initial = engine.initial().next().unwrap();
    let mut scratch = Default::default();
    let mut halt = |budget: Budget| engine.space(&budget).count(&initial, &mut scratch).halt;
    assert_eq!(halt(work(3)), Some(Halt::Stopped(Stop::Work)));
    assert_eq!(halt(Budget::for_duration(std::time::Duration::ZERO)), Some(Halt::Stopped(Stop::Time)));
    // A single step can be replayed, although there are too many steps to list.
    let state = engine.unpack(initial.words());
    assert_eq!(steps_within(&system, &state, MAX_FEW_VALUES), Err(step::Halt::TooMany));
    let mut executed: Vec<_> = system.instances.indices().map(|id| (id, 1)).collect();
    executed[0].1 = 0;
    assert_eq!(step_by(&system, &state, &executed).unwrap().unwrap().message.receivers.len(), 16);
    executed.pop();
    assert_eq!(step_by(&system, &state, &executed), Ok(None));
}

#[test]
fn too_many_initial_states_are_one_failure_for_all_properties() {
    let mut model = model("a.rcp", text("attack-parity-init.rcp"));
    let properties = select(&mut *model, &[]).properties;
    let failure =
        check_all(&*model, &properties, &Plan::default(), &Options::default(), &Budget::unlimited());
    assert!(failure.unwrap_err().to_string().contains("too many initial states"));
}

#[test]
fn an_unknown_result_does_not_describe_a_huge_instance() {
    let mut model = model("a.rs", text("attack-doubling.rs").replace("M() <- P0();", "M() <- P2();"));
    let properties = select(&mut *model, &[]).properties;
    for result in check_all(&*model, &properties, &Plan::default(), &Options::default(), &work(0)).unwrap() {
        assert!(serde_json::to_string(&result.unwrap()).unwrap().len() < 10_000);
    }
}
