//! Live properties of one given instance: the search for fair cycles, with every lasso rechecked.
//!
//! That a property holds is the search's word, as it is the explorer's of an error; it is not rechecked.

use std::time::{Duration, Instant};

use paramcheck_model::live::{Fairness, NamedLive, Strength};
use paramcheck_model::system::System;
use paramcheck_nets::explore::fair::{self, Graph, Lasso, Outcome, Refusal};
use paramcheck_nets::instance::net::Net;
use paramcheck_process::semantics::network::Incomplete;
use paramcheck_text::limits::{Budget, Stop};

use super::{Level, below, granted, strongest};
use crate::process::{Answer, Explored, NATIVE, NoAnswer, ProcessProof};
use crate::{InternalBug, Status};

/// An instance that is asked about live properties. Its markings are kept from one question to the next.
pub struct LiveInstance<'a> {
    system: &'a System,
    net: &'a Net,
    graph: Graph<'a>,
    max_states: usize,
    elapsed: Duration,
}

impl<'a> LiveInstance<'a> {
    /// `net`, an instance of `system`, of which `max_states` markings may be visited.
    pub fn new(system: &'a System, net: &'a Net, max_states: usize) -> Self {
        LiveInstance { system, net, graph: Graph::new(net, max_states), max_states, elapsed: Duration::ZERO }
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

    /// The answer under `choice`, and the rung that it is about: where the property holds, the least that was seen
    /// to suffice.
    ///
    /// # Errors
    /// As [`LiveInstance::search`].
    pub fn decide(
        &mut self,
        live: &NamedLive,
        choice: Option<Level>,
        budget: &Budget,
    ) -> Result<(Answer<Lasso>, Strength), InternalBug> {
        let begin = Instant::now();
        let mut rung = granted(choice, &self.system.fairness);
        let (steps, status) = match self.search(live, &rung, budget)? {
            Outcome::Holds => {
                let mut below = below(choice, &self.system.fairness).into_iter();
                rung = below
                    .find(|less| self.graph.search(&live.form, less, budget) == Outcome::Holds)
                    .unwrap_or(rung);
                (None, Status::Proved(ProcessProof::Explored))
            }
            Outcome::Violated(lasso) => (Some(lasso.trace.steps.len()), Status::Violated(lasso)),
            Outcome::StateLimit => {
                (None, Status::Unknown(NoAnswer::Incomplete(Incomplete::States(self.max_states))))
            }
            Outcome::Stopped(stop) => (None, Status::Unknown(stop.into())),
        };
        let (verifier, elapsed) = (NATIVE.to_owned(), begin.elapsed());
        self.elapsed += elapsed;
        Ok((
            Answer { verifier, status, steps, elapsed, memory: None, transcript: String::new() },
            strongest(&rung),
        ))
    }

    /// What was explored for the answers so far.
    pub fn explored(&self) -> Explored {
        let (states, transitions) = (self.graph.states(), Some(self.graph.steps()));
        Explored { states, transitions, is_complete: self.graph.is_complete(), elapsed: self.elapsed }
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
