//! Guarded commands: the form in which a language gives a finite system to the engines.
//!
//! A state has one integer for each *slot*. Variable number `i` of an expression is slot `i`, and the choices of a command
//! follow the slots. Expressions use only variables and definitions, and have a value wherever they are evaluated.
//! Runtime errors, or *faults*, are separate conditions.

mod joins;
mod slice;
mod triples;

use std::ops::Range;

use itertools::Itertools;
pub use joins::Linked;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_temporal::system::{End, Run};
pub use slice::Slice;

use crate::expression::logic::conjuncts;
use crate::expression::terms::{FALSE, TRUE, number, variable};
use crate::expression::{Definition, DefinitionId, Expression, Reference, VariableId};

paramcheck_base::define_index! {
    /// An opaque or ordered type.
    pub struct SortId;
}

/// The absent value of a sort, and the value of a choice that is not needed.
pub const NONE: i64 = -1;

/// A finite system.
#[derive(Clone, Debug, Hash)]
pub struct Commands {
    /// The values of each slot.
    pub slots: IndexVec<VariableId, Values>,
    /// The types with infinitely many values.
    pub sorts: IndexVec<SortId, Sort>,
    /// The shared terms. Each is evaluated at most once for a state and the choices of a step.
    pub definitions: IndexVec<DefinitionId, Definition>,
    /// The command whose outcomes are the initial states. It reads no slot, and assigns to each a constant or a choice
    /// of its own.
    pub initial: Command,
    /// The steps.
    pub commands: Vec<Command>,
    /// The effects that follow every step, and do not count as steps. Each reads the state that the previous one has
    /// left, and no choice. They must not change an initial state.
    pub joins: Vec<Vec<Effect>>,
    /// The condition under which a state itself has a fault. Such a state has no steps.
    pub fault: Expression,
    /// The condition under which a state without steps is not a deadlock.
    pub is_terminated: Expression,
}

impl Commands {
    /// Creates a system without sorts, definitions and joins, which never terminates.
    pub fn new(slots: IndexVec<VariableId, Values>, initial: Command, commands: Vec<Command>) -> Self {
        Commands {
            slots,
            sorts: IndexVec::new(),
            definitions: IndexVec::new(),
            initial,
            commands,
            joins: Vec::new(),
            fault: FALSE,
            is_terminated: FALSE,
        }
    }

    /// Whether some state or step may have a fault.
    pub fn may_fail(&self) -> bool {
        self.fault != FALSE || self.commands.iter().any(|command| command.fault != FALSE)
    }

    /// Returns the slots that hold the values of a sort, in ascending order.
    pub fn slots_of(&self, sort: SortId) -> Vec<VariableId> {
        self.slots.indices().filter(|slot| self.slots[*slot].sort() == Some(sort)).collect()
    }

    /// Returns, for each definition, the number of choices that must be made before it can be evaluated.
    pub fn definition_levels(&self) -> IndexVec<DefinitionId, usize> {
        let mut levels = IndexVec::new();
        for definition in &self.definitions {
            levels.push(self.level(&definition.value, &levels));
        }
        levels
    }

    /// Returns the number of choices that must be made before `expression` can be evaluated.
    pub fn level(&self, expression: &Expression, definitions: &IndexVec<DefinitionId, usize>) -> usize {
        let mut level = 0;
        expression.atoms(&mut |atom| {
            let needed = match atom {
                Reference::Variable(id) => (id.index() + 1).saturating_sub(self.slots.len()),
                Reference::Defined(id) | Reference::Truth(id) => definitions[*id],
                Reference::Element(..) | Reference::At(..) => {
                    unreachable!("commands have no arrays or counters")
                }
            };
            level = level.max(needed);
        });
        level
    }
}

/// A type whose values can only be compared. States that differ by a renaming of these values are the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Sort {
    /// The values can be tested for equality.
    Opaque,
    /// The values have a dense order without ends.
    Ordered,
}

/// A step, for each choice of values that satisfies its guard.
#[derive(Clone, Debug, Hash)]
pub struct Command {
    /// The values to choose, in order.
    pub choices: Vec<Choice>,
    /// The conjuncts of the condition under which the step fires or has a fault.
    pub guard: Vec<Expression>,
    /// The condition under which the step has a fault instead of firing, given that the guard holds.
    pub fault: Expression,
    /// The assignments. All expressions read the state before the step, and the last assignment takes effect.
    pub effects: Vec<Effect>,
    /// The positions of the [joins](Commands::joins) that can have an effect after this step, in ascending order.
    pub joins: Vec<usize>,
}

impl Command {
    /// Creates a command without choices and faults.
    pub fn new(guard: Expression, effects: Vec<Effect>) -> Self {
        Command { choices: Vec::new(), guard: conjuncts(guard), fault: FALSE, effects, joins: Vec::new() }
    }

    /// Creates an [initial command](Commands::initial) from the initial values of each slot, and a condition on the slots
    /// that uses no definition.
    pub fn initial(values: Vec<Values>, condition: &Expression) -> Self {
        let slots = values.len();
        let mut choices = Vec::new();
        let mut assigned = IndexVec::<VariableId, _>::new();
        for range in values {
            if let Values::Listed(listed) = &range
                && let [only] = listed[..]
            {
                assigned.push(number(only));
            } else {
                assigned.push(variable(VariableId::new(slots + choices.len())));
                choices.push(Choice::of(range));
            }
        }

        let guard = condition.substituted(&mut |atom| match atom {
            Reference::Variable(slot) => assigned[*slot].clone(),
            _ => unreachable!("the condition reads only slots"),
        });
        let effects =
            assigned.enumerate().map(|(slot, value)| Effect::Set(slot, value.clone())).collect_vec();
        Command { choices, ..Command::new(guard, effects) }
    }
}

/// A value that a step chooses.
#[derive(Clone, Debug, Hash)]
pub struct Choice {
    /// The possible values.
    pub values: Values,
    /// The condition under which the value matters. Otherwise, it suffices to try one. It may use earlier choices.
    pub is_needed: Expression,
}

impl Choice {
    /// Creates a choice whose value always matters.
    pub fn of(values: Values) -> Self {
        Choice { values, is_needed: TRUE }
    }
}

/// The values of a slot or a choice.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Values {
    /// The integers between two inclusive bounds.
    Range(i64, i64),
    /// Some integers in ascending order. There may be none.
    Listed(Vec<i64>),
    /// The values of an opaque or ordered type.
    Sort {
        /// The type.
        sort: SortId,
        /// Whether [`NONE`] is a value.
        is_optional: bool,
    },
    /// For a choice of a step: the positions of the conditions that hold, or [`NONE`] if none does. The guard and the fault
    /// must not depend on it. In return, triples need not list the combinations of such choices.
    Among(Vec<Expression>),
}

impl Values {
    /// Returns the opaque or ordered type, if these are its values.
    pub fn sort(&self) -> Option<SortId> {
        if let Values::Sort { sort, .. } = self { Some(*sort) } else { None }
    }
}

/// A part of a step's effect.
#[derive(Clone, Debug, Hash)]
pub enum Effect {
    /// An assignment. The value is one of the slot's values unless the step has a fault.
    Set(VariableId, Expression),
    /// A condition and the effects if it is true and if it is false.
    If(Expression, Vec<Effect>, Vec<Effect>),
}

/// Builds a conditional effect, and folds a constant condition.
pub fn conditional(condition: Expression, then: Vec<Effect>, otherwise: Vec<Effect>) -> Vec<Effect> {
    match condition {
        Expression::Constant(0) => otherwise,
        Expression::Constant(_) => then,
        _ if then.is_empty() && otherwise.is_empty() => then,
        _ => vec![Effect::If(condition, then, otherwise)],
    }
}

/// Classes of interchangeable agents. Exchanging the slots of two members of a class maps initial states to initial
/// states, and the steps of one member to those of the other.
pub type Symmetry = Vec<Vec<Member>>;

/// An agent in a [`Symmetry`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Member {
    /// The numbers of its slots. None holds the values of a sort.
    pub slots: Range<usize>,
    /// The positions of the commands that it initiates.
    pub commands: Range<usize>,
}

/// A command with the values of its choices.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Firing {
    /// The position of the command.
    pub command: usize,
    /// The value of each choice.
    pub choices: Vec<i64>,
}

/// A run of commands. Each state has the value of every slot.
pub type Path = Run<Vec<i64>, Firing>;

/// Iterates over the steps of a path, each with its source and its target.
pub fn steps(path: &Path) -> impl Iterator<Item = (&[i64], &Firing, &[i64])> {
    let closing = if let End::Loop(begin) = path.end { path.positions.get(begin) } else { None };
    let pairs = path.positions.iter().zip(path.positions.iter().skip(1).chain(closing));
    pairs.filter_map(|((source, step), (target, _))| Some((&source[..], step.as_ref()?, &target[..])))
}

/// The names that generated programs give to slots and steps.
pub trait Names {
    /// Names a slot.
    fn slot(&self, slot: VariableId) -> SlotName;

    /// Names the step of the command at a position, given the values of its choices.
    fn step(&self, command: usize, choices: &[i64]) -> String;
}

/// The name of a slot.
#[derive(Clone, Debug)]
pub struct SlotName {
    /// The full name, which is unique.
    pub name: String,
    /// The agent that owns the slot, unless it is shared.
    pub agent: Option<u32>,
    /// The name without the owner.
    pub field: String,
}

impl SlotName {
    /// Names a slot that no agent owns.
    pub fn shared(name: &str) -> Self {
        SlotName { name: name.to_owned(), agent: None, field: name.to_owned() }
    }
}
