//! Reports in Markdown, for code review: a table of verdicts for each model, followed by the evidence as
//! text.
//!
//! A report contains no timings, so two reports differ only if the results do.

use itertools::Itertools;
use paramcheck_driver::text;
use paramcheck_interface::{End, Kind, Trace};
use paramcheck_text::printable::is_control;

use super::{Reported, ReportedResult};

/// Renders the report for `models`.
pub fn markdown(models: &[Reported]) -> String {
    models.iter().flat_map(section).map(|block| block + "\n").join("\n")
}

/// Returns the paragraphs for one model.
fn section(model: &Reported) -> Vec<String> {
    let mut blocks = vec![format!("## {}", plain(&model.example.path))];
    blocks.push(list(model.about.diagnostics.iter().map(|diagnostic| {
        let place =
            diagnostic.position.map(|position| format!(", line {}", position.line)).unwrap_or_default();
        format!("{} {}{place}: {}", diagnostic.severity, diagnostic.code, diagnostic.message)
    })));
    if !model.results.is_empty() {
        let mut rows = model.results.iter().map(|ReportedResult { outcome, .. }| {
            let name = plain(&outcome.result.property.name);
            let verdict = outcome.result.verdict().name();
            format!("| {name} | **{verdict}** | {} |", prose(&outcome.summary))
        });
        blocks.push(format!("| property | verdict | claim |\n| --- | --- | --- |\n{}", rows.join("\n")));
    }
    blocks.extend(model.results.iter().flat_map(result));
    blocks.retain(|block| !block.is_empty());
    blocks
}

fn result(ReportedResult { outcome, evidence, .. }: &ReportedResult) -> Vec<String> {
    let result = &outcome.result;
    let property = &outcome.result.property;
    let kind = match property.kind {
        Kind::Error => "Error condition",
        Kind::Invariant => "Invariant",
        Kind::Liveness => "Liveness property",
        Kind::Ltl => "LTL property",
        Kind::Equivalence => "Comparison",
    };
    let mut blocks = vec![
        format!("### {}: {}", plain(&property.name), result.verdict().name()),
        prose(&format!("{kind}: `{}`", property.formula)),
    ];
    blocks.extend(evidence.run.iter().flat_map(|run| counterexample(&run.trace)));
    let invariants =
        evidence.explanation.iter().flat_map(|explanation| &explanation.invariants).map(|invariant| {
            let statements = [&invariant.summary].into_iter().chain(&invariant.similar).join("; likewise, ");
            format!("{}: {statements}", invariant.kind)
        });
    let remarks =
        evidence.explanation.iter().flat_map(|explanation| &explanation.remarks).chain(&result.remarks);
    let advice = result.advice.iter().filter(|advice| advice.command.is_empty()).map(|advice| &advice.text);
    blocks.push(list(invariants.chain(remarks.chain(&evidence.remarks).chain(advice).cloned())));
    blocks
}

fn counterexample(trace: &Trace) -> Vec<String> {
    let instance = trace.instance.iter().map(|tree| prose(&format!("In the instance `{tree}`:")));
    let mut steps = (1..).zip(&trace.steps).map(|(number, step)| {
        let changes = step.changes.iter().filter_map(|change| {
            let variable = trace.variables.get(change.variable).filter(|variable| !variable.internal)?;
            Some(format!("{variable} = {}", change.value))
        });
        let parts = [step.event.label.clone(), changes.format(", ").to_string()];
        format!("{number}. {}", prose(&parts.iter().filter(|part| !part.is_empty()).join(" — ")))
    });
    let end = match &trace.end {
        End::Open if trace.steps.is_empty() => "The initial state violates the property.".to_owned(),
        End::Open => String::new(),
        end => prose(&format!("End: {}.", text::end(end))),
    };
    instance.chain([steps.join("\n"), end]).collect()
}

fn list(items: impl Iterator<Item = String>) -> String {
    items.map(|item| format!("- {}", prose(&item))).join("\n")
}

/// Escapes `text`, but keeps names in backquotes as code spans.
fn prose(text: &str) -> String {
    let parts = text.split('`').collect_vec();
    let shown = parts.iter().enumerate().map(|(index, part)| {
        let is_code = index % 2 == 1
            && index + 1 < parts.len()
            && !part.is_empty()
            && !part.contains(|c| matches!(c, '|' | '<') || is_control(c));
        if is_code { format!("`{part}`") } else { plain(part) }
    });
    shown.collect()
}

/// Returns `text` as one line, with all Markdown syntax escaped.
fn plain(text: &str) -> String {
    let mut escaped = String::new();
    for c in text.chars() {
        if "\\`*_[]<|&~$".contains(c) {
            escaped.push('\\');
        }
        escaped.push(if is_control(c) { ' ' } else { c });
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_cannot_break_out_of_a_table_cell() {
        assert_eq!(prose("`a_b` or `c|d`\n<img> `"), "`a_b` or c\\|d \\<img> ");
    }
}
