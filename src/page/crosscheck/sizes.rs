//! Verdicts for every size beside the exploration of all small instances: what `paramcheck crosscheck` finds, as a table.

use itertools::Itertools;

use paramcheck_model::system::System;
use paramcheck_text::limits::Budget;
use paramcheck_verdict::crosscheck::{self, Plan, compare, sweep};
use paramcheck_verdict::live::{self, FairnessChoice};
use paramcheck_verdict::{InternalBug, Options, decide};

use super::{CrosscheckAnswer, CrosscheckCell as Cell, CrosscheckRow, share};
use crate::page::common::document;
use crate::page::decided::options;
use crate::page::{Refusal, Verdict, instance, question};
use crate::picture::MAX_COMPONENTS;
use crate::report::crosscheck::{Asked, Compared, Crosscheck};
use crate::report::document::Document;
use crate::report::text::plural;

/// Up to this size instances are explored, unless another is asked for or all are larger.
const USUAL_SIZE: usize = 8;

/// The table of the system in `file`, with a column for each size that has an instance.
pub(super) fn table(
    file: &str,
    system: &System,
    max_size: Option<usize>,
    budget: &Budget,
) -> Result<CrosscheckAnswer, Refusal> {
    let mut sizes = instance::sizes(system, budget);
    let max_size = max_size.unwrap_or(USUAL_SIZE).max(sizes.first().copied().unwrap_or(usize::MAX));
    if max_size > MAX_COMPONENTS {
        return Err(Refusal::new(format!(
            "the page explores no instance of more than {MAX_COMPONENTS} components"
        )));
    }
    sizes.retain(|&size| size <= max_size);
    let plan = Plan { max_size, max_states: Options::default().max_states, threads: 1 };
    let report = compared(system, &plan, budget).map_err(Refusal::bug)?;
    let rows = report.questions.iter().map(|question| {
        let (Asked::Error(name) | Asked::Live(name)) = &question.asked;
        CrosscheckRow {
            name: name.clone(),
            verdict: question.verdict.unwrap_or(Verdict::Unknown),
            agrees: question.agrees,
            cells: sizes.iter().map(|&size| cell(&report, question, size)).collect(),
        }
    });
    let result = Document::of_file("crosscheck", file, system.name().to_owned(), &report, &report.questions);
    Ok(CrosscheckAnswer {
        columns: sizes.iter().map(|&size| plural(size, "component")).collect(),
        rows: rows.collect(),
        result: Some(document(&result)?),
    })
}

fn compared(system: &System, plan: &Plan, budget: &Budget) -> Result<Crosscheck, InternalBug> {
    let errors = question::errors(system).map(|error| error.into_owned()).collect_vec();
    let seen = sweep(system, &errors, plan, &share(budget, 3));
    let mut report = Crosscheck::default();
    report.explored(&errors, &seen);
    for (position, error) in errors.iter().enumerate() {
        let budget = share(budget, errors.len() - position + system.lives.len());
        let verdict = decide(system, error, &options(&budget))?;
        let outcome = compare(system, &verdict, &seen, position, plan, &budget);
        report.questions.push(Compared::new(system, &verdict, &seen, position, &outcome));
    }
    for (position, live) in system.lives.iter().enumerate() {
        let budget = share(budget, system.lives.len() - position);
        let verdict = live::decide(system, live, FairnessChoice::default(), &options(&share(&budget, 2)))?;
        let seen = crosscheck::live::sweep(system, &verdict, plan, &budget)?;
        report.questions.push(Compared::of_live(
            system,
            &verdict,
            &seen,
            crosscheck::live::compare(&verdict, &seen),
        ));
    }
    Ok(report)
}

/// What the instances of one size say to a question.
fn cell(report: &Crosscheck, question: &Compared, size: usize) -> Cell {
    let open = || Cell::new(None, "too much to explore");
    match (&question.asked, &question.smallest) {
        (Asked::Error(name), _) => {
            let Some(total) = report.sizes.iter().find(|total| total.size == size) else { return open() };
            match total.reached.get(name) {
                Some(Some(true)) => Cell::new(Verdict::Violated, "reached"),
                Some(Some(false)) if total.complete => {
                    Cell::new(Verdict::Proved, format!("not reached, {}", plural(total.states, "state")))
                }
                _ => open(),
            }
        }
        (Asked::Live(_), _) if size <= question.unreached_up_to => Cell::new(Verdict::Proved, "holds"),
        (Asked::Live(_), Some(smallest)) if smallest.size == size => Cell::new(Verdict::Violated, "violated"),
        (Asked::Live(_), Some(_)) => Cell::new(None, "not searched: a smaller one violates it"),
        (Asked::Live(_), None) => open(),
    }
}
