//! Compares the symbolic engines with explicit search.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_driver::{Plan, check_all, language_of, load, select};
use paramcheck_interface::{
    CheckResult, Fairness, Inclusion, Language, Model, Options, PropertyId, Schedule, Selection, Settings,
    Status, Verdict,
};
use paramcheck_symbolic::order::Order;
use paramcheck_text::source::SourceFile;

use crate::scale;
use crate::scale::assert_enough;

/// The limits of explicit search and of the symbolic engines in a comparison.
const MAX_STATES: usize = 5_000;

const MAX_WORK: u64 = 1 << 16;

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

/// The number of results of the symbolic engines that explicit search has confirmed.
#[derive(Debug, Default)]
pub struct Confirmed {
    /// The number of confirmed proofs.
    pub proofs: usize,
    /// The number of confirmed counterexamples.
    pub counterexamples: usize,
    counts: usize,
    /// Those among the proofs and counterexamples that the compositional engine has found.
    composed: usize,
    /// If present, only the property at this position is compared, counted cyclically.
    only: Option<usize>,
}

impl Confirmed {
    /// Runs each engine on the default properties and `deadlock`, and diagrams in every order. A rejected invariant
    /// or run fails the test.
    pub fn compare(
        &mut self,
        languages: &[&dyn Language],
        source: SourceFile,
        settings: &Settings,
        size: usize,
    ) {
        let source = &Arc::new(source);
        let Some(mut model) = model(languages, source, settings, size) else { return };
        let ids = select(&mut *model, &[]).properties;
        let context = format!("{settings:?}:\n{}", source.text);
        let deadlock = model.properties().iter().position(|it| it.name == "deadlock").map(PropertyId::new);
        let ids = ids.into_iter().chain(deadlock).unique();
        let (faults, mut ids): (Vec<_>, Vec<_>) =
            ids.partition(|id| model.properties()[id.index()].inclusion == Inclusion::IfViolated);
        if let Some(position) = self.only {
            ids = ids.into_iter().cycle().skip(position).take(1).collect();
        }
        let ids = [faults, ids].concat();
        let results = |engine, options: &Options<'_>| {
            let plan = Plan { engines: &[engine], ..Plan::default() };
            let results = check_all(&*model, &ids, &plan, options, &Budget::unlimited()).ok()?;
            let unwrap =
                |it: Result<CheckResult, _>| it.unwrap_or_else(|bug| panic!("{engine}: {bug:?}\n{context}"));
            Some(results.into_iter().map(unwrap).collect_vec())
        };
        let explicit = &Options { max_states: Some(MAX_STATES), ..Options::default() };
        let Some(expected) = results("explicit", explicit) else { return };
        if expected.iter().all(|it| it.verdict() == Verdict::Unknown) {
            return;
        }
        let limited = |work, bit_order| Options { max_work: Some(work), bit_order, ..Options::default() };
        let orders = (0..Order::ALL.len()).map(|order| limited(MAX_WORK, Some(order))).collect_vec();
        if let Some(expected) = counts(&*model, explicit) {
            for found in orders.iter().filter_map(|options| counts(&*model, options)) {
                assert_eq!(found, expected, "{context}");
                self.counts += 1;
            }
        }
        let others = [
            ("ic3", limited(MAX_WORK, None)),
            ("random", limited(MAX_WORK / 32, None)),
            ("compositional", limited(MAX_WORK, None)),
        ];
        for (engine, options) in orders.into_iter().map(|options| ("bdd", options)).chain(others) {
            for found in results(engine, &options).into_iter().flatten() {
                let name = &found.property.name;
                let known = expected.iter().find(|it| it.property.name == *name).map(CheckResult::verdict);
                let Some(known) =
                    known.filter(|known| ![*known, found.verdict()].contains(&Verdict::Unknown))
                else {
                    continue;
                };
                assert_eq!(found.verdict(), known, "{engine}, {options:?}, {name}, {context}");
                self.composed += usize::from(engine == "compositional");
                *if known == Verdict::Proved { &mut self.proofs } else { &mut self.counterexamples } += 1;
            }
        }
    }

    /// Compares the engines on random texts, of which some are checked under round-robin or weak fairness. For a
    /// fresh seed, it compares only one property.
    pub fn on_random(
        languages: &[&dyn Language],
        name: &str,
        has_schedules: bool,
        seeds: impl Iterator<Item = u64>,
        text: impl Fn(u64) -> String,
    ) {
        let mut confirmed = Confirmed::default();
        for seed in seeds {
            confirmed.only = scale::is_fresh(seed).then_some(seed as usize / 3 % 60);
            let mut settings = Settings::default();
            match seed % 3 {
                0 if has_schedules => settings.schedule = Schedule::RoundRobin,
                1 if has_schedules => settings.fairness = Some(Fairness::Weak),
                _ => {}
            }
            confirmed.compare(languages, SourceFile::new(name, text(seed)), &settings, 2 + seed as usize % 3);
        }
        assert_enough!(
            confirmed.proofs >= 3
                && confirmed.counterexamples >= 3
                && confirmed.counts >= 3
                && confirmed.composed >= 3,
            "{confirmed:?}"
        );
    }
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
    let plan = Plan { engines, ..Plan::default() };
    check_all(&*model, &ids, &plan, &Options::default(), &Budget::unlimited()).unwrap().remove(0).unwrap()
}

/// The method of a result that must be a proof.
pub fn method(result: &CheckResult) -> &str {
    let Status::Proved { proof } = &result.status else { panic!("{result:?}") };
    &proof.method
}
