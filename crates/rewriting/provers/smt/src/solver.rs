//! Passes queries to a solver within its allowance, and reads the results.

use std::cell::Cell;

use itertools::Itertools;
use paramcheck_base::limits::Stop;

/// The possible work after which a script gets no further queries, in the solver's unit.
const MAX_BATCH: u64 = 10_000_000;

/// The work for reading one byte of a script, in that unit.
const WORK_PER_BYTE: u64 = 2;

/// One query among several may use one of this many parts of the allowance for being read.
const QUERY_PARTS: u64 = 8;

/// A program that runs scripts in SMT-LIB, with the options of Z3.
pub trait Solver {
    /// Returns the output for a script, which goes on after an error.
    ///
    /// # Errors
    /// The program fails, or does not reply in time.
    fn run(&self, script: &str) -> Result<String, SolverFailure>;

    /// Returns the work that it may still waste, in its own unit. After that, all remaining obligations stay open.
    fn allowance(&self) -> &Cell<u64>;
}

/// The reason why a run of the solver has no result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SolverFailure {
    /// The budget is exhausted.
    Stopped(Stop),
    /// The solver misbehaves. The text is a predicate, such as `crashed`.
    Failed(String),
}

impl From<Stop> for SolverFailure {
    fn from(stop: Stop) -> Self {
        SolverFailure::Stopped(stop)
    }
}

/// Returns the commands that begin a query.
fn preamble(limit: u64, seed: usize) -> String {
    format!("(reset)\n(set-option :rlimit {limit})\n(set-option :smt.random_seed {seed})\n")
}

/// Runs some queries with a `limit` on the work for each, as far as the allowance lasts, and returns their answers. Any other
/// output voids them all.
pub(crate) fn ask(
    solver: &dyn Solver,
    queries: &[String],
    limit: u64,
    seed: usize,
) -> Result<Vec<Answer>, SolverFailure> {
    let mut answers = Vec::new();
    while answers.len() < queries.len() && solver.allowance().get() > 0 {
        let batch = queries[answers.len()..].iter().take((MAX_BATCH / limit) as usize).collect_vec();
        let script = batch.iter().map(|query| preamble(limit, seed) + query).join("");
        let found: Vec<_> = solver.run(&script)?.lines().map(Answer::parse).try_collect()?;
        if found.len() != batch.len() {
            return Err(SolverFailure::Failed(format!(
                "replied to {} of {} queries",
                found.len(),
                batch.len()
            )));
        }

        charge(solver, limit * found.iter().filter(|answer| **answer == Answer::Unknown).count() as u64);
        answers.extend(found);
    }
    Ok(answers)
}

/// Runs a query without quantifiers. Returns its answer and one line for each of the `terms`, which has the term's value if
/// the query is satisfiable. No proof rests on this.
pub(crate) fn ask_for_values(
    solver: &dyn Solver,
    query: &str,
    terms: &[String],
    limit: u64,
) -> Result<(Answer, Vec<String>), SolverFailure> {
    let mut script = preamble(limit, 0) + query;
    for term in terms {
        script += &format!("(get-value ({term}))\n");
    }

    let output = solver.run(&script)?;
    let mut lines = output.lines();
    let answer = Answer::parse(lines.next().unwrap_or_default())?;
    if answer == Answer::Unknown {
        charge(solver, limit);
    }
    Ok((answer, lines.map(str::to_owned).collect()))
}

/// Whether the solver can read a query, and keep most of its allowance if that is one of several `open` obligations.
pub(crate) fn is_affordable(solver: &dyn Solver, query: &str, open: usize) -> bool {
    let parts = if open > 1 { QUERY_PARTS } else { 1 };
    WORK_PER_BYTE * query.len() as u64 <= solver.allowance().get() / parts
}

/// Charges the solver for reading a query, and returns whether it may get another.
pub(crate) fn charge_for(solver: &dyn Solver, query: &str) -> bool {
    charge(solver, WORK_PER_BYTE * query.len() as u64);
    solver.allowance().get() > 0
}

fn charge(solver: &dyn Solver, work: u64) {
    solver.allowance().update(|left| left.saturating_sub(work));
}

/// The answer to one query.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Answer {
    Satisfiable,
    Unsatisfiable,
    Unknown,
}

impl Answer {
    fn parse(line: &str) -> Result<Answer, SolverFailure> {
        match line {
            "sat" => Ok(Answer::Satisfiable),
            "unsat" => Ok(Answer::Unsatisfiable),
            "unknown" => Ok(Answer::Unknown),
            _ => Err(SolverFailure::Failed(format!(
                "printed `{}`",
                String::from_iter(line.escape_debug().take(100))
            ))),
        }
    }
}
