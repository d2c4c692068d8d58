//! Safety properties of one instance, decided on the Petri net of the trivial expansion.
//!
//! The net is an encoding of the same transition system as in [`safety`](super::safety). It is the faster one: by far on
//! the dining philosophers, and by less on a model with global guards, such as `szymanski.rws`. Every firing sequence is
//! rechecked.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_checker::Status;
use paramcheck_checker::verifiers::Verifier;
use paramcheck_checker::{Finding, not_encoded};
use paramcheck_explicit::breadth_first::End;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::Failure;
use paramcheck_interface::{Bug, Reason, Unknown};
use paramcheck_program::program::Program;
use paramcheck_reference::Schedule;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_successors::export::instance::{decode, encode};
use paramcheck_rewriting_successors::export::query::query_of_error;
use paramcheck_rewriting_successors::nets::system::Reach;
use paramcheck_rewriting_successors::nets::system::search::{Reduction, Until, explore_net};
use paramcheck_rewriting_successors::nets::system::trace::Trace;
use paramcheck_rewriting_translation::expansion::Expansion;
use paramcheck_rewriting_translation::expansion::TrivialExpansion;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::unfold;

use crate::encoded::{Run, Violated, Wanted};
use crate::recheck::recheck;
use crate::safety::{Counterexample, Searched, not_built};
use crate::subject::Subject;

/// An instance as a net of the trivial expansion.
pub struct ExpansionNet<'a> {
    /// The model.
    pub subject: Subject<'a>,
    /// Its trivial expansion.
    pub expansion: &'a TrivialExpansion,
    /// The instance.
    pub net: Net,
}

impl ExpansionNet<'_> {
    /// Returns the error conditions of properties that the expansion can express.
    pub(crate) fn errors(&self, wanted: &[Wanted<'_>]) -> Vec<NamedError> {
        let errors = wanted.iter().map(|wanted| self.subject.net_error(wanted.property, wanted.violation));
        errors.collect::<Option<_>>().expect("the net was chosen for these properties")
    }

    /// Converts a firing sequence that has been rechecked to a run of the model. A counterexample must not be lost, so there
    /// is no budget. The inner error means that the instance is too large.
    pub fn counterexample(&self, trace: &Trace) -> Result<Result<Violated, Unknown>, Bug> {
        let tree = Expansion::project(self.subject.protocol, self.net.tree());
        let architecture = &unfold(self.subject.architecture(), &tree);
        let budget = &Budget::unlimited();
        let instance = &match self.subject.instance(architecture, budget) {
            Ok(instance) => instance,
            Err(reason) => return Ok(Err(not_built(reason))),
        };

        // The variables that the expansion omits keep any of their initial values.
        let invalid = || Bug::new("a firing sequence of the expansion is not a run of the model");
        let interpreter = Interpreter::new(instance, budget);
        let mut initial = None;
        let partial = instance.with_marking(interpreter.partial(), &trace.markings[0]);
        interpreter
            .initial_states(&partial, &mut |state| {
                initial = Some(state);
                false
            })
            .map_err(|_| invalid())?;
        let initial =
            initial.filter(|state| interpreter.is_initial(state) == Ok(true)).ok_or_else(invalid)?;

        let mut run = Counterexample { initial, steps: Vec::new() };
        for transition in &trace.steps {
            run.steps.push(self.expansion.step(instance, run.last(), transition).ok_or_else(invalid)?);
        }
        Ok(Ok(Violated::new(instance, Run::Steps(run))))
    }
}

/// Searches for a counterexample to each property. Without properties, it visits all reachable markings.
pub(crate) fn search(
    instance: &ExpansionNet<'_>,
    wanted: &[Wanted<'_>],
    reduction: Reduction,
    limits: &Limits<'_>,
) -> Searched<Violated> {
    let system = &*instance.expansion.system;
    let net = &instance.net;
    let errors = instance.errors(wanted);

    let formulas = errors.iter().map(|error| &error.formula).collect_vec();
    let until = if errors.is_empty() { Until::Exhausted } else { Until::Reached };
    let explored = explore_net(system, net, &formulas, reduction, limits, until);
    let incomplete = match explored.end {
        End::Exhausted | End::Reached => None,
        End::Undecided => Some(undecided()),
        End::StateLimit | End::TooLarge => Some(Unknown::state_limit(limits.max_states)),
        End::Stopped(stop) => Some(stop.into()),
    };
    let found = errors.iter().zip(&explored.errors).enumerate().map(|(position, (error, reach))| {
        if let Some(trace) = &reach.trace {
            recheck(system, net, error, trace)?;
            Ok(instance.counterexample(trace)?.map_or_else(Status::Unknown, Status::Violated))
        } else if reach.count > 0 && !matches!(explored.end, End::Stopped(_)) {
            Err(Bug::new(format!("`{}` is reached without a trace", error.name)))
        } else if explored.reach(position) == Reach::Unreached {
            Ok(Status::Proved(()))
        } else {
            Ok(Status::Unknown(incomplete.clone().unwrap_or_else(undecided)))
        }
    });
    Searched {
        found: found.collect(),
        states: explored.states,
        transitions: explored.transitions,
        deadlocks: explored.dead.saturating_sub(explored.terminated),
        terminated: explored.terminated,
        faulty: 0,
        depth: explored.depth,
        incomplete,
        families: explored.families,
        is_partially_reduced: false,
        bits: explored.bits,
        peak_bytes: Some(explored.peak_bytes),
    }
}

fn undecided() -> Unknown {
    Unknown::new(Reason::Inconclusive, "the error condition is too expensive to evaluate in some states")
}

/// Decides a property of an instance of the model `name` with another verifier.
pub(crate) fn run_verifier(
    verifier: &Verifier<'_>,
    name: &str,
    instance: &ExpansionNet<'_>,
    wanted: Wanted<'_>,
    budget: &Budget,
) -> Finding<Violated> {
    let system = &*instance.expansion.system;
    let net = &instance.net;
    let error = &instance.errors(&[wanted])[0];

    let (structure, query) = &match (encode(system, net), query_of_error(system, net, error)) {
        (Ok(structure), Ok(query)) => (structure, query),
        (Err(why), _) => return Finding::unknown(not_encoded(why)),
        (_, Err(why)) => return Finding::unsupported(why),
    };
    verifier.decide(&Program { model: name, structure, query, schedule: Schedule::Any }, budget, |run| {
        let trace = decode(net, run).ok_or_else(|| Bug::new("the instance has no such step"))?;
        recheck(system, net, error, &trace)?;
        instance
            .counterexample(&trace)?
            .map_err(|limit| Failure::unsupported(limit.text, "select a smaller instance"))
    })
}
