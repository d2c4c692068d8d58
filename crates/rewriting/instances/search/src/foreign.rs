//! Safety properties of one instance of a protocol, as queries for other verifiers.

use paramcheck_base::limits::Budget;
use paramcheck_checker::Finding;
use paramcheck_checker::Status;
use paramcheck_checker::verifiers::Verifier;
use paramcheck_explicit::result::Run;
use paramcheck_interface::Bug;
use paramcheck_program::program::Program;
use paramcheck_program::query::{Demand, Query};
use paramcheck_reference::Schedule;
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_successors::ground::error_condition;
use paramcheck_rewriting_successors::system::ProtocolSystem;
use paramcheck_rewriting_successors::triples::Triples;
use paramcheck_temporal::system::End;

use super::bounds::{certain, doubtful_deadlock};
use super::safety::{Counterexample, Violation, not_built, recheck};

/// Translates the safety property `name` to a query on the triples of an instance.
///
/// # Errors
/// The condition is too large, or the budget is exhausted.
pub fn query(
    instance: &Instance<'_>,
    triples: &Triples,
    name: &str,
    violation: &Violation,
    budget: &Budget,
) -> Result<Query, NotBuilt> {
    let condition = match violation {
        Violation::Fault => triples.fault(),
        Violation::Condition(error) => triples.error(error_condition(instance, error, budget)?),
    };
    Ok(Query { name: name.to_owned(), demand: Demand::Never(condition) })
}

/// Decides the safety property `name` with another verifier, and follows its counterexample on the reference
/// semantics.
pub fn run_verifier(
    verifier: &Verifier<'_>,
    instance: &Instance<'_>,
    system: &ProtocolSystem,
    name: &str,
    violation: &Violation,
    budget: &Budget,
) -> Finding<Counterexample> {
    let finding = run_within_bounds(verifier, instance, system, name, violation, budget);
    let (Ok(Status::Violated(_)), Some(certain)) = (&finding.status, certain(instance.protocol, violation))
    else {
        return finding;
    };

    // The counterexample may be due to the bounds, so ask for one that is not.
    let finding = run_within_bounds(verifier, instance, system, name, &certain, budget);
    if finding.is_proved() { Finding::unknown(doubtful_deadlock()) } else { finding }
}

/// Like [`run_verifier`], but a counterexample may end in a state that is a deadlock only because of the bounds.
fn run_within_bounds(
    verifier: &Verifier<'_>,
    instance: &Instance<'_>,
    system: &ProtocolSystem,
    name: &str,
    violation: &Violation,
    budget: &Budget,
) -> Finding<Counterexample> {
    let encoded = Triples::new(instance, &system.program, &system.commands, budget).and_then(|triples| {
        triples.check_enumerable()?;
        Ok((query(instance, &triples, name, violation, budget)?, triples))
    });
    let (query, Triples { structure, commands, .. }) = match &encoded {
        Ok(encoded) => encoded,
        Err(reason) => return Finding::unknown(not_built(reason.clone())),
    };
    let model = instance.protocol.architecture.name();
    verifier.decide(&Program { model, structure, query, schedule: Schedule::Any }, budget, |replayed| {
        let interpreter = Interpreter::new(instance, &budget.for_evidence());
        let actions = replayed.steps.iter().map(|step| Some(commands[*step] as _)).chain([None]);
        let positions = replayed.states.iter().zip(actions).map(|(state, action)| {
            Some((system.pack(&interpreter.canonical(&state.values.iter().copied().collect()))?, action))
        });
        let positions =
            positions.collect::<Option<_>>().ok_or_else(|| Bug::new("a value is out of range"))?;
        Ok(recheck(&interpreter, system, &Run { positions, end: End::Open }, violation)??)
    })
}
