//! Maps a firing sequence of an expansion back to a run of the protocol.
//!
//! Each marking fixes the values of the variables that the expansion keeps. A depth-first search follows these on the
//! reference semantics. In an exact expansion, it never backtracks. In a coarse one, it may insert steps that change only
//! omitted variables.

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, SlotId, State, signature};
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::semantics::{Halt, Interpreter, Step, UNSET};
use paramcheck_rewriting_search::bounds::is_doubtful;
use paramcheck_rewriting_search::safety::{Counterexample, Violation, renumbered, violates};
use paramcheck_rewriting_successors::nets::system::trace::ReachedError;
use paramcheck_rewriting_translation::expansion::Expansion;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, NotUnfolded, try_unfold};
use rustc_hash::FxHashSet;

/// The maximum number of initial states, and of successors of one state, that are tried.
const MAX_CHOICES: usize = 16;

/// The number of states that the search may visit for each marking.
const STATES_PER_MARKING: usize = 8;

/// The values of the kept variables in one marking.
type Values = Vec<(SlotId, i64)>;

/// A counterexample of a protocol, with its instance.
pub struct Projected {
    /// The instance of the architecture.
    pub net: Net,
    /// The run, which ends in a violation.
    pub run: Counterexample,
}

/// A step that the search has yet to try.
struct Branch {
    /// The number of steps before it.
    depth: usize,
    /// The position of the marking that its target agrees with.
    position: usize,
    step: Step,
}

/// Returns a run of `protocol` that follows the trace of `reached`, an instance of `expansion`, and violates the property.
/// Returns `None` if it finds none, which happens only if the expansion is not exact.
///
/// # Errors
/// The budget is exhausted. [`Stop::Work`] also means that the instance is too large.
pub fn counterexample(
    protocol: &Protocol,
    expansion: &Expansion,
    violation: &Violation,
    reached: &ReachedError,
    budget: &Budget,
) -> Result<Option<Projected>, Stop> {
    let tree = Expansion::project(protocol, &reached.tree);
    let net = match try_unfold(&protocol.architecture, &tree, MAX_TRANSITIONS, budget) {
        Ok(net) => net,
        Err(NotUnfolded::Stopped(stop)) => return Err(stop),
        Err(NotUnfolded::TooLarge) => return Err(Stop::Work),
    };
    let instance = match Instance::new(protocol, &net, &signature(protocol, violation.condition()), budget) {
        Ok(instance) => instance,
        Err(NotBuilt::Stopped(stop)) => return Err(stop),
        Err(NotBuilt::TooLarge(_) | NotBuilt::TooManyCases(_)) => return Err(Stop::Work),
    };

    let markings = reached.trace.markings.iter();
    let guide =
        markings.filter_map(|marking| expansion.values(&instance, &reached.net, marking)).collect_vec();
    assert!(!guide.is_empty(), "an error state follows the start step");

    let interpreter = Interpreter::new(&instance, budget);
    for initial in initial_states(&interpreter, &guide[0])? {
        if let Some(run) = follow(&interpreter, initial, &guide, violation)? {
            let run = renumbered(&interpreter, run);
            return Ok(Some(Projected { net, run }));
        }
    }
    Ok(None)
}

/// Returns some initial states that have these values.
fn initial_states(interpreter: &Interpreter<'_>, values: &Values) -> Result<Vec<State>, Stop> {
    let mut partial = interpreter.partial();
    for &(slot, value) in values {
        if partial[slot] == UNSET {
            partial[slot] = value;
        }
    }

    let mut states = Vec::new();
    let listed = interpreter.initial_states(&partial, &mut |state| {
        states.push(state);
        states.len() < MAX_CHOICES
    });
    if let Err(Halt::Stopped(stop)) = listed {
        return Err(stop);
    }

    // The expansion is not trusted to have chosen among the declared values.
    let mut checked = Vec::new();
    for state in states {
        match interpreter.is_initial(&state) {
            Ok(true) => checked.push(state),
            Err(Halt::Stopped(stop)) => return Err(stop),
            Ok(false) | Err(Halt::Fault(_) | Halt::Unset | Halt::Unbound) => {}
        }
    }
    Ok(checked)
}

/// Searches for a run from `initial` that has the values of `guide` in turn, and ends in a violation.
fn follow(
    interpreter: &Interpreter<'_>,
    initial: State,
    guide: &[Values],
    violation: &Violation,
) -> Result<Option<Counterexample>, Stop> {
    let mut seen = FxHashSet::from_iter([(0, initial.clone())]);
    let mut run = Counterexample { initial, steps: Vec::new() };
    let mut position = 0;
    let mut open = Vec::new();
    for _ in 0..STATES_PER_MARKING * guide.len() {
        if position + 1 == guide.len()
            && violates(interpreter, violation, run.last())?
            && !is_doubtful(interpreter, violation, run.last())?
        {
            return Ok(Some(run));
        }

        // The steps to the next marking are pushed last, so that they are tried first.
        let mut known = interpreter.known(run.last());
        known.iter_mut().for_each(|values| values.extend(Expansion::DATA));
        let steps = interpreter.steps(run.last(), &known)?;
        for (position, values) in guide.iter().enumerate().skip(position).take(2) {
            let first = open.len();
            for step in &steps {
                let Ok(target) = &step.target else { continue };
                let agrees = values.iter().all(|&(slot, value)| target[slot] == value);
                if agrees && open.len() < first + MAX_CHOICES && seen.insert((position, target.clone())) {
                    open.insert(first, Branch { depth: run.steps.len(), position, step: step.clone() });
                }
            }
        }

        let Some(branch) = open.pop() else { break };
        run.steps.truncate(branch.depth);
        run.steps.push(branch.step);
        position = branch.position;
    }
    Ok(None)
}
