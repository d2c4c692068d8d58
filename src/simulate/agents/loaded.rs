//! From a run that was replayed to the steps of a walk: the choices of its initial values, then what happens.

use std::rc::Rc;

use super::AgentStep;
use crate::replay::labs::ReplayedRun;
use crate::simulate::retrace::Ways;
use paramcheck_labs::semantics::run::Ending;
use paramcheck_labs::semantics::step::{Label, Outcome, State, Stepper};

/// The steps of `run` in the terms of `stepper`; `None` where that does not look at enough outcomes.
pub(super) fn retraced(stepper: &mut Stepper<'_>, run: &ReplayedRun<'_>) -> Option<Vec<AgentStep>> {
    let (first, later) = run.replayed.states.split_first()?;
    let loop_start = if let Ending::BackTo(start) = run.ending { Some(start) } else { None };
    let mut ways = Ways::new(stepper.initial(first.store.cells.clone()), loop_start);
    for (wanted, reached) in run.labels.iter().zip(later) {
        ways.advance(|state| {
            let fitting = stepper.successors(state).into_iter().filter_map(|(label, outcome)| {
                let after = outcome.ok().filter(|after| label == *wanted && after.store == reached.store)?;
                Some((step(state, wanted, Ok(after.clone())), after))
            });
            fitting.collect()
        });
    }
    let (mut steps, last) = ways.finish(|state| match &run.ending {
        Ending::Stuck => stepper.successors(state).is_empty() && !stepper.is_last_cut(),
        Ending::Fault(label, fault) => stepper.successors(state).contains(&(label.clone(), Err(*fault))),
        Ending::Open | Ending::BackTo(_) => true,
    })?;
    if let Ending::Fault(label, fault) = &run.ending {
        steps.push(step(&last, label, Err(*fault)));
    }
    let cells = first.store.cells.iter().enumerate();
    let chosen = cells.filter(|(cell, _)| stepper.system().initial[*cell].count() > 1);
    Some(chosen.map(|(cell, value)| AgentStep::Choose(cell, *value)).chain(steps).collect())
}

fn step(before: &State, label: &Label, outcome: Outcome) -> AgentStep {
    AgentStep::Do { before: Rc::new(before.clone()), label: label.clone(), outcome: Rc::new(outcome) }
}
