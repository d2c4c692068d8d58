//! Builds the triples of a program (messages, actions and turns) and its query.

use paramcheck_base::bits::ones;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_checker::Faults;
use paramcheck_program::expression::define::Definitions;
use paramcheck_program::expression::terms::{
    self, FALSE, TRUE, all, and, any, is, known, not, or, plus, variable, within,
};
use paramcheck_program::expression::{Expression, Variable, VariableId};
use paramcheck_program::query::Query;
use paramcheck_program::triple::{Action, CounterId, LocationId, OfferId, Triple, TripleId};

use super::cells::Cells;
use super::counter::Counters;
use super::decode::{AgentProgram, Meaning};
use super::query::{EncodedGoal, FAULT, Goal, GoalEncoder, Needed, continues};
use super::shared::{self, Shared, is_set, tuple_name};
use super::{act, message};
use crate::program::Unsupported;
use crate::program::compile::Compiler;
use crate::program::machine::{Held, Machine};
use crate::program::triples::{self, Texts};
use crate::program::unsupported::MAX_CHOICES;
use crate::semantics::step::{Label, Schedule};
use crate::syntax::model::{AgentId, KindId};

/// A triple under construction.
pub(super) struct Draft {
    label: Label,
    agent: AgentId,
    /// The entry condition; a message has none.
    entry: Vec<(CounterId, OfferId)>,
    /// The additional guard.
    guard: Expression,
    /// The condition that the step causes a runtime error instead, under the same guard.
    fault: Expression,
    alive: Expression,
    assigned: Vec<(VariableId, Expression)>,
    exit: Vec<(CounterId, LocationId)>,
    title: String,
}

pub(super) struct Builder<'a, 'm> {
    pub(super) machine: &'a Machine<'m>,
    pub(super) kinds: &'a IndexVec<KindId, triples::Structure>,
    pub(super) texts: Texts<'a>,
    pub(super) counters: IndexVec<AgentId, Counters>,
    pub(super) definitions: Definitions,
    pub(super) cells: Cells,
    pub(super) shared: Shared,
    pub(super) needed: Needed,
    pub(super) drafts: Vec<Draft>,
    pub(super) budget: &'a Budget,
}

impl Builder<'_, '_> {
    pub(super) fn finish(mut self, goal: Goal<'_>, joins: Vec<Triple>) -> Result<AgentProgram, Unsupported> {
        let machine = self.machine;
        let width = self.machine.width();
        let system = machine.system;
        let pending = self.pending()?;
        self.messages(&pending)?;
        self.acts(&pending)?;
        let may_fault = self.drafts.iter().any(|draft| draft.fault != FALSE);
        let fault = may_fault.then(|| {
            let structure = &mut self.definitions.structure;
            let id = structure.variables.push(Variable::shared(FAULT.to_owned(), (0, 1), vec![0]));
            structure.invariants.push(within(&variable(id), (0, 1)));
            id
        });
        let is_fault = fault.map_or(FALSE, is_set);
        let is_state = and(not(is_fault.clone()), self.is_quiet(&pending));
        let mut encoder = GoalEncoder {
            machine,
            cells: &self.cells,
            definitions: &mut self.definitions,
            is_state,
            is_fault: is_fault.clone(),
            needed: &self.needed,
        };
        let mut compiler = Compiler::new(system, width);
        let EncodedGoal { mut demand, mut assigned } = match goal {
            Goal::Fault => encoder.fault(),
            Goal::Formulas(property) => encoder.formulas(&mut compiler, property)?,
            Goal::Atoms(property) => encoder.atoms(&mut compiler, property)?,
            Goal::Deadlock => encoder.deadlock(),
            Goal::Property(property) => encoder.property(&mut compiler, property)?,
        };
        if self.needed.faults == Faults::Included {
            encoder.include_faults(&mut compiler, goal, &mut assigned)?;
        }
        // The constraint on initial states cannot use definitions, so they are inlined.
        let mut inlined = Definitions::inlined();
        let mut assumption = TRUE;
        let mut may_fault_initially = false;
        for assumed in &machine.assumptions {
            let value = act::of_store(assumed, &self.cells, width, &mut inlined)?;
            may_fault_initially |= value.fault != FALSE;
            assumption = and(assumption, value.is_true());
        }
        self.definitions.structure.assumption = (assumption != TRUE).then_some(assumption);
        let mut meanings = IndexVec::new();
        for draft in std::mem::take(&mut self.drafts) {
            self.budget.check()?;
            self.push(draft, fault, &assigned, &mut meanings);
        }
        for join in joins {
            self.definitions.structure.triples.push(join);
            meanings.push(None);
        }
        let name = match goal {
            Goal::Fault | Goal::Formulas(_) => FAULT.to_owned(),
            Goal::Deadlock => "deadlock".to_owned(),
            Goal::Property(property) | Goal::Atoms(property) => property.name.clone(),
        };
        let mut expressions = Vec::new();
        demand.each_expression(&mut |expression| expressions.push(expression));
        let structure = self.definitions.finish(expressions);
        let query = Query { name, demand };
        let cells = self.cells;
        let shared = self.shared;
        Ok(AgentProgram {
            structure,
            query,
            may_fault_initially,
            meanings,
            cells,
            shared,
            fault,
            is_sync: machine.rules.is_sync,
        })
    }

    /// Returns, for each agent, the condition that it has messages to send.
    fn pending(&mut self) -> Result<Vec<Expression>, Unsupported> {
        let pending = |agent: AgentId| {
            let bits =
                self.shared.messages(self.machine, agent).into_iter().map(|message| is_set(message.bit));
            Ok(self.definitions.named(&format!("is_pending_{}", agent.index()), any(bits))?)
        };
        self.machine.agents.indices().map(pending).collect()
    }

    /// The condition that no synchronous step is still sending its messages.
    fn is_quiet(&self, pending: &[Expression]) -> Expression {
        if self.machine.rules.is_sync { not(any(pending.to_vec())) } else { TRUE }
    }

    fn messages(&mut self, pending: &[Expression]) -> Result<(), Unsupported> {
        let machine = self.machine;
        for agent in machine.agents.indices() {
            let messages = self.shared.messages(machine, agent);
            for (position, message) in messages.iter().enumerate() {
                self.budget.check()?;
                let sent = message::sent(machine, message, &self.cells, &self.shared, &mut self.definitions)?;
                let mut guard = vec![is_set(message.bit)];
                if machine.rules.is_sync {
                    // Agents send in ascending order of ids, and each sends its messages in order.
                    guard.extend(pending[..agent.index()].iter().cloned().map(not));
                    guard.extend(messages[..position].iter().map(|earlier| not(is_set(earlier.bit))));
                }
                let word = if matches!(message.label, Label::Confirm(..)) { "confirm" } else { "propagate" };
                self.drafts.push(Draft {
                    label: message.label.clone(),
                    agent,
                    entry: Vec::new(),
                    guard: all(guard),
                    alive: not(sent.fault.clone()),
                    fault: sent.fault,
                    assigned: sent.assigned,
                    exit: Vec::new(),
                    title: format!("{word} {}", tuple_name(machine.system, message.tuple)),
                });
            }
        }
        Ok(())
    }

    fn acts(&mut self, pending: &[Expression]) -> Result<(), Unsupported> {
        let machine = self.machine;
        let system = machine.system;

        let mut able: Vec<Vec<Expression>> = vec![Vec::new(); machine.agents.len()];
        let first = self.drafts.len();
        for (id, agent) in machine.agents.enumerate() {
            let number = id.index();
            let kind = system.agents[id];
            for (triple, prepared) in agent.triples.enumerate() {
                let branches = act::branches(
                    prepared,
                    &self.cells,
                    machine.width(),
                    &mut self.definitions,
                    self.budget,
                )?;

                let mut renewed = Vec::new();
                for position in ones(prepared.propagates as u64) {
                    let Held { tuple, copy } = agent.held[position];
                    let copies = &self.shared.copies[tuple];
                    let name = format!("{number}_{}", tuple.index());
                    renewed.extend(shared::renewed(copies, copy, &name, &mut self.definitions)?);
                }

                for (position, held) in agent.held.iter().enumerate() {
                    let copy = &self.shared.copies[held.tuple][held.copy];
                    let bits = [(prepared.confirms, copy.confirm), (prepared.propagates, copy.propagate)];
                    let set = bits.into_iter().filter(|(bits, _)| bits >> position & 1 == 1);
                    renewed.extend(set.filter_map(|(_, bit)| Some((bit?, TRUE))));
                }

                if let Some(turn) = self.shared.turn {
                    let next = (number + 1) % machine.agents.len();
                    renewed.push((turn, terms::number(next as i64)));
                }

                let what = self.texts.action(&self.kinds[kind].triples[triple]);
                for branch in branches {
                    if branch.alive == FALSE && branch.fault == FALSE {
                        continue;
                    }
                    if self.drafts.len() >= MAX_CHOICES {
                        return Err(Unsupported::Choices);
                    }

                    let is_offered = self.counters[id].is_offered(triple);
                    able[number].push(and(is_offered, or(branch.alive.clone(), branch.fault.clone())));
                    let mut assigned = branch.assigned;
                    assigned.extend(renewed.iter().cloned());
                    let counters = &self.counters[id];
                    let exit = prepared.exit.iter();
                    let mut exit: Vec<_> =
                        exit.map(|(at, to)| (counters.of(*at), LocationId::new(to.index()))).collect();
                    exit.sort_unstable();

                    self.drafts.push(Draft {
                        label: Label::Act(id),
                        agent: id,
                        entry: vec![counters.entries[triple]],
                        guard: TRUE,
                        alive: branch.alive,
                        fault: branch.fault,
                        assigned,
                        exit,
                        title: what.clone(),
                    });
                }
            }
        }

        let turns = self.turns(pending, able)?;
        let is_quiet = self.is_quiet(pending);
        for draft in &mut self.drafts[first..] {
            draft.guard = all([
                not(pending[draft.agent.index()].clone()),
                is_quiet.clone(),
                turns[draft.agent.index()].clone(),
            ]);
        }
        Ok(())
    }

    /// Returns, for each agent, the condition that the schedule allows it to act.
    fn turns(
        &mut self,
        pending: &[Expression],
        able: Vec<Vec<Expression>>,
    ) -> Result<Vec<Expression>, Unsupported> {
        let agents = pending.len();
        let Some(turn) = self.shared.turn else { return Ok(vec![TRUE; agents]) };
        let has_turn = |agent: usize| is(turn, agent as i64);
        if self.machine.rules.schedule != Schedule::RoundRobin {
            return Ok((0..agents).map(has_turn).collect());
        }
        let mut passes = Vec::new();
        for (agent, able) in able.into_iter().enumerate() {
            let able = self.definitions.named(&format!("is_able_{agent}"), any(able))?;
            let may_pass = and(not(pending[agent].clone()), not(able));
            passes.push(self.definitions.named(&format!("passes_{agent}"), may_pass)?);
        }
        let mut turns = Vec::new();
        for agent in 0..agents {
            // Every agent from the holder of the turn up to this agent passes.
            let mut parts = Vec::new();
            for wait in 0..agents {
                let from = (agent + agents - wait) % agents;
                let between = (0..wait).map(|ahead| passes[(from + ahead) % agents].clone());
                parts.push(all([has_turn(from)].into_iter().chain(between)));
            }
            turns.push(self.definitions.named(&format!("has_turn_{agent}"), any(parts))?);
        }
        Ok(turns)
    }

    /// Adds the triples of a draft: one for its normal effect and one for its runtime error.
    fn push(
        &mut self,
        draft: Draft,
        fault: Option<VariableId>,
        posed: &[(VariableId, Expression)],
        meanings: &mut IndexVec<TripleId, Option<Meaning>>,
    ) {
        // A message in the middle of a synchronous step is not a step.
        let is_step = matches!(draft.label, Label::Act(_)) || !self.machine.rules.is_sync;
        let may = |has_steps_left| {
            let has_steps_left = if is_step { has_steps_left } else { TRUE };
            all([not(fault.map_or(FALSE, is_set)), has_steps_left, draft.guard.clone()])
        };
        let may_succeed = may(continues(&self.needed));
        let may_fail = may(self.needed.may_fail());
        let structure = &mut self.definitions.structure;
        let mut add = |title, guard, assigned, exit, is_fault| {
            let action = Action::Step(structure.labels.push(title));
            let triple = Triple::new(draft.agent.index() as u32, draft.entry.clone(), action, exit);
            structure.triples.push(triple.with_data(guard, assigned));
            meanings.push(Some(Meaning { label: draft.label.clone(), is_fault }));
        };
        if draft.alive != FALSE {
            let mut assigned = draft.assigned;
            if is_step {
                assigned.extend(posed.iter().cloned());
                if let Some((steps, most)) = self.needed.steps {
                    assigned.push((steps, known(plus(variable(steps), TRUE), 0, most.max(1))));
                }
            }
            add(draft.title.clone(), and(may_succeed, draft.alive), assigned, draft.exit, false);
        }
        if let Some(fault) = fault
            && draft.fault != FALSE
        {
            let guard = and(may_fail, draft.fault);
            add(format!("{} (fault)", draft.title), guard, vec![(fault, TRUE)], Vec::new(), true);
        }
    }
}
