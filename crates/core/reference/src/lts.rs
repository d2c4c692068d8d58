//! Labeled transition systems with termination.
//!
//! An LTS is plain data, independent of any input language. States are numbers, and state 0 is initial. Each
//! transition has a label and a set of participating agents. A state may be marked as terminated.

use itertools::Itertools;
use paramcheck_base::graph::{Lists, components, reaching};
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_text::dot::Graph;
use rustc_hash::FxHashMap;

use crate::graph::Numbering;
use crate::incomplete::Incomplete;

paramcheck_base::define_index! {
    /// A label of steps: an action of the model, or `tau`.
    pub struct LabelId;
    /// A set of agents.
    pub struct AgentSetId;
}

/// The label of invisible steps.
pub const TAU: LabelId = LabelId(0);

/// A labeled transition system.
#[derive(Clone, Debug, Default)]
pub struct Lts {
    /// The text of each label. The first is `tau`.
    pub labels: IndexVec<LabelId, String>,
    /// The agents' names.
    pub agents: Vec<String>,
    /// Sets of agents, each ascending.
    pub agent_sets: IndexVec<AgentSetId, Vec<u32>>,
    agent_set_ids: FxHashMap<Vec<u32>, AgentSetId>,
    /// For each expanded state, the end of its range in `transitions`.
    ends: Vec<usize>,
    transitions: Vec<Transition>,
    is_terminated: Vec<bool>,
    /// Whether the last state with transitions has further ones, to states that were not stored.
    is_last_partial: bool,
    /// The reason why some states are unexpanded; `None` if all are expanded.
    pub incomplete: Option<Incomplete>,
}

/// A transition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Transition {
    /// Its label.
    pub label: LabelId,
    /// The state it leads to.
    pub target: u32,
    /// The participating agents.
    pub agents: AgentSetId,
}

impl Transition {
    /// Creates a transition of a system that has no agents.
    #[inline]
    pub fn new(label: LabelId, target: u32) -> Self {
        Transition { label, target, agents: AgentSetId(0) }
    }
}

/// A condition on a transition, given its source.
pub trait Filter: Fn(u32, &Transition) -> bool + Copy {}

impl<F: Fn(u32, &Transition) -> bool + Copy> Filter for F {}

impl Lts {
    /// Creates an LTS without states.
    pub fn new(labels: IndexVec<LabelId, String>, agents: Vec<String>) -> Self {
        Lts { labels, agents, ..Lts::default() }
    }

    /// Adds a state. Transitions are added later, in state order.
    pub fn add_state(&mut self, is_terminated: bool) -> u32 {
        self.is_terminated.push(is_terminated);
        self.is_terminated.len() as u32 - 1
    }

    /// Adds a state with its transitions. All earlier states must be expanded.
    pub fn push(&mut self, is_terminated: bool, transitions: impl IntoIterator<Item = Transition>) -> u32 {
        self.expand(transitions.into_iter().collect());
        self.add_state(is_terminated)
    }

    /// Adds a copy of a complete system, without its agents, and returns the number of its initial state. Each label
    /// is replaced by the one whose text `rename` returns.
    pub fn append<'a>(&mut self, other: &'a Lts, rename: impl Fn(&'a str) -> &'a str) -> u32 {
        let mut names: Numbering<&str> =
            ["tau"].into_iter().chain(self.labels.iter().map(String::as_str)).collect();
        let labels: IndexVec<LabelId, _> =
            other.labels.iter().map(|text| LabelId(names.insert_full(rename(text)).0 as u32)).collect();
        self.labels = names.into_iter().map(str::to_owned).collect();
        let offset = self.states() as u32;
        for state in 0..other.states() as u32 {
            let moved = |step: &Transition| Transition::new(labels[step.label], step.target + offset);
            self.push(other.is_terminated(state), other.transitions(state).iter().map(moved));
        }
        offset
    }

    /// Interns a set of agents, which must be in ascending order.
    pub fn agent_set(&mut self, agents: &[u32]) -> AgentSetId {
        if let Some(id) = self.agent_set_ids.get(agents) {
            return *id;
        }
        let id = self.agent_sets.push(agents.to_vec());
        self.agent_set_ids.insert(agents.to_vec(), id);
        id
    }

    /// Sets the transitions of the next unexpanded state, removing duplicates.
    pub fn expand(&mut self, mut transitions: Vec<Transition>) {
        transitions.sort();
        transitions.dedup();
        self.transitions.extend(transitions);
        self.ends.push(self.transitions.len());
    }

    /// Sets the transitions from the next state to known states, after the state limit is reached. This state
    /// does not count as expanded, and no later state may be given transitions.
    pub fn expand_partly(&mut self, transitions: Vec<Transition>) {
        self.expand(transitions);
        self.is_last_partial = true;
    }

    /// Returns the number of states, expanded or not.
    pub fn states(&self) -> usize {
        self.is_terminated.len()
    }

    /// Returns the number of expanded states. They come first.
    pub fn expanded(&self) -> usize {
        self.ends.len() - usize::from(self.is_last_partial)
    }

    /// Whether all transitions of a state are known.
    pub fn is_expanded(&self, state: u32) -> bool {
        (state as usize) < self.expanded()
    }

    /// Whether a state is terminated.
    pub fn is_terminated(&self, state: u32) -> bool {
        self.is_terminated[state as usize]
    }

    /// Returns the range of a state's transitions, which is empty if none are known.
    #[inline]
    fn range(&self, state: u32) -> std::ops::Range<usize> {
        let state = state as usize;
        let end = self.ends.get(state).copied();
        let begin = if state == 0 { Some(0) } else { self.ends.get(state - 1).copied() };
        match (begin, end) {
            (Some(begin), Some(end)) => begin..end,
            _ => 0..0,
        }
    }

    /// The transitions of a state, by label and target.
    #[inline]
    pub fn transitions(&self, state: u32) -> &[Transition] {
        &self.transitions[self.range(state)]
    }

    /// Returns all transitions, ordered by source state.
    pub fn all_transitions(&self) -> &[Transition] {
        &self.transitions
    }

    /// Iterates over the transitions that satisfy a condition, each with its source.
    pub fn edges(&self, along: impl Filter) -> impl Iterator<Item = (u32, &Transition)> + Clone {
        let outgoing = |state| self.transitions(state).iter().map(move |step| (state, step));
        (0..self.states() as u32).flat_map(outgoing).filter(move |(state, step)| along(*state, step))
    }

    /// Returns the strongly connected component of each state, `along` some transitions. Successors come first.
    pub fn components(&self, along: impl Filter) -> Vec<u32> {
        let targets = Lists::new(self.states(), self.edges(along).map(|(state, step)| (state, step.target)));
        components(self.states(), |state| targets.of(state as u32))
    }

    /// Extends a set of states by those that can reach it `along` some transitions.
    pub fn reaching(&self, set: Vec<bool>, along: impl Filter) -> Vec<bool> {
        reaching(set, self.edges(along).map(|(state, step)| (state, step.target)))
    }

    /// Returns the set of states that have an infinite path `along` some transitions.
    pub(crate) fn endless(&self, along: impl Filter) -> Vec<bool> {
        let components = self.components(along);
        let mut is_on_cycle = vec![false; self.states()];
        for (state, step) in self.edges(along) {
            is_on_cycle[state as usize] |= components[state as usize] == components[step.target as usize];
        }
        self.reaching(is_on_cycle, along)
    }

    /// Returns the number of distinct transitions, ignoring participants.
    pub fn transition_count(&self) -> usize {
        self.steps().count()
    }

    /// Returns the distinct transitions as (source, label, target), ignoring participants.
    pub fn steps(&self) -> impl Iterator<Item = (u32, &str, u32)> {
        (0..self.ends.len() as u32).flat_map(move |state| {
            // They are sorted.
            let outgoing = self
                .transitions(state)
                .iter()
                .map(|transition| (transition.label, transition.target))
                .dedup();
            outgoing.map(move |(label, target)| (state, self.labels[label].as_str(), target))
        })
    }

    /// Formats the LTS in the Aldébaran format (`.aut`), with `tau` as the invisible action. The format cannot express
    /// termination.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn to_aut(&self, budget: &Budget) -> Result<String, Stop> {
        self.to_aut_with(str::to_owned, budget)
    }

    /// Like [`Lts::to_aut`], with another `spelling` of the labels.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn to_aut_with(&self, spelling: impl Fn(&str) -> String, budget: &Budget) -> Result<String, Stop> {
        let mut step = budget.pace();
        let mut text = format!("des (0, {}, {})\n", self.transition_count(), self.states());
        for (state, label, target) in self.steps() {
            step()?;
            text.push_str(&format!("({state}, \"{}\", {target})\n", spelling(label)));
        }
        Ok(text)
    }

    /// Formats the LTS for Graphviz. Terminated states are drawn as double circles.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn to_dot(&self, budget: &Budget) -> Result<String, Stop> {
        let mut step = budget.pace();
        let mut graph = Graph::directed("lts", "");
        graph.defaults("graph", &[("rankdir", "LR")]);
        graph.defaults("node", &[("shape", "circle")]);
        graph.node("start", &[("shape", "point")]);
        graph.edge("start", 0, &[]);
        for state in (0..self.states() as u32).filter(|state| self.is_terminated(*state)) {
            step()?;
            graph.node(state, &[("shape", "doublecircle")]);
        }
        for (state, label, target) in self.steps() {
            step()?;
            graph.edge(state, target, &[("label", label)]);
        }
        Ok(graph.finish())
    }
}
