//! Exploration of one instance: the engine applied to its net.
//!
//! [`explore_net`] chooses how markings are packed, prepares the error formulas, runs the engine and turns its result
//! into markings and traces of the net. [`reachable`] lists the markings.
//!
//! The engine is compiled here once for each width of states, because a successor of a net costs less than a call
//! through a trait object. Reduced nets share that code: see [`NetSystem`].

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::best_first::{Directed, best_first};
use paramcheck_explicit::breadth_first::{End, Step, breadth_first, explore};
use paramcheck_explicit::pack::Layout;
use paramcheck_explicit::result::{Incomplete, Limits};
use paramcheck_explicit::system::{Packed, State, StateGoal};
use paramcheck_explicit::with_width;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::{Net, NetTransitionId};

use crate::nets::system::Reach;
use crate::nets::system::distance::Distances;
use crate::nets::system::goal::{depends_on_order, goal, termination};
use crate::nets::system::petri::{MarkingLayout, NetSystem};
use crate::nets::system::symmetry::{Family, Symmetry};
use crate::nets::system::trace::Trace;

#[cfg(test)]
mod tests;

/// The state-space reduction to apply.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Reduction {
    /// Explores every reachable marking.
    #[default]
    None,
    /// Explores one representative of the markings that differ by exchanging interchangeable components.
    Symmetry,
}

/// The result of exploring one instance.
#[derive(Clone, Debug)]
pub struct NetExploration {
    /// The reason why the exploration ended.
    pub end: End,
    /// The number of markings found, including the initial one.
    pub states: usize,
    /// The number of enabled transitions, summed over all evaluated markings.
    pub transitions: u64,
    /// The number of dead markings.
    pub dead: u64,
    /// The number of dead markings in which every component is in a final state.
    pub terminated: u64,
    /// The greatest distance from the initial marking.
    pub depth: usize,
    /// The result for each error, in the order of the call.
    pub errors: Vec<ErrorReach>,
    /// The bits that a marking needs.
    pub bits: u32,
    /// The peak memory for markings, in bytes.
    pub peak_bytes: usize,
    /// The groups of components that are interchangeable, if symmetry was used. All counts then refer to
    /// representatives.
    pub families: Vec<Family>,
}

impl NetExploration {
    /// The result of a search for `errors` errors whose budget was exhausted before it began. Informs the cluster.
    fn withdrawn(stop: Stop, errors: usize, limits: &Limits<'_>) -> Self {
        if let Some(job) = limits.job {
            job.withdraw(stop, limits.budget);
        }
        NetExploration {
            end: End::Stopped(stop),
            states: 0,
            transitions: 0,
            dead: 0,
            terminated: 0,
            depth: 0,
            errors: vec![ErrorReach { count: 0, undecided: 0, trace: None }; errors],
            bits: 0,
            peak_bytes: 0,
            families: Vec::new(),
        }
    }

    /// Whether the error at this position is reached.
    pub fn reach(&self, error: usize) -> Reach {
        match self.errors.get(error).map(ErrorReach::so_far) {
            Some(Reach::Unreached) if self.end == End::Exhausted => Reach::Unreached,
            Some(Reach::Reached) => Reach::Reached,
            _ => Reach::Undecided,
        }
    }
}

/// The result for one error in one instance.
#[derive(Clone, Debug)]
pub struct ErrorReach {
    /// The number of evaluated markings that satisfy the error formula.
    pub count: u64,
    /// The number of evaluated markings in which it could not be decided.
    pub undecided: u64,
    /// A shortest trace to the error, if it was reached.
    pub trace: Option<Trace>,
}

impl ErrorReach {
    /// Whether the error is reached among the evaluated markings.
    fn so_far(&self) -> Reach {
        match self.trace {
            // An error counts as reached only if it has a trace.
            Some(_) => Reach::Reached,
            None if self.undecided > 0 || self.count > 0 => Reach::Undecided,
            None => Reach::Unreached,
        }
    }
}

/// The point at which a search ends, unless it reaches a limit first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Until {
    /// All markings are found.
    Exhausted,
    /// All errors are reached, or one cannot be decided.
    Reached,
}

/// Explores `net`, an instance of `system`, and evaluates every formula of `errors` in every marking. The result is
/// the same for any number of threads. The name of a cluster's job must determine `net`.
pub fn explore_net(
    system: &System,
    net: &Net,
    errors: &[&ErrorFormula],
    reduction: Reduction,
    limits: &Limits<'_>,
    until: Until,
) -> NetExploration {
    let job = limits.job.map(|job| job.part(("errors", errors, reduction)));
    let threads = if errors.iter().any(|error| depends_on_order(error)) { 1 } else { limits.threads };
    let limits = &Limits { job, threads, ..*limits };
    let layout = &Layout::of_net(net);
    let explore = with_width!(layout.words(), S => explore_as::<S>);
    explore(until, system, net, layout, errors, reduction, limits)
        .unwrap_or_else(|stop| NetExploration::withdrawn(stop, errors.len(), limits))
}

/// The number of permutations from which the reduction of a net saves more than the representatives cost.
const MIN_PERMUTATIONS: usize = 12;

/// Returns the number of permutations that these families generate.
pub fn permutations(families: &[Family]) -> usize {
    families.iter().flat_map(|family| 1..=family.groups.len()).fold(1, usize::saturating_mul)
}

/// Whether symmetry reduction is likely to speed up the search for `errors` in `net`.
pub fn symmetry_pays(system: &System, net: &Net, errors: &[&ErrorFormula], budget: &Budget) -> bool {
    Symmetry::new(system, net, &Layout::of_net(net), errors, budget)
        .is_ok_and(|symmetry| permutations(symmetry.families()) >= MIN_PERMUTATIONS)
}

/// [`explore_net`] with states of type `S`. Fails if the budget is exhausted before the net is prepared.
fn explore_as<S: State>(
    until: Until,
    system: &System,
    net: &Net,
    layout: &Layout,
    errors: &[&ErrorFormula],
    reduction: Reduction,
    limits: &Limits<'_>,
) -> Result<NetExploration, Stop> {
    let budget = limits.budget;
    let symmetry =
        (reduction == Reduction::Symmetry).then(|| Symmetry::new(system, net, layout, errors, budget));
    let symmetry = symmetry.transpose()?.filter(|symmetry| !symmetry.families().is_empty());
    let families = symmetry.as_ref().map_or_else(Vec::new, |symmetry| symmetry.families().to_vec());
    let plain = NetSystem::<S>::new(net, layout, budget)?.within(limits.max_states);
    let mut goals: Vec<StateGoal<'_, S>> = Vec::with_capacity(errors.len() + 1);
    for formula in errors {
        budget.check()?;
        let goal = goal(system, net, layout, formula);
        goals.push(if until == Until::Reached { goal } else { goal.optional() });
    }
    if until == Until::Exhausted {
        goals.push(termination(system, net, layout).counted());
    }
    let found = run(&plain.reduced(symmetry), &goals, errors.len(), limits);
    Ok(NetExploration { families, ..found })
}

/// Runs the engine. The first `errors` goals are errors; one that may follow is termination.
fn run<S: State>(
    system: &NetSystem<'_, S>,
    goals: &[StateGoal<'_, S>],
    errors: usize,
    limits: &Limits<'_>,
) -> NetExploration {
    if !limits.is_breadth_first() {
        return run_by_novelty(system, goals, errors, limits);
    }

    let found = explore(system, goals, limits);
    let threads = limits.threads;
    let reach = (0..errors).map(|number| {
        let goal = &found.goals[number];
        let trace = found.trace_to_goal(system, number, threads).and_then(|path| trace_of(system, path));
        ErrorReach { count: goal.count, undecided: goal.undecided, trace }
    });
    NetExploration {
        end: found.end,
        states: found.states(),
        transitions: found.transitions,
        dead: found.dead,
        terminated: found.goals.get(errors).map_or(0, |goal| goal.count),
        depth: found.depth(),
        errors: reach.collect(),
        bits: system.layout().bits(),
        peak_bytes: found.peak_bytes,
        families: Vec::new(),
    }
}

/// Like [`run`], for the search by novelty, which is not compiled for each width.
fn run_by_novelty<S: State>(
    system: &NetSystem<'_, S>,
    goals: &[StateGoal<'_, S>],
    errors: usize,
    limits: &Limits<'_>,
) -> NetExploration {
    let found = breadth_first(system, goals, limits);
    let mut reach = Vec::new();
    for goal in &found.goals[..errors] {
        let trace = goal.run.as_ref().and_then(|run| {
            let actions = [None].into_iter().chain(run.positions.iter().map(|(_, action)| *action));
            let states = run.positions.iter().map(|(state, _)| S::from_words(state.words()));
            trace_of(system, actions.zip(states).collect())
        });
        reach.push(ErrorReach { count: goal.count, undecided: goal.undecided, trace });
    }

    let end = match found.incomplete {
        None if errors > 0 && reach.iter().all(|error| error.count > 0) => End::Reached,
        None => End::Exhausted,
        Some(Incomplete::Stopped(stop)) => End::Stopped(stop),
        Some(Incomplete::Goal) => End::Undecided,
        Some(_) => End::StateLimit,
    };
    NetExploration {
        end,
        states: found.states,
        transitions: found.transitions,
        dead: found.dead,
        terminated: found.goals.get(errors).map_or(0, |goal| goal.count),
        depth: found.depth,
        errors: reach,
        bits: system.layout().bits(),
        peak_bytes: 0,
        families: Vec::new(),
    }
}

/// Converts a path of `system` into a trace of its net. The choice of a quantified interaction is recovered
/// from the markings.
fn trace_of<S: State>(system: &NetSystem<'_, S>, path: Vec<Step<S>>) -> Option<Trace> {
    let net = system.net();
    let layout = system.layout();
    let (states, actions) = system.lift(path)?;
    let markings: Vec<Marking> = states.iter().map(|state| layout.unpack(state)).collect();
    let actions = actions.into_iter().flatten().map(|action| action as usize);
    let steps = actions.zip(markings.windows(2)).map(|(action, pair)| {
        match action.checked_sub(net.transitions().len()) {
            None => Some(net.transitions()[NetTransitionId::new(action)].clone()),
            Some(quantified_interaction) => net.roles()[quantified_interaction].between(&pair[0], &pair[1]),
        }
    });
    Some(Trace { steps: steps.collect::<Option<_>>()?, markings })
}

/// Searches `net`, an instance of `system`, for a reachable marking in `error`. Markings that seem nearer to
/// `target` are expanded first (see `distance`). The search uses symmetry reduction.
///
/// # Errors
/// The budget is exhausted.
pub fn find_directed(
    system: &System,
    net: &Net,
    error: &ErrorFormula,
    target: &Marking,
    max_states: usize,
    budget: &Budget,
) -> Result<Directed<Trace>, Stop> {
    let layout = &Layout::of_net(net);
    let symmetry = Some(Symmetry::new(system, net, layout, &[error], budget)?);
    let symmetry = symmetry.filter(|symmetry| !symmetry.families().is_empty());
    let reduced = NetSystem::new(net, layout, budget)?.within(max_states).reduced(symmetry);
    let distances = Distances::new(system);
    // The search sees representatives, so the target must be one too.
    let target: Packed = reduced.normalize(layout.pack(target), &mut Vec::new());
    let estimate = |state: &Packed| distances.between(net, layout, state, &target);
    let limits = Limits { max_states, ..Limits::new(budget) };
    let Directed { incomplete, states, undecided, path } =
        best_first(&reduced, &goal(system, net, layout, error), estimate, &limits);
    let (incomplete, path) = match (incomplete, path.map(|path| trace_of(&reduced, path))) {
        (Some(Incomplete::Stopped(stop)), _) => return Err(stop),
        (_, Some(None)) => (Some(Incomplete::Steps), None),
        (_, path) => (incomplete, path.flatten()),
    };
    Ok(Directed { incomplete, states, undecided, path })
}

/// Calls `each` with at most `max_states` reachable markings of `net`, nearest first. Returns whether these
/// were all. If the budget is exhausted, `each` is not called.
pub fn reachable(net: &Net, max_states: usize, budget: &Budget, mut each: impl FnMut(&Marking)) -> bool {
    let layout = Layout::of_net(net);
    let Ok(system) = NetSystem::<Packed>::new(net, &layout, budget) else { return false };
    let found = breadth_first(&system.within(max_states), &[], &Limits { max_states, ..Limits::new(budget) });
    if let Some(Incomplete::Stopped(_)) = found.incomplete {
        return false;
    }
    for words in found.own_states() {
        each(&layout.unpack(&Packed::from_words(words)));
    }
    found.incomplete.is_none()
}
