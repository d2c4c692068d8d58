//! Compares a verdict for all sizes with the exhaustive exploration of small nets.
//!
//! It is stricter than the command `crosscheck`: it also tests the lengths of traces, and the sizes that an unknown
//! verdict claims to have explored.

use paramcheck_base::limits::Budget;
use paramcheck_explicit::breadth_first::End;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::Bug;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_strategy::Status;
use paramcheck_rewriting_successors::nets::system::search::{Reduction, Until, explore_net};
use paramcheck_rewriting_successors::nets::system::trace::{ReachedError, Trace, replay};
use paramcheck_rewriting_test_support::oracle::{Observation, Plan, Seen, SizeTotal};
use paramcheck_rewriting_test_verdicts::Verdict;
use paramcheck_rewriting_unfolding::enumerate::smallest_size;
use paramcheck_rewriting_unfolding::marking::evaluate;
use paramcheck_rewriting_unfolding::unfold::unfold;

/// Compares a verdict with `observed`, in which its error condition has the index `position`. The instance of a
/// violation is explored once more, within `plan` and `budget`.
///
/// # Errors
/// The first contradiction.
pub(crate) fn compare(
    system: &System,
    verdict: &Verdict,
    observed: &Observation,
    position: usize,
    plan: &Plan,
    budget: &Budget,
) -> Result<Seen, Bug> {
    let error = &verdict.error;
    let smallest = smallest_size(system) as usize;
    if let Some(reached) = &observed.smallest[position] {
        check_trace(system, error, &reached.tree, &reached.trace)?;
    }
    let is_wrong = |total: &&SizeTotal| {
        total.is_complete && if total.instances == 0 { total.size == smallest } else { total.size < smallest }
    };
    if let Some(SizeTotal { size, instances, .. }) = observed.sizes.iter().find(is_wrong) {
        return Err(Bug::new(format!(
            "the verdict gives the smallest size as {smallest}, but size {size} has {instances} instances"
        )));
    }
    let claim = match &verdict.status {
        Status::Proved(_) => Status::Proved(()),
        Status::Violated(violated) => Status::Violated(violated.tree.size()),
        Status::Unknown(_) => Status::Unknown(verdict.explored_size),
    };
    let seen = check_claim(&error.name, claim, observed.seen(position))?;
    if let Status::Violated(violated) = &verdict.status
        && violated.is_shortest
        && violated.tree.size() <= plan.max_size
    {
        check_length(system, error, violated, plan, budget)?;
    }
    Ok(seen)
}

/// Returns `seen` if it is consistent with a claim about the property `name`. A violation comes with its size, and an
/// unknown result with the size up to which it excludes a counterexample.
fn check_claim(name: &str, claim: Status<(), usize, usize>, seen: Seen) -> Result<Seen, Bug> {
    Err(Bug::new(match (claim, seen.smallest) {
        (Status::Proved(()), Some((size, _))) => {
            format!("`{name}` is proved, but exploration finds a counterexample of size {size}")
        }
        (Status::Unknown(explored), Some((size, _))) if size <= explored => {
            format!("`{name}` is reported to hold up to size {explored}, but it is violated at size {size}")
        }
        (Status::Violated(size), _) if size <= seen.holds_up_to => {
            format!("`{name}` is violated at size {size}, but exploration finds no such counterexample")
        }
        _ => return Ok(seen),
    }))
}

/// Replays a trace of exploration on the reference semantics, in a freshly unfolded net.
fn check_trace(system: &System, error: &NamedError, tree: &RewritingTree, trace: &Trace) -> Result<(), Bug> {
    let net = unfold(system, tree);
    let why = match replay(&net, trace) {
        Err(why) => why.to_string(),
        Ok(end) if evaluate(system, &net, &error.formula, &end) != Some(false) => return Ok(()),
        Ok(_) => "it does not end in the error".to_owned(),
    };
    Err(Bug::new(format!("the trace by which exploration reaches `{}` is invalid: {why}", error.name)))
}

/// Checks that the instance of a violation reaches the error, and in no fewer steps, unless a limit is reached.
fn check_length(
    system: &System,
    error: &NamedError,
    violated: &ReachedError,
    plan: &Plan,
    budget: &Budget,
) -> Result<(), Bug> {
    let name = &error.name;
    let net = unfold(system, &violated.tree);
    let claimed = violated.trace.steps.len();
    let limits = Limits { threads: plan.threads, max_states: plan.max_states, ..Limits::new(budget) };
    let mut found =
        explore_net(system, &net, &[&error.formula], Reduction::default(), &limits, Until::Reached);
    let Some(trace) = found.errors.pop().and_then(|error| error.trace) else {
        let unreached = || Bug::new(format!("the instance of the counterexample does not reach `{name}`"));
        return if found.end == End::Exhausted { Err(unreached()) } else { Ok(()) };
    };
    check_trace(system, error, &violated.tree, &trace)?;
    match trace.steps.len() {
        shortest if shortest == claimed => Ok(()),
        shortest => {
            Err(Bug::new(format!("the trace to `{name}` has length {claimed} instead of {shortest}")))
        }
    }
}
