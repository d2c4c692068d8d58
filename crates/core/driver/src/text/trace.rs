//! Formats traces and states.

use itertools::Itertools;
use paramcheck_interface::{Change, End, FalseConjunct, Step, Trace, Update, Value, Variable, Wait};
use paramcheck_text::counts::plural;
use paramcheck_text::printable;

use super::bindings::{Binding, fold_arrays, join_records};
use super::folding::omissions;
use super::wrap::{HANGING, Margins, words};
use super::{DEFAULT_WIDTH, INDENT, Style};

/// The maximum number of agents in a state, and of lines for one of them, unless the state is shown in full.
const MAX_ROWS: usize = 12;
/// The number of lines that the agents of such a state share equally.
const STATE_LINES: usize = 2 * MAX_ROWS;
/// The number of waits that are shown of many that differ only in their agents.
const SHOWN_WAITS: usize = 3;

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
/// and parts of a long trace are omitted unless [`Style::full`] is set. `indent` is in columns.
pub fn trace(trace: &Trace, style: &Style, indent: usize) -> String {
    last_steps(trace, 0, style, indent)
}

/// Like [`trace`], for the part of a run after the `skipped` steps.
pub fn last_steps(trace: &Trace, skipped: usize, style: &Style, indent: usize) -> String {
    let is_full = style.full;
    let margins = Margins { indent, width: style.width };
    let variables = &trace.variables;
    let count = trace.steps.len();
    let heading =
        if skipped == 0 { "initial state:".to_owned() } else { format!("state after step {skipped}:") };
    let mut text = margins.wrap(&heading) + &state(variables, &trace.initial, is_full, margins.indented(2));

    let digits = (skipped + count).to_string().len();
    let mut omissions = if is_full { Vec::new() } else { omissions(trace) }.into_iter().peekable();
    let mut values = trace.initial.clone();
    for (position, step) in trace.steps.iter().enumerate() {
        omissions.next_if(|omission| omission.steps.end == position);
        let omission = omissions.peek().filter(|omission| omission.steps.contains(&position));
        step.apply(&mut values);
        if trace.end == (End::Loop { from: position }) {
            text += &margins.wrap("cycle, repeated forever:");
        }
        if omission.is_none() {
            let number = (skipped + position + 1).to_string();
            text += &margins.indented(digits - number.len()).wrap(&format!("{number}. {}", step.event.label));
            text += &match is_full {
                true => state(variables, &values, true, margins.indented(digits + 4)),
                false => changes(variables, &values, step, margins.indented(digits + 4)),
            };
        } else if let Some(omission) = omission.filter(|omission| omission.steps.start == position) {
            text += &margins.wrap(&format!("… {} (--full shows them)", omission.text()));
        }
    }

    if count > 1 && !is_full && !matches!(trace.end, End::Loop { .. }) {
        text += &final_state(trace, &values, margins);
    }
    if !matches!(trace.end, End::Open | End::Loop { .. }) {
        text += &margins.wrap(&end(&trace.end));
    }
    if let Some(stuck) = &trace.stuck {
        if trace.end != End::Deadlock {
            text += &margins.wrap(&stuck.text);
        }
        text += &waits(&stuck.waits, is_full, margins.indented(2));
    }

    if let Some(FalseConjunct { condition, definition }) = &trace.false_conjunct {
        let place = definition.as_ref().map(|name| format!(", in `{name}`")).unwrap_or_default();
        text += &margins.wrap(&format!("false conjunct: `{condition}`{place}"));
    }
    let witnesses = trace.witnesses.iter().map(ToString::to_string).collect_vec();
    let are_stuck = trace.stuck.as_ref().is_some_and(|stuck| stuck.agents == witnesses);
    if !witnesses.is_empty() && !are_stuck {
        text += &margins.wrap(&format!("witnesses: {}", witnesses.join(", ")));
    }
    text
}

/// Formats one wait on each line. Unless `is_full` is set, it omits most of those that differ only in their agents.
pub(crate) fn waits(waits: &[Wait], is_full: bool, margins: Margins) -> String {
    let mut text = String::new();
    for similar in waits.chunk_by(|left, right| left.step == right.step && left.needs == right.needs) {
        let shown = if is_full || similar.len() <= SHOWN_WAITS + 1 { similar.len() } else { SHOWN_WAITS };
        for wait in &similar[..shown] {
            text += &margins.wrap(&wait.text);
        }
        if shown < similar.len() {
            text += &margins.wrap(&format!("… and {}", plural(similar.len() - shown, "similar wait")));
        }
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

/// The values of one agent, or the global ones.
struct Row<'a> {
    agent: &'a str,
    bindings: Vec<Binding>,
}

/// Groups the values of a state by agent. `is_changed` takes the index of a variable.
fn rows<'a>(
    variables: &'a [Variable],
    values: &[Value],
    is_full: bool,
    is_changed: impl Fn(usize) -> bool,
) -> Vec<Row<'a>> {
    let shown = (0..variables.len().min(values.len())).filter(|&index| is_full || !variables[index].internal);
    let binding = |index: usize| Binding {
        name: variables[index].name.clone().unwrap_or_default(),
        place: variables[index].place().to_vec(),
        operator: "=",
        value: values[index].to_string(),
        is_changed: is_changed(index),
    };

    let mut rows = Vec::new();
    for (agent, indices) in &shown.chunk_by(|&index| variables[index].agent.as_str()) {
        rows.push(Row { agent, bindings: join_records(indices.map(binding).collect()) });
    }
    rows
}

/// Formats the values of a state, grouped by agent.
pub(crate) fn state(variables: &[Variable], values: &[Value], is_full: bool, margins: Margins) -> String {
    let mut rows = rows(variables, values, is_full, |_| false);
    if is_full {
        return paragraphs(&rows, margins).concat();
    }

    for row in &mut rows {
        row.bindings = fold_arrays(&row.bindings);
    }
    abridged(&rows, margins)
}

/// Formats the last state of a trace, without the array elements that have their initial value.
fn final_state(trace: &Trace, values: &[Value], margins: Margins) -> String {
    let mut rows = rows(&trace.variables, values, false, |index| values[index] != trace.initial[index]);
    let is_partial = rows.iter().flat_map(|row| &row.bindings).any(Binding::is_unchanged_element);
    for row in &mut rows {
        row.bindings.retain(|binding| !binding.is_unchanged_element());
    }

    let heading = if is_partial { "final state, without unchanged array elements:" } else { "final state:" };
    margins.wrap(heading) + &abridged(&rows, margins.indented(2))
}

/// Formats the values that a step changes, grouped by agent. `values` is the state after the step. A set shows only the
/// members that it gains and loses.
pub(crate) fn changes(variables: &[Variable], values: &[Value], step: &Step, margins: Margins) -> String {
    let is_changed = |index| step.changes.binary_search_by_key(&index, |change| change.variable).is_ok();
    let mut rows = rows(variables, values, false, is_changed);
    for row in &mut rows {
        for binding in std::mem::take(&mut row.bindings).into_iter().filter(|binding| binding.is_changed) {
            let is_its_change = |change: &&Change| {
                let variable = variables.get(change.variable);
                variable.is_some_and(|it| it.agent == row.agent && it.name.as_ref() == Some(&binding.name))
            };
            // A record or a control state has no variable with its name.
            let Some(change) = step.changes.iter().find(is_its_change) else {
                row.bindings.push(binding);
                continue;
            };
            for Update { operator, value } in step.updates(change) {
                row.bindings.push(Binding { operator, value: value.to_string(), ..binding.clone() });
            }
        }
    }
    abridged(&rows, margins)
}

/// Formats the values of one agent as indented lines of a [`Detail`](paramcheck_interface::Detail), without a final
/// line break.
pub fn detail_row(agent: &str, bindings: &[&Binding]) -> String {
    if bindings.is_empty() {
        return format!("  {agent}");
    }
    let margins = Margins { indent: 2, width: DEFAULT_WIDTH - INDENT - HANGING };
    list(Some(format!("{agent}:")), bindings.iter().map(ToString::to_string), margins).trim_end().to_owned()
}

/// Formats one paragraph per agent that has values. If all values are control states, the agents share one.
fn paragraphs(rows: &[Row<'_>], margins: Margins) -> Vec<String> {
    if rows.iter().flat_map(|row| &row.bindings).all(|binding| binding.name.is_empty()) {
        let mut items = Vec::new();
        for Row { agent, bindings } in rows {
            items.extend(bindings.iter().map(|state| format!("{agent}: {state}")));
        }
        return vec![list(None, items.into_iter(), margins)];
    }

    let mut paragraphs = Vec::new();
    for Row { agent, bindings } in rows.iter().filter(|row| !row.bindings.is_empty()) {
        let heading = (!agent.is_empty()).then(|| format!("{agent}:"));
        paragraphs.push(list(heading, bindings.iter().map(ToString::to_string), margins));
    }
    paragraphs
}

/// Like [`paragraphs`], but cuts a long state. Each agent is cut separately, so that none hides the others.
fn abridged(rows: &[Row<'_>], margins: Margins) -> String {
    let paragraphs = paragraphs(rows, margins);
    if paragraphs.iter().flat_map(|paragraph| paragraph.lines()).count() <= MAX_ROWS + 1 {
        return paragraphs.concat();
    }

    let cut = |parts: &[&str], max: usize| match parts.len() > max + 1 {
        true => parts[..max].concat() + &margins.wrap("… (--full shows all)"),
        false => parts.concat(),
    };
    let share = STATE_LINES / paragraphs.len().clamp(2, MAX_ROWS);
    let kept =
        paragraphs.iter().map(|text| cut(&text.split_inclusive('\n').collect_vec(), share)).collect_vec();
    cut(&kept.iter().map(String::as_str).collect_vec(), MAX_ROWS)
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
