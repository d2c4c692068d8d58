//! The call `crosscheck`: every verdict beside what another way to decide finds.
//!
//! For a rewriting system that is the exploration of all small instances ([`sizes`]); for a system of one size, the
//! plain rules of its language ([`plain`]). A row that does not agree shows a bug of this program.

mod plain;
mod sizes;

use std::time::Instant;

use serde::{Deserialize, Serialize};

use paramcheck_text::limits::Budget;

use super::decided::Decided;
use super::{Document, Model, Refusal, Subject, Verdict, question};

/// The request of [`crosscheck`](fn@crosscheck).
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CrosscheckRequest {
    /// The model.
    pub model: Model,
    /// Of a rewriting system: up to how many components instances are explored.
    pub max_size: Option<usize>,
}

/// A table with a row for each question.
#[derive(Clone, Debug, Serialize)]
pub struct CrosscheckAnswer {
    /// A heading for each cell of a row: sizes, or for a system of one size the ways to decide.
    pub columns: Vec<String>,
    /// The rows.
    pub rows: Vec<CrosscheckRow>,
    /// Of a rewriting system: as in `--json`.
    pub result: Option<Document>,
}

/// A verdict, and what is held against it.
#[derive(Clone, Debug, Serialize)]
pub struct CrosscheckRow {
    /// The question.
    pub name: String,
    /// Its verdict.
    pub verdict: Verdict,
    /// Whether nothing contradicts it.
    pub agrees: bool,
    /// One for each column.
    pub cells: Vec<CrosscheckCell>,
}

/// What was found in one size, or in one way.
#[derive(Clone, Debug, Serialize)]
pub struct CrosscheckCell {
    /// `None` where nothing was found out.
    pub verdict: Option<Verdict>,
    /// The same in a few words, or why not.
    pub text: String,
}

impl CrosscheckCell {
    fn new(verdict: impl Into<Option<Verdict>>, text: impl ToString) -> Self {
        CrosscheckCell { verdict: verdict.into(), text: text.to_string() }
    }
}

/// Decides every question twice.
///
/// # Errors
/// The model has errors or can't start, the size is out of range, or evidence did not pass its check.
pub fn crosscheck(request: &CrosscheckRequest, budget: &Budget) -> Result<CrosscheckAnswer, Refusal> {
    let subject = Subject::read(&request.model)?;
    match &subject {
        Subject::Rewriting { source, system } => sizes::table(&source.name, system, request.max_size, budget),
        Subject::Process { source, system, schedule } => two_ways(&subject, budget, |position, budget| {
            plain::process(&source.name, system, &system.checks[position], *schedule, budget)
        }),
        Subject::Labs { system, rules, .. } => two_ways(&subject, budget, |position, budget| {
            Ok(plain::labs(system, &system.properties[position], *rules, budget))
        }),
        Subject::Rcheck { system, .. } => {
            let space = plain::rcheck_space(system, &share(budget, 3));
            two_ways(&subject, budget, |position, budget| {
                Ok(plain::rcheck(system, &space, system.specs.get(position), budget))
            })
        }
    }
}

/// The table of a system of one size; `plainly` decides the question at a position.
fn two_ways(
    subject: &Subject,
    budget: &Budget,
    plainly: impl Fn(usize, &Budget) -> Result<CrosscheckCell, Refusal>,
) -> Result<CrosscheckAnswer, Refusal> {
    let questions = question::all(subject);
    let mut rows = Vec::new();
    for (position, question) in questions.iter().enumerate() {
        let budget = share(budget, questions.len() - position);
        let answer = Decided::new(subject, position, &share(&budget, 2))?.answer(&question.id)?;
        let (verdict, other) = (answer.verdict, plainly(position, &budget)?);
        let agrees = verdict == Verdict::Unknown || other.verdict.is_none_or(|other| other == verdict);
        let cells = vec![CrosscheckCell::new(verdict, answer.summary), other];
        rows.push(CrosscheckRow { name: question.name.clone(), verdict, agrees, cells });
    }
    let columns = ["by the engine", "by the plain rules of the language"].map(str::to_owned).into();
    Ok(CrosscheckAnswer { columns, rows, result: None })
}

/// The budget for one of so many pieces of work, so that a hard one leaves time for the others.
fn share(budget: &Budget, pieces: usize) -> Budget {
    let Some(deadline) = budget.deadline else { return budget.clone() };
    budget.within(
        deadline.saturating_duration_since(Instant::now()) / u32::try_from(pieces).unwrap_or(u32::MAX),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_verdict_is_a_contradiction() {
        let text = "system { spawn = A: 1 } agent A { interface = x: 0 Behavior = x <- 1 }
            check { Small = always forall A a, x of a < 2  Zero = always forall A a, x of a = 0 }";
        let subject = Subject::read(&Model::new("a.labs", text)).unwrap();
        let table =
            two_ways(&subject, &Budget::unlimited(), |_, _| Ok(CrosscheckCell::new(Verdict::Proved, "")));
        assert_eq!(table.unwrap().rows.iter().map(|row| row.agrees).collect::<Vec<_>>(), [true, false]);
    }
}
