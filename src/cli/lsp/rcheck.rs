//! Answers about systems in R-CHECK in an editor: all runs, without fairness.

use paramcheck::report::alone;
use paramcheck_language_server::{Answer, Place, Step};
use paramcheck_rcheck::model::System;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

use super::{unanswered, worded};

/// The answer to a property, with the run that violates it or leads to an error of the model.
pub(super) fn answer(
    source: &SourceFile,
    system: &System,
    question: usize,
    budget: &Budget,
) -> Option<Answer> {
    let found = match alone::rcheck(source, system, Some(system.specs.get(question)?), budget) {
        Ok(found) => found,
        Err(reason) => return unanswered(reason),
    };
    let run = found.result.run.as_ref().or_else(|| found.fault.as_ref()?.run.as_ref());
    let steps = run.iter().flat_map(|run| &run.steps).map(|step| {
        let sender = system.instances.iter().find(|instance| instance.name == step.sender.agent);
        let command = sender.and_then(|sender| system.agents[sender.agent].commands.get(step.sender.command));
        Step { text: step.line(), place: command.map_or(Place::Nowhere, |command| Place::Text(command.span)) }
    });
    Some(worded(found.words(), run.and_then(|run| run.loop_start), steps.collect()))
}
