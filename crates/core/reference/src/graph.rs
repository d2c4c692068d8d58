//! Textbook searches that store all states, and queries on a stored graph.

use std::convert::Infallible;
use std::hash::Hash;
use std::ops::ControlFlow;

use indexmap::IndexSet;
use rustc_hash::{FxBuildHasher, FxHashSet};

/// Values, numbered in the order of their insertion.
pub type Numbering<T> = IndexSet<T, FxBuildHasher>;

/// Visits each reachable state once, depth first, until `visit` breaks. It reports the successors of a state to its
/// second argument.
pub fn depth_first<S: Clone + Eq + Hash, B>(
    initial: S,
    mut visit: impl FnMut(&S, &mut dyn FnMut(S)) -> ControlFlow<B>,
) -> ControlFlow<B> {
    let mut seen = FxHashSet::from_iter([initial.clone()]);
    let mut open = vec![initial];
    while let Some(state) = open.pop() {
        visit(&state, &mut |next| open.extend(seen.insert(next.clone()).then_some(next)))?;
    }
    ControlFlow::Continue(())
}

/// The reachable part of a transition system with states `S` and labels `L`.
#[derive(Clone, Debug)]
pub struct Graph<S, L> {
    /// The states, in breadth-first order.
    pub states: Numbering<S>,
    /// The number of initial states. They come first.
    pub initial: usize,
    /// For each state, the label and the target of each transition.
    pub transitions: Vec<Vec<(L, usize)>>,
    /// The number of states whose transitions are all known. They come first.
    pub expanded: usize,
    /// For each state that is not initial, its predecessor on a shortest path.
    parents: Vec<usize>,
}

/// The reason why a search ended early.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cut<E> {
    /// There are more states than allowed.
    States,
    /// The successor function failed.
    Failed(E),
}

impl<E> Cut<E> {
    /// The error of the successor function, or `too_many` if there are too many states.
    pub fn into_error(self, too_many: E) -> E {
        match self {
            Cut::States => too_many,
            Cut::Failed(error) => error,
        }
    }
}

impl<S: Clone + Eq + Hash, L> Graph<S, L> {
    /// Explores at most `max_states` states. `successors` is called once for each state, in the order of their
    /// numbers, and reports each transition to its second argument.
    ///
    /// If the search is cut, the state with the number [`Graph::expanded`] may have some of its transitions.
    pub fn explore_partly<E>(
        initial: impl IntoIterator<Item = S>,
        max_states: usize,
        mut successors: impl FnMut(&S, &mut dyn FnMut(L, S)) -> Result<(), E>,
    ) -> (Self, Option<Cut<E>>) {
        let (states, transitions, parents) = Default::default();
        let mut graph = Graph { states, initial: 0, transitions, expanded: 0, parents };
        let mut has_room = initial.into_iter().all(|state| graph.insert(state, None, max_states).is_some());
        graph.initial = graph.states.len();
        while has_room && let Some(state) = graph.states.get_index(graph.expanded).cloned() {
            let source = graph.expanded;
            let outcome = successors(&state, &mut |label, target| match graph.insert(
                target,
                Some(source),
                max_states,
            ) {
                Some(target) => graph.transitions[source].push((label, target)),
                None => has_room = false,
            });
            if let Err(error) = outcome {
                return (graph, Some(Cut::Failed(error)));
            }
            graph.expanded += usize::from(has_room);
        }
        (graph, (!has_room).then_some(Cut::States))
    }

    /// Like [`Graph::explore_partly`], but returns only a complete graph.
    ///
    /// # Errors
    /// The search was cut.
    pub fn explore<E>(
        initial: impl IntoIterator<Item = S>,
        max_states: usize,
        successors: impl FnMut(&S, &mut dyn FnMut(L, S)) -> Result<(), E>,
    ) -> Result<Self, Cut<E>> {
        let (graph, cut) = Self::explore_partly(initial, max_states, successors);
        cut.map_or(Ok(graph), Err)
    }

    /// Explores a system that is known to be small.
    pub fn of<I: IntoIterator<Item = (L, S)>>(
        initial: impl IntoIterator<Item = S>,
        successors: impl Fn(&S) -> I,
    ) -> Self {
        let (graph, _) = Self::explore_partly(initial, usize::MAX, |state, each| {
            for (label, target) in successors(state) {
                each(label, target);
            }
            Ok::<(), Infallible>(())
        });
        graph
    }

    /// The number of a state, unless it is new and there is no room for it.
    fn insert(&mut self, state: S, parent: Option<usize>, max_states: usize) -> Option<usize> {
        if self.states.len() >= max_states {
            return self.states.get_index_of(&state);
        }
        let (number, is_new) = self.states.insert_full(state);
        if is_new {
            self.transitions.push(Vec::new());
            self.parents.extend(parent);
        }
        Some(number)
    }
}

impl<S, L> Graph<S, L> {
    /// A shortest path from an initial state to `target`: each state before `target`, with the index of the
    /// transition that is taken in it.
    pub fn path_to(&self, mut target: usize) -> Vec<(usize, usize)> {
        let mut path = Vec::new();
        while target >= self.initial {
            let source = self.parents[target - self.initial];
            let Some(step) = self.transitions[source].iter().position(|(_, to)| *to == target) else {
                unreachable!("a state is found by a transition of its parent")
            };
            path.push((source, step));
            target = source;
        }
        path.reverse();
        path
    }

    /// For each state, whether it can reach a goal. The other states are the largest closed set without a goal.
    pub fn can_reach(&self, is_goal: &[bool]) -> Vec<bool> {
        let edges = (0..)
            .zip(&self.transitions)
            .flat_map(|(source, outgoing)| outgoing.iter().map(move |(_, to)| (source, *to as u32)));
        paramcheck_base::graph::reaching(is_goal.to_vec(), edges)
    }
}
