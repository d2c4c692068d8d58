//! The methods for all sizes. Each is a module in this folder, and a row of the [table](crate::table).
//!
//! A method is usually a closure, whose captured variables are its state. This one searches a single instance:
//!
//! ```text
//! pub(crate) fn start<'p, 's>(problem: &'p Problem<'s>) -> SingleMethod<'p, 's> {
//!     Box::new(move |target, draft, turn| {
//!         let tree = problem.telling_instances(draft.task(target.id)).pop().ok_or(Ending::Exhausted)?;
//!         let query = problem.query(draft.task(target.id));
//!         match problem.search_instance(&tree, query, 10_000, draft, turn.budget)? {
//!             Status::Violated(found) => return Ok(found.into()),
//!             Status::Proved(()) => draft.add(Fact::Cleared(target.id, tree)),
//!             Status::Unknown(()) => turn.budget.check()?,
//!         }
//!         Err(Ending::Exhausted)
//!     })
//! }
//! ```
//!
//! It asks the [`Problem`] for a view, and reads what other methods have found in its [`Draft`]. What it adds to the draft
//! becomes its report. It returns only checked evidence.

pub mod clauses;
pub(crate) mod clocks;
pub(crate) mod derived;
pub(crate) mod initial_state;
pub(crate) mod mona;
pub(crate) mod novelty;
pub(crate) mod probe;
pub mod ranking;
pub mod recurrent_sets;
pub(crate) mod search;
pub(crate) mod sets;
pub(crate) mod slices;
pub(crate) mod swarm;
pub(crate) mod z3;

use crate::facts::{Draft, Facts};
use crate::table::Part;
use crate::task::{Target, Task};
use crate::tuning::rounds::LAST_ROUND;
use crate::turn::{Attempt, Ending, Method, Report, Turn};
use crate::views::Problem;
use crate::work::with_part;

/// A method that works on one property.
pub(crate) type SingleMethod<'p, 's> = Box<dyn FnMut(Target<'s>, &mut Draft<'s>, &Turn<'_>) -> Attempt + 'p>;

/// A method that works on several properties at once. It returns one result for each, or one ending for all.
pub(crate) type JointMethod<'p, 's> =
    Box<dyn FnMut(&[Target<'s>], &mut Draft<'s>, &Turn<'_>) -> Result<Vec<Attempt>, Ending> + 'p>;

impl<'s> Method<'s> for SingleMethod<'_, 's> {
    fn resume(&mut self, open: &[Target<'s>], known: &Facts<'s>, turn: &Turn<'_>) -> Report {
        let &[target] = open else { unreachable!("each property takes its own turn") };
        let mut draft = Draft::new(known);
        let attempt = self(target, &mut draft, turn);
        Report { facts: draft.finish(), attempts: vec![attempt] }
    }
}

impl<'s> Method<'s> for JointMethod<'_, 's> {
    fn resume(&mut self, open: &[Target<'s>], known: &Facts<'s>, turn: &Turn<'_>) -> Report {
        let mut draft = Draft::new(known);
        let attempts = self(open, &mut draft, turn).unwrap_or_else(|ending| vec![Err(ending); open.len()]);
        Report { facts: draft.finish(), attempts }
    }
}

/// Whether a proof without a certificate is welcome: no prover is paused on the task, or none gets another turn.
pub(crate) fn is_last_resort_due(task: &Task<'_>, round: usize) -> bool {
    round >= LAST_ROUND || !task.has_paused_prover()
}

/// A method on one of its inputs, such as an expansion or a guide.
struct Input<'p, 's> {
    part: Part,
    method: SingleMethod<'p, 's>,
}

/// Returns the method that divides each turn equally among the `inputs` that have not ended. The last one gets what the
/// others leave.
fn over_inputs<'p, 's>(problem: &'p Problem<'s>, mut inputs: Vec<Input<'p, 's>>) -> SingleMethod<'p, 's> {
    inputs.retain(|input| !input.part.is_skipped(problem.tuning));
    Box::new(move |target, draft, turn| {
        let count = inputs.len();
        let mut ending = Ending::Declined(None);
        for (done, mut input) in std::mem::take(&mut inputs).into_iter().enumerate() {
            let attempt = if input.part.is_due(turn) {
                with_part(turn.budget, count - done, |budget| {
                    (input.method)(target, draft, &Turn { budget, ..*turn })
                })
            } else {
                Err(Ending::Postponed)
            };
            match &attempt {
                Ok(_) | Err(Ending::Bug(_) | Ending::Invalid(_)) => return attempt,
                Err(Ending::Paused | Ending::Diagnosed | Ending::Waiting | Ending::Postponed) => {
                    inputs.push(input)
                }
                Err(Ending::Declined(Some(obstacle))) => draft.note(target.id, obstacle.clone()),
                Err(Ending::Declined(None) | Ending::Exhausted) => {}
            }
            // The scheduler must not give up the method while one of its inputs can go on.
            if let Err(latest) = attempt {
                ending = std::cmp::max_by_key(ending, latest, Ending::prospect);
            }
        }
        Err(ending)
    })
}
