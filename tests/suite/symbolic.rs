//! The symbolic engines agree with explicit search in every language, and decide systems that are too large for it.

use std::ops::Range;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck::languages::ALL;
use paramcheck_driver::{Plan, check_all, language_of, load, select};
use paramcheck_interface::{
    CheckResult, Fairness, Inclusion, Model, Options, PropertyId, Schedule, Selection, Settings, Status,
    Verdict,
};
use paramcheck_labs_model::semantics::explore::initial_values;
use paramcheck_symbolic::order::Order;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

use super::conformance::traces::replay;
use super::emulation::rcheck::random::Systems;
use super::support::random::protocol::{
    Fragment, {self},
};
use super::support::scale::{
    assert_enough, seeds, {self},
};
use super::support::{corpus, random};

const ENGINES: [&str; 4] = ["bdd", "ic3", "random", "compositional"];

/// The limits of explicit search and of the symbolic engines in a comparison.
const MAX_STATES: usize = 5_000;
const MAX_WORK: u64 = 1 << 16;

/// Loads a model. Of a parameterized one, it selects the first instance with `size` components.
pub(super) fn model(source: &Arc<SourceFile>, settings: &Settings, size: usize) -> Option<Box<dyn Model>> {
    let language = language_of(ALL, &source.name, None).unwrap();
    let budget = &Budget::unlimited();
    let model = load(ALL, language, Arc::clone(source), settings, budget).model?;
    match model.family() {
        Some(family) => family.select(&Selection::Numbered { size, number: 1 }, None, budget).ok(),
        None => Some(model),
    }
}

/// The number of results of the symbolic engines that explicit search has confirmed.
#[derive(Debug, Default)]
struct Confirmed {
    proofs: usize,
    counterexamples: usize,
    counts: usize,
    /// Those among the proofs and counterexamples that the compositional engine has found.
    composed: usize,
    /// If present, only the property at this position is compared, counted cyclically.
    only: Option<usize>,
}

/// Returns the exact numbers of states, deadlocks, stores and initial states, as far as the language counts them.
fn counts(model: &dyn Model, options: &Options<'_>) -> Option<[Option<String>; 4]> {
    let mut found = None;
    model.explore(options, &Budget::unlimited(), &mut |space| found = Some(space)).ok()?;
    let space = found.filter(|space| space.incomplete.is_none())?;
    let detail = |key| space.details.iter().find(|it| it.key == key).map(|it| it.text.clone());
    Some([Some(space.states.clone()), space.deadlocks.clone(), detail("stores"), detail("initial-states")])
}

impl Confirmed {
    /// Runs each engine on the default properties and `deadlock`, and diagrams in every order. A rejected invariant
    /// or run fails the test.
    fn compare(&mut self, source: SourceFile, settings: &Settings, size: usize) {
        let source = &Arc::new(source);
        let Some(mut model) = model(source, settings, size) else { return };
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

    /// Compares the engines on random texts, of which some are checked under round-robin or weak fairness. A long
    /// run compares one property of each system.
    fn on_random(name: &str, has_schedules: bool, seeds: Range<u64>, text: impl Fn(u64) -> String) {
        let mut confirmed = Confirmed::default();
        for seed in seeds {
            confirmed.only = scale::is_long().then_some(seed as usize / 3 % 60);
            let mut settings = Settings::default();
            match seed % 3 {
                0 if has_schedules => settings.schedule = Schedule::RoundRobin,
                1 if has_schedules => settings.fairness = Some(Fairness::Weak),
                _ => {}
            }
            confirmed.compare(SourceFile::new(name, text(seed)), &settings, 2 + seed as usize % 3);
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

#[test]
fn the_engines_agree_on_random_instances() {
    Confirmed::on_random("random.rws", false, seeds(25, 10_000), |seed| random::structure::system(seed).0);
}

#[test]
fn the_engines_agree_on_random_protocols() {
    Confirmed::on_random("random.rws", false, seeds(25, 2_000), |seed| {
        protocol::text(seed, Fragment::Finite)
    });
}

#[test]
fn the_engines_agree_on_random_processes() {
    Confirmed::on_random("random.ccs", true, seeds(25, 10_000), |seed| {
        let system = super::processes::triples::random(4 * seed).1;
        system + "check deadlock; check safe = always !(did tau & can 'b); check live = eventually did a;"
    });
}

#[test]
fn the_engines_agree_on_random_choreographies() {
    Confirmed::on_random("random.chor", true, seeds(25, 10_000), |seed| {
        let system = super::processes::triples::random(4 * seed + 3).1;
        system + "check deadlock; check safe = always !did a; check live = eventually did a;"
    });
}

#[test]
fn the_engines_agree_on_random_labs_systems() {
    Confirmed::on_random("random.labs", true, seeds(25, 10_000), super::labs::random::system);
}

#[test]
fn the_engines_agree_on_random_rcheck_systems() {
    Confirmed::on_random("random.rcp", false, seeds(25, 10_000), |seed| Systems::new(seed).text(3));
}

#[test]
fn the_engines_agree_on_the_examples() {
    let entries = corpus::folders("examples").into_iter().flat_map(|folder| corpus::entries(&folder));
    let mut confirmed = Confirmed::default();
    for entry in scale::every(6, 1, entries.unique_by(|entry| entry.source.name.clone())) {
        let source = SourceFile::new(&entry.source.name, &entry.source.text);
        confirmed.compare(source, &entry.case.configuration.settings, 4);
    }
    assert_enough!(confirmed.proofs >= 5 && confirmed.counterexamples >= 1, "{confirmed:?}");
}

/// Returns the result of the default strategy, or of one engine, for `deadlock`.
pub(super) fn deadlock(source: &Arc<SourceFile>, size: usize, engines: &[&str]) -> CheckResult {
    let mut model = model(source, &Settings::default(), size).unwrap();
    let request = paramcheck::Request { text: "deadlock".to_owned(), kind: None };
    let ids = select(&mut *model, &[request]).properties;
    let plan = Plan { engines, ..Plan::default() };
    check_all(&*model, &ids, &plan, &Options::default(), &Budget::unlimited()).unwrap().remove(0).unwrap()
}

pub(super) fn method(result: &CheckResult) -> &str {
    let Status::Proved { proof } = &result.status else { panic!("{result:?}") };
    &proof.method
}

/// Milner's scheduler with n cells has 3n·2ⁿ⁻¹ states.
#[test]
fn diagrams_take_over_when_explicit_search_does_not_finish() {
    let scheduler = |count: usize| {
        let text = super::equivalence::models::scheduler(count);
        deadlock(&Arc::new(SourceFile::new("scheduler.ccs", text)), 0, &[])
    };
    assert_eq!(method(&scheduler(3)), "36 states");
    assert_eq!(method(&scheduler(24)), "decision diagram of 603,979,776 states");
    assert_eq!(method(&scheduler(100)), "decision diagram of 1.90e32 states");
}

#[test]
fn each_engine_finds_the_deadlock_of_many_philosophers() {
    let source = &Arc::new(corpus::read("examples/philosophers/alt-philo-sym.rws"));
    for engine in ENGINES {
        let result = deadlock(source, 30, &[engine]);
        let trace = result.trace().expect(engine);
        replay(source, trace);
        let may_be_longer = result.remarks.iter().any(|remark| remark.contains("shorter"));
        assert!(trace.steps.len() == 15 || may_be_longer, "{engine}");
    }
}

/// With 40 agents, no engine can test all 2⁴⁰ valuations.
#[test]
fn initial_states_are_solved_for_a_count() {
    let expected =
        [("COUNT = 1", 40), ("2 > COUNT", 41), ("COUNT >= 39", 41), ("COUNT = 2 and COUNT != 3", 780)];
    for (assumption, states) in expected {
        let text = format!(
            "system {{ spawn = A: 40 }} agent A {{ interface = x: 0..2 Behavior = x = 2 -> Skip }}
             assume {{ Some = {} }}",
            assumption.replace("COUNT", "(count A a, x of a = 1)")
        );
        let system = paramcheck_labs_model::load(&text, &Default::default()).system.unwrap();
        let listed = initial_values(&system, &Default::default(), usize::MAX, &Budget::unlimited());
        assert_eq!(listed.unwrap().len(), states, "{assumption}");
        let model = model(&Arc::new(SourceFile::new("count.labs", text)), &Settings::default(), 0).unwrap();
        let [.., initial] = counts(&*model, &Options::default()).unwrap();
        assert_eq!(initial, Some(states.to_string()), "{assumption}");
    }
}
