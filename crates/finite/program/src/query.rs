//! Properties of a program: conditions on one position of a run, and requirements on all runs.
//!
//! Every language translates its properties to these few conditions. The writers print them, and the searches
//! and [`replay`](super::replay) evaluate them.

use paramcheck_base::comparison::Comparison;
use paramcheck_reference::LabelId;

use super::evolution::State;
use super::expression::Expression;
use super::triple::{CounterId, LocationId, Structure};

/// A condition on a state and the step before it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Condition {
    /// True or false.
    Constant(bool),
    /// The last step had one of these labels (ascending); false before the first.
    Did(Vec<LabelId>),
    /// A step with one of these labels (ascending) is enabled.
    Can(Vec<LabelId>),
    /// No step is enabled.
    Stuck,
    /// Every agent has terminated: its counter is at a final location. [`Structure::termination`] holds too.
    Terminated,
    /// A counter is at one of these locations (ascending).
    At(CounterId, Vec<LocationId>),
    /// An expression is defined and not 0.
    Holds(Expression),
    /// A comparison of a sum with a number.
    Count(Vec<Term>, Comparison, u64),
    /// A negation.
    Not(Box<Condition>),
    /// A conjunction.
    And(Vec<Condition>),
    /// A disjunction.
    Or(Vec<Condition>),
}

impl Condition {
    /// Calls `each` with every set of labels that the condition compares the last step with. Recursion is
    /// bounded by the parser's limit on nesting.
    pub fn each_did(&self, each: &mut impl FnMut(&[LabelId])) {
        self.each_atom(|atom| {
            if let Condition::Did(labels) = atom {
                each(labels);
            }
        });
    }

    /// Whether the condition refers to the last step.
    pub fn concerns_last_step(&self) -> bool {
        let mut concerns = false;
        self.each_did(&mut |_| concerns = true);
        concerns
    }

    /// Calls `each` on every atom. It does not recurse, because conditions may be deep.
    pub fn each_atom<'c>(&'c self, mut each: impl FnMut(&'c Condition)) {
        let mut open = vec![self];
        while let Some(condition) = open.pop() {
            match condition {
                Condition::Not(inner) => open.push(inner),
                Condition::And(parts) | Condition::Or(parts) => open.extend(parts.iter().rev()),
                atom => each(atom),
            }
        }
    }
}

impl Condition {
    /// Calls `each` on every expression. The encoders that build such conditions bound the recursion.
    fn each_expression<'c>(&'c mut self, each: &mut impl FnMut(&'c mut Expression)) {
        match self {
            Condition::Holds(expression) => each(expression),
            Condition::Not(inner) => inner.each_expression(each),
            Condition::And(parts) | Condition::Or(parts) => {
                parts.iter_mut().for_each(|part| part.each_expression(each));
            }
            _ => {}
        }
    }
}

/// A position in a run, at which conditions are evaluated.
pub struct Moment<'a> {
    /// The state.
    pub state: &'a State,
    /// The label of the last step, or `None` in the initial state.
    pub last: Option<LabelId>,
    /// Whether a step with one of these labels may be taken next.
    pub can: &'a dyn Fn(&[LabelId]) -> bool,
    /// Whether no step is enabled.
    pub is_stuck: &'a dyn Fn() -> bool,
}

impl Condition {
    /// Whether the condition holds at a position in a run of `structure`. This is the reference semantics.
    /// Recursion is bounded by the parser's limit on nesting.
    pub fn holds(&self, structure: &Structure, moment: &Moment<'_>) -> bool {
        match self {
            Condition::Constant(value) => *value,
            Condition::Did(labels) => moment.last.is_some_and(|last| labels.contains(&last)),
            Condition::Can(labels) => (moment.can)(labels),
            Condition::Stuck => (moment.is_stuck)(),
            Condition::Terminated => structure.is_terminated(moment.state),
            Condition::At(counter, locations) => locations.contains(&moment.state.location(*counter)),
            Condition::Count(terms, comparison, bound) => {
                let is_there = |term: &&Term| term.locations.contains(&moment.state.location(term.counter));
                let sum =
                    terms.iter().filter(is_there).fold(0, |sum: u64, term| sum.saturating_add(term.weight));
                comparison.holds(sum, *bound)
            }
            Condition::Holds(expression) => structure.holds(expression, moment.state),
            Condition::Not(inside) => !inside.holds(structure, moment),
            Condition::And(parts) => parts.iter().all(|part| part.holds(structure, moment)),
            Condition::Or(parts) => parts.iter().any(|part| part.holds(structure, moment)),
        }
    }
}

/// A summand that counts if a counter is at one of the given locations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Term {
    /// The value to add.
    pub weight: u64,
    /// The counter.
    pub counter: CounterId,
    /// The locations, ascending.
    pub locations: Vec<LocationId>,
}

/// A named property of a program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Query {
    /// Its name in the model.
    pub name: String,
    /// The requirement.
    pub demand: Demand,
}

/// A requirement on the runs of a program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Demand {
    /// Safety: no reachable state satisfies the condition, including the initial states.
    Never(Condition),
    /// Liveness: every maximal run has a state that satisfies the condition, possibly its first.
    Eventually(Condition),
    /// A state that satisfies the condition remains reachable.
    Recoverable {
        /// The condition that must remain reachable.
        condition: Condition,
        /// Whether this applies to all reachable states, rather than only until the condition first holds.
        is_always: bool,
    },
}

impl Demand {
    /// Returns the condition that must be avoided or reached.
    pub fn condition(&self) -> &Condition {
        match self {
            Demand::Never(condition)
            | Demand::Eventually(condition)
            | Demand::Recoverable { condition, .. } => condition,
        }
    }

    /// Calls `each` with every expression of the condition.
    pub fn each_expression<'c>(&'c mut self, each: &mut impl FnMut(&'c mut Expression)) {
        match self {
            Demand::Never(condition)
            | Demand::Eventually(condition)
            | Demand::Recoverable { condition, .. } => condition.each_expression(each),
        }
    }
}
