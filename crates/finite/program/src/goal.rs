//! Properties of [guarded commands](crate::command): atoms about states and steps, a requirement on them, and fairness.
//!
//! Unlike the expressions of commands, those of atoms may lack a value. That is a runtime error of the property.

use paramcheck_temporal::formula::{Atom as AtomId, Formula};
use paramcheck_temporal::system::{Fairness, Kind};

use crate::command::Symmetry;
use crate::expression::Expression;

/// A property to decide.
#[derive(Clone, Debug)]
pub enum Goal {
    /// No state without steps is reachable, unless it counts as terminated.
    NoDeadlock,
    /// No fault is reachable.
    NoFault,
    /// All fair runs satisfy a claim.
    Runs(Claim, Assumptions),
}

impl Goal {
    /// Creates the goal that no reachable state satisfies a condition on slots.
    pub fn never(condition: Expression) -> Goal {
        let atoms = vec![Atom::holds(condition)];
        let claim = Claim { modality: Modality::Never, formula: Formula::Atom(AtomId(0)), atoms };
        Goal::Runs(claim, Assumptions::default())
    }
}

/// A statement about runs.
#[derive(Clone, Debug)]
pub struct Claim {
    /// The meaning of the formula.
    pub modality: Modality,
    /// The formula. Only with [`Modality::Ltl`] may it have temporal operators and [`Atom::Takes`].
    pub formula: Formula<AtomId>,
    /// The meaning of each atom.
    pub atoms: Vec<Atom>,
}

impl Claim {
    /// Returns the equivalent formula of LTL.
    pub fn to_ltl(&self) -> Formula<AtomId> {
        let formula = self.formula.clone();
        match self.modality {
            Modality::Never => formula.negated().globally(),
            Modality::Eventually => formula.finally(),
            Modality::Ltl => formula,
        }
    }
}

/// The requirement that a [`Claim`] makes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Modality {
    /// The formula holds at no position of a run.
    Never,
    /// The formula holds at some position.
    Eventually,
    /// The formula holds at the first position.
    Ltl,
}

/// A conjunct of a claim, with the symmetry that preserves its atoms.
#[derive(Clone, Debug)]
pub struct Part {
    /// The conjunct.
    pub claim: Claim,
    /// The agents that it does not distinguish.
    pub symmetry: Symmetry,
    /// The number of otherwise interchangeable agents that it does distinguish.
    pub named: usize,
}

/// A proposition about one position of a run.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Atom {
    /// The state satisfies a condition.
    State(StateCondition),
    /// One of these steps is enabled, with or without a fault. The selection must not read a
    /// [choice among conditions](crate::command::Values::Among).
    Enabled(Selection),
    /// The next step is one of these.
    Takes(Selection),
    /// The last step was one of these.
    Took(Selection),
}

impl Atom {
    /// Creates the atom for a condition on slots.
    pub fn holds(condition: Expression) -> Atom {
        Atom::State(StateCondition { if_dead: condition.clone(), if_live: condition })
    }

    /// Returns the part of a run that the atom refers to.
    pub fn kind(&self) -> Kind {
        match self {
            Atom::State(_) | Atom::Enabled(_) => Kind::State,
            Atom::Takes(_) => Kind::Step,
            Atom::Took(_) => Kind::Last,
        }
    }
}

/// A condition on the slots, and on whether a step is enabled.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct StateCondition {
    /// The condition in the states in which no step is enabled and there is no fault.
    pub if_dead: Expression,
    /// The condition in all other states.
    pub if_live: Expression,
}

/// A set of steps: positions of commands in strictly ascending order, each with a condition on the state before the step
/// and on the choices.
pub type Selection = Vec<(usize, Expression)>;

/// The definition of the runs that count.
#[derive(Clone, Debug, Default)]
pub struct Assumptions {
    /// The units of fairness.
    pub units: Vec<Unit>,
    /// The positions of the commands that need never be taken, in ascending order. A run may end where no other is enabled.
    pub optional: Vec<usize>,
    /// Whether [`Atom::Took`] keeps its value after a run has ended. Otherwise, it becomes false.
    pub keeps_last: bool,
}

/// The subject of a fairness condition, such as an agent.
#[derive(Clone, Debug)]
pub struct Unit {
    /// Its unique name in generated programs.
    pub name: String,
    /// The fairness that it gets.
    pub fairness: Fairness,
    /// The steps in which it takes part, with the restriction of [`Atom::Enabled`].
    pub steps: Selection,
}
