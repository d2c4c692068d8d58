//! Formats traces and states.

use itertools::Itertools;
use paramcheck_interface::{End, Step, Trace, Value, Variable};
use paramcheck_text::printable;

use super::Style;
use super::words::plural;
use super::wrap::{HANGING, Margins, words};

/// The number of steps that are shown at each end of a long trace.
const SHOWN_STEPS: usize = 30;
/// The maximum number of lines of a state, unless it is shown in full.
const MAX_STATE_LINES: usize = 12;

/// Describes the length of a trace: `in 3 steps`, `on a lasso: prefix of 1 step, cycle of 8`.
pub fn length(trace: &Trace) -> String {
    let steps = trace.steps.len();
    match trace.end {
        End::Loop { from: 0 } => format!("on a cycle of {}", plural(steps, "step")),
        End::Loop { from } => {
            format!("on a lasso: prefix of {}, cycle of {}", plural(from, "step"), steps.saturating_sub(from))
        }
        _ if steps == 0 => "in an initial state".to_owned(),
        _ => format!("in {}", plural(steps, "step")),
    }
}

/// Formats a trace: the initial state, each step with its effect, and the end of the run. Internal variables
/// and the middle of a long trace are omitted unless [`Style::full`] is set. `indent` is in columns.
pub fn trace(trace: &Trace, style: &Style, indent: usize) -> String {
    let is_full = style.full;
    let margins = Margins { indent, width: style.width };
    let variables = &trace.variables;
    let count = trace.steps.len();
    let mut text =
        margins.wrap("initial state:") + &state(variables, &trace.initial, is_full, margins.indented(2));
    let digits = count.to_string().len();
    let omitted =
        if is_full || count <= 2 * SHOWN_STEPS + 1 { 0..0 } else { SHOWN_STEPS..count - SHOWN_STEPS };
    let mut values = trace.initial.clone();
    for (position, step) in trace.steps.iter().enumerate() {
        step.apply(&mut values);
        if trace.end == (End::Loop { from: position }) {
            text += &margins.wrap("cycle, repeated forever:");
        }
        if !omitted.contains(&position) {
            let number = (position + 1).to_string();
            text += &margins.indented(digits - number.len()).wrap(&format!("{number}. {}", step.event.label));
            text += &match is_full {
                true => state(variables, &values, true, margins.indented(digits + 4)),
                false => changes(variables, step, false, margins.indented(digits + 4)),
            };
        } else if position == omitted.start {
            text += &margins.wrap(&format!("… {} (--full shows them)", plural(omitted.len(), "more step")));
        }
    }
    if count > 1 && !is_full && !matches!(trace.end, End::Loop { .. }) {
        text += &(margins.wrap("final state:") + &state(variables, &values, false, margins.indented(2)));
    }
    if !matches!(trace.end, End::Open | End::Loop { .. }) {
        text += &margins.wrap(&end(&trace.end));
    }
    if !trace.witnesses.is_empty() {
        text += &margins.wrap(&format!("witnesses: {}", trace.witnesses.join(", ")));
    }
    text
}

/// Describes the end of a run in a phrase, without a line break.
pub fn end(end: &End) -> String {
    match end {
        End::Open => "the run continues".to_owned(),
        End::Deadlock => "deadlock: no step is enabled".to_owned(),
        End::Terminated => "the system has terminated".to_owned(),
        End::Loop { from } => format!("the run returns to step {}", from + 1),
        End::Fault { message } => format!("runtime error: {}", printable::escape(message)),
    }
}

/// Formats the values of a state, grouped by agent.
pub(crate) fn state(variables: &[Variable], values: &[Value], is_full: bool, margins: Margins) -> String {
    assignments(variables.iter().zip(values), is_full, margins)
}

/// Formats the values that a step changes, grouped by agent.
pub(crate) fn changes(variables: &[Variable], step: &Step, is_full: bool, margins: Margins) -> String {
    let changed =
        step.changes.iter().filter_map(|change| Some((variables.get(change.variable)?, &change.value)));
    assignments(changed, is_full, margins)
}

/// Formats values with one line per agent. If all values are control states, the agents share lines.
fn assignments<'a>(
    pairs: impl Iterator<Item = (&'a Variable, &'a Value)>,
    is_full: bool,
    margins: Margins,
) -> String {
    let pairs = pairs.filter(|(variable, _)| is_full || !variable.internal).collect_vec();
    let text = if pairs.iter().all(|(variable, _)| variable.name.is_none()) {
        list(None, pairs.iter().map(|(variable, value)| format!("{}: {value}", variable.agent)), margins)
    } else {
        let line = |pairs: &[(&Variable, &Value)]| {
            let agent = pairs.first().map(|(variable, _)| &variable.agent).filter(|agent| !agent.is_empty());
            let items = pairs.iter().map(|(variable, value)| match &variable.name {
                Some(name) => format!("{name} = {value}"),
                None => value.to_string(),
            });
            list(agent.map(|agent| format!("{agent}:")), items, margins)
        };
        pairs.chunk_by(|(first, _), (second, _)| first.agent == second.agent).map(line).collect()
    };
    if is_full || text.lines().nth(MAX_STATE_LINES + 1).is_none() {
        return text;
    }
    let kept: String = text.split_inclusive('\n').take(MAX_STATE_LINES).collect();
    kept + &margins.wrap("… (--full shows all)")
}

/// Formats a comma-separated list with an optional heading. Returns the empty string if there are no items.
fn list(heading: Option<String>, items: impl ExactSizeIterator<Item = String>, margins: Margins) -> String {
    let count = items.len();
    if count == 0 {
        return String::new();
    }
    let items =
        items.enumerate().map(|(position, item)| if position + 1 < count { item + "," } else { item });
    let items = heading.into_iter().chain(items).map(|item| printable::escape(&item)).collect_vec();
    // An item is broken only if it is too long for a line of its own.
    let pieces = items.iter().flat_map(|item| match margins.indented(HANGING).fits(item) {
        true => vec![item.as_str()],
        false => words(item),
    });
    margins.fill(pieces, HANGING)
}
