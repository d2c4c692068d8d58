//! Runs the other methods on the model with parameters for its large numbers, and with `nat` for its large ranges. The
//! provers learn from small instances, which never reach a capacity of 500, but do reach a parameter.

use std::collections::BTreeMap;

use paramcheck_base::graph::reachable;
use paramcheck_base::limits::Budget;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_certificate::generalization::RANGES;
use paramcheck_rewriting_protocol::lower::FAULT;
use paramcheck_rewriting_search::encoded::{Run, Violated};

use super::{JointMethod, Turn};
use crate::schedule::Scheduler;
use crate::task::{Attempt, Decision, Ending, Proof, Task, require};
use crate::tuning::rounds::{GENERALIZED_LAG, GENERALIZED_ROUND};
use crate::views::{GeneralizedView, Problem};

/// The methods that run on a generalized model. A counterexample ends the work of its provers.
const METHODS: [&str; 8] = ["search", "clocks", "clauses", "ranking", "equations", "relaxed", "lemmas", "z3"];

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let mut runs = BTreeMap::new();
    Box::new(move |tasks, due, turn| {
        require(problem.tuning.uses_clauses() && problem.subject.trivial.is_none())?;
        if turn.round < GENERALIZED_ROUND {
            return Err(Ending::Postponed);
        }
        let views = problem.generalizations(turn.budget);
        require(!views.is_empty())?;

        let mut attempts: Vec<Attempt> = vec![Err(Ending::Postponed); due.len()];
        for (number, view) in views.iter().enumerate() {
            // Only the most general model catches up with the model itself.
            let round = match (number == 0, turn.is_last()) {
                (true, true) => turn.round,
                (true, false) | (false, true) => turn.round - GENERALIZED_LAG,
                (false, false) => break,
            };

            for (attempt, &position) in attempts.iter_mut().zip(due) {
                if attempt.is_ok() {
                    continue;
                }
                let run = runs.entry(number).or_insert_with(|| GeneralizedRun::new(view, tasks));
                match run.attempt(&mut tasks[position], round, turn) {
                    Err(Ending::Postponed) => {}
                    Err(bug @ Ending::Bug(_)) => return Err(bug),
                    other => *attempt = other,
                }
            }
        }
        Ok(attempts)
    })
}

/// Returns the property of a generalized model with this name.
fn find(view: &GeneralizedView<'_>, name: &str) -> PropertyId {
    view.problem.subject.find(name).expect("the generalized model has all obligations")
}

/// Returns the property of a generalized model that stands for a task.
fn obligation(view: &GeneralizedView<'_>, task: &Task<'_>) -> PropertyId {
    find(view, view.generalization.obligation(&task.property.name))
}

/// The state of the methods on one generalized model.
struct GeneralizedRun<'p, 's> {
    view: &'p GeneralizedView<'s>,
    /// Its first task is `fault`.
    scheduler: Scheduler<'p, 's>,
}

impl<'p, 's> GeneralizedRun<'p, 's> {
    /// Prepares the work on the open `tasks`, and on their lemmas.
    fn new(view: &'p GeneralizedView<'s>, tasks: &[Task<'s>]) -> Self {
        let problem = &view.problem;
        let mut scheduler = Scheduler::new(problem, &[find(view, FAULT)]);

        let open = tasks.iter().filter(|task| task.decision.is_none());
        for id in reachable(open.map(|task| obligation(view, task)), |id| problem.lemmas(id).into_iter()) {
            scheduler.add(id);
        }
        GeneralizedRun { view, scheduler }
    }

    /// Works until the end of `round`, or until the result for `task` is known.
    fn attempt(&mut self, task: &mut Task<'s>, round: usize, turn: &Turn<'_>) -> Attempt {
        let position = self.scheduler.add(obligation(self.view, task));
        for round in 0..=round {
            let needed = [&self.scheduler.tasks[0], &self.scheduler.tasks[position]];
            if needed.iter().all(|it| it.is_proved()) || needed.iter().any(|it| counterexample(it).is_some())
            {
                break;
            }

            // A runtime error in `init` may need other values of the parameters.
            self.scheduler.advance(&METHODS, round, turn.budget).map_err(|_| Ending::Postponed)?;
            self.scheduler.add_requested();
        }

        // A number that leaves a range whose end has become a parameter says nothing about the model's own range.
        if let Some(found) = counterexample(&self.scheduler.tasks[position])
            && self.view.generalization.obligation(&task.property.name) != RANGES
            && task.violating_numbers.is_empty()
        {
            task.violating_numbers = self.numbers_in(found);
        }

        // More work on the generalized model is no reason for Z3 to wait, nor for the user to raise a limit.
        let transferred = self.scheduler.transfer_from(position, "generalized", task);
        match (transferred, self.scheduler.tasks[0].decision.clone().transpose()?) {
            (Ok(proof), Some(Decision::Proved(fault))) => {
                let generalization = self.view.generalization.clone();
                Ok(Proof::Generalized { generalization, fault, proof }.into())
            }
            (Err(bug @ Ending::Bug(_)), _) => Err(bug),
            _ => Err(Ending::Postponed),
        }
    }

    /// Returns the value that a counterexample has in place of each number of the model.
    fn numbers_in(&self, found: &Violated) -> BTreeMap<i64, i64> {
        let subject = self.view.problem.subject;
        let instance =
            subject.represented(&found.net, Some(found.representation.clone()), &Budget::unlimited());
        let instance = instance.expect("the search has laid out this instance");
        let initial = match &found.run {
            Run::Steps(steps) => &steps.initial,
            Run::Lasso(refutation) => &refutation.lasso.run.initial,
        };

        let mut numbers = BTreeMap::new();
        for &id in &subject.protocol.parameters.variables {
            if let Some(number) =
                self.view.generalization.parameters.get(&subject.protocol.variables[id].name)
            {
                let slot = instance.slot(id, None, &[]).expect("a parameter has a slot");
                numbers.insert(*number, initial[slot]);
            }
        }
        numbers
    }
}

fn counterexample<'t>(task: &'t Task<'_>) -> Option<&'t Violated> {
    if let Some(Ok(Decision::Violated(found))) = &task.decision { Some(found) } else { None }
}
