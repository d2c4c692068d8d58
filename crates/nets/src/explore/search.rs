//! Exploration of one instance: the engine applied to its net.
//!
//! [`explore_net`] chooses how markings are packed, prepares the error formulas, runs the engine and turns
//! what it found into markings and traces of the net. [`find`] is the short form for one error, [`reachable`]
//! lists the markings.

use crate::explore::Reach;
use crate::explore::distance::Distances;
use crate::explore::goal::{depends_on_order, goal, implies_dead, termination};
use crate::explore::petri::{MarkingLayout, NetSystem};
use crate::explore::stubborn::Stubborn;
use crate::explore::symmetry::{Family, Symmetry};
use crate::explore::trace::Trace;
use crate::instance::marking::Marking;
use crate::instance::net::{Net, NetTransitionId};
use paramcheck_explore::answer::{Incomplete, Limits};
use paramcheck_explore::best_first::{Directed, best_first};
use paramcheck_explore::breadth_first::{End, Exploration, SearchOptions, Step, breadth_first, explore_on};
use paramcheck_explore::cluster::Job;
use paramcheck_explore::pack::Layout;
use paramcheck_explore::system::{Goal, Packed, State};
use paramcheck_explore::with_width;
use paramcheck_model::error::ErrorFormula;
use paramcheck_model::system::System;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};

#[cfg(test)]
mod tests;

/// State-space reduction: which markings may be left out.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Reduction {
    /// Partial-order reduction by stubborn sets: markings that are not needed to reach every dead marking,
    /// where only dead markings can be errors.
    pub stubborn: bool,
    /// Symmetry reduction: all but one of the markings that are the same up to an exchange of interchangeable
    /// components.
    pub symmetry: bool,
}

impl Reduction {
    /// What of it is sound for these errors.
    pub fn sound_for(self, errors: &[&ErrorFormula]) -> Reduction {
        Reduction { stubborn: self.stubborn && errors.iter().all(|formula| implies_dead(formula)), ..self }
    }
}

/// What was found out about one instance.
#[derive(Clone, Debug)]
pub struct NetExploration {
    /// Why the exploration ended.
    pub end: End,
    /// How many markings were found, the initial one included.
    pub states: usize,
    /// How often a transition is enabled in a marking, over all markings that were looked at.
    pub transitions: u64,
    /// In how many no transition is enabled.
    pub dead: u64,
    /// In how many of these every component may rest.
    pub terminated: u64,
    /// The greatest distance from the initial marking.
    pub depth: usize,
    /// What is known of the errors, in the order of the call.
    pub errors: Vec<ErrorReach>,
    /// The bits that a marking needs.
    pub bits: u32,
    /// The most bytes that were used for markings.
    pub peak_bytes: usize,
    /// The reduction that was applied: as selected, if it is sound for the errors and has any effect. With
    /// stubborn sets only dead markings are all found, and traces need not be shortest. With symmetry every
    /// number counts representatives.
    pub reduction: Reduction,
    /// The groups of components that are interchangeable, where symmetry was used.
    pub families: Vec<Family>,
}

impl NetExploration {
    /// Nothing found of `errors` errors, for the reason `end`.
    pub(crate) fn nothing(end: End, errors: usize) -> Self {
        NetExploration {
            end,
            states: 0,
            transitions: 0,
            dead: 0,
            terminated: 0,
            depth: 0,
            errors: (0..errors).map(|_| ErrorReach { count: 0, undecided: 0, trace: None }).collect(),
            bits: 0,
            peak_bytes: 0,
            reduction: Reduction::default(),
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

/// What is known of one error in one instance.
#[derive(Clone, Debug)]
pub struct ErrorReach {
    /// How many of the markings looked at are in it.
    pub count: u64,
    /// In how many of them that could not be decided.
    pub undecided: u64,
    /// A way to it, if it was reached; a shortest one, unless stubborn sets were used.
    pub trace: Option<Trace>,
}

impl ErrorReach {
    /// Whether it is reached by some of the markings looked at.
    pub(crate) fn so_far(&self) -> Reach {
        match self.trace {
            // Without a trace it was not reached: never an answer.
            Some(_) => Reach::Reached,
            None if self.undecided > 0 || self.count > 0 => Reach::Undecided,
            None => Reach::Unreached,
        }
    }
}

/// Explores `net`, an instance of `system`, and evaluates every formula of `errors` in every marking.
/// The result is the same for any number of threads.
pub fn explore_net(
    system: &System,
    net: &Net,
    errors: &[&ErrorFormula],
    reduction: Reduction,
    options: &SearchOptions,
    budget: &Budget,
) -> NetExploration {
    explore_net_on(None, system, net, errors, reduction, options, budget)
}

/// As [`explore_net`], together with the other processes of `job` where there is one. Its name must determine `net`.
pub fn explore_net_on(
    job: Option<Job<'_>>,
    system: &System,
    net: &Net,
    errors: &[&ErrorFormula],
    reduction: Reduction,
    options: &SearchOptions,
    budget: &Budget,
) -> NetExploration {
    explore_net_among(job, system, net, (errors, errors), reduction, options, budget)
}

/// As [`explore_net_on`] for `all` errors, which decide what can be reduced. Only `errors` are evaluated.
pub(super) fn explore_net_among(
    job: Option<Job<'_>>,
    system: &System,
    net: &Net,
    (errors, all): (&[&ErrorFormula], &[&ErrorFormula]),
    reduction: Reduction,
    options: &SearchOptions,
    budget: &Budget,
) -> NetExploration {
    let job = job.map(|job| job.part(("errors", errors, all, reduction)));
    let unprepared = |stop| {
        job.inspect(|job| job.withdraw(stop, budget));
        NetExploration::nothing(End::Stopped(stop), errors.len())
    };
    let layout = Layout::of_net(net);
    let mut reduction = reduction.sound_for(all);
    let symmetry = reduction.symmetry.then(|| Symmetry::new(system, net, &layout, all, budget)).transpose();
    let symmetry = match symmetry {
        Ok(symmetry) => symmetry.filter(|symmetry| !symmetry.families().is_empty()),
        Err(stop) => return unprepared(stop),
    };
    reduction.symmetry = symmetry.is_some();
    let mut options = *options;
    if errors.iter().any(|formula| depends_on_order(net, formula)) {
        options.threads = 1;
    }
    let task = Task { job, system, net, layout: &layout, errors, reduction, symmetry, options, budget };
    let explored = with_width!(layout.words(), S => task.explore::<S>());
    explored.unwrap_or_else(unprepared)
}

/// What is to be explored.
struct Task<'a> {
    job: Option<Job<'a>>,
    system: &'a System,
    net: &'a Net,
    layout: &'a Layout,
    errors: &'a [&'a ErrorFormula],
    reduction: Reduction,
    symmetry: Option<Symmetry>,
    options: SearchOptions,
    budget: &'a Budget,
}

impl Task<'_> {
    /// `Err` where the budget ended before the net was prepared.
    fn explore<S: State>(&self) -> Result<NetExploration, Stop> {
        let net = NetSystem::<S>::new(self.net, self.layout, self.budget)?.within(self.options.max_states);
        let mut goals: Vec<Goal<'_, S>> = Vec::with_capacity(self.errors.len() + 1);
        for formula in self.errors {
            self.budget.check()?;
            goals.push(goal(self.system, self.net, self.layout, formula));
        }
        if !self.options.stops_at_goals {
            goals.push(termination(self.system, self.net, self.layout));
        }
        let stubborn = self.reduction.stubborn.then(|| Stubborn::new(self.net, self.budget)).transpose()?;
        let net = net.reduced(stubborn, self.symmetry.clone());
        let found = explore_on(self.job, &net, &goals, &self.options, self.budget);
        let found = of_net(&net, &found, self.errors.len(), self.options.threads);
        let families = self.symmetry.as_ref().map_or_else(Vec::new, |found| found.families().to_vec());
        Ok(NetExploration { reduction: self.reduction, families, ..found })
    }
}

/// What was found, in terms of the net. The first `errors` goals are errors; one that may follow is
/// termination.
fn of_net<S: State>(
    system: &NetSystem<'_, S>,
    found: &Exploration<S>,
    errors: usize,
    threads: usize,
) -> NetExploration {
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
        reduction: Reduction::default(),
        families: Vec::new(),
    }
}

/// A path of `system` as a trace of its net. The markings determine the choice that a collective has made.
fn trace_of<S: State>(system: &NetSystem<'_, S>, path: Vec<Step<S>>) -> Option<Trace> {
    let (net, layout, (states, actions)) = (system.net(), system.layout(), system.lift(path)?);
    let markings: Vec<Marking> = states.iter().map(|state| layout.unpack(state)).collect();
    let actions = actions.into_iter().flatten().map(|action| action as usize);
    let steps = actions.zip(markings.windows(2)).map(|(action, pair)| {
        match action.checked_sub(net.transitions().len()) {
            None => Some(net.transitions()[NetTransitionId::new(action)].clone()),
            Some(collective) => net.roles()[collective].between(&pair[0], &pair[1]),
        }
    });
    Some(Trace { steps: steps.collect::<Option<_>>()?, markings })
}

/// Searches the reachable markings of `net`, an instance of `system`, breadth first for one in `error`. It
/// ends when one is reached, or when it can't be decided whether one is.
pub fn find(
    system: &System,
    net: &Net,
    error: &ErrorFormula,
    reduction: Reduction,
    options: &SearchOptions,
    budget: &Budget,
) -> NetExploration {
    let options = SearchOptions { stops_at_goals: true, ..*options };
    explore_net(system, net, &[error], reduction, &options, budget)
}

/// Searches the reachable markings of `net` breadth first for `target`, a marking of it: whether it is reached,
/// and by which shortest way. The name of `job`, where there is one, must determine `net`.
pub fn find_marking(
    job: Option<Job<'_>>,
    net: &Net,
    target: &Marking,
    options: &SearchOptions,
    budget: &Budget,
) -> (Reach, Option<Trace>) {
    let layout = Layout::of_net(net);
    let options = SearchOptions { stops_at_goals: true, ..*options };
    let found =
        with_width!(layout.words(), S => to_marking::<S>(job, net, &layout, target, &options, budget));
    // Where the budget ended before the net was prepared, nothing is known.
    found.unwrap_or_else(|stop| {
        job.inspect(|job| job.withdraw(stop, budget));
        (Reach::Undecided, None)
    })
}

fn to_marking<S: State>(
    job: Option<Job<'_>>,
    net: &Net,
    layout: &Layout,
    target: &Marking,
    options: &SearchOptions,
    budget: &Budget,
) -> Result<(Reach, Option<Trace>), Stop> {
    let system = NetSystem::<S>::new(net, layout, budget)?.within(options.max_states);
    let target: S = layout.pack(target);
    let job = job.map(|job| job.part(("marking", target.words())));
    let goals = [Goal::new(move |state: &S, _| Some(*state == target))];
    let found = explore_on(job, &system, &goals, options, budget);
    let mut found = of_net(&system, &found, 1, options.threads);
    Ok((found.reach(0), found.errors[0].trace.take()))
}

/// Searches the reachable markings of `net`, an instance of `system`, for one in `error`: those first that look
/// nearer to `target`, a marking of `net` (see `distance`). Of markings that differ in an exchange of
/// interchangeable components one is seen.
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
    let reduced = NetSystem::new(net, layout, budget)?.within(max_states).reduced(None, symmetry);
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

/// Calls `each` with the reachable markings of `net`, the nearest first, at most `max_states` of them; true
/// if those were all. Nothing is called where the budget ends before.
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
