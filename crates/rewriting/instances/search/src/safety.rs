//! Safety properties of one instance of a protocol: the search, and the replay of its counterexamples.
//!
//! The engine's run consists of canonical packed states. [`lift`] follows it on the reference semantics, which gives
//! the steps their arguments and keeps the identity of opaque and ordered values. A run that the reference semantics
//! cannot follow, or that does not end in a violation, is an internal error. Proofs are not rechecked.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_checker::Status;
use paramcheck_explicit::breadth_first::{Reached, breadth_first};
use paramcheck_explicit::result::{Incomplete, Limits, Run, Traversal};
use paramcheck_explicit::system::{Halt, StateGoal};
use paramcheck_interface::{Bug, Reason, Unknown};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, State};
use paramcheck_rewriting_protocol::model::{NONE, SortId};
pub use paramcheck_rewriting_protocol::property::Violation;
use paramcheck_rewriting_protocol::semantics::{self, Interpreter, Known, Origin, Step, UNIT};
use paramcheck_rewriting_successors::ground::error_condition;
use paramcheck_rewriting_successors::nets::system::search::Reduction;
use paramcheck_rewriting_successors::nets::system::search::permutations;
use paramcheck_rewriting_successors::nets::system::symmetry::Family;
use paramcheck_rewriting_successors::system::symmetry::Quotient;
use paramcheck_rewriting_successors::system::symmetry::families_of;
use paramcheck_rewriting_successors::system::{NoSystem, ProtocolSystem};

use super::bounds;
use super::system::Searchable;

/// The number of permutations from which symmetry reduction pays. It is lower than for nets, whose steps are cheaper.
const MIN_PERMUTATIONS: usize = 6;

/// A finite run of the reference semantics.
#[derive(Clone, Debug)]
pub struct Counterexample {
    /// The initial state.
    pub initial: State,
    /// The steps. Each has a target.
    pub steps: Vec<Step>,
}

impl Counterexample {
    /// Returns the states of the run.
    pub fn states(&self) -> impl Iterator<Item = &State> {
        [&self.initial].into_iter().chain(self.steps.iter().filter_map(|step| step.target.as_ref().ok()))
    }

    /// Returns the last state.
    pub fn last(&self) -> &State {
        self.steps.iter().rev().find_map(|step| step.target.as_ref().ok()).unwrap_or(&self.initial)
    }
}

/// The verdict on one property in one instance.
pub type Found<C = Counterexample> = Result<Status<(), C, Unknown>, Bug>;

/// The result of the search of an instance. `C` is the type of its counterexamples.
#[derive(Debug)]
pub struct Searched<C = Counterexample> {
    /// The verdict on each property.
    pub found: Vec<Found<C>>,
    /// The number of states visited.
    pub states: usize,
    /// The number of enabled steps in these states.
    pub transitions: u64,
    /// The number of these states that are deadlocks.
    pub deadlocks: u64,
    /// The number of these states in which no step is enabled and all components are in final states.
    pub terminated: u64,
    /// The number of these states in which a step has a fault.
    pub faulty: u64,
    /// The distance of the last level.
    pub depth: usize,
    /// The limit that ended the search, if any.
    pub incomplete: Option<Unknown>,
    /// The interchangeable components, if symmetry was used. All counts then refer to representatives.
    pub families: Vec<Family>,
    /// Whether some symmetric states may have been counted separately, although symmetry was used.
    pub is_partially_reduced: bool,
    /// The number of bits of a packed state.
    pub bits: u32,
    /// The peak memory for states in bytes, if the search has measured it.
    pub peak_bytes: Option<usize>,
}

impl<C> Searched<C> {
    /// Whether every reachable state was visited and counted once.
    pub(crate) fn is_exhaustive(&self) -> bool {
        let went_on =
            self.found.is_empty() || self.found.iter().any(|found| matches!(found, Ok(Status::Proved(()))));
        went_on && self.incomplete.is_none() && self.families.is_empty()
    }

    /// Converts each counterexample, given the position of its property.
    pub fn map<D>(self, mut convert: impl FnMut(usize, C) -> Result<D, Bug>) -> Searched<D> {
        let found = self.found.into_iter().enumerate();
        Searched {
            found: found.map(|(position, found)| found?.try_map(|run| convert(position, run))).collect(),
            states: self.states,
            transitions: self.transitions,
            deadlocks: self.deadlocks,
            terminated: self.terminated,
            faulty: self.faulty,
            depth: self.depth,
            incomplete: self.incomplete,
            families: self.families,
            is_partially_reduced: self.is_partially_reduced,
            bits: self.bits,
            peak_bytes: self.peak_bytes,
        }
    }
}

/// Converts the reason why an instance was not built to a result.
pub fn not_built(reason: NotBuilt) -> Unknown {
    match reason {
        NotBuilt::Stopped(stop) => stop.into(),
        NotBuilt::TooLarge(_) => Unknown::new(Reason::StateLimit, reason.to_string()),
        // The engines that get here need the same ground commands, so neither another one nor a higher limit is worth a turn.
        NotBuilt::TooManyCases(_) => Unknown::new(Reason::Unsupported, reason.to_string()),
    }
}

/// Converts the reason why an instance has no transition system to a result. Returns `None` if an `init` condition
/// has a fault, which is an error of the model.
pub fn no_system(reason: NoSystem) -> Option<Unknown> {
    match reason {
        NoSystem::NotBuilt(reason) => Some(not_built(reason)),
        NoSystem::StateLimit => Some(Unknown::beyond_max_states("the instance has too many initial states")),
        NoSystem::InitialFault => None,
    }
}

/// Like [`incomplete`], with the further causes that an interned `instance` has.
pub(super) fn incomplete_in(instance: &Instance<'_>, reason: Incomplete, max_states: usize) -> Unknown {
    match reason {
        Incomplete::Steps if let Some(parameter) = instance.unconfined.get() => Unknown::new(
            Reason::StateLimit,
            format!("{reason}: the guard allows too many values of {parameter}"),
        ),
        Incomplete::Steps if instance.overflow.get().is_some() => {
            Unknown::new(Reason::Unsupported, "a number exceeds 64 bits")
        }
        Incomplete::Goal if instance.overflow.get().is_some() => {
            Unknown::new(Reason::Unsupported, format!("{reason}: a number exceeds 64 bits"))
        }
        Incomplete::Goal => Unknown::new(Reason::Unsupported, format!("{reason}: it has too many cases")),
        _ => incomplete(reason, max_states),
    }
}

/// Converts the reason why a search is incomplete to a result.
pub fn incomplete(reason: Incomplete, max_states: usize) -> Unknown {
    match reason {
        Incomplete::Stopped(stop) => stop.into(),
        Incomplete::States => Unknown::state_limit(max_states),
        _ => Unknown::new(Reason::StateLimit, reason.to_string()),
    }
}

/// Searches for a shortest counterexample to each property. Without properties, it visits all reachable states.
/// The only reduction that applies is symmetry.
pub fn search(
    instance: &Instance<'_>,
    system: &dyn Searchable,
    violations: &[&Violation],
    reduction: Reduction,
    limits: &Limits<'_>,
) -> Searched {
    bounds::without_doubtful(instance.protocol, violations, |violations| {
        system.reach(instance, violations, reduction, limits)
    })
}

/// Implements [`Searchable::reach`] for ground commands.
pub(super) fn reach(
    instance: &Instance<'_>,
    system: &ProtocolSystem,
    violations: &[&Violation],
    reduction: Reduction,
    limits: &Limits<'_>,
) -> Searched {
    let conditions = violations.iter().map(|violation| match violation {
        Violation::Fault => Ok(None),
        Violation::Condition(error) => error_condition(instance, error, limits.budget).map(Some),
    });
    let conditions = conditions.collect_vec();

    let goals = conditions.iter().flatten().map(|condition| match condition {
        Some(condition) => system.goal(condition),
        None => StateGoal::of_halt(|halt| matches!(halt, Halt::Fault(..))),
    });
    let terminated = StateGoal::of_dead(|state| system.holds(&system.program.is_terminated, state)).counted();
    let goals = [terminated].into_iter().chain(goals).collect_vec();
    let errors = violations.iter().filter_map(|violation| violation.condition()).collect_vec();
    // If the budget is exhausted here, the unreduced search reports it.
    let quotient =
        (reduction == Reduction::Symmetry).then(|| Quotient::new(instance, system, &errors).ok()?).flatten();
    let mut limits = system.share_memory(limits);
    if conditions.iter().any(|condition| matches!(condition, Err(NotBuilt::Stopped(_)))) {
        // A search that is resumed must keep its goals, and one of them is missing only this time.
        limits.traversal = Traversal::BreadthFirst;
    }
    let limits = &limits.part((&system.program, conditions.iter().flatten().collect_vec()));
    let mut reached = match &quotient {
        Some(quotient) => breadth_first(quotient, &goals, &limits.part("symmetry")),
        None => breadth_first(&system.interpreter, &goals, limits),
    };
    if let Some(quotient) = &quotient {
        for goal in &mut reached.goals {
            goal.run = goal.run.take().and_then(|run| quotient.lift(&run));
        }
    }

    let searched = conditions
        .iter()
        .zip(violations)
        .filter(|(condition, _)| condition.is_ok())
        .map(|(_, violation)| *violation);
    let mut searched = concluded(instance, system, &searched.collect_vec(), &reached, limits);
    for (position, condition) in conditions.iter().enumerate() {
        if let Err(reason) = condition {
            searched.found.insert(position, Ok(Status::Unknown(not_built(reason.clone()))));
        }
    }
    Searched {
        bits: system.layout.bits(),
        is_partially_reduced: quotient.as_ref().is_some_and(Quotient::is_partial),
        families: quotient.map_or_else(Vec::new, |quotient| quotient.families),
        ..searched
    }
}

/// Rechecks the counterexamples of a search whose goals were the terminated states, and then the `violations`.
pub(super) fn concluded(
    instance: &Instance<'_>,
    system: &dyn Searchable,
    violations: &[&Violation],
    reached: &Reached,
    limits: &Limits<'_>,
) -> Searched {
    let limit = reached.incomplete.map(|reason| incomplete_in(instance, reason, limits.max_states));
    let budget = limits.budget.for_evidence();
    let mut found = Vec::new();
    for (goal, violation) in reached.goals[1..].iter().zip_eq(violations) {
        // The search has gone on for the goals that could be decided everywhere.
        let is_affected = reached.incomplete != Some(Incomplete::Goal) || goal.undecided > 0;
        let limit = match &limit {
            Some(limit) if is_affected => Some(limit.clone()),
            _ => match limits.budget.check() {
                Err(stop) if goal.count > 0 => Some(Unknown::from(stop)),
                _ => None,
            },
        };
        found.push(match (&goal.run, limit) {
            (Some(run), _) => match recheck(&Interpreter::new(instance, &budget), system, run, violation) {
                Ok(counterexample) => counterexample.map(Status::Violated),
                Err(stop) => Ok(Status::Unknown(stop.into())),
            },
            (None, Some(limit)) => Ok(Status::Unknown(limit)),
            (None, None) if goal.count == 0 => Ok(Status::Proved(())),
            (None, None) => Err(Bug::new("an error state was reached without a trace")),
        });
    }

    let terminated = reached.goals[0].count;
    Searched {
        found,
        states: reached.states,
        transitions: reached.transitions,
        deadlocks: reached.dead - terminated,
        terminated,
        faulty: reached.faulty,
        depth: reached.depth,
        incomplete: limit,
        bits: u64::BITS * instance.slots.len() as u32,
        peak_bytes: None,
        is_partially_reduced: false,
        families: Vec::new(),
    }
}

/// Whether symmetry reduction is likely to speed up [`search`].
pub(crate) fn symmetry_pays(
    instance: &Instance<'_>,
    system: &ProtocolSystem,
    violations: &[&Violation],
) -> bool {
    let errors = violations.iter().filter_map(|violation| violation.condition()).collect_vec();
    families_of(instance, system, &errors).is_ok_and(|families| permutations(&families) >= MIN_PERMUTATIONS)
}

/// Whether `state` violates a safety property, according to the reference semantics.
///
/// # Errors
/// The interpreter's budget is exhausted.
pub fn violates(interpreter: &Interpreter<'_>, violation: &Violation, state: &State) -> Result<bool, Stop> {
    Ok(match violation {
        Violation::Fault => interpreter.first_step(state, &|step| step.target.is_err())?.is_some(),
        Violation::Condition(error) => interpreter.holds(error, state)? != Ok(false),
    })
}

/// Replays a run of the search on the reference semantics, and checks that it ends in the `violation`.
///
/// # Errors
/// The budget is exhausted.
pub fn recheck(
    interpreter: &Interpreter<'_>,
    system: &dyn Searchable,
    run: &Run,
    violation: &Violation,
) -> Result<Result<Counterexample, Bug>, Stop> {
    Ok(match lift(interpreter, system, run)? {
        Ok(found) if !violates(interpreter, violation, found.last())? => {
            Err(Bug::new("the counterexample does not end in an error state"))
        }
        other => other,
    })
}

/// Follows a run of the engine on the reference semantics. A lasso includes the step that closes its cycle, after
/// which the state is equivalent to the first state of the cycle.
///
/// # Errors
/// The interpreter's budget is exhausted. The inner error reports a step that the reference semantics lacks.
pub fn lift(
    interpreter: &Interpreter<'_>,
    system: &dyn Searchable,
    run: &Run,
) -> Result<Result<Counterexample, Bug>, Stop> {
    let Some((first, _)) = run.positions.first() else {
        return Ok(Err(Bug::new("the counterexample is empty")));
    };

    let mut found = Counterexample { initial: system.state(interpreter, first), steps: Vec::new() };
    match interpreter.is_initial(&found.initial) {
        Ok(true) => {}
        Err(semantics::Halt::Stopped(stop)) => return Err(stop),
        _ => return Ok(Err(Bug::new("the counterexample does not begin in an initial state"))),
    }

    let closing = if let paramcheck_temporal::system::End::Loop(from) = run.end {
        run.positions.get(from)
    } else {
        None
    };

    let mut state = found.initial.clone();
    for ((source, action), (next, _)) in run.positions.iter().zip(run.positions[1..].iter().chain(closing)) {
        let Some(action) = action else { continue };
        let command = system.label(interpreter, source, *action)?;
        let next = system.state(interpreter, next);
        let wanted = system.key(interpreter, &next);
        let is_next = |target: &State| system.key(interpreter, target) == wanted;

        let mut steps = interpreter.steps_toward(&state, &interpreter.known(&state), &next)?.into_iter();
        let is_alike = |step: &Step| {
            // In an interned instance, a number is no component, but `each` still distinguishes it.
            step.origin == command.origin
                && step.components(interpreter.instance) == command.arguments
                && step.label(interpreter.instance).values == command.values
        };
        let Some(step) = steps.find(|step| is_alike(step) && step.target.as_ref().is_ok_and(is_next)) else {
            return Ok(Err(Bug::new(format!(
                "step {} of the counterexample is not a step of the model",
                found.steps.len() + 1
            ))));
        };

        found.steps.push(step);
        if is_crowded(&interpreter.known(found.last())) {
            found = renumbered(interpreter, found);
        }
        state = found.last().clone();
    }

    Ok(Ok(renumbered(interpreter, found)))
}

/// Whether some values are so close that there may soon be no room for a new one between them.
pub(super) fn is_crowded(known: &Known) -> bool {
    let gaps = |values: &Vec<i64>| [0].iter().chain(values).copied().sorted().dedup().tuple_windows();
    known.iter().flat_map(gaps).any(|(below, above)| above - below < UNIT >> 8)
}

/// Numbers opaque values by their first appearance in the run, and ordered values by their rank in the whole run.
pub fn renumbered(interpreter: &Interpreter<'_>, mut run: Counterexample) -> Counterexample {
    let instance = interpreter.instance;
    let protocol = interpreter.instance.protocol;
    // The values of each sort in the order of their new numbers. An opaque value that has disappeared is replaced
    // by `none`, so that it gets a new number if it is chosen again.
    let mut numbered: Known = protocol.sorts.iter().map(|_| Vec::new()).collect();
    let mut values = run
        .initial
        .iter_mut()
        .zip(instance.slots.indices().map(|slot| instance.slot_type(slot).sort()))
        .collect_vec();
    let mut ends = vec![values.len()];
    for Step { origin, arguments, target, .. } in &mut run.steps {
        if let Origin::Action(action) = origin {
            values.extend(
                arguments
                    .iter_mut()
                    .zip(protocol.actions[*action].parameters.iter().map(|parameter| parameter.ty.sort())),
            );
        }
        values.extend(target.iter_mut().flat_map(|target| {
            target.iter_mut().zip(instance.slots.indices().map(|slot| instance.slot_type(slot).sort()))
        }));
        ends.push(values.len());
    }
    let of_sort = |value: &i64, sort: &Option<SortId>| if *value == NONE { None } else { *sort };
    for (sort, all) in
        numbered.indices().zip(numbered.iter_mut()).filter(|(sort, _)| protocol.sorts[*sort].is_ordered)
    {
        *all = values
            .iter()
            .filter(|(value, slot)| of_sort(value, slot) == Some(sort))
            .map(|(value, _)| **value)
            .sorted()
            .dedup()
            .collect();
    }
    for (&start, &end) in [0].iter().chain(&ends).tuple_windows() {
        let held = values[end - instance.slots.len()..end]
            .iter()
            .map(|(value, sort)| (*sort, **value))
            .collect_vec();
        for (value, sort) in &mut values[start..end] {
            let Some(all) = of_sort(value, sort).map(|sort| &mut numbered[sort]) else { continue };
            let rank = all.iter().position(|known| known == *value).unwrap_or_else(|| {
                all.push(**value);
                all.len() - 1
            });
            **value = (rank as i64 + 1) * UNIT;
        }
        for (sort, all) in
            numbered.indices().zip(numbered.iter_mut()).filter(|(sort, _)| !protocol.sorts[*sort].is_ordered)
        {
            all.iter_mut()
                .filter(|value| !held.contains(&(Some(sort), **value)))
                .for_each(|value| *value = NONE);
        }
    }
    run
}
