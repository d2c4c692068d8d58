//! Evaluation of a property on one run. Every property except deadlock becomes an LTL formula, which is
//! evaluated directly from the definition of LTL.

use std::collections::BTreeSet;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{End, Halt, Run, Semantics, Truth};
use paramcheck_reference::starved;
use paramcheck_temporal::system;

use super::semantics::{Move, Rules, State};
use crate::semantics::atoms::Atoms;
use crate::syntax::model::{Goal, LabelId};

/// A position on a run.
struct Position<'a> {
    enabled: Vec<Move>,
    taken: Option<&'a Move>,
    is_terminated: bool,
}

pub(super) fn judge(
    rules: &mut Rules<'_, '_>,
    goal: &Goal,
    run: &Run<State, Move>,
    budget: &Budget,
) -> Result<Truth, Halt> {
    let not_violated = |reason: &str| Ok(Truth::NotViolated(reason.to_owned()));
    let rejected = |step: usize| Err(Halt::Rejected(format!("step {step} is not enabled")));

    let mut state = run.initial.clone();
    let mut positions = Vec::new();
    for taken in run.steps.iter().map(Some).chain([None]) {
        budget.check()?;
        let enabled = rules.moves(&state)?;
        if taken.is_some_and(|step| !enabled.contains(step)) {
            return rejected(positions.len() + 1);
        }
        positions.push(Position { enabled, taken, is_terminated: rules.is_terminated(&state) });
        state = taken.map_or(Ok(state.clone()), |step| rules.apply(&state, step))?;
    }

    let is_stuck = positions.last().is_some_and(|last| last.enabled.is_empty());
    let formula = match goal {
        Goal::NoDeadlock if is_stuck && !rules.is_terminated(&state) => return Ok(Truth::Violated),
        Goal::NoDeadlock => return not_violated("the run does not end in a deadlock"),
        Goal::Always(formula) => formula.clone().globally(),
        Goal::Eventually(formula) => formula.clone().finally(),
        Goal::Ltl(formula) => formula.clone(),
    };

    let end = match run.end {
        End::Loop { from } if from >= run.steps.len() => return rejected(run.steps.len().max(1)),
        End::Loop { from } => system::End::Loop(from),
        _ if is_stuck => system::End::Stops,
        _ => system::End::Open,
    };

    if let system::End::Loop(from) = end {
        positions.pop();
        let agents = |steps: &[Move]| steps.iter().flat_map(Move::agents).collect::<BTreeSet<u32>>();
        let enabled: Vec<_> = positions[from..].iter().map(|position| agents(&position.enabled)).collect();
        if starved(rules.model.schedule.fairness(), &enabled, &agents(&run.steps[from..])).is_some() {
            return not_violated("the cycle is not fair to some agent");
        }
    }

    let atoms = Atoms::new(&formula);
    let letters = |position: &Position<'_>| {
        let can =
            |labels: &[LabelId]| position.enabled.iter().any(|enabled| labels.contains(&enabled.step.label));
        (
            atoms.state_letter(position.is_terminated, can),
            position.taken.map(|taken| atoms.step_letter(taken.step.label)),
        )
    };

    match end {
        _ if atoms.is_violated(&system::Run { positions: positions.iter().map(letters).collect(), end }) => {
            Ok(Truth::Violated)
        }
        system::End::Open => not_violated("the verdict depends on later steps"),
        system::End::Loop(_) | system::End::Stops => not_violated("the run satisfies the property"),
    }
}
