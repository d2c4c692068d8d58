//! Checks with MONA that simplification preserves equivalence in WSκS, not only on finite domains, and that
//! queries keep their results.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_test_support::{case, expected};
use paramcheck_rewriting_unfolding::unfold::check_tree;
use paramcheck_rewriting_wsks::formula::{Formula, FormulaId, NodeVariable, SetVariable, Store, TermId};
use paramcheck_rewriting_wsks::mona::{Means, MonaResult, Query, Worker, decide};
use paramcheck_rewriting_wsks::print::mathematics;
use paramcheck_rewriting_wsks::query::query;
use paramcheck_rewriting_wsks::simplify::rules::Rule;
use paramcheck_rewriting_wsks::simplify::{Effort, simplify};
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::{assert_enough, count, is_long};

fn result(store: &Store, formula: FormulaId, successors: u8) -> MonaResult {
    let means = Means {
        worker: Worker { program: env!("CARGO_BIN_EXE_mona-worker").into() },
        budget: Budget::unlimited(),
        memory: None,
    };
    decide(&Query { store, formula, successors }, &means).unwrap().result
}

struct Pool {
    nodes: Vec<NodeVariable>,
    sets: Vec<SetVariable>,
}

fn term(pool: &Pool, store: &mut Store, rng: &mut Random) -> TermId {
    let mut term = match rng.below(4) {
        0 => store.root(),
        _ => {
            let node = pool.nodes[rng.below(pool.nodes.len())];
            store.node(node)
        }
    };
    // On words, second children do not exist.
    while rng.below(3) == 0 {
        term = store.child(term, rng.within(1..3) as u8);
    }
    term
}

/// A random formula. Its quantifiers often bind a conjunction that equates the variable with something.
fn formula(pool: &Pool, store: &mut Store, rng: &mut Random, depth: usize) -> FormulaId {
    let x = pool.nodes[rng.below(pool.nodes.len())];
    let set = pool.sets[rng.below(pool.sets.len())];
    let kind = if depth == 0 { rng.below(4) } else { rng.below(15) };

    match kind {
        0 | 1 => {
            let node = term(pool, store, rng);
            store.member(node, set)
        }
        2 => {
            let left = term(pool, store, rng);
            let right = term(pool, store, rng);
            store.equal(left, right)
        }
        3 => store.subset(set, pool.sets[0]),

        4 => {
            let part = formula(pool, store, rng, depth - 1);
            store.not(part)
        }
        5..=8 => {
            let parts: Vec<FormulaId> =
                (0..rng.within(2..4)).map(|_| formula(pool, store, rng, depth - 1)).collect();
            if kind < 7 { store.and(parts) } else { store.or(parts) }
        }

        _ => {
            let mut parts = vec![formula(pool, store, rng, depth - 1)];
            let is_set = kind >= 13;
            if rng.one_in(2) {
                let equal = if is_set {
                    store.insert(Formula::SetEqual(set, pool.sets[rng.below(pool.sets.len())]))
                } else {
                    let left = store.node(x);
                    let right = term(pool, store, rng);
                    store.equal(left, right)
                };
                parts.insert(rng.below(2), equal);
            }

            let body = store.and(parts);
            store.insert(match kind {
                9 | 10 => Formula::ExistsNode(x, body),
                11 => Formula::ForallNode(x, body),
                12 => Formula::ExistsOneNode(x, body),
                13 => Formula::ExistsSet(set, body),
                _ => Formula::ForallSet(set, body),
            })
        }
    }
}

#[test]
fn simplified_formulas_mean_the_same() {
    let all = Rule::ALL.map(|rule| vec![rule]).into_iter().chain([Rule::ALL.to_vec()]);
    for rules in all {
        let mut changed = 0;
        for seed in 0..2_000_u64 {
            let mut rng = Random::new(seed);
            let successors = 1 + (seed % 2) as u8;
            let mut store = Store::new();
            let pool = Pool {
                nodes: ["x", "y"].map(|name| store.new_node(name)).to_vec(),
                sets: ["X", "Y"].map(|name| store.new_set(name)).to_vec(),
            };
            let before = formula(&pool, &mut store, &mut rng, 3);
            // Negate the formula, because leading quantifiers are left to MONA.
            let before = store.not(before);
            let effort = Effort { rules: rules.clone(), least: 0, ..Effort::default() };
            let after = simplify(&mut store, before, &effort).formula;
            let same = store.iff(before, after);
            let differ = store.not(same);
            if after == before || store.get(differ) == &Formula::False {
                continue;
            }
            let text = |formula| mathematics(&store, formula, &[]);
            let witness = result(&store, differ, successors);
            assert_eq!(
                witness,
                MonaResult::Unsatisfiable,
                "{rules:?}, seed {seed}:\n{}\n{}",
                text(before),
                text(after)
            );
            changed += 1;
            if changed == count(20, 200) {
                break;
            }
        }
        assert!(changed >= 20, "{rules:?}: {changed}");
    }
}

#[test]
fn queries_keep_their_results() {
    let pair = vec![InvariantKind::TRAP, InvariantKind::MUTEX];
    let mut simplified = 0;
    let mut counts = [0, 0];
    // One is satisfiable, and the other large enough to be simplified by default.
    let few = ["table1/alt-philo-sym.rws", "table1/tree-linked-leaves.rws"];
    let is_selected = |file: &str, error: &str| is_long() || few.contains(&file) && error == "deadlock";
    for (file, error, _) in expected("table1").into_iter().filter(|entry| is_selected(&entry.0, &entry.1)) {
        let system = case(&file);
        let error = system.error_named(&error).unwrap();
        for kinds in [pair.clone(), InvariantKind::all_up_to(2)] {
            let plain = query(&system, &error.formula, &kinds).unwrap();
            let usual = plain.clone().simplified();
            // Simplify everything. The default effort leaves most formulas unchanged.
            let mut most = plain.clone();
            let effort = Effort { least: 0, ..Effort::default() };
            most.formula = simplify(&mut most.store, most.formula, &effort).formula;
            let results = [&plain, &usual, &most].map(|q| result(&q.store, q.formula, q.kappa));
            let is_satisfiable = results[0] != MonaResult::Unsatisfiable;
            for (result, query) in results.iter().zip([&plain, &usual, &most]) {
                assert_eq!(result != &MonaResult::Unsatisfiable, is_satisfiable, "{file}, {}", error.name);
                if let MonaResult::Satisfiable(witness) = result {
                    let (tree, _) = query.decode(&witness.sets()).unwrap();
                    assert_eq!(check_tree(&system, &tree), Ok(()), "{file}");
                }
            }
            assert_ne!(most.formula, plain.formula, "{file}");
            simplified += usize::from(usual.formula != plain.formula);
            counts[usize::from(is_satisfiable)] += 1;
        }
    }
    assert_enough!(simplified >= 1 && counts.iter().all(|&count| count >= 1), "{simplified} {counts:?}");
}

#[test]
fn names_stay_with_what_they_name() {
    let system = case("table1/tree-linked-leaves.rws");
    let error = system.error_named("deadlock").unwrap();
    let plain = query(&system, &error.formula, &InvariantKind::all_up_to(1)).unwrap();
    let simplified = plain.clone().simplified();
    let names = |query: &paramcheck_rewriting_wsks::query::Query| -> Vec<String> {
        let parts = query.store.parts_of(query.formula);
        let used = query.definitions.iter().filter(|definition| parts.contains(&definition.formula));
        used.map(|definition| definition.name.clone()).collect()
    };
    let after = names(&simplified);
    for name in
        ["rewriting_tree", "marking", "deadlock", "trap_invariant", "mutex_invariant", "siphon_invariant"]
    {
        assert!(after.iter().any(|other| other == name), "{name}: {after:?}");
    }
    assert!(after.len() * 2 > names(&plain).len(), "{after:?}");
}
