//! Temporal properties of one instance of a protocol.
//!
//! [`judge`] evaluates an obligation on a run by the definitions, and rechecks every counterexample of [`check`].

use std::collections::VecDeque;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_explicit::result::{Limits, Order, SearchResult};
use paramcheck_interface::{Bug, Reason, Truth, Unknown};
use paramcheck_reference::alphabet::{Alphabet, letter};
use paramcheck_rewriting_protocol::clocks::Abstraction;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::local_deadlock::LocalDeadlock;
use paramcheck_rewriting_protocol::model::Expr;
use paramcheck_rewriting_protocol::model::build::truth;
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step};
use paramcheck_rewriting_protocol::temporal::{Assumption, Atom, Demand, Obligation, Target, numbered_atoms};
use paramcheck_rewriting_rules::live::Strength;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_temporal::formula::Formula;
use paramcheck_temporal::system::{End, Kind, Run};
use rustc_hash::FxHashSet;

use super::safety::{Counterexample, Found, incomplete_in, lift, not_built};
use super::system::{Question, Searchable};
use crate::Status;

/// A run that violates a temporal property.
#[derive(Clone, Debug)]
pub struct Lasso {
    /// The prefix, and then one round of the cycle.
    pub run: Counterexample,
    /// The length of the prefix; `None` if the run has no cycle.
    pub loop_from: Option<usize>,
}

/// A counterexample to a temporal property. It has been rechecked.
#[derive(Clone, Debug)]
pub struct Refutation {
    /// The run.
    pub lasso: Lasso,
    /// The component whose obligation the run violates, if the property applies to each component.
    pub component: Option<ComponentId>,
    /// Whether the run is complete and finite, and not a lasso or a prefix.
    pub stops: bool,
}

/// The result of [`check`].
#[derive(Debug)]
pub struct Checked {
    /// The verdict.
    pub status: Found<Refutation>,
    /// The number of states visited, summed over the obligations.
    pub states: usize,
    /// Whether a step with a fault was found. A run cannot continue through it.
    pub has_fault: bool,
}

/// The number of states that are searched for each obligation, before one of them gets the full limit.
const PROBE_STATES: usize = 1_024;

/// The number of further obligations in which a shorter counterexample is sought.
const MAX_ALTERNATIVES: usize = 8;

/// Decides the obligations of a property on the runs that `assumption` allows. `system` must not be reduced.
///
/// With bounds on infinite types, a proof means only that no counterexample was found, unless the instance has all runs of
/// the model.
pub fn check(
    instance: &Instance<'_>,
    system: &dyn Searchable,
    obligations: &[Obligation],
    assumption: &Assumption,
    limits: &Limits<'_>,
) -> Checked {
    let search = |obligation, max_states| {
        check_obligation(instance, system, obligation, assumption, &Limits { max_states, ..*limits })
    };
    let mut total = Checked { status: Ok(Status::Proved(())), states: 0, has_fault: false };
    // Most violations are near an initial state, and an obligation that holds must not hide them.
    let probe = if obligations.len() > 1 { limits.max_states.min(PROBE_STATES) } else { limits.max_states };
    let mut queue: VecDeque<_> = obligations.iter().map(|obligation| (obligation, probe)).collect();
    while let Some((obligation, max_states)) = queue.pop_front() {
        let checked = search(obligation, max_states);
        total.has_fault |= checked.has_fault;
        if max_states < limits.max_states
            && matches!(&checked.status, Ok(Status::Unknown(why)) if why.reason == Reason::StateLimit)
        {
            queue.push_back((obligation, limits.max_states));
            continue;
        }
        total.states += checked.states;
        match checked.status {
            Ok(Status::Proved(())) => {}
            Ok(Status::Violated(mut shortest)) => {
                for (other, _) in queue.into_iter().take(MAX_ALTERNATIVES) {
                    match search(other, probe).status {
                        Ok(Status::Violated(found))
                            if found.lasso.run.steps.len() < shortest.lasso.run.steps.len() =>
                        {
                            shortest = found
                        }
                        Ok(_) => {}
                        Err(bug) => return Checked { status: Err(bug), ..total },
                    }
                }
                return Checked { status: Ok(Status::Violated(shortest)), ..total };
            }
            status => return Checked { status, ..total },
        }
    }
    total
}

/// Searches for a counterexample. If the bounds may have caused it, searches again for one that avoids open states.
fn check_obligation(
    instance: &Instance<'_>,
    system: &dyn Searchable,
    obligation: &Obligation,
    assumption: &Assumption,
    limits: &Limits<'_>,
) -> Checked {
    let first = search_obligation(instance, system, obligation, assumption, limits);
    let is_doubtful = matches!(&first.status, Ok(Status::Unknown(why)) if why.reason == Reason::Inconclusive);
    let Some(open) = instance.protocol.value_sorts.open.clone().filter(|_| is_doubtful) else { return first };

    // The weaker demand is met by every run that `judge` leaves undecided.
    let demand = match &obligation.demand {
        Demand::Possible(Target { condition, slots }) => {
            let condition = Expr::any(vec![open, condition.clone()], condition.span);
            Demand::Possible(Target { condition, slots: slots.clone() })
        }
        Demand::Formula(formula) => {
            let reaches = Formula::Atom(Atom::Condition(open)).finally();
            let excuse = if formula.atoms().into_iter().any(Atom::reads_guards) {
                reaches
            } else {
                reaches.globally()
            };
            Demand::Formula(Formula::Or(vec![formula.clone(), excuse]))
        }
    };
    let second =
        search_obligation(instance, system, &Obligation { demand, ..obligation.clone() }, assumption, limits);
    Checked { states: first.states + second.states, ..second }
}

fn search_obligation(
    instance: &Instance<'_>,
    system: &dyn Searchable,
    obligation: &Obligation,
    assumption: &Assumption,
    limits: &Limits<'_>,
) -> Checked {
    let limits = &Limits { order: Order::NearestFirst, job: None, ..*limits };
    let (formula, atoms) = match &obligation.demand {
        Demand::Formula(formula) => numbered_atoms(formula),
        Demand::Possible(goal) => numbered_atoms(&Formula::Atom(goal.atom())),
    };
    let is_possibility = matches!(obligation.demand, Demand::Possible(_));
    // A goal remains possible even where a run may end.
    let assumption = if is_possibility { &Assumption::PerComponent(Strength::Progress) } else { assumption };
    let question = Question { formula: &formula, atoms: &atoms, assumption, is_possibility };
    let report = match system.decide(instance, &question, limits) {
        Ok(report) => report,
        Err(reason) => {
            return Checked { status: Ok(Status::Unknown(not_built(reason))), states: 0, has_fault: false };
        }
    };
    let has_fault = matches!(report.result, SearchResult::Fault(_));
    let status = match report.result {
        SearchResult::Fault(_) if is_possibility => {
            Ok(Status::Unknown(Unknown::new(Reason::RuntimeError, "the model has a runtime error")))
        }
        SearchResult::Holds | SearchResult::Fault(_) => Ok(Status::Proved(())),
        SearchResult::Unknown(reason) => {
            Ok(Status::Unknown(incomplete_in(instance, reason, limits.max_states)))
        }
        SearchResult::Violated(run) => {
            let interpreter = Interpreter::new(instance, &limits.budget.for_evidence());
            recheck(&interpreter, system, &run, obligation, assumption)
                .unwrap_or_else(|stop| Ok(Status::Unknown(stop.into())))
        }
    };
    Checked { status, states: report.states, has_fault }
}

pub(crate) fn recheck(
    interpreter: &Interpreter<'_>,
    system: &dyn Searchable,
    run: &paramcheck_explicit::result::Run,
    obligation: &Obligation,
    assumption: &Assumption,
) -> Result<Found<Refutation>, Stop> {
    let loop_from = if let End::Loop(from) = run.end { Some(from) } else { None };
    let lasso = match lift(interpreter, system, run)? {
        Ok(run) => Lasso { run, loop_from },
        Err(bug) => return Ok(Err(bug)),
    };
    Ok(match judge(interpreter, &lasso, obligation, assumption)? {
        Truth::Violated => {
            let stops = run.end == End::Stops && !interpreter.is_open(lasso.run.last())?;
            Ok(Status::Violated(Refutation { lasso, component: obligation.component, stops }))
        }
        Truth::Undecided(why) => Ok(Status::Unknown(Unknown::new(Reason::Inconclusive, why))),
        Truth::NotViolated(why) => Err(Bug::new(format!("the counterexample is rejected: {why}"))),
    })
}

/// Evaluates an obligation on a run. A cycle must return to a state that is equivalent to its first, apart from
/// the variables that no step observes, and the time on a clock. The result is undecided if it depends on steps that the bounds may hide.
///
/// # Errors
/// The interpreter's budget is exhausted.
pub fn judge(
    interpreter: &Interpreter<'_>,
    lasso: &Lasso,
    obligation: &Obligation,
    assumption: &Assumption,
) -> Result<Truth, Stop> {
    let instance = interpreter.instance;
    let Lasso { run, loop_from } = lasso;
    let (formula, atoms) = match &obligation.demand {
        Demand::Formula(formula) => numbered_atoms(formula),
        Demand::Possible(goal) => return judge_possible(interpreter, run.last(), goal),
    };
    if !is_closed(interpreter, lasso, obligation, &atoms) {
        return Ok(Truth::NotViolated("the cycle does not return to the state in which it began".to_owned()));
    }

    let states = run.states().take(run.steps.len() + usize::from(loop_from.is_none())).collect_vec();
    let enabled: Vec<Vec<Step>> =
        states.iter().map(|state| interpreter.steps(state, &interpreter.known(state))).try_collect()?;

    // A hidden step can change `can` and `deadlock`, make a cycle unfair, or continue a run that seems to end.
    let open: Vec<bool> = states.iter().map(|state| interpreter.is_open(state)).try_collect()?;
    let ends_open = open[loop_from.unwrap_or(run.steps.len())..].contains(&true);
    if open.contains(&true) && atoms.iter().any(Atom::reads_guards) || ends_open && loop_from.is_some() {
        return Ok(undecided());
    }

    let end = match *loop_from {
        None if ends_open => End::Open,
        Some(from) => {
            match unfair_cycle(instance, assumption, &states[from..], &enabled[from..], &run.steps[from..]) {
                Some(step) => return Ok(Truth::NotViolated(format!("the cycle is not fair to `{step}`"))),
                None => End::Loop(from),
            }
        }
        None if enabled[run.steps.len()]
            .iter()
            .all(|step| assumption.is_unfair(instance, &step.label(instance))) =>
        {
            End::Stops
        }
        None => End::Open,
    };
    let mut positions = Vec::new();
    for (at, state) in states.into_iter().enumerate() {
        let selects = |selector, step: &Step| instance.selects(selector, &step.label(instance));
        let in_state = |atom: &Atom| match atom {
            Atom::Condition(condition) => interpreter.holds(condition, state).map(|holds| holds != Ok(false)),
            Atom::Step(kind, selector) => {
                Ok(*kind == Kind::State && enabled[at].iter().any(|step| selects(*selector, step)))
            }
            Atom::State(..) => unreachable!("an obligation has resolved its components"),
            Atom::Target(_) => unreachable!("no formula has this atom"),
        };
        let values: Vec<bool> = atoms.iter().map(in_state).try_collect()?;
        let of_step = |step| {
            letter(atoms.iter().map(
                    |atom| matches!(atom, Atom::Step(Kind::Step | Kind::Last, selector) if selects(*selector, step)),
                ))
        };
        positions.push((letter(values.into_iter()), run.steps.get(at).map(of_step)));
    }
    let alphabet = Alphabet::new(&atoms.iter().map(Atom::kind).collect_vec()).keeping_last();
    Ok(match alphabet.value(&formula, &Run { positions, end }) {
        Some(false) => Truth::Violated,
        None if ends_open => undecided(),
        Some(true) | None => Truth::NotViolated("the run does not violate the property".to_owned()),
    })
}

/// Whether the cycle of a lasso, if it has one, restores all that can affect the steps or the `atoms` of an obligation.
fn is_closed(interpreter: &Interpreter<'_>, lasso: &Lasso, obligation: &Obligation, atoms: &[Atom]) -> bool {
    let Lasso { run, loop_from } = lasso;
    let Some(first) = loop_from.and_then(|from| run.states().nth(from)) else { return true };
    let conditions = atoms.iter().filter_map(|atom| match atom {
        Atom::Condition(condition) => Some(condition),
        Atom::State(..) | Atom::Step(..) | Atom::Target(_) => None,
    });
    let unobserved = interpreter.instance.protocol.unobserved(conditions);
    let clocks = interpreter.instance.protocol.clocks(obligation.conditions.iter().collect());
    let abstraction = Abstraction { clocks, unobserved };
    abstraction.key(interpreter, first) == abstraction.key(interpreter, run.last())
}

fn undecided() -> Truth {
    Truth::Undecided("the bounds may hide a step that the run depends on".to_owned())
}

/// Returns the name of a step to whose unit a cycle is unfair, given the steps that are enabled and `taken` in each
/// of its states.
pub(crate) fn unfair_cycle(
    instance: &Instance<'_>,
    assumption: &Assumption,
    states: &[&State],
    enabled: &[Vec<Step>],
    taken: &[Step],
) -> Option<String> {
    // No fairness is owed to a step with a fault.
    let units = |step: &Step| {
        step.target.iter().flat_map(|_| assumption.units(instance, &step.label(instance))).collect_vec()
    };
    let units_of = |step| units(step).into_iter().map(|(unit, _)| unit);
    let by_state: Vec<FxHashSet<_>> =
        enabled.iter().map(|steps| steps.iter().flat_map(units_of).collect()).collect();
    // A trace does not distinguish steps with the same name and effect. They can take turns in successive rounds.
    let alike = itertools::izip!(states, enabled, taken).flat_map(|(state, steps, chosen)| {
        let looks = |step: &Step| (instance.step_name(state, step), step.label(instance).participants);
        let twins =
            steps.iter().filter(move |step| step.target == chosen.target && looks(step) == looks(chosen));
        twins.chain([chosen])
    });
    let taken: FxHashSet<_> = alike.flat_map(units_of).collect();
    let is_starved = |(unit, strength): (_, Strength)| {
        !taken.contains(&unit)
            && (strength == Strength::Strong
                || strength == Strength::Weak && by_state.iter().all(|units| units.contains(&unit)))
    };
    let mut steps =
        states.iter().zip(enabled).flat_map(|(state, steps)| steps.iter().map(move |step| (state, step)));
    steps
        .find(|(_, step)| units(step).into_iter().any(is_starved))
        .map(|(state, step)| instance.step_name(state, step))
}

/// Checks that `goal` cannot be reached from `last`.
fn judge_possible(interpreter: &Interpreter<'_>, last: &State, goal: &Target) -> Result<Truth, Stop> {
    let instance = interpreter.instance;
    let watched = goal.slots.iter().map(|slot| instance.slots[*slot].variable).dedup().collect_vec();
    let unobserved = &instance.protocol.unobserved_besides(&goal.condition, &watched);
    let is_reached = || Truth::NotViolated("the goal is still reachable from the last state".to_owned());

    let mut seen = FxHashSet::from_iter([interpreter.observation(last, unobserved)]);
    let mut open = vec![last.clone()];
    while let Some(state) = open.pop() {
        if interpreter.holds(&goal.condition, &state)? != Ok(false) {
            return Ok(is_reached());
        } else if interpreter.is_open(&state)? {
            return Ok(undecided());
        }

        // Spreading the values out again leaves room for new ones between them.
        let state = interpreter.spread(&state);
        let steps = interpreter.steps(&state, &interpreter.known(&state))?;
        if goal.is_changed(&state, &steps) {
            return Ok(is_reached());
        }
        for step in steps {
            if let Ok(target) = step.target
                && seen.insert(interpreter.observation(&target, unobserved))
            {
                open.push(instance.with_values_of(target, unobserved, &state));
            }
        }
    }
    Ok(Truth::Violated)
}

/// The future of the components in one state. It omits those that may stop, and those about which the bounds leave a doubt.
#[derive(Clone, Debug, Default)]
pub struct Prospects {
    /// The components that never change again, and may not stop.
    pub stuck: Vec<ComponentId>,
    /// The components that can still change.
    pub moving: Vec<ComponentId>,
}

/// Classifies the components in `state` by the definition of `local_deadlock`.
///
/// # Errors
/// The interpreter's budget is exhausted.
pub fn prospects(
    interpreter: &Interpreter<'_>,
    local: &LocalDeadlock,
    state: &State,
) -> Result<Prospects, Stop> {
    let mut obligations = interpreter.instance.local_obligations(local);
    obligations.sort_by_key(|obligation| obligation.component);

    let mut prospects = Prospects::default();
    for obligation in obligations {
        let Obligation { component: Some(component), demand: Demand::Possible(goal), .. } = obligation else {
            unreachable!("each component has a target")
        };
        let change = Target { condition: truth(false), slots: goal.slots.clone() };
        if judge_possible(interpreter, state, &goal)? == Truth::Violated {
            prospects.stuck.push(component);
        } else if matches!(judge_possible(interpreter, state, &change)?, Truth::NotViolated(_)) {
            prospects.moving.push(component);
        }
    }
    Ok(prospects)
}
