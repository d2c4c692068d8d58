//! The methods for all sizes, and their shares of the work.
//!
//! A method is a module in this folder and a row of [`TABLE`]. It asks the [`Problem`] for a view, works until the budget
//! of its [`Turn`] is exhausted, and keeps what it has learned for its next turn. It returns only checked evidence.

use Role::{LastResort, Prover, Search, SetProver, Solver};
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::property::Goal;

use crate::task::{Attempt, Ending, Task};
use crate::tuning::rounds::ROUNDS;
use crate::views::Problem;
use crate::work::with_part;
use Properties::{All, Liveness, Safety};
use Start::{Continued, Each, Joint, Shared};

pub mod clauses;
mod clocks;
mod equations;
mod generalized;
mod lemmas;
pub(crate) mod mona;
mod probe;
pub mod ranking;
pub mod recurrent_sets;
mod relaxed;
mod search;
mod sets;
mod swarm;
mod z3;

/// The methods in the order of their turns. `docs/internals/strategy.md` shows what each is worth.
#[rustfmt::skip]
pub(crate) const TABLE: [Row; 18] = [
    Row { name: "search",         share: Some(3),  role: Search,     properties: All,      start: Joint(search::start) },
    Row { name: "mona",           share: None,     role: SetProver,  properties: Safety,   start: Each(mona::start) },
    Row { name: "clauses",        share: Some(15), role: Prover,     properties: Safety,   start: Joint(clauses::start) },
    Row { name: "sets",           share: Some(8),  role: SetProver,  properties: Safety,   start: Each(sets::start) },
    Row { name: "recurrent-sets", share: Some(6),  role: Prover,     properties: Liveness, start: Each(recurrent_sets::start) },
    Row { name: "ranking",        share: Some(15), role: Prover,     properties: Liveness, start: Each(ranking::drain) },
    Row { name: "ranking",        share: Some(15), role: Prover,     properties: Liveness, start: Each(ranking::start) },
    Row { name: "equations",      share: None,     role: Prover,     properties: All,      start: Joint(equations::start) },
    Row { name: "relaxed",        share: None,     role: Prover,     properties: All,      start: Joint(relaxed::start) },
    Row { name: "lemmas",         share: None,     role: Prover,     properties: All,      start: Joint(lemmas::unselected) },
    Row { name: "z3",             share: None,     role: Solver,     properties: All,      start: Joint(z3::start) },
    Row { name: "z3",             share: Some(20), role: Solver,     properties: All,      start: Continued },
    Row { name: "lemmas",         share: None,     role: LastResort, properties: All,      start: Joint(lemmas::uncertified) },
    Row { name: "swarm",          share: Some(3),  role: Search,     properties: All,      start: Shared(swarm::runs) },
    Row { name: "swarm",          share: Some(5),  role: Search,     properties: All,      start: Joint(swarm::searches) },
    Row { name: "clocks",         share: Some(8),  role: Search,     properties: Liveness, start: Each(clocks::start) },
    Row { name: "generalized",    share: None,     role: Prover,     properties: All,      start: Joint(generalized::start) },
    Row { name: "probe",          share: Some(5),  role: Search,     properties: Safety,   start: Each(probe::start) },
];

/// The parts of methods that `--skip` can leave out, besides the attempts of the clause engine and the kinds of sets.
pub(crate) const PARTS: [&str; 18] = [
    "search/exhaustive",
    "swarm/random",
    "swarm/exhaustive",
    "probe/ic3",
    "clauses/orders",
    "sets/control",
    "sets/cone",
    "recurrent-sets/control",
    "recurrent-sets/cone",
    "recurrent-sets/dropping",
    "ranking/cases",
    "ranking/conservation",
    "ranking/deadlines",
    "ranking/draining",
    "ranking/equations",
    "ranking/lemmas",
    "ranking/orders",
    "ranking/plain",
];

/// A method that works on one property. A closure is one, and its captured variables are its state.
pub(crate) type Method<'p, 's> = Box<dyn FnMut(&mut Task<'s>, &Turn<'_>) -> Attempt + 'p>;

/// A method that works on several properties at once. It gets all tasks and the positions of those that are due, and
/// returns one result for each of the latter.
pub(crate) type JointMethod<'p, 's> =
    Box<dyn FnMut(&mut [Task<'s>], &[usize], &Turn<'_>) -> Result<Vec<Attempt>, Ending> + 'p>;

/// The limits of one turn.
pub(crate) struct Turn<'a> {
    /// The budget. Its work limit is the part of the method's share that it has not spent yet.
    pub(crate) budget: &'a Budget,
    /// The round, from 0.
    pub(crate) round: usize,
    /// Whether the method is left to its own limits.
    pub(crate) is_unlimited: bool,
    /// Whether this is the [second](Start::Continued) of its turns in the round.
    pub(crate) is_continued: bool,
}

impl Turn<'_> {
    /// Whether the method may get no further turn, so that it should say why it has failed.
    pub(crate) fn is_last(&self) -> bool {
        self.round + 1 >= ROUNDS
    }
}

/// One method in the table.
pub(crate) struct Row {
    /// The name in `--verbose`, in JSON and in `--skip`.
    pub(crate) name: &'static str,
    /// The multiple of a round's budget that it gets. MONA and a proof by Z3 cannot pause, and some methods only run others.
    pub(crate) share: Option<u64>,
    pub(crate) role: Role,
    pub(crate) properties: Properties,
    pub(crate) start: Start,
}

/// The purpose of a method.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    /// It searches for proofs.
    Prover,
    /// It searches for proofs by sets of states, so it comes first for a property of the architecture.
    SetProver,
    /// Its proofs have no certificate, so it gets a property only [as a last resort](Task::is_last_resort_due).
    LastResort,
    /// The same, unless it finds that the property needs its arithmetic. All properties have one share of its work.
    Solver,
    /// It searches instances, and `--max-states` sets its own limit.
    Search,
}

/// The properties to which a method applies.
#[derive(Clone, Copy)]
pub(crate) enum Properties {
    Safety,
    Liveness,
    All,
}

/// The function that creates the state of a method.
#[derive(Clone, Copy)]
pub(crate) enum Start {
    /// Each property has its own state and share.
    Each(for<'p, 's> fn(&'p Problem<'s>) -> Method<'p, 's>),
    /// The properties have one state. Safety properties also take their turns together, with one share.
    Joint(for<'p, 's> fn(&'p Problem<'s>) -> JointMethod<'p, 's>),
    /// The properties have one state, and all take their turns together, with one share.
    Shared(for<'p, 's> fn(&'p Problem<'s>) -> JointMethod<'p, 's>),
    /// The joint method of the row before gets a second turn, with its state and a further share.
    Continued,
}

impl Row {
    /// Whether the method applies to this kind of property.
    pub(crate) fn applies_to(&self, goal: &Goal) -> bool {
        match goal {
            Goal::Safety(_) => matches!(self.properties, Safety | All),
            Goal::Temporal(temporal) => {
                matches!(self.properties, Liveness | All) && temporal.goal().is_some()
            }
        }
    }
}

/// A method on one of its inputs, such as an expansion or a guide.
struct Input<'p, 's> {
    /// One of [`PARTS`].
    name: &'static str,
    method: Method<'p, 's>,
}

/// Returns the method that divides each turn equally among the `inputs` that have not ended. The last one gets what the
/// others leave.
fn over_inputs<'p, 's>(problem: &'p Problem<'s>, mut inputs: Vec<Input<'p, 's>>) -> Method<'p, 's> {
    inputs.retain(|input| !problem.tuning.skips(input.name));
    Box::new(move |task, turn| {
        let count = inputs.len();
        let mut ending = Ending::Declined(None);
        for (done, mut input) in std::mem::take(&mut inputs).into_iter().enumerate() {
            let attempt = with_part(turn.budget, count - done, |budget| {
                (input.method)(task, &Turn { budget, ..*turn })
            });
            match &attempt {
                Ok(_) | Err(Ending::Bug(_) | Ending::Invalid(_)) => return attempt,
                Err(Ending::Paused | Ending::Diagnosed | Ending::Waiting | Ending::Postponed) => {
                    inputs.push(input)
                }
                Err(Ending::Declined(Some(obstacle))) => task.note(obstacle.clone()),
                Err(Ending::Declined(None) | Ending::Exhausted) => {}
            }
            // The scheduler must not give up the method while one of its inputs can go on.
            if let Err(latest) = attempt {
                ending = std::cmp::max_by_key(ending, latest, Ending::prospect);
            }
        }
        Err(ending)
    })
}
