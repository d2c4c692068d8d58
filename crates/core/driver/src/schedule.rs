//! The scheduler for fixed sizes: methods take turns in the order of a table, each with a limit on its work.
//!
//! The limits count work and not time, so the same input always gives the same result. The tables are next to their
//! methods: in `check::strategy` for one finite system, and in `paramcheck_checker::counting` for `explore`. The
//! methods for all sizes have their own scheduler, `paramcheck_rewriting_strategy::schedule`.

use std::ops::ControlFlow;

use paramcheck_interface::{Options, states_per_turn};

/// One row of a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Turn<M> {
    /// The method.
    pub method: M,
    /// The limit, in the method's unit of work. Without one, the method's own limits apply.
    pub work: Option<u64>,
}

impl<M> Turn<M> {
    /// Creates a turn with a limit.
    pub const fn limited(method: M, work: u64) -> Self {
        Turn { method, work: Some(work) }
    }

    /// Creates a turn in which the method runs up to its own limits.
    pub const fn full(method: M) -> Self {
        Turn { method, work: None }
    }
}

/// Calls `take` on the turns of `table`, until it breaks with a result or the table ends.
///
/// # Errors
/// The first error of `take`.
pub fn take_turns<M: Copy, T, E>(
    table: &[Turn<M>],
    mut take: impl FnMut(Turn<M>) -> Result<ControlFlow<T>, E>,
) -> Result<Option<T>, E> {
    for &turn in table {
        if let ControlFlow::Break(result) = take(turn)? {
            return Ok(Some(result));
        }
    }
    Ok(None)
}

/// An engine for one concrete system.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Method {
    /// Explicit search. Its unit of work is a state of a small system.
    Explicit,
    /// The same engine, but it expands the states with a new combination of values first.
    Novelty,
    /// Random runs.
    Random,
    /// Binary decision diagrams.
    Diagrams,
    /// IC3.
    Ic3,
    /// Compositional minimization.
    Compositional,
    /// Z3, if it is installed. Its unit of work is an attempt, each with twice the limit of the previous one.
    Z3,
}

impl Method {
    /// Parses a value of `--engine`. Returns `None` if it is not a built-in engine.
    pub fn named(name: &str) -> Option<Method> {
        let methods =
            [Method::Explicit, Method::Random, Method::Diagrams, Method::Ic3, Method::Compositional];
        methods.into_iter().find(|method| method.name() == name)
    }

    /// Returns the value of `--engine`.
    pub const fn name(self) -> &'static str {
        match self {
            Method::Explicit | Method::Novelty => "explicit",
            Method::Random => "random",
            Method::Diagrams => "bdd",
            Method::Ic3 => "ic3",
            Method::Compositional => "compositional",
            Method::Z3 => "z3",
        }
    }
}

/// The least work that diagrams get for each agent. Even a diagram of linear size needs this much.
const WORK_PER_AGENT: u64 = 4_000;

/// The limits up to which a turn of explicit search or of IC3 is only a first try.
const BRIEF_STATES: u64 = 200_000;
const BRIEF_IC3_WORK: u64 = 1 << 21;

/// The number of agents up to which explicit search usually wins, so that IC3 gets less work for its first try.
const FEW_AGENTS: usize = 10;

impl Turn<Method> {
    /// Returns `options` with the limit of this turn, for a system with this many `agents`.
    pub fn options<'a>(self, options: &Options<'a>, agents: usize) -> Options<'a> {
        let Some(work) = self.work else { return *options };
        match self.method {
            // A state of a large system has more successors, and each is longer. Few such systems are small enough.
            Method::Explicit if work <= BRIEF_STATES => {
                let states = states_per_turn(states_per_turn(work as usize, agents), agents);
                Options { max_states: Some(states), is_by_novelty: false, ..*options }
            }
            Method::Ic3 if work <= BRIEF_IC3_WORK && agents <= FEW_AGENTS => {
                Options { max_work: Some(work / 2), ..*options }
            }
            Method::Explicit | Method::Novelty => Options {
                max_states: Some(states_per_turn(work as usize, agents)),
                is_by_novelty: self.method == Method::Novelty,
                ..*options
            },
            Method::Diagrams => {
                Options { max_work: Some(work.max(WORK_PER_AGENT * agents as u64)), ..*options }
            }
            Method::Random | Method::Ic3 | Method::Compositional | Method::Z3 => {
                Options { max_work: Some(work), ..*options }
            }
        }
    }
}
