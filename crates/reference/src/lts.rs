//! Labeled transition systems with termination.
//!
//! An LTS is plain data, independent of any input language. States are numbers, and state 0 is initial. Each
//! transition has a label and a set of participating agents. Termination is observable: a terminated state is
//! not bisimilar to one that is not terminated.

use itertools::Itertools;
use rustc_hash::FxHashMap;

use crate::incomplete::Incomplete;
use paramcheck_text::dot::Graph;
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::{Budget, Stop};

paramcheck_text::define_index! {
    /// A label of steps: an action of the model, or `tau`.
    pub struct LabelId;
    /// A set of agents.
    pub struct AgentSetId;
}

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
    pub fn transitions(&self, state: u32) -> &[Transition] {
        &self.transitions[self.range(state)]
    }

    /// Returns all transitions, ordered by source state.
    pub fn all_transitions(&self) -> &[Transition] {
        &self.transitions
    }

    /// Returns the number of distinct transitions, ignoring participants.
    pub fn transition_count(&self) -> usize {
        self.steps().count()
    }

    /// Returns the distinct transitions as (source, label, target), ignoring participants.
    fn steps(&self) -> impl Iterator<Item = (u32, &str, u32)> {
        (0..self.ends.len() as u32).flat_map(move |state| {
            // They are sorted.
            let own = self
                .transitions(state)
                .iter()
                .map(|transition| (transition.label, transition.target))
                .dedup();
            own.map(move |(label, target)| (state, self.labels[label].as_str(), target))
        })
    }

    /// Formats the LTS in the Aldébaran format (`.aut`), which CADP, mCRL2 and other tools read. The format
    /// cannot express termination.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn to_aut(&self, budget: &Budget) -> Result<String, Stop> {
        let mut step = budget.pace();
        let mut text = format!("des (0, {}, {})\n", self.transition_count(), self.states());
        for (state, label, target) in self.steps() {
            step()?;
            text.push_str(&format!("({state}, \"{label}\", {target})\n"));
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
