//! Continues a counterexample to `local_deadlock` until the components that are bound to get stuck have stopped.
//!
//! The search ends as soon as one component is stuck. The cause of that often has a step left, and so would be listed
//! as moving. This module explores the states beyond, and appends a path to the nearest with the most stuck components.

use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_base::limits::Stop;
use paramcheck_interface::Truth;
use paramcheck_rewriting_protocol::instance::State;
use paramcheck_rewriting_protocol::local_deadlock::LocalDeadlock;
use paramcheck_rewriting_protocol::model::VariableId;
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step};
use paramcheck_rewriting_protocol::temporal::{Continuation, Demand, Target};
use paramcheck_rewriting_search::stuck::StuckTest;
use paramcheck_rewriting_search::temporal::Refutation;
use paramcheck_text::counts::plural;
use rustc_hash::FxHashMap;

use super::unfair::{failing_continuation, part};

/// The maximum number of transitions that are explored beyond the last state.
const MAX_TRANSITIONS: usize = 5_000;

/// Continues the run of `refutation`, if more components get stuck then. Returns the remark on that.
pub(crate) fn continue_run(
    interpreter: &Interpreter<'_>,
    local: &LocalDeadlock,
    refutation: &mut Refutation,
) -> Option<String> {
    let run = &mut refutation.lasso.run;
    let first = &interpreter.instance.net.components()[refutation.component?].name;

    // An `unfair` step must not release the component.
    let continuation = failing_continuation(interpreter, local, run.last(), refutation.component).ok()?;
    let future = Future::explore(interpreter, &part(local, continuation), continuation, run.last()).ok()?;
    let steps = future.steps_to_most_stuck(run.last())?;
    let last = steps.last()?.target.as_ref().ok()?;
    if StuckTest::new(interpreter.instance, local).judge(interpreter, last, None).ok()? != Truth::Violated {
        return None;
    }

    let since = match run.steps.len() {
        0 => "from the start".to_owned(),
        length => format!("after {}", plural(length, "step")),
    };
    run.steps.extend(steps);
    Some(format!("{first} is stuck {since}; the trace continues until others are stuck too"))
}

/// The states that are reachable from one state, in breadth-first order, as far as they have been explored.
struct Future<'a> {
    interpreter: &'a Interpreter<'a>,
    continuation: Continuation,
    /// The variables that do not distinguish states.
    unobserved: Vec<VariableId>,
    states: Vec<State>,
    /// The positions of the predecessors of each state. The first is on a shortest path.
    predecessors: Vec<Vec<usize>>,
    /// For each component, the positions of the states in which it changes or may stop, or in which that is unknown.
    unstuck: Vec<Vec<usize>>,
}

impl<'a> Future<'a> {
    fn explore(
        interpreter: &'a Interpreter<'a>,
        local: &LocalDeadlock,
        continuation: Continuation,
        start: &State,
    ) -> Result<Self, Stop> {
        let instance = interpreter.instance;
        let mut targets: Vec<Target> = Vec::new();
        for obligation in instance.local_obligations(local) {
            let Demand::Possible(target) = obligation.demand else {
                unreachable!("each component has a target")
            };
            targets.push(target);
        }

        let unobserved = instance.protocol.unobserved(local.types.iter().map(|watched| &watched.may_stop));
        let mut positions = FxHashMap::from_iter([(interpreter.observation(start, &unobserved), 0)]);
        let mut states = vec![start.clone()];
        let mut predecessors = vec![Vec::new()];
        let mut unstuck = vec![Vec::new(); targets.len()];

        let mut transitions = 0;
        let mut position = 0;
        while position < states.len() && transitions < MAX_TRANSITIONS {
            let state = interpreter.spread(&states[position]);
            let steps = continuation.steps(interpreter, &state)?;
            transitions += steps.len();

            let is_open = interpreter.is_open(&state)?;
            for (target, unstuck) in targets.iter().zip_eq(&mut unstuck) {
                let may_stop = interpreter.holds(&target.condition, &state)? != Ok(false);
                if is_open || may_stop || target.is_changed(&state, &steps) {
                    unstuck.push(position);
                }
            }

            for successor in steps.into_iter().flat_map(|step| step.target) {
                let observation = interpreter.observation(&successor, &unobserved);
                let next = *positions.entry(observation).or_insert(states.len());
                if next == states.len() {
                    states.push(instance.with_values_of(successor, &unobserved, &state));
                    predecessors.push(Vec::new());
                }
                predecessors[next].push(position);
            }
            position += 1;
        }

        for unstuck in &mut unstuck {
            unstuck.extend(position..states.len());
        }
        Ok(Future { interpreter, continuation, unobserved, states, predecessors, unstuck })
    }

    /// Returns the position of the first state in which the fewest components are not stuck.
    fn most_stuck(&self) -> usize {
        let mut counts = vec![0; self.states.len()];
        for unstuck in &self.unstuck {
            for position in reachable(unstuck.iter().copied(), |at| self.predecessors[at].iter().copied()) {
                counts[position] += 1;
            }
        }
        counts.into_iter().position_min().unwrap_or(0)
    }

    /// Returns the steps from `start` to that state. They also update the unobserved variables, so a bound may cut them.
    fn steps_to_most_stuck(&self, start: &State) -> Option<Vec<Step>> {
        let mut path = Vec::new();
        let mut position = self.most_stuck();
        while position > 0 {
            path.push(position);
            position = self.predecessors[position][0];
        }

        let observation = |state: &State| self.interpreter.observation(state, &self.unobserved);
        let mut state = start.clone();
        let mut taken = Vec::new();
        for position in path.into_iter().rev() {
            let wanted = observation(&self.states[position]);
            let is_wanted =
                |step: &Step| step.target.as_ref().is_ok_and(|target| observation(target) == wanted);
            let steps = self.continuation.steps(self.interpreter, &state).ok()?;
            let step = steps.into_iter().find(is_wanted)?;
            state = step.target.clone().ok()?;
            taken.push(step);
        }
        Some(taken)
    }
}
