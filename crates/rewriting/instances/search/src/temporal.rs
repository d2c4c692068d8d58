//! Temporal properties of one instance of a protocol.
//!
//! [`judge`] evaluates an obligation on a run by the definitions, and rechecks every counterexample of [`check`].

use std::collections::VecDeque;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_checker::Status;
use paramcheck_explicit::result::{Limits, Order, SearchResult};
use paramcheck_interface::{Bug, Reason, Truth, Unknown};
use paramcheck_reference::alphabet::{Alphabet, letter};
use paramcheck_rewriting_protocol::clocks::Abstraction;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::model::Expr;
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step};
use paramcheck_rewriting_protocol::temporal::{
    Atom, Continuation, Demand, Obligation, Selector, Target, action_of, is_unfair, numbered_atoms,
};
use paramcheck_rewriting_rules::live::{Fairness, Strength};
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_temporal::formula::Formula;
use paramcheck_temporal::system::{End, Kind, Run};
use rustc_hash::FxHashSet;

use super::safety::{Counterexample, Found, incomplete_in, lift, not_built};
use super::stuck::{self, DeadEnd, nearest_dead_end};
use super::system::{Question, Searchable};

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

/// The maximum number of states of one instance that are tested by sets of values.
const MAX_TESTED_STATES: usize = 2_000;

/// Decides the obligations of a property on the runs that `assumption` allows. `system` must not be reduced.
///
/// With bounds on infinite types, a proof means only that no counterexample was found, unless the instance has all runs of
/// the model.
pub fn check(
    instance: &Instance<'_>,
    system: &dyn Searchable,
    obligations: &[Obligation],
    assumption: &Fairness,
    limits: &Limits<'_>,
) -> Checked {
    let mut is_doubtful = false;
    let checked = check_each(obligations, limits, &mut |obligation, max_states| {
        let limits = &Limits { max_states, ..*limits };
        let first = search_obligation(instance, system, obligation, assumption, limits);
        if !has_reason(&first, Reason::Inconclusive) {
            return first;
        }

        is_doubtful = true;
        let Some(weaker) = avoiding_open_states(instance, obligation) else { return first };
        let second = search_obligation(instance, system, &weaker, assumption, limits);
        Checked { states: first.states + second.states, ..second }
    });

    // A number that keeps growing leaves every state a way to an open one, or to the state limit.
    let is_hidden = match &checked.status {
        Ok(Status::Proved(())) => is_doubtful,
        Ok(Status::Unknown(why)) => matches!(why.reason, Reason::Inconclusive | Reason::StateLimit),
        Ok(Status::Violated(_)) | Err(_) => false,
    };
    if !is_hidden || instance.protocol.value_sorts.open.is_none() {
        return checked;
    }
    match search_dead_end(instance, system, obligations, limits) {
        Ok(None) => checked,
        Ok(Some(refutation)) => Checked { status: Ok(Status::Violated(refutation)), ..checked },
        Err(_) if limits.budget.check().is_ok() => checked,
        Err(stop) => Checked { status: Ok(Status::Unknown(stop.into())), ..checked },
    }
}

fn has_reason(checked: &Checked, reason: Reason) -> bool {
    matches!(&checked.status, Ok(Status::Unknown(why)) if why.reason == reason)
}

/// Searches for a state in which sets of values exclude the target of an obligation.
fn search_dead_end(
    instance: &Instance<'_>,
    system: &dyn Searchable,
    obligations: &[Obligation],
    limits: &Limits<'_>,
) -> Result<Option<Refutation>, Stop> {
    let mut targets = Vec::new();
    for obligation in obligations {
        let Demand::Possible(target) = &obligation.demand else { return Ok(None) };
        targets.push(target);
    }

    let interpreter = &Interpreter::new(instance, limits.budget);
    let initial = system.starts().iter().map(|packed| system.state(interpreter, packed));
    let max_states = limits.max_states.min(MAX_TESTED_STATES);
    let Some(DeadEnd { run, target }) = nearest_dead_end(interpreter, initial, &targets, max_states)? else {
        return Ok(None);
    };

    let interpreter = &Interpreter::new(instance, &limits.budget.for_evidence());
    assert_eq!(stuck::judge(interpreter, run.last(), &[targets[target]])?, Truth::Violated);
    let lasso = Lasso { run, loop_from: None };
    Ok(Some(Refutation { lasso, component: obligations[target].component, stops: false }))
}

/// Decides the obligations by a `search`, which gets the maximum number of states.
fn check_each(
    obligations: &[Obligation],
    limits: &Limits<'_>,
    search: &mut dyn FnMut(&Obligation, usize) -> Checked,
) -> Checked {
    let mut total = Checked { status: Ok(Status::Proved(())), states: 0, has_fault: false };
    // Most violations are near an initial state, and an obligation that holds must not hide them.
    let probe = if obligations.len() > 1 { limits.max_states.min(PROBE_STATES) } else { limits.max_states };
    let mut queue: VecDeque<_> = obligations.iter().map(|obligation| (obligation, probe)).collect();
    while let Some((obligation, max_states)) = queue.pop_front() {
        let checked = search(obligation, max_states);
        total.has_fault |= checked.has_fault;
        if max_states < limits.max_states && has_reason(&checked, Reason::StateLimit) {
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

/// Returns a weaker obligation that is met by every run that [`judge`] leaves undecided, if there are open states.
fn avoiding_open_states(instance: &Instance<'_>, obligation: &Obligation) -> Option<Obligation> {
    let open = instance.protocol.value_sorts.open.clone()?;
    let demand = match &obligation.demand {
        Demand::Possible(target) => {
            let condition = Expr::any(vec![open, target.condition.clone()], target.condition.span);
            Demand::Possible(Target { condition, ..target.clone() })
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
    Some(Obligation { demand, ..obligation.clone() })
}

fn search_obligation(
    instance: &Instance<'_>,
    system: &dyn Searchable,
    obligation: &Obligation,
    assumption: &Fairness,
    limits: &Limits<'_>,
) -> Checked {
    let limits = &Limits { order: Order::NearestFirst, job: None, ..*limits };
    let ((formula, mut atoms), possible_by) = match &obligation.demand {
        Demand::Formula(formula) => (numbered_atoms(formula), None),
        Demand::Possible(goal) => (numbered_atoms(&Formula::Atom(goal.atom())), Some(goal.continuation)),
    };
    if possible_by == Some(Continuation::WithoutUnfair) {
        atoms.push(Atom::Step(Kind::Step, Selector::Unfair));
    }

    let is_possibility = possible_by.is_some();
    // A goal remains possible even where a run may end.
    let assumption = if is_possibility { &Fairness::default() } else { assumption };
    let question = Question { formula: &formula, atoms: &atoms, assumption, possible_by };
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
    assumption: &Fairness,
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
    assumption: &Fairness,
) -> Result<Truth, Stop> {
    let instance = interpreter.instance;
    let Lasso { run, loop_from } = lasso;
    let (formula, atoms) = match &obligation.demand {
        Demand::Formula(formula) => numbered_atoms(formula),
        Demand::Possible(goal) => return stuck::judge(interpreter, run.last(), &[goal]),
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
            .all(|step| is_unfair(assumption, instance, &step.label(instance))) =>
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

pub(super) fn undecided() -> Truth {
    Truth::Undecided("the bounds may hide a step that the run depends on".to_owned())
}

/// Returns the name of a step to whose unit a cycle is unfair, given the steps that are enabled and `taken` in each
/// of its states.
pub(crate) fn unfair_cycle(
    instance: &Instance<'_>,
    assumption: &Fairness,
    states: &[&State],
    enabled: &[Vec<Step>],
    taken: &[Step],
) -> Option<String> {
    // No fairness is owed to a step with a fault.
    let owed =
        |step: &Step| step.target.is_ok().then(|| action_of(assumption, instance, &step.label(instance)));
    let units_of = |step| owed(step).map(|(unit, _)| unit);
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
        .find(|(_, step)| owed(step).is_some_and(is_starved))
        .map(|(state, step)| instance.step_name(state, step))
}
