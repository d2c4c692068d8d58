//! Compares the direct engine with its reference implementation and with exhaustive exploration, on random
//! systems.
//!
//! [`support::scale`] sets the number of systems. A failure prints the seed and the system.

use paramcheck_base::limits::Budget;
use paramcheck_explicit::breadth_first::End;
use paramcheck_rewriting_automata::direct::{Direct, Outcome};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_strategy::{InvariantChoice, Status};
use paramcheck_test_support::scale::{assert_enough, seeds};

use super::support;
use super::support::{NoExplorer, naive, oracle, random};

fn choices() -> Vec<Vec<InvariantKind>> {
    use InvariantKind as Kind;
    let single = Kind::all_up_to(2).into_iter().map(|kind| vec![kind]);
    single.chain([vec![Kind::TRAP, Kind::MUTEX], Kind::all_up_to(2)]).collect()
}

/// The verdicts agree, as do the sizes of potential counterexamples. Each system is tried with traps and mutexes,
/// and with kinds that its seed selects.
#[test]
fn engine_agrees_with_its_naive_reference() {
    let choices = choices();
    let paper = vec![InvariantKind::TRAP, InvariantKind::MUTEX];
    let mut compared = 0;
    for (seed, is_paper) in seeds(40, 40).flat_map(|seed| [(seed, false), (seed, true)]) {
        let Some((text, system)) = random::system(seed) else { continue };
        let errors = support::errors(&system);
        let kinds = if is_paper { &paper } else { &choices[seed as usize % choices.len()] };
        let formulas = errors.iter().map(|error| &error.formula);
        let reference = naive::decide_all(&system, formulas, kinds);
        for (error, naive) in errors.iter().zip(reference) {
            if naive == naive::NaiveResult::TooBig {
                continue;
            }
            let invariants = InvariantChoice::only(kinds.iter().copied());
            let direct =
                Direct::new(&system).decide(error, &invariants, &mut NoExplorer, &Budget::unlimited());
            let direct = match direct {
                Outcome::Proved { .. } => naive::NaiveResult::Proved,
                Outcome::PotentialCounterexample { tree, .. } => {
                    naive::NaiveResult::Fails { size: tree.size() }
                }
                other => panic!("seed {seed}: {other:?}\n{text}"),
            };
            assert_eq!(direct, naive, "seed {seed}, {} with {kinds:?}\n{text}", error.name);
            compared += 1;
        }
    }
    assert_enough!(compared > 30, "{compared} compared");
}

/// No small instance reaches an error that was proved unreachable. `decide` itself rechecks certificates and
/// replays traces, and reports a failure as an internal bug.
#[test]
fn verdicts_survive_exploration() {
    let mut proved = 0;
    let mut violated = 0;
    for seed in seeds(50, 50) {
        let Some((text, system)) = random::system(seed) else { continue };
        for error in support::errors(&system) {
            let case = format!("seed {seed}, {}\n{text}", error.name);
            let Some(status) = support::decide_briefly(&system, &error, &InvariantChoice::default(), &case)
            else {
                continue;
            };
            let sweep = oracle::search(&system, &error.formula, 5, 5_000);
            let found = sweep.reached();
            match status {
                Status::Proved(_) => {
                    proved += 1;
                    assert_ne!(
                        sweep.end,
                        End::Reached,
                        "seed {seed}, {}: proved, but reached\n{text}",
                        error.name
                    );
                }
                Status::Violated(reached) => {
                    violated += 1;
                    if let Some(other) = found {
                        assert_eq!(
                            reached.tree.size(),
                            other.tree.size(),
                            "seed {seed}, {}: not the smallest\n{text}",
                            error.name
                        );
                    }
                }
                Status::Unknown(_) => {}
            }
        }
    }
    assert_enough!(proved > 50 && violated > 50, "{proved} proved and {violated} violated");
}
