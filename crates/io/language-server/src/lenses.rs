//! Code lenses: the verdict above each property, with a command that shows the counterexample. A property that is
//! checked only on request first has a command that requests it.

use itertools::Itertools;
use lsp_types::{CodeLens, Command, Range};
use paramcheck_interface::Verdict;
use paramcheck_text::source::Span;
use serde::Serialize;
use serde_json::json;

use crate::analysis::{Anchor, SAMPLE_VALUES};
use crate::document::{Allowance, Document};
use crate::job::Report;
use crate::messages::Location;
use crate::worker::Reports;

/// The command that shows a result. An editor that does not implement it gets the text from the server.
pub(crate) const SHOW_TRACE: &str = "paramcheck.showTrace";

/// The command that requests the check of a property. Its arguments are the document's URI and the property's name.
pub(crate) const CHECK: &str = "paramcheck.checkProperty";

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

/// Returns the code lenses of a document.
pub(crate) fn lenses(document: &Document, reports: &Reports) -> Vec<CodeLens> {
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
        let mut lenses = Vec::new();
        for anchor in analysis.properties.iter().take(MAX_UNCHECKED) {
            if !allowance.admits(0, title.len()) {
                break;
            }
            lenses.push(lens(anchor, label(title.clone())));
        }
        return lenses;
    }

    let mut progress = |anchor: &Anchor| match reports.get(&anchor.name).and_then(Option::as_ref) {
        Some(report) if allowance.admits(1, report.text.len()) => {
            show_trace(document, anchor, report, &mut allowance)
        }
        Some(report) => label(report.title.clone()),
        None => label(format!("checking {} …", anchor.name)),
    };

    let mut lenses = Vec::new();
    for anchor in &analysis.properties {
        lenses.push(lens(anchor, progress(anchor)));
    }
    for anchor in &analysis.on_request {
        let command =
            if reports.contains_key(&anchor.name) { progress(anchor) } else { offer(document, anchor) };
        lenses.push(lens(anchor, command));
    }
    lenses
}

fn offer(document: &Document, anchor: &Anchor) -> Command {
    let arguments = vec![json!(document.uri.as_str()), json!(anchor.name)];
    Command { title: format!("check {}", anchor.name), command: CHECK.to_owned(), arguments: Some(arguments) }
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
