//! The answers about systems in R-CHECK as lines for a person.

use std::collections::BTreeMap;

use super::{
    Participant, RcheckCounts, RcheckFault, RcheckReport, RcheckResult, RcheckRun, RcheckStep, RunEnd, Values,
};
use crate::report::text::formula::in_a_line;
use crate::report::text::{self, Detail, Style, plural};

impl RcheckReport {
    /// The line that introduces a file.
    pub fn header(&self, file: &str, style: &Style) -> String {
        let mut facts = vec![plural(self.agents.len(), "agent")];
        // Other verifiers do not tell.
        facts.extend((self.states > 0).then(|| plural(self.states, "state")));
        format!("{}: {}\n", style.bold(file), facts.join(", "))
    }

    /// The lines of a result.
    pub fn result(&self, result: &RcheckResult, style: &Style) -> String {
        let mut facts = vec![in_a_line(&result.text).into_owned()];
        facts.push(text::order(self.schedule).to_owned());
        facts.extend(
            result.rechecked.map(|agrees| if agrees { "rechecked" } else { "not rechecked" }.to_owned()),
        );
        facts.extend(result.run.as_ref().map(|run| text::length(run.steps.len(), run.loop_start)));
        facts.extend(result.backend.as_ref().map(|backend| format!("by {backend}")));
        let time = Some(result.time_ms);
        let mut lines = text::answer(result.verdict, &result.check, &facts, time, style);
        if style.detail == Detail::Quiet {
            return lines;
        }
        for remark in &result.remarks {
            lines.push_str(&format!("      remark: {}\n", remark.text));
        }
        if let Some(reason) = &result.reason {
            lines.push_str(&format!("      reason: {}\n", reason.text));
            lines.push_str(&format!("      next:   {}\n", next(reason.code)));
        }
        if let Some(run) = &result.run {
            lines.push_str(&run.first_steps(run.steps.len(), false));
            lines.push_str(match run.end {
                Some(RunEnd::Stuck) => "      then no step is possible\n",
                Some(RunEnd::Open) if result.fault.is_none() => "      however it goes on\n",
                _ => "",
            });
        }
        if let Some(fault) = &result.fault {
            lines.push_str(&format!("      then: {}\n", fault.words()));
        }
        lines
    }
}

impl RcheckCounts {
    /// What was counted of a file.
    pub fn lines(&self, file: &str, style: &Style) -> String {
        let facts = [
            plural(self.agents.len(), "agent"),
            plural(self.states, "state") + if self.reason.is_some() { " and more" } else { "" },
            format!("{} initial", text::grouped(self.initial)),
            plural(self.transitions, "transition"),
            plural(self.deadlocks, "deadlock"),
        ];
        let mut lines =
            format!("{}: {}  ({})\n", style.bold(file), facts.join(", "), text::time(self.time_ms));
        if self.faults > 0 {
            let states = plural(self.faults, "state");
            lines.push_str(&format!(
                "  in {states} an assignment leaves its range: `paramcheck verify` shows a run\n"
            ));
        }
        if let Some(reason) = &self.reason {
            lines.push_str(&format!("  reason: {}\n", reason.text));
        }
        lines
    }
}

/// What can be done about it.
fn next(code: &str) -> &'static str {
    match code {
        "refused" | "tool-inconclusive" | "tool-failed" | "not-replayed" | "no-run" => {
            "try another --backend, or none"
        }
        "fault" => "mend the error of the model first: the answer `fault` has a run to it",
        "no-value" => "see that nothing is divided by 0, and that property variables keep to their types",
        _ => crate::report::text::after_limit(code),
    }
}

/// `x = 1, y = 2`
pub(crate) fn assignments(values: &BTreeMap<String, String>) -> String {
    itertools::join(values.iter().map(|(name, value)| format!("{name} = {value}")), ", ")
}

/// A line for each instance.
pub(crate) fn value_lines(values: &Values, indent: usize) -> String {
    values.iter().map(|(agent, values)| format!("{:indent$}{agent}: {}\n", "", assignments(values))).collect()
}

impl RcheckFault {
    /// What is wrong, and where.
    pub(crate) fn words(&self) -> String {
        format!("{}, by {} in line {}", self.text, self.agent, self.line)
    }
}

impl RcheckRun {
    /// The initial state and so many steps, each with what it changes, or with the `full` state behind it.
    pub fn first_steps(&self, count: usize, full: bool) -> String {
        let mut state = self.initial.clone();
        let mut lines = value_lines(&state, 6);
        let width = self.steps.len().to_string().len();
        for (at, step) in self.steps.iter().enumerate().take(count) {
            if self.loop_start == Some(at) {
                lines.push_str("      for ever:\n");
            }
            lines.push_str(&format!("      {:>width$}  {}\n", at + 1, step.line()));
            for (agent, changes) in step.changes.clone() {
                state.entry(agent).or_default().extend(changes);
            }
            lines.push_str(&value_lines(if full { &state } else { &step.changes }, width + 10));
        }
        lines
    }
}

impl RcheckStep {
    /// `sender: label channel(data) -> receivers`
    pub fn line(&self) -> String {
        // Steps may differ in nothing but a command without a label.
        let command = |one: &Participant| {
            one.label.clone().unwrap_or_else(|| format!("#{}", one.command.saturating_add(1)))
        };
        let receivers = match self.receivers.is_empty() {
            true => "nobody".to_owned(),
            false => itertools::join(
                self.receivers.iter().map(|one| format!("{} {}", one.agent, command(one))),
                ", ",
            ),
        };
        format!("{}: {} {} -> {receivers}", self.sender.agent, command(&self.sender), self.message())
    }

    /// `channel(data)`; point to point, the data of both.
    pub(crate) fn message(&self) -> String {
        let data = assignments(&self.data);
        match &self.channel {
            Some(channel) => format!("{channel}({data})"),
            None => format!("SUPPLY({data}) for GET({})", assignments(&self.reply)),
        }
    }
}
