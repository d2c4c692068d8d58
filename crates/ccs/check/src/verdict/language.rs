//! The properties of a process on its reference semantics, and their translation for other verifiers.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_ccs_engine::encode;
use paramcheck_ccs_engine::query::query_of_check;
use paramcheck_ccs_model::model::{Check, Goal, System};
use paramcheck_ccs_model::semantics::check::{Execution, Mismatch, RunStep, retrace};
use paramcheck_ccs_model::semantics::explore::with_interpreter;
use paramcheck_ccs_model::semantics::network::Interpreter;
use paramcheck_checker::Finding;
use paramcheck_checker::verifiers::Verifier;
use paramcheck_interface::Bug;
use paramcheck_program::Structure;
use paramcheck_program::program::Program;
use paramcheck_program::triple::TripleId;
use paramcheck_reference::{Incomplete, Schedule};

use super::faithful::is_faithful;
use super::not_encoded;

/// A process or choreography, with selected properties.
#[derive(Clone, Copy, Debug)]
pub struct ProcessChecks<'a> {
    /// The model's name, for comments in programs.
    pub name: &'a str,
    /// The model.
    pub system: &'a System,
    /// The properties.
    pub checks: &'a [Check],
}

impl ProcessChecks<'_> {
    /// Decides the properties with another verifier, one per call of the iterator.
    pub fn run_verifier(
        self,
        verifier: &Verifier<'_>,
        schedule: Schedule,
        budget: &Budget,
    ) -> impl Iterator<Item = Finding<Execution>> {
        let structure = encode(self.system, budget);
        self.checks.iter().map(move |check| {
            let structure = match &structure {
                Ok(structure) => structure,
                Err(why) => return Finding::unknown(not_encoded(*why)),
            };
            let Some(query) = &query_of_check(check) else {
                return Finding::unsupported("this engine does not check LTL properties; use `explicit`");
            };
            let program = Program { model: self.name, structure, query, schedule };
            let finding = verifier.decide(&program, budget, |run| {
                let steps = run_steps(structure, &run.steps);
                let found =
                    self.retrace(&check.goal, schedule, &steps, run.loop_start, &budget.for_evidence());
                found.map_err(|mismatch| match mismatch {
                    Mismatch::Stopped(stop) => stop.into(),
                    Mismatch::Invalid(why) => Bug::new(why).into(),
                })
            });
            finding.recorded(&check.name, budget)
        })
    }

    /// Whether the triples are strongly bisimilar to the process, including termination and the participants of each
    /// step. Also false if that needs more than `max_states` states of one agent.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn is_faithful(
        &self,
        structure: &Structure,
        max_states: usize,
        budget: &Budget,
    ) -> Result<bool, Stop> {
        match self
            .interpret(budget, |interpreter| Ok(is_faithful(structure, interpreter, max_states, budget)?))
        {
            Err(Mismatch::Stopped(stop)) => Err(stop),
            found => Ok(found == Ok(true)),
        }
    }

    /// Finds and replays a run of the reference semantics that takes these steps and violates `goal`.
    pub(super) fn retrace(
        &self,
        goal: &Goal,
        schedule: Schedule,
        steps: &[RunStep],
        loop_start: Option<usize>,
        budget: &Budget,
    ) -> Result<Execution, Mismatch> {
        self.interpret(budget, |interpreter| {
            let (run, evidence) = retrace(interpreter, goal, schedule, steps, loop_start)?;
            Ok(Execution::new(interpreter, &run, &evidence))
        })
    }

    /// Calls `work` on the reference semantics.
    pub(super) fn interpret<T: Send>(
        &self,
        budget: &Budget,
        work: impl FnOnce(&mut Interpreter<'_>) -> Result<T, Mismatch> + Send,
    ) -> Result<T, Mismatch> {
        with_interpreter(self.system, budget, work).map_err(|incomplete| match incomplete {
            Incomplete::Stopped(stop) => Mismatch::Stopped(stop),
            _ => Mismatch::Invalid("the process has too many agents"),
        })?
    }
}

/// The labels and participants of the steps among `triples`.
pub(super) fn run_steps(structure: &Structure, triples: &[TripleId]) -> Vec<RunStep> {
    let triples = triples.iter().map(|id| &structure.triples[*id]);
    triples
        .filter_map(|triple| Some(RunStep { label: triple.label()?, agents: triple.agents.clone() }))
        .collect()
}
