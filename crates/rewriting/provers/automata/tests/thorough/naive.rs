//! Tests the naive reference implementation itself, by comparing it with brute force and with exploration.

pub(crate) mod reference;

use paramcheck_base::index::Idx;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::subsets::{all_invariants, in_all, in_all_invariants};
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_test_support::{case, errors, expected, oracle, product, random, reaches};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::marking::{ErrorCheck, Marking};
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::{assert_enough, every, seeds};

use self::reference::{NaiveResult, decide, decide_all};

const PAPER: [InvariantKind; 2] = [InvariantKind::TRAP, InvariantKind::MUTEX];

/// All markings of a net, reachable or not.
fn markings(net: &Net) -> Vec<Marking> {
    let states = net.components().iter().map(|c| (0..c.state_count).map(StateId::new).collect());
    product(states.collect()).into_iter().map(|states| states.into_iter().collect()).collect()
}

/// An instance and its invariants, as sets of places.
type Known = (Net, Vec<(InvariantKind, u32)>);

/// All instances of some sizes with their invariants, found by trying all subsets of their places.
struct Instances {
    /// The instances of each size, starting at size 1.
    sizes: Vec<Vec<Known>>,
}

impl Instances {
    /// Collects the sizes up to `last`, stopping at the first whose instances are too many or too large.
    fn new(system: &System, kinds: &[InvariantKind], last: usize) -> Instances {
        let of_size = |size| {
            let nets: Vec<Net> = trees(system, size).take(13).map(|tree| unfold(system, &tree)).collect();
            let is_small = nets.len() <= 12 && nets.iter().all(|net| net.place_count() <= 9);
            let invariants = |net: Net| {
                let invariants = all_invariants(&net, kinds);
                (net, invariants)
            };
            is_small.then(|| nets.into_iter().map(invariants).collect())
        };
        Instances { sizes: (1..=last).map_while(of_size).collect() }
    }

    /// The smallest size at which a marking satisfies the error condition and all invariants.
    fn smallest(&self, system: &System, formula: &ErrorFormula) -> Option<usize> {
        let fails = |(net, invariants): &Known| {
            let check = ErrorCheck::new(system, net, formula);
            markings(net).iter().any(|m| check.holds(net, m) == Some(true) && in_all(net, invariants, m))
        };
        self.sizes.iter().position(|nets| nets.iter().any(fails)).map(|position| position + 1)
    }
}

/// A random nonempty list of invariant kinds.
fn some_kinds(random: &mut Random) -> Vec<InvariantKind> {
    if random.chance(30) {
        return PAPER.to_vec();
    }
    let all = InvariantKind::all_up_to(2);
    let mut kinds = Vec::new();
    for &kind in &all {
        if random.chance(30) {
            kinds.push(kind);
        }
    }
    if kinds.is_empty() {
        kinds.push(*random.pick(&all));
    }
    kinds
}

#[test]
fn results_of_the_corpus() {
    let mut decided = 0;
    for folder in ["table1", "topologies", "classic"] {
        for (model, error, entry) in every(7, 1, expected(folder)) {
            let system = case(&model);
            let formula = system.error_named(&error).expect("a known error").formula;
            let about = format!("{model} {error}");
            let mut ask = |kinds: &[InvariantKind]| {
                let result = decide(&system, &formula, kinds);
                decided += usize::from(result != NaiveResult::TooBig);
                result
            };
            let by_both = ask(&PAPER);
            match (by_both, entry.outcome.size) {
                (NaiveResult::Fails { size }, Some(smallest)) => {
                    assert!(size <= smallest, "{about}")
                }
                (NaiveResult::Proved, smallest) => assert_eq!(smallest, None, "{about}"),
                _ => {}
            }
            // Our mutexes prove more than those in the "alone" notes. Traps are the same.
            let alone = &entry.notes["alone"];
            if alone["trap+mutex"] == true {
                assert!(!matches!(by_both, NaiveResult::Fails { .. }), "{about}: {by_both:?}");
            }
            if let Some(suffices) = alone["trap"].as_bool() {
                match ask(&[InvariantKind::TRAP]) {
                    NaiveResult::TooBig => {}
                    by_traps => assert_eq!(by_traps == NaiveResult::Proved, suffices, "{about} by traps"),
                }
            }
        }
    }
    assert_enough!(decided > 3, "{decided}");
}

#[test]
fn a_second_token_is_outside_of_some_invariant() {
    let ring = case("table1/token-ring.rws");
    let net = unfold(&ring, &trees(&ring, 3).next().unwrap());
    let idle = StateId::new(0);
    let busy = StateId::new(1);
    let marking = |states: [StateId; 3]| states.into_iter().collect::<Marking>();
    assert!(in_all_invariants(&net, &marking([busy, idle, idle]), &PAPER));
    assert!(in_all_invariants(&net, &marking([busy, busy, idle]), &[InvariantKind::TRAP]));
    assert!(!in_all_invariants(&net, &marking([busy, busy, idle]), &[InvariantKind::MUTEX]));
    assert!(!in_all_invariants(&net, &marking([idle, idle, idle]), &[InvariantKind::TRAP]));
}

#[test]
fn reachable_markings_are_in_all_invariants() {
    for seed in seeds(60, 60) {
        let Some((text, system)) = random::system(seed) else { continue };
        for size in 1..=4 {
            for tree in trees(&system, size).take(3) {
                let net = unfold(&system, &tree);
                if net.place_count() <= 9 {
                    let invariants = all_invariants(&net, &InvariantKind::all_up_to(2));
                    let outside = |marking: &Marking| !in_all(&net, &invariants, marking);
                    assert!(!reaches(&net, 10_000, outside), "seed {seed}:\n{text}");
                }
            }
        }
    }
}

#[test]
fn agrees_with_all_subsets_of_places() {
    let mut decided = [0, 0];
    for seed in seeds(20, 20) {
        let Some((text, system)) = random::system(seed) else { continue };
        let kinds = some_kinds(&mut Random::new(seed));
        let errors = errors(&system);
        let formulas = errors.iter().map(|error| &error.formula);
        let results = decide_all(&system, formulas, &kinds);
        let instances = Instances::new(&system, &kinds, 4);
        for (error, result) in errors.iter().zip(results) {
            let smallest = instances.smallest(&system, &error.formula);
            let about = format!("seed {seed}, {} by {kinds:?}:\n{text}", error.name);
            match (result, smallest) {
                (NaiveResult::TooBig, _) => continue,
                (NaiveResult::Proved, found) => assert_eq!(found, None, "{about}"),
                (NaiveResult::Fails { size }, Some(found)) => assert_eq!(size, found, "{about}"),
                (NaiveResult::Fails { size }, None) => {
                    assert!(size > instances.sizes.len(), "fails at {size}; {about}")
                }
            }
            decided[usize::from(result == NaiveResult::Proved)] += 1;
        }
    }
    assert_enough!(decided.iter().all(|&count| count > 5), "failing and proved: {decided:?}");
}

#[test]
fn proved_errors_are_unreachable() {
    let mut proved = 0;
    for seed in seeds(20, 20) {
        let Some((text, system)) = random::system(seed) else { continue };
        let kinds = some_kinds(&mut Random::new(seed));
        let errors = errors(&system);
        let formulas = errors.iter().map(|error| &error.formula);
        let results = decide_all(&system, formulas, &kinds);
        for (error, result) in errors.iter().zip(results) {
            if result == NaiveResult::Proved {
                let found = oracle::search(&system, &error.formula, 5, 2_000).reached();
                assert!(found.is_none(), "seed {seed}, {}:\n{text}", error.name);
                proved += 1;
            }
        }
    }
    assert_enough!(proved > 5, "{proved}");
}
