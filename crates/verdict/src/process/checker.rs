//! The built-in engine for processes: a search of the triples with rechecks, or of the reference semantics.

use std::cell::OnceCell;
use std::time::{Duration, Instant};

use paramcheck_emulation::Structure;
use paramcheck_emulation::triple::NotEncoded;
use paramcheck_explore::cluster::Job;
use paramcheck_interface::{Bug, Options, Unknown};
use paramcheck_process::model::Goal;
use paramcheck_process::semantics::check::{
    Execution, Finding, Mismatch, Outcome, RunStep, Schedule, decide, find, replay,
};
use paramcheck_process::semantics::explore::{explore, explore_with, with_interpreter};
use paramcheck_process::semantics::lts::Lts;
use paramcheck_process::semantics::network::Incomplete;
use paramcheck_process_engine::encode;
use paramcheck_text::limits::{Budget, Phase, Stop};

use super::inductive::{self, Fault};
use super::offered::{ActionLabels, Unseen, never_offered};
use super::state_space::{Search, StateSpace};
use super::{Explored, Findings, MAX_LTS_STATES, ProcessChecks, unknown};
use crate::{Proof, Rechecked, Status};

mod safety;

/// The built-in engine for processes. With a cluster, its processes search for deadlock and `always` together.
#[derive(Clone, Copy, Debug)]
pub struct ProcessChecker<'a> {
    /// The model and its checks.
    pub process: ProcessChecks<'a>,
    /// The order in which agents act.
    pub schedule: Schedule,
    /// The limits and resources.
    pub options: Options<'a>,
    /// The number of states above which `always` and deadlock are decided without storing transitions.
    pub max_lts_states: usize,
    /// Time and interruption.
    pub budget: &'a Budget,
}

/// How many states a recheck may look at for each that was found, or may be found; and at least.
const RECHECK_FACTOR: usize = 2;
const MIN_RECHECK_STATES: usize = 1_000;

/// What is known of the states.
struct Known<'a> {
    /// The triples, unless the states were found by the rules only.
    structure: Option<&'a Structure>,
    /// The states with their transitions.
    space: Space<'a>,
    /// What the engine found, and the checks that were searched for.
    search: Option<(Search, Vec<usize>)>,
    is_faithful: OnceCell<bool>,
    /// The states in turn by the rules, for where the triples can't be shown to be faithful.
    turns: OnceCell<Option<Lts>>,
    /// Whether `space` is what the triples define.
    is_right: OnceCell<Result<(), Fault>>,
}

enum Space<'a> {
    Triples(StateSpace<'a>),
    Rules(Lts),
    /// By the rules, those that are reached in turn.
    Turns(Lts),
}

impl<'a> Known<'a> {
    fn new(structure: Option<&'a Structure>, space: Space<'a>, search: Option<(Search, Vec<usize>)>) -> Self {
        Known {
            structure,
            space,
            search,
            is_faithful: OnceCell::new(),
            turns: OnceCell::new(),
            is_right: OnceCell::new(),
        }
    }

    fn lts(&self) -> &Lts {
        match &self.space {
            Space::Triples(space) => &space.lts,
            Space::Rules(lts) | Space::Turns(lts) => lts,
        }
    }

    /// What is still to be assumed of the order, where `schedule` is to be: nothing if only steps in turn are
    /// there.
    fn schedule(&self, schedule: Schedule) -> Schedule {
        match self.space {
            Space::Turns(_) => Schedule::Any,
            Space::Triples(_) | Space::Rules(_) => schedule,
        }
    }

    fn explored(&self) -> Explored {
        if let Some((search, _)) = &self.search {
            return search.explored;
        }
        let lts = self.lts();
        let is_stuck = |&state: &u32| lts.transitions(state).is_empty() && !lts.is_terminated(state);
        let deadlocks = lts.incomplete.is_none().then(|| (0..).take(lts.states()).filter(is_stuck).count());
        Explored {
            states: lts.states(),
            transitions: lts.transition_count(),
            deadlocks,
            incomplete: lts.incomplete,
        }
    }

    /// Per check the actions of which it speaks and that no state offers, where all states are known.
    fn never_offered(&self, goals: &[Goal]) -> Vec<Vec<ActionLabels>> {
        match &self.search {
            Some((search, _)) => {
                search.unseen.as_ref().map_or_else(Vec::new, |unseen| never_offered(goals, unseen))
            }
            None => never_offered(goals, &Unseen::of(goals, self.lts())),
        }
    }

    /// What the engine found about a check, if it was searched for.
    fn searched(&self, check: usize) -> Option<(&Search, &Option<Vec<RunStep>>)> {
        let (search, checks) = self.search.as_ref()?;
        let position = checks.iter().position(|one| *one == check)?;
        Some((search, search.runs.get(position)?))
    }
}

type Answered = Rechecked<Execution>;

impl<'a> ProcessChecker<'a> {
    /// A checker with the default [`ProcessChecker::max_lts_states`].
    pub fn new(
        process: ProcessChecks<'a>,
        schedule: Schedule,
        options: &Options<'a>,
        budget: &'a Budget,
    ) -> Self {
        ProcessChecker { process, schedule, options: *options, max_lts_states: MAX_LTS_STATES, budget }
    }

    /// Explores the state space and decides the checks.
    pub fn decide(&self) -> Findings {
        match self.structure() {
            Ok(structure) => self.decide_from(structure.as_ref()),
            Err(incomplete) => {
                let (finding, count) =
                    (crate::Finding::unknown(unknown(incomplete)), self.process.checks.len());
                let explored = Explored { incomplete: Some(incomplete), ..Explored::default() };
                Findings { explored, checks: vec![finding; count], never_offered: vec![Vec::new(); count] }
            }
        }
    }

    /// Like [`ProcessChecker::decide`], with given triples, which are not trusted. Without any, the reference
    /// semantics is explored.
    pub fn decide_from(&self, structure: Option<&Structure>) -> Findings {
        let goals: Vec<Goal> = self.process.checks.iter().map(|check| check.goal.clone()).collect();
        let known = self.known(structure, &goals);
        let explored = known.explored();
        let mut never_offered =
            explored.incomplete.map_or_else(|| known.never_offered(&goals), |_| Vec::new());
        never_offered.resize(goals.len(), Vec::new());
        let has_searched_alone = self.options.cluster.is_some() && known.lts().states() > 0;
        let checks = self.answers(&known, &goals).into_iter().enumerate().map(|(check, status)| {
            let is_alone = has_searched_alone && known.searched(check).is_none();
            crate::Finding { states: explored.states, is_alone, ..crate::Finding::new(status) }
        });
        Findings { explored, checks: checks.collect(), never_offered }
    }

    /// Counts the states; under round-robin, each with whose turn it is.
    pub fn count(&self) -> Explored {
        if let Some(turns) = self.in_turn() {
            return Known::new(None, Space::Turns(turns), None).explored();
        }
        match self.structure() {
            Ok(structure) => self.known(structure.as_ref(), &[Goal::NoDeadlock]).explored(),
            Err(incomplete) => Explored { incomplete: Some(incomplete), ..Explored::default() },
        }
    }

    fn job(&self) -> Option<Job<'a>> {
        self.options.cluster.map(Job::of)
    }

    /// The triples, unless there would be too many. If the budget is exhausted, the cluster is notified.
    fn structure(&self) -> Result<Option<Structure>, Incomplete> {
        let (system, budget) = (self.process.system, self.budget);
        let structure =
            with_interpreter(system, budget, |_| ()).and_then(|()| match encode(system, budget) {
                Ok(structure) => Ok(Some(structure)),
                Err(NotEncoded::Stopped(stop)) => Err(stop.into()),
                Err(NotEncoded::Triples | NotEncoded::Conditions) => Ok(None),
            });
        if let (Some(job), Err(Incomplete::Stopped(stop))) = (self.job(), &structure) {
            job.withdraw(*stop, budget);
        }
        structure
    }

    /// Explores as much as `goals` need.
    fn known<'b>(&self, structure: Option<&'b Structure>, goals: &[Goal]) -> Known<'b> {
        if let Some(structure) = structure {
            return self.explore_together(structure, goals).unwrap_or_else(|| self.explore(structure, goals));
        }
        let states = explore(self.process.system, self.options.state_limit(), self.budget).lts;
        let turns = if is_beyond(&states) { self.in_turn() } else { None };
        Known::new(None, turns.map_or(Space::Rules(states), Space::Turns), None)
    }

    /// The states that are reached in turn, where turns are taken.
    fn in_turn(&self) -> Option<Lts> {
        let is_wanted = self.schedule == Schedule::RoundRobin;
        is_wanted.then(|| self.process.states_in_turn(self.options.state_limit(), self.budget)).flatten()
    }

    /// Whether turns are taken, and the rules show that a check then holds.
    fn holds_in_turn(&self, known: &Known<'_>, goal: &Goal, budget: &Budget) -> Result<bool, Stop> {
        let turns = match &known.space {
            Space::Turns(lts) => Some(lts),
            _ => known.turns.get_or_init(|| self.in_turn()).as_ref(),
        };
        turns.map_or(Ok(false), |lts| Ok(find(lts, goal, Schedule::Any, budget)? == Finding::Holds))
    }

    /// What is known from the states `turns` that are reached in turn, or from all, which are more than
    /// `limit`: in turn a state counts once for each turn, so that all may be few enough where those are not.
    fn turns_or_all<'b>(&self, structure: &'b Structure, turns: Lts, limit: usize) -> Known<'b> {
        let (max_states, budget) = (self.options.state_limit(), self.budget);
        if is_beyond(&turns) && limit < max_states {
            let all = StateSpace::new(structure, max_states, budget);
            if all.lts.incomplete.is_none() {
                return Known::new(Some(structure), Space::Triples(all), None);
            }
        }
        Known::new(None, Space::Turns(turns), None)
    }

    /// Explores triples: few states with their transitions, which answers everything; more without them where
    /// that is enough.
    fn explore<'b>(&self, structure: &'b Structure, goals: &[Goal]) -> Known<'b> {
        let (max_states, budget) = (self.options.state_limit(), self.budget);
        let limit = max_states.min(self.max_lts_states);
        let mut space = StateSpace::new(structure, limit, budget);
        let turns = if is_beyond(&space.lts) { self.in_turn() } else { None };
        if let Some(turns) = turns {
            return self.turns_or_all(structure, turns, limit);
        }
        if limit == max_states || !is_beyond(&space.lts) {
            return Known::new(Some(structure), Space::Triples(space), None);
        }
        let found = self.search(None, structure, goals);
        let is_all = matches!(&found, Ok(Some((_, searched))) if searched.len() == goals.len());
        // When the budget has ended, what was found before is all there is.
        match found.as_ref().err().copied().or(budget.check().err()) {
            Some(stop) => space.lts.incomplete = Some(stop.into()),
            None if is_all => {}
            None => space = StateSpace::new(structure, max_states, budget),
        }
        Known::new(Some(structure), Space::Triples(space), found.ok().flatten())
    }

    /// Answers all checks. Where the budget ends on the way, the rest is answered from the states found, for
    /// a violation among them should not be lost: each check may take its share of a moment, unless it has
    /// taken as long already. What takes most memory, *eventually* and *ltl*, comes last.
    fn answers(&self, known: &Known<'_>, goals: &[Goal]) -> Vec<Answered> {
        let budget = self.budget;
        let mut answers: Vec<Option<Answered>> = goals.iter().map(|_| None).collect();
        let mut late: Vec<(usize, Duration)> = Vec::new();
        let conclude = |check: usize, status: Answered| {
            Some(status.inspect(|status| status.record(&self.process.checks[check].name, budget)))
        };
        for check in 0..goals.len() {
            let begin = Instant::now();
            let status = budget.check().and_then(|()| self.answer(known, check, &goals[check], budget));
            match status {
                Ok(status) => answers[check] = conclude(check, status),
                Err(_) => late.push((check, begin.elapsed())),
            }
        }
        late.sort_by_key(|(check, _)| matches!(goals[*check], Goal::Eventually(_) | Goal::Ltl(_)));
        let all = budget.for_evidence();
        for (position, &(check, taken)) in late.iter().enumerate() {
            let begin = Instant::now();
            let left = u32::try_from(late.len() - position).unwrap_or(u32::MAX);
            let share = all.deadline.map(|end| end.saturating_duration_since(begin) / left);
            let own = match share {
                Some(share) if share <= taken => None,
                Some(share) => Some(all.within(share)),
                None => Some(all.clone()),
            };
            let found = own.and_then(|own| self.answer(known, check, &goals[check], &own).ok());
            let status = found.unwrap_or_else(|| {
                let stop = budget.check().err().unwrap_or(Stop::Time);
                let incomplete = known
                    .searched(check)
                    .map_or(known.lts().incomplete, |(search, _)| search.explored.incomplete);
                let incomplete = incomplete.unwrap_or(Incomplete::Stopped(stop));
                Ok(Status::Unknown(unknown(incomplete)))
            });
            answers[check] = conclude(check, status);
        }
        answers.into_iter().flatten().collect()
    }

    /// Answers a check from the states that are known.
    fn answer(
        &self,
        known: &Known<'_>,
        check: usize,
        goal: &Goal,
        budget: &Budget,
    ) -> Result<Answered, Stop> {
        let schedule = self.schedule;
        let (steps, loop_start) = match known.searched(check) {
            Some((_, Some(steps))) => (steps.clone(), None),
            Some((Search { explored: Explored { incomplete: Some(incomplete), .. }, .. }, None)) => {
                return Ok(Ok(Status::Unknown(unknown(*incomplete))));
            }
            Some((search, None)) => return self.proof(known, search.recheck, goal, budget),
            None => match find(known.lts(), goal, known.schedule(schedule), budget)? {
                Finding::Violated(path) => (path.steps, path.loop_start),
                Finding::Unknown(incomplete) => {
                    return Ok(Ok(Status::Unknown(unknown(incomplete))));
                }
                Finding::Holds => {
                    // The states of the reference semantics need no recheck.
                    let (Some(structure), Space::Triples(space)) = (known.structure, &known.space) else {
                        return Ok(Ok(Status::Proved(Proof::Explored)));
                    };
                    let recheck = once(&known.is_right, || {
                        budget.progress.enter(Phase::Certifying);
                        match inductive::check_lts(structure, &space.lts, |state| space.state(state), budget)
                        {
                            Err(Fault::Stopped(stop)) => Err(stop),
                            found => Ok(found),
                        }
                    })?;
                    return self.proof(known, recheck, goal, budget);
                }
            },
        };
        match self.process.retrace(goal, schedule, &steps, loop_start, budget) {
            Ok(violation) => Ok(Ok(Status::Violated(violation))),
            Err(Mismatch::Stopped(stop)) => Err(stop),
            Err(mismatch) => match self.by_rules(known, goal, budget)? {
                Ok(Status::Proved(_)) => Ok(Err(Bug::new(mismatch))),
                other => Ok(other),
            },
        }
    }

    /// A proof from triples, where `recheck` is that of the states. If the triples can't be shown to be those
    /// of the process, or the states by the rules are at hand, the rules decide.
    fn proof(
        &self,
        known: &Known<'_>,
        recheck: Result<(), Fault>,
        goal: &Goal,
        budget: &Budget,
    ) -> Result<Answered, Stop> {
        match recheck {
            Ok(()) => {}
            Err(Fault::Stopped(stop)) => return Ok(Ok(Status::Unknown(stop.into()))),
            Err(fault) => return Ok(Err(Bug::new(format!("the proof is rejected: {fault}")))),
        }
        budget.progress.enter(Phase::Certifying);
        // An agent alone may have far more states than the whole: then the rules are looked at for the whole.
        let states = known.search.as_ref().map_or(known.lts().states(), |(search, _)| search.explored.states);
        let limit = states.saturating_mul(RECHECK_FACTOR).max(MIN_RECHECK_STATES);
        let has_rules = matches!(&known.space, Space::Turns(lts) if lts.incomplete.is_none());
        let compare = || {
            known.structure.map_or(Ok(true), |structure| self.process.is_faithful(structure, limit, budget))
        };
        if !has_rules && once(&known.is_faithful, compare)? {
            return Ok(Ok(Status::Proved(Proof::Rechecked)));
        }
        Ok(match self.by_rules(known, goal, budget)? {
            Ok(Status::Violated(_)) => {
                Err(Bug::new("the proof is rejected: the process has a counterexample"))
            }
            other => other,
        })
    }

    fn by_rules(&self, known: &Known<'_>, goal: &Goal, budget: &Budget) -> Result<Answered, Stop> {
        let (schedule, max_states) = (self.schedule, self.options.state_limit());
        // After a search in turn, all states may be far too many.
        if known.search.is_some() && self.holds_in_turn(known, goal, budget)? {
            return Ok(Ok(Status::Proved(Proof::Explored)));
        }
        // By the rules states may be different that are one by triples.
        let limit = max_states.saturating_mul(RECHECK_FACTOR).max(MIN_RECHECK_STATES);
        let found = self.process.interpret(budget, |interpreter| {
            let space = explore_with(interpreter, self.process.system, limit, budget);
            Ok(match decide(&space, goal, schedule, budget)? {
                Outcome::Holds => Status::Proved(Proof::Explored),
                // Report the limit that the user set.
                Outcome::Unknown(Incomplete::States(_)) => Status::Unknown(Unknown::state_limit(max_states)),
                Outcome::Unknown(incomplete) => Status::Unknown(unknown(incomplete)),
                Outcome::Violated(run) => {
                    let evidence = replay(interpreter, goal, schedule, &run)?;
                    Status::Violated(Execution::new(interpreter, &run, &evidence))
                }
            })
        });
        match found {
            Err(Mismatch::Stopped(stop)) => Err(stop),
            found => Ok(found.map_err(Bug::new)),
        }
    }
}

/// The value of `cell`, which `compute` provides the first time that it is not stopped.
fn once<T: Copy>(cell: &OnceCell<T>, compute: impl FnOnce() -> Result<T, Stop>) -> Result<T, Stop> {
    cell.get().copied().map_or_else(compute, Ok).map(|value| *cell.get_or_init(|| value))
}

/// Whether there are more states than were to be found.
fn is_beyond(lts: &Lts) -> bool {
    matches!(lts.incomplete, Some(Incomplete::States(_)))
}
