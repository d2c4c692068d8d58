//! The strategy of `explore`: explicit search and decision diagrams take turns, with growing limits on their work.

use paramcheck_emulation::Structure;
use paramcheck_emulation::program::Program;
use paramcheck_emulation::query::{Condition, Demand, Query};
use paramcheck_interface::{Detail, Failure, Options, Reason, StateSpace, states_per_turn};
use paramcheck_reference::Schedule;
use paramcheck_text::limits::{Budget, Instant, Stop};

use crate::verifiers::{
    Counts, {self},
};

/// One turn of an engine.
#[derive(Clone, Copy)]
enum Turn {
    /// Explicit search with this limit on states, or else with the default limit.
    Explicit(Option<usize>),
    /// Decision diagrams with this limit on work.
    Diagrams(u64),
}

/// The number of states that explicit search gets before any diagram is built.
const HEAD_START: usize = 200_000;

const TURNS: [Turn; 5] = [
    Turn::Diagrams(1 << 21),
    Turn::Explicit(Some(1_000_000)),
    Turn::Diagrams(1 << 23),
    Turn::Diagrams(1 << 25),
    Turn::Explicit(None),
];

/// The number of states up to which explicit search is preferred, because it also counts transitions.
const MAX_PREFERRED: u64 = 5_000_000;

/// The result of decision diagrams. The numbers are decimal.
pub struct Counted {
    /// The number of reachable states.
    pub states: String,
    /// The number of deadlocks, if they were counted.
    pub deadlocks: Option<String>,
    /// Statistics of the diagrams.
    pub details: Vec<Detail>,
}

/// Returns the size of the state space of a system with this many `agents`.
///
/// `diagrams` gets a limit on work, and fails with [`Stop::Work`] if that is too low. After any other failure, only
/// `explicit` continues. An option of explicit search selects that engine, and [`Options::max_work`] the diagrams.
pub fn state_space(
    agents: usize,
    options: &Options<'_>,
    mut explicit: impl FnMut(&Options<'_>) -> Result<StateSpace, Failure>,
    diagrams: impl Fn(&Options<'_>) -> Result<Counted, Failure>,
) -> Result<StateSpace, Failure> {
    if options.max_states.is_some() || options.reduction.is_some() || options.cluster.is_some() {
        return explicit(options);
    }
    let begin = Instant::now();
    let mut explicit = |max_states| explicit(&Options { max_states, ..*options });
    if options.max_work.is_some() {
        return Ok(diagrams(options)?.replace(explicit(Some(1))?));
    }
    let mut found = explicit(Some(states_per_turn(HEAD_START, agents)))?;
    let mut tries_diagrams = true;
    let size = |states: &str| states.parse().unwrap_or(u64::MAX);
    for turn in TURNS {
        if found.incomplete.as_ref().is_none_or(|limit| limit.reason != Reason::StateLimit) {
            break;
        }
        match turn {
            Turn::Explicit(limit) if tries_diagrams || limit.is_none() => {
                let next = explicit(limit.map(|states| states_per_turn(states, agents)))?;
                let is_better = next.incomplete.is_none() || size(&next.states) >= size(&found.states);
                found = if is_better { next } else { StateSpace { incomplete: next.incomplete, ..found } };
            }
            Turn::Diagrams(work) if tries_diagrams => {
                match diagrams(&Options { max_work: Some(work), ..*options }) {
                    Ok(counted) => {
                        let listed =
                            (size(&counted.states) <= MAX_PREFERRED).then(|| explicit(None)).transpose()?;
                        found = listed
                            .filter(|it| it.incomplete.is_none())
                            .unwrap_or_else(|| counted.replace(found));
                    }
                    Err(failure) => tries_diagrams = matches!(failure, Failure::Stopped(Stop::Work)),
                }
            }
            _ => {}
        }
    }
    Ok(StateSpace { elapsed: begin.elapsed(), ..found })
}

impl Counted {
    /// Replaces the counts of an explicit search.
    fn replace(self, explicit: StateSpace) -> StateSpace {
        let Counted { states, deadlocks, mut details } = self;
        details.push(Detail::new("engine", "decision diagrams").with_value("bdd"));
        StateSpace {
            states,
            transitions: None,
            deadlocks,
            depth: None,
            incomplete: None,
            details,
            ..explicit
        }
    }
}

/// Counts the states of a system whose triples have the same states, and no fairness or turns.
pub fn of_triples(structure: &Structure, options: &Options<'_>, budget: &Budget) -> Result<Counted, Failure> {
    let deadlock = Condition::And(vec![Condition::Stuck, Condition::Not(Box::new(Condition::Terminated))]);
    let query = &Query { name: "deadlock".to_owned(), demand: Demand::Never(deadlock) };
    let program = Program { model: "", structure, query, schedule: Schedule::Any };
    let Counts { states, matching, .. } = verifiers::count(&program, &[], options, budget)?;
    Ok(Counted {
        states: states.all.to_string(),
        deadlocks: Some(matching.all.to_string()),
        details: Vec::new(),
    })
}
