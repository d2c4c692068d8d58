//! The steps of a compiled system on unpacked states: actions and messages.
//!
//! A step updates the fields in place and logs their old values, so its cost is proportional to the number of
//! changes. The semantics is that of `crate::semantics::step`.

use paramcheck_base::bits::ones;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::pack::{FieldId, Layout};
use paramcheck_explicit::system::{Packed, State};

use super::code::{Choices, Code, Context};
use super::compile::{ActionCode, PlaceCode, StatementCode};
use super::machine::{Agent, CopyId, Held, Machine, Message, Pending, Prepared, Receivers, Tuple};
use super::triples::ComponentId;
use super::word::{fault, index, is_halt, is_number, is_true, number};
use crate::semantics::step::{Schedule, Semantics};
use crate::syntax::model::AgentId;
use crate::syntax::number::{Fault, Width};

/// An unpacked state, with the undo log and the buffers of the current step.
#[derive(Clone, Debug, Default)]
pub(crate) struct Scratch {
    pub(crate) fields: Vec<i64>,
    /// The undo log: the changed fields and their previous words.
    pub(crate) changed: Vec<(FieldId, i64)>,
    pub(crate) locals: Vec<i64>,
    pub(crate) choices: Choices,
    assigned: Vec<(Assigned, i64)>,
    candidates: Vec<i64>,
}

#[derive(Clone, Copy, Debug)]
enum Assigned {
    Cell(FieldId),
    Local(usize),
}

/// The reason why a step has no successor state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Blocked {
    Disabled,
    /// The step is enabled but causes a runtime error.
    Fault(Fault),
    /// The budget is exhausted.
    Stopped(Stop),
}

/// The result of trying a step. In any case the fields may have changed.
pub(crate) type Fired = Result<(), Blocked>;

impl Scratch {
    /// Creates a scratch state with these fields and an empty undo log.
    pub(crate) fn of(fields: Vec<i64>) -> Scratch {
        Scratch { fields, ..Scratch::default() }
    }

    /// Unpacks a state. A scratch must be used with only one layout.
    #[inline]
    pub(crate) fn load(&mut self, layout: &Layout, state: &Packed) {
        layout.unpack_values(state.words(), &mut self.fields);
        self.changed.clear();
    }

    /// The word in a field.
    #[inline]
    pub(crate) fn get(&self, field: FieldId) -> i64 {
        self.fields[field.index()]
    }

    /// The [`index`] in a field.
    #[inline]
    pub(crate) fn index(&self, field: FieldId) -> usize {
        index(self.get(field))
    }

    /// Changes a field.
    #[inline]
    pub(crate) fn set(&mut self, field: FieldId, word: i64) {
        let before = std::mem::replace(&mut self.fields[field.index()], word);
        if before != word {
            self.changed.push((field, before));
        }
    }

    /// Undoes all changes.
    #[inline]
    pub(crate) fn undo(&mut self) {
        while let Some((field, before)) = self.changed.pop() {
            self.fields[field.index()] = before;
        }
    }

    #[inline]
    fn context(&mut self, width: Width) -> Context<'_, [i64]> {
        Context { cells: &self.fields, locals: &self.locals, choices: &mut self.choices, width }
    }

    /// Whether a condition is true. An undefined one is not.
    #[inline]
    fn holds(&mut self, condition: &Code, width: Width) -> Result<bool, Blocked> {
        let word = condition.word(&mut self.context(width));
        if is_halt(word) { Err(blocked(word)) } else { Ok(is_true(word)) }
    }

    /// The value to be assigned. An undefined one disables the step.
    #[inline]
    fn number(&mut self, code: &Code, width: Width) -> Result<i64, Blocked> {
        let word = code.word(&mut self.context(width));
        if is_number(word) { Ok(word) } else { Err(blocked(word)) }
    }
}

/// Copies the sender's values to the receiver, and cancels the receiver's pending confirmation.
#[inline]
fn take_over(scratch: &mut Scratch, tuple: &Tuple, receiver: CopyId, sender: CopyId) {
    let receiver = &tuple.copies[receiver];
    scratch.set(receiver.confirm, scratch.get(receiver.confirm) & !receiver.bit);
    for (to, from) in receiver.cells.iter().zip(&tuple.copies[sender].cells) {
        scratch.set(*to, scratch.get(*from));
    }
}

/// The reason why a step cannot go on with a word that is not a number.
fn blocked(word: i64) -> Blocked {
    fault(word).map_or(Blocked::Disabled, Blocked::Fault)
}

impl Machine<'_> {
    /// Fires a triple of an agent. `budget` is checked while many messages are delivered.
    pub(crate) fn act(
        &self,
        scratch: &mut Scratch,
        actor: AgentId,
        triple: &Prepared,
        budget: &Budget,
    ) -> Fired {
        let agent = &self.agents[actor];
        for (guard, is_positive) in &triple.guards {
            if scratch.holds(guard, self.width())? != *is_positive {
                return Err(Blocked::Disabled);
            }
        }
        if let Some(action) = &triple.action {
            self.execute(scratch, action)?;
        }
        for position in ones(triple.propagates as u64) {
            self.renew(scratch, agent.held[position]);
        }
        scratch.set(agent.propagate, scratch.get(agent.propagate) | triple.propagates);
        scratch.set(agent.confirm, scratch.get(agent.confirm) | triple.confirms);
        if self.rules.schedule != Schedule::Free {
            let next = if actor.index() + 1 == self.agents.len() { 0 } else { actor.index() + 1 };
            scratch.set(self.turn, number(next));
        }
        for (component, location) in &triple.exit {
            scratch.set(agent.counter.offset(component.index()), location.word());
        }
        if let Some(operand) = triple.operand {
            self.join(scratch, agent, operand);
        }
        if self.rules.is_sync {
            return self.deliver(scratch, budget);
        }
        Ok(())
    }

    /// Joins the compositions that enclose the component `at`, as long as all their operands have terminated.
    fn join(&self, scratch: &mut Scratch, agent: &Agent, mut at: ComponentId) {
        while let Some(parent) = agent.components[at].parent {
            let component = &agent.components[parent];
            let has_ended = |child: &ComponentId| agent.location(&scratch.fields, *child).index() == 0;
            let location = agent.location(&scratch.fields, parent);
            let Some(joined) = component.locations[location].joined else { return };
            if !component.children.iter().all(has_ended) {
                return;
            }
            scratch.set(agent.counter.offset(parent.index()), joined.word());
            at = parent;
        }
    }

    fn execute(&self, scratch: &mut Scratch, action: &ActionCode) -> Fired {
        scratch.locals.clear();
        scratch.locals.resize(action.locals, super::word::UNDEFINED);
        for statement in &action.statements {
            match statement {
                StatementCode::Assign(all) => self.assign(scratch, all)?,
                StatementCode::Pick { local, count, candidates } => {
                    self.pick(scratch, *local, *count, candidates)?
                }
            }
        }
        Ok(())
    }

    fn assign(&self, scratch: &mut Scratch, all: &[(PlaceCode, Code)]) -> Fired {
        let width = self.width();
        if let [(PlaceCode::Cell(cell), code)] = all {
            let word = scratch.number(code, width)?;
            scratch.set(*cell, word);
            return Ok(());
        }
        scratch.assigned.clear();
        for (place, code) in all {
            let place = match place {
                PlaceCode::Cell(cell) => Assigned::Cell(*cell),
                PlaceCode::Local(local) => Assigned::Local(*local),
                PlaceCode::Nowhere => return Err(Blocked::Fault(Fault::NoAgent)),
                PlaceCode::Element(array, indices) => {
                    Assigned::Cell(array.cell(indices, &mut scratch.context(width)).map_err(blocked)?)
                }
            };
            let word = scratch.number(code, width)?;
            scratch.assigned.push((place, word));
        }
        for at in 0..scratch.assigned.len() {
            match scratch.assigned[at] {
                (Assigned::Cell(cell), word) => scratch.set(cell, word),
                (Assigned::Local(local), word) => scratch.locals[local] = word,
            }
        }
        Ok(())
    }

    fn pick(
        &self,
        scratch: &mut Scratch,
        local: usize,
        count: usize,
        candidates: &[(i64, Option<Code>)],
    ) -> Fired {
        scratch.candidates.clear();
        for (candidate, condition) in candidates {
            if condition.as_ref().map_or(Ok(true), |condition| scratch.holds(condition, self.width()))? {
                scratch.candidates.push(*candidate);
            }
        }
        if scratch.candidates.len() < count {
            return Err(Blocked::Disabled);
        }
        for position in 0..count {
            let chosen = scratch.choices.choose(scratch.candidates.len() as u64);
            let picked = scratch.candidates.remove(chosen as usize);
            scratch.locals[local + position] = picked;
        }
        Ok(())
    }

    /// Makes a copy the strictly newest.
    fn renew(&self, scratch: &mut Scratch, held: Held) {
        let Held { tuple, copy: own_copy } = held;
        let copies = &self.tuples[tuple].copies;
        let before = scratch.get(copies[own_copy].rank);
        let mut newest = 0;
        let mut is_alone = true;
        for (id, copy) in copies.enumerate() {
            let rank = scratch.get(copy.rank);
            newest = newest.max(rank);
            is_alone &= id == own_copy || rank != before;
        }
        if !is_alone {
            scratch.set(copies[own_copy].rank, newest + 1);
            return;
        }
        for copy in copies {
            let rank = scratch.get(copy.rank);
            if rank > before {
                scratch.set(copy.rank, rank - 1);
            }
        }
        scratch.set(copies[own_copy].rank, newest);
    }

    /// The pending messages of one kind that an agent has.
    pub(crate) fn pending(
        &self,
        fields: &[i64],
        agent: AgentId,
        message: Message,
    ) -> impl Iterator<Item = Pending> + use<> {
        let positions = ones(fields[self.agents[agent].pending(message).index()] as u64);
        positions.map(move |position| Pending { agent, position, message })
    }

    /// Sends a message.
    pub(crate) fn send(&self, scratch: &mut Scratch, sent: Pending) -> Result<(), Fault> {
        let Pending { agent, position, message } = sent;
        let agent = &self.agents[agent];
        let Held { tuple, copy: own_copy } = agent.held[position];
        let tuple = &self.tuples[tuple];
        if tuple.is_wide() {
            return self.send_wide(scratch, tuple, own_copy, message);
        }
        let copy = &tuple.copies[own_copy];
        let rank = scratch.get(copy.rank);
        let mut older = 0u64;
        let mut newer = 0u64;
        for (at, known) in tuple.ranks_in(&scratch.fields).iter().enumerate() {
            older |= u64::from(*known < rank) << at;
            newer |= u64::from(*known > rank) << at;
        }
        let may = match self.rules.semantics {
            _ if message == Message::Propagate => older,
            Semantics::Paper => u64::MAX,
            Semantics::Sliver => older | newer,
        };
        // Determine the receivers before changing anything.
        let Receivers { always, sometimes } = tuple.receivers[own_copy.index()];
        let mut receiving = may & always;
        for at in ones(may & sometimes) {
            let word =
                tuple.link(own_copy, CopyId::new(at)).in_store(scratch.fields.as_slice(), self.width());
            fault(word).map_or(Ok(()), Err)?;
            receiving |= u64::from(is_true(word)) << at;
        }
        let field = agent.pending(message);
        scratch.set(field, scratch.get(field) & !copy.bit);
        for at in ones(receiving) {
            let receiver = &tuple.copies[CopyId::new(at)];
            scratch.set(receiver.propagate, scratch.get(receiver.propagate) | receiver.bit);
        }
        let renewed = receiving & older;
        if renewed == 0 {
            return Ok(());
        }
        for at in ones(renewed) {
            take_over(scratch, tuple, CopyId::new(at), own_copy);
        }
        let ranked = |at: usize, before: i64| if renewed >> at & 1 == 1 { rank } else { before };
        let mut used = 0u64;
        for (at, before) in tuple.ranks_in(&scratch.fields).iter().enumerate() {
            used |= 1 << ranked(at, *before);
        }
        // If no gap arises between the ranks in use, no renumbering is needed.
        if used & (used + 1) == 0 {
            for at in ones(renewed) {
                scratch.set(tuple.ranks.offset(at), rank);
            }
            return Ok(());
        }
        let mut closed = [0i64; 64];
        for (before, after) in ones(used).zip(0..) {
            closed[before] = after;
        }
        for at in 0..tuple.copies.len() {
            let before = ranked(at, scratch.get(tuple.ranks.offset(at)));
            scratch.set(tuple.ranks.offset(at), closed[before as usize & 63]);
        }
        Ok(())
    }

    /// Like [`Machine::send`], but uses lists instead of bit masks, for any number of copies. `own_copy` is the
    /// sender's copy.
    #[cold]
    fn send_wide(
        &self,
        scratch: &mut Scratch,
        tuple: &Tuple,
        own_copy: CopyId,
        message: Message,
    ) -> Result<(), Fault> {
        let copy = &tuple.copies[own_copy];
        let mut ranks = tuple.ranks_in(&scratch.fields).to_vec();
        let rank = ranks[own_copy.index()];

        let replies = |known: i64| {
            message == Message::Confirm && (known > rank || self.rules.semantics == Semantics::Paper)
        };
        let mut receiving = Vec::new();
        for at in (0..ranks.len())
            .filter(|at| *at != own_copy.index() && (ranks[*at] < rank || replies(ranks[*at])))
        {
            let word =
                tuple.link(own_copy, CopyId::new(at)).in_store(scratch.fields.as_slice(), self.width());
            fault(word).map_or(Ok(()), Err)?;
            receiving.extend(is_true(word).then_some(at));
        }

        let field = self.agents[copy.agent].pending(message);
        scratch.set(field, scratch.get(field) & !copy.bit);
        for at in receiving {
            let receiver = &tuple.copies[CopyId::new(at)];
            scratch.set(receiver.propagate, scratch.get(receiver.propagate) | receiver.bit);
            if ranks[at] < rank {
                ranks[at] = rank;
                take_over(scratch, tuple, CopyId::new(at), own_copy);
            }
        }

        let mut used = ranks.clone();
        used.sort_unstable();
        used.dedup();
        for (at, rank) in ranks.iter().enumerate() {
            let older = used.partition_point(|other| other < rank);
            scratch.set(tuple.ranks.offset(at), number(older));
        }
        Ok(())
    }

    /// Sends messages until none is pending: lowest agent id first, and confirmations before propagations.
    fn deliver(&self, scratch: &mut Scratch, budget: &Budget) -> Fired {
        let mut sent: u8 = 0;
        while let Some((agent, compiled)) =
            self.agents.enumerate().find(|(_, compiled)| compiled.is_pending(&scratch.fields))
        {
            sent = sent.wrapping_add(1);
            if sent == 0 {
                budget.check().map_err(Blocked::Stopped)?;
            }
            let pending = |message| scratch.get(compiled.pending(message));
            let message = if pending(Message::Confirm) == 0 { Message::Propagate } else { Message::Confirm };
            let position = pending(message).trailing_zeros() as usize;
            self.send(scratch, Pending { agent, position, message }).map_err(Blocked::Fault)?;
        }
        Ok(())
    }
}
