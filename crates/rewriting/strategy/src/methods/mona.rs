//! The same sets of states as in `sets`, as WSkS formulas that MONA decides.

pub(crate) mod program;
pub(crate) mod reconcile;

use paramcheck_interface::{Bug, Reason, Unknown};
use paramcheck_rewriting_automata::outcome::Outcome;
use paramcheck_rewriting_wsks::engine::{Solver, Wsks};
use paramcheck_rewriting_wsks::mona::Means;

use self::program::ProgramSolver;
use super::sets::conclude;
use crate::explorer::Explorer;
use crate::methods::{Method, Turn};
use crate::task::{Ending, Obstacle};
use crate::views::{Problem, SystemView};
use crate::{EngineChoice, Status, Unresolved};

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    Box::new(move |task, &Turn { budget, .. }| {
        let solver: &dyn Solver = match &problem.tuning.engine {
            EngineChoice::Direct => return Err(Ending::Declined(None)),
            EngineChoice::Mona(setup) => {
                &Means { worker: setup.worker.clone(), budget: budget.clone(), memory: setup.memory }
            }
            EngineChoice::MonaProgram(program) => &ProgramSolver { program, budget },
        };
        let view = problem.system(task, budget)?;
        let SystemView { decider, error, .. } = view;

        let mut explorer = Explorer::new(decider.system, error, problem.tuning.threads, budget);
        let mut engine = Wsks::new(decider.system, solver);
        let outcome = engine.decide(error, &problem.tuning.invariants, &mut explorer).map_err(|why| {
            Bug::new(format!("MONA's model of the formula for `{}` is not an instance: {why}", error.name))
        })?;
        task.queries = engine.into_queries();

        let status = match outcome {
            Outcome::Unsupported(what) if explorer.reached.is_none() => {
                let why = Unknown::new(Reason::Unsupported, format!("no formula for MONA: {what}"));
                Status::Unknown(Unresolved::because(why))
            }
            _ => decider.settle(error, outcome, explorer, budget, |()| None)?,
        };
        if let Status::Unknown(unresolved) = &status {
            task.note(Obstacle::Sets(unresolved.clone().into(), view.expansion.cloned()));
        }
        conclude(problem, view, task, status, budget)
    })
}
