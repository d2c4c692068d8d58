//! Answers about systems in R-CHECK in an editor: all runs, without fairness.

use paramcheck::report::Answer as Word;
use paramcheck::report::rcheck::{RcheckReport, RcheckResult};
use paramcheck::report::text;
use paramcheck_language_server::{Answer, Place, Step};
use paramcheck_rcheck::model::System;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;
use paramcheck_verdict::rcheck::{Options, decide};

use super::{STYLE, length};
use crate::cli::rcheck::no_start;

/// The answer to a property, with the run that violates it or leads to an error of the model.
pub(super) fn answer(
    source: &SourceFile,
    system: &System,
    question: usize,
    budget: &Budget,
) -> Option<Answer> {
    let system = System { specs: vec![system.specs.get(question)?.clone()], ..system.clone() };
    let options = Options { budget: budget.clone(), ..Options::default() };
    let decision = match decide(&system, &options) {
        Ok(decision) => decision,
        Err(reason) => {
            let title = format!("unknown: {}", no_start(reason).message);
            return Some(Answer {
                verdict: Word::Unknown.word(),
                text: format!("{title}\n"),
                title,
                steps: Vec::new(),
            });
        }
    };
    let report = RcheckReport::new(&system, options.fairness, false, &decision);
    let results = RcheckResult::all(&system, source, &decision).into_iter();
    let results: Vec<RcheckResult> =
        results.map(|(result, bug)| bug.is_none().then_some(result)).collect::<Option<_>>()?;
    let result = results.first()?;
    let what = match (&result.run, &result.reason) {
        (Some(run), _) => length(run.steps.len(), run.loop_start),
        (_, Some(reason)) => format!(": {}", reason.text),
        _ if result.remarks.is_empty() => " in any order".to_owned(),
        _ => " in any order, but vacuously".to_owned(),
    };
    let run = results.iter().find_map(|result| result.run.as_ref());
    let steps = run.iter().flat_map(|run| &run.steps).map(|step| {
        let sender = system.instances.iter().find(|instance| instance.name == step.sender.agent);
        let command = sender.and_then(|sender| system.agents[sender.agent].commands.get(step.sender.command));
        Step { text: step.line(), place: command.map_or(Place::Nowhere, |command| Place::Text(command.span)) }
    });
    let lines: String = results.iter().map(|result| report.result(result, &STYLE)).collect();
    Some(Answer {
        verdict: result.verdict.word(),
        title: format!("{}{what} ({})", result.verdict.word(), text::time(result.time_ms)),
        steps: steps.collect(),
        text: lines.trim_start().to_owned(),
    })
}
