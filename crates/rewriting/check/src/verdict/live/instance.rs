//! Liveness properties of a single instance: a search for fair cycles.
//!
//! Every lasso is rechecked. As with the exploration of safety properties, the result that a property holds
//! is not rechecked.

use paramcheck_interface::Bug;
use paramcheck_rewriting_engine::nets::system::fair::{
    Lasso, Outcome, Rejection, StateSpace, {self},
};
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_model::live::{Fairness, NamedLiveness};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::{Budget, Stop};

/// Decides whether `net`, an instance of `system` with the state space `space`, satisfies `live` under
/// `fairness`.
///
/// # Errors
/// A lasso fails its recheck.
pub fn search_instance(
    system: &System,
    net: &Net,
    space: &mut StateSpace<'_>,
    live: &NamedLiveness,
    fairness: &Fairness,
    budget: &Budget,
) -> Result<Outcome, Bug> {
    let outcome = space.search(&live.form, fairness, budget);
    let Outcome::Violated(lasso) = &outcome else { return Ok(outcome) };
    Ok(recheck(system, net, live, fairness, lasso, budget)?
        .map_or_else(|stop| Outcome::Unknown(stop.into()), |()| outcome))
}

/// Rechecks a lasso, using the grace period for evidence if the budget is exhausted.
pub(super) fn recheck(
    system: &System,
    net: &Net,
    live: &NamedLiveness,
    fairness: &Fairness,
    lasso: &Lasso,
    budget: &Budget,
) -> Result<Result<(), Stop>, Bug> {
    let check = |budget: &_| match fair::check(system, net, &live.form, fairness, lasso, usize::MAX, budget) {
        Ok(()) => Ok(Ok(())),
        Err(Rejection::Stopped(stop)) => Ok(Err(stop)),
        Err(why) => Err(Bug::new(format!("the lasso for `{}` is rejected: {why}", live.name))),
    };
    if check(budget)?.is_ok() { Ok(Ok(())) } else { check(&budget.for_evidence()) }
}
