//! A finished program, and the mapping from its states and triples to runs of the system.

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_program::Structure;
use paramcheck_program::evolution::{Evolution, State};
use paramcheck_program::expression::{Expression, VariableId};
use paramcheck_program::query::{Condition, Demand, Query};
use paramcheck_program::replay::Replayed;
use paramcheck_program::triple::TripleId;

use super::cells::Cells;
use super::shared::Shared;
use crate::program::evidence::{Evidence, Step};
use crate::semantics::step::Label;
use crate::semantics::store::Store;
use crate::syntax::model::System;

/// The step of the system that a triple represents.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Meaning {
    pub(super) label: Label,
    pub(super) is_fault: bool,
}

/// A program, with the mapping back to the system.
#[derive(Clone, Debug)]
pub struct AgentProgram {
    /// The variables and triples.
    pub structure: Structure,
    /// The query to decide.
    pub query: Query,

    /// Whether an assumption may cause a runtime error. The program omits such initial values.
    pub may_fault_initially: bool,
    pub(super) meanings: IndexVec<TripleId, Option<Meaning>>,
    pub(super) cells: Cells,
    pub(super) shared: Shared,
    pub(super) fault: Option<VariableId>,
    /// Whether messages are sent within the step that causes them.
    pub(super) is_sync: bool,
}

impl AgentProgram {
    /// Extends a run that ends among the messages of a synchronous step to the end of that step.
    fn completed(&self, system: &System, mut replayed: Replayed) -> Option<Replayed> {
        let evolution = Evolution::new(&self.structure);
        loop {
            let last = replayed.states.last()?;
            let store = self.store(system, last);
            if !system.agents.indices().any(|agent| store.is_pending(system, agent)) {
                return Some(replayed);
            }
            let (step, next) = evolution.successors(last).into_iter().next()?;
            replayed.steps.push(step);
            replayed.states.push(next);
        }
    }

    /// Maps a run of this program back to a run of `system`.
    pub fn run(&self, system: &System, replayed: &Replayed) -> Option<Evidence> {
        // The goal may become unreachable before a step is complete.
        let replayed = match self.query.demand {
            Demand::Recoverable { .. } if self.is_sync => &self.completed(system, replayed.clone())?,
            _ => replayed,
        };
        let first = replayed.states.first()?;
        let mut run = vec![Step { label: None, store: self.store(system, first) }];
        let mut fault = None;
        let mut loop_start = None;
        // The states between the messages of a step are not states of the system. A loop that starts at such
        // a state is unrolled up to the next state of the system.
        let steps = replayed.steps.len();
        let again = match replayed.loop_start {
            Some(start) if self.is_sync => start..steps,
            _ => steps..steps,
        };
        // The action whose messages are being sent.
        let mut open: Option<Label> = None;
        for (number, position) in (0..steps).chain(again).enumerate() {
            let is_inside = replayed.loop_start.is_some_and(|start| position >= start);
            if is_inside && open.is_none() && loop_start.is_none() {
                loop_start = Some(run.len() - 1);
            }
            if number >= steps && open.is_none() {
                break;
            }
            let triple = replayed.steps.get(position)?;
            let meaning = self.meanings.get(*triple)?.clone()?;
            let state = replayed.states.get(position + 1)?;
            let label = match (&meaning.label, &open) {
                (Label::Act(_), _) | (_, None) => meaning.label.clone(),
                (_, Some(act)) => act.clone(),
            };
            if meaning.is_fault {
                fault = Some(label);
                break;
            }
            let store = self.store(system, state);
            let is_quiet = !system.agents.indices().any(|agent| store.is_pending(system, agent));
            if self.is_sync && !is_quiet {
                open = Some(label);
                continue;
            }
            open = None;
            run.push(Step { label: Some(label), store });
        }
        Some(Evidence { steps: run, cycle: loop_start, fault, searched: None })
    }

    /// Returns the conditions that the query lists, which for [`Goal::Atoms`](super::Goal::Atoms) are the atoms.
    pub(crate) fn atoms(&self) -> Vec<&Expression> {
        let Condition::And(parts) = self.query.demand.condition() else { return Vec::new() };
        parts
            .iter()
            .filter_map(|part| if let Condition::Holds(atom) = part { Some(atom) } else { None })
            .collect()
    }

    /// The step of the system that a triple stands for, and whether it causes a runtime error. Joins have none.
    pub fn meaning(&self, triple: TripleId) -> Option<(&Label, bool)> {
        self.meanings.get(triple)?.as_ref().map(|meaning| (&meaning.label, meaning.is_fault))
    }

    /// Converts a state of the program to a store.
    pub fn store(&self, system: &System, state: &State) -> Store {
        let mut store = Store::new(system, self.cells.decode(&state.values));
        let value = |id: Option<VariableId>| id.map(|id| state.values[id.index()]);
        for (tuple, copies) in system.tuples.indices().zip(&self.shared.copies) {
            for (agent, copy) in system.holders(tuple).zip(copies) {
                store.set_confirms(system, agent, tuple, value(copy.confirm) == Some(1));
                store.set_propagates(system, agent, tuple, value(copy.propagate) == Some(1));
                if let Some(rank) = value(copy.rank) {
                    store.set_rank(system, agent, tuple, rank as u32);
                }
            }
        }
        store.turn = value(self.shared.turn).map_or(0, |turn| turn as usize);
        store
    }

    /// Whether a run of the program ends in a fault.
    pub fn is_fault(&self, state: &State) -> bool {
        self.fault.is_some_and(|fault| state.values.get(fault.index()) == Some(&1))
    }
}
