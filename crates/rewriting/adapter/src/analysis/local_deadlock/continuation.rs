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
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step};
use paramcheck_rewriting_protocol::temporal::{Continuation, Demand, Target};
use paramcheck_rewriting_search::continuations::{Order, Successors, Traversal, Unobserved, Visit};
use paramcheck_rewriting_search::stuck::StuckTest;
use paramcheck_rewriting_search::temporal::Refutation;
use paramcheck_rewriting_unfolding::net::ComponentId;

use super::unfair::{failing_continuation, part};

/// The maximum number of transitions that are explored beyond the last state.
const MAX_TRANSITIONS: usize = 5_000;

/// The end that a run had before it was continued.
pub(crate) struct FirstStuck {
    /// The component that was stuck there.
    pub(crate) component: ComponentId,
    /// The number of steps until then.
    pub(crate) steps: usize,
}

/// Continues the run of `refutation`, if more components get stuck then.
pub(crate) fn continue_run(
    interpreter: &Interpreter<'_>,
    local: &LocalDeadlock,
    refutation: &mut Refutation,
) -> Option<FirstStuck> {
    let run = &mut refutation.lasso.run;
    let first = FirstStuck { component: refutation.component?, steps: run.steps.len() };

    // An `unfair` step must not release the component.
    let continuation = failing_continuation(interpreter, local, run.last(), refutation.component).ok()?;
    let future = Future::explore(interpreter, &part(local, continuation), continuation, run.last()).ok()?;
    let steps = future.steps_to_most_stuck(run.last())?;
    let last = steps.last()?.target.as_ref().ok()?;
    if StuckTest::new(interpreter.instance, local).judge(interpreter, last, None).ok()? != Truth::Violated {
        return None;
    }

    run.steps.extend(steps);
    Some(first)
}

/// The states that are reachable from one state, in breadth-first order, as far as they have been explored.
struct Future<'a> {
    interpreter: &'a Interpreter<'a>,
    continuation: Continuation,
    traversal: Traversal<'a>,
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

        let conditions = local.types.iter().map(|watched| &watched.may_stop);
        let unobserved = Unobserved::Frozen(instance.protocol.unobserved(conditions));
        let mut traversal = Traversal::new(interpreter, start, continuation, unobserved, Order::BreadthFirst);
        let mut predecessors = vec![Vec::new()];
        let mut unstuck = vec![Vec::new(); targets.len()];

        let mut transitions = 0;
        let mut visited = 0;
        while transitions < MAX_TRANSITIONS
            && let Some(Visit { position, state }) = traversal.next_state()
        {
            let Successors { source, steps } = traversal.successors(&state)?;
            transitions += steps.len();
            visited += 1;

            let is_open = interpreter.is_open(&source)?;
            for (target, unstuck) in targets.iter().zip_eq(&mut unstuck) {
                let may_stop = interpreter.holds(&target.condition, &source)? != Ok(false);
                if is_open || may_stop || target.is_changed(&source, &steps) {
                    unstuck.push(position);
                }
            }

            for successor in steps.into_iter().flat_map(|step| step.target) {
                let arrival = traversal.reach(successor, &source);
                if arrival.is_new {
                    predecessors.push(Vec::new());
                }
                predecessors[arrival.position].push(position);
            }
        }

        for unstuck in &mut unstuck {
            unstuck.extend(visited..predecessors.len());
        }
        Ok(Future { interpreter, continuation, traversal, predecessors, unstuck })
    }

    /// Returns the position of the first state in which the fewest components are not stuck.
    fn most_stuck(&self) -> usize {
        let mut counts = vec![0; self.predecessors.len()];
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

        let mut state = start.clone();
        let mut taken = Vec::new();
        for position in path.into_iter().rev() {
            let is_wanted = |step: &Step| {
                step.target.as_ref().is_ok_and(|target| self.traversal.position(target) == Some(position))
            };
            let steps = self.continuation.steps(self.interpreter, &state).ok()?;
            let step = steps.into_iter().find(is_wanted)?;
            state = step.target.clone().ok()?;
            taken.push(step);
        }
        Some(taken)
    }
}
