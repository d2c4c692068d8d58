//! Live properties of one given instance: the search for fair cycles, with every lasso rechecked.
//!
//! That a property holds is the search's word, as it is the explorer's of an error; it is not rechecked.

use paramcheck_model::live::{Fairness, NamedLive};
use paramcheck_model::system::System;
use paramcheck_nets::explore::fair::{self, Graph, Lasso, Outcome, Refusal};
use paramcheck_nets::instance::net::Net;
use paramcheck_text::limits::{Budget, Stop};

use crate::InternalBug;

/// An instance that is asked about live properties. Its markings are kept from one question to the next.
pub struct LiveInstance<'a> {
    system: &'a System,
    net: &'a Net,
    graph: Graph<'a>,
}

impl<'a> LiveInstance<'a> {
    /// `net`, an instance of `system`, of which `max_states` markings may be visited.
    pub fn new(system: &'a System, net: &'a Net, max_states: usize) -> Self {
        LiveInstance { system, net, graph: Graph::new(net, max_states) }
    }

    /// Whether the instance has `live` under `fairness`.
    ///
    /// # Errors
    /// A lasso does not stand up to its recheck.
    pub fn search(
        &mut self,
        live: &NamedLive,
        fairness: &Fairness,
        budget: &Budget,
    ) -> Result<Outcome, InternalBug> {
        let outcome = self.graph.search(&live.form, fairness, budget);
        let Outcome::Violated(lasso) = &outcome else { return Ok(outcome) };
        Ok(recheck(self.system, self.net, live, fairness, lasso, budget)?
            .map_or_else(Outcome::Stopped, |()| outcome))
    }

    /// The number of states that have been found so far.
    pub fn states(&self) -> usize {
        self.graph.states()
    }
}

/// Checks a lasso that the search found, also a moment after the budget has ended.
pub(super) fn recheck(
    system: &System,
    net: &Net,
    live: &NamedLive,
    fairness: &Fairness,
    lasso: &Lasso,
    budget: &Budget,
) -> Result<Result<(), Stop>, InternalBug> {
    let check = |budget: &_| match fair::check(system, net, &live.form, fairness, lasso, usize::MAX, budget) {
        Ok(()) => Ok(Ok(())),
        Err(Refusal::Stopped(stop)) => Ok(Err(stop)),
        Err(reason) => Err(InternalBug::Lasso { live: live.name.clone(), reason }),
    };
    if check(budget)?.is_ok() { Ok(Ok(())) } else { check(&budget.for_evidence()) }
}
