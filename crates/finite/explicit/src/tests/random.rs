//! The searches against the textbook checker, on random systems and formulas. Every counterexample is replayed.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_reference::alphabet::Alphabet;
use paramcheck_reference::graph::Graph;
use paramcheck_reference::kripke::{Extent, Kripke, Step};
use paramcheck_reference::ltl::lasso;
use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_temporal::system::Fairness;
use paramcheck_test_support::models::formulas::{ATOMS, formula};
use paramcheck_test_support::scale::seeds;

use super::tiny::Tiny;
use crate::closed::closed_set;
use crate::labeled::Strength;
use crate::labeled::Strength::{Strong, Unfair, Weak};
use crate::ltl::ltl;
use crate::monitor::Avoids;
use crate::product::Product;
use crate::result::{Incomplete, Limits, Order, SearchResult};
use crate::stored::Stored;

/// The verdict of the textbook checker.
fn holds(system: &Tiny, formula: &Formula<Atom>) -> bool {
    let graph = Graph::of(system.initial.iter().copied(), |state| {
        system.steps[*state].iter().map(|step| ((step.atoms, step.units), step.target.unwrap())).collect_vec()
    });
    let strengths = system.strengths.iter().map(|strength| match strength {
        Unfair => Fairness::None,
        Weak => Fairness::Weak,
        Strong => Fairness::Strong,
    });
    let alphabet =
        if system.keeps_last { Alphabet::new(&ATOMS).keeping_last() } else { Alphabet::new(&ATOMS) };
    let mut kripke = Kripke::new(alphabet, system.initial.iter().unique().count(), strengths.collect());
    for (state, transitions) in graph.states.iter().zip(&graph.transitions) {
        let steps = transitions.iter().map(|&((atoms, units), target)| Step {
            target,
            letter: vec![atoms],
            units: (0..64).filter(|unit| units >> unit & 1 == 1).collect(),
        });
        kripke.add_state(vec![system.letters[*state]], steps, Extent::Complete);
    }
    lasso(&kripke, formula, &Budget::unlimited()).unwrap().counterexample.is_none()
}

/// A formula with fairness assumptions, in the shapes that users write.
fn with_assumptions(random: &mut Random) -> Formula<Atom> {
    let implies = |left, right| Formula::Implies(Box::new(left), Box::new(right));
    let assumption = |random: &mut Random| {
        let [a, b] = [1, 0].map(|depth| formula(random, depth));
        match random.below(4) {
            0 => a.finally().globally(),
            1 => implies(a.globally().finally(), b.finally().globally()),
            _ => implies(a.finally().globally(), b.finally().globally()),
        }
    };
    implies(Formula::And((0..=random.below(2)).map(|_| assumption(random)).collect()), formula(random, 2))
}

fn agree(strengths: &[Strength], formula: fn(&mut Random) -> Formula<Atom>) {
    let budget = Budget::unlimited();
    let mut verdicts = [0, 0];
    for seed in seeds(1_000, 3_000) {
        let mut random = Random::new(seed);
        let system = Tiny::random(&mut random, 6, strengths);
        let formula = formula(&mut random);
        let expected = holds(&system, &formula);
        let stored = Stored::new(&system, [0, 2_300, usize::MAX][random.below(3) as usize]);
        for order in [Order::DepthFirst, Order::NearestFirst] {
            let limits = Limits { order, ..Limits::new(&budget) };
            let report = ltl(&system, &formula, &limits);
            let is_right = match &report.result {
                SearchResult::Holds => expected,
                SearchResult::Violated(run) => !expected && system.is_counterexample(run, &formula),
                SearchResult::Fault(_) | SearchResult::Unknown(_) => false,
            };
            assert!(is_right, "seed {seed}: {formula:?}: {report:?}\n{system:?}");
            assert_eq!(ltl(&stored, &formula, &limits), report, "seed {seed}");
        }
        verdicts[usize::from(expected)] += 1;
    }
    assert!(verdicts[0] * 10 >= verdicts[1] && verdicts[1] * 10 >= verdicts[0], "{verdicts:?}");
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn ltl_without_fairness() {
    agree(&[Unfair], |random| formula(random, 4));
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn ltl_under_weak_fairness() {
    agree(&[Weak], |random| formula(random, 3));
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn ltl_under_strong_fairness() {
    agree(&[Strong], |random| formula(random, 3));
    agree(&[Strong], |random| formula(random, 0).finally().globally());
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn ltl_under_mixed_fairness_and_assumptions() {
    agree(&[Unfair, Weak, Strong], |random| formula(random, 1).finally().globally());
    agree(&[Unfair, Weak, Strong], with_assumptions);
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn faults_and_limits_give_no_false_verdict() {
    let budget = Budget::unlimited();
    let mut counts = [0; 3];
    for seed in seeds(1_500, 4_500) {
        let mut random = Random::new(seed);
        let whole = Tiny::random(&mut random, 6, &[Unfair, Weak, Strong]);
        let mut formula = if seed % 3 == 0 { with_assumptions(&mut random) } else { formula(&mut random, 3) };
        if random.below(8) == 0 {
            // The automaton sees at once that this is false, but no prefix shows it.
            formula = Formula::And(vec![formula.clone(), formula.negated()]).finally();
        }
        let mut system = whole.clone();
        for step in system.steps.iter_mut().flatten() {
            if step.target.is_some() && random.below(5) == 0 {
                step.target = None;
            }
        }
        let order = [Order::DepthFirst, Order::NearestFirst][random.below(2) as usize];
        let limits = Limits {
            max_states: [1, 3, 5, usize::MAX][random.below(4) as usize],
            order,
            ..Limits::new(&budget)
        };
        match ltl(&system, &formula, &limits).result {
            SearchResult::Holds => assert!(holds(&whole, &formula), "seed {seed}"),
            SearchResult::Violated(run) => {
                assert!(system.is_counterexample(&run, &formula), "seed {seed}: {formula:?}: {run:?}");
                counts[0] += 1;
            }
            SearchResult::Fault(fault) => {
                let (last, _) = *system.follow(&fault.run).last().unwrap();
                assert_eq!(system.steps[last][fault.action.unwrap() as usize].target, None, "seed {seed}");
                counts[1] += 1;
            }
            // A few random formulas have an automaton that is too large.
            SearchResult::Unknown(Incomplete::Formula) => {}
            SearchResult::Unknown(reason) => {
                assert!(reason == Incomplete::States && limits.max_states <= 5, "seed {seed}: {reason}");
                counts[2] += 1;
            }
        }
    }
    assert!(counts.iter().all(|count| count * 30 >= counts[0]), "{counts:?}");
}

/// The states at each distance from `from`, without the successors of those with one of the atoms `ends`.
fn levels(system: &Tiny, from: &[usize], ends: u64) -> Vec<Vec<usize>> {
    let mut levels = vec![from.to_vec()];
    for distance in 0..system.steps.len() {
        let open = levels[distance].iter().filter(|state| system.letters[**state] & ends == 0);
        let next = open.flat_map(|state| &system.steps[*state]).filter_map(|step| step.target);
        levels.push(next.collect::<std::collections::BTreeSet<_>>().into_iter().collect());
    }
    levels
}

#[test]
fn closed_sets_are_found_by_a_shortest_run() {
    let budget = Budget::unlimited();
    for seed in seeds(1_000, 3_000) {
        let mut random = Random::new(seed);
        let system = Tiny::random(&mut random, 8, &[Weak]);
        let ends = random.below(2);
        let is_hopeless = |state: &usize| {
            levels(&system, &[*state], 0).concat().iter().all(|to| system.letters[*to] & 1 == 0)
        };
        let distance =
            levels(&system, &system.initial, ends).iter().position(|level| level.iter().any(is_hopeless));
        let monitor = Avoids((ends == 1).then_some(Atom(0)));
        for order in [Order::DepthFirst, Order::NearestFirst] {
            let found = closed_set(
                &Product::new(&system, &monitor),
                Atom(0),
                &Limits { order, ..Limits::new(&budget) },
            );
            match found.report.result {
                SearchResult::Violated(run) => {
                    let positions = system.follow(&run);
                    assert!(is_hopeless(&positions.last().unwrap().0), "seed {seed}");
                    assert_eq!(Some(positions.len() - 1), distance, "seed {seed}");
                }
                other => assert_eq!((other, distance), (SearchResult::Holds, None), "seed {seed}"),
            }
        }
    }
}
