//! Replays a back end's counterexample, triple by triple, to confirm that it violates the property.
//!
//! Replay uses [`evolution`](super::evolution) and the definitions of properties and schedules, so it is
//! independent of the writers. It confirms only a run of the structure. The caller must still check that run
//! against the model's own semantics (`semantics`, or the net).

use std::collections::BTreeSet;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_reference::{LabelId, Schedule};

use super::evolution::{Evolution, State};
use super::program::Program;
use super::query::{self, Condition, Demand};
use super::triple::{Structure, Triple, TripleId};

mod outcomes;
mod walk;

pub use walk::Walk;

/// An unconfirmed counterexample from a back end. It lists steps only, without start and join triples.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Counterexample {
    /// The initial value of each variable. If the back end does not report them, [`replay`] tries all.
    pub initial: Option<Vec<i64>>,
    /// The steps.
    pub steps: Vec<TripleId>,
    /// For a lasso, the length of the prefix, which is less than the number of steps. The remaining steps
    /// repeat forever.
    pub loop_start: Option<usize>,
}

impl Counterexample {
    /// A run without a loop.
    pub fn finite(initial: Vec<i64>, steps: Vec<TripleId>) -> Counterexample {
        Counterexample { initial: Some(initial), steps, loop_start: None }
    }

    /// Drops an empty cycle, which verifiers use to represent a finite run.
    pub fn without_empty_loop(self) -> Counterexample {
        Counterexample { loop_start: self.loop_start.filter(|start| *start < self.steps.len()), ..self }
    }
}

/// A run of a structure that violates a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Replayed {
    /// The states; one more than steps.
    pub states: Vec<State>,
    /// The steps. For a safety property, they end at the first violating state.
    pub steps: Vec<TripleId>,
    /// For a lasso, the length of the prefix.
    pub loop_start: Option<usize>,
}

/// The reason why a run is not a counterexample. Steps are numbered from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Mismatch {
    /// The first state is not initial.
    #[error("it does not start in an initial state")]
    NotInitial,
    /// The step is not enabled.
    #[error("step {0} is not possible")]
    Impossible(usize),
    /// None of the step's participants has the turn.
    #[error("step {0} is taken out of turn")]
    OutOfTurn(usize),
    /// The run does not reach the error condition.
    #[error("it does not reach the error condition")]
    NotReached,
    /// The run reaches the liveness goal.
    #[error("the liveness goal holds after step {0}")]
    Holds(usize),
    /// The run ends although a step is enabled.
    #[error("it ends although a step is enabled")]
    Open,
    /// The cycle does not return to its first state.
    #[error("its cycle does not return to its first state")]
    OpenLoop,
    /// The cycle is unfair to some agent.
    #[error("its cycle is not fair")]
    Unfair,
    /// The budget is exhausted.
    #[error("{0}")]
    Stopped(Stop),
}

/// Replays a run, and checks that it violates the program's property under its schedule.
///
/// # Errors
/// The run is not a counterexample. With several initial states, the error comes from the replay that got
/// furthest.
pub fn replay(
    program: &Program<'_>,
    claimed: &Counterexample,
    budget: &Budget,
) -> Result<Replayed, Mismatch> {
    let evolution = Evolution::new(program.structure);
    if let Some(values) = &claimed.initial {
        let initial = evolution.start(values.clone()).ok_or(Mismatch::NotInitial)?;
        return from(program, &evolution, claimed, initial, budget);
    }

    let mut worst = Mismatch::NotInitial;
    for initial in evolution.each_initial() {
        budget.check().map_err(Mismatch::Stopped)?;
        match from(program, &evolution, claimed, initial, budget) {
            Err(Mismatch::Stopped(stop)) => return Err(Mismatch::Stopped(stop)),
            Err(mismatch) => worst = further(worst, mismatch),
            Ok(replayed) => return Ok(replayed),
        }
    }
    Err(worst)
}

/// Returns the mismatch that occurs later in the run.
fn further(one: Mismatch, other: Mismatch) -> Mismatch {
    match (one, other) {
        (Mismatch::Impossible(left), Mismatch::Impossible(right)) if left > right => one,
        (Mismatch::NotInitial | Mismatch::Impossible(_), _) => other,
        (_, Mismatch::Impossible(_)) => one,
        _ => other,
    }
}

fn from(
    program: &Program<'_>,
    evolution: &Evolution<'_>,
    claimed: &Counterexample,
    initial: State,
    budget: &Budget,
) -> Result<Replayed, Mismatch> {
    let structure = program.structure;
    if let Demand::Never(condition) = &program.query.demand
        && structure.triples.iter().any(Triple::branches)
    {
        return outcomes::search(program, evolution, initial, &claimed.steps, condition, budget);
    }

    let mut moments = vec![Moment::new(program, evolution, initial, None, 0)];
    let is_reached = |moment: &Moment| match &program.query.demand {
        Demand::Never(condition) => moment.holds(structure, condition),
        Demand::Eventually(_) | Demand::Recoverable { .. } => false,
    };

    let mut steps = Vec::new();
    for (position, triple) in claimed.steps.iter().enumerate() {
        budget.check().map_err(Mismatch::Stopped)?;
        let Some(moment) = moments.last() else { break };
        if is_reached(moment) {
            break;
        }

        let number = position + 1;
        let found = moment.successors.iter().find(|(id, _)| id == triple);
        let (_, next) = found.ok_or(Mismatch::Impossible(number))?;
        let turn = moment.turn_after(structure, *triple).ok_or(Mismatch::OutOfTurn(number))?;
        let label = structure.triples[*triple].label();
        moments.push(Moment::new(program, evolution, next.clone(), label, turn));
        steps.push(*triple);
    }

    let Some(last) = moments.last() else { return Err(Mismatch::NotReached) };
    let loop_start = match &program.query.demand {
        Demand::Never(_) if is_reached(last) => None,
        Demand::Never(_) => return Err(Mismatch::NotReached),
        // The caller checks on the model that the goal is unreachable from the last state.
        Demand::Recoverable { .. } => None,
        Demand::Eventually(condition) => {
            if let Some(moment) = moments.iter().position(|moment| moment.holds(structure, condition)) {
                return Err(Mismatch::Holds(moment));
            }
            match claimed.loop_start {
                None if last.successors.is_empty() => {}
                None => return Err(Mismatch::Open),
                Some(start) => {
                    if start >= steps.len() {
                        return Err(Mismatch::OpenLoop);
                    }
                    let first = moments.get(start).ok_or(Mismatch::OpenLoop)?;
                    // Two turns are equivalent if they pass to the same agent.
                    if (&first.state, first.actor) != (&last.state, last.actor) {
                        return Err(Mismatch::OpenLoop);
                    }
                    let inside = &moments[start..];
                    if !is_fair(structure, program.schedule, inside, &steps[start..]) {
                        return Err(Mismatch::Unfair);
                    }
                }
            }
            claimed.loop_start
        }
    };

    let states = moments.into_iter().map(|moment| moment.state).collect();
    Ok(Replayed { states, steps, loop_start })
}

/// A position in a run: the state, the last step and the enabled steps.
struct Moment {
    state: State,
    last: Option<LabelId>,
    successors: Vec<(TripleId, State)>,
    /// The agent that has the turn, under round-robin.
    turn: u32,
    /// The first enabled agent from `turn` on. It is `None` without round-robin, or if no agent is enabled.
    actor: Option<u32>,
}

impl Moment {
    fn new(
        program: &Program<'_>,
        evolution: &Evolution<'_>,
        state: State,
        last: Option<LabelId>,
        turn: u32,
    ) -> Moment {
        let structure = program.structure;
        let successors = evolution.first_outcomes(&state);
        let agents = structure.agents.len() as u32;
        let actor = match program.schedule {
            Schedule::RoundRobin => {
                let able = able(structure, &successors);
                (0..agents).map(|wait| (turn + wait) % agents).find(|agent| able.contains(agent))
            }
            Schedule::Any | Schedule::WeaklyFair | Schedule::StronglyFair => None,
        };
        Moment { state, last, successors, turn, actor }
    }

    /// Returns the turn after a step, or `None` if the schedule does not allow the step.
    fn turn_after(&self, structure: &Structure, triple: TripleId) -> Option<u32> {
        match self.actor {
            None => Some(self.turn),
            Some(_) if participants(structure, triple).is_empty() => Some(self.turn),
            Some(actor) => {
                self.may_take(structure, triple).then(|| (actor + 1) % structure.agents.len() as u32)
            }
        }
    }

    /// Whether the scheduled agent takes part in the step, or the step has no participants.
    fn may_take(&self, structure: &Structure, triple: TripleId) -> bool {
        let participants = participants(structure, triple);
        self.actor.is_none_or(|actor| participants.is_empty() || participants.contains(&actor))
    }

    fn holds(&self, structure: &Structure, condition: &Condition) -> bool {
        let can = |labels: &[LabelId]| {
            self.successors.iter().any(|(id, _)| {
                let label = structure.triples[*id].label();
                label.is_some_and(|label| labels.contains(&label)) && self.may_take(structure, *id)
            })
        };
        let is_stuck = || self.successors.is_empty();
        let moment = query::Moment { state: &self.state, last: self.last, can: &can, is_stuck: &is_stuck };
        condition.holds(structure, &moment)
    }
}

fn participants(structure: &Structure, triple: TripleId) -> &[u32] {
    &structure.triples[triple].agents
}

/// Returns the enabled agents.
fn able(structure: &Structure, successors: &[(TripleId, State)]) -> BTreeSet<u32> {
    successors.iter().flat_map(|(id, _)| participants(structure, *id)).copied().collect()
}

/// Whether a cycle is fair under `schedule`. The last element of `moments` repeats the first.
fn is_fair(structure: &Structure, schedule: Schedule, moments: &[Moment], steps: &[TripleId]) -> bool {
    let able: Vec<BTreeSet<u32>> =
        moments.iter().take(steps.len()).map(|moment| able(structure, &moment.successors)).collect();
    let acting: BTreeSet<u32> = steps.iter().flat_map(|id| participants(structure, *id)).copied().collect();
    let agents = 0..structure.agents.len() as u32;
    agents.filter(|agent| !acting.contains(agent)).all(|agent| match schedule {
        Schedule::Any | Schedule::RoundRobin => true,
        Schedule::WeaklyFair => !able.iter().all(|able| able.contains(&agent)),
        Schedule::StronglyFair => !able.iter().any(|able| able.contains(&agent)),
    })
}
