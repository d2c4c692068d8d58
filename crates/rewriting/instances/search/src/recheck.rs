//! The recheck of a counterexample: its trace is replayed on the reference semantics, and the error condition
//! is evaluated in its last state.
//!
//! Every trace, whether from bounded exploration, exhaustive exploration or another verifier, goes through
//! [`recheck`] before it is reported. The recheck uses no code of the search.

use paramcheck_interface::Bug;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_successors::nets::system::trace::{Trace, replay};
use paramcheck_rewriting_unfolding::marking::evaluate;
use paramcheck_rewriting_unfolding::net::Net;

/// Checks that `trace` is a firing sequence of `net`, an instance of `system`, to a marking in `error`.
///
/// # Errors
/// It is not.
pub fn recheck(system: &System, net: &Net, error: &NamedError, trace: &Trace) -> Result<(), Bug> {
    let invalid = |why: &str| Bug::new(format!("the trace to `{}` {why}", error.name));
    let end = replay(net, trace).map_err(|why| invalid(&format!("does not replay: {why}")))?;
    match evaluate(system, net, &error.formula, &end) {
        Some(true) => Ok(()),
        Some(false) => Err(invalid("replays, but does not end in the error")),
        None => Err(invalid("replays, but the error condition is too expensive to evaluate at its end")),
    }
}

#[cfg(test)]
mod tests;
