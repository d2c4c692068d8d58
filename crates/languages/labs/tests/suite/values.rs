//! Checks the value analysis against the reference semantics, on random systems of agents.

use paramcheck_base::limits::Budget;
use paramcheck_labs::program::engine::Engine;
use paramcheck_labs::semantics::domain::Domain;
use paramcheck_labs::semantics::inductive::{Rejection, implies};
use paramcheck_labs::semantics::step::{Rules, Schedule, Semantics};
use paramcheck_labs::syntax::model::{Expr, System};
use paramcheck_labs::syntax::{Parameters, load};
use paramcheck_test_support::models::labs as random;
use paramcheck_test_support::scale::{assert_enough, seeds};

use crate::suite::support::Space;

/// The state limit of the reference semantics.
const MAX_STATES: usize = 300;
/// The work limit of a check, in budget checks.
const WORK: u64 = 200;

fn rules(seed: u64) -> Rules {
    Rules {
        semantics: if seed.is_multiple_of(3) { Semantics::Sliver } else { Semantics::Paper },
        schedule: if seed.is_multiple_of(4) { Schedule::RoundRobin } else { Schedule::Free },
        is_sync: seed.is_multiple_of(5),
        ..Rules::default()
    }
}

fn sets(engine: &Engine<'_>) -> Vec<Domain> {
    let values = engine.values().iter();
    values.map(|set| Domain::new(set.intervals().iter().copied(), set.is_undefined)).collect()
}

fn checked(system: &System, rules: Rules, sets: Vec<Domain>, formula: &Expr) -> Result<(), Rejection> {
    implies(system, rules, sets, formula, &Budget::unlimited().with_work(WORK))
}

/// Asserts that the sets are rejected when a reachable value is removed. Returns the number of rejections.
fn assert_rejected_without_values(
    what: &str,
    system: &System,
    rules: Rules,
    sets: &[Domain],
    space: &Space,
) -> usize {
    let mut rejected = 0;
    for cell in 0..sets.len() {
        let reached = space.graph.states.iter().map(|state| state.store.cells[cell]);
        let Some(value) = reached.max() else { continue };
        let mut planted = sets.to_vec();
        let one = Domain::new(value.map(|value| (value, value)), value.is_none());
        planted[cell] = planted[cell].without(&one);
        let found = checked(system, rules, planted, &Expr::Number(1));
        assert!(found.is_err(), "{what}cell {cell} without {value:?} was accepted");
        rejected += usize::from(!matches!(found, Err(Rejection::Stopped(_) | Rejection::TooMuch)));
    }
    rejected
}

#[test]
fn values_are_inductive_and_wrong_ones_are_rejected() {
    let mut accepted = 0;
    let mut rejected = 0;
    for seed in seeds(100, 100) {
        let text = random::system(seed);
        let what = format!("seed {seed}, {:?}\n{text}", rules(seed));
        let system = load(&text, &Parameters::new()).system.expect("the model is valid");
        let rules = rules(seed);
        let Ok(engine) = Engine::new(&system, rules, &Budget::unlimited()) else { continue };
        let sets = sets(&engine);
        match checked(&system, rules, sets.clone(), &Expr::Number(1)) {
            Ok(()) => accepted += 1,
            // Unreachable combinations of values may cause runtime errors, and so may assumptions.
            Err(Rejection::Fault | Rejection::TooMuch | Rejection::Stopped(_) | Rejection::Initial(None)) => {
                continue;
            }
            Err(wrong) => panic!("{what}the analysis is wrong, or its check: {wrong:?}"),
        }
        let found = Space::new(&system, rules, MAX_STATES, |_| false);
        let Ok(space) = found else { continue };
        assert!(!space.has_fault, "{what}a run causes a runtime error");
        for state in &space.graph.states {
            let outside = state.store.cells.iter().zip(&sets).position(|(value, set)| !set.has(*value));
            assert_eq!(outside, None, "{what}{state:?}");
        }
        assert_eq!(
            checked(&system, rules, sets.clone(), &Expr::Number(0)),
            Err(Rejection::Formula),
            "{what}"
        );
        rejected += assert_rejected_without_values(&what, &system, rules, &sets, &space);
    }
    assert_enough!(accepted > 10 && rejected > 20, "{accepted} accepted, {rejected} rejected");
}
