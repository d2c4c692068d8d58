//! Compares the verdicts of the engines for all sizes with the exhaustive exploration of small nets.
//!
//! It is stricter than the command `crosscheck`: it also tests the lengths of traces, and the sizes that an unknown
//! verdict claims to have explored.

use paramcheck_base::limits::Budget;
use paramcheck_explicit::breadth_first::End;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::Bug;
use paramcheck_rewriting_rules::error::{ErrorFormula, NamedError};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_strategy::{Reach, Status};
use paramcheck_rewriting_successors::nets::system::search::{Reduction, Until, explore_net};
use paramcheck_rewriting_successors::nets::system::trace::{ReachedError, Trace, replay};
use paramcheck_rewriting_unfolding::enumerate::{smallest_size, trees};
use paramcheck_rewriting_unfolding::marking::evaluate;
use paramcheck_rewriting_unfolding::structure::Signature;
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, unfold, unfold_within};

use super::nets::Verdict;

/// The bounds of an exploration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Plan {
    /// The largest number of components.
    pub(crate) max_size: usize,
    /// The maximum number of states of all instances together.
    pub(crate) max_states: usize,
    /// The number of threads.
    pub(crate) threads: usize,
}

/// The totals over the instances of one size.
#[derive(Clone, Debug)]
pub(crate) struct SizeTotal {
    /// The number of components.
    pub(crate) size: usize,
    /// The number of instances explored, the last one possibly in part.
    pub(crate) instances: usize,
    /// For each error, whether it has been reached in some instance.
    pub(crate) reached: Vec<Reach>,
    /// Whether all instances of this size were explored exhaustively.
    pub(crate) is_complete: bool,
}

/// The result of [`sweep`] or [`search`].
#[derive(Clone, Debug)]
pub(crate) struct Observation {
    /// The sizes, ascending and without gaps; all complete but perhaps the last.
    pub(crate) sizes: Vec<SizeTotal>,
    /// Per error an instance of the smallest size at which it was reached, of these one with a shortest
    /// trace.
    pub(crate) smallest: Vec<Option<ReachedError>>,
    /// The reason why it ended; [`End::Exhausted`] if everything was explored.
    pub(crate) end: End,
}

/// The result of exploration for one property.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Seen {
    /// Every instance with up to this number of components has the property.
    pub(crate) holds_up_to: usize,
    /// The number of components and the number of steps of the smallest counterexample.
    pub(crate) smallest: Option<(usize, usize)>,
}

impl Observation {
    /// The smallest instance that reaches the first error.
    pub(crate) fn reached(&self) -> Option<ReachedError> {
        self.smallest[0].clone()
    }

    /// The result for the error condition at `position`.
    pub(crate) fn seen(&self, position: usize) -> Seen {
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
pub(crate) fn sweep(system: &System, errors: &[NamedError], plan: &Plan, budget: &Budget) -> Observation {
    let formulas: Vec<_> = errors.iter().map(|error| &error.formula).collect();
    observe(system, &formulas, plan, Reduction::None, Until::Exhausted, budget)
}

/// Explores the instances with up to `max_size` components, until one reaches `error`.
pub(crate) fn search(
    system: &System,
    error: &ErrorFormula,
    max_size: usize,
    max_states: usize,
) -> Observation {
    let plan = Plan { max_size, max_states, threads: 1 };
    observe(system, &[error], &plan, Reduction::None, Until::Reached, &Budget::unlimited())
}

/// Explores the instances, smallest first. It ends with the first exploration that is not exhaustive.
pub(crate) fn observe(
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
