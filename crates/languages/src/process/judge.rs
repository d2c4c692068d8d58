//! The truth of a check on one run. Every check but deadlock is an LTL formula, which is evaluated by its definition.

use std::collections::BTreeSet;

use paramcheck_interface::{End, Halt, Run, Semantics, Truth};
use paramcheck_process::model::{Goal, LabelId};
use paramcheck_process::semantics::check::Atoms;
use paramcheck_reference::starved;
use paramcheck_temporal::system;
use paramcheck_text::limits::Budget;

use super::semantics::{Move, Rules, State};

/// A position on a run.
struct Moment<'a> {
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
    let (mut state, mut moments) = (run.initial.clone(), Vec::new());
    for taken in run.steps.iter().map(Some).chain([None]) {
        budget.check()?;
        let enabled = rules.moves(&state)?;
        if taken.is_some_and(|step| !enabled.contains(step)) {
            return rejected(moments.len() + 1);
        }
        moments.push(Moment { enabled, taken, is_terminated: rules.is_terminated(&state) });
        state = taken.map_or(Ok(state.clone()), |step| rules.apply(&state, step))?;
    }
    let is_stuck = moments.last().is_some_and(|last| last.enabled.is_empty());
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
        moments.pop();
        let agents = |steps: &[Move]| steps.iter().flat_map(Move::agents).collect::<BTreeSet<u32>>();
        let enabled: Vec<_> = moments[from..].iter().map(|moment| agents(&moment.enabled)).collect();
        if starved(rules.model.schedule.fairness(), &enabled, &agents(&run.steps[from..])).is_some() {
            return not_violated("the cycle is not fair to some agent");
        }
    }
    let atoms = Atoms::new(&formula);
    let letters = |moment: &Moment<'_>| {
        let can = |labels: &[LabelId]| moment.enabled.iter().any(|it| labels.contains(&it.step.label));
        (
            atoms.state_letter(moment.is_terminated, can),
            moment.taken.map(|it| atoms.step_letter(it.step.label)),
        )
    };
    match end {
        _ if atoms.is_violated(&system::Run { positions: moments.iter().map(letters).collect(), end }) => {
            Ok(Truth::Violated)
        }
        system::End::Open => not_violated("it depends on later steps"),
        system::End::Loop(_) | system::End::Stops => not_violated("the run satisfies it"),
    }
}
