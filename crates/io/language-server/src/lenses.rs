//! Code lenses: the verdict above each property, with a command that shows the counterexample.

use std::sync::Arc;

use itertools::Itertools;
use lsp_types::{CodeLens, Command, Location, Range};
use paramcheck_interface::Verdict;
use paramcheck_text::source::Span;
use serde::Serialize;

use crate::analysis::{Anchor, SAMPLE_VALUES};
use crate::document::{Allowance, Document};
use crate::job::Report;

/// The command that shows a result. An editor that does not implement it gets the text from the server.
pub(crate) const SHOW_TRACE: &str = "paramcheck.showTrace";

/// The maximum number of lenses that report missing parameter values. Each such lens lists all parameters.
const MAX_UNCHECKED: usize = 100;

/// The argument of [`SHOW_TRACE`].
#[derive(Serialize)]
struct Argument<'a> {
    uri: &'a str,
    name: &'a str,
    verdict: Verdict,
    title: &'a str,
    text: &'a str,
    /// The position of the property.
    range: Range,
    steps: Vec<LocatedStep<'a>>,
}

#[derive(Serialize)]
struct LocatedStep<'a> {
    text: &'a str,
    location: Option<Location>,
}

/// Returns the code lenses of a document. `reports` holds the results so far, in the order of the properties.
pub(crate) fn lenses(document: &Document, reports: &[Arc<Report>]) -> Vec<CodeLens> {
    let analysis = document.analysis();
    let label = |title| Command { title, command: String::new(), arguments: None };
    let lens = |anchor: &Anchor, command| CodeLens {
        range: document.range(anchor.span),
        command: Some(command),
        data: None,
    };
    let mut allowance = document.allowance();
    if !analysis.parameters.is_empty() {
        let values = analysis.parameters.iter().map(|name| format!("{name}={}", SAMPLE_VALUES[0])).join(" ");
        let title = format!(
            "not checked: parameters need values, as in `paramcheck {} {values}`",
            document.source.name
        );
        return analysis
            .properties
            .iter()
            .take(MAX_UNCHECKED)
            .take_while(|_| allowance.admits(0, title.len()))
            .map(|anchor| lens(anchor, label(title.clone())))
            .collect();
    }

    let mut follow_ups = Vec::new();
    for (anchor, report) in analysis.properties.iter().zip(reports) {
        follow_ups.extend(report.follow_up.clone().map(|name| Anchor { name, span: anchor.span }));
    }

    let lenses = analysis.properties.iter().chain(&follow_ups).enumerate().map(|(position, anchor)| {
        match reports.get(position) {
            Some(report) if allowance.admits(1, report.text.len()) => {
                lens(anchor, show_trace(document, anchor, report, &mut allowance))
            }
            Some(report) => lens(anchor, label(report.title.clone())),
            None => lens(anchor, label(format!("checking {} …", anchor.name))),
        }
    });
    lenses.collect()
}

fn show_trace(document: &Document, anchor: &Anchor, report: &Report, allowance: &mut Allowance) -> Command {
    let steps = report.steps.iter().take_while(|step| allowance.admits(1, step.label.len())).map(|step| {
        LocatedStep {
            text: &step.label,
            location: step.span.as_ref().map(|span| document.location(Span::new(span.start, span.end))),
        }
    });
    let argument = Argument {
        uri: document.uri.as_str(),
        name: &anchor.name,
        verdict: report.result.verdict,
        title: &report.title,
        text: &report.text,
        range: document.range(anchor.span),
        steps: steps.collect(),
    };
    let arguments = serde_json::to_value(argument).ok().map(|argument| vec![argument]);
    Command { title: report.title.clone(), command: SHOW_TRACE.to_owned(), arguments }
}
