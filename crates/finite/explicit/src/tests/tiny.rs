//! Systems that are given by a table, and the replay of their runs.

use std::ops::ControlFlow;

use paramcheck_base::random::Random;
use paramcheck_temporal::evaluate::{Prefix, Word};
use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_temporal::system::End;
use paramcheck_test_support::models::formulas::ATOMS;

use crate::labeled::{AtomKind, Labeled, Step, Strength};
use crate::result::Run;
use crate::system::{Action, Expanded, FaultId, Halt, Hints, Packed, State, TransitionSystem};

/// The atoms of each kind in [`ATOMS`].
pub(super) const OF_STATE: u64 = 0b10_0011;
pub(super) const OF_STEP: u64 = 0b1_0100;
pub(super) const OF_LAST: u64 = 0b1000;

#[derive(Clone, Copy, Debug)]
pub(super) struct TinyStep {
    pub atoms: u64,
    /// A bit for each unit.
    pub units: u64,
    /// `None` if the step causes a fault.
    pub target: Option<usize>,
}

#[derive(Clone, Debug)]
pub(super) struct Tiny {
    pub initial: Vec<usize>,
    pub letters: Vec<u64>,
    pub steps: Vec<Vec<TinyStep>>,
    pub strengths: Vec<Strength>,
    /// Each unit is presented as this many, so that they may exceed a word.
    pub copies: usize,
    pub spare_bits: u32,
    pub keeps_last: bool,
}

impl Tiny {
    /// A system with at most `max_states` states, whose units get some of `strengths`.
    pub(super) fn random(random: &mut Random, max_states: u64, strengths: &[Strength]) -> Tiny {
        let count = 1 + random.below(max_states);
        let density = random.below(4);
        let units = 1 + random.below(4);
        let step = |random: &mut Random| TinyStep {
            atoms: random.number() & random.number() & (OF_STEP | OF_LAST),
            units: if random.below(3) == 0 { random.below(1 << units) } else { 1 << random.below(units) },
            target: Some(random.below(count) as usize),
        };
        Tiny {
            initial: (0..=random.below(2)).map(|_| random.below(count) as usize).collect(),
            letters: (0..count).map(|_| random.number() & OF_STATE).collect(),
            steps: (0..count)
                .map(|_| (0..random.below(2 + density)).map(|_| step(random)).collect())
                .collect(),
            strengths: (0..units).map(|_| strengths[random.below(strengths.len() as u64) as usize]).collect(),
            copies: [1, 1, 1, 40][random.below(4) as usize],
            spare_bits: [0, 1, 32][random.below(3) as usize],
            keeps_last: random.below(2) == 0,
        }
    }

    fn pack(&self, state: usize) -> Packed {
        Packed::from_words(&[(state as u64) << self.spare_bits])
    }

    pub(super) fn unpack(&self, state: &Packed) -> usize {
        (state.words()[0] >> self.spare_bits) as usize
    }

    /// The states and steps of a run, after checking that it is one.
    pub(super) fn follow(&self, run: &Run) -> Vec<(usize, Option<TinyStep>)> {
        let states: Vec<usize> = run.positions.iter().map(|(state, _)| self.unpack(state)).collect();
        assert!(self.initial.contains(&states[0]));
        let position = |(at, (_, action)): (usize, &(Packed, Option<Action>))| {
            let step = action.map(|action| self.steps[states[at]][action as usize]);
            let back = if let End::Loop(begin) = run.end { Some(states[begin]) } else { None };
            assert_eq!(step.map(|step| step.target.unwrap()), states.get(at + 1).copied().or(back));
            (states[at], step)
        };
        assert!(run.end != End::Stops || self.steps[states[states.len() - 1]].is_empty());
        run.positions.iter().enumerate().map(position).collect()
    }

    /// Whether a run is fair and violates a formula, by the definitions.
    pub(super) fn is_counterexample(&self, run: &Run, formula: &Formula<Atom>) -> bool {
        let mut positions = self.follow(run);
        let back = positions.len();
        match run.end {
            End::Loop(begin) if !self.is_fair(&positions[begin..]) => return false,
            // The letters repeat only from the second round on.
            End::Loop(begin) => positions.extend_from_within(begin..),
            End::Stops => positions.extend_from_within(back - 1..),
            End::Open => {}
        }
        let mut letters = Vec::new();
        let mut last = 0;
        for (state, step) in &positions {
            letters.push(vec![self.letters[*state] | last | step.map_or(0, |step| step.atoms & OF_STEP)]);
            last = step.map_or(if self.keeps_last { last } else { 0 }, |step| step.atoms & OF_LAST);
        }
        if run.end == End::Open {
            return Prefix { letters, step_atoms: vec![OF_STEP] }.value(formula) == Some(false);
        }
        !Word { letters, back, is_step: positions.iter().map(|(_, step)| step.is_some()).collect() }
            .satisfies(formula)
    }

    fn is_fair(&self, cycle: &[(usize, Option<TinyStep>)]) -> bool {
        self.strengths.iter().enumerate().all(|(unit, strength)| {
            let has = |step: &TinyStep| step.units >> unit & 1 == 1;
            let mut enabled = cycle.iter().map(|(state, _)| self.steps[*state].iter().any(has));
            let is_due = match strength {
                Strength::Unfair => false,
                Strength::Weak => enabled.all(|is_enabled| is_enabled),
                Strength::Strong => enabled.any(|is_enabled| is_enabled),
            };
            !is_due || cycle.iter().filter_map(|(_, step)| step.as_ref()).any(has)
        })
    }
}

/// The successors of a system by its labeled steps.
pub(crate) fn successors<T: Labeled>(
    system: &T,
    from: &T::State,
    scratch: &mut T::Scratch,
    each: &mut impl FnMut(Action, T::State) -> ControlFlow<()>,
) -> Expanded {
    system.steps(from, scratch, &mut |step| {
        if let Some(target) = step.target {
            let _ = each(step.action, target.clone());
        }
    })
}

impl TransitionSystem for Tiny {
    type State = Packed;
    type Scratch = ();

    fn initial(&self) -> Vec<Packed> {
        self.initial.iter().map(|state| self.pack(*state)).collect()
    }

    fn successors(
        &self,
        from: &Packed,
        _: Option<Action>,
        (): &mut (),
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        successors(self, from, &mut (), each)
    }

    fn hints(&self) -> Hints {
        Hints { words: 1, spare_bits: self.spare_bits, weight: 1 }
    }
}

impl Labeled for Tiny {
    type Unit = usize;

    fn atoms(&self) -> &[AtomKind] {
        &ATOMS
    }

    fn strength(&self, unit: &usize) -> Strength {
        self.strengths[unit / self.copies]
    }

    fn state_atoms(&self, state: &Packed, (): &mut (), letter: &mut [u64]) -> Result<(), Halt> {
        letter[0] = self.letters[self.unpack(state)];
        Ok(())
    }

    fn steps(&self, from: &Packed, (): &mut (), each: &mut dyn FnMut(Step<'_, Packed, usize>)) -> Expanded {
        let steps = &self.steps[self.unpack(from)];
        let mut halt = None;
        for (action, step) in (0..).zip(steps) {
            let all = 0..self.strengths.len() * self.copies;
            let units: Vec<usize> = all.filter(|unit| step.units >> (unit / self.copies) & 1 == 1).collect();
            let target = step.target.map(|target| self.pack(target));
            each(Step { action, target: target.as_ref(), atoms: &[step.atoms], units: &units });
            halt = halt.or(target.is_none().then_some(Halt::Fault(Some(action), FaultId(7))));
        }
        Expanded { enabled: steps.len(), halt, extra_work: 0 }
    }

    fn keeps_last(&self) -> bool {
        self.keeps_last
    }
}
