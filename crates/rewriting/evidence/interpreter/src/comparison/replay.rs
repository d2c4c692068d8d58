//! Replays a counterexample of the lowered model on the interpreter, so that a fault of lowering causes no `violated`.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_protocol::semantics::Step;

use super::decoding::creates_only_values;
use super::{Compared, Exit, Lowering, Pair};
use crate::expression::Scope;
use crate::{Halt, TOO_LARGE, unless_fault};

/// The maximum number of nodes of the user's rewriting tree, over which the interpreter recurses.
const MAX_NODES: usize = 500;

/// The maximum number of values in all states of a run together.
const MAX_VALUES: usize = 1 << 24;

/// The work for a run without steps, in budget checks.
const BASE_WORK: u64 = 1_000;

/// The additional work for each step.
const STEP_WORK: u64 = 100;

/// The result of replaying a counterexample.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Replay {
    /// The text has this counterexample.
    Confirmed,
    /// The interpreter found no difference, but could not evaluate the part that this noun phrase names.
    Incomplete(String),
    /// The two sides differ, as this sentence describes. It is a bug in paramcheck.
    Mismatch(String),
}

impl Lowering<'_> {
    /// Replays a run of `instance` that violates the properties. A safety property must be violated in the last state.
    ///
    /// For a temporal property, both sides must agree on its conditions and on the enabled steps in every state. The
    /// temporal operators and fairness are not evaluated again.
    pub fn replay(&self, instance: &Instance<'_>, initial: &State, steps: &[Step]) -> Replay {
        match self.follow(instance, initial, steps) {
            Ok(()) => Replay::Confirmed,
            Err(Exit::Mismatch(problem)) => Replay::Mismatch(format!("the lowered model {problem}")),
            Err(Exit::Halted(Halt::Undefined(construct))) => Replay::Incomplete(construct),
            Err(Exit::Halted(Halt::Fault)) => {
                Replay::Incomplete("a condition with a runtime error".to_owned())
            }
            Err(Exit::Halted(Halt::Unbound(_))) => unreachable!("a step has all its arguments"),
            Err(Exit::Halted(Halt::Stopped(_))) => {
                Replay::Incomplete("a run or a choice of this size".to_owned())
            }
        }
    }

    fn follow(&self, instance: &Instance<'_>, initial: &State, steps: &[Step]) -> Compared {
        let nodes = (0..instance.net.tree().nodes.len()).filter(|node| !creates_only_values(instance, *node));
        if nodes.count() > MAX_NODES || initial.len().saturating_mul(steps.len() + 1) > MAX_VALUES {
            return Err(TOO_LARGE.into());
        }
        let (syntax, formulas) = self.written();
        let declarations = self.declarations(&syntax, &formulas);
        let budget = Budget::unlimited().with_work(BASE_WORK + STEP_WORK * steps.len() as u64);
        let pair = Pair::new(&declarations, instance, &budget)?;

        if unless_fault(pair.written.is_initial(&pair.decoder.state(initial)))? != Some(true) {
            return Err(pair.mismatch("disagrees about `init`", initial));
        }
        let mut states = vec![initial];
        for step in steps {
            pair.confirm_step(states[states.len() - 1], step)?;
            states.extend(&step.target);
        }

        for (name, goal) in &self.properties {
            match goal {
                // The step with the runtime error has been confirmed.
                Goal::Safety(Violation::Fault) if steps.last().is_some_and(|last| last.target.is_err()) => {}
                Goal::Safety(violation) => {
                    pair.confirm_violation(name, violation, states[states.len() - 1])?
                }
                Goal::Temporal(_) => {
                    for state in states.iter().rev().map(|state| pair.lowered.spread(state)) {
                        pair.compare_steps(&state)?;
                        pair.compare_bounds(&state)?;
                        pair.compare_property(name, goal, &state)?;
                    }
                }
            }
        }
        Ok(())
    }
}

impl<'a> Pair<'a> {
    /// Checks that `state` violates the safety property `name`, as it is written.
    fn confirm_violation(&self, name: &'a str, violation: &Violation, state: &State) -> Compared {
        let decoded = self.decoder.state(&self.lowered.spread(state));
        let is_violated = match violation {
            Violation::Fault => self.written.has_step(&decoded, |step| step.fails())?,
            Violation::Condition(_) => Scope::new(&self.written, &decoded, None).violates(name)?,
        };
        if is_violated { Ok(()) } else { Err(self.mismatch(format!("disagrees about `{name}`"), state)) }
    }
}
