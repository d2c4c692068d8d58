//! Runs the stand-alone `mona` on emitted programs: the published properties, all other models with known
//! results, and the equivalence of Bozga and Iosif's definitions with ours.

use std::fs;

use paramcheck_expected::Expectation;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_test_support::{ALONE, NetModel};
use paramcheck_rewriting_translation::expansion::load;
use paramcheck_rewriting_unfolding::marking::{ErrorCheck, from_tree};
use paramcheck_rewriting_unfolding::unfold::{check_tree, unfold};
use paramcheck_rewriting_wsks::encoding::{EncodeError, Encoder};
use paramcheck_rewriting_wsks::formula::FormulaId;
use paramcheck_rewriting_wsks::normalize::normalize;
use paramcheck_rewriting_wsks::query::query;
use paramcheck_rewriting_wsks::{emit, print};
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{count, every, is_long, is_sampled};

use crate::flow::Flow;
use crate::standalone::{is_satisfiable, run, witness};

mod quantified_interactions;
mod structure;

/// Decides a query, and validates the satisfying example if there is one.
fn decide(name: &str, system: &System, error: &str, kinds: &[InvariantKind]) -> bool {
    let error = system.error_named(error).unwrap();
    let query = query(system, &error.formula, kinds).unwrap();
    let output = run(&emit::mona(&query, name).unwrap());
    if !is_satisfiable(&output) {
        return false;
    }
    let (tree, marking) = query.decode(&witness(&query, &output)).unwrap();
    assert_eq!(check_tree(system, &tree), Ok(()), "{name}");
    let net = unfold(system, &tree);
    let marking = from_tree(&net, &marking).unwrap();
    let check = ErrorCheck::new(system, &net, &error.formula);
    assert!(
        check.holds(&net, &marking) == Some(true),
        "{name}: the example is no error: {tree:?} {marking:?}"
    );
    true
}

/// The expected results of a folder, each with its file's name, its system and its error.
fn expectations(folder: &str) -> impl Iterator<Item = (String, NetModel, String, Expectation)> {
    paramcheck_rewriting_test_support::cases(folder).into_iter().flat_map(move |case| {
        let system = paramcheck_rewriting_test_support::case(&format!("{folder}/{}", case.file));
        case.results
            .into_iter()
            .map(move |result| (case.file.clone(), system.clone(), result.property.clone(), result))
    })
}

fn kinds(text: &str) -> Vec<InvariantKind> {
    text.split('+').map(|kind| kind.parse().unwrap()).collect()
}

#[test]
#[ignore = "runs the program mona"]
fn the_published_queries_get_their_results() {
    let all = InvariantKind::all_up_to(2);
    let mut decided = 0;
    for (file, system, error, expected) in
        every(1, 2, expectations("table1")).filter(|(file, ..)| is_sampled(file, 3))
    {
        let is_proved = expected.outcome.verdict.name() == "proved";
        assert_eq!(decide(&file, &system, &error, &all), !is_proved, "{file}: {error}");
        decided += 1;
    }
    assert!(decided > 2, "{decided}");
}

#[test]
#[ignore = "runs the program mona"]
fn sets_of_invariants_prove_what_they_should() {
    let mut decided = 0;
    for folder in ["table1", "topologies", "classic"] {
        for (file, system, error, expected) in expectations(folder).filter(|(file, ..)| is_sampled(file, 8)) {
            for (names, suffices) in expected.notes["alone"].as_object().into_iter().flatten() {
                let is_proved = !decide(&file, &system, &error, &kinds(names));
                assert_eq!(is_proved, suffices.as_bool().unwrap(), "{file}: {error} by {names}");
                decided += 1;
            }
        }
    }
    assert!(if is_long() { decided == ALONE } else { decided > 5 }, "{decided}");
}

/// Whether two formulas are equivalent on all rewriting trees.
fn are_equivalent(
    system: &System,
    make: impl FnOnce(&mut Encoder<'_>) -> Result<(FormulaId, FormulaId), EncodeError>,
) -> bool {
    let normal = normalize(system);
    let mut encoder = Encoder::new(&normal).unwrap();
    let (one, two) = make(&mut encoder).unwrap();
    let theta = encoder.theta.clone();
    let context = [encoder.rtree(), encoder.choices(), encoder.mark(), encoder.inst(&theta)];
    let same = encoder.store.iff(one, two);
    let different = encoder.store.not(same);
    let formula = encoder.store.and(context.into_iter().chain([different]));
    let kappa = encoder.kappa;
    let program = print::mona(&encoder.store, formula, &encoder.definitions, kappa, |_| String::new());
    !is_satisfiable(&run(&program.unwrap()))
}

/// The words that MONA 1.4 rejects as names, found by trial and independently of our own list.
const WORDS: &str = "all0 all1 all2 allpos assert const const_tree defaultwhere1 defaultwhere2 empty ex0 ex1 ex2 \
    execute export false guide import in in_state_space include inter lastpos let0 let1 let2 macro max min notin \
    pred prefix restrict root sometype sub succ tree tree_root true type union universe var0 var1 var2 variant \
    verify where ws1s ws2s";

#[test]
#[ignore = "runs the program mona"]
fn any_name_can_be_written() {
    let long = "n".repeat(9_000);
    let others = [&long[..], "x'y", "_", "ν'ν", &"ν'".repeat(2_000)];
    for word in WORDS.split_whitespace().filter(|word| is_sampled(word, 4)).chain(others) {
        let text = format!(
            "component T{word} {{ states a, s{word}; init a; a -p{word}-> s{word}; s{word} -q-> a; }}\n\
             S() <- new v{word}, w . <p{word}(v{word}) q(w) + q(v{word}) p{word}(w)> \
             (T{word}(v{word}), T{word}[s{word}](w));\n\
             error e = wsks {{ ex1 b{word}, y: b{word} != y & b{word} in s{word} & y in s{word} }};"
        );
        // Also use the word without a prefix, unless our formulas reserve it.
        let bare = text.replace(&format!("b{word}"), word);
        let systems = [&text, &bare].map(|text| load(text).system);
        let [Some(system), bare] = systems else { panic!("{word}") };
        for system in [Some(system), bare].iter().flatten() {
            assert!(!decide(word, system, "e", &[InvariantKind::TRAP, InvariantKind::MUTEX]), "{word}");
        }
    }
}

#[test]
#[ignore = "runs the program mona"]
fn names_longer_than_mona_reads() {
    let system = load(include_str!("../../../../../../tests/cases/rewriting/syntax/long-name-mona.rws"))
        .system
        .unwrap();
    decide("long-name-mona.rs", &system, "both", &[InvariantKind::TRAP, InvariantKind::MUTEX]);
}

#[test]
#[ignore = "runs the program mona"]
fn the_papers_definitions_mean_the_same() {
    for name in ["token-ring.rws", "star.rws", "tree-back-root.rws"].into_iter().take(count(1, 3) as usize) {
        let path = root().join("tests/cases/rewriting/table1").join(name);
        let system = load(&fs::read_to_string(path).unwrap()).system.unwrap();
        let trap = are_equivalent(&system, |encoder| {
            let theta = encoder.theta.clone();
            Ok((Flow::new(encoder).trap(&theta)?, encoder.is_set_of(InvariantKind::TRAP, &theta)?))
        });
        assert!(trap, "{name}: trap");
        let mutex = are_equivalent(&system, |encoder| {
            let theta = encoder.theta.clone();
            Ok((Flow::new(encoder).mutex(&theta)?, encoder.is_set_of(InvariantKind::MUTEX, &theta)?))
        });
        assert!(mutex, "{name}: mutex");
        let deadlock =
            are_equivalent(&system, |encoder| Ok((Flow::new(encoder).deadlock()?, encoder.deadlock())));
        assert!(deadlock, "{name}: deadlock");
        let trap_inv = are_equivalent(&system, |encoder| {
            Ok((Flow::new(encoder).trap_inv()?, encoder.in_invariant(InvariantKind::TRAP)?))
        });
        assert!(trap_inv, "{name}: TrapInv");
        let mutex_inv = are_equivalent(&system, |encoder| {
            Ok((Flow::new(encoder).mutex_inv()?, encoder.in_invariant(InvariantKind::MUTEX)?))
        });
        assert!(mutex_inv, "{name}: MutexInv");
        // Check that the test can fail: traps and mutexes differ.
        let wrong = are_equivalent(&system, |encoder| {
            let theta = encoder.theta.clone();
            Ok((Flow::new(encoder).mutex(&theta)?, encoder.is_set_of(InvariantKind::TRAP, &theta)?))
        });
        assert!(!wrong, "{name}");
    }
}

/// If MONA is built in, a trivially true formula needs no child process.
#[test]
fn the_library_reports_that_mona_is_missing() {
    use paramcheck_base::limits::Budget;
    use paramcheck_rewriting_automata::outcome::MonaFailure;
    use paramcheck_rewriting_wsks::formula::Store;
    use paramcheck_rewriting_wsks::mona::{IS_BUILT, Means, Query, Worker, decide};

    let mut store = Store::new();
    let formula = store.truth();
    let worker = Worker { program: "/nonexistent".into() };
    let means = Means { worker, budget: Budget::unlimited(), memory: None };
    let result = decide(&Query { store: &store, formula, successors: 1 }, &means);
    if IS_BUILT {
        assert!(result.is_ok());
    } else {
        let failure = result.unwrap_err();
        assert_eq!(failure.what, MonaFailure::NotBuilt);
        let words = "this build does not include MONA; run mona/vendor, then build with --features mona";
        assert_eq!(failure.to_string(), words);
    }
}
