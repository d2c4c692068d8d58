//! Compares the direct engine with its reference implementation on random systems.
//!
//! [`paramcheck_test_support::scale`] sets the number of systems. A failure prints the seed and the system.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::direct::{Direct, Outcome};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::outcome::NoExplorer;
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::random;
use paramcheck_test_support::scale::{assert_enough, seeds};

use crate::naive::reference as naive;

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
