//! Live properties of one given instance: the search for fair cycles, with every lasso rechecked.
//!
//! That a property holds is the search's word, as it is the explorer's of an error; it is not rechecked.

use paramcheck_interface::Bug;
use paramcheck_model::live::{Fairness, NamedLiveness};
use paramcheck_model::system::System;
use paramcheck_nets::instance::net::Net;
use paramcheck_nets::system::fair::{self, Lasso, Outcome, Rejection, StateSpace};
use paramcheck_text::limits::{Budget, Stop};

/// Decides whether `net`, an instance of `system` with the state space `space`, has `live` under `fairness`.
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

/// Checks a lasso that the search found, also a moment after the budget has ended.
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
