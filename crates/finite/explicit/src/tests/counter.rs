//! The searches on a counter: lengths of runs, many units, deep systems and limits.

use std::ops::ControlFlow;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_temporal::system::End;

use super::tiny::successors;
use crate::labeled::{AtomKind, Labeled, Step, Strength};
use crate::ltl::ltl;
use crate::result::{Incomplete, Limits, Run, SearchResult};
use crate::system::{Action, Expanded, Halt, Hints, TransitionSystem};

/// Unit `u` leads from `n` to `n + 1 + u`, below `size` or modulo it. Atom 0 holds in `size - 1`; atom 1 in the steps of
/// unit 0; atom 2 after them; atom `3 + u` in the steps of unit `u`.
#[derive(Clone, Copy)]
struct Counter {
    size: u64,
    wraps: bool,
    units: u32,
    strength: Strength,
}

const RING: Counter = Counter { size: 10, wraps: true, units: 2, strength: Strength::Unfair };
const LINE: Counter = Counter { wraps: false, ..RING };
const KINDS: [AtomKind; 64] = {
    let mut kinds = [AtomKind::Step; 64];
    (kinds[0], kinds[2]) = (AtomKind::State, AtomKind::Last);
    kinds
};

impl TransitionSystem for Counter {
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

impl Labeled for Counter {
    type Unit = u32;

    fn atoms(&self) -> &[AtomKind] {
        &KINDS
    }

    fn strength(&self, _: &u32) -> Strength {
        self.strength
    }

    fn state_atoms(&self, [state]: &[u64; 1], (): &mut (), letter: &mut [u64]) -> Result<(), Halt> {
        letter[0] = u64::from(state + 1 == self.size);
        Ok(())
    }

    fn steps(
        &self,
        [from]: &[u64; 1],
        (): &mut (),
        each: &mut dyn FnMut(Step<'_, [u64; 1], u32>),
    ) -> Expanded {
        let enabled = (0..self.units).zip(from + 1..).filter(|(_, to)| self.wraps || *to < self.size);
        for (unit, to) in enabled.clone() {
            let atoms = if unit == 0 { 0b1110 } else { 8_u64.unbounded_shl(unit) };
            each(Step { action: unit, target: Some(&[to % self.size]), atoms: &[atoms], units: &[unit] });
        }
        Expanded::complete(enabled.count())
    }
}

fn p(atom: u32) -> Formula<Atom> {
    Formula::Atom(Atom(atom))
}

fn result(system: Counter, formula: &Formula<Atom>) -> SearchResult {
    ltl(&system, formula, &Limits::new(&Budget::unlimited())).result
}

fn violation(system: Counter, formula: &Formula<Atom>) -> Run {
    let SearchResult::Violated(run) = result(system, formula) else { panic!("{formula:?} is not violated") };
    run
}

#[test]
fn a_safety_property_has_a_shortest_counterexample() {
    let shape = |formula| {
        let run = violation(LINE, &formula);
        (run.positions.len(), run.end)
    };
    assert_eq!(shape(p(0).negated().globally()), (6, End::Open));
    // An atom about a step is known only once the step is taken.
    assert_eq!(shape(p(1).negated().globally()), (2, End::Open));
    assert_eq!(shape(p(2).negated().globally()), (2, End::Open));
    assert_eq!(shape((0..12).fold(p(0).negated(), |formula, _| formula.next())).1, End::Stops);
}

#[test]
fn lassos_are_short() {
    let run = violation(RING, &p(0).finally());
    assert_eq!((run.positions.len(), run.end), (5, End::Loop(0)));
    let run = violation(LINE, &p(0).negated().finally().globally());
    assert_eq!((run.positions.len(), run.end), (6, End::Stops));
}

#[test]
fn units_may_exceed_a_word() {
    let acts = p(1).finally().globally();
    for strength in [Strength::Weak, Strength::Strong] {
        let many = Counter { units: 70, size: 71, strength, ..RING };
        assert_eq!(result(many, &acts), SearchResult::Holds);
        assert!((70..100).contains(&violation(many, &acts.clone().negated()).positions.len()));
    }
}

#[test]
fn assumptions_do_not_grow_the_automaton() {
    let implies = |left, right| Formula::Implies(Box::new(left), Box::new(right));
    let often = |unit: u32| p(3 + unit).finally().globally();
    let chain = |from| (from..40).map(|unit| implies(often(unit + 1), often(unit))).chain([often(40)]);
    let system = Counter { units: 41, ..RING };
    assert_eq!(result(system, &implies(Formula::And(chain(0).collect()), often(0))), SearchResult::Holds);
    assert!(violation(system, &implies(Formula::And(chain(1).collect()), often(0))).positions.len() >= 40);
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn deep_systems_need_no_stack() {
    let deep = Counter { size: 50_001, units: 1, strength: Strength::Strong, ..LINE };
    let check = move || {
        assert_eq!(result(deep, &p(0).finally().globally()), SearchResult::Holds);
        assert_eq!(violation(deep, &p(0).negated().globally()).positions.len(), 50_001);
        let run = violation(deep, &p(0).globally().finally().negated());
        assert_eq!((run.positions.len(), run.end), (50_001, End::Stops));
    };
    std::thread::Builder::new().stack_size(128 << 10).spawn(check).unwrap().join().unwrap();
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn limits_give_no_verdict() {
    let large = Counter { size: 200_000, units: 1, ..LINE };
    let budget = Budget::unlimited();
    for formula in [p(4).negated().globally(), p(0).finally().globally()] {
        let all = Limits::new(&budget);
        let short = budget.with_work(20);
        for (limits, expected) in [
            (Limits { max_states: 1000, ..all }, SearchResult::Unknown(Incomplete::States)),
            (Limits { memory: Some(1 << 20), ..all }, SearchResult::Unknown(Stop::Memory.into())),
            (Limits::new(&short), SearchResult::Unknown(Stop::Work.into())),
            (all, SearchResult::Holds),
        ] {
            assert_eq!(ltl(&large, &formula, &limits).result, expected, "{formula:?}");
        }
    }
}
