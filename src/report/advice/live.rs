//! What can be done next about a live property: the commands that take up its lasso, or its limit.

use super::{Advice, Call, about_stop, file_for, violated};
use crate::report::live::{FairnessReport, LiveQuestion};
use crate::report::reproducer::quoted;
use paramcheck_model::system::System;
use paramcheck_nets::instance::enumerate::nearest_sizes;
use paramcheck_text::limits::Budget;
use paramcheck_verdict::live::FairnessChoice;

/// How far beyond what was explored a larger instance is looked for.
const MAX_GAP: usize = 64;

/// Adds the commands to the report of a question about `system`.
pub fn add(question: &mut LiveQuestion, system: &System, call: &Call<'_>, has_chosen_invariants: bool) {
    let (file, asked) =
        (quoted(call.file), asked(system, &question.live, &question.formula, question.fairness));
    let own = |ending| file_for(call.file, &question.live, ending);
    let mut all = Vec::new();
    if question.lasso.is_some() {
        let path = quoted(call.trace.unwrap_or(&own("trace.json")));
        if call.trace.is_none() {
            let write = format!("paramcheck {file} {asked}{} --trace {path} --quiet", call.options);
            all.push(Advice::new("write", "write the trace down").by(write));
        }
        all.push(Advice::new("replay", "replay the trace").by(format!("paramcheck replay {file} {path}")));
        all.extend(violated::of_trace(&file, &path, "", &own("trace.svg")));
    } else if let Some(more) = question.reason.as_ref().and_then(|reason| about_stop(reason.code)) {
        all.push(more);
    } else if question.limit.is_some() && has_chosen_invariants {
        let text = "leave `--invariants` out: more is tried without it";
        all.push(Advice::new("default-invariants", text).by(format!("paramcheck {file} {asked}")));
    } else if let Some(explored) = question.explored {
        let nearest = nearest_sizes(system, explored.up_to_size, MAX_GAP, &Budget::unlimited());
        if let Ok((_, Some(size))) = nearest {
            let explore = format!("paramcheck explore {file} --max-size {size} {asked}");
            let text = format!("explore all instances of up to {size} components");
            all.push(Advice::new("larger-instances", text).by(explore));
        }
        if question.limit.is_some() {
            let draw = format!("paramcheck draw {file} --what limit {asked} --output {}", own("limit.svg"));
            all.push(Advice::new("draw", "draw the limit").by(draw));
        }
    }
    question.advice = all;
}

/// The options that ask this question.
pub fn asked(system: &System, live: &str, formula: &str, fairness: Option<FairnessReport>) -> String {
    let is_named = system.live_named(live).is_some_and(|known| known.text == *formula);
    let property = if is_named { quoted(live) } else { quoted(&format!("{live} = {formula}")) };
    match fairness.filter(|fairness| fairness.asked != FairnessChoice::default().word()) {
        Some(fairness) => format!("--live {property} --fairness {}", fairness.asked),
        None => format!("--live {property}"),
    }
}
