//! The columns of the table of methods.

use itertools::Itertools;
use paramcheck_rewriting_protocol::property::Goal;

use super::MethodId;
use crate::derivation::ProblemKind;
use crate::facts::Pace;
use crate::methods::{JointMethod, SingleMethod};
use crate::tuning::rounds::{FIRST_BUDGET, LAST_ROUND, USUAL_SIZE};
use crate::turn::{Method, Turn};
use crate::views::Problem;
use crate::{InvariantChoice, Tuning};

/// One method in the table.
pub struct Row {
    /// The names by which `--skip` takes its turns away. The first is the one in `--verbose` and in JSON.
    pub names: &'static [&'static str],
    /// Its purpose.
    pub role: Role,
    /// The properties that it works on.
    pub properties: Properties,
    /// The multiple of a round's budget that it gets. A method that cannot pause, or only derives a model, has none.
    pub share: Option<u64>,
    /// The round of its first turn, from 0.
    pub first_round: usize,
    /// How far the work on the models that it derives stays behind.
    pub lag: Lag,
    /// The problems that it works on. A derived problem has its own kind and those of its ancestors, and all must be listed.
    pub runs_on: &'static [ProblemKind],
    /// Its parts that `--skip` can leave out.
    pub parts: &'static [Part],
    pub(crate) start: Start,
}

/// The purpose of a method.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// It searches for proofs that have a certificate.
    Prover,
    /// It searches for proofs by sets of states. It comes first in each round for a property of the states of components that interact.
    SetProver,
    /// It rarely succeeds. So if it has more to do, that is no reason for Z3 to wait, nor for the user to raise a limit.
    Fallback,
    /// Its proofs have no certificate. So it gets a property only while no prover is paused on that, or in the last round.
    LastResort,
    /// Like a last resort, but it may take a property earlier if that needs its arithmetic. All properties draw on one allowance.
    Solver,
    /// It searches instances, and `--max-states` sets its own limit. In the last round, it comes after the provers.
    Search,
}

/// The properties that a method works on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Properties {
    /// The open safety properties.
    Safety,
    /// The open liveness properties.
    Liveness,
    /// Both.
    All,
    /// Those that have a proof.
    Proved,
}

/// The number of rounds by which the work on a derived model stays behind, so that it delays no proof of the model itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lag {
    /// It keeps up.
    None,
    /// It stays this many rounds behind.
    Always(usize),
    /// The same, but it catches up in the last round.
    UntilLastRound(usize),
    /// It begins late, and then stays behind.
    Late {
        /// The lag.
        rounds: usize,
        /// The round of the parent in which it begins.
        from_round: usize,
    },
}

/// A part of a method.
#[derive(Clone, Copy)]
pub struct Part {
    /// The name in `--skip`.
    pub name: &'static str,
    /// The first round in which the method uses it.
    pub first_round: usize,
}

/// The properties that take a turn together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Grouping {
    /// Each property has its own state and share.
    Each,
    /// The properties have one state. Safety properties also take their turns together, with one share.
    Joint,
    /// The properties have one state, and all take their turns together, with one share.
    Shared,
}

/// The function that creates the state of a method, under the name of its [`Grouping`].
#[derive(Clone, Copy)]
pub(crate) enum Start {
    Each(for<'p, 's> fn(&'p Problem<'s>) -> SingleMethod<'p, 's>),
    Joint(for<'p, 's> fn(&'p Problem<'s>) -> JointMethod<'p, 's>),
    Shared(for<'p, 's> fn(&'p Problem<'s>) -> JointMethod<'p, 's>),
}

impl MethodId {
    /// Returns its name in `--verbose`, in JSON and in `--skip`. Related rows have the same name.
    pub fn name(self) -> &'static str {
        self.row().names[0]
    }

    /// Returns its most specific name in `--skip`.
    pub fn own_name(self) -> &'static str {
        self.row().names.last().expect("a row has a name")
    }
}

impl Row {
    /// Returns the properties that take a turn together.
    pub fn grouping(&self) -> Grouping {
        match self.start {
            Start::Each(_) => Grouping::Each,
            Start::Joint(_) => Grouping::Joint,
            Start::Shared(_) => Grouping::Shared,
        }
    }

    /// Creates the state of the method.
    pub(crate) fn start<'p, 's>(&self, problem: &'p Problem<'s>) -> Box<dyn Method<'s> + 'p> {
        match self.start {
            Start::Each(start) => Box::new(start(problem)),
            Start::Joint(start) | Start::Shared(start) => Box::new(start(problem)),
        }
    }

    /// Whether the method has a turn on `problem` in this `round`, given that some property is open.
    pub(crate) fn is_due(&self, problem: &Problem<'_>, round: usize) -> bool {
        round >= self.first_round
            && problem.kinds().iter().all(|kind| self.runs_on.contains(kind))
            && !self.names.iter().any(|name| problem.tuning.skips(name))
    }

    /// Returns the work that its share gives it in all rounds up to this one, if it has a share.
    pub(crate) fn share_up_to(&self, round: usize, problem: &Problem<'_>) -> Option<u64> {
        // Even an easy proof visits all of the model many times.
        let system = problem.subject.architecture();
        let rules: usize = system.rules.iter().map(|rule| 1 + rule.interactions.len()).sum();
        let transitions: usize = system.types.iter().map(|ty| ty.transitions.len()).sum();
        let first = FIRST_BUDGET * (rules + transitions).div_ceil(USUAL_SIZE) as u64;

        let is_ahead = match self.role {
            // Without variables, sets of states nearly always give the proof. One round ahead, they have more work than clauses.
            Role::SetProver => problem.subject.trivial.is_some() && round < LAST_ROUND,
            // A user who gives a time limit expects a long proof, and it is the fallbacks that find those.
            Role::Fallback => problem.tuning.uses_all_time,
            _ => false,
        };

        // The budget doubles, so `n` rounds add up to `2^n - 1` times the first.
        let budgets = first.saturating_mul((2 << (round + usize::from(is_ahead))) - 1);
        Some(budgets.saturating_mul(self.share?))
    }

    /// Whether the method applies to an open property with this meaning.
    pub(crate) fn applies_to(&self, goal: &Goal) -> bool {
        match goal {
            Goal::Safety(_) => matches!(self.properties, Properties::Safety | Properties::All),
            Goal::Temporal(temporal) => {
                matches!(self.properties, Properties::Liveness | Properties::All) && temporal.goal().is_some()
            }
        }
    }
}

impl Lag {
    /// Returns the last round that a derived model gets while its parent is in `round`, if it gets any.
    pub(crate) fn horizon(self, round: usize, pace: Pace) -> Option<usize> {
        match self {
            _ if pace == Pace::Urgent => Some(round),
            Lag::None => Some(round),
            Lag::UntilLastRound(_) if round >= LAST_ROUND => Some(round),
            Lag::Late { from_round, .. } if round < from_round => None,
            Lag::Always(rounds) | Lag::UntilLastRound(rounds) | Lag::Late { rounds, .. } => {
                round.checked_sub(rounds)
            }
        }
    }
}

impl Part {
    /// Whether `--skip` lists it.
    pub(crate) fn is_skipped(self, tuning: &Tuning) -> bool {
        tuning.skips(self.name)
    }

    /// Whether its first round has come.
    pub(crate) fn is_due(self, turn: &Turn<'_>) -> bool {
        turn.round >= self.first_round
    }
}

/// Returns the names that `--skip` accepts: the methods and their parts.
pub fn method_names() -> Vec<String> {
    let mut names = MethodId::ALL.iter().map(|method| method.name().to_owned()).unique().collect_vec();
    for row in MethodId::ALL.iter().map(|method| method.row()) {
        names.extend(row.names[1..].iter().map(|name| (*name).to_owned()));
        names.extend(row.parts.iter().map(|part| part.name.to_owned()));
    }

    names.extend(paramcheck_rewriting_clauses::ATTEMPTS.iter().map(|name| format!("clauses/{name}")));
    let choice = InvariantChoice::default();
    names.extend(choice.kinds().into_iter().chain(choice.last_resort).map(|kind| format!("sets/{kind}")));
    names
}
