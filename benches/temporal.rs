//! LTL checking on a hand-coded system, which measures the engine alone:
//! `cargo bench -p paramcheck-bench --bench temporal`.
//!
//! The system consists of independent cyclic counters in a packed state. The formulas are a safety property,
//! a response property, a recurrence property under weak and strong fairness, and a violated property. The
//! last benchmark only builds the automaton of a long formula.

#![allow(clippy::expect_used, missing_docs, reason = "a benchmark is a standalone program")]

use std::ops::ControlFlow;

use criterion::{BenchmarkId, Criterion, criterion_group, criterion_main};
use paramcheck_base::limits::Budget;
use paramcheck_explicit::automaton::Automaton;
use paramcheck_explicit::automaton::normal::Arena;
use paramcheck_explicit::labeled::{Labeled, Step, Strength};
use paramcheck_explicit::ltl::ltl;
use paramcheck_explicit::result::{Limits, SearchResult};
use paramcheck_explicit::system::{Action, Expanded, Halt, Hints, TransitionSystem};
use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_temporal::system::{Fairness, Kind};

/// Four-bit counters packed into one word. The atoms state that the first counter is 0 (atom 0), moves
/// (atom 1) and has just moved (atom 2).
struct Counters {
    count: u32,
    fairness: Fairness,
}

impl Counters {
    fn next(&self, state: u64) -> impl Iterator<Item = (Action, [u64; 1])> {
        (0..self.count).map(move |counter| {
            let shift = 60 - counter * 4;
            (counter, [state & !(15 << shift) | (((state >> shift & 15) + 1) % 10) << shift])
        })
    }
}

impl TransitionSystem for Counters {
    type State = [u64; 1];
    type Scratch = ();

    fn initial(&self) -> Vec<[u64; 1]> {
        vec![[0]]
    }

    fn successors(
        &self,
        [from]: &[u64; 1],
        _: Option<Action>,
        (): &mut (),
        each: &mut impl FnMut(Action, [u64; 1]) -> ControlFlow<()>,
    ) -> Expanded {
        let _ = self.next(*from).try_for_each(|(counter, next)| each(counter, next));
        Expanded::complete(self.count as usize)
    }

    fn hints(&self) -> Hints {
        Hints { words: 1, spare_bits: 64 - self.count * 4, weight: 1 }
    }
}

impl Labeled for Counters {
    type Unit = u32;

    fn atoms(&self) -> &[Kind] {
        &[Kind::State, Kind::Step, Kind::Last]
    }

    fn strength(&self, _: &u32) -> Strength {
        self.fairness.into()
    }

    fn state_atoms(&self, [state]: &[u64; 1], (): &mut (), letter: &mut [u64]) -> Result<(), Halt> {
        letter[0] = u64::from(state >> 60 == 0);
        Ok(())
    }

    fn steps(
        &self,
        [from]: &[u64; 1],
        (): &mut (),
        each: &mut dyn FnMut(Step<'_, [u64; 1], u32>),
    ) -> Expanded {
        for (counter, next) in self.next(*from) {
            let atoms = if counter == 0 { 0b110 } else { 0 };
            each(Step { action: counter, target: Some(&next), atoms: &[atoms], units: &[counter] });
        }
        Expanded::complete(self.count as usize)
    }
}

fn p(atom: u32) -> Formula<Atom> {
    Formula::Atom(Atom(atom))
}

fn temporal(criterion: &mut Criterion) {
    let implies = |left, right| Formula::Implies(Box::new(left), Box::new(right));
    let rows = [
        // After each step of the first counter, it has just moved.
        ("safety", implies(p(1), p(2).next()).globally(), Fairness::None),
        ("recurrence, weak", p(0).finally().globally(), Fairness::Weak),
        ("recurrence, strong", p(0).finally().globally(), Fairness::Strong),
        ("response, strong", implies(p(1), p(0).finally()).globally(), Fairness::Strong),
        ("violated", p(0).finally().globally(), Fairness::None),
    ];
    let mut group = criterion.benchmark_group("counters");
    group.sample_size(10);
    for counters in [3, 5] {
        for (name, formula, fairness) in &rows {
            group.bench_with_input(BenchmarkId::new(*name, counters), formula, |bencher, formula| {
                let system = Counters { count: counters, fairness: *fairness };
                bencher.iter(|| {
                    let report = ltl(&system, formula, &Limits::new(&Budget::unlimited()));
                    assert!(matches!(report.result, SearchResult::Holds | SearchResult::Violated(_)));
                    report.pairs
                });
            });
        }
    }
    group.finish();
    let all: Formula<Atom> =
        Formula::And((0..7).map(|atom| implies(p(atom), p(atom + 1).finally()).globally()).collect());
    criterion.bench_function("automaton of seven responses", |bencher| {
        bencher.iter(|| {
            let mut arena = Arena::new();
            let id = arena.add(&all);
            Automaton::new(&arena, id, &Budget::unlimited()).expect("it is small enough").transitions()
        });
    });
}

criterion_group!(benches, temporal);
criterion_main!(benches);
