//! Runs a program on the interpreter of triples, breadth first. For few states, this is faster than a symbolic engine.

use std::collections::HashSet;
use std::rc::Rc;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::{Reason, Unknown};
use paramcheck_program::evolution::{Evolution, State};
use paramcheck_program::program::Program;
use paramcheck_program::query::{Demand, Moment};
use paramcheck_program::replay::Counterexample;
use paramcheck_program::triple::{Action, TripleId};
use paramcheck_reference::{LabelId, Schedule};
use paramcheck_symbolic::Run;

use crate::{Proof, Status};

/// The maximum number of values in all states together. It bounds the memory, since states are not packed.
const MAX_VALUES: usize = 1 << 24;

/// The number of values that storing a state counts as, in addition to its own.
const VALUES_PER_STATE: usize = 16;

/// A reachable state.
struct Node {
    state: Rc<State>,
    /// The position of its predecessor and the step from there, unless it is initial.
    source: Option<(usize, TripleId)>,
}

/// Decides a safety property of the states of a program under the free schedule.
pub(super) fn search(program: &Program<'_>, budget: &Budget) -> Result<Status<Proof, Run, Unknown>, Stop> {
    let structure = program.structure;
    let error = match &program.query.demand {
        Demand::Never(error) if !error.concerns_last_step() && program.schedule == Schedule::Any => error,
        _ => {
            return Ok(Status::Unknown(Unknown::new(
                Reason::Unsupported,
                "the property is not about single states",
            )));
        }
    };
    let max_states = MAX_VALUES / (VALUES_PER_STATE + structure.counters.len() + structure.variables.len());
    let choices = structure.variables.iter().map(|variable| variable.initial.len());
    if choices.fold(1, usize::saturating_mul) > max_states {
        return Err(Stop::Work);
    }

    let evolution = Evolution::new(structure);
    let mut nodes: Vec<_> =
        evolution.initial().into_iter().map(|state| Node { state: Rc::new(state), source: None }).collect();
    let mut seen: HashSet<_> = nodes.iter().map(|node| node.state.clone()).collect();
    let mut position = 0;
    while let Some(Node { state, .. }) = nodes.get(position) {
        budget.check()?;
        if nodes.len() > max_states {
            return Err(Stop::Work);
        }

        let successors = evolution.successors(state);
        let can = &|labels: &[LabelId]| {
            let mut actions = successors.iter().map(|(step, _)| &structure.triples[*step].action);
            actions.any(|action| matches!(action, Action::Step(label) if labels.contains(label)))
        };
        if error.holds(structure, &Moment { state, last: None, can, is_stuck: &|| successors.is_empty() }) {
            return Ok(Status::Violated(run_to(&nodes, position)));
        }

        for (step, target) in successors {
            let state = Rc::new(target);
            if seen.insert(state.clone()) {
                nodes.push(Node { state, source: Some((position, step)) });
            }
        }
        position += 1;
    }
    Ok(Status::Proved(Proof::Explored))
}

fn run_to(nodes: &[Node], mut position: usize) -> Run {
    let mut steps = Vec::new();
    while let Some((source, step)) = nodes[position].source {
        steps.push(step);
        position = source;
    }
    steps.reverse();
    Run { path: Counterexample::finite(nodes[position].state.values.clone(), steps), is_shortest: true }
}
