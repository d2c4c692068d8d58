//! Explores the small nets of a system exhaustively, as an oracle for verdicts about all sizes.

use paramcheck_base::limits::Budget;
use paramcheck_explicit::breadth_first::End;
use paramcheck_explicit::result::Limits;
use paramcheck_rewriting_rules::error::{ErrorFormula, NamedError};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_successors::nets::system::Reach;
use paramcheck_rewriting_successors::nets::system::search::{Reduction, Until, explore_net};
use paramcheck_rewriting_successors::nets::system::trace::ReachedError;
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::structure::Signature;
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, unfold_within};

/// The bounds of an exploration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Plan {
    /// The largest number of components.
    pub max_size: usize,
    /// The maximum number of states of all instances together.
    pub max_states: usize,
    /// The number of threads.
    pub threads: usize,
}

/// The totals over the instances of one size.
#[derive(Clone, Debug)]
pub struct SizeTotal {
    /// The number of components.
    pub size: usize,
    /// The number of instances explored, the last one possibly in part.
    pub instances: usize,
    /// For each error, whether it has been reached in some instance.
    pub reached: Vec<Reach>,
    /// Whether all instances of this size were explored exhaustively.
    pub is_complete: bool,
}

/// The result of [`sweep`] or [`search`].
#[derive(Clone, Debug)]
pub struct Observation {
    /// The sizes, ascending and without gaps; all complete but perhaps the last.
    pub sizes: Vec<SizeTotal>,
    /// Per error an instance of the smallest size at which it was reached, of these one with a shortest
    /// trace.
    pub smallest: Vec<Option<ReachedError>>,
    /// The reason why it ended; [`End::Exhausted`] if everything was explored.
    pub end: End,
}

/// The result of exploration for one property.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Seen {
    /// Every instance with up to this number of components has the property.
    pub holds_up_to: usize,
    /// The number of components and the number of steps of the smallest counterexample.
    pub smallest: Option<(usize, usize)>,
}

impl Observation {
    /// The smallest instance that reaches the first error.
    pub fn reached(&self) -> Option<ReachedError> {
        self.smallest[0].clone()
    }

    /// The result for the error condition at `position`.
    pub fn seen(&self, position: usize) -> Seen {
        let holds = |total: &&SizeTotal| total.is_complete && total.reached[position] == Reach::Unreached;
        Seen {
            holds_up_to: self.sizes.iter().take_while(holds).last().map_or(0, |total| total.size),
            smallest: self.smallest[position]
                .as_ref()
                .map(|found| (found.tree.size(), found.trace.steps.len())),
        }
    }
}

/// Explores every instance of `system` with up to `plan.max_size` components completely, and finds out which
/// reach which of `errors`.
pub fn sweep(system: &System, errors: &[NamedError], plan: &Plan, budget: &Budget) -> Observation {
    let formulas: Vec<_> = errors.iter().map(|error| &error.formula).collect();
    observe(system, &formulas, plan, Reduction::None, Until::Exhausted, budget)
}

/// Explores the instances with up to `max_size` components, until one reaches `error`.
pub fn search(system: &System, error: &ErrorFormula, max_size: usize, max_states: usize) -> Observation {
    let plan = Plan { max_size, max_states, threads: 1 };
    observe(system, &[error], &plan, Reduction::None, Until::Reached, &Budget::unlimited())
}

/// Explores the instances, smallest first. It ends with the first exploration that is not exhaustive.
pub fn observe(
    system: &System,
    errors: &[&ErrorFormula],
    plan: &Plan,
    reduction: Reduction,
    until: Until,
    budget: &Budget,
) -> Observation {
    let signature = Signature::of(errors.iter().copied());
    let mut limits = Limits { threads: plan.threads, max_states: plan.max_states, ..Limits::new(budget) };
    let mut sizes = Vec::new();
    let mut smallest: Vec<Option<ReachedError>> = vec![None; errors.len()];

    for size in 1..=plan.max_size {
        let reached = vec![Reach::Unreached; errors.len()];
        sizes.push(SizeTotal { size, instances: 0, reached, is_complete: false });
        let total = &mut sizes[size - 1];

        for tree in trees(system, size).distinguished_by(&signature) {
            let Some(net) = unfold_within(system, &tree, MAX_TRANSITIONS) else {
                return Observation { sizes, smallest, end: End::TooLarge };
            };
            let found = explore_net(system, &net, errors, reduction, &limits, until);
            limits.max_states = limits.max_states.saturating_sub(found.states);
            total.instances += usize::from(found.states > 0);

            for (position, error) in found.errors.iter().enumerate() {
                if error.count > 0 || error.undecided > 0 {
                    total.reached[position] = found.reach(position).max(total.reached[position]);
                }
                let Some(trace) = error.trace.clone() else { continue };
                let known =
                    smallest[position].as_ref().map(|known| (known.tree.size(), known.trace.steps.len()));
                if known.is_none_or(|known| (size, trace.steps.len()) < known) {
                    smallest[position] =
                        Some(ReachedError { tree: tree.clone(), net: net.clone(), trace, is_shortest: true });
                }
            }
            if found.end != End::Exhausted {
                return Observation { sizes, smallest, end: found.end };
            }
        }
        total.is_complete = true;
    }
    Observation { sizes, smallest, end: End::Exhausted }
}
