//! `paramcheck replay` of a lasso: whether it is a fair run that violates its live property.
//!
//! Of the document only the word for the fairness is taken. What is fair under that word, the model says.

use paramcheck::replay::Replayed;
use paramcheck::report::lasso::LiveHead;
use paramcheck::report::live::FairnessReport;
use paramcheck::report::text;
use paramcheck_model::live::NamedLive;
use paramcheck_model::system::System;
use paramcheck_nets::explore::fair::{Lasso, check};
use paramcheck_nets::explore::trace::Trace;
use paramcheck_text::limits::Budget;
use paramcheck_verdict::live::FairnessChoice;

use crate::cli::exit::Exit;
use crate::cli::live;
use crate::cli::model::Found;

/// How many markings are explored from the end of a trace about `possible`.
const MAX_STATES: usize = 2_000_000;

/// The property that a lasso is about: the model's of that name, or else as the lasso defines it.
pub(super) fn property(system: &System, head: &LiveHead) -> Result<NamedLive, Found> {
    match system.live_named(&head.name) {
        Some(live) => Ok(live),
        None => Ok(live::question(system, &format!("{} = {}", head.name, head.formula))?.0),
    }
}

/// The line, the refusal and the exit code about a lasso whose steps replay.
pub(super) fn answer(
    system: &System,
    live: &NamedLive,
    head: &LiveHead,
    replayed: Replayed,
) -> (String, Option<String>, Exit) {
    let fails = |refusal: String| (format!("fails: {refusal}"), Some(refusal), Exit::Violated);
    let NamedLive { name, text: formula, form } = live;
    if head.formula != *formula {
        return fails(format!(
            "the lasso is about `{name}` = {}, which in the model is {formula}",
            head.formula
        ));
    }
    let choice = match (&head.fairness, form.is_possibility()) {
        (None, true) => Some(FairnessChoice::default()),
        (Some(word), false) => FairnessChoice::ALL.into_iter().find(|choice| choice.word() == word),
        _ => None,
    };
    let Some(choice) = choice else {
        return fails(format!(
            "`{}` is no fairness for `{name}`",
            head.fairness.as_deref().unwrap_or("null")
        ));
    };
    let Replayed { net, steps, markings, .. } = replayed;
    let component = head.component_in(&net);
    if let (Some(who), None) = (&head.component, component) {
        return fails(format!("the instance has no component `{who}`"));
    }
    let counted = text::length(steps.len(), head.loop_from);
    let lasso = Lasso {
        trace: Trace { steps, markings },
        loop_from: head.loop_from,
        component,
        waits_from: head.waits_from,
    };
    let fairness = choice.of(&system.fairness);
    match check(system, &net, form, &fairness, &lasso, MAX_STATES, &Budget::unlimited()) {
        Ok(()) => {
            let mut line = format!("replays: {counted}, violates `{name}` ({formula})");
            line.extend(
                FairnessReport::new(system, live, choice).map(|report| format!(" {}", report.phrase())),
            );
            if fairness != system.fairness {
                line += &format!(", by `--fairness {}` and not as the model has it", choice.word());
            }
            (line, None, Exit::AllProved)
        }
        Err(why) if why.is_undecided() => {
            (format!("replays: {counted}, but of `{name}`: {why}"), Some(why.to_string()), Exit::Unknown)
        }
        Err(why) => fails(why.to_string()),
    }
}
