//! Compares each case of the corpus with its entry in `expected.toml` and with its recorded [`work`], and replays its
//! counterexamples.
//!
//! A test is named after the model's path, followed by `#2`, `#3` and so on for its further cases. The long mode also
//! tries every format and picture on every model.
//!
//! The cases run with interim results, as on a terminal. A sample runs again without them, under the name `piped/…`.

use std::collections::BTreeSet;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck::cli::test;
use paramcheck::cli::test::Findings;
use paramcheck::languages::ALL;
use paramcheck::{Budget, Fairness, Settings};
use paramcheck_expected::{Case, Expectation, Outcome};
use paramcheck_interface::{CheckResult, Model, Property};
use paramcheck_test_support::corpus::Entry;
use paramcheck_test_support::scale::Tier;
use paramcheck_test_support::{corpus, scale, traces, upstream};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::SourceFile;
use serde_json::Value;

use super::harness::{Test, functions};
use super::{outputs, work};

/// One case in this many also runs as in a pipe.
const PIPED_PERIOD: usize = 16;

/// The destination of the results, which decides whether there are interim ones.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Sink {
    Terminal,
    Pipe,
}

pub(crate) fn tests() -> Vec<Test> {
    let mut tests = functions![
        every_model_is_listed,
        every_folder_has_a_quick_case,
        work_is_recorded_only_for_existing_cases,
        formatting_is_idempotent_and_keeps_the_properties,
    ];
    tests.push(Test::new("every_model_of_the_table_is_found", Tier::Quick, find_all).with_upstream(true));
    for folder in folders() {
        for (position, case) in corpus::expectations(&folder).cases.into_iter().enumerate() {
            if position % PIPED_PERIOD == PIPED_PERIOD / 2 {
                tests.push(test_of(&folder, case.clone(), Sink::Pipe));
            }
            tests.push(test_of(&folder, case, Sink::Terminal));
        }
    }
    assert!(tests.len() > 1000, "only {} cases were found", tests.len());
    tests
}

fn name_of(folder: &str, case: &Case) -> String {
    match case.position {
        0 => format!("{folder}/{}", case.file),
        position => format!("{folder}/{}#{}", case.file, position + 1),
    }
}

fn test_of(folder: &str, case: Case, sink: Sink) -> Test {
    let path = format!("{folder}/{}", case.file);
    let name = match sink {
        Sink::Terminal => name_of(folder, &case),
        Sink::Pipe => format!("piped/{}", name_of(folder, &case)),
    };
    let tier = corpus::tier(&case);
    let needs_upstream = upstream::contains(&path);

    let needs_z3 = corpus::needs_z3(&case);
    let label = name.clone();
    let body = move || conforms(&label, &Entry { source: Arc::new(corpus::read(&path)), case }, sink);
    let test = match tier {
        _ if !needs_z3 => Test::new(name, tier, body),
        Tier::Nightly => Test::ignored(format!("slow_{name}"), body),
        Tier::Quick | Tier::Thorough => Test::ignored(name, body),
    };
    test.with_upstream(needs_upstream)
}

/// The folders of the corpus, including those whose models are not available.
pub(super) fn folders() -> Vec<String> {
    ["examples", "tests/cases", upstream::FOLDER].map(corpus::folders).concat()
}

/// Fails if an upstream model is missing, even one that only a higher tier reads.
fn find_all() {
    for name in upstream::HASHES.keys() {
        upstream::resolve(&format!("{}/{name}", upstream::FOLDER));
    }
}

/// The valid entries at or below the folder `top` that are in one language.
pub(super) fn entries_in(top: &str, language: &str) -> Vec<Entry> {
    let all = corpus::folders(top).into_iter().flat_map(|folder| corpus::entries(&folder));
    all.filter(|entry| entry.language(ALL).info().name == language && !entry.is_rejected()).collect()
}

pub(super) fn load(entry: &Entry, source: &Arc<SourceFile>, settings: &Settings) -> Box<dyn Model> {
    let loaded =
        paramcheck_driver::load(ALL, entry.language(ALL), Arc::clone(source), settings, &Budget::unlimited());
    loaded.model.unwrap_or_else(|| panic!("{}: {:?}", entry.name(), loaded.diagnostics))
}

pub(super) fn run(entry: &Entry, sink: Sink) -> Findings {
    run_within(entry, sink, all_threads(), &Budget::unlimited())
}

fn all_threads() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}

fn run_within(entry: &Entry, sink: Sink, threads: usize, budget: &Budget) -> Findings {
    let options =
        if corpus::needs_z3(&entry.case) { paramcheck::default_options() } else { Default::default() };
    let options = paramcheck_interface::Options { threads, shows_interim: sink == Sink::Terminal, ..options };
    let findings = test::run(ALL, &entry.case, Arc::clone(&entry.source), options, budget);
    findings.unwrap_or_else(|failure| panic!("{}: {failure}", entry.name()))
}

/// Checks the positions and hints of diagnostics against the notes `lines`, `line` and `hint`.
fn compare_diagnostics(entry: &Entry, diagnostics: &[Diagnostic]) {
    let name = entry.name();
    let notes = &entry.case.configuration.notes;
    let labels = diagnostics.iter().flat_map(|diagnostic| &diagnostic.labels);
    let lines = labels.map(|label| Value::from(entry.source.line_column(label.span.start).0)).collect_vec();
    for line in notes["lines"].as_array().into_iter().flatten() {
        assert!(lines.contains(line), "{name}: line {line} is not among {lines:?}");
    }
    if !notes["line"].is_null() {
        let Diagnostic { message, help, labels, .. } = diagnostics.iter().find(|it| it.is_error()).unwrap();
        assert_eq!(notes["line"], entry.source.line_column(labels[0].span.start).0, "{name}");
        // A message that names the correct spelling needs no help.
        assert!(help.is_some() || message.contains("is written"), "{name}: {message}");
        let text = format!("{message} {}", help.as_deref().unwrap_or_default());
        assert!(notes["hint"].as_str().is_none_or(|hint| text.contains(hint)), "{name}: {text}");
    }
}

/// Compares a result with its expectation, and with the notes `shortest`, `granted` and `violated-at`.
fn compare_result(name: &str, result: &CheckResult, Expectation { outcome, notes, .. }: &Expectation) {
    let found = Outcome::of(result);
    assert!(outcome.admits(&found), "{name}: expected {outcome}, found {found}");
    if let Some(shortest) = notes["shortest"].as_u64() {
        let steps = found.steps.unwrap() as u64;
        let may_be_longer = result.remarks.iter().any(|remark| remark.contains("shorter counterexample"));
        assert!(
            steps == shortest || steps > shortest && may_be_longer,
            "{name}: expected {shortest} steps, found {steps}"
        );
    }
    let is_liveness = !notes["truth-up-to"].is_null();
    if is_liveness && outcome.or.is_none() {
        let fairness = outcome.fairness.map(Fairness::name).or(notes["granted"].as_str());
        assert_eq!(result.scope.settings.fairness.map(Fairness::name), fairness, "{name}");
        let sizes = result.details.iter().find(|detail| detail.key == "needs-fairness");
        assert_eq!(sizes.map_or(&Value::Null, |detail| &detail.value), &notes["violated-at"], "{name}");
    }
}

fn conforms(name: &str, entry: &Entry, sink: Sink) {
    let case = &entry.case;
    let budget = &Budget::unlimited();
    let threads = if work::has_total(name) { 1 } else { all_threads() };
    let findings = run_within(entry, sink, threads, budget);
    if let Some(listed) = &case.configuration.diagnostics {
        let found = &findings.diagnostics;
        assert!(findings.has_listed_diagnostics(case), "{name}: expected {listed:?}, found {found:?}");
    }
    let Findings { diagnostics, results, counts, .. } = findings;
    for (key, expected) in &case.configuration.counts {
        assert_eq!(counts.get(key), Some(expected), "{name}: the found and the expected {key} differ");
    }
    assert_eq!(diagnostics.iter().any(Diagnostic::is_error), entry.is_rejected(), "{name}: {diagnostics:?}");
    compare_diagnostics(entry, &diagnostics);
    let listed = case.results.iter().sorted_by_key(|result| &result.property).collect_vec();
    let found = results.iter().sorted_by_key(|result| &result.property.name).collect_vec();
    let names = found.iter().map(|result| &result.property.name).collect_vec();
    let listed_names = listed.iter().map(|result| &result.property).collect_vec();
    assert_eq!(names, listed_names, "{name}: list each property of the model, or mark the case as partial");
    for (result, expectation) in found.into_iter().zip(listed) {
        compare_result(&format!("{name}: {}", expectation.property), result, expectation);
        result.trace().into_iter().for_each(|trace| traces::examine(ALL, &entry.source, trace));
    }
    if sink == Sink::Pipe {
        return;
    }

    work::compare_with_record(name, &results, budget.total_work.get());
    work::check_turns(name, &results, case.configuration.notes["overrun"].as_u64());

    if scale::is_long() && !corpus::needs_z3(case) && case.position == 0 && corpus::tier(case) < Tier::Nightly
    {
        let one_per_verdict = results.iter().unique_by(|result| result.verdict().name());
        one_per_verdict.for_each(|result| outputs::try_all(entry, result));
    }
}

fn every_folder_has_a_quick_case() {
    for folder in folders() {
        let lowest = corpus::expectations(&folder).cases.iter().map(corpus::tier).min();
        assert!(lowest.is_none_or(|tier| tier == Tier::Quick), "{folder}");
    }
}

fn work_is_recorded_only_for_existing_cases() {
    let mut names = Vec::new();
    for folder in folders() {
        names.extend(corpus::expectations(&folder).cases.iter().map(|case| name_of(&folder, case)));
    }
    work::check_names(&names);
}

fn every_model_is_listed() {
    itertools::assert_equal(ALL.iter().flat_map(|language| language.info().extensions), &corpus::EXTENSIONS);
    for folder in folders() {
        let expectations = corpus::expectations(&folder);
        let listed: BTreeSet<_> = expectations.cases.into_iter().map(|case| case.file).collect();
        let unlisted =
            corpus::models(&folder).into_iter().filter(|model| !listed.contains(model)).collect_vec();
        assert!(expectations.defaults.is_partial || unlisted.is_empty(), "{folder}: {unlisted:?}");
    }
}

fn formatting_is_idempotent_and_keeps_the_properties() {
    let mut entries =
        ["examples", "tests/cases"].into_iter().flat_map(|top| entries_in(top, "rewriting")).collect_vec();
    entries.retain(|entry| entry.case.position == 0);
    assert!(entries.len() >= 10);
    for entry in &entries {
        let settings = &entry.case.configuration.settings;
        let format = |source: &SourceFile| {
            Arc::new(SourceFile::new(&source.name, entry.language(ALL).format(source).unwrap()))
        };
        let once = format(&entry.source);
        pretty_assertions::assert_eq!(format(&once), once);
        let normal = |property: &Property| property.formula.replace(' ', "").replace("==", "=");
        let formulas = |source| load(entry, source, settings).properties().iter().map(normal).collect_vec();
        assert_eq!(formulas(&once), formulas(&entry.source), "{}", entry.name());
    }
}
