//! The reasons why a system or a property cannot be written as a program.

use paramcheck_emulation::expression::define::TooLarge;
use paramcheck_labs::number::Fault;
use paramcheck_text::limits::Stop;

use crate::Unfit;

/// The maximum number of triples.
pub(super) const MAX_TRIPLES: usize = 20_000;

impl From<TooLarge> for NotProgrammed {
    fn from(_: TooLarge) -> Self {
        NotProgrammed::TooLarge
    }
}

/// Why a system or a question is no program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotProgrammed {
    /// It is too large.
    #[error("the program would be too large")]
    TooLarge,
    /// The formula of the property is, once its quantifiers are written out.
    #[error(
        "the formula of the property has too many parts: its quantifiers stand for each combination of agents"
    )]
    Formula,
    /// An action assigns a variable that agents of its kind do not have.
    #[error("an action assigns a variable that agents of its kind do not have")]
    NoVariable,
    /// Choices have too many values.
    #[error("there would be more than {MAX_TRIPLES} ways to choose: give `[lo..hi]` and `pick` fewer values")]
    Choices,
    /// A function of a C program would be called.
    #[error("the system calls functions of a C program")]
    Foreign,
    /// An assumption has no value.
    #[error("an assumption has no value: {0}")]
    Assumption(Fault),
    /// What can still be reached is no question about bounded runs.
    #[error("what can still be reached says nothing of bounded runs")]
    Unbounded,
    /// A scope that stays open for ever is neither reached nor avoided.
    #[error(
        "whether a scope stays open for ever is no question to other verifiers: bound the runs with --max-steps, or use \
         `between … and`"
    )]
    StaysOpen,
    /// Programs have no temporal formulas.
    #[error("`ltl` is not written for other verifiers: this program decides it itself, without --engine")]
    Temporal,
    /// A limit of the run was reached.
    #[error("{0}")]
    Stopped(Stop),
}

impl From<Unfit> for NotProgrammed {
    fn from(reason: Unfit) -> Self {
        match reason {
            Unfit::Foreign => NotProgrammed::Foreign,
            Unfit::Formula => NotProgrammed::Formula,
            Unfit::Stopped(stop) => NotProgrammed::Stopped(stop),
            Unfit::Assumption(fault) => NotProgrammed::Assumption(fault),
            Unfit::Unbounded => NotProgrammed::Unbounded,
            Unfit::TooLarge | Unfit::NoInitialState | Unfit::NotFound(_) | Unfit::NoRoom => {
                NotProgrammed::TooLarge
            }
        }
    }
}
