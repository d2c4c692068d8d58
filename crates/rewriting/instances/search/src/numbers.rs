//! Replays a counterexample with numbers, if the protocol over-approximates them by ordered values.
//!
//! Both searches run on [`Interpreter::with_numbers`], so every run that they return is a run of the imported model.

use std::collections::VecDeque;

use itertools::Itertools;
use paramcheck_rewriting_protocol::instance::{SlotId, State};
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step};
use rustc_hash::FxHashSet;

use super::safety::{Counterexample, Violation, violates};

/// The maximum number of initial states of each search.
const MAX_INITIAL: usize = 1_000;

/// The maximum number of states that each search visits.
const MAX_VISITED: usize = 3_000;

/// The maximum number of states that each search stores.
const MAX_STORED: usize = 50_000;

/// Returns a run with numbers that takes the same steps as `run`. Failing that, it briefly searches the instance for
/// any other, because a counter may need more steps than an ordered value. Returns `None` if neither is found.
pub fn realize(
    interpreter: &Interpreter<'_>,
    violation: &Violation,
    run: &Counterexample,
) -> Option<Counterexample> {
    [Some(run), None].into_iter().find_map(|guide| Search { interpreter, violation, guide }.run())
}

struct Search<'a> {
    interpreter: &'a Interpreter<'a>,
    violation: &'a Violation,
    /// The run to follow in everything but its numbers, depth first. Without one, the search is breadth first.
    guide: Option<&'a Counterexample>,
}

struct Node {
    state: State,
    depth: usize,
    /// The position of the predecessor, and the step from it.
    parent: Option<(usize, Step)>,
}

impl Search<'_> {
    fn run(&self) -> Option<Counterexample> {
        let initial = self.initial_states()?.into_iter();
        let mut nodes = initial.map(|state| Node { state, depth: 0, parent: None }).collect_vec();
        let mut open: VecDeque<_> = (0..nodes.len()).collect();
        let mut seen = FxHashSet::default();
        while seen.len() < MAX_VISITED && nodes.len() < MAX_STORED {
            let at = open.pop_front()?;
            let depth = nodes[at].depth;
            if !seen.insert((nodes[at].state.clone(), self.guide.map(|_| depth))) {
                continue;
            } else if violates(self.interpreter, self.violation, &nodes[at].state).ok()? {
                return Some(path(nodes, at));
            }
            let first = nodes.len();
            for step in self.steps(&nodes[at])? {
                if let Ok(state) = step.target.clone() {
                    nodes.push(Node { state, depth: depth + 1, parent: Some((at, step)) });
                }
            }
            open.extend(first..nodes.len());
            if self.guide.is_some() {
                open.rotate_right(nodes.len() - first);
            }
        }
        None
    }

    /// Returns the slots that hold no numbers.
    fn exact_slots(&self) -> impl Iterator<Item = SlotId> {
        let instance = self.interpreter.instance;
        let is_exact = |sort| instance.number_type(sort).is_none();
        instance.slots.indices().filter(move |slot| instance.slot_type(*slot).sort().is_none_or(is_exact))
    }

    fn initial_states(&self) -> Option<Vec<State>> {
        let mut partial = self.interpreter.partial();
        if let Some(guide) = self.guide {
            self.exact_slots().for_each(|slot| partial[slot] = guide.initial[slot]);
        }
        let mut states = Vec::new();
        let mut collect = |state| {
            states.push(state);
            states.len() < MAX_INITIAL
        };
        self.interpreter.initial_states(&partial, &mut collect).ok()?;
        Some(states)
    }

    fn steps(&self, Node { state, depth, .. }: &Node) -> Option<Vec<Step>> {
        let interpreter = self.interpreter;
        let mut known = interpreter.known(state);
        let Some(guide) = self.guide else { return interpreter.steps(state, &known).ok() };
        let Some(wanted) = guide.steps.get(*depth) else { return Some(Vec::new()) };
        let target = wanted.target.as_ref().ok()?;
        for (sort, values) in interpreter.known(target).enumerate() {
            known[sort].extend(values);
        }
        let mut steps = Vec::new();
        interpreter.add_steps_of(wanted.origin.action()?, state, &known, None, &mut steps).ok()?;
        let agrees = |state: &State| self.exact_slots().all(|slot| state[slot] == target[slot]);
        let processes = wanted.components(interpreter.instance);
        steps.retain(|step| {
            step.components(interpreter.instance) == processes && step.target.as_ref().is_ok_and(agrees)
        });
        Some(steps)
    }
}

/// Returns the run that leads to the node at this position.
fn path(mut nodes: Vec<Node>, mut at: usize) -> Counterexample {
    let mut steps = Vec::new();
    while let Some((parent, step)) = nodes[at].parent.take() {
        steps.push(step);
        at = parent;
    }
    steps.reverse();
    Counterexample { initial: nodes.swap_remove(at).state, steps }
}
