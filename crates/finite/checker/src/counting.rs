//! The strategy of `explore`: explicit search and decision diagrams take turns, with growing limits on their work.

use std::ops::ControlFlow;

use paramcheck_base::limits::{Budget, Instant, Stop};
use paramcheck_driver::schedule::{Method, Turn, take_turns};
use paramcheck_interface::{Detail, Failure, Options, Reason, StateSpace};
use paramcheck_program::Structure;
use paramcheck_program::program::Program;
use paramcheck_program::query::{Condition, Demand, Query};
use paramcheck_reference::Schedule;

use crate::verifiers::{self, Counts};

/// The turn that explicit search gets before any diagram is built.
const HEAD_START: Turn<Method> = Turn::limited(Method::Explicit, 200_000);

const TURNS: [Turn<Method>; 5] = [
    Turn::limited(Method::Diagrams, 1 << 21),
    Turn::limited(Method::Explicit, 8_000_000),
    Turn::limited(Method::Diagrams, 1 << 23),
    Turn::limited(Method::Diagrams, 1 << 25),
    Turn::full(Method::Explicit),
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
    if options.max_steps.is_some() {
        return Err(Failure::invalid(
            "--max-steps has no effect on counting states",
            "omit it, or use --max-states",
        ));
    }
    if options.max_states.is_some() || options.reduction.is_some() || options.cluster.is_some() {
        return explicit(options);
    }

    let begin = Instant::now();
    if options.max_work.is_some() {
        return Ok(diagrams(options)?.replace(explicit(&Options { max_states: Some(1), ..*options })?));
    }

    let mut found = explicit(&HEAD_START.options(options, agents))?;
    let mut tries_diagrams = true;
    let size = |states: &str| states.parse().unwrap_or(u64::MAX);

    take_turns::<_, _, Failure>(&TURNS, |turn| {
        if found.incomplete.as_ref().is_none_or(|limit| limit.reason != Reason::StateLimit) {
            return Ok(ControlFlow::Break(()));
        } else if !tries_diagrams && turn.work.is_some() {
            return Ok(ControlFlow::Continue(()));
        }

        let limited = &turn.options(options, agents);
        if turn.method == Method::Explicit {
            let next = explicit(limited)?;
            if next.incomplete.is_none() || size(&next.states) >= size(&found.states) {
                found = next;
            } else {
                found.incomplete = next.incomplete;
            }
        } else {
            match diagrams(limited) {
                Ok(counted) => {
                    let listed =
                        (size(&counted.states) <= MAX_PREFERRED).then(|| explicit(options)).transpose()?;
                    let complete = listed.filter(|space| space.incomplete.is_none());
                    found = complete.unwrap_or_else(|| counted.replace(found.clone()));
                }
                Err(failure) => tries_diagrams = matches!(failure, Failure::Stopped(Stop::Work)),
            }
        }
        Ok(ControlFlow::Continue(()))
    })?;

    Ok(StateSpace { elapsed: begin.elapsed(), ..found })
}

impl Counted {
    /// Replaces the counts of an explicit search.
    fn replace(self, explicit: StateSpace) -> StateSpace {
        let Counted { states, deadlocks, mut details } = self;
        details.push(Detail::new("engine", "decision diagrams").with_value(Method::Diagrams.name()));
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
