//! Answers about agents of LAbS in an editor: all runs, by the papers' rules.

use paramcheck::report::alone::{self, NoVerdict};
use paramcheck::report::labs::RunReport;
use paramcheck::report::labs::input::foreign;
use paramcheck_labs::model::System;
use paramcheck_labs::semantics::step::Rules;
use paramcheck_language_server::{Answer, Place, Step};
use paramcheck_text::limits::Budget;
use paramcheck_text::source::{SourceFile, Span};

use super::{unanswered, worded};

/// The answer to a property of a system.
pub(super) fn answer(
    source: &SourceFile,
    system: &System,
    question: usize,
    budget: &Budget,
) -> Option<Answer> {
    let property = system.properties.get(question)?;
    if let Some(call) = foreign(system) {
        return unanswered(NoVerdict::NoStart(call));
    }
    alone::labs(source, system, property, Rules::default(), budget).map_or_else(unanswered, |found| {
        let run = found.result.run.as_ref();
        Some(worded(found.words(), run.and_then(|run| run.loop_start), steps(run, &found.places)))
    })
}

/// The steps of a run; messages are written nowhere.
fn steps(run: Option<&RunReport>, places: &[Option<Span>]) -> Vec<Step> {
    let mut before = &[][..];
    let mut all = Vec::new();
    for (step, place) in run.iter().flat_map(|run| &run.steps).zip(places) {
        let place = place.map_or(Place::Nowhere, Place::Text);
        all.push(Step { text: step.text(before), place });
        before = &step.pending;
    }
    all
}
