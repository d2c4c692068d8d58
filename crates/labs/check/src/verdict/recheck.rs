//! The recheck of counterexamples against the reference semantics of LAbS.
//!
//! A claimed counterexample is replayed and then evaluated by [`judge`]. If it claims that a formula has
//! become unreachable, the closed set of states after its end is explored too. The recheck shares only the
//! language's rules with the search. [`proof`] rechecks proofs.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_checker::{Rechecked, Status};
use paramcheck_interface::{Bug, Failure, Reason, Unknown};
use paramcheck_labs_model::model::{Property, System};
use paramcheck_labs_model::semantics::judge::{Judgment, judge};
use paramcheck_labs_model::semantics::run::{Ending, NoRun, Run, Violation, replay_all};
use paramcheck_labs_model::semantics::step::Rules;

use super::{ClosedSet, ReplayedRun};

pub(super) mod proof;

/// The maximum number of times that a cycle is unrolled until the process terms repeat.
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

/// Closes a lasso whose cycle starts before step `step`, and returns it with an [`Ending`]. The engine
/// identifies states with equivalent process terms, so the cycle is unrolled until the terms are
/// syntactically equal.
pub(super) fn unroll_lasso(
    system: &System,
    rules: Rules,
    run: Run,
    step: usize,
    budget: &Budget,
) -> (Run, Ending) {
    let round = run.steps.get(step..).unwrap_or_default().to_vec();
    let mut longer = run.clone();
    let budget = budget.for_evidence();
    for rounds in 0..MAX_ROUNDS {
        for begin in (0..=rounds).rev().map(|before| step + before * round.len()) {
            let ending = Ending::BackTo(begin);
            // A run that is too expensive to replay stays so with more unrolling.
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

/// Replays a counterexample and, if the property needs it, explores the closed set after its end. `budget` is
/// the budget of the search; `judging` bounds the exploration of the closed set.
///
/// # Errors
/// A [`Bug`] if the run is not a counterexample; [`Stop::Work`] if its steps have too many outcomes.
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
        replay_all(system, rules, run, ending, &budget.for_evidence()).map_err(|reason| match reason {
            NoRun::Stopped(stop) => Failure::Stopped(stop),
            NoRun::TooMuch => Stop::Work.into(),
            NoRun::Initial | NoRun::Step(_) | NoRun::Ending => {
                Bug::new(format!("the counterexample does not replay: {reason:?}")).into()
            }
        })?;
    let closed = match judge(system, rules, property, &mut replayed, ending, steps, judging) {
        Ok(Judgment::Violated(closed)) => closed.map(|states| ClosedSet { states, is_rechecked: true }),
        // A closed set that is too large to recheck is reported as the search found it.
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
