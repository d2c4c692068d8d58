//! Searches in order of size for the initial state that the proofs lack.
//!
//! With `init #Node >= 12 & …`, a prover may succeed long before `search` gets to an instance with an initial state. That
//! proof does not count until one is known, since it would also hold for a model that has none.

use paramcheck_rewriting_protocol::model::build::truth;
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_search::sweep::Query;

use super::JointMethod;
use crate::turn::Ending;
use crate::views::Problem;

pub(crate) fn start<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let (mut first, last) = problem.sizes().into_inner();
    // The search notes initial states on its way. No state violates this goal, so no counterexample ends it early.
    let never = Goal::Safety(Violation::Condition(truth(false)));
    Box::new(move |_, draft, turn| {
        let mut queries = [Query::new(&problem.subject.properties[0], &never)];
        problem.search_sizes(first..=last, &mut queries, usize::MAX, draft, turn.budget)?;
        draft.observations().starts.are_all_searched = queries[0].is_open() && problem.is_exhaustible();

        // Only more work can get the search further.
        match &queries[0].gap {
            Some(gap) if turn.budget.work.left() == 0 => {
                first = gap.size.max(first);
                Err(Ending::Paused)
            }
            _ => Err(Ending::Exhausted),
        }
    })
}
