//! A report in Markdown, for a code review: a table of verdicts for each model, and the evidence in words.
//!
//! It has no times in it, so two reports differ only where answers do.

use itertools::Itertools;

use super::{Answered, Evidence, Reported};
use paramcheck_text::printable::is_control;

/// The report about these models.
pub fn markdown(models: &[Reported]) -> String {
    models.iter().flat_map(section).map(|block| block + "\n").join("\n")
}

/// The paragraphs about one model.
fn section(model: &Reported) -> Vec<String> {
    let mut blocks = vec![format!("## {}", plain(&model.example.path))];
    blocks.push(list(model.about.diagnostics.iter().map(|one| {
        let place = one.line.map(|line| format!(", line {line}")).unwrap_or_default();
        format!("{} {}{place}: {}", one.severity, one.code, one.message)
    })));
    if !model.answers.is_empty() {
        let mut rows = model.named().map(|(name, Answered { answer, .. })| {
            format!("| {} | **{}** | {} |", plain(name), answer.verdict.word(), prose(&answer.summary))
        });
        blocks.push(format!("| question | verdict | evidence |\n| --- | --- | --- |\n{}", rows.join("\n")));
    }
    for (name, answered) in model.named() {
        blocks.push(format!("### {}: {}", plain(name), answered.answer.verdict.word()));
        let question = model.about.questions.iter().find(|question| question.id == answered.answer.id);
        blocks.extend(question.map(|question| match question.kind {
            "error" => prose(&format!("What must never happen: `{}`", question.formula)),
            _ => prose(&format!(
                "The {}: `{}`",
                question.kind.replace("live", "live property"),
                question.formula
            )),
        }));
        blocks.extend(evidence(&answered.evidence));
    }
    blocks.retain(|block| !block.is_empty());
    blocks
}

fn evidence(evidence: &Evidence) -> Vec<String> {
    match evidence {
        Evidence::Proved { proof, checked, .. } => {
            let sets = proof.iter().flat_map(|proof| &proof.sets).map(|set| {
                format!("{}: {}", set.kind, [&set.summary].into_iter().chain(&set.alike).join("; likewise, "))
            });
            vec![list(sets.chain(proof.iter().flat_map(|proof| proof.remarks.clone()))), prose(checked)]
        }
        Evidence::Violated { run: None } => Vec::new(),
        Evidence::Violated { run: Some(run) } => {
            let instance = run.instance.iter().map(|term| prose(&format!("In the instance `{term}`:")));
            let mut steps = (1..)
                .zip(&run.frames)
                .map(|(number, frame)| format!("{number}. {}", prose(&frame.step.text)));
            let end = match run.loop_start {
                _ if run.frames.is_empty() => "It takes no step.".to_owned(),
                Some(start) if start < run.frames.len() => {
                    format!("The steps from {} on repeat for ever.", start + 1)
                }
                _ => String::new(),
            };
            instance.chain([steps.join("\n"), end]).collect()
        }
        Evidence::Unknown { advice, .. } => vec![list(advice.iter().map(|advice| advice.text.clone()))],
    }
}

fn list(items: impl Iterator<Item = String>) -> String {
    items.map(|item| format!("- {}", prose(&item))).join("\n")
}

/// Our own words, in which names stand between backquotes: these stay code.
fn prose(text: &str) -> String {
    let parts = text.split('`').collect_vec();
    let shown = parts.iter().enumerate().map(|(index, part)| {
        let is_code = index % 2 == 1
            && index + 1 < parts.len()
            && !part.is_empty()
            && !part.contains(|sign| matches!(sign, '|' | '<') || is_control(sign));
        if is_code { format!("`{part}`") } else { plain(part) }
    });
    shown.collect()
}

/// `text` in one line, with no sign in it that Markdown would read.
fn plain(text: &str) -> String {
    let mut escaped = String::new();
    for sign in text.chars() {
        if "\\`*_[]<|&~$".contains(sign) {
            escaped.push('\\');
        }
        escaped.push(if is_control(sign) { ' ' } else { sign });
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_text_leaves_its_cell() {
        assert_eq!(prose("`a_b` or `c|d`\n<img> `"), "`a_b` or c\\|d \\<img> ");
    }
}
