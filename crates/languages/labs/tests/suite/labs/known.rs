//! The LAbS cases of the corpus, as typed systems and rules.

use itertools::Itertools;
use paramcheck_expected::Case;
use paramcheck_interface as interface;
use paramcheck_interface::Verdict;
use paramcheck_labs::semantics::step::{Rules, Schedule, Semantics};
use paramcheck_labs::syntax::model::{Property, System};
use paramcheck_test_support::corpus::Entry;
use paramcheck_test_support::{corpus, scale};

use crate::suite::support::Specimen;

/// The folder with one model for each rule of the language.
pub(crate) const POINTS: &str = "tests/cases/labs/points";
/// The folder of our complete systems.
pub(crate) const MODELS: &str = "tests/cases/labs/models";
/// The folder of the models of the language's authors.
pub(crate) const UPSTREAM: &str = "tests/upstream/labs/examples";

/// The available folders whose cases have counts.
pub(crate) fn folders() -> Vec<&'static str> {
    corpus::available(&[POINTS, MODELS, UPSTREAM])
}

/// The rules of a case. If it names no semantics, its results hold under both.
pub(crate) fn rules(case: &Case) -> Vec<Rules> {
    let settings = &case.configuration.settings;
    let schedule = match settings.schedule {
        interface::Schedule::Any => Schedule::Free,
        interface::Schedule::RoundRobin => Schedule::RoundRobin,
        interface::Schedule::StrictTurns => Schedule::StrictTurns,
    };
    let named = [("paper", Semantics::Paper), ("sliver", Semantics::Sliver)].into_iter();
    named
        .filter(|(name, _)| settings.option("semantics").is_none_or(|chosen| chosen == *name))
        .map(|(_, semantics)| Rules {
            semantics,
            schedule,
            is_sync: settings.flag("sync"),
            ..Rules::default()
        })
        .collect()
}

/// The maximum number of stores of a case that [`each_run`] includes outside the long mode.
const MAX_SHORT_STORES: u64 = 3_000;

/// The number of stores of a case.
pub(crate) fn stores(case: &Case) -> u64 {
    corpus::count(case, "stores").unwrap()
}

/// Whether the property `name` is expected to hold, if the case lists it.
pub(crate) fn holds(case: &Case, name: &str) -> Option<bool> {
    let result = case.results.iter().find(|result| result.property == name)?;
    Some(result.outcome.verdict == Verdict::Proved)
}

/// The property at which the exploration of an infinite system stops.
pub(crate) fn until<'a>(case: &Case, system: &'a System) -> Option<&'a Property> {
    let name = case.configuration.notes["until"].as_str()?;
    Some(system.properties.iter().find(|property| property.name == name).unwrap())
}

/// The system of an entry, with the properties that its case declares.
pub(crate) fn system(entry: &Entry) -> Specimen {
    let configuration = &entry.case.configuration;
    let checks = configuration.properties.iter().map(|text| format!("\ncheck {{ {text} }}\n")).join("");
    Specimen::with_parameters(&format!("{}{checks}", entry.source.text), &configuration.settings.parameters)
}

/// Passes the cases of `folder` to `compare`, each with a label and its system. Returns their number.
pub(crate) fn each_run(folder: &str, mut compare: impl FnMut(&str, &Specimen, &Case)) -> usize {
    let mut entries = corpus::entries(folder);
    entries.retain(|entry| scale::is_long() || stores(&entry.case) <= MAX_SHORT_STORES);
    for entry in &entries {
        let label = format!("{} (case {})", entry.case.file, entry.case.position + 1);
        compare(&label, &system(entry), &entry.case);
    }
    entries.len()
}

/// Compares the numbers of initial states, stores and stuck stores with those that the case records.
pub(crate) fn assert_counts(what: &str, case: &Case, found: [u64; 3]) {
    for (key, found) in ["initial-states", "stores", "stuck-stores"].into_iter().zip(found) {
        assert_eq!(found, corpus::count(case, key).unwrap_or(found), "{what}: {key}");
    }
}
