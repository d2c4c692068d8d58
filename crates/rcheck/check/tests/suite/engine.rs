//! Differential tests of the packed R-CHECK engine against the reference semantics. They compare states,
//! steps and verdicts, on models with known results and on random models.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use paramcheck_base::limits::Budget;
use paramcheck_explicit::candidate::{is_fair, satisfies};
use paramcheck_explicit::ltl::ltl;
use paramcheck_explicit::random::random_run;
use paramcheck_explicit::result::{Limits, Run, SearchResult};
use paramcheck_explicit::system::{Halt, State, TransitionSystem};
use paramcheck_rcheck_engine::{Checked, Counts, Engine, NO_VALUE, Property, RUNTIME_ERROR, Reducer};
use paramcheck_rcheck_model::load;
use paramcheck_rcheck_model::model::System;
use paramcheck_rcheck_model::parser::Options;
use paramcheck_rcheck_model::semantics::check as reference;
use paramcheck_rcheck_model::semantics::check::Fairness;
use paramcheck_rcheck_model::semantics::explore::{Incomplete, Space, explore};
use paramcheck_temporal::system::End;
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{assert_enough, count, seeds};
use pretty_assertions::assert_eq;

use crate::suite::support::random;

fn system(text: &str, as_rcheck: bool) -> System {
    let loaded = load(text, Options { as_rcheck });
    assert!(loaded.system.is_some(), "{text}\n{:#?}", loaded.diagnostics);
    loaded.system.unwrap()
}

/// Checks that states and steps are the same.
fn assert_same_space(what: &str, space: &Space, engine: &Engine<'_>) {
    let budget = Budget::unlimited();
    let ours = engine.space(&budget);
    let explored = ours.explore(&Limits { threads: 2, ..Limits::new(&budget) });
    let counts = Counts {
        initial: space.initial,
        states: space.states.len(),
        transitions: space.transitions(),
        deadlocks: space.deadlocks().len(),
        faults: space.faulty.len(),
    };
    assert_eq!(explored.counts, counts, "{what}");
    assert_eq!(explored.incomplete, None, "{what}");
    let length = |state: usize| space.path_to(state).len();
    let shortest = space.deadlocks().into_iter().map(length).min();
    assert_eq!(explored.deadlock.map(|run| run.positions.len() - 1), shortest, "{what}");
    let fault = space.fault.as_ref().map(|(state, _)| length(*state));
    assert_eq!(explored.fault.map(|run| run.positions.len() - 1), fault, "{what}");
    for (at, state) in space.states.iter().enumerate() {
        let from = engine.pack(state).unwrap();
        let mut found = Vec::new();
        let expanded = ours.successors(&from, None, &mut Default::default(), &mut |action, to| {
            let run = Run { positions: vec![(from.clone(), Some(action))], end: End::Open };
            let (unpacked, executed) = ours.trace(&run).unwrap().positions.remove(0);
            assert_eq!(unpacked, *state, "{what}");
            found.push((executed.unwrap(), engine.unpack(to.words())));
            ControlFlow::Continue(())
        });
        match expanded.halt {
            None => {
                let wanted: Vec<_> = space.transitions[at]
                    .iter()
                    .map(|(message, target)| {
                        let executed = std::iter::once(message.producer).chain(message.receivers.clone());
                        (executed.collect::<Vec<_>>(), space.states[*target].clone())
                    })
                    .collect();
                assert_eq!(found, wanted, "{what}: in {state:?}");
                assert!(!space.faulty.contains(&at), "{what}");
            }
            Some(halt) => {
                assert_eq!((halt, found), (Halt::Fault(None, RUNTIME_ERROR), Vec::new()), "{what}");
                assert!(space.faulty.contains(&at), "{what}: in {state:?}");
                assert!(engine.may_fail(), "{what}");
            }
        }
    }
}

/// Checks that a run is one of the system, is fair, and violates the property. A prefix is continued at random.
fn assert_violates(what: &str, checked: &Checked<'_>, run: &Run) {
    assert!(checked.initial().contains(&run.positions[0].0), "{what}: {run:?}");
    for (at, (from, action)) in run.positions.iter().enumerate() {
        let mut steps = Vec::new();
        let expanded = checked.successors(from, None, &mut Default::default(), &mut |action, to| {
            steps.push((action, to));
            ControlFlow::Continue(())
        });
        let is_right = match (*action, run.positions.get(at + 1), run.end) {
            (Some(action), Some((to, _)), _) => steps.contains(&(action, to.clone())),
            (Some(action), None, End::Loop(begin)) => {
                steps.contains(&(action, run.positions[begin].0.clone()))
            }
            (None, None, End::Stops) => expanded.is_dead(),
            (None, None, End::Open) => true,
            _ => false,
        };
        assert!(is_right, "{what}: position {at} of {run:?}");
    }
    assert!(is_fair(checked, run), "{what}: {run:?}");
    let formula = checked.property.formula();
    if run.end != End::Open {
        return assert_eq!(satisfies(checked, formula, run), Some(false), "{what}: {run:?}");
    }
    let ((last, _), prefix) = run.positions.split_last().unwrap();
    for rest in (1..4).filter_map(|seed| random_run(checked, last.clone(), seed, &Budget::unlimited())) {
        let end = if let End::Loop(begin) = rest.end { End::Loop(prefix.len() + begin) } else { rest.end };
        let whole = Run { positions: [prefix, &rest.positions].concat(), end };
        assert_ne!(satisfies(checked, formula, &whole), Some(true), "{what}: {whole:?}");
    }
}

/// Checks that all properties get the same verdicts, and counts the verdicts.
fn assert_same_results(
    what: &str,
    system: &System,
    space: &Space,
    engine: &Engine<'_>,
    counts: &mut BTreeMap<&'static str, usize>,
) {
    let budget = Budget::unlimited();
    for (at, spec) in system.specs.iter().enumerate() {
        let what = format!("{what}: SPEC {}: {}", at + 1, spec.text);
        for fairness in [Fairness::None, Fairness::Weak, Fairness::Strong] {
            let wanted = reference::check(system, space, spec, fairness);
            let property = &Property::new(engine, &spec.formula, &spec.observations);
            let checked = Checked { space: engine.space(&budget), property, fairness };
            let report = ltl(&checked, property.formula(), &Limits::new(&budget));
            let is_undefined = matches!(&report.result, SearchResult::Fault(fault) if fault.id == NO_VALUE);
            let kind = match (&wanted, &report.result) {
                (reference::ReferenceResult::Unknown(_), _) if is_undefined => "undefined",
                _ if is_undefined => panic!("{what}: undefined, but {wanted:?}"),
                (reference::ReferenceResult::Holds, SearchResult::Holds) => "holds",
                (reference::ReferenceResult::Violated(_), SearchResult::Violated(run)) => {
                    assert_violates(&what, &checked, run);
                    "violated"
                }
                (reference::ReferenceResult::Fault, SearchResult::Holds | SearchResult::Fault(..)) => "fault",
                // A violation before the runtime error is found, although the reference semantics has no run
                // through that state.
                (reference::ReferenceResult::Fault, SearchResult::Violated(run)) if run.end == End::Open => {
                    "lost"
                }
                (wanted, found) => panic!("{what} ({fairness:?}): {found:?}, not {wanted:?}"),
            };
            *counts.entry(kind).or_default() += 1;
        }
    }
}

#[test]
fn models_with_known_results_have_the_same_states_and_results() {
    let mut counts = BTreeMap::new();
    let folder = root().join("tests/cases/rcheck");
    for name in ["models", "upstream"] {
        for entry in std::fs::read_dir(folder.join(name)).unwrap() {
            let path = entry.unwrap().path();
            if path.extension().is_none_or(|extension| extension != "rcp") {
                continue;
            }
            let text = std::fs::read_to_string(&path).unwrap();
            for as_rcheck in [false, true] {
                let loaded = load(&text, Options { as_rcheck });
                // With the published tool's interpretation, some models have type errors.
                let Some(system) = loaded.system else {
                    assert!(as_rcheck, "{}: {:#?}", path.display(), loaded.diagnostics);
                    continue;
                };
                let what = path.display().to_string();
                let Ok(space) = explore(&system, count(200, 100_000) as usize, &Budget::unlimited()) else {
                    continue;
                };
                let engine = Engine::new(&system, None, &Budget::unlimited()).unwrap();
                assert_same_space(&what, &space, &engine);
                assert_same_results(&what, &system, &space, &engine, &mut counts);
                *counts.entry("systems").or_default() += 1;
            }
        }
    }
    for (kind, least) in
        [("systems", count(15, 29)), ("holds", count(200, 500)), ("violated", count(80, 200))]
    {
        assert_enough!(counts[kind] as u64 >= least, "{counts:?}");
    }
}

#[test]
fn random_systems_agree() {
    assert_random_systems_agree(|seed| random::Systems::new(seed).text(2), false);
}

#[test]
fn random_systems_agree_as_rcheck() {
    assert_random_systems_agree(random::Systems::sensitive, true);
}

fn assert_random_systems_agree(text: fn(u64) -> String, as_rcheck: bool) {
    let mut counts = BTreeMap::new();
    for seed in seeds(60, 60) {
        let text = text(seed);
        let what = format!("seed {seed}:\n{text}");
        let system = system(&text, as_rcheck);
        match explore(&system, 300, &Budget::unlimited()) {
            Ok(space) => {
                let engine = Engine::new(&system, None, &Budget::unlimited()).unwrap();
                assert_same_space(&what, &space, &engine);
                assert_same_results(&what, &system, &space, &engine, &mut counts);
            }
            Err(Incomplete::TooManyStates) => *counts.entry("large").or_default() += 1,
            Err(other) => panic!("{what}: {other:?}"),
        }
    }
    let is_frequent = |kind| counts.get(kind).is_some_and(|found| *found > 5);
    assert_enough!(["holds", "violated", "fault"].into_iter().all(is_frequent), "{counts:?}");
}

/// Properties that name all instances, single instances, pairs and none.
const QUANTIFIED: &str = "
    SPEC forall k : One . G (k-b -> F !k-b);
    SPEC forall k : One . forall j : One . G (k = j | k-automaton-state = 0 | j-automaton-state = 0);
    SPEC forall k : One . forall j : One . G [[sender = k]] [[sender = j]] k = j;
    SPEC exists k : One . G F <<initiator = k>> true;
    SPEC G [[producer = ML]] false;
    SPEC forall k : One . G [[getter = k]] k-l != k;
    SPEC forall k : One . G [[sender != k-name]] (k-name = w-name | k-l != k-name);
    SPEC G F <<sender = v>> true;";

#[test]
fn searches_up_to_symmetry_agree_with_plain_ones() {
    assert_reduced_searches_agree(|seed| random::Systems::new(seed).text(4), false);
}

#[test]
fn searches_up_to_symmetry_agree_as_rcheck() {
    assert_reduced_searches_agree(random::Systems::sensitive, true);
}

fn assert_reduced_searches_agree(text: fn(u64) -> String, as_rcheck: bool) {
    let mut reduced_systems = 0;
    let budget = Budget::unlimited();
    for seed in seeds(60, 60) {
        let mut text = text(seed) + QUANTIFIED;
        text = text.replace("One(w, n = ", "One(x, true) || One(y, true) || One(w, true | n = ");
        // The other models keep using the identity of instances, which must then not be permuted.
        if seed % 5 > 1 {
            text = text.replace("@(myself)", "@(any)").replace("myself", "v");
        }
        // All initial states are listed before any limit is checked.
        if text.lines().any(|line| line.contains("init:") && line.matches('&').count() < 3) {
            continue;
        }
        let system = system(&text, as_rcheck);
        let engine = Engine::new(&system, None, &Budget::unlimited()).unwrap();
        let plain = engine.space(&budget).explore(&Limits { max_states: 500, ..Limits::new(&budget) });
        if plain.incomplete.is_some() {
            continue;
        }
        let mut reducer = Reducer::new(&engine);
        let limits = Limits::new(&budget);
        let reduced = reducer.explore(&limits);
        reduced_systems += u64::from(reduced.counts.states < plain.counts.states);
        let [found, wanted] =
            [reduced, plain].map(|all| [all.deadlock, all.fault].map(|run| Some(run?.positions.len())));
        assert_eq!(found, wanted, "seed {seed}: {text}");
        let fairness = [Fairness::None, Fairness::Weak, Fairness::Strong][seed as usize % 3];
        // If there is a runtime error, the result depends on the search order.
        for spec in system.specs.iter().filter(|_| wanted[1].is_none()) {
            let what = format!("seed {seed}: {}\n{text}", spec.text);
            let property = &Property::new(&engine, &spec.formula, &spec.observations);
            let checked = Checked { space: engine.space(&budget), property, fairness };
            match reducer.check(&spec.formula, &spec.observations, fairness, &limits) {
                SearchResult::Violated(run) => assert_violates(&what, &checked, &run),
                result => assert_eq!(result, ltl(&checked, property.formula(), &limits).result, "{what}"),
            }
        }
    }
    assert_enough!(reduced_systems >= 6, "{reduced_systems}");
}
