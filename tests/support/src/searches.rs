//! Runs every search on a system, and compares each with the textbook algorithm of `reference`.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::breadth_first::breadth_first;
use paramcheck_explicit::closed::closed_set;
use paramcheck_explicit::cluster::{Job, simulate};
use paramcheck_explicit::labeled::{Labeled, Strength};
use paramcheck_explicit::ltl::ltl;
use paramcheck_explicit::monitor::Avoids;
use paramcheck_explicit::product::Product;
use paramcheck_explicit::result::Traversal;
use paramcheck_explicit::result::{Limits, SearchResult};
use paramcheck_explicit::system::{Packed, StateGoal};
use paramcheck_reference::alphabet::Alphabet;
use paramcheck_reference::graph::Graph;
use paramcheck_reference::kripke::{Extent, Kripke, Step};
use paramcheck_reference::ltl::lasso;
use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_temporal::letter::{Letter, holds, words};
use paramcheck_temporal::system::Fairness;

/// A system's state space for the textbook checker. A label has the letter and the units of a step.
type Stored<U> = Graph<Packed, (Letter, Vec<U>)>;

fn letter<T: Labeled>(system: &T, state: &T::State) -> Letter {
    let mut letter = vec![0; words(system.atoms().len())];
    system.state_atoms(state, &mut T::Scratch::default(), &mut letter).unwrap();
    letter
}

fn store<T: Labeled<State = Packed>>(system: &T) -> Stored<T::Unit> {
    Graph::of(system.initial(), |state| {
        let mut steps = Vec::new();
        system.steps(state, &mut T::Scratch::default(), &mut |step| {
            let atoms = step.atoms.iter().copied().pad_using(words(system.atoms().len()), |_| 0).collect();
            steps.push(((atoms, step.units.to_vec()), step.target.unwrap().clone()));
        });
        steps
    })
}

fn kripke<T: Labeled<State = Packed>>(system: &T, graph: &Stored<T::Unit>) -> Kripke {
    let units = graph.transitions.iter().flatten().flat_map(|((_, units), _)| units).unique().collect_vec();
    let strengths = units.iter().map(|unit| match system.strength(unit) {
        Strength::Unfair => Fairness::None,
        Strength::Weak => Fairness::Weak,
        Strength::Strong => Fairness::Strong,
    });
    let alphabet = Alphabet::new(system.atoms());
    let alphabet = if system.keeps_last() { alphabet.keeping_last() } else { alphabet };
    let mut kripke = Kripke::new(alphabet, system.initial().iter().unique().count(), strengths.collect());
    for (state, transitions) in graph.states.iter().zip(&graph.transitions) {
        let steps = transitions.iter().map(|((letter, own), target)| {
            let units = units.iter().positions(|unit| own.contains(unit)).collect();
            Step { target: *target, letter: letter.clone(), units }
        });
        kripke.add_state(letter(system, state), steps, Extent::Complete);
    }
    kripke
}

/// Runs every search on a system whose atom 0 holds in some state. Returns whether `G F` of that atom holds.
pub fn exercise<T: Labeled<State = Packed>>(system: &T) -> bool {
    let graph = store(system);
    let budget = Budget::unlimited();
    let limits = Limits::new(&budget);
    let is_goal = |state: &Packed| holds(&letter(system, state), Atom(0));
    let goals = || [StateGoal::new(move |state: &Packed, _| Some(is_goal(state)))];

    assert_eq!(breadth_first(system, &[], &Limits { threads: 2, ..limits }).states, graph.states.len());
    let by_novelty = Limits { traversal: Traversal::Novelty { seed: 0 }, ..limits };
    assert_eq!(breadth_first(system, &[], &by_novelty).states, graph.states.len());
    assert!(breadth_first(system, &goals(), &by_novelty).goals[0].run.is_some());
    let counts = simulate(2, 2, |cluster| {
        let budget = Budget::unlimited();
        breadth_first(system, &[], &Limits { job: Some(Job::of(cluster)), ..Limits::new(&budget) }).states
    });
    assert_eq!(counts, [graph.states.len(); 2]);

    let distance = graph.path_to(graph.states.iter().position(is_goal).unwrap()).len();
    let length = |depth| {
        let mut reached = breadth_first(system, &goals(), &Limits { depth, ..limits });
        reached.goals[0].run.take().map(|run| run.positions.len() - 1)
    };
    assert_eq!(
        [None, Some(distance), Some(distance - 1)].map(length),
        [Some(distance), Some(distance), None]
    );

    let has_hope = graph.can_reach(&graph.states.iter().map(is_goal).collect_vec());
    let closed = closed_set(&Product::new(system, &Avoids(None)), Atom(0), &limits);
    assert_eq!(closed.report.result == SearchResult::Holds, !has_hope.contains(&false));

    let kripke = kripke(system, &graph);
    let goal = || Formula::Atom(Atom(0));
    let formulas = [goal().finally().globally(), goal().globally().finally(), goal().negated().globally()];
    let verdicts = formulas.map(|formula| {
        let expected = lasso(&kripke, &formula, &budget).unwrap().counterexample.is_none();
        assert_eq!(ltl(system, &formula, &limits).result == SearchResult::Holds, expected, "{formula:?}");
        expected
    });
    verdicts[0]
}
