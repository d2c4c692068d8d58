//! Compares the two engines and the standalone `mona` program on the same queries. These cover the corpus and
//! random models, every error, every kind of invariant alone, and several combinations of kinds.
//!
//! A marking found by MONA is decoded (undoing κ-normalization) and checked against the net. It must satisfy
//! the error, and no subset of the places may refute it. Its instance is never smaller than the direct
//! engine's, which is minimal. Queries that an engine does not finish are counted, and must remain rare.

#[cfg(unix)]
mod limits;

use std::collections::HashSet;
use std::fs;
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::direct::Direct;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::outcome::{NoExplorer, Outcome};
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_automata::subsets::{MAX_PLACES, in_all_invariants};
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::{NetModel, components, random};
use paramcheck_rewriting_unfolding::marking::{ErrorCheck, from_tree};
use paramcheck_rewriting_unfolding::unfold::{check_tree, unfold};
use paramcheck_rewriting_wsks::mona::{Means, MonaResult, Worker};
use paramcheck_rewriting_wsks::query::{Query, query};
use paramcheck_rewriting_wsks::tracks::Witness;
use paramcheck_rewriting_wsks::{emit, mona};
use paramcheck_test_support::random::Random;
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{assert_enough, every, is_long, seeds};
use paramcheck_test_support::tools::Limits;

use crate::standalone;

/// The limits for one query. MONA reaches the memory limit first, so the results do not depend on the
/// machine.
#[derive(Clone, Copy)]
struct Allowance {
    time: Duration,
    memory: u64,
}

const FOR_MODELS: Allowance = Allowance { time: Duration::from_secs(400), memory: 256 << 20 };
/// Small, since some random formulas would keep MONA busy for minutes.
const FOR_RANDOM: Allowance = Allowance { time: Duration::from_secs(60), memory: 24 << 20 };

/// The queries on the corpus for which MONA is known to run out of memory.
const TOO_LARGE: [&str; 5] = [
    "examples/trees/combining-tree.rws, deadlock by at-most:2",
    "examples/trees/combining-tree.rws, deadlock by exactly:2",
    "examples/trees/combining-tree.rws, two_inside by at-most:2",
    "tests/cases/rewriting/topologies/tree3-wave.rws, deadlock by at-least:2",
    "tests/cases/rewriting/classic/dining-cryptographers.rws, deadlock by trap, mutex, siphon",
];

/// The query on the corpus that neither engine decides, so there is nothing to compare.
const TOO_HARD: &str = "examples/trees/combining-tree.rws, two_inside by exactly:2";

/// Every kind alone, Bozga and Iosif's pair, and all together.
fn choices() -> Vec<Vec<InvariantKind>> {
    use InvariantKind as Kind;
    let single = Kind::all_up_to(2).into_iter().map(|kind| vec![kind]);
    single.chain([vec![Kind::TRAP, Kind::MUTEX], Kind::all_up_to(2)]).collect()
}

/// One query, with the model's name.
struct Case<'a> {
    name: &'a str,
    system: &'a System,
    error: NamedError,
    kinds: Vec<InvariantKind>,
}

impl Case<'_> {
    fn about(&self) -> String {
        let kinds: Vec<String> = self.kinds.iter().map(ToString::to_string).collect();
        format!("{}, {} by {}", self.name, self.error.name, kinds.join(", "))
    }
}

/// The valid models of `examples/` and of the test cases, with their names.
fn corpus() -> Vec<(String, NetModel)> {
    let root = root();
    let cases =
        ["table1", "topologies", "classic"].map(|folder| root.join("tests/cases/rewriting").join(folder));
    let mut open: Vec<_> = [root.join("examples")].into_iter().chain(cases).collect();
    let mut models = Vec::new();
    while let Some(folder) = open.pop() {
        for entry in fs::read_dir(&folder).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                open.extend((!path.ends_with("variables") && !path.ends_with("deadlocks")).then_some(path));
            } else if path.extension().is_some_and(|extension| extension == "rws" || extension == "rs") {
                let name = path.strip_prefix(root).unwrap().display().to_string();
                models.push((name, support::system(&fs::read_to_string(&path).unwrap())));
            }
        }
    }
    // Quantified interactions and structural errors have their own tests.
    models.retain(|(name, system)| {
        !system.has_quantified_interactions() && !name.starts_with("examples/structure")
    });
    // Remove duplicates: Bozga and Iosif's models also appear among the examples.
    models.sort_by(|one, other| other.0.cmp(&one.0));
    let mut seen = HashSet::new();
    models.retain(|(_, system)| seen.insert(format!("{:?}", system.expansion.system)));
    models
}

/// Statistics on the comparisons.
#[derive(Debug, Default)]
struct Tally {
    unsatisfiable: usize,
    satisfiable: usize,
    /// The number of witnesses that were checked against all subsets of places.
    refutations_tried: usize,
    /// The undecided queries, each with its reason.
    open: Vec<String>,
}

/// Calls `ask` for each case, on one thread per processor.
fn for_each<T: Sync>(cases: &[T], ask: impl Fn(&T, &mut Tally) + Sync) -> Tally {
    let tally = Mutex::new(Tally::default());
    let next = AtomicUsize::new(0);
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(|| {
                while let Some(case) = cases.get(next.fetch_add(1, Ordering::Relaxed)) {
                    let mut own = Tally::default();
                    ask(case, &mut own);
                    let mut all = tally.lock().unwrap();
                    all.unsatisfiable += own.unsatisfiable;
                    all.satisfiable += own.satisfiable;
                    all.refutations_tried += own.refutations_tried;
                    all.open.extend(own.open);
                }
            });
        }
    });
    tally.into_inner().unwrap()
}

fn means(allowance: Allowance) -> Means {
    Means {
        worker: Worker { program: env!("CARGO_BIN_EXE_mona-worker").into() },
        budget: Budget::for_duration(allowance.time),
        memory: Some(allowance.memory),
    }
}

/// Returns MONA's witness, or `None` if the query is unsatisfiable.
fn ask_mona(query: &Query, allowance: Allowance) -> Result<Option<Witness>, String> {
    let asked = mona::Query { store: &query.store, formula: query.formula, successors: query.kappa };
    let decision = mona::decide(&asked, &means(allowance)).map_err(|failed| failed.to_string())?;
    Ok(match decision.result {
        MonaResult::Satisfiable(witness) => Some(witness.sets()),
        MonaResult::Unsatisfiable => None,
    })
}

/// Returns the size of the direct engine's potential counterexample, if there is one.
fn ask_direct(case: &Case<'_>, allowance: Allowance) -> Result<Option<usize>, String> {
    let invariants = InvariantChoice::only(case.kinds.iter().copied());
    let budget = Budget::for_duration(allowance.time);
    match Direct::new(case.system).decide(&case.error, &invariants, &mut NoExplorer, &budget) {
        Outcome::Proved { .. } => Ok(None),
        Outcome::PotentialCounterexample { tree, .. } => Ok(Some(tree.size())),
        Outcome::Stopped { reason, .. } => Err(format!("{reason:?}")),
        other => panic!("{}: {other:?}", case.about()),
    }
}

/// Checks a witness against the net, and returns the size of its instance.
fn check_witness(case: &Case<'_>, query: &Query, witness: &Witness, tally: &mut Tally) -> usize {
    let about = case.about();
    let (tree, marking) = query.decode(witness).unwrap_or_else(|error| panic!("{about}: {error}"));
    assert_eq!(check_tree(case.system, &tree), Ok(()), "{about}");
    let net = unfold(case.system, &tree);
    let marking = from_tree(&net, &marking).unwrap();
    let check = ErrorCheck::new(case.system, &net, &case.error.formula);
    assert_eq!(check.holds(&net, &marking), Some(true), "{about}: no error: {tree:?} {marking:?}");
    if net.place_count() <= MAX_PLACES {
        tally.refutations_tried += 1;
        assert!(in_all_invariants(&net, &marking, &case.kinds), "{about}: refuted: {tree:?} {marking:?}");
    }
    tree.size()
}

/// Compares the engines, and also the standalone program if `alone_too` is set.
fn compare(case: &Case<'_>, alone_too: bool, allowance: Allowance, tally: &mut Tally) {
    let about = case.about();
    let query = query(case.system, &case.error.formula, &case.kinds).unwrap();
    let direct = ask_direct(case, allowance);
    let mona = ask_mona(&query, allowance);
    let alone = alone_too.then(|| {
        let limits = Limits { time: allowance.time, memory: FOR_MODELS.memory };
        let output = standalone::run_within(&emit::mona(&query, &about).unwrap(), limits)?;
        Ok::<_, String>(standalone::is_satisfiable(&output).then(|| standalone::witness(&query, &output)))
    });
    match &direct {
        Ok(None) => tally.unsatisfiable += 1,
        Ok(Some(_)) => tally.satisfiable += 1,
        Err(how) => tally.open.push(format!("{about}, directly: {how}")),
    }
    for (engine, result) in
        [Some(("MONA", mona)), alone.map(|result| ("mona alone", result))].into_iter().flatten()
    {
        match result {
            Err(how) => tally.open.push(format!("{about}, {engine}: {how}")),
            Ok(witness) => {
                let size = witness.map(|witness| check_witness(case, &query, &witness, tally));
                if let Ok(direct) = direct {
                    assert_eq!(
                        direct.is_some(),
                        size.is_some(),
                        "{about}: directly {direct:?}, {engine} {size:?}"
                    );
                    assert!(
                        direct <= size,
                        "{about}: {engine} has a smaller one of {size:?}, not {direct:?}"
                    );
                }
            }
        }
    }
}

/// MONA may leave up to `most` queries undecided. The direct engine must decide all.
fn check_open(tally: &Tally, most: usize) {
    assert_enough!(tally.open.len() <= most, "{} open, at most {most}", tally.open.len());
    assert!(!tally.open.iter().any(|open| open.contains(", directly: ")), "{tally:#?}");
}

/// The queries for each error of a system and each choice of kinds.
fn cases<'a>(name: &'a str, system: &'a System, choices: &[Vec<InvariantKind>]) -> Vec<Case<'a>> {
    let ask = |(error, kinds): (NamedError, &Vec<InvariantKind>)| Case {
        name,
        system,
        error,
        kinds: kinds.clone(),
    };
    let errors = support::errors(system).into_iter();
    errors.flat_map(|error| choices.iter().map(move |kinds| (error.clone(), kinds))).map(ask).collect()
}

#[test]
fn engines_agree_on_all_models() {
    let models = corpus();
    let cases = models.iter().flat_map(|(name, system)| cases(name, system, &choices()));
    // The strides are coprime to the number of choices, so every choice is sampled.
    let mut cases: Vec<_> = every(163, 7, cases).enumerate().collect();
    cases.retain(|(_, case)| case.about() != TOO_HARD);

    let tally = for_each(&cases, |(number, case), tally| {
        compare(case, is_long() && number % 9 == 0, FOR_MODELS, tally);
    });
    assert!(
        tally.open.iter().all(|open| TOO_LARGE.iter().any(|known| open.starts_with(known))),
        "{tally:#?}"
    );
    check_open(&tally, TOO_LARGE.len());
    assert_enough!(tally.unsatisfiable.min(tally.satisfiable) > cases.len() / 5, "{tally:?}");
    assert_enough!(tally.refutations_tried > tally.satisfiable / 2, "{tally:?}");
}

#[test]
fn engines_agree_on_random_systems() {
    let systems = random_systems(8, 8);
    let choices = choices();
    // Each query uses one choice of kinds. The choices rotate over systems and errors.
    let mut queries = Vec::new();
    for (turn, (name, system)) in systems.iter().enumerate() {
        for (position, error) in support::errors(system).into_iter().enumerate() {
            let kinds = choices[(turn + 3 * position) % choices.len()].clone();
            queries.push((queries.len(), Case { name, system, error, kinds }));
        }
    }
    let tally = for_each(&queries, |(number, case), tally| {
        compare(case, is_long() && number % 7 == 0, FOR_RANDOM, tally)
    });
    check_open(&tally, queries.len() / 5);
    assert_enough!(
        tally.unsatisfiable > queries.len() / 8 && tally.satisfiable > queries.len() / 8,
        "{tally:?}"
    );
    assert_enough!(tally.refutations_tried > tally.satisfiable / 2, "{tally:?}");
}

#[test]
fn engines_agree_on_quantified_interactions() {
    let mut systems = every(13, 3, super::formulas::models(&["quantified"])).collect::<Vec<_>>();
    systems.extend(random_quantified_interactions(2, 2));
    compare_small(systems, support::errors);
}

#[test]
fn engines_agree_on_structure() {
    let mut systems = every(7, 1, super::formulas::models(&["structure"])).collect::<Vec<_>>();
    for seed in seeds(3, 3) {
        let (text, system) = random::structure::system(seed);
        systems.push((format!("seed {seed}\n{text}"), system));
    }
    compare_small(systems, |system| system.errors.iter().cloned().collect());
}

/// Compares the engines on the given errors of the small systems. The queries cycle through the kinds.
fn compare_small(mut systems: Vec<(String, NetModel)>, errors: fn(&System) -> Vec<NamedError>) {
    systems.retain(|(_, system)| support::is_small(system));
    let mut kinds = InvariantKind::all_up_to(2).into_iter().cycle();
    let mut queries = Vec::new();
    for (name, system) in &systems {
        for (error, kind) in errors(system).into_iter().zip(&mut kinds) {
            queries.push(Case { name, system, error, kinds: vec![kind] });
        }
    }
    let tally = for_each(&queries, |case, tally| compare(case, false, FOR_RANDOM, tally));
    check_open(&tally, queries.len() / 3);
    assert_enough!(tally.unsatisfiable.min(tally.satisfiable) > queries.len() / 20, "{tally:?}");
}

/// Random systems with quantified interactions. Each name includes the model's text.
fn random_quantified_interactions(fixed: u64, fresh: u64) -> Vec<(String, NetModel)> {
    let systems = seeds(fixed, fresh).map(|seed| (seed, random::quantified_interaction::system(seed)));
    systems.map(|(seed, (text, system))| (format!("seed {seed}\n{text}"), system)).collect()
}

#[test]
fn engines_agree_on_random_formulas_over_components() {
    let system = components::system();
    let kinds = [vec![InvariantKind::TRAP, InvariantKind::MUTEX], vec![InvariantKind::TRAP]];
    let mut queries = Vec::new();
    for seed in seeds(25, 25) {
        let (text, sets) = components::random::formula(&mut Random::new(3_000_000 + seed));
        let (_, error) = components::read(&system, &text);
        if sets <= 2 {
            queries.push((queries.len(), text, error));
        }
    }
    let tally = for_each(&queries, |(number, text, error), tally| {
        let kinds = kinds[number % 2].clone();
        let case = Case { name: text, system: &system, error: error.clone(), kinds };
        compare(&case, is_long() && number % 5 == 0, FOR_RANDOM, tally);
    });
    check_open(&tally, queries.len() / 10);
    assert_enough!(tally.unsatisfiable > 5 && tally.satisfiable > 5, "{tally:?}");
}

/// Random systems. Each name includes the model's text.
fn random_systems(fixed: u64, fresh: u64) -> Vec<(String, NetModel)> {
    let named = |seed| random::system(seed).map(|(text, system)| (format!("seed {seed}\n{text}"), system));
    seeds(fixed, fresh).filter_map(named).collect()
}
