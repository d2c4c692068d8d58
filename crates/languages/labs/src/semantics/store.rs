//! The data part of a state: variable values, pending messages and timestamps.
//!
//! Only the order of timestamps matters, so each copy of a tuple has a *rank* instead. The oldest copy has
//! rank 0, and copies that stem from the same assignment have the same rank. Ranks have no gaps, so each
//! order has a unique representation.

use paramcheck_base::index::Idx;

use super::evaluate::Value;
use crate::syntax::model::{AgentId, System, TupleId};

/// The variable values, pending messages and timestamp ranks of a state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Store {
    /// The value of each cell.
    pub cells: Vec<Value>,
    /// For each tuple and agent, whether a confirmation is pending.
    confirm: Vec<bool>,
    /// For each tuple and agent, whether a propagation is pending.
    propagate: Vec<bool>,
    /// For each tuple and agent, the rank of the agent's copy, or 0 if it has none.
    ranks: Vec<u32>,
    /// The agent whose turn it is, if agents take turns.
    pub turn: usize,
}

impl Store {
    /// Creates a store with the values `cells` and no pending messages. Copies are ranked by agent ID, so the
    /// last agent has the newest.
    pub fn new(system: &System, cells: Vec<Value>) -> Self {
        let agents = system.agents.len();
        let tuples = system.tuples.len();
        let mut ranks = vec![0; agents * tuples];
        for tuple in system.tuples.indices() {
            for (rank, agent) in (0..).zip(system.holders(tuple)) {
                ranks[tuple.index() * agents + agent.index()] = rank;
            }
        }
        let pending = vec![false; agents * tuples];
        Store { cells, confirm: pending.clone(), propagate: pending, ranks, turn: 0 }
    }

    /// Returns the number of values, pending-message flags and ranks in a store of `system`.
    pub fn size(system: &System) -> usize {
        system.initial.len() + 3 * system.agents.len() * system.tuples.len()
    }

    fn at(&self, system: &System, agent: AgentId, tuple: TupleId) -> usize {
        tuple.index() * system.agents.len() + agent.index()
    }

    /// Whether `agent` has to confirm its copy of `tuple`.
    pub(crate) fn confirms(&self, system: &System, agent: AgentId, tuple: TupleId) -> bool {
        self.confirm[self.at(system, agent, tuple)]
    }

    /// Whether `agent` has to propagate its copy of `tuple`.
    pub(crate) fn propagates(&self, system: &System, agent: AgentId, tuple: TupleId) -> bool {
        self.propagate[self.at(system, agent, tuple)]
    }

    /// Sets whether `agent` has to confirm its copy of `tuple`.
    pub(crate) fn set_confirms(&mut self, system: &System, agent: AgentId, tuple: TupleId, is_pending: bool) {
        let at = self.at(system, agent, tuple);
        self.confirm[at] = is_pending;
    }

    /// Sets whether `agent` has to propagate its copy of `tuple`.
    pub(crate) fn set_propagates(
        &mut self,
        system: &System,
        agent: AgentId,
        tuple: TupleId,
        is_pending: bool,
    ) {
        let at = self.at(system, agent, tuple);
        self.propagate[at] = is_pending;
    }

    /// Whether `agent` has pending messages, which prevent it from acting.
    pub fn is_pending(&self, system: &System, agent: AgentId) -> bool {
        system
            .tuples
            .indices()
            .any(|tuple| self.confirms(system, agent, tuple) || self.propagates(system, agent, tuple))
    }

    /// Returns the rank of the agent's copy of `tuple`. Newer copies have higher ranks.
    pub(crate) fn rank(&self, system: &System, agent: AgentId, tuple: TupleId) -> u32 {
        self.ranks[self.at(system, agent, tuple)]
    }

    /// Sets the rank of the agent's copy of `tuple`. The caller must leave no gaps between the ranks of a
    /// tuple.
    pub(crate) fn set_rank(&mut self, system: &System, agent: AgentId, tuple: TupleId, rank: u32) {
        let at = self.at(system, agent, tuple);
        self.ranks[at] = rank;
    }

    /// Makes the agent's copy of `tuple` strictly newer than all others.
    pub(crate) fn renew(&mut self, system: &System, agent: AgentId, tuple: TupleId) {
        let newest = system
            .holders(tuple)
            .map(|holder| self.rank(system, holder, tuple))
            .fold(self.rank(system, agent, tuple), u32::max);
        let at = self.at(system, agent, tuple);
        self.ranks[at] = newest + 1;
        self.close_gaps(system, tuple);
    }

    /// Gives the copies of `agents` the same rank as the copy of the agent `with`.
    pub fn level(&mut self, system: &System, agents: &[AgentId], with: AgentId, tuple: TupleId) {
        let rank = self.rank(system, with, tuple);
        for agent in agents {
            let at = self.at(system, *agent, tuple);
            self.ranks[at] = rank;
        }
        self.close_gaps(system, tuple);
    }

    fn close_gaps(&mut self, system: &System, tuple: TupleId) {
        let mut used: Vec<u32> =
            system.holders(tuple).map(|holder| self.rank(system, holder, tuple)).collect();
        used.sort_unstable();
        used.dedup();
        for agent in system.holders(tuple) {
            let at = self.at(system, agent, tuple);
            self.ranks[at] = used.partition_point(|rank| *rank < self.ranks[at]) as u32;
        }
    }
}
