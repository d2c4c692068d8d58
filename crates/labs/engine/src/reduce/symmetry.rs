//! Symmetry reduction, which merges states that differ by a permutation of agents.
//!
//! If neither the system nor the property mentions an agent id, then permuting agents of one kind, with their
//! variables and ranks, maps steps to steps and preserves all formulas (Emerson, Sistla, *Symmetry and model
//! checking*, 1996; Ip, Dill, *Better verification through symmetry*, 1996). The initial states need not be
//! symmetric. If agents take turns, only rotations are allowed, and all agents must be of one kind.
//! Synchronous messages are delivered in the order of ids, which rules out symmetry.

use paramcheck_explicit::pack::FieldId;
use paramcheck_labs_model::model::{
    AgentId, AgentRef, Expr, Modality, Property, Statement, System, Temporal,
};
use paramcheck_labs_model::semantics::step::{Fairness, Rules, Schedule};
use paramcheck_text::index::Idx;

use crate::machine::Machine;
use crate::step::Scratch;
use crate::values::Values;

/// The fields that a permutation of agents moves.
pub(crate) struct Symmetry {
    /// The fields of each agent, grouped by kind. All agents of a kind list them in the same order.
    kinds: Vec<Vec<Vec<FieldId>>>,
    /// The field of the turn, if agents take turns.
    turn: Option<FieldId>,
}

/// Whether symmetry reduction applies: some kind has several agents, and nothing depends on their identity.
pub fn is_symmetric(system: &System, property: &Property, rules: &Rules) -> bool {
    let mut sizes: Vec<usize> = system.kinds.iter().map(|kind| kind.agents.len()).collect();
    sizes.retain(|size| *size > 0);
    let is_possible = !rules.is_sync && rules.fairness == Fairness::None;
    let is_turned = rules.schedule == Schedule::Free || sizes.len() == 1;
    is_possible
        && is_turned
        && sizes.iter().any(|size| *size > 1)
        && is_anonymous(system)
        && mentions_no_id(property)
}

/// Whether the processes and links mention no agent id.
fn is_anonymous(system: &System) -> bool {
    let guards = system.guards.iter().map(|guard| &guard.condition);
    let links = system.stigmergies.iter().map(|stigmergy| &stigmergy.link);
    guards.chain(links).all(is_free)
        && system
            .actions
            .iter()
            .flat_map(|action| &action.statements)
            .flat_map(Statement::expressions)
            .all(is_free)
}

fn mentions_no_id(property: &Property) -> bool {
    // A quantifier over a temporal formula follows one agent through a run.
    let is_general = |ltl: &Temporal| !ltl.counts_steps() && ltl.atoms().all(|(_, bound)| bound.is_empty());
    !matches!(&property.modality, Modality::Ltl(ltl) if !is_general(ltl)) && property.formulas().all(is_free)
}

/// Whether an expression mentions no agent id. A picked agent may occur only as the owner of a variable.
fn is_free(expr: &Expr) -> bool {
    match expr {
        // A foreign function may depend on anything.
        Expr::Id(_) | Expr::Picked(..) | Expr::Foreign(..) => false,
        Expr::Of(AgentRef::Agent(agent), _, indices) => {
            matches!(agent.as_ref(), Expr::Picked(_, _, which) if is_free(which))
                && indices.iter().all(is_free)
        }
        _ => expr.parts().into_iter().all(is_free),
    }
}

/// Returns the value sets of the cells, joined over all agents of each kind.
pub(crate) fn joined(system: &System, values: &[Values]) -> Vec<Values> {
    let mut joined = values.to_vec();
    for kind in system.kinds.iter() {
        for offset in 0..kind.cells {
            let cells = || kind.agents.clone().map(|agent| system.first_cells[Idx::new(agent)] + offset);
            let all = Values::union(cells().map(|cell| &values[cell]));
            for cell in cells() {
                joined[cell].clone_from(&all);
            }
        }
    }
    joined
}

impl Symmetry {
    /// Builds the reduction for a machine whose value sets are [`joined`].
    pub(crate) fn new(machine: &Machine<'_>) -> Symmetry {
        let system = machine.system;
        let fields_of = |id: AgentId| {
            let agent = &machine.agents[id];
            let first = system.first_cells[id];
            let cells = first..first + system.kinds[system.agents[id]].cells;
            let cells = cells.filter(|cell| machine.kept.as_ref().is_none_or(|kept| kept[*cell]));
            let ranks = agent.held.iter().map(|held| machine.tuples[held.tuple].copies[held.copy].rank);
            let counters = agent.components.indices().map(|own| agent.counter.offset(own.index()));
            let messages = [agent.confirm, agent.propagate];
            cells.map(FieldId::new).chain(messages).chain(counters).chain(ranks).collect::<Vec<FieldId>>()
        };
        let kinds = system.kinds.iter().filter(|kind| kind.agents.len() > 1);
        let kinds = kinds.map(|kind| kind.agents.clone().map(AgentId::new).map(fields_of).collect());
        let turn = (machine.rules.schedule != Schedule::Free).then_some(machine.turn);
        Symmetry { kinds: kinds.collect(), turn }
    }

    /// Puts the agents in canonical order: rotated so that the first has the turn, or else sorted by their
    /// fields.
    pub(crate) fn settle(&self, scratch: &mut Scratch) {
        for agents in &self.kinds {
            let words = |fields: &Vec<FieldId>| fields.iter().map(|field| scratch.get(*field)).collect();
            let mut all: Vec<Vec<i64>> = agents.iter().map(words).collect();
            match self.turn {
                Some(turn) => all.rotate_left(scratch.index(turn)),
                None if all.is_sorted() => continue,
                None => all.sort_unstable(),
            }
            for (fields, words) in agents.iter().zip(all) {
                for (field, word) in fields.iter().zip(words) {
                    scratch.set(*field, word);
                }
            }
        }
        if let Some(turn) = self.turn {
            scratch.set(turn, 0);
        }
    }
}
