//! Measures the cells of a table, row by row. `tables.toml` describes the fields.

use std::collections::BTreeMap;
use std::io::IsTerminal;
use std::path::PathBuf;

use serde::Deserialize;
use serde_json::Value;

use crate::rows::{self, Row};
use crate::shell::{Run, Shell};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Measurements {
    title: String,
    #[serde(default)]
    from: Vec<PathBuf>,
    #[serde(default)]
    rows: Vec<String>,
    /// The note that a case must have to get a row.
    note: Option<String>,
    /// Whether the table needs the models of other projects.
    #[serde(default)]
    pub(crate) upstream: bool,
    prepare: Option<String>,
    columns: Vec<Column>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Column {
    title: String,
    run: Option<String>,
    proof: Option<String>,
    #[serde(default)]
    show: Figure,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Figure {
    #[default]
    Cpu,
    Elapsed,
    Memory,
    Ratio,
    Verdicts,
    Json(String),
    Recorded(String),
    Note(String),
    Command,
}

impl Measurements {
    pub(crate) fn rows(&self) -> Vec<Row> {
        if self.from.is_empty() {
            return self.rows.iter().map(|title| rows::listed(title)).collect();
        }

        let mut rows: Vec<_> = self.from.iter().flat_map(|source| rows::from_tests(source)).collect();
        for title in &self.rows {
            assert!(rows.iter().any(|row| row.title == *title), "{:?} has no row {title}", self.from);
        }
        rows.retain(|row| self.rows.is_empty() || self.rows.contains(&row.title));
        rows.retain(|row| self.note.as_ref().is_none_or(|key| !row.notes[key].is_null()));
        rows
    }

    /// Returns the table in Markdown.
    pub(crate) fn run(&self, shell: &Shell) -> String {
        let titles: Vec<_> = self.columns.iter().map(|column| column.title.as_str()).collect();
        let mut table = format!("| {} | {} |\n", self.title, titles.join(" | "));
        table += &format!("| --- |{}\n", " --: |".repeat(titles.len()));

        let rows = self.rows();
        for (number, row) in (1..).zip(&rows) {
            if std::io::stderr().is_terminal() {
                eprintln!("{number} of {}: {}", rows.len(), row.title);
            }
            table += &format!("| `{}` | {} |\n", row.title, self.cells(shell, row).join(" | "));
        }
        table
    }

    fn cells(&self, shell: &Shell, row: &Row) -> Vec<String> {
        if let Some(command) = &self.prepare {
            shell.require(command, &row.words);
        }

        let mut verdicts = row.verdicts.clone();
        let mut runs = Vec::new();
        let mut cells = Vec::new();
        for column in &self.columns {
            if let Some(command) = &column.run {
                let run = shell.fastest(command, &row.words);
                if let Err(problem) = column.check(&run, &mut verdicts) {
                    panic!("{}, {}: {problem}\n{}{}", row.title, column.title, run.output, run.errors);
                }
                runs.push(run);
            }
            cells.push(column.show.cell(row, &runs));
        }
        cells
    }
}

impl Column {
    /// Checks that a run has not failed, and agrees with the `known` verdicts. Adds its verdicts to these.
    fn check(&self, run: &Run, known: &mut BTreeMap<String, String>) -> Result<(), String> {
        let Some(code) = run.code else { return Ok(()) };
        let found = verdicts(run);
        if code != 0 && found.is_empty() {
            return Err(format!("the exit code is {code}"));
        }

        // Another tool is compared only on the properties that paramcheck has checked.
        known.retain(|property, _| found.is_empty() || found.contains_key(property));
        for (property, verdict) in found.into_iter().filter(|(_, verdict)| verdict != "unknown") {
            let before = known.insert(property.clone(), verdict.clone());
            if before.is_some_and(|before| before != "unknown" && before != verdict) {
                return Err(format!("{property} should not be {verdict}"));
            }
        }

        let holds = known.values().all(|verdict| verdict == "proved");
        match &self.proof {
            Some(text) if run.output.contains(text) != holds => Err(format!("it disagrees with {known:?}")),
            _ => Ok(()),
        }
    }
}

impl Figure {
    /// Returns this figure for the last of the runs of a row.
    fn cell(&self, row: &Row, runs: &[Run]) -> String {
        let run = runs.last().expect("the first column has a command");
        match self {
            Figure::Note(key) => text(&row.notes[key]),
            Figure::Command => format!(
                "`paramcheck {}`",
                row.words.iter().map(|word| argument(word)).collect::<Vec<_>>().join(" ")
            ),
            Figure::Recorded(key) if row.notes[key] == serde_json::json!({}) => "not measured".to_owned(),
            Figure::Recorded(key) => recorded(&row.notes, key).map_or("no verdict".to_owned(), time),
            _ if run.code.is_none() => "ended".to_owned(),
            Figure::Cpu if verdicts(run).values().any(|verdict| verdict == "unknown") => {
                format!("({})", time(run.cpu.as_secs_f64()))
            }
            Figure::Cpu => time(run.cpu.as_secs_f64()),
            Figure::Elapsed => time(run.elapsed.as_secs_f64()),
            Figure::Memory => format!("{} MiB", run.memory >> 20),
            Figure::Ratio => format!("{:.1}", run.cpu.div_duration_f64(runs[0].cpu)),
            Figure::Verdicts => tally(run),
            Figure::Json(pointer) => text(run.document().pointer(pointer).expect("the field exists")),
        }
    }
}

fn text(value: &Value) -> String {
    value.as_str().expect("a string").to_owned()
}

/// Returns a word as a reader types it. A model of another project is in a folder of the reader's choice.
fn argument(word: &str) -> String {
    match word.rsplit_once('/') {
        Some((folder, file)) if folder.starts_with("tests/upstream") => file.to_owned(),
        _ if word.contains(' ') => format!("'{word}'"),
        _ => word.to_owned(),
    }
}

fn time(seconds: f64) -> String {
    match seconds {
        ..0.1 => format!("{:.0} ms", seconds * 1e3),
        ..10.0 => format!("{seconds:.2} s"),
        _ => format!("{seconds:.0} s"),
    }
}

/// Returns the verdict of each property in a run of paramcheck with `--json`. Other runs have none.
fn verdicts(run: &Run) -> BTreeMap<String, String> {
    let document = run.document();
    let results = document["results"].as_array().into_iter().flatten();
    results.map(|result| (text(&result["property"]), text(&result["verdict"]))).collect()
}

fn tally(run: &Run) -> String {
    let mut counts = BTreeMap::<String, usize>::new();
    for verdict in verdicts(run).into_values() {
        *counts.entry(verdict).or_default() += 1;
    }
    counts.iter().map(|(verdict, count)| format!("{count} {verdict}")).collect::<Vec<_>>().join(", ")
}

/// Returns the least of the times of other tools in a note, in seconds.
fn recorded(notes: &Value, key: &str) -> Option<f64> {
    let times = &notes[key];
    let mut numbers = Vec::new();
    for (_, value) in times.as_object()?.iter().filter(|(tool, _)| *tool != "KiB") {
        match value {
            Value::Array(several) => numbers.extend(several.iter().filter_map(Value::as_f64)),
            single => numbers.extend(single.as_f64()),
        }
    }

    let unit = if times["unit"] == "min" { 60.0 } else { 1.0 };
    Some(unit * numbers.into_iter().reduce(f64::min)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_or_a_wrong_verdict_is_not_a_measurement() {
        let shell = Shell::new("unused".as_ref());
        let is_accepted = |command: &str, proof: Option<&str>| {
            let column = Column {
                title: String::new(),
                run: None,
                proof: proof.map(str::to_owned),
                show: Figure::Cpu,
            };
            column
                .check(&shell.run(command, &[]), &mut [("safe".to_owned(), "proved".to_owned())].into())
                .is_ok()
        };

        for (verdict, expected) in [("proved", true), ("unknown", true), ("violated", false)] {
            let command =
                format!(r#"echo '{{"results": [{{"property": "safe", "verdict": "{verdict}"}}]}}'"#);
            assert_eq!(is_accepted(&command, None), expected, "{verdict}");
        }
        assert!(!is_accepted("exit 2", None));
        assert!(is_accepted("echo errors: 0", Some("errors: 0")));
        assert!(!is_accepted("echo errors: 1", Some("errors: 0")));
    }
}
