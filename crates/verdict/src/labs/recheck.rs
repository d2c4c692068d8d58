//! What the search claims to be violated, held against the rules of the language.
//!
//! In: what the search claims. Out: the run as the rules go through it, if it shows a violation
//! ([`judge`]); where the formula can't be reached any more, the closed set behind its end as well. Shares nothing
//! with the search but the rules. [`proof`] does the same for what is claimed to hold.

use std::time::Instant;

use paramcheck_interface::{Bug, Failure, Reason, Unknown};
use paramcheck_labs::model::{Property, System};
use paramcheck_labs::semantics::judge::{Judgment, judge};
use paramcheck_labs::semantics::run::{Ending, NoRun, Run, Violation, replay_all};
use paramcheck_labs::semantics::step::Rules;
use paramcheck_text::limits::{Budget, Stop};

use super::{ClosedSet, ReplayedRun};
use crate::{Rechecked, Status};

pub(super) mod proof;

/// How often a run goes round, at most, until what is left to do is the same.
const MAX_ROUNDS: usize = 16;

/// The verdict that follows from the result of [`confirm`].
pub(super) fn status(confirmed: Result<super::Violation, Failure>) -> Rechecked<super::Violation> {
    let text = "a potential counterexample is too long, or its steps have too many outcomes, to be rechecked";
    match confirmed {
        Ok(violation) => Ok(Status::Violated(violation)),
        Err(Failure::Stopped(Stop::Work)) => Ok(Status::Unknown(Unknown::new(Reason::WorkLimit, text))),
        Err(Failure::Stopped(stop)) => Ok(Status::Unknown(stop.into())),
        Err(Failure::Bug(bug)) => Err(bug),
        Err(other) => Err(Bug::new(other)),
    }
}

/// Returns the budget for replaying what a run with this budget has found. It is [`Budget::for_evidence`], but its time
/// counts from the run's deadline: without a time limit, a verdict must not depend on the speed of the machine.
pub(crate) fn for_replay(budget: &Budget) -> Budget {
    let evidence = budget.for_evidence();
    match budget.check() {
        Err(Stop::Interrupted) => evidence,
        _ => {
            let grace = evidence.deadline.map(|end| end.saturating_duration_since(Instant::now()));
            let deadline = budget.deadline.zip(grace).and_then(|(end, grace)| end.checked_add(grace));
            Budget { deadline, interrupted: budget.interrupted.clone(), ..evidence }
        }
    }
}

/// A run that comes back to the state before the step of this number, and its ending. Elsewhere states are alike where
/// what is left to do is alike, though it may be written otherwise: it goes round until it is the same.
pub(super) fn gone_round(
    system: &System,
    rules: Rules,
    run: Run,
    step: usize,
    budget: &Budget,
) -> (Run, Ending) {
    let round = run.steps.get(step..).unwrap_or_default().to_vec();
    let (mut longer, budget) = (run.clone(), for_replay(budget));
    for rounds in 0..MAX_ROUNDS {
        for begin in (0..=rounds).rev().map(|before| step + before * round.len()) {
            let ending = Ending::BackTo(begin);
            // What is too much is so with more rounds too.
            if matches!(
                replay_all(system, rules, &longer, &ending, &budget),
                Ok(_) | Err(NoRun::TooMuch | NoRun::Stopped(_))
            ) {
                return (longer, ending);
            }
        }
        longer.steps.extend(round.iter().cloned());
    }
    (run, Ending::BackTo(step))
}

/// The run of a violation, if it is one, with the closed set behind its end, if it is about that. `budget` is that
/// of the search; `judging` bounds the search for the closed set.
///
/// # Errors
/// A [`Bug`] if it is none; [`Stop::Work`] if its steps have too many outcomes.
pub(super) fn confirm(
    system: &System,
    rules: Rules,
    property: &Property,
    violation: &Violation,
    steps: Option<usize>,
    budget: &Budget,
    judging: &Budget,
) -> Result<super::Violation, Failure> {
    let Violation { run, ending, searched } = violation;
    let mut replayed =
        replay_all(system, rules, run, ending, &for_replay(budget)).map_err(|reason| match reason {
            NoRun::Stopped(stop) => Failure::Stopped(stop),
            NoRun::TooMuch => Stop::Work.into(),
            NoRun::Initial | NoRun::Step(_) | NoRun::Ending => {
                Bug::new(format!("the counterexample does not replay: {reason:?}")).into()
            }
        })?;
    let closed = match judge(system, rules, property, &mut replayed, ending, steps, judging) {
        Ok(Judgment::Violated(closed)) => closed.map(|states| ClosedSet { states, is_rechecked: true }),
        // What is too much to be searched again is reported as the search found it.
        Ok(Judgment::TooMuch) => Some(ClosedSet { states: searched.ok_or(Stop::Work)?, is_rechecked: false }),
        Ok(Judgment::Nothing(why)) => {
            return Err(Bug::new(format!("the counterexample does not violate the property: {why}")).into());
        }
        Err(halt) => {
            return Err(
                Bug::new(format!("a formula cannot be evaluated on the counterexample: {halt:?}")).into()
            );
        }
    };
    Ok(super::Violation { run: ReplayedRun::new(run, replayed, ending.clone()), closed })
}
