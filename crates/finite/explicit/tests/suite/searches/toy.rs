//! A toy language: processes that compete for one lock. These two traits are all that the searches need.

use std::ops::ControlFlow;

use paramcheck_base::index::Idx;
use paramcheck_explicit::labeled::{AtomKind, Labeled, Step, Strength};
use paramcheck_explicit::pack::{FieldId, Layout, Value};
use paramcheck_explicit::system::{Action, Expanded, Halt, Hints, Packed, State, TransitionSystem};

/// Each process is idle, then waiting, then critical, and then idle again.
const LOCATIONS: usize = 3;
const WAITING: usize = 1;
const CRITICAL: usize = 2;

/// Atom 0 holds if the first process is in its critical section, and atom 1 if it is waiting.
pub(super) struct Lock {
    processes: usize,
    layout: Layout,
    strength: Strength,
}

impl Lock {
    pub(super) fn new(processes: usize, strength: Strength) -> Self {
        Lock { processes, layout: Layout::of_counts(vec![LOCATIONS; processes]), strength }
    }

    fn location(&self, state: &Packed, process: usize) -> usize {
        self.layout.get(state, FieldId::new(process)).index()
    }

    /// Each process that can move, with the state after its step.
    fn moves(&self, from: &Packed) -> impl Iterator<Item = (Action, Packed)> {
        let is_free = (0..self.processes).all(|process| self.location(from, process) != CRITICAL);
        let enabled =
            (0..self.processes).filter(move |process| is_free || self.location(from, *process) != WAITING);
        enabled.map(|process| {
            let mut next = from.clone();
            let location = (self.location(from, process) + 1) % LOCATIONS;
            self.layout.set(&mut next, FieldId::new(process), Value::new(location));
            (process as Action, next)
        })
    }
}

impl TransitionSystem for Lock {
    type State = Packed;
    type Scratch = ();

    fn initial(&self) -> Vec<Packed> {
        vec![Packed::zero(self.layout.words())]
    }

    fn successors(
        &self,
        from: &Packed,
        _: Option<Action>,
        (): &mut (),
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        Expanded::complete(
            self.moves(from).map_while(|(process, next)| each(process, next).continue_value()).count(),
        )
    }

    fn hints(&self) -> Hints {
        Hints {
            words: self.layout.words(),
            spare_bits: self.layout.spare_bits(),
            weight: 100 * self.processes,
        }
    }
}

impl Labeled for Lock {
    type Unit = Action;

    fn atoms(&self) -> &[AtomKind] {
        &[AtomKind::State; 2]
    }

    fn strength(&self, _: &Action) -> Strength {
        self.strength
    }

    fn state_atoms(&self, state: &Packed, (): &mut (), letter: &mut [u64]) -> Result<(), Halt> {
        let location = self.location(state, 0);
        letter[0] = u64::from(location == CRITICAL) | u64::from(location == WAITING) << 1;
        Ok(())
    }

    fn steps(&self, from: &Packed, (): &mut (), each: &mut dyn FnMut(Step<'_, Packed, Action>)) -> Expanded {
        self.successors(from, None, &mut (), &mut |process, next| {
            each(Step { action: process, target: Some(&next), atoms: &[], units: &[process] });
            ControlFlow::Continue(())
        })
    }
}
