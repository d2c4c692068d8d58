//! The built-in engines for programs. An invariant is accepted only after [`check`] has verified it.

use paramcheck_base::limits::{Budget, Phase, Stop};
use paramcheck_equivalence::compositional;
use paramcheck_interface::{Bug, Failure, Options, Reason, Unknown};
use paramcheck_program::expression::VariableId;
use paramcheck_program::program::Program;
use paramcheck_program::query::Demand;
use paramcheck_reference::Schedule;
pub use paramcheck_symbolic::bdd::Counts;
use paramcheck_symbolic::bdd::{self, Diagram, Goal};
use paramcheck_symbolic::check::{self, Rejection};
use paramcheck_symbolic::ic3::{self, Unfinished};
use paramcheck_symbolic::order::Order;
use paramcheck_symbolic::{Circuit, Outcome, Run, Sequential, random};

use crate::{Proof, Status, comparison};

/// The work that each order of a diagram gets at first. Each round multiplies it by [`GROWTH`].
const FIRST_ROUND: u64 = 1 << 17;
const GROWTH: u64 = 4;

/// The work for each order of a diagram, unless the caller limits it. It also bounds the memory.
const MAX_DIAGRAM_WORK: u64 = 1 << 25;

/// The same for the emulation in a cross-check without a time limit. The direct search has already decided that system in
/// seconds, and the last rounds of the diagrams would take minutes.
const MAX_EMULATION_WORK: u64 = 1 << 21;

/// The work for random runs, unless the caller limits it.
const MAX_RANDOM_WORK: u64 = 1 << 20;

/// The work for IC3, unless the caller limits it.
const MAX_IC3_WORK: u64 = 1 << 28;

/// OxiDD needs threads.
const HAS_DIAGRAMS: bool = !cfg!(target_family = "wasm");

/// A way to decide a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Method {
    Execution,
    Random,
    Diagrams,
    Ic3,
    Compositional,
}

/// A method with its limits.
#[derive(Clone, Copy, Debug)]
pub(super) struct Symbolic {
    method: Method,
    work: Option<u64>,
    /// The work of the last round of the diagrams, unless the caller limits their work.
    last_round: u64,
    max_states: Option<usize>,
    order: Option<Order>,
    seed: u64,
}

type Found = Status<Proof, Run, Unknown>;

impl Symbolic {
    /// Returns the engine with this name, if it is one of these.
    pub(super) fn named(name: &str, options: &Options<'_>) -> Option<Symbolic> {
        let method = match name {
            "random" => Method::Random,
            "bdd" => Method::Diagrams,
            "ic3" => Method::Ic3,
            super::COMPOSITIONAL => Method::Compositional,
            _ => return None,
        };
        Some(Symbolic::new(method, options))
    }

    pub(super) fn new(method: Method, options: &Options<'_>) -> Symbolic {
        let order = options.bit_order.map(|position| Order::ALL[position]);
        let Options { max_work: work, max_states, seed, .. } = *options;
        Symbolic { method, work, last_round: MAX_DIAGRAM_WORK, max_states, order, seed }
    }

    /// Returns a checked proof, or a run that has not been replayed.
    pub(super) fn search(self, program: &Program<'_>, budget: &Budget) -> Result<Found, Failure> {
        let unknown = |reason, text: &str| Ok(Status::Unknown(Unknown::new(reason, text)));
        let goal = match program.query.demand {
            Demand::Never(_) => Goal::Never,
            Demand::Recoverable { is_always: true, .. } => Goal::AlwaysReachable,
            Demand::Recoverable { is_always: false, .. } => Goal::ReachableUntilReached,
            Demand::Eventually(_) => match program.schedule {
                Schedule::Any | Schedule::RoundRobin => Goal::Inevitable,
                // Every strongly fair run is weakly fair, so a proof carries over.
                Schedule::WeaklyFair | Schedule::StronglyFair => Goal::FairlyInevitable,
            },
        };

        budget.progress.enter(Phase::Solving);
        match self.method {
            Method::Execution => match super::execution::search(program, budget) {
                Err(Stop::Work) => self.after_execution(program, budget),
                found => Ok(found?),
            },
            Method::Diagrams if !HAS_DIAGRAMS => unknown(
                Reason::EngineFailed,
                "decision diagrams do not run in a browser; use the command line",
            ),
            Method::Diagrams => self.by_diagrams(program, goal, budget),
            Method::Compositional => self.by_composition(program, budget),
            _ if goal != Goal::Never => {
                unknown(Reason::Unsupported, "this engine checks only safety properties; use `bdd`")
            }
            Method::Ic3 => self.by_ic3(program, budget),
            Method::Random => {
                match random::search(program, self.seed, self.work.unwrap_or(MAX_RANDOM_WORK), budget) {
                    Err(Stop::Work) => unknown(Reason::Bounded, "no random run violates the property"),
                    found => Ok(Status::Violated(found?)),
                }
            }
        }
    }

    /// Tries diagrams on a program with too many states to execute.
    fn after_execution(self, program: &Program<'_>, budget: &Budget) -> Result<Found, Failure> {
        let diagrams = Symbolic { method: Method::Diagrams, ..self };
        if budget.deadline.is_some() {
            return diagrams.search(program, budget);
        }

        let brief = Symbolic { last_round: MAX_EMULATION_WORK, ..diagrams };
        Ok(match brief.search(program, budget)? {
            Status::Unknown(why) if why.reason == Reason::WorkLimit => {
                Status::Unknown(why.quoted("", "; --time-limit raises it"))
            }
            found => found,
        })
    }

    fn by_diagrams(self, program: &Program<'_>, goal: Goal, budget: &Budget) -> Result<Found, Failure> {
        let circuit = Circuit::new(program, budget)?;
        let is_strong = program.schedule == Schedule::StronglyFair;
        let search = |order: &[usize], work| bdd::decide(&circuit, goal, order, work, budget);
        let set = match in_some_order(self, program, &circuit, search) {
            Ok(Outcome::Holds(set)) => set,
            Ok(Outcome::Violated(run)) if is_strong && run.path.loop_start.is_some() => {
                let text = "a cycle violates the property, but it may not be strongly fair; use `explicit`";
                return Ok(Status::Unknown(Unknown::new(Reason::Unsupported, text)));
            }
            Ok(Outcome::Violated(run)) => return Ok(Status::Violated(run)),
            Err(stop) => return unfinished(stop, format!("with diagrams of {} bits", circuit.bits())),
        };
        check::diagram(program, &circuit, &set, self.work.unwrap_or(MAX_DIAGRAM_WORK), budget)
            .map_err(rejected)?;
        let Diagram { states, .. } = set;
        Ok(Status::Proved(Proof::Diagram { states: states.to_string(), is_rechecked: goal == Goal::Never }))
    }

    fn by_composition(self, program: &Program<'_>, budget: &Budget) -> Result<Found, Failure> {
        let meter = &mut comparison::meter(self.max_states, self.work, budget);
        Ok(match compositional::decide(program, meter) {
            Ok(compositional::Outcome::Holds(sizes)) => Status::Proved(Proof::Compositional(sizes)),
            Ok(compositional::Outcome::Violated(path))
                if path.loop_start.is_some() && program.schedule != Schedule::Any =>
            {
                Status::Unknown(Unknown::new(
                    Reason::Unsupported,
                    "a cycle violates the property, but it may be unfair; use `explicit`",
                ))
            }
            Ok(compositional::Outcome::Violated(path)) => {
                Status::Violated(Run { is_shortest: path.steps.is_empty(), path })
            }
            Err(error) => Status::Unknown(comparison::unknown(error, meter)?),
        })
    }

    fn by_ic3(self, program: &Program<'_>, budget: &Budget) -> Result<Found, Failure> {
        let circuit = Circuit::new(program, budget)?;
        let machine = Sequential::new(&circuit);
        let work = self.work.unwrap_or(MAX_IC3_WORK);
        match ic3::decide(&circuit, &machine, work, budget) {
            Ok(Outcome::Violated(run)) => Ok(Status::Violated(run)),
            Ok(Outcome::Holds(cubes)) => {
                check::cubes(program, &circuit, &machine, &cubes, work, budget).map_err(rejected)?;
                Ok(Status::Proved(Proof::Clauses(cubes.len())))
            }
            Err(Unfinished { stop, frames }) => unfinished(stop, format!("after {frames} frames")),
        }
    }
}

/// The result of a search that has reached a limit. `progress` says how far it came.
fn unfinished(stop: Stop, progress: String) -> Result<Found, Failure> {
    match stop {
        Stop::Work => Ok(Status::Unknown(Unknown::new(Reason::WorkLimit, format!("{stop} {progress}")))),
        _ => Err(stop.into()),
    }
}

/// Counts the reachable states of `program` by decision diagrams, and their projections to the `observed` variables.
///
/// # Errors
/// The budget is exhausted, or the work of `options` is ([`Stop::Work`]).
pub fn count(
    program: &Program<'_>,
    observed: &[VariableId],
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Counts, Stop> {
    HAS_DIAGRAMS.then_some(()).ok_or(Stop::Work)?;
    budget.progress.enter(Phase::Solving);
    let circuit = Circuit::new(program, budget)?;
    in_some_order(Symbolic::new(Method::Diagrams, options), program, &circuit, |order, work| {
        bdd::count(&circuit, observed, order, work, budget)
    })
}

/// Returns the first result of `search`, which gets each order in turn, with more work in each round.
fn in_some_order<T>(
    Symbolic { work, last_round, order, .. }: Symbolic,
    program: &Program<'_>,
    circuit: &Circuit,
    search: impl Fn(&[usize], u64) -> Result<T, Stop>,
) -> Result<T, Stop> {
    let candidates = if order.is_some() { order.as_slice() } else { Order::candidates(program.structure) };
    let orders: Vec<_> = candidates.iter().map(|order| order.bits(program.structure, circuit)).collect();
    // A caller that limits the work has its own rounds.
    let rounds = std::iter::successors(Some(FIRST_ROUND), |work| Some(work * GROWTH));
    let rounds: Vec<u64> = match work {
        Some(work) => vec![work / orders.len() as u64],
        None => rounds.take_while(|work| *work <= last_round).collect(),
    };
    let mut results = itertools::iproduct!(rounds, &orders).map(|(work, order)| search(order, work));
    results.find(|result| !matches!(result, Err(Stop::Work))).unwrap_or(Err(Stop::Work))
}

fn rejected(rejection: Rejection) -> Failure {
    match rejection {
        Rejection::Invalid(why) => Bug::new(format!("the invariant was rejected: {why}")).into(),
        Rejection::Stopped(stop) => stop.into(),
    }
}
