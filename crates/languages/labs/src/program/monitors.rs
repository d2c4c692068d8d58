//! Monitors for scopes and for bounded runs. They follow the definitions in `docs/reference/labs.md`.

use paramcheck_explicit::monitor::{Marks, Monitor};
use paramcheck_temporal::formula::Atom;
use paramcheck_temporal::letter::holds;

use super::atoms::{CLOSES, CONDITION, FIRST, HOLDS, OPENS};
use crate::syntax::model::Within;

/// The atom that holds in states without steps. It is computed only to check the end of a bounded run.
pub(crate) const DEAD: Atom = Atom(4);

/// The state of a run with respect to scopes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Phase {
    /// No scope is open.
    Outside,
    /// Closing the scope now would violate the property.
    Unsatisfied,
    /// Closing the scope now would satisfy the property.
    Satisfied,
    /// The first condition of `precedes` has held, so nothing can violate this scope.
    Settled,
}

/// The phases, by their numbers as states of a monitor.
const PHASES: [Phase; 4] = [Phase::Outside, Phase::Unsatisfied, Phase::Satisfied, Phase::Settled];

/// The monitor of a property about scopes. It recognizes the violations that a finite run can show.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Scope<'a> {
    /// Whether the property also applies to a scope that never closes.
    pub(crate) is_open: bool,
    pub(crate) within: &'a Within,
}

impl Scope<'_> {
    /// Whether a run that stays [`Phase::Unsatisfied`] forever violates the property.
    pub(crate) fn is_liveness(self) -> bool {
        self.is_open && matches!(self.within, Within::ThereIs)
    }

    /// The phase after a state with this letter; `None` if that state violates the property.
    pub(crate) fn next(self, phase: Phase, letter: &[u64]) -> Option<Phase> {
        let is = |atom| holds(letter, atom);
        let is_existential = matches!(self.within, Within::ThereIs);
        let before = match phase {
            Phase::Outside if !is(OPENS) || is(CLOSES) => return Some(Phase::Outside),
            Phase::Outside if is_existential => Phase::Unsatisfied,
            Phase::Outside => Phase::Satisfied,
            Phase::Unsatisfied if is(CLOSES) => return None,
            _ if is(CLOSES) => return Some(Phase::Outside),
            _ => phase,
        };
        let after = match (self.within, before) {
            (Within::ThereIs, _) if is(HOLDS) => Phase::Satisfied,
            (Within::Always, Phase::Satisfied) if !is(HOLDS) => Phase::Unsatisfied,
            (Within::Precedes(_), Phase::Satisfied) if is(FIRST) => Phase::Settled,
            (Within::Precedes(_), Phase::Satisfied) if is(HOLDS) => Phase::Unsatisfied,
            _ => before,
        };
        // Only `thereIs` can still be satisfied later.
        let is_violated = after == Phase::Unsatisfied && self.is_open && !is_existential;
        (!is_violated).then_some(after)
    }
}

impl Monitor for Scope<'_> {
    fn states(&self) -> u32 {
        PHASES.len() as u32
    }

    fn read(&self, at: u32, letter: &[u64], each: &mut dyn FnMut(u32, Marks)) {
        if let Some(phase) = self.next(PHASES[at as usize], letter) {
            each(phase as u32, 0);
        }
    }

    fn is_violated(&self, at: u32, letter: &[u64]) -> bool {
        let is_starved = |phase| phase == Phase::Unsatisfied && holds(letter, DEAD);
        self.next(PHASES[at as usize], letter).is_none_or(is_starved)
    }

    fn is_history(&self) -> bool {
        true
    }
}

/// The monitor of `always`.
pub(crate) struct Invariant;

impl Monitor for Invariant {
    fn states(&self) -> u32 {
        1
    }

    fn read(&self, at: u32, _: &[u64], each: &mut dyn FnMut(u32, Marks)) {
        each(at, 0);
    }

    fn is_violated(&self, _: u32, letter: &[u64]) -> bool {
        !holds(letter, CONDITION)
    }
}

/// The monitor that accepts the runs that eventually stay in an unsatisfied scope. It guesses where that begins.
pub(crate) struct Starves<'a>(pub(crate) Scope<'a>);

/// The state of [`Starves`] after its guess.
const STARVING: u32 = PHASES.len() as u32;

impl Monitor for Starves<'_> {
    fn states(&self) -> u32 {
        STARVING + 1
    }

    fn marks(&self) -> Marks {
        1
    }

    fn read(&self, at: u32, letter: &[u64], each: &mut dyn FnMut(u32, Marks)) {
        let phase = if at == STARVING { Phase::Unsatisfied } else { PHASES[at as usize] };
        let Some(next) = self.0.next(phase, letter) else { return };
        if at != STARVING {
            each(next as u32, 0);
        }
        if next == Phase::Unsatisfied {
            each(STARVING, 1);
        }
    }
}

/// The monitor of `eventually` and `finally` on bounded runs. Its state is the number of steps so far.
pub(crate) struct Deadline {
    pub(crate) steps: usize,
    /// Whether only the last state of a run counts.
    pub(crate) is_finally: bool,
}

impl Deadline {
    /// The maximum bound: the states of a monitor are numbered in 32 bits.
    pub(crate) const MAX_STEPS: usize = u32::MAX as usize - 1;

    fn is_end(&self, at: u32, letter: &[u64]) -> bool {
        at as usize == self.steps || holds(letter, DEAD)
    }
}

impl Monitor for Deadline {
    fn states(&self) -> u32 {
        self.steps.min(Deadline::MAX_STEPS) as u32 + 1
    }

    fn read(&self, at: u32, letter: &[u64], each: &mut dyn FnMut(u32, Marks)) {
        let is_met = !self.is_finally && holds(letter, CONDITION);
        if !is_met && !self.is_end(at, letter) && at + 1 < self.states() {
            each(at + 1, 0);
        }
    }

    fn is_violated(&self, at: u32, letter: &[u64]) -> bool {
        self.is_end(at, letter) && !holds(letter, CONDITION)
    }
}
