//! Tests of the checker against the definition of formulas, on all short runs of random structures.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_temporal::formula::{Atom, Binary, Formula, Modality};
use paramcheck_temporal::system::{End, Fairness, Kind, Run};

use super::{bad_prefix, lasso};
use crate::Incomplete;
use crate::alphabet::Alphabet;
use crate::graph::Graph;
use crate::kripke::{Extent, Kripke, Step};

const KINDS: [Kind; 4] = [Kind::State, Kind::State, Kind::Step, Kind::Last];
const MAX_LENGTH: usize = 5;

/// Returns the states and labels of a run given by state numbers and transition indices, or `None` if it
/// is not a run of `graph`.
fn follow<'a, S, L>(graph: &'a Graph<S, L>, run: &Run<usize, usize>) -> Option<Run<&'a S, &'a L>> {
    let after_last = match run.end {
        End::Loop(from) => Some(run.positions.get(from)?.0),
        End::Stops | End::Open => None,
    };
    let targets = run.positions.iter().skip(1).map(|(state, _)| Some(*state)).chain([after_last]);
    let mut positions = Vec::new();
    for ((state, step), target) in run.positions.iter().zip(targets) {
        let transitions = graph.transitions.get(*state)?;
        let label = match (step, target) {
            (Some(step), Some(target)) => {
                Some(&transitions.get(*step).filter(|transition| transition.1 == target)?.0)
            }
            (None, None) if run.end == End::Open || transitions.is_empty() => None,
            _ => return None,
        };
        positions.push((&graph.states[*state], label));
    }
    (run.positions.first()?.0 < graph.initial).then_some(Run { positions, end: run.end })
}

fn atom(number: u32) -> Formula<Atom> {
    Formula::Atom(Atom(number))
}

fn recurs(formula: Formula<Atom>) -> Formula<Atom> {
    formula.finally().globally()
}

fn implies(left: Formula<Atom>, right: Formula<Atom>) -> Formula<Atom> {
    Formula::Implies(Box::new(left), Box::new(right))
}

fn formula(random: &mut Random, depth: usize) -> Formula<Atom> {
    let kind = if depth == 0 { 0 } else { random.below(15) };
    let number = random.below(4) as u32;
    let other = atom(random.below(4) as u32);
    let mut part = || formula(random, depth - 1);
    match kind {
        1 => part().negated(),
        2 => Formula::And(vec![part(), part()]),
        3 => Formula::Or(vec![part(), part()]),
        4 => Formula::Iff(Box::new(part()), Box::new(part())),
        5 => part().next(),
        6 => part().finally(),
        7 => part().globally(),
        8 => Formula::Binary(Binary::Until, Box::new(part()), Box::new(part())),
        9 => Formula::Binary(Binary::Release, Box::new(part()), Box::new(part())),
        10 => Formula::Binary(Binary::WeakUntil, Box::new(part()), Box::new(part())),
        11 => Formula::Observation(Modality::Diamond, Atom(2), Box::new(part())),
        12 => Formula::Observation(Modality::Box, Atom(2), Box::new(part())),
        13 => implies(implies(recurs(atom(number)), recurs(other)), part()),
        14 => implies(recurs(other), part()),
        _ => atom(number),
    }
}

/// A random system. A state is a number and a letter; a label is a letter and a unit.
struct Sample {
    graph: Graph<(usize, u64), (u64, usize)>,
    strengths: Vec<Fairness>,
    alphabet: Alphabet,
}

impl Sample {
    fn new(random: &mut Random) -> Self {
        let states: Vec<(usize, u64)> = (0..3).map(|number| (number, random.below(4))).collect();
        let mut steps = || -> Vec<_> {
            let count = [0, 1, 2, 2, 2][random.below(5) as usize];
            let mut below = |bound| random.below(bound) as usize;
            (0..count).map(|_| ((below(4) as u64 * 4, below(2)), states[below(3)])).collect()
        };
        let steps = [steps(), steps(), steps()];
        let graph = Graph::of([states[0]], |state| steps[state.0].clone());
        let strength = |_| [Fairness::None, Fairness::Weak, Fairness::Strong][random.below(3) as usize];
        let strengths = (0..2).map(strength).collect();
        let alphabet = Alphabet::new(&KINDS);
        Sample {
            graph,
            strengths,
            alphabet: if random.below(2) == 0 { alphabet } else { alphabet.keeping_last() },
        }
    }

    fn kripke(&self) -> Kripke {
        let mut kripke = Kripke::new(self.alphabet.clone(), 1, self.strengths.clone());
        for ((_, letter), steps) in self.graph.states.iter().zip(&self.graph.transitions) {
            let step = |&((letter, unit), target)| Step { target, letter: vec![letter], units: vec![unit] };
            kripke.add_state(vec![*letter], steps.iter().map(step), Extent::Complete);
        }
        kripke
    }

    /// All runs with fewer than [`MAX_LENGTH`] steps before their last position.
    fn runs(&self) -> Vec<Run<usize, usize>> {
        let mut runs = Vec::new();
        let mut open = vec![(Vec::new(), 0)];
        while let Some((before, state)) = open.pop() {
            let with = |step| [before.as_slice(), &[(state, step)]].concat();
            runs.extend([End::Open, End::Stops].map(|end| Run { positions: with(None), end }));
            for (step, (_, target)) in self.graph.transitions[state].iter().enumerate() {
                runs.extend(
                    (0..=before.len()).map(|from| Run { positions: with(Some(step)), end: End::Loop(from) }),
                );
                if before.len() + 1 < MAX_LENGTH {
                    open.push((with(Some(step)), *target));
                }
            }
        }
        runs.retain(|run| follow(&self.graph, run).is_some());
        runs
    }

    fn is_fair(&self, run: &Run<usize, usize>) -> bool {
        let End::Loop(from) = run.end else { return true };
        let cycle = &run.positions[from..];
        let steps = &self.graph.transitions;
        self.strengths.iter().enumerate().all(|(unit, strength)| {
            let is_enabled = |(state, _): &(usize, _)| steps[*state].iter().any(|(label, _)| label.1 == unit);
            let is_due = match strength {
                Fairness::None => false,
                Fairness::Weak => cycle.iter().all(is_enabled),
                Fairness::Strong => cycle.iter().any(is_enabled),
            };
            !is_due || cycle.iter().any(|(state, step)| steps[*state][step.unwrap()].0.1 == unit)
        })
    }

    fn is_counterexample(&self, formula: &Formula<Atom>, run: &Run<usize, usize>) -> bool {
        let positions = follow(&self.graph, run).unwrap().positions.into_iter();
        let positions =
            positions.map(|(state, label)| (vec![state.1], label.map(|label| vec![label.0]))).collect();
        self.is_fair(run) && self.alphabet.value(formula, &Run { positions, end: run.end }) == Some(false)
    }
}

#[test]
fn verdicts_agree_with_the_definition() {
    let mut random = Random::new(1);
    let budget = Budget::unlimited();
    let mut held = 0;
    let mut violated = 0;
    let mut prefixes = 0;
    for case in 0..1_200 {
        let sample = Sample::new(&mut random);
        let formula = formula(&mut random, 3);
        let mut short = sample.runs();
        short.retain(|run| sample.is_counterexample(&formula, run));
        let found = lasso(&sample.kripke(), &formula, &budget).unwrap().counterexample;
        match &found {
            Some(run) => assert!(run.end != End::Open && sample.is_counterexample(&formula, run), "{case}"),
            None => assert_eq!(short.first(), None, "{case}: {formula:?}"),
        }
        *if found.is_some() { &mut violated } else { &mut held } += 1;
        if let Some(run) = bad_prefix(&sample.kripke(), &formula, &budget).unwrap() {
            assert!(sample.is_counterexample(&formula, &run), "{case}");
            let mut open = short.iter().filter(|other| other.end == End::Open);
            assert!(open.all(|other| other.positions.len() >= run.positions.len()), "{case}");
            prefixes += 1;
        } else {
            assert!(found.is_none() || !super::Tableau::of_negation(&formula).is_safety, "{case}");
        }
    }
    assert!(held > 200 && violated > 200 && prefixes > 80, "{held} {violated} {prefixes}");
}

/// A counter that steps up to `top` or back to 0. Atom `i` holds where it is `i`.
fn ladder(top: usize) -> Kripke {
    let mut kripke = Kripke::new(Alphabet::new(&vec![Kind::State; top + 1]), 1, Vec::new());
    for level in 0..=top {
        let steps = [0, top.min(level + 1)].map(|target| Step { target, letter: vec![0], units: Vec::new() });
        kripke.add_state(vec![1 << level], steps, Extent::Complete);
    }
    kripke
}

#[test]
fn fairness_assumptions_take_little_work() {
    let holds = |levels: std::ops::Range<u32>| {
        let assumptions = levels.map(|level| implies(recurs(atom(level)), recurs(atom(level + 1))));
        let formula = implies(Formula::And(assumptions.collect()), atom(30).finally());
        let report = lasso(&ladder(30), &formula, &Budget::unlimited().with_work(100));
        report.unwrap().counterexample.is_none()
    };
    assert!(holds(0..30) && !holds(0..29) && !holds(1..30));
}

#[test]
fn the_work_limit_ends_an_exponential_tableau() {
    let formula = Formula::Or((0..30).map(|level| atom(level).next().globally()).collect());
    let report = lasso(&ladder(30), &formula, &Budget::unlimited().with_work(100));
    assert_eq!(report, Err(Incomplete::Stopped(Stop::Work)));
}

#[test]
fn no_counterexample_ends_in_a_state_that_is_not_complete() {
    let search = |extent| {
        let mut kripke = Kripke::new(Alphabet::new(&[Kind::State]), 1, Vec::new());
        kripke.add_state(vec![0], [], extent);
        let report = lasso(&kripke, &atom(0), &Budget::unlimited()).unwrap();
        let prefix = bad_prefix(&kripke, &atom(0), &Budget::unlimited()).unwrap();
        (report.counterexample.map(|run| run.end), prefix.map(|run| run.end), report.unexplored)
    };
    assert_eq!(search(Extent::Complete), (Some(End::Stops), Some(End::Stops), None));
    assert_eq!(search(Extent::Partial), (None, Some(End::Open), None));
    assert_eq!(search(Extent::Unexplored), (None, None, Some(0)));
}
