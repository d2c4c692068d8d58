//! A linear invariant that weighs each value of a shared counter. Clauses would need one component per value.

use std::ops::RangeInclusive;

use paramcheck_rewriting_direct::direct::Direct;
use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_protocol::model::{Domain, Variable};

use crate::methods::{Method, Turn};
use crate::problem::Problem;
use crate::task::{Ending, require};

/// The numbers of values of a shared integer that this method is for.
const VALUES: RangeInclusive<u8> = 6..=InvariantKind::MAX_BOUND;

/// The maximum number of joins.
const EFFORT: u64 = 2_000_000;

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    Box::new(move |task, &Turn { budget, .. }| {
        require(problem.tuning.is_unrestricted())?;
        let counters = problem.subject.protocol.variables.iter().filter_map(shared_values);
        let bound = counters.filter(|values| VALUES.contains(values)).max().ok_or(Ending::Declined(None))?;

        let view = problem.system(task, budget)?;
        let engine = Direct::within(view.decider.system, budget)?.with_large_weights();
        let certificate = engine.prove_by(&view.error, &[InvariantKind::Linear(bound)], EFFORT, budget);
        view.certify(certificate.map(|certificate| *certificate), budget)
    })
}

/// Returns the number of values of a shared integer, if it is small.
fn shared_values(variable: &Variable) -> Option<u8> {
    match variable.ty.domain {
        Domain::Range { low, high } if variable.owner.is_none() => {
            u8::try_from(high.checked_sub(low)?).ok()?.checked_add(1)
        }
        _ => None,
    }
}
