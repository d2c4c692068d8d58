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
use crate::facts::Fact;
use crate::methods::SingleMethod;
use crate::task::Obstacle;
use crate::turn::{Ending, Turn};
use crate::views::{Problem, SystemView};
use crate::{EngineChoice, Status, Unresolved};

pub(crate) fn start<'p, 's>(problem: &'p Problem<'s>) -> SingleMethod<'p, 's> {
    Box::new(move |target, draft, &Turn { budget, .. }| {
        let solver: &dyn Solver = match &problem.tuning.engine {
            EngineChoice::Direct => return Err(Ending::Declined(None)),
            EngineChoice::Mona(setup) => {
                &Means { worker: setup.worker.clone(), budget: budget.clone(), memory: setup.memory }
            }
            EngineChoice::MonaProgram(program) => &ProgramSolver { program, budget },
        };
        let view = problem.system(target, budget)?;
        let SystemView { decider, error, .. } = view;

        let mut explorer = Explorer::new(decider.system, error, problem.tuning.threads, budget);
        let mut engine = Wsks::new(decider.system, solver);
        let outcome = engine.decide(error, &problem.tuning.invariants, &mut explorer).map_err(|why| {
            Bug::new(format!("MONA's model of the formula for `{}` is not an instance: {why}", error.name))
        })?;
        draft.add(Fact::MonaQueries(target.id, engine.into_queries()));

        let status = match outcome {
            Outcome::Unsupported(what) if explorer.reached.is_none() => {
                let why = Unknown::new(Reason::Unsupported, format!("no formula for MONA: {what}"));
                Status::Unknown(Unresolved::because(why))
            }
            _ => decider.settle(error, outcome, explorer, budget, |()| None)?,
        };
        if let Status::Unknown(unresolved) = &status {
            draft.note(target.id, Obstacle::Sets(unresolved.clone().into(), view.expansion.cloned()));
        }
        conclude(problem, view, target, status, draft, budget)
    })
}
