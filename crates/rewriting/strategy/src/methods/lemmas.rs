//! Sets of states, with clauses about the order of components as lemmas.

use crate::methods::{Method, Turn};
use crate::plain::lemmas::WithLemmas;
use crate::problem::Problem;
use crate::task::require;

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    let mut search = None;
    Box::new(move |task, &Turn { budget, .. }| {
        require(problem.tuning.uses_clauses())?;
        let view = problem.system(task, budget)?;
        let search = search.get_or_insert_with(|| {
            WithLemmas::new(view.decider.system, &view.error, &problem.tuning.invariants)
        });
        view.certify(search.advance(budget)?, budget)
    })
}
