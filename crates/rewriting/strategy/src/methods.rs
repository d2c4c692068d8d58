//! The methods for all sizes, and the table of their allowances.
//!
//! A method is a file in this folder and a row of [`TABLE`]. It asks the [`Problem`] for a view, works until the budget
//! of its [`Turn`] is exhausted, and keeps what it has learned for its next turn. It returns only checked evidence.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::property::Goal;

use crate::problem::Problem;
use crate::task::{Attempt, Ending, Task};
use Properties::{All, Liveness, Safety};
use Start::{Each, Joint};

mod clauses;
mod equations;
mod exhaustive;
mod guided;
mod instances;
mod limits;
mod mona;
mod ranking;
mod sets;
mod sizes;
mod suspects;
mod types;

/// The number of rounds with default allowances.
pub(crate) const ROUNDS: usize = 6;

/// The allowance that leaves a method to its own limits.
pub(crate) const FULL: u64 = u64::MAX;

/// The methods in the order of their turns, with an allowance for each round; 0 means no turn. Round 0 is only for
/// properties of the architecture. `docs/internals/strategy.md` shows what each row is worth.
#[rustfmt::skip]
pub(crate) const TABLE: &[Row] = &[
    Row::search("instances",  Safety,   Joint(instances::safety),  [    0,  3_000,      0,  30_000,       0, FULL]),
    Row::search("lassos",     Liveness, Each(instances::liveness), [    0,  1_500,      0,  10_000,       0, FULL]),
    Row::prover("types",      Safety,   Each(types::start),        [    0,   FULL,      0,       0,       0, FULL]),
    Row::prover("mona",       Safety,   Each(mona::start),         [ FULL,   FULL,      0,       0,       0,    0]),
    Row::prover("equations",  All,      Joint(equations::start),   [    0,   FULL,   FULL,    FULL,    FULL,    0]),
    Row::prover("clauses",    Safety,   Joint(clauses::start),     [    0,    400,    600,   4_000,  25_000,    0]),
    Row::prover("control",    Safety,   Each(sets::control),       [2_000,  1_500, 30_000,  40_000,  70_000,    0]),
    Row::prover("sets",       Safety,   Each(sets::start),         [4_000,  1_500, 30_000,  60_000, 110_000,    0]),
    Row::prover("limits",     Liveness, Each(limits::start),       [    0,  2_000, 12_000,  40_000, 200_000,    0]),
    Row::prover("hints",      All,      Each(guided::hints),       [    0,  8_000,  8_000,  12_000,   8_000, 5_000]),
    Row::prover("ranking",    Liveness, Each(ranking::start),      [    0,  2_000,  6_000,  25_000,  80_000,    0]),
    Row::prover("orders",     Liveness, Each(guided::orders),      [    0,      0, 16_000,   6_000,       0,    0]),
    Row::prover("orders",     Safety,   Each(guided::orders),      [    0,      0,      0,  10_000,       0,    0]),
    Row::prover("projection", Liveness, Each(limits::control),     [    0, 12_000, 40_000,       0, 200_000,    0]),
    Row::search("exhaustive", All,      Joint(exhaustive::start),  [    0, 30_000,      0, 500_000,       0, FULL]),
    Row::search("suspects",   Safety,   Each(suspects::start),     [    0,      0, 50_000,       0,       0, FULL]),
    Row::prover("linear",     Safety,   Each(sets::linear),        [    0,      0, 32_000,  20_000,  20_000,    0]),
    Row::search("sizes",      All,      Each(sizes::start),        [    0,      0,      0,  80_000,       0, FULL]),
    Row::search("ic3",        Safety,   Each(sizes::ic3),          [    0,      0,      0,       0,  80_000, FULL]),
];

/// A method that works on one property. A closure is one, and its captured variables are its state.
pub(crate) type Method<'p, 's> = Box<dyn FnMut(&mut Task<'s>, &Turn<'_>) -> Attempt + 'p>;

/// A method that works on several properties at once. It gets all tasks and the positions of those that are due, and
/// returns one result for each of the latter.
pub(crate) type JointMethod<'p, 's> =
    Box<dyn FnMut(&mut [Task<'s>], &[usize], &Turn<'_>) -> Result<Vec<Attempt>, Ending> + 'p>;

/// The limits of one turn.
pub(crate) struct Turn<'a> {
    /// The budget. For a prover, its work limit is the allowance.
    pub(crate) budget: &'a Budget,
    /// The round.
    pub(crate) round: usize,
    /// For a search, the allowance.
    pub(crate) states: usize,
    /// Whether the method may get no further turn, so that it should say why it has failed.
    pub(crate) is_last: bool,
}

/// One method in the table.
pub(crate) struct Row {
    /// The name in `--verbose`, in JSON and in `--skip`.
    pub(crate) name: &'static str,
    pub(crate) role: Role,
    pub(crate) properties: Properties,
    pub(crate) start: Start,
    pub(crate) allowances: [u64; ROUNDS],
}

/// The purpose of a method, which determines the unit of its allowances.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    /// It searches for proofs. Its unit is the budget check, and `--time-limit` gives it further rounds.
    Prover,
    /// It searches instances. Its unit is the state, and `--max-states` sets its own limit.
    Search,
}

/// The properties to which a method applies.
#[derive(Clone, Copy)]
pub(crate) enum Properties {
    Safety,
    Liveness,
    All,
}

/// The function that creates the state of a method.
#[derive(Clone, Copy)]
pub(crate) enum Start {
    /// Each property has its own state and allowance.
    Each(for<'p, 's> fn(&'p Problem<'s>) -> Method<'p, 's>),
    /// The properties share them.
    Joint(for<'p, 's> fn(&'p Problem<'s>) -> JointMethod<'p, 's>),
}

impl Row {
    const fn prover(
        name: &'static str,
        properties: Properties,
        start: Start,
        allowances: [u64; ROUNDS],
    ) -> Row {
        Row { name, role: Role::Prover, properties, start, allowances }
    }

    const fn search(
        name: &'static str,
        properties: Properties,
        start: Start,
        allowances: [u64; ROUNDS],
    ) -> Row {
        Row { name, role: Role::Search, properties, start, allowances }
    }

    /// Whether the method applies to this kind of property.
    pub(crate) fn applies_to(&self, goal: &Goal) -> bool {
        match goal {
            Goal::Safety(_) => matches!(self.properties, Safety | All),
            Goal::Temporal(temporal) => {
                matches!(self.properties, Liveness | All) && temporal.goal().is_some()
            }
        }
    }
}
