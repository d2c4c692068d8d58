//! Presents the table of the invariants by steps. One result shows it, and each other one names its own open steps.
//!
//! ```text
//! failing steps: 1 obligation fails, and 1 is undecided
//!             timeout  on_request
//!     agrees  fails    .
//!     vetted  .        undecided
//!   `agreement` holds if `agrees` and `vetted` do
//! ```

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_interface::{CheckResult, Detail, PropertyId};
use paramcheck_rewriting_clauses::induction::Status;
use paramcheck_rewriting_strategy::facts::{FailingSteps, Row};
use paramcheck_text::counts::plural;
use serde_json::{Value, json};

use super::smt::quoted;
use crate::model::{RewritingModel, words};

/// The width after which further columns begin a new block.
const MAX_WIDTH: usize = 68;

/// The statuses that need attention, from the most urgent.
const OPEN: [Status; 3] = [Status::Fails, Status::Undecided, Status::NotTried];

/// Returns the detail `failing-steps`, unless there is nothing to show.
pub(crate) fn detail(model: &RewritingModel, FailingSteps { rows, table }: &FailingSteps) -> Option<Detail> {
    let lines = if table.is_empty() {
        rows.iter().flat_map(|row| sentences(model, row)).collect_vec()
    } else {
        let (open, proved): (Vec<&Row>, Vec<&Row>) = table.iter().partition(|row| has_open_cell(row));
        let mut lines = Vec::from_iter(summary(table));
        lines.extend(grid(model, &open));
        lines.extend(proved.into_iter().flat_map(|row| sentences(model, row)));
        lines
    };

    let values = rows.iter().map(|row| value(model, row)).collect_vec();
    (!lines.is_empty()).then(|| Detail::new("failing-steps", lines.join("\n")).with_value(values))
}

/// Leaves the detail `open-obligation` to `--verbose` if it only repeats a cell that the result shows.
pub(crate) fn hide_repeated_obligation(
    failing: &FailingSteps,
    model: &RewritingModel,
    result: &mut CheckResult,
) {
    for detail in result.details.iter_mut().filter(|detail| detail.key == "open-obligation") {
        let value = &detail.value;
        let shows = |row: &Row| {
            let status = value["step"].as_str().and_then(|step| row.cells.get(step));
            value["property"] == name(model, row.id)
                && status.is_some_and(|status| *status >= Status::Undecided)
        };
        detail.is_verbose |=
            value["state"] == json!([]) && failing.rows.iter().chain(&failing.table).any(shows);
    }
}

fn name(model: &RewritingModel, id: PropertyId) -> &str {
    &model.properties[id.index()].name
}

fn has_open_cell(row: &Row) -> bool {
    row.cells.values().any(|status| *status != Status::Proved)
}

/// Sorts the names of steps: `init`, then the actions in source order, and then the interactions.
fn in_order<'a>(model: &RewritingModel, steps: impl Iterator<Item = &'a String>) -> Vec<String> {
    let position = |step: &&String| {
        let actions = model.protocol.actions.iter().take_while(|action| action.name != **step);
        (*step != "init", actions.count())
    };
    steps.sorted().dedup().sorted_by_key(position).cloned().collect()
}

/// Returns the steps that have this status in a row.
fn steps_with(model: &RewritingModel, row: &Row, status: Status) -> Vec<String> {
    in_order(model, row.cells.iter().filter(|(_, own)| **own == status).map(|(step, _)| step))
}

/// Counts the open cells, as in "1 obligation fails, and 2 are undecided".
fn summary(table: &[Row]) -> Option<String> {
    let mut parts = Vec::new();
    for status in OPEN {
        let count = table.iter().flat_map(|row| row.cells.values()).filter(|own| **own == status).count();
        let predicate = match (status, count) {
            (_, 0) | (Status::Proved, _) => continue,
            (Status::Fails, 1) => "fails",
            (Status::Fails, _) => "fail",
            (Status::Undecided, 1) => "is undecided",
            (Status::Undecided, _) => "are undecided",
            (Status::NotTried, 1) => "was not tried",
            (Status::NotTried, _) => "were not tried",
        };
        let subject = if parts.is_empty() { plural(count, "obligation") } else { count.to_string() };
        parts.push(format!("{subject} {predicate}"));
    }
    (!parts.is_empty()).then(|| words::listed(&parts))
}

fn cell_text(status: Option<&Status>) -> &'static str {
    match status {
        Some(Status::Fails) => "fails",
        Some(Status::Undecided) => "undecided",
        Some(Status::NotTried) => "not tried",
        Some(Status::Proved) | None => ".",
    }
}

/// Lays out some `rows`, with the columns that have an open cell. Each line is indented, so that it is never wrapped.
fn grid(model: &RewritingModel, rows: &[&Row]) -> Vec<String> {
    let cells = rows.iter().flat_map(|row| &row.cells);
    let steps = in_order(model, cells.filter(|(_, status)| **status != Status::Proved).map(|(step, _)| step));
    let margin = rows.iter().map(|row| name(model, row.id).chars().count()).max().unwrap_or(0);
    let width = |step: &String| {
        let cells = rows.iter().map(|row| cell_text(row.cells.get(step)).len());
        cells.fold(step.chars().count(), usize::max)
    };

    let mut blocks: Vec<Vec<&String>> = Vec::new();
    for step in &steps {
        match blocks.last_mut() {
            Some(block)
                if margin + block.iter().chain([&step]).map(|it| 2 + width(it)).sum::<usize>()
                    <= MAX_WIDTH =>
            {
                block.push(step);
            }
            _ => blocks.push(vec![step]),
        }
    }

    let mut lines = Vec::new();
    for block in blocks {
        let mut add = |title: &str, texts: Vec<&str>| {
            let columns = texts.iter().zip_eq(&block).map(|(text, step)| format!("{text:0$}", width(step)));
            lines.push(format!("  {title:margin$}  {}", columns.format("  ")).trim_end().to_owned());
        };
        add("", block.iter().map(|step| step.as_str()).collect());
        for row in rows {
            let texts = block.iter().map(|step| cell_text(row.cells.get(*step))).collect_vec();
            if texts.iter().any(|text| *text != cell_text(None)) {
                add(name(model, row.id), texts);
            }
        }
    }
    lines
}

/// Describes a row in words.
fn sentences(model: &RewritingModel, row: &Row) -> Vec<String> {
    let own = name(model, row.id);
    let mut lines = Vec::new();
    for status in OPEN {
        let steps = steps_with(model, row, status).iter().map(|step| format!("`{step}`")).collect_vec();
        lines.push(match status {
            _ if steps.is_empty() => continue,
            Status::Fails if model.is_fault(&model.properties[row.id.index()]) => {
                format!("the invariants allow a runtime error in {}", words::listed(&steps))
            }
            Status::Fails => format!("`{own}` is not preserved by {}", words::alternatives(&steps)),
            Status::Undecided => format!("`{own}` is undecided for {}", words::listed(&steps)),
            Status::NotTried | Status::Proved => {
                format!("`{own}` was not tried for {}", words::alternatives(&steps))
            }
        });
    }

    if lines.is_empty() && !row.needs.is_empty() {
        let verb = if row.needs.len() == 1 { "does" } else { "do" };
        lines.push(format!("`{own}` holds if {} {verb}", quoted(&needs(model, row))));
    }
    lines
}

fn needs(model: &RewritingModel, row: &Row) -> Vec<String> {
    row.needs.iter().sorted().map(|id| name(model, *id).to_owned()).collect()
}

fn value(model: &RewritingModel, row: &Row) -> Value {
    let mut value =
        json!({ "property": name(model, row.id), "steps": steps_with(model, row, Status::Fails) });
    let lists = [
        ("undecided", steps_with(model, row, Status::Undecided)),
        ("not_tried", steps_with(model, row, Status::NotTried)),
        ("proved", steps_with(model, row, Status::Proved)),
        ("needs", needs(model, row)),
    ];
    for (key, list) in lists.into_iter().filter(|(_, list)| !list.is_empty()) {
        value[key] = json!(list);
    }
    value
}
