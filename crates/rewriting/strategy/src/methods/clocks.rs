//! Searches the smallest instances for a lasso whose cycle repeats at later times.

use paramcheck_base::limits::Budget;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::Reason;
use paramcheck_rewriting_rules::bounds::MAX_NUMBER;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::encoded::search_limits;
use paramcheck_rewriting_search::enumeration::Enumeration;
use paramcheck_rewriting_search::sweep::clocks::ClockSearch;
use rustc_hash::FxHashSet;

use super::SingleMethod;
use crate::Status;
use crate::task::Target;
use crate::tuning::clocks::{EARLY_PARTS, FURTHER_SIZES};
use crate::turn::{Attempt, Ending};
use crate::views::Problem;
use crate::work::{INSTANCES, metered, with_part};

pub(crate) fn start<'p, 's>(problem: &'p Problem<'s>) -> SingleMethod<'p, 's> {
    let mut finished = FxHashSet::default();
    Box::new(move |target, _, turn| {
        let parts = if turn.is_last() { 1 } else { EARLY_PARTS };
        with_part(turn.budget, parts, |budget| resume(problem, target, &mut finished, budget))
    })
}

/// Searches the instances that are not `finished`. These are listed with the greatest bound for the clocks.
fn resume(
    problem: &Problem<'_>,
    target: Target<'_>,
    finished: &mut FxHashSet<RewritingTree>,
    budget: &Budget,
) -> Attempt {
    let subject = problem.subject;
    let search = ClockSearch::new(subject, target.goal).ok_or(Ending::Declined(None))?;
    let options = problem.sweep(1).options;
    let max_states = problem.tuning.sweep_states();

    let (first, last) = problem.sizes().into_inner();
    let sizes = first..=last.min(first + FURTHER_SIZES);
    let signature = subject.signature([target.goal]);
    let mut instances = Enumeration::new(subject.architecture(), sizes, signature).with_initial_values();

    let mut visited = finished.clone();
    let mut ending = Ending::Exhausted;
    while let Ok(Some(net)) = metered(budget, INSTANCES, |budget| instances.next(budget)) {
        let unbounded = search.with_bound(net.tree(), MAX_NUMBER);
        if !visited.insert(unbounded.clone()) {
            continue;
        }

        // An instance may have infinitely many states, so it leaves half of the work to the larger ones.
        let run = |budget: &Budget| {
            search.run(net.tree(), &Limits { max_states, ..search_limits(&options, &net, budget) })
        };
        match with_part(budget, 2, |budget| metered(budget, INSTANCES, run))?? {
            Status::Violated(violated) => return Ok(violated.into()),
            Status::Unknown(why) if why.reason == Reason::WorkLimit => ending = Ending::Paused,
            Status::Proved(()) | Status::Unknown(_) => {
                finished.insert(unbounded);
            }
        }
    }
    budget.check()?;
    Err(ending)
}
