//! Replaces counters by the counts that they equal. Other methods prove the obligations, and then the properties of the
//! reduced model. They take their turns of each round within this method's turn.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_interface::{Bug, PropertyId};
use paramcheck_rewriting_certificate::data::document::AnyProof;

use crate::methods::{JointMethod, Turn};
use crate::schedule::Scheduler;
use crate::task::{Attempt, CounterGap, Decision, Ending, Obstacle, Proof, Task, require};
use crate::views::counters::candidates;
use crate::views::{Problem, ReducedView};
use crate::work::{SAMPLES, metered};

/// The methods that support counts.
const METHODS: [&str; 2] = ["clauses", "ranking"];

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let has_counters = !candidates(problem.subject.protocol).is_empty();
    let mut search = None;
    Box::new(move |tasks, due, turn| {
        require(problem.tuning.uses_clauses() && has_counters)?;
        let view = metered(turn.budget, SAMPLES, |budget| problem.reduce(budget))?;
        let attempts = search.get_or_insert_with(|| Search::new(view, tasks)).resume(tasks, due, turn);
        problem.copy_failures(&view.properties);
        attempts
    })
}

struct Search<'p, 's> {
    view: &'p ReducedView<'s>,
    /// The work on the obligations, in their order: for the initial states, and for the steps.
    obligations: [Scheduler<'p, 's>; 2],
    /// The work on the properties. Its tasks have the same positions as those of the model.
    properties: Scheduler<'p, 's>,
}

/// An obligation without a proof.
struct Open {
    gap: CounterGap,
    ending: Ending,
}

impl<'p, 's> Search<'p, 's> {
    fn new(view: &'p ReducedView<'s>, tasks: &[Task<'s>]) -> Self {
        let start = Scheduler::new(&view.start, &[PropertyId::new(0)]);
        let steps = Scheduler::new(&view.steps, &view.step_obligations());
        let properties = Scheduler::new(&view.properties, &tasks.iter().map(|task| task.id).collect_vec());
        Search { view, obligations: [start, steps], properties }
    }

    fn resume(
        &mut self,
        tasks: &mut [Task<'s>],
        due: &[usize],
        turn: &Turn<'_>,
    ) -> Result<Vec<Attempt>, Ending> {
        let obligations = match self.discharge(turn)? {
            Ok(proofs) => proofs,
            Err(Open { gap, ending }) => {
                for &position in due {
                    tasks[position].note(Obstacle::Counters(gap.clone()));
                }
                return Err(ending);
            }
        };

        self.properties.mirror(tasks);
        self.properties.advance(&METHODS, turn.round, turn.budget)?;
        Ok(due.iter().map(|&position| self.conclude(&mut tasks[position], position, &obligations)).collect())
    }

    /// Works on the obligations. Returns their proofs, or one that is refuted, or else the first that is open.
    fn discharge(&mut self, turn: &Turn<'_>) -> Result<Result<Vec<AnyProof>, Open>, Ending> {
        let mut proofs = Vec::new();
        for scheduler in &mut self.obligations {
            scheduler.advance(&METHODS, turn.round, turn.budget)?;

            let first = proofs.len();
            let mut open = None;
            for (position, task) in scheduler.tasks.iter().enumerate() {
                match task.decision.clone().transpose()? {
                    Some(Decision::Proved(proof)) => {
                        proofs.push(
                            proof
                                .certificate()
                                .ok_or_else(|| Bug::new("an obligation has no certificate"))?,
                        );
                    }
                    Some(Decision::Violated(violated)) => {
                        let gap = CounterGap::Refuted(first + position, violated.net.tree().clone());
                        return Ok(Err(Open { gap, ending: Ending::Exhausted }));
                    }
                    None if open.is_none() => {
                        let gap = CounterGap::Obligation(first + position, task.obstacles.clone());
                        open = Some(Open { gap, ending: scheduler.ending(position) });
                    }
                    None => {}
                }
            }
            if let Some(open) = open {
                return Ok(Err(open));
            }
        }
        Ok(Ok(proofs))
    }

    /// Transfers the progress on the reduced property at `position` to `task`.
    fn conclude(&mut self, task: &mut Task<'s>, position: usize, obligations: &[AnyProof]) -> Attempt {
        let reduced = &mut self.properties.tasks[position];
        task.suspects.append(&mut reduced.suspects);
        task.lacks_solver |= reduced.lacks_solver;
        task.note(Obstacle::Counters(CounterGap::Property(reduced.obstacles.clone())));

        // A trace lacks the counters, so the searches have to find it again.
        if let Some(Ok(Decision::Violated(violated))) = &reduced.decision {
            task.suspects.push(violated.net.tree().clone());
        }

        let proof = self.properties.transfer("equations", task)?;
        Ok(Proof::Counters {
            equations: self.view.invariants.to_vec(),
            obligations: obligations.to_vec(),
            proof,
        }
        .into())
    }
}
