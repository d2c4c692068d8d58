//! Models, counts and proofs for the tests of the symbolic engines.

use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_driver::{Plan, check_all, language_of, load, select};
use paramcheck_interface::{CheckResult, Language, Model, Options, Selection, Settings, Status};
use paramcheck_text::source::SourceFile;

/// Loads a model. Of a parameterized one, it selects the first instance with `size` components.
pub fn model(
    languages: &[&dyn Language],
    source: &Arc<SourceFile>,
    settings: &Settings,
    size: usize,
) -> Option<Box<dyn Model>> {
    let language = language_of(languages, &source.name, None).unwrap();
    let budget = &Budget::unlimited();
    let model = load(languages, language, Arc::clone(source), settings, budget).model?;
    match model.family() {
        Some(family) => family.select(&Selection::Numbered { size, number: 1 }, None, budget).ok(),
        None => Some(model),
    }
}

/// Returns the exact numbers of states, deadlocks, stores and initial states, as far as the language counts them.
pub fn counts(model: &dyn Model, options: &Options<'_>) -> Option<[Option<String>; 4]> {
    let mut found = None;
    model.explore(options, &Budget::unlimited(), &mut |space| found = Some(space)).ok()?;
    let space = found.filter(|space| space.incomplete.is_none())?;
    let detail = |key| space.details.iter().find(|it| it.key == key).map(|it| it.text.clone());
    Some([Some(space.states.clone()), space.deadlocks.clone(), detail("stores"), detail("initial-states")])
}

/// Returns the result of the default strategy, or of one engine, for `deadlock`.
pub fn deadlock(
    languages: &[&dyn Language],
    source: &Arc<SourceFile>,
    size: usize,
    engines: &[&str],
) -> CheckResult {
    let mut model = model(languages, source, &Settings::default(), size).unwrap();
    let request = paramcheck_driver::Request { text: "deadlock".to_owned(), kind: None };
    let ids = select(&mut *model, &[request]).properties;
    let plan = Plan { engines, ..Plan::for_truth() };
    check_all(&*model, &ids, &plan, &Options::default(), &Budget::unlimited()).unwrap().remove(0).unwrap()
}

/// The method of a result that must be a proof.
pub fn method(result: &CheckResult) -> &str {
    let Status::Proved { proof } = &result.status else { panic!("{result:?}") };
    &proof.method
}
