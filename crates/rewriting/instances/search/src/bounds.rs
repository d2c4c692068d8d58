//! Keeps the bounds on infinite types from causing a verdict. `docs/internals/numbers.md` has the argument.
//!
//! The condition `deadlock` of an instance includes every deadlock of the model that fits the bounds, so a proof needs no
//! further check. It also includes *doubtful* states, in which a value beyond the bounds may enable a step.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_checker::Status;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Reason, Unknown};
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::model::{Expr, Protocol};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_successors::nets::system::search::Reduction;

use super::safety::{Searched, Violation, search};
use super::system::Searchable;

/// The result for an instance whose only counterexamples end in doubtful states.
pub(crate) fn doubtful_deadlock() -> Unknown {
    Unknown::new(
        Reason::Inconclusive,
        "a reachable state has no step within the bounds, but a further value may enable one",
    )
}

/// Whether `state` may violate a property only because of the bounds.
///
/// # Errors
/// The interpreter's budget is exhausted.
pub fn is_doubtful(
    interpreter: &Interpreter<'_>,
    violation: &Violation,
    state: &State,
) -> Result<bool, Stop> {
    match violation.condition().and_then(|error| interpreter.instance.protocol.doubt_about(error)) {
        Some(doubt) => Ok(interpreter.holds(&doubt, state)? != Ok(false)),
        None => Ok(false),
    }
}

/// Returns the states of `violation` that are not doubtful, unless there can be no doubt.
pub(crate) fn certain(protocol: &Protocol, violation: &Violation) -> Option<Violation> {
    let error = violation.condition()?;
    let doubt = protocol.doubt_about(error)?;
    Some(Violation::Condition(Expr::all(vec![doubt.negated(), error.clone()], error.span)))
}

/// Calls `search` on `violations`, and also on their certain parts. Only the latter yield counterexamples.
pub(crate) fn without_doubtful(
    protocol: &Protocol,
    violations: &[&Violation],
    search: impl FnOnce(&[&Violation]) -> Searched,
) -> Searched {
    let parts = violations.iter().map(|violation| certain(protocol, violation)).collect_vec();
    let mut searched = search(&violations.iter().copied().chain(parts.iter().flatten()).collect_vec());

    let further = searched.found.split_off(violations.len());
    for (position, found) in parts.iter().positions(Option::is_some).zip_eq(further) {
        if let Ok(Status::Violated(_)) = searched.found[position] {
            searched.found[position] = match found {
                Ok(Status::Proved(())) => Ok(Status::Unknown(doubtful_deadlock())),
                other => other,
            };
        }
    }
    searched
}

/// Whether a search shows that the instance has all runs that the model has with its components.
pub(crate) fn has_all_runs(instance: &Instance<'_>, system: &dyn Searchable, limits: &Limits<'_>) -> bool {
    let value_sorts = &instance.protocol.value_sorts;
    !value_sorts.has_free_start
        && (value_sorts.computed_starts.is_empty() || !system.starts().is_empty())
        && value_sorts.open.clone().is_none_or(|open| {
            let searched =
                search(instance, system, &[&Violation::Condition(open)], Reduction::default(), limits);
            matches!(searched.found[..], [Ok(Status::Proved(()))])
        })
}
