//! Shared test support: the corpus, random systems, and naive reference implementations of the engines.

use std::path::Path;

use paramcheck::cli::expected::{Case, Expectation};
use paramcheck_rewriting_check::verdict::{InvariantChoice, Status, Tuning, decide};
use paramcheck_rewriting_engine::nets::system::search::reachable;
use paramcheck_rewriting_instance::marking::Marking;
use paramcheck_rewriting_instance::net::Net;
pub(super) use paramcheck_rewriting_invariants::outcome::NoExplorer;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::lower::load;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::source::SourceFile;

pub(super) mod corpus;
pub(super) mod dialogue;
pub(super) mod evaluate;
pub(super) mod flow;
pub(super) mod forge;
pub(super) mod naive;
pub(super) mod plain;
pub(super) mod process;
pub(super) mod random;
mod records;
pub(super) mod repair;
pub(super) mod scale;
pub(super) mod standalone;
pub(super) mod subsets;
pub(super) mod tools;

pub(super) use scale::seeds;

/// The number of notes in the corpus on whether a set of invariants suffices alone.
pub(super) const ALONE: usize = 209;

/// Processes with one or two agents that can take at most one step.
pub(super) const BARREN: [&str; 7] =
    ["0", "a.0 \\ {a}", "a.0 \\ {a} | 0", "0 | 0", "(0 | 0); 0", "(a.0 | b.0) \\ {a, b}", "tau.0"];

/// A model with the given process and several properties.
pub(super) fn barren(system: &str) -> String {
    format!(
        "system {system}; check stops = deadlock; check ends = eventually terminated; check leaves = eventually \
         !terminated; check is_over = always terminated; check goes_on = always !terminated;"
    )
}

/// The system of `text`, which must be valid.
pub(super) fn system(text: &str) -> System {
    let loaded = load(text);
    loaded.system.unwrap_or_else(|| panic!("no system: {:#?}\n{text}", loaded.diagnostics))
}

/// The system of a case, as in `table1/star.rs`.
pub(super) fn case(name: &str) -> System {
    system(&read(name).text)
}

/// The cases of a folder of `tests/cases`, including the examples that belong to it, ordered by file name.
pub(super) fn cases(folder: &str) -> Vec<Case> {
    let mut cases = corpus::expectations(&format!("tests/cases/{folder}")).cases;
    cases.extend(corpus::examples_of(folder).map(|entry| entry.case.clone()));
    cases.sort_by(|first, second| first.file.cmp(&second.file));
    cases
}

/// The expected results of a folder, each with the name of its model, as in `table1/star.rs`, and of its property.
pub(super) fn expected(folder: &str) -> Vec<(String, String, Expectation)> {
    let results = cases(folder).into_iter().flat_map(|case| {
        let model = format!("{folder}/{}", case.file);
        case.results.into_iter().map(move |result| (model.clone(), result.property.clone(), result))
    });
    results.collect()
}

/// The cases with quantified interactions, followed by random systems with them. Each has a label for
/// messages.
pub(super) fn with_quantified_interactions(
    seeds: std::ops::Range<u64>,
) -> impl Iterator<Item = (String, System)> {
    let mut models: Vec<String> = expected("collectives").into_iter().map(|entry| entry.0).collect();
    models.dedup();
    models.into_iter().map(|model| (model.clone(), case(&model))).chain(seeds.map(|seed| {
        let (text, system) = random::quantified_interaction::system(seed);
        (format!("seed {seed}:\n{text}\n"), system)
    }))
}

/// The errors of a system, `deadlock` first.
pub(super) fn errors(system: &System) -> Vec<NamedError> {
    std::iter::once(System::deadlock()).chain(system.errors.iter().cloned()).collect()
}

/// The budget for one property of a random system. It counts work, so a test does the same on every machine.
pub(super) fn small_budget() -> Budget {
    Budget::unlimited().with_work(2_000)
}

/// The verdict on a property of a random system, or `None` if [`small_budget`] does not suffice.
///
/// `decide` rechecks certificates and replays traces. If that fails, this panics with `context`.
pub(super) fn decide_briefly(
    system: &System,
    error: &NamedError,
    invariants: &InvariantChoice,
    context: &str,
) -> Option<Status> {
    let invariants = invariants.clone();
    let tuning = Tuning { invariants, max_states: 2_000, budget: small_budget(), ..Tuning::default() };
    match decide(system, error, &tuning).unwrap_or_else(|bug| panic!("{bug:?}: {context}")).status {
        Status::Unknown(unknown) if unknown.why == Stop::Work.into() => None,
        status => Some(status),
    }
}

/// Whether a system has few enough states for its formulas to be decided quickly.
pub(super) fn is_small(system: &System) -> bool {
    system.types.iter().map(|component| component.states.len()).sum::<usize>() <= 8
}

/// The text of a case such as `table1/star.rs`, or of the example that stands for it.
pub(super) fn read(name: &str) -> SourceFile {
    let path = format!("tests/cases/{name}");
    if Path::new(env!("CARGO_MANIFEST_DIR")).join(&path).exists() {
        return corpus::read(&path);
    }
    let (folder, file) = name.rsplit_once('/').unwrap();
    // Cases end in `.rs` and examples in `.rws`, so compare the names without their extensions.
    let stem = Path::new(file).file_stem();
    let example = corpus::examples_of(folder).find(|entry| Path::new(&entry.case.file).file_stem() == stem);
    SourceFile::clone(&example.unwrap_or_else(|| panic!("there is no case {name}")).source)
}

/// A ring of components with the given number of states. With many, MONA takes long and then fails.
pub(super) fn large_ring(states: usize) -> String {
    let list = |separator: &str, item: &dyn Fn(usize) -> String| {
        (0..states).map(item).collect::<Vec<_>>().join(separator)
    };
    format!(
        "component Node {{ states {}; init s0; {} }}\n\
         link l(x, y) = <{}>;\n\
         Ring() <- new a, b . <l(b, a)> (Chain(a, b));\n\
         Chain(x, y) <- <l(x, y)> (Node(x), Node[s1](y));\n\
         Chain(x, z) <- new y . <l(x, y)> (Node(x), Chain(y, z));\n\
         error two = #s1 >= 2;\n",
        list(", ", &|s| format!("s{s}")),
        list(" ", &|s| format!("s{s} -p{s}-> s{};", (s + 1) % states)),
        list(" + ", &|s| format!("p{s}(x) p{}(y)", (s + 1) % states)),
    )
}

/// Whether `holds` is true in one of the first `max_states` reachable markings of `net`.
pub(super) fn reaches(net: &Net, max_states: usize, holds: impl Fn(&Marking) -> bool) -> bool {
    let mut is_reached = false;
    reachable(net, max_states, &Budget::unlimited(), |marking| is_reached |= holds(marking));
    is_reached
}
