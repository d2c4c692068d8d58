//! The lines of an answer about a live property for every size: its fairness, and its lasso or limit.

use super::{DIM, Detail, Lines, Style, length, plural, summary_of_reason, time, unknown};
use crate::report::Answer;
use crate::report::live::LiveQuestion;
use crate::report::live::limit::LimitReport;
use crate::report::why::Why;
use paramcheck_explanation::live::LiveExplanation;

/// So many transitions of a limit are listed, unless details are wanted.
const MAX_RECURRING: usize = 12;
/// So many sentences of an argument are shown, and so many of each other list, unless all are wanted.
const MAX_SENTENCES: usize = 24;
const MAX_LISTED: usize = 6;

/// The lines of one question; as [`question`](super::question) has them of an error.
pub fn question(question: &LiveQuestion, prefix: &str, style: &Style) -> String {
    let (verdict, name, width) = (style.verdict(question.verdict), &question.live, style.name_width);
    let time = style.paint(DIM, &format!("({})", time(question.time_ms)));
    let mut text = format!("{prefix}{verdict}  {name:<width$}  {}  {time}\n", summary(question));
    if style.detail > Detail::Quiet {
        Lines { text: &mut text, style }.live(question);
    }
    text
}

/// The most important facts, for the verdict line.
pub fn summary(question: &LiveQuestion) -> String {
    let mut facts = vec![match (&question.lasso, &question.reason) {
        (Some(lasso), _) => format!(
            "{}, {}",
            plural(lasso.instance.size, "component"),
            length(lasso.trace.len(), lasso.loop_from())
        ),
        (_, Some(reason)) => summary_of_reason(reason.code).to_owned(),
        _ => "for every size".to_owned(),
    }];
    facts.extend(question.fairness.map(|one| one.phrase().to_owned()));
    if !question.invariants.is_empty() {
        facts.push(format!("by {}", question.invariants.join(" + ")));
    }
    facts.join(", ")
}

impl Lines<'_> {
    fn live(&mut self, question: &LiveQuestion) {
        if self.style.detail >= Detail::Verbose {
            self.fact("live", &question.formula);
        }
        if let Some(lasso) = &question.lasso {
            self.text.push_str(&super::trace(lasso, lasso.trace.len(), self.style));
        }
        self.open(question);
        match &question.why {
            Some(Why::Explained(explanation)) => self.why_live(explanation),
            Some(Why::Unexplained { unexplained }) => {
                self.fact("why", &format!("not in words: {unexplained}"))
            }
            None => {}
        }
        if question.verdict != Answer::Violated && !question.rungs.is_empty() {
            let rungs = question.rungs.iter();
            let rungs =
                rungs.map(|(rung, &size)| format!("{} ({})", rung.phrase(), plural(size, "component")));
            self.fact("with less", &format!("it fails {}", itertools::join(rungs, " and ")));
        }
        question.remarks.iter().for_each(|remark| self.fact("remark", &remark.text));
        match question.verdict {
            Answer::Unknown => unknown::advice(&question.advice, self),
            Answer::Proved | Answer::Violated => self.ready(&question.advice),
        }
        if self.style.detail == Detail::Verbose {
            question.proof.iter().for_each(|proof| self.proof_size(proof));
            question.certificate.iter().for_each(|path| self.fact("written", path));
            self.instance("smallest", &question.smallest_instance);
        }
    }

    fn why_live(&mut self, explanation: &LiveExplanation) {
        let LiveExplanation { ending, never, rankings, subtrees, instance, argument, is_whole } = explanation;
        ending.iter().for_each(|text| self.fact("ends", text));
        let lists = [
            ("never", "in no instance are these places marked, or marked together:", never),
            ("rankings", "some weights are sums over several components:", rankings),
            (
                "for ever",
                "no fair run that violates it goes on for ever. In such a run, whatever the size:",
                subtrees,
            ),
        ];
        for (name, lead, sentences) in lists.into_iter().filter(|list| !list.2.is_empty()) {
            self.fact(name, lead);
            let most = self.at_most(MAX_LISTED);
            sentences
                .iter()
                .take(most)
                .for_each(|text| self.hanging(" ".repeat(19), 21, &format!("- {text}")));
            self.left_out(sentences.len().saturating_sub(most), "more sentence");
        }
        let Some(instance) = instance else {
            return self.fact("example", "none: the instance is too large; a smaller one may do");
        };
        self.fact("example", &format!("in {instance}"));
        let most = self.at_most(MAX_SENTENCES);
        for sentence in argument.iter().take(most) {
            let indent = 17 + 2 * sentence.depth;
            self.hanging(" ".repeat(indent), indent + 2, &format!("- {}", sentence.text));
        }
        self.left_out(argument.len().saturating_sub(most), "more sentence");
        if !is_whole {
            self.fact("left out", "some cases are not put into words; the certificate has them all");
        }
    }

    /// What is known where there is no answer.
    fn open(&mut self, question: &LiveQuestion) {
        if let Some(reason) = question.reason.as_ref().filter(|reason| !unknown::is_stop(reason.code)) {
            self.fact("reason", &reason.text);
        }
        if let Some((instance, limit)) = question.instance.as_ref().zip(question.limit.as_ref()) {
            self.instance("limit in", instance);
            self.limit(limit);
        }
        if let Some(explored) = question.explored.filter(|explored| explored.instances > 0) {
            let size = plural(explored.up_to_size, "component");
            let (instances, states) =
                (plural(explored.instances, "instance"), plural(explored.states, "state"));
            self.fact(
                "explored",
                &format!("every instance of up to {size} has the property ({instances}, {states})"),
            );
        }
    }

    fn limit(&mut self, limit: &LimitReport) {
        if let Some(waiting) = &limit.waiting {
            self.fact("waits", &format!("{waiting}, in vain"));
        }
        for (name, moves, word) in [("stay", false, "in"), ("move", true, "through")] {
            let those = limit.visited.iter().filter(|one| (one.states.len() > 1) == moves);
            let those: Vec<_> =
                those.map(|one| format!("{} {word} {}", one.component, one.states.join(", "))).collect();
            if !those.is_empty() {
                self.fact(name, &those.join("; "));
            }
        }
        let what =
            if limit.recurring.is_empty() { "nothing: the run ends" } else { "these steps, in some order" };
        self.fact("for ever", what);
        let most = if self.style.detail >= Detail::Verbose { usize::MAX } else { MAX_RECURRING };
        for step in limit.recurring.iter().take(most) {
            self.line(&format!("        {}", super::step(step)));
        }
        if limit.recurring.len() > most {
            self.line(&format!("        and {} more, which `--verbose` lists", limit.recurring.len() - most));
        }
    }
}
