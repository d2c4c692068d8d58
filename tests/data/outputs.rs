//! The formats and pictures that a language declares are produced, or rejected with a message.

use std::collections::BTreeSet;
use std::time::Duration;

use paramcheck::languages::ALL;
use paramcheck::{Budget, Selection};
use paramcheck_driver::Request;
use paramcheck_interface::{About, CheckResult, Failure, Info, Needs};
use paramcheck_test_support::corpus::Entry;
use paramcheck_test_support::scale::Tier;

use super::corpus::{Sink, entries_in, load, run};
use super::harness::Test;

/// The time after which [`try_all`] gives up on one output. Some list all states.
const MAX_TIME: Duration = Duration::from_secs(2);

pub(crate) fn tests() -> Vec<Test> {
    // The outputs of Cubicle are those of rewriting systems.
    let languages = ALL.iter().map(|language| language.info().name).filter(|&name| name != "cubicle");
    languages.map(|name| Test::new(name, Tier::Thorough, || each_is_produced(name))).collect()
}

/// A format or a picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Output {
    name: &'static str,
    is_picture: bool,
}

fn declared(info: &Info) -> BTreeSet<Output> {
    let formats = info.formats.iter().map(|format| Output { name: format.name, is_picture: false });
    formats
        .chain(info.pictures.iter().map(|picture| Output { name: picture.name, is_picture: true }))
        .collect()
}

/// Whether an output is produced, for the whole model or for the property of `result`.
fn is_produced(
    entry: &Entry,
    result: &CheckResult,
    Output { name, is_picture }: Output,
    budget: &Budget,
) -> bool {
    let info = entry.language(ALL).info();
    let configuration = &entry.case.configuration;
    let outputs = if is_picture { info.pictures } else { info.formats };
    let needs = outputs.iter().find(|output| output.name == name).unwrap().needs;
    let mut model = load(entry, &entry.source, &configuration.settings);
    if let (Needs::Instance, Some(family)) = (needs, model.family()) {
        model = family.select(&Selection::Typical, None, &Budget::unlimited()).unwrap();
    }
    let mut select =
        |text: &String| paramcheck_driver::select(&mut *model, &[Request { text: text.clone(), kind: None }]);
    configuration.properties.iter().for_each(|declaration| drop(select(declaration)));
    let selected = select(&result.property.name).properties;
    let trace = if needs == Needs::Trace { result.trace() } else { None };
    let about = About { properties: &selected, trace, result: Some(result), ..About::default() };
    [about, About::default()].iter().any(|about| {
        let emit =
            || model.emit(name, about, budget).map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
        match if is_picture { model.draw(name, about, budget) } else { emit() } {
            Ok(text) => {
                let is_valid = !text.is_empty() && (!is_picture || roxmltree::Document::parse(&text).is_ok());
                assert!(is_valid, "{}: {name}", entry.name());
                true
            }
            Err(Failure::Input(_) | Failure::Stopped(_)) => false,
            Err(failure) => panic!("{}: {name}: {failure}", entry.name()),
        }
    })
}

/// Tries every output on one result.
pub(super) fn try_all(entry: &Entry, result: &CheckResult) {
    for output in declared(entry.language(ALL).info()) {
        is_produced(entry, result, output, &Budget::for_duration(MAX_TIME));
    }
}

/// Checks that each output of a language is produced for some example.
fn each_is_produced(language: &str) {
    let examples = entries_in("examples", language);
    let mut missing = declared(examples[0].language(ALL).info());
    // This picture shows an unknown liveness property, which no example has; `tests/transcripts` draws one.
    missing.remove(&Output { name: "recurrent-set", is_picture: true });
    for entry in &examples {
        for result in &run(entry, Sink::Terminal).results {
            missing.retain(|&output| !is_produced(entry, result, output, &Budget::unlimited()));
        }
        if missing.is_empty() {
            return;
        }
    }
    panic!("never produced: {missing:?}");
}
