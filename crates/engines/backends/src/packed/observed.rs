//! Packed triples with atoms and fairness, for temporal properties. The units of fairness are the agents.

use std::ops::ControlFlow;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::breadth_first::Reached;
use paramcheck_explicit::labeled::{AtomKind, Labeled, Step, Strength};
use paramcheck_explicit::system::{Action, Expanded, FaultId, Halt, Hints, Packed, State, TransitionSystem};
use paramcheck_program::query::Condition;
use paramcheck_reference::LabelId;

use super::conditions::Evaluator;
use super::system::PackedTriples;

/// Packed triples whose atoms are conditions. An atom about a step is evaluated in the state after that step.
pub struct Observed<'a> {
    /// The triples.
    pub system: &'a PackedTriples<'a>,
    /// The kind of each atom.
    pub kinds: &'a [AtomKind],
    /// The condition of each atom.
    pub conditions: &'a [Condition],
    /// The states to which runs are confined, if not all are allowed. A step to another state is a fault. Such a
    /// step still enables its agents, so that a limit makes no unfair cycle look fair.
    pub within: Option<&'a Reached>,
    /// The budget for very large conditions.
    pub budget: &'a Budget,
}

impl Observed<'_> {
    /// Sets the atoms about the step labeled `last` that leads to `state`; without a step, those about the state.
    fn evaluate(
        &self,
        evaluator: &mut Evaluator<'_>,
        state: &Packed,
        last: Option<LabelId>,
        letter: &mut [u64],
    ) -> Result<(), Halt> {
        for (atom, (kind, condition)) in self.kinds.iter().zip(self.conditions).enumerate() {
            if (*kind == AtomKind::State) == last.is_none() {
                let holds = evaluator.holds(condition, &|| state, last).map_err(Halt::Stopped)?;
                letter[atom / 64] |= u64::from(holds) << (atom % 64);
            }
        }
        Ok(())
    }
}

impl TransitionSystem for Observed<'_> {
    type State = Packed;
    /// The letter of a step.
    type Scratch = Vec<u64>;

    fn initial(&self) -> Vec<Packed> {
        self.system.initial()
    }

    fn successors(
        &self,
        from: &Packed,
        _: Option<Action>,
        letter: &mut Vec<u64>,
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        let mut flow = ControlFlow::Continue(());
        self.steps(from, letter, &mut |step| {
            if let Some(target) = step.target.filter(|_| flow.is_continue()) {
                flow = each(step.action, target.clone());
            }
        })
    }

    fn hints(&self) -> Hints {
        let hints = self.system.hints();
        Hints { weight: hints.weight + self.kinds.len(), ..hints }
    }
}

impl Labeled for Observed<'_> {
    type Unit = u32;

    fn atoms(&self) -> &[AtomKind] {
        self.kinds
    }

    fn strength(&self, _: &u32) -> Strength {
        self.system.schedule.fairness().into()
    }

    fn keeps_last(&self) -> bool {
        true
    }

    fn state_atoms(&self, state: &Packed, _: &mut Vec<u64>, letter: &mut [u64]) -> Result<(), Halt> {
        self.evaluate(&mut Evaluator::new(self.system, self.budget), state, None, letter)
    }

    fn steps(
        &self,
        from: &Packed,
        letter: &mut Vec<u64>,
        each: &mut dyn FnMut(Step<'_, Packed, u32>),
    ) -> Expanded {
        let system = self.system;
        let mut evaluator = Evaluator::new(system, self.budget);
        let mut expanded = Expanded::default();
        let (steps, turn) = system.allowed(from);
        for step in steps {
            let action = step.index() as Action;
            let next = system.after(from, step, turn);
            letter.clear();
            letter.resize(self.kinds.len().div_ceil(64), 0);
            if let Err(halt) = self.evaluate(&mut evaluator, &next, Some(system.label(step)), letter) {
                return Expanded::halted(halt);
            }
            let target = self.within.is_none_or(|states| states.contains(next.words())).then_some(&next);
            if target.is_none() {
                expanded.halt = Some(Halt::Fault(Some(action), FaultId(0)));
            }
            expanded.enabled += 1;
            each(Step { action, target, atoms: letter, units: &system.structure.triples[step].agents });
        }
        expanded
    }
}
