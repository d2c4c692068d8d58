//! The evaluation of expressions in one unpacked state. Each definition is evaluated when it is first needed.

use paramcheck_base::index::Idx;
use paramcheck_program::command::Firing;
use paramcheck_program::expression::{DefinitionId, Expression, Reference};

use super::Interpreter;
use super::cache::Log;

/// The values that expressions read.
#[derive(Clone, Default)]
pub(super) struct Frame {
    /// The value of each slot, and then of each choice.
    pub(super) values: Vec<i64>,
    /// The latest value of each definition, with the version of the values for which it was computed.
    defined: Vec<(u64, i64)>,
    /// The version of the slots.
    state_version: u64,
    /// The version of the slots and the choices.
    version: u64,
    /// The slots that have been used, while the cache learns from an evaluation.
    pub(super) log: Option<Box<Log>>,
}

impl Frame {
    /// Forgets all definitions, after the slots have changed.
    #[inline]
    pub(super) fn renew(&mut self, system: &Interpreter) {
        self.defined.resize(system.levels.len(), (0, 0));
        self.version += 1;
        self.state_version = self.version;
    }

    /// Sets the variable of a choice.
    #[inline]
    pub(super) fn choose(&mut self, variable: usize, value: i64) {
        self.values[variable] = value;
        self.version += 1;
    }

    /// Returns the step of the command whose choices have just been made.
    pub(super) fn firing(&self, system: &Interpreter, command: usize) -> Firing {
        let count = system.program.commands[command].choices.len();
        Firing { command, choices: self.values[system.layout.field_count()..][..count].to_vec() }
    }

    /// Evaluates an expression that may have no value.
    #[inline]
    pub(super) fn partial(&mut self, system: &Interpreter, expression: &Expression) -> Option<i64> {
        if self.log.is_some() {
            return self.logged(system, expression);
        }
        expression.value(&mut |atom| self.atom(system, atom))
    }

    /// Like [`Frame::partial`], but logs the slots. It is separate so that other evaluations do not pay for each atom.
    #[cold]
    fn logged(&mut self, system: &Interpreter, expression: &Expression) -> Option<i64> {
        expression.value(&mut |atom| {
            if let Reference::Variable(id) = atom
                && id.index() < system.layout.field_count()
            {
                self.log_read(*id);
            }
            self.atom(system, atom)
        })
    }

    #[inline]
    fn atom(&mut self, system: &Interpreter, atom: &Reference) -> Option<i64> {
        match atom {
            Reference::Variable(id) => Some(self.values[id.index()]),
            Reference::Defined(id) | Reference::Truth(id) => self.definition(system, *id),
            Reference::Element(..) | Reference::At(..) => None,
        }
    }

    /// Evaluates an expression of a command.
    #[inline]
    pub(super) fn value(&mut self, system: &Interpreter, expression: &Expression) -> i64 {
        self.partial(system, expression).expect("the expressions of commands always have a value")
    }

    #[inline]
    pub(super) fn holds(&mut self, system: &Interpreter, condition: &Expression) -> bool {
        self.value(system, condition) != 0
    }

    #[inline]
    pub(super) fn all_hold(&mut self, system: &Interpreter, conditions: &[Expression]) -> bool {
        conditions.iter().all(|condition| self.holds(system, condition))
    }

    #[inline(never)]
    fn definition(&mut self, system: &Interpreter, id: DefinitionId) -> Option<i64> {
        let current = if system.levels[id] == 0 { self.state_version } else { self.version };
        let (version, known) = self.defined[id.index()];
        if version == current {
            return Some(known);
        }

        let value = self.partial(system, &system.program.definitions[id].value)?;
        self.defined[id.index()] = (current, value);
        Some(value)
    }
}
