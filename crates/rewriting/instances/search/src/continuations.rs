//! The traversal of the states that can follow one state.
//!
//! Suppose that a run ends with a client that waits for a reply, and that the model counts the messages sent. To learn
//! whether the client can still move, a search visits the states beyond. The counter alone would make them infinitely many.
//! So the traversal takes a list of *unobserved* variables, and visits only one of the states that differ in nothing else.
//!
//! The caller drives the loop, since each has its own reasons to stop:
//!
//! ```text
//! while let Some(visit) = traversal.next_state() {
//!     let Successors { source, steps } = traversal.successors(&visit.state)?;
//!     for target in steps.into_iter().flat_map(|step| step.target) {
//!         traversal.reach(target, &source);
//!     }
//! }
//! ```

use std::collections::VecDeque;
use std::collections::hash_map::Entry;

use paramcheck_base::limits::Stop;
use paramcheck_rewriting_protocol::instance::State;
use paramcheck_rewriting_protocol::model::VariableId;
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step};
use paramcheck_rewriting_protocol::temporal::Continuation;
use rustc_hash::FxHashMap;

/// The order in which a [`Traversal`] visits states.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    /// The state that was reached last comes first.
    DepthFirst,
    /// The states are visited by their positions, so each is first reached on a shortest path.
    BreadthFirst,
}

/// The variables that do not distinguish states.
#[derive(Clone, Debug)]
pub enum Unobserved {
    /// They keep the values that they have at the start, so no bound on them cuts a path.
    Frozen(Vec<VariableId>),
    /// Steps assign them as usual, so each path is a run within the bounds.
    Updated(Vec<VariableId>),
}

impl Unobserved {
    fn variables(&self) -> &[VariableId] {
        let (Unobserved::Frozen(variables) | Unobserved::Updated(variables)) = self;
        variables
    }
}

/// A traversal in progress. States have positions in the order in which they are reached, and the start has position 0.
pub struct Traversal<'a> {
    interpreter: &'a Interpreter<'a>,
    continuation: Continuation,
    unobserved: Unobserved,
    order: Order,
    /// The position of each state that has been reached, by its observation.
    positions: FxHashMap<State, usize>,
    /// The states that have been reached, but not visited.
    pending: VecDeque<Visit>,
}

/// A state with its position.
pub struct Visit {
    /// The position.
    pub position: usize,
    /// The state.
    pub state: State,
}

/// The steps that a continuation may take in one state.
pub struct Successors {
    /// That state, with its values spread out. The steps must be compared with this one.
    pub source: State,
    /// The steps.
    pub steps: Vec<Step>,
}

/// The result of [`Traversal::reach`].
#[derive(Clone, Copy, Debug)]
pub struct Arrival {
    /// The position of the state.
    pub position: usize,
    /// Whether it has been reached for the first time.
    pub is_new: bool,
}

impl<'a> Traversal<'a> {
    /// Starts a traversal at `start`, by the steps that `continuation` allows.
    pub fn new(
        interpreter: &'a Interpreter<'a>,
        start: &State,
        continuation: Continuation,
        unobserved: Unobserved,
        order: Order,
    ) -> Self {
        let positions = FxHashMap::from_iter([(interpreter.observation(start, unobserved.variables()), 0)]);
        let pending = VecDeque::from([Visit { position: 0, state: start.clone() }]);
        Traversal { interpreter, continuation, unobserved, order, positions, pending }
    }

    /// Returns the next state to visit, unless all that have been reached are visited.
    pub fn next_state(&mut self) -> Option<Visit> {
        match self.order {
            Order::DepthFirst => self.pending.pop_back(),
            Order::BreadthFirst => self.pending.pop_front(),
        }
    }

    /// Computes the steps from `state`.
    ///
    /// # Errors
    /// The interpreter's budget is exhausted.
    pub fn successors(&self, state: &State) -> Result<Successors, Stop> {
        // Spreading the values out again leaves room for new ones between them.
        let source = self.interpreter.spread(state);
        let steps = self.continuation.steps(self.interpreter, &source)?;
        Ok(Successors { source, steps })
    }

    /// Records that a step leads from `source` to `target`. A new state will be visited later.
    pub fn reach(&mut self, target: State, source: &State) -> Arrival {
        let position = self.positions.len();
        match self.positions.entry(self.interpreter.observation(&target, self.unobserved.variables())) {
            Entry::Occupied(known) => return Arrival { position: *known.get(), is_new: false },
            Entry::Vacant(unknown) => unknown.insert(position),
        };

        let state = match &self.unobserved {
            Unobserved::Frozen(variables) => {
                self.interpreter.instance.with_values_of(target, variables, source)
            }
            Unobserved::Updated(_) => target,
        };
        self.pending.push_back(Visit { position, state });
        Arrival { position, is_new: true }
    }

    /// Returns the position of `state`, if it has been reached.
    pub fn position(&self, state: &State) -> Option<usize> {
        self.positions.get(&self.interpreter.observation(state, self.unobserved.variables())).copied()
    }
}
