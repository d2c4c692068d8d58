//! Presents the reason why a liveness property has no proof by rankings.
//!
//! The result names the missing part, such as that a helpful step is enabled. It shows the first state in which that
//! part fails, and suggests a next step. Further states are for `--verbose`.

use paramcheck_interface::{Advice, CheckResult, Detail};
use paramcheck_rewriting_ranking::explain;

use super::shown;
use crate::analysis::induction::liveness::{ExaminedExample, ExaminedGap};
use crate::model::RewritingModel;

/// Adds the description of a gap to an unknown result.
pub(crate) fn add_gap(model: &RewritingModel, examined: &ExaminedGap<'_>, result: &mut CheckResult) {
    let ExaminedGap { monitor, gap, examples, lacks_counterexample, states } = examined;
    let mut lines = vec![explain::gap::summary(monitor, gap)];
    lines.extend(explain::gap::obligation(monitor, gap));
    lines.extend(explain::gap::unused_hints(monitor, examples));
    if *lacks_counterexample {
        result.remarks.push("no counterexample to induction was found in small instances".to_owned());
    }
    result.details.push(Detail::new("ranking", lines.join("\n")));
    let progress = explain::gap::progress(monitor, gap, examples);
    result.details.extend((!progress.is_empty()).then(|| Detail::verbose("argument", progress.join("\n"))));

    for (position, ExaminedExample { example, state }) in states.iter().enumerate() {
        let detail = shown(model, &result.property.name, &explain::gap::role(monitor, &example.role), state);
        result.details.push(Detail { is_verbose: position > 0, ..detail });
    }

    let first = states.first().map(|first| &first.example);
    let advice = explain::gap::advice(monitor, &result.property.name, gap, first);
    result.advice.extend(advice.map(|text| Advice { text, command: Vec::new() }));
}
