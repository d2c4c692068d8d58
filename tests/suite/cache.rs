//! The interpreter's cache changes no step and no atom, on the corpus and on the random models of every language.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_ccs::{CCS, CHOREOGRAPHY};
use paramcheck_checker::{Finite, Integers};
use paramcheck_interface::{Fairness, Schedule, Settings};
use paramcheck_labs::LabsModel;
use paramcheck_rewriting_protocol::instance::{Instance, Representation, signature};
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_search::ground::{Ground, Task};
use paramcheck_rewriting_search::safety::Violation;
use paramcheck_rewriting_test_support::nets;
use paramcheck_rewriting_test_support::random::protocol::{self, Fragment};
use paramcheck_rewriting_unfolding::enumerate::smallest_size;
use paramcheck_test_support::cache::{Tally, Users, translation_budget};
use paramcheck_test_support::corpus;
use paramcheck_test_support::models::ccs::Generator;
use paramcheck_test_support::models::labs;
use paramcheck_test_support::models::rcheck::Systems;
use paramcheck_test_support::scale::{assert_enough, every, seeds};
use paramcheck_text::source::SourceFile;

/// The maximum number of components of the smallest instance of a model that is compared.
const MAX_SMALLEST_SIZE: u64 = 8;
/// The number of instances of one size among which the middle one is taken. The first often has only one kind of component.
const CANDIDATES: usize = 9;

/// Compares a model in the language that its name indicates. Invalid and large models are skipped.
fn compare(source: SourceFile, settings: &Settings, users: Users, tally: &mut Tally) {
    let context = format!("{}, {settings:?}:\n{}", source.name, source.text);
    if source.name.ends_with(".rws") || source.name.ends_with(".rs") {
        compare_instance(&source.text, users, &context, tally);
    } else if let Some(model) = finite(source.into(), settings)
        && let Ok(translation) = model.translate(Integers::Machine, &translation_budget())
    {
        tally.compare(&*translation, model.properties().len(), users, &context);
    }
}

fn finite(source: Arc<SourceFile>, settings: &Settings) -> Option<Box<dyn Finite>> {
    match source.name.rsplit_once('.')?.1 {
        "ccs" | "cwb" => CCS.finite(source, settings),
        "chor" => CHOREOGRAPHY.finite(source, settings),
        "rcp" => {
            let system = paramcheck_rcheck::syntax::load(&source.text, Default::default()).system?;
            Some(paramcheck_rcheck::finite(system, source, settings))
        }
        "labs" => {
            let system = paramcheck_labs::syntax::load(&source.text, &settings.parameters).system?;
            Some(Box::new(LabsModel::new(source, system, settings.clone()).ok()?))
        }
        _ => None,
    }
}

/// Compares an instance of a rewriting system that has up to two components more than the smallest one.
fn compare_instance(text: &str, users: Users, context: &str, tally: &mut Tally) -> Option<()> {
    let protocol = lower::load(text).protocol?;
    let smallest = smallest_size(&protocol.architecture);
    if smallest > MAX_SMALLEST_SIZE {
        return None;
    }

    let sizes = (smallest as usize..=smallest as usize + 2).rev();
    let mut by_size = sizes.map(|size| nets(&protocol.architecture, size).take(CANDIDATES).collect_vec());
    let candidates = by_size.find(|candidates| !candidates.is_empty())?;
    let net = &candidates[candidates.len() / 2];

    let budget = &translation_budget();
    let errors = protocol.properties.iter().map(|property| &property.error).collect_vec();
    let signature = signature(&protocol, errors.iter().copied());
    let representation = Representation::of(&protocol, net);
    let instance = Instance::represented(&protocol, net, &signature, representation, budget).ok()?;
    // The reference semantics computes the steps of an interned instance.
    if instance.is_interned() {
        return None;
    }

    let tasks = errors.iter().map(|error| Task::Safety(Violation::Condition((*error).clone()))).collect();
    let ground = Ground::new(&instance, tasks, budget).ok()?;
    tally.compare(&&ground, errors.len(), users, context);
    Some(())
}

/// Compares the models for this number of seeds, under weak fairness so that steps have units.
fn compare_random(name: &str, count: u64, users: Users, text: impl Fn(u64) -> String) -> Tally {
    let mut tally = Tally::default();
    for seed in seeds(count, 500) {
        let schedule =
            if name.ends_with(".ccs") && seed % 3 == 0 { Schedule::RoundRobin } else { Schedule::Any };
        let settings = Settings { fairness: Some(Fairness::Weak), schedule, ..Settings::default() };
        compare(SourceFile::new(name, text(seed)), &settings, users, &mut tally);
    }
    assert_enough!(tally.systems >= 30, "{name}: {tally:?}");
    tally
}

fn random_models(users: Users) {
    for fragment in [Fragment::Finite, Fragment::Relational, Fragment::Notation, Fragment::Whole] {
        let tally = compare_random("random.rws", 60, users, |seed| protocol::text(seed, fragment));
        assert_enough!(tally.with_faults >= 3 && tally.with_choices >= 3 && tally.with_any >= 3, "{tally:?}");
        assert_enough!(fragment != Fragment::Relational || tally.with_sorts >= 3, "{tally:?}");
    }

    // Many random processes and R-CHECK systems are skipped, so they get more seeds.
    let checks = "check safe = always !(did tau & can 'b); check often = ltl G F (can a | terminated);";
    compare_random("random.ccs", 240, users, |seed| format!("{} {checks}", Generator::new(4 * seed).file()));
    let tally = compare_random("random.rcp", 240, users, |seed| Systems::new(seed).text(3));
    assert_enough!(tally.with_faults >= 3 && tally.with_choices >= 3, "{tally:?}");

    compare_random("random.chor", 60, users, |seed| {
        format!("system {}; a@x; check safe = always !did a;", Generator::new(4 * seed + 3).choreography(4))
    });
    let tally = compare_random("random.labs", 60, users, labs::system);
    assert_enough!(tally.with_faults >= 1, "{tally:?}");
    assert_enough!(tally.with_joins >= 10 && tally.with_definitions >= 10, "{tally:?}");
}

/// Compares one in `short` models of the corpus, or all in the long mode.
fn corpus_models(users: Users, short: u64) {
    let entries = corpus::all_folders().into_iter().flat_map(|folder| corpus::entries(&folder));
    let valid = entries.filter(|entry| !entry.is_rejected()).unique_by(|entry| entry.source.name.clone());

    let mut tally = Tally::default();
    for entry in every(short, 1, valid) {
        compare(SourceFile::clone(&entry.source), &entry.case.configuration.settings, users, &mut tally);
    }
    assert_enough!(tally.systems >= 200 / short as usize, "{tally:?}");
}

#[test]
fn random_models_on_one_thread() {
    random_models(Users::OneThread);
}

#[test]
fn random_models_on_two_threads() {
    random_models(Users::TwoThreads);
}

#[test]
fn random_models_on_a_cluster() {
    random_models(Users::Cluster);
}

#[test]
fn the_corpus_on_one_thread() {
    corpus_models(Users::OneThread, 1);
}

#[test]
fn the_corpus_on_two_threads() {
    corpus_models(Users::TwoThreads, 5);
}

#[test]
fn the_corpus_on_a_cluster() {
    corpus_models(Users::Cluster, 5);
}
