//! Protocols, that is, rewriting systems with variables. The models with known results are in `tests/cases/rewriting/variables`.

mod bounds;
mod caps;
mod certified_liveness;
mod clauses;
mod clocks;
mod counters;
mod decidable;
mod diagnosis;
mod diagnostics;
mod differential;
mod expansion;
mod export;
mod forged_cases;
mod induction;
mod inference;
mod installed;
mod known;
mod meaning;
mod metamorphic;
mod novelty;
mod pasting;
mod petri;
mod rankings;
mod refutation;
mod schedule;
mod slices;
mod stability;
mod symmetry;
mod table;
mod temporal;

use std::ops::RangeInclusive;
use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_driver::check_truth;
use paramcheck_interface::{
    About, CheckResult, Failure, Model, Options, PropertyId, Selection, Settings, StateSpace,
};
use paramcheck_text::source::SourceFile;

use crate::suite::ALL;

/// The searches that would find a counterexample before a wrong proof.
const SEARCHES: &str = "search,swarm,probe";

fn source(text: &str) -> Arc<SourceFile> {
    Arc::new(SourceFile::new("model.rws", text))
}

fn try_load(source: &Arc<SourceFile>) -> paramcheck_interface::Loaded {
    let language = paramcheck_driver::language_of(ALL, &source.name, None).unwrap();
    paramcheck_driver::load(ALL, language, Arc::clone(source), &Settings::default(), &Budget::unlimited())
}

/// The model for all sizes of a valid text.
fn load(source: &Arc<SourceFile>) -> Box<dyn Model> {
    let loaded = try_load(source);
    loaded.model.unwrap_or_else(|| panic!("{}: {:#?}\n{}", source.name, loaded.diagnostics, source.text))
}

/// The text of a model in an export format.
fn emit(model: &dyn Model, format: &str) -> String {
    let about = About { engine: (format == "lts").then_some("mcrl2"), ..About::default() };
    String::from_utf8(model.emit(format, &about, &Budget::unlimited()).unwrap()).unwrap()
}

/// The model of the instances with these sizes.
fn sized(model: &dyn Model, sizes: RangeInclusive<usize>) -> Result<Box<dyn Model>, Failure> {
    model.family().unwrap().select(&Selection::Sizes(sizes), None, &Budget::unlimited())
}

/// Checks properties with interim results, as on a terminal. That runs all the code of a check in a pipe, and more.
fn check_watched(
    model: &dyn Model,
    properties: &[PropertyId],
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Vec<CheckResult>, Failure> {
    check_truth(model, properties, &Options { shows_interim: true, ..*options }, budget)
}

/// The results for the default properties. `max_states` limits each search.
fn check(model: &mut dyn Model, max_states: Option<usize>) -> Result<Vec<CheckResult>, Failure> {
    let properties = paramcheck_driver::select(model, &[]).properties;
    let options = Options::default();
    check_watched(model, &properties, &Options { max_states, ..options }, &Budget::unlimited())
}

/// The number of reachable states, summed over the instances of one size.
fn count_states(model: &dyn Model, size: usize) -> u64 {
    let mut count = 0;
    let options = Options { reduction: Some("none"), ..Options::default() };
    let add = &mut |space: StateSpace| {
        assert_eq!(space.incomplete, None);
        count += space.states.parse::<u64>().unwrap();
    };
    sized(model, size..=size).unwrap().explore(&options, &Budget::unlimited(), add).unwrap();
    count
}
