//! The rows of a table. They are listed in `tables.toml`, or come from the expected results of the tests.

use std::collections::BTreeMap;
use std::path::Path;

use paramcheck_expected::{Case, FILE_NAME};
use paramcheck_text::source::SourceFile;
use serde::Deserialize;
use serde_json::Value;

use crate::read;

#[derive(Default)]
pub(crate) struct Row {
    pub(crate) title: String,
    /// The arguments of the table's commands.
    pub(crate) words: Vec<String>,
    /// The known verdict of each property.
    pub(crate) verdicts: BTreeMap<String, String>,
    /// The notes of a case.
    pub(crate) notes: Value,
}

/// An entry of `tests/workloads/expected.json`.
#[derive(Deserialize)]
struct Workload {
    id: String,
    model: Vec<String>,
    property: String,
    verdict: String,
}

/// Returns a row that consists of the words of its title.
pub(crate) fn listed(title: &str) -> Row {
    Row { title: title.to_owned(), words: title.split(' ').map(str::to_owned).collect(), ..Row::default() }
}

/// Returns the rows of a folder of cases, or of a file of workloads.
pub(crate) fn from_tests(source: &Path) -> Vec<Row> {
    if source.extension().is_none() {
        return cases(source).into_iter().filter_map(|case| of_case(source, case)).collect();
    }

    let workloads: Vec<Workload> = serde_json::from_str(&read(source)).expect("a list of workloads");
    workloads.into_iter().map(of_workload).collect()
}

/// Returns the cases in the `expected.toml` of a folder.
pub(crate) fn cases(folder: &Path) -> Vec<Case> {
    let source = SourceFile::new(FILE_NAME, read(folder.join(FILE_NAME)));
    paramcheck_expected::read(&source).expect("the expected results are valid").cases
}

fn of_workload(Workload { id, mut model, property, verdict }: Workload) -> Row {
    let name = declared_name(&property).to_owned();
    model.extend(["-p".to_owned(), property]);
    Row { title: id, words: model, verdicts: [(name, verdict)].into(), notes: Value::Null }
}

/// Returns the row that checks the properties of a case, if it has any.
fn of_case(folder: &Path, Case { file, configuration, results, .. }: Case) -> Option<Row> {
    let settings = &configuration.settings;
    let notes = configuration.notes;
    let mut options: Vec<_> =
        settings.parameters.iter().map(|(name, value)| format!("{name}={value}")).collect();
    if settings.schedule != Default::default() {
        options.push(format!("--schedule={}", settings.schedule.name()));
    }
    options.extend(settings.fairness.map(|fairness| format!("--fairness={}", fairness.name())));
    options.extend(notes["max-steps"].as_u64().map(|steps| format!("--max-steps={steps}")));
    options.extend(notes["option"].as_str().map(str::to_owned));

    let stem = Path::new(&file).file_stem().expect("a file name").display();
    let title = format!("{stem} {}", options.join(" ")).trim_end().to_owned();
    let mut words = vec![folder.join(&file).display().to_string()];
    words.extend(options);

    // A row of a published table names its property, even if it is too expensive for the tests.
    let names = match notes["property"].as_str() {
        Some(name) => vec![name],
        None if results.is_empty() => return None,
        None => results.iter().map(|result| result.property.as_str()).collect(),
    };
    for name in names {
        let declaration = configuration.properties.iter().find(|text| declared_name(text) == name);
        words.extend(["-p", declaration.map_or(name, String::as_str)].map(str::to_owned));
    }

    let verdicts =
        results.into_iter().map(|result| (result.property, result.outcome.verdict.name().to_owned()));
    Some(Row { title, words, verdicts: verdicts.collect(), notes })
}

/// Returns the name in an argument of `-p`, such as `invariant safe = …`.
fn declared_name(property: &str) -> &str {
    let head = property.split_once('=').map_or(property, |(head, _)| head);
    head.split_whitespace().last().expect("a property has a name")
}
