//! Searches for a lasso whose cycle repeats at later times, in a model whose clock keeps every state from recurring.
//!
//! The search runs on the [normal forms](Clock::normalize) of the states, in an instance whose bound no time reaches. A
//! counterexample is lifted to real times and rechecked, and then again in an instance that is just large enough.

use itertools::Itertools;
use paramcheck_checker::Status;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Reason, Unknown};
use paramcheck_rewriting_protocol::clocks::{Abstraction, Clock};
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::model::{Pinned, Protocol};
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::bounds::MAX_NUMBER;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_successors::interpreted::Interpreted;
use paramcheck_rewriting_unfolding::unfold::unfold;

use super::unobserved::extended;
use crate::encoded::{Run, Violated};
use crate::safety::{Counterexample, Found, no_system, not_built};
use crate::subject::{Invalid, Subject, obligations};
use crate::temporal::{Lasso, Refutation, check};

/// The search for one property.
pub struct ClockSearch<'a> {
    subject: Subject<'a>,
    temporal: &'a Temporal,
    abstraction: Abstraction,
    /// The protocol whose parameters start with only a few of the values that the large bound allows.
    pinned: Protocol,
}

impl<'a> ClockSearch<'a> {
    /// Returns the search, if the property is about lassos, and depends on a clock that can have a large bound.
    pub fn new(subject: Subject<'a>, goal: &'a Goal) -> Option<Self> {
        let Goal::Temporal(temporal) = goal else { return None };
        if temporal.is_possibility() || !subject.can_intern() {
            return None;
        }

        let protocol = subject.protocol;
        let unobserved = protocol.unobserved(goal.conditions());
        let mut clocks = protocol.clocks(goal.ideal_conditions());
        let bounded = &protocol.architecture.bounded;
        clocks.retain(|clock| bounded[type_position(protocol, clock)].max_bound == MAX_NUMBER);
        if clocks.iter().all(|clock| unobserved.contains(&clock.now)) {
            return None;
        }

        let pinned = protocol.with_pinned(Pinned::Large);
        Some(ClockSearch { subject, temporal, abstraction: Abstraction { clocks, unobserved }, pinned })
    }

    /// Returns the instance of `tree` with this `bound` for the types of the clocks.
    pub fn with_bound(&self, tree: &RewritingTree, bound: usize) -> RewritingTree {
        let system = self.subject.architecture();
        let mut bounds = system.bounds(tree);
        for clock in &self.abstraction.clocks {
            let own = &mut bounds[type_position(self.subject.protocol, clock)];
            *own = bound.max(*own);
        }
        system.rebounded(tree, &bounds)
    }

    /// Searches the instance of `tree` without a bound on time. A proof means only that this search has failed.
    pub fn run(&self, tree: &RewritingTree, limits: &Limits<'_>) -> Result<Found<Violated>, Invalid> {
        let unknown = |why| Ok(Ok(Status::Unknown(why)));
        let net = unfold(self.subject.architecture(), &self.with_bound(tree, MAX_NUMBER));
        let subject = Subject { protocol: &self.pinned, ..self.subject };
        let instance = match subject.represented(&net, None, limits.budget) {
            Ok(instance) => instance,
            Err(reason) => return unknown(not_built(reason)),
        };
        let obligations = match obligations(&instance, self.temporal)? {
            Ok(obligations) => obligations,
            Err(reason) => return unknown(not_built(reason)),
        };
        let mut system = match Interpreted::new(&instance, limits.max_states, limits.budget) {
            Ok(system) => system,
            Err(reason) => {
                return no_system(reason).map_or(Err(Invalid::InitialFault(None)), unknown);
            }
        };
        system.abstraction = self.abstraction.clone();

        let assumption = self.subject.assumption();
        match check(&instance, &system, &obligations, &assumption, limits).status {
            Ok(Status::Violated(found)) => self.fitted(tree, &instance, &found, limits),
            Ok(Status::Proved(())) => Ok(Ok(Status::Proved(()))),
            Ok(Status::Unknown(why)) => unknown(why),
            Err(bug) => Ok(Err(bug)),
        }
    }

    /// Returns a counterexample that was `found` in the `large` instance, in one whose bound is close to its numbers.
    fn fitted(
        &self,
        tree: &RewritingTree,
        large: &Instance<'_>,
        found: &Refutation,
        limits: &Limits<'_>,
    ) -> Result<Found<Violated>, Invalid> {
        let budget = &limits.budget.for_evidence();
        let assumption = self.subject.assumption();
        let candidates = [self.with_shorter_prefix(&Interpreter::new(large, budget), found), found.clone()];
        for candidate in candidates {
            // The steps that are enabled on the cycle must fit too.
            let greatest = self.latest_time(large, &candidate.lasso.run);
            for margin in (0..=greatest.max(1 << 30).ilog2()).map(|power| 1 << power) {
                let tree = self.with_bound(tree, MAX_NUMBER.min(greatest + margin));
                let net = unfold(self.subject.architecture(), &tree);
                let Ok(instance) = self.subject.represented(&net, Some(large.representation.clone()), budget)
                else {
                    break;
                };
                let Ok(obligations) = obligations(&instance, self.temporal)? else { break };

                let interpreter = &Interpreter::new(&instance, budget);
                if interpreter.is_initial(&candidate.lasso.run.initial) != Ok(true) {
                    continue;
                }
                match extended(interpreter, &[], &candidate, &obligations, &assumption) {
                    Ok(Some(lasso)) => {
                        return Ok(Ok(Status::Violated(Violated::new(&instance, Run::Lasso(lasso)))));
                    }
                    Ok(None) => {}
                    Err(stop) => return Ok(Ok(Status::Unknown(stop.into()))),
                }
            }
        }

        let text = "a counterexample was found, but its numbers are too large to recheck it";
        Ok(Ok(Status::Unknown(Unknown::new(Reason::Inconclusive, text))))
    }

    /// Lets the cycle begin as early as possible. The search does not identify an initial state with its normal form.
    fn with_shorter_prefix(&self, interpreter: &Interpreter<'_>, found: &Refutation) -> Refutation {
        let mut shorter = found.clone();
        let Lasso { run, loop_from: Some(from) } = &mut shorter.lasso else { return shorter };
        let states =
            found.lasso.run.states().map(|state| self.abstraction.key(interpreter, state)).collect_vec();
        while *from > 0
            && states[*from - 1] == states[run.steps.len() - 1]
            && run.steps[*from - 1].origin == run.steps[run.steps.len() - 1].origin
        {
            *from -= 1;
            run.steps.pop();
        }
        shorter
    }

    /// Returns the greatest time in a run.
    fn latest_time(&self, instance: &Instance<'_>, run: &Counterexample) -> usize {
        let is_time = |variable| self.abstraction.clocks.iter().any(|clock| clock.times.contains(variable));
        let slots =
            instance.slots.indices().filter(|id| is_time(&instance.slots[*id].variable)).collect_vec();
        let latest = run.states().flat_map(|state| slots.iter().map(|slot| state[*slot])).max();
        usize::try_from(latest.expect("a clock has a slot")).expect("an interned number is its value")
    }
}

/// Returns the position of the type of a clock among the bounded types.
fn type_position(protocol: &Protocol, clock: &Clock) -> usize {
    let ty = protocol.variables[clock.now].ty.component();
    let position = protocol.architecture.bounded.iter().position(|bounded| Some(bounded.ty) == ty);
    position.expect("a clock is a natural number")
}
