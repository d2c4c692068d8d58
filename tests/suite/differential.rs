//! Every engine and reduction agrees with the reference semantics, on the random models of every language and on the examples.

use itertools::Itertools;
use paramcheck::languages::ALL;
use paramcheck_base::random::Random;
use paramcheck_interface::{Fairness, Schedule, Settings};
use paramcheck_rewriting_test_support::random::protocol::Fragment;
use paramcheck_rewriting_test_support::random::{protocol, structure};
use paramcheck_test_support::corpus;
use paramcheck_test_support::differential::{Symbolic, Tally};
use paramcheck_test_support::models::ccs::Generator;
use paramcheck_test_support::models::labs;
use paramcheck_test_support::models::rcheck::Systems;
use paramcheck_test_support::scale::{assert_enough, every, is_fresh, seeds};
use paramcheck_text::source::SourceFile;

/// The number of fixed seeds on which the symbolic engines run too.
const SYMBOLIC_SEEDS: u64 = 25;
/// The kinds of comparisons of which each generator must cause at least three.
const COMMON: [&str; 11] = [
    "reference proved",
    "reference violated",
    "explicit proved",
    "explicit violated",
    "unreduced",
    "novelty proved",
    "novelty violated",
    "bdd proved",
    "bdd violated",
    "compositional",
    "counts",
];

/// Compares the engines on the model for each seed. `wanted` has the least number of further kinds of comparisons.
fn compare(
    name: &str,
    seeds: impl Iterator<Item = u64>,
    wanted: &[(&str, usize)],
    model: impl Fn(u64) -> (String, Settings),
) {
    let mut tally = Tally::default();
    for seed in seeds {
        let symbolic = match seed {
            ..=SYMBOLIC_SEEDS => Symbolic::All,
            _ if is_fresh(seed) => Symbolic::One(seed as usize / 3 % 60),
            _ => Symbolic::None,
        };
        let (text, settings) = model(seed);
        tally.compare(ALL, SourceFile::new(name, text), &settings, 2 + seed as usize % 3, symbolic);
    }

    for (kind, least) in COMMON.map(|kind| (kind, 3)).iter().chain(wanted) {
        assert_enough!(tally.of(kind) >= *least, "{kind} in {tally:?}");
    }
}

/// One of the fairness levels, or one of the `schedules`.
fn settings(number: u64, schedules: &[Schedule]) -> Settings {
    let levels = Fairness::ALL.iter().map(|level| Settings { fairness: Some(*level), ..Settings::default() });
    let schedules = schedules.iter().map(|schedule| Settings { schedule: *schedule, ..Settings::default() });
    let mut all = levels.chain(schedules).collect_vec();
    all.swap_remove(number as usize % all.len())
}

#[test]
fn instances() {
    compare("random.rws", seeds(25, 500), &[], |seed| (structure::system(seed).0, Settings::default()));
}

#[test]
fn protocols() {
    compare("random.rws", seeds(25, 100), &[], |seed| {
        (protocol::text(seed, Fragment::Finite), Settings::default())
    });
}

const PROCESS_CHECKS: &str =
    "check deadlock; check live = eventually did a; check often = ltl G F (can a | terminated);
    check twice = ltl G (did a -> X !did a);";

#[test]
fn processes() {
    compare(
        "random.ccs",
        seeds(60, 500),
        &[("shortest path", 20), ("bounded", 10), ("simulation", 10)],
        |seed| {
            let system = Generator::new(4 * seed).file();
            (
                format!("{system} check safe = always !(did tau & can 'b); {PROCESS_CHECKS}"),
                settings(seed, &[Schedule::RoundRobin]),
            )
        },
    );
}

#[test]
fn choreographies() {
    compare("random.chor", seeds(60, 500), &[("shortest path", 20)], |seed| {
        let system = Generator::new(4 * seed + 3).choreography(4);
        (
            format!("system {system}; a@x; check safe = always !did a; {PROCESS_CHECKS}"),
            settings(seed, &[Schedule::RoundRobin]),
        )
    });
}

#[test]
fn labs() {
    let wanted = [
        ("explicit proved", 30),
        ("explicit violated", 30),
        ("runtime error", 1),
        ("closed set", 15),
        ("bounded", 10),
        ("simulation", 10),
    ];
    compare("random.labs", seeds(60, 500), &wanted, |seed| {
        let mut random = Random::new(seed);
        let mut settings =
            settings(seed, &[Schedule::RoundRobin, Schedule::StrictTurns, Schedule::RoundRobin]);
        for (name, value, one_in) in
            [("semantics", "sliver", 3), ("sync", "true", 5), ("int-bits", "8", 3), ("wrap", "true", 3)]
        {
            if random.below(one_in) == 0 {
                settings.options.insert(name.to_owned(), value.to_owned());
            }
        }

        let text = labs::system(seed);
        let checks = text.split_once("check {").unwrap().1.lines();
        let (p, q, r) = checks.filter_map(|line| line.trim().splitn(4, ' ').nth(3)).next_tuple().unwrap();
        let formulas = [
            format!("G (({p}) -> ({r}) W ({q}))"),
            format!("G (({r}) -> X X ({r}))"),
            format!("G (({p}) -> F ({q}))"),
            format!("(G ({q})) | (G !({q}))"),
            format!("G (({r}) | X (({p}) & !({p})))"),
        ];
        (format!("{text} check {{ Temporal = ltl {} }}", formulas[seed as usize % formulas.len()]), settings)
    });
}

#[test]
fn labs_fairness_ignores_steps_with_runtime_errors() {
    let workers = [
        "done <-- 1 / done",
        "door = 1 -> done <-- 1 / done",
        "(done <-- 1 / done) ++ (door = 1 -> done <-- 1)",
        "(done <-- 1 / done) ++ (done <-- 1)",
        "shared <~ 1; done <-- 1",
    ];
    let mut tally = Tally::default();
    for (worker, fairness) in workers.into_iter().cartesian_product([Fairness::Weak, Fairness::Strong]) {
        let text = format!(
            "system {{ environment = door: 1; done: 0  spawn = Clock: 1, Worker: 1 }}
            stigmergy Broken {{ link = 1 / zero of c1 = 1  shared: 0 }}
            agent Clock {{ interface = zero: 0  stigmergies = Broken  Behavior = door <-- 1 - door; Behavior }}
            agent Worker {{ interface = zero: 0  stigmergies = Broken  Behavior = {worker} }}
            check {{
                Finally = finally done = 1
                Temporal = ltl F (done = 1)
                Scope = from (done = 0) until (done = 2), thereIs done = 1
            }}"
        );
        let settings = Settings { fairness: Some(fairness), ..Settings::default() };
        tally.compare(ALL, SourceFile::new("worker.labs", text), &settings, 3, Symbolic::All);
    }
    assert!(tally.of("bdd violated") >= 10, "{tally:?}");
}

/// The settings for R-CHECK. A fixed seed has each fairness level in one of three rounds over 60 texts.
fn rcheck_settings(seed: u64, as_rcheck: bool) -> Settings {
    let mut settings = settings(seed + (seed - 1) / 60, &[]);
    settings.options.extend(as_rcheck.then(|| ("as-rcheck".to_owned(), "true".to_owned())));
    settings
}

fn rcheck_text(seed: u64, specs: usize, as_rcheck: bool) -> String {
    let seed = if is_fresh(seed) { seed } else { (seed - 1) % 60 + 1 };
    if as_rcheck { Systems::sensitive(seed) } else { Systems::new(seed).text(specs) }
}

#[test]
fn rcheck() {
    for as_rcheck in [false, true] {
        compare(
            "random.rcp",
            seeds(180, 250),
            &[("runtime error", if as_rcheck { 3 } else { 6 }), ("shortest path", 20)],
            |seed| (rcheck_text(seed, 3, as_rcheck), rcheck_settings(seed, as_rcheck)),
        );
    }
}

const QUANTIFIED: &str = "
    SPEC forall k : One . G (k-b -> F !k-b);
    SPEC forall k : One . forall j : One . G (k = j | k-automaton-state = 0 | j-automaton-state = 0);
    SPEC forall k : One . forall j : One . G [[sender = k]] [[sender = j]] k = j;
    SPEC exists k : One . G F <<initiator = k>> true;
    SPEC G [[producer = ML]] false;
    SPEC forall k : One . G [[getter = k]] k-l != k;
    SPEC forall k : One . G [[sender != k-name]] (k-name = w-name | k-l != k-name);
    SPEC G F <<sender = v>> true;";

#[test]
fn rcheck_with_interchangeable_agents() {
    for as_rcheck in [false, true] {
        let mut tally = Tally::default();
        for seed in seeds(60, 60) {
            let mut text = rcheck_text(seed, 4, as_rcheck) + QUANTIFIED;
            text = text.replace("One(w, n = ", "One(x, true) || One(y, true) || One(w, true | n = ");
            // The other models keep using the identity of instances, which must then not be permuted.
            if seed % 5 > 1 {
                text = text.replace("@(myself)", "@(any)").replace("myself", "v");
            }
            // All initial states are listed before any limit is checked.
            if text.lines().all(|line| !line.contains("init:") || line.matches('&').count() >= 3) {
                tally.compare(
                    ALL,
                    SourceFile::new("random.rcp", text),
                    &rcheck_settings(seed, as_rcheck),
                    0,
                    Symbolic::None,
                );
            }
        }
        assert_enough!(tally.of("symmetry") >= 6, "{tally:?}");
    }
}

#[test]
fn examples() {
    let entries = corpus::folders("examples").into_iter().flat_map(|folder| corpus::entries(&folder));
    let mut tally = Tally::default();
    for entry in every(6, 1, entries.unique_by(|entry| entry.source.name.clone())) {
        let source = SourceFile::new(&entry.source.name, &entry.source.text);
        tally.compare(ALL, source, &entry.case.configuration.settings, 4, Symbolic::All);
    }
    assert_enough!(tally.of("bdd proved") >= 5 && tally.of("bdd violated") >= 1, "{tally:?}");
}
