use std::ops::ControlFlow;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_temporal::formula::{Atom, Binary, Formula};
use paramcheck_temporal::letter::words;
use paramcheck_temporal::system::Kind;
use paramcheck_test_support::models::formulas as random;
use pretty_assertions::assert_eq;

use super::{Automaton, Rejected, tableau};
use crate::automaton::normal::Arena;
use crate::labeled::{Labeled, Step, Strength};
use crate::ltl::ltl;
use crate::result::{Limits, SearchResult};
use crate::system::{Action, Expanded, Halt, Hints, TransitionSystem};
use crate::tests::tiny::successors;

fn p(atom: u32) -> Formula<Atom> {
    Formula::Atom(Atom(atom))
}

fn automaton(formula: &Formula<Atom>) -> Automaton {
    let mut arena = Arena::new();
    let id = arena.add(formula);
    Automaton::new(&arena, id, &Budget::unlimited()).unwrap()
}

fn transitions(automaton: &Automaton) -> usize {
    automaton.states.iter().map(Vec::len).sum()
}

/// States, transitions, marks.
fn sizes(formula: &Formula<Atom>) -> (usize, usize, u32) {
    let automaton = automaton(formula);
    (automaton.states.len(), transitions(&automaton), automaton.marks.count_ones())
}

#[test]
fn automata_of_common_formulas_are_small() {
    let until = |left, right| Formula::Binary(Binary::Until, Box::new(left), Box::new(right));
    let implies = |left, right| Formula::Implies(Box::new(left), Box::new(right));
    assert_eq!(sizes(&Formula::True), (1, 1, 0));
    assert_eq!(sizes(&Formula::False), (0, 0, 0));
    assert_eq!(sizes(&p(0).globally()), (1, 1, 0));
    assert_eq!(sizes(&until(p(0), p(1))), (2, 3, 1));
    // One state, of which one transition is marked.
    assert_eq!(sizes(&p(0).finally().globally()), (1, 2, 1));
    assert_eq!(sizes(&p(0).globally().finally()), (2, 3, 1));
    assert_eq!(sizes(&implies(p(0), p(1).finally()).globally()), (2, 5, 1));
    let all = |count: u32| Formula::And((0..count).map(|atom| p(atom).finally().globally()).collect());
    assert_eq!(sizes(&all(4)), (1, 16, 4));
    assert_eq!(sizes(&all(10)), (1, 1024, 10));
    let any = |count: u32| Formula::Or((0..count).map(|atom| p(atom).globally().finally()).collect());
    assert_eq!(sizes(&any(20)).0, 21);
}

#[test]
fn oversized_automata_are_rejected() {
    let many = Formula::And((0..70).map(|atom| p(atom).finally().globally()).collect());
    let mut arena = Arena::new();
    let id = arena.add(&many);
    assert_eq!(Automaton::new(&arena, id, &Budget::unlimited()), Err(Rejected::TooLarge));
    let budget = Budget::for_duration(std::time::Duration::ZERO);
    assert_eq!(Automaton::new(&arena, id, &budget), Err(Rejected::Stopped(Stop::Time)));
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn deep_equivalences_end() {
    // Each doubles the formula, if nothing is shared.
    let iff = |left, right| Formula::Iff(Box::new(left), Box::new(right));
    for depth in [3, 190] {
        let flat = (1..depth).fold(p(0), |left, atom| iff(left, p(atom)));
        let temporal = (1..depth).fold(p(0), |left, atom| iff(left.finally(), p(atom).globally()));
        for formula in [flat, temporal] {
            let mut arena = Arena::new();
            let id = arena.add(&formula);
            let automaton = Automaton::new(&arena, id, &Budget::unlimited().with_work(10_000));
            assert_eq!(automaton.is_ok(), depth == 3, "{depth}");
        }
    }
}

/// One run: a word that repeats itself.
struct Word {
    letters: Vec<Vec<u64>>,
    back: usize,
    atoms: Vec<Kind>,
}

impl TransitionSystem for Word {
    type State = [u64; 1];
    type Scratch = ();

    fn initial(&self) -> Vec<[u64; 1]> {
        vec![[0]]
    }

    fn successors(
        &self,
        from: &[u64; 1],
        _: Option<Action>,
        (): &mut (),
        each: &mut impl FnMut(Action, [u64; 1]) -> ControlFlow<()>,
    ) -> Expanded {
        successors(self, from, &mut (), each)
    }

    fn hints(&self) -> Hints {
        Hints { words: 1, spare_bits: 0, weight: 1 }
    }
}

impl Labeled for Word {
    type Unit = ();

    fn atoms(&self) -> &[Kind] {
        &self.atoms
    }

    fn strength(&self, (): &()) -> Strength {
        Strength::Unfair
    }

    fn state_atoms(&self, [at]: &[u64; 1], (): &mut (), letter: &mut [u64]) -> Result<(), Halt> {
        letter.copy_from_slice(&self.letters[*at as usize]);
        Ok(())
    }

    fn steps(&self, [at]: &[u64; 1], (): &mut (), each: &mut dyn FnMut(Step<'_, [u64; 1], ()>)) -> Expanded {
        let next = if at + 1 < self.letters.len() as u64 { at + 1 } else { self.back as u64 };
        each(Step { action: 0, target: Some(&[next]), atoms: &[], units: &[] });
        Expanded::complete(1)
    }
}

/// Atoms in several words of letters.
fn spread(atom: Atom) -> Atom {
    Atom(atom.0 * 40)
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn a_word_is_read_if_and_only_if_it_satisfies_the_formula() {
    let atoms = 6 * 40;
    let mut read = 0;
    let mut count = 0;
    for seed in 0..6000 {
        let mut random = Random::new(seed);
        let formula = random::formula(&mut random, 1 + seed % 5);
        let formula = formula
            .try_map(&mut |atom| Ok::<_, ()>(Formula::Atom(spread(*atom))), &mut |atom| Ok(spread(*atom)))
            .unwrap();
        let length = 1 + random.below(5) as usize;
        let letters = (0..length).map(|_| {
            let mut letter = vec![0; words(atoms)];
            for atom in 0..6 {
                if random.below(2) == 0 {
                    paramcheck_temporal::letter::set(&mut letter, spread(Atom(atom)));
                }
            }
            letter
        });
        let letters: Vec<Vec<u64>> = letters.collect();
        let back = seed as usize % length;
        let is_step = vec![true; length];
        let word = paramcheck_temporal::evaluate::Word { letters: letters.clone(), back, is_step };
        let system = Word { letters, back, atoms: vec![Kind::State; atoms] };
        let report = ltl(&system, &formula, &Limits::new(&Budget::unlimited()));
        assert_eq!(
            report.result == SearchResult::Holds,
            word.satisfies(&formula),
            "seed {seed}: {formula:?}"
        );
        read += usize::from(report.result == SearchResult::Holds);
        count += 1;
    }
    assert!(read * 4 > count && read * 4 < count * 3, "{read} of {count}");
}

#[test]
fn reduction_makes_automata_smaller() {
    let mut before = 0;
    let mut after = 0;
    for seed in 0..300 {
        let formula = random::formula(&mut Random::new(seed), 4);
        let mut arena = Arena::new();
        let id = arena.add(&formula);
        let raw = tableau::build(&arena, id, &Budget::unlimited()).unwrap();
        let reduced = Automaton::new(&arena, id, &Budget::unlimited()).unwrap();
        assert!(reduced.states.len() <= raw.states.len() && transitions(&reduced) <= transitions(&raw));
        before += transitions(&raw);
        after += transitions(&reduced);
    }
    assert!(after * 5 < before * 4, "{before} {after}");
}
