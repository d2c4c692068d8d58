//! A plain interpreter on the syntax tree of rewriting systems, and its [`comparison`] with the lowered model.
//!
//! Engines, certificate checkers and the reference semantics all start from the lowered model, so none of them can
//! notice that lowering has changed the meaning of a text. This interpreter shares only the parser with them. It
//! follows the description of the language in `docs/reference`, and keeps sets, records, ports, links and
//! `final` as they are written. No proof depends on it.
//!
//! | module | content |
//! | --- | --- |
//! | `value` | values and types |
//! | `declarations` | the items of a text, by name |
//! | `architecture` | the components, links and interactions of an instance |
//! | `state` | variables, assignments and initial states |
//! | `expression`, `formula` | expressions, and error conditions |
//! | `step` | actions, transitions, interactions and deadlocks |
//! | `sequential` | the values that the statements of a block see |
//! | `history` | definitions by `longer` |
//! | `liveness` | the state predicates of liveness properties |
//!
//! Natural numbers are integers, and sequences are lists. The bounds of an instance play no part in computing a value.
//! They only limit the enumeration of an infinite type, and select the steps whose results are kept.
//!
//! These modules must not use the lowered model: write new cases from the language reference. They check no types,
//! because they only see texts that lowering has accepted.

mod architecture;
mod arguments;
mod arrays;
pub mod comparison;
mod declarations;
mod expression;
mod formula;
mod history;
mod liveness;
mod loops;
mod sequential;
mod state;
mod step;
mod value;

use paramcheck_base::limits::Stop;

/// The reason why an evaluation has no result.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Halt {
    /// The model has a runtime error.
    Fault,
    /// The interpreter has no meaning for this construct, which is given as a noun phrase.
    Undefined(String),
    /// The parameter at this position has no value yet. Only the search for `arguments` sees this.
    Unbound(usize),
    /// A limit is reached. [`Stop::Work`] means that the instance is too large.
    Stopped(Stop),
}

type Outcome<T> = Result<T, Halt>;

const TOO_LARGE: Halt = Halt::Stopped(Stop::Work);

impl From<Stop> for Halt {
    fn from(stop: Stop) -> Self {
        Halt::Stopped(stop)
    }
}

fn undefined(kind: &str, name: &str) -> Halt {
    Halt::Undefined(format!("the {kind} `{name}`"))
}

/// Turns a runtime error into `None`.
fn unless_fault<T>(outcome: Outcome<T>) -> Outcome<Option<T>> {
    match outcome {
        Ok(value) => Ok(Some(value)),
        Err(Halt::Fault) => Ok(None),
        Err(other) => Err(other),
    }
}
