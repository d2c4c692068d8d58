//! Caches the outcomes of commands and the values of conditions, in decision trees that are learned on demand.
//!
//! A command reads few slots, so a search repeats the same evaluation in many states. After a miss, the interpreter runs the
//! command with a [`Log`] of the slots that it reads and writes. The outcomes then hold for every state that has the same
//! values in the slots that were read, and go into the command's [`Tree`]. A hit does not unpack the state.
//!
//! Nothing rechecks an exhaustive search, so these rules matter:
//!
//! - Whatever depends on the value of a slot logs that slot. Logging too much only costs hits.
//! - A run that a hit could not repeat exactly drops its log, and is not cached. This includes a run that charges the
//!   budget, so an exhausted budget ends an evaluation at the same point with and without the cache.
//!
//! All threads share the trees. Their contents depend on the order of the states, but no step does. So a miss
//! [counts as work](Interpreter::counts_misses) only in a search on one thread.

mod condition;
#[cfg(test)]
mod tests;
mod tree;

use std::ops::ControlFlow;

pub(super) use condition::CachedCondition;
use paramcheck_base::index::Idx;
use paramcheck_program::expression::VariableId;
use smallvec::SmallVec;
use tree::MAX_DEPTH;
pub(super) use tree::{Memory, Tree};

use super::outcomes::Flow;
use super::{Frame, Interpreter, Scratch};
use crate::pack::{FieldId, Layout};
use crate::result::Limits;
use crate::system::{Packed, State};

/// The maximum number of bytes of all trees of an interpreter.
pub(super) const MAX_BYTES: usize = 16 << 20;

/// The trees get at most one part in this many of [`Limits::memory`].
const MEMORY_FRACTION: usize = 16;

/// The work of interpreting one command, as in [`Hints::weight`](crate::system::Hints::weight).
const MISS_WORK: usize = 24;

/// The slots that an evaluation has used.
#[derive(Clone, Default)]
pub(super) struct Log {
    /// The slots that were read, each once.
    read: Vec<FieldId>,
    /// The slots that were assigned since the last outcome.
    written: Vec<FieldId>,
}

impl Frame {
    /// Begins a log. A definition that is already known would hide the slots that it reads, so all are forgotten.
    fn begin_log(&mut self, system: &Interpreter) {
        self.renew(system);
        self.log = Some(Box::default());
    }

    /// Notes that the result depends on a slot. Drops the log if it gets too long for a tree.
    pub(super) fn log_read(&mut self, slot: VariableId) {
        let Some(log) = &mut self.log else { return };
        let field = FieldId::new(slot.index());
        if !log.read.contains(&field) {
            log.read.push(field);
        }
        if log.read.len() > MAX_DEPTH {
            self.log = None;
        }
    }

    /// Notes that the next outcome assigns a slot, even if the value stays the same.
    #[inline]
    pub(super) fn log_write(&mut self, slot: VariableId) {
        if let Some(log) = &mut self.log {
            log.written.push(FieldId::new(slot.index()));
        }
    }
}

/// One step of a command.
pub(super) struct Outcome {
    /// The changes that lead to the target, or `None` if the step has a fault.
    changes: Option<SmallVec<[Change; 1]>>,
    /// The value of each choice.
    choices: Box<[i64]>,
}

/// The assignments to the slots in one word of a state.
struct Change {
    word: usize,
    /// The bits that are assigned.
    mask: u64,
    /// Their new values.
    bits: u64,
}

impl Outcome {
    fn new(layout: &Layout, target: Option<&Packed>, written: &[FieldId], choices: &[i64]) -> Self {
        let Some(target) = target else { return Outcome { changes: None, choices: choices.into() } };

        let mut masks = Packed::zero(layout.words());
        for field in written {
            layout.mark(masks.words_mut(), *field);
        }

        let mut changes = SmallVec::new();
        for (word, &mask) in masks.words().iter().enumerate() {
            if mask != 0 {
                changes.push(Change { word, mask, bits: target.words()[word] & mask });
            }
        }
        Outcome { changes: Some(changes), choices: choices.into() }
    }

    #[inline]
    fn target(&self, from: &Packed) -> Option<Packed> {
        let changes = self.changes.as_ref()?;
        let mut target = from.clone();
        let words = target.words_mut();
        for change in changes {
            words[change.word] = words[change.word] & !change.mask | change.bits;
        }
        Some(target)
    }

    fn bytes(&self) -> usize {
        let changes = self.changes.as_ref().map_or(0, SmallVec::capacity);
        size_of::<Outcome>() + changes * size_of::<Change>() + size_of_val(&*self.choices)
    }
}

/// A state with the buffers for interpreting it. It is unpacked when they are first needed.
pub(super) struct Visit<'a> {
    system: &'a Interpreter,
    state: &'a Packed,
    scratch: &'a mut Scratch,
    is_unpacked: bool,
    /// The number of commands that the cache has lacked.
    misses: usize,
}

impl<'a> Visit<'a> {
    #[inline]
    pub(super) fn new(system: &'a Interpreter, state: &'a Packed, scratch: &'a mut Scratch) -> Self {
        Visit { system, state, scratch, is_unpacked: false, misses: 0 }
    }

    /// Returns the work for the commands that had to be interpreted.
    #[inline]
    pub(super) fn extra_work(&self) -> usize {
        if self.system.counts_misses { self.misses * MISS_WORK } else { 0 }
    }

    /// Returns the packed state.
    #[inline]
    pub(super) fn state(&self) -> &'a Packed {
        self.state
    }

    /// Returns the buffers, which hold the state from now on.
    #[inline]
    pub(super) fn unpack(&mut self) -> &mut Scratch {
        if !self.is_unpacked {
            self.system.enter(self.state, self.scratch);
            self.is_unpacked = true;
        }
        self.scratch
    }

    /// Like [`Interpreter::outcomes`] for the command at a position, but uses its tree. The frame that `each` gets is
    /// meaningful only if the state has been [unpacked](Visit::unpack).
    #[inline]
    pub(super) fn outcomes(
        &mut self,
        command: usize,
        each: &mut impl FnMut(Option<Packed>, &mut Frame) -> ControlFlow<()>,
    ) -> Flow {
        let Some(outcomes) = self.system.trees[command].get(self.state) else {
            return self.interpret(command, each);
        };

        for outcome in outcomes {
            if self.is_unpacked {
                self.scratch.choose_all(self.system, &outcome.choices);
            }
            each(outcome.target(self.state), &mut self.scratch.frame).map_break(|()| None)?;
        }
        Flow::Continue(())
    }

    /// Runs a command that is not cached for this state, and caches its outcomes if possible.
    #[inline(never)]
    fn interpret(
        &mut self,
        number: usize,
        each: &mut impl FnMut(Option<Packed>, &mut Frame) -> ControlFlow<()>,
    ) -> Flow {
        self.misses += 1;
        let Visit { system, state, .. } = *self;
        let command = &system.program.commands[number];
        let tree = &system.trees[number];
        let scratch = self.unpack();
        if tree.is_learning() {
            scratch.frame.begin_log(system);
        }

        let mut outcomes = Vec::new();
        let flow =
            system.outcomes(command, &system.compiled[number], state, scratch, &mut |target, frame| {
                if let Some(log) = &mut frame.log {
                    let choices = &frame.values[system.layout.field_count()..][..command.choices.len()];
                    outcomes.push(Outcome::new(&system.layout, target.as_ref(), &log.written, choices));
                    log.written.clear();
                }
                each(target, frame)
            });

        // After a break, some outcomes are missing.
        if let Some(log) = scratch.frame.log.take()
            && flow.is_continue()
        {
            let bytes = outcomes.iter().map(Outcome::bytes).sum();
            tree.insert(&system.layout, state, &log.read, outcomes.into(), bytes);
        }
        flow
    }
}

impl Interpreter {
    /// Gives the cache its share of the memory in `limits`, and returns the limits that remain for a search.
    #[must_use]
    pub fn share_memory<'a>(&self, limits: &Limits<'a>) -> Limits<'a> {
        let Some(memory) = limits.memory else { return *limits };
        let share = MAX_BYTES.min(memory / MEMORY_FRACTION);
        self.memory.set_capacity(share);

        // An earlier search may have had a higher limit.
        let reserved = share.max(self.cached_bytes());
        Limits { memory: Some(memory.saturating_sub(reserved)), ..*limits }
    }

    /// Returns the number of bytes that the cache takes.
    pub fn cached_bytes(&self) -> usize {
        self.memory.used()
    }
}
