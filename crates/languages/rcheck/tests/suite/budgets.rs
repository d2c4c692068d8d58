//! Budget checks inside the library, on inputs that once overran their limits.
//!
//! Budgets count work here, not seconds. `cli/limits.rs` tests the options.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_checker::Status;
use paramcheck_driver::{Plan, ReplayError, check_all, replay_on, select};
use paramcheck_interface::{End, Options, Settings};
use paramcheck_rcheck::runs::{Run, starved};
use paramcheck_rcheck::semantics::initial::{initial_states, is_initial};
use paramcheck_rcheck::semantics::step;
use paramcheck_rcheck::semantics::step::{MAX_FEW_VALUES, step_by, steps_within};
use paramcheck_temporal::system::Fairness;
use paramcheck_test_support::{corpus, load};

use crate::suite::support::{ALL, count, decide};

fn rcheck(name: &str) -> paramcheck_rcheck::syntax::model::System {
    paramcheck_rcheck::syntax::load(&text(name), Default::default()).system.unwrap()
}

#[test]
fn initial_states_of_rcheck_are_listed_within_the_limits() {
    for name in ["many-starts.rcp", "parity-init.rcp", "range.rcp"] {
        let system = rcheck(name);
        let stopped = Stop::Work.into();
        for outcome in
            decide(&system, <_>::default(), &Options::default(), &Budget::unlimited().with_work(3)).unwrap()
        {
            assert!(matches!(outcome.status, Ok(Status::Unknown(reason)) if reason == stopped), "{name}");
        }
        assert_eq!(
            count(&system, &Options::default(), &Budget::unlimited().with_work(3)).unwrap().incomplete,
            Some(stopped),
            "{name}"
        );
    }
    let system = rcheck("many-starts.rcp");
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
    let system = rcheck("receivers.rcp");
    let limit = |budget: Budget| count(&system, &Options::default(), &budget).unwrap().incomplete;
    assert_eq!(limit(Budget::unlimited().with_work(200)), Some(Stop::Work.into()));
    assert_eq!(limit(Budget::for_duration(std::time::Duration::ZERO)), Some(Stop::Time.into()));

    // A single step can be replayed, although there are too many steps to list.
    let state = initial_states(&system, &Budget::unlimited()).unwrap().get(0).unwrap();
    assert_eq!(steps_within(&system, &state, MAX_FEW_VALUES), Err(step::Halt::TooMany));
    let mut executed: Vec<_> = system.instances.indices().map(|id| (id, 1)).collect();
    executed[0].1 = 0;
    assert_eq!(step_by(&system, &state, &executed).unwrap().unwrap().message.receivers.len(), 16);
    executed.pop();
    assert_eq!(step_by(&system, &state, &executed), Ok(None));
}

/// The clock can run alone. The worker is always enabled, and its message can be received in 2^17 ways.
fn clock_and_worker() -> String {
    let receivers: String = (0..17).map(|number| format!(" || Receiver(r{number}, true)")).collect();
    format!(
        "message-structure: M : bool
        agent Clock repeat: (tick: {{true}} *!(false)()[])
        agent Worker local: done : bool init: !done repeat: (go: {{true}} *!(true)()[done := true])
        agent Receiver repeat: (first: {{true}} *?[] + second: {{true}} *?[])
        system = Clock(c, true) || Worker(w, true){receivers}
        SPEC F w-done;"
    )
}

#[test]
fn too_many_steps_neither_make_a_cycle_fair_nor_a_trace_invalid() {
    let budget = &Budget::unlimited();
    let system = paramcheck_rcheck::syntax::load(&clock_and_worker(), Default::default()).system.unwrap();
    let initial = initial_states(&system, budget).unwrap().get(0).unwrap();
    let tick = step_by(&system, &initial, &[(Idx::new(0), 0)]).unwrap().unwrap();
    let run = Run { initial, steps: vec![tick], end: End::Loop { from: 0 } };

    assert_eq!(starved(&system, Fairness::None, &run), Ok(None));
    for fairness in [Fairness::Weak, Fairness::Strong] {
        assert_eq!(starved(&system, fairness, &run), Ok(Some(Idx::new(1))));
    }

    let model = load(ALL, "a.rcp", &clock_and_worker(), &Settings::default());
    let mut results =
        model.checker("bdd", &Options::default()).unwrap().decide(&[Idx::new(0)], budget).unwrap();
    let result = results.remove(0).unwrap();
    let replayed = replay_on(&*model, result.trace().unwrap(), budget);
    assert_eq!(replayed.err(), Some(ReplayError::Failed(Stop::Work.into())));
}

#[test]
fn too_many_initial_states_are_one_failure_for_all_properties() {
    let mut model = load(ALL, "a.rcp", &text("parity-init.rcp"), &Settings::default());
    let properties = select(&mut *model, &[]).properties;
    let failure =
        check_all(&*model, &properties, &Plan::default(), &Options::default(), &Budget::unlimited());
    assert!(failure.unwrap_err().to_string().contains("too many initial states"));
}

fn text(name: &str) -> String {
    corpus::read(&format!("tests/cases/rcheck/limits/{name}")).text
}
