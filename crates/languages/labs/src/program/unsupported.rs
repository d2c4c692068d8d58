//! The reasons why a system or a property cannot be explored, or cannot be written as a program.

use paramcheck_base::limits::Stop;
use paramcheck_program::expression::define::TooLarge;

use crate::syntax::number::Fault;

/// The maximum number of triples of a program, which has one for each combination of choices.
pub(crate) const MAX_CHOICES: usize = 20_000;

/// The greatest bound on steps that a program can have.
pub(crate) const MAX_STEPS: usize = 1 << 20;

/// The reason why there is no state space, no verdict or no program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unsupported {
    /// The system has too many triples, tuples or expressions.
    #[error("the program would be too large")]
    TooLarge,
    /// The formula is too large once its quantifiers are expanded.
    #[error("the property is too large once its quantifiers are expanded over all combinations of agents")]
    Formula,
    /// A function of a C program would be called.
    #[error("the system calls functions of a C program")]
    Foreign,
    /// The assumptions are unsatisfiable.
    #[error("no initial state satisfies the assumptions")]
    NoInitialState,
    /// An assumption causes a runtime error.
    #[error("an assumption causes a runtime error: {0}")]
    Assumption(Fault),
    /// This number of random samples was drawn, and each violated an assumption.
    #[error("none of {0} random initial states satisfies the assumptions")]
    NotFound(usize),
    /// The property has no meaning for bounded runs.
    #[error("this kind of property is not defined for bounded runs")]
    Unbounded,
    /// A limit was reached.
    #[error("{0}")]
    Stopped(Stop),
    /// A value is outside of the set that the value analysis computed, which is a bug.
    #[error("internal error: a value is outside the range that the value analysis computed")]
    NoRoom,
    /// A program would assign a variable that the agent does not have.
    #[error("an action assigns a variable that agents of its kind do not have")]
    NoVariable,
    /// A program would have too many triples for the choices.
    #[error(
        "there would be more than {MAX_CHOICES} combinations of choices: give `[lo..hi]` and `pick` fewer values"
    )]
    Choices,
    /// The bound on steps is too large for a program.
    #[error("--max-steps exceeds {MAX_STEPS}")]
    Steps,
    /// A program cannot express that a scope stays open forever.
    #[error("a scope that may stay open can only be translated with --max-steps")]
    StaysOpen,
    /// Programs have no temporal formulas.
    #[error("`ltl` properties cannot be translated to this format")]
    Temporal,
    /// Scopes have no formula in MCL.
    #[error(
        "scoped properties cannot be translated to MCL: use `always`, `finally`, `fairly` or `fairly_inf`"
    )]
    Scope,
}

impl From<Stop> for Unsupported {
    fn from(stop: Stop) -> Self {
        Unsupported::Stopped(stop)
    }
}

impl From<TooLarge> for Unsupported {
    fn from(_: TooLarge) -> Self {
        Unsupported::TooLarge
    }
}
