//! The stores, bounded runs and random runs of the packed engine, against the reference semantics on random systems.

use paramcheck_base::limits::Budget;
use paramcheck_explicit::result::Limits;
use paramcheck_labs::program::Unsupported;
use paramcheck_labs::program::engine::{Engine, Evidence, Outcome};
use paramcheck_labs::program::reduce::Reductions;
use paramcheck_labs::program::simulate::End;
use paramcheck_labs::semantics::evaluate::holds_in;
use paramcheck_labs::semantics::initial::NoValues;
use paramcheck_labs::semantics::step::{Fairness, Rules, Schedule, Semantics, State, Stepper};
use paramcheck_labs::syntax::model::{Modality, Property, System};
use paramcheck_labs::syntax::number::Width;
use paramcheck_labs::syntax::{Parameters, load};
use paramcheck_test_support::models::labs as random;
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_text::diagnostic::Diagnostic;

use crate::suite::support::Space;

/// The state limit of the reference semantics. Larger systems are skipped.
const MAX_STATES: usize = 1_500;

fn rules(seed: u64) -> Rules {
    let mut rng = random::choices(seed ^ 0x5555);
    let semantics = if rng.below(3) == 0 { Semantics::Sliver } else { Semantics::Paper };
    let schedule = match rng.below(5) {
        0 => Schedule::StrictTurns,
        1 | 2 => Schedule::RoundRobin,
        _ => Schedule::Free,
    };
    let fairness = match (schedule, rng.below(3)) {
        (Schedule::Free, 0) => Fairness::Weak,
        (Schedule::Free, 1) => Fairness::Strong,
        _ => Fairness::None,
    };
    let width = match rng.below(6) {
        0 => Width::new(8).expect("a width").wrapping(),
        1 => Width::new(8).expect("a width"),
        _ => Width::default(),
    };
    Rules { semantics, schedule, fairness, is_sync: rng.below(5) == 0, width }
}

#[test]
fn engine_and_rules_agree_on_random_systems() {
    let mut compared = 0;
    let mut faults = 0;
    let seeds = seeds(60, 60);
    for seed in seeds.clone() {
        let text = random::system(seed);
        let what = format!("seed {seed}, {:?}\n{text}", rules(seed));
        let loaded = load(&text, &Parameters::new());
        let errors: Vec<&Diagnostic> =
            loaded.diagnostics.iter().filter(|diagnostic| diagnostic.is_error()).collect();
        assert!(errors.is_empty(), "{what}{errors:?}");
        let system = loaded.system.expect("the model is valid");
        let rules = rules(seed);
        let space = match Space::new(&system, rules, MAX_STATES, |_| false) {
            Ok(space) => space,
            Err(NoValues::TooMany) => continue,
            Err(error) => {
                let engine = Engine::new(&system, rules, &Budget::unlimited()).expect("it fits");
                let counts = engine.explore(None, &Limits::new(&Budget::unlimited()));
                assert!(matches!(counts, Err(Unsupported::Assumption(_))), "{what}{error:?} {counts:?}");
                continue;
            }
        };
        let engine = Engine::new(&system, rules, &Budget::unlimited()).expect("it fits");
        let budget = Budget::unlimited();
        let limits = Limits { threads: 1 + (seed % 2) as usize, ..Limits::new(&budget) };
        let counts = engine.explore(None, &limits);
        if space.graph.initial == 0 {
            assert_eq!(counts, Err(Unsupported::NoInitialState), "{what}");
            continue;
        }
        let counts = counts.unwrap_or_else(|error| panic!("{what}{error}"));
        assert_eq!(counts.initial, space.graph.initial as u64, "{what}: initial");
        assert_eq!(counts.stores, space.stores().len() as u64, "{what}: stores");
        assert_eq!(counts.fault.is_some(), space.has_fault, "{what}: fault");
        // A state whose only step causes a runtime error is not stuck.
        if !space.has_fault {
            assert_eq!(counts.stuck_stores, space.stuck.len() as u64, "{what}: stuck stores");
        }
        compared += 1;
        faults += u64::from(space.has_fault);
        for property in &system.properties {
            let what = format!("{what}{}", property.name);
            assert_bounded(&what, &system, &engine, property, &space, rules);
        }
        assert_simulates(&what, &system, &engine, rules, seed);
    }
    assert_enough!(compared * 3 > seeds.count(), "{compared} compared");
    assert_enough!(faults > 0, "{faults} with a runtime error");
}

/// Replays a trace with the reference semantics, and returns the possible states after each step.
fn replay<'a>(
    what: &str,
    system: &'a System,
    rules: Rules,
    evidence: &Evidence,
) -> (Stepper<'a>, Vec<Vec<State>>) {
    let mut stepper = Stepper::new(system, rules);
    let first = &evidence.steps[0];
    assert_eq!(first.label, None, "{what}");
    let mut state = stepper.initial(first.store.cells.clone());
    state.store.turn = first.store.turn;
    assert_eq!(state.store, first.store, "{what}: initial");
    let mut all = vec![vec![state]];
    for (number, step) in evidence.steps.iter().enumerate().skip(1) {
        let next = follow(&mut stepper, all.last().expect("states"), step);
        assert!(!next.is_empty(), "{what}: step {number} of {evidence:?}");
        all.push(next);
    }
    if let Some(label) = &evidence.fault {
        let last = all.last().expect("states");
        let leaves = last.iter().any(|state| {
            stepper.successors(state).iter().any(|(own, outcome)| own == label && outcome.is_err())
        });
        assert!(leaves, "{what}: no runtime error at {label:?}");
    }
    (stepper, all)
}

fn follow(
    stepper: &mut Stepper<'_>,
    from: &[State],
    step: &paramcheck_labs::program::engine::Step,
) -> Vec<State> {
    let mut next: Vec<State> = Vec::new();
    for state in from {
        for (label, outcome) in stepper.successors(state) {
            if let Ok(state) = outcome
                && Some(&label) == step.label.as_ref()
                && state.store == step.store
                && !next.contains(&state)
            {
                next.push(state);
            }
        }
    }
    next
}

/// Checks bounded verification against its definition.
fn assert_bounded(
    what: &str,
    system: &System,
    engine: &Engine<'_>,
    property: &Property,
    space: &Space,
    rules: Rules,
) {
    const STEPS: u64 = 3;
    let budget = Budget::unlimited();
    let limits = Limits { depth: Some(STEPS as usize), ..Limits::new(&budget) };
    let outcome = engine.decide(property, Reductions::default(), &limits);
    if matches!(property.modality, Modality::Fairly | Modality::FairlyInfinite) {
        assert_eq!(outcome, Err(Unsupported::Unbounded), "{what}");
        return;
    }
    let outcome = outcome.unwrap_or_else(|error| panic!("{what}: {error}"));
    if let Outcome::Violated(evidence) | Outcome::Fault(_, evidence) = &outcome {
        replay(what, system, rules, evidence);
        assert!(evidence.len() as u64 <= STEPS, "{what}");
    }
    let truths: Result<Vec<bool>, _> = space
        .graph
        .states
        .iter()
        .map(|state| holds_in(system, &property.formula, &state.store.cells, &rules))
        .collect();
    let (Ok(holds), false) = (truths, space.has_fault) else { return };
    let is_scope = matches!(property.modality, Modality::Scope { .. });
    if is_scope {
        return;
    }
    // Search all bounded runs for a violation.
    let mut open: Vec<(usize, u64)> = (0..space.graph.initial).map(|state| (state, 0)).collect();
    let mut seen = std::collections::BTreeSet::new();
    let mut is_violated = false;
    while let Some((state, length)) = open.pop() {
        if !seen.insert((state, length)) {
            continue;
        }
        let is_end = length == STEPS || space.graph.transitions[state].is_empty();
        is_violated |= match property.modality {
            Modality::Always => !holds[state],
            _ => is_end && !holds[state],
        };
        let is_over = matches!(property.modality, Modality::Eventually { is_finally: false }) && holds[state];
        if !is_end && !is_over {
            open.extend(space.graph.transitions[state].iter().map(|(_, to)| (*to, length + 1)));
        }
    }
    assert_eq!(matches!(outcome, Outcome::Violated(_)), is_violated, "{what}: within {STEPS}: {outcome:?}");
}

fn assert_simulates(what: &str, system: &System, engine: &Engine<'_>, rules: Rules, seed: u64) {
    let is_of_runs =
        |property: &&Property| !matches!(property.modality, Modality::Fairly | Modality::FairlyInfinite);
    let properties: Vec<Property> = system.properties.iter().filter(is_of_runs).cloned().collect();

    let simulator = match engine.simulator(&properties, 20, seed, &Budget::unlimited()) {
        Ok(simulator) => simulator,
        Err(error) => panic!("{what}: {error}"),
    };

    for number in 0..3 {
        let judged = simulator.judge(number).unwrap_or_else(|error| panic!("{what}: {error}"));
        let (evidence, end) = simulator.record(number, 20).unwrap_or_else(|error| panic!("{what}: {error}"));
        assert_eq!((evidence.steps.len() as u64, &end), (judged.steps + 1, &judged.end), "{what}");

        let (mut stepper, states) = replay(what, system, rules, &evidence);
        let last = states.last().expect("states");
        match end {
            End::Stuck => {
                assert!(
                    last.iter().any(|state| stepper.successors(state).is_empty()),
                    "{what}: it is not stuck"
                );
            }
            End::Bound => assert_eq!(judged.steps, 20, "{what}"),
            End::Fault(..) => assert!(evidence.fault.is_some(), "{what}"),
        }

        let stores: Vec<_> = evidence.steps.iter().map(|step| &step.store.cells).collect();
        for (at, property) in properties.iter().enumerate() {
            let holds = stores.iter().map(|cells| holds_in(system, &property.formula, cells, &rules));
            let Ok(holds) = holds.collect::<Result<Vec<bool>, _>>() else { continue };
            let is_over = !matches!(judged.end, End::Fault(..));
            let right = match property.modality {
                Modality::Always => holds.iter().position(|holds| !holds),
                Modality::Eventually { is_finally: true } if is_over && holds.last() == Some(&false) => {
                    Some(holds.len() - 1)
                }
                Modality::Eventually { is_finally: false } if is_over && !holds.contains(&true) => {
                    Some(holds.len() - 1)
                }
                Modality::Scope { .. } => continue,
                _ => None,
            };
            assert_eq!(judged.violated[at], right.map(|step| step as u64), "{what}: {}", property.name);
        }
    }
}
